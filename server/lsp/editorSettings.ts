/**
 * Reads the editor's settings per workspace folder, since each may target a different cluster. Settings arrive as arbitrary
 * nested JSON; missing or mistyped values get their defaults.
 */
import path from "node:path";
import { fileURLToPath } from "node:url";
import type { Connection, WorkspaceFolder } from "vscode-languageserver";
import { type Setting, type Settings, settings } from "../../shared/settings.ts";
import type { Log } from "../cluster/ports.ts";
import { formatStackWithoutMessage } from "../common/safeStack.ts";
import type { FolderSettings } from "../model/session.ts";

export interface AllSettings {
  /** The window-level settings. */
  readonly settings: Settings;
  readonly folders: readonly FolderSettings[];
}

/** Requests the window and folder settings; undefined if the editor doesn't respond. */
export async function requestSettings(
  connection: Connection,
  folders: readonly WorkspaceFolder[],
  log: Log,
): Promise<AllSettings | undefined> {
  const onDisk = folders.flatMap(({ uri }) => {
    const root = toFilePath(uri);
    return root === undefined ? [] : [{ uri, root }];
  });
  const section = "fieldOwnership";
  try {
    const items = [{ section }, ...onDisk.map(({ uri }) => ({ scopeUri: uri, section }))];
    const [own, ...perFolder] = (await connection.workspace.getConfiguration(items)) as readonly unknown[];
    if (own === undefined || own === null) return undefined;
    return {
      settings: readSettings(own),
      folders: onDisk.map(({ root }, index) => ({ path: root, settings: readSettings(perFolder[index] ?? own) })),
    };
  } catch (error) {
    log("warn", `The editor did not send its settings. ${formatStackWithoutMessage(error)}`);
    return undefined;
  }
}

/** Uses the same settings for all folders, for editors without per-folder settings. */
export function shareSettingsAcrossFolders(settings: Settings, roots: readonly string[]): AllSettings {
  return { settings, folders: roots.map((root) => ({ path: root, settings })) };
}

/** Returns the paths of the workspace folders that are on disk. */
export function listWorkspaceRoots(folders: readonly WorkspaceFolder[] | null | undefined): string[] {
  return (folders ?? []).flatMap(({ uri }) => toFilePath(uri) ?? []);
}

/** The path of a file's URI; undefined for buffers that no file holds. */
export function toFilePath(uri: string): string | undefined {
  try {
    return uri.startsWith("file:") ? path.normalize(fileURLToPath(uri)) : undefined;
  } catch {
    return undefined;
  }
}

/** Converts the editor's raw JSON to typed settings. */
export function readSettings(sent: unknown): Settings {
  const table = Object.entries<Setting<unknown>>(settings);
  const read = Object.fromEntries(
    table.map(([name, setting]) => [name, acceptSetting(readNested(sent, name), setting)]),
  ) as unknown as Settings;
  const chosen = readNested(sent, "cluster.chosenByWorkspace");
  return chosen === "kubeconfig" || chosen === "context" ? { ...read, "cluster.chosenByWorkspace": chosen } : read;
}

function readNested(sent: unknown, name: string): unknown {
  let value = sent;
  for (const key of name.split(".")) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, key)) return undefined;
    value = (value as Readonly<Record<string, unknown>>)[key];
  }
  return value;
}

function acceptSetting(value: unknown, setting: Setting<unknown>): unknown {
  if (Array.isArray(setting.default)) return Array.isArray(value) ? value.filter((item) => typeof item === "string") : setting.default;
  if (typeof setting.default === "object") return readTexts(value);
  const isValid = typeof value === typeof setting.default && (setting.values?.includes(value) ?? true);
  return isValid ? value : setting.default;
}

/** Reads a map of strings, dropping other values. */
function readTexts(value: unknown): Readonly<Record<string, string>> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return {};
  return Object.fromEntries(Object.entries(value).filter((entry): entry is [string, string] => typeof entry[1] === "string"));
}
