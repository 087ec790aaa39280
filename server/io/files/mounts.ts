/**
 * Folders that exist only in this process: a working tree in which some paths are replaced, to show another Git
 * revision. The readers of `regularFile.ts` look here first, so the index and the renderers read such a folder like any
 * other, and none of it is written to disk. A working tree is mounted onto itself if its links are checked out as text.
 */
import path from "node:path";
import { collectReachable, getOrCompute } from "../../../shared/util/collections.ts";
import { isNormalAbsolutePath } from "./paths.ts";

/** What a mount has at a path, in place of what the working tree has. */
export type MountEntry =
  | { readonly kind: "absent" }
  /** `content` is an error code if the file cannot be read. */
  | { readonly kind: "file"; readonly content: Buffer | string }
  | { readonly kind: "link"; readonly target: string }
  /** `isOnDisk`: the working tree's folder supplies the children that have no entry. */
  | { readonly kind: "folder"; readonly isOnDisk: boolean };

export interface Mount {
  readonly folder: string;
  /** The working tree, and its path with symbolic links resolved. */
  readonly root: string;
  readonly realRoot: string;
  /**
   * The entries by relative path with forward slashes. Links must be listed even if unchanged, since they may lead to a
   * replaced path.
   */
  readonly entries: ReadonlyMap<string, MountEntry>;
}

export interface MountedPath {
  readonly mount: Mount;
  /** The path with the mount's links resolved. It lies outside the mount if a link leads there. */
  readonly realPath: string;
  /** The path on disk that is read if there is no `entry`. */
  readonly diskPath: string;
  readonly entry: Extract<MountEntry, { readonly kind: "file" | "folder" }> | undefined;
  /** For a folder, the children that have an entry. */
  readonly children: ReadonlyMap<string, MountEntry>;
}

interface IndexedMount extends Mount {
  readonly childrenByFolder: ReadonlyMap<string, ReadonlyMap<string, MountEntry>>;
  /** The folders that have an entry below them, at any depth. */
  readonly foldersWithEntries: ReadonlySet<string>;
  /** A cache, because reading one file resolves its path about ten times. */
  readonly resolvedPaths: Map<string, MountedPath | string>;
}

const maxLinkHops = 40;
const noChildren: ReadonlyMap<string, MountEntry> = new Map();
let mounts: readonly IndexedMount[] = [];

/**
 * Makes a mount readable, and returns the function that removes it. If several mounts have the same folder, reads use
 * the one that was added last.
 */
export function addMount(mount: Mount): () => void {
  const childrenByFolder = new Map<string, Map<string, MountEntry>>();
  for (const [name, entry] of mount.entries) {
    const folder = getParentKey(name);
    childrenByFolder.set(folder, (childrenByFolder.get(folder) ?? new Map()).set(path.posix.basename(name), entry));
  }
  const foldersWithEntries = collectReachable(childrenByFolder.keys(), (folder) => [getParentKey(folder)]);
  const indexedMount = { ...mount, childrenByFolder, foldersWithEntries, resolvedPaths: new Map() };
  // A mount of the working tree itself comes last, since that of a revision may lie inside it.
  mounts = mount.folder === mount.root ? [...mounts, indexedMount] : [indexedMount, ...mounts];
  return () => {
    mounts = mounts.filter((other) => other !== indexedMount);
  };
}

/**
 * Resolves a path inside a mount. Returns an error code if it does not exist there, and undefined for a path outside
 * all mounts.
 */
export function findMountedPath(file: string): MountedPath | string | undefined {
  const mount = mounts.find(({ folder }) => startsWithFolder(file, folder));
  if (mount === undefined) return undefined;
  if (!isBesideEntries(mount, file))
    return getOrCompute(mount.resolvedPaths, file, () => resolveMountedPath(mount, file));
  return {
    mount,
    realPath: file,
    diskPath: replaceFolder(file, mount.folder, mount.root),
    entry: undefined,
    children: noChildren,
  };
}

/** Returns the target of a link that exists only in a mount. Undefined for any other path. */
export function readMountedLink(file: string): string | undefined {
  const parent = findMountedPath(path.dirname(file));
  const entry = typeof parent === "object" ? parent.children.get(path.basename(file)) : undefined;
  return entry?.kind === "link" ? entry.target : undefined;
}

/**
 * Returns the path on disk that backs a path. Undefined if a mounted revision replaces that path, or reaches it through
 * a symbolic link.
 */
export function findUnchangedDiskPath(file: string): string | undefined {
  const mounted = findMountedPath(file);
  if (mounted === undefined) return file;
  return typeof mounted === "object" && mounted.entry === undefined && mounted.realPath === file
    ? mounted.diskPath
    : undefined;
}

