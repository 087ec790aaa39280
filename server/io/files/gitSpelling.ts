/**
 * How Git spells the paths of a working tree whose disk ignores letter case. A deployer checks that tree out on Linux,
 * where only this spelling exists. Like the mounts, the spellings are process-wide.
 */
import path from "node:path";

export interface GitSpelling {
  /** The files and folders of Git's index, relative to the root and with forward slashes. */
  readonly names: ReadonlySet<string>;
  readonly namesByLowerCase: ReadonlyMap<string, string>;
  /** Whether folder listings have Git's spelling. Not in the editor, whose documents are named as on the disk. */
  readonly appliesToListings: boolean;
}

const spellingsByRoot = new Map<string, GitSpelling>();

/** `trackedFiles` is undefined if the disk tells letter cases apart. */
export function setGitSpelling(
  root: string,
  trackedFiles: readonly string[] | undefined,
  appliesToListings: boolean,
): void {
  if (trackedFiles === undefined) return void spellingsByRoot.delete(root);
  const names = new Set<string>();
  for (const file of trackedFiles)
    for (let name = file; name !== "." && !names.has(name); name = path.posix.dirname(name)) names.add(name);
  const namesByLowerCase = new Map([...names].map((name) => [name.toLowerCase(), name]));
  spellingsByRoot.set(root, { names, namesByLowerCase, appliesToListings });
}

export function findGitSpelling(root: string): GitSpelling | undefined {
  return spellingsByRoot.get(root);
}

/**
 * Spells a relative path as Git does. The part that Git does not track yet is spelled as in `diskName`, if that is the
 * same path.
 */
export function spellAsInGit({ names, namesByLowerCase }: GitSpelling, name: string, diskName: string): string {
  if (names.has(name)) return name;
  const segments = (diskName.toLowerCase() === name.toLowerCase() ? diskName : name).split("/");
  return segments.reduce((folder, segment) => {
    const child = folder === "" ? segment : `${folder}/${segment}`;
    return names.has(child) ? child : (namesByLowerCase.get(child.toLowerCase()) ?? child);
  }, "");
}

/** Returns Git's name for an entry of a listed folder. They differ if only the disk has seen a change of case. */
export function spellListedName(folder: string, entryName: string): string {
  for (const [root, spelling] of spellingsByRoot) {
    if (!spelling.appliesToListings || !folder.startsWith(root)) continue;
    const name = path.relative(root, path.join(folder, entryName)).split(path.sep).join("/");
    const gitName = spelling.names.has(name) ? undefined : spelling.namesByLowerCase.get(name.toLowerCase());
    if (gitName !== undefined) return path.posix.basename(gitName);
  }
  return entryName;
}
