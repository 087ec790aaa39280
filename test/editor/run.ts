/**
 * The suites in a real VS Code: installs the packaged extension, opens a workspace for each suite and runs it in the
 * extension host. Ends with "N passed, N failed"; a missing prerequisite, a launch that breaks or a suite that stops
 * counts as failed. `node test/editor/run.ts [--vscode=VERSION] [SUITE…]` runs only those, in a desktop VS Code of that
 * version ("oldest" is the oldest that the extension supports, "stable" the newest); without a version in code-server,
 * which needs no download but npm's. Pictures are kept in out/screenshots. `EDITOR_TEST_STEPS=REGEXP` runs only the
 * steps whose names match; a step may need earlier ones, such as connecting.
 *
 * The editor looks up outside addresses even with telemetry off. So this script installs everything, and then runs
 * again in a network namespace that has only loopback. Where the system has none, it needs `--allow-network`.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { build } from "esbuild";
import { canCreateNetworkNamespace, programsVariable, rerunOnLoopback } from "../controllers/processes.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { type Actions, startBridge } from "./bridge.ts";
import { codeServer } from "./codeServer.ts";
import { desktop, downloadDesktop } from "./desktop.ts";
import type { Editor } from "./editor.ts";
import { type Launch, launches, launchesOnRequest } from "./launches.ts";
import type { Page } from "./playwright.ts";

interface Installed {
  readonly suites: readonly string[];
  /** The folder that setup.sh has filled. */
  readonly harness: string;
  readonly vsix: string;
  /** Without it, the editor is code-server. */
  readonly desktopExecutable?: string;
}

const repository = path.resolve(import.meta.dirname, "../..");
const screenshots = path.join(repository, "out/screenshots");
const suiteMilliseconds = 900_000;
/**
 * The script resolves once no line, lens, light bulb or row has moved or changed for this long. Frames are counted too,
 * as a busy page draws none.
 */
const createStandstillScript = (milliseconds: number): string => `new Promise((resolve) => {
  const readLayout = () => JSON.stringify(
    [...document.querySelectorAll(".view-line, .codelens-decoration, .lightBulbWidget, .codicon-gutter-lightbulb, .customview-tree .monaco-list-row")]
      .map((element) => [element.getBoundingClientRect().y, element.textContent]));
  let layout = "";
  let since = 0;
  let frames = 0;
  const check = (now) => {
    if (readLayout() !== layout) [layout, since, frames] = [readLayout(), now, 0];
    if (++frames > 10 && now - since > ${milliseconds}) resolve("");
    else requestAnimationFrame(check);
  };
  requestAnimationFrame(check);
})`;

const folder = mkdtempSync(path.join(tmpdir(), "field-ownership-editor-"));
process.once("exit", () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(130));

const counts = { passed: 0, failed: 0 };
try {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { vscode: { type: "string" }, "allow-network": { type: "boolean" } },
  });
  const installedText = process.env[programsVariable];
  if (installedText !== undefined) await runSuites(JSON.parse(installedText));
  else if (canCreateNetworkNamespace()) process.exit(rerunOnLoopback(await install(positionals, values.vscode)));
  else if (values["allow-network"]) await runSuites(await install(positionals, values.vscode));
  else
    fail("this system allows no network namespace (unshare, ip). Pass --allow-network to run the editor without one");
} catch (error) {
  fail(String(error));
}
console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exit(counts.failed === 0 && counts.passed > 0 ? 0 : 1);

function fail(what: string): void {
  counts.failed++;
  console.log(`  FAILED ${what}`);
}

function findLaunch(name: string): Launch {
  const launch = [...launches, ...launchesOnRequest].find(({ suite }) => suite === name);
  if (launch === undefined) throw new Error(`there is no suite ${name}`);
  return launch;
}

/** Does all that needs the network. Without names, it chooses all suites or the short run's sample. */
async function install(names: readonly string[], version: string | undefined): Promise<Installed> {
  const possible = launches.filter(({ needsCodeServer }) => version === undefined || !needsCodeServer);
  for (const launch of launches)
    if (!possible.includes(launch)) console.log(`${launch.suite} runs only in code-server`);
  const wanted =
    names.length === 0 ? sampleInShortRun("editor suites", possible, possible.length) : names.map(findLaunch);
  for (const installProgram of new Set(wanted.flatMap(({ installers = [] }) => installers))) installProgram();
  const harness = setUp(version === undefined ? "code-server" : "desktop");
  const installed = { suites: wanted.map(({ suite }) => suite), harness, vsix: packageExtension() };
  if (version === undefined) return installed;
  const desktopExecutable = await downloadDesktop(harness, version === "oldest" ? oldestSupported() : version);
  return { ...installed, desktopExecutable };
}

