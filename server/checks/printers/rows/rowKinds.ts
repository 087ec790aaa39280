/** The kinds of row that a plan puts first or folds. They go by Kubernetes' conventions, and never by a chart. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { equalPaths, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import {
  asMap,
  isCollection,
  isList,
  type Value,
  type ValueList,
  valueAt,
  withEntry,
} from "../../../../shared/fieldpath/value.ts";
import { isImageField } from "../../../../shared/manifest/imageReference.ts";
import { containsMaskToken } from "../../../../shared/masking/tokens.ts";
import { printFlowValue } from "../../../../shared/ownership/wording/diffText.ts";
import { containerListNames, findContainerIndex } from "../../../../shared/ownership/wording/fieldNames.ts";
import type { PlanRow } from "../../rules/threeWayDiff/planRows.ts";

const chartLabels: readonly string[] = ["helm.sh/chart", "chart"];
const crdVersionsPath = fieldPath("spec", "versions");
const minLongLength = 1_000;

function getFieldName({ path }: PlanRow, index: number): string {
  const step = path.at(index);
  return step?.kind === "field" ? step.name : "";
}

function isImage(row: PlanRow): boolean {
  return (
    isImageField(row.path) &&
    typeof row.after === "string" &&
    !isCollection(row.before) &&
    !containsMaskToken(row.after)
  );
}

/** Whether a row changes what runs: an image, a whole container, or the number of replicas. */
export function changesWorkload(row: PlanRow): boolean {
  return isImage(row) || getFieldName(row, -1) === "replicas" || containerListNames.includes(getFieldName(row, -2));
}

const containerSettingNames: readonly string[] = ["args", "command", "env", "envFrom"];
const accessKinds: readonly string[] = ["Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"];

/** Whether a row configures a program: a ConfigMap's key, a container's arguments or variables, or its access. */
export function configuresProgram(row: PlanRow, kind: string): boolean {
  if (kind === "ConfigMap") return getFieldName(row, 0) === "data";
  if (accessKinds.includes(kind)) return getFieldName(row, 0) !== "metadata";
  const containerIndex = findContainerIndex(row.path);
  return containerIndex >= 0 && containerSettingNames.includes(getFieldName(row, containerIndex + 1));
}

/** Whether a row only adds: a new field, or new items of a list. */
export function isOnlyAddition({ before, after, summary }: PlanRow): boolean {
  if (isList(before) && isList(after)) return before.every((item) => after.some((other) => equalValues(item, other)));
  return before === undefined && summary === undefined;
}

export function isVersionLabel(row: PlanRow): boolean {
  return getFieldName(row, -1) === "app.kubernetes.io/version" ? isLabel(row) : isChartLabel(row);
}

/** Whether the row is a label with the name and version of a chart. */
export function isChartLabel(row: PlanRow): boolean {
  return isLabel(row) && chartLabels.includes(getFieldName(row, -1));
}

function isLabel(row: PlanRow): boolean {
  return getFieldName(row, -2) === "labels";
}

/** Whether the row is an annotation with the digest of something else. A `hash-policy: maglev` is a setting. */
export function isChecksum(row: PlanRow): boolean {
  const isDigest = (value: Value | undefined): boolean =>
    value === undefined || containsMaskToken(value) || (/^\S{6,}$/.test(String(value)) && /\d/.test(String(value)));
  return (
    getFieldName(row, -2) === "annotations" &&
    /checksum|(?<![a-z])hash(?![a-z])/i.test(getFieldName(row, -1)) &&
    [row.before, row.after].every(isDigest)
  );
}

/** Undefined unless the row changes a CRD's schema. `rest` has the versions without schemas, if those differ too. */
export function splitSchemaChange(
  { path, before, after }: PlanRow,
  kind: string,
): { readonly rest: Pick<PlanRow, "before" | "after"> | undefined } | undefined {
  if (kind !== "CustomResourceDefinition" || !equalPaths(path, crdVersionsPath)) return undefined;
  if (!isList(before) || !isList(after)) return undefined;
  const listSchemas = (versions: ValueList): Value => versions.map((version) => valueAt(version, "schema") ?? null);
  if (equalValues(listSchemas(before), listSchemas(after))) return undefined;
  const dropSchemas = (versions: ValueList): Value => versions.map((one) => withEntry(asMap(one), "schema", undefined));
  const rest = { before: dropSchemas(before), after: dropSchemas(after) };
  return { rest: equalValues(rest.before, rest.after) ? undefined : rest };
}

/** Whether a value is a long text or a large structure, such as a CRD's schema. */
export function isLong({ before, after }: PlanRow): boolean {
  const measure = (value: Value | undefined): number =>
    (isCollection(value) ? printFlowValue(value, minLongLength) : String(value)).length;
  return measure(after) > minLongLength || measure(before) > minLongLength;
}
