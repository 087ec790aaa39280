/** Copies the project's files into a package, where their Markdown must have no dead link. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { adaptLinks, type LinkContext } from "./markdownLinks.ts";
import type { Repository } from "./repository.ts";

const root = path.resolve(import.meta.dirname, "..");

/** Copies the file that `context.page` names to `copy`. */
export function copyPackagedFile(copy: string, context: LinkContext): void {
  const source = path.join(root, context.page);
  mkdirSync(path.dirname(copy), { recursive: true });
  if (source.endsWith(".md")) writeFileSync(copy, adaptLinks(readFileSync(source, "utf8"), context));
  else cpSync(source, copy);
}

/** Copies files, named from the repository's root, to the same paths in `folder`. They can link only to each other. */
export function copyPackagedFiles(folder: string, files: readonly string[], repository: Repository | undefined): void {
  const linkableFiles = new Set(files);
  for (const page of files) copyPackagedFile(path.join(folder, page), { page, linkableFiles, repository });
}
