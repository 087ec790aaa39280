/** A credential plugin that deals with a person: its messages, its terminal, and the time that it may take. */
import { readFileSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { createDeadline, pauseDeadlinesDuring } from "../../../../server/io/async/deadline.ts";
import { createPluginMessageFilter } from "../../../../server/io/cluster/config/pluginMessages.ts";
import type { SignIn, SignInHost } from "../../../../server/io/cluster/ports.ts";
import { dataFile, startApiServer } from "../../../support/apiServer.ts";
import { connectTo } from "../../../support/connectTo.ts";
import { exec, plugin } from "../../../support/credentialCases.ts";
import { eventually } from "../../../support/eventually.ts";
import { folderWith } from "../../../support/folder.ts";

const never = new AbortController().signal;
const deviceMessage = "To sign in, open https://login.example.com/device and enter the code ABCD";
const deviceLogin = `echo "${deviceMessage}" >&2\nuntil [ -e done ]; do sleep 0.05; done`;

/** `script` runs in the plugin's folder before the token is printed. */
async function start(script: string, spec: object = {}, terminal?: "input" | "session") {
  const server = await startApiServer({ tls: true });
  onTestFinished(server.close);
  server.answer("/x", { body: {} });
  const folder = folderWith();
  const text = plugin({ token: "issued-canary" }).replace("\n", () => `\n${script}\n`);
  const user = exec({ command: folder.write("plugin", text, 0o755), ...spec });
  const kubeconfig = server.kubeconfig({ "certificate-authority": dataFile("server.crt.pem") }, user);
  const seen = { text: "", signIns: [] as SignIn[] };
  const signInHost: SignInHost = {
    isAttended: true,
    getTerminal: () => terminal,
    observe(signIn) {
      seen.signIns.push(signIn);
      return { onText: (more) => (seen.text += more), onEnd: () => undefined };
    },
  };
  function connect() {
    const connection = connectTo(kubeconfig, { signInHost });
    if ("problem" in connection) throw new Error(connection.problem);
    onTestFinished(connection.value.close);
    return connection.value;
  }
  return { folder, seen, connect };
}

test("a plugin does not inherit the variable that makes the editor's program a Node.js", async () => {
  vi.stubEnv("ELECTRON_RUN_AS_NODE", "1");
  onTestFinished(() => void vi.unstubAllEnvs());
  const { folder, connect } = await start("env > variables");
  await connect().get("/x", never);
  const variables = readFileSync(`${folder.root}/variables`, "utf8");
  expect(variables).toContain("KUBERNETES_EXEC_INFO=");
  expect(variables).not.toContain("ELECTRON_RUN_AS_NODE");
});

test("the message arrives while the plugin waits, and all connections share one sign-in", async () => {
  const { folder, seen, connect } = await start(deviceLogin);
  const answers = Promise.all([connect().get("/x", never), connect().get("/x", never)]);
  await eventually(() => expect(seen.text).toBe(`${deviceMessage}\n`));
  folder.write("done", "");
  expect([...(await answers), await connect().get("/x", never)].map(({ state }) => state)).toEqual(["ok", "ok", "ok"]);
  expect(seen.signIns).toHaveLength(1);
});

test.each([undefined, "session"] as const)(
  "a cancelled sign-in ends with its children, and waits for a retry (terminal: %s)",
  async (terminal) => {
    const { folder, seen, connect } = await start(`sleep 600 &\necho $! > child\n${deviceLogin}`, {}, terminal);
    const connection = connect();
    const answer = connection.get("/x", never);
    await eventually(() => expect(seen.text).not.toBe(""));
    const child = readFileSync(`${folder.root}/child`, "utf8").trim();
    seen.signIns[0]?.cancel();
    expect(await answer).toMatchObject({ state: "signedOut" });
    await eventually(() => expect(() => process.kill(Number(child), 0)).toThrow());
    vi.useFakeTimers({ toFake: ["performance"] });
    onTestFinished(() => void vi.useRealTimers());
    vi.advanceTimersByTime(3_600_000);
    expect(await connection.get("/x", never)).toMatchObject({ state: "signedOut" });
    expect(seen.signIns).toHaveLength(1);
    folder.write("plugin", plugin({ token: "p" }), 0o755);
    connection.resetBackoff();
    expect(await connection.get("/x", never)).toMatchObject({ state: "ok" });
  },
);

test.each([
  ["Never", "input", false],
  ["IfAvailable", "input", true],
  ["IfAvailable", "session", false],
  ["IfAvailable", undefined, false],
  ["Always", "input", true],
] as const)(
  "interactiveMode %s with the terminal %s is interactive: %s",
  async (interactiveMode, terminal, expected) => {
    const { folder, connect } = await start('printf %s "$KUBERNETES_EXEC_INFO" > info', { interactiveMode }, terminal);
    expect(await connect().get("/x", never)).toMatchObject({ state: "ok" });
    expect(JSON.parse(readFileSync(`${folder.root}/info`, "utf8")).spec.interactive).toBe(expected);
  },
);

test("a plugin that always needs a terminal is not run without one, and the next step names a command", async () => {
  const { seen, connect } = await start("echo ran >&2", { interactiveMode: "Always" }, "session");
  expect(await connect().get("/x", never)).toMatchObject({
    state: "signedOut",
    nextStep: expect.stringMatching(/^Set interactiveMode to IfAvailable .*"kubectl auth whoami --context=test /),
  });
  expect(seen.text).toBe("");
});

test.each([
  ["Enter MFA code: invalid input", "Enter MFA code: invalid input"],
  ["status code: 403", "status code: 403"],
  ["the code: WDJB-MJHT has expired", "the code: [hidden] has expired"],
])("a failure, which may be saved, keeps its reason and no code: %s", async (output, expected) => {
  const { connect } = await start(`echo "${output}" >&2; exit 1`);
  expect(await connect().get("/x", never)).toMatchObject({ message: expect.stringContaining(expected) });
});

function filter(chunks: readonly string[]): string {
  let text = "";
  const messages = createPluginMessageFilter((more) => (text += more), ["from-the-environment"], false);
  for (const chunk of chunks) messages.write(chunk);
  messages.end(["issued-canary"]);
  return text;
}

test.each([
  "Then enter the code: ABCD-EFGH\n",
  "https://login.example.com/device?user_code=ABCD-EFGH\n",
  `Open https://id.example.com/auth?response_type=code&code_challenge=${"x".repeat(43)}&state=${"y".repeat(50)}\n`,
  "authentication: pending, token_type: none\n",
  "Enter MFA code for arn:aws:iam::123456789012:mfa/dev: ",
])("what the person needs is passed on whole: %s", (text) => {
  expect(filter([text])).toBe(text);
});

test.each([
  [["got issued-canary and from-the-environment"], "got [hidden] and [hidden]"],
  [["id_tok", "en: can", "ary\nnext"], "id_token: [hidden]\nnext"],
  [
    ["https://me:canary@id.example.com/?access_token=canary&a=b"],
    "https://[hidden]@id.example.com/?access_token=[hidden]&a=b",
  ],
  [["DB_PASS=canary error: passphrase: canary"], "DB_PASS=[hidden] error: passphrase: [hidden]"],
  [
    ["https://id.example.com/?creds=canary&client_assertion=canary"],
    "https://id.example.com/?creds=[hidden]&client_assertion=[hidden]",
  ],
  [["got from%2Dthe%2Denvironment"], "got [hidden]"],
  [["eyJhbGciOiJub25lIn0.canary.x"], "[hidden]"],
  [["-----BEGIN EC PRIVATE KEY-----\ncanary\n-----END EC PRIVATE KEY-----\nok"], "[hidden]\n[hidden]\n[hidden]\nok"],
  [["\u001b]0;title\u0007\u001b[1mbold\u001b[0m\rnext\u0008"], "bold\nnext\ufffd"],
])("credentials and control characters are not passed on: %j", (chunks, expected) => {
  expect(filter(chunks)).toBe(expected);
});

test("a deadline runs out only after a sign-in has ended", async () => {
  const whenAborted = (signal: AbortSignal) => new Promise((resolve) => signal.addEventListener("abort", resolve));
  const deadline = createDeadline(1);
  await pauseDeadlinesDuring(whenAborted(AbortSignal.timeout(20)));
  expect(deadline.aborted).toBe(false);
  await whenAborted(deadline);
  expect(deadline.reason).toHaveProperty("name", "TimeoutError");
});
