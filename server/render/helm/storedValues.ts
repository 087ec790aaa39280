/**
 * The values that `helm upgrade` takes from the last release. Counterpart in Go: `Upgrade.reuseValues`.
 * Invariant: they may be secret, so they reach Helm through stdin, and no rendered field shows one that only a Secret had.
 */

import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, listScalars, type Value } from "../../../shared/fieldpath/value.ts";
import { hasSecretKind } from "../../../shared/ownership/secrets.ts";
import type { StoredRelease } from "../../cluster/ports.ts";
import { appendToPointer, type Rendering } from "../model.ts";
import type { RenderContext } from "../renderer.ts";
import type { ProbedObject } from "./probe.ts";
import type { Release } from "./release.ts";
import { unknownValue, type ValuesLayer } from "./values.ts";
import { parseFile, parseOutput } from "./yaml.ts";

/** Helm's name for stdin. */
export const stdinLayer = "-";

/** Adds the stored values between the charts' defaults and the user's values, if the upgrade reuses them. */
export async function addStoredValues(
  release: Release,
  layers: readonly ValuesLayer[],
  read: RenderContext["readLastRelease"],
): Promise<{ readonly layers: readonly ValuesLayer[] } & Pick<Rendering, "storedValues">> {
  const { valuesPolicy: policy, flags } = release;
  const defaults = layers.filter(({ name }) => name.startsWith("chart/"));
  const given = layers.slice(defaults.length);
  const isEmpty = (layer: ValuesLayer): boolean => !layer.unknown && layer.documents().every(({ value }) => isMap(value) && !value.size);
  if (policy === "reset" || (policy === undefined && (flags.length > 0 || !given.every(isEmpty)))) return { layers };

  const last = await read?.(release);
  if (last?.values === undefined) {
    // `null` and `{}` are what "helm get values" prints for a release that has no values.
    if (policy === undefined)
      return given.some(({ text }) => /^(?:null|\{\})\s*$/.test(text)) ? { layers } : { layers, storedValues: "unread" };
    const unknown = { unknown: "the last release", nextStep: "Read them with --read-release" };
    return { layers: [...defaults, { ...createLayer("stored.yaml", new Map()), unknown }, ...given] };
  }
  const { supplied, chartDefaults } = last.values;
  if (policy !== "reuse" && supplied.size === 0) return { layers };
  const stored = { ...createLayer(stdinLayer, policy === "reuse" ? mergeValues(chartDefaults, supplied) : supplied), storedIn: last };
  // With --reuse-values, the last chart's values.yaml replaces that of the new one.
  const kept = defaults.map((layer) => (policy === "reuse" && layer.scope?.folder === "" ? createLayer(layer.name, new Map()) : layer));
  return { layers: [...kept, stored, ...given], storedValues: "read" };
}

function createLayer(name: string, values: Value): ValuesLayer {
  const content = printJson(values);
  const file = { file: "", content: Buffer.from(content) };
  return { name, content, file: "", text: "", documents: () => parseFile(file) };
}

function mergeValues(base: Value | undefined, override: Value): Value {
  if (!isMap(base) || !isMap(override)) return override;
  return new Map([...base, ...[...override].map(([key, value]) => [key, mergeValues(base.get(key), value)] as const)]);
}

/** Shorter texts occur everywhere by chance. */
const minSecretLength = 4;
/** The number of characters to search. After that, every new text counts as secret. */
const maxSearched = 1_000_000_000;

/** Makes the fields unknown in which a changed chart would show a stored value that the last release showed only in Secrets, or nowhere. */
export function hideStoredValues(objects: readonly ProbedObject[], layers: readonly ValuesLayer[]): readonly ProbedObject[] {
  const last = layers.find(({ storedIn }) => storedIn !== undefined)?.storedIn;
  if (last === undefined) return objects;
  const revealsSecret = createSecretTest(last);
  return objects.map((object) => {
    const fields: string[] = [];
    function visit(value: Value, at: string): Value {
      if (isMap(value)) return new Map([...value].map(([key, child]) => [key, visit(child, appendToPointer(at, key))]));
      if (isList(value)) return value.map((item, index) => visit(item, `${at}/${index}`));
      if (!listTexts(value).some(revealsSecret)) return value;
      fields.push(at);
      return unknownValue;
    }
    const value = hasSecretKind(object.value) ? object.value : visit(object.value, "");
    const input = { name: "a stored value that may be secret", fields, incomplete: [] };
    return fields.length === 0 ? object : { value, unknownInputs: [...(object.unknownInputs ?? []), input] };
  });
}

function createSecretTest({ manifest, values }: StoredRelease): (text: string) => boolean {
  const shown = new Set(parseOutput(manifest).objects.flatMap(({ part }) => (hasSecretKind(part.value) ? [] : listTexts(part.value))));
  const allShown = [...shown].join("\n");
  // Templates indent, quote and encode values.
  const forms = listTexts(values?.supplied ?? null).flatMap((text) =>
    text.length < minSecretLength ? [] : [...text.split("\n"), JSON.stringify(text).slice(1, -1), Buffer.from(text).toString("base64")],
  );
  const candidates = [...new Set(forms.map((form) => form.trim()))].filter((form) => form.length >= minSecretLength && !shown.has(form));
  let searched = 0;
  const isOverLimit = (text: string): boolean => {
    searched += text.length;
    return searched > maxSearched;
  };
  return (text) =>
    !shown.has(text) &&
    candidates.some((one) => isOverLimit(text) || (text.includes(one) && (isOverLimit(allShown) || !allShown.includes(one))));
}

function listTexts(value: Value): readonly string[] {
  return listScalars(value).flatMap((scalar) => (typeof scalar === "boolean" ? [] : String(scalar)));
}
