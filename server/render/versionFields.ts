import type { LocatedValue } from "./locatedValues.ts";
import { throwRenderErrorAt } from "./refusals.ts";

/** Reads a version or revision. Refuses a number: kustomize and the schemas of Flux and Argo CD reject it, and 1.10 would mean 1.1. */
export function readVersionField(field: LocatedValue | undefined): string | undefined {
  if (field === undefined || field.value === null) return undefined;
  return typeof field.value === "string" ? field.value : throwRenderErrorAt(field, "the version is not a string", "Put it in quotes");
}
