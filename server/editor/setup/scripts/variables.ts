/** The variables of one Makefile, script or workflow. */

import { getOrCompute } from "../../../../shared/util/collections.ts";

/** Stands for text that is known only at run time. It is a private-use character, so that no quoting hides it. */
export const unknownMark = "\ue000";

/** The parts of a file around some text that need not run, such as a branch, a function or a job. The innermost is last. */
export type Blocks = readonly object[];

/** Undefined if the file does not set the variable. `unknownMark` if it may have several values, or may be unset. */
export type VariableReader = (name: string) => string | undefined;

export interface Variables {
  /** `expand` may read other variables, so it is called only once all are assigned. */
  assign(name: string, blocks: Blocks, expand: () => string): void;
  /** An assignment is certain only inside its own block. */
  readIn(blocks: Blocks): VariableReader;
}

const maxBlocks = 16;

/** Forgets the outermost blocks of a deep nesting, which only makes their variables unknown. */
export function enterBlock(blocks: Blocks, block: object): Blocks {
  return [...blocks, block].slice(-maxBlocks);
}

/** Variables that refer to each other could otherwise grow exponentially, or overflow the stack. */
const maxValueLength = 2_000;
const maxDepth = 16;

export function createVariables(): Variables {
  const expandersByName = new Map<string, (() => string)[]>();
  const blocksByName = new Map<string, Set<object | undefined>>();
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
    assign(name, blocks, expand) {
      getOrCompute(expandersByName, name, () => []).push(expand);
      getOrCompute(blocksByName, name, () => new Set()).add(blocks.at(-1));
    },
    readIn: (blocks) => (name) => {
      const expanders = expandersByName.get(name);
      // In its own value, as in `NS=${NS:-shop}`, a variable is not set yet.
      if (expanders === undefined || namesInProgress.has(name)) return undefined;
      const isSet = [undefined, ...blocks].some((block) => blocksByName.get(name)?.has(block));
      return isSet ? getOrCompute(valuesByName, name, () => computeValue(name, expanders)) : unknownMark;
    },
  };
}
