/** A workspace that serves one plan after another. A service would read the whole repository each time; here only what an edit touched is. */

import path from "node:path";
import type { ParentRenderings } from "../../catalog/model.ts";
import type { RenderedUnit } from "../../catalog/renderings.ts";
import { kustomizationNames } from "../../files/kustomization.ts";
import { projectConfigName } from "../../files/projectConfig.ts";
import type { Workspace } from "../selectUnits.ts";
import type { TextsByPath } from "./changedTexts.ts";

export interface KeptWorkspace extends Workspace {
  /** `isRearranged`: files may have been added or removed, or one that is no manifest has changed. */
  update(edit: {
    readonly touchedFiles: readonly string[];
    readonly isRearranged: boolean;
    readonly unsavedTexts: TextsByPath;
  }): Promise<void>;
  /** Call when saved live objects, the cluster or a download may have changed. */
  forgetRenderings(): void;
}

const structuralNames = [...kustomizationNames, "Chart.yaml", projectConfigName];

export async function keepWorkspace({ files, catalog }: Workspace): Promise<KeptWorkspace> {
  const filesByFolder = new Map<string, string>();
  const parents: ParentRenderings = new Map();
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

  function forgetRenderings(): void {
    parents.clear();
    [loading, isDiscovered] = [undefined, false];
  }

  return {
    forgetRenderings,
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
      if (isRearranged || touchedFiles.some((file) => structuralNames.includes(path.basename(file)))) loading = undefined;
      const readsEdit = async (parent: Promise<RenderedUnit>): Promise<boolean> => {
        const { rendering, referencedObjects } = await parent;
        // A unit finds its variables and sources by name, so an edit can supply one from a file that the unit has not read.
        const suppliers = [...(referencedObjects?.keys() ?? [])].flatMap((reference) => {
          const [kind = "", name = ""] = reference.split(" ");
          return files.index.findFilesWithObject(kind, name);
        });
        return rendering.refusal !== undefined || touchedFiles.some((file) => rendering.files.has(file) || suppliers.includes(file));
      };
      // A child's deployer object comes from its parent's rendering, so they are forgotten together.
      if (isRearranged || (await Promise.all([...parents.values()].map(readsEdit))).includes(true)) parents.clear();
    },
  };
}
