/**
 * Tokenizes YAML lazily: like go-yaml, it reads no further than the parser requests. Indentation and simple keys (keys without `?`) become
 * tokens here, so that the grammar needs no look-ahead.
 * Invariant: tokens come in text order; every `blockMapStart` and `blockListStart` has its `blockEnd`.
 * Counterpart in Go: go-yaml v2 scannerc.go (YAML 1.1; where it differs from the specification, go-yaml is followed).
 */
import { Cursor, dash, endOfLine, hash, isBlank, isBlankOrEnd, isBreak, isWord, space, tab } from "./cursor.ts";
import { type ScalarStyle, YamlError } from "./node.ts";
import { scanBlock, scanPlain, scanQuoted } from "./scalars.ts";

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
  /** A scalar's content, the name of an anchor or alias, a tag in full. */
  readonly text: string;
  readonly style: ScalarStyle;
}

export class Scanner {
  /** Whether the scanner has seen a template expression (`{{`). */
  sawTemplate = false;
  private readonly at: Cursor;
  private readonly tokens: Token[] = [];
  /** Index of the next token to hand out. */
  private head = 0;
  /** Column of the innermost block, −1 outside of all. */
  private indent = -1;
  private readonly indents: number[] = [];
  private readonly keys: SimpleKeys;
  /** A key without `?` may start here. */
  private keyAllowed = true;
  private finished = false;

  constructor(text: string, from: number) {
    this.at = new Cursor(text, from);
    this.keys = new SimpleKeys(text);
  }

  peek(): Token {
    while (this.undecided()) this.fetch();
    return this.tokens[this.head] as Token;
  }

  next(): Token {
    const token = this.peek();
    if (token.kind !== "end") this.head++;
    return token;
  }

  /** Whether the next token is missing, or may yet get a `key` token in front. */
  private undecided(): boolean {
    if (this.head === this.tokens.length) return !this.finished;
    const key = this.keys.forToken(this.head);
    return key !== undefined && this.isAlive(key);
  }

  /** At the end of the text no `:` can follow any more. */
  private isAlive(key: SimpleKey): boolean {
    return this.keys.isAlive(key, this.at.pos, this.finished ? Number.NaN : this.at.lineStart);
  }

  private fetch(): void {
    const at = this.at;
    this.skipToToken();
    this.closeBlocks(at.column);
    const code = at.peek();
    if (code === 0) this.fetchEnd();
    else if (at.atDocumentMarker()) this.fetchDocumentMarker(code === dash ? "documentStart" : "documentEnd");
    else if (!this.fetchIndicator(code)) this.fetchPlain(code);
  }

  /** Consumes an indicator character, and returns whether there was one. */
  private fetchIndicator(code: number): boolean {
    const { inFlow } = this.keys;
    const isAlone = isBlankOrEnd(this.at.peek(1));
    switch (code) {
      case 0x5b: // [
        this.fetchOpening("flowListStart");
        return true;
      case 0x7b: // {
        if (this.at.peek(1) === code) this.sawTemplate = true;
        this.fetchOpening("flowMapStart");
        return true;
      case 0x5d: // ]
        this.fetchClosing("flowListEnd");
        return true;
      case 0x7d: // }
        this.fetchClosing("flowMapEnd");
        return true;
      case 0x2c: // ,
        this.fetchComma();
        return true;
      case dash:
        if (isAlone) this.fetchDash();
        return isAlone;
      case 0x3f: // ?
        if (isAlone || inFlow) this.fetchKey();
        return isAlone || inFlow;
      case 0x3a: // :
        if (isAlone || inFlow) this.fetchValue();
        return isAlone || inFlow;
      case 0x2a: // *
        this.fetchName("alias");
        return true;
      case 0x26: // &
        this.fetchName("anchor");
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
        this.fetchQuoted(code === 0x27 ? "single" : "double");
        return true;
      default:
        return false;
    }
  }

  private startsPlain(code: number): boolean {
    if (code === dash) return !isBlank(this.at.peek(1));
    if (code === 0x3f || code === 0x3a) return !this.keys.inFlow && !isBlankOrEnd(this.at.peek(1));
    return code !== tab && !notPlain.has(code);
  }

  /** Skips blanks, comments and line breaks. A tab may not indent what could be a key. */
  private skipToToken(): void {
    const at = this.at;
    for (;;) {
      for (let code = at.peek(); code === space || (code === tab && (this.keys.inFlow || !this.keyAllowed)); code = at.peek()) at.pos++;
      if (at.peek() === hash) at.skipToBreak();
      if (!isBreak(at.peek())) return;
      at.takeBreak();
      if (!this.keys.inFlow) this.keyAllowed = true;
    }
  }

  private take(kind: TokenKind, length: number): void {
    this.push(kind, this.at.pos, this.at.pos + length);
    this.at.pos += length;
  }

  private push(kind: TokenKind, start: number, end: number, text = "", style: ScalarStyle = "plain"): void {
    this.tokens.push({ kind, start, end, text, style });
  }

