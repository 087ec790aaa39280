/** The files that differ between a Git revision and the working tree, by the user's own git. */
import path from "node:path";
import { findProgramOutside } from "./findProgram.ts";
import { hasSucceeded, runProgram } from "./runProgram.ts";
import { readLinks, type SymbolicLink } from "./symbolicLinks.ts";
import { decodeText } from "./textEncoding.ts";

/** Paths are absolute. */
export interface Changes {
  readonly root: string;
  readonly files: readonly ChangedFile[];
  /** All links of the working tree, since Git reports a change only under its real path. */
  readonly links: readonly SymbolicLink[];
}

export interface ChangedFile {
  /** A folder, such as a submodule, stands for all that is in it. */
  readonly file: string;
  /** Present where a YAML or JSON file existed before. */
  readonly formerText?: string | undefined;
}

type Git = (args: readonly string[], input?: string) => Promise<Buffer | undefined>;

export function isDataFile(file: string): boolean {
  return /\.(?:ya?ml|json)$/.test(file);
}

/** As in a pull request, changes count from the merge base. Deleted and untracked files are included. */
export async function listChangedFiles(
  root: string,
  revision: string,
  env: NodeJS.ProcessEnv,
): Promise<{ readonly changes: Changes } | { readonly problem: string }> {
  const program = findProgramOutside("git", [root], env);
  if (program === undefined) return { problem: "git was not found in PATH" };
  const git: Git = async (args, input) => {
    const limits = { cwd: root, env: { ...env, GIT_OPTIONAL_LOCKS: "0" }, maxMs: 120_000, maxBytes: 256 * 1024 * 1024 };
    const end = await runProgram(program, ["-c", "core.fsmonitor=false", ...args], { ...limits, input });
    return hasSucceeded(end) ? end.output : undefined;
  };
  const readText = async (...args: readonly string[]): Promise<string | undefined> => (await git(args))?.toString("utf8");
  const base = (await readText("merge-base", "--end-of-options", revision, "HEAD"))?.trim();
  if (base === undefined)
    return { problem: explainMissingBase(revision, (await readText("rev-parse", "--is-shallow-repository"))?.trim()) };
  const [diff, untracked, staged] = (
    await Promise.all([
      readText("diff", "--raw", "--no-abbrev", "--relative", "--no-renames", "--no-ext-diff", "-z", base, "--"),
      readText("ls-files", "--others", "--exclude-standard", "-z"),
      readText("ls-files", "--stage", "-z"),
    ])
  ).map((list) => list?.split("\0").filter(Boolean));
  if (!diff || !untracked || !staged) return { problem: `git could not list the changes: try "git diff ${base}"` };

  // Each name follows a field ":MODE MODE BLOB BLOB STATUS", which has the former mode and blob first.
  const tracked = diff.flatMap((field, index) => {
    if (index % 2 === 1) return [];
    const [[mode = "", , blob = ""], file] = [field.split(" "), path.join(root, diff[index + 1] ?? "")];
    return { file, blob: /^:1[02]0/.test(mode) && isDataFile(file) ? blob : "" };
  });
  const texts = await readBlobs(git, new Set(tracked.map(({ blob }) => blob).filter(Boolean)));
  const files: readonly ChangedFile[] = [
    ...untracked.map((name) => ({ file: path.resolve(root, name) })),
    ...tracked.map(({ file, blob }) => ({ file, formerText: texts?.get(blob) })),
    // Without the former texts, anything may be affected.
    ...(texts === undefined ? [{ file: root }] : []),
  ];
  const stagedLinks = staged.flatMap((entry) => (entry.startsWith("120000 ") ? path.join(root, entry.slice(entry.indexOf("\t") + 1)) : []));
  const links = await readLinks(root, [...new Set([...stagedLinks, ...files.map(({ file }) => file)])]);
  return { changes: { root, files, links } };
}

/** The texts of blobs by their ids; undefined unless all could be read. */
async function readBlobs(git: Git, ids: ReadonlySet<string>): Promise<ReadonlyMap<string, string> | undefined> {
  const texts = new Map<string, string>();
  if (ids.size === 0) return texts;
  const output = await git(["cat-file", "--batch"], `${[...ids].join("\n")}\n`);
  if (output === undefined) return undefined;
  let offset = 0;
  for (const id of ids) {
    const start = output.indexOf("\n", offset) + 1;
    const size = Number(/ blob (\d+)\n$/.exec(output.toString("utf8", offset, start))?.[1]);
    if (Number.isNaN(size)) return undefined;
    texts.set(id, decodeText(output.subarray(start, start + size)));
    offset = start + size + 1;
  }
  return texts;
}

function explainMissingBase(revision: string, isShallow: string | undefined): string {
  if (isShallow === undefined) return "the inputs are not in a Git repository that git can read";
  return isShallow === "true"
    ? `this shallow clone lacks ${revision} or its merge base. Fetch the history (fetch-depth: 0, GIT_DEPTH: 0 or git fetch --unshallow)`
    : `${revision} is not a revision that shares history with HEAD. Check its name, or fetch it first`;
}
