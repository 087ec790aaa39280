/**
 * `node test/editor/situations/main.ts FOLDER` takes ten screenshots of conflicts, as 01.png to 10.png. They are for a
 * reader without context, who should tell from each what an apply does, who the other manager is, and what to click.
 */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync } from "node:fs";
import path from "node:path";

const [folder, ...runnerArgs] = process.argv.slice(2);
if (folder === undefined) throw new Error("name the folder for the screenshots");
const runner = path.join(import.meta.dirname, "../run.ts");
const { status } = spawnSync(process.execPath, [runner, "situations", ...runnerArgs], { stdio: "inherit" });
const screenshots = path.join(import.meta.dirname, "../../../out/screenshots");
mkdirSync(folder, { recursive: true });
for (const name of readdirSync(screenshots).filter((file) => /^\d\d\.png$/.test(file)))
  cpSync(path.join(screenshots, name), path.join(folder, name));
process.exitCode = status ?? 1;
