/** The operations that a vector can request, each implemented by the library. */

import { upgradeManagedFields } from "../../shared/apply/csaUpgrade.ts";
import { applyJsonMergePatch, createJsonMergePatch } from "../../shared/clientside/jsonMerge.ts";
import { applyJsonPatch } from "../../shared/clientside/jsonPatch.ts";
import { withLastApplied } from "../../shared/clientside/lastApplied.ts";
import type { PatchResult } from "../../shared/clientside/patching.ts";
import { applyStrategicPatch } from "../../shared/clientside/strategicApply.ts";
import { createStrategicPatch, type ThreeWayDiffInputs } from "../../shared/clientside/strategicDiff.ts";
import { compareValues } from "../../shared/fieldpath/compare.ts";
import { printFieldsV1 } from "../../shared/fieldpath/fieldsV1.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import {
  difference,
  type FieldSet,
  intersection,
  iteratePaths,
  leaves,
  recursiveDifference,
  union,
} from "../../shared/fieldpath/set.ts";
import { isList, isMap, stringAt, type Value, type ValueMap, valueAt } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { findBundledKind } from "../../shared/schema/bundled.ts";
import { deducedType } from "../../shared/schema/deduced.ts";
import { schemaFromDefinitions } from "../../shared/schema/fromOpenApi.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { compare } from "../../shared/typed/compare.ts";
import { ensureNamedFieldsAreMembers } from "../../shared/typed/ensureNamed.ts";
import { reconcileFieldSetWithSchema } from "../../shared/typed/reconcile.ts";
import { extractItems, removeItems } from "../../shared/typed/remove.ts";
import { validate } from "../../shared/typed/validate.ts";
import { parseFieldsV1 } from "../support/fieldsV1.ts";
import { schemaFromSmd, schemaToSmd } from "../support/smdSchema.ts";
import { merge, toFieldSet } from "../support/typedValues.ts";
import type { Case } from "./data.ts";
import { writeThroughChain } from "./fieldManager.ts";
import { createPatchWithoutOverwrite } from "./patchConflicts.ts";
import { runSequence } from "./sequence.ts";

/** Runs a case; undefined for an unknown operation. An unreadable set is rejected. */
export function answer(vector: Case): ValueMap | undefined {
  const sets = vector.op.startsWith("fieldset.") ? ["a", "b"] : ["set"];
  if (sets.some((key) => parseFieldsV1(stringAt(vector.in, key) ?? "{}").problem !== undefined)) return failed;
  return ops.get(vector.op)?.(vector.in, vector);
}

type Op = (input: ValueMap, vector: Case) => ValueMap;

const ops: ReadonlyMap<string, Op> = new Map<string, Op>([
  ["fieldsv1.parse", parseSet],
  ["fieldset.union", (input) => setAnswer(union(setAt(input, "a"), setAt(input, "b")))],
  ["fieldset.intersection", (input) => setAnswer(intersection(setAt(input, "a"), setAt(input, "b")))],
  ["fieldset.difference", (input) => setAnswer(difference(setAt(input, "a"), setAt(input, "b")))],
  ["fieldset.recursiveDifference", (input) => setAnswer(recursiveDifference(setAt(input, "a"), setAt(input, "b")))],
  ["fieldset.leaves", (input) => setAnswer(leaves(setAt(input, "a")))],
  ["fieldset.ensureNamed", (input) => setAnswer(ensureNamedFieldsAreMembers(setAt(input, "a"), typeOf(input)))],
  ["value.compare", (input) => out({ cmp: Math.sign(compareValues(at(input, "a"), at(input, "b"))) })],
  ["typed.validate", validateValue],
  ["typed.toFieldSet", valueToSet],
  ["typed.compare", compareTwo],
  ["typed.merge", mergeTwo],
  ["typed.remove", (input) => onValid(input, (value, set, type) => out({ value: removeItems(value, set, type) }))],
  [
    "typed.extract",
    (input) =>
      onValid(input, (value, set, type) =>
        out({ value: extractItems(value, set, type, input.get("withKeys") === true) }),
      ),
  ],
  ["typed.reconcile", (input) => onValid(input, reconcileSet)],
  ["merge.sequence", (_, vector) => out({ steps: runSequence(vector, typeOf) })],
  ["strategic.threeway", strategicPatch],
  [
    "strategic.apply",
    (input) =>
      encodePatchResult(
        "object",
        applyStrategicPatch(mapAt(input, "current"), mapAt(input, "patch"), patchTypeOf(input, "current")),
      ),
  ],
  ["jsonmerge.threeway", (input) => encodePatchResult("patch", createJsonMergePatch(appliedIn(input)))],
  ["jsonmerge.apply", (input) => out({ object: applyJsonMergePatch(mapAt(input, "current"), mapAt(input, "patch")) })],
  ["jsonpatch.apply", jsonPatch],
  ["lastapplied.write", (input) => out({ object: withLastApplied(at(input, "object")) })],
  ["csaupgrade.upgrade", upgrade],
  ["yaml.json", yamlToJson],
  ["openapi.schema", convertSchema],
  ["fieldmanager.write", writeThroughChain],
]);

function parseSet(input: ValueMap, vector: Case): ValueMap {
  const { set, problem } = parseFieldsV1(stringAt(input, "text") ?? "");
  if (problem !== undefined) return failed;
  // Maps inside of keys print in random order in Go, so such cases carry no paths.
  const paths = vector.out.has("paths") ? [...iteratePaths(set)].map(printPath) : undefined;
  return out({ set: printFieldsV1(set), ...(paths !== undefined && { paths }) });
}

