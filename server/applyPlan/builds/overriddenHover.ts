/** The hover of a line whose value never reaches the cluster, because an overlay or a values file overrides it. */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection, type Value } from "../../../shared/fieldpath/value.ts";
import { type Range, shiftRange } from "../../../shared/manifest/model.ts";
import { parseYamlDocumentAt } from "../../../shared/manifest/setValue.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { formatShortValue } from "../../../shared/ownership/wording/words.ts";
import { jsonPointerToFieldPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import type { YamlNode } from "../../../shared/yaml/node.ts";
import { describeEntries, isIdentityFieldPath } from "../../checks/hovers/public.ts";
import { escapeMarkdown, formatBold } from "../../checks/printers/public.ts";
import type { FieldSource } from "../../desiredState/render/public.ts";
import { hasSameElements } from "../../io/caching/graph.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { LocatedHover } from "../types/session.ts";
import type { AnalyzedFiles } from "./buildAnalysis.ts";
import type { UnitBuild } from "./builds.ts";
import { formatSourceLine } from "./sourceLocations.ts";
import { findWrittenField } from "./writtenField.ts";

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
  if (file.role.kind === "values") return buildOverriddenDefaultHover(context, build, file, offset);
  const field = findWrittenField(context, build, file, offset);
  if (field === undefined) return undefined;
  const { snapshot, path, range, writtenValue, renderedValue, source, isInOrigin } = field;
  if (writtenValue === undefined || isCollection(writtenValue) || equalValues(writtenValue, renderedValue ?? null))
    return undefined;
  // A patch also has lines that set nothing: its target's name, and directives such as `$patch`.
  if (!isInOrigin && (renderedValue === undefined || isIdentityFieldPath(path))) return undefined;
  const overrideText =
    renderedValue === undefined ? `${build.name} leaves it out` : describeOverride(build, file, source, renderedValue);
  return overrideText === undefined ? undefined : toHover(overrideText, range, snapshot, path);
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
