/**
 * The values of a HelmRelease. Counterpart in Go: `ChartValuesFromReferences` of Flux's pkg/chartutil.
 * Invariant: no value of a Secret is passed on, even where the repository holds it in plain text.
 */
import { stringAt, valueAt } from "../../../shared/fieldpath/value.ts";
import type { ValuesSource } from "../../render/helm/release.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import { refuseAt } from "../../render/refusals.ts";
import { isEncrypted, parseSetName, readInlineValues, setAsValues } from "../chartValues.ts";
import type { UnitWorkspace } from "../discovery.ts";
import { fieldAt, itemsAt, parseEmbedded } from "../locatedFields.ts";
import { refuseUnknownOptions } from "../uncertainty.ts";

export async function readReleaseValues(
  spec: LocatedValue,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<readonly ValuesSource[]> {
  const values: ValuesSource[] = valueAt(spec.value, "upgrade", "preserveValues") === true ? [{ unknown: "the last release" }] : [];
  const targeted: ValuesSource[] = [];
  for (const reference of itemsAt(spec, "valuesFrom")) {
    values.push(...(await readReference(reference, namespace, workspace)));
    const target = stringAt(reference.value, "targetPath");
    const keys = target ? parseSetName(target) : [];
    // Whether a targetPath wins over an inline value depends on which maps the controller happens to share.
    if (keys.length > 0 && valueAt(spec.value, "values", ...keys) !== undefined)
      targeted.push({ unknown: `the targetPath ${target}`, paths: [keys] });
  }
  return [...values, ...readInlineValues(fieldAt(spec, "values"), workspace), ...targeted];
}

async function readReference(
  reference: LocatedValue,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<readonly ValuesSource[]> {
  refuseUnknownOptions(reference, "valuesFrom", ["kind", "name", "valuesKey", "targetPath", "optional", "literal"]);
  const [kind, name = "", key = "values.yaml", target] = ["kind", "name", "valuesKey", "targetPath"].map(
    (field) => stringAt(reference.value, field) || undefined,
  );
  const unknown = [{ unknown: `values from the ${kind} ${name}`, ...(target !== undefined && { paths: [parseSetName(target)] }) }];
  const configMap = kind === "ConfigMap" ? await workspace.findObject(kind, name, namespace) : undefined;
  if (configMap === undefined) return unknown;
  const data = fieldAt(configMap, "data", key);
  if (data === undefined && valueAt(reference.value, "optional") === true) return [];
  if (data === undefined) refuseAt(reference, `the ConfigMap ${name} has no key ${key}`, "Correct valuesKey, or set optional: true");
  const text = String(data.value);
  if (isEncrypted(text)) return unknown;
  if (target === undefined) return parseEmbedded(data).flatMap((part) => readInlineValues(part, workspace));
  const isLiteral = valueAt(reference.value, "literal") === true;
  const isQuoted = !isLiteral && /^(["']).*\1$/s.test(text);
  const part =
    !isLiteral && text.includes(",") ? undefined : setAsValues(target, isQuoted ? text.slice(1, -1) : text, data, isLiteral || isQuoted);
  return part === undefined ? unknown : readInlineValues(part, workspace);
}
