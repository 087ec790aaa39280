/** Recognizes the flags in a program's arguments, such as a container's `args`. */

/**
 * Whether an argument is a flag without a value of its own, such as `--password`, so that the next argument may be its
 * value. Neither `--`, which ends the flags, nor a negative number is one.
 */
export function isBareFlag(argument: unknown): boolean {
  return typeof argument === "string" && /^-(?!-$|[\d.]+$)[\w.-]+$/.test(argument);
}
