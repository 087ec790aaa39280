/**
 * Parses tokens into a tree, following the YAML 1.1 grammar.
 * Invariant: only the first document of the text is read; nesting is bounded; throws nothing but YamlError.
 * Counterpart in Go: go-yaml v2 parserc.go and the node tree of decode.go.
 */
import { maxNestingDepth } from "../fieldpath/value.ts";
import { findForbiddenCharacter } from "./cursor.ts";
import {
  type AliasNode,
  type CollectionEntry,
  type CollectionNode,
  type ScalarStyle,
  YamlError,
  type YamlNode,
} from "./node.ts";
import { Scanner, type Token, type TokenKind } from "./scanner.ts";

export interface ParsedYaml {
  /** The document's root node; undefined if the text has only whitespace and comments, or could not be parsed. */
  readonly root: YamlNode | undefined;
  readonly error: YamlError | undefined;
  /**
   * The offset at which the document ends. Any text after a `...` marker or after the complete root node is not parsed.
   */
  readonly end: number;
  /** Whether a template expression (`{{`) occurred in the text parsed so far. */
  readonly sawTemplateExpression: boolean;
}

/** Parses the YAML document that starts at `startOffset` into a syntax tree. */
export function parseYaml(text: string, startOffset: number): ParsedYaml {
  const scanner = new Scanner(text, startOffset);
  try {
    const forbiddenOffset = findForbiddenCharacter(text, startOffset);
    if (forbiddenOffset >= 0)
      throw new YamlError("syntax", "control characters are not allowed in YAML", forbiddenOffset, forbiddenOffset + 1);
    const { root, end } = new Parser(scanner).parseDocument();
    return { root, error: undefined, end, sawTemplateExpression: scanner.sawTemplateExpression };
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    return { root: undefined, error, end: error.end, sawTemplateExpression: scanner.sawTemplateExpression };
  }
}

/** The anchor and tag that precede a YAML node. */
interface NodeAnchorAndTag {
  readonly start: number;
  readonly end: number;
  readonly anchor: string | undefined;
  readonly tag: string | undefined;
}

/**
 * The empty `uses` list that all nodes without an anchor share. Sharing is safe, because no alias can refer to such a
 * node.
 */
const noUses: AliasNode[] = [];

class Parser {
  private readonly scanner: Scanner;
  private readonly nodesByAnchor: Map<string, YamlNode> = new Map();
  /** The keys and list indexes that lead to the node being parsed, for error messages. */
  private readonly path: (string | number)[] = [];

  constructor(scanner: Scanner) {
    this.scanner = scanner;
  }

  parseDocument(): { readonly root: YamlNode | undefined; readonly end: number } {
    const firstToken = this.scanner.peek();
    if (firstToken.kind === "end") return { root: undefined, end: firstToken.end };
    if (firstToken.kind === "documentStart") {
      this.scanner.next();
      if (this.isNextTokenOneOf("end", "documentStart", "documentEnd")) return { root: undefined, end: firstToken.end };
    }
    const root = this.parseNode(true, false);
    return { root, end: this.isNextTokenOneOf("documentEnd") ? this.scanner.peek().start : root.end };
  }

  private isNextTokenOneOf(a: TokenKind, b?: TokenKind, c?: TokenKind, d?: TokenKind): boolean {
    const { kind } = this.scanner.peek();
    return kind === a || kind === b || kind === c || kind === d;
  }

  /**
   * Parses any node. `inBlock`: a block collection may start here. `allowsUnindentedList`: a list may start here with
   * its dashes in the same column as its parent key.
   */
  private parseNode(inBlock: boolean, allowsUnindentedList: boolean): YamlNode {
    const firstToken = this.scanner.peek();
    if (firstToken.kind === "alias") return this.parseAlias(this.scanner.next());
    // Most nodes are scalars without an anchor or a tag.
    if (firstToken.kind === "scalar") {
      const { start, end, style, text } = this.scanner.next();
      return { kind: "scalar", start, end, anchor: undefined, tag: undefined, uses: noUses, style, text };
    }
    const properties = this.parseAnchorAndTag(firstToken.start);
    const token = this.scanner.peek();
    if (allowsUnindentedList && token.kind === "dash") return this.parseBlockList(properties, false);
    switch (token.kind) {
      case "scalar":
        this.scanner.next();
        return this.createScalarNode(properties, token.end, token.text, token.style);
      case "flowListStart":
        return this.parseFlowList(properties);
      case "flowMapStart":
        return this.parseFlowMap(properties);
      case "blockListStart":
        if (inBlock) return this.parseBlockList(properties, true);
        break;
      case "blockMapStart":
        if (inBlock) return this.parseBlockMap(properties);
        break;
    }
    if (properties.anchor !== undefined || properties.tag !== undefined)
      return this.createScalarNode(properties, properties.end, "", "absent");
    throw createUnexpectedTokenError(token);
  }

