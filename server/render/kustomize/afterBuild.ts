/**
 * What Flux and Argo CD do to the objects of a folder once they are built: variables, labels and annotations for all, a namespace.
 * Invariant: what a variable stands for is filled in only where that is public and certain; else its `${…}` stays.
 * Counterpart in Go: `SubstituteVariables` of Flux's pkg/kustomize, `SetCommonMetadata` of its pkg/ssa.
 */
import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { documentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { bundledKind } from "../../../shared/schema/bundled.ts";
import { optsOutOfVariables } from "../../files/gitOps.ts";
import { fieldsAt, type LocatedValue, textIn } from "../locatedValues.ts";
import { pointer, type RenderedObject, type Source } from "../model.ts";
import type { Applying } from "./additions.ts";
import { type Growing, setAt } from "./inProcess.ts";
import { sourceOfPart } from "./sources.ts";

export function afterBuild(objects: readonly RenderedObject[], applying: Applying): readonly RenderedObject[] {
  const { tool, spec } = applying;
  const variables = tool === "flux" ? variablesOf(applying) : undefined;
  const forAll = (tool === "flux" ? ["labels", "annotations"] : []).flatMap((name) =>
    [...fieldsAt(spec, "commonMetadata", name)].map(([key, part]) => ({ path: ["metadata", name, key], part })),
  );
  const namespace = tool === "argo" ? fieldsAt(spec, "destination").get("namespace") : undefined;
  if (variables === undefined && forAll.length === 0 && namespace === undefined) return objects;
  return objects.map((object) => {
    const grown: Growing = { value: object.value, sources: new Map(object.sources) };
    if (variables !== undefined && !optsOutOfVariables(object.value)) fillIn(grown, variables);
    for (const { path, part } of forAll) setAt(grown, path, part.value, sourceOfPart(part, part.value));
    if (namespace !== undefined && namespace.value !== "" && lacksNamespace(object.value))
      setAt(grown, ["metadata", "namespace"], namespace.value, sourceOfPart(namespace, namespace.value));
    return grown;
  });
}

function lacksNamespace(object: Value): boolean {
  const [apiVersion, kind] = [stringAt(object, "apiVersion") ?? "", stringAt(object, "kind") ?? ""];
  return (stringAt(object, "metadata", "namespace") ?? "") === "" && bundledKind(apiVersion, kind)?.namespaced !== false;
}

interface Variables {
  /** Undefined where it is secret. */
  readonly known: ReadonlyMap<string, LocatedValue | undefined>;
  /** There may be others. */
  readonly isOpen: boolean;
  /** How many characters may still be filled in: a long value may be named often. */
  left: number;
}

const maxFilledIn = 32 * 1024 * 1024;

/** Undefined where none are filled in. */
function variablesOf({ spec, variables }: Applying): Variables | undefined {
  const known = new Map<string, LocatedValue | undefined>();
  let isOpen = false;
  for (const from of variables) {
    // It may set what others before it set too.
    if (from === undefined) known.clear();
    isOpen ||= from === undefined;
    for (const [name, part] of from ?? []) known.set(name, part);
  }
  for (const [name, part] of fieldsAt(spec, "postBuild", "substitute")) known.set(name, part);
  return known.size > 0 || isOpen ? { known, isOpen, left: maxFilledIn } : undefined;
}

function fillIn(object: Growing, variables: Variables): void {
  const visit = (value: Value, at: string): Value => {
    if (typeof value === "string") {
      const found = value.includes("${") ? filled(value, variables) : undefined;
      if (found === undefined) return value;
      const source = object.sources.get(at);
      if (found.source !== undefined) object.sources.set(at, { ...found.source, ...(source && { writtenBy: source }) });
      else if (source !== undefined) object.sources.set(at, { ...source, around: undefined });
      return found.value;
    }
    if (isList(value)) return value.map((item, index) => visit(item, `${at}/${index}`));
    if (isMap(value)) return new Map([...value].map(([name, below]) => [name, visit(below, pointer(at, name))]));
    return value;
  };
  object.value = visit(object.value, "");
}

/** `source`: where the value is written, where it is that of one variable. */
function filled(text: string, variables: Variables): { readonly value: Value; readonly source?: Source } | undefined {
  const { known, isOpen } = variables;
  let isCertain = !text.includes("$$");
  const fillInnermost = (from: string): string =>
    from.replace(variable, (_, name: string, fallback: string | undefined) => {
      const value = known.get(name)?.value;
      variables.left -= typeof value === "string" ? value.length : 0;
      if (variables.left < 0) isCertain = false;
      if (!isCertain) return "";
      if (value === undefined ? isOpen || known.has(name) : /[${}]/.test(String(value))) isCertain = false;
      return (typeof value === "string" ? value.replaceAll("\n", "") : "") || (fallback ?? "");
    });
  let result = fillInnermost(text);
  // A default may have variables of its own.
  for (let depth = 0; depth < maxDefaults && isCertain && result.includes("${"); depth++) result = fillInnermost(result);
  const value = isCertain && !result.includes("${") ? reread(text, result) : undefined;
  if (value === undefined) return undefined;
  const name = onlyVariable.exec(text)?.[1] ?? "";
  const part = known.get(name);
  if (part === undefined || part.value !== result) return { value };
  const inside = textIn(part, 0, result.length);
  const isText = typeof value === "string";
  return { value, source: sourceOfPart({ ...inside, value, text: { ...inside.text, isText } }, value) };
}

const maxDefaults = 8;
const onlyVariable = /^\$\{([A-Za-z_]\w*)(?::?[=-].*)?\}$/s;
/** With the forms of a default: `${NAME:=web}`, `${NAME:-web}`. Who uses others, such as `${NAME^^}`, has them left as they are. */
const variable = /\$\{([A-Za-z_]\w*)(?::?[=-]([^${}]*))?\}/g;

/** Variables are filled in in a YAML text, which is read once more: a plain `3` becomes a number. Undefined where it becomes a map or a list. */
function reread(before: string, after: string): Value | undefined {
  const isPlain = /^[\w$/.]/.test(before) && !/[\n]|: | #|[:\s]$/.test(before);
  // A block may hold any text. In quotes a value must not bring quotes of its own.
  if (!isPlain) return before.includes("\n") || after.split("'").length === before.split("'").length ? after : undefined;
  const value = valueAt(documentsAsKubectl(`value: ${after}`).documents[0], "value");
  return value === undefined || isMap(value) || isList(value) ? undefined : value;
}
