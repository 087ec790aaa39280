/** Finds where the user can keep another manager's change by hand, once the search has found no safe edit. */

import type { Value } from "../../../../shared/fieldpath/value.ts";
import { isCollection, listScalarTexts } from "../../../../shared/fieldpath/value.ts";
import { isMultiLineText, listLineChanges } from "../../../../shared/hunks/lines.ts";
import { isGeneratedFile } from "../../../../shared/manifest/generatedFiles.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { createLineIndex } from "../../../../shared/manifest/lineIndex.ts";
import type { KeyPath } from "../../../../shared/manifest/setValue.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { findExistingPathPrefix } from "../../../../shared/typed/atPath.ts";
import { isAddress } from "../../../../shared/util/address.ts";
import { listDisputeHunks } from "../../../checks/resolutions/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { SourceLocation } from "../../../desiredState/deployers/public.ts";
import type { RenderedObject } from "../../../desiredState/render/public.ts";
import { flagValuesName } from "../../../desiredState/render/public.ts";
import { isEditedInPlace } from "../../edits/scope.ts";
import { readMergedValues } from "../../edits/strategies/mergedValues.ts";
import { findOverlayDocument } from "../../edits/strategies/targets.ts";
import { findLineAt, findPrintedField } from "../../edits/strategies/templateLine.ts";
import { listValuesLocations } from "../../edits/strategies/valuesLocation.ts";
import type { UnitDispute } from "../../edits/unitObjects.ts";
import type { EditPlace } from "../../types/resolutions.ts";
/** Undefined unless an edit at that place can keep the change. */
export function findHandEdit(target: UnitDispute): EditPlace | undefined {
  const { build, file } = target.object.scope;
  const place = findPlace(target);
  if (place === undefined) return undefined;
  const text = build?.rendering.files.get(place.file) ?? file.text;
  return {
    file: place.file,
    line: createLineIndex(text).positionAt(place.range.start).line + 1,
    valueName: place.valueName,
  };
}

type Place = SourceLocation & Pick<EditPlace, "valueName">;

function findPlace({ object: { scope, located }, dispute, finding }: UnitDispute): Place | undefined {
  const { build } = scope;
  const atFinding = { file: finding.file, range: finding.range };
  if (build === undefined) return isEditedInPlace(scope) && !isAddress(finding.file) ? atFinding : undefined;
  const object = build.rendering.objects[build.file.parts.indexOf(located.yamlDocument)];
  if (object === undefined) return undefined;
  const { files, privateInputs = [] } = build.rendering;
  if (privateInputs.some(({ file }) => file === finding.file)) return atFinding;
  if (build.release === undefined) {
    const isOwnLine = !finding.hasNoOwnLine && !isGeneratedFile(files.get(finding.file));
    const overlay = findOverlayDocument(build, object, files);
    return isOwnLine ? atFinding : overlay && { file: overlay.file, range: { start: 0, end: 0 } };
  }
  const { type } = dispute.snapshot.kind;
  const path = listDisputeHunks(dispute)[0]?.path ?? finding.path;
  const keys = toKeyPath(object.value, findExistingPathPrefix(object.value, path, type), type) ?? [];
  return locateTemplateLine(build, object, keys) ?? locateValueInText(build, object, keys, dispute.field.live);
}

/** The line of the user's own template that prints the field, or else the nearest one around it. */
function locateTemplateLine(unit: RenderedUnit, object: RenderedObject, keys: KeyPath): Place | undefined {
  const lines = keys.flatMap((_, depth) => findLineAt(unit, object, keys.slice(0, depth + 1)) ?? []);
  const line = lines.at(-1) ?? findLineAt(unit, object, ["kind"]);
  return line === undefined || isGeneratedFile(line.text) ? undefined : { file: line.file, range: line.key };
}

/**
 * A vendor's chart may build a text from a list, a map or another text in a way that no search follows. That value can
 * give new lines, and change those that show a part of it.
 */
function locateValueInText(
  unit: RenderedUnit,
  object: RenderedObject,
  keys: KeyPath,
  live: Value | undefined,
): Place | undefined {
  const text = valueAtKeyPath(object.value, keys);
  const [location] = listValuesLocations(unit, []);
  if (typeof text !== "string" || typeof live !== "string" || location?.file === flagValuesName) return undefined;
  const values = readMergedValues(unit)?.values;
  const changedLines = listLineChanges(text, live).flatMap(({ before }) => before.lines);
  const name = findPrintedField(unit, object, keys)?.valueNames.find((dotted) => {
    const value = valueAtKeyPath(values, dotted.split("."));
    const parts = listScalarTexts(value).flatMap((part) => part.split("\n").map((line) => line.trim()));
    const printsLine = (line: string): boolean => parts.some((part) => part !== "" && line.includes(part));
    return (isCollection(value) || isMultiLineText(value)) && changedLines.every(printsLine);
  });
  if (name === undefined || location === undefined) return undefined;
  const given = unit.rendering.probeValues?.().given.findLast((value) => value.keys.join(".") === name);
  const { file, range } = given ?? { file: location.file, range: { start: 0, end: 0 } };
  return { file, range, valueName: name };
}

/** Says what follows if the live value is restored after an apply, and stays out of the files. */
export function describeDeadEnd({ dispute, finding }: UnitDispute, subject: string): string {
  const operation = (finding.operation ?? "Apply").toLowerCase();
  const outcome = dispute.kind === "conflict" ? "conflict again" : "undo it again";
  return `No edit of your files is known to keep the live ${subject}, so the next ${operation} will ${outcome}`;
}
