/**
 * The values of a HelmRelease. Counterpart in Go: `ChartValuesFromReferences` of Flux's pkg/chartutil.
 * Invariant: the values of a Secret are rendered only through `secretValues.ts`, which masks them.
 */

import { isMap, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { isLockedByGitCrypt } from "../../../../shared/manifest/gitCrypt.ts";
import { isLfsPointer } from "../../../../shared/manifest/gitLfs.ts";
import type { ValuesSource } from "../../render/helm/release.ts";
import {
  type LocatedValue,
  locateGeneratedText,
  parseIfValid,
  parseLocatedDocuments,
} from "../../render/locatedValues.ts";
import { throwFailureAt } from "../../render/refusals.ts";
import { convertSetFlagToValues, isSopsEncrypted, parseSetFlagKeys, readInlineValues } from "../chartValues.ts";
import type { UnitWorkspace } from "../discovery.ts";
import { fieldAt, itemsAt, parseEmbeddedYaml } from "../locatedFields.ts";
import { refuseUnknownOptions } from "../uncertainty.ts";
import { isDeletedOptionalSource } from "./inputs.ts";

export interface ReleaseValues {
  /** All sources, in increasing precedence. */
  readonly sources: readonly ValuesSource[];
  /** The same, with the values of Secrets as unknown ones. */
  readonly sourcesWithoutSecrets: readonly ValuesSource[];
  /** The values in `sources` that come from Secrets. */
  readonly secretValues: readonly Value[];
}

export async function readReleaseValues(
  spec: LocatedValue,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<ReleaseValues> {
  const values: ValuesSource[] =
    valueAt(spec.value, "upgrade", "preserveValues") === true ? [{ unknown: "the last release" }] : [];
  const secretsByUnknownSource = new Map<ValuesSource, LocatedValue>();
  const unknownTargetPaths: ValuesSource[] = [];
  for (const reference of itemsAt(spec, "valuesFrom")) {
    if (isDeletedOptionalSource(reference.value, workspace)) continue;
    const sources = await readValuesReference(reference, namespace, workspace);
    const secret = await readSecretValues(reference, namespace, workspace);
    if (secret !== undefined) for (const source of sources) secretsByUnknownSource.set(source, secret);
    values.push(...sources);
    const targetPath = stringAt(reference.value, "targetPath");
    const keys = targetPath ? parseSetFlagKeys(targetPath) : [];
    // If a `targetPath` and an inline value set the same key, treat the key's value as unknown. Which of the two wins
    // depends on which Go maps helm-controller happens to share while it merges the values.
    if (keys.length > 0 && valueAt(spec.value, "values", ...keys) !== undefined)
      unknownTargetPaths.push({ unknown: `the targetPath ${targetPath}`, paths: [keys] });
  }
  values.push(...readInlineValues(fieldAt(spec, "values"), workspace), ...unknownTargetPaths);
  return {
    sources: values.map((source) => {
      const part = secretsByUnknownSource.get(source);
      return part === undefined ? source : { part, text: workspace.getFileText(part) };
    }),
    sourcesWithoutSecrets: values,
    secretValues: [...secretsByUnknownSource.values()].map(({ value }) => value),
  };
}

/**
 * Reads the values of a Secret that the repository has in plain text. They are located at `reference`, so that no
 * finding or fix points into the Secret's file.
 */
async function readSecretValues(
  reference: LocatedValue,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<LocatedValue | undefined> {
  const readOption = (key: string): string | undefined => stringAt(reference.value, key) || undefined;
  if (readOption("kind") !== "Secret") return undefined;
  const key = readOption("valuesKey") ?? "values.yaml";
  const text = await findSecretText(readOption("name") ?? "", namespace, key, workspace);
  if (text === undefined) return undefined;
  const anchor = { ...reference, text: locateGeneratedText(reference) };
  if (readOption("targetPath") !== undefined) return convertTargetPath(reference, text, anchor);
  const [document] = parseIfValid(() => parseLocatedDocuments(text, anchor.text)) ?? [];
  return isMap(document?.value) ? document : undefined;
}

/** A Secret that is written out may be a mere example, so it counts only if a deployer keeps it as written. */
async function findSecretText(
  name: string,
  namespace: string | undefined,
  key: string,
  workspace: UnitWorkspace,
): Promise<string | undefined> {
  const secret = await workspace.findObject("Secret", name, namespace);
  const text = readPlainText(secret, key);
  const isGenerated = fieldAt(secret, "data", key)?.text.fileText !== undefined;
  if (text === undefined || isGenerated) return text;
  const appliedSecret = await workspace.findAppliedObject("Secret", name, namespace);
  if (appliedSecret === undefined || mayDifferInCluster(appliedSecret.value)) return undefined;
  const appliedText = readPlainText(appliedSecret, key);
  return appliedText?.includes("${") ? undefined : appliedText;
}

function readPlainText(secret: LocatedValue | undefined, key: string): string | undefined {
  const encodedText = stringAt(secret?.value, "data", key);
  if (encodedText?.includes("ENC[")) return undefined;
  const text =
    stringAt(secret?.value, "stringData", key) ?? (encodedText && Buffer.from(encodedText, "base64").toString("utf8"));
  return text === undefined || text.includes("ENC[") || isLockedByGitCrypt(text) || isLfsPointer(text)
    ? undefined
    : text;
}

/** Whether Flux may leave a live Secret as it is, as is usual for a placeholder that somebody fills in by hand. */
function mayDifferInCluster(secret: Value): boolean {
  const options = ["kustomize.toolkit.fluxcd.io/ssa", "kustomize.toolkit.fluxcd.io/reconcile"];
  return ["labels", "annotations"].some((field) =>
    options.some((option) => valueAt(secret, "metadata", field, option) !== undefined),
  );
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
    if (fieldAt(configMap, "data") === undefined || valuesKey.includes("${"))
      workspace.markSourceUncertain("a variable, or data that a controller adds");
    const field = fieldAt(reference, "valuesKey") ?? fieldAt(reference, "name") ?? reference;
    throwFailureAt(field, `the ConfigMap ${name} has no key ${valuesKey}`, "Correct valuesKey, or set optional: true");
  }
  const text = String(dataField.value);
  if (isSopsEncrypted(text)) return unknownValues;
  if (targetPath === undefined)
    return parseEmbeddedYaml(dataField).flatMap((valuesDocument) => readInlineValues(valuesDocument, workspace));
  const locatedValues = convertTargetPath(reference, text, dataField);
  return locatedValues === undefined ? unknownValues : readInlineValues(locatedValues, workspace);
}

/** Puts `text` at the reference's `targetPath`. Undefined if that needs Helm's own parser. */
function convertTargetPath(reference: LocatedValue, text: string, source: LocatedValue): LocatedValue | undefined {
  const targetPath = stringAt(reference.value, "targetPath") ?? "";
  const isLiteral = valueAt(reference.value, "literal") === true;
  const isQuoted = !isLiteral && /^(["']).*\1$/s.test(text);
  return !isLiteral && text.includes(",")
    ? undefined
    : convertSetFlagToValues(targetPath, isQuoted ? text.slice(1, -1) : text, source, isLiteral || isQuoted);
}
