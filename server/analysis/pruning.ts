/**
 * Objects that Flux or Argo CD applied and the files no longer have. They stand in no file, so the whole folder is rendered and compared with what
 * the cluster lists; then those that are missing are read, since each may say itself that it stays.
 * Invariants: no other answer waits for this; nothing is rendered until the cluster has told of such a list.
 */

import { equalValues } from "../../shared/fieldpath/compare.ts";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { RemovedObject } from "../../shared/ownership/applyPolicy.ts";
import { composeMessage } from "../../shared/ownership/finding.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { currentObject } from "../../shared/ownership/snapshot.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import type { ClusterTarget, ObjectKey } from "../cluster/ports.ts";
import { type Derived, type Graph, isSameText } from "../common/graph.ts";
import { isBy, liveDeployer, readDeployerConfig } from "../deployers/deployedBy.ts";
import { inventoryOf, type MadeObject, type MissingObject, madeObject, missingOf } from "../deployers/inventory.ts";
import { resolveRemovals } from "../deployers/policy.ts";
import type { DocumentCache } from "../documents/documentCache.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { type Targeted, targetId } from "../documents/targets.ts";
import { escaped } from "../features/markdown.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { LiveStore } from "../live/liveStore.ts";
import type { LocatedFinding, LocatedHover } from "../model/session.ts";
import { foundInText } from "../rules/check.ts";
import { removalAdvice, removalOf, removesObject } from "../rules/removesObject.ts";

export interface Pruning {
  /** Renders what is applied with a file, unless that is known. */
  render(file: OpenFile): Promise<void>;
  /** A text changed, here or on disk. Answers whether anything is to be rendered again. */
  outdate(): boolean;
  /** The objects that are missing of what is applied with a file: they are to be read. */
  missing(file: OpenFile): readonly Targeted[];
  /** Those of them that are still in the cluster: the same thing as long as they say the same. */
  of(file: OpenFile): Left | undefined;
  /** The live objects whose place an object of a file takes. */
  replacedBy(file: OpenFile, key: ObjectKey): readonly Value[];
  /** What is said in a file of those that no object there takes the place of. `applied`: the file, or what is built of it. */
  findingsIn(file: OpenFile, applied: OpenFile): readonly LocatedFinding[];
  hoverAt(file: OpenFile, applied: OpenFile, offset: number): LocatedHover | undefined;
  /** How many of them are deleted, and in words. */
  deletedOf(file: OpenFile): { readonly count: number; readonly reason: string } | undefined;
}

export interface PruningOptions {
  readonly live: LiveStore;
  readonly documentCache: DocumentCache;
  /** `unfinished`: nobody knows just now, since somebody is in the middle of a line. */
  readonly appliedBy: (deployer: DeployerObject) => Promise<RenderedUnit | "unfinished" | undefined>;
}

/** What the files of a folder make. */
interface Made {
  readonly objects: readonly MadeObject[];
  /** The file that speaks for the folder. */
  readonly home: string | undefined;
}

interface Left extends Pick<Made, "home"> {
  readonly objects: readonly (MissingObject & RemovedObject)[];
}

/** What one Flux or Argo CD object applied, what the files lack of it, and what of that is still there. */
interface Compared {
  readonly applied: Derived<readonly ObjectKey[]>;
  readonly missing: Derived<readonly MissingObject[]>;
  readonly left: Derived<Left | undefined>;
}