async function runSuites({ suites, harness, vsix, desktopExecutable }: Installed): Promise<void> {
  const editor = desktopExecutable === undefined ? codeServer(harness) : desktop(harness, desktopExecutable);
  const extensions = path.join(folder, "extensions");
  editor.install(vsix, path.join(folder, "install"), extensions);
  rmSync(screenshots, { recursive: true, force: true });
  mkdirSync(screenshots, { recursive: true });
  for (const launch of suites.map(findLaunch)) {
    await run(launch, editor, extensions).catch((error: unknown) => fail(`${launch.suite}: ${error}`));
  }
}

/** Returns the folder where setup.sh installed what an editor needs. */
function setUp(editor: "code-server" | "desktop"): string {
  const script = path.join(import.meta.dirname, "setup.sh");
  return execFileSync("bash", [script, editor], { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] }).trim();
}

function oldestSupported(): string {
  const { engines } = JSON.parse(readFileSync(path.join(repository, "package.json"), "utf8")) as {
    readonly engines: { vscode: string };
  };
  return engines.vscode.replace("^", "");
}

function packageExtension(): string {
  execFileSync("npm", ["run", "--silent", "package"], { cwd: repository, stdio: ["ignore", "ignore", "inherit"] });
  return path.join(repository, "dist/kubernetes-field-ownership.vsix");
}

async function run({ suite, trusted, prepare }: Launch, editor: Editor, extensions: string): Promise<void> {
  console.log(`${suite} (${trusted ? "trusted" : "restricted"})`);
  const [workspace, aside, data] = ["workspace", "aside", "data"].map((name) => path.join(folder, suite, name)) as [
    string,
    string,
    string,
  ];
  for (const place of [workspace, aside, data]) mkdirSync(place, { recursive: true });
  const ends: (() => unknown)[] = [];
  const atEnd = (end: () => unknown): void => void ends.push(end);
  try {
    await installSuite(suite, extensions);
    const bridge = await startBridge(() => known); // what the suite may ask for, once the editor's page is there
    atEnd(() => bridge.close());
    const prepared = await prepare({ workspace, aside, clusterUrl: bridge.clusterUrl });
    if (prepared.done) atEnd(prepared.done);
    const [ended, end] = untilEnd();
    const env = { ...prepared.env, EDITOR_TEST_BRIDGE: bridge.url };
    const known = editor
      .open({
        ...(prepared.opens !== "nothing" && { workspace: prepared.opens ?? workspace }),
        data,
        extensions,
        trusted,
        env,
        atEnd,
      })
      .then((page): Actions => ({ ...actions(page, bridge.clusterRequests), ...prepared.actions, ended: end }));
    await known;
    await ended;
  } finally {
    for (const end of ends.reverse()) await end();
  }
}

/** A promise for the end of the suite, and the function by which the suite ends it. */
function untilEnd(): readonly [Promise<void>, (failure?: string) => Promise<void>] {
  let end: (failure?: string) => Promise<void> = async () => undefined;
  const ended = new Promise<void>((resolve, reject) => {
    const late = setTimeout(() => reject(new Error(`no end after ${suiteMilliseconds} ms`)), suiteMilliseconds);
    end = async (failure = "") => {
      clearTimeout(late);
      if (failure === "") resolve();
      else reject(new Error(failure));
    };
  });
  ended.catch(() => undefined); // it may fail before anybody waits for it
  return [ended, end];
}

