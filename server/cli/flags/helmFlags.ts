/**
 * Declares the remaining flags of `helm upgrade`, so that a pipeline can pass the same arguments to this program as to
 * Helm. The help does not list these flags.
 */

import { findPostRendererFolder } from "../../io/files/public.ts";
import type { Release } from "../../repository/render/public.ts";
import { type CliFlag, type ParsedFlags, UsageError } from "./flags.ts";

const switches = [
  "wait-for-jobs",
  "atomic",
  "rollback-on-failure",
  "cleanup-on-fail",
  "dependency-update",
  "hide-notes",
  "hide-secret",
  "debug",
  "render-subchart-notes",
  "disable-openapi-validation",
  "enable-dns",
  "recreate-pods",
  "force",
  "force-replace",
  "no-hooks",
  "skip-crds",
  "skip-schema-validation",
  "devel",
];
const flagsWithValue = [
  "timeout",
  "history-max",
  "description",
  "burst-limit",
  "qps",
  "repo",
  "set-file",
  "post-renderer",
  "post-renderer-args",
  "keyring",
  "repository-cache",
  "content-cache",
];
/** These flags say how Helm reaches a registry or a repository. A download by `--fetch` does not use them. */
const downloadFlags: readonly Omit<CliFlag, "description">[] = [
  ...["plain-http", "insecure-skip-tls-verify", "pass-credentials"].map((name) => ({ name })),
  ...["username", "password", "ca-file", "cert-file", "key-file", "registry-config", "repository-config"].map(
    toFlagWithValue,
  ),
];
/** These flags override the kubeconfig. Ignoring them could compare the release with another cluster. */
const connectionFlags: readonly Omit<CliFlag, "description">[] = [
  { name: "kube-insecure-skip-tls-verify" },
  ...["kube-apiserver", "kube-token", "kube-ca-file", "kube-tls-server-name"].map(toFlagWithValue),
];

function toFlagWithValue(name: string): Omit<CliFlag, "description"> {
  return { name, value: "VALUE" };
}

export const hiddenHelmFlags: readonly CliFlag[] = [
  ...switches.map((name) => ({ name })),
  ...flagsWithValue.map(toFlagWithValue),
  ...downloadFlags,
  ...connectionFlags,
  ...["wait", "dry-run"].map((name) => ({ name, value: "MODE", isValueOptional: true })),
  { name: "install", short: "i" },
  { name: "labels", short: "l", value: "LABELS" },
].map((flag) => ({ ...flag, description: "" }));

const ownSpellings: ReadonlyMap<string, string> = new Map([
  ["-f", "--values"],
  ["--version", "--chart-version"],
  ["--colour", "--color"],
  ["--kube-context", "--context"],
  ["--kube-as-user", "--as"],
  ["--kube-as-group", "--as-group"],
]);

/** If `--helm` is given, rewrites Helm's spellings of flags to this program's, such as `-f` to `--values`. */
export function translateHelmSpellings(args: readonly string[]): readonly string[] {
  if (!args.some((arg) => /^--helm(?:=|$)/.test(arg))) return args;
  // Helm's --server-side takes a value, which may be the next argument.
  const isMode = (index: number): boolean =>
    args[index - 1] === "--server-side" && /^(?:auto|true|false)$/.test(args[index] ?? "");
  return args
    .flatMap((arg, index) => (isMode(index) ? [] : isMode(index + 1) ? `${arg}=${args[index + 1]}` : arg))
    .flatMap((arg) =>
      arg === "--server-side=auto" ? [] : arg.replace(/^[^=]+/, (name) => ownSpellings.get(name) ?? name),
    );
}

export type ReleaseOptions = Pick<Release, "skipsCrds" | "skipsHooksOn" | "skipSchemaValidation"> & {
  /** The values that `--set-file` sets. Those files are not read. */
  readonly fileValuePaths: readonly (readonly string[])[];
};

/** Returns the folder of the post-renderer, which must be one that `resolve` writes. */
export function readPostRendererFolder(parsedFlags: ParsedFlags): string | undefined {
  const program = parsedFlags.getString("post-renderer");
  if (program === undefined) return undefined;
  const folder = findPostRendererFolder(program, parsedFlags.list("post-renderer-args"));
  if (folder === undefined)
    throw new UsageError("a post-renderer is not run here: pipe the output of helm template into check -f -");
  return folder;
}

export function readReleaseOptions(parsedFlags: ParsedFlags): ReleaseOptions {
  const [connectionFlag] = listPassedFlags(parsedFlags, connectionFlags);
  if (connectionFlag !== undefined && ["base", "live"].every((name) => parsedFlags.getString(name) === undefined))
    throw new UsageError(
      `${connectionFlag} is not used here: put it into a kubeconfig, and pass --kubeconfig or --context`,
    );
  return {
    ...(parsedFlags.getBoolean("skip-crds") && { skipsCrds: true }),
    ...(parsedFlags.getBoolean("no-hooks") && { skipsHooksOn: ["install", "upgrade"] }),
    ...(parsedFlags.getBoolean("skip-schema-validation") && { skipSchemaValidation: true }),
    fileValuePaths: parsedFlags
      .list("set-file")
      .flatMap((list) => list.split(","))
      .map((entry) => (entry.split(/[=[]/, 1)[0] ?? "").split(/(?<!\\)\./).map((key) => key.replaceAll("\\.", "."))),
  };
}

function listPassedFlags(parsedFlags: ParsedFlags, flags: readonly Pick<CliFlag, "name">[]): readonly string[] {
  return flags.filter(({ name }) => parsedFlags.list(name).length > 0).map(({ name }) => `--${name}`);
}

export function listPassedDownloadFlags(parsedFlags: ParsedFlags): readonly string[] {
  return listPassedFlags(parsedFlags, downloadFlags);
}

/** Lists the passed flags that Helm may refuse, depending on its version or on the other flags. */
export function listRefusableFlags(parsedFlags: ParsedFlags): readonly string[] {
  const names = ["force", "force-replace", "force-conflicts", "server-side", "rollback-on-failure", "recreate-pods"];
  const passedFlags = names.filter((name) => parsedFlags.getBoolean(name)).map((name) => `--${name}`);
  if (parsedFlags.getString("server-side") === "false") passedFlags.push("--server-side=false");
  if (!/^(?:|true|false)$/.test(parsedFlags.getString("wait") ?? "")) passedFlags.push("--wait=STRATEGY");
  return passedFlags;
}
