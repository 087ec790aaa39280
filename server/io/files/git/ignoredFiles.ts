/**
 * Asks Git which files it ignores, once for each repository and submodule in which a file is looked up. A tracked file
 * is never ignored.
 */

import path from "node:path";
import { maxFileBytes } from "../../../../shared/inputLimits.ts";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import { listFolderAndAncestors, toSlashes } from "../findFiles.ts";
import { type Mount, startsWithFolder, toMountPath } from "../mounts.ts";
import { findStats, listPossiblePaths, readRegularFile } from "../regularFile.ts";
import { findLocalGit, type GitOptions } from "./git.ts";

/** `name` is relative to `root`, a working tree. */
export type IsIgnored = (root: string, name: string) => Promise<boolean>;

type BaseRevision = Omit<Mount, "entries"> & { readonly changedFiles: readonly string[] };

/** Whether Git listed an absolute path as ignored. Each listing covers one repository. */
type Listing = (file: string) => boolean;

const gitLimits = { maxMs: 60_000, maxBytes: 64 * 1024 * 1024 };
const listIgnoredArgs = ["ls-files", "--others", "--ignored", "--exclude-standard", "--directory", "-z"];

/**
 * Creates a function that tells whether Git ignores a file. Answers are cached, so create a new lookup when the disk
 * changes.
 *
 * With `base`, a file also counts as ignored if the base revision's `.gitignore` rules ignore it, since the change may
 * have edited those rules. With `base`, every file counts as ignored if git fails.
 */
export function createIgnoreLookup(options: Pick<GitOptions, "roots" | "env">, base?: BaseRevision): IsIgnored {
  const listings = new Map<string, Promise<Listing>>();

  async function listIgnored(repository: string): Promise<Listing> {
    const git = findLocalGit(repository, { ...options, ...gitLimits });
    const formerRules = base && (await listFormerRules(base, repository));
    const outputs = [await git?.(listIgnoredArgs)];
    if (formerRules !== undefined)
      outputs.push(await git?.([...listIgnoredArgs, "--no-exclude-per-directory", ...formerRules]));
    if (outputs.includes(undefined)) return () => base !== undefined;
    // Compare names in Unicode NFC: on macOS, Git prints them precomposed, while the file system may not.
    const names = outputs.join("").split("\0").filter(Boolean);
    const files = new Set(names.map((name) => path.resolve(repository, name).normalize()));
    return (file) => files.size > 0 && files.has(file.normalize());
  }

  /** Returns the function that tells which direct children of a folder are ignored. */
  function getListing(root: string, folder: string): Promise<Listing> {
    return getOrCompute(listings, `${root}\n${folder}`, async () => {
      const isRoot = folder.length <= root.length;
      const outer = isRoot ? () => false : await getListing(root, path.dirname(folder));
      if (outer(folder)) return () => true;
      const [gitPath] = listPossiblePaths(folder, [".git"]);
      return gitPath !== undefined && (await findStats(gitPath)) ? listIgnored(folder) : outer;
    });
  }

  return async (root, name) => {
    const file = path.join(root, name);
    return (await getListing(root, path.dirname(file)))(file);
  };
}

/**
 * Converts the base revision's `.gitignore` rules to arguments for git. Returns undefined if the change edits no
 * `.gitignore`.
 *
 * Only the `.gitignore` files in the ancestor folders of changed files are read. That is enough, because a file that is
 * no longer ignored is untracked, and therefore counts as changed.
 */
async function listFormerRules(base: BaseRevision, repository: string): Promise<readonly string[] | undefined> {
  const isInRepository = (folder: string): boolean => startsWithFolder(folder, repository);
  const changedFiles = base.changedFiles.filter(isInRepository);
  if (!changedFiles.some((file) => path.basename(file).toLowerCase() === ".gitignore")) return undefined;
  const folders = new Set(
    changedFiles.flatMap((file) => listFolderAndAncestors(path.dirname(file))).filter(isInRepository),
  );
  const rules: string[] = [];
  // The last matching rule wins, so the deeper files come later.
  for (const folder of [...folders].sort()) {
    const file = toMountPath(base, path.join(folder, ".gitignore"));
    const text = (await findStats(file))
      ? await readRegularFile(file, maxFileBytes.supportingFile).then(String, () => "*")
      : "";
    const name = toSlashes(path.relative(repository, folder));
    const prefix = (name && `/${name}`).replace(/[*?[\\]/g, "\\$&");
    for (const line of text.split("\n").map((untrimmed) => untrimmed.replace(/^\ufeff/, "").trimEnd())) {
      const negation = line.startsWith("!") ? "!" : "";
      const pattern = line.slice(negation.length);
      const relative = pattern.slice(0, -1).includes("/") ? pattern.replace(/^\//, "") : `**/${pattern}`;
      if (pattern !== "" && !line.startsWith("#")) rules.push(`--exclude=${negation}${prefix}/${relative}`);
    }
  }
  return rules;
}
