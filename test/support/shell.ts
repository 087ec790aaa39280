import { onTestFinished } from "vitest";
import { setShellForPlatform } from "../../shared/util/shellQuoting.ts";

/** Prints commands as on this platform, until the current test ends. Otherwise tests get those for sh everywhere. */
export function printCommandsFor(platform: string, env: Readonly<Record<string, string>> = {}): void {
  setShellForPlatform(platform, env);
  onTestFinished(() => setShellForPlatform("linux", {}));
}
