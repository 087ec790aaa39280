/**
 * Reports the problems with the CRDs in a chart's `crds/` folders: an upgrade skips a CRD although it has changed, or a
 * first install applies it over another version.
 */

import path from "node:path";
import { isSatisfiedByLive } from "../../../../shared/fieldpath/compare.ts";
import { isMap, listAt, type ValueMap, valueAt } from "../../../../shared/fieldpath/value.ts";
import { readReleaseAnnotations } from "../../../../shared/manifest/helmMetadata.ts";
import type { AppliedCrd } from "../../../../shared/ownership/model/commandEffect.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type LiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { findKnownManager, getManagerDisplayName } from "../../../../shared/ownership/owners/managers.ts";
import { type FieldConflict, predict } from "../../../../shared/ownership/prediction/predict.ts";
import {
  composeCommandLine,
  composeKubectlCommand,
  toAdvisedCommand,
} from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { getShellSyntax } from "../../../../shared/util/shellQuoting.ts";
import { formatList, pluralize } from "../../../../shared/util/text.ts";
import { checkSnapshot } from "../../../checks/resolutions/public.ts";
import { applyConflict, skippedCrds as skippedCrdsRule } from "../../../checks/rules/public.ts";
import type { Release } from "../../render/helm/release.ts";
import type { InstalledCrd, PreflightRequest, SkippedCrd } from "../preflight.ts";
import type { UnitRuleFinding } from "../unitRuleFinding.ts";

export function findSkippedCrds(request: PreflightRequest): readonly UnitRuleFinding[] {
  const { skippedCrds } = request;
  const changedCrds = skippedCrds.filter(
    ({ value, live }) => "live" in live && isMap(value) && isChangedByChart(value)(live.live),
  );
  // Offline, a CRD counts as missing only if the saved objects include other CRDs of the chart. Otherwise CRDs may just
  // not have been saved.
  const hasSavedCrds = skippedCrds.some(({ live }) => "live" in live && live.source.from === "file");
  const missingCrds = skippedCrds.filter(
    ({ live }) => live.state === "absent" || (live.state === "off" && hasSavedCrds),
  );
  if (request.release.skipsCrds) return reportUninstalledCrds(request, missingCrds);
  const crds = [...changedCrds, ...missingCrds];
  if (crds.length === 0) return [];
  const describe = (group: readonly SkippedCrd[], singular: string, plural: string): string =>
    `${formatList(group.map(({ key }) => key.name))} ${pluralize(group.length, singular, plural)}`;
  const absence = missingCrds.some(({ live }) => live.state === "off") ? "not in the dump" : "missing";
  const facts: string[] = [];
  if (changedCrds.length > 0) facts.push(describe(changedCrds, "differs from the cluster", "differ from the cluster"));
  if (missingCrds.length > 0) facts.push(describe(missingCrds, `is ${absence}`, `are ${absence}`));
  return [
    {
      rule: skippedCrdsRule,
      verdict: "keeps",
      operation: "Upgrade",
      detail: `apply the chart's crds/: ${facts.join(", and ")}`,
      advice: `Apply ${pluralize(crds.length, "that CRD", "those CRDs")} before the upgrade`,
      command: buildApplyCommand(request, crds, skippedCrds),
      ...locateFirstCrd(request, crds),
    },
  ];
}

/** The user has asked for `--skip-crds`, so this is only a note. */
function reportUninstalledCrds(request: PreflightRequest, crds: readonly SkippedCrd[]): readonly UnitRuleFinding[] {
  if (crds.length === 0) return [];
  return [
    {
      rule: { code: skippedCrdsRule.code, severity: "information" },
      verdict: "note",
      operation: "Install",
      detail: `--skip-crds leaves ${formatList(crds.map(({ key }) => key.name))} uninstalled`,
      advice: `Apply ${pluralize(crds.length, "that CRD", "those CRDs")} yourself`,
      command: buildApplyCommand(request, crds, request.skippedCrds),
      ...locateFirstCrd(request, crds),
    },
  ];
}

