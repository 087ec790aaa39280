/**
 * Matches a schema's `pattern` in time proportional to pattern size times text length. CRDs are untrusted, and
 * JavaScript's regular expressions can backtrack exponentially.
 * Invariant: unsupported syntax and expensive matches give no result.
 * Counterpart in Go: package regexp, which has the same syntax and time guarantee.
 */

/** Returns undefined if the pattern is unsupported or too expensive. */
export function matchesGoRegexp(pattern: string, text: string): boolean | undefined {
  const program = programsByPattern.get(pattern) ?? compilePattern(pattern);
  if (programsByPattern.size >= maxCachedNfaPrograms) programsByPattern.clear();
  programsByPattern.set(pattern, program);
  return program === "unknown" || program.length * text.length > maxMatchCost
    ? undefined
    : runNfaProgram(program, text);
}

const maxCachedNfaPrograms = 500;
const maxPatternLength = 2_000;
const maxNfaInstructions = 5_000;
const maxGroupNestingDepth = 50;
const maxMatchCost = 2_000_000;
const programsByPattern = new Map<string, NfaProgram | "unknown">();

/** An NFA instruction: a character test, a fork or an anchor. `next` is the index of its successor. */
type NfaInstruction =
  | { readonly kind: "character"; readonly characterTest: RegExp; readonly next: number }
  | { readonly kind: "fork"; readonly next: readonly number[] }
  | { readonly kind: "start" | "end"; readonly next: number }
  | { readonly kind: "match" };
type NfaProgram = readonly NfaInstruction[];

type RegexpSyntaxNode =
  | { readonly kind: "character"; readonly characterTest: RegExp }
  | { readonly kind: "start" | "end" }
  | { readonly kind: "all" | "any"; readonly children: readonly RegexpSyntaxNode[] }
  | { readonly kind: "repeat"; readonly repeatedNode: RegexpSyntaxNode; readonly min: number; readonly max: number };

class UnsupportedPatternError extends Error {}

function compilePattern(pattern: string): NfaProgram | "unknown" {
  try {
    if (pattern.length > maxPatternLength) throw new UnsupportedPatternError();
    const instructions: NfaInstruction[] = [{ kind: "match" }];
    const entryIndex = compileNode(instructions, new PatternParser(pattern).parsePattern(), 0);
    return [...instructions, { kind: "fork", next: [entryIndex] }];
  } catch (error) {
    // `new RegExp` throws a SyntaxError for a character class that JavaScript does not support.
    if (error instanceof UnsupportedPatternError || error instanceof SyntaxError) return "unknown";
    throw error;
  }
}

/** Compiles a pattern node that continues at `next`, and returns the index of its first instruction. */
function compileNode(instructions: NfaInstruction[], node: RegexpSyntaxNode, nextIndex: number): number {
  if (instructions.length > maxNfaInstructions) throw new UnsupportedPatternError();
  switch (node.kind) {
    case "character":
    case "start":
    case "end":
      return instructions.push({ ...node, next: nextIndex }) - 1;
    case "all":
      return node.children.reduceRight(
        (successorIndex, child) => compileNode(instructions, child, successorIndex),
        nextIndex,
      );
    case "any":
      return (
        instructions.push({
          kind: "fork",
          next: node.children.map((alternative) => compileNode(instructions, alternative, nextIndex)),
        }) - 1
      );
    case "repeat": {
      let entryIndex = nextIndex;
      if (node.max === Number.POSITIVE_INFINITY) {
        const loopTargets: number[] = [nextIndex];
        entryIndex = instructions.push({ kind: "fork", next: loopTargets }) - 1;
        loopTargets.push(compileNode(instructions, node.repeatedNode, entryIndex));
      } else {
        for (let repetition = node.min; repetition < node.max; repetition++) {
          entryIndex =
            instructions.push({
              kind: "fork",
              next: [nextIndex, compileNode(instructions, node.repeatedNode, entryIndex)],
            }) - 1;
        }
      }
      for (let i = 0; i < node.min; i++) entryIndex = compileNode(instructions, node.repeatedNode, entryIndex);
      return entryIndex;
    }
  }
}

/** Simulates the NFA on all states at once. A match may start anywhere. */
function runNfaProgram(program: NfaProgram, text: string): boolean {
  const characters = [...text];
  let activeStates = new Set<number>();
  for (let position = 0; position <= characters.length; position++) {
    const reachedStates = new Set<number>();
    for (const pendingStates = [...activeStates, program.length - 1]; pendingStates.length > 0; ) {
      const index = pendingStates.pop() as number;
      const instruction = program[index] as NfaInstruction;
      if (reachedStates.has(index)) continue;
      reachedStates.add(index);
      if (instruction.kind === "match") return true;
      if (instruction.kind === "fork") pendingStates.push(...instruction.next);
      else if (
        instruction.kind === "start" ? position === 0 : instruction.kind === "end" && position === characters.length
      )
        pendingStates.push(instruction.next);
    }
    activeStates = new Set();
    for (const index of reachedStates) {
      const instruction = program[index] as NfaInstruction;
      if (instruction.kind === "character" && instruction.characterTest.test(characters[position] ?? ""))
        activeStates.add(instruction.next);
    }
  }
  return false;
}

