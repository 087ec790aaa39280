/**
 * What differs in a local desktop window. The editor suites run in code-server, whose extension host is always remote.
 */
import os from "node:os";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import type * as vscode from "vscode";
import { openConnectionStore } from "../../client/connections.ts";
import { registerSample } from "../../client/sample.ts";

interface FakeUri {
  readonly scheme: string;
  readonly fsPath: string;
}

const { env, executeCommand, handlers, tabGroups } = vi.hoisted(() => ({
  tabGroups: { activeTabGroup: { activeTab: { label: "Welcome", input: undefined } }, close: vi.fn() },
  env: { remoteName: undefined as string | undefined },
  executeCommand: vi.fn(),
  handlers: new Map<string, () => Promise<void>>(),
}));

// Test files share their loaded modules, which would keep another file's mock.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());

vi.mock("vscode", () => ({
  env,
  window: { tabGroups },
  commands: { executeCommand, registerCommand: (name: string, run: () => Promise<void>) => handlers.set(name, run) },
  workspace: { workspaceFolders: undefined, fs: { copy: async () => undefined } },
  Uri: {
    file: (fsPath: string): FakeUri => ({ scheme: "file", fsPath }),
    joinPath: ({ scheme, fsPath }: FakeUri, name: string): FakeUri => ({ scheme, fsPath: `${fsPath}/${name}` }),
  },
  EventEmitter: class {
    fire = vi.fn();
  },
}));

afterEach(() => vi.restoreAllMocks());

test("the sample opens as a folder on disk, not as a virtual workspace, and the walkthrough is closed first", async () => {
  const extensionUri = { scheme: "file", fsPath: "/extension" };
  registerSample({ extensionUri, globalStorageUri: { scheme: "vscode-userdata", fsPath: "/storage" } } as never);
  await handlers.get("fieldOwnership.openSample")?.();
  expect(executeCommand).toHaveBeenCalledWith(
    "vscode.openFolder",
    { scheme: "file", fsPath: "/storage/sample" },
    expect.anything(),
  );
  expect(tabGroups.close).toHaveBeenCalledWith(tabGroups.activeTabGroup.activeTab);
  expect(tabGroups.close).toHaveBeenCalledBefore(executeCommand);
});

const shop = { context: "shop", server: "https://shop.example.com", identity: "shop-identity" };

function createState(values = new Map<string, unknown>()): vscode.Memento {
  return {
    keys: () => [...values.keys()],
    get: (key: string, fallback?: unknown) => values.get(key) ?? fallback,
    update: async (key, value) => void values.set(key, value),
  };
}

function openWindow(globalState: vscode.Memento, hostname: string, remoteName?: string) {
  vi.spyOn(os, "hostname").mockReturnValue(hostname);
  env.remoteName = remoteName;
  return openConnectionStore(globalState, createState());
}

test("a connection outlasts a change of the laptop's hostname", async () => {
  const state = createState();
  await openWindow(state, "laptop.home").add(shop);
  expect(openWindow(state, "laptop.office").list()).toMatchObject([shop]);
});

test("a connection holds only on the machine where it was approved", async () => {
  const state = createState();
  await openWindow(state, "laptop").add(shop);
  await openWindow(state, "build-1", "ssh-remote").add({ ...shop, identity: "remote-identity" });
  expect(openWindow(state, "build-2", "ssh-remote").list()).toEqual([]);
  expect(openWindow(state, "build-1", "ssh-remote").list()).toMatchObject([{ identity: "remote-identity" }]);
  expect(openWindow(state, "laptop").list()).toMatchObject([shop]);
});

test("a connection that 0.3.0 stored by hostname is kept, and can be removed", async () => {
  const store = openWindow(createState(new Map([["agreedConnections", [{ ...shop, machine: "laptop" }]]])), "laptop");
  expect(store.list()).toMatchObject([shop]);
  await store.remove(shop);
  expect(store.list()).toEqual([]);
});
