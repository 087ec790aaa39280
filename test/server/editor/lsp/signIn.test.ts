import { expect, onTestFinished, test, vi } from "vitest";
import { createEditorSignIn, readPluginMessage } from "../../../../server/editor/lsp/signIn.ts";

function start(isOwnExtension = true) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const sendNotification = vi.fn(async (_type: unknown, _params?: unknown) => undefined);
  const onSignedIn = vi.fn();
  const host = createEditorSignIn({ sendNotification, onNotification: vi.fn() }, isOwnExtension, onSignedIn);
  return {
    sent: sendNotification.mock.calls,
    onSignedIn,
    observe: () => host.observe({ context: "prod", cancel: vi.fn() }),
  };
}

test.each([
  ["open the page https://login.example.com/device and enter the code F7QX2LBN to go on.", "F7QX2LBN"],
  ["Open:\n\nhttps://login.example.com/device\n\nThen enter the code:\n\nABCD-EFGH\n", "ABCD-EFGH"],
  [
    "Please enter the following code when asked in your browser: WDJB-MJHT\nhttps://login.example.com/device",
    "WDJB-MJHT",
  ],
  ["Outdated, see https://docs.example.com. Visit https://login.example.com/device.", undefined],
])("the address and the code are found in %j", (output, code) => {
  expect(readPluginMessage(output)).toMatchObject({ address: "https://login.example.com/device", code });
});

test("a plugin that warns and goes on is not shown", () => {
  const { sent, onSignedIn, observe } = start();
  const observer = observe();
  observer.onText("a newer version exists\n");
  observer.onEnd({ state: "signedIn" });
  vi.runAllTimers();
  expect([sent, onSignedIn.mock.calls]).toEqual([[], []]);
});

test("another editor gets the message as text, and the cluster is read again after the sign-in", () => {
  const { sent, onSignedIn, observe } = start(false);
  const observer = observe();
  observer.onText("Enter the code ABCD\n");
  vi.runAllTimers();
  observer.onEnd({ state: "signedIn" });
  expect(sent).toEqual([["window/showMessage", { type: 2, message: "Sign in to prod: Enter the code ABCD" }]]);
  expect(onSignedIn).toHaveBeenCalledOnce();
});

test("a failure is shown once with its command, until a sign-in succeeds", () => {
  const { sent, observe } = start();
  const failure = { state: "failed", problem: "ended", nextStep: "Sign in", command: "kubectl auth whoami" } as const;
  for (const outcome of [failure, failure, { state: "signedIn" } as const, failure]) observe().onEnd(outcome);
  const notification = [
    "fieldOwnership/signInFailed",
    { text: "Not signed in to prod. Sign in. The plugin ended", command: "kubectl auth whoami" },
  ];
  expect(sent).toEqual([notification, notification]);
});
