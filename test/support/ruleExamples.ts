import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";

const folder = path.resolve(import.meta.dirname, "../data/rules");

/**
 * The example of each rule about one object, by the rule's code. Examples of rules about a whole unit are projects, not
 * fixtures.
 */
export const ruleExamples: readonly (readonly [code: string, source: string])[] = readdirSync(folder)
  .map((name) => [name.replace(/\.txt$/, ""), readFileSync(path.join(folder, name), "utf8")] as const)
  .filter(([, source]) => !source.startsWith("//- project"));
