/**
 * Flux's post-build variables. Counterpart in Go: `SubstituteVariables` of Flux's pkg/kustomize.
 * Invariant: a variable is substituted only where its value is public and certain; otherwise its `${…}` stays.
 */

import { appendToPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import {
  isList,
  isMap,
  listAt,
  someString,
  stringAt,
  type Value,
  valueAt,
} from "../../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import type { UnsetVariables } from "../../../../shared/ownership/model/renderFacts.ts";
import { toValueSource } from "../../render/kustomize/sources.ts";
import { type LocatedValue, listFieldsAt, sliceLocatedText } from "../../render/locatedValues.ts";
import type { FieldSource, RenderedObject, Rendering } from "../../render/model.ts";
import { throwFailureAt } from "../../render/refusals.ts";
import { isSopsEncrypted } from "../chartValues.ts";
import type { UnitWorkspace } from "../discovery.ts";
import { fieldAt } from "../locatedFields.ts";
import { refuseUnknownOptions } from "../uncertainty.ts";
import { disablesFluxSubstitution, isDeletedOptionalSource } from "./inputs.ts";

interface PostBuildVariables {
  /** The variables by name. The value is undefined if it comes from a Secret or is encrypted. */
  readonly values: ReadonlyMap<string, LocatedValue | undefined>;
  /** Whether a `substituteFrom` source is missing from the repository, so that more variables may exist. */
  readonly isIncomplete: boolean;
  /** How many more characters may be substituted. This bounds the output if a long value is referenced many times. */
  remainingCharacters: number;
}

const maxSubstitutedCharacters = 32 * 1024 * 1024;

/**
 * Applies a Flux Kustomization's `postBuild` substitutions to the rendered objects. `spec` and `namespace` are the
 * Kustomization's.
 */
export async function substituteVariables(
  rendering: Rendering,
  spec: LocatedValue,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<Rendering> {
  const postBuild = fieldAt(spec, "postBuild");
  if (postBuild === undefined || rendering.objects.every(({ value }) => disablesFluxSubstitution(value)))
    return rendering;
  refuseUnknownOptions(postBuild, "postBuild", ["substitute", "substituteFrom", "substituteStrategy"]);
  const variables = await loadVariables(postBuild, namespace, workspace);
  if (
    variables.values.size === 0 &&
    !variables.isIncomplete &&
    stringAt(postBuild.value, "substituteStrategy") !== "Always"
  )
    return rendering;
  const objects = rendering.objects.map((object) =>
    disablesFluxSubstitution(object.value) ? object : substituteInObject(object, variables),
  );
  return { ...rendering, objects };
}

async function loadVariables(
  postBuild: LocatedValue,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<PostBuildVariables> {
  const valuesByName = new Map<string, LocatedValue | undefined>();
  let isIncomplete = false;
  function setVariable(name: string, field: LocatedValue, isPublic: boolean): void {
    // Flux checks every name, whether a manifest uses it or not.
    if (!/^[A-Za-z_]\w*$/.test(name) && !name.includes("${"))
      throwFailureAt(
        isPublic ? field : postBuild,
        `Flux refuses the variable name ${name.slice(0, 100)}`,
        "Use only letters, digits and underscores, and no digit first",
      );
    valuesByName.set(name, isPublic ? field : undefined);
  }
  for (const reference of listAt(postBuild.value, "substituteFrom")) {
    if (isDeletedOptionalSource(reference, workspace)) continue;
    const kind = stringAt(reference, "kind") ?? "";
    const source = await workspace.findObject(kind, stringAt(reference, "name") ?? "", namespace);
    if (source === undefined) {
      // The missing source may override any earlier variable.
      valuesByName.clear();
      isIncomplete = true;
      continue;
    }
    for (const [name, field] of [...listFieldsAt(source, "data"), ...listFieldsAt(source, "stringData")])
      setVariable(name, field, kind === "ConfigMap" && !isSopsEncrypted(String(field.value)));
  }
  for (const [name, field] of listFieldsAt(postBuild, "substitute")) setVariable(name, field, true);
  return { values: valuesByName, isIncomplete, remainingCharacters: maxSubstitutedCharacters };
}

function substituteInObject(object: RenderedObject, variables: PostBuildVariables): RenderedObject {
  const sourcesByPointer = new Map(object.sources);
  const unsetVariables: UnsetVariables[] = [];
  const visit = (value: Value, keys: readonly string[]): Value => {
    // Return a subtree without variables as it is. Copying it would be slow for a large value, such as a CRD's schema.
    if (!someString(value, (text) => /\$[${]/.test(text))) return value;
    if (isList(value)) return value.map((item, index) => visit(item, [...keys, String(index)]));
    if (isMap(value)) return new Map([...value].map(([name, child]) => [name, visit(child, [...keys, name])]));
    if (typeof value !== "string") return value;
    const unsetNames = findUnsetVariables(value, variables);
    if (unsetNames.length > 0) unsetVariables.push({ names: unsetNames, keys });
    const substitution = substituteText(value, variables);
    if (substitution === undefined) return value;
    const pointer = keys.reduce(appendToPointer, "");
    const source = sourcesByPointer.get(pointer);
    if (substitution.source !== undefined)
      sourcesByPointer.set(pointer, { ...substitution.source, ...(source && { writtenBy: source }) });
    else if (source !== undefined) sourcesByPointer.set(pointer, { ...source, around: undefined });
    return substitution.value;
  };
  return { ...object, value: visit(object.value, []), sources: sourcesByPointer, unsetVariables };
}

function findUnsetVariables(text: string, { values, isIncomplete }: PostBuildVariables): readonly string[] {
  const referencedNames = [...text.replaceAll("$$", escapedDollarSentinel).matchAll(/\$\{([A-Za-z_]\w*)[}^,#%/]/g)].map(
    ([, name = ""]) => name,
  );
  return isIncomplete ? [] : [...new Set(referencedNames)].filter((name) => !values.has(name));
}

/** Replaces the escape sequence `$$` while variables are substituted. */
const escapedDollarSentinel = "\0";

/**
 * Substitutes the variables in a string; undefined if the result is uncertain. `source` is set if the result is one
 * variable's value.
 */
function substituteText(
  text: string,
  variables: PostBuildVariables,
): { readonly value: Value; readonly source?: FieldSource } | undefined {
  const { values, isIncomplete } = variables;
  let isCertain = !text.includes(escapedDollarSentinel);
  const substituteInnermost = (input: string): string =>
    input.replace(variablePattern, (_, name: string, defaultValue: string | undefined) => {
      const value = values.get(name)?.value;
      variables.remainingCharacters -= typeof value === "string" ? value.length : 0;
      if (variables.remainingCharacters < 0) isCertain = false;
      if (!isCertain) return "";
      if (value === undefined ? isIncomplete || values.has(name) : /[${}]/.test(String(value))) isCertain = false;
      return (typeof value === "string" ? value.replaceAll("\n", "") : "") || (defaultValue ?? "");
    });
  let substitutedText = substituteInnermost(text.replaceAll("$$", escapedDollarSentinel));
  // Repeat the substitution, since a variable's default value may itself contain variables.
  for (let depth = 0; depth < maxDefaultValueNesting && isCertain && substitutedText.includes("${"); depth++)
    substitutedText = substituteInnermost(substitutedText);
  const value =
    isCertain && !substitutedText.includes("${")
      ? reparseSubstitutedScalar(text, substitutedText.replaceAll(escapedDollarSentinel, "$"))
      : undefined;
  if (value === undefined) return undefined;
  const name = singleVariablePattern.exec(text)?.[1] ?? "";
  const variableField = values.get(name);
  if (variableField === undefined || variableField.value !== substitutedText) return { value };
  const unquotedField = sliceLocatedText(variableField, 0, substitutedText.length);
  const isText = typeof value === "string";
  return { value, source: toValueSource({ ...unquotedField, value, text: { ...unquotedField.text, isText } }, value) };
}

const maxDefaultValueNesting = 8;
const singleVariablePattern = /^\$\{([A-Za-z_]\w*)(?::?[=-].*)?\}$/s;
/**
 * Matches a variable with an optional default: `${NAME:=web}`, `${NAME:-web}`. Other operators, such as `${NAME^^}`,
 * stay unknown.
 */
const variablePattern = /\$\{([A-Za-z_]\w*)(?::?[=-]([^${}]*))?\}/g;

/**
 * Reparses a substituted scalar, since Flux substitutes in YAML text and then parses it again: a plain `3` becomes a
 * number. Undefined if the result is a map or list.
 */
function reparseSubstitutedScalar(originalText: string, substitutedText: string): Value | undefined {
  const isPlainScalar = /^[\w$/.]/.test(originalText) && !/[\n]|: | #|[:\s]$/.test(originalText);
  // A block scalar can hold any text. In a quoted scalar, a substituted value that adds single quotes makes the result
  // unknown.
  if (!isPlainScalar)
    return originalText.includes("\n") || substitutedText.split("'").length === originalText.split("'").length
      ? substitutedText
      : undefined;
  const value = valueAt(readDocumentsAsKubectl(`value: ${substitutedText}`).documents[0], "value");
  return value === undefined || isMap(value) || isList(value) ? undefined : value;
}
