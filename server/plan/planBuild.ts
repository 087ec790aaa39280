/** Plans a rendered unit: the rendering is analyzed like a file, and its source map leads back to the user's files. */
import { formatCount, formatObjectKey } from "../../shared/ownership/words.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { Plan, PlannedObject, PlanOptions } from "../model/plan.ts";
import { findFieldSource, type Refusal } from "../render/model.ts";
import type { Build } from "../units/builds.ts";
import { locateFinding, locateOrigin } from "../units/sourceLocations.ts";
import { type PlanContext, type PlanFragment, selectFixes } from "./fragment.ts";
import { planChartCrds } from "./planChartCrds.ts";
import { planFile } from "./planFile.ts";

export function planBuild(context: PlanContext, build: Build, options: PlanOptions): PlanFragment {
  const { objects, files } = build.rendering;
  const fragment = planFile(context, build.file, options, {
    texts: files,
    locateObject: (document) => locateOrigin(build, document),
    locateField(document, { kind }, path) {
      const object = objects[document];
      const source = object && findFieldSource(object, path, kind.type);
      return source && { file: source.file, range: source.key ?? source.value };
    },
    locateFinding: (finding) => locateFinding(context.analysis, build, finding),
    listFixes({ file, range, code }) {
      const text = files.get(file);
      return text === undefined ? [] : selectFixes(context.fixesAt(context.fileAt(file, text), range, build), code, file);
    },
  });
  const stored = reportStoredValues(
    build,
    fragment.objects ?? [],
    (context.sources.pruning.getRemovals(build.file)?.objects.length ?? 0) > 0,
  );
  const isFirstInstall = fragment.objects?.every(({ live }) => live === undefined || live.state === "absent") === true;
  const leftOut = build.rendering.leftOut?.filter(({ isUpgradeOnly }) => !(isUpgradeOnly && isFirstInstall)) ?? [];
  const renderGaps = listRenderGaps({ ...build, rendering: { ...build.rendering, leftOut } });
  return {
    ...fragment,
    objects: [...planChartCrds(context, build, fragment.objects ?? [], options), ...(fragment.objects ?? [])],
    notes: [...(build.rendering.notes ?? []), ...stored.notes],
    gaps: [...(fragment.gaps ?? []), ...renderGaps, ...listOmitted(build), ...stored.gaps, ...listMissingKeys(fragment.objects ?? [])],
  };
}

const openOthers = "Open them, or run Check Workspace";

export function listOmitted({ unit, omittedObjects = 0 }: RenderedUnit): Plan["gaps"] {
  if (omittedObjects === 0) return [];
  return [
    {
      reason: `${unit.name} also applies ${formatCount(omittedObjects, "object")} from other files`,
      isOutsideOpenFile: true,
      nextStep: openOthers,
      ...unit.declaredAt,
    },
  ];
}

/**
 * `helm upgrade` without any values reuses those of the last release, which only its Secret holds. If the chart's
 * defaults render what Helm alone wrote, the stored values have no effect and nothing is reported.
 */
function reportStoredValues(
  { unit, release, rendering }: Build,
  objects: readonly PlannedObject[],
  hasDeletions: boolean,
): Required<Pick<Plan, "notes" | "gaps">> {
  const nothing = { notes: [], gaps: [] };
  if (unit.tool !== "helm" || release === undefined || rendering.storedValues === undefined) return nothing;
  if (rendering.storedValues === "read") return { notes: [`checked with the stored values of release ${release.name}`], gaps: [] };
  if (!hasDeletions && !objects.some(({ readableRelease }) => readableRelease !== undefined)) return nothing;
  const nextStep = `Use --read-release, or give the output of "helm get values ${release.name} -n ${release.namespace} -o yaml" as values`;
  // The defaults agree with another manager, so only a stored value can tell whether Helm conflicts with it.
  const displaced = objects.find(({ action, otherWrites }) => otherWrites === "displaced" && action !== "fail");
  if (displaced !== undefined) {
    const reason = `an upgrade without values reuses the stored ones, which may conflict with a change to ${formatObjectKey(displaced.object)}`;
    return { notes: [], gaps: [{ reason, nextStep, ...unit.declaredAt }] };
  }
  const isSettled = ({ action, otherWrites }: PlannedObject): boolean =>
    (action === "unchanged" || action === "notChecked") && otherWrites === undefined;
  if (!hasDeletions && objects.every(isSettled)) return nothing;
  return { notes: [`checked with the chart's defaults, but an upgrade without values reuses the stored ones. ${nextStep}`], gaps: [] };
}

/** Many charts generate passwords on the first install only, and fail an upgrade that would need a new one. */
function listMissingKeys(objects: readonly PlannedObject[]): Plan["gaps"] {
  if (!objects.some(({ readableRelease }) => readableRelease !== undefined)) return [];
  return objects.flatMap(({ missingKey, object, file, range }) => {
    if (missingKey === undefined) return [];
    const reason = `the upgrade may fail: the chart looks for ${missingKey} in ${formatObjectKey(object)}, and it is not there`;
    return { reason, nextStep: "Try helm upgrade --dry-run=server", file, range };
  });
}

/** What a unit applies that is missing from its rendering: all of it, or the parts that could not be rendered. */
export function listRenderGaps({ unit, rendering }: RenderedUnit): Plan["gaps"] {
  if (unit.source.kind === "unavailable") return [describeUnrendered(unit)];
  return [rendering.refusal ?? [], rendering.leftOut ?? []].flat().map((refusal) => ({
    reason: refusal.message,
    nextStep: refusal.nextStep ?? nextSteps[refusal.code],
    ...(/\.\w+$|Kustomization$/.test(refusal.file) ? { file: refusal.file, range: refusal.range } : unit.declaredAt),
  }));
}

/** The gap of a unit that is declared and was not rendered. */
export function describeUnrendered({ source, declaredAt, name }: ApplyUnit): Plan["gaps"][number] {
  if (source.kind !== "unavailable")
    return { reason: `the objects that ${name} applies are in other files`, nextStep: openOthers, ...declaredAt };
  return { reason: source.reason, nextStep: source.nextStep ?? renderYourself, ...declaredAt };
}

const renderYourself = "Render it yourself and pipe the result into: kubectl ownership check -f -";
const correctInput = "Correct this and check again";

const nextSteps: Readonly<Record<Refusal["code"], string>> = {
  remote: renderYourself,
  plugin: renderYourself,
  helm: renderYourself,
  outside: renderYourself,
  tooLarge: renderYourself,
  kubectl: "Make the program available and check again",
  broken: correctInput,
  failed: correctInput,
};
