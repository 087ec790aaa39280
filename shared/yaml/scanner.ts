/**
 * Tokenizes YAML lazily: like go-yaml, it reads no further than the parser requests. Indentation and simple keys (keys
 * without `?`) become tokens here, so that the grammar needs no look-ahead.
 * Invariant: tokens come in text order; every `blockMapStart` and `blockListStart` has its `blockEnd`.
 * Counterpart in Go: go-yaml v2 scannerc.go (YAML 1.1; where it differs from the specification, go-yaml is followed).
 */
import {
  Cursor,
  dashCode,
  findLineEnd,
  hashSignCode,
  isLineBreak,
  isSpaceOrTab,
  isWhitespaceOrEnd,
  isWordCharacter,
  spaceCode,
  tabCode,
} from "./cursor.ts";
import { type ScalarStyle, YamlError } from "./node.ts";
import { scanBlockScalar, scanPlainScalar, scanQuotedScalar } from "./scalars.ts";

export type TokenKind =
  | "end"
  | "documentStart"
  | "documentEnd"
  | "blockListStart"
  | "blockMapStart"
  | "blockEnd"
  | "flowListStart"
  | "flowListEnd"
  | "flowMapStart"
  | "flowMapEnd"
  | "comma"
  | "dash"
  | "key"
  | "value"
  | "alias"
  | "anchor"
  | "tag"
  | "scalar";

export interface Token {
  readonly kind: TokenKind;
  readonly start: number;
  readonly end: number;
  /** A scalar's content, an anchor's or alias's name, or an expanded tag; "" for other tokens. */
  readonly text: string;
  readonly style: ScalarStyle;
}

const consumedToken: Token = { kind: "end", start: 0, end: 0, text: "", style: "plain" };

export class Scanner {
  /** Whether the scanner has seen a template expression (`{{`). */
  sawTemplateExpression = false;
  private readonly cursor: Cursor;
  private readonly tokens: Token[] = [];
  /** Index of the next token to hand out. */
  private nextTokenIndex = 0;
  private peekedToken: Token | undefined;
  /** The column of the innermost open block collection; −1 if none is open. */
  private indent = -1;
  private readonly outerIndents: number[] = [];
  private readonly simpleKeys: SimpleKeyStack;
  /** Whether a simple key (one without `?`) may start at the cursor. */
  private isSimpleKeyAllowed = true;
  private isAtEndOfText = false;

  constructor(text: string, startOffset: number) {
    this.cursor = new Cursor(text, startOffset);
    this.simpleKeys = new SimpleKeyStack(text);
  }

  peek(): Token {
    if (this.peekedToken !== undefined) return this.peekedToken;
    while (this.needsMoreTokens()) this.fetchNextToken();
    this.peekedToken = this.tokens[this.nextTokenIndex] as Token;
    return this.peekedToken;
  }

  next(): Token {
    const token = this.peek();
    if (token.kind === "end") return token;
    // Release the previous token, so that a long document's tokens are garbage-collected early. The current one may
    // still be needed for an error message.
    if (this.nextTokenIndex > 0) this.tokens[this.nextTokenIndex - 1] = consumedToken;
    this.nextTokenIndex++;
    this.peekedToken = undefined;
    return token;
  }

  /**
   * Whether to scan further before returning a token: the queue is empty, or a `key` token may still be inserted before
   * the next one.
   */
  private needsMoreTokens(): boolean {
    if (this.nextTokenIndex === this.tokens.length) return !this.isAtEndOfText;
    const key = this.simpleKeys.findByTokenIndex(this.nextTokenIndex);
    return key !== undefined && this.isPossibleKey(key);
  }

  /** Whether a candidate can still become a simple key. At the end of the text none can, because no `:` can follow. */
  private isPossibleKey(key: SimpleKey): boolean {
    return this.simpleKeys.isPossibleKey(key, this.cursor.pos, this.isAtEndOfText ? Number.NaN : this.cursor.lineStart);
  }

