/**
 * Finds the "inner" overlays: kustomizations that another kustomization includes, but that may also be applied on their
 * own. An example is a `prod` overlay that `staging` includes and moves to another namespace.
 *
 * The kustomization files alone cannot tell such an overlay from a base. This module only picks the candidates, so that
 * plain bases need not be rendered at all.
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
   * Whether the kustomizations that include this overlay change the namespaces or names of its objects. If they do,
   * live objects with the original names can show that the overlay is also applied directly.
   */
  readonly isRenamed: boolean;
  /** Whether this overlay sets `namespace`, `namePrefix` or `nameSuffix`. */
  readonly choosesIdentity: boolean;
  /**
   * Whether this overlay looks like an environment: `choosesIdentity` is true, and it includes another kustomization.
   */
  readonly isEnvironment: boolean;
  /** Whether the kustomizations that include this overlay leave its objects unmodified. */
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

/**
 * Follows each chain of kustomizations that include the folder, and lists the nearest kustomization in each chain that
 * modifies the folder's objects.
 */
function listNearestModifiers(folder: string, graph: KustomizationGraph): readonly KustomizationSummary[] {
  const includers = collectReachable(graph.listDirectIncluders(folder), (includer) =>
    graph.getSummary(includer)?.modifiesResources ? [] : graph.listDirectIncluders(includer),
  );
  return [...includers]
    .flatMap((includer) => graph.getSummary(includer) ?? [])
    .filter(({ modifiesResources }) => modifiesResources);
}
