/**
 * Parses JSON into the same syntax tree as YAML, for texts that kubectl reads as JSON. Unlike YAML, JSON allows `\/`,
 * surrogate escapes and tabs, and does not read `1e400` as a string.
 * Invariant: accepts exactly JSON's grammar; nesting is bounded; throws nothing but YamlError.
 * Counterpart in Go: encoding/json's Decoder.
 */
import { maxNestingDepth } from "../fieldpath/value.ts";
import { type CollectionEntry, type ScalarNode, type ScalarStyle, YamlError, type YamlNode } from "./node.ts";

/**
 * Whether kubectl would try to parse the text as JSON first: its first non-blank character is `{` and lies within the
 * first 4096 characters.
 */
export function looksLikeJson(text: string): boolean {
  const start = text.search(/\S|\ufeff/);
  return start >= 0 && start < 4096 && text.charCodeAt(start) === 0x7b;
}

/**
 * Parses the JSON value at `startOffset` and returns it with its end offset. `root` is undefined if only whitespace
 * remains.
 */
export function parseJsonTree(
  text: string,
  startOffset: number,
): { readonly root: YamlNode | undefined; readonly end: number } {
  const reader = new JsonTreeReader(text, startOffset);
  if (reader.isAtEnd()) return { root: undefined, end: text.length };
  const root = reader.readValue(0);
  return { root, end: root.end };
}

const whitespacePattern = /[ \t\r\n]*/y;
const numberPattern = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?/y;
const literalPattern = /true|false|null/y;

class JsonTreeReader {
  private readonly text: string;
  private pos: number;

  constructor(text: string, startOffset: number) {
    this.text = text;
    this.pos = startOffset;
    this.consumeMatch(whitespacePattern);
  }

  isAtEnd(): boolean {
    return this.pos === this.text.length;
  }

  readValue(depth: number): YamlNode {
    if (depth > maxNestingDepth)
      throw new YamlError("too-deep", `nested deeper than ${maxNestingDepth} levels`, this.pos, this.pos + 1);
    switch (this.text.charAt(this.pos)) {
      case "{":
        return this.readCollection("map", "}", depth);
      case "[":
        return this.readCollection("list", "]", depth);
      case '"':
        return this.readString();
    }
    const start = this.pos;
    const numberText = this.consumeMatch(numberPattern);
    if (numberText !== "") return this.createScalarNode(start, numberText, "json");
    const literalText = this.consumeMatch(literalPattern);
    if (literalText !== "") return this.createScalarNode(start, literalText, "plain");
    throw this.createSyntaxError();
  }

  private readCollection(kind: "map" | "list", closingBracket: string, depth: number): YamlNode {
    const start = this.pos++;
    const entries: CollectionEntry[] = [];
    this.consumeMatch(whitespacePattern);
    if (!this.consumeCharacter(closingBracket)) {
      for (;;) {
        const entry = this.readEntry(kind, depth);
        entries.push(entry);
        this.consumeMatch(whitespacePattern);
        const entryEnd = this.pos;
        if (this.consumeCharacter(closingBracket)) break;
        if (!this.consumeCharacter(",")) throw this.createSyntaxError();
        entry.commaOffset = entryEnd;
        this.consumeMatch(whitespacePattern);
      }
    }
    return { kind, start, end: this.pos, anchor: undefined, tag: undefined, uses: [], flow: true, entries };
  }

  private readEntry(kind: "map" | "list", depth: number): CollectionEntry {
    const start = this.pos;
    if (kind === "list") return { start, key: undefined, value: this.readValue(depth + 1), commaOffset: undefined };
    const key = this.readString();
    this.consumeMatch(whitespacePattern);
    if (!this.consumeCharacter(":")) throw this.createSyntaxError();
    this.consumeMatch(whitespacePattern);
    return { start, key, value: this.readValue(depth + 1), commaOffset: undefined };
  }

  private readString(): ScalarNode {
    const start = this.pos;
    if (!this.consumeCharacter('"')) throw this.createSyntaxError();
    let hasEscapes = false;
    for (let code = this.text.charCodeAt(this.pos); code !== 0x22; code = this.text.charCodeAt(this.pos)) {
      if (!(code >= 0x20)) throw this.createSyntaxError();
      if (code === 0x5c) hasEscapes = true;
      this.pos += code === 0x5c ? 2 : 1;
    }
    this.pos++;
    const text = hasEscapes ? this.unescapeString(start) : this.text.slice(start + 1, this.pos - 1);
    return this.createScalarNode(start, text.replace(loneSurrogates, "\ufffd"), "double");
  }

  private unescapeString(start: number): string {
    try {
      return JSON.parse(this.text.slice(start, this.pos));
    } catch {
      throw new YamlError("syntax", "this string has an invalid escape sequence", start, this.pos);
    }
  }

  private createScalarNode(start: number, text: string, style: ScalarStyle): ScalarNode {
    return { kind: "scalar", start, end: this.pos, anchor: undefined, tag: undefined, uses: [], style, text };
  }

  private consumeMatch(pattern: RegExp): string {
    const start = this.pos;
    pattern.lastIndex = start;
    if (pattern.test(this.text)) this.pos = pattern.lastIndex;
    return this.text.slice(start, this.pos);
  }

  private consumeCharacter(character: string): boolean {
    if (this.text.charAt(this.pos) !== character) return false;
    this.pos++;
    return true;
  }

  private createSyntaxError(): YamlError {
    return new YamlError("syntax", "this is not valid JSON", this.pos, this.pos + 1);
  }
}

const loneSurrogates = /\p{Cs}/gu;
