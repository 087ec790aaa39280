/** Fields of built-in kinds that exclude each other. */

import { field } from "../../../fieldpath/pathElement.ts";
import type { ValueMap } from "../../../fieldpath/value.ts";
import {
  createFieldError,
  type FieldUnderValidation,
  getUnversionedGoStructName,
  type InvalidField,
  isUnset,
} from "./model.ts";

/** The alternative fields of union structs, by unversioned type name. */
export const unionFieldsByStruct: Readonly<Record<string, readonly string[]>> = {
  "api.core.EnvFromSource": ["configMapRef", "secretRef"],
  "api.core.EnvVarSource": ["configMapKeyRef", "fieldRef", "fileKeyRef", "resourceFieldRef", "secretKeyRef"],
  "api.core.Probe": ["exec", "grpc", "httpGet", "tcpSocket"],
  "api.core.LifecycleHandler": ["exec", "httpGet", "sleep", "tcpSocket"],
};

/** Either at most one of several fields may be set, or one field's value forbids another field. */
export type MutualExclusionRule =
  | { readonly kind: "oneOf"; readonly oneOf: readonly string[] }
  | { readonly kind: "byValue"; readonly field: string; readonly is: string; readonly excludes: string };

/** Exclusion rules by unversioned type name. */
export const exclusionRulesByStruct: ReadonlyMap<string, MutualExclusionRule> = new Map(
  Object.entries<MutualExclusionRule>({
    "api.apps.DeploymentStrategy": { kind: "byValue", field: "type", is: "Recreate", excludes: "rollingUpdate" },
    "api.apps.StatefulSetUpdateStrategy": { kind: "byValue", field: "type", is: "OnDelete", excludes: "rollingUpdate" },
    "api.core.EnvVar": { kind: "oneOf", oneOf: ["value", "valueFrom"] },
    ...Object.fromEntries(
      Object.entries(unionFieldsByStruct).map(([type, oneOf]) => [type, { kind: "oneOf", oneOf } as const]),
    ),
    "api.core.Volume": {
      kind: "oneOf",
      oneOf: [
        "configMap",
        "csi",
        "downwardAPI",
        "emptyDir",
        "ephemeral",
        "hostPath",
        "nfs",
        "persistentVolumeClaim",
        "projected",
        "secret",
      ],
    },
    "api.policy.PodDisruptionBudgetSpec": { kind: "oneOf", oneOf: ["maxUnavailable", "minAvailable"] },
  }),
);

export function listExclusiveFields(rule: MutualExclusionRule): readonly string[] {
  return rule.kind === "oneOf" ? rule.oneOf : [rule.field, rule.excludes];
}

export function* validateMutuallyExclusiveFields(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const rule = exclusionRulesByStruct.get(getUnversionedGoStructName(node.type));
  if (rule === undefined || (rule.kind === "byValue" && value.get(rule.field) !== rule.is)) return;
  const [excludingField, excludedField] = listExclusiveFields(rule).filter((key) => !isUnset(value.get(key)));
  if (excludingField === undefined || excludedField === undefined) return;
  const problem = {
    kind: "excluded",
    by: [...node.path, field(excludingField)],
    label: rule.kind === "byValue" ? `${excludingField}: ${rule.is}` : excludingField,
  } as const;
  yield createFieldError(node, excludedField, "", problem);
}
