/** Tracks the open files and each one's configuration: role, target cluster and applier. */

import { toManagerNameSettings } from "../../../shared/ownership/owners/managers.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { getControllerKey, getSettingsObjectKeys, listNamesakeAncestors } from "../../desiredState/deployers/public.ts";
import { hasSameElements, type IncrementalGraph, isSameJson } from "../../io/caching/graph.ts";
import type { DeployerObject, FileRole, ResolvedProjectConfig, WorkspaceFiles } from "../../io/files/public.ts";
import type { ConfirmDataKinds } from "../types/session.ts";
import type { SourceFile } from "../types/sourceFile.ts";
import { type FileConfig, OpenFile } from "./openFile.ts";
import { type ClusterObjectKey, getTargetId, type TargetResolver, withoutNamespace } from "./targets.ts";

export interface OpenFiles {
  get(uri: string): OpenFile | undefined;
  listAll(): readonly OpenFile[];
  /**
   * Starts tracking a file. If `role` is given, it overrides the role that is detected from the disk, and
   * `getAppliedAs` describes how the file is applied.
   */
  add(source: SourceFile, role?: FileRole, getAppliedAs?: () => FileApplyContext | undefined): OpenFile;
  /** Creates an untracked `OpenFile` for a file that is not open, so that edits to it can be computed. */
  createDetached(path: string, text: string): OpenFile;
  remove(uri: string): void;
  clear(): void;
  /** Call after the surrounding files were reread from disk. */
  onFilesChanged(): void;
  /** Whether any file's target cluster changed since the last call. */
  haveTargetsChanged(): boolean;
  /** Returns the files with the same target cluster, including `file`, in opening order. */
  listInSameCluster(file: OpenFile): readonly OpenFile[];
  /** Returns all objects parsed so far, plus the deployer objects that identify their cluster. */
  listObjectKeys(): readonly ClusterObjectKey[];
}

export interface FileApplyContext extends Pick<FileConfig, "rendered" | "renderFacts" | "helmMajor" | "unit"> {
  readonly deployer: DeployerObject | undefined;
  /** Rules that replace those that `.field-ownership.yaml` sets for the file's path. */
  readonly rules: ResolvedProjectConfig | undefined;
  /** The default namespace, as set by the Flux or Argo CD object. */
  readonly namespace: string | undefined;
}

