/** Plans the migration of many files to server-side apply for the editor, as diffs and a script. */

import path from "node:path";
import { maxFileBytes, mebibyte } from "../../../shared/inputLimits.ts";
import type { Masking } from "../../../shared/masking/hiddenValues.ts";
import type { LiveObjectUnavailable, MigrateFilesParams, MigrateFilesResponse } from "../../../shared/messages.ts";
import { predictMigration } from "../../../shared/ownership/consequences/migration.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { replaceUnsafeCharacters } from "../../../shared/util/text.ts";
import { createHiderFromMasking, hidePlan } from "../../applyPlan/masking/public.ts";
import { listSentObjects } from "../../applyPlan/plan/public.ts";
import { explainNoLiveObject } from "../../applyPlan/queries/public.ts";
import type { InputFileText } from "../../applyPlan/types/public.ts";
import { buildMigrationDiff } from "../../checks/printers/public.ts";
import type { Log } from "../../io/cluster/ports.ts";
import { getErrorCode, isMissingPathError, readTextFile } from "../../io/files/public.ts";
import {
  describeMigrationVerdict,
  describeUncheckedInputs,
  describeUndo,
  formatMigrationPlan,
  type MigrationPlan,
  mergeMigrationPlans,
  planMigration,
  writeUndoScript,
} from "../../repositoryPlan/migrate/public.ts";
import type { Session } from "../session/model.ts";
import { toFilePath, toFilePaths } from "./editorSettings.ts";

type MigrationDiff = Extract<MigrateFilesResponse, { readonly states: unknown }>["states"][number];

/** The maximum number of diffs. The text summary still covers all objects. */
const maxDiffs = 100;
/** The size limit for one input file, chosen to exceed any real manifest. */
const maxManifestMebibytes = maxFileBytes.migration / mebibyte;

export async function migrateFiles(
  session: Session,
  { uris, folder: folderUri, writesCommands }: MigrateFilesParams,
  signal: AbortSignal,
  log: Log,
): Promise<MigrateFilesResponse> {
  const folder = toFilePath(folderUri) ?? "";
  const service = session.createService();
  const diffs: MigrationDiff[] = [];
  try {
    const { inputs, gaps: unreadFileGaps } = await readManifests(toFilePaths(uris), folder, log);
    const units = await service.findUnits(inputs, { whole: true });
    const getFileName = (file: string): string => path.relative(folder, file);
    const plans: MigrationPlan[] = [];
    let firstLiveProblem: LiveObjectUnavailable | undefined;
    for await (const analyzedPlan of service.analyze(units, { snapshots: true, signal })) {
      const unitPlan = hidePlan(analyzedPlan);
      plans.push(planMigration(unitPlan, { folder, isForced: false, getFileName }));
      for (const { file, snapshot } of listSentObjects([unitPlan])) {
        if (snapshot === undefined) continue;
        if (diffs.length < maxDiffs) diffs.push(...toMigrationDiffs(getFileName(file), snapshot, unitPlan.masking));
        const { live, object } = snapshot;
        if (!("live" in live) && live.state !== "absent")
          firstLiveProblem ??= explainNoLiveObject(live, `${object.kind} ${object.name}`);
      }
    }
    if (signal.aborted) return { problem: "Cancelled" };
    const mergedPlan = mergeMigrationPlans(plans);
    const plan = { ...mergedPlan, gaps: [...unreadFileGaps, ...mergedPlan.gaps] };
    if (plan.objects.length === 0) return firstLiveProblem ?? { problem: formatMigrationPlan(plan) };
    const hasCommands = plan.commands.length > 0;
    const summary = replaceUnsafeCharacters(
      [describeMigrationVerdict(plan.objects), ...describeUncheckedInputs(plan)].join("; "),
    );
    if (!writesCommands || !hasCommands) return { summary, states: diffs, hasCommands };
    const undoFile = await writeUndoScript(plan, { cwd: folder, name: undefined });
    // No commands are shown unless the undo file was written.
    return "problem" in undoFile
      ? undoFile
      : { summary, states: diffs, hasCommands, script: printMigrationScript(plan, folder, undoFile.name) };
  } finally {
    service.dispose();
  }
}

/** Reads the files that may contain objects. Each file that exists but cannot be read becomes a gap. */
async function readManifests(
  paths: readonly string[],
  folder: string,
  log: Log,
): Promise<{ readonly inputs: readonly InputFileText[]; readonly gaps: readonly string[] }> {
  const inputs: InputFileText[] = [];
  const gaps: string[] = [];
  for (const file of paths) {
    const text = await readTextFile(file, maxFileBytes.migration).catch((error: unknown) => {
      const code = getErrorCode(error);
      const reason = code === "EFBIG" ? `it is larger than ${maxManifestMebibytes} MiB` : `it can't be read (${code})`;
      log("warn", `${file} is left out of the migration: ${reason}`);
      if (!isMissingPathError(error)) gaps.push(`${path.relative(folder, file)} was left out: ${reason}`);
      return undefined;
    });
    if (text !== undefined && /apiVersion|resources|kustomize/.test(text))
      inputs.push({ name: path.relative(folder, file), path: file, text });
  }
  return { inputs, gaps };
}

/** Returns the before and after states if the migration changes more than managedFields. */
function toMigrationDiffs(file: string, snapshot: Snapshot, masking: Masking): readonly MigrationDiff[] {
  const migration = predictMigration(snapshot);
  if (migration === undefined || "problem" in migration) return [];
  if (migration.removedFields.length + migration.changedPaths.length + migration.conflicts.length === 0) return [];
  const documents = buildMigrationDiff(snapshot, createHiderFromMasking(snapshot, masking));
  return "problem" in documents
    ? []
    : [{ file, title: `${snapshot.object.kind} ${snapshot.object.name}`, ...documents }];
}

/** Formats the plan as a shell script, with the explanations as comments. */
function printMigrationScript(plan: MigrationPlan, folder: string, undoFileName: string): string {
  const toCommentLines = (text: string): string[] =>
    text.split("\n").map((line) => `# ${replaceUnsafeCharacters(line)}`.trimEnd());
  return [
    ...toCommentLines(formatMigrationPlan(plan)),
    "",
    ...toCommentLines(`To do it, run in this order, in ${folder}:`),
    ...plan.commands,
    "",
    ...toCommentLines(describeUndo(plan, undoFileName)),
    "",
  ].join("\n");
}
