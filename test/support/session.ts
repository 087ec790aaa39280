/** A session on a folder of its own, offline unless a cluster is given. */
import path from "node:path";
import { createCatalog } from "../../server/desiredState/catalog/catalog.ts";
import { readSettings } from "../../server/editor/lsp/editorSettings.ts";
import type { Session } from "../../server/editor/session/model.ts";
import { createSession } from "../../server/editor/session/openSession.ts";
import type { Cluster, Log } from "../../server/io/cluster/ports.ts";
import { createWorkspaceFiles } from "../../server/io/files/files.ts";
import { folderWith } from "./folder.ts";

export interface SessionFixture {
  readonly session: Session;
  readonly root: string;
  readonly write: (name: string, text: string) => string;
  /** Opens a file of the folder, on disk or not, under its name. */
  open(name: string, text: string): void;
}

export interface SessionOverrides {
  /** Nested, as an editor sends them below `fieldOwnership`. */
  readonly settings?: object;
  /** By folder below the root. */
  readonly folders?: Readonly<Record<string, object>>;
  readonly cluster?: Cluster;
  readonly connected?: readonly string[] | undefined;
  readonly trusted?: boolean;
  readonly flags?: boolean;
  readonly debounceMs?: number;
  readonly keepsFresh?: boolean;
  readonly readsReleasesOfObjects?: boolean;
  readonly now?: () => number;
  readonly log?: Log;
}

export function startSession(
  tree: Readonly<Record<string, string>> = {},
  options: SessionOverrides = {},
): SessionFixture {
  const { root, write } = folderWith(tree);
  const {
    cluster,
    connected,
    folders = {},
    trusted = true,
    flags = false,
    debounceMs = 20,
    keepsFresh = false,
  } = options;
  const { now = () => Date.parse("2026-01-02T00:00:00Z") } = options;
  // A busy machine must not be mistaken for a hung disk.
  const files = createWorkspaceFiles({ roots: [root], liveGlobs: [] });
  const session = createSession({
    settings: readSettings({
      live: { files: ["live/**"] },
      cluster: { connect: cluster === undefined ? "off" : "auto" },
      ...options.settings,
    }),
    folders: Object.entries(folders).map(([name, settings]) => ({
      path: path.join(root, name),
      settings: readSettings(settings),
    })),
    trusted,
    flags,
    ...(connected && { connected }),
    files,
    renderings: createCatalog(files),
    now,
    debounceMs,
    // A busy machine must not be mistaken for a hung disk.
    diskTimeoutMs: 60_000,
    keepsFresh,
    readsReleasesOfObjects: options.readsReleasesOfObjects === true,
    ...(options.log && { log: options.log }),
    ...(cluster === undefined ? {} : { cluster: async () => cluster }),
  });
  return {
    session,
    root,
    write,
    open: (name, text) => session.open({ uri: name, path: path.join(root, name), text, version: 1 }),
  };
}
