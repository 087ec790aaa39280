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
  haveTargetsChanged(): boolean;
  /** Returns the files with the same target cluster, including `file`, in opening order. */
  listInSameCluster(file: OpenFile): readonly OpenFile[];
  /** Returns all objects parsed so far, plus the deployer objects that identify their cluster. */
  objects(): readonly TargetedKey[];
}

export interface AppliedAs extends Pick<FileConfig, "rendered" | "renderFacts" | "unit"> {
  readonly deployer: DeployerObject | undefined;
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
  const diskState = graph.external();
  const lastTargetIds = new WeakMap<OpenFile, string>();

  function readConfig(path: string | undefined, given?: FileRules): FileConfig {
    diskState.read();
    const rules = given ?? (path === undefined ? undefined : disk.getRules(path));
    return {
      role: path === undefined ? { kind: "manifest" } : disk.getRole(path),
      target: targets.resolve(path, rules),
      applier: targets.applier(path, rules),
      ruleWarnings: [...(rules?.warnings ?? []), ...disk.listGlobProblems()],
      levels: targets.levels(path, rules),
      ignores: targets.ignores(rules),
      names: { aliases: rules?.aliases ?? {}, us: rules?.us ?? [] },
      deployers: path === undefined ? [] : disk.listAppliedFolders(path).flatMap(({ deployer }) => deployer ?? []),
    };
  }

  /** Thousands of files can have equal configuration, so share one instance. */
  let latest: FileConfig | undefined;
  function intern(next: FileConfig): FileConfig {
    if (latest === undefined || !isSameConfig(latest, next)) latest = next;
    return latest;
  }

  const clusters = graph.derived(() => {
    const found = new Map<string, OpenFile[]>();
    for (const file of list.get().files.values()) {
      const cluster = getClusterId(file);
      const group = found.get(cluster);
      if (group === undefined) found.set(cluster, [file]);
      else group.push(file);
    }
    return found;
  });

  return {
    get: (uri) => open.get(uri),
    all: () => [...open.values()],
    add(source, role, applied) {
      const config = graph.derived(() => {
        const found = readConfig(source.path, applied?.()?.rules);
        if (role === undefined) return intern(found);
        const { deployer, namespace, rendered, renderFacts, unit } = { ...applied?.() };
        const target = namespace === undefined ? found.target : { ...found.target, namespace };
        return intern({ ...found, role, target, rendered, renderFacts, unit, deployers: deployer === undefined ? [] : [deployer] });
      }, isSameConfig);
      const file = new OpenFile(graph, source, config);
      open.set(source.uri, file);
      listChanged();
      return file;
    },
    createDetached: (path, text) =>
      new OpenFile(
        graph,
        { uri: path, path, text, version: 0 },
        graph.derived(() => readConfig(path)),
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
    filesChanged: diskState.changed,
    haveTargetsChanged() {
      let hasChanged = false;
      for (const file of open.values()) {
        // A file whose configuration is not loaded yet has no results to invalidate.
        if (file.role.kind === "unread") continue;
        const id = targetId(file.target);
        hasChanged ||= (lastTargetIds.get(file) ?? id) !== id;
        lastTargetIds.set(file, id);
      }
      return hasChanged;
    },
    listInSameCluster: (file) => clusters.get().get(getClusterId(file)) ?? [],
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
function isSameConfig(before: FileConfig, after: FileConfig): boolean {
  return areSame(before.deployers, after.deployers) && isSameText(before, after);
}

function getClusterId({ target: { kubeconfig, context } }: OpenFile): string {
  return targetId({ kubeconfig, context, namespace: undefined });
}
