/**
 * Tells a base from an overlay that others include, such as a `prod` that `staging` copies into another namespace. The
 * kustomizations alone cannot settle that, so this only picks the candidates, and keeps plain bases from being rendered
 * at all.
 */
import { collectReachable } from "../../../../shared/util/collections.ts";

export interface KustomizationSummary {
  readonly modifiesResources: boolean;
  /** The absolute paths of its `resources` and `bases`. */
  readonly resources: readonly string[];
  readonly namespace: string | undefined;
  readonly hasNameAffix: boolean;
  readonly isComponent: boolean;
}

export interface KustomizationGraph {
  getSummary(folder: string): KustomizationSummary | undefined;
  listDirectIncluders(folder: string): readonly string[];
}

export interface InnerOverlay {
  readonly folder: string;
  /**
   * Whether the kustomizations that include it change its objects' namespaces or names. Live objects can then show
   * whether it is also applied directly.
   */
  readonly isRenamed: boolean;
  /** Whether it sets a namespace or a name affix. */
  readonly choosesIdentity: boolean;
  /** Whether it also builds on another kustomization, as an environment's overlay does. */
  readonly isEnvironment: boolean;
  /** Whether the kustomizations that include it leave its objects unmodified. */
  readonly isPassedOn: boolean;
}

/** Describes an included kustomization; undefined if nothing suggests that it is more than a base. */
export function findInnerOverlay(folder: string, graph: KustomizationGraph): InnerOverlay | undefined {
  const summary = graph.getSummary(folder);
  if (summary === undefined || !summary.modifiesResources || summary.isComponent) return undefined;
  const choosesIdentity = summary.namespace !== undefined || summary.hasNameAffix;
  const hasBase = summary.resources.some((resource) => graph.getSummary(resource) !== undefined);
  const modifiers = listNearestModifiers(folder, graph);
  const renames = ({ namespace = summary.namespace, hasNameAffix }: KustomizationSummary): boolean =>
    hasNameAffix || namespace !== summary.namespace;
  const isPassedOn = modifiers.length === 0;
  const isRenamed = (choosesIdentity || hasBase) && !isPassedOn && modifiers.every(renames);
  const isEnvironment = choosesIdentity && hasBase;
  return isRenamed || isEnvironment || isPassedOn
    ? { folder, isRenamed, choosesIdentity, isEnvironment, isPassedOn }
    : undefined;
}

/** Lists the first kustomization that modifies the folder's objects on each way outwards. */
function listNearestModifiers(folder: string, graph: KustomizationGraph): readonly KustomizationSummary[] {
  const includers = collectReachable(graph.listDirectIncluders(folder), (includer) =>
    graph.getSummary(includer)?.modifiesResources ? [] : graph.listDirectIncluders(includer),
  );
  return [...includers]
    .flatMap((includer) => graph.getSummary(includer) ?? [])
    .filter(({ modifiesResources }) => modifiesResources);
}
