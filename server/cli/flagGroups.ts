/** The flags that several commands share. */

import { applyMethods } from "../../shared/manifest/pathRules.ts";
import type { CheckOptions, ClusterOptions } from "./arguments.ts";
import { parseTimeout } from "./duration.ts";
import { fetchFlags } from "./fetchFlags.ts";
import { type Flag, type FlagGroup, UsageError } from "./flags.ts";

/** Passed on to `helm template` unchanged. */
const helmFlags: readonly Flag[] = [
  { name: "set", value: "KEY=VALUE", description: "set a chart value, as in Helm" },
  { name: "set-string", value: "KEY=VALUE", description: "set a string value" },
  { name: "set-json", value: "KEY=JSON", description: "set a JSON value" },
  { name: "set-literal", value: "KEY=VALUE", description: "set a literal string value" },
];

const capabilityFlags: readonly Flag[] = [
  { name: "api-versions", short: "a", value: "VERSION", description: "an API version for the chart's .Capabilities" },
  { name: "kube-version", value: "VERSION", description: "the Kubernetes version for the chart's .Capabilities" },
];

const chartFlags: readonly Flag[] = [
  { name: "helm", value: "CHART", description: "a Helm chart: a folder, a .tgz, REPO/NAME or oci://…" },
  { name: "chart-version", value: "VERSION", description: "the version or range of a remote chart (default: the latest)" },
  { name: "values", value: "FILE", description: "a values file of the chart (repeatable)" },
  { name: "release", value: "NAME", description: "the release name (default: detected)" },
  { name: "reset-values", description: "the upgrade uses --reset-values" },
  { name: "reuse-values", description: "the upgrade uses --reuse-values" },
  { name: "reset-then-reuse-values", description: "the upgrade uses --reset-then-reuse-values" },
  ...helmFlags,
];

/** What is applied: files, a kustomization or a chart. */
export const inputFlags: FlagGroup<
  Pick<CheckOptions, "inputs" | "recursive" | "kustomize" | "helmfile" | "chart" | "capabilities" | "fetch">
> = {
  flags: [
    { name: "filename", short: "f", value: "PATH", description: "a manifest, a folder of manifests, or - for stdin (repeatable)" },
    { name: "recursive", short: "R", description: "include subfolders" },
    { name: "kustomize", short: "k", value: "FOLDER", description: "a kustomization" },
    ...chartFlags,
    ...capabilityFlags,
    { name: "helmfile", value: "FILE", description: "a plain helmfile, or - for the output of helmfile build --embed-values" },
    ...fetchFlags.flags,
  ],
  read(given) {
    const inputs = [...given.positionals, ...given.list("filename")];
    const kustomize = given.string("kustomize");
    const folder = given.string("helm");
    const helmfile = given.string("helmfile");
    const forms = [
      inputs.length > 0 ? "-f" : [],
      kustomize === undefined ? [] : "-k",
      folder === undefined ? [] : "--helm",
      helmfile === undefined ? [] : "--helmfile",
    ].flat();
    if (forms.length > 1) throw new UsageError(`use ${forms.join(" or ")}: each is an apply of its own`);
    if (forms.length === 0) throw new UsageError("nothing to check: pass -f FILE, -f FOLDER, -k FOLDER, --helm CHART or -f - for stdin");
    const misplaced = folder === undefined ? chartFlags.find(({ name }) => given.list(name).length > 0) : undefined;
    if (misplaced !== undefined) throw new UsageError(`--${misplaced.name} is for a chart: pass --helm CHART`);
    const passed = helmFlags.flatMap(({ name }) => given.list(name).map((value) => `--${name}=${value}`));
    // As in Helm, the first of these wins.
    const valuesPolicy = (["reset", "reuse", "reset-then-reuse"] as const).find((policy) => given.boolean(`${policy}-values`));
    const chart =
      folder === undefined
        ? undefined
        : {
            folder,
            values: given.list("values"),
            release: given.string("release"),
            passed,
            version: given.string("chart-version"),
            ...(valuesPolicy && { valuesPolicy }),
          };
    const [kubeVersion, apiVersions] = [given.string("kube-version"), given.list("api-versions").flatMap((list) => list.split(","))];
    const capabilities = { ...(kubeVersion !== undefined && { kubeVersion }), ...(apiVersions.length > 0 && { apiVersions }) };
    return {
      inputs,
      recursive: given.boolean("recursive"),
      ...(Object.keys(capabilities).length > 0 && { capabilities }),
      kustomize,
      chart,
      ...(helmfile !== undefined && { helmfile }),
      ...fetchFlags.read(given),
    };
  },
};

