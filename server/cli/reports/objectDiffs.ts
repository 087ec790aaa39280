/** The unified diff of each object that a plan changes, with the field managers who lose a field. */

import { dirname } from "node:path";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { isDeferred, isUncertain } from "../../applyPlan/plan/public.ts";
import type { BeforeAfterStates, InputChange, Plan, PlanAction, PlannedObject } from "../../applyPlan/types/public.ts";
import { listFieldOwners, type PrintedObjectYaml, printBeforeAndAfter } from "../../checks/printers/public.ts";
import { toSlashes } from "../../io/files/public.ts";
import type { PlanRequest } from "../inputs/planInputs.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { type DiffSide, listDiffLines, printUnifiedDiff } from "../terminal/unifiedDiff.ts";
import { type DiffBlock, keepTogether, splitIntoBlocks } from "./diffBlocks.ts";
import { listImageChanges, revertImageChanges } from "./imageChanges.ts";
import { extractImageChanges } from "./imageLines.ts";
import { mergeRehashedObjects } from "./rehashedObjects.ts";

export interface ReportedObjectDiff {
  readonly action: PlanAction;
  /** The object and its unit, such as "Deployment shop/web of prod". */
  readonly title: string;
  /** Absent for a file that was not rendered. */
  readonly kind?: string;
  readonly environment?: string | undefined;
  /** Each as "web:1.0 → 1.1". */
  readonly images?: readonly string[];
  /** What follows the action's label, such as ", later". */
  readonly qualifier: string;
  /** The unified diff. In the format `blocks`, it is empty unless the object is too large to show. */
  readonly text: string;
  readonly blocks: readonly DiffBlock[];
}

type DiffFormat = "plain" | "color" | "blocks";

/**
 * Creates a plan request that passes each object's diff to `onDiff` as its plan arrives, then drops the object states,
 * which are too large to keep for a monorepo.
 */
export function createDiffPlanRequest(format: DiffFormat, onDiff: (diff: ReportedObjectDiff) => void): PlanRequest {
  return {
    states: true,
    // Request no states for unchanged objects. All plans of a Flux commit arrive together, so those states would all be
    // in memory before any could be dropped.
    detailsFor: ({ action }) => action !== "unchanged",
    transformPlan(plan, getFileName) {
      for (const change of plan.inputChanges ?? [])
        if (change.before !== change.after) onDiff(printInputDiff(plan, change, format));
      for (const plannedObject of format === "blocks" ? mergeRehashedObjects(plan.objects) : plan.objects) {
        const diff = printObjectDiff(plan, plannedObject, format);
        if (diff === undefined) continue;
        // A plain manifest has no environment, so label its diff with its folder instead.
        const folder = plan.unit.source.kind === "files" ? toSlashes(dirname(getFileName(plannedObject.file))) : ".";
        onDiff(folder === "." ? diff : { ...diff, environment: folder });
      }
      return { ...plan, objects: plan.objects.map(({ states: _, ...plannedObject }) => plannedObject) };
    },
  };
}

function printInputDiff({ unit, environment }: Plan, change: InputChange, format: DiffFormat): ReportedObjectDiff {
  const title = sanitizeLine(unit.source.kind === "unavailable" ? change.name : `${change.name} of ${unit.name}`);
  const toSide = (side: "before" | "after") => ({
    name: `${title} (${side})`,
    text: change[side].replace(/.+/g, sanitizeLine),
  });
  const before = toSide("before");
  const after = toSide("after");
  const heading = { action: "update", title, environment, qualifier: ", not rendered" } as const;
  if (format !== "blocks") return { ...heading, ...compareTexts(before, after, format) };
  const { images, lines } = extractImageChanges(listDiffLines(before, after));
  // Keep the file's blocks together: a piece of a template, such as a lone "end", is meaningless without the file's
  // other edits.
  return { ...heading, images, text: "", blocks: keepTogether(splitIntoBlocks(lines)) };
}

function compareTexts(
  before: DiffSide,
  after: DiffSide,
  format: DiffFormat,
): Pick<ReportedObjectDiff, "text" | "blocks"> {
  return format === "blocks"
    ? { text: "", blocks: splitIntoBlocks(listDiffLines(before, after)) }
    : { text: printUnifiedDiff(before, after, format === "color"), blocks: [] };
}

