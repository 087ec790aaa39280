/**
 * Proposes edits that stop a chart from printing a field. Invariant: no file of a fetched or packed chart is edited.
 */
import path from "node:path";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { removeValueFromYamlText } from "../../../../shared/manifest/keyPaths.ts";
import { startOfLine } from "../../../../shared/manifest/lineIndex.ts";
import type { Range } from "../../../../shared/manifest/model.ts";
import { parseYamlDocumentAt, setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { isWebhookFailurePolicy } from "../../../checks/rules/public.ts";
import { type ChartSwitch, type FieldSource, flagValuesName } from "../../../desiredState/render/public.ts";
import {
  type CandidateEdit,
  type CandidateTexts,
  describeRemoval,
  editFile,
  type RenderedField,
} from "../candidate.ts";
import { findAutoscalingSwitch } from "./autoscalingSwitch.ts";
import { addCondition, includeEmptiedParent, locateEntryLines, removeEntry } from "./templateEntries.ts";
import { findOwnTemplateLine } from "./templateLine.ts";
import { listValuesLocations, locateReleaseValues, readValuesText, type YamlLocation } from "./valuesLocation.ts";

/** Limits the chart values that are tried for turning a field off, since each trial runs Helm. */
const maxSwitches = 8;

export function listValueEdits(field: RenderedField): readonly CandidateEdit[] {
  const { unit } = field;
  if (unit.release === undefined) return [];
  return listSwitches(withValueOfItem(field))
    .slice(0, maxSwitches)
    .flatMap(({ keys, value: switchValue }) =>
      listValuesLocations(unit, [keys]).flatMap((location): CandidateEdit | readonly never[] => {
        // kubectl and kustomize may drop a null from a HelmRelease or an Application before Helm sees it.
        const value =
          switchValue === null && unit.deployer !== undefined && location.keys.length > 0 ? "" : switchValue;
        const chartValue = `${keys.join(".")}: ${JSON.stringify(value)}`;
        const place = location.file === flagValuesName ? "with a flag" : `in ${path.basename(location.file)}`;
        const original = readValuesText(unit, location);
        const earlierTexts = new Map(original === undefined ? [] : [[location.file, original]]);
        const texts = setChartValue(field, earlierTexts, location, keys, value);
        const instruction = `set ${chartValue} ${place}`;
        return texts === undefined ? [] : { chartValue, instruction, texts, switchWrite: { keys, value } };
      }),
    );
}

/**
 * Proposes deleting the chart value that sets the field. That removes the field if a template copies the whole
 * enclosing map or loops over it, and no other values file sets the value.
 */
export function listValueRemovals(field: RenderedField): readonly CandidateEdit[] {
  const { unit, source, name } = withValueOfItem(field);
  const keys = source?.chartValue?.path;
  const location = unit.release && locateReleaseValues(unit, unit.release);
  if (location === undefined || keys?.at(-1) !== name || source?.file !== location.file) return [];
  const { file, offset } = location;
  const texts = editFile(unit, new Map(), file, (text) =>
    removeValueFromYamlText(text, offset, [...location.keys, ...keys]),
  );
  const instruction = `remove ${keys.join(".")} from ${path.basename(file)}`;
  return texts === undefined ? [] : [{ instruction, texts }];
}

/** A loop over a map prints an item such as a variable from one entry, whose key is the item's name. */
function withValueOfItem(field: RenderedField): RenderedField {
  const name = readItemName(field);
  return name === undefined ? field : { ...field, name, source: findSourceInItem(field, "value") };
}

function readItemName({ object, keys }: RenderedField): string | undefined {
  return typeof keys.at(-1) === "number" ? stringAt(valueAtKeyPath(object.value, keys), "name") : undefined;
}

function findSourceInItem({ object, keys }: RenderedField, key: string): FieldSource | undefined {
  return object.sources.get(toJsonPointer([...keys, key]));
}

/**
 * Lists the chart's switches for the field, those next to the field's own value first: a chart may have many workloads.
 */
function listSwitches(field: RenderedField): readonly ChartSwitch[] {
  const { unit, source, name } = field;
  const valueKeys = source?.chartValue?.path ?? [];
  const countCommonKeys = ({ keys }: ChartSwitch): number =>
    Math.max(
      0,
      [...valueKeys.slice(0, -1), undefined].findIndex((key, depth) => key !== keys[depth]),
    );
  const switches = (unit.rendering.listFieldSwitches?.(name, source) ?? []).toSorted(
    (a, b) => countCommonKeys(b) - countCommonKeys(a),
  );
  // Also try setting the field's own value to null. A template that copies a whole map with `toYaml` has no condition
  // for the field, so no switch is found for it.
  const isListed = switches.some(({ keys }) => keys.join(".") === valueKeys.join("."));
  return valueKeys.at(-1) === name && !isListed && !isRemovableFromValues(field)
    ? [...switches.slice(0, maxSwitches - 1), { keys: valueKeys, value: null }]
    : switches;
}

/** Whether only the file to edit sets the field's value. Deleting the value there then does all that a null would. */
function isRemovableFromValues({ unit, source }: RenderedField): boolean {
  const key = source?.chartValue?.path.join("\n") ?? "";
  const probe = unit.rendering.probeValues?.();
  const file = unit.release && locateReleaseValues(unit, unit.release)?.file;
  if (probe === undefined || probe.defaults.has(key) || source?.file !== file) return false;
  return probe.given.filter(({ keys }) => keys.join("\n") === key).length === 1;
}

function setChartValue(
  { unit }: RenderedField,
  texts: CandidateTexts,
  { file, offset, keys: locationKeys }: YamlLocation,
  keys: readonly string[],
  value: boolean | string | null,
): CandidateTexts | undefined {
  return editFile(unit, texts, file, (text) => setValueInYamlText(text, offset, [...locationKeys, ...keys], value));
}

/**
 * Edits the template of a local chart. Replicas go under the chart's own autoscaling switch. If the release has values of
 * its own, other releases may need the field: its line then gets a condition that only this release switches off.
 */
export async function listTemplateEdits(field: RenderedField): Promise<readonly CandidateEdit[]> {
  const { unit } = field;
  const name = readItemName(field) ?? field.name;
  const { release } = unit;
  const entry = findTemplateEntry(field);
  if (release === undefined || entry === undefined) return [];
  const { file, text, lines } = entry;
  const templateName = path.basename(file);
  const removal = {
    ...describeRemoval(`from ${templateName}`),
    texts: new Map([[file, removeEntry(text, lines)]]),
    editsTemplate: true,
  };

  const autoscalingKey = (await findAutoscalingSwitch(field))?.join(".");
  const ownSwitchEdits =
    autoscalingKey === undefined
      ? []
      : [
          {
            instruction: `put it inside {{- if not .Values.${autoscalingKey} }} in ${templateName}`,
            texts: new Map([[file, addCondition(text, lines, `not $.Values.${autoscalingKey}`)]]),
            editsTemplate: true,
          },
        ];

  const location = locateReleaseValues(unit, release);
  if (location === undefined || location.file === path.join(release.chart, "values.yaml") || !/^\w+$/.test(name))
    return [...ownSwitchEdits, removal];
  const key = `omit${name.charAt(0).toUpperCase()}${name.slice(1)}`;
  const guarded = new Map([[file, addCondition(text, includeEmptiedParent(text, lines), `not $.Values.${key}`)]]);
  // An earlier edit may have turned the switch on for another line of the same name.
  const valuesText = unit.rendering.files.get(location.file);
  const isOn =
    valueAtKeyPath(parseYamlDocumentAt(valuesText ?? "", location.offset)?.value, [...location.keys, key]) === true;
  const texts = isOn ? guarded : setChartValue(field, guarded, location, [key], true);
  const instruction = `add the switch ${key} to the template ${templateName}, and turn it on in ${path.basename(location.file)}`;
  const newSwitchEdits = texts === undefined ? [] : [{ instruction, texts, neutralFile: file, editsTemplate: true }];
  return [...ownSwitchEdits, ...newSwitchEdits, removal];
}

export function listWebhookPolicyEdits(field: RenderedField): readonly CandidateEdit[] {
  return field.unit.release && isWebhookFailurePolicy(field.snapshot, field.path) ? listInstallOnlyEdits([field]) : [];
}

/** Edits the template of a local chart so that upgrades leave these fields of one object out. */
export function listInstallOnlyEdits(fields: readonly RenderedField[]): readonly CandidateEdit[] {
  const entries = fields
    .flatMap((field) => findTemplateEntry(field) ?? [])
    .sort((a, b) => a.lines.start - b.lines.start);
  const [first] = entries;
  if (first === undefined || entries.length < fields.length || entries.some(({ file }) => file !== first.file))
    return [];
  const { file, text } = first;
  const blocks: Range[] = [];
  for (const { lines } of entries) {
    const adjacent = blocks.at(-1)?.end === lines.start ? blocks.pop() : undefined;
    blocks.push({ start: (adjacent ?? lines).start, end: lines.end });
  }
  const editedText = blocks.reduceRight(
    (result, lines) => addCondition(result, includeEmptiedParent(text, lines), "$.Release.IsInstall"),
    text,
  );
  return [
    {
      instruction: `put ${fields.length > 1 ? "them" : "it"} inside {{- if .Release.IsInstall }} in ${path.basename(file)}`,
      texts: new Map([[file, editedText]]),
      isKeptOnInstall: true,
      editsTemplate: true,
    },
  ];
}

/** The lines that print the field, if they are in a template that the user can edit. */
function findTemplateEntry(
  field: RenderedField,
): { readonly file: string; readonly text: string; readonly lines: Range } | undefined {
  const { unit, object, source, name } = field;
  const isItem = readItemName(field) !== undefined;
  const line = isItem
    ? findOwnTemplateLine(unit, object, findSourceInItem(field, "name"), "name")
    : findOwnTemplateLine(unit, object, source, name);
  if (line === undefined) return undefined;
  const { file, text, key } = line;
  // An item starts at its dash, which must be on the line of its name.
  const start = isItem ? text.lastIndexOf("-", key.start) : key.start;
  const lines = start < startOfLine(text, key.start) ? undefined : locateEntryLines(text, start);
  return lines && { file, text, lines };
}
