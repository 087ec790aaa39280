/**
 * A generator such as `clusters` leaves an Application's name or destination unknown, although its sources are known. Such a template stands
 * for the live Applications with those sources, which supply what it lacks.
 */
import { isMap, listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { ApplyDeclaration } from "../../io/files/public.ts";
import { isOwnedBy } from "../deployers/deployer.ts";
import { findDestination } from "../deployers/registry.ts";

export function isTemplate(declaration: ApplyDeclaration | undefined): boolean {
  return declaration?.deployer?.generatedBy !== undefined && `${declaration.name} ${findDestination(declaration.value)?.id}`.includes("{{");
}

export function isInstanceOf(object: Value | undefined, template: ApplyDeclaration | undefined): boolean {
  if (template === undefined || !isOwnedBy(object, template.deployer?.generatedBy ?? null) || !isTemplate(template)) return false;
  return describeSources(object) === describeSources(template.value);
}

function describeSources(application: Value | undefined): string {
  const sources = [valueAt(application, "spec", "source"), ...listAt(application, "spec", "sources")];
  const folders = sources.map((source) => [stringAt(source, "path"), stringAt(source, "chart")]);
  return JSON.stringify([folders, stringAt(application, "spec", "destination", "namespace")]);
}

/** Takes the spec from the template, so that an edit of it counts, and all else from the live object. */
export function fillTemplate(template: Value, live: Value): Value {
  const fill = (value: Value, liveValue: Value | undefined): Value => {
    if (isMap(value)) return new Map([...value].map(([key, child]) => [key, fill(child, valueAt(liveValue, key))]));
    return typeof value === "string" && value.includes("{{") ? (liveValue ?? value) : value;
  };
  return isMap(live) ? new Map(live).set("spec", fill(valueAt(template, "spec") ?? null, valueAt(live, "spec"))) : live;
}
