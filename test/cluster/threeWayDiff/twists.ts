/** Histories that random changes of a valid manifest never reach. */
import type { Random } from "../../world/disturbances.ts";
import type { ClusterObject } from "../connect.ts";
import { isCollection, listFields } from "./fields.ts";
import type { Change } from "./randomChange.ts";

/**
 * - `first server-side apply`: the last apply was client-side, and sent a label that no file has.
 * - `duplicate item`: the last apply had a variable twice.
 * - `refused apply`: the edit breaks the schema.
 */
export type Twist = "first server-side apply" | "duplicate item" | "refused apply";

/** Adds a label to the object and to its pod template, as kustomize does. */
export function addLabel(manifest: ClusterObject): ClusterObject {
  const object = structuredClone(manifest);
  for (const { key, value } of listFields(object))
    if (key === "metadata" && isCollection(value))
      Object.assign(value, { labels: { ...Reflect.get(value, "labels"), "example.test/team": "shop" } });
  return object;
}

function listVariables(object: ClusterObject): Record<string, unknown>[] {
  return listFields(object).find(({ key }) => key === "env")?.value as Record<string, unknown>[];
}

/** Repeats a variable at the end of its list, with the same value or another. */
export function addDuplicate(manifest: ClusterObject, random: Random): ClusterObject {
  const object = structuredClone(manifest);
  const variables = listVariables(object);
  const variable = random.pick(variables);
  variables.push(random.below(2) === 0 ? structuredClone(variable) : { name: variable.name, value: "second" });
  return object;
}

export function removeOneCopy(manifest: ClusterObject, random: Random): Omit<Change, "field"> {
  const object = structuredClone(manifest);
  const variables = listVariables(object);
  const last = variables.length - 1;
  const index = random.pick([variables.findIndex(({ name }) => name === variables[last]?.name), last]);
  const [removed] = variables.splice(index, 1);
  return { object, description: `removes ${JSON.stringify(removed)} at index ${index}` };
}

/** Adds an unknown field, misspells a name, or gives a scalar the wrong type. */
export function breakSchema(manifest: ClusterObject, random: Random): Change {
  const object = structuredClone(manifest);
  const fields = listFields(object).filter(
    ({ path, container }) => !/^\.(?:apiVersion|kind|metadata|spec$)/.test(path) && !Array.isArray(container),
  );
  const field = random.pick(fields);
  const { container, key, value, path, innerPath } = field;
  const fault = random.pick(["an unknown sibling", "a misspelled name", "the wrong type"]);
  if (fault === "an unknown sibling") Reflect.set(container, "drain", { seconds: 15 });
  else if (fault === "the wrong type") Reflect.set(container, key, isCollection(value) ? "word" : { word: "word" });
  else {
    Reflect.deleteProperty(container, key);
    Reflect.set(container, `${key}x`, value);
  }
  return { object, field, description: `gives ${path}${innerPath} ${fault}` };
}
