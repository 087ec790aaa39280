/**
 * Finds the files of a searched folder that kubectl does not apply as they are: unused manifests, and the sources of
 * tools that we never run.
 */

import path from "node:path";
import { stringAt, valueAt } from "../../../shared/fieldpath/value.ts";
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import { maxDocumentLength } from "../../../shared/manifest/parseDocument.ts";
import { getShellSyntax, quoteShellPath } from "../../../shared/util/shellQuoting.ts";
import type { InputFileText } from "../../applyPlan/types/public.ts";
import { listUnitAndAncestors, type UnitCatalog, type Workspace } from "../../desiredState/catalog/public.ts";
import {
  type ApplyUnit,
  createFilesUnit,
  getRepositoryRelativeName,
  getToolProfile,
  type NotCheckedReason,
} from "../../desiredState/deployers/public.ts";
import { listFolderAndAncestors, type WorkspaceFiles } from "../../io/files/public.ts";

/** Whether a file that the user did not name is left out by the kustomizations around it. */
export function isUnusedInput(
  { files, catalog }: Workspace,
  { path: file, text, isNamed, isInNamedFolder }: InputFileText,
  inputPaths: ReadonlySet<string | undefined>,
): boolean {
  if (file === undefined || isNamed) return false;
  const units = catalog.findUnitsUsing(file);
  const isDisabled = (unit: ApplyUnit): boolean => findDisabledEntry(files, unit) !== undefined;
  if (units.length > 0)
    return !isInNamedFolder && units.every((unit) => isDisabled(unit) || isUnusedBase(catalog, unit, inputPaths));
  if (files.index.findDisablingKustomization(file) !== undefined) return true;
  // A deployer object beside the kustomization that it deploys is usually applied by hand.
  return (
    files.index.isUnlistedBesideKustomization(file) &&
    files.getRole(file).kind === "manifest" &&
    files.index.findDeclaredIn(file).length === 0 &&
    couldBeManifest(text)
  );
}

/**
 * Whether a manifest lies in a subfolder that the kustomization above it leaves out, as a test's input or a rendered
 * copy does.
 */
export function isUnlistedBelowKustomization(
  { files, catalog }: Workspace,
  { path: file, text, isNamed, isInNamedFolder }: InputFileText,
  inputPaths: ReadonlySet<string | undefined>,
): boolean {
  if (file === undefined || isNamed || isInNamedFolder || catalog.findUnitsUsing(file).length > 0) return false;
  const folder = listFolderAndAncestors(path.dirname(file)).find(files.index.existsIn);
  // Ignore a kustomization at the repository root. It does not imply that the folders which it leaves out are unused.
  if (folder === undefined || files.getWorkspaceScope().repositoryRoots.includes(folder)) return false;
  const role = files.getRole(file);
  return (
    kustomizationNames.some((name) => inputPaths.has(path.join(folder, name))) &&
    role.kind === "manifest" &&
    role.undeployed?.isInSource !== true &&
    files.getRules(file)?.manager === undefined &&
    files.index.findDeclaredIn(file).length === 0 &&
    couldBeManifest(text)
  );
}

/**
 * Whether a file looks like a static Pod, which a kubelet reads from its disk and recreates on any edit. It has one
 * Pod, of `kube-system` and on the host's network, and nothing says that it is applied.
 */
export function isStaticPod(
  { files, catalog }: Workspace,
  { path: file, text, isNamed, isInNamedFolder }: InputFileText,
): boolean {
  if (file === undefined || isNamed || isInNamedFolder || !text.includes("hostNetwork") || !/^kind: Pod\b/m.test(text))
    return false;
  if (catalog.findUnitsUsing(file).length > 0 || files.getRules(file)?.manager !== undefined) return false;
  const [pod, otherDocument] = text.length > maxDocumentLength ? [] : readDocumentsAsKubectl(text).documents;
  const isOnHostNetwork = valueAt(pod, "spec", "hostNetwork") === true;
  return otherDocument === undefined && isOnHostNetwork && stringAt(pod, "metadata", "namespace") === "kube-system";
}

/** Returns the file that declares the unit or an ancestor, and the kustomization that has commented out its entry. */
export function findDisabledEntry(
  files: WorkspaceFiles,
  unit: ApplyUnit,
): { readonly file: string; readonly disabledIn: string } | undefined {
  for (const { declaredAt } of listUnitAndAncestors(unit)) {
    const disabledIn = files.index.findDisablingKustomization(declaredAt.file);
    if (disabledIn !== undefined) return { file: declaredAt.file, disabledIn };
  }
  return undefined;
}

