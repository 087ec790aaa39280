/** Lists the files that differ between a Git revision and the working tree, by running the user's git. */
import path from "node:path";
import { findProgramOutsideRoots } from "./findProgram.ts";
import { hasSucceeded, runProgram } from "./runProgram.ts";
import { readSymbolicLinks, type SymbolicLink } from "./symbolicLinks.ts";
import { decodeText } from "./textEncoding.ts";

/** The changes in the working tree since a revision. All paths are absolute. */
export interface GitChanges {
  readonly root: string;
  readonly files: readonly ChangedFile[];
  /** All symbolic links in the working tree. They are needed because Git reports a change only under the file's real path. */
  readonly links: readonly SymbolicLink[];
}

export interface ChangedFile {
  /** The changed path. A folder, such as a submodule, means that anything inside it may have changed. */
  readonly file: string;
  /** The file's text at the merge base. Set only for YAML and JSON files that existed then. */
  readonly formerText?: string | undefined;
}

type GitRunner = (args: readonly string[], input?: string) => Promise<Buffer | undefined>;

export function isYamlOrJsonFile(file: string): boolean {
  return /\.(?:ya?ml|json)$/.test(file);
}

/**
 * Lists the files changed since the merge base of `revision` and HEAD, as a pull request does. Deleted and untracked files are included.
 */
export async function listChangedFiles(
  root: string,
  revision: string,
  env: NodeJS.ProcessEnv,
): Promise<{ readonly changes: GitChanges } | { readonly problem: string }> {
  const program = findProgramOutsideRoots("git", [root], env);
  if (program === undefined) return { problem: "git was not found in PATH" };
  const runGit: GitRunner = async (args, input) => {
    const runOptions = { cwd: root, env: { ...env, GIT_OPTIONAL_LOCKS: "0" }, maxMs: 120_000, maxBytes: 256 * 1024 * 1024 };
    const runResult = await runProgram(program, ["-c", "core.fsmonitor=false", ...args], { ...runOptions, input });
    return hasSucceeded(runResult) ? runResult.output : undefined;
  };
  const readGitOutput = async (...args: readonly string[]): Promise<string | undefined> => (await runGit(args))?.toString("utf8");
  const mergeBase = (await readGitOutput("merge-base", "--end-of-options", revision, "HEAD"))?.trim();
  if (mergeBase === undefined)
    return { problem: explainMissingMergeBase(revision, (await readGitOutput("rev-parse", "--is-shallow-repository"))?.trim()) };
  const [diffFields, untrackedPaths, indexEntries] = (
    await Promise.all([
      // Without `--ignore-submodules=none`, an `ignore` setting in .gitmodules would hide a changed submodule.
      readGitOutput(
        "diff",
        "--ignore-submodules=none",
        "--raw",
        "--no-abbrev",
        "--relative",
        "--no-renames",
        "--no-ext-diff",
        "-z",
        mergeBase,
        "--",
      ),
      readGitOutput("ls-files", "--others", "--exclude-standard", "-z"),
      readGitOutput("ls-files", "--stage", "-z"),
    ])
  ).map((list) => list?.split("\0").filter(Boolean));
  if (!diffFields || !untrackedPaths || !indexEntries) return { problem: `git could not list the changes: try "git diff ${mergeBase}"` };

  // `git diff --raw -z` alternates ":MODE MODE BLOB BLOB STATUS" fields and file names. The first mode and blob are the old ones.
  const trackedChanges = diffFields.flatMap((field, index) => {
    if (index % 2 === 1) return [];
    const [[mode = "", , blob = ""], file] = [field.split(" "), path.join(root, diffFields[index + 1] ?? "")];
    return { file, blob: /^:1[02]0/.test(mode) && isYamlOrJsonFile(file) ? blob : "" };
  });
  const textsByBlobId = await readBlobs(runGit, new Set(trackedChanges.map(({ blob }) => blob).filter(Boolean)));
  const files: readonly ChangedFile[] = [
    ...untrackedPaths.map((name) => ({ file: path.resolve(root, name) })),
    ...trackedChanges.map(({ file, blob }) => ({ file, formerText: textsByBlobId?.get(blob) })),
    // If the old texts could not be read, report the whole root as changed.
    ...(textsByBlobId === undefined ? [{ file: root }] : []),
  ];
  const stagedLinks = indexEntries.flatMap((entry) =>
    entry.startsWith("120000 ") ? path.join(root, entry.slice(entry.indexOf("\t") + 1)) : [],
  );
  const links = await readSymbolicLinks(root, [...new Set([...stagedLinks, ...files.map(({ file }) => file)])]);
  return { changes: { root, files, links } };
}

/** Reads the texts of Git blobs, keyed by id. Returns undefined if any cannot be read. */
async function readBlobs(runGit: GitRunner, blobIds: ReadonlySet<string>): Promise<ReadonlyMap<string, string> | undefined> {
  const textsByBlobId = new Map<string, string>();
  if (blobIds.size === 0) return textsByBlobId;
  const output = await runGit(["cat-file", "--batch"], `${[...blobIds].join("\n")}\n`);
  if (output === undefined) return undefined;
  let offset = 0;
  for (const id of blobIds) {
    const start = output.indexOf("\n", offset) + 1;
    const size = Number(/ blob (\d+)\n$/.exec(output.toString("utf8", offset, start))?.[1]);
    if (Number.isNaN(size)) return undefined;
    textsByBlobId.set(id, decodeText(output.subarray(start, start + size)));
    offset = start + size + 1;
  }
  return textsByBlobId;
}

function explainMissingMergeBase(revision: string, isShallow: string | undefined): string {
  if (isShallow === undefined) return "the inputs are not in a Git repository that git can read";
  return isShallow === "true"
    ? `this shallow clone lacks ${revision} or its merge base. Fetch the history (fetch-depth: 0, GIT_DEPTH: 0 or git fetch --unshallow)`
    : `${revision} is not a revision that shares history with HEAD. Check its name, or fetch it first`;
}
