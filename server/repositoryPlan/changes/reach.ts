/**
 * Decides which units a change can reach, so that no other is built. Invariant: it errs only towards "reached", which
 * costs time and nothing else, since the reached units are then compared.
 */

import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { haveOtherSettings, listProvidingFiles } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, isGenerator, listValueSources, unitDiscoveries } from "../../desiredState/deployers/public.ts";
import {
  isWithin,
  listFolderAndAncestors,
  toComparableText,
  toMountPath,
  toWorkingTreePath,
  tryReadText,
} from "../../io/files/public.ts";
import {
  createFileClosure,
  type FileClosure,
  type LoadTexts,
  listIncludingFolders,
  listUnitPaths,
  type Sides,
} from "./changedInputs.ts";
import type { InputSets } from "./inputSets.ts";

export interface Reach {
  /** Whether the change can reach a unit, of the base or the head. */
  includes(unit: ApplyUnit): boolean;
  /**
   * Extends the reach to whatever refers to these changed objects. Resolves to true if any of them was not yet known.
   */
  addChangedObjects(objects: readonly Value[]): Promise<boolean>;
  /** Whether a reference such as "Secret db" names an object that has changed. */
  hasChanged(reference: string): boolean;
  /** Lists the changed objects that a reference names, as base and head have them. */
  listVersions(reference: string): readonly Value[];
}

/** The kinds from which deployers take variables, values, sources and permissions, by name. */
const referencedKindPattern = /^(?:ConfigMap|Secret|HelmChart|Bucket|ExternalArtifact|AppProject)$|Repository$/;
const referencedKindTextPattern = /ConfigMap|Secret|HelmChart|Bucket|Artifact|Repository|AppProject/;
const wordSeparator = /[^\w.-]+/;

export function isReferenceable(object: Value): boolean {
  return referencedKindPattern.test(stringAt(object, "kind") ?? "");
}

/** Lists the objects that only one of two lists has. */
export function listDifferingObjects(before: readonly Value[], after: readonly Value[]): readonly Value[] {
  const index = (objects: readonly Value[]): Map<string, Value> =>
    new Map(objects.map((object) => [printJson(object), object]));
  const was = index(before);
  const is = index(after);
  return [...was, ...is].flatMap(([text, object]) => (was.has(text) && is.has(text) ? [] : [object]));
}

