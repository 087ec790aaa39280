/**
 * Describes a document that was printed from a known value, without parsing it again. A rendered CRD can have a
 * megabyte. Invariant: the result equals that of `parseDocument`. The syntax tree is built only when something must be
 * located in it.
 */
import { sortKeysRecursively } from "../fieldpath/json.ts";
import { isMap, type Value } from "../fieldpath/value.ts";
import { evaluateYaml } from "../yaml/evaluate.ts";
import type { MapNode } from "../yaml/node.ts";
import { parseJsonTree } from "../yaml/parseJson.ts";
import { isLocalToolConfig } from "./couldBeManifest.ts";
import { findMetadataTypeError } from "./kubectlValues.ts";
import type { ManifestDocument } from "./model.ts";
import { maxDocumentLength, parseDirectiveComments, parseDocument, readObjectIdentity } from "./parseDocument.ts";

/**
 * Builds the document for a text that was printed from `value`. The last line of `text` must be `printJson(value)`, and
 * only a `---` line and comments may precede it.
 */
export function readPrintedDocument(text: string, value: Value): ManifestDocument {
  const identity = readObjectIdentity(value);
  if (identity === undefined || text.length > maxDocumentLength || !isOrdinaryObject(value, identity))
    return parseDocument(text);
  const range = { start: text.lastIndexOf("\n", text.length - 2) + 1, end: text.length - 1 };
  // Hold the syntax tree weakly: it takes twenty times the memory of the text, and is rarely needed twice.
  let lastRoot: WeakRef<MapNode> | undefined;
  const source = {
    text,
    printedRange: range,
    get root(): MapNode {
      const root = lastRoot?.deref() ?? parseRoot(text, range.start);
      lastRoot = new WeakRef(root);
      return root;
    },
  };
  const object = {
    ...identity,
    value: sortKeysRecursively(value),
    range,
    source,
    directives: parseDirectiveComments(text),
  };
  return { text, kind: "objects", problems: [], objects: [object] };
}

/**
 * Whether the value is a single Kubernetes object that has none of the defects that `parseDocument` reports. It also
 * must not have a second `kind` key in another letter case, such as `Kind`.
 */
function isOrdinaryObject(
  value: Value,
  { apiVersion, kind }: { readonly apiVersion: string; readonly kind: string },
): boolean {
  return (
    isMap(value) &&
    apiVersion !== "" &&
    kind !== "" &&
    ![...value.keys()].some(
      (key) => key === "items" || key === "sops" || (key !== "kind" && key.toLowerCase() === "kind"),
    ) &&
    !isLocalToolConfig(apiVersion, kind) &&
    findMetadataTypeError(value) === undefined
  );
}

function parseRoot(text: string, start: number): MapNode {
  const { root } = parseJsonTree(text, start);
  if (root?.kind !== "map") throw new Error("a printed object is no JSON object");
  // Evaluation stores each node's value in the tree.
  evaluateYaml(root);
  return root;
}