/**
 * Whether the mount replaces nothing at, above or below a path, so that the path can be read straight from the working
 * tree. That is true for almost all paths.
 */
function isBesideEntries({ folder, entries, foldersWithEntries }: IndexedMount, file: string): boolean {
  if (!isNormalAbsolutePath(file) || !isNormalAbsolutePath(folder)) return false;
  for (let end = folder.length; end < file.length;) {
    const slash = file.indexOf("/", end + 1);
    end = slash < 0 ? file.length : slash;
    const key = file.slice(folder.length + 1, end);
    const entry = entries.get(key);
    if (entry !== undefined && (entry.kind !== "folder" || !entry.isOnDisk)) return false;
    if (entry === undefined && !foldersWithEntries.has(key)) return true;
  }
  return false;
}

function resolveMountedPath(mount: IndexedMount, file: string): MountedPath | string {
  const pendingNames = file.slice(mount.folder.length).split(path.sep).reverse();
  /** The part that is resolved so far, as a key of the mount's entries. */
  let resolved = "";
  let linkHops = 0;
  const leaveMount = (target: string): MountedPath => {
    const diskPath = path.resolve(target, ...pendingNames.reverse());
    return { mount, realPath: diskPath, diskPath, entry: undefined, children: noChildren };
  };
  for (let name = pendingNames.pop(); name !== undefined; name = pendingNames.pop()) {
    if (name === "" || name === ".") continue;
    const parent = mount.entries.get(resolved);
    if (parent?.kind === "file") return "ENOTDIR";
    if (name === "..") {
      if (resolved === "") return leaveMount(path.dirname(mount.realRoot));
      resolved = getParentKey(resolved);
      continue;
    }
    const child = resolved === "" ? name : `${resolved}/${name}`;
    const entry = mount.entries.get(child);
    if (entry === undefined ? parent?.kind === "folder" && !parent.isOnDisk : entry.kind === "absent") return "ENOENT";
    if (entry?.kind !== "link") resolved = child;
    else if (++linkHops > maxLinkHops) return "ELOOP";
    else if (path.isAbsolute(entry.target)) {
      const target = toMountPath(mount, entry.target);
      if (!startsWithFolder(target, mount.folder)) return leaveMount(target);
      resolved = "";
      pendingNames.push(...target.slice(mount.folder.length).split(path.sep).reverse());
    } else pendingNames.push(...entry.target.split("/").reverse());
  }
  const entry = mount.entries.get(resolved);
  return {
    mount,
    realPath: path.join(mount.folder, resolved),
    diskPath: path.join(mount.root, resolved),
    entry: entry?.kind === "file" || entry?.kind === "folder" ? entry : undefined,
    children: mount.childrenByFolder.get(resolved) ?? noChildren,
  };
}

function getParentKey(key: string): string {
  return key.slice(0, Math.max(0, key.lastIndexOf("/")));
}

/** Maps a path in the working tree to the same path in the mount. Any other path is returned as it is. */
export function toMountPath({ folder, root, realRoot }: Omit<Mount, "entries">, file: string): string {
  // Nothing lies beside the root of a drive, so the mount of such a working tree lies inside it.
  if (startsWithFolder(file, folder)) return file;
  const prefix = [root, realRoot].find((candidate) => startsWithFolder(file, candidate));
  return prefix === undefined ? file : replaceFolder(file, prefix, folder);
}

/** Maps a path in the mount to the same path in the working tree. Any other path is returned as it is. */
export function toWorkingTreePath({ folder, root }: Pick<Mount, "folder" | "root">, file: string): string {
  return startsWithFolder(file, folder) ? replaceFolder(file, folder, root) : file;
}

/**
 * If `root` is a mounted Git revision, returns the working tree that the mount is based on. Otherwise returns `root`.
 * External programs such as git must run in the working tree, since a mount exists only in this process.
 */
export function findWorkingTree(root: string): string {
  return mounts.reduce((folder, mount) => toWorkingTreePath(mount, folder), root);
}

/** Like `isWithin`, for paths that are normal. Only the root of a drive ends with a separator. */
export function startsWithFolder(file: string, folder: string): boolean {
  return (
    file.startsWith(folder) &&
    (file.length === folder.length || file[folder.length] === path.sep || folder.endsWith(path.sep))
  );
}

function replaceFolder(file: string, folder: string, newFolder: string): string {
  if (file.length === folder.length) return newFolder;
  const name = file.slice(folder.endsWith(path.sep) ? folder.length : folder.length + 1);
  return newFolder.endsWith(path.sep) ? newFolder + name : newFolder + path.sep + name;
}
