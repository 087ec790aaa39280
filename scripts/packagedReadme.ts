/** The README of the npm package. The project has no public address yet, so paragraphs with pictures or relative links are left out. */
import { readFileSync } from "node:fs";
import path from "node:path";

const root = path.resolve(import.meta.dirname, "..");

export function packagedReadme(): string {
  const paragraphs = readFileSync(path.join(root, "README.md"), "utf8").split(/\n\n+/);
  return `${paragraphs.filter((paragraph) => !/<img|\]\((?!https?:)/.test(paragraph)).join("\n\n")}\n`;
}
