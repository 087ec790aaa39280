/**
 * `npm run demo`. It is bundled first, which takes a fraction of the time that Node needs to load the sources one by
 * one.
 */
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { stripVTControlCharacters, styleText } from "node:util";
import { defaultCheckOptions } from "../server/cli/flags/arguments.ts";
import { toWorkspaceOptions } from "../server/cli/inputs/workspaceOptions.ts";
import { runCommandLine } from "../server/cli/run.ts";
import type { Session } from "../server/editor/session/model.ts";
import { openSession } from "../server/editor/session/openSession.ts";
import { createLineIndex } from "../shared/manifest/lineIndex.ts";
import { composeCommandLine } from "../shared/ownership/wording/kubectlCommands.ts";

/**
 * The examples are copied out of this repository, whose test data would be indexed and whose commits would count as
 * their history.
 */
const root = realpathSync(mkdtempSync(path.join(tmpdir(), "field-ownership-demo-")));
process.once("exit", () => rmSync(root, { recursive: true, force: true }));
cpSync(path.resolve(import.meta.dirname, "../examples"), path.join(root, "examples"), { recursive: true });

const files = ["storefront", "settings", "network-policy", "order-webhook"].map((name) => `examples/shop/${name}.yaml`);

/** The fields that are hovered, each found by its first occurrence in the file. */
const hovered = [
  { file: "examples/shop/storefront.yaml", text: "kind" },
  { file: "examples/shop/settings.yaml", text: "CURRENCY" },
  { file: "examples/shop/settings.yaml", text: "FEATURED" },
];

const colored = process.stdout.isTTY === true && !process.env.NO_COLOR;
const inputs = ["-f", "examples/shop", "--live", "examples/live"];
const paint = (format: Parameters<typeof styleText>[0], text: string): string =>
  colored ? styleText(format, text, { validateStream: false }) : text;
const print = (text: string): void => console.log(colored ? text : stripVTControlCharacters(text));

const texts = new Map(files.map((file) => [file, readFileSync(path.join(root, file), "utf8")]));

void runDemo();

async function runDemo(): Promise<void> {
  const session = open(texts);
  for (const file of files) await session.waitForLiveReads(file);

  heading("1. Who sets what", "in VS Code you see it when you point at a field");
  for (const { file, text } of hovered) await showHover(session, file, text);
  session.dispose();

  await showCommand("2. Will the apply work?", ["check", ...inputs, "-o", "plan"]);
  // The demo's user has decided that the files are right where somebody edited by hand, and keeps what others added to
  // lists.
  const choices = ["image=keep-mine", "env[LOG_LEVEL].value=keep-mine", "ingress=merge", "tolerations=take-theirs"];
  await showCommand("3. Resolve it", [
    "resolve",
    ...inputs,
    "--yes",
    ...choices.flatMap((choice) => ["--choose", choice]),
  ]);

  heading("4. In VS Code", "the same as you type");
  print(`npm run package
code --install-extension dist/kubernetes-field-ownership.vsix
then run "Field Ownership: Open Sample"`);
}

function open(contents: ReadonlyMap<string, string>): Session {
  const opened = openSession(
    toWorkspaceOptions(
      {
        ...defaultCheckOptions,
        live: "examples/live",
        crds: [],
        context: undefined,
        allowsProjectConfigContext: false,
        namespace: undefined,
        kubeconfig: undefined,
      },
      { roots: [root], liveGlobs: ["examples/live/*.yaml"] },
      {
        variables: {},
        stderr: console.error,
        now: Date.now,
        cluster: () => Promise.reject(new Error("the demo asks no cluster")),
      },
      undefined,
    ),
  );
  for (const [file, text] of contents) opened.open({ uri: file, path: path.join(root, file), text, version: 1 });
  opened.setVisible([...contents.keys()]);
  return opened;
}

function heading(title: string, detail: string): void {
  print(`\n${paint(["bold", "inverse"], ` ${title} `)} ${paint("dim", detail)}\n`);
}

async function showCommand(title: string, args: readonly string[]): Promise<void> {
  heading(title, `$ ${composeCommandLine(["kubectl", "ownership", ...args])}`);
  await runCommandLine([...args, `--color=${colored ? "always" : "never"}`], {
    cwd: root,
    variables: process.env,
    isStdoutTerminal: colored,
    stdout: (text) => process.stdout.write(text),
    stderr: (text) => process.stdout.write(paint("dim", text)),
    stdin: async () => new Uint8Array(),
    now: Date.now,
    cluster: () => Promise.reject(new Error("the demo asks no cluster")),
    version: () => "demo",
  });
}

async function showHover(session: Session, file: string, field: string): Promise<void> {
  const text = texts.get(file) ?? "";
  const offset = text.indexOf(field);
  const { line, column } = createLineIndex(text).positionAt(offset);
  const hover = await session.hoverAt(file, offset);
  print(paint("bold", `${file}:${line + 1}:${column + 1}`));
  print(`${fromMarkdown(hover?.markdown ?? "")}\n`);
}

/**
 * Turns Markdown into terminal text, as far as our hovers use it: emphasis and code become colours, escapes are undone.
 */
function fromMarkdown(markdown: string): string {
  return markdown
    .trim()
    .replace(/\s*\n+/g, "\n")
    .replace(/\*\*(.+?)\*\*/g, (_, strong: string) => paint("bold", strong))
    .replace(/`([^`]+)`/g, (_, code: string) => paint("cyan", code))
    .replace(/\\([\\`*_{}[\]()#+\-.!<>|~])/g, "$1")
    .replace(/^/gm, "  ");
}
