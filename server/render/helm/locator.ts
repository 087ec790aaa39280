/** Turns template lines and values into sources. What is written in a packed or fetched chart is located at the line that declares it. */
import type { Value } from "../../../shared/fieldpath/value.ts";
import { toValueSource } from "../kustomize/sources.ts";
import type { Source } from "../model.ts";
import { type ChartScope, findScopes, findTemplate } from "./chart.ts";
import { type ChartFile, getText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";
import type { Declaration } from "./release.ts";
import type { TemplateLine } from "./templateLines.ts";
import type { FoundValue } from "./valueSentinels.ts";
import { listKeys, qualifyKeys, startsWith } from "./values.ts";

/** For the objects of one template. */
export interface Locator {
  readonly scope: ChartScope | undefined;
  /** Without a line, the beginning of the template. */
  locateLine(line?: TemplateLine): Source;
  locateValue(found: FoundValue, rendered: Value, line: TemplateLine | undefined): Source;
}

/** Returns a function that takes the name that Helm prints for a template. */
export function createLocator({ chart }: HelmInputs): (template: string) => Locator {
  const files = new Map(
    [...chart.files].map(([name, { file, isPacked }]) => [file, { isPacked, isReadOnly: findScopes(chart, name)[0]?.isReadOnly }]),
  );
  const relate = (line: TemplateLine | undefined): Pick<Source, "writtenBy"> =>
    line === undefined || files.get(line.file)?.isPacked ? {} : { writtenBy: line };

  return (template) => {
    const { name = "", scope } = findTemplate(chart, template) ?? {};
    const file = chart.files.get(name);
    const start = file && findStart(file);
    const locateLine: Locator["locateLine"] = (line = start) => {
      if (line !== undefined && !files.get(line.file)?.isReadOnly) return { ...line, isText: false, around: undefined };
      // The user's own template may include a read-only library.
      if (start !== undefined && !scope?.isReadOnly)
        return { ...start, isText: false, around: undefined, isDeclaration: true, ...relate(line) };
      return { ...locateDeclaration((scope ?? chart).declaredAt), ...relate(line) };
    };
    return {
      scope,
      locateLine,
      locateValue({ written, around }, rendered, line = start) {
        // A stored value is in no file, and it would win over an edit of the chart's default.
        if (written.layer.storedIn !== undefined) return { ...locateLine(line), isDeclaration: true };
        const { scope: own } = written.layer;
        // Aliases share their chart's values.yaml: the template tells which of them is meant.
        const owner = chart.scopes.find((one) => one.folder === own?.folder && startsWith(scope?.valuesPath ?? [], one.valuesPath)) ?? own;
        const path = qualifyKeys(owner, listKeys(written));
        return {
          ...(owner?.isReadOnly ? locateDeclaration(owner.declaredAt) : { ...toValueSource(written.part, rendered), around }),
          ...relate(line),
          ...(!path.includes("") && { chartValue: { path, around, isDefault: owner !== undefined } }),
        };
      },
    };
  };
}

function locateDeclaration({ file, range }: Declaration): Source {
  return { file, key: range, value: range, isText: false, around: undefined, isDeclaration: true };
}

/** The first `apiVersion` or `kind`, or else the first line that is not a comment. */
function findStart(file: ChartFile): TemplateLine | undefined {
  const line = /^(?:apiVersion|kind):.*$/m.exec(getText(file)) ?? /^[ \t]*(?!\{\{-? ?\/\*)\S.*$/m.exec(getText(file));
  const range = line && { start: line.index, end: line.index + line[0].length };
  return range ? { file: file.file, key: range, value: range } : undefined;
}
