/** The variables of one Makefile, script or workflow. */

import { getOrCompute } from "../../../../shared/util/collections.ts";

/** Stands for text that is known only at run time. It is a private-use character, so that no quoting hides it. */
export const unknownMark = "\ue000";

export interface Variables {
  /** `expand` may read other variables, so it is called only once all are assigned. */
  assign(name: string, expand: () => string): void;
  /** Undefined if the file does not set the variable, and `unknownMark` if it gives it several values. */
  read(name: string): string | undefined;
}

/** Variables that refer to each other could otherwise grow exponentially, or overflow the stack. */
const maxValueLength = 2_000;
const maxDepth = 16;

export function createVariables(): Variables {
  const expandersByName = new Map<string, (() => string)[]>();
  const valuesByName = new Map<string, string>();
  const namesInProgress = new Set<string>();

  function computeValue(name: string, expanders: readonly (() => string)[]): string {
    if (namesInProgress.size >= maxDepth) return unknownMark;
    namesInProgress.add(name);
    const [value = unknownMark, otherValue] = new Set(expanders.map((expand) => expand()));
    namesInProgress.delete(name);
    return otherValue === undefined && value.length <= maxValueLength ? value : unknownMark;
  }

  return {
    assign: (name, expand) => void getOrCompute(expandersByName, name, () => []).push(expand),
    read(name) {
      const expanders = expandersByName.get(name);
      // In its own value, as in `NS=${NS:-shop}`, a variable is not set yet.
      if (expanders === undefined || namesInProgress.has(name)) return undefined;
      return getOrCompute(valuesByName, name, () => computeValue(name, expanders));
    },
  };
}
