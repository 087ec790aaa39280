/** Says how to check a typed command of helmfile, which is never run, and which of its flags that check leaves out. */

import {
  type FlagSyntax,
  splitArguments,
  switches,
  toWords,
  withValues,
} from "../../../shared/deployCommand/flagSyntax.ts";
import { formatList } from "../../../shared/util/text.ts";

type HelmfileEffect =
  /** The output of `helmfile build` has its result. */
  | "built"
  /** The check has a flag or a variable for it. */
  | "own"
  /** It changes the objects or how they are applied, and the check cannot be told. */
  | "unmodelled"
  /** It changes no object: output, waiting, downloads, the comparison of helm-diff. */
  | "none";

interface HelmfileFlag extends FlagSyntax {
  readonly effect: HelmfileEffect;
}

function declareFlags(effect: HelmfileEffect, flags: readonly FlagSyntax[]): readonly HelmfileFlag[] {
  return flags.map((flag) => ({ ...flag, effect }));
}

/** The flags of `helmfile apply` and `helmfile sync`. */
export const helmfileFlags: readonly HelmfileFlag[] = [
  ...declareFlags("built", [
    { name: "file", short: "f", value: "FILE" },
    { name: "environment", short: "e", value: "NAME" },
    { name: "namespace", short: "n", value: "NAME" },
    { name: "selector", short: "l", value: "LABELS" },
    { name: "chart", short: "c", value: "CHART" },
    ...withValues("kube-context", "state-values-file", "state-values-set", "state-values-set-string"),
  ]),
  ...declareFlags("own", [{ name: "helm-binary", short: "b", value: "FILE" }, ...withValues("kubeconfig")]),
  ...declareFlags("unmodelled", [
    { name: "kustomize-binary", short: "k", value: "FILE" },
    ...withValues("set", "values", "args", "sync-args", "post-renderer", "post-renderer-args", "cascade"),
    ...switches("reuse-values", "reset-values", "take-ownership", "skip-crds", "skip-schema-validation"),
    ...switches("include-needs", "include-transitive-needs", "skip-needs", "enforce-needs-are-installed"),
  ]),
  ...declareFlags("none", [
    { name: "help", short: "h" },
    { name: "interactive", short: "i" },
    { name: "quiet", short: "q" },
    ...switches("debug", "color", "no-color", "enable-live-output", "strip-args-values-on-exit-error", "hide-notes"),
    ...switches("sequential-helmfiles", "skip-cleanup", "sync-release-labels", "allow-no-matching-release"),
    ...withValues("log-level", "concurrency", "description", "timeout", "track-mode", "track-timeout"),
    ...switches("wait", "wait-for-jobs", "track-logs", "track-fail-on-error"),
    ...switches("skip-deps", "skip-refresh", "disable-force-update", "enforce-plugin-verification", "oci-plain-http"),
    ...withValues("context", "output", "diff-args", "suppress", "suppress-output-line-regex"),
    ...switches("detailed-exitcode", "include-tests", "no-hooks", "validate", "skip-diff-on-install"),
    ...switches("show-secrets", "suppress-secrets", "suppress-diff", "strip-trailing-cr"),
  ]),
];

/** `start` is our own command. No value is quoted, since any may be a secret. */
export function describeHelmfileCheck(start: string, args: readonly string[]): string {
  const tokens = splitArguments(toWords(args), helmfileFlags).filter((token) => token.kind === "flag");
  const listNames = (effect: HelmfileEffect): readonly string[] => [
    ...new Set(tokens.flatMap(({ flag }) => (flag?.effect === effect ? `--${flag.name}` : []))),
  ];
  const built = listNames("built").map((name) => `${name} …`);
  const own = listNames("own");
  const unmodelled = [...listNames("unmodelled"), ...(tokens.some(({ flag }) => !flag) ? ["an unknown flag"] : [])];
  const program = own.includes("--helm-binary") ? "HELMFILE_HELM_BINARY=… " : "";
  const check = `${program}${start}${own.includes("--kubeconfig") ? " --kubeconfig …" : ""} --helmfile`;
  const line =
    built.length === 0 ? `${check} helmfile.yaml` : `helmfile ${built.join(" ")} build --embed-values | ${check} -`;
  const gap =
    unmodelled.length === 0
      ? ""
      : `The check cannot follow ${formatList(unmodelled)}: move what you can into the helmfile. `;
  return `${gap}In its repository, run: ${line}`;
}
