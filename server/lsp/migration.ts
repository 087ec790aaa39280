/** The move of all objects of many files to server-side apply, for the editor: to be compared, and as a script with the commands. Loaded when asked for. */
import path from "node:path";
import type { CancellationToken } from "vscode-languageserver";
import type { MigrateFilesAnswer, MigrateFilesParams } from "../../shared/messages.ts";
import { migrationOf } from "../../shared/ownership/migration.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { visible } from "../../shared/ownership/words.ts";
import { createRenderings } from "../catalog/renderings.ts";
import type { Log } from "../cluster/ports.ts";
import { moveDocuments } from "../features/migration.ts";
import { createFiles } from "../files/files.ts";
import { codeOf, readRegularFile } from "../files/regularFile.ts";
import { writeUndo } from "../migrate/commands.ts";
import { combined, type MigrationPlan, planFile, planText, undoText, verdictOn } from "../migrate/plan.ts";
import type { Session } from "../model/session.ts";
import { type NamedText, queryInBatches } from "../service/batch.ts";
import { pathOf } from "./editorSettings.ts";

type States = Extract<MigrateFilesAnswer, { readonly states: unknown }>["states"][number];

/** Nobody compares more; the text tells of all. */
const maxStates = 100;
/** Larger than any manifest. */
const maxBytes = 10 * 1024 * 1024;

/** `roots`: the folders of the workspace. */
export async function migrateFiles(
  session: Session,
  { uris, folder: folderUri, writesCommands }: MigrateFilesParams,
  roots: readonly string[],
  { token, log }: { readonly token: CancellationToken; readonly log: Log },
): Promise<MigrateFilesAnswer> {
  const folder = pathOf(folderUri) ?? "";
  const files = createFiles({ roots, liveGlobs: [] });
  const fork = session.fork({ files, renderings: createRenderings(files) });
  const stopping = token.onCancellationRequested(() => fork.dispose());
  const states: States[] = [];
  try {
    const inputs = await manifestsIn(
      uris.flatMap((uri) => pathOf(uri) ?? []),
      folder,
      log,
    );
    const planning = { folder, isForced: false, planned: new Set<string>() };
    const plans = await queryInBatches(fork, inputs, ({ name }) =>
      planFile(fork, name, planning, (file, snapshots) => {
        for (const snapshot of snapshots) if (states.length < maxStates) states.push(...statesOf(file, snapshot));
      }),
    );
    const plan = combined(plans);
    if (plan.objects.length === 0) return await whyNothing(fork, inputs, plan);
    const hasCommands = plan.commands.length > 0;
    const summary = visible(verdictOn(plan.objects));
    if (!writesCommands || !hasCommands) return { summary, states, hasCommands };
    const undo = await writeUndo(plan, { cwd: folder, name: undefined });
    // Who can't go back is not sent off.
    return "problem" in undo ? undo : { summary, states, hasCommands, script: scriptOf(plan, folder, undo.name) };
  } finally {
    stopping.dispose();
    fork.dispose();
  }
}

/** Those that can hold objects. What can't be read is left out: the log tells of it. */
async function manifestsIn(paths: readonly string[], folder: string, log: Log): Promise<readonly NamedText[]> {
  const inputs: NamedText[] = [];
  for (const file of paths) {
    const text = await readRegularFile(file, maxBytes).then(String, (error: unknown) => {
      log("warn", `${file} is left out of the move: it can't be read (${codeOf(error)})`);
      return "";
    });
    if (/apiVersion|resources|kustomize/.test(text)) inputs.push({ name: path.relative(folder, file), path: file, text });
  }
  return inputs;
}

/** Where the move changes more than records. */
function statesOf(file: string, snapshot: Snapshot): readonly States[] {
  const move = migrationOf(snapshot);
  if (move === undefined || "problem" in move || move.removed.length + move.changed.length + move.conflicts.length === 0) return [];
  const documents = moveDocuments(snapshot);
  return "problem" in documents ? [] : [{ file, title: `${snapshot.object.kind} ${snapshot.object.name}`, ...documents }];
}

/** Why the first unread object can't be compared, and what to do about it. Where all were read, there is nothing to move. */
async function whyNothing(session: Session, inputs: readonly NamedText[], plan: MigrationPlan): Promise<MigrateFilesAnswer> {
  for (const { name } of plan.unread === 0 ? [] : inputs) {
    const unread = (await session.objectsOf(name)).find(({ live }) => live.state !== "live" && live.state !== "absent");
    const why = unread && (await session.migrationAt(name, unread.range.start));
    if (why !== undefined && "problem" in why) return why;
  }
  return { problem: planText(plan) };
}

/** To be read, then run in a terminal: all but the commands is comments. */
function scriptOf(plan: MigrationPlan, folder: string, undo: string): string {
  const comment = (text: string): string[] => text.split("\n").map((line) => `# ${visible(line)}`.trimEnd());
  return [
    ...comment(planText(plan)),
    "",
    ...comment(`To do it, run in this order, in ${folder}:`),
    ...plan.commands,
    "",
    ...comment(undoText(plan, undo)),
    "",
  ].join("\n");
}
