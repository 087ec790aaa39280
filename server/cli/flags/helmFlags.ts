/**
 * Accepts the flags of `helm upgrade` beside `--helm`, so that a pipeline can pass the same arguments to this program as
 * to Helm. They are declared and read in `shared/deployCommand`.
 */

import type { GivenFlag, HelmFields } from "../../../shared/deployCommand/command.ts";
import { listFlagsWithEffect, readHelmFields } from "../../../shared/deployCommand/fields.ts";
import { flagsByAction } from "../../../shared/deployCommand/toolFlags.ts";
import { listSetFlags, toSkipOptions } from "../../desiredState/deployers/public.ts";
import { splitDottedKeys } from "../../desiredState/render/public.ts";
import { findPostRendererFolder } from "../../io/files/public.ts";
import type { ChartFlags, ReleaseOptions } from "./arguments.ts";
import { type CliFlag, type ParsedFlags, UsageError } from "./flags.ts";

/** The flags that this program has under another name than Helm. */
const ownNamesByHelmName: ReadonlyMap<string, string> = new Map([
  ["version", "chart-version"],
  ["colour", "color"],
  ["kube-context", "context"],
  ["kube-as-user", "as"],
  ["kube-as-group", "as-group"],
]);

export function toOwnFlagName(helmName: string): string {
  return ownNamesByHelmName.get(helmName) ?? helmName;
}

/** The flags of a chart that the help lists, by Helm's name. */
const helpByHelmName: Readonly<Record<string, Pick<CliFlag, "value" | "description">>> = {
  version: { value: "VERSION", description: "the version or range of a remote chart (default: the latest)" },
  values: { value: "FILE", description: "a values file of the chart (repeatable)" },
  "reset-values": { description: "the upgrade uses --reset-values" },
  "reuse-values": { description: "the upgrade uses --reuse-values" },
  "reset-then-reuse-values": { description: "the upgrade uses --reset-then-reuse-values" },
  set: { value: "KEY=VALUE", description: "set a chart value, as in Helm" },
  "set-string": { value: "KEY=VALUE", description: "set a string value" },
  "set-json": { value: "KEY=JSON", description: "set a JSON value" },
  "set-literal": { value: "KEY=VALUE", description: "set a literal string value" },
};

/** These have a meaning without a chart too, and so belong to other groups of flags. */
const generalFlagNames: readonly string[] = [
  ...["namespace", "kubeconfig", "context", "as", "as-group"],
  ...["server-side", "force-conflicts", "take-ownership", "create-namespace"],
  ...["output", "color", "verify"],
];

/** The flags that need a chart. The help leaves out those without a description. */
export const chartFlags: readonly CliFlag[] = [
  ...Object.entries(helpByHelmName).map(([name, help]) => ({ name: toOwnFlagName(name), ...help })),
  { name: "release", value: "NAME", description: "the release name (default: detected)" },
  ...flagsByAction.upgrade
    // Beside our own flags, `-v` would be taken for the version, so Helm's log levels are left out.
    .filter(({ name }) => name !== "v" && name !== "vmodule")
    .filter(({ name }) => !(name in helpByHelmName) && !generalFlagNames.includes(toOwnFlagName(name)))
    .map((flag) => ({ ...flag, description: "" })),
];

/** If `--helm` is given, rewrites Helm's spellings of flags to this program's, such as `-f` to `--values`. */
export function translateHelmSpellings(args: readonly string[]): readonly string[] {
  if (!args.some((arg) => /^--helm(?:=|$)/.test(arg))) return args;
  const respell = (spelling: string): string =>
    spelling === "-f" ? "--values" : spelling.startsWith("--") ? `--${toOwnFlagName(spelling.slice(2))}` : spelling;
  // Helm's --server-side takes a value, which may be the next argument.
  const isMode = (index: number): boolean =>
    args[index - 1] === "--server-side" && /^(?:auto|true|false)$/.test(args[index] ?? "");
  return args
    .flatMap((arg, index) => (isMode(index) ? [] : isMode(index + 1) ? `${arg}=${args[index + 1]}` : arg))
    .flatMap((arg) => (arg === "--server-side=auto" ? [] : arg.replace(/^[^=]+/, respell)));
}

/** Lists the flags that the real Helm will get. Beside `--helm`, the output, its color and `--verify` are this program's own. */
export function listFlagsForHelm(parsedFlags: ParsedFlags): readonly GivenFlag[] {
  if (parsedFlags.getString("helm") === undefined) return [];
  const isHelms = ({ flag }: GivenFlag): boolean => !["output", "color", "verify"].includes(toOwnFlagName(flag.name));
  return parsedFlags.deploy?.command.flags ?? listGivenHelmFlags(parsedFlags).filter(isHelms);
}

function listGivenHelmFlags(parsedFlags: ParsedFlags): readonly GivenFlag[] {
  return flagsByAction.upgrade.flatMap((flag): readonly GivenFlag[] =>
    parsedFlags.list(toOwnFlagName(flag.name)).map((text) => ({ flag, value: { text } })),
  );
}

export function readChartFlags(chart: string, parsedFlags: ParsedFlags): ChartFlags {
  const flags = listGivenHelmFlags(parsedFlags);
  requireKubeconfigCluster(listFlagsWithEffect(flags, "connection"), parsedFlags);
  const fields = readHelmFields(flags);
  const downloadFlags = flags.filter(({ flag }) => flag.effect === "download");
  return {
    folder: fields.repo === undefined ? chart : `${fields.repo.text.replace(/\/$/, "")}/${chart}`,
    options: toReleaseOptions(fields),
    // A comma may be part of a file's name, which only the disk can tell.
    values: parsedFlags.list("values"),
    postRenderer: findOwnPostRenderer(fields),
    ...(downloadFlags.length > 0 && { listDownloadFlags: () => downloadFlags }),
    release: parsedFlags.getString("release"),
    passed: listSetFlags(fields),
    version: fields.version?.text,
    allowsPrerelease: fields.allowsPrerelease || undefined,
    valuesPolicy: fields.valuesPolicy,
  };
}

/** Refuses the flags that override the kubeconfig, since ignoring them could compare with another cluster. */
export function requireKubeconfigCluster([flag]: readonly string[], parsedFlags: ParsedFlags): void {
  if (flag !== undefined && ["base", "live"].every((name) => parsedFlags.getString(name) === undefined))
    throw new UsageError(`${flag} is not used here: put it into a kubeconfig, and pass --kubeconfig or --context`);
}

function toReleaseOptions(fields: HelmFields): ReleaseOptions {
  return {
    ...toSkipOptions(fields),
    ...(fields.updatesDependencies && { updatesDependencies: true }),
    fileValuePaths: fields.setValues
      .flatMap(({ flag, assignments }) => (flag === "set-file" ? assignments.text.split(",") : []))
      .map((entry) => splitDottedKeys(entry.split(/[=[]/, 1)[0] ?? "")),
  };
}

/** Returns the folder of the post-renderer, which must be one that `resolve` writes. */
function findOwnPostRenderer({ postRenderer }: HelmFields): string | undefined {
  if (postRenderer === undefined) return undefined;
  const args = postRenderer.args.map(({ text }) => text);
  const folder = findPostRendererFolder(postRenderer.program.text, args);
  if (folder === undefined)
    throw new UsageError("a post-renderer is not run here: pipe the output of helm template into check -f -");
  return folder;
}
