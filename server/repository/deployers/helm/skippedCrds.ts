/** Reports the files of a chart's `crds/` folders that are new or changed, since an upgrade skips them. */

import path from "node:path";
import { memoize } from "../../../../shared/fieldpath/collections.ts";
import { isSatisfiedByLive } from "../../../../shared/fieldpath/compare.ts";
import { isMap, listAt, type ValueMap, valueAt } from "../../../../shared/fieldpath/value.ts";
import { readReleaseAnnotations } from "../../../../shared/manifest/helmMetadata.ts";
import type { AppliedCrd } from "../../../../shared/ownership/commandEffect.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/finding.ts";
import { findKnownManager } from "../../../../shared/ownership/managers.ts";
import { getUpToDateLiveObject, type LiveObject } from "../../../../shared/ownership/snapshot.ts";
import { composeCommandLine, composeKubectlCommand, toAdvisedCommand } from "../../../../shared/ownership/text/kubectlCommands.ts";
import { formatList, pluralize } from "../../../../shared/ownership/words.ts";
import { skippedCrds as rule } from "../../../checks/rules/public.ts";
import type { Release } from "../../render/helm/release.ts";
import type { PreflightRequest, SkippedCrd } from "../preflight.ts";
import type { UnitRuleFinding } from "../unitRuleFinding.ts";

export function findSkippedCrds(request: PreflightRequest): readonly UnitRuleFinding[] {
  const { skippedCrds, rendering } = request;
  const changedCrds = skippedCrds.filter(({ value, live }) => "live" in live && isMap(value) && isChangedByChart(value)(live.live));
  // Saved objects show that a CRD is missing only if they include others of the chart.
  const hasSavedCrds = skippedCrds.some(({ live }) => "live" in live && live.source.from === "file");
  const missingCrds = skippedCrds.filter(({ live }) => live.state === "absent" || (live.state === "off" && hasSavedCrds));
  const crds = [...changedCrds, ...missingCrds];
  if (crds.length === 0) return [];
  const describe = (group: readonly SkippedCrd[], singular: string, plural: string): readonly string[] =>
    group.length === 0 ? [] : [`${formatList(group.map(({ key }) => key.name))} ${pluralize(group.length, singular, plural)}`];
  const absence = missingCrds.some(({ live }) => live.state === "off") ? "not among the saved objects" : "missing";
  const facts = [
    ...describe(changedCrds, "differs from the cluster", "differ from the cluster"),
    ...describe(missingCrds, `is ${absence}`, `are ${absence}`),
  ];
  const crdFiles = [...rendering.files].filter(([file]) => file.includes(`${path.sep}crds${path.sep}`));
  const files = crds.map((crd) => crdFiles.find(([, text]) => text === crd.text)?.[0]);
  const [file] = files;
  const nameOffset = Math.max(0, crds[0]?.text.indexOf(crds[0].key.name) ?? 0);
  return [
    {
      rule,
      verdict: "keeps",
      operation: "Upgrade",
      detail: `apply the chart's crds/: ${facts.join(", and ")}`,
      advice: `Apply ${pluralize(crds.length, "that CRD", "those CRDs")} before the upgrade`,
      command: buildApplyCommand(request, files),
      ...(file !== undefined && { file, range: { start: nameOffset, end: nameOffset + (crds[0]?.key.name.length ?? 0) } }),
    },
  ];
}

/** Memoized, because schemas are large and the comparison is repeated on each keystroke. */
const isChangedByChart = memoize((crd: ValueMap) =>
  memoize(({ object, managedFields }: LiveObject): boolean => {
    const isAppliedByOthers =
      readReleaseAnnotations(object) !== undefined ||
      managedFields.some((entry) => findKnownManager(entry)?.kind === "deployer" && !/helm|kubectl/i.test(entry.manager));
    if (isAppliedByOthers) return false;
    // `conversion` is left out, since an injector fills its caBundle.
    const hasAdditions = ["names", "versions"].some(
      (key) => !isSatisfiedByLive(valueAt(crd, "spec", key) ?? null, valueAt(object, "spec", key)),
    );
    const versions = listAt(crd, "spec", "versions");
    return hasAdditions || listAt(object, "spec", "versions").some((version, index) => !isSatisfiedByLive(version, versions[index]));
  }),
);

/** `files` are undefined for CRDs that are not on disk. */
function buildApplyCommand(
  { source, release, rendering, skippedCrds }: PreflightRequest,
  files: readonly (string | undefined)[],
): AdvisedCommand | undefined {
  if (source === undefined) return undefined;
  const composeApply = (inputs: readonly string[]): string | undefined =>
    composeKubectlCommand({ source, namespace: undefined }, [
      ...["apply", "--server-side", "--force-conflicts"],
      ...inputs.flatMap((input) => ["-f", input]),
    ]);
  const localFiles = files.flatMap((file) => (file?.startsWith(release.chart + path.sep) && release.remote === undefined ? file : []));
  const chartArguments = listChartArguments(release);
  // Helm 3 prints the files without separators, so that those without their own would run together.
  const isShowable = rendering.helmMajor === 4 || (rendering.crds ?? []).slice(1).every((text) => /^(?:#.*\n|\n){0,40}---/.test(text));
  const appliesFiles = localFiles.length === files.length;
  const parts = appliesFiles
    ? [composeApply([...new Set(localFiles)])]
    : [isShowable && chartArguments ? composeCommandLine(["helm", "show", "crds", ...chartArguments]) : undefined, composeApply(["-"])];
  // A file may hold further CRDs, and `helm show crds` prints all of them.
  const appliedTexts = new Set(localFiles.map((file) => rendering.files.get(file)));
  const crds = skippedCrds.filter(({ text }) => !appliesFiles || appliedTexts.has(text)).map(toAppliedCrd);
  return toAdvisedCommand(source, "apply the CRDs", parts.includes(undefined) ? undefined : parts.join(" | "), { kind: "applyCrds", crds });
}

function toAppliedCrd({ value, live }: SkippedCrd): AppliedCrd {
  return { manifest: value, live: getUpToDateLiveObject(live) ?? (live.state === "absent" ? "absent" : "unread") };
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
