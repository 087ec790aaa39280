/** Finds the values with a secret's name among those that a rendering was given. */

import { parseJson } from "../../../../shared/fieldpath/json.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { collectChartSecrets, withoutReferences } from "../../../../shared/masking/chartSecrets.ts";
import type { Secrets } from "../../../../shared/masking/hiddenValues.ts";
import { hasSecretKind } from "../../../../shared/masking/maskSecret.ts";
import { maskText } from "../../../../shared/masking/tokens.ts";
import { encodeBase64 } from "../../../../shared/util/encoding.ts";
import { hashWithProcessKey } from "../../../io/files/processDigest.ts";
import type { RenderedObject } from "../model.ts";
import { isInChartFile } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";
import { type FlagAssignment, listFlagAssignments, readAssignmentKey } from "./valueFlags.ts";

export function findChartSecrets(
  { release, layers, withheld }: Pick<HelmInputs, "release" | "layers" | "withheld">,
  objects: readonly RenderedObject[],
): Secrets {
  // The defaults of a fetched or packed chart are public.
  const ownLayers = layers.filter(({ scope, unknown }) => scope?.isReadOnly !== true && unknown === undefined);
  const values = [
    ...ownLayers.flatMap((layer) => layer.documents().map(({ value }) => value)),
    ...listFlagAssignments(release.flags).map(toValues),
  ];
  const secrets = [...collectChartSecrets(values, hashWithProcessKey), ...findKeptCredentials(objects, withheld)];
  return withoutReferences(
    secrets,
    objects.map(({ value }) => value),
    hashWithProcessKey,
  );
}

const secretKindPattern = /\bkind["']?: *["']?\w{0,20}Secret\b/;

/** Lists the values in the user's files. A Secret that is switched off, or is a hook, counts although it is no object. */
export function listValuesWithoutSecret({ templates, layers }: HelmInputs): readonly Value[] {
  if ([...templates.values()].some((template) => isInChartFile(template, secretKindPattern))) return [];
  const ownLayers = layers.filter(({ file, scope }) => file !== "" && scope?.isReadOnly !== true);
  return ownLayers.flatMap((layer) => layer.documents().map(({ value }) => value));
}

/** Finds the stored credentials that objects other than Secrets keep from the last release. */
function findKeptCredentials(objects: readonly RenderedObject[], withheld: HelmInputs["withheld"]): Secrets {
  const keptTexts = objects.flatMap(({ value, keptFields = [] }) =>
    hasSecretKind(value) ? [] : keptFields.map((keys) => String(valueAtKeyPath(value, keys))),
  );
  return [...(withheld?.realTexts.values() ?? [])]
    .filter((credential) => keptTexts.some((text) => text.includes(credential) || text === encodeBase64(credential)))
    .map((credential) => ({ text: maskText(credential, hashWithProcessKey), isSuspected: false }));
}

/** Helm refuses a flag with more levels of keys. */
const maxDepth = 32;

/** Puts a flag's value under its keys. The indexes of lists are left out, since they name nothing. */
function toValues(assignment: FlagAssignment): Value {
  const { flag, keys, text, value } = assignment;
  const assigned = value ?? (flag === "--set-json" ? parseJson(text).value : text.replace(/^\{|\}$/g, "").split(","));
  const name = keys.length === 0 ? "" : readAssignmentKey(assignment);
  const allKeys = name.split(/(?<!\\)\.|\[\d+\]/).filter((key) => key !== "");
  return allKeys.slice(-maxDepth).reduceRight<Value>((child, key) => new Map([[key, child]]), assigned);
}
