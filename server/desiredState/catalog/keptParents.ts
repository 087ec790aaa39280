/**
 * Caches the renderings of parent units, whose objects declare other units, while the user types. A root unit's build
 * reads much of the repository, and every unit below it needs that build. A cached rendering is validated against the
 * open texts on each use, so callers need not report edits.
 */
import { hasSameElements } from "../../io/caching/graph.ts";
import type { WorkspaceFiles } from "../../io/files/public.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { unitDiscoveries } from "../deployers/registry.ts";
import { getToolProfile } from "../deployers/tools.ts";
import { listProvidingFiles } from "./providingFiles.ts";
import type { RenderedUnit } from "./renderings.ts";

type TextsByPath = ReadonlyMap<string, string>;

export interface KeptParents {
  /**
   * Returns the unit's cached rendering if it is still valid for these open texts and ancestor renderings. Otherwise
   * calls `render`.
   */
  reuse(
    unit: ApplyUnit,
    texts: TextsByPath,
    ancestors: readonly RenderedUnit[],
    render: () => Promise<RenderedUnit>,
  ): Promise<RenderedUnit>;
  has(unit: ApplyUnit): boolean;
  /** Call when anything but an open text may have changed: the disk, the cluster, a download or a setting. */
  clear(): void;
  /**
   * Call when only the cluster may have changed. Keeps the renderings of Flux Kustomizations that are declared in
   * files, which do not depend on the cluster.
   */
  clearClusterDependent(): void;
}

interface KeptRendering {
  readonly unit: ApplyUnit;
  readonly texts: TextsByPath;
  readonly ancestors: readonly RenderedUnit[];
  readonly rendered: Promise<RenderedUnit>;
}

export function createKeptParents(index: Pick<WorkspaceFiles["index"], "findFilesWithObject">): KeptParents {
  const keptById = new Map<string, KeptRendering>();

  function holdsFor(
    { rendering, referencedObjects, unit }: RenderedUnit,
    before: TextsByPath,
    after: TextsByPath,
  ): boolean {
    const editedFiles = [...new Set([...before.keys(), ...after.keys()])].filter(
      (file) =>
        before.get(file) !== after.get(file) && (before.get(file) ?? rendering.files.get(file)) !== after.get(file),
    );
    // A failed build and an ApplicationSet's generator do not record which files they read, so any edit invalidates
    // them.
    if (rendering.refusal !== undefined || unit.deployer?.generatedBy !== undefined) return editedFiles.length === 0;
    // A unit looks up its variable ConfigMaps and its sources by name. So an edit can supply such an object in a file
    // that the unit has not read before.
    const suppliers = [...(referencedObjects?.keys() ?? [])].flatMap((reference) => {
      const [kind = "", name = ""] = reference.split(" ");
      return listProvidingFiles(index, kind, name);
    });
    return !editedFiles.some(
      (file) =>
        rendering.files.has(file) ||
        suppliers.includes(file) ||
        haveOtherSettings(before.get(file) ?? "", after.get(file) ?? ""),
    );
  }

  return {
    reuse(unit, texts, ancestors, render) {
      const kept = keptById.get(unit.id);
      const hasSameAncestors = kept !== undefined && hasSameElements(kept.ancestors, ancestors);
      const rendered = hasSameAncestors
        ? kept.rendered.then((last) => (holdsFor(last, kept.texts, texts) ? last : render()), render)
        : render();
      keptById.set(unit.id, { unit, texts, ancestors, rendered });
      return rendered;
    },
    has: ({ id }) => keptById.has(id),
    clear: () => keptById.clear(),
    clearClusterDependent() {
      for (const [id, { unit }] of keptById)
        if (
          !getToolProfile(unit).folders.isClusterIndependent ||
          unit.source.kind !== "kustomization" ||
          unit.declaration?.isLive
        )
          keptById.delete(id);
    },
  };
}

/** Whether a file's settings for a deployer differ, such as the kustomize options in argocd-cm. */
export function haveOtherSettings(before: string, after: string): boolean {
  return unitDiscoveries.some(
    ({ readSettings }) => JSON.stringify(readSettings?.(before)) !== JSON.stringify(readSettings?.(after)),
  );
}
