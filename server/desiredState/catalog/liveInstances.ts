/**
 * Whether a generated Application still has `{{ }}` in its name or destination, as after a `clusters` generator. Its
 * sources are known, so it is matched to the live Applications with those sources, which supply the missing values.
 */
import { isMap, listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { ApplyDeclaration } from "../../io/files/public.ts";
import { isOwnedBy } from "../deployers/deployer.ts";
import { findDestination } from "../deployers/registry.ts";

export function isTemplate(declaration: ApplyDeclaration | undefined): boolean {
  return (
    declaration?.deployer?.generatedBy !== undefined &&
    `${declaration.name} ${findDestination(declaration.value)?.id}`.includes("{{")
  );
}

export function isInstanceOf(object: Value | undefined, template: ApplyDeclaration | undefined): boolean {
  if (template === undefined || !isOwnedBy(object, template.deployer?.generatedBy ?? null) || !isTemplate(template))
    return false;
  return describeSources(object) === describeSources(template.value);
}

function describeSources(application: Value | undefined): string {
  const sources = [valueAt(application, "spec", "source"), ...listAt(application, "spec", "sources")];
  const folders = sources.map((source) => [stringAt(source, "path"), stringAt(source, "chart")]);
  return JSON.stringify([folders, stringAt(application, "spec", "destination", "namespace")]);
}

/**
 * Returns the live Application with the template's spec, so that edits of the template are checked. Strings that still
 * have `{{ }}` keep their live values.
 */
export function fillTemplate(template: Value, live: Value): Value {
  const fill = (value: Value, liveValue: Value | undefined): Value => {
    if (isMap(value)) return new Map([...value].map(([key, child]) => [key, fill(child, valueAt(liveValue, key))]));
    return typeof value === "string" && value.includes("{{") ? (liveValue ?? value) : value;
  };
  return isMap(live) ? new Map(live).set("spec", fill(valueAt(template, "spec") ?? null, valueAt(live, "spec"))) : live;
}
