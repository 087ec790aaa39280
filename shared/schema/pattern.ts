/**
 * Matches a schema's `pattern` in time proportional to pattern size times text length. CRDs are untrusted, and JavaScript's regular
 * expressions can backtrack exponentially.
 * Invariant: unsupported syntax and expensive matches give no result.
 * Counterpart in Go: package regexp, which has the same syntax and time guarantee.
 */

/** Returns undefined if the pattern is unsupported or too expensive. */
export function matches(pattern: string, text: string): boolean | undefined {
  const program = programs.get(pattern) ?? compile(pattern);
  if (programs.size >= maxPrograms) programs.clear();
  programs.set(pattern, program);
  return program === "unknown" || program.length * text.length > maxWork ? undefined : search(program, text);
}

const maxPrograms = 500;
const maxLength = 2_000;
const maxSteps = 5_000;
const maxDepth = 50;
const maxWork = 2_000_000;
const programs = new Map<string, Program | "unknown">();

/** An NFA instruction: a character test, a fork or an anchor. `next` is the index of its successor. */
type Step =
  | { readonly kind: "character"; readonly takes: RegExp; readonly next: number }
  | { readonly kind: "fork"; readonly next: readonly number[] }
  | { readonly kind: "start" | "end"; readonly next: number }
  | { readonly kind: "match" };
type Program = readonly Step[];

type Part =
  | { readonly kind: "character"; readonly takes: RegExp }
  | { readonly kind: "start" | "end" }
  | { readonly kind: "all" | "any"; readonly parts: readonly Part[] }
  | { readonly kind: "repeat"; readonly part: Part; readonly min: number; readonly max: number };

class NotUnderstood extends Error {}

function compile(pattern: string): Program | "unknown" {
  try {
    if (pattern.length > maxLength) throw new NotUnderstood();
    const steps: Step[] = [{ kind: "match" }];
    const first = append(steps, new Reader(pattern).whole(), 0);
    return [...steps, { kind: "fork", next: [first] }];
  } catch (error) {
    // A class of characters that JavaScript doesn't know is a SyntaxError.
    if (error instanceof NotUnderstood || error instanceof SyntaxError) return "unknown";
    throw error;
  }
}

/** Compiles a pattern node that continues at `next`, and returns the index of its first instruction. */
function append(steps: Step[], part: Part, next: number): number {
  if (steps.length > maxSteps) throw new NotUnderstood();
  switch (part.kind) {
    case "character":
      return steps.push({ ...part, next }) - 1;
    case "start":
    case "end":
      return steps.push({ kind: part.kind, next }) - 1;
    case "all":
      return part.parts.reduceRight((after, one) => append(steps, one, after), next);
    case "any":
      return steps.push({ kind: "fork", next: part.parts.map((one) => append(steps, one, next)) }) - 1;
    case "repeat": {
      let at = next;
      if (part.max === Number.POSITIVE_INFINITY) {
        const again: number[] = [next];
        at = steps.push({ kind: "fork", next: again }) - 1;
        again.push(append(steps, part.part, at));
      } else {
        for (let more = part.min; more < part.max; more++) {
          at = steps.push({ kind: "fork", next: [next, append(steps, part.part, at)] }) - 1;
        }
      }
      for (let i = 0; i < part.min; i++) at = append(steps, part.part, at);
      return at;
    }
  }
}

/** Simulates the NFA on all states at once. A match may start anywhere. */
function search(program: Program, text: string): boolean {
  const characters = [...text];
  let now = new Set<number>();
  for (let at = 0; at <= characters.length; at++) {
    const seen = new Set<number>();
    for (const pending = [...now, program.length - 1]; pending.length > 0; ) {
      const index = pending.pop() as number;
      const step = program[index] as Step;
      if (seen.has(index)) continue;
      seen.add(index);
      if (step.kind === "match") return true;
      if (step.kind === "fork") pending.push(...step.next);
      else if (step.kind === "start" ? at === 0 : step.kind === "end" && at === characters.length) pending.push(step.next);
    }
    now = new Set();
    for (const index of seen) {
      const step = program[index] as Step;
      if (step.kind === "character" && step.takes.test(characters[at] ?? "")) now.add(step.next);
    }
  }
  return false;
}

