import { existsSync } from "node:fs";
import os from "node:os";
import path from "node:path";

/**
 * The folder that holds `.kube`. On Windows, kubectl prefers %HOME%, which Node ignores. Counterpart in Go: client-go
 * homedir.HomeDir.
 */
export function findHomeFolder(
  env: NodeJS.ProcessEnv,
  platform: NodeJS.Platform = process.platform,
  exists: (file: string) => boolean = existsSync,
): string {
  if (platform !== "win32") return env.HOME || os.homedir();
  const homeDrivePath = env.HOMEDRIVE && env.HOMEPATH && env.HOMEDRIVE + env.HOMEPATH;
  return (
    [env.HOME, homeDrivePath, env.USERPROFILE].find(
      (home) => home && exists(path.win32.join(home, ".kube", "config")),
    ) ??
    [env.HOME, env.USERPROFILE, homeDrivePath].find((home) => home && exists(home)) ??
    os.homedir()
  );
}
