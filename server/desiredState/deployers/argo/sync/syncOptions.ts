/** Argo CD's sync options: a list in the Application, and a comma-separated annotation on each object. */
import { stringAt, stringsAt, type Value } from "../../../../../shared/fieldpath/value.ts";
import type { FindingStatement } from "../../../../../shared/ownership/model/finding.ts";
import { formatList, pluralize } from "../../../../../shared/util/text.ts";
import type { ApplyRequest, DeployerConfig } from "../../deployer.ts";

export const syncOptionsKey = "argocd.argoproj.io/sync-options";

export function readAppSyncOptions({ controller }: DeployerConfig): readonly string[] {
  return stringsAt(controller?.value, "spec", "syncPolicy", "syncOptions");
}

export function readObjectSyncOptions(object: Value | undefined): readonly string[] {
  return splitOptions(stringAt(object, "metadata", "annotations", syncOptionsKey));
}

export function splitOptions(text = ""): readonly string[] {
  return text.split(",").flatMap((option) => option.trim() || []);
}

/** Whether the manifest or its Application has the option. */
export function hasSyncOption(request: ApplyRequest, option: string): boolean {
  return readObjectSyncOptions(request.manifest).includes(option) || readAppSyncOptions(request).includes(option);
}

/** Lists the sync options that still contain a variable or template, and so could become any option. */
export function findUnresolvedSyncOptions(request: ApplyRequest): readonly string[] {
  return [...readAppSyncOptions(request), ...readObjectSyncOptions(request.manifest)]
    .filter(hasVariable)
    .slice(0, maxReportedOptions)
    .map((option) => `the sync option ${option.slice(0, 60)} is known only at apply time`);
}

/**
 * Returns one note that lists the unknown sync options, or none. Argo CD matches options by their exact text, and
 * silently ignores all others.
 */
export function describeIgnoredSyncOptions(
  options: readonly string[],
): readonly (FindingStatement & { readonly severity: "information" })[] {
  const ignoredOptions = [...new Set(options)].filter(
    (option) => !knownSyncOptions.includes(option) && !hasVariable(option),
  );
  const [firstOption] = ignoredOptions;
  if (firstOption === undefined) return [];
  const names = formatList(
    ignoredOptions.map((option) => option.slice(0, 60)),
    maxReportedOptions,
  );
  const intendedOption = knownSyncOptions.find((known) => known.toLowerCase() === firstOption.toLowerCase());
  const detail = `Argo CD ignores the unknown sync ${pluralize(ignoredOptions.length, "option", "options")} ${names}`;
  return [{ severity: "information", verdict: "note", detail, advice: intendedOption && `Write ${intendedOption}` }];
}

function hasVariable(option: string): boolean {
  return option.includes("${") || option.includes("{{");
}

const maxReportedOptions = 5;

/** The sync options of Argo CD 3.5, including those that only state a default. */
const knownSyncOptions: readonly string[] = [
  ...[
    ...[
      "ServerSideApply",
      "Replace",
      "Force",
      "Prune",
      "CreateNamespace",
      "RespectIgnoreDifferences",
      "ClientSideApplyMigration",
    ],
    ...["FailOnSharedResource", "Validate", "SkipDryRunOnMissingResource", "ApplyOutOfSyncOnly", "PruneLast", "Delete"],
  ].flatMap((name) => [`${name}=true`, `${name}=false`]),
  ...["Prune=confirm", "Delete=confirm"],
  ...["foreground", "background", "orphan"].map((policy) => `PrunePropagationPolicy=${policy}`),
];
