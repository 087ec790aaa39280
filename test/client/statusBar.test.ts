import { afterAll, expect, test, vi } from "vitest";
import { registerStatusBarItem } from "../../client/statusBar.ts";
import { type StatusBarParams, showStatusMenuCommand } from "../../shared/messages.ts";
import { changesStatusUri, showChangesCommand } from "../../shared/protocol/units.ts";

const { item, window } = vi.hoisted(() => {
  const item = {
    text: "",
    command: undefined as unknown,
    isShown: false,
    show: () => void Object.assign(item, { isShown: true }),
    hide: () => void Object.assign(item, { isShown: false }),
  };
  return { item, window: { createStatusBarItem: () => item, onDidChangeActiveTextEditor: vi.fn() } };
});

// Test files share their loaded modules, which would keep another file's mock.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());

vi.mock("vscode", () => ({
  window,
  workspace: { onDidCloseTextDocument: vi.fn() },
  commands: { executeCommand: vi.fn() },
  StatusBarAlignment: { Right: 2 },
  ThemeColor: class {},
  Disposable: { from: vi.fn() },
}));

test("while the review has the focus, the status item follows the reviewed file and opens its menu", () => {
  const onNotification = vi.fn<(type: string, listener: (params: StatusBarParams) => void) => void>();
  const onReviewFocus = vi.fn<(listener: (uri: string | undefined) => void) => void>();
  const client = { onNotification, protocol2CodeConverter: { asUri: (uri: string) => new URL(uri) } };
  registerStatusBarItem(client as never, onReviewFocus as never);
  const sendStatus = onNotification.mock.calls[0]?.[1] ?? expect.unreachable();
  const focusReview = onReviewFocus.mock.calls[0]?.[0] ?? expect.unreachable();
  const uri = "file:///shop/web.yaml";

  sendStatus({ uri, status: { icon: "fails", text: "1 apply conflict", tooltip: "" } });
  expect(item.isShown).toBe(false);
  focusReview(uri);
  expect(item).toMatchObject({
    isShown: true,
    text: "$(error) 1 apply conflict",
    command: { command: showStatusMenuCommand, arguments: [{ uri }] },
  });
  sendStatus({ uri, status: { icon: "unchanged", text: "no change", tooltip: "" } });
  expect(item.text).toBe("$(check) no change");
  sendStatus({ uri: changesStatusUri, status: { icon: "fails", text: "prod: 1 apply conflict", tooltip: "" } });
  expect(item).toMatchObject({
    text: "$(check) no change · $(error) other files fail",
    tooltip: expect.stringContaining("prod: 1 apply conflict"),
    command: { command: showStatusMenuCommand },
  });
  sendStatus({ uri: changesStatusUri, status: { icon: "dataLoss", text: "data loss: PVC a/b", tooltip: "" } });
  expect(item).toMatchObject({
    text: "$(warning) data loss: PVC a/b · this file: no change",
    command: showChangesCommand,
  });
  sendStatus({ uri: changesStatusUri });
  focusReview(undefined);
  expect(item).toMatchObject({ isShown: false, command: showStatusMenuCommand });
});
