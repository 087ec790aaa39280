/**
 * Reads the editor's settings per workspace folder, since each may target a different cluster. Settings arrive as
 * arbitrary nested JSON; missing or mistyped values get their defaults.
 */
import path from "node:path";
import { fileURLToPath } from "node:url";
import type { Connection, WorkspaceFolder } from "vscode-languageserver";
import { type SettingDefinition, type Settings, settings } from "../../../shared/settings.ts";
import type { FolderSettings } from "../../applyPlan/types/public.ts";
import type { Log } from "../../io/cluster/ports.ts";
import { formatStackWithoutMessage } from "../../io/process/safeStack.ts";

export interface WindowAndFolderSettings {
  /** The window-level settings. */
  readonly settings: Settings;
  readonly folders: readonly FolderSettings[];
}

/** Requests the window and folder settings; undefined if the editor doesn't respond. */
export async function requestSettings(
  connection: Connection,
  folders: readonly WorkspaceFolder[],
  log: Log,
): Promise<WindowAndFolderSettings | undefined> {
  const foldersOnDisk = folders.flatMap(({ uri }) => {
    const root = toFilePath(uri);
    return root === undefined ? [] : [{ uri, root }];
  });
  const section = "fieldOwnership";
  try {
    const items = [{ section }, ...foldersOnDisk.map(({ uri }) => ({ scopeUri: uri, section }))];
    const [windowSettings, ...folderSettings] = (await connection.workspace.getConfiguration(
      items,
    )) as readonly unknown[];
    if (windowSettings === undefined || windowSettings === null) return undefined;
    return {
      settings: readSettings(windowSettings),
      folders: foldersOnDisk.map(({ root }, index) => ({
        path: root,
        settings: readSettings(folderSettings[index] ?? windowSettings),
      })),
    };
  } catch (error) {
    log("warn", `The editor did not send its settings. ${formatStackWithoutMessage(error)}`);
    return undefined;
  }
}

/** Uses the same settings for all folders, for editors without per-folder settings. */
export function shareSettingsAcrossFolders(settings: Settings, roots: readonly string[]): WindowAndFolderSettings {
  return { settings, folders: roots.map((root) => ({ path: root, settings })) };
}

/** Returns the paths of the workspace folders that are on disk. */
export function listWorkspaceRoots(folders: readonly WorkspaceFolder[] | null | undefined): string[] {
  return toFilePaths((folders ?? []).map(({ uri }) => uri));
}

export function toFilePaths(uris: readonly string[]): string[] {
  return uris.flatMap((uri) => toFilePath(uri) ?? []);
}

/** Converts a `file:` URI to a path; undefined for other URIs, such as unsaved buffers. */
export function toFilePath(uri: string): string | undefined {
  try {
    return uri.startsWith("file:") ? path.normalize(fileURLToPath(uri)) : undefined;
  } catch {
    return undefined;
  }
}

/** Converts the editor's raw JSON to typed settings. */
export function readSettings(rawSettings: unknown): Settings {
  const settingDefinitions = Object.entries<SettingDefinition<unknown>>(settings);
  const parsedSettings = Object.fromEntries(
    settingDefinitions.map(([name, setting]) => [name, toValidSetting(readNestedSetting(rawSettings, name), setting)]),
  ) as unknown as Settings;
  const chosenByWorkspace = readNestedSetting(rawSettings, "cluster.chosenByWorkspace");
  return chosenByWorkspace === "kubeconfig" || chosenByWorkspace === "context"
    ? { ...parsedSettings, "cluster.chosenByWorkspace": chosenByWorkspace }
    : parsedSettings;
}

function readNestedSetting(rawSettings: unknown, dottedName: string): unknown {
  let value = rawSettings;
  for (const key of dottedName.split(".")) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, key)) return undefined;
    value = (value as Readonly<Record<string, unknown>>)[key];
  }
  return value;
}

function toValidSetting(value: unknown, setting: SettingDefinition<unknown>): unknown {
  if (Array.isArray(setting.default))
    return Array.isArray(value) ? value.filter((item) => typeof item === "string") : setting.default;
  if (typeof setting.default === "object") return readStringMap(value);
  const isValid = typeof value === typeof setting.default && (setting.values?.includes(value) ?? true);
  return isValid ? value : setting.default;
}

/** Reads a map of strings, dropping other values. */
function readStringMap(value: unknown): Readonly<Record<string, string>> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return {};
  return Object.fromEntries(
    Object.entries(value).filter((entry): entry is [string, string] => typeof entry[1] === "string"),
  );
}