  private parseAnchorAndTag(start: number): NodeAnchorAndTag {
    let anchor: string | undefined;
    let tag: string | undefined;
    let end = start;
    for (;;) {
      const { kind } = this.scanner.peek();
      if (!((kind === "anchor" && anchor === undefined) || (kind === "tag" && tag === undefined)))
        return { start, end, anchor, tag };
      const token = this.scanner.next();
      end = token.end;
      if (kind === "anchor") anchor = token.text;
      else tag = token.text;
    }
  }

  private parseAlias(token: Token): AliasNode {
    const { start, end, text: name } = token;
    const target = this.nodesByAnchor.get(name);
    if (target === undefined)
      throw createSyntaxError(token, "unknown anchor: define it before the alias, in the same document");
    const node: AliasNode = { kind: "alias", start, end, anchor: undefined, tag: undefined, uses: [], name, target };
    target.uses.push(node);
    return node;
  }

  /** Registers the node's anchor for later aliases. */
  private registerAnchor<N extends YamlNode>(node: N): N {
    if (node.anchor !== undefined) this.nodesByAnchor.set(node.anchor, node);
    return node;
  }

  private createScalarNode(
    { start, anchor, tag }: NodeAnchorAndTag,
    end: number,
    text: string,
    style: ScalarStyle,
  ): YamlNode {
    return this.registerAnchor({
      kind: "scalar",
      start,
      end,
      anchor,
      tag,
      uses: anchor === undefined ? noUses : [],
      style,
      text,
    });
  }

  private createOmittedValueNode(offset: number): YamlNode {
    return {
      kind: "scalar",
      start: offset,
      end: offset,
      anchor: undefined,
      tag: undefined,
      uses: [],
      style: "absent",
      text: "",
    };
  }

  private createCollectionNode(
    kind: CollectionNode["kind"],
    { start, anchor, tag }: NodeAnchorAndTag,
    flow: boolean,
  ): UnfinishedCollectionNode {
    return this.registerAnchor({
      kind,
      start,
      end: start,
      anchor,
      tag,
      uses: anchor === undefined ? noUses : [],
      flow,
      entries: [] as CollectionEntry[],
    });
  }

  /** Parses a child of a collection. `step` is its key or index, and the other parameters are those of `parseNode`. */
  private parseChild(step: string | number, inBlock: boolean, allowsUnindentedList: boolean): YamlNode {
    this.enterChild(step);
    const child = this.parseNode(inBlock, allowsUnindentedList);
    this.path.pop();
    return child;
  }

  /** Extends the path and enforces the nesting limit. */
  private enterChild(step: string | number): void {
    this.path.push(step);
    if (this.path.length > maxNestingDepth) {
      const token = this.scanner.peek();
      throw new YamlError(
        "too-deep",
        `nested deeper than ${maxNestingDepth} levels at ${formatShortenedPath(this.path)}`,
        token.start,
        token.end,
      );
    }
  }

  private parseKey(inBlock: boolean): YamlNode {
    return this.parseChild("?", inBlock, inBlock);
  }

  private parseBlockList(properties: NodeAnchorAndTag, isIndented: boolean): YamlNode {
    const list = this.createCollectionNode("list", properties, false);
    if (isIndented) this.scanner.next();
    while (this.isNextTokenOneOf("dash")) {
      const dash = this.scanner.next();
      const isValueAbsent = isIndented
        ? this.isNextTokenOneOf("dash", "blockEnd")
        : this.isNextTokenOneOf("dash", "key", "value", "blockEnd");
      const value = isValueAbsent
        ? this.createOmittedValueNode(dash.end)
        : this.parseChild(list.entries.length, true, false);
      list.entries.push({ start: dash.start, key: undefined, value, commaOffset: undefined });
      list.end = value.end;
    }
    if (!isIndented) return list;
    const endToken = this.scanner.next();
    if (endToken.kind !== "blockEnd") throw createUnexpectedTokenError(endToken, "a dash or the end of the list");
    return list;
  }

  private parseBlockMap(properties: NodeAnchorAndTag): YamlNode {
    const map = this.createCollectionNode("map", properties, false);
    this.scanner.next();
    for (;;) {
      const keyToken = this.scanner.next();
      // Copy the finished array to free its spare capacity. An array that grew by `push` has room for 17 entries, and
      // most maps have two or three.
      if (keyToken.kind === "blockEnd") {
        map.entries = map.entries.slice();
        return map;
      }
      if (keyToken.kind !== "key") throw createUnexpectedTokenError(keyToken, "a key");
      const key = this.isNextTokenOneOf("key", "value", "blockEnd")
        ? this.createOmittedValueNode(keyToken.end)
        : this.parseKey(true);
      const colon = this.isNextTokenOneOf("value") ? this.scanner.next() : undefined;
      const isValueAbsent = colon === undefined || this.isNextTokenOneOf("key", "value", "blockEnd");
      const value = isValueAbsent
        ? this.createOmittedValueNode((colon ?? key).end)
        : this.parseChild(describeKey(key), true, true);
      map.entries.push({ start: keyToken.start, key, value, commaOffset: undefined });
      map.end = value.end;
    }
  }

