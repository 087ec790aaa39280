/**
 * Finds the releases of plain helmfiles and of `helmfile build` output. helmfile itself is never run: its templates
 * execute commands.
 */
import path from "node:path";
import { listAt, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import { kustomizationNames } from "../../../../shared/manifest/kustomizationNames.ts";
import { type DeclaredApply, getPostRendererFiles, type Repository, toSlashes } from "../../../io/files/public.ts";
import type { UnitDiscovery } from "../discovery.ts";
import { findOwnPostRendererFolder } from "./postRenderer.ts";
import { renderRelease } from "./release.ts";
import { expandReleasePlaceholders, findLocalChart, helmfileBuildAdvice } from "./state.ts";

const baseSettingName = "helmfile base";
const maxBases = 100;

export const helmfileDiscovery: UnitDiscovery = {
  mayDeclareApplies: (text, file) =>
    (/^(?:releases|helmfiles):/m.test(text)
      ? hasHelmfileName(file) || /\schart:/.test(text)
      : hasOnlyBases(text, file)) && !/^kind:/m.test(text),
  readSettings: (text) => listBaseNames(text).map((value) => ({ name: baseSettingName, value })),
  readsOtherFiles: (text, file) =>
    file.endsWith(".gotmpl") && /\b(?:readFile|readDir|readDirEntries|isFile|isDir|exec|envExec)\b/.test(text),
  isSettingsFile: (name) => name.startsWith("helmfile") && name.endsWith(".lock"),
  canRender: ({ tool }) => tool === "helmfile",

  async readDeclaredApplies(state, file, repository) {
    if (valueAt(state, "kind") !== undefined || isBase(file, repository)) return [];
    const declareUnavailable = (reason: string): DeclaredApply => ({
      tool: "helmfile",
      name: path.basename(file),
      value: state,
      sources: [],
      changes: "nothing",
      renderBlocker: {
        cause: "unsupported",
        reason: `${reason}, and helmfile is never run`,
        nextStep: helmfileBuildAdvice,
      },
    });
    if (state === null)
      return hasHelmfileName(file) || file.endsWith(".gotmpl")
        ? [declareUnavailable("this helmfile is a template")]
        : [];
    // The output of `helmfile build` is recognized by its `filepath` key. It already contains the releases of its
    // bases, and has each included helmfile as a further YAML document.
    const isBuildOutput = valueAt(state, "filepath") !== undefined;
    const baseFiles = isBuildOutput
      ? []
      : stringsAt(state, "bases").map((name) => path.resolve(path.dirname(file), name));
    const bases = await Promise.all(baseFiles.slice(0, maxBases).map((baseFile) => readBase(baseFile, repository)));
    const layers = [...bases.flat(), state];
    const commonChart = layers.map((layer) => stringAt(layer, "chart")).findLast(Boolean);
    const releases = await Promise.all(
      layers
        .flatMap((layer) => listAt(layer, "releases"))
        .map((release) => declareRelease(release, commonChart, path.dirname(file), baseFiles, repository)),
    );
    // An unreadable base is reported here only if there are no releases. Otherwise each release reports it when it is
    // rendered, since the base may hold its settings.
    if (baseFiles.length > maxBases || (releases.length === 0 && layers.includes(null)))
      return [...releases, declareUnavailable("the bases of this helmfile cannot be read as plain YAML")];
    const includesOtherHelmfiles = !isBuildOutput && layers.some((layer) => listAt(layer, "helmfiles").length > 0);
    return includesOtherHelmfiles ? [...releases, declareUnavailable("this helmfile includes others")] : releases;
  },

  render: renderRelease,
};

function hasHelmfileName(file: string): boolean {
  return file
    .split(path.sep)
    .slice(-2)
    .some((name) => name.startsWith("helmfile"));
}

function hasOnlyBases(text: string, file: string): boolean {
  return /^bases:/m.test(text) && hasHelmfileName(file) && !kustomizationNames.includes(path.basename(file));
}

/**
 * Lists the YAML files that a text names as `bases`, without any leading `../`. A kustomization's bases are folders.
 */
function listBaseNames(text: string): readonly string[] {
  if (!/^bases:/m.test(text)) return [];
  const names = readDocumentsAsKubectl(text).documents.flatMap((document) => stringsAt(document, "bases"));
  return names.filter((name) => /\.ya?ml$/.test(name)).map((name) => path.posix.normalize(`/${name}`));
}

/**
 * Whether a helmfile lists this file in its `bases`. The paths in such a file are relative to the including helmfile,
 * and its releases are declared for that helmfile.
 */
function isBase(file: string, { findSetting }: Repository): boolean {
  return (
    !path.basename(file).startsWith("helmfile") &&
    findSetting(baseSettingName).some((name) => toSlashes(file).endsWith(name))
  );
}

/** Returns the documents of a base; null stands for one that is missing or a template. */
async function readBase(file: string, repository: Repository): Promise<readonly Value[]> {
  const read = await repository.readText(file);
  if (read.kind !== "text") return [null];
  const { text } = read;
  if (text.includes("{{") && file.endsWith(".gotmpl")) return [null];
  const { documents } = readDocumentsAsKubectl(text);
  return documents.length === 0 && /^\w/m.test(text) ? [null] : documents;
}

async function declareRelease(
  release: Value,
  commonChart: string | undefined,
  baseFolder: string,
  baseFiles: readonly string[],
  repository: Repository,
): Promise<DeclaredApply> {
  const folder = await findLocalChart(
    expandReleasePlaceholders(commonChart ?? stringAt(release, "chart") ?? "", release),
    baseFolder,
    repository,
  );
  const valuesFiles = stringsAt(release, "values").map((name) =>
    path.resolve(baseFolder, expandReleasePlaceholders(name, release)),
  );
  const postRenderer = findOwnPostRendererFolder(release, baseFolder);
  const postRendererFiles = postRenderer === undefined ? [] : Object.values(getPostRendererFiles(postRenderer));
  return {
    tool: "helmfile",
    name: String(valueAt(release, "name") ?? ""),
    value: release,
    sources: [{ folder, readMode: "chart", inputs: [...valuesFiles, ...baseFiles, ...postRendererFiles] }],
    changes: "fields",
  };
}
