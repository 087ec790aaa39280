/**
 * Renders drafts: a release with further values, by one run of Helm and without sources. A search renders dozens, and
 * repeats them for each combination of choices.
 */

import { printJson } from "../../../../shared/fieldpath/json.ts";
import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { getOrCompute, groupBy, memoize } from "../../../../shared/util/collections.ts";
import { LRUCache } from "../../../io/caching/lruCache.ts";
import { findTemplate } from "./chart.ts";
import { getChartFileText, isInChartFile } from "./chartFiles.ts";
import type { ReleaseManifest } from "./manifest.ts";
import type { HelmInputs, HelmRunner, TemplateEdits } from "./model.ts";
import { disableFailCalls } from "./unknownInputs.ts";
import { composeValueFlags, joinValueFlag } from "./valueFlags.ts";
import { parseHelmOutput } from "./yaml.ts";

const crdKind = "CustomResourceDefinition";
const maxCachedDrafts = 200;

/** A draft's objects are undefined if Helm fails. */
const getDrafts = memoize(
  (_manifest: ReleaseManifest) =>
    new LRUCache<string, { readonly objects: readonly Value[] | undefined }>({ max: maxCachedDrafts }),
);

/** Most documents are the same in all drafts, which share their values. */
const getObjectsByDocument = memoize(
  (_manifest: ReleaseManifest) =>
    new LRUCache<string, readonly Value[]>({
      maxSize: 2 * 1024 * 1024,
      sizeCalculation: (_objects, text) => 1 + text.length,
    }),
);

/** Implements `Rendering.renderDraft`. */
export async function runDraft(
  { inputs, manifest }: { readonly inputs: HelmInputs; readonly manifest: ReleaseManifest },
  run: HelmRunner,
  values: Value,
  wantedKind: string | undefined,
): Promise<readonly Value[] | undefined> {
  const extraValues = printJson(values);
  const omitsCrds = wantedKind !== crdKind;
  const key = `${omitsCrds} ${extraValues}`;
  const known = getDrafts(manifest).get(key);
  if (known !== undefined) return known.objects;
  const edits = [
    ...(omitsCrds ? emptyCrdTemplates(inputs, manifest) : []),
    ...disableFailCalls(inputs),
    ...manifest.edits,
  ];
  // A values file does not override the user's flags.
  const extraFlags = composeValueFlags(values, inputs.release.flags)
    .filter(({ replacedKey }) => replacedKey !== undefined)
    .map(joinValueFlag);
  const result = await run({ edits, extraValues, extraFlags });
  if ("stderr" in result && result.notRunReason !== undefined) return undefined;
  const objects = "output" in result ? parseDraft(result.output, manifest) : undefined;
  getDrafts(manifest).set(key, { objects });
  return objects;
}

/** Empties the templates that print only CRDs, which can take Helm several times as long as all the others. */
function emptyCrdTemplates({ chart }: HelmInputs, manifest: ReleaseManifest): TemplateEdits {
  return [...groupBy(manifest.objects, ({ template }) => findTemplate(chart, template)?.name ?? "")].flatMap(
    ([name, objects]) => {
      const file = chart.files.get(name);
      if (file === undefined || objects.some(({ value }) => stringAt(value, "kind") !== crdKind)) return [];
      // Other templates may include one that this file defines.
      if (isInChartFile(file, /\{\{[-\s]{0,99}(?:define|block)\b/)) return [];
      return { name, start: 0, end: getChartFileText(file).length, text: "" };
    },
  );
}

function parseDraft(output: string, manifest: ReleaseManifest): readonly Value[] {
  return splitDocuments(output).flatMap(({ text }) =>
    getOrCompute(getObjectsByDocument(manifest), text, () =>
      parseHelmOutput(text).objects.map(({ locatedValue }) => locatedValue.value),
    ),
  );
}