  private parseFlowList(properties: NodeAnchorAndTag): YamlNode {
    const list = this.createCollectionNode("list", properties, true);
    this.parseEntriesUntil("flowListEnd", list, () => {
      const firstToken = this.scanner.peek();
      this.enterChild(list.entries.length);
      const value = firstToken.kind === "key" ? this.parseSinglePairMap() : this.parseNode(false, false);
      this.path.pop();
      return { start: value.start, key: undefined, value, commaOffset: undefined };
    });
    return list;
  }

  /** Parses the `key: value` in `[key: value]`, which is a single-entry map without braces. */
  private parseSinglePairMap(): YamlNode {
    const { start } = this.scanner.peek();
    const map = this.createCollectionNode("map", { start, end: start, anchor: undefined, tag: undefined }, true);
    const entry = this.parseFlowEntry("flowListEnd");
    map.entries.push(entry);
    map.end = entry.value.end;
    return map;
  }

  private parseFlowMap(properties: NodeAnchorAndTag): YamlNode {
    const map = this.createCollectionNode("map", properties, true);
    this.parseEntriesUntil("flowMapEnd", map, () => {
      if (this.isNextTokenOneOf("key")) return this.parseFlowEntry("flowMapEnd");
      const key = this.parseKey(false);
      return { start: key.start, key, value: this.createOmittedValueNode(key.end), commaOffset: undefined };
    });
    return map;
  }

  private parseFlowEntry(closingKind: TokenKind): CollectionEntry {
    const keyToken = this.scanner.next();
    const key = this.isNextTokenOneOf("value", "comma", closingKind)
      ? this.createOmittedValueNode(keyToken.end)
      : this.parseKey(false);
    if (!this.isNextTokenOneOf("value"))
      return { start: keyToken.start, key, value: this.createOmittedValueNode(key.end), commaOffset: undefined };
    const colon = this.scanner.next();
    const value = this.isNextTokenOneOf("comma", closingKind)
      ? this.createOmittedValueNode(colon.end)
      : this.parseChild(describeKey(key), false, false);
    return { start: keyToken.start, key, value, commaOffset: undefined };
  }

  private parseEntriesUntil(
    closingKind: TokenKind,
    flowCollection: UnfinishedCollectionNode,
    parseEntry: () => CollectionEntry,
  ): void {
    const openingToken = this.scanner.next();
    while (!this.isNextTokenOneOf(closingKind)) {
      const previousEntry = flowCollection.entries.at(-1);
      if (previousEntry !== undefined) {
        const token = this.scanner.next();
        const bracket = describeBracket(openingToken);
        if (token.kind === "end") throw createSyntaxError(openingToken, `this ${bracket} is never closed`);
        if (token.kind !== "comma") throw createUnexpectedTokenError(token, `a comma or the end of the ${bracket}`);
        previousEntry.commaOffset = token.start;
        if (this.isNextTokenOneOf(closingKind)) break;
      }
      if (this.isNextTokenOneOf("end"))
        throw createSyntaxError(openingToken, `this ${describeBracket(openingToken)} is never closed`);
      flowCollection.entries.push(parseEntry());
    }
    flowCollection.end = this.scanner.next().end;
  }
}

function describeBracket(openingToken: Token): string {
  return openingToken.kind === "flowListStart" ? "bracket" : "brace";
}

/** A collection node that is still being parsed, so its `end` and `entries` are mutable. */
type UnfinishedCollectionNode = CollectionNode & { end: number; entries: CollectionEntry[] };

function describeKey(key: YamlNode): string {
  return key.kind === "scalar" ? key.text : "?";
}

function formatShortenedPath(path: readonly (string | number)[]): string {
  const print = (step: string | number): string => (typeof step === "number" ? `[${step}]` : `.${step}`);
  return `${path.slice(0, 5).map(print).join("")}…${path.slice(-2).map(print).join("")}`;
}

function createSyntaxError(token: Token, message: string): YamlError {
  return new YamlError("syntax", message, token.start, token.end);
}

function createUnexpectedTokenError(token: Token, expectedText = "a value"): YamlError {
  return createSyntaxError(
    token,
    token.kind === "end" ? `the text ends where ${expectedText} is expected` : `${expectedText} is expected here`,
  );
}
