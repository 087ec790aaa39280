/**
 * What the runner needs of an editor: code-server here, a desktop VS Code where one can be downloaded. Playwright
 * drives the page of both.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Page } from "./playwright.ts";

export interface Editor {
  /** Installs a .vsix into a folder of extensions; `data` is a folder that the editor may fill. */
  install(vsix: string, data: string, extensions: string): void;
  /** Opens a workspace and returns the page that shows it. */
  open(options: OpenOptions): Promise<Page>;
}

export interface OpenOptions {
  /** A folder or a `.code-workspace` file; without it, the window is empty. */
  readonly workspace?: string;
  /** A folder for the data of this launch alone. */
  readonly data: string;
  readonly extensions: string;
  readonly trusted: boolean;
  readonly env: Readonly<Record<string, string>>;
  /**
   * To be called with a way to end each process as soon as it is started, so that it also ends if a later step fails.
   */
  atEnd(end: () => unknown): void;
}

/**
 * For every launch: nothing saves by itself, nothing pops up, dialogs are part of the page, and pictures look alike.
 */
const userSettings = {
  "files.autoSave": "off",
  "telemetry.telemetryLevel": "off",
  "update.mode": "none",
  "extensions.autoCheckUpdates": false,
  "chat.disableAIFeatures": true,
  "security.workspace.trust.startupPrompt": "never",
  "workbench.startupEditor": "none",
  "workbench.editor.useModal": "off",
  "workbench.colorTheme": "Default Dark Modern",
  "workbench.secondarySideBar.defaultVisibility": "hidden",
  "workbench.layoutControl.enabled": false,
  "workbench.activityBar.location": "hidden",
  "workbench.quickOpen.closeOnFocusLost": false,
  "window.commandCenter": false,
  "window.dialogStyle": "custom",
  "editor.minimap.enabled": false,
  "editor.cursorBlinking": "solid",
};

/** Writes the user settings into the folder where the editor looks for them. */
export function writeUserSettings(folder: string): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, "settings.json"), JSON.stringify(userSettings));
}