/** A recursive-descent parser for regular expressions in Go's syntax. */
class PatternParser {
  readonly #pattern: string;
  #offset = 0;
  #groupDepth = 0;

  constructor(pattern: string) {
    this.#pattern = pattern;
  }

  parsePattern(): RegexpSyntaxNode {
    const rootNode = this.#parseAlternatives();
    if (this.#offset < this.#pattern.length) throw new UnsupportedPatternError();
    return rootNode;
  }

  /** Consumes a match of the sticky `expression` at the current offset. */
  #consumeMatch(expression: RegExp): RegExpExecArray | undefined {
    expression.lastIndex = this.#offset;
    const match = expression.exec(this.#pattern) ?? undefined;
    this.#offset += match?.[0].length ?? 0;
    return match;
  }

  #parseAlternatives(): RegexpSyntaxNode {
    if (++this.#groupDepth > maxGroupNestingDepth) throw new UnsupportedPatternError();
    const alternatives = [this.#parseSequence()];
    while (this.#consumeMatch(/\|/y) !== undefined) alternatives.push(this.#parseSequence());
    this.#groupDepth--;
    return { kind: "any", children: alternatives };
  }

  #parseSequence(): RegexpSyntaxNode {
    const nodes: RegexpSyntaxNode[] = [];
    while (this.#offset < this.#pattern.length && !/[|)]/.test(this.#pattern[this.#offset] ?? ""))
      nodes.push(this.#parseQuantifier(this.#parseAtom()));
    return { kind: "all", children: nodes };
  }

  #parseQuantifier(part: RegexpSyntaxNode): RegexpSyntaxNode {
    const match = this.#consumeMatch(/(?:([*+?])|\{(\d+)(?:(,)(\d*))?\})\??/y);
    if (match === undefined) return part;
    const [, quantifier, min = "", comma = "", max = ""] = match;
    if (quantifier !== undefined) {
      return {
        kind: "repeat",
        repeatedNode: part,
        min: quantifier === "+" ? 1 : 0,
        max: quantifier === "?" ? 1 : Number.POSITIVE_INFINITY,
      };
    }
    const maxRepetitions = comma === "" ? Number(min) : max === "" ? Number.POSITIVE_INFINITY : Number(max);
    if (Number(min) > 1_000 || (maxRepetitions > 1_000 && max !== "")) throw new UnsupportedPatternError();
    return { kind: "repeat", repeatedNode: part, min: Number(min), max: maxRepetitions };
  }

  #parseAtom(): RegexpSyntaxNode {
    if (this.#consumeMatch(/\((?:\?:|\?P?<\w+>|(?!\?))/y) !== undefined) {
      const part = this.#parseAlternatives();
      if (this.#consumeMatch(/\)/y) === undefined) throw new UnsupportedPatternError();
      return part;
    }
    if (this.#consumeMatch(/\^|\\A/y) !== undefined) return { kind: "start" };
    if (this.#consumeMatch(/\$|\\z/y) !== undefined) return { kind: "end" };
    if (this.#consumeMatch(/\./y) !== undefined) return { kind: "character", characterTest: /^[^\n]$/u };
    const [characterSource] =
      this.#consumeMatch(/\[\^?\]?(?:\\.|\[:\w+:\]|[^\]\\])*\]|\\[dDwWsS]|\\[^\w]|\\[tnrfv]|[^\\[(*+?{]/sy) ?? [];
    if (characterSource === undefined) throw new UnsupportedPatternError();
    return { kind: "character", characterTest: compileCharacterTest(characterSource) };
  }
}

/** Compiles a single-character test. Go's whitespace class is narrower than JavaScript's. */
function compileCharacterTest(source: string): RegExp {
  if (source.includes("[:") || /^\[\^?\]/.test(source) || /\\S/.test(source)) throw new UnsupportedPatternError();
  const text = source.replaceAll("\\s", source.startsWith("[") ? "\\t\\n\\f\\r " : "[\\t\\n\\f\\r ]");
  if (text.length === 1) return new RegExp(`^[${/[\^\]\\-]/.test(text) ? "\\" : ""}${text}]$`, "u");
  try {
    return new RegExp(`^${text}$`, "u");
  } catch {
    // Go allows a backslash before any punctuation, which JavaScript rejects with the `u` flag. Retry without the flag.
    return new RegExp(`^${text}$`);
  }
}