  private fetchNextToken(): void {
    const cursor = this.cursor;
    this.skipToToken();
    this.closeBlocksIndentedBeyond(cursor.column);
    const code = cursor.peek();
    if (code === 0) this.fetchStreamEnd();
    else if (cursor.isAtDocumentMarker()) this.fetchDocumentMarker(code === dashCode ? "documentStart" : "documentEnd");
    else if (!this.fetchIndicator(code)) this.fetchPlainScalar(code);
  }

  /** Consumes an indicator character, and returns whether there was one. */
  private fetchIndicator(code: number): boolean {
    const { inFlow } = this.simpleKeys;
    const isFollowedByBlank = isWhitespaceOrEnd(this.cursor.peek(1));
    switch (code) {
      case 0x5b: // [
        this.fetchFlowCollectionStart("flowListStart");
        return true;
      case 0x7b: // {
        if (this.cursor.peek(1) === code) this.sawTemplateExpression = true;
        this.fetchFlowCollectionStart("flowMapStart");
        return true;
      case 0x5d: // ]
        this.fetchFlowCollectionEnd("flowListEnd");
        return true;
      case 0x7d: // }
        this.fetchFlowCollectionEnd("flowMapEnd");
        return true;
      case 0x2c: // ,
        this.fetchComma();
        return true;
      case dashCode:
        if (isFollowedByBlank) this.fetchBlockListDash();
        return isFollowedByBlank;
      case 0x3f: // ?
        if (isFollowedByBlank || inFlow) this.fetchKey();
        return isFollowedByBlank || inFlow;
      case 0x3a: // :
        if (isFollowedByBlank || inFlow) this.fetchValue();
        return isFollowedByBlank || inFlow;
      case 0x2a: // *
        this.fetchAnchorOrAlias("alias");
        return true;
      case 0x26: // &
        this.fetchAnchorOrAlias("anchor");
        return true;
      case 0x21: // !
        this.fetchTag();
        return true;
      case 0x7c: // |
      case 0x3e: // >
        if (!inFlow) this.fetchBlockScalar(code === 0x7c ? "literal" : "folded");
        return !inFlow;
      case 0x27: // '
      case 0x22: // "
        this.fetchQuotedScalar(code === 0x27 ? "single" : "double");
        return true;
      default:
        return false;
    }
  }

  private canStartPlainScalar(code: number): boolean {
    if (code === dashCode) return !isSpaceOrTab(this.cursor.peek(1));
    if (code === 0x3f || code === 0x3a) return !this.simpleKeys.inFlow && !isWhitespaceOrEnd(this.cursor.peek(1));
    return code !== tabCode && !forbiddenPlainScalarStarts.has(code);
  }

  /** Skips blanks, comments and line breaks. A tab may not indent what could be a key. */
  private skipToToken(): void {
    const cursor = this.cursor;
    for (;;) {
      for (
        let code = cursor.peek();
        code === spaceCode || (code === tabCode && (this.simpleKeys.inFlow || !this.isSimpleKeyAllowed));
        code = cursor.peek()
      )
        cursor.pos++;
      if (cursor.peek() === hashSignCode) cursor.skipToLineBreak();
      if (!isLineBreak(cursor.peek())) return;
      cursor.consumeLineBreak();
      if (!this.simpleKeys.inFlow) this.isSimpleKeyAllowed = true;
    }
  }

  private consumeToken(kind: TokenKind, length: number): void {
    this.pushToken(kind, this.cursor.pos, this.cursor.pos + length);
    this.cursor.pos += length;
  }

  private pushToken(kind: TokenKind, start: number, end: number, text = "", style: ScalarStyle = "plain"): void {
    this.tokens.push({ kind, start, end, text, style });
  }

  /** Records the next token as a candidate for a simple key, if a key may start here. */
  private savePossibleKey(): void {
    if (!this.isSimpleKeyAllowed) return;
    const { pos: start, lineStart, column } = this.cursor;
    this.simpleKeys.saveCandidate({
      tokenIndex: this.tokens.length,
      start,
      lineStart,
      isRequired: !this.simpleKeys.inFlow && this.indent === column,
    });
  }

  private openBlockCollection(
    column: number,
    kind: "blockListStart" | "blockMapStart",
    insertIndex: number,
    start: number,
  ): void {
    if (this.simpleKeys.inFlow || this.indent >= column) return;
    this.outerIndents.push(this.indent);
    this.indent = column;
    this.insertEmptyToken(insertIndex, kind, start);
  }

