/** The hover of a line whose value never reaches the cluster, because an overlay or a values file overrides it. */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { fieldPathAtOffset, findFieldLocations } from "../../../shared/manifest/locate.ts";
import { containsOffset, type Range, rangesTouch, shiftRange } from "../../../shared/manifest/model.ts";
import { parseYamlDocumentAt } from "../../../shared/manifest/setValue.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { formatShortValue } from "../../../shared/ownership/wording/words.ts";
import { jsonPointerToFieldPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import type { YamlNode } from "../../../shared/yaml/node.ts";
import { describeEntries } from "../../checks/hovers/public.ts";
import { escapeMarkdown, formatBold } from "../../checks/printers/public.ts";
import { type FieldSource, findFieldSource } from "../../desiredState/render/public.ts";
import { hasSameElements } from "../../io/caching/graph.ts";
import { findDocumentAt, type OpenFile } from "../openFiles/openFile.ts";
import type { LocatedHover } from "../types/session.ts";
import type { AnalyzedFiles } from "./buildAnalysis.ts";
import type { UnitBuild } from "./builds.ts";
import { formatSourceLine } from "./sourceLocations.ts";

/**
 * Builds a hover that says that the value at an offset in an object's source file is overridden or removed during
 * rendering.
 */
export function buildOverriddenValueHover(
  context: AnalyzedFiles,
  build: UnitBuild,
  file: OpenFile,
  offset: number,
): LocatedHover | undefined {
  const { analysis } = context;
  const { documentCache } = context.sources;
  if (file.role.kind === "values") return buildOverriddenDefaultHover(context, build, file, offset);
  const document = findDocumentAt(file, offset);
  const offsetInDocument = offset - (document?.start ?? 0);
  const sourceObject =
    document && documentCache.document(document).objects.find(({ range }) => containsOffset(range, offsetInDocument));
  if (document === undefined || sourceObject === undefined) return undefined;
  const objectRange = shiftRange(sourceObject.range, document.start);
  const index = build.rendering.objects.findIndex(({ sources, value }) => {
    const origin = sources.get("");
    // Skip the objects that a HelmRelease or a generator produces. The source map names the HelmRelease or generator as
    // their origin, but their fields do not correspond to its fields.
    if (origin?.isDeclaration || stringAt(value, "kind") !== sourceObject.kind) return false;
    return origin !== undefined && origin.file === file.path && rangesTouch(origin.value, objectRange);
  });
  const object = build.rendering.objects[index];
  const renderedDocument = build.file.parts[index];
  const snapshot = renderedDocument && analysis.getSnapshots(build.file, renderedDocument)[0];
  const type = snapshot?.kind.type;
  const path = type && fieldPathAtOffset(sourceObject, offsetInDocument, type)?.path;
  if (object === undefined || snapshot === undefined || type === undefined || path === undefined) return undefined;
  const sourceValue = valueAtPath(sourceObject.value, path, type);
  const value = valueAtPath(snapshot.object.value, path, type);
  if (sourceValue === undefined || isCollection(sourceValue) || equalValues(sourceValue, value ?? null))
    return undefined;
  const overrideText =
    value === undefined
      ? `${build.name} leaves it out`
      : describeOverride(build, file, findFieldSource(object, path, type), value);
  const location = findFieldLocations(sourceObject, path, type)[0];
  if (overrideText === undefined || location === undefined) return undefined;
  return toHover(overrideText, shiftRange(location.key ?? location.value, document.start), snapshot, path);
}

function buildOverriddenDefaultHover(
  { analysis }: AnalyzedFiles,
  build: UnitBuild,
  file: OpenFile,
  offset: number,
): LocatedHover | undefined {
  const yamlDocument = parseYamlDocumentAt(file.text, offset);
  const hovered = yamlDocument?.root && findScalarEntry(yamlDocument.root, offset - yamlDocument.start);
  if (yamlDocument === undefined || hovered === undefined) return undefined;
  const isOverride = ({ chartValue, file: sourceFile }: FieldSource): boolean =>
    chartValue?.isChartDefault === false && sourceFile !== file.path && hasSameElements(chartValue.path, hovered.keys);
  for (const [index, { sources }] of build.rendering.objects.entries()) {
    const [pointer, source] = [...sources].find(([, candidate]) => isOverride(candidate)) ?? [];
    const document = build.file.parts[index];
    const snapshot = source && document && analysis.getSnapshots(build.file, document)[0];
    if (pointer === undefined || snapshot === undefined) continue;
    const path = jsonPointerToFieldPath(snapshot.object.value, pointer, snapshot.kind.type);
    const overrideText = describeOverride(
      build,
      file,
      source,
      valueAtPath(snapshot.object.value, path, snapshot.kind.type) ?? null,
    );
    if (overrideText !== undefined)
      return toHover(overrideText, shiftRange(hovered.range, yamlDocument.start), snapshot, path);
  }
  return undefined;
}

/** The keys that lead to the scalar whose key or value is at an offset. */
function findScalarEntry(
  node: YamlNode,
  offset: number,
): { readonly keys: readonly string[]; readonly range: Range } | undefined {
  const entry =
    node.kind === "map" ? node.entries.find(({ start, value }) => start <= offset && offset <= value.end) : undefined;
  if (entry?.name === undefined) return undefined;
  if (entry.value.kind === "scalar") return { keys: [entry.name], range: { start: entry.start, end: entry.value.end } };
  const inner = findScalarEntry(entry.value, offset);
  return inner && { ...inner, keys: [entry.name, ...inner.keys] };
}

/** Builds the hover: the override's text, and below it the field's manager. */
function toHover(overrideText: string, range: Range, snapshot: Snapshot, path: FieldPath): LocatedHover {
  const { live, kind } = snapshot;
  const isLive = live.state === "live" && valueAtPath(live.live.object, path, kind.type) !== undefined;
  const entries = isLive ? describeEntries({ ...snapshot, live: live.live, source: live.source }, path, false) : [];
  return {
    markdown: [formatBold(escapeMarkdown(overrideText)), ...entries].join("  \n"),
    actions: [],
    range,
    fixes: [],
    fixLinksOffset: range.start,
  };
}

/** Describes an override in another file, such as "overlays/prod sets 6 instead (bigger.yaml, line 6)". */
function describeOverride(
  build: UnitBuild,
  file: OpenFile,
  source: FieldSource | undefined,
  value: Value,
): string | undefined {
  const sourceText = source && build.rendering.files.get(source.file);
  if (source === undefined || sourceText === undefined || source.file === file.path) return undefined;
  return `${build.name} sets ${formatShortValue(value, 40)} instead (${formatSourceLine(source, sourceText)})`;
}
