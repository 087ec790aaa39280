/** Masks Secret values in a write request that the user gives, and in the server's answer to a dry run. */
import type { DryRunOutcome } from "../apply/dryRunOutcome.ts";
import { splitJsonPointer } from "../fieldpath/jsonPointer.ts";
import { isList, isMap, stringAt, type Value, type ValueMap } from "../fieldpath/value.ts";
import { maskSecret } from "./maskSecret.ts";
import type { KeyedHashFunction } from "./tokens.ts";

/** Masks Secret values in a body. A patch may omit its kind; JSON patch operations are masked by their target path. */
export function maskRequestBody(body: Value, kind: string, digest: KeyedHashFunction): Value {
  if (isMap(body)) return maskPartialObject(body, kind, digest);
  if (!isList(body)) return body;
  return body.map((operation) => {
    const operationValue = isMap(operation) ? operation.get("value") : undefined;
    if (!isMap(operation) || operationValue === undefined) return operation;
    const pathSegments = splitJsonPointer(stringAt(operation, "path") ?? "");
    const partialObject = pathSegments.reduceRight<Value>(
      (childValue, name) => new Map([[name, childValue]]),
      operationValue,
    );
    if (!isMap(partialObject)) return operation;
    // Unwrap the masked value again. Take each map's only entry instead of looking up its key, since masking may have
    // renamed the key.
    const maskedValue = pathSegments.reduce<Value>(
      (parentValue, _) => (isMap(parentValue) ? ([...parentValue.values()][0] ?? null) : null),
      maskPartialObject(partialObject, kind, digest),
    );
    return new Map(operation).set("value", maskedValue);
  });
}

function maskPartialObject(partialObject: ValueMap, kind: string, digest: KeyedHashFunction): Value {
  const maskedObject = maskSecret(new Map([["kind", kind], ...partialObject]), digest, kind === "Secret");
  return partialObject.has("kind") || !isMap(maskedObject)
    ? maskedObject
    : new Map([...maskedObject].filter(([key]) => key !== "kind"));
}

/** Masks Secret values that the server echoes in its response. */
export function maskEchoedSecrets(outcome: DryRunOutcome, sentObject: Value, digest: KeyedHashFunction): DryRunOutcome {
  const hasSecrets = maskSecret(sentObject, digest) !== sentObject;
  if (outcome.kind === "accepted") {
    const warnings = (outcome.warnings ?? []).map((warning) =>
      hasSecrets ? "(hidden, since it may quote a Secret value)" : warning,
    );
    return { kind: "accepted", object: maskSecret(outcome.object, digest), warnings };
  }
  if (!hasSecrets || (outcome.code === 409 && outcome.origin === undefined)) return outcome;
  // A webhook writes the causes too.
  if (outcome.origin === "policy")
    return { ...outcome, message: "an admission policy denied it (its reason may quote a Secret value)", causes: [] };
  const fields = [...new Set(outcome.causes.map(({ field }) => field))].join(", ");
  return { ...outcome, message: `HTTP ${outcome.code}${fields === "" ? "" : `: ${fields}`}`, causes: [] };
}
