/** Parses a write request from the user and predicts its effect. Secret values are masked as in live objects. */
import { splitJsonPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import { isList, isMap, stringAt, type Value, type ValueMap } from "../../../shared/fieldpath/value.ts";
import { evaluateTrees, parseDocumentTrees } from "../../../shared/manifest/documents.ts";
import { maskSecret } from "../../../shared/masking/maskSecret.ts";
import { YamlError } from "../../../shared/yaml/node.ts";
import { explainWrite } from "../../checks/printers/public.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { LocatedObject } from "../openFiles/openFile.ts";
import type { ExplainedWrite, UserWriteRequest } from "../types/session.ts";
import type { QueryContext } from "./context.ts";
import { waitForSnapshot } from "./liveDocuments.ts";

/** Parses a request body or returns the error. Secret values are not yet masked in the result. */
export function parseRequestBody(text: string): { readonly body: Value } | { readonly problem: string } {
  const trees = evaluateTrees(parseDocumentTrees(text));
  if (trees instanceof YamlError) return { problem: trees.message };
  if (trees.length > 1) return { problem: "it holds several values" };
  return trees[0] === undefined ? { problem: "it is empty" } : { body: trees[0].value };
}

/**
 * Predicts the effect of a write request on an object, first waiting for its live object if that has not been read yet.
 */
export async function explainUserWriteRequest(
  context: QueryContext,
  object: LocatedObject,
  { text, ...write }: UserWriteRequest,
): Promise<ExplainedWrite> {
  const snapshot = await waitForSnapshot(context, object);
  if ("problem" in snapshot) return snapshot;
  const { value, kind } = snapshot.object;
  const parsedBody = text === undefined ? { body: value } : parseRequestBody(text);
  if ("problem" in parsedBody) return { problem: `The request body can't be read: ${parsedBody.problem}` };
  const body = text === undefined ? value : maskRequestBody(parsedBody.body, kind);
  return { snapshot, explanation: explainWrite(snapshot, { ...write, body }) };
}

/** Masks Secret values in a body. A patch may omit its kind; JSON patch operations are masked by their target path. */
function maskRequestBody(body: Value, kind: string): Value {
  if (isMap(body)) return maskPartialObject(body, kind);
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
    // Descend by position, since masking may have renamed the key.
    const maskedValue = pathSegments.reduce<Value>(
      (parentValue, _) => (isMap(parentValue) ? ([...parentValue.values()][0] ?? null) : null),
      maskPartialObject(partialObject, kind),
    );
    return new Map(operation).set("value", maskedValue);
  });
}

function maskPartialObject(partialObject: ValueMap, kind: string): Value {
  const maskedObject = maskSecret(new Map([["kind", kind], ...partialObject]), hashWithProcessKey, kind === "Secret");
  return partialObject.has("kind") || !isMap(maskedObject)
    ? maskedObject
    : new Map([...maskedObject].filter(([key]) => key !== "kind"));
}