/** Reads a pattern from left to right. */
class Reader {
  readonly #pattern: string;
  #at = 0;
  #depth = 0;

  constructor(pattern: string) {
    this.#pattern = pattern;
  }

  whole(): Part {
    const part = this.#choice();
    if (this.#at < this.#pattern.length) throw new NotUnderstood();
    return part;
  }

  /** Consumes a match of the sticky `expression` at the current offset. */
  #take(expression: RegExp): RegExpExecArray | undefined {
    expression.lastIndex = this.#at;
    const found = expression.exec(this.#pattern) ?? undefined;
    this.#at += found?.[0].length ?? 0;
    return found;
  }

  #choice(): Part {
    if (++this.#depth > maxDepth) throw new NotUnderstood();
    const parts = [this.#sequence()];
    while (this.#take(/\|/y) !== undefined) parts.push(this.#sequence());
    this.#depth--;
    return { kind: "any", parts };
  }

  #sequence(): Part {
    const parts: Part[] = [];
    while (this.#at < this.#pattern.length && !/[|)]/.test(this.#pattern[this.#at] ?? "")) parts.push(this.#repeated(this.#atom()));
    return { kind: "all", parts };
  }

  #repeated(part: Part): Part {
    const found = this.#take(/(?:([*+?])|\{(\d+)(?:(,)(\d*))?\})\??/y);
    if (found === undefined) return part;
    const [, sign, min = "", comma = "", max = ""] = found;
    if (sign !== undefined) {
      return { kind: "repeat", part, min: sign === "+" ? 1 : 0, max: sign === "?" ? 1 : Number.POSITIVE_INFINITY };
    }
    const upTo = comma === "" ? Number(min) : max === "" ? Number.POSITIVE_INFINITY : Number(max);
    if (Number(min) > 1_000 || (upTo > 1_000 && max !== "")) throw new NotUnderstood();
    return { kind: "repeat", part, min: Number(min), max: upTo };
  }

  #atom(): Part {
    if (this.#take(/\((?:\?:|\?P?<\w+>|(?!\?))/y) !== undefined) {
      const part = this.#choice();
      if (this.#take(/\)/y) === undefined) throw new NotUnderstood();
      return part;
    }
    if (this.#take(/\^|\\A/y) !== undefined) return { kind: "start" };
    if (this.#take(/\$|\\z/y) !== undefined) return { kind: "end" };
    if (this.#take(/\./y) !== undefined) return { kind: "character", takes: /^[^\n]$/u };
    const [taken] = this.#take(/\[\^?\]?(?:\\.|\[:\w+:\]|[^\]\\])*\]|\\[dDwWsS]|\\[^\w]|\\[tnrfv]|[^\\[(*+?{]/sy) ?? [];
    if (taken === undefined) throw new NotUnderstood();
    return { kind: "character", takes: one(taken) };
  }
}

/** Compiles a single-character test. Go's whitespace class is narrower than JavaScript's. */
function one(source: string): RegExp {
  if (source.includes("[:") || /^\[\^?\]/.test(source) || /\\S/.test(source)) throw new NotUnderstood();
  const text = source.replaceAll("\\s", source.startsWith("[") ? "\\t\\n\\f\\r " : "[\\t\\n\\f\\r ]");
  if (text.length === 1) return new RegExp(`^[${/[\^\]\\-]/.test(text) ? "\\" : ""}${text}]$`, "u");
  try {
    return new RegExp(`^${text}$`, "u");
  } catch {
    // Go allows escaping any punctuation.
    return new RegExp(`^${text}$`);
  }
}
