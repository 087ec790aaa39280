/** Finds out from the templates' text which values can take a sentinel. Values are identified by their last key only. */
import type { ChartFiles } from "./chartFiles.ts";
import { type Action, listActions } from "./templateSyntax.ts";

export interface ValueUsage {
  /** Values that templates compare, where a sentinel could take another branch. */
  readonly compared: ReadonlySet<string>;
  /** Values used as counts, where a sentinel, which is a large number, would make a loop run for minutes. */
  readonly counts: ReadonlySet<string>;
  /** Values that the template replaces with a default while they are empty. */
  readonly defaulted: ReadonlySet<string>;
}

const comparison = /\b(?:eq|ne|lt|gt|le|ge|has|contains|semver\w*|regex\w*|hasPrefix|hasSuffix|int|int64|atoi|until)\b/;
const repetition = /\b(?:until|untilStep|seq|repeat|rand[A-Z]\w*)\b|\bn?indent +[^\d ]/;
const maxHops = 6;

export function findValueUsage(templates: ChartFiles): ValueUsage {
  const actions = [...templates.values()].flatMap(listActions);
  const namesIn = (pattern: RegExp): readonly string[] => actions.filter(({ code }) => pattern.test(code)).flatMap(listNames);
  // Setting these renames objects or takes other branches.
  const defaulted = namesIn(/\b(?:default|coalesce)\b/).filter(
    (name) => !/name(?:space)?Override|existing|digest|sha|registry|kubeVersion/i.test(name),
  );
  return { compared: new Set(namesIn(comparison)), counts: findCounts(templates), defaulted: new Set(["tag", ...defaulted]) };
}

/** The variables, last keys and quoted words of an action. */
function listNames({ text }: Action): readonly string[] {
  return [...text.matchAll(/(\$\w+)(?![\w.])|\.(\w+)(?![\w.])|"([\w.-]{1,100})"/g)].map(
    ([, variable, key, word]) => variable ?? key ?? word ?? "",
  );
}

/** Follows the arguments of loops back through variables, `with`, dict entries and named templates. */
function findCounts(templates: ChartFiles): ReadonlySet<string> {
  const counts = new Set<string>();
  const flows: { readonly to: readonly string[]; readonly from: readonly string[] }[] = [];
  for (const file of templates.values()) {
    let [defined, dot]: [string, readonly string[]] = ["", []];
    for (const action of listActions(file)) {
      const { code, text, prints } = action;
      const names = [...listNames(action), ...(/[ (]\.[ )|}]/.test(code) ? dot : [])];
      if (/\bdefine\b/.test(code)) {
        defined = names[0] ?? "";
        dot = [`argument of ${defined}`];
      } else if (/\b(?:with|range)\b/.test(code)) dot = [...names, `argument of ${defined}`].slice(0, 20);
      if (repetition.test(code) || (/\brange\b/.test(code) && /\bint(?:64)?\b/.test(code))) for (const name of names) counts.add(name);
      const assigned = code.slice(0, Math.max(code.indexOf("="), 0)).match(/\$\w+/g) ?? [];
      const quoted = text.split('"').filter((_, index) => index % 2 === 1);
      flows.push({
        to: [...assigned, ...quoted.flatMap((word) => [word, `argument of ${word}`]), ...(prints ? [defined] : [])],
        from: names,
      });
    }
  }
  for (let hop = 0; hop < maxHops; hop++)
    for (const { to, from } of flows) if (to.some((name) => counts.has(name))) for (const name of from) counts.add(name);
  return counts;
}
