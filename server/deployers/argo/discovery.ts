/** Finds and renders Argo CD Applications, written or generated. Counterpart in Go: `GenerateManifests` of the repo-server. */
import path from "node:path";
import { isMap, stringAt, textsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Declared, DeclaredSource, Repository } from "../../files/declarations.ts";
import { isSameRepository } from "../../files/repository.ts";
import { attachExpandedValues } from "../../render/locatedValues.ts";
import type { Discovery } from "../discovery.ts";
import { fieldAt, isKind, isSet } from "../locatedFields.ts";
import { mayBeOwnRepository } from "../sourceFolders.ts";
import { expandApplicationSet } from "./applicationSet.ts";
import { readBuildSettings } from "./buildSettings.ts";
import { deploysToOwnCluster } from "./cascade.ts";
import { renderApplication } from "./renderApplication.ts";
import { detectSourceType, isRegistrySource, listSources } from "./source.ts";
import { applicationSetGenerator } from "./ungenerated.ts";
import { findLocalValueFiles } from "./valueFiles.ts";

export const applicationDiscovery: Discovery = {
  mentions: (text) => /apiVersion["']?:[ \t]?["']?argoproj\.io\//.test(text) && /kind["']?:[ \t]?["']?Application/.test(text),
  needsBuild: (text) =>
    /path["']?: ?["']?\/spec\/(?:source|generators|template\/spec\/source)/.test(text) ||
    / apiVersion: argoproj\.io|\b(?:name|chart)"?: ?["']?(?:[\w-]{1,63}\/)?argocd-apps\b/.test(text),
  readSettings: readBuildSettings,
  accepts: ({ tool }) => tool === "argo",

  async declare(value, _file, repository) {
    if (isKind(value, "argoproj.io", "Application")) return declareApplication(value, repository);
    if (!isKind(value, "argoproj.io", "ApplicationSet")) return [];
    const { applications, gap } = await expandApplicationSet(value, repository);
    const declared: Declared[] = [];
    for (const application of applications) declared.push(...(await declareApplication(application, repository, value)));
    if (gap === undefined) return declared;
    const name = stringAt(value, "metadata", "name") ?? "";
    const unavailable = {
      reason: `ApplicationSet ${name} ${gap}`,
      nextStep: "Connect to the cluster that runs Argo CD, so that its Applications are used",
    };
    return [...declared, { tool: "argo", name, value, sources: [], changes: "nothing", unavailable }];
  },

  render({ value, deployer }, object, workspace) {
    const template = deployer?.madeBy && fieldAt(object, "spec", "template");
    return renderApplication(template ? attachExpandedValues(template, value) : object, workspace);
  },

  generator: applicationSetGenerator,

  live: {
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Application",
    plural: "applications",
    usualNamespace: "argocd",
    pointsAt: (object, { remotes }) =>
      deploysToOwnCluster(object) &&
      listSources(object).some(
        (source) => !isRegistrySource(source) && remotes.some((url) => isSameRepository(url, stringAt(source, "repoURL") ?? "")),
      ),
  },
};

async function declareApplication(value: Value, repository: Repository, madeBy?: Value): Promise<readonly Declared[]> {
  const name = stringAt(value, "metadata", "name");
  if (name === undefined || !isMap(valueAt(value, "spec"))) return [];
  const written = listSources(value);
  const sources = await Promise.all(written.map((source) => declareSource(source, value, repository)));
  const folder = sources.find((source) => source.folder !== undefined)?.folder ?? "";
  const namespace = stringAt(madeBy ?? value, "metadata", "namespace");
  const hasOptions = (source: Value): boolean =>
    [["kustomize"], ["directory", "include"], ["directory", "exclude"]].some((keys) => isSet(valueAt(source, ...keys)));
  const changesFields = written.some(hasOptions) || sources.some(({ reads }) => reads === "chart" || reads === "opaque");
  const changes = changesFields ? "fields" : stringAt(value, "spec", "destination", "namespace") ? "namespace" : "nothing";
  return [
    { tool: "argo", name, value, sources, changes, deployer: { tool: "argo", name, namespace, value, folder, ...(madeBy && { madeBy }) } },
  ];
}

async function declareSource(source: Value, application: Value, repository: Repository): Promise<DeclaredSource> {
  const sourcePath = stringAt(source, "path");
  const isLocal =
    sourcePath !== undefined && !isRegistrySource(source) && mayBeOwnRepository(stringAt(source, "repoURL"), repository.remotes);
  const folder = isLocal ? await repository.resolve(sourcePath) : undefined;
  const type = await detectSourceType(source, folder, repository.exists);
  if (type === "helm") return { folder, reads: "chart", inputs: await findLocalValueFiles(source, folder, application, repository) };
  const inputs = folder === undefined ? [] : textsAt(source, "kustomize", "components").map((component) => path.resolve(folder, component));
  return { folder, reads: type === "plugin" ? "opaque" : valueAt(source, "directory", "recurse") === true ? "tree" : "directory", inputs };
}
