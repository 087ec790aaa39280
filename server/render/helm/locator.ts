/**
 * Converts template lines and chart values to source locations. Anything in a packed or fetched chart is located at the line that declares
 * that chart.
 */
import type { Value } from "../../../shared/fieldpath/value.ts";
import { toValueSource } from "../kustomize/sources.ts";
import type { Source } from "../model.ts";
import { type ChartScope, findScopes, findTemplate } from "./chart.ts";
import { type ChartFile, getText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";
import type { Declaration } from "./release.ts";
import type { TemplateLine } from "./templateLines.ts";
import type { FoundValue } from "./valueSentinels.ts";
import { listKeys, qualifyKeys, startsWithKeys } from "./values.ts";

/** Finds the source locations for the objects that one template renders. */
export interface Locator {
  readonly scope: ChartScope | undefined;
  /** Returns the source location of a template line, or of the template's start if no line is given. */
  locateLine(line?: TemplateLine): Source;
  locateValue(foundValue: FoundValue, renderedValue: Value, line: TemplateLine | undefined): Source;
}

/** Returns a function that gives the `Locator` for a template, by the name that Helm prints for it. */
export function createLocator({ chart }: HelmInputs): (template: string) => Locator {
  const flagsByFile = new Map(
    [...chart.files].map(([name, { file, isPacked }]) => [file, { isPacked, isReadOnly: findScopes(chart, name)[0]?.isReadOnly }]),
  );
  const toWrittenBy = (line: TemplateLine | undefined): Pick<Source, "writtenBy"> =>
    line === undefined || flagsByFile.get(line.file)?.isPacked ? {} : { writtenBy: line };

  return (template) => {
    const { name = "", scope } = findTemplate(chart, template) ?? {};
    const file = chart.files.get(name);
    const templateStart = file && findTemplateStart(file);
    const locateLine: Locator["locateLine"] = (line = templateStart) => {
      if (line !== undefined && !flagsByFile.get(line.file)?.isReadOnly) return { ...line, isText: false, around: undefined };
      // The user's own template may include a read-only library.
      if (templateStart !== undefined && !scope?.isReadOnly)
        return { ...templateStart, isText: false, around: undefined, isDeclaration: true, ...toWrittenBy(line) };
      return { ...locateDeclaration((scope ?? chart).declaredAt), ...toWrittenBy(line) };
    };
    return {
      scope,
      locateLine,
      locateValue({ written, around }, renderedValue, line = templateStart) {
        // A value stored in the release has no source file. Do not point at the chart's default either: the stored value would override an
        // edit there.
        if (written.layer.storedRelease !== undefined) return { ...locateLine(line), isDeclaration: true };
        const { scope: layerScope } = written.layer;
        // All aliases of a subchart share one values.yaml, so use the template's scope to tell which alias the value belongs to.
        const ownerScope =
          chart.scopes.find(
            (candidate) => candidate.folder === layerScope?.folder && startsWithKeys(scope?.valuesPath ?? [], candidate.valuesPath),
          ) ?? layerScope;
        const path = qualifyKeys(ownerScope, listKeys(written));
        return {
          ...(ownerScope?.isReadOnly
            ? locateDeclaration(ownerScope.declaredAt)
            : { ...toValueSource(written.locatedValue, renderedValue), around }),
          ...toWrittenBy(line),
          ...(!path.includes("") && { chartValue: { path, around, isDefault: ownerScope !== undefined } }),
        };
      },
    };
  };
}

function locateDeclaration({ file, range }: Declaration): Source {
  return { file, key: range, value: range, isText: false, around: undefined, isDeclaration: true };
}

/** Finds a template's first `apiVersion` or `kind` line, or else its first line that is not a comment. */
function findTemplateStart(file: ChartFile): TemplateLine | undefined {
  const line = /^(?:apiVersion|kind):.*$/m.exec(getText(file)) ?? /^[ \t]*(?!\{\{-? ?\/\*)\S.*$/m.exec(getText(file));
  const range = line && { start: line.index, end: line.index + line[0].length };
  return range ? { file: file.file, key: range, value: range } : undefined;
}
