import os from "node:os";
import path from "node:path";

/** This product's folder in the user's cache folder. */
export function findCacheFolder(env: NodeJS.ProcessEnv, platform: NodeJS.Platform = process.platform, home: string = os.homedir()): string {
  const configured = platform === "win32" ? env.LOCALAPPDATA : platform === "darwin" ? undefined : env.XDG_CACHE_HOME;
  const usual = { win32: ["AppData", "Local"], darwin: ["Library", "Caches"] }[platform as string] ?? [".cache"];
  return path.join(configured && path.isAbsolute(configured) ? configured : path.join(home, ...usual), "kubernetes-field-ownership");
}
