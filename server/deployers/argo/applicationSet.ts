/** Expands an ApplicationSet into the Applications that it generates, as far as that can be determined from the repository. */
import { fromPlainJson, isList, isMap, listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { memoize } from "../../../shared/ownership/memoize.ts";
import type { Repository } from "../../files/declarations.ts";
import { parseFirstYamlValue } from "../locatedFields.ts";
import { applyJsonMergePatch, flattenToDottedPaths, type GeneratorContext, generateParameters } from "./generators.ts";
import { renderGoTemplate, type TemplateData } from "./goTemplate.ts";

export interface ExpandedApplicationSet {
  /** The generated Applications. Fields that do not affect the apply, such as a cluster's address, may still hold `{{ }}`. */
  readonly applications: readonly Value[];
  /** Why the list is incomplete; completes "ApplicationSet NAME …". */
  readonly gap?: string;
  /** True if a git generator matches nothing, which may mean that its last file or folder was deleted. */
  readonly hasEmptyGenerator?: boolean;
}

/** The expansion budget in characters; enough for several thousand Applications. */
const maxExpansionChars = 10_000_000;
/** The fields of an Application that decide what is applied, and how. */
const applyRelevantFields: readonly (readonly string[])[] = [
  ["source"],
  ["sources"],
  ["destination", "namespace"],
  ["syncPolicy"],
  ["ignoreDifferences"],
];
const applicationTypeMeta = fromPlainJson({ apiVersion: "argoproj.io/v1alpha1", kind: "Application" });

export async function expandApplicationSet(applicationSet: Value, repository: Repository): Promise<ExpandedApplicationSet> {
  const spec = valueAt(applicationSet, "spec");
  const expansion = createExpansionContext(valueAt(spec, "goTemplate") === true, repository);
  const applications: Value[] = [];
  let incompleteReason: string | undefined;
  for (const generator of listAt(spec, "generators")) {
    const templateOverride = (isMap(generator) ? [...generator.values()] : []).map((settings) => valueAt(settings, "template")).find(isMap);
    const template = applyJsonMergePatch(valueAt(spec, "template"), withoutEmptyStrings(templateOverride ?? new Map()));
    for (const templateData of await generateParameters(generator, expansion)) {
      const application = renderApplication(template, stringAt(spec, "templatePatch") ?? "", templateData, expansion);
      if (expansion.budget.remaining < 0) return { applications, gap: "generates too many Applications" };
      if (application !== undefined) applications.push(application);
      else
        incompleteReason = templateData.isPartial
          ? "has a generator whose results are not in the repository"
          : "has a template that cannot be evaluated here";
    }
  }
  return {
    applications,
    hasEmptyGenerator: expansion.gitGeneratorsWithoutMatch.length > 0,
    ...(incompleteReason !== undefined && { gap: incompleteReason }),
  };
}

function renderApplication(
  template: Value,
  templatePatch: string,
  templateData: TemplateData,
  { renderTemplateStrings }: GeneratorContext,
): Value | undefined {
  const patchText = String(renderTemplateStrings(templatePatch, templateData));
  const patchValue = parseFirstYamlValue(patchText);
  if (patchText.includes("{{") || patchValue === undefined) return undefined;
  // Drop null fields: a templatePatch whose conditions are all false renders an empty `spec:`, which would delete the spec.
  const patchFields = new Map([...(isMap(patchValue) ? patchValue : [])].filter(([, value]) => value !== null));
  const application = applyJsonMergePatch(
    applyJsonMergePatch(renderTemplateStrings(template, templateData), patchFields),
    applicationTypeMeta,
  );
  return applyRelevantFields.some((field) => hasPlaceholder(valueAt(application, "spec", ...field))) ? undefined : application;
}

function createExpansionContext(usesGoTemplate: boolean, repository: Repository): GeneratorContext {
  const budget = { remaining: maxExpansionChars };
  const getFlatParameters = memoize((data: TemplateData) => flattenToDottedPaths(data.parameters));
  function renderString(text: string, templateData: TemplateData): string {
    if (!text.includes("{{")) return text;
    if (usesGoTemplate) return renderGoTemplate(text, templateData, budget) ?? text;
    return text.replace(/\{\{([^{}]*)\}\}/g, (placeholder, name: string) => {
      const value = getFlatParameters(templateData).get(name.trim().replace(/^\./, "")) ?? placeholder;
      budget.remaining -= value.length + 1;
      return budget.remaining < 0 ? placeholder : value;
    });
  }
  function substitute(value: Value, templateData: TemplateData): Value {
    budget.remaining -= typeof value === "string" ? value.length + 10 : 10;
    if (budget.remaining < 0) return value;
    if (typeof value === "string") return renderString(value, templateData);
    if (isList(value)) return value.map((item) => substitute(item, templateData));
    return isMap(value)
      ? new Map([...value].map(([key, child]) => [renderString(key, templateData), substitute(child, templateData)]))
      : value;
  }
  return { repository, usesGoTemplate, budget, renderTemplateStrings: substitute, gitGeneratorsWithoutMatch: [] };
}

function hasPlaceholder(value: Value | undefined): boolean {
  if (typeof value === "string") return value.includes("{{");
  return (isMap(value) || isList(value)) && [...value.values()].some(hasPlaceholder);
}

/** Removes empty strings from a generator's template override. It has to list required fields, but empty ones override nothing. */
function withoutEmptyStrings(value: Value): Value {
  return isMap(value) ? new Map([...value].flatMap(([key, child]) => (child === "" ? [] : [[key, withoutEmptyStrings(child)]]))) : value;
}