/** Reports what a first install with Helm 4 does to the cluster's CRDs. Counterpart in Go: `installCRDs`. */
export function checkInstalledCrds(request: PreflightRequest): readonly UnitRuleFinding[] {
  const otherCrds = request.installedCrds.filter((crd) => listConflicts(crd).length === 0);
  return [...findCrdConflicts(request), ...otherCrds.flatMap((crd) => listCrdProblems(request, crd))];
}

function adviseSkipping(request: PreflightRequest): string {
  return `Install with --skip-crds, which keeps the cluster's CRDs${describeUninstalledCrds(request, " and leaves")}`;
}

/** Empty if the cluster has all CRDs of the chart. */
function describeUninstalledCrds({ installedCrds }: PreflightRequest, lead: string): string {
  const names = installedCrds.filter(({ live }) => live.state === "absent").map(({ key }) => key.name);
  return names.length === 0 ? "" : `${lead} ${formatList(names)} uninstalled`;
}

/** The rules' own advice is replaced, since no value or post-renderer reaches `crds/`. */
function listCrdProblems(request: PreflightRequest, crd: InstalledCrd): readonly UnitRuleFinding[] {
  return (crd.snapshot === undefined ? [] : checkSnapshot(crd.snapshot))
    .filter(({ severity }) => severity === "error" || severity === "warning")
    .map(({ code, severity, verdict, detail, dataLoss }) => ({
      rule: { code, severity },
      verdict,
      operation: "Install",
      detail: `${detail}, in ${crd.key.name} of the chart's crds/`,
      dataLoss,
      advice: adviseSkipping(request),
      ...locateFirstCrd(request, [crd]),
    }));
}

function listConflicts({ snapshot }: InstalledCrd): readonly FieldConflict[] {
  const prediction = snapshot && predict(snapshot);
  return prediction?.verdict === "conflict" && prediction.uncertain.length === 0 ? prediction.conflicts : [];
}

/** One finding covers all conflicts, since one command ends them. */
function findCrdConflicts(request: PreflightRequest): readonly UnitRuleFinding[] {
  const { installedCrds, managerNames } = request;
  const conflictingCrds = installedCrds.filter((crd) => listConflicts(crd).length > 0);
  if (conflictingCrds.length === 0) return [];
  const conflicts = conflictingCrds.flatMap(listConflicts);
  const entries = conflicts.flatMap(({ managers }) => managers);
  const owners = formatList([...new Set(entries.map((entry) => getManagerDisplayName(entry, managerNames)))]);
  const fields = formatList([...new Set(conflicts.map((conflict) => formatShortFieldPath(conflict.path)))]);
  const names = formatList(conflictingCrds.map(({ key }) => key.name));
  // The advised `--skip-crds` also stops Helm from creating the missing CRDs, so the command must apply those too.
  const crdsToApply = installedCrds.filter((crd) => conflictingCrds.includes(crd) || crd.live.state === "absent");
  const command = buildApplyCommand(request, crdsToApply, installedCrds);
  return [
    {
      rule: applyConflict,
      verdict: "fails",
      operation: "Install",
      detail: `Helm 4 applies the chart's crds/ over ${names}, where ${owners} set ${fields} differently`,
      advice:
        command === undefined
          ? adviseSkipping(request)
          : `Apply the chart's CRDs yourself, then install with --skip-crds. To keep the cluster's, pass only that flag${describeUninstalledCrds(request, ", which leaves")}`,
      adviceWithoutCommand: adviseSkipping(request),
      command,
      ...locateFirstCrd(request, conflictingCrds),
    },
  ];
}

/** The file of each CRD; undefined for one that is not on disk. */
function findCrdFiles({ rendering }: PreflightRequest, crds: readonly SkippedCrd[]): readonly (string | undefined)[] {
  const crdFiles = [...rendering.files].filter(([file]) => file.includes(`${path.sep}crds${path.sep}`));
  return crds.map((crd) => crdFiles.find(([, text]) => text === crd.text)?.[0]);
}