  /** A key may start at the next token. */
  private saveKey(): void {
    if (!this.keyAllowed) return;
    const { pos: start, lineStart, column } = this.at;
    this.keys.save({ token: this.tokens.length, start, lineStart, required: !this.keys.inFlow && this.indent === column });
  }

  private openBlock(column: number, kind: "blockListStart" | "blockMapStart", before: number, start: number): void {
    if (this.keys.inFlow || this.indent >= column) return;
    this.indents.push(this.indent);
    this.indent = column;
    this.tokens.splice(before, 0, { kind, start, end: start, text: "", style: "plain" });
  }

  private closeBlocks(column: number): void {
    if (this.keys.inFlow) return;
    while (this.indent > column) {
      this.push("blockEnd", this.at.pos, this.at.pos);
      this.indent = this.indents.pop() ?? -1;
    }
  }

  private fetchEnd(): void {
    this.closeBlocks(-1);
    this.keys.drop();
    this.keyAllowed = false;
    this.finished = true;
    this.take("end", 0);
  }

  private fetchDocumentMarker(kind: "documentStart" | "documentEnd"): void {
    this.closeBlocks(-1);
    this.keys.drop();
    this.keyAllowed = false;
    this.take(kind, 3);
  }

  private fetchOpening(kind: "flowListStart" | "flowMapStart"): void {
    this.saveKey();
    this.keys.open();
    this.keyAllowed = true;
    this.take(kind, 1);
  }

  private fetchClosing(kind: "flowListEnd" | "flowMapEnd"): void {
    this.keys.drop();
    this.keys.close();
    this.keyAllowed = false;
    this.take(kind, 1);
  }

  private fetchComma(): void {
    this.keys.drop();
    this.keyAllowed = true;
    this.take("comma", 1);
  }

  private fetchDash(): void {
    if (!this.keys.inFlow) {
      if (!this.keyAllowed) throw new YamlError("syntax", "a list item cannot start here", this.at.pos, this.at.pos + 1);
      this.openBlock(this.at.column, "blockListStart", this.tokens.length, this.at.pos);
    }
    this.keys.drop();
    this.keyAllowed = true;
    this.take("dash", 1);
  }

  private fetchKey(): void {
    if (!this.keys.inFlow) {
      if (!this.keyAllowed) throw new YamlError("syntax", "a key cannot start here", this.at.pos, this.at.pos + 1);
      this.openBlock(this.at.column, "blockMapStart", this.tokens.length, this.at.pos);
    }
    this.keys.drop();
    this.keyAllowed = !this.keys.inFlow;
    this.take("key", 1);
  }

  private fetchValue(): void {
    const key = this.keys.current;
    if (key !== undefined && this.isAlive(key)) {
      this.tokens.splice(key.token, 0, { kind: "key", start: key.start, end: key.start, text: "", style: "plain" });
      this.openBlock(key.start - key.lineStart, "blockMapStart", key.token, key.start);
      this.keys.forget();
      this.keyAllowed = false;
    } else {
      if (!this.keys.inFlow) {
        if (!this.keyAllowed) throw misplacedColon(this.at, this.tokens.at(-1));
        this.openBlock(this.at.column, "blockMapStart", this.tokens.length, this.at.pos);
      }
      this.keyAllowed = !this.keys.inFlow;
    }
    this.take("value", 1);
  }

  private fetchName(kind: "alias" | "anchor"): void {
    this.saveKey();
    this.keyAllowed = false;
    const at = this.at;
    const start = at.pos++;
    while (isWord(at.peek())) at.pos++;
    if (at.pos === start + 1 || !(isBlankOrEnd(at.peek()) || "?:,]}%@`".includes(at.text.charAt(at.pos))))
      throw new YamlError("syntax", `the name of an ${kind} has letters, digits, _ and - only`, start, at.pos + 1);
    this.push(kind, start, at.pos, at.text.slice(start + 1, at.pos));
  }

  private fetchTag(): void {
    this.saveKey();
    this.keyAllowed = false;
    const at = this.at;
    const start = at.pos;
    const text = scanTag(at);
    this.push("tag", start, at.pos, text);
  }

  private fetchBlockScalar(style: "literal" | "folded"): void {
    this.keys.drop();
    this.keyAllowed = true;
    const start = this.at.pos;
    const { text, end } = scanBlock(this.at, this.indent);
    this.push("scalar", start, end, text, style);
  }

  private fetchQuoted(style: "single" | "double"): void {
    this.saveKey();
    this.keyAllowed = false;
    const start = this.at.pos;
    const { text, end } = scanQuoted(this.at);
    this.push("scalar", start, end, text, style);
  }

  private fetchPlain(code: number): void {
    if (!this.startsPlain(code)) throw misplacedCharacter(this.at);
    this.saveKey();
    this.keyAllowed = false;
    const start = this.at.pos;
    const { text, end, onNewLine } = scanPlain(this.at, this.indent + 1, this.keys.inFlow);
    if (onNewLine) this.keyAllowed = true;
    if (hasControlLine(this.at.text.slice(start, end))) this.sawTemplate = true;
    this.push("scalar", start, end, text);
  }
}

