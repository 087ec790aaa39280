/**
 * Converts template lines and chart values to source locations. Anything in a packed or fetched chart is located at the
 * line that declares that chart.
 */
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { locateDeclaration, toValueSource } from "../kustomize/sources.ts";
import type { FieldSource } from "../model.ts";
import { type ChartScope, findChartScopesOfFile, findTemplate } from "./chart.ts";
import { type ChartFile, getChartFileText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";
import type { TemplateLine } from "./templateLines.ts";
import type { ChartValueMatch } from "./valueSentinels.ts";
import { getValueKeyPath, startsWithKeys, toReleaseKeyPath } from "./values.ts";

/** Finds the source locations for the objects that one template renders. */
export interface TemplateSourceLocator {
  readonly scope: ChartScope | undefined;
  /** Returns the source location of a template line, or of the template's start if no line is given. */
  locateLine(line?: TemplateLine): FieldSource;
  locateValue(foundValue: ChartValueMatch, renderedValue: Value, line: TemplateLine | undefined): FieldSource;
}

/** Returns a function that gives the `TemplateSourceLocator` for a template, by the name that Helm prints for it. */
export function createTemplateSourceLocator({ chart }: HelmInputs): (template: string) => TemplateSourceLocator {
  const flagsByFile = new Map(
    [...chart.files].map(([name, { file, isPacked }]) => [
      file,
      { isPacked, isReadOnly: findChartScopesOfFile(chart, name)[0]?.isReadOnly },
    ]),
  );
  const toWrittenBy = (line: TemplateLine | undefined): Pick<FieldSource, "writtenBy" | "packedLine"> => {
    if (line === undefined) return {};
    return flagsByFile.get(line.file)?.isPacked ? { packedLine: line } : { writtenBy: line };
  };

  return (template) => {
    const { scope, file } = findTemplate(chart, template) ?? {};
    const templateStart = file && findTemplateStart(file);
    const locateLine: TemplateSourceLocator["locateLine"] = (line = templateStart) => {
      if (line !== undefined && !flagsByFile.get(line.file)?.isReadOnly)
        return { ...line, isText: false, around: undefined };
      // The line is in a read-only library chart. If the user's own template includes it, point at that template
      // instead.
      if (templateStart !== undefined && !scope?.isReadOnly)
        return { ...templateStart, isText: false, around: undefined, isDeclaration: true, ...toWrittenBy(line) };
      return { ...locateDeclaration((scope ?? chart).declaredAt), ...toWrittenBy(line) };
    };
    return {
      scope,
      locateLine,
      locateValue({ written, around }, renderedValue, line = templateStart) {
        // A value stored in the release has no source file. Do not point at the chart's default either: the stored
        // value would override an edit there.
        if (written.layer.storedRelease !== undefined) return { ...locateLine(line), isDeclaration: true };
        const { scope: layerScope } = written.layer;
        // All aliases of a subchart share one values.yaml, so use the template's scope to tell which alias the value
        // belongs to.
        const ownerScope =
          chart.scopes.find(
            (candidate) =>
              candidate.folder === layerScope?.folder && startsWithKeys(scope?.valuesPath ?? [], candidate.valuesPath),
          ) ?? layerScope;
        const path = toReleaseKeyPath(ownerScope, getValueKeyPath(written));
        return {
          ...(ownerScope?.isReadOnly
            ? locateDeclaration(ownerScope.declaredAt)
            : { ...toValueSource(written.locatedValue, renderedValue), around }),
          ...toWrittenBy(line),
          ...(!path.includes("") && { chartValue: { path, around, isChartDefault: ownerScope !== undefined } }),
        };
      },
    };
  };
}

/** Finds a template's first `apiVersion` or `kind` line, or else its first line that is not a comment. */
function findTemplateStart(file: ChartFile): TemplateLine | undefined {
  const line =
    /^(?:apiVersion|kind):.*$/m.exec(getChartFileText(file)) ??
    /^[ \t]*(?!\{\{-? ?\/\*)\S.*$/m.exec(getChartFileText(file));
  const range = line && { start: line.index, end: line.index + line[0].length };
  return range ? { file: file.file, key: range, value: range } : undefined;
}
