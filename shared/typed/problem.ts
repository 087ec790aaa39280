/** A validation problem and its path. Counterpart in Go: typed `ValidationErrors`. */
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";

export interface ValidationProblem {
  readonly path: FieldPath;
  readonly message: string;
}

/** Formats problems as the API server does: a single problem on one line, or several on indented lines below `errors:`. */
export function printValidationProblems(problems: readonly ValidationProblem[]): string {
  const lines = problems.map(({ path, message }) => (path.length === 0 ? message : `${printPath(path)}: ${message}`));
  return lines.length < 2 ? lines.join("") : ["errors:", ...lines.map((line) => `  ${line}`)].join("\n");
}