/** `-`, `?` and `:` may start a plain scalar in some places; these characters never do. */
const notPlain: ReadonlySet<number> = new Set([...",[]{}#&*!|>'\"%@`"].map((character) => character.charCodeAt(0)));

interface SimpleKey {
  /** Index of the token that would be the key. */
  readonly token: number;
  readonly start: number;
  readonly lineStart: number;
  /** Whether the enclosing block requires a key here. */
  readonly required: boolean;
}

const maxKeyLength = 1024;

/**
 * The places where a key without `?` may have started, one for each level of brackets: it is a key if a `:` follows on the same line.
 * Invariant: the first level is that of the blocks and is always there.
 */
class SimpleKeys {
  private readonly text: string;
  private readonly levels: (SimpleKey | undefined)[] = [undefined];
  private readonly byToken: Map<number, SimpleKey> = new Map();

  constructor(text: string) {
    this.text = text;
  }

  /** Whether the text is within brackets. */
  get inFlow(): boolean {
    return this.levels.length > 1;
  }

  get current(): SimpleKey | undefined {
    return this.levels.at(-1);
  }

  forToken(token: number): SimpleKey | undefined {
    return this.byToken.get(token);
  }

  open(): void {
    this.levels.push(undefined);
  }

  close(): void {
    if (this.inFlow) this.levels.pop();
  }

  save(key: SimpleKey): void {
    this.drop();
    this.levels[this.levels.length - 1] = key;
    this.byToken.set(key.token, key);
  }

  /** Discards this level's candidate key, and fails if a key was required. */
  drop(): void {
    if (this.current?.required === true) throw missingColon(this.text, this.current.start);
    this.forget();
  }

  /** Clears this level's candidate once it has become a key. */
  forget(): void {
    if (this.current === undefined) return;
    this.byToken.delete(this.current.token);
    this.levels[this.levels.length - 1] = undefined;
  }

  /** Whether a `:` at this place would still make it a key. */
  isAlive(key: SimpleKey, pos: number, lineStart: number): boolean {
    if (key.lineStart === lineStart && pos - key.start <= maxKeyLength) return true;
    if (key.required) throw missingColon(this.text, key.start);
    return false;
  }
}

/** Scans a tag and expands it: `!!str` as `tag:yaml.org,2002:str`. */
function scanTag(at: Cursor): string {
  const start = at.pos;
  tagPattern.lastIndex = start;
  const [written = "!", verbatim, handle, suffix] = tagPattern.exec(at.text) ?? [];
  at.pos += written.length;
  if ((handle !== undefined && handle !== "!") || !isBlankOrEnd(at.peek()))
    throw new YamlError("syntax", "this is no tag that kubectl knows", start, at.pos);
  return verbatim ?? (handle === undefined ? written : `tag:yaml.org,2002:${suffix}`);
}

const tagCharacter = "(?:[\\w;/?:@&=+$,.!~*'()\\[\\]-]|%[0-9A-Fa-f]{2})";

/** `!<verbatim>`, or `!handle!suffix` (only the handle `!` is defined), or `!suffix`, or `!` alone. */
const tagPattern: RegExp = new RegExp(`!(?:<(${tagCharacter}+)>|([\\w-]*!)(${tagCharacter}+)|(?![\\w-]*!)${tagCharacter}*)`, "y");

/** Whether a plain scalar includes a line that only a template engine understands, such as `{{- include "labels" . | nindent 4 }}`. */
function hasControlLine(scalar: string): boolean {
  return scalar.includes("{{") && /^[ \t]*\{\{-?[ \t]*(?:if|else|end|range|with|define|block|include|template|toYaml|tpl)\b/m.test(scalar);
}

/** The error for a character that cannot start any YAML token. */
function misplacedCharacter({ text, pos, column }: Cursor): YamlError {
  const code = text.charCodeAt(pos);
  if (code === 0x25 && column === 0) return new YamlError("syntax", "kubectl takes no directives", pos, pos + 1);
  const shown = code === tab ? "a tab" : `\`${text.charAt(pos)}\``;
  return new YamlError("syntax", `nothing can start with ${shown} here`, pos, pos + 1);
}

/** The error for a `:` after a multi-line scalar: either its first line lacks a colon, or its last line was meant as a key. */
function misplacedColon({ text, pos, lineStart }: Cursor, before: Token | undefined): YamlError {
  if (before === undefined || before.kind !== "scalar" || before.start >= lineStart)
    return new YamlError("syntax", "a value cannot start here", pos, pos + 1);
  const isAlone = text.slice(0, before.start).search(/(?:^|[\r\n])[ \t]*$/) >= 0;
  if (isAlone) return missingColon(text, before.start);
  const start = lineStart + text.slice(lineStart, pos).search(/\S/);
  return new YamlError("syntax", "no key can stand here: the line continues the value above it", start, pos);
}

function missingColon(text: string, start: number): YamlError {
  return new YamlError("syntax", "a key needs a colon behind it", start, Math.max(endOfLine(text, start), start + 1));
}