export function createPruning(graph: Graph, { live, documentCache, appliedBy }: PruningOptions): Pruning {
  const made = graph.table<Made>(isSameText);
  /** Undefined where one is out of date. */
  const renderings = new Map<string, Promise<void> | undefined>();
  const idOf = ({ file, namespace, name }: DeployerObject): string => [file, namespace, name].join("\n");

  /** For all the files that it applies, by their cluster. */
  const compared = memoize((_: DeployerObject) => new Map<string, Compared>());

  function compare(by: DeployerObject, target: ClusterTarget): Compared {
    const applied = graph.derived(() => inventoryOf(by, liveDeployer(live, target, by)), isSameText);
    const missing = graph.derived(() => {
      const now = made.get(idOf(by));
      return now === undefined ? [] : missingOf(applied.get(), now.objects);
    }, isSameText);
    const left = graph.derived(() => {
      const config = readDeployerConfig(live, { target }, by);
      const objects = missing.get().flatMap((one) => {
        const object = currentObject(live.answer(target, one.key));
        const isThere =
          object !== undefined && isBy(by, object, config.settings) && stringAt(object, "metadata", "deletionTimestamp") === undefined;
        return isThere ? resolveRemovals(config, [object]).map((removed) => ({ ...one, ...removed })) : [];
      });
      return objects.length === 0 ? undefined : { home: made.get(idOf(by))?.home, objects };
    }, isSameLeft);
    return { applied, missing, left };
  }

  /** Of those that may apply a file, the first that the cluster has. */
  function comparedOf({ deployers, target, role, levels }: OpenFile): (Compared & { readonly by: DeployerObject }) | undefined {
    if (role.kind !== "manifest" || levels[removesObject.code] === "off") return undefined;
    for (const by of deployers) {
      const known = compared(by).get(targetId(target)) ?? compare(by, target);
      compared(by).set(targetId(target), known);
      if (known.applied.get().length > 0) return { ...known, by };
    }
    return undefined;
  }
  const of = (file: OpenFile): Left | undefined => comparedOf(file)?.left.get();

  /** Whether the user may just have taken an object out of this file. */
  function wasIn(file: OpenFile, { kind, name }: ObjectKey): boolean {
    const [opened = []] = file.earlierParts;
    // An overlay may put something around the name.
    const countIn = (parts: OpenFile["parts"]): number =>
      parts.flatMap((part) => documentCache.summary(part).objects).filter(({ key }) => key.kind === kind && name.includes(key.name)).length;
    return opened !== file.parts && (file.role.kind === "kustomization" || countIn(opened) > countIn(file.parts));
  }

  function findingsIn(file: OpenFile, applied: OpenFile): readonly LocatedFinding[] {
    const left = of(applied);
    if (left === undefined) return [];
    const here = left.objects.filter(({ key, successor }) =>
      successor === undefined ? left.home === file.path || wasIn(file, key) : successor.file !== file.path && wasIn(file, key),
    );
    return here.flatMap((removed) => {
      const finding = foundInText(file, removesObject, { ...removalOf([removed]), range: headOf(file) });
      return finding === undefined ? [] : { ...finding, object: removed.key, document: 0, item: 0 };
    });
  }

  return {
    of,
    async render(file) {
      const by = comparedOf(file)?.by;
      if (by === undefined) return;
      const id = idOf(by);
      const rendering: Promise<void> =
        renderings.get(id) ??
        appliedBy(by).then((whole) => {
          if (renderings.get(id) !== rendering || whole === "unfinished") return;
          if (whole === undefined) made.delete(id);
          else made.set(id, madeOf(whole));
        });
      renderings.set(id, rendering);
      await rendering;
    },
    outdate() {
      for (const id of renderings.keys()) renderings.set(id, undefined);
      return renderings.size > 0;
    },
    missing: (file) => (comparedOf(file)?.missing.get() ?? []).map(({ key }) => ({ target: file.target, key })),
    replacedBy: (file, { kind, name, namespace }) =>
      (of(file)?.objects ?? []).flatMap(({ successor, live }) =>
        successor?.kind === kind && successor.name === name && (namespace === undefined || namespace === successor.namespace) ? [live] : [],
      ),
    findingsIn,
    hoverAt(file, applied, offset) {
      const [finding] = findingsIn(file, applied).filter(({ range }) => range.start <= offset && offset <= range.end);
      const left = of(applied);
      if (finding === undefined || left === undefined) return undefined;
      const markdown = removalAdvice(left.objects).map(escaped).join("  \n");
      return { markdown, range: finding.range, actions: [], fixes: [], linksAt: offset };
    },
    deletedOf(file) {
      const left = of(file);
      const deleted = left === undefined ? [] : deletedIn(left);
      return left === undefined || deleted.length === 0 ? undefined : { count: deleted.length, reason: composeMessage(removalOf(deleted)) };
    },
  };
}

function deletedIn({ objects }: Left): readonly RemovedObject[] {
  return objects.filter(({ keptBecause }) => keptBecause === undefined);
}

function madeOf({ path, rendering }: RenderedUnit): Made {
  const objects = rendering.objects.map(madeObject);
  return { objects, home: rendering.files.has(path) ? path : objects[0]?.file };
}

function isSameLeft(before: Left | undefined, after: Left | undefined): boolean {
  const isSameObject = ({ live }: Left["objects"][number], index: number): boolean =>
    equalValues(live, after?.objects[index]?.live ?? null);
  return isSameText(before, after) && (before?.objects.every(isSameObject) ?? true);
}

/** The key `resources` of a kustomization, else the first key of the file. */
function headOf({ text, role }: OpenFile): Range {
  const found = (role.kind === "kustomization" ? /^resources/m.exec(text) : null) ?? /^\w+/m.exec(text);
  return found === null ? { start: 0, end: 0 } : { start: found.index, end: found.index + found[0].length };
}