function locateFirstCrd(
  request: PreflightRequest,
  crds: readonly SkippedCrd[],
): Pick<UnitRuleFinding, "file" | "range"> {
  const [crd] = crds;
  const [file] = findCrdFiles(request, crds);
  if (crd === undefined || file === undefined) return {};
  const start = Math.max(0, crd.text.indexOf(crd.key.name));
  return { file, range: { start, end: start + crd.key.name.length } };
}

/** Memoized, because schemas are large and the comparison is repeated on each keystroke. */
const isChangedByChart = memoize((crd: ValueMap) =>
  memoize(({ object, managedFields }: LiveObject): boolean => {
    const isAppliedByOthers =
      readReleaseAnnotations(object) !== undefined ||
      managedFields.some((entry) => findKnownManager(entry)?.kind === "deployer");
    if (isAppliedByOthers) return false;
    // `spec.conversion` is not compared, since a CA injector such as cert-manager's fills its `caBundle` in the
    // cluster.
    const hasAdditions = ["names", "versions"].some(
      (key) => !isSatisfiedByLive(valueAt(crd, "spec", key) ?? null, valueAt(object, "spec", key)),
    );
    const versions = listAt(crd, "spec", "versions");
    return (
      hasAdditions ||
      listAt(object, "spec", "versions").some((version, index) => !isSatisfiedByLive(version, versions[index]))
    );
  }),
);

function buildApplyCommand(
  request: PreflightRequest,
  wantedCrds: readonly SkippedCrd[],
  allCrds: readonly SkippedCrd[],
): AdvisedCommand | undefined {
  const { source, release, rendering } = request;
  if (source === undefined) return undefined;
  const files = findCrdFiles(request, wantedCrds);
  const composeApply = (inputs: readonly string[]): string | undefined =>
    composeKubectlCommand({ source, namespace: undefined }, [
      ...["apply", "--server-side", "--force-conflicts"],
      ...inputs.flatMap((input) => ["-f", input]),
    ]);
  const localFiles = files.filter(
    (file): file is string => file?.startsWith(release.chart + path.sep) === true && release.remote === undefined,
  );
  const chartArguments = listChartArguments(release);
  // Helm 3's `helm show crds` prints no `---` between files, so it is usable only if each file after the first starts
  // with its own.
  const isShowable =
    rendering.helmMajor === 4 || (rendering.crds ?? []).slice(1).every((text) => /^(?:#.*\n|\n){0,40}---/.test(text));
  const appliesFiles = localFiles.length === files.length;
  const parts = appliesFiles
    ? [composeApply([...new Set(localFiles)])]
    : [
        isShowable && chartArguments ? composeCommandLine(["helm", "show", "crds", ...chartArguments]) : undefined,
        composeApply(["-"]),
      ];
  // The command may apply more CRDs than were asked for: a file may hold several, and `helm show crds` prints all of
  // the chart's CRDs.
  const appliedTexts = new Set(localFiles.map((file) => rendering.files.get(file)));
  const crds = allCrds.filter(({ text }) => !appliesFiles || appliedTexts.has(text)).map(toAppliedCrd);
  const line = parts.every((part) => part !== undefined) ? getShellSyntax().joinPipeline(parts) : undefined;
  return toAdvisedCommand(source, "apply the CRDs", line, { kind: "applyCrds", crds });
}

function toAppliedCrd({ value, live, isUnused }: SkippedCrd): AppliedCrd {
  return {
    manifest: value,
    isUnused,
    live: getUpToDateLiveObject(live) ?? (live.state === "absent" ? "absent" : "unread"),
  };
}

/** How the helm command names a release's chart; undefined if it cannot, or if the address holds a login. */
function listChartArguments({ chart, remote }: Release): readonly string[] | undefined {
  if (remote === undefined) return [chart];
  if (remote.source.kind !== "chart") return undefined;
  const { repository, chart: name, version } = remote.source;
  if (/[@?]|^-/.test(repository) || name.startsWith("-")) return undefined;
  const reference = /^https?:/.test(repository) ? [name, `--repo=${repository}`] : [`${repository}/${name}`];
  return version === undefined ? reference : [...reference, `--version=${version}`];
}
