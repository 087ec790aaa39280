/** What a file is applied as part of: a folder with a kustomization, or a folder or chart that a deployer applies. */
import path from "node:path";
import type { Declaration, DeclaredSource } from "./declarations.ts";
import { listFolderAndAncestors } from "./findFiles.ts";
import type { GitOpsObject } from "./gitOps.ts";
import type { Kustomizations } from "./kustomization.ts";
import type { RepositoryIndex } from "./repositoryIndex.ts";

export interface AppliedFolder {
  readonly folder: string;
  /** Both absent where kubectl applies the folder. */
  readonly declaration?: Declaration;
  readonly deployer?: GitOpsObject;
}

/** The folders that deployers apply come first; then the outermost kustomizations that reach the file and that no deployer applies. */
export function findAppliedFolders(
  file: string,
  { listIncludingFolders, isListed, existsIn }: Pick<Kustomizations, "listIncludingFolders" | "isListed" | "existsIn">,
  index: Pick<RepositoryIndex, "findNaming">,
): readonly AppliedFolder[] {
  const findReadingAs = (targets: readonly string[], ...modes: readonly DeclaredSource["reads"][]): readonly AppliedFolder[] =>
    targets.flatMap((target) =>
      index.findNaming(target).flatMap((declaration) => {
        const source = declaration.sources.find(
          (one) => modes.includes(one.reads) && (one.folder === target || one.inputs.includes(target)),
        );
        return source === undefined
          ? []
          : { folder: source.folder ?? target, declaration, ...(declaration.deployer && { deployer: declaration.deployer }) };
      }),
    );
  const findNestedAbove = (target: string): readonly AppliedFolder[] => {
    const above = listFolderAndAncestors(path.dirname(target));
    if (above.every((folder) => index.findNaming(folder).length === 0)) return [];
    const end = above.findIndex(existsIn);
    return findReadingAs(end < 0 ? above : above.slice(0, end), "nested");
  };
  const findBuilding = (folder: string): readonly AppliedFolder[] => [
    ...findReadingAs([folder], "directory", "tree", "nested", "opaque"),
    ...findNestedAbove(folder),
  ];
  const around = listFolderAndAncestors(path.dirname(file));
  const listing = [
    ...findReadingAs(
      around.slice(0, 1).filter((folder) => !existsIn(folder)),
      "directory",
      "opaque",
    ),
    ...findReadingAs(around, "tree"),
  ];
  const reaching = listIncludingFolders(file).map((folder) => ({ folder, deployed: findBuilding(folder) }));
  const deployed = [
    ...(/\.ya?ml$/.test(file) ? findNestedAbove(file) : []),
    ...reaching.flatMap((one) => one.deployed),
    ...(/\.(?:ya?ml|json)$/.test(file) ? listing : []),
  ];
  const others = reaching.filter((one) => !isListed(one.folder) && one.deployed.length === 0);
  return [...new Map(deployed.map((one) => [one.declaration, one])).values(), ...others.map(({ folder }) => ({ folder }))];
}

/** The declarations that install the chart that a file belongs to, or that take the file as values. */
export function findChartDeclarations(file: string, index: Pick<RepositoryIndex, "findNaming" | "findDeclaredIn">): readonly Declaration[] {
  const findNaming = (target: string): readonly Declaration[] =>
    index
      .findNaming(target)
      .filter(({ sources }) => sources.some((one) => one.reads === "chart" && (one.folder === target || one.inputs.includes(target))));
  const asValues = findNaming(file);
  // A file such as values-prod.yaml lies in the chart, but belongs only to the releases that name it.
  const isOptional = /^values.+\.ya?ml$/.test(path.basename(file)) || (asValues.length > 0 && path.basename(file) !== "values.yaml");
  if (isOptional || index.findDeclaredIn(file).length > 0) return asValues;
  return [...new Set([...asValues, ...listFolderAndAncestors(path.dirname(file)).flatMap(findNaming)])];
}
