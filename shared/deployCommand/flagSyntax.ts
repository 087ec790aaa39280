/**
 * Splits a command line into flags and positional arguments, as Helm and kubectl do. This program's own flags follow the
 * same syntax. Counterpart in Go: `FlagSet.Parse` of spf13/pflag.
 */

/** One word of a command line, after the shell has removed its quotes. */
export interface Word {
  readonly text: string;
  /** Set if the word holds something that was not evaluated, such as a variable. `text` is then its source text. */
  readonly isUnknown?: boolean;
}

export interface FlagSyntax {
  /** The long name without dashes. */
  readonly name: string;
  readonly short?: string;
  /** The value's placeholder in a help text. A flag without one is a boolean. */
  readonly value?: string;
  /** The value may be omitted, so it is only accepted as `--name=VALUE`. An omitted value reads as "". */
  readonly isValueOptional?: boolean;
  /** An optional value may also be the next argument, unless that is a flag. */
  readonly takesNextArgument?: boolean;
}

/** The indexes of the words that a token was read from, without `end`. The flags of `-Rf deploy` share their span. */
export interface WordSpan {
  readonly start: number;
  readonly end: number;
}

export interface FlagToken<Flag extends FlagSyntax> extends WordSpan {
  readonly kind: "flag";
  /** The name as it was typed, with its dashes. */
  readonly spelling: string;
  /** Undefined for an unknown flag, which never takes the next word. */
  readonly flag: Flag | undefined;
  readonly value: Word | undefined;
}

export type ArgumentToken<Flag extends FlagSyntax> =
  | FlagToken<Flag>
  | (WordSpan & { readonly kind: "positional"; readonly word: Word })
  | (WordSpan & { readonly kind: "terminator" });

export function switches(...names: readonly string[]): readonly FlagSyntax[] {
  return names.map((name) => ({ name }));
}

export function withValues(...names: readonly string[]): readonly FlagSyntax[] {
  return names.map((name) => ({ name, value: "VALUE" }));
}

export function toWords(texts: readonly string[]): readonly Word[] {
  return texts.map((text) => ({ text }));
}

/** If several of `flags` have one name, the first counts. */
export function splitArguments<Flag extends FlagSyntax>(
  words: readonly Word[],
  flags: readonly Flag[],
): readonly ArgumentToken<Flag>[] {
  const tokens: ArgumentToken<Flag>[] = [];
  let isTerminated = false;
  for (const [start, word] of words.entries()) {
    if (start < (tokens.at(-1)?.end ?? 0)) continue;
    if (isTerminated || !word.text.startsWith("-") || word.text === "-") {
      tokens.push({ kind: "positional", word, start, end: start + 1 });
    } else if (word.text === "--") {
      tokens.push({ kind: "terminator", start, end: start + 1 });
      isTerminated = true;
    } else {
      const namedFlags = word.text.startsWith("--") ? [readLongFlag(word, flags)] : readShortFlags(word, flags);
      const last = namedFlags.at(-1);
      const next = words[start + 1];
      const takesNext = last?.value === undefined && next !== undefined && takesAsValue(last?.flag, next);
      const end = start + (takesNext ? 2 : 1);
      for (const named of namedFlags)
        tokens.push({ kind: "flag", ...named, ...(takesNext && named === last && { value: next }), start, end });
    }
  }
  return tokens;
}

type NamedFlag<Flag extends FlagSyntax> = Pick<FlagToken<Flag>, "spelling" | "flag" | "value">;

function readLongFlag<Flag extends FlagSyntax>(word: Word, flags: readonly Flag[]): NamedFlag<Flag> {
  const separator = word.text.indexOf("=");
  const spelling = separator < 0 ? word.text : word.text.slice(0, separator);
  return {
    spelling,
    flag: flags.find(({ name }) => `--${name}` === spelling),
    value: separator < 0 ? undefined : { ...word, text: word.text.slice(separator + 1) },
  };
}

/** Reads a word such as `-Rf`, `-nshop` or `-o=json`. What follows an unknown letter may be its value, so it ends there. */
function readShortFlags<Flag extends FlagSyntax>(word: Word, flags: readonly Flag[]): readonly NamedFlag<Flag>[] {
  const namedFlags: NamedFlag<Flag>[] = [];
  for (let index = 1; index < word.text.length; index++) {
    const letter = word.text.charAt(index);
    const flag = flags.find(({ short }) => short === letter);
    const rest = word.text.slice(index + 1);
    const hasValue = rest.startsWith("=") || (rest !== "" && (flag === undefined || needsValue(flag)));
    const value = hasValue ? { ...word, text: rest.replace(/^=/, "") } : undefined;
    namedFlags.push({ spelling: `-${letter}`, flag, value });
    if (hasValue) break;
  }
  return namedFlags;
}

export function needsValue({ value, isValueOptional }: FlagSyntax): boolean {
  return value !== undefined && !isValueOptional;
}

function takesAsValue(flag: FlagSyntax | undefined, next: Word): boolean {
  if (flag === undefined) return false;
  return needsValue(flag) || (flag.takesNextArgument === true && !next.text.startsWith("-"));
}

/** Undefined for a text that is no boolean. Counterpart in Go: `strconv.ParseBool`. */
export function parseFlagBoolean(text: string): boolean | undefined {
  if (["1", "t", "T", "true", "True", "TRUE"].includes(text)) return true;
  return ["0", "f", "F", "false", "False", "FALSE"].includes(text) ? false : undefined;
}
