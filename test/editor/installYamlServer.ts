import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";

/** Installs yaml-language-server outside the checkout if it is missing, and returns its path. */
export function installYamlServer(): string {
  const source = path.join(import.meta.dirname, "yamlServer");
  const key = createHash("sha256")
    .update(readFileSync(path.join(source, "package-lock.json")))
    .digest("hex")
    .slice(0, 16);
  const cache =
    process.env.EDITOR_CACHE ??
    path.join(process.env.XDG_CACHE_HOME ?? path.join(homedir(), ".cache"), "kubernetes-field-ownership");
  const folder = path.join(cache, `yaml-server-${key}`);
  if (!existsSync(path.join(folder, "complete"))) {
    cpSync(source, folder, { recursive: true });
    execFileSync("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"], {
      cwd: folder,
      stdio: ["ignore", "ignore", "inherit"],
    });
    writeFileSync(path.join(folder, "complete"), "");
  }
  return path.join(folder, "node_modules/yaml-language-server/out/src/server.js");
}