/**
 * Whether this is an unused base: a kustomization under `base/` that no overlay includes, while Flux or Argo CD deploys
 * its siblings. It is then not assumed to be applied with kubectl.
 */
function isUnusedBase(
  catalog: UnitCatalog,
  { tool, source }: ApplyUnit,
  inputPaths: ReadonlySet<string | undefined>,
): boolean {
  const parent =
    getToolProfile({ tool }).isAssumed && source.kind === "kustomization" ? path.dirname(source.folder) : "";
  if (!/^bases?$/.test(path.basename(parent)) || catalog.listDeployedUnits().length === 0) return false;
  const isDeployed = (file: string): boolean =>
    catalog.findUnitsUsing(file).some(({ deployer }) => deployer !== undefined);
  return [...inputPaths].some((file) => file?.startsWith(parent + path.sep) && isDeployed(file));
}

/**
 * Returns a placeholder unit, reported as not checked, for a source of Tanka, Jsonnet, cdk8s or an unknown chart;
 * undefined for any other file.
 */
export function findUnrenderedSource(
  workspace: Workspace,
  input: InputFileText,
  inputPaths: ReadonlySet<string | undefined>,
): ApplyUnit | undefined {
  const { path: file, isNamed } = input;
  if (
    file === undefined ||
    isNamed ||
    !/(?:\.jsonnet|cdk8s\.yaml|values[\w.-]{0,100}\.ya?ml)$/.test(path.basename(file))
  )
    return undefined;
  const { files, catalog } = workspace;
  if (files.getRole(file).kind !== "manifest" || catalog.findUnitsUsing(file).length > 0) return undefined;
  const { repositoryRoots } = files.getWorkspaceScope();
  const folder = path.dirname(file);
  const create = (target: string, explanation: NotCheckedReason): ApplyUnit => ({
    ...createFilesUnit([file], getRepositoryRelativeName(file, repositoryRoots)),
    name: getRepositoryRelativeName(target, repositoryRoots),
    source: { kind: "unavailable", ...explanation },
  });
  // The suggested commands use the path as the user gave it, so that they work from the current directory.
  const fileArgument = quoteShellPath(input.name);
  const folderArgument = quoteShellPath(path.dirname(input.name));
  if (path.basename(file) === "cdk8s.yaml")
    return create(
      folder,
      describePipe("cdk8s is never run", getShellSyntax().runInFolder(folderArgument, "cdk8s synth --stdout")),
    );
  if (!file.endsWith(".jsonnet"))
    return input.text.trim() === "" || couldBeManifest(input.text)
      ? undefined
      : create(file, {
          cause: "unknown-applier",
          reason: "no known release takes this values file",
          nextStep: `Name its release in .field-ownership.yaml, or run: kubectl ownership check --helm CHART --release NAME --values ${fileArgument}`,
        });
  const isTanka =
    path.basename(file) === "main.jsonnet" &&
    (inputPaths.has(path.join(folder, "spec.json")) ||
      /\btanka\b/.test(input.text) ||
      folder.split(path.sep).includes("environments"));
  const reason = "Jsonnet is not rendered";
  return isTanka
    ? create(folder, describePipe(reason, `tk show --dangerous-allow-redirect ${folderArgument}`))
    : create(file, describePipe(reason, `kubecfg show ${fileArgument}`));
}

/**
 * Whether a Jsonnet file belongs to another unit: it is a data file in a chart, or it lies in the folder of an Argo CD
 * Application whose plan accounts for it.
 */
export function isJsonnetOfOtherUnit(
  { files }: Workspace,
  { path: file = "", isNamed }: InputFileText,
  inputPaths: ReadonlySet<string | undefined>,
): boolean {
  if (isNamed || !file.endsWith(".jsonnet")) return false;
  return listFolderAndAncestors(path.dirname(file)).some(
    (folder) =>
      inputPaths.has(path.join(folder, "Chart.yaml")) ||
      files.index.findNaming(folder).some((declaration) => getToolProfile(declaration).folders.evaluatesJsonnet),
  );
}

function describePipe(reason: string, command: string): NotCheckedReason {
  const line = getShellSyntax().joinPipeline([command, "kubectl ownership check -f -"]);
  return { cause: "unsupported", reason, nextStep: `Pipe it in: ${line}` };
}
