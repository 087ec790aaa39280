/**
 * Flux's post-build variables. Counterpart in Go: `SubstituteVariables` of Flux's pkg/kustomize.
 * Invariant: a variable is substituted only where its value is public and certain; otherwise its `${…}` stays.
 */
import { isList, isMap, listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import type { UnsetVariables } from "../../../shared/ownership/renderFacts.ts";
import { toValueSource } from "../../render/kustomize/sources.ts";
import { type LocatedValue, listFieldsAt, sliceLocatedText } from "../../render/locatedValues.ts";
import { appendToPointer, type RenderedObject, type Rendering, type Source } from "../../render/model.ts";
import { isEncrypted } from "../chartValues.ts";
import type { UnitWorkspace } from "../discovery.ts";
import { fieldAt } from "../locatedFields.ts";
import { refuseUnknownOptions } from "../uncertainty.ts";

interface Variables {
  /** The variables by name. The value is undefined if it comes from a Secret or is encrypted. */
  readonly values: ReadonlyMap<string, LocatedValue | undefined>;
  /** Whether a `substituteFrom` source is missing from the repository, so that more variables may exist. */
  readonly isIncomplete: boolean;
  /** How many characters may still be substituted: a long value may be named often. */
  budget: number;
}

const maxSubstituted = 32 * 1024 * 1024;

/** `spec` and `namespace` are the Kustomization's. */
export async function substituteVariables(
  rendering: Rendering,
  spec: LocatedValue,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<Rendering> {
  const postBuild = fieldAt(spec, "postBuild");
  if (postBuild === undefined) return rendering;
  refuseUnknownOptions(postBuild, "postBuild", ["substitute", "substituteFrom", "substituteStrategy"]);
  const variables = await loadVariables(postBuild, namespace, workspace);
  if (variables.values.size === 0 && !variables.isIncomplete && stringAt(postBuild.value, "substituteStrategy") !== "Always")
    return rendering;
  return {
    ...rendering,
    objects: rendering.objects.map((object) => (optsOutOfVariables(object.value) ? object : substituteIn(object, variables))),
  };
}

/** Whether an object keeps its `${…}`, whatever Flux substitutes elsewhere. */
export function optsOutOfVariables(object: Value): boolean {
  return ["labels", "annotations"].some(
    (map) => stringAt(object, "metadata", map, "kustomize.toolkit.fluxcd.io/substitute") === "disabled",
  );
}

async function loadVariables(postBuild: LocatedValue, namespace: string | undefined, workspace: UnitWorkspace): Promise<Variables> {
  const values = new Map<string, LocatedValue | undefined>();
  let isIncomplete = false;
  for (const reference of listAt(postBuild.value, "substituteFrom")) {
    const kind = stringAt(reference, "kind") ?? "";
    const source = await workspace.findObject(kind, stringAt(reference, "name") ?? "", namespace);
    if (source === undefined) {
      // The missing source may override any earlier variable.
      values.clear();
      isIncomplete = true;
      continue;
    }
    for (const [name, part] of [...listFieldsAt(source, "data"), ...listFieldsAt(source, "stringData")])
      values.set(name, kind === "ConfigMap" && !isEncrypted(String(part.value)) ? part : undefined);
  }
  for (const [name, part] of listFieldsAt(postBuild, "substitute")) values.set(name, part);
  return { values, isIncomplete, budget: maxSubstituted };
}

function substituteIn(object: RenderedObject, variables: Variables): RenderedObject {
  const sources = new Map(object.sources);
  const unsetVariables: UnsetVariables[] = [];
  const visit = (value: Value, keys: readonly string[]): Value => {
    if (isList(value)) return value.map((item, index) => visit(item, [...keys, String(index)]));
    if (isMap(value)) return new Map([...value].map(([name, child]) => [name, visit(child, [...keys, name])]));
    if (typeof value !== "string" || !/\$[${]/.test(value)) return value;
    const names = findUnset(value, variables);
    if (names.length > 0) unsetVariables.push({ names, keys });
    const substituted = substituteText(value, variables);
    if (substituted === undefined) return value;
    const pointer = keys.reduce(appendToPointer, "");
    const source = sources.get(pointer);
    if (substituted.source !== undefined) sources.set(pointer, { ...substituted.source, ...(source && { writtenBy: source }) });
    else if (source !== undefined) sources.set(pointer, { ...source, around: undefined });
    return substituted.value;
  };
  return { ...object, value: visit(object.value, []), sources, unsetVariables };
}

function findUnset(text: string, { values, isIncomplete }: Variables): readonly string[] {
  const used = [...text.replaceAll("$$", escapedDollar).matchAll(/\$\{([A-Za-z_]\w*)[}^,#%/]/g)].map(([, name = ""]) => name);
  return isIncomplete ? [] : [...new Set(used)].filter((name) => !values.has(name));
}

/** Stands for `$$` while variables are substituted. */
const escapedDollar = "\0";

/** Substitutes the variables in a string; undefined if the result is uncertain. `source` is set if the result is one variable's value. */
function substituteText(text: string, variables: Variables): { readonly value: Value; readonly source?: Source } | undefined {
  const { values, isIncomplete } = variables;
  let isCertain = !text.includes(escapedDollar);
  const substituteInnermost = (from: string): string =>
    from.replace(variablePattern, (_, name: string, fallback: string | undefined) => {
      const value = values.get(name)?.value;
      variables.budget -= typeof value === "string" ? value.length : 0;
      if (variables.budget < 0) isCertain = false;
      if (!isCertain) return "";
      if (value === undefined ? isIncomplete || values.has(name) : /[${}]/.test(String(value))) isCertain = false;
      return (typeof value === "string" ? value.replaceAll("\n", "") : "") || (fallback ?? "");
    });
  let result = substituteInnermost(text.replaceAll("$$", escapedDollar));
  // A default may have variables of its own.
  for (let depth = 0; depth < maxDefaults && isCertain && result.includes("${"); depth++) result = substituteInnermost(result);
  const value = isCertain && !result.includes("${") ? reparseValue(text, result.replaceAll(escapedDollar, "$")) : undefined;
  if (value === undefined) return undefined;
  const name = singleVariablePattern.exec(text)?.[1] ?? "";
  const part = values.get(name);
  if (part === undefined || part.value !== result) return { value };
  const inside = sliceLocatedText(part, 0, result.length);
  const isText = typeof value === "string";
  return { value, source: toValueSource({ ...inside, value, text: { ...inside.text, isText } }, value) };
}

const maxDefaults = 8;
const singleVariablePattern = /^\$\{([A-Za-z_]\w*)(?::?[=-].*)?\}$/s;
/** Matches a variable with an optional default: `${NAME:=web}`, `${NAME:-web}`. Other operators, such as `${NAME^^}`, stay unknown. */
const variablePattern = /\$\{([A-Za-z_]\w*)(?::?[=-]([^${}]*))?\}/g;

/** Variables are substituted in a YAML text, which is read once more: a plain `3` becomes a number. Undefined where it becomes a map or a list. */
function reparseValue(before: string, after: string): Value | undefined {
  const isPlain = /^[\w$/.]/.test(before) && !/[\n]|: | #|[:\s]$/.test(before);
  // A block may hold any text. In quotes a value must not bring quotes of its own.
  if (!isPlain) return before.includes("\n") || after.split("'").length === before.split("'").length ? after : undefined;
  const value = valueAt(readDocumentsAsKubectl(`value: ${after}`).documents[0], "value");
  return value === undefined || isMap(value) || isList(value) ? undefined : value;
}
