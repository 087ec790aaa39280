/**
 * A workspace that is reused from plan to plan and rereads only the edited files. A new service would read the whole
 * repository each time.
 */

import path from "node:path";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import { createKeptParents, type Workspace } from "../../desiredState/catalog/public.ts";
import { getToolProfile } from "../../desiredState/deployers/public.ts";
import { projectConfigName } from "../../io/files/public.ts";
import type { TextsByPath } from "./changedTexts.ts";

export interface KeptWorkspace extends Workspace {
  /**
   * Rereads the touched files. `isRearranged` is set if files may have been added or removed, or a file other than a
   * manifest has changed.
   */
  update(edit: {
    readonly touchedFiles: readonly string[];
    readonly isRearranged: boolean;
    readonly unsavedTexts: TextsByPath;
  }): Promise<void>;
  /**
   * Drops the cached renderings that depend on the cluster. Call it when the cluster may have changed. If saved live
   * objects or a download may have changed too, pass false for `isOnlyCluster`, which drops all renderings.
   */
  forgetRenderings(isOnlyCluster: boolean): void;
  /**
   * Warms the caches. It loads the surrounding files (kustomizations, charts and configuration) for all `texts`, and
   * renders the parent of each unit that uses one of `openFiles`.
   */
  prepare(texts: TextsByPath, openFiles: readonly string[]): Promise<void>;
}

const maxPreparedUnits = 10;
const structuralNames = [...kustomizationNames, "Chart.yaml", projectConfigName];

export async function keepWorkspace({ files, catalog }: Workspace): Promise<KeptWorkspace> {
  const filesByFolder = new Map<string, string>();
  const parents = createKeptParents(files.index);
  let loading: Promise<unknown> | undefined;
  let crdScan: Promise<boolean> | undefined;
  let isDiscovered = false;
  await files.refreshRepositoryIndex();

  async function refresh(paths: readonly string[] = []): Promise<boolean> {
    const folderCount = filesByFolder.size;
    for (const file of paths) filesByFolder.set(path.dirname(file), file);
    const load = (): Promise<boolean> => files.refresh([...filesByFolder.values()]);
    if (loading === undefined || filesByFolder.size > folderCount) loading = loading?.then(load) ?? load();
    await loading;
    return false;
  }

  function forgetRenderings(isOnlyCluster: boolean): void {
    if (isOnlyCluster) parents.clearClusterDependent();
    else parents.clear();
    loading = undefined;
    isDiscovered = false;
  }

  return {
    forgetRenderings,
    async prepare(texts, openFiles) {
      await refresh([...texts.keys()]);
      for (const { parent } of openFiles.flatMap(catalog.findUnitsUsing).slice(0, maxPreparedUnits))
        if (parent && getToolProfile(parent).folders.isClusterIndependent)
          await catalog.render(parent, { open: texts, parents, trace: "fields" });
      parents.clearClusterDependent();
    },
    files: {
      ...files,
      refresh,
      refreshRepositoryIndex: async () => false,
      refreshCustomKinds: () => (crdScan ??= files.refreshCustomKinds()),
    },
    catalog: {
      ...catalog,
      render: (unit, context) => catalog.render(unit, { ...context, parents }),
      async discover(context) {
        const hasChanged = !isDiscovered && (await catalog.discover({ ...context, parents }));
        isDiscovered = true;
        return hasChanged;
      },
    },
    async update({ touchedFiles, isRearranged, unsavedTexts }) {
      files.setUnsavedTexts(unsavedTexts, touchedFiles);
      if (touchedFiles.length === 0) return;
      await files.refreshRepositoryIndex(touchedFiles);
      if (crdScan !== undefined) await crdScan.then(() => files.refreshCustomKinds(touchedFiles));
      isDiscovered = false;
      if (isRearranged || touchedFiles.some((file) => structuralNames.includes(path.basename(file))))
        loading = undefined;
      if (isRearranged) parents.clear();
    },
  };
}
