/** Finds out from the templates' text which values can take a sentinel. Values are identified by their last key only. */
import type { ChartFiles } from "./chartFiles.ts";
import { listActions, type TemplateAction } from "./templateSyntax.ts";

export interface ValueUsage {
  /** Values that templates compare, so that a sentinel could make a template take another branch. */
  readonly comparedKeys: ReadonlySet<string>;
  /** Values used as counts, where a sentinel, which is a large number, would make a loop run for minutes. */
  readonly countKeys: ReadonlySet<string>;
  /** Values that the template replaces with a default while they are empty. */
  readonly defaultedKeys: ReadonlySet<string>;
}

const comparisonPattern = /\b(?:eq|ne|lt|gt|le|ge|has|contains|semver\w*|regex\w*|hasPrefix|hasSuffix|int|int64|atoi|until)\b/;
const repetitionPattern = /\b(?:until|untilStep|seq|repeat|rand[A-Z]\w*)\b|\bn?indent +[^\d ]/;
const maxDataFlowHops = 6;

export function findValueUsage(templates: ChartFiles): ValueUsage {
  const actions = [...templates.values()].flatMap(listActions);
  const listNamesInMatches = (pattern: RegExp): readonly string[] => actions.filter(({ code }) => pattern.test(code)).flatMap(listNames);
  // Exclude values for which a sentinel would rename objects or make templates take other branches.
  const defaultedKeys = listNamesInMatches(/\b(?:default|coalesce)\b/).filter(
    (name) => !/name(?:space)?Override|existing|digest|sha|registry|kubeVersion/i.test(name),
  );
  return {
    comparedKeys: new Set(listNamesInMatches(comparisonPattern)),
    countKeys: findCountKeys(templates),
    defaultedKeys: new Set(["tag", ...defaultedKeys]),
  };
}

/** Lists the variables, the last key of each reference, and the quoted words in a template action. */
function listNames({ text }: TemplateAction): readonly string[] {
  return [...text.matchAll(/(\$\w+)(?![\w.])|\.(\w+)(?![\w.])|"([\w.-]{1,100})"/g)].map(
    ([, variable, key, word]) => variable ?? key ?? word ?? "",
  );
}

/** Finds the values used as loop counts, by following loop arguments back through variables, `with`, dict entries and named templates. */
function findCountKeys(templates: ChartFiles): ReadonlySet<string> {
  const countKeys = new Set<string>();
  const dataFlows: { readonly to: readonly string[]; readonly from: readonly string[] }[] = [];
  for (const file of templates.values()) {
    let [templateName, dotNames]: [string, readonly string[]] = ["", []];
    for (const action of listActions(file)) {
      const { code, text, hasOutput } = action;
      const names = [...listNames(action), ...(/[ (]\.[ )|}]/.test(code) ? dotNames : [])];
      if (/\bdefine\b/.test(code)) {
        templateName = names[0] ?? "";
        dotNames = [`argument of ${templateName}`];
      } else if (/\b(?:with|range)\b/.test(code)) dotNames = [...names, `argument of ${templateName}`].slice(0, 20);
      if (repetitionPattern.test(code) || (/\brange\b/.test(code) && /\bint(?:64)?\b/.test(code)))
        for (const name of names) countKeys.add(name);
      const assignedVariables = code.slice(0, Math.max(code.indexOf("="), 0)).match(/\$\w+/g) ?? [];
      const stringLiterals = text.split('"').filter((_, index) => index % 2 === 1);
      dataFlows.push({
        to: [
          ...assignedVariables,
          ...stringLiterals.flatMap((word) => [word, `argument of ${word}`]),
          ...(hasOutput ? [templateName] : []),
        ],
        from: names,
      });
    }
  }
  for (let hop = 0; hop < maxDataFlowHops; hop++)
    for (const { to, from } of dataFlows) if (to.some((name) => countKeys.has(name))) for (const name of from) countKeys.add(name);
  return countKeys;
}
