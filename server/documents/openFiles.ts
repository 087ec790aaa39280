/** The open files, and what disk and settings say about each of them: its role, its cluster, who applies it. */

import { areSame, type Graph, isSameText } from "../common/graph.ts";
import { keyOf, settingsKeyOf } from "../deployers/deployedBy.ts";
import type { FileRole, Files } from "../files/files.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { FileRules } from "../files/projectConfig.ts";
import type { SourceFile } from "../model/session.ts";
import { OpenFile, type Surroundings } from "./openFile.ts";
import { type Targeted, type Targets, targetId } from "./targets.ts";

export interface OpenFiles {
  get(uri: string): OpenFile | undefined;
  all(): readonly OpenFile[];
  /** `role`: not what the disk says; then it is applied as `applied` says. */
  add(source: SourceFile, role?: FileRole, applied?: () => AppliedAs | undefined): OpenFile;
  /** A file that is not open, so that edits of it can be computed. */
  createDetached(path: string, text: string): OpenFile;
  remove(uri: string): void;
  clear(): void;
  /** What lies around them was read again. */
  filesChanged(): void;
  /** Whether one of them means another cluster than when this was asked last. */
  haveMoved(): boolean;
  /** The files that mean the same cluster, itself included, in the order in which they were opened. */
  inClusterOf(file: OpenFile): readonly OpenFile[];
  /** All their objects, as far as they were looked at, and what tells which cluster's they are. */
  objects(): readonly Targeted[];
}

export interface AppliedAs extends Pick<Surroundings, "rendered" | "renderFacts" | "unit"> {
  readonly by: DeployerObject | undefined;
  /** Replaces what `.field-ownership.yaml` says of the path. */
  readonly rules: FileRules | undefined;
  /** Of objects that name none: the Flux or Argo CD object says it. */
  readonly namespace: string | undefined;
}

export function createOpenFiles(graph: Graph, disk: Files, targets: Targets): OpenFiles {
  const open = new Map<string, OpenFile>();
  // A list made anew for each of thousands of files would cost more than all of them.
  const list = graph.input({ files: open });
  const listChanged = (): void => list.set({ files: open });
  const around = graph.elsewhere();
  const meant = new WeakMap<OpenFile, string>();

  function surroundingsOf(path: string | undefined, given?: FileRules): Surroundings {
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

  /** Thousands of files have the same around them: one answer serves them all. */
  let latest: Surroundings | undefined;
  function shared(next: Surroundings): Surroundings {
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
      // Whatever still works on it finds nothing left to do.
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
        // Nothing was answered yet about files that were not looked around for.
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
        ...deployersOf({ target, deployers }),
      ]),
  };
}

/** More than these are not asked about. */
const maxDeployers = 10;

/** The objects by which a file is applied. Only the cluster knows which of several is meant, what it applied last, and whether it is suspended. */
export function deployersOf({ target, deployers }: Pick<OpenFile, "target" | "deployers">): readonly Targeted[] {
  const keys = deployers.slice(0, maxDeployers).flatMap((deployer) => [keyOf(deployer), settingsKeyOf(deployer)]);
  return keys.flatMap((key) => (key === undefined ? [] : [{ target, key }]));
}

/** As text the objects of Flux and Argo CD are all the same. */
function areAlike(before: Surroundings, after: Surroundings): boolean {
  return areSame(before.deployers, after.deployers) && isSameText(before, after);
}

function clusterOf({ target: { kubeconfig, context } }: OpenFile): string {
  return targetId({ kubeconfig, context, namespace: undefined });
}
