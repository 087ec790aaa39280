/** `fix --keep-live` for one plain file or rendered unit: the edits, and what became of each live value. */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { listScalarTexts, stringAt } from "../../../shared/fieldpath/value.ts";
import { applyEdits, computeSpanningEdit } from "../../../shared/manifest/applyEdits.ts";
import { isGeneratedFile } from "../../../shared/manifest/generatedFiles.ts";
import { shiftEdits, type TextEdit } from "../../../shared/manifest/model.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findManualEdits } from "../../../shared/ownership/prediction/fields/manualEdits.ts";
import {
  formatObjectKey,
  formatOwnerNames,
  formatShortFieldPath,
  formatShortValue,
} from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import { type LiveField, type OmittedField, selectLiveFields } from "../../checks/fixes/public.ts";
import { buildLiveValueEdits, causesNewError, simulateEdits, withLiveValue } from "../../checks/resolutions/public.ts";
import { listObjectsOfFile } from "../analysis/fileObjects.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { type FieldToKeep, type KeptValues, keepLiveValues } from "../builds/fixes/keep/keepLiveValues.ts";
import type { OpenFile, YamlDocument } from "../openFiles/openFile.ts";
import { getPlanFileName, type PlanContext } from "../plan/fragment.ts";
import type { FileRewrite, KeepLiveOutcome } from "../types/rewrites.ts";
import type { QueryContext } from "./context.ts";
import { explainUnpatchedManifest, type FixScope, patchGeneratedManifest } from "./leaveFields.ts";

interface Target extends FieldToKeep {
  readonly document: YamlDocument;
}

/** `file` is a plain manifest, or the rendered text of `build`. */
export async function planKeepLiveRewrites(
  context: QueryContext & Pick<PlanContext, "fileAt">,
  file: OpenFile,
  build: UnitBuild | undefined,
  pathTexts: readonly string[],
): Promise<readonly FileRewrite[]> {
  const { analysis, fileAt } = context;
  // Use `findManualEdits` and not the findings: suppressing a finding does not make a manual edit safe to overwrite.
  const editedObjects = listObjectsOfFile(analysis, file).filter((object) => {
    const snapshot = analysis.getSnapshot(object);
    return snapshot !== undefined && (pathTexts.length > 0 || findManualEdits(snapshot).length > 0);
  });
  await analysis.waitForHistory(file, editedObjects);
  const targets: Target[] = [];
  const outcomes: KeepLiveOutcome[] = [];
  const matchedPaths: string[] = [];
  for (const object of listObjectsOfFile(analysis, file)) {
    const snapshot = analysis.getSnapshot(object);
    if (snapshot === undefined) continue;
    const { yamlDocument: document } = object;
    const objectIndex = file.parts.indexOf(document);
    const { chosen, omitted, matchedTexts } = selectLiveFields(snapshot, pathTexts);
    const safeFields = selectSafeFields(snapshot, chosen);
    const reason = "with it, the apply would fail or lose data";
    const unsafeFields = chosen
      .filter((field) => !safeFields.includes(field))
      .map(({ path }) => ({ path, reason, isWanted: true }));
    targets.push(...safeFields.map((field) => ({ snapshot, objectIndex, document, field })));
    outcomes.push(...[...omitted, ...unsafeFields].map((field) => describeOmitted(snapshot, field)));
    matchedPaths.push(...matchedTexts);
  }
  const rewrites = targets.length === 0 ? [] : await keepTargets({ context, file, build }, fileAt, targets);
  return [...rewrites, { ...toRewrite(noFile, "", [], []), keptLive: { outcomes, matchedPaths } }];
}

/** The file name of a placeholder rewrite, which edits no file and only reports what became of the live values. */
const noFile = "";

/** Whether the apply has a new error or loses data once the manifest has the live values. */
function breaksApply(snapshot: Snapshot, fields: readonly LiveField[]): boolean {
  const { object, kind } = snapshot;
  const value = fields.reduce((manifest, field) => withLiveValue(manifest, field, kind.type), object.value);
  return causesNewError(snapshot, { ...snapshot, object: { ...object, value } });
}

/**
 * Selects the fields whose live values can be written to the manifest without breaking the apply. All fields are tried
 * together first, since one value may be valid only in combination with another.
 */
function selectSafeFields(snapshot: Snapshot, fields: readonly LiveField[]): readonly LiveField[] {
  if (fields.length === 0 || !breaksApply(snapshot, fields)) return fields;
  const safeFields: LiveField[] = [];
  for (const field of fields) if (!breaksApply(snapshot, [...safeFields, field])) safeFields.push(field);
  return safeFields;
}

