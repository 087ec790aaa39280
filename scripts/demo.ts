/**
 * `npm run demo` shows the three features on scripts/demo/web.yaml. Its live object, live.yaml, was recorded on a real
 * API server. The script is bundled first, which takes a fraction of the time that Node needs to load the sources.
 */
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { styleText } from "node:util";
import { defaultCheckOptions } from "../server/cli/flags/arguments.ts";
import { toWorkspaceOptions } from "../server/cli/inputs/workspaceOptions.ts";
import { runCommandLine } from "../server/cli/run.ts";
import { printUnifiedDiff } from "../server/cli/terminal/unifiedDiff.ts";
import { type ContestedFinding, isContestedFinding, toFocus } from "../server/editor/lsp/contestedFields.ts";
import { composeSquiggle } from "../server/editor/lsp/squiggles.ts";
import type { Session } from "../server/editor/session/model.ts";
import { openSession } from "../server/editor/session/openSession.ts";
import { applyEdits } from "../shared/manifest/applyEdits.ts";
import { createLineIndex } from "../shared/manifest/lineIndex.ts";
import type { Range, TextEdit } from "../shared/manifest/model.ts";
import { composeCommandLine } from "../shared/ownership/wording/kubectlCommands.ts";

/** The files are copied out of this repository, whose commits would count as their history. */
const root = realpathSync(mkdtempSync(path.join(tmpdir(), "field-ownership-demo-")));
process.once("exit", () => rmSync(root, { recursive: true, force: true }));
cpSync(path.resolve(import.meta.dirname, "../scripts/demo"), root, { recursive: true });

const file = "web.yaml";
const liveFile = "live.yaml";
const text = readFileSync(path.join(root, file), "utf8");

const colored = process.stdout.isTTY === true && !process.env.NO_COLOR;
const paint = (format: Parameters<typeof styleText>[0], words: string): string =>
  colored ? styleText(format, words, { validateStream: false }) : words;
const refuseCluster = (): Promise<never> => Promise.reject(new Error("the demo asks no cluster"));

// A reader such as `head` may close the pipe early.
process.stdout.on("error", () => process.exit());

void runDemo();

async function runDemo(): Promise<void> {
  const session = openManifest();
  await session.waitForLiveReads(file);

  printHeading("1. Hover a field to see its manager");
  for (const field of ["replicas", "image"]) await showHover(session, field);

  printHeading("2. See a squiggle before the apply fails");
  const conflicts = (await session.getDiagnostics(file)).filter(isContestedFinding);
  for (const conflict of conflicts) showSquiggle(conflict);

  printHeading("3. Remove the fields you don't own with a quick fix");
  const edits: TextEdit[] = [];
  for (const conflict of conflicts) edits.push(...(await chooseRemoval(session, conflict)));
  session.dispose();
  const editedText = applyEdits(text, edits);
  writeFileSync(path.join(root, file), editedText);
  process.stdout.write(printUnifiedDiff({ name: file, text }, { name: file, text: editedText }, colored));

  printHeading("4. The result");
  await showCommand(["check", "-f", file, "--live", liveFile, "-o", "plan"]);

  console.log(`\nTo try it in VS Code, install the extension, and run "Field Ownership: Open Sample":
  npm run package
  code --install-extension dist/kubernetes-field-ownership.vsix`);
}

function openManifest(): Session {
  const session = openSession(
    toWorkspaceOptions(
      {
        ...defaultCheckOptions,
        live: liveFile,
        crds: [],
        context: undefined,
        allowsProjectConfigContext: false,
        namespace: undefined,
        kubeconfig: undefined,
      },
      { roots: [root], liveGlobs: [liveFile] },
      { cwd: process.cwd(), variables: {}, stderr: console.error, now: Date.now, cluster: refuseCluster },
      undefined,
    ),
  );
  session.open({ uri: file, path: path.join(root, file), text, version: 1 });
  session.setVisible([file]);
  return session;
}

function printHeading(title: string): void {
  console.log(`\n${paint(["bold", "inverse"], ` ${title} `)}`);
}

/** Prints the line of a range after its place, and returns the indentation that leads to the range. */
function printSourceLine({ start }: Pick<Range, "start">): string {
  const { line, column } = createLineIndex(text).positionAt(start);
  const place = `${file}:${line + 1}`.padEnd(13);
  console.log(paint("dim", place) + text.split(/\r?\n/)[line]?.slice(column));
  return " ".repeat(place.length);
}

async function showHover(session: Session, field: string): Promise<void> {
  const start = text.indexOf(field);
  const indent = printSourceLine({ start });
  const hover = await session.hoverAt(file, start);
  console.log(fromMarkdown(hover?.markdown ?? "").replace(/^/gm, `${indent}│ `));
}

function showSquiggle(finding: ContestedFinding): void {
  const { start, end } = finding.range;
  const indent = printSourceLine(finding.range);
  console.log(indent + paint("red", "~".repeat(end - start)));
  console.log(indent + composeSquiggle(finding, true).message);
}

/** Lists the field's quick fixes, marks Remove, and returns its edits. */
async function chooseRemoval(session: Session, finding: ContestedFinding): Promise<readonly TextEdit[]> {
  const tried = await session.tryField(file, toFocus(finding));
  const removal = tried?.resolutions.find(({ isRemoval }) => isRemoval);
  if (tried === undefined || removal === undefined) throw new Error(`no removal is offered for: ${finding.message}`);
  const indent = printSourceLine(finding.range);
  for (const { title, isRemoval } of tried.offers)
    console.log(indent + (isRemoval ? paint("bold", `❯ ${title}`) : `  ${title}`));
  return removal.files.flatMap(({ edits }) => edits);
}

async function showCommand(args: readonly string[]): Promise<void> {
  console.log(paint("dim", `$ ${composeCommandLine(["kubectl", "ownership", ...args])}`));
  await runCommandLine([...args, `--color=${colored ? "always" : "never"}`], {
    cwd: root,
    variables: process.env,
    isStdoutTerminal: colored,
    stdout: (output) => process.stdout.write(output),
    stderr: (output) => process.stdout.write(paint("dim", output)),
    stdin: async () => new Uint8Array(),
    now: Date.now,
    cluster: refuseCluster,
    version: () => "demo",
  });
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
    .replace(/\\([\\`*_{}[\]()#+\-.!<>|~])/g, "$1");
}
