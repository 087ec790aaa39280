import os from "node:os";
import path from "node:path";

/** Returns the path of this tool's folder inside the user's cache folder. */
export function findCacheFolder(
  env: NodeJS.ProcessEnv,
  platform: NodeJS.Platform = process.platform,
  home: string = os.homedir(),
): string {
  const configuredFolder =
    platform === "win32" ? env.LOCALAPPDATA : platform === "darwin" ? undefined : env.XDG_CACHE_HOME;
  const defaultSegments = { win32: ["AppData", "Local"], darwin: ["Library", "Caches"] }[platform as string] ?? [
    ".cache",
  ];
  return path.join(
    configuredFolder && path.isAbsolute(configuredFolder) ? configuredFolder : path.join(home, ...defaultSegments),
    "kubernetes-field-ownership",
  );
}
