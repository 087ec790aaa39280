/**
 * The values of a HelmRelease. Counterpart in Go: `ChartValuesFromReferences` of Flux's pkg/chartutil.
 * Invariant: no value of a Secret is passed on, even where the repository holds it in plain text.
 */

import { stringAt, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { ValuesSource } from "../../render/helm/release.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import { throwFailureAt } from "../../render/refusals.ts";
import { convertSetFlagToValues, isSopsEncrypted, parseSetFlagKeys, readInlineValues } from "../chartValues.ts";
import type { UnitWorkspace } from "../discovery.ts";
import { fieldAt, itemsAt, parseEmbeddedYaml } from "../locatedFields.ts";
import { refuseUnknownOptions } from "../uncertainty.ts";
import { isDeletedOptionalSource } from "./inputs.ts";

export async function readReleaseValues(
  spec: LocatedValue,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<readonly ValuesSource[]> {
  const values: ValuesSource[] =
    valueAt(spec.value, "upgrade", "preserveValues") === true ? [{ unknown: "the last release" }] : [];
  const unknownTargetPaths: ValuesSource[] = [];
  for (const reference of itemsAt(spec, "valuesFrom")) {
    if (isDeletedOptionalSource(reference.value, workspace)) continue;
    values.push(...(await readValuesReference(reference, namespace, workspace)));
    const targetPath = stringAt(reference.value, "targetPath");
    const keys = targetPath ? parseSetFlagKeys(targetPath) : [];
    // If a `targetPath` and an inline value set the same key, treat the key's value as unknown. Which of the two wins
    // depends on which Go maps helm-controller happens to share while it merges the values.
    if (keys.length > 0 && valueAt(spec.value, "values", ...keys) !== undefined)
      unknownTargetPaths.push({ unknown: `the targetPath ${targetPath}`, paths: [keys] });
  }
  return [...values, ...readInlineValues(fieldAt(spec, "values"), workspace), ...unknownTargetPaths];
}

async function readValuesReference(
  reference: LocatedValue,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<readonly ValuesSource[]> {
  refuseUnknownOptions(reference, "valuesFrom", ["kind", "name", "valuesKey", "targetPath", "optional", "literal"]);
  const readOption = (key: string): string | undefined => stringAt(reference.value, key) || undefined;
  const kind = readOption("kind");
  const name = readOption("name") ?? "";
  const valuesKey = readOption("valuesKey") ?? "values.yaml";
  const targetPath = readOption("targetPath");
  const unknownValues = [
    {
      unknown: `values from the ${kind} ${name}`,
      ...(targetPath !== undefined && { paths: [parseSetFlagKeys(targetPath)] }),
    },
  ];
  const configMap = kind === "ConfigMap" ? await workspace.findObject(kind, name, namespace) : undefined;
  if (configMap === undefined) return unknownValues;
  const dataField = fieldAt(configMap, "data", valuesKey);
  if (dataField === undefined && valueAt(reference.value, "optional") === true) return [];
  if (dataField === undefined) {
    // The failure is uncertain if the ConfigMap has no `data`, since a controller may fill it, or if the key contains a
    // variable.
    if (fieldAt(configMap, "data") === undefined || valuesKey.includes("${")) workspace.markSourceUncertain();
    const field = fieldAt(reference, "valuesKey") ?? fieldAt(reference, "name") ?? reference;
    throwFailureAt(field, `the ConfigMap ${name} has no key ${valuesKey}`, "Correct valuesKey, or set optional: true");
  }
  const text = String(dataField.value);
  if (isSopsEncrypted(text)) return unknownValues;
  if (targetPath === undefined)
    return parseEmbeddedYaml(dataField).flatMap((valuesDocument) => readInlineValues(valuesDocument, workspace));
  const isLiteral = valueAt(reference.value, "literal") === true;
  const isQuoted = !isLiteral && /^(["']).*\1$/s.test(text);
  const locatedValues =
    !isLiteral && text.includes(",")
      ? undefined
      : convertSetFlagToValues(targetPath, isQuoted ? text.slice(1, -1) : text, dataField, isLiteral || isQuoted);
  return locatedValues === undefined ? unknownValues : readInlineValues(locatedValues, workspace);
}
