/** The shortest names of fields, for a plan's row and for a message whose squiggle stands on the field. */

import { type FieldPath, getFieldName } from "../../fieldpath/pathElement.ts";
import { formatShortFieldPath, formatShortPathElement, shortenFieldPath } from "./words.ts";

export const containerListNames: readonly string[] = ["containers", "initContainers"];

/** A field's name within its object, such as `limits.memory` or `env[LOG]`. */
export function nameFieldBriefly(path: FieldPath, namesContainer = false): string {
  const containerIndex = findContainerIndex(path);
  const inner = containerIndex < 0 ? path : path.slice(containerIndex + 1);
  const name = formatShortFieldPath(withoutObviousSteps(shortenFieldPath(inner)));
  if (containerIndex >= 0) {
    const container = path.slice(containerIndex, containerIndex + 1).map(formatShortPathElement);
    return namesContainer ? `${container.join("")} ${name}` : name;
  }
  return nameNestedMetadata(path) + name;
}

/** What tells the metadata of a template or another part from the object's own, such as "template.". */
function nameNestedMetadata(path: FieldPath): string {
  const [parent, step] = path.slice(0, -shortenFieldPath(path).length).slice(-2).map(getFieldName);
  if (step !== "metadata" || parent === undefined) return "";
  return /template$/i.test(parent) ? `${parent}.` : `${parent}.metadata.`;
}

/** The position of the container that a field is in, or -1. */
export function findContainerIndex(path: FieldPath): number {
  const index = path.findIndex((step) => step.kind === "field" && containerListNames.includes(step.name));
  return index < 0 || index + 2 >= path.length || path[index + 1]?.kind === "field" ? -1 : index + 1;
}

/** Leaves out `data.` and `resources.`, the `.value` of a named item, and a set's item, which is its own value. */
function withoutObviousSteps(path: FieldPath): FieldPath {
  const [first, second] = path;
  const last = path.at(-1);
  const isValue =
    last?.kind === "value" || (last?.kind === "field" && last.name === "value" && path.at(-2)?.kind === "key");
  const hasPrefix = first?.kind === "field" && ["data", "resources"].includes(first.name) && second?.kind === "field";
  return path.slice(hasPrefix ? 1 : 0, isValue ? -1 : undefined);
}
