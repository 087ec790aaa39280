/** Finds the folders through which a file is applied: a folder with a kustomization, or a folder or chart that a deployer applies. */
import path from "node:path";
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
 * Lists the folders through which a file is applied: first those that a deployer applies, then the outermost kustomizations that include
 * the file and that no deployer applies.
 */
export function findAppliedFolders(file: string, index: Index): readonly AppliedFolder[] {
  const { listIncludingFolders, isOutermost, existsIn } = index;
  const findFoldersByReadMode = (targets: readonly string[], ...readModes: readonly DeclaredSource["readMode"][]) =>
    targets.flatMap((target) => findReaders(target, readModes, index));
  const findRecursivelyAppliedParents = (target: string): readonly AppliedFolder[] => {
    const ancestorFolders = listFolderAndAncestors(path.dirname(target));
    if (ancestorFolders.every((folder) => index.findNaming(folder).length === 0)) return [];
    const kustomizationIndex = ancestorFolders.findIndex(existsIn);
    return findFoldersByReadMode(kustomizationIndex < 0 ? ancestorFolders : ancestorFolders.slice(0, kustomizationIndex), "nested");
  };
  const findDeploymentsOfFolder = (folder: string): readonly AppliedFolder[] => [
    ...findFoldersByReadMode([folder], "directory", "tree", "nested", "opaque"),
    ...findRecursivelyAppliedParents(folder),
  ];
  const enclosingFolders = listFolderAndAncestors(path.dirname(file));
  const ownPlainFolder = enclosingFolders.slice(0, 1).filter((folder) => !existsIn(folder));
  const plainFolderDeployments = [
    ...findFoldersByReadMode(ownPlainFolder, "directory", "opaque"),
    ...findFoldersByReadMode(enclosingFolders, "tree"),
  ];
  const includingFolders = listIncludingFolders(file).map((folder) => ({ folder, deployed: findDeploymentsOfFolder(folder) }));
  const deployedFolders = [
    ...(/\.ya?ml$/.test(file) ? findRecursivelyAppliedParents(file) : []),
    ...includingFolders.flatMap((includingFolder) => includingFolder.deployed),
    ...(/\.(?:ya?ml|json)$/.test(file) ? plainFolderDeployments : []),
  ];
  const undeployedFolders = includingFolders.filter(
    (includingFolder) => isOutermost(includingFolder.folder) && includingFolder.deployed.length === 0,
  );
  return [
    ...new Map(deployedFolders.map((deployedFolder) => [deployedFolder.declaration, deployedFolder])).values(),
    ...undeployedFolders.map(({ folder }) => ({ folder })),
  ];
}

/** Finds the deployments that read a folder or an input in one of these modes. */
function findReaders(target: string, readModes: readonly DeclaredSource["readMode"][], index: Index): readonly AppliedFolder[] {
  return index.findNaming(target).flatMap((declaration) => {
    const { sources, deployer } = declaration;
    const source = sources.find(({ readMode, folder, inputs }) => readModes.includes(readMode) && [folder, ...inputs].includes(target));
    return source === undefined ? [] : { folder: source.folder ?? target, declaration, ...(deployer && { deployer }) };
  });
}

/** Finds the declarations that install the chart containing `file`, or that use `file` as a values file. */
export function findChartDeclarations(file: string, index: Index): readonly ApplyDeclaration[] {
  const findChartsReferencing = (target: string): readonly ApplyDeclaration[] =>
    findReaders(target, ["chart"], index).flatMap(({ declaration }) => declaration ?? []);
  const declarationsUsingValues = findChartsReferencing(file);
  // A file such as values-prod.yaml is inside the chart, but belongs only to the releases that list it.
  const isOptionalValuesFile =
    /^values.+\.ya?ml$/.test(path.basename(file)) || (declarationsUsingValues.length > 0 && path.basename(file) !== "values.yaml");
  if (isOptionalValuesFile || index.findDeclaredIn(file).length > 0) return declarationsUsingValues;
  return [...new Set([...declarationsUsingValues, ...listFolderAndAncestors(path.dirname(file)).flatMap(findChartsReferencing)])];
}
