/**
 * A user under attack: opens a malicious workspace in an editor with the built language server, looks at everything,
 * trusts the workspace and connects to a cluster. Whatever goes wrong is kept as a sentence, so a test expects an empty
 * list.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import {
  CodeLensRequest,
  DidChangeWatchedFilesNotification,
  FileChangeType,
  LogMessageNotification,
  MarkupContent,
  MessageType,
  type Position,
  StreamMessageReader,
  StreamMessageWriter,
} from "vscode-languageserver/node";
import {
  approvedClustersNotification,
  dryRunPlanRequest,
  liveObjectRequest,
  serverHeapLimits,
  statusMenuRequest,
  type TargetClusterResponse,
  targetClusterRequest,
  workspaceTrustedNotification,
} from "../../shared/messages.ts";
import { type LspClient, startLspClient } from "../support/lspClient.ts";
import { type Connected, dist, forbidden, type Stage } from "./allowed.ts";
import type { Sandbox } from "./sandbox.ts";
import { startWatched } from "./watched.ts";

export interface VictimOptions extends Connected {
  /** Settings of the workspace and the user together, as the editor sends them. */
  readonly settings?: object;
  /** Identities of the clusters that the user connected to earlier. */
  readonly connected?: readonly string[];
  /** How far the user trusts the workspace at the start; "untrusted" by default. */
  readonly stage?: Stage;
}

export interface Victim {
  readonly sandbox: Sandbox;
  readonly editor: LspClient;
  /** What went wrong, in words. */
  readonly troubles: readonly string[];
  /** Programs that the server ran, allowed or not. */
  readonly programs: ReadonlySet<string>;
  /** Everything that the server sent to the editor. */
  said(): string;
  /** Waits for an answer; undefined if the server broke a limit or ended. */
  ask<T>(what: string, answer: Promise<T>): Promise<T | undefined>;
  /** Opens a file of the workspace, with its own text or another one. */
  open(name: string, text?: string): Promise<string>;
  close(uri: string): Promise<void>;
  /** Sends every request that an editor sends while the user moves through a file. Returns the Markdown of hovers. */
  look(uri: string): Promise<readonly string[]>;
  /** Begins another attack: CPU time is counted from zero again. */
  begin(): void;
  /** Tells the server that files of the workspace changed. */
  filesChanged(): Promise<void>;
  /** Changes the settings. */
  configure(settings: object): Promise<void>;
  trust(): Promise<void>;
  /** Connects to the cluster of a file and returns it. */
  connect(uri: string): Promise<TargetClusterResponse | undefined>;
  /** Waits until the server is idle, then checks what it read, ran and called. */
  rest(): Promise<void>;
  stop(): Promise<readonly string[]>;
}