  /**
   * Inserts a zero-width token. `index` is nearly always just before the last token, where shifting in a loop is much
   * faster than `splice`.
   */
  private insertEmptyToken(index: number, kind: TokenKind, start: number): void {
    const { tokens } = this;
    for (let position = tokens.length; position > index; position--) tokens[position] = tokens[position - 1] as Token;
    tokens[index] = { kind, start, end: start, text: "", style: "plain" };
  }

  private closeBlocksIndentedBeyond(column: number): void {
    if (this.simpleKeys.inFlow) return;
    while (this.indent > column) {
      this.pushToken("blockEnd", this.cursor.pos, this.cursor.pos);
      this.indent = this.outerIndents.pop() ?? -1;
    }
  }

  private fetchStreamEnd(): void {
    this.closeBlocksIndentedBeyond(-1);
    this.simpleKeys.discardCandidate();
    this.isSimpleKeyAllowed = false;
    this.isAtEndOfText = true;
    this.consumeToken("end", 0);
  }

  private fetchDocumentMarker(kind: "documentStart" | "documentEnd"): void {
    this.closeBlocksIndentedBeyond(-1);
    this.simpleKeys.discardCandidate();
    this.isSimpleKeyAllowed = false;
    this.consumeToken(kind, 3);
  }

  private fetchFlowCollectionStart(kind: "flowListStart" | "flowMapStart"): void {
    this.savePossibleKey();
    this.simpleKeys.enterFlowLevel();
    this.isSimpleKeyAllowed = true;
    this.consumeToken(kind, 1);
  }

  private fetchFlowCollectionEnd(kind: "flowListEnd" | "flowMapEnd"): void {
    this.simpleKeys.discardCandidate();
    this.simpleKeys.leaveFlowLevel();
    this.isSimpleKeyAllowed = false;
    this.consumeToken(kind, 1);
  }

  private fetchComma(): void {
    this.simpleKeys.discardCandidate();
    this.isSimpleKeyAllowed = true;
    this.consumeToken("comma", 1);
  }

  private fetchBlockListDash(): void {
    if (!this.simpleKeys.inFlow) {
      if (!this.isSimpleKeyAllowed)
        throw new YamlError("syntax", "a list item cannot start here", this.cursor.pos, this.cursor.pos + 1);
      this.openBlockCollection(this.cursor.column, "blockListStart", this.tokens.length, this.cursor.pos);
    }
    this.simpleKeys.discardCandidate();
    this.isSimpleKeyAllowed = true;
    this.consumeToken("dash", 1);
  }

  private fetchKey(): void {
    if (!this.simpleKeys.inFlow) {
      if (!this.isSimpleKeyAllowed)
        throw new YamlError("syntax", "a key cannot start here", this.cursor.pos, this.cursor.pos + 1);
      this.openBlockCollection(this.cursor.column, "blockMapStart", this.tokens.length, this.cursor.pos);
    }
    this.simpleKeys.discardCandidate();
    this.isSimpleKeyAllowed = !this.simpleKeys.inFlow;
    this.consumeToken("key", 1);
  }

  private fetchValue(): void {
    const key = this.simpleKeys.current;
    if (key !== undefined && this.isPossibleKey(key)) {
      this.insertEmptyToken(key.tokenIndex, "key", key.start);
      this.openBlockCollection(key.start - key.lineStart, "blockMapStart", key.tokenIndex, key.start);
      this.simpleKeys.clearCandidate();
      this.isSimpleKeyAllowed = false;
    } else {
      if (!this.simpleKeys.inFlow) {
        if (!this.isSimpleKeyAllowed) throw createMisplacedColonError(this.cursor, this.tokens.at(-1));
        this.openBlockCollection(this.cursor.column, "blockMapStart", this.tokens.length, this.cursor.pos);
      }
      this.isSimpleKeyAllowed = !this.simpleKeys.inFlow;
    }
    this.consumeToken("value", 1);
  }

