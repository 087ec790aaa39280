/** Parses a write request from the user and predicts its effect. Secret values are masked as in live objects. */
import { isList, isMap, stringAt, type Value, type ValueMap } from "../../shared/fieldpath/value.ts";
import { readTrees } from "../../shared/manifest/documents.ts";
import { maskSecret } from "../../shared/ownership/secrets.ts";
import { evaluate } from "../../shared/yaml/evaluate.ts";
import { YamlError } from "../../shared/yaml/node.ts";
import type { Analysis } from "../analysis/analysis.ts";
import type { SnapshotSources } from "../analysis/snapshots.ts";
import type { LocatedObject } from "../documents/openFile.ts";
import { explainWrite } from "../features/explainWrite.ts";
import { processDigest } from "../files/processDigest.ts";
import type { ExplainedWrite, GivenWrite } from "../model/session.ts";
import { waitForSnapshot } from "./liveDocuments.ts";

/** Parses a request body or returns the error. Secret values are not yet masked in the result. */
export function parseRequestBody(text: string): { readonly body: Value } | { readonly problem: string } {
  const { roots, error } = readTrees(text);
  if (error !== undefined) return { problem: error.message };
  const [root, ...more] = roots;
  if (root === undefined || more.length > 0) return { problem: root === undefined ? "it is empty" : "it holds several values" };
  try {
    return { body: evaluate(root).value };
  } catch (thrown) {
    if (thrown instanceof YamlError) return { problem: thrown.message };
    throw thrown;
  }
}

/** Waits for a live object that was not read yet. */
export async function explainGivenWrite(
  analysis: Analysis,
  sources: SnapshotSources,
  object: LocatedObject,
  { text, ...write }: GivenWrite,
): Promise<ExplainedWrite> {
  const snapshot = await waitForSnapshot(analysis, sources, object);
  if ("problem" in snapshot) return snapshot;
  const { value, kind } = snapshot.object;
  const read = text === undefined ? { body: value } : parseRequestBody(text);
  if ("problem" in read) return { problem: `The request body can't be read: ${read.problem}` };
  const body = text === undefined ? value : withoutSecrets(read.body, kind);
  return { snapshot, explanation: explainWrite(snapshot, { ...write, body }) };
}

/** Masks Secret values in a body. A patch may omit its kind; JSON patch operations are masked by their target path. */
function withoutSecrets(body: Value, kind: string): Value {
  if (isMap(body)) return maskPart(body, kind);
  if (!isList(body)) return body;
  return body.map((operation) => {
    const written = isMap(operation) ? operation.get("value") : undefined;
    if (!isMap(operation) || written === undefined) return operation;
    const names = (stringAt(operation, "path") ?? "")
      .split("/")
      .slice(1)
      .map((name) => name.replaceAll("~1", "/").replaceAll("~0", "~"));
    const nested = names.reduceRight<Value>((below, name) => new Map([[name, below]]), written);
    if (!isMap(nested)) return operation;
    // Descend by position, since masking may have renamed the key.
    const hidden = names.reduce<Value>((at, _) => (isMap(at) ? ([...at.values()][0] ?? null) : null), maskPart(nested, kind));
    return new Map(operation).set("value", hidden);
  });
}

function maskPart(part: ValueMap, kind: string): Value {
  const hidden = maskSecret(new Map([["kind", kind], ...part]), processDigest, kind === "Secret");
  return part.has("kind") || !isMap(hidden) ? hidden : new Map([...hidden].filter(([key]) => key !== "kind"));
}
