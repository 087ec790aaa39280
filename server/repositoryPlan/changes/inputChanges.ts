/**
 * Lists the parts of a change that no rendering can show: edits to the inputs of a unit, chart or kustomize base that
 * was not rendered, and edits to the keys of encrypted files.
 */

import { basename, join } from "node:path";
import { stringAt, stringsAt, type Value } from "../../../shared/fieldpath/value.ts";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import {
  type Outline,
  outlineKustomization,
  outlineTemplate,
  outlineValues,
} from "../../../shared/masking/outlines.ts";
import type { InputChange, Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { getRepositoryRelativeName } from "../../desiredState/deployers/public.ts";
import { locateWholeFile, parseLocatedDocuments } from "../../desiredState/render/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { isWithin, readTextWithin, toComparableText, toMountPath } from "../../io/files/public.ts";
import type { BuildRecords } from "./buildRecords.ts";
import { listIncludingFolders, listUnitPaths, type Sides } from "./changedInputs.ts";
import { listEncryptedChanges } from "./encryptedChanges.ts";
import { isEncrypted, outlineDefinitions, outlineJsonnet, outlineObjects, outlineVariables } from "./inputOutlines.ts";
import { listDifferences, readWrittenObjects } from "./objectVersions.ts";
import { envNamePattern } from "./textEntries.ts";

/** Limits how many changed files get a diff. The others are only listed by name. */
const maxFiles = 50;
const maxTextLength = 256 * 1024;
const yamlNamePattern = /\.ya?ml$/;
const jsonnetNamePattern = /\.(?:jsonnet|libsonnet)$/;
/** The inputs that are not YAML, by their names. The first match counts. */
const textFormats: readonly {
  readonly namePattern: RegExp;
  outline(before: string, after: string): Outline | undefined;
}[] = [
  { namePattern: jsonnetNamePattern, outline: outlineJsonnet },
  { namePattern: /\.tpl$/, outline: outlineDefinitions },
  { namePattern: envNamePattern, outline: outlineVariables },
];

export async function listInputChanges(
  sides: Sides,
  records: BuildRecords,
  plan: Plan,
): Promise<readonly InputChange[]> {
  return [
    ...(await listUnrenderedChanges(sides, records, plan)),
    ...(await listEncryptedChanges(sides.revision, plan)),
  ];
}

async function listUnrenderedChanges(sides: Sides, records: BuildRecords, plan: Plan): Promise<readonly InputChange[]> {
  const { head, base, revision } = sides;
  const { unit, gaps } = plan;
  const isUnrendered = gaps.length > 0 && records.lacksRendering(unit);
  const lacksPart = isUnrendered || gaps.some(({ cause }) => cause === "not-fetched");
  // Jsonnet is never run, so it leaves a gap in a unit whose other files are all rendered.
  if (!lacksPart && !gaps.some(({ cause }) => cause === "unsupported")) return [];
  const mayBeUnrendered = (file: string): boolean =>
    lacksPart ? yamlNamePattern.test(file) || findTextFormat(file) !== undefined : jsonnetNamePattern.test(file);
  const generatorPaths =
    unit.declaration?.isManifest && unit.declaration.renderBlocker ? listUnitPaths(unit, revision.root) : [];
  const isInput = (file: string): boolean =>
    gaps.some((gap) => gap.file === file) ||
    (jsonnetNamePattern.test(file) && records.listReaders(file).some(({ id }) => id === unit.id)) ||
    [...head.catalog.findUnitsUsing(file), ...base.catalog.findUnitsUsing(toMountPath(revision, file))].some(
      ({ id }) => id === unit.id,
    ) ||
    generatorPaths.some((target) => isWithin(file, target));
  const changes: InputChange[] = [];
  for (const file of revision.changedFiles
    .filter((file) => mayBeUnrendered(file) && isInput(file))
    .slice(0, maxFiles)) {
    const outline = await outlineInput(sides, plan, file, isUnrendered);
    if (outline !== undefined) changes.push({ name: getRepositoryRelativeName(file, [revision.root]), ...outline });
  }
  return changes;
}

/**
 * Undefined if the file cannot be read, or if a plan shows its change. `isUnrendered` is true if the whole unit was not
 * rendered, and false if only a part of it is missing.
 */
async function outlineInput(
  sides: Sides,
  plan: Plan,
  file: string,
  isUnrendered: boolean,
): Promise<Outline | undefined> {
  const { head, base, revision } = sides;
  const formerFile = toMountPath(revision, file);
  const textBefore = toComparableText(await readTextWithin(formerFile, revision.folder));
  const textAfter = toComparableText(await readTextWithin(file, revision.root));
  if (textBefore === undefined || textAfter === undefined) return undefined;
  const role = (textAfter === "" ? base.files.getRole(formerFile) : head.files.getRole(file)).kind;
  // Show nothing of a Jsonnet file that a kustomization reads. The file is a generator's data, so its whole text may
  // become a Secret value.
  if (role === "overlayInput" && jsonnetNamePattern.test(file)) return undefined;
  if (!yamlNamePattern.test(file))
    return role === "template" && !isUnrendered ? undefined : outlineText(file, textBefore, textAfter);
  if (role === "template") return isUnrendered ? outlineTemplate(textBefore, textAfter) : undefined;
  const before = parseDocuments(file, textBefore);
  const after = parseDocuments(file, textAfter);
  if (before === undefined || after === undefined) return undefined;
  // If the kustomization builds, leave out its entries for local manifests: the plan already shows their objects.
  if (kustomizationNames.includes(basename(file)))
    return outlineKustomization(before[0], after[0], (entry) => isUnrendered || !isLocalManifestName(entry));
  const documents = [...before, ...after];
  if (!documents.some((document) => stringAt(document, "metadata", "name") !== undefined))
    return outlineValues(before, after, role === "overlayInput");

  // The objects that a chart reads, such as its HelmRelease, are in the plan of the unit that applies them.
  if (plan.unit.source.kind === "chart" || file === plan.unit.declaredAt.file || documents.some(isEncrypted))
    return undefined;
  const isManifest = role === "manifest" || isListedAsResource(sides, file);
  const writtenAfter = readWrittenObjects(textAfter, file);
  // Whether a planned object was built from an object written in the file. Names match by substring, since a build can
  // add a prefix or suffix. If several written names match, only the longest counts.
  const isBuiltFrom = ({ object, file: source, removal }: PlannedObject, { kind, name }: ObjectKey): boolean =>
    object.kind === kind &&
    object.name.includes(name) &&
    (source === file || removal !== undefined || !isManifest) &&
    !writtenAfter.some(
      ({ key }) => key.kind === kind && key.name.length > name.length && object.name.includes(key.name),
    );
  const differences = listDifferences(readWrittenObjects(textBefore, file), writtenAfter).flatMap(([, difference]) => {
    const { key } = difference.after[0] ?? difference.before[0] ?? {};
    const isPredicted = plan.objects.some(
      (planned) => key && isBuiltFrom(planned, key) && (!isUnrendered || planned.action !== "notChecked"),
    );
    return isPredicted ? [] : difference;
  });
  if (differences.length === 0) return undefined;
  // A patch or a generator's input may end up in a Secret, whatever kind it names.
  if (!isManifest) return outlineValues(before, after, true);
  // A partial build leaves out the objects that depend on the missing part, and gives their files a gap.
  const isLeftOut = plan.gaps.some((gap) => gap.file === file);
  return isUnrendered || isLeftOut ? outlineObjects(differences) : undefined;
}

function findTextFormat(file: string): (typeof textFormats)[number] | undefined {
  return textFormats.find(({ namePattern }) => namePattern.test(basename(file)));
}

/**
 * Outlines an env file, a helper template or Jsonnet. These are parsed only roughly, so equal outlines do not prove
 * that an edit has no effect, and the result is then undefined.
 */
function outlineText(file: string, before: string, after: string): Outline | undefined {
  const outline =
    Math.max(before.length, after.length) > maxTextLength ? undefined : findTextFormat(file)?.outline(before, after);
  return outline?.before === outline?.after ? undefined : outline;
}

function isListedAsResource(sides: Sides, file: string): boolean {
  const { head, base, revision } = sides;
  return listIncludingFolders(sides, file).some((folder) =>
    kustomizationNames.some((name) => {
      const kustomization = join(folder, name);
      const texts = [head.inputTexts.get(kustomization), base.inputTexts.get(toMountPath(revision, kustomization))];
      const entries = texts.flatMap((text = "") => stringsAt(parseDocuments(kustomization, text)?.[0], "resources"));
      return entries.some((entry) => join(folder, entry) === file);
    }),
  );
}

function isLocalManifestName(entry: string): boolean {
  return /\.(?:ya?ml|json)$/.test(entry) && !entry.includes(":");
}

function parseDocuments(file: string, text: string): readonly Value[] | undefined {
  try {
    return parseLocatedDocuments(text, locateWholeFile(file, text)).map(({ value }) => value);
  } catch {
    return undefined;
  }
}
