/** The flags that several commands share. */

import type { DeployCommand } from "../../../shared/deployCommand/command.ts";
import { findRefusedValue } from "../../../shared/deployCommand/flagValues.ts";
import { readMajorFromName } from "../../../shared/deployCommand/parseCommand.ts";
import { applyMethods } from "../../../shared/manifest/pathRules.ts";
import { listRefusableFlags, readRunFlags } from "../../desiredState/deployers/public.ts";
import type { UpgradeFlags } from "../../desiredState/render/public.ts";
import type { CheckOptions, ClusterFlags } from "./arguments.ts";
import { fetchFlags } from "./fetchFlags.ts";
import { type CliFlag, type FlagGroup, type ParsedFlags, putInSection, UsageError } from "./flags.ts";
import { chartFlags, listFlagsForHelm, readChartFlags } from "./helmFlags.ts";

const capabilityFlags: readonly CliFlag[] = [
  { name: "api-versions", short: "a", value: "VERSION", description: "an API version for the chart's .Capabilities" },
  { name: "kube-version", value: "VERSION", description: "the Kubernetes version for the chart's .Capabilities" },
];

/** The flags that select what is applied: files, a kustomization, a chart or a helmfile. */
export const inputFlags: FlagGroup<
  Pick<
    CheckOptions,
    | "inputs"
    | "recursive"
    | "kustomize"
    | "helmfile"
    | "chart"
    | "capabilities"
    | "fetch"
    | "isFetchDecided"
    | "deployCommand"
  >
> = {
  flags: [
    {
      name: "filename",
      short: "f",
      value: "PATH",
      description: "a manifest, a folder of manifests, or - for stdin (repeatable)",
    },
    { name: "recursive", short: "R", description: "include subfolders" },
    { name: "kustomize", short: "k", value: "FOLDER", description: "a kustomization" },
    {
      name: "helm",
      value: "CHART",
      completion: "files",
      description: "a Helm chart: a folder, a .tgz, REPO/NAME or oci://…; accepts the flags of helm upgrade",
    },
    ...putInSection("helm", [
      ...chartFlags,
      ...capabilityFlags,
      {
        name: "helmfile",
        value: "FILE",
        description: "a plain helmfile, or - for the output of helmfile build --embed-values",
      },
    ]),
    ...putInSection("download", fetchFlags.flags),
  ],
  read(parsedFlags) {
    const inputs = [...parsedFlags.positionals, ...parsedFlags.list("filename")];
    const kustomize = parsedFlags.getString("kustomize");
    const folder = parsedFlags.getString("helm");
    const helmfile = parsedFlags.getString("helmfile");
    const inputsByFlag = { "-f": inputs[0], "-k": kustomize, "--helm": folder, "--helmfile": helmfile };
    const usedInputFlags = Object.entries(inputsByFlag).flatMap(([flag, input]) => (input === undefined ? [] : flag));
    if (usedInputFlags.length > 1)
      throw new UsageError(`use ${usedInputFlags.join(" or ")}: each is an apply of its own`);
    if (usedInputFlags.length === 0)
      throw new UsageError("nothing to check: pass -f FILE, -f FOLDER, -k FOLDER, --helm CHART or -f - for stdin");
    const misplacedFlag =
      folder === undefined ? chartFlags.find(({ name }) => parsedFlags.list(name).length > 0) : undefined;
    if (misplacedFlag !== undefined) throw new UsageError(`--${misplacedFlag.name} is for a chart: pass --helm CHART`);
    const kubeVersion = parsedFlags.getString("kube-version");
    const apiVersions = parsedFlags.list("api-versions").flatMap((list) => list.split(","));
    const capabilities = {
      ...(kubeVersion !== undefined && { kubeVersion }),
      ...(apiVersions.length > 0 && { apiVersions }),
    };
    return {
      inputs,
      recursive: parsedFlags.getBoolean("recursive"),
      ...(Object.keys(capabilities).length > 0 && { capabilities }),
      kustomize,
      chart: folder === undefined ? undefined : readChartFlags(folder, parsedFlags),
      ...(helmfile !== undefined && { helmfile }),
      ...fetchFlags.read(parsedFlags),
      ...(parsedFlags.deploy && { deployCommand: parsedFlags.deploy.command }),
    };
  },
};

