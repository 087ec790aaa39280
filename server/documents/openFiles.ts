/** Tracks the open files and each one's configuration: role, target cluster and applier. */

import { areSame, type Graph, isSameText } from "../common/graph.ts";
import { getControllerKey, getSettingsKey } from "../deployers/deployedBy.ts";
import type { FileRole, Files } from "../files/files.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { FileRules } from "../files/projectConfig.ts";
import type { SourceFile } from "../model/session.ts";
import { type FileConfig, OpenFile } from "./openFile.ts";
import { type TargetedKey, type Targets, targetId } from "./targets.ts";

export interface OpenFiles {
  get(uri: string): OpenFile | undefined;
  all(): readonly OpenFile[];
  /** `role` overrides the role detected on disk; `applied` then describes how the file is applied. */
  add(source: SourceFile, role?: FileRole, applied?: () => AppliedAs | undefined): OpenFile;
  /** A file that is not open, so that edits of it can be computed. */
  createDetached(path: string, text: string): OpenFile;
  remove(uri: string): void;
  clear(): void;
  /** Call after the surrounding files were reread from disk. */
  filesChanged(): void;
  /** Whether any file's target cluster changed since the last call. */
  haveMoved(): boolean;
  /** Returns the files with the same target cluster, including `file`, in opening order. */
  inClusterOf(file: OpenFile): readonly OpenFile[];
  /** Returns all objects parsed so far, plus the deployer objects that identify their cluster. */
  objects(): readonly TargetedKey[];
}

export interface AppliedAs extends Pick<FileConfig, "rendered" | "renderFacts" | "unit"> {
  readonly by: DeployerObject | undefined;
  /** Replaces what `.field-ownership.yaml` says of the path. */
  readonly rules: FileRules | undefined;
  /** The default namespace, as set by the Flux or Argo CD object. */
  readonly namespace: string | undefined;
}

export function createOpenFiles(graph: Graph, disk: Files, targets: Targets): OpenFiles {
  const open = new Map<string, OpenFile>();
  // Wrap the collection instead of copying it: a copy per opened file is quadratic with thousands of files.
  const list = graph.input({ files: open });
  const listChanged = (): void => list.set({ files: open });
  const around = graph.elsewhere();
  const meant = new WeakMap<OpenFile, string>();

  function surroundingsOf(path: string | undefined, given?: FileRules): FileConfig {
    around.read();
    const rules = given ?? (path === undefined ? undefined : disk.rulesOf(path));
    return {
      role: path === undefined ? { kind: "manifest" } : disk.roleOf(path),
      target: targets.of(path, rules),
      applier: targets.applier(path, rules),
      ruleWarnings: [...(rules?.warnings ?? []), ...disk.refusals()],
      levels: targets.levels(path, rules),
      ignores: targets.ignores(rules),
      names: { aliases: rules?.aliases ?? {}, us: rules?.us ?? [] },
      deployers: path === undefined ? [] : disk.appliedFoldersOf(path).flatMap(({ by }) => by ?? []),
    };
  }

  /** Thousands of files can have equal configuration, so share one instance. */
  let latest: FileConfig | undefined;
  function shared(next: FileConfig): FileConfig {
    if (latest === undefined || !areAlike(latest, next)) latest = next;
    return latest;
  }

  const clusters = graph.derived(() => {
    const found = new Map<string, OpenFile[]>();
    for (const file of list.get().files.values()) {
      const cluster = clusterOf(file);
      const known = found.get(cluster);
      if (known === undefined) found.set(cluster, [file]);
      else known.push(file);
    }
    return found;
  });

  return {
    get: (uri) => open.get(uri),
    all: () => [...open.values()],
    add(source, role, applied) {
      const surroundings = graph.derived(() => {
        const found = surroundingsOf(source.path, applied?.()?.rules);
        if (role === undefined) return shared(found);
        const { by, namespace, rendered, renderFacts, unit } = { ...applied?.() };
        const target = namespace === undefined ? found.target : { ...found.target, namespace };
        return shared({ ...found, role, target, rendered, renderFacts, unit, deployers: by === undefined ? [] : [by] });
      }, areAlike);
      const file = new OpenFile(graph, source, surroundings);
      open.set(source.uri, file);
      listChanged();
      return file;
    },
    createDetached: (path, text) =>
      new OpenFile(
        graph,
        { uri: path, path, text, version: 0 },
        graph.derived(() => surroundingsOf(path)),
      ),
    remove(uri) {
      const file = open.get(uri);
      if (file === undefined) return;
      open.delete(uri);
      listChanged();
      // Empty the file so that pending work on it ends quickly.
      file.change("", Number.NaN);
    },
    clear() {
      open.clear();
      listChanged();
    },
    filesChanged: around.changed,
    haveMoved() {
      let moved = false;
      for (const file of open.values()) {
        // A file whose configuration is not loaded yet has no results to invalidate.
        if (file.role.kind === "unread") continue;
        const id = targetId(file.target);
        moved ||= (meant.get(file) ?? id) !== id;
        meant.set(file, id);
      }
      return moved;
    },
    inClusterOf: (file) => clusters.get().get(clusterOf(file)) ?? [],
    objects: () =>
      [...open.values()].flatMap(({ target, parts, deployers }) => [
        ...parts.flatMap(({ summary }) => summary?.objects.map(({ key }) => ({ target, key })) ?? []),
        ...listDeployerObjects({ target, deployers }),
      ]),
  };
}

/** The maximum number of deployer objects read from the cluster per file. */
const maxDeployers = 10;

/**
 * Lists the deployer objects to read for a file. Only their live state shows which one is in charge, what it last applied, and
 * whether it is suspended.
 */
export function listDeployerObjects({ target, deployers }: Pick<OpenFile, "target" | "deployers">): readonly TargetedKey[] {
  const keys = deployers.slice(0, maxDeployers).flatMap((deployer) => [getControllerKey(deployer), getSettingsKey(deployer)]);
  return keys.flatMap((key) => (key === undefined ? [] : [{ target, key }]));
}

/** Compares deployer objects by identity, since they all serialize to the same JSON. */
function areAlike(before: FileConfig, after: FileConfig): boolean {
  return areSame(before.deployers, after.deployers) && isSameText(before, after);
}

function clusterOf({ target: { kubeconfig, context } }: OpenFile): string {
  return targetId({ kubeconfig, context, namespace: undefined });
}
