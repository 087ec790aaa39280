import type { CommandOptions } from "./failedCommand.ts";

/** An error text, other than a field conflict, that the Explain Apply Error command recognizes. */
export interface KnownApplyError {
  /**
   * Its groups `kind`, `namespace`, `name` and `path` say what the error is about. No group may capture a value, which
   * could be secret.
   */
  readonly pattern: RegExp;
  /** Where the field path appears: right before the match, or at the start of a "PATH: Invalid value: …" error. */
  readonly fieldPathFormat?: "schema" | "validation";
  /** Set if `reason` is a whole sentence. Objects that the text mentions before the match are then ignored. */
  readonly isSentence?: true;
  /**
   * The explanation, which is shown after the object's name and the field path. `{group}` is replaced with the text
   * that the pattern's named group `group` captured.
   */
  readonly reason: string;
  /** A function if the advice names a command option, since each tool spells its options differently. */
  readonly advice: string | ((options: CommandOptions) => string);
  /** The rules that predict this error. Their findings supply the source line, and advice that fits the live object. */
  readonly ruleCodes?: readonly string[];
}
