/**
 * Finds the folders through which a file is applied: a folder with a kustomization, or a folder or chart that a
 * deployer applies.
 */
import path from "node:path";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import { listFolderAndAncestors } from "../findFiles.ts";
import type { ApplyDeclaration, DeclaredSource } from "./declarations.ts";
import type { GitOpsObject } from "./gitOps.ts";
import type { RepositoryIndex } from "./repositoryIndex.ts";

type Index = Omit<RepositoryIndex, "refresh" | "setBuilt">;

export interface AppliedFolder {
  readonly folder: string;
  /** `declaration` and `deployer` are both absent if kubectl applies the folder. */
  readonly declaration?: ApplyDeclaration;
  readonly deployer?: GitOpsObject;
}

/**
 * Creates a function that lists the folders through which a file is applied: first those that a deployer applies, then
 * the outermost kustomizations that include the file and that no deployer applies. Answers are cached, so create a new
 * one when the index changes.
 */
export function createAppliedFolderFinder(index: Index): (file: string) => readonly AppliedFolder[] {
  const { listIncludingFolders, isOutermost, existsIn } = index;
  const findFoldersByReadMode = (targets: readonly string[], ...readModes: readonly DeclaredSource["readMode"][]) =>
    targets.flatMap((target) => findReaders(target, readModes, index));
  const findRecursiveDeployments = cacheByPath((parent) => {
    const ancestorFolders = listFolderAndAncestors(parent);
    const kustomizationIndex = ancestorFolders.findIndex(existsIn);
    return findFoldersByReadMode(
      kustomizationIndex < 0 ? ancestorFolders : ancestorFolders.slice(0, kustomizationIndex),
      "nested",
    );
  });
  const findDeploymentsOfFolder = cacheByPath((folder) => [
    ...findFoldersByReadMode([folder], "directory", "tree", "nested", "opaque"),
    ...findRecursiveDeployments(path.dirname(folder)),
  ]);
  const findPlainDeployments = cacheByPath((folder) => [
    ...findFoldersByReadMode(existsIn(folder) ? [] : [folder], "directory", "opaque"),
    ...findFoldersByReadMode(listFolderAndAncestors(folder), "tree"),
  ]);
  return cacheByPath((file) => {
    const includingFolders = listIncludingFolders(file);
    const deployedFolders = [
      ...(/\.ya?ml$/.test(file) ? findRecursiveDeployments(path.dirname(file)) : []),
      ...includingFolders.flatMap(findDeploymentsOfFolder),
      ...(/\.(?:ya?ml|json)$/.test(file) ? findPlainDeployments(path.dirname(file)) : []),
    ];
    const undeployedFolders = includingFolders.filter(
      (folder) => isOutermost(folder) && findDeploymentsOfFolder(folder).length === 0,
    );
    return [
      ...new Map(deployedFolders.map((deployedFolder) => [deployedFolder.declaration, deployedFolder])).values(),
      ...undeployedFolders.map((folder) => ({ folder })),
    ];
  });
}

function cacheByPath(find: (target: string) => readonly AppliedFolder[]): (target: string) => readonly AppliedFolder[] {
  const foldersByPath = new Map<string, readonly AppliedFolder[]>();
  return (target) => getOrCompute(foldersByPath, target, () => find(target));
}

/** Finds the deployments that read a folder or an input in one of these modes. */
function findReaders(
  target: string,
  readModes: readonly DeclaredSource["readMode"][],
  index: Index,
): readonly AppliedFolder[] {
  return index.findNaming(target).flatMap((declaration) => {
    const { sources, deployer } = declaration;
    const source = sources.find(
      ({ readMode, folder, inputs }) => readModes.includes(readMode) && [folder, ...inputs].includes(target),
    );
    return source === undefined ? [] : { folder: source.folder ?? target, declaration, ...(deployer && { deployer }) };
  });
}

/** Finds the declarations that install the chart containing `file`, or that use `file` as a values file. */
export function findChartDeclarations(file: string, index: Index): readonly ApplyDeclaration[] {
  if (!index.namesChartInputs()) return [];
  const findChartsReferencing = (target: string): readonly ApplyDeclaration[] =>
    findReaders(target, ["chart"], index).flatMap(({ declaration }) => declaration ?? []);
  const declarationsUsingValues = findChartsReferencing(file);
  // A file such as values-prod.yaml is inside the chart, but belongs only to the releases that list it.
  const isOptionalValuesFile =
    /^values.+\.ya?ml$/.test(path.basename(file)) ||
    (declarationsUsingValues.length > 0 && path.basename(file) !== "values.yaml");
  if (isOptionalValuesFile || index.findDeclaredIn(file).length > 0) return declarationsUsingValues;
  const namedFolders = listFolderAndAncestors(path.dirname(file)).filter(
    (folder) => index.findNaming(folder).length > 0,
  );
  return [...new Set([...declarationsUsingValues, ...namedFolders.flatMap(findChartsReferencing)])];
}