  private fetchAnchorOrAlias(kind: "alias" | "anchor"): void {
    this.savePossibleKey();
    this.isSimpleKeyAllowed = false;
    const cursor = this.cursor;
    const start = cursor.pos++;
    while (isWordCharacter(cursor.peek())) cursor.pos++;
    if (
      cursor.pos === start + 1 ||
      !(isWhitespaceOrEnd(cursor.peek()) || "?:,]}%@`".includes(cursor.text.charAt(cursor.pos)))
    )
      throw new YamlError(
        "syntax",
        `the name of an ${kind} may contain only letters, digits, _ and -`,
        start,
        cursor.pos + 1,
      );
    this.pushToken(kind, start, cursor.pos, cursor.text.slice(start + 1, cursor.pos));
  }

  private fetchTag(): void {
    this.savePossibleKey();
    this.isSimpleKeyAllowed = false;
    const cursor = this.cursor;
    const start = cursor.pos;
    const text = scanTag(cursor);
    this.pushToken("tag", start, cursor.pos, text);
  }

  private fetchBlockScalar(style: "literal" | "folded"): void {
    this.simpleKeys.discardCandidate();
    this.isSimpleKeyAllowed = true;
    const start = this.cursor.pos;
    const { text, end } = scanBlockScalar(this.cursor, this.indent);
    this.pushToken("scalar", start, end, text, style);
  }

  private fetchQuotedScalar(style: "single" | "double"): void {
    this.savePossibleKey();
    this.isSimpleKeyAllowed = false;
    const start = this.cursor.pos;
    const { text, end } = scanQuotedScalar(this.cursor);
    this.pushToken("scalar", start, end, text, style);
  }

  private fetchPlainScalar(code: number): void {
    if (!this.canStartPlainScalar(code)) throw createBadCharacterError(this.cursor);
    this.savePossibleKey();
    this.isSimpleKeyAllowed = false;
    const start = this.cursor.pos;
    const { text, end, endsOnNewLine } = scanPlainScalar(this.cursor, this.indent + 1, this.simpleKeys.inFlow);
    if (endsOnNewLine) this.isSimpleKeyAllowed = true;
    if (text.includes("{{") && hasTemplateControlLine(this.cursor.text.slice(start, end)))
      this.sawTemplateExpression = true;
    this.pushToken("scalar", start, end, text);
  }
}

/**
 * The characters that can never start a plain scalar. `-`, `?` and `:` are not included because they can in some
 * positions.
 */
const forbiddenPlainScalarStarts: ReadonlySet<number> = new Set(
  [...",[]{}#&*!|>'\"%@`"].map((character) => character.charCodeAt(0)),
);

interface SimpleKey {
  /** Index of the token that would be the key. */
  readonly tokenIndex: number;
  readonly start: number;
  readonly lineStart: number;
  /** Whether the enclosing block requires a key here. */
  readonly isRequired: boolean;
}

const maxSimpleKeyLength = 1024;

/**
 * Tracks the candidates for simple keys (keys without `?`), one per flow nesting level. A candidate becomes a key if a
 * `:` follows on the same line.
 * Invariant: the first level is the block context and always exists.
 */
class SimpleKeyStack {
  private readonly text: string;
  private readonly keysByFlowLevel: (SimpleKey | undefined)[] = [undefined];
  private readonly keysByTokenIndex: Map<number, SimpleKey> = new Map();

  constructor(text: string) {
    this.text = text;
  }

  /** Whether the scanner is inside a flow collection (`[...]` or `{...}`). */
  get inFlow(): boolean {
    return this.keysByFlowLevel.length > 1;
  }

  get current(): SimpleKey | undefined {
    return this.keysByFlowLevel.at(-1);
  }

  findByTokenIndex(tokenIndex: number): SimpleKey | undefined {
    return this.keysByTokenIndex.get(tokenIndex);
  }

  enterFlowLevel(): void {
    this.keysByFlowLevel.push(undefined);
  }

  leaveFlowLevel(): void {
    if (this.inFlow) this.keysByFlowLevel.pop();
  }