export async function findReach(
  sides: Sides,
  changed: FileClosure,
  loadTexts: LoadTexts,
  inputSets: InputSets,
): Promise<Reach> {
  const { head, base, revision } = sides;
  const hasDeployers = [head, base].some(({ files }) => files.index.listUnrenderedObjects().length > 0);
  const listDeclaringFiles = (target: string): readonly string[] =>
    [...head.files.index.findNaming(target), ...base.files.index.findNaming(toMountPath(revision, target))].map(
      ({ file }) => toWorkingTreePath(revision, file),
    );
  // When a unit is reached, also count the file that declares the unit as reached. The unit is only found through its
  // parent, which applies that file.
  const reached = createFileClosure(sides, loadTexts, listDeclaringFiles);
  const objectNames = new Set<string>();
  const fileNames = new Set<string>();
  const versionsByReference = new Map<string, Set<Value>>();

  /** A reference is found by its text alone, because patches, templates and variables can add one anywhere. */
  const mentionsChange = (text: string): boolean =>
    text
      .split(wordSeparator)
      .some(
        (word, index, words) =>
          fileNames.has(word) || (objectNames.has(word) && /^(?:name|value|project)$/.test(words[index - 1] ?? "")),
      );

  async function addMentioningFiles(): Promise<void> {
    // A HelmChart passes a change of its repository on to the releases that refer to it.
    for (const { value } of head.files.index.listUnrenderedObjects())
      if (isReferenceable(value) && mentionsChange(printJson(value)))
        objectNames.add(stringAt(value, "metadata", "name") ?? "");
    const names = [...objectNames, ...fileNames];
    const mayMention = (text: string): boolean => names.length > 50 || names.some((name) => text.includes(name));
    const { textsByFile, unreadableFiles } = await loadTexts();
    const mentions = [...textsByFile].filter(([, text]) => mayMention(text) && mentionsChange(text));
    await reached.add([...mentions.map(([file]) => file), ...unreadableFiles]);
  }

  function addObjectNames(objects: readonly Value[]): boolean {
    if (!hasDeployers) return false;
    const countBefore = versionsByReference.size;
    for (const object of objects.filter(isReferenceable)) {
      const name = stringAt(object, "metadata", "name") ?? "";
      objectNames.add(name);
      getOrCompute(versionsByReference, `${stringAt(object, "kind")} ${name}`, () => new Set()).add(object);
    }
    return versionsByReference.size > countBefore;
  }

  let reachesEverything = [head, base].some(({ files }) => files.findFirstUnindexedPath() !== undefined);
  for (const file of hasDeployers ? changed.files : []) {
    if (!/\.(?:ya?ml|json)$/.test(file)) continue;
    const [before, after] = await Promise.all([
      readText(toMountPath(revision, file)),
      head.inputTexts.get(file) ?? readText(file),
    ]);
    if (before === undefined || after === undefined) {
      // A file that cannot be read may hold an object to which any unit refers.
      reachesEverything = true;
      continue;
    }
    if (before === after) continue;
    const readObjects = (text: string): readonly Value[] =>
      referencedKindTextPattern.test(text) ? readDocumentsAsKubectl(text).documents : [];
    const objects = listDifferingObjects(readObjects(before), readObjects(after));
    addObjectNames(objects);
    reachesEverything ||=
      haveOtherSettings(before, after) || objects.some((object) => stringAt(object, "kind") === "ArtifactGenerator");
  }
  await reached.add([...changed.files, ...inputSets.readerFiles]);
  // A kustomization outside the run's inputs is not built, so assume that its ConfigMaps and Secrets change if any of
  // its files does.
  const isBuiltFromChange = (file: string): boolean =>
    !head.inputTexts.has(file) &&
    listIncludingFolders(sides, file).some((folder) => changed.files.has(path.join(folder, "kustomization.yaml")));
  for (const { kind, name } of head.files.index
    .listDeclarations()
    .flatMap(({ deployer }) => listValueSources(deployer)))
    if (listProvidingFiles(head.files.index, kind, name).some(isBuiltFromChange)) objectNames.add(name);
  for (const file of revision.changedFiles) {
    const includingFolders = listIncludingFolders(sides, file);
    if (
      [file, ...includingFolders]
        .flatMap(listFolderAndAncestors)
        .some((target) => listDeclaringFiles(target).length > 0)
    )
      continue;
    // Search for mentions of the file's name, since a parent unit's patch can add a reference to any file, such as a
    // values file.
    if (includingFolders.length === 0) fileNames.add(getLastWord(file));
    const isApplicable =
      includingFolders.length > 0 ||
      (/\.(?:ya?ml|json)$/.test(file) && mayHoldObjects(head.inputTexts.get(file) ?? (await readText(file))));
    if (!hasDeployers || !isApplicable) continue;
    // Search for mentions of the folder's name too. A patch can point a deployer at a folder that no unpatched deployer
    // object names.
    for (const folder of includingFolders.length > 0 ? includingFolders : [path.dirname(file)])
      fileNames.add(getLastWord(folder));
    // A changed manifest that is among the run's inputs is at least checked as a unit of its own. Any other changed
    // manifest is not, so compare every unit.
    reachesEverything ||= !head.inputTexts.has(file) && !base.inputTexts.has(toMountPath(revision, file));
  }
  if (objectNames.size + fileNames.size > 0) await addMentioningFiles();
  // Always treat the files of templates and generators as reached, since the units that they declare are known only
  // after rendering.
  const generatorFiles = head.files.index
    .listUnrenderedObjects()
    .flatMap(({ value, file }) => (isGenerator(value) ? file : []));
  await reached.add([...head.files.index.listFilesNeedingRendering(), ...generatorFiles]);

  const isSettingsFile = (name: string): boolean =>
    unitDiscoveries.some((discovery) => discovery.isSettingsFile?.(name));
  const settingFolders = revision.changedFiles.flatMap((file) =>
    isSettingsFile(path.basename(file)) ? path.dirname(file) : [],
  );
  return {
    includes(unit) {
      const { declaration, declaredAt } = unit;
      const declaringFile = toWorkingTreePath(revision, declaredAt.file);
      const paths = listUnitPaths(unit, revision.root).map((target) => toWorkingTreePath(revision, target));
      return (
        reachesEverything ||
        reached.hasFolder() ||
        (declaration?.isManifest === false ? reached : changed).files.has(declaringFile) ||
        paths.some(reached.covers) ||
        inputSets.isDeclarationReached(unit) ||
        settingFolders.some((folder) => [declaringFile, ...paths].some((unitPath) => isWithin(unitPath, folder))) ||
        (declaration !== undefined &&
          objectNames.size + fileNames.size > 0 &&
          mentionsChange(printDeclaration(declaration)))
      );
    },
    async addChangedObjects(objects) {
      if (!addObjectNames(objects)) return false;
      await addMentioningFiles();
      return true;
    },
    hasChanged: (reference) => versionsByReference.has(reference),
    listVersions: (reference) => [...(versionsByReference.get(reference) ?? [])],
  };
}

const printDeclaration = memoize(({ value }: { readonly value: Value }): string => printJson(value));

export function haveSameDeclaration({ declaration: a }: ApplyUnit, { declaration: b }: ApplyUnit): boolean {
  // Base and head share the parse of a file that has not changed.
  return a?.value === b?.value || (a && printDeclaration(a)) === (b && printDeclaration(b));
}

function getLastWord(file: string): string {
  return path.basename(file).split(wordSeparator).at(-1) ?? "";
}

function mayHoldObjects(text: string | undefined): boolean {
  return text === undefined || couldBeManifest(text);
}

/** Empty if the file does not exist, and undefined if it cannot be read. */
async function readText(file: string): Promise<string | undefined> {
  return toComparableText(await tryReadText(file, maxFileBytes.changeReach));
}