function actions(page: Page, clusterRequests: readonly string[]): Actions {
  const inFrames = async (script: string): Promise<readonly string[]> => {
    const answers = await Promise.all(page.frames().map((frame) => frame.evaluate(script).catch(() => "")));
    return answers.filter((answer) => answer !== "");
  };
  const locate = (selector = "", text = "") => page.locator(selector, { hasText: text }).first();
  // VS Code puts a web view's document into a frame within a frame.
  const webView = locate('iframe.webview[src*="extensionId=field-ownership."]')
    .contentFrame()
    .locator("#active-frame")
    .contentFrame();
  const locateInWebView = (selector = "", text = "") => webView.locator(selector, { hasText: text }).first();
  return {
    statusBar: async () =>
      (await page.locator('.statusbar-item[id$="fieldOwnership.status"]').allInnerTexts()).join("").trim(),
    press: (keys = "") => page.keyboard.press(keys),
    type: (text = "") => page.keyboard.type(text),
    textsOf: (selector) => page.locator(selector).allInnerTexts(),
    shows: (selector, text, timeout) => locate(selector, text).waitFor({ timeout: Number(timeout) }),
    hides: (selector, text, timeout) => locate(selector, text).waitFor({ state: "hidden", timeout: Number(timeout) }),
    textOf: (selector, text, timeout) => locate(selector, text).textContent({ timeout: Number(timeout) }),
    click: async (selector, text, timeout) => {
      await locate(selector, text).click({ timeout: Number(timeout) });
      await page.mouse.move(0, 0); // a resting mouse opens a tooltip, which may cover the next thing to click
    },
    hoverOver: async (selector, text, timeout) => {
      await page.mouse.move(0, 0); // a mouse that is there already would open no hover
      await locate(selector, text).hover({ timeout: Number(timeout) });
    },
    showsInWebView: (selector, text, timeout) => locateInWebView(selector, text).waitFor({ timeout: Number(timeout) }),
    textsInWebView: (selector = "") => webView.locator(selector).allInnerTexts(),
    clickInWebView: async (selector, text, timeout) => {
      await locateInWebView(selector, text).click({ timeout: Number(timeout) });
      await page.mouse.move(0, 0);
    },
    measureInWebView: (selector) =>
      locateInWebView(selector).evaluate(({ clientWidth, clientHeight, scrollWidth, scrollHeight }) => ({
        width: clientWidth,
        height: clientHeight,
        scrollWidth,
        scrollHeight,
      })),
    sizeWindow: (width, height) => page.setViewportSize({ width: Number(width), height: Number(height) }),
    standsStill: (milliseconds) => page.evaluate(createStandstillScript(Number(milliseconds))),
    picture: (name) => page.screenshot({ path: path.join(screenshots, `${name}.png`) }),
    webViewText: async () => (await inFrames("document.body.innerText")).join("\n"),
    decorationTexts: () =>
      inFrames(`[...document.querySelectorAll('.view-line [class*="ced-"]')]
        .flatMap((span) => ["::before", "::after"].map((side) => getComputedStyle(span, side).content)).join()`),
    cutOffLenses: () =>
      inFrames(`[...document.querySelectorAll(".codelens-decoration")].filter((row) => {
        const editor = row.closest(".monaco-editor");
        const edges = [...editor.querySelectorAll(".minimap, .editor-scrollable > .scrollbar.vertical")]
          .map((part) => part.getBoundingClientRect()).filter(({ width }) => width > 0).map(({ left }) => left);
        return row.lastElementChild?.getBoundingClientRect().right > Math.min(editor.getBoundingClientRect().right, ...edges);
      }).map((row) => row.textContent).join("\\n")`),
    brokenPictures: () =>
      inFrames(
        "[...document.images].filter((one) => one.complete && one.naturalWidth === 0).map((one) => one.alt).join()",
      ),
    clusterRequests: async () => clusterRequests,
    note: async (text) => console.log(`  ${text}`),
    report: async (name, milliseconds, failure) => {
      if (failure) return fail(`${name} (${milliseconds} ms)\n${failure.replaceAll(/^/gm, "    ")}`);
      counts.passed++;
      console.log(`  passed ${name} (${milliseconds} ms)`);
    },
  };
}

/**
 * Installs the suite as an extension that runs it once the editor has started. VS Code's own test runner can't be used:
 * it shows no dialogs.
 */
async function installSuite(suite: string, extensions: string): Promise<void> {
  const name = "test.suite-0.0.0";
  const start = `import { run } from "./${suite}.ts";
    import { ended } from "./page.ts";
    export const activate = () => void run().then(() => ended(""), (error) => ended(String(error)));`;
  await build({
    stdin: { contents: start, resolveDir: path.join(import.meta.dirname, "suites"), loader: "ts" },
    outfile: path.join(extensions, name, "suite.cjs"),
    bundle: true,
    platform: "node",
    format: "cjs",
    external: ["vscode"],
    sourcemap: "inline",
  });
  const manifest = {
    ...{ name: "suite", publisher: "test", version: "0.0.0", engines: { vscode: "^1.0.0" }, main: "./suite.cjs" },
    activationEvents: ["onStartupFinished"],
    capabilities: { untrustedWorkspaces: { supported: true } },
  };
  writeFileSync(path.join(extensions, name, "package.json"), JSON.stringify(manifest));
  const listFile = path.join(extensions, "extensions.json");
  const others = (JSON.parse(readFileSync(listFile, "utf8")) as { readonly relativeLocation: string }[]).filter(
    ({ relativeLocation }) => relativeLocation !== name,
  );
  const location = { $mid: 1, path: path.join(extensions, name), scheme: "file" };
  const entry = { identifier: { id: "test.suite" }, version: "0.0.0", location, relativeLocation: name };
  writeFileSync(listFile, JSON.stringify([...others, entry]));
}
