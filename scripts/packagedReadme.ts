/**
 * The README of the npm package. The project has no public address yet, so paragraphs with pictures or relative links
 * are left out.
 */
import { readFileSync } from "node:fs";
import path from "node:path";

const root = path.resolve(import.meta.dirname, "..");

export function packagedReadme(): string {
  const paragraphs = readFileSync(path.join(root, "README.md"), "utf8").split(/\n\n+/);
  const text = paragraphs.filter((paragraph) => !/<img|\]\((?!https?:)/.test(paragraph)).join("\n\n");
  // The last section has only links, so its heading goes too.
  return `${text.replace(/\n\n## .*$/, "")}\n`;
}