export async function startVictim(sandbox: Sandbox, options: VictimOptions = {}): Promise<Victim> {
  const watched = startWatched(process.execPath, [...serverHeapLimits, join(dist, "server.cjs"), "--stdio"], {
    folder: sandbox.workspace,
    env: sandbox.env,
    notes: join(sandbox.root, "notes"),
  });
  const { child } = watched;
  const troubles: string[] = [];
  const programs = new Set<string>();
  const said: Buffer[] = [];
  const texts = new Map<string, string>();
  let { stage = "untrusted" } = options;
  let ended = false;
  child.stdout.on("data", (chunk: Buffer) => said.push(chunk));
  child.stderr.on("data", (chunk: Buffer) => troubles.push(`stderr: ${chunk}`));

  const trouble = (text: string): void => {
    if (!troubles.includes(text)) troubles.push(text);
  };
  const editor = await startLspClient(new StreamMessageReader(child.stdout), new StreamMessageWriter(child.stdin), {
    folderUri: pathToFileURL(sandbox.workspace).href,
    settings: options.settings ?? {},
    trusted: stage !== "untrusted",
    connected: options.connected ?? [],
  });

  editor.connection.onNotification(LogMessageNotification.type, ({ type, message }) => {
    if (type === MessageType.Error) trouble(`${stage}: an answer is missing: ${message.split(/\n */, 3).join(" ")}`);
  });

  function judge(): void {
    const accesses = watched.accesses();
    for (const { did, what } of accesses) if (did === "run") programs.add(what);
    for (const access of forbidden(accesses, sandbox, stage, options)) trouble(`${stage}: ${access}`);
  }

  async function guarded(what: string, done?: Promise<unknown>): Promise<void> {
    if (ended) return;
    const broken = await watched.until(done);
    if (broken === undefined) return;
    ended = true;
    trouble(`${stage}: ${what}: ${broken}`);
  }

  const victim: Victim = {
    sandbox,
    editor,
    troubles,
    programs,
    said: () => Buffer.concat(said).toString("utf8"),
    async ask(what, answer) {
      if (ended) return undefined;
      await guarded(what, answer);
      return ended ? undefined : answer;
    },
    async open(name, text = readFileSync(join(sandbox.workspace, name), "utf8")) {
      const uri = pathToFileURL(join(sandbox.workspace, name)).href;
      texts.set(uri, text);
      if (!ended) await editor.open(uri, text);
      return uri;
    },
    async close(uri) {
      if (!ended) await editor.close(uri);
    },
    async look(uri) {
      const textDocument = { uri };
      const diagnostics = await victim.ask("diagnostics", editor.diagnostics(uri));
      const shown: string[] = [];
      for (const position of positionsIn(texts.get(uri) ?? "")) {
        const hover = await victim.ask("hover", editor.hover(uri, position));
        if (MarkupContent.is(hover?.contents)) shown.push(hover.contents.value);
      }
      const whole = { start: { line: 0, character: 0 }, end: { line: 1_000_000, character: 0 } };
      await victim.ask("fixes", editor.fixes(uri, whole, diagnostics ?? []));
      await victim.ask("lenses", editor.connection.sendRequest(CodeLensRequest.type, { textDocument }));
      const place = { uri, position: { line: 0, character: 0 } };
      await victim.ask("live object", editor.connection.sendRequest(liveObjectRequest, place));
      await victim.ask("menu", editor.connection.sendRequest(statusMenuRequest, place));
      await victim.ask("plan", editor.connection.sendRequest(dryRunPlanRequest, place));
      return shown;
    },
    begin: watched.begin,
    async filesChanged() {
      if (ended) return;
      const { href: uri } = pathToFileURL(sandbox.workspace);
      const type = DidChangeWatchedFilesNotification.type;
      await editor.connection.sendNotification(type, { changes: [{ uri, type: FileChangeType.Changed }] });
    },
    async configure(settings) {
      if (!ended) await editor.configure(settings);
    },
    async trust() {
      await victim.rest();
      stage = "trusted";
      if (!ended) await editor.connection.sendNotification(workspaceTrustedNotification);
    },
    async connect(uri) {
      await victim.rest();
      const target = await victim.ask(
        "target",
        editor.connection.sendRequest<TargetClusterResponse>(targetClusterRequest, { uri }),
      );
      judge();
      stage = "connected";
      const identities = target !== undefined && "identity" in target ? [target.identity] : [];
      if (!ended) await editor.connection.sendNotification(approvedClustersNotification, { identities });
      return target;
    },
    async rest() {
      await guarded("at rest");
      judge();
    },
    async stop() {
      await victim.rest();
      if (!ended) await victim.ask("stop", editor.stop());
      child.kill("SIGKILL");
      return troubles;
    },
  };
  return victim;
}

/** Positions to hover: the first word of each of the first lines. */
function positionsIn(text: string): readonly Position[] {
  const lines = text.slice(0, 10_000).split("\n", maxLines);
  return lines.flatMap((words, line) => (/\S/.test(words) ? [{ line, character: words.search(/\S/) }] : []));
}

const maxLines = 30;
