/** Deploys a scene, and opens its file in our language server or in yaml-language-server. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import {
  type CodeAction,
  CodeLensRefreshRequest,
  CodeLensRequest,
  DiagnosticRefreshRequest,
  type Position,
  StreamMessageReader,
  StreamMessageWriter,
} from "vscode-languageserver/node";
import { TextDocument } from "vscode-languageserver-textdocument";
import { reviewRequest } from "../../shared/protocol/review.ts";
import { startLspClient } from "../support/lspClient.ts";
import { type Editor, waitUntilIdle } from "./editorCosts.ts";
import { getNodeFlagsOf } from "./nodeFlags.ts";
import type { Bench } from "./plans.ts";
import type { Scene } from "./scenes.ts";
import { openInYamlServer } from "./yamlPeer.ts";

export interface DeployedScene extends Scene {
  /** The folder below the bench's root, and the namespace. */
  readonly name: string;
  readonly folder: string;
  readonly kubeconfig: string;
}

export interface OpenScene extends Editor {
  stop(): Promise<unknown>;
}

export interface OwnScene extends OpenScene {
  listQuickFixes(): Promise<readonly CodeAction[]>;
  review(): Promise<void>;
}

export async function deployScene(bench: Bench, name: string, scene: Scene): Promise<DeployedScene> {
  const write = (files: Scene["committed"] = {}): void =>
    bench.write(Object.fromEntries(Object.entries(files).map(([file, text]) => [`${name}/${file}`, text])));
  const run = (...command: readonly string[]): Promise<unknown> => bench.time(name, command, /^/);
  const kubeconfig = path.join(bench.root, `${name}.kubeconfig`);
  bench.write({ [path.basename(kubeconfig)]: readFileSync(bench.server.kubeconfig, "utf8") });
  write(scene.committed);
  await run("git", "init", "--initial-branch=main");
  await run("git", "add", ".");
  const date = new Date(Date.now() - 2 * 86_400_000).toISOString();
  const author = ["-c", "user.name=bench", "-c", "user.email=bench@example.com"];
  await run("env", `GIT_COMMITTER_DATE=${date}`, "git", ...author, "commit", "--date", date, "-m", "Deploy");
  await run("kubectl", "create", "namespace", name);
  await run("kubectl", "--kubeconfig", kubeconfig, "config", "set-context", "--current", "--namespace", name);
  for (const command of scene.commands) await run("env", `KUBECONFIG=${kubeconfig}`, ...command);
  write(scene.edited);
  return { ...scene, name, folder: path.join(bench.root, name), kubeconfig };
}

function readOpenFile({ folder, openFile, typesAfter, typesFrom, conflictAt }: DeployedScene) {
  const file = path.join(folder, openFile);
  const uri = pathToFileURL(file).href;
  const text = readFileSync(file, "utf8");
  const document = TextDocument.create(uri, "yaml", 1, text);
  const offset = text.indexOf(typesAfter, typesFrom) + typesAfter.length;
  const range = { start: document.positionAt(offset), end: document.positionAt(offset + 1) };
  let version = 1;
  return {
    ...{ file, uri, text },
    /** On the key of the typed value. */
    hoverPosition: document.positionAt(offset - typesAfter.trimStart().length),
    conflictPosition: document.positionAt(text.indexOf(conflictAt)) satisfies Position,
    toChange: (character: string) => ({
      textDocument: { uri, version: ++version },
      contentChanges: [{ range, text: character }],
    }),
  };
}

/** Resolves once the conflict is shown and the server is idle. */
export async function openInOwnServer(bench: Bench, scene: DeployedScene, bundle: string): Promise<OwnScene> {
  const { uri, text, hoverPosition, conflictPosition, toChange } = readOpenFile(scene);
  const child = spawn(process.execPath, [...getNodeFlagsOf(bundle), bundle, "--stdio"], {
    stdio: ["pipe", "pipe", "inherit"],
    env: { ...process.env, ...bench.env, KUBECONFIG: scene.kubeconfig, XDG_CACHE_HOME: path.join(bench.root, "cache") },
  });
  const client = await startLspClient(new StreamMessageReader(child.stdout), new StreamMessageWriter(child.stdin), {
    folderUri: pathToFileURL(scene.folder).href,
    settings: { cluster: { connect: "auto" } },
    connected: [],
  });
  const { connection } = client;
  const pid = child.pid ?? 0;
  const getDiagnostics = () => client.diagnostics(uri);
  const getLenses = () => connection.sendRequest(CodeLensRequest.type, { textDocument: { uri } });
  await client.open(uri, text);
  const { mayShowNothing = false } = scene;
  await client.until(getDiagnostics, (found) => mayShowNothing || found.some(({ code }) => code === "apply-conflict"));
  // An editor asks again whenever it is told to. A request fails if the server stops meanwhile.
  connection.onRequest(DiagnosticRefreshRequest.type, () => void getDiagnostics().catch(() => undefined));
  connection.onRequest(CodeLensRefreshRequest.type, () => void getLenses().catch(() => undefined));
  await getLenses();
  await waitUntilIdle(pid);
  return {
    pid,
    async type(character) {
      await connection.sendNotification("textDocument/didChange", toChange(character));
      await Promise.all([getDiagnostics(), getLenses()]);
    },
    hover: () => client.hover(uri, hoverPosition),
    async listQuickFixes() {
      const fixes = await client.fixes(uri, { start: conflictPosition, end: conflictPosition }, []);
      if (fixes.length === 0 && !mayShowNothing) throw new Error(`${scene.name} has no quick fix`);
      return fixes;
    },
    async review() {
      const review = await connection.sendRequest<object>(reviewRequest, { uri });
      if (!("rows" in review) && !mayShowNothing)
        throw new Error(`${scene.name} has no review: ${JSON.stringify(review)}`);
    },
    // The CPU time of a child counts once it has ended, and would else be added to that of the next command.
    stop: () => Promise.all([once(child, "exit"), client.stop()]),
  };
}

export async function openInPeer(scene: DeployedScene): Promise<OpenScene> {
  const { file, uri, hoverPosition, toChange } = readOpenFile(scene);
  const { pid, connection, stop } = await openInYamlServer(file);
  await waitUntilIdle(pid);
  return {
    pid,
    stop,
    type: (character) => connection.sendNotification("textDocument/didChange", toChange(character)),
    hover: () => connection.sendRequest("textDocument/hover", { textDocument: { uri }, position: hoverPosition }),
  };
}