/** The flags that select where live objects and schemas come from. */
export const clusterFlags: FlagGroup<ClusterFlags> = {
  flags: [
    {
      name: "namespace",
      short: "n",
      value: "NAME",
      completion: "namespaces",
      description: "the namespace of objects that name none",
    },
    {
      name: "context",
      value: "NAME",
      completion: "contexts",
      description: "the kubeconfig context (default: the current one)",
    },
    ...putInSection("cluster", [
      { name: "use-file-context", description: "allow the contexts that .field-ownership.yaml names" },
      { name: "kubeconfig", value: "FILE", description: "the kubeconfig file" },
      { name: "as", value: "USER", description: "the user or service account to impersonate" },
      { name: "as-group", value: "GROUP", description: "a group to impersonate (repeatable)" },
      { name: "as-uid", value: "UID", description: "the UID to impersonate" },
      {
        name: "request-timeout",
        value: "TIME",
        description: "how long to wait for one response; 0 for no limit (default: 30s)",
      },
      {
        name: "live",
        value: "PATH",
        description: "use a dump of live objects (kubectl get -o yaml --show-managed-fields), not a cluster",
      },
      { name: "crds", value: "PATH", description: "CRDs of kinds that the cluster does not have (repeatable)" },
    ]),
  ],
  read: (parsedFlags) => ({
    live: parsedFlags.getString("live"),
    crds: parsedFlags.list("crds"),
    context: parsedFlags.getString("context"),
    allowsProjectConfigContext: parsedFlags.getBoolean("use-file-context"),
    namespace: parsedFlags.getString("namespace"),
    kubeconfig: parsedFlags.getString("kubeconfig"),
    requestTimeoutMs: parsedFlags
      .list("request-timeout")
      .map((text) => parseTimeout(text, "--request-timeout"))
      .at(-1),
    ...readImpersonation(parsedFlags),
  }),
};

function readImpersonation(parsedFlags: ParsedFlags): Pick<ClusterFlags, "impersonation"> {
  const unsendableFlag = ["as", "as-group", "as-uid"].find((name) =>
    parsedFlags.list(name).some((value) => /\p{Cc}/u.test(value)),
  );
  if (unsendableFlag !== undefined) throw new UsageError(`--${unsendableFlag} takes no control characters`);
  const user = parsedFlags.getString("as") ?? "";
  const uid = parsedFlags.getString("as-uid") ?? "";
  const groups = parsedFlags.list("as-group");
  return user === "" && uid === "" && groups.length === 0 ? {} : { impersonation: { user, uid, groups } };
}

/** The label selector of the commands that select live objects. */
export const selectorFlags: FlagGroup<{ readonly selector: string | undefined }> = {
  flags: [
    {
      name: "selector",
      short: "l",
      value: "SELECTOR",
      description: "only the objects with these labels, such as app=web,tier!=db",
    },
  ],
  read: (parsedFlags) => ({ selector: parsedFlags.getString("selector") }),
};

/** The flags for the request's field manager and whether it forces conflicts. */
export const managerFlags: FlagGroup<Pick<CheckOptions, "fieldManager" | "forceConflicts" | "isForceOff">> = {
  flags: putInSection("apply", [
    { name: "field-manager", value: "NAME", description: "the field manager of the request (default: detected)" },
    { name: "force-conflicts", description: "the apply uses --force-conflicts" },
  ]),
  read: (parsedFlags) => ({
    fieldManager: parsedFlags.getString("field-manager"),
    forceConflicts: parsedFlags.getBoolean("force-conflicts"),
    ...(parsedFlags.getString("force-conflicts") === "false" && { isForceOff: true }),
  }),
};

/** The flags for the apply method (server-side, client-side or Helm 3) and for Helm upgrades. */
export const applyMethodFlags: FlagGroup<
  Pick<CheckOptions, "applyWith" | "released" | "readRelease" | "upgradeFlags">
