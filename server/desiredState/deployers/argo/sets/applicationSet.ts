/**
 * Expands an ApplicationSet into the Applications that it generates, as far as that can be determined from the
 * repository.
 */
import { applyJsonMergePatch } from "../../../../../shared/clientside/jsonMerge.ts";
import {
  asMap,
  fromPlainJson,
  isList,
  isMap,
  listAt,
  listScalars,
  stringAt,
  stringsAt,
  type Value,
  type ValueMap,
  valueAt,
} from "../../../../../shared/fieldpath/value.ts";
import { memoize } from "../../../../../shared/util/collections.ts";
import type { Repository } from "../../../../io/files/public.ts";
import { parseFirstYamlValue } from "../../locatedFields.ts";
import { flattenToDottedPaths, type GeneratorContext, generateParameters } from "./generators.ts";
import { renderGoTemplate, type TemplateData } from "./goTemplate.ts";
import { GenerationError, quoteBriefly, type SetRejection } from "./setRejection.ts";

export interface ExpandedApplicationSet {
  /**
   * The generated Applications. Fields that do not affect the apply, such as a cluster's address, may still hold
   * `{{ }}`.
   */
  readonly applications: readonly Value[];
  /** Why the list is incomplete; completes "ApplicationSet NAME …". */
  readonly gap?: string;
  /** True if a git generator matches nothing, which may mean that its last file or folder was deleted. */
  readonly hasEmptyGenerator?: boolean;
  /** The error that the ApplicationSet controller reports. It still creates or updates the listed `applications`. */
  readonly rejection?: SetRejection;
  /**
   * The names of the Applications that are generated and then refused. The controller leaves their live objects alone.
   */
  readonly refusedNames?: ReadonlySet<string>;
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
const resourcesFinalizer = "resources-finalizer.argocd.argoproj.io";
const applicationTypeMeta = asMap(fromPlainJson({ apiVersion: "argoproj.io/v1alpha1", kind: "Application" }));

export async function expandApplicationSet(
  applicationSet: Value,
  repository: Repository,
): Promise<ExpandedApplicationSet> {
  const spec = valueAt(applicationSet, "spec");
  try {
    return refuseInvalidNames(await generateApplications(spec, repository), valueAt(spec, "template", "metadata"));
  } catch (error) {
    if (error instanceof GenerationError) return { applications: [], rejection: error.rejection };
    throw error;
  }
}

/**
 * Removes the Applications with a duplicate name, which the controller skips, or an invalid name, which the API server
 * refuses.
 */
function refuseInvalidNames(expanded: ExpandedApplicationSet, metadata: Value | undefined): ExpandedApplicationSet {
  const getName = (application: Value): string => stringAt(application, "metadata", "name") ?? "";
  const knownNames = expanded.applications.map(getName).filter((name) => !/\{\{|\$/.test(name));
  const seenNames = new Set<string>();
  const duplicateNames = knownNames.filter((name) => seenNames.has(name) || !seenNames.add(name));
  const invalidNames = knownNames.filter((name) => name.length > 253 || /[^a-z0-9.-]|^[.-]|[.-]$/.test(name));
  const [name] = [...duplicateNames, ...invalidNames];
  if (name === undefined) return expanded;
  const refusedNames = new Set([...duplicateNames, ...invalidNames]);
  const statement =
    duplicateNames.length > 0
      ? {
          reason: `generates two Applications named ${quoteBriefly(name)}`,
          nextStep: "Add a parameter that tells them apart to the name",
        }
      : {
          reason: `generates the invalid name "${quoteBriefly(name)}"`,
          nextStep: "Use only lower-case letters, digits, - and . in it",
        };
  return {
    ...expanded,
    applications: expanded.applications.filter((application) => !refusedNames.has(getName(application))),
    rejection: { ...statement, cause: metadata, key: "name" },
    refusedNames,
  };
}

async function generateApplications(spec: Value | undefined, repository: Repository): Promise<ExpandedApplicationSet> {
  const expansion = createExpansionContext(spec, repository);
  const applications: Value[] = [];
  let incompleteReason: string | undefined;
  for (const generator of listAt(spec, "generators")) {
    const templateOverride = (isMap(generator) ? [...generator.values()] : [])
      .map((settings) => valueAt(settings, "template"))
      .find(isMap);
    const template = applyJsonMergePatch(
      asMap(valueAt(spec, "template")),
      withoutEmptyStrings(templateOverride ?? new Map()),
    );
    const parameterSets = await generateParameters(generator, expansion);
    if (!expansion.usesGoTemplate && parameterSets.length > 0)
      refuseGoSyntax(template, parameterSets.length > 1 || listAt(spec, "generators").length > 1);
    const completedTemplate = addDefaultFinalizer(template, spec);
    for (const templateData of parameterSets) {
      const application = renderApplication(
        completedTemplate,
        stringAt(spec, "templatePatch") ?? "",
        templateData,
        expansion,
      );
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

/**
 * Adds the finalizer that deletes an Application's resources with it, unless the template has finalizers or the set has
 * `preserveResourcesOnDeletion`.
 * Counterpart in Go: `RenderTemplateParams`.
 */
function addDefaultFinalizer(template: ValueMap, spec: Value | undefined): ValueMap {
  const preservesResources = valueAt(spec, "syncPolicy", "preserveResourcesOnDeletion") === true;
  return preservesResources || listFinalizers(template).length > 0
    ? template
    : withFinalizers(template, [resourcesFinalizer]);
}

function listFinalizers(application: Value): readonly string[] {
  return stringsAt(application, "metadata", "finalizers");
}

function withFinalizers(application: ValueMap, finalizers: readonly string[]): ValueMap {
  return applyJsonMergePatch(application, asMap(fromPlainJson({ metadata: { finalizers } })));
}

/** A templatePatch is a strategic merge patch, so its finalizers join those of the template. */
function mergeFinalizers(patch: ValueMap, application: Value): ValueMap {
  if (!isList(valueAt(patch, "metadata", "finalizers"))) return patch;
  return withFinalizers(patch, [...new Set([patch, application].flatMap(listFinalizers))]);
}

/**
 * Rejects Go template syntax such as `{{ .name }}` in an ApplicationSet without `goTemplate`. The controller leaves
 * that syntax as literal text, which is an error only in the fields that cannot hold such text.
 */
function refuseGoSyntax(template: Value, generatesSeveral: boolean): void {
  const keyPaths = [
    ["metadata", "name"],
    ["spec", "source", "path"],
    ["spec", "destination", "namespace"],
  ];
  for (const text of keyPaths.flatMap((keys) => stringAt(template, ...keys) ?? [])) {
    // Skip `.Values`, `.Release` and `.Chart`: they mean that the file is a Helm template, which is rendered before
    // Argo CD sees it.
    const [, name] = /\{\{ ?\.(?!Values|Release|Chart)([\w.]{1,60}) ?\}\}/.exec(text) ?? [];
    if (name === undefined) continue;
    const nextStep = `Write {{ ${name === "path.path" ? "path" : name} }}, or set goTemplate: true`;
    // If several Applications get the same unexpanded name, the controller skips them as duplicates and then deletes
    // the existing ones. With a single Application, it stops at the invalid name and deletes nothing.
    const dropsApplications =
      generatesSeveral && text === stringAt(template, "metadata", "name") && !/\{\{ ?\w/.test(text);
    throw new GenerationError({
      reason: `lacks goTemplate: true, so {{ .${name} }} stays as text`,
      nextStep,
      cause: text,
      dropsApplications,
    });
  }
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
  // Drop null fields: a templatePatch whose conditions are all false renders an empty `spec:`, which would delete the
  // spec.
  const patchFields = new Map([...asMap(patchValue)].filter(([, value]) => value !== null));
  const rendered = asMap(renderTemplateStrings(template, templateData));
  // A templatePatch cannot change the project.
  const project = new Map([["spec", new Map([["project", valueAt(rendered, "spec", "project") ?? null]])]]);
  const application = [mergeFinalizers(patchFields, rendered), project, applicationTypeMeta].reduce(
    applyJsonMergePatch,
    rendered,
  );
  const texts = applyRelevantFields.flatMap((field) => listScalars(valueAt(application, "spec", ...field)));
  return texts.some((text) => String(text).includes("{{")) ? undefined : application;
}

function createExpansionContext(spec: Value | undefined, repository: Repository): GeneratorContext {
  const usesGoTemplate = valueAt(spec, "goTemplate") === true;
  const failsOnMissingKey = stringsAt(spec, "goTemplateOptions").at(-1) === "missingkey=error";
  const budget = { remaining: maxExpansionChars };
  const getFlatParameters = memoize((data: TemplateData) => flattenToDottedPaths(data.parameters));
  function renderString(text: string, templateData: TemplateData): string {
    if (!text.includes("{{")) return text;
    if (usesGoTemplate) return renderGoTemplate(text, templateData, budget, failsOnMissingKey) ?? text;
    return text.replace(/\{\{([^{}]*)\}\}/g, (placeholder, name: string) => {
      const value = getFlatParameters(templateData).get(name.trim()) ?? placeholder;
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

/**
 * Removes empty strings from a generator's template override. It has to list required fields, but empty ones override
 * nothing.
 */
function withoutEmptyStrings(map: ValueMap): ValueMap {
  const result = new Map<string, Value>();
  for (const [key, child] of map) if (child !== "") result.set(key, isMap(child) ? withoutEmptyStrings(child) : child);
  return result;
}
