/** Asks the editor to watch the disk, and turns its events into changed files. */

import {
  type Connection,
  DidChangeWatchedFilesNotification,
  FileChangeType,
  type FileEvent,
  WatchKind,
} from "vscode-languageserver";
import { parseGlob } from "../../../shared/manifest/glob.ts";
import type { Log } from "../../io/cluster/ports.ts";
import { findMatchingFiles, isWithin, listFolderAndAncestors, toSlashes } from "../../io/files/public.ts";
import { formatStackWithoutMessage } from "../../io/process/safeStack.ts";
import { scriptGlobs } from "../setup/scripts/fileNames.ts";
import { toFilePaths } from "./editorSettings.ts";

/**
 * The files that results are usually made from. Watching all files would rescan the workspace for each build output and
 * log line.
 */
export const watchedGlobs: readonly string[] = [
  "**/*.{yaml,yml,json}",
  "**/{Kustomization,.sourceignore}",
  // Charts and helmfile
  "**/*.{tpl,gotmpl,tgz}",
  "**/templates/_*",
  "**/{.helmignore,Chart.lock,requirements.lock,helmfile*.lock}",
  // The inputs of ConfigMap and Secret generators
  "**/*.{env,properties,conf,cfg,ini,toml}",
  "**/.env*",
  ...scriptGlobs,
];

/** A commit, a fetch or a branch switch moves the base of the user's changes. */
const gitStateGlobs = ["**/.git/{HEAD,packed-refs}", "**/.git/refs/{heads,remotes}/**"];

export function watchFiles(connection: Connection, log: Log): void {
  const watchers = [
    ...[...watchedGlobs, ...gitStateGlobs].map((globPattern) => ({ globPattern })),
    // Also watch the creation and deletion of any path, to notice folders. When a folder is deleted or moved, editors
    // send no events for the files in it. They can also miss the first files of a new folder.
    { globPattern: "**/*", kind: WatchKind.Create | WatchKind.Delete },
  ];
  connection.client.register(DidChangeWatchedFilesNotification.type, { watchers }).catch((error: unknown) => {
    log("warn", `Changes of files on disk are not noticed. ${formatStackWithoutMessage(error)}`);
  });
}

const watchedPatterns = [...watchedGlobs, ...gitStateGlobs].map(parseGlob);

function isWatched(file: string): boolean {
  return watchedPatterns.some((pattern) => pattern.test(toSlashes(file)));
}

/** A file event does not say whether its path is a folder, so this guesses from the name. */
function mayBeFolder({ uri }: FileEvent): boolean {
  return !/\.\w+$|\/(?:\.git|node_modules)(?:\/|$)/.test(uri);
}

export interface DiskChanges {
  readonly files: readonly string[];
  readonly mayHaveDeletedFolder: boolean;
  /** The new paths that may be folders. */
  readonly newFolders: readonly string[];
}

export function readFileEvents(events: readonly FileEvent[]): DiskChanges {
  const toPaths = (selected: readonly FileEvent[]): readonly string[] => toFilePaths(selected.map(({ uri }) => uri));
  const creations = events.filter(({ type }) => type === FileChangeType.Created);
  return {
    files: [
      ...toPaths(events.filter(({ type }) => type !== FileChangeType.Created)),
      ...toPaths(creations).filter(isWatched),
    ],
    mayHaveDeletedFolder: events.some((event) => event.type === FileChangeType.Deleted && mayBeFolder(event)),
    newFolders: toPaths(creations.filter(mayBeFolder)),
  };
}

/** Lists the watched files below these folders. Folders outside the workspace are not read. */
export async function listWatchedFiles(
  folders: readonly string[],
  workspaceRoots: readonly string[],
): Promise<readonly string[]> {
  const outermostFolders = selectOutermost(folders).filter((folder) =>
    workspaceRoots.some((root) => isWithin(folder, root)),
  );
  const files = await findMatchingFiles(
    { globs: ["**/*"], roots: outermostFolders, allowedRoots: workspaceRoots },
    () => undefined,
  );
  return files.filter(isWatched);
}

function selectOutermost(folders: readonly string[]): readonly string[] {
  const all = new Set(folders);
  return folders.filter(
    (folder) => !listFolderAndAncestors(folder).some((ancestor) => ancestor !== folder && all.has(ancestor)),
  );
}
