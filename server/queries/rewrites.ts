/** "Fix all" and "Remove Fields I Don't Own" for every file of a unit. */
import { applyEdits, editBetween } from "../../shared/manifest/applyEdits.ts";
import { listFixesInRange, listSafeFixes } from "../analysis/fileFixes.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { FileRewrite, RewriteKind } from "../model/plan.ts";
import { getPlanFileName, type PlanContext } from "../plan/fragment.ts";
import { isSetIn } from "../render/model.ts";
import type { Build } from "../units/builds.ts";
import { readRenderedFix } from "../units/fixes/renderedFix.ts";
import { buildOverrideFix, followsCluster, listSafeSourceFixes } from "../units/fixes/sourceFixes.ts";
import { pairFindingsWithSources } from "../units/sourceLocations.ts";
import type { QueryContext } from "./context.ts";
import { planUnownedRemoval } from "./unowned.ts";

/** `applied` is a manifest, or the rendered text of `build`. */
export function planRewrites(
  context: QueryContext & Pick<PlanContext, "fileAt">,
  applied: OpenFile,
  build: Build | undefined,
  kind: RewriteKind,
): readonly FileRewrite[] {
  const { analysis, fileAt } = context;
  const isSource = (path: string): boolean => build?.rendering.objects.some((object) => isSetIn(object, path)) === true;
  const files = build ? [...build.rendering.files].flatMap(([path, text]) => (isSource(path) ? [fileAt(path, text)] : [])) : [applied];
  const rewrites = files.map((file): FileRewrite => {
    const source = { file: getPlanFileName(file), text: file.text };
    if (kind === "unowned") {
      const { edits, fields } = planUnownedRemoval(context, file, build, {});
      return { ...source, edits, fields, resolved: [] };
    }
    const fixes = build === undefined ? listSafeFixes(analysis, file, true) : listSafeSourceFixes(analysis, build, file, true);
    return {
      ...source,
      edits: fixes.flatMap(({ edits }) => edits),
      fields: [],
      resolved: [...new Set(fixes.flatMap(({ findings }) => findings))],
    };
  });
  const all = build !== undefined && kind === "preferred" ? addOverrides(context, build, files, rewrites) : rewrites;
  return all.filter(({ edits, fields }) => edits.length + fields.length > 0);
}

/** What was not fixed where it is written goes into the overlay or the values. Each override builds on the text that the last one left. */
function addOverrides(
  { analysis }: QueryContext,
  build: Build,
  files: readonly OpenFile[],
  inPlace: readonly FileRewrite[],
): readonly FileRewrite[] {
  const rewrites = new Map(inPlace.map((rewrite) => [rewrite.file, rewrite]));
  const texts = new Map([...build.rendering.files, ...inPlace.map(({ file, text, edits }) => [file, applyEdits(text, edits)] as const)]);
  const fixedInPlace = new Set(inPlace.flatMap(({ resolved }) => resolved.map(({ path }) => path)));
  for (const { built } of files.flatMap((file) => pairFindingsWithSources(analysis, build, file))) {
    if (fixedInPlace.has(built.path)) continue;
    const fix = listFixesInRange(analysis, build.file, built.range, undefined).find((one) => one.preferred && followsCluster(one));
    const rendered = fix && readRenderedFix(analysis, build, built.document, fix.edits);
    const override = rendered && buildOverrideFix(rendered, texts);
    if (override === undefined || (override.alsoFor ?? []).length > 0) continue;
    const { file } = override;
    const text = build.rendering.files.get(file) ?? "";
    texts.set(file, override.text);
    const resolved = [...(rewrites.get(file)?.resolved ?? []), built];
    rewrites.set(file, { file, text, edits: [editBetween(text, override.text)], fields: [], resolved });
  }
  return [...rewrites.values()];
}
