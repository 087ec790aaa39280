import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { connect } from "../../client/connect.ts";

const { window, workspace, executeCommand, trustListeners } = vi.hoisted(() => {
  const trustListeners = new Set<() => Promise<void>>();
  return {
    trustListeners,
    executeCommand: vi.fn(),
    window: {
      showInformationMessage: vi.fn(),
      activeTextEditor: undefined,
      visibleTextEditors: [] as object[],
      tabGroups: { all: [] },
    },
    workspace: {
      isTrusted: true,
      workspaceFolders: undefined as object[] | undefined,
      onDidGrantWorkspaceTrust(listener: () => Promise<void>) {
        trustListeners.add(listener);
        return { dispose: () => trustListeners.delete(listener) };
      },
    },
  };
});

// Test files share their loaded modules, which would keep another file's mock.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());

vi.mock("vscode", () => ({ window, workspace, commands: { executeCommand } }));

const target = {
  context: "shop",
  server: "https://shop.example.com",
  identity: "i",
  question: "Connect to shop?",
  detail: "",
};
const request = vi.fn(async () => ({ ...target, connected: false }));
const add = vi.fn();
const host = {
  request,
  connections: { add },
  register: (disposable: unknown) => disposable,
  logError: vi.fn(),
} as never;
const manifest = {
  uri: { scheme: "file", path: "/web.yaml", toString: () => "file:///web.yaml" },
  languageId: "yaml",
  getText: () => "apiVersion: v1\nkind: Service\nmetadata:\n  name: web\n",
};
const announcement = "Connected to context shop. Open a manifest to see what its apply will do.";

/** The user clicks these buttons wherever they are offered, and dismisses every other message. */
function clickOn(...buttons: readonly string[]): void {
  window.showInformationMessage.mockImplementation(async (...items: string[]) =>
    items.find((item) => buttons.includes(item)),
  );
}

const listMessages = (): readonly string[] => window.showInformationMessage.mock.calls.map(([text]) => text);

async function grantTrust(): Promise<void> {
  workspace.isTrusted = true;
  await Promise.all([...trustListeners].map((listener) => listener()));
}

beforeEach(() => {
  vi.clearAllMocks();
  trustListeners.clear();
  window.visibleTextEditors = [];
  workspace.isTrusted = true;
  workspace.workspaceFolders = undefined;
});

test("the command resumes once after trust is granted, for the file that was in front", async () => {
  workspace.isTrusted = false;
  window.visibleTextEditors = [{ document: manifest }];
  clickOn("Manage Workspace Trust", "Connect");
  await connect(host, undefined);
  await connect(host, undefined);
  expect(request).not.toHaveBeenCalled();
  window.visibleTextEditors = [];
  await grantTrust();
  expect(request).toHaveBeenCalledExactlyOnceWith(expect.anything(), { uri: "file:///web.yaml" });
  expect(add).toHaveBeenCalledOnce();
});

test("trust alone connects to nothing", async () => {
  workspace.isTrusted = false;
  clickOn("Manage Workspace Trust");
  await connect(host, undefined);
  await grantTrust();
  expect(listMessages().at(-1)).toBe("Connect to shop?");
  expect(add).not.toHaveBeenCalled();
});

test("dismissing the offer of trust cancels the command", async () => {
  workspace.isTrusted = false;
  clickOn();
  await connect(host, undefined);
  await vi.waitFor(() => expect(trustListeners.size).toBe(0));
  await grantTrust();
  expect(request).not.toHaveBeenCalled();
});

test.each([
  { folders: [{ uri: "file:///repository" }], button: "Check Workspace", command: "fieldOwnership.checkWorkspace" },
  { folders: undefined, button: "Open Live Object…", command: "fieldOwnership.openLiveObjectByName" },
])("without an open file, the connection is announced with $button", async ({ folders, button, command }) => {
  workspace.workspaceFolders = folders;
  clickOn("Connect", button);
  await connect(host, undefined);
  expect(listMessages()).toEqual(["Connect to shop?", announcement]);
  await vi.waitFor(() => expect(executeCommand).toHaveBeenCalledWith(command));
});

test("beside a manifest, no notification follows the question", async () => {
  window.visibleTextEditors = [{ document: manifest }];
  clickOn("Connect");
  await connect(host, undefined);
  expect(listMessages()).toEqual(["Connect to shop?"]);
});
