/**
 * The syntax tree of a YAML or JSON text, with the range of every node.
 * Invariant: offsets are UTF-16 units in the text that was parsed; a node's range lies within its parent's; every alias
 * has a target. Counterpart in Go: go-yaml v2 `node` (decode.go), which keeps no ends.
 */
import type { Value } from "../fieldpath/value.ts";

export type YamlNode = ScalarNode | MapNode | ListNode | AliasNode;

interface YamlNodeBase {
  /** Where the node's anchor, tag or content starts, whichever comes first. */
  readonly start: number;
  /** The offset at which the node's content ends, excluding any trailing comment and line break. */
  readonly end: number;
  readonly anchor: string | undefined;
  /** The node's tag in expanded form: `!!str` becomes `tag:yaml.org,2002:str`. */
  readonly tag: string | undefined;
  /** The aliases that refer to this node. */
  readonly uses: AliasNode[];
}

/** How a scalar is written. `json`: a number in a JSON text. `absent`: an omitted value, as after `key:`. */
export type ScalarStyle = "plain" | "single" | "double" | "literal" | "folded" | "json" | "absent";

export interface ScalarNode extends YamlNodeBase {
  readonly kind: "scalar";
  readonly style: ScalarStyle;
  /** The scalar's content, without quotes and with escapes and line folding resolved. */
  readonly text: string;
}

export interface AliasNode extends YamlNodeBase {
  readonly kind: "alias";
  readonly name: string;
  readonly target: YamlNode;
}

interface CollectionBase extends YamlNodeBase {
  /** Whether the collection is written in flow style, with brackets or braces. */
  readonly flow: boolean;
  readonly entries: CollectionEntry[];
}

/** A YAML mapping. `value` is set when the node is evaluated. */
export interface MapNode extends CollectionBase {
  readonly kind: "map";
  value?: Map<string, Value>;
}

export interface ListNode extends CollectionBase {
  readonly kind: "list";
  value?: Value[];
}

export type CollectionNode = MapNode | ListNode;

/** A key with its value, or a list item. */
export interface CollectionEntry {
  /** The offset of the entry's `?` or dash if it has one, or else of its key or item. */
  readonly start: number;
  readonly key: YamlNode | undefined;
  readonly value: YamlNode;
  /** The offset of the comma after the entry, in a flow collection. */
  commaOffset: number | undefined;
  /**
   * The key converted to a JSON string, set when the map is evaluated. Undefined for list items and for the merge key
   * `<<`.
   */
  name?: string;
  /**
   * Whether the key is the YAML merge key `<<`, which copies its value's entries into the map. Set when the map is
   * evaluated.
   */
  merge?: boolean;
}

/** The node that an alias refers to, else the node itself. */
export function resolveAlias(node: YamlNode): ScalarNode | CollectionNode {
  let currentNode = node;
  while (currentNode.kind === "alias") currentNode = currentNode.target;
  return currentNode;
}

export function isBlockScalar(node: YamlNode): boolean {
  return node.kind === "scalar" && (node.style === "literal" || node.style === "folded");
}

/** The last scalar, alias or empty collection of a node's text. */
export function findLastLeaf(node: YamlNode): YamlNode {
  const lastEntry = "entries" in node ? node.entries.at(-1) : undefined;
  return lastEntry === undefined ? node : findLastLeaf(lastEntry.value);
}

/** A parse error at a text range. Callers of the parser must catch it. */
export class YamlError extends Error {
  readonly code: "syntax" | "bad-value" | "too-deep" | "excessive-aliasing";
  readonly start: number;
  readonly end: number;

  constructor(code: YamlError["code"], message: string, start: number, end: number) {
    super(message);
    this.code = code;
    this.start = start;
    this.end = end;
  }
}
