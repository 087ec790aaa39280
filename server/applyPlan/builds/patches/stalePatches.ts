/** Reports the overrides in a release's post-renderer or in an overlay that no longer do what they were written for. */

import path from "node:path";
import { equalValues, isSubsetOf } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { listAt, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { isMultiLineText } from "../../../../shared/hunks/lines.ts";
import { listLeaves } from "../../../../shared/hunks/pairItems.ts";
import { createLineIndex, endOfLine } from "../../../../shared/manifest/lineIndex.ts";
import { clipToFirstLine } from "../../../../shared/manifest/model.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { formatList, truncate } from "../../../../shared/util/text.ts";
import { stalePatch } from "../../../checks/rules/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { SourceLocation } from "../../../desiredState/deployers/public.ts";
import { hasUntestedPosition, readPointer, type UnitFindingDraft } from "../../../desiredState/deployers/public.ts";
import type {
  OverriddenField,
  PatchedChartObject,
  Rendering,
  RenderProblem,
} from "../../../desiredState/render/public.ts";
import { formatKindAndName, getPostRendererFiles } from "../../../io/files/public.ts";
import type { SnapshotDependencies } from "../../analysis/snapshots.ts";
import type { UnitBuild } from "../builds.ts";
import { findSameValue } from "../sameObject.ts";
import { describeMove, findLiveObject, findMovedItem, nameKeys } from "./movedItems.ts";
import { hasVariable, isOverruled, listOverlayEntries, locateInBase } from "./overlayOverrides.ts";
import {
  digestEntry,
  dropPatch,
  findTestedItems,
  keepPatch,
  mergeIntoPatch,
  nameEntry,
  repointPatch,
  type WrittenEntry,
} from "./patchFixes.ts";
import { nameKeptChanges } from "./pinnedTexts.ts";

type Problem = Pick<UnitFindingDraft, "detail" | "advice" | "fixes" | "severity"> & {
  /** The edited line of a base. By default, the finding stands at the entry. */
  readonly location?: SourceLocation | undefined;
};

export function listStalePatches(build: UnitBuild, sources: SnapshotDependencies): readonly UnitFindingDraft[] {
  const { rendering } = build;
  if (rendering.postRenderer?.state === "unused") return listUnpassedPatches(build);
  // While the user types, the entries are those of an earlier text.
  if (rendering.hasPendingEdits) return [];
  const findings = listWrittenEntries(rendering).flatMap((written) => {
    const { file, text, entry } = written;
    const problems = [
      ...findMissingTarget(rendering, written),
      ...entry.objects.flatMap((patched) =>
        findOtherItem(written, patched, () => findLiveObject(build, sources, patched.object.value)),
      ),
    ];
    return (problems.length > 0 ? problems : findHiddenChange(build, written)).map(
      ({ location, ...problem }): UnitFindingDraft => ({
        rule: stalePatch,
        verdict: "note",
        // Without its stored values, the chart may render other objects than the upgrade does.
        ...((rendering.storedValues === "unread" || rendering.storedValues === "unknown") && {
          severity: "information",
        }),
        ...problem,
        file,
        range: clipToFirstLine(text, entry.range),
        ...location,
      }),
    );
  });
  if (rendering.postRenderer?.state !== "used") return findings;
  return [...findCrlfScript(rendering), ...listRereadValues(build, sources), ...findings];
}

function listWrittenEntries(rendering: Rendering): readonly WrittenEntry[] {
  const { postRenderer, files } = rendering;
  if (postRenderer === undefined) return listOverlayEntries(rendering);
  const file = getPostRendererFiles(postRenderer.folder).patches;
  const text = files.get(file) ?? "";
  return (postRenderer.entries ?? []).map((entry) => ({ source: "chart", section: "patches", file, text, entry }));
}

function listUnpassedPatches({ rendering: { postRenderer }, unit, name }: UnitBuild): readonly UnitFindingDraft[] {
  const names = (postRenderer?.entries ?? []).flatMap(({ objects }) =>
    objects.map(({ before }) => formatKindAndName(before)),
  );
  if (postRenderer === undefined || names.length === 0) return [];
  const keptChanges = formatList((postRenderer.entries ?? []).map((entry) => nameKeptChanges(entry)));
  return [
    {
      rule: stalePatch,
      verdict: "note",
      unitName: name,
      detail: `The upgrade lacks its post-renderer, so the patches for ${formatList([...new Set(names)])} are not applied`,
      advice: `Pass ${postRenderer.option}. To give up ${keptChanges}, delete ${path.basename(postRenderer.folder)}`,
      ...unit.declaredAt,
    },
  ];
}

function findCrlfScript({ postRenderer, files }: Rendering): readonly UnitFindingDraft[] {
  const file = getPostRendererFiles(postRenderer?.folder ?? "").script;
  const text = files.get(file) ?? "";
  if (!text.includes("\r\n")) return [];
  return [
    {
      rule: stalePatch,
      verdict: "note",
      detail: "This script has CRLF line ends, so an upgrade from this checkout fails",
      advice: 'Put "* text eol=lf" into a .gitattributes beside it, then delete the script and check it out again',
      file,
      range: { start: 0, end: endOfLine(text, 0) },
    },
  ];
}

/** Reports the unquoted values that kustomize changes, until the cluster has them in that form. */
function listRereadValues(build: UnitBuild, sources: SnapshotDependencies): readonly UnitFindingDraft[] {
  const { objects, postRenderer, files } = build.rendering;
  const names = objects.flatMap(({ value, rereadScalars = [] }) => {
    const live = rereadScalars.length === 0 ? undefined : findLiveObject(build, sources, value);
    return rereadScalars
      .filter(
        (scalar) =>
          valueAtKeyPath(value, scalar.keys) === scalar.value && valueAtKeyPath(live, scalar.keys) !== scalar.value,
      )
      .map(({ keys }) => `${nameKeys(value, keys)} of ${formatKindAndName(value)}`);
  });
  if (names.length === 0) return [];
  const file = getPostRendererFiles(postRenderer?.folder ?? "").patches;
  return [
    {
      rule: stalePatch,
      verdict: "note",
      detail: `The post-renderer also changes ${formatList(names)}: kustomize reads an unquoted date as a time, and yes or no as text`,
      advice: "Have the chart quote the date or print true or false",
      file,
      range: { start: 0, end: endOfLine(files.get(file) ?? "", 0) },
    },
  ];
}

function findMissingTarget({ leftOut = [] }: Rendering, written: WrittenEntry): readonly Problem[] {
  const { objects, target } = written.entry;
  if (objects.length > 0 || leftOut.length > 0) return [];
  const name = ["kind", "name"].flatMap((key) => stringAt(target, key)?.replaceAll("\\", "") ?? []).join(" ");
  return [
    {
      detail: `This ${nameEntry(written)} matches nothing: the ${written.source} renders no ${truncate(name, 100) || "such object"}`,
      advice: `If the ${written.section === "images" ? "image has a new name, correct it here" : "object has a new name, correct the target"}. Otherwise drop the ${nameEntry(written)}, which keeps nothing now`,
      fixes: dropPatch(written),
    },
  ];
}

/** The live object shows where a patch without a test landed at the last upgrade. */
function findOtherItem(
  written: WrittenEntry,
  patched: PatchedChartObject,
  readLive: () => Value | undefined,
): readonly Problem[] {
  const { before } = patched;
  const fields = patched.fields.filter((field) => hasUntestedPosition(written.entry, field));
  const live = fields.length === 0 ? undefined : readLive();
  if (live === undefined) return [];
  const misplaced = fields.flatMap((field) => {
    const move = findMovedItem(before, live, field.isInsertion ? field.keys.slice(0, -1) : field.keys);
    return move !== undefined && hasEffectOf(live, field) ? { field, move } : [];
  });
  const [first] = misplaced;
  if (first === undefined) return [];
  const moves = [
    ...new Map(misplaced.map(({ move }) => [toJsonPointer([...move.listKeys, move.from]), move])).values(),
  ];
  return [
    {
      detail: `This patch now changes another item of ${formatKindAndName(before)}: ${describeMove(before, first.move)}`,
      advice: `Write ${first.move.to} for ${first.move.from} in its path`,
      fixes: [
        ...repointPatch(written, patched, moves),
        ...dropPatch(
          written,
          misplaced.map(({ field }) => field),
        ),
      ],
    },
  ];
}

function hasEffectOf(live: Value, { keys, isInsertion, patchValue }: OverriddenField): boolean {
  if (patchValue === undefined) return valueAtKeyPath(live, keys) === undefined;
  const candidates = isInsertion ? listAt(valueAtKeyPath(live, keys.slice(0, -1))) : [valueAtKeyPath(live, keys)];
  return candidates.some((candidate) => isSubsetOf(patchValue, candidate));
}

function findHiddenChange({ rendering, name }: UnitBuild, written: WrittenEntry): readonly Problem[] {
  const { objects, recordedDigest } = written.entry;
  if (recordedDigest === digestEntry(written)) return [];
  const overriding = objects.flatMap((patched) =>
    patched.fields
      .filter((field) => overridesKnownValue(patched, field) && !isOverruled(rendering, patched, field))
      .filter((field) => written.source === "chart" || !hasVariable(rendering, field))
      .map((field) => ({ patched, field })),
  );
  const [first] = overriding;
  if (first === undefined) return [];
  if (written.source === "base") return [reportSwallowedEdit(rendering, name, written, first.patched, first.field)];
  const report = (subject: string, selected: typeof overriding): Problem => {
    const names = selected.map(
      ({ patched: { before }, field }) => `${nameKeys(before, field.keys)} of ${formatKindAndName(before)}`,
    );
    const fields = selected.map(({ field }) => field);
    const merges = mergeIntoPatch(written);
    const remedy =
      merges.length > 0
        ? "merge the change into the patch with resolve or the quick fix"
        : "write the change into the patch";
    return {
      detail: `This patch overrides ${formatList(names)}, so ${subject}`,
      advice: `To have both, ${remedy}. ${warnOfDropping(written, fields)}`,
      fixes: [...merges, ...keepPatch(written), ...dropPatch(written, fields)],
    };
  };
  if (recordedDigest !== undefined)
    return [report("a change of the chart or of your values does not arrive", overriding)];
  const defaults = rendering.postRenderer?.defaultObjects;
  const hiding = overriding.filter(
    ({ patched, field }) =>
      defaults !== undefined && hidesOwnValue(field, findSameValue(defaults, patched.object.value)),
  );
  return hiding.length > 0
    ? [report("what your values set there does not arrive", hiding)]
    : [{ ...report("a later change there would not be reported", overriding), severity: "hint" }];
}

function reportSwallowedEdit(
  rendering: Rendering,
  unitName: string,
  written: WrittenEntry,
  patched: PatchedChartObject,
  { keys, patchValue }: OverriddenField,
): Problem {
  const isPin = written.section === "images";
  const field = isPin ? "image" : nameKeys(patched.before, keys.at(-1) === "-" ? keys.slice(0, -1) : keys);
  const pinned = isPin ? ` to ${String(patchValue).split("/").at(-1)}` : "";
  const location = locateInBase(rendering, patched, keys);
  const override = `${patchValue === undefined ? "removes" : "pins"} ${field}${pinned}`;
  const entry = `the ${nameEntry(written)} in ${formatEntryLine(written)}`;
  const drops = dropPatch(written);
  return {
    detail: `${location ? "This edit" : "An edit of the base"} won't reach ${unitName}, which ${override}`,
    advice:
      drops.length > 0
        ? `To let it through, drop ${entry}, which loses ${nameKeptChanges(written.entry)}. To have both, write the edit there too`
        : `To let it through, write the edit into ${entry} too`,
    fixes: [...mergeIntoPatch(written), ...drops, ...keepPatch(written)],
    location,
  };
}

function formatEntryLine({ file, text, entry }: WrittenEntry): string {
  const { line } = createLineIndex(text).positionAt(entry.range.start);
  return `${path.basename(path.dirname(file))}/${path.basename(file)}:${line + 1}`;
}

function warnOfDropping({ entry }: WrittenEntry, fields?: readonly OverriddenField[]): string {
  return `Dropping the patch loses ${nameKeptChanges(entry, fields)}`;
}

/** A random value, or one that only the upgrade knows, differs between any two renderings. */
function overridesKnownValue(
  { object }: PatchedChartObject,
  { keys, isInsertion, chartValue, patchValue }: OverriddenField,
): boolean {
  const pointer = `${toJsonPointer(keys)}/`;
  const isUnknown = (object.unknownInputs ?? [])
    .flatMap(({ fields }) => fields)
    .some((field) => pointer.startsWith(`${field}/`) || field.startsWith(pointer));
  return !isInsertion && !isUnknown && !equalValues(chartValue ?? null, patchValue ?? null);
}

/** Whether the user's values add or remove something in the field that the patch then takes back. */
function hidesOwnValue({ keys, chartValue, patchValue }: OverriddenField, defaultObject: Value | undefined): boolean {
  if (patchValue === undefined || defaultObject === undefined) return false;
  const [byDefault, withValues, patched] = [valueAtKeyPath(defaultObject, keys), chartValue, patchValue].map(
    (value) => new Set(isMultiLineText(value) ? value.split("\n") : value === undefined ? [] : listLeaves(value)),
  ) as [Set<string>, Set<string>, Set<string>];
  return (
    [...withValues].some((part) => !byDefault.has(part) && !patched.has(part)) ||
    [...byDefault].some((part) => !withValues.has(part) && patched.has(part))
  );
}

/** Words the failure of a build that a patch causes, and lists its fixes. Undefined for any other problem. */
export function explainPatchFailure({ rendering }: RenderedUnit, problem: RenderProblem): Problem | undefined {
  const fails = ({ failedOperation }: PatchedChartObject): boolean => failedOperation !== undefined;
  // An overlay builds without its overrides, so one of those is the cause.
  const written = listWrittenEntries(rendering).find(({ source, file, entry }) =>
    source === "base"
      ? problem === rendering.refusal && entry.objects.some(fails)
      : file === problem.file && entry.range.start === problem.range.start,
  );
  const patched = written?.entry.objects.find(fails);
  if (written === undefined || patched === undefined) return undefined;
  const moves = findTestedItems(written.entry, patched);
  const [move] = moves;
  const repairs = move === undefined ? [] : repointPatch(written, patched, moves);
  const isInOverlay = written.source === "base";
  const detail = isInOverlay
    ? `the patch in ${formatEntryLine(written)} no longer finds its place in ${formatKindAndName(patched.before)}`
    : problem.message;
  const operation = listAt(written.entry.patch)[patched.failedOperation ?? 0];
  const keys = readPointer(patched.before, stringAt(operation, "path") ?? "");
  const listKeys = keys.slice(
    0,
    keys.findLastIndex((key) => typeof key === "number"),
  );
  const location = isInOverlay ? locateInBase(rendering, patched, [...listKeys, "-"]) : undefined;
  if (move === undefined || repairs.length === 0)
    return { detail, advice: `Correct its paths. ${warnOfDropping(written)}`, fixes: dropPatch(written), location };
  return {
    detail: `${detail}: ${describeMove(patched.before, move)}`,
    advice: `Write ${move.to} for ${move.from} in its paths`,
    fixes: [...repairs, ...dropPatch(written)],
    location,
  };
}
