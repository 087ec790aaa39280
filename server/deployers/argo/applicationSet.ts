/** The Applications that an ApplicationSet generates, as far as the repository tells. */
import { isList, isMap, listAt, plainValue, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { memoize } from "../../../shared/ownership/memoize.ts";
import type { Repository } from "../../files/declarations.ts";
import { parseData } from "../locatedFields.ts";
import { type Expansion, flatten, generateParameters, mergeValues } from "./generators.ts";
import { renderGoTemplate, type TemplateData } from "./goTemplate.ts";

export interface ExpandedSet {
  /** Fields that do not affect the apply, such as a cluster's address, may still hold `{{ }}`. */
  readonly applications: readonly Value[];
  /** Why the list is incomplete; completes "ApplicationSet NAME …". */
  readonly gap?: string;
  /** A git generator matches nothing, so its last file or folder may have been deleted. */
  readonly hasEmptyGenerator?: boolean;
}

/** The expansion budget in characters; enough for several thousand Applications. */
const maxWork = 10_000_000;
/** The fields of an Application that decide what is applied, and how. */
const applyRelevantFields: readonly (readonly string[])[] = [
  ["source"],
  ["sources"],
  ["destination", "namespace"],
  ["syncPolicy"],
  ["ignoreDifferences"],
];
const applicationType = plainValue({ apiVersion: "argoproj.io/v1alpha1", kind: "Application" });

export async function expandApplicationSet(set: Value, repository: Repository): Promise<ExpandedSet> {
  const spec = valueAt(set, "spec");
  const expansion = createExpansion(valueAt(spec, "goTemplate") === true, repository);
  const applications: Value[] = [];
  let gap: string | undefined;
  for (const generator of listAt(spec, "generators")) {
    const override = (isMap(generator) ? [...generator.values()] : []).map((settings) => valueAt(settings, "template")).find(isMap);
    const template = mergeValues(valueAt(spec, "template"), withoutEmptyStrings(override ?? new Map()));
    for (const data of await generateParameters(generator, expansion)) {
      const application = renderApplication(template, stringAt(spec, "templatePatch") ?? "", data, expansion);
      if (expansion.budget.left < 0) return { applications, gap: "generates too many Applications" };
      if (application !== undefined) applications.push(application);
      else
        gap = data.isPartial ? "has a generator whose results are not in the repository" : "has a template that cannot be evaluated here";
    }
  }
  return { applications, hasEmptyGenerator: expansion.emptyGenerators.length > 0, ...(gap !== undefined && { gap }) };
}

function renderApplication(template: Value, patch: string, data: TemplateData, { substitute }: Expansion): Value | undefined {
  const patchText = String(substitute(patch, data));
  const patchValue = parseData(patchText);
  if (patchText.includes("{{") || patchValue === undefined) return undefined;
  // A patch whose conditions all fail leaves `spec:` empty.
  const changes = new Map([...(isMap(patchValue) ? patchValue : [])].filter(([, value]) => value !== null));
  const application = mergeValues(mergeValues(substitute(template, data), changes), applicationType);
  return applyRelevantFields.some((field) => hasPlaceholder(valueAt(application, "spec", ...field))) ? undefined : application;
}

function createExpansion(usesGoTemplate: boolean, repository: Repository): Expansion {
  const budget = { left: maxWork };
  const flatParameters = memoize((data: TemplateData) => flatten(data.parameters));
  function render(text: string, data: TemplateData): string {
    if (!text.includes("{{")) return text;
    if (usesGoTemplate) return renderGoTemplate(text, data, budget) ?? text;
    return text.replace(/\{\{([^{}]*)\}\}/g, (placeholder, name: string) => {
      const value = flatParameters(data).get(name.trim().replace(/^\./, "")) ?? placeholder;
      budget.left -= value.length + 1;
      return budget.left < 0 ? placeholder : value;
    });
  }
  function substitute(value: Value, data: TemplateData): Value {
    budget.left -= typeof value === "string" ? value.length + 10 : 10;
    if (budget.left < 0) return value;
    if (typeof value === "string") return render(value, data);
    if (isList(value)) return value.map((item) => substitute(item, data));
    return isMap(value) ? new Map([...value].map(([key, child]) => [render(key, data), substitute(child, data)])) : value;
  }
  return { repository, usesGoTemplate, budget, substitute, emptyGenerators: [] };
}

function hasPlaceholder(value: Value | undefined): boolean {
  if (typeof value === "string") return value.includes("{{");
  return (isMap(value) || isList(value)) && [...value.values()].some(hasPlaceholder);
}

/** A generator's template must spell out required fields; empty ones override nothing. */
function withoutEmptyStrings(value: Value): Value {
  return isMap(value) ? new Map([...value].flatMap(([key, child]) => (child === "" ? [] : [[key, withoutEmptyStrings(child)]]))) : value;
}