> = {
  flags: [
    { name: "server-side", section: "apply", description: "the apply uses --server-side" },
    {
      name: "apply-with",
      value: "METHOD",
      section: "apply",
      completion: applyMethods,
      description: `${applyMethods.join(", ")} (default: detected)`,
    },
    ...putInSection("helm", [
      { name: "released", value: "FILE", description: "the manifest of the last Helm release (helm get manifest)" },
      {
        name: "read-release",
        description: "give the chart the release's stored credentials too; set it to false to read no release",
      },
      { name: "take-ownership", description: "the Helm upgrade uses --take-ownership" },
      { name: "create-namespace", description: "the Helm upgrade uses --create-namespace" },
    ]),
  ],
  read(parsedFlags) {
    const releaseManifestFile = parsedFlags.getString("released");
    const readRelease =
      parsedFlags.getString("read-release") === undefined ? undefined : parsedFlags.getBoolean("read-release");
    if (readRelease && parsedFlags.getString("live") !== undefined)
      throw new UsageError(
        "--read-release asks the cluster, --live compares with a dump: give --released FILE with it",
      );
    const explicitMethod = parsedFlags.getChoice("apply-with", applyMethods);
    const serverSide =
      parsedFlags.getString("server-side") === undefined ? undefined : parsedFlags.getBoolean("server-side");
    if (explicitMethod !== undefined && serverSide !== undefined && serverSide !== (explicitMethod === "server-side"))
      throw new UsageError(`--server-side=${serverSide} contradicts --apply-with ${explicitMethod}: use one of them`);
    const hasRelease = releaseManifestFile !== undefined || readRelease;
    // For a Helm release, `--server-side=false` means the Helm 3 method: Helm 4 has the same flag, and then patches as
    // Helm 3 does.
    const clientSideMethod = hasRelease || parsedFlags.getString("helm") !== undefined ? "helm3" : "client-side";
    const impliedMethod = serverSide ? "server-side" : serverSide === false ? clientSideMethod : undefined;
    const helmFlags = listFlagsForHelm(parsedFlags);
    const passed = listRefusableFlags(helmFlags);
    const refusedValue = findRefusedValue("helm", helmFlags);
    const upgradeFlags = {
      ...readCommandFacts(parsedFlags.deploy?.command),
      ...readRunFlags(helmFlags),
      ...(refusedValue && { refusedValue }),
      ...(passed.length > 0 && { passed }),
      ...(parsedFlags.getBoolean("take-ownership") && { takeOwnership: true }),
      ...(parsedFlags.getBoolean("create-namespace") && { createNamespace: true }),
    };
    return {
      applyWith: explicitMethod ?? impliedMethod,
      released: releaseManifestFile,
      readRelease,
      ...(Object.keys(upgradeFlags).length > 0 && { upgradeFlags }),
    };
  },
};

function readCommandFacts(command: DeployCommand | undefined): Pick<UpgradeFlags, "program" | "requiredRelease"> {
  if (command === undefined || command.action === "apply") return {};
  const program = { majorInName: readMajorFromName(command.words[0]?.text ?? "") };
  if (command.action === "install") return { program, requiredRelease: "absent" };
  return command.installsIfAbsent ? { program } : { program, requiredRelease: "present" };
}

const colorModes = ["auto", "always", "never"] as const;

export const colorFlags: FlagGroup<Pick<CheckOptions, "color">> = {
  flags: [
    {
      name: "color",
      value: "WHEN",
      section: "report",
      completion: colorModes,
      description: `${colorModes.join(", ")} (default: auto)`,
    },
  ],
  read: (parsedFlags) => ({ color: parsedFlags.getChoice("color", colorModes) ?? "auto" }),
};

export const strictFlags: FlagGroup<Pick<CheckOptions, "strict">> = {
  flags: [{ name: "strict", section: "ci", description: "also fail if an object could not be checked" }],
  read: (parsedFlags) => ({ strict: parsedFlags.getBoolean("strict") }),
};

/** `-o` with a command's formats. The first is the default. */
export function createOutputFlags<Format extends string>(
  ...formats: [Format, ...Format[]]
): FlagGroup<{ readonly output: Format }> {
  return {
    flags: [
      {
        name: "output",
        short: "o",
        value: "FORMAT",
        completion: formats,
        description: `${formats.join(", ")} (default: ${formats[0]})`,
      },
    ],
    read: (parsedFlags) => ({ output: parsedFlags.getChoice("output", formats) ?? formats[0] }),
  };
}

const msPerUnit: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };
/** The timeout used for "no timeout", and the upper limit: 24 hours. Node's timers overflow after 24 days. */
const maxTimeoutMs = 24 * 3_600_000;

/** Reads a timeout as kubectl does: seconds, or a duration such as `1m30s`. Zero means none. */
function parseTimeout(text: string, flag: string): number {
  const duration = /^\d+$/.test(text) ? `${text}s` : text;
  const segments = [...duration.matchAll(/(\d{1,12}(?:\.\d{1,9})?)(ms|s|m|h)/g)];
  if (segments.map(([segment]) => segment).join("") !== duration)
    throw new UsageError(`invalid value "${text}" for ${flag}: use a duration such as 30s or 2m`);
  const totalMs = segments.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (msPerUnit[unit] ?? 0), 0);
  return totalMs === 0 ? maxTimeoutMs : Math.min(Math.ceil(totalMs), maxTimeoutMs);
}