  saveCandidate(key: SimpleKey): void {
    this.discardCandidate();
    this.keysByFlowLevel[this.keysByFlowLevel.length - 1] = key;
    this.keysByTokenIndex.set(key.tokenIndex, key);
  }

  /** Discards this level's candidate key, and fails if a key was required. */
  discardCandidate(): void {
    if (this.current?.isRequired === true) throw createMissingColonError(this.text, this.current.start);
    this.clearCandidate();
  }

  /** Clears this level's candidate once it has become a key. */
  clearCandidate(): void {
    if (this.current === undefined) return;
    this.keysByTokenIndex.delete(this.current.tokenIndex);
    this.keysByFlowLevel[this.keysByFlowLevel.length - 1] = undefined;
  }

  /** Whether a `:` at `pos` would still turn the candidate into a key. Throws if it would not and a key is required. */
  isPossibleKey(key: SimpleKey, pos: number, lineStart: number): boolean {
    if (key.lineStart === lineStart && pos - key.start <= maxSimpleKeyLength) return true;
    if (key.isRequired) throw createMissingColonError(this.text, key.start);
    return false;
  }
}

/** Scans a tag and expands it: `!!str` as `tag:yaml.org,2002:str`. */
function scanTag(cursor: Cursor): string {
  const start = cursor.pos;
  tagPattern.lastIndex = start;
  const [tagText = "!", verbatim, handle, suffix] = tagPattern.exec(cursor.text) ?? [];
  cursor.pos += tagText.length;
  if ((handle !== undefined && handle !== "!") || !isWhitespaceOrEnd(cursor.peek()))
    throw new YamlError("syntax", "invalid YAML tag", start, cursor.pos);
  return verbatim ?? (handle === undefined ? tagText : `tag:yaml.org,2002:${suffix}`);
}

const tagCharacter = "(?:[\\w;/?:@&=+$,.!~*'()\\[\\]-]|%[0-9A-Fa-f]{2})";

/**
 * Matches a YAML tag in any of its forms: `!<verbatim>`, `!handle!suffix`, `!suffix`, or `!` alone. Of the handles,
 * only `!!` is defined.
 */
const tagPattern: RegExp = new RegExp(
  `!(?:<(${tagCharacter}+)>|([\\w-]*!)(${tagCharacter}+)|(?![\\w-]*!)${tagCharacter}*)`,
  "y",
);

/**
 * Whether a plain scalar includes a line that only a template engine understands, such as
 * `{{- include "labels" . | nindent 4 }}`.
 */
function hasTemplateControlLine(scalar: string): boolean {
  return /^[ \t]*\{\{-?[ \t]*(?:if|else|end|range|with|define|block|include|template|toYaml|tpl)\b/m.test(scalar);
}

/** The error for a character that cannot start any YAML token. */
function createBadCharacterError({ text, pos, column }: Cursor): YamlError {
  const code = text.charCodeAt(pos);
  if (code === 0x25 && column === 0)
    return new YamlError("syntax", "kubectl does not support YAML directives", pos, pos + 1);
  const characterDescription = code === tabCode ? "a tab" : `\`${text.charAt(pos)}\``;
  return new YamlError("syntax", `a key or value cannot start with ${characterDescription} here`, pos, pos + 1);
}

/**
 * The error for a `:` after a multi-line scalar: either its first line lacks a colon, or its last line was meant as a
 * key.
 */
function createMisplacedColonError({ text, pos, lineStart }: Cursor, previousToken: Token | undefined): YamlError {
  if (previousToken === undefined || previousToken.kind !== "scalar" || previousToken.start >= lineStart)
    return new YamlError("syntax", "a value cannot start here", pos, pos + 1);
  const isFirstOnLine = text.slice(0, previousToken.start).search(/(?:^|[\r\n])[ \t]*$/) >= 0;
  if (isFirstOnLine) return createMissingColonError(text, previousToken.start);
  const start = lineStart + text.slice(lineStart, pos).search(/\S/);
  return new YamlError("syntax", "unexpected key: this indentation continues the value above", start, pos);
}

function createMissingColonError(text: string, start: number): YamlError {
  return new YamlError("syntax", "missing colon after the key", start, Math.max(findLineEnd(text, start), start + 1));
}