/** Each value is written into the text that the values before it produced. */
function keepInFile(file: OpenFile, targets: readonly Target[]): FileRewrite {
  const outcomes: KeepLiveOutcome[] = [];
  const edits = [...groupBy(targets, ({ document }) => document)].flatMap(([document, documentTargets]) => {
    const originals = [...new Set(documentTargets.map(({ snapshot }) => snapshot))];
    let snapshots: readonly Snapshot[] = originals;
    let { text } = document;
    for (const target of documentTargets) {
      const snapshot = snapshots[originals.indexOf(target.snapshot)];
      const fieldEdits = snapshot && buildLiveValueEdits(snapshot, target.field);
      const editedSnapshots = fieldEdits && simulateEdits(snapshots, fieldEdits);
      if (fieldEdits === undefined || editedSnapshots === undefined) {
        outcomes.push(
          describeRefused(
            target,
            "its place in the file cannot be edited safely, as with a YAML anchor. Copy it yourself",
          ),
        );
        continue;
      }
      snapshots = editedSnapshots;
      text = applyEdits(text, fieldEdits);
      outcomes.push(describeKept(target, []));
    }
    return text === document.text ? [] : shiftEdits([computeSpanningEdit(document.text, text)], document.start);
  });
  return toRewrite(getPlanFileName(file), file.text, edits, outcomes);
}

async function keepTargets(
  scope: FixScope,
  fileAt: PlanContext["fileAt"],
  targets: readonly Target[],
): Promise<readonly FileRewrite[]> {
  const { context, file, build } = scope;
  if (build === undefined && !isGeneratedFile(file.text)) return [keepInFile(file, targets)];
  const earlierTexts = new Map<string, string>();
  const kept = await (build === undefined
    ? patchGeneratedManifest(scope, targets, earlierTexts)
    : keepLiveValues({ analysis: context.analysis, build, fileAt, earlierTexts }, targets));
  if (kept !== undefined) return toUnitRewrites(kept, targets);
  const refusals = targets.map((target) => describeRefused(target, explainUnpatchedManifest(file)));
  return [toRewrite(noFile, "", [], refusals)];
}

function toUnitRewrites(
  { results, texts, textsBefore }: KeptValues,
  targets: readonly Target[],
): readonly FileRewrite[] {
  const outcomes = results.flatMap((result, index) => {
    const target = targets[index];
    if (target === undefined) return [];
    if ("reason" in result) return { file: noFile, outcome: describeRefused(target, result.reason) };
    return {
      file: result.file,
      outcome: describeKept(
        target,
        result.sideEffects.map(({ name }) => name),
      ),
    };
  });
  return [...groupBy(outcomes, ({ file }) => file)].map(([file, fileOutcomes]) => {
    const text = textsBefore.get(file) ?? "";
    const editedText = texts.get(file);
    const edits = editedText === undefined ? [] : [computeSpanningEdit(text, editedText)];
    return toRewrite(
      file,
      text,
      edits,
      fileOutcomes.map(({ outcome }) => outcome),
    );
  });
}

function toRewrite(
  file: string,
  text: string,
  edits: readonly TextEdit[],
  outcomes: readonly KeepLiveOutcome[],
): FileRewrite {
  return { file, text, edits, fields: [], resolved: [], keptLive: { outcomes, matchedPaths: [] } };
}

function describeKept(
  { snapshot, field: { path, live, sent, managers, isMoving } }: Target,
  sideEffects: readonly string[],
): KeepLiveOutcome {
  const ownerNames = formatOwnerNames(snapshot, managers);
  const warnings: string[] = [];
  if (isMoving)
    warnings.push("this pins a value that a controller keeps changing. To leave it to the controller, use --unowned");
  if (sideEffects.length > 0) warnings.push(`the edit also changes ${formatList(sideEffects)}`);
  return {
    state: "kept",
    subject: nameField(snapshot, path),
    detail: `${formatShortValue(live)}${managers.length === 0 ? "" : `, from ${ownerNames}`}`,
    warnings,
    publicTexts: [...listScalarTexts(live), ...listScalarTexts(sent)],
  };
}

function describeRefused({ snapshot, field: { path } }: Target, reason: string): KeepLiveOutcome {
  return describeOmitted(snapshot, { path, reason, isWanted: true });
}

function describeOmitted(snapshot: Snapshot, { path, reason, isWanted }: OmittedField): KeepLiveOutcome {
  return {
    state: isWanted ? "refused" : "mentioned",
    subject: nameField(snapshot, path),
    detail: reason,
    warnings: [],
    publicTexts: [],
  };
}

function nameField({ object, live }: Snapshot, path: FieldPath): string {
  const namespace = stringAt(getUpToDateLiveObject(live), "metadata", "namespace");
  const objectName = formatObjectKey({ kind: object.kind, namespace, name: object.name ?? "" });
  return `${path.length === 0 ? "the live values" : formatShortFieldPath(path)} of ${objectName}`;
}
