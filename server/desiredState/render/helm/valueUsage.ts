/**
 * Finds out from the templates' text which values can take a sentinel. Values are identified by their last key only.
 */
import type { ChartFiles } from "./chartFiles.ts";
import { listTemplateActions, type TemplateAction } from "./templateSyntax.ts";

export interface ChartValueUsage {
  /** Values that templates compare, so that a sentinel could make a template take another branch. */
  readonly comparedKeys: ReadonlySet<string>;
  /** Values used as counts, where a sentinel, which is a large number, would make a loop run for minutes. */
  readonly loopCountKeys: ReadonlySet<string>;
  /** Values that the template replaces with a default while they are empty. */
  readonly keysWithDefault: ReadonlySet<string>;
}

const comparisonPattern =
  /\b(?:eq|ne|lt|gt|le|ge|has|contains|semver\w*|regex\w*|hasPrefix|hasSuffix|int|int64|atoi|until)\b/;
const repetitionPattern = /\b(?:until|untilStep|seq|repeat|rand[A-Z]\w*)\b|\bn?indent +[^\d ]/;
const maxDataFlowHops = 6;

export function findValueUsage(templates: ChartFiles): ChartValueUsage {
  const actions = [...templates.values()].flatMap(listTemplateActions);
  const listNamesInMatches = (pattern: RegExp): readonly string[] =>
    actions.filter(({ code }) => pattern.test(code)).flatMap(listIdentifiersInAction);
  // Exclude values for which a sentinel would rename objects or make templates take other branches.
  const defaultedKeys = listNamesInMatches(/\b(?:default|coalesce)\b/).filter(
    (name) => !/name(?:space)?Override|existing|digest|sha|registry|kubeVersion/i.test(name),
  );
  return {
    comparedKeys: new Set(listNamesInMatches(comparisonPattern)),
    loopCountKeys: findLoopCountKeys(templates),
    keysWithDefault: new Set(["tag", ...defaultedKeys]),
  };
}

/** Lists the variables, the last key of each reference, and the quoted words in a template action. */
function listIdentifiersInAction({ text }: TemplateAction): readonly string[] {
  return [...text.matchAll(/(\$\w+)(?![\w.])|\.(\w+)(?![\w.])|"([\w.-]{1,100})"/g)].map(
    ([, variable, key, word]) => variable ?? key ?? word ?? "",
  );
}

function isRepetition({ code }: TemplateAction): boolean {
  return repetitionPattern.test(code) || (/\brange\b/.test(code) && /\bint(?:64)?\b/.test(code));
}

/**
 * Finds the values used as loop counts, by following loop arguments back through variables, `with`, dict entries and
 * named templates.
 */
function findLoopCountKeys(templates: ChartFiles): ReadonlySet<string> {
  const loopCountKeys = new Set<string>();
  if (![...templates.values()].some((file) => listTemplateActions(file).some(isRepetition))) return loopCountKeys;
  const dataFlows: { readonly to: readonly string[]; readonly from: readonly string[] }[] = [];
  for (const file of templates.values()) {
    let templateName = "";
    let dotContextNames: readonly string[] = [];
    for (const action of listTemplateActions(file)) {
      const { code, text, hasOutput } = action;
      const names = [...listIdentifiersInAction(action), ...(/[ (]\.[ )|}]/.test(code) ? dotContextNames : [])];
      if (/\bdefine\b/.test(code)) {
        templateName = names[0] ?? "";
        dotContextNames = [`argument of ${templateName}`];
      } else if (/\b(?:with|range)\b/.test(code))
        dotContextNames = [...names, `argument of ${templateName}`].slice(0, 20);
      if (isRepetition(action)) for (const name of names) loopCountKeys.add(name);
      const assignedVariables = code.slice(0, Math.max(code.indexOf("="), 0)).match(/\$\w+/g) ?? [];
      const stringLiterals = text.split('"').filter((_, index) => index % 2 === 1);
      const targets = [...assignedVariables, ...stringLiterals.flatMap((word) => [word, `argument of ${word}`])];
      if (hasOutput) targets.push(templateName);
      dataFlows.push({ to: targets, from: names });
    }
  }
  for (let hop = 0; hop < maxDataFlowHops; hop++)
    for (const { to, from } of dataFlows)
      if (to.some((name) => loopCountKeys.has(name))) for (const name of from) loopCountKeys.add(name);
  return loopCountKeys;
}
