/** The quick fix for a field that was added by hand under a chart, where only rendering finds the value that takes it. */

import path from "node:path";
import { getOrCompute, memoize } from "../../../shared/fieldpath/collections.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Finding } from "../../../shared/ownership/finding.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { formatCount } from "../../../shared/ownership/words.ts";
import { fitTextIntoTitle, listKeepableHandEdits, resolutionFixIds } from "../../checks/fixes/public.ts";
import { editedByHand } from "../../checks/rules/public.ts";
import type { Rendering } from "../../repository/render/public.ts";
import { type KeptValues, keepLiveValues } from "../builds/fixes/keep/keepLiveValues.ts";
import { findSameObject } from "../builds/fixes/leave/search.ts";
import { breaksApply } from "./keepLive.ts";
import { collectUnrenderedTexts, type FixScope, listFileEdits, type MenuEntry, type NewEntry } from "./leaveFields.ts";

/** Whether the finding is about an edit by hand under a chart, and none of its fixes keeps that edit. */
export function mayNeedChartValue({ build }: FixScope, { code }: Pick<Finding, "code">, fixes: readonly MenuEntry[]): boolean {
  return build?.release !== undefined && code === editedByHand.code && !fixes.some(({ id }) => id === resolutionFixIds.keepHandEdit);
}

/** Editors ask for quick fixes whenever the cursor moves. */
const getSearchCache = memoize((_rendering: Rendering) => new Map<string, Promise<KeptValues>>());

export async function listChartValueEntries(
  { context, build }: FixScope,
  snapshot: Snapshot,
  { managers }: Pick<Finding, "managers">,
): Promise<readonly NewEntry[]> {
  const object = build && findSameObject(build, snapshot.object.value);
  const fields = listKeepableHandEdits(snapshot, managers);
  if (build === undefined || object === undefined || build.rendering.hasPendingEdits) return [];
  if (fields.length === 0 || breaksApply(snapshot, fields)) return [];
  const objectIndex = build.rendering.objects.indexOf(object);
  const earlierTexts = collectUnrenderedTexts(context, build);
  const fileAt = (file: string, text: string) => context.sources.openFiles.createDetached(file, text);
  const targets = fields.map((field) => ({ snapshot, objectIndex, field }));
  const search = (): Promise<KeptValues> => keepLiveValues({ analysis: context.analysis, build, fileAt, earlierTexts }, targets);
  const key = JSON.stringify([objectIndex, fields.map((field) => [printPath(field.path), printJson(field.live)])]);
  const kept = await (earlierTexts.size === 0 ? getOrCompute(getSearchCache(build.rendering), key, search) : search());
  const [edit, ...furtherEdits] = kept.results.flatMap((result) => ("reason" in result || result.title === "" ? [] : [result]));
  if (edit === undefined) return [];
  const title =
    furtherEdits.length === 0 ? edit.title : `Set ${formatCount(furtherEdits.length + 1, "value")} in ${path.basename(edit.file)}`;
  return [
    {
      id: resolutionFixIds.keepHandEdit,
      title: fitTextIntoTitle(title, (text) => text),
      preferred: false,
      files: listFileEdits(context, kept),
    },
  ];
}
