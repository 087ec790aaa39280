/** Starts each language server of a comparison as its own extension would. */
import { readFileSync } from "node:fs";
import { serverHeapLimits } from "../../shared/messages.ts";

/**
 * The server of 0.3.0 stops its young generation from growing, and so relies on the flags that its extension passed.
 */
function setsOwnFlags(bundle: string): boolean {
  return readFileSync(bundle).includes("--semi-space-growth-factor");
}

export function getNodeFlagsOf(bundle: string): readonly string[] {
  return setsOwnFlags(bundle)
    ? ["--min-semi-space-size=8", "--require", bundle.replace(/\.cjs$/, "Preload.cjs")]
    : serverHeapLimits;
}

export function getEnvironmentOf(bundle: string): Readonly<Record<string, string>> {
  return setsOwnFlags(bundle) ? { NODE_COMPILE_CACHE: `${bundle}.compiled` } : {};
}