/** Where live objects and schemas come from. */
export const clusterFlags: FlagGroup<ClusterOptions> = {
  flags: [
    { name: "namespace", short: "n", value: "NAME", description: "the namespace of objects that name none" },
    { name: "context", value: "NAME", description: "the kubeconfig context (default: the current one)" },
    { name: "use-file-context", description: "allow the contexts that .field-ownership.yaml names" },
    { name: "kubeconfig", value: "FILE", description: "the kubeconfig file" },
    { name: "request-timeout", value: "TIME", description: "how long to wait for one response; 0 for no limit (default: 30s)" },
    { name: "live", value: "PATH", description: "use saved live objects (kubectl get -o yaml --show-managed-fields), not a cluster" },
    { name: "crds", value: "PATH", description: "CRDs of kinds that the cluster does not have (repeatable)" },
  ],
  read: (given) => ({
    live: given.string("live"),
    crds: given.list("crds"),
    context: given.string("context"),
    useFileContext: given.boolean("use-file-context"),
    namespace: given.string("namespace"),
    kubeconfig: given.string("kubeconfig"),
    requestTimeoutMs: given
      .list("request-timeout")
      .map((text) => parseTimeout(text, "--request-timeout"))
      .at(-1),
  }),
};

/** Who applies. */
export const managerFlags: FlagGroup<Pick<CheckOptions, "fieldManager" | "forceConflicts">> = {
  flags: [
    { name: "field-manager", value: "NAME", description: "the field manager of the request (default: detected)" },
    { name: "force-conflicts", description: "the apply uses --force-conflicts" },
  ],
  read: (given) => ({ fieldManager: given.string("field-manager"), forceConflicts: given.boolean("force-conflicts") }),
};

/** How it is applied. */
export const applyMethodFlags: FlagGroup<Pick<CheckOptions, "applyWith" | "released" | "readRelease" | "upgradeFlags">> = {
  flags: [
    { name: "server-side", description: "the apply uses --server-side" },
    { name: "apply-with", value: "METHOD", description: `${applyMethods.join(", ")} (default: detected)` },
    { name: "released", value: "FILE", description: "the manifest of the last Helm release (helm get manifest)" },
    { name: "read-release", description: "read that manifest, and reused values, from Helm's release Secret" },
    { name: "take-ownership", description: "the Helm upgrade uses --take-ownership" },
    { name: "create-namespace", description: "the Helm upgrade uses --create-namespace" },
  ],
  read(given) {
    const released = given.string("released");
    const readRelease = given.boolean("read-release");
    if (readRelease && given.string("live") !== undefined)
      throw new UsageError("--read-release asks the cluster, --live compares with saved objects: give --released FILE with it");
    const explicit = given.choice("apply-with", applyMethods);
    const serverSide = given.string("server-side") === undefined ? undefined : given.boolean("server-side");
    if (explicit !== undefined && serverSide !== undefined && serverSide !== (explicit === "server-side"))
      throw new UsageError(`--server-side=${serverSide} contradicts --apply-with ${explicit}: use one of them`);
    const hasRelease = released !== undefined || readRelease;
    // Helm 4 has the same flag, and without server-side apply it patches as Helm 3 does.
    const clientSide = hasRelease || given.string("helm") !== undefined ? "helm3" : "client-side";
    const implied = serverSide ? "server-side" : serverSide === false ? clientSide : undefined;
    const upgradeFlags = {
      ...(given.boolean("take-ownership") && { takeOwnership: true }),
      ...(given.boolean("create-namespace") && { createNamespace: true }),
    };
    return { applyWith: explicit ?? implied, released, readRelease, ...(Object.keys(upgradeFlags).length > 0 && { upgradeFlags }) };
  },
};

export const colorFlags: FlagGroup<Pick<CheckOptions, "color">> = {
  flags: [{ name: "color", value: "WHEN", description: "auto, always, never (default: auto)" }],
  read: (given) => ({ color: given.choice("color", ["auto", "always", "never"]) ?? "auto" }),
};

export const strictFlags: FlagGroup<Pick<CheckOptions, "strict">> = {
  flags: [{ name: "strict", description: "also fail if an object could not be checked" }],
  read: (given) => ({ strict: given.boolean("strict") }),
};

/** `-o` with a command's formats. The first is the default. */
export function createOutputFlags<Format extends string>(...formats: [Format, ...Format[]]): FlagGroup<{ readonly output: Format }> {
  return {
    flags: [{ name: "output", short: "o", value: "FORMAT", description: `${formats.join(", ")} (default: ${formats[0]})` }],
    read: (given) => ({ output: given.choice("output", formats) ?? formats[0] }),
  };
}
