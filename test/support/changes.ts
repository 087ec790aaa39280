/** A language server on a Git repository, with what an editor shows of the user's changes. */

import { readFileSync, renameSync, rmSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { onTestFinished } from "vitest";
import {
  CodeLensRequest,
  DidChangeWatchedFilesNotification,
  DidSaveTextDocumentNotification,
  FileChangeType,
} from "vscode-languageserver";
import type { StatusBarState } from "../../shared/messages.ts";
import {
  type ChangesTree,
  changesTreeRequest,
  type OwnershipTreeNode,
  unitProblemsRequest,
} from "../../shared/protocol/units.ts";
import type { LspClient } from "./lspClient.ts";
import type { Repository } from "./repository.ts";
import { startWire, type WireOptions } from "./wire.ts";

export interface EditedRepository extends Omit<Repository, "root"> {
  readonly editor: LspClient;
  uriOf(name: string): string;
  notify(name: string, type?: FileChangeType): Promise<void>;
  /** With `text`, the file is opened with unsaved edits, as in a restored window. */
  open(name: string, text?: string): Promise<void>;
  /** Stops the server before the test ends. */
  stop(): Promise<void>;
  /** Edits a file without saving it. */
  type(name: string, from: string, to: string): Promise<void>;
  save(name: string): Promise<void>;
  /** Discards the file's unsaved edits. */
  close(name: string): Promise<void>;
  remove(name: string, newName?: string): Promise<void>;
  getTree(): Promise<ChangesTree | null>;
  getView(): Promise<string>;
  /** Waits until the view is current and has this text. */
  viewWith(wanted: string | RegExp): Promise<string>;
  /** Waits for a status other than "checking…". */
  getStatus(name: string): Promise<StatusBarState | undefined>;
  getLenses(name: string): Promise<string[]>;
  /** The errors and warnings of an open file. */
  getSquiggles(name: string): Promise<string[]>;
  /** The errors and warnings that Problems has for closed files. */
  getProblems(): Promise<string[]>;
}

function printNodes(nodes: readonly OwnershipTreeNode[], indent = ""): string[] {
  return nodes.flatMap(({ label, description, outcome, kind, children = [] }) => [
    `${indent}${kind === "object" ? `${outcome} ` : ""}${label}${description && ` (${description})`}`,
    ...printNodes(children, `${indent}  `),
  ]);
}

export async function editRepository(
  { root, write, git, commit }: Repository,
  options: WireOptions = {},
): Promise<EditedRepository> {
  const editor = await startWire({ connected: [], folderUri: pathToFileURL(root).href, ...options });
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => (stopping ??= editor.stop());
  onTestFinished(stop);
  const uriOf = (name: string): string => pathToFileURL(path.join(root, name)).href;
  const texts = new Map<string, string>();
  const notify = (name: string, type: FileChangeType = FileChangeType.Changed): Promise<void> =>
    editor.connection.sendNotification(DidChangeWatchedFilesNotification.type, {
      changes: [{ uri: uriOf(name), type }],
    });
  const getTree = (): Promise<ChangesTree | null> => editor.connection.sendRequest(changesTreeRequest, {});
  const getView = async (): Promise<string> => {
    const tree = await getTree();
    return tree === null ? "" : [tree.header, ...printNodes(tree.nodes)].join("\n");
  };
  async function open(name: string, text?: string): Promise<void> {
    if (texts.has(name)) return;
    texts.set(name, text ?? readFileSync(path.join(root, name), "utf8"));
    await editor.open(uriOf(name), texts.get(name) ?? "");
  }
  return {
    ...{ editor, uriOf, write, git, commit, notify, open, stop, getTree, getView },
    async type(name: string, from: string | RegExp, to: string): Promise<void> {
      if (!texts.has(name)) await open(name);
      const text = texts.get(name)?.replace(from, to) ?? "";
      if (text === texts.get(name)) throw new Error(`${name} lacks ${from}`);
      texts.set(name, text);
      await editor.change(uriOf(name), text);
    },
    async save(name: string): Promise<void> {
      write(name, texts.get(name) ?? "");
      await editor.connection.sendNotification(DidSaveTextDocumentNotification.type, {
        textDocument: { uri: uriOf(name) },
      });
      await notify(name);
    },
    async close(name: string): Promise<void> {
      if (texts.delete(name)) await editor.close(uriOf(name));
    },
    async remove(name: string, newName?: string): Promise<void> {
      if (newName === undefined) rmSync(path.join(root, name), { recursive: true });
      else renameSync(path.join(root, name), path.join(root, newName));
      await notify(name, FileChangeType.Deleted);
    },
    viewWith: (wanted: string | RegExp): Promise<string> =>
      editor.until(
        getView,
        (view) =>
          !view.includes("Checking…") && (typeof wanted === "string" ? view.includes(wanted) : wanted.test(view)),
      ),
    getStatus: (name: string) =>
      editor.until(
        async () => editor.statuses.get(uriOf(name)),
        (status) => status !== undefined && status.icon !== "checking",
      ),
    getLenses: async (name: string) =>
      ((await editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri: uriOf(name) } })) ?? []).map(
        ({ range, command }) => `${range.start.line + 1}: ${command?.title}`,
      ),
    getSquiggles: async (name: string) =>
      (await editor.diagnostics(uriOf(name))).flatMap(({ severity = 1, range, message }) =>
        severity > 2 ? [] : `${range.start.line + 1}: ${message}`,
      ),
    async getProblems(): Promise<string[]> {
      const params = { tabs: [...texts.keys()].map(uriOf), previewed: [] };
      const problems = await editor.connection.sendRequest<{ uri: string; severity: string; message: string }[]>(
        unitProblemsRequest,
        params,
      );
      return problems.flatMap(({ uri, severity, message }) =>
        severity === "information" ? [] : `${uri.slice(uriOf("").length + 1)}: ${message}`,
      );
    },
  };
}
