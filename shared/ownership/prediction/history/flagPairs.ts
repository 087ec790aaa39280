/** Lets `--port 8080` in a list of arguments be merged as one item, like `--port=8080`. */

import type { Value, ValueList } from "../../../fieldpath/value.ts";
import { isBareFlag } from "../../../util/arguments.ts";

/** No argument of a process can have a NUL. */
const separator = "=\0";

export function isFlag(argument: Value | undefined): boolean {
  return /^--?[a-z]/i.test(String(argument));
}

/** Joins each flag without a value with the argument that follows it, unless that is a flag too. */
export function joinFlagPairs(args: ValueList): ValueList {
  const takesNext = (index: number): boolean => {
    const next = args[index + 1];
    return isBareFlag(args[index]) && typeof next === "string" && !isFlag(next) && next !== "--";
  };
  return args.flatMap((argument, index) => {
    if (takesNext(index - 1)) return [];
    return [takesNext(index) ? `${argument}${separator}${args[index + 1]}` : argument];
  });
}

export function splitFlagPairs(args: ValueList): ValueList {
  return args.flatMap((argument): ValueList => (typeof argument === "string" ? argument.split(separator) : [argument]));
}
