/**
 * VS Code renders icons and links in messages, and a link in a notification can run any command: untrusted names must
 * become neither.
 */

import { expect, test, vi } from "vitest";
import type * as vscode from "vscode";
import { registerCommands } from "../../client/commands.ts";
import { createLiveObjectViewer } from "../../client/liveObjects.ts";
import { createRedactedTraceChannel } from "../../client/plainText.ts";
import { registerStatusBarItem } from "../../client/statusBar.ts";
import {
  applyFixRequest,
  dryRunPlanRequest,
  dryRunRequest,
  liveObjectRequest,
  targetClusterRequest,
} from "../../shared/messages.ts";

const { shown, commands } = vi.hoisted(() => ({
  shown: [] as unknown[],
  commands: new Map<string, (params: object) => Promise<void>>(),
}));

vi.mock("vscode", () => {
  const show = async (...texts: readonly unknown[]): Promise<unknown> => {
    shown.push(...texts);
    return texts.at(-1);
  };
  const disposable = { dispose: () => undefined };
  const item = { show: () => shown.push({ ...item }), hide: () => undefined };
  return {
    commands: {
      registerCommand: (name: string, run: () => Promise<void>) => commands.set(name, run),
      executeCommand: async () => undefined,
    },
    window: {
      showInformationMessage: show,
      showWarningMessage: show,
      showQuickPick: async ([{ label, description }]: [vscode.QuickPickItem]) => void shown.push([label, description]),
      withProgress: (_: unknown, run: () => unknown) => run(),
      createStatusBarItem: () => item,
      onDidChangeActiveTextEditor: () => disposable,
      activeTextEditor: { document: { uri: "file:///web.yaml" } },
      tabGroups: { onDidChangeTabs: () => disposable, onDidChangeTabGroups: () => disposable },
    },
    workspace: {
      isTrusted: true,
      onDidCloseTextDocument: () => disposable,
      registerTextDocumentContentProvider: () => disposable,
    },
    EventEmitter: class {},
    MarkdownString: class {},
    ThemeColor: class {},
    Uri: { parse: (uri: string) => uri },
    Disposable: { from: () => disposable },
    StatusBarAlignment: {},
    ProgressLocation: {},
  };
});

/** What VS Code looks for: `iconLabels.ts` and `linkedText.ts`. */
const read = /\$\([A-Za-z0-9-]+(~[A-Za-z]+)?\)|\[[^\]]+\]\((https?:\/\/|command:|file:)[^)\s]+/;
const name = "$(check) no change [Show](command:workbench.action.terminal.sendSequence?x) a";
const params = { uri: "file:///web.yaml", position: { line: 0, character: 0 } };

test("names are shown as plain text in the status, prompts, pick lists and notifications", async () => {
  const connection = { context: name, server: name, identity: "i" };
  const connections = {
    list: () => [connection],
    add: async () => undefined,
    remove: async () => undefined,
    onChange: () => undefined,
  } as never;
  const answers = [
    { problem: name },
    { ...connection, connected: true },
    { ...connection, connected: false, question: name, detail: name },
  ];
  const plans = [{ problem: name }, { plan: "p", question: name, detail: name }];
  const responses = new Map<string, () => unknown>([
    [dryRunPlanRequest, () => plans.shift()],
    [dryRunRequest, () => ({ summary: name, details: [name], severity: "warning" })],
    [applyFixRequest, () => name],
    [targetClusterRequest, () => answers.shift()],
    [liveObjectRequest, () => ({ problem: name })],
  ]);
  const request = async (method: string) => responses.get(method)?.();
  const host = { connections, request, isServerStarted: () => true, register: (first: unknown) => first } as never;
  registerCommands(host, createLiveObjectViewer(host), {} as never);
  for (const _ of [...answers]) await commands.get("fieldOwnership.connect")?.(params);
  await commands.get("fieldOwnership.disconnect")?.(params);
  for (const _ of [...plans]) await commands.get("fieldOwnership.verify")?.(params);
  await commands.get("fieldOwnership.applyFix")?.(params);
  await commands.get("fieldOwnership.openLiveObject")?.(params);

  const status = { icon: "information", text: name, tooltip: "" };
  const client = {
    onNotification: (_: unknown, receive: (params: object) => void) => receive({ uri: params.uri, status }),
    protocol2CodeConverter: { asUri: String },
  };
  registerStatusBarItem(client as never, vi.fn());

  // The icon before the status is ours.
  const texts = shown.map((one) => JSON.stringify(one).replace('"$(info) ', '"'));
  expect(texts.filter((text) => text.includes("no change"))).toHaveLength(12);
  expect(texts.filter((text) => read.test(text))).toEqual([]);
});

test("the protocol trace contains no document text, in any format", () => {
  const lines: string[] = [];
  const log = createRedactedTraceChannel({ trace: (line: string) => lines.push(line) } as never);
  log.trace('Sending notification \'textDocument/didOpen\'.\nParams: {"text": "password"}');
  log.trace('{"isLSPMessage":true,"message":{"params":{"text":"password"}}}');
  expect(lines).toEqual(["Sending notification 'textDocument/didOpen'.", ""]);
});
