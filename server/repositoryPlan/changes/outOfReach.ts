/**
 * Recognizes a change of only documents, CI workflows and other tools' hidden files that no unit can read. Finding a
 * repository's units can take dozens of runs of Helm on each side, so this is decided from the head's indexes and texts
 * alone. In doubt, the revisions are compared as usual.
 */

import path from "node:path";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { isLockedByGitCrypt } from "../../../shared/manifest/gitCrypt.ts";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import type { InputFileText } from "../../applyPlan/types/public.ts";
import { getRepositoryRelativeName, unitDiscoveries } from "../../desiredState/deployers/public.ts";
import {
  findStats,
  hasDocumentationName,
  hasHiddenInputName,
  isWithin,
  listFolderAndAncestors,
  pathExists,
  projectConfigName,
  type Revision,
  readTextFile,
  toMountPath,
} from "../../io/files/public.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import { createTextLoader } from "./changedInputs.ts";
import { changesFolders, createReachSearch, workflowPattern } from "./openReaders.ts";

const documentPattern = /\.(?:md|markdown|rst|adoc)$/i;
/** Only hidden YAML files are ruled out by name. A template may compute any other name, as for a values file. */
const hiddenFilePattern = /(?:^|\/)\.[^/]+\.ya?ml$/;
/** The keys with which an Application or a HelmRelease names a file of any type. */
const fileReferencePattern = /fileParameters|valueFiles|valuesFiles?/;
/**
 * Matches the key `plugin:` of an Argo CD Application. It requires that a map may follow, so a plain string value does
 * not match.
 */
const pluginPattern = /\bplugin["']?:[ \t]{0,99}[{&*#\r\n]/;
const maxChangedFiles = 1_000;

export async function isOutOfReach(
  head: UnitTree,
  revision: Revision,
  inputs: readonly InputFileText[],
): Promise<boolean> {
  const { root, changedFiles, links } = revision;
  const getName = (file: string): string => getRepositoryRelativeName(file, [root]);
  const isUnrelated = (name: string): boolean =>
    documentPattern.test(name) ||
    hasDocumentationName(name) ||
    workflowPattern.test(name) ||
    isHiddenFileOfOtherTool(name);
  // Give up if there are symbolic links, since a link can make a file appear under another name and in another folder.
  // Also give up on piped input, which differs from the base whatever Git reports.
  if (
    changedFiles.length === 0 ||
    changedFiles.length > maxChangedFiles ||
    links.length > 0 ||
    !changedFiles.map(getName).every(isUnrelated)
  )
    return false;
  const changed = new Set(changedFiles);
  if (inputs.some(({ path: file, isNamed }) => file === undefined || (isNamed && changed.has(file)))) return false;
  for (const file of changedFiles) if (await isReadByItsPlace(file, revision)) return false;

  const { index } = head.files;
  // Indexing one kustomization makes the index read all of them.
  const kustomization = inputs.find(({ path: file = "" }) => kustomizationNames.includes(path.basename(file)))?.path;
  await head.indexFiles(kustomization === undefined ? changedFiles : [...changedFiles, kustomization]);
  // A folder that is added or deleted matters whatever it holds: a directory generator lists folders, and a source
  // whose folder is missing fails.
  if (index.listUnrenderedObjects().length > 0)
    for (const file of changedFiles) if (await changesFolders(head, revision, file)) return false;
  // A helmfile's templates can read any file.
  const hasHelmfile = index.listUnrenderedDeclarations().some(({ isManifest }) => !isManifest);
  if (hasHelmfile || head.files.findFirstUnindexedPath() !== undefined) return false;
  const names = [...new Set(changedFiles.map((file) => path.basename(file)))];
  const documentation = new Set(changedFiles.filter((file) => hasDocumentationName(getName(file))));
  if ((await createReachSearch(head, revision, documentation).listReaders()).length > 0) return false;
  const otherNames = changedFiles.map(getName).filter((name) => !workflowPattern.test(name));
  const unbuiltFiles = new Set(index.listFilesNeedingRendering());
  const { textsByFile, unreadableFiles } = await createTextLoader({ head, revision })();
  if (unreadableFiles.length > 0) return false;
  for (const [file, text] of textsByFile) {
    const namesFiles =
      [...kustomizationNames, projectConfigName].includes(path.basename(file)) || fileReferencePattern.test(text);
    if (namesFiles && names.some((name) => text.includes(name))) return false;
    // The reach of a plugin in a template, a patch or a chart's values is known only after a build.
    if (pluginPattern.test(text) && (unbuiltFiles.has(file) || index.findDeclaredIn(file).length === 0)) return false;
    if (otherNames.some((name) => unitDiscoveries.some((discovery) => discovery.mayComeAcross?.(text, name))))
      return false;
  }
  return changedFiles.every((file) => index.listIncludingFolders(file).length === 0);
}

function isHiddenFileOfOtherTool(name: string): boolean {
  return (
    hiddenFilePattern.test(name) && !name.endsWith(projectConfigName) && !hasHiddenInputName(path.posix.basename(name))
  );
}

/**
 * Whether a path may be read although nothing names it: it is a folder, holds a manifest, or lies in a chart, whose
 * templates can read all of its files.
 */
async function isReadByItsPlace(file: string, revision: Revision): Promise<boolean> {
  for (const side of [file, toMountPath(revision, file)]) {
    const stats = await findStats(side);
    if (stats?.isFile() === false) return true;
    const text =
      stats && /\.ya?ml$/.test(file)
        ? await readTextFile(side, maxFileBytes.supportingFile).catch(() => undefined)
        : "";
    if (text === undefined || couldBeManifest(text) || isLockedByGitCrypt(text)) return true;
  }
  const folders = listFolderAndAncestors(path.dirname(file)).filter((folder) => isWithin(folder, revision.root));
  return (await Promise.all(folders.map((folder) => pathExists(path.join(folder, "Chart.yaml"))))).includes(true);
}
