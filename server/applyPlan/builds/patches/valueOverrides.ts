/** Reports a chart value that a fix has written, once it hides the user's edit of another value or of Chart.yaml. */

import path from "node:path";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { findKeyPathAtOffset, removeValueFromYamlText } from "../../../../shared/manifest/keyPaths.ts";
import { createLineIndex, endOfLine } from "../../../../shared/manifest/lineIndex.ts";
import { clipToFirstLine } from "../../../../shared/manifest/model.ts";
import {
  composeOverrideMark,
  findOverrideMark,
  type HiddenDigest,
  type HiddenSource,
  type OverrideMark,
} from "../../../../shared/manifest/overrideComments.ts";
import { parseYamlDocumentAt, setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { stalePatch } from "../../../checks/rules/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { digestHiddenValues, toTextFix, type UnitFindingDraft } from "../../../desiredState/deployers/public.ts";
import type { GivenValue, Rendering } from "../../../desiredState/render/public.ts";
import { getFields, locateValue, parseDocumentsIfValid } from "../../../desiredState/render/public.ts";
import type { UnitBuild } from "../builds.ts";

type ValueInFile = Pick<GivenValue, "keys" | "file">;

/** The values of all layers, in increasing precedence. Memoized, since findings are listed at each keystroke. */
const listLayeredValues = memoize(({ probeValues }: Rendering): readonly GivenValue[] => {
  const probe = probeValues?.();
  return probe === undefined ? [] : [...probe.defaults.values(), ...probe.given];
});

function listValuesAt(rendering: Rendering, keys: readonly string[]): readonly GivenValue[] {
  return listLayeredValues(rendering).filter((value) => equalValues(value.keys, keys));
}

export function nameValue(keys: readonly string[]): HiddenSource {
  return `.Values.${keys.join(".")}`;
}

/** What would count without a value. Undefined unless a file of the user's sets it. */
export function findHiddenValue(
  { release, rendering }: RenderedUnit,
  { keys, file }: ValueInFile,
  source: HiddenSource,
): GivenValue | undefined {
  if (source !== "appVersion" && source !== "version") {
    const hidden =
      source === "the default"
        ? listValuesAt(rendering, keys).findLast((value) => value.file !== file)
        : listLayeredValues(rendering).findLast((value) => nameValue(value.keys) === source);
    return hidden !== undefined && rendering.files.has(hidden.file) ? hidden : undefined;
  }
  const chartFile = path.join(release?.chart ?? "", "Chart.yaml");
  const [metadata] = parseDocumentsIfValid(chartFile, rendering.files.get(chartFile) ?? "");
  const version = getFields(metadata).get(source);
  return version && { keys, value: version.value, file: chartFile, range: locateValue(version).value };
}

export function digestHiddenValue(source: HiddenSource, hidden: GivenValue | undefined): HiddenDigest {
  return { source, digest: digestHiddenValues([hidden?.value ?? null]) };
}

const hasMark = memoize(
  ({ files, probeValues }: Rendering): boolean =>
    probeValues !== undefined && [...files.values()].some((text) => findOverrideMark(text) !== undefined),
);

export function listStaleValues(build: UnitBuild): readonly UnitFindingDraft[] {
  const { rendering } = build;
  // While the user types, the values are those of an earlier text.
  if (rendering.hasPendingEdits || !hasMark(rendering)) return [];
  return listLayeredValues(rendering).flatMap((override) => {
    const text = rendering.files.get(override.file) ?? "";
    const mark = findOverrideMark(text.slice(override.range.start, endOfLine(text, override.range.start)));
    if (mark === undefined || listValuesAt(rendering, override.keys).at(-1) !== override) return [];
    const edit = mark.find(({ source, digest }) => {
      const hidden = findHiddenValue(build, override, source);
      const isAlike = hidden !== undefined && equalValues(hidden.value, override.value);
      return !isAlike && digestHiddenValue(source, hidden).digest !== digest;
    });
    return edit === undefined ? [] : reportHiddenEdit(build, { ...override, text, mark }, edit.source);
  });
}

interface MarkedValue extends GivenValue {
  /** The text of its file. */
  readonly text: string;
  readonly mark: OverrideMark;
}

function reportHiddenEdit(build: UnitBuild, override: MarkedValue, editedSource: HiddenSource): UnitFindingDraft {
  const { file, text, keys, range, mark } = override;
  const hidden = findHiddenValue(build, override, editedSource);
  const currentMark = mark.map(({ source }) => digestHiddenValue(source, findHiddenValue(build, override, source)));
  const name = keys.join(".");
  const { line } = createLineIndex(text).positionAt(range.start);
  const remarked = replaceMark(override, ` ${composeOverrideMark(currentMark)}`);
  const fixes = [
    ...toTextFix("drop-patch", `Drop ${name} from ${path.basename(file)}`, text, dropValue(build, override)),
    ...toTextFix("keep-patch", `Keep ${name}, and report the next change`, text, remarked),
  ];
  const place = hidden ?? override;
  return {
    rule: stalePatch,
    verdict: "note",
    detail: `${hidden ? "This edit" : `The removal of ${editedSource}`} won't reach ${build.name}, which pins ${name}`,
    advice: `To let it through, drop ${name} in ${path.basename(file)}:${line + 1}, which loses the change that it keeps. To have both, write the edit there too`,
    fixes: fixes.map((fix) => ({ ...fix, file: { path: file, text } })),
    file: place.file,
    range: clipToFirstLine(build.rendering.files.get(place.file) ?? "", place.range),
  };
}

function replaceMark({ text, range, mark }: MarkedValue, comment: string): string {
  return text.slice(0, range.start) + text.slice(range.start).replace(` ${composeOverrideMark(mark)}`, comment);
}

/** A key that no earlier file has is only emptied, since the template may need the map around it. */
function dropValue(build: UnitBuild, override: MarkedValue): string | undefined {
  const { range, keys, mark } = override;
  const text = replaceMark(override, "");
  const document = parseYamlDocumentAt(text, range.start);
  if (document?.root === undefined) return undefined;
  const keysInFile = [...findKeyPathAtOffset(document.root, range.start - document.start), ...keys.slice(-1)];
  // Values inside a string, as Argo CD has them, cannot be reached by these keys.
  if (valueAtKeyPath(document.value, keysInFile) === undefined) return undefined;
  const hidesDefault = mark.some(({ source }) => source === "the default");
  return !hidesDefault && findHiddenValue(build, override, "the default") === undefined
    ? setValueInYamlText(text, range.start, keysInFile, "")
    : removeValueFromYamlText(text, range.start, keysInFile);
}
