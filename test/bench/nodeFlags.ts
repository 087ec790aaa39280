/** Starts each language server of a comparison as its own extension would. */
import { existsSync } from "node:fs";
import { getServerNodeFlags } from "../../shared/messages.ts";

/** Earlier commits have no file to preload, and compile everything eagerly. */
export function getNodeFlagsOf(bundle: string): readonly string[] {
  const flags = getServerNodeFlags(bundle);
  return existsSync(flags.at(-1) ?? "") ? flags : ["--min-semi-space-size=8", "--no-lazy"];
}
