/**
 * Provides the `Files` view for a single unit's session. The service has already scanned the disk for all units, so
 * this view never rescans it.
 */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import type { CustomKind } from "../../../shared/schema/fromCrd.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { parseChartCrds } from "../../applyPlan/builds/public.ts";
import type { InputFileText } from "../../applyPlan/types/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import {
  type CrdWithFile,
  createWorkspaceCrdIndex,
  findKindInCrds,
  isCrd,
  namespacePattern,
  type WorkspaceFiles,
} from "../../io/files/public.ts";

/**
 * Returns a factory for each unit's `Files` view. `inputs` are the files that are checked together: a Namespace in any
 * of them counts as created.
 */
export function createUnitFilesFactory(
  files: WorkspaceFiles,
  inputs: readonly InputFileText[],
  isForOtherCluster: (file: string, unit: RenderedUnit["unit"]) => boolean,
): (rendered: RenderedUnit | undefined) => WorkspaceFiles {
  const listInputNamespaces = memoize(
    (allInputs: readonly InputFileText[]) =>
      new Set(
        allInputs.flatMap(({ text, path = "" }) => {
          const names = collectNamespaceNames(parseDocsMentioningNamespace(text));
          return names.size === 0 ? [] : [...names, ...files.listNewNamespaceNames(path)];
        }),
      ),
  );
  const scanWorkspaceCrds = memoize((workspaceFiles: WorkspaceFiles) => workspaceFiles.refreshCustomKinds());
  // With Flux and Argo CD, CRDs and Namespaces may come from any other unit in the repository, even one that is not
  // being checked.
  const repositoryKinds = createWorkspaceCrdIndex(() => undefined);
  const scanRepositoryCrds = memoize((workspaceFiles: WorkspaceFiles) => {
    const { repositoryRoots } = workspaceFiles.getWorkspaceScope();
    return repositoryKinds.refresh(repositoryRoots, repositoryRoots, undefined);
  });

  return (renderedUnit) => {
    const hasDeployer = renderedUnit?.unit.deployer !== undefined;
    const renderedNamespaces = collectNamespaceNames(renderedUnit?.rendering.objects.map(({ value }) => value) ?? []);
    const customKindsById = new Map<string, CustomKind | undefined>();
    return {
      ...files,
      configure: () => undefined,
      refresh: async () => false,
      refreshRepositoryIndex: async () => false,
      refreshCustomKinds: async () =>
        (
          await Promise.all([
            scanWorkspaceCrds(files),
            hasDeployer && !files.scansRepositoryForCrds() && scanRepositoryCrds(files),
          ])
        ).includes(true),
      findCustomKind: async (apiVersion, kind) =>
        (await files.findCustomKind(apiVersion, kind)) ??
        (hasDeployer ? repositoryKinds.findCustomKind(apiVersion, kind) : undefined),
      hasNamespace: (name) =>
        renderedNamespaces.has(name) ||
        files.hasNamespace(name) ||
        listInputNamespaces(inputs).has(name) ||
        (hasDeployer && repositoryKinds.hasNamespace(name, files.listNewNamespaceNames)),
      findNamespace: (name) =>
        hasDeployer
          ? repositoryKinds.findNamespace(name, files.listNewNamespaceNames, (file) =>
              isForOtherCluster(file, renderedUnit.unit),
            )
          : undefined,
      findKindInExplicitCrds(apiVersion, kind) {
        const id = `${apiVersion} ${kind}`;
        if (!customKindsById.has(id))
          customKindsById.set(
            id,
            files.findKindInExplicitCrds(apiVersion, kind) ??
              (renderedUnit && findKindInCrds(listUnitCrds(renderedUnit), apiVersion, kind)),
          );
        return customKindsById.get(id);
      },
    };
  };
}

/** The CRDs that a unit renders, and those in a chart's crds folder. */
const listUnitCrds = memoize(({ rendering }: RenderedUnit): readonly CrdWithFile[] => {
  const objects = [...rendering.objects, ...parseChartCrds(rendering.crds ?? [])];
  return objects.flatMap(({ value }) => (isCrd(value) ? { crd: value, file: undefined } : []));
});

function parseDocsMentioningNamespace(text: string): readonly Value[] {
  if (!namespacePattern.test(text)) return [];
  const candidates = splitDocuments(text).filter((document) => namespacePattern.test(document.text));
  return candidates.flatMap((document) => readDocumentsAsKubectl(document.text).documents);
}

function collectNamespaceNames(objects: readonly Value[]): ReadonlySet<string | undefined> {
  return new Set(
    objects
      .filter((value) => stringAt(value, "kind") === "Namespace")
      .map((value) => stringAt(value, "metadata", "name")),
  );
}
