/**
 * Builds the commands that migrate objects to server-side apply, and their undo commands, for the user to run.
 * Invariant: an undo file contains only managedFields, never field values.
 */

import path from "node:path";
import { kubectlManager } from "../../../shared/apply/lastApplied.ts";
import { valueAt } from "../../../shared/fieldpath/value.ts";
import { readReleaseAnnotations } from "../../../shared/manifest/helmMetadata.ts";
import { listPostRendererFlags } from "../../../shared/manifest/postRendererTexts.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { helmManager } from "../../../shared/ownership/owners/managerTable.ts";
import {
  composeApplyCommand,
  composeCommandLine,
  createPatchOperation,
  findCommonKubectlTarget,
  toKubectlObjectTarget,
  toPatchCommand,
} from "../../../shared/ownership/wording/kubectlCommands.ts";
import type { RenderedHelmRelease } from "../../applyPlan/types/public.ts";
import { findMigrationAdvice } from "../../desiredState/deployers/public.ts";
import { getPostRendererFiles } from "../../io/files/public.ts";
import { type PatchFile, toPatchFile } from "./patchFiles.ts";
import { writeScript } from "./scripts.ts";

/** What to apply: kubectl arguments, or a chart with its Helm arguments. */
export type MigrationSource = readonly ["-f" | "-k", string] | ChartSource;

interface ChartSource {
  readonly chart: readonly string[];
  /** True if some Helm arguments are omitted, since they may contain passwords or name temporary files. */
  readonly omitsArguments: boolean;
}

export function toMigratedChartSource(
  { chart, values, flags, postRenderer }: RenderedHelmRelease,
  folder: string,
): ChartSource {
  const valuesFiles = values
    .filter((source) => typeof source === "string")
    .filter((file) => path.isAbsolute(file) && !/^\/dev\/(?:stdin$|fd\/)/.test(file));
  const toRelativePath = (file: string): string => path.relative(folder, file) || ".";
  const omitsArguments = valuesFiles.length < values.length || flags.some((flag) => flag.startsWith("--set"));
  const chartPath = toRelativePath(chart);
  // Without `./`, Helm may interpret the path as a repository chart.
  return {
    chart: [
      chartPath.startsWith(".") ? chartPath : `./${chartPath}`,
      ...valuesFiles.map((file) => `--values=${toRelativePath(file)}`),
      ...(postRenderer ? listPostRendererFlags(toRelativePath(getPostRendererFiles(postRenderer).script)) : []),
    ],
    omitsArguments,
  };
}

/** Returns the shell lines that migrate one manager's objects in an apply, or comments if there is nothing to run. */
export function composeMigrationCommands(
  source: MigrationSource,
  snapshots: readonly Snapshot[],
  { manager, force }: { readonly manager: string; readonly force: boolean },
): readonly string[] {
  const automaticMigration = findMigrationAdvice(manager)?.automaticMigrationNote;
  if (automaticMigration !== undefined) return [`# ${automaticMigration}`];
  const chart = "chart" in source ? source : undefined;
  if (manager === helmManager)
    return [...new Set(snapshots.flatMap((snapshot) => composeHelmUpgrade(snapshot, force, chart)))];
  const target = findCommonKubectlTarget(snapshots);
  const command =
    target &&
    composeApplyCommand(target, {
      manager,
      force,
      source: "chart" in source ? ["-f", "-"] : source,
      defaults: snapshots[0]?.kubectlDefaults,
    });
  if (command === undefined) return [];
  if (chart === undefined) return [command];
  return ['# Pipe the output of your usual "helm template" command into this', command];
}

/**
 * Builds the `helm upgrade` command. Without `source` the chart and its values are unknown, so it has a placeholder.
 */
function composeHelmUpgrade({ live }: Snapshot, force: boolean, source: ChartSource | undefined): readonly string[] {
  if (live.state !== "live" || live.source.from !== "cluster") return [];
  const release = readReleaseAnnotations(live.live.object);
  if (release === undefined) return [];
  const targetFlags = [`--namespace=${release.namespace}`, `--kube-context=${live.source.context}`];
  const flags = [...targetFlags, "--server-side=true", ...(force ? ["--force-conflicts"] : [])];
  const command = composeCommandLine(["helm", "upgrade", release.name, ...(source?.chart ?? ["CHART"]), ...flags]);
  if (command === undefined) return [];
  if (source === undefined) return ["# Replace CHART with your usual chart and values", command];
  return source.omitsArguments ? ["# Add your other usual values", command] : [command];
}

/**
 * Returns one sentence per deployment tool, describing the extra steps needed to return it to client-side apply after
 * the undo script.
 */
export function describeRollbackSteps(objects: readonly { readonly as?: string }[]): readonly string[] {
  const managers = objects.flatMap(({ as }) => (as === undefined || as === kubectlManager ? [] : as));
  const defaultStep =
    'Then run "kubectl apply --server-side=false" once before you change the files, or it won\'t notice what you remove from them.';
  return [...new Set(managers.map((manager) => findMigrationAdvice(manager)?.rollbackStep ?? defaultStep))];
}

/** Returns the patch that restores an object's current managedFields; undefined if its cluster is unknown. */
export function buildUndoPatch(snapshot: Snapshot): PatchFile | undefined {
  const target = toKubectlObjectTarget(snapshot);
  if (target?.source.from !== "cluster") return undefined;
  const managedFields = valueAt(target.live.object, "metadata", "managedFields") ?? [new Map()];
  const patch = toPatchCommand(target, [createPatchOperation("replace", ["metadata", "managedFields"], managedFields)]);
  return patch && toPatchFile(patch, "undo-");
}

/** Writes a plan's undo script, or reuses an identical one. Returns its name or an error. */
export function writeUndoScript(
  {
    objects,
    undo: patches,
  }: { readonly objects: readonly { readonly as?: string }[]; readonly undo: readonly PatchFile[] },
  { cwd, name }: { readonly cwd: string; readonly name: string | undefined },
): Promise<{ readonly name: string } | { readonly problem: string }> {
  const script = {
    comments: [...undoScriptHeading, ...describeRollbackSteps(objects)],
    patches,
    failureText: "was not restored",
  };
  return writeScript(script, { cwd, name, defaultName: "undo-migration", flag: "--undo" });
}

const undoScriptHeading = [
  "Restores managedFields as they were before the migration to server-side apply.",
  "It does not restore removed values, and it discards the ownership that other managers have gained since.",
];
