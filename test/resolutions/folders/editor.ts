/** Runs the real language server on a folder, and asks it what the extension would. */

import { spawn } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import {
  DidChangeWatchedFilesNotification,
  FileChangeType,
  StreamMessageReader,
  StreamMessageWriter,
} from "vscode-languageserver/node";
import {
  acceptReviewRequest,
  type EditedFile,
  type ResolvedField,
  type Review,
  type ReviewProblem,
  type ReviewRow,
  type ReviewStep,
  resolveFieldRequest,
  reviewRequest,
  stepsFocus,
} from "../../../shared/protocol/review.ts";
import { startLspClient } from "../../support/lspClient.ts";
import { applyFileEdits } from "../../support/review.ts";
import { ProductFailure } from "../play/history.ts";
import type { Game } from "./game.ts";

export interface Editor {
  /** Clicks Take theirs for one field. Does nothing if each such click opens the review instead. */
  clickQuickFix(): Promise<void>;
  /** Takes theirs in each row that offers it, and keeps mine in the others. Returns the steps that are left. */
  acceptReview(): Promise<readonly ReviewStep[]>;
  stop(): Promise<void>;
}

const serverMain = join(import.meta.dirname, "../../../server/editor/lsp/main.ts");

function readFlag({ project }: Game, flag: string): string | undefined {
  const index = project.command.indexOf(flag);
  return index < 0 ? undefined : project.command[index + 1];
}

/** The file whose review covers all that the command deploys. Undefined for a folder of plain files. */
export function findReviewedFile(game: Game): string | undefined {
  const [overlay, file] = [readFlag(game, "-k"), readFlag(game, "-f")];
  if (overlay !== undefined) return join(overlay, "kustomization.yaml");
  return file?.endsWith(".yaml") ? file : undefined;
}

/** Names a release for the editor, as the manual says. */
export function nameRelease(game: Game): void {
  const [program, , , release, chart] = game.project.command;
  if (program !== "helm") return;
  const entry = { path: readFlag(game, "-f"), release, namespace: game.namespace, chart: `./${chart}` };
  writeFileSync(join(game.project.folder, ".field-ownership.yaml"), JSON.stringify({ paths: [entry] }));
}

export async function startEditor({ project: { folder, environment }, random }: Game, file: string): Promise<Editor> {
  const env = { ...process.env, ...environment };
  const server = spawn(process.execPath, [serverMain, "--stdio"], { env, stdio: ["pipe", "pipe", "inherit"] });
  const client = await startLspClient(new StreamMessageReader(server.stdout), new StreamMessageWriter(server.stdin), {
    folderUri: pathToFileURL(folder).href,
    connected: [],
    settings: { cluster: { connect: "auto", kubeconfig: environment.KUBECONFIG } },
  });
  const { connection } = client;
  const uri = pathToFileURL(join(folder, file)).href;
  await client.open(uri, readFileSync(join(folder, file), "utf8"));
  const requestReview = (scope: object): Promise<Review | ReviewProblem> =>
    connection.sendRequest(reviewRequest, { uri, ...scope });

  async function save(files: readonly EditedFile[]): Promise<void> {
    for (const edited of files) {
      const text = applyFileEdits(edited);
      mkdirSync(dirname(fileURLToPath(edited.uri)), { recursive: true });
      writeFileSync(fileURLToPath(edited.uri), text);
      if (edited.uri === uri) await client.change(uri, text).then(() => client.save(uri));
    }
    const changes = files.map((edited) => ({ uri: edited.uri, type: FileChangeType.Changed }));
    await connection.sendNotification(DidChangeWatchedFilesNotification.method, { changes });
  }

  return {
    async clickQuickFix() {
      const review = await requestReview({});
      if ("problem" in review) return;
      for (const { id } of random.shuffled(review.rows)) {
        const params = { uri, unitName: review.unitName, field: id, intent: "take-theirs" };
        const resolved: ResolvedField | null = await connection.sendRequest(resolveFieldRequest, params);
        if (resolved !== null) return save(resolved.files);
      }
    },
    async acceptReview() {
      const first = await requestReview({});
      // Without a field to choose for, the status item opens the list of steps.
      const scope = "problem" in first ? { focus: stepsFocus } : { choices: chooseRows(first.rows) };
      const chosen = await requestReview(scope);
      if ("problem" in chosen) return [];
      const params = { uri, ...scope, fingerprint: chosen.fingerprint };
      const accepted: Review | ReviewProblem = await connection.sendRequest(acceptReviewRequest, params);
      if ("problem" in accepted || accepted.fingerprint !== chosen.fingerprint)
        throw new ProductFailure("resolve-fails", `the review was not accepted: ${JSON.stringify(accepted)}`);
      await save(accepted.files);
      return accepted.steps;
    },
    stop: () => client.stop(),
  };
}

function chooseRows(rows: readonly ReviewRow[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    rows.flatMap(({ id, choices }) => {
      const choice = ["take-theirs", "keep-mine"].find((intent) => choices.some((one) => one.id === intent));
      return choice === undefined ? [] : [[id, choice]];
    }),
  );
}