function validateValue(input: ValueMap): ValueMap {
  const allowDuplicates = input.get("allowDuplicates") === true;
  return out({ valid: validate(at(input, "value"), typeOf(input), { allowDuplicates }).length === 0 });
}

function valueToSet(input: ValueMap): ValueMap {
  const { set, problems } = toFieldSet(at(input, "value"), typeOf(input));
  return problems.length > 0 ? failed : setAnswer(set);
}

function compareTwo(input: ValueMap): ValueMap {
  const type = typeOf(input);
  const lhs = at(input, "lhs");
  const rhs = at(input, "rhs");
  if (!isValid(lhs, type) || !isValid(rhs, type)) return failed;
  const { removed, modified, added, isValid: valid } = compare(lhs, rhs, type);
  if (!valid) return failed;
  return out({ removed: printFieldsV1(removed), modified: printFieldsV1(modified), added: printFieldsV1(added) });
}

function mergeTwo(input: ValueMap): ValueMap {
  const { value, problems } = merge(at(input, "live"), at(input, "config"), typeOf(input));
  return problems.length > 0 ? failed : out({ value });
}

function onValid(input: ValueMap, then: (value: Value, set: FieldSet, type: SchemaType) => ValueMap): ValueMap {
  const type = typeOf(input);
  const value = at(input, "value");
  return isValid(value, type) ? then(value, setAt(input, "set"), type) : failed;
}

function reconcileSet(_value: Value, set: FieldSet, type: SchemaType): ValueMap {
  const answer = reconcileFieldSetWithSchema(set, type);
  if (answer.problem !== undefined) return failed;
  return out({ set: answer.set === set ? null : printFieldsV1(answer.set) });
}

function strategicPatch(input: ValueMap): ValueMap {
  const createPatch = input.get("overwrite") === false ? createPatchWithoutOverwrite : createStrategicPatch;
  return encodePatchResult("patch", createPatch(appliedIn(input), patchTypeOf(input, "modified")));
}

function appliedIn(input: ValueMap): ThreeWayDiffInputs {
  return { original: mapAt(input, "original"), modified: mapAt(input, "modified"), current: mapAt(input, "current") };
}

/** Where Kubernetes' own code crashes or answers at random there is nothing to compare with. */
function encodePatchResult(key: string, answer: PatchResult): ValueMap {
  if ("value" in answer) return out({ [key]: answer.value });
  return answer.problem.isUnpredictable ? out({ undecided: answer.problem.message }) : failed;
}

/** The case's inline schema with patch strategies, or that of the built-in kind. */
function patchTypeOf(input: ValueMap, object: string): SchemaType {
  const inline = input.get("patchMeta");
  if (inline !== undefined)
    return { schema: schemaFromDefinitions(new Map([["root", inline]]), false).schema, type: { named: "root" } };
  return (
    findBundledKind(stringAt(input, object, "apiVersion") ?? "", stringAt(input, object, "kind") ?? "")?.type ??
    deducedType
  );
}

function upgrade(input: ValueMap): ValueMap {
  const names = at(input, "clientSideManagers");
  const { entries, problem } = upgradeManagedFields(valueAt(input, "object", "metadata", "managedFields"), {
    clientSideManagers: isList(names) ? names.map(String) : [],
    serverSideManager: stringAt(input, "serverSideManager") ?? "",
    subresource: stringAt(input, "subresource") ?? "",
  });
  if (problem !== undefined) return failed;
  return out({ managedFields: entries ?? null });
}

function jsonPatch(input: ValueMap): ValueMap {
  const patched = applyJsonPatch(at(input, "current"), at(input, "patch"));
  if ("value" in patched) return out({ object: patched.value });
  const { code, message } = patched.refusal;
  return out({ code, message });
}

function yamlToJson(input: ValueMap): ValueMap {
  const { documents, error } = readDocumentsAsKubectl(stringAt(input, "text") ?? "");
  return error !== undefined ? failed : out({ documents });
}

function convertSchema(input: ValueMap): ValueMap {
  const { schema, problems } = schemaFromDefinitions(at(input, "schemas"), input.get("preserveUnknown") === true);
  return problems.length > 0 ? failed : out({ schema: schemaToSmd(schema) });
}

const failed: ValueMap = out({ error: true });

function out(entries: Readonly<Record<string, Value>>): ValueMap {
  return new Map(Object.entries(entries));
}

function setAnswer(set: FieldSet): ValueMap {
  return out({ set: printFieldsV1(set) });
}

function isValid(value: Value, type: SchemaType): boolean {
  return validate(value, type, { allowDuplicates: true }).length === 0;
}

function at(input: ValueMap, key: string): Value {
  return input.get(key) ?? null;
}

function mapAt(input: ValueMap, key: string): ValueMap {
  const value = input.get(key);
  return isMap(value) ? value : new Map();
}

function setAt(input: ValueMap, key: string): FieldSet {
  return parseFieldsV1(stringAt(input, key) ?? "").set;
}

function typeOf(input: ValueMap): SchemaType {
  const schema = at(input, "schema");
  if (schema === "deduced") return deducedType;
  return { schema: schemaFromSmd(schema), type: { named: stringAt(input, "type") ?? "" } };
}
