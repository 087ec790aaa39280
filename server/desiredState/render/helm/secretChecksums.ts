/**
 * Decides whether a checksum of a looked-up Secret or a stored credential changes, which restarts pods. Helm prints the text that it would hash,
 * with stand-ins, and the real values are hashed here.
 * Invariant: a hash of real values is rendered only if the live object already shows it, since it helps to guess them.
 */

import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { someString, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import { type KeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { hasSecretKind } from "../../../../shared/masking/maskSecret.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { sha256 } from "../../../io/remoteSources/public.ts";
import type { RenderedObject } from "../model.ts";
import { getChartFileText } from "./chartFiles.ts";
import type { HelmInputs, LookupReader, TemplateEdits } from "./model.ts";
import {
  containsStandIn,
  createStandIn,
  replaceEncodedStandIns,
  replaceStandIns,
  secondStandInMarks,
} from "./standIns.ts";
import { describeStandIns, replaceInAllActions } from "./unknownInputs.ts";
import { unknownValuePlaceholder } from "./values.ts";

/** A field whose value is the SHA-256 of a text with stand-ins. */
export interface SecretChecksum {
  readonly keys: KeyPath;
  readonly input: string;
}

const inputMarker = "ownchecksum";

/** Returns edits that make `sha256sum` print its input if that holds one of the second stand-ins. */
export function printChecksumInputs(inputs: HelmInputs): TemplateEdits {
  const edits = replaceInAllActions(inputs, /(?<![\w.$])sha256sum\b/g, 'include "own.checksum"');
  const hasStandIn = `or ${secondStandInMarks.map((mark) => `(contains "${mark}" .)`).join(" ")}`;
  const helper = `{{ define "own.checksum" }}{{ if ${hasStandIn} }}${inputMarker}{{ printf "%x" . }}{{ else }}{{ sha256sum . }}{{ end }}{{ end }}`;
  // Each edited file defines the helper, since any other may belong to a disabled subchart.
  const editedNames = new Set(edits.map(({ name }) => name));
  const definitions = [...inputs.templates]
    .filter(([name]) => editedNames.has(name))
    .map(([name, file]) => {
      const end = getChartFileText(file).length;
      return { name, start: end, end, text: helper };
    });
  return [...edits, ...definitions];
}

/** Reads the text that the edits of `printChecksumInputs` have printed into a field. */
export function readChecksumInput(field: Value | undefined): string | undefined {
  if (typeof field !== "string" || !field.startsWith(inputMarker)) return undefined;
  return Buffer.from(field.slice(inputMarker.length), "hex").toString();
}

/** Gives each checksum its live value if it stays the same, and otherwise marks it as new or as unknown. */
export async function resolveChecksums(
  objects: readonly RenderedObject[],
  checksumsPerObject: readonly (readonly SecretChecksum[])[],
  inputs: HelmInputs,
  read: LookupReader,
): Promise<readonly RenderedObject[]> {
  if (checksumsPerObject.every(({ length }) => length === 0)) return objects;
  const realValues = await readRealValues(inputs, read);
  return Promise.all(
    objects.map(async (object, index) => {
      const checksums = checksumsPerObject[index] ?? [];
      if (checksums.length === 0) return object;
      const key = readObjectKey(object.value);
      const request = { ...key, namespace: key.namespace || inputs.release.namespace };
      // What a live Secret holds is hidden, so a hash that is found there is not public.
      const live = hasSecretKind(object.value) ? undefined : await read(request).catch(() => undefined);
      return checksums.reduce(
        (result, checksum) => resolveChecksum(result, checksum, live, realValues, inputs),
        object,
      );
    }),
  );
}

/** The real value for each stand-in, in base64 and as text. */
type RealValues = Record<"encoded" | "decoded", Map<string, string>>;

async function readRealValues({ lookups, release, withheld }: HelmInputs, read: LookupReader): Promise<RealValues> {
  const values: RealValues = { encoded: new Map(), decoded: new Map(withheld?.realTexts) };
  for (const [standIn, text] of values.decoded) values.encoded.set(btoa(standIn), Buffer.from(text).toString("base64"));
  for (const [name, entries] of groupBy(lookups?.secretEntries ?? [], ({ secretName }) => secretName)) {
    const request = { apiVersion: "v1", kind: "Secret", namespace: release.namespace, name };
    const secret = await read(request).catch(() => undefined);
    for (const entry of entries) {
      const encoded = stringAt(secret, "data", entry.key) ?? "";
      // A saved Secret may have mask tokens in place of its values.
      if (!/^[\w+/=]+$/.test(encoded)) continue;
      values.encoded.set(btoa(createStandIn(entry)), encoded);
      values.decoded.set(createStandIn(entry), Buffer.from(encoded, "base64").toString());
    }
  }
  return values;
}

function resolveChecksum(
  object: RenderedObject,
  { keys, input }: SecretChecksum,
  live: Value | undefined,
  { encoded, decoded }: RealValues,
  inputs: HelmInputs,
): RenderedObject {
  const inputWithEncodedValues = replaceEncodedStandIns(input, encoded);
  const hash = sha256(replaceStandIns(inputWithEncodedValues, decoded));
  if (live !== undefined && someString(live, (text) => text === hash))
    return { ...object, value: withValueAtKeyPath(object.value, keys, hash) };
  // The chart may quote or indent a decoded value differently from its stand-in, so another hash then proves nothing.
  const isNew = live !== undefined && !containsStandIn(inputWithEncodedValues);
  const unknownInput = { ...describeStandIns(inputs), fields: [toJsonPointer(keys)], incomplete: [] };
  return {
    ...object,
    value: withValueAtKeyPath(object.value, keys, unknownValuePlaceholder),
    unknownInputs: [...(object.unknownInputs ?? []), { ...unknownInput, ...(isNew && { isNew }) }],
  };
}
