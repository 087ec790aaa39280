import { readFile } from "node:fs/promises";
import path from "node:path";
import { diff, stripVTControlCharacters, styleText } from "node:util";
import { defaultCheckOptions } from "../server/cli/arguments.ts";
import { runCommandLine } from "../server/cli/run.ts";
import { toWorkspaceOptions } from "../server/cli/workspaceOptions.ts";
import type { Session } from "../server/editor/session/model.ts";
import { openSession } from "../server/editor/session/openSession.ts";
import type { FileFix } from "../server/unit/types/findings.ts";
import { createLineIndex } from "../shared/manifest/lineIndex.ts";

const root = path.resolve(import.meta.dirname, "..");
const files = ["storefront", "settings", "network-policy", "order-webhook"].map((name) => `examples/shop/${name}.yaml`);

/** The fields that are hovered, each found by its first occurrence in the file. */
const hovered = [
  { file: "examples/shop/storefront.yaml", text: "kind" },
  { file: "examples/shop/settings.yaml", text: "CURRENCY" },
  { file: "examples/shop/settings.yaml", text: "FEATURED" },
];

const colored = !process.env.NO_COLOR;
const paint = (format: Parameters<typeof styleText>[0], text: string): string =>
  colored ? styleText(format, text, { validateStream: false }) : text;
const print = (text: string): void => console.log(colored ? text : stripVTControlCharacters(text));

const texts = new Map<string, string>();
for (const file of files) texts.set(file, await readFile(path.join(root, file), "utf8"));
const session = open(texts);
for (const file of files) await session.waitForLiveReads(file);

heading("1. Who sets what", "in VS Code you see it when you point at a field");
for (const { file, text } of hovered) await showHover(file, text);

heading("2. Will the apply work?", "$ kubectl ownership check -f examples/shop --live examples/live");
await runCommandLine(["check", "-f", "examples/shop", "--live", "examples/live", `--color=${colored ? "always" : "never"}`], {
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

heading("3. The files to commit", "after the quick fixes that a careful colleague would choose");
const fixed = new Map<string, string>();
for (const [file, text] of texts) {
  const after = withEdits(text, await carefulFixes(session, file, text));
  fixed.set(file, after);
  if (after !== text) showDiff(file, text, after);
}
print("What is left was changed in the cluster with kubectl, and the files keep their own values:\n");
for (const message of await errorsOf(fixed)) print(`  ${message}`);
print(
  `\nIf the files are right, force their apply:\n\n  ${paint("bold", "kubectl apply --server-side --field-manager=team-cd --force-conflicts -f examples/shop")}`,
);
session.dispose();

heading("4. In VS Code", "the same as you type");
print(`npm run package
code --install-extension dist/kubernetes-field-ownership.vsix
then run "Field Ownership: Open Sample"`);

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
      { variables: {}, now: Date.now, cluster: () => Promise.reject(new Error("the demo asks no cluster")) },
    ),
  );
  for (const [file, text] of contents) opened.open({ uri: file, path: path.join(root, file), text, version: 1 });
  opened.setVisible([...contents.keys()]);
  return opened;
}

function heading(title: string, detail: string): void {
  print(`\n${paint(["bold", "inverse"], ` ${title} `)} ${paint("dim", detail)}\n`);
}

async function showHover(file: string, field: string): Promise<void> {
  const text = texts.get(file) ?? "";
  const offset = text.indexOf(field);
  const { line, column } = createLineIndex(text).positionAt(offset);
  const hover = await session.hoverAt(file, offset);
  print(paint("bold", `${file}:${line + 1}:${column + 1}`));
  print(`${fromMarkdown(hover?.markdown ?? "")}\n`);
}

/** Turns Markdown into terminal text, as far as our hovers use it: emphasis and code become colours, escapes are undone. */
function fromMarkdown(markdown: string): string {
  return markdown
    .trim()
    .replace(/\s*\n+/g, "\n")
    .replace(/\*\*(.+?)\*\*/g, (_, strong: string) => paint("bold", strong))
    .replace(/`([^`]+)`/g, (_, code: string) => paint("cyan", code))
    .replace(/\\([\\`*_{}[\]()#+\-.!<>|~])/g, "$1")
    .replace(/^/gm, "  ");
}

/** For each conflict the preferred fix, or the one that adds what the file lacks. Where the file has another value, it keeps it. */
async function carefulFixes(from: Session, file: string, text: string): Promise<readonly FileFix["edits"][number][]> {
  const chosen = new Map<FileFix["findings"][number], FileFix>();
  for (const fix of await from.fixesAt(file, { start: 0, end: text.length })) {
    if (!fix.preferred && !/^Merge|\(adds /.test(fix.title)) continue;
    for (const finding of fix.findings) if (!chosen.has(finding)) chosen.set(finding, fix);
  }
  return [...new Set(chosen.values())].flatMap(({ edits }) => edits);
}

function withEdits(text: string, edits: readonly FileFix["edits"][number][]): string {
  const fromTheEnd = edits.toSorted((a, b) => b.range.start - a.range.start);
  return fromTheEnd.reduce((result, { range, newText }) => result.slice(0, range.start) + newText + result.slice(range.end), text);
}

/** Prints the changed lines with one line around them. */
function showDiff(file: string, before: string, after: string): void {
  print(paint("bold", file));
  const lines = diff(after.trimEnd().split("\n"), before.trimEnd().split("\n"));
  let shown = true;
  for (const [index, [operation, line]] of lines.entries()) {
    const near = [index - 1, index, index + 1].some((other) => lines[other] !== undefined && lines[other][0] !== 0);
    if (operation < 0) print(paint("red", `- ${line}`));
    else if (operation > 0) print(paint("green", `+ ${line}`));
    else if (near) print(paint("dim", `  ${line}`));
    else if (shown && index > 0) print(paint("dim", "  ..."));
    shown = near;
  }
  print("");
}

async function errorsOf(contents: ReadonlyMap<string, string>): Promise<readonly string[]> {
  const again = open(contents);
  const errors: string[] = [];
  for (const file of contents.keys()) {
    await again.waitForLiveReads(file);
    const findings = await again.getDiagnostics(file);
    errors.push(...findings.filter(({ severity }) => severity === "error").map(({ message }) => message));
  }
  again.dispose();
  return errors;
}