/** With `sendsFilesAsWritten`, the user's command names plain files, so each is a manifest whatever else uses it. */
export function createOpenFiles(
  graph: IncrementalGraph,
  disk: WorkspaceFiles,
  targets: TargetResolver,
  sendsFilesAsWritten: boolean,
  confirmDataKinds: ConfirmDataKinds = (_, settings) => settings,
): OpenFiles {
  const filesByUri = new Map<string, OpenFile>();
  // Wrap the collection instead of copying it: a copy per opened file is quadratic with thousands of files.
  const fileListInput = graph.input({ files: filesByUri });
  const notifyListChanged = (): void => fileListInput.set({ files: filesByUri });
  const diskState = graph.createExternalInput();
  const lastTargetIds = new WeakMap<OpenFile, string>();

  function readConfig(path: string | undefined, ruleOverrides?: ResolvedProjectConfig): FileConfig {
    diskState.trackRead();
    const rules = ruleOverrides ?? (path === undefined ? undefined : disk.getRules(path));
    const isStandalone = path === undefined || sendsFilesAsWritten;
    return {
      role: isStandalone ? { kind: "manifest" } : disk.getRole(path),
      target: targets.resolve(path, rules),
      applier: targets.resolveApplier(path, rules),
      configWarnings: [...(rules?.warnings ?? []), ...disk.listGlobProblems()],
      levels: targets.resolveSeverities(path, rules),
      ignores: targets.listActiveIgnores(rules),
      outOfScope: rules?.outOfScope ?? [],
      dataKinds: path === undefined ? rules?.dataKinds : confirmDataKinds(path, rules?.dataKinds),
      names: toManagerNameSettings(rules),
      deployers: isStandalone ? [] : disk.listAppliedFolders(path).flatMap(({ deployer }) => deployer ?? []),
    };
  }

  /** Helm and the deployers read no kuberc. */
  function withKubercNamespace(config: FileConfig): FileConfig {
    if (config.role.kind !== "manifest" || config.deployers.length > 0 || config.unit?.source.kind === "chart")
      return config;
    const target = targets.addKubercNamespace(config.target, config.applier);
    return target === config.target ? config : { ...config, target };
  }

  /** Thousands of files can have equal configuration, so share one instance. */
  let lastConfig: FileConfig | undefined;
  function internConfig(config: FileConfig): FileConfig {
    if (lastConfig === undefined || !isSameFileConfig(lastConfig, config)) lastConfig = config;
    return lastConfig;
  }

  const derivedFilesByCluster = graph.derived(() => groupBy(fileListInput.get().files.values(), getClusterId));

  return {
    get: (uri) => filesByUri.get(uri),
    listAll: () => [...filesByUri.values()],
    add(source, role, getAppliedAs) {
      const config = graph.derived(() => {
        const baseConfig = readConfig(source.path, getAppliedAs?.()?.rules);
        if (role === undefined) return internConfig(withKubercNamespace(baseConfig));
        const { deployer, namespace, rendered, renderFacts, helmMajor, unit } = { ...getAppliedAs?.() };
        const target = namespace === undefined ? baseConfig.target : { ...baseConfig.target, namespace };
        const deployers = deployer === undefined ? [] : [deployer];
        return internConfig(
          withKubercNamespace({ ...baseConfig, role, target, rendered, renderFacts, helmMajor, unit, deployers }),
        );
      }, isSameFileConfig);
      const file = new OpenFile(graph, source, config);
      filesByUri.set(source.uri, file);
      notifyListChanged();
      return file;
    },
    createDetached(path, text) {
      const config = graph.derived(() => readConfig(path));
      return new OpenFile(graph, { uri: path, path, text, version: 0, isNamed: false }, config);
    },
    remove(uri) {
      const file = filesByUri.get(uri);
      if (file === undefined) return;
      filesByUri.delete(uri);
      notifyListChanged();
      // Empty the file so that pending work on it ends quickly.
      file.updateText("", Number.NaN);
    },
    clear() {
      filesByUri.clear();
      notifyListChanged();
    },
    onFilesChanged: diskState.markChanged,
    haveTargetsChanged() {
      let hasChanged = false;
      for (const file of filesByUri.values()) {
        // A file whose configuration is not loaded yet has no results to invalidate.
        if (file.role.kind === "unread") continue;
        const id = getTargetId(file.target);
        hasChanged ||= (lastTargetIds.get(file) ?? id) !== id;
        lastTargetIds.set(file, id);
      }
      return hasChanged;
    },
    listInSameCluster: (file) => derivedFilesByCluster.get().get(getClusterId(file)) ?? [],
    listObjectKeys: () =>
      [...filesByUri.values()].flatMap((file) => [
        ...file.parts.flatMap(({ summary }) => summary?.objects.map(({ key }) => ({ target: file.target, key })) ?? []),
        ...listDeployerKeys(file),
      ]),
  };
}

/** The maximum number of deployer objects read from the cluster per file. */
const maxDeployerObjectsPerFile = 10;

/**
 * Lists the deployer objects to read for a file. Only their live state shows which one is in charge, what it last
 * applied, and whether it is suspended.
 */
export function listDeployerKeys({ target, deployers, unit }: OpenFile): readonly ClusterObjectKey[] {
  const keys = deployers
    .slice(0, maxDeployerObjectsPerFile)
    .flatMap((deployer) => [getControllerKey(deployer), ...Object.values(getSettingsObjectKeys(deployer))]);
  return [...keys, ...listNamesakeAncestors(unit).map(getControllerKey)]
    .filter((key) => key !== undefined)
    .map((key) => ({ target, key }));
}

/**
 * Whether two file configurations are equal. Their deployer objects are compared by identity, because all deployer
 * objects serialize to the same JSON.
 */
function isSameFileConfig(oldConfig: FileConfig, newConfig: FileConfig): boolean {
  return hasSameElements(oldConfig.deployers, newConfig.deployers) && isSameJson(oldConfig, newConfig);
}

function getClusterId({ target }: OpenFile): string {
  return getTargetId(withoutNamespace(target));
}