const labelByAction: Readonly<Record<Exclude<PlanAction, "unchanged">, string>> = {
  create: "created",
  update: "after apply",
  replace: "deleted and created again",
  delete: "deleted",
  fail: "as requested; the apply will fail",
  notChecked: "uncertain",
  outOfScope: "uncertain",
};

function printObjectDiff(
  { unit, environment }: Plan,
  plannedObject: PlannedObject,
  format: DiffFormat,
): ReportedObjectDiff | undefined {
  const { action, states, object, applier } = plannedObject;
  if (action === "unchanged" || states === undefined || (states.after === undefined && action !== "delete"))
    return undefined;
  const title = sanitizeLine(
    unit.source.kind === "files" ? formatObjectKey(object) : `${formatObjectKey(object)} of ${unit.name}`,
  );
  const qualifier = isDeferred(plannedObject) ? ", later" : isUncertain(plannedObject) ? ", possibly" : "";
  const label = labelByAction[action] + qualifier;
  const place = environment === undefined ? "" : sanitizeLine(` in ${environment}`);
  const printedStates = printBeforeAndAfter(states);
  if (printedStates === undefined)
    return {
      action,
      title,
      environment,
      qualifier,
      text: `# ${title}${place} (${label}) is too large to show\n`,
      blocks: [],
    };
  const lostOwnersByLine = findLostOwners(states, printedStates.before, applier?.decided ? applier.manager : undefined);
  const annotateLine = (line: number, text: string): string =>
    lostOwnersByLine.has(line) ? `${text}  # taken from ${lostOwnersByLine.get(line)}` : text;
  const before = {
    name: `${title}${place} (${states.before === undefined ? "absent" : "live"})`,
    text: printedStates.before.text,
    show: annotateLine,
  };
  const after = { name: `${title}${place} (${label})`, text: printedStates.after.text };
  if (before.text === after.text) return undefined;
  const images =
    action === "fail" || object.kind === "Secret" ? [] : listImageChanges(states.before?.object, states.after?.object);
  // The comment lists the images apart. Their lines stay in a diff that says more about them, such as "later".
  const omitsImages =
    format === "blocks" && images.length > 0 && action === "update" && qualifier === "" && lostOwnersByLine.size === 0;
  const shownAfter = { ...after, text: (omitsImages && printWithFormerImages(states)) || after.text };
  const { kind } = object;
  return { action, title, kind, environment, images, qualifier, ...compareTexts(before, shownAfter, format) };
}

function printWithFormerImages({ before, after, ...states }: BeforeAfterStates): string | undefined {
  const reverted = after && { ...after, object: revertImageChanges(before?.object, after.object) };
  return printBeforeAndAfter({ ...states, before, after: reverted })?.after.text;
}

/**
 * Finds the other field managers that own a field before the apply but not after it, keyed by the field's line in the
 * printed live object.
 */
function findLostOwners(
  { before, after, type }: BeforeAfterStates,
  printedBefore: PrintedObjectYaml,
  applyingManager: string | undefined,
): ReadonlyMap<number, string> {
  const lostOwnersByLine = new Map<number, string>();
  if (
    before === undefined ||
    after === undefined ||
    before.managedFields.every(({ manager, subresource }) => manager === applyingManager && subresource === "")
  )
    return lostOwnersByLine;
  const ownersAfter = new Map(
    Array.from(listFieldOwners(after, type), ({ path, managers }) => [printPath(path), managers]),
  );
  for (const { path, managers } of listFieldOwners(before, type)) {
    const remainingOwners = ownersAfter.get(printPath(path)) ?? [];
    const lostOwnerNames = managers
      .filter(
        ({ manager, subresource }) =>
          (manager !== applyingManager || subresource !== "") &&
          !remainingOwners.some((owner) => owner.manager === manager && owner.subresource === subresource),
      )
      .map(({ manager, subresource }) => (subresource === "" ? manager : `${manager} (${subresource})`));
    if (lostOwnerNames.length > 0)
      lostOwnersByLine.set(printedBefore.findLineOfField(path), [...new Set(lostOwnerNames)].join(", "));
  }
  return lostOwnersByLine;
}
