/** What a helmfile sets for all of its releases: repositories, defaults, bases and locked versions. */
import path from "node:path";
import { listAt, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { isWithin, type Repository } from "../../../io/files/public.ts";
import {
  assembleLocatedMap,
  getFields,
  type LocatedValue,
  locateGeneratedText,
  locateValue,
  parseIfValid,
} from "../../render/locatedValues.ts";
import { throwFailureAt, throwRenderErrorAt } from "../../render/refusals.ts";
import type { UnitWorkspace } from "../discovery.ts";
import { itemsAt, mergeLocatedValues, parseLocatedObjects } from "../locatedFields.ts";
import { restoreStringScalars } from "./writtenText.ts";

export const helmfileBuildAdvice = "Run: helmfile build --embed-values | kubectl ownership check --helmfile -";

export interface HelmfileState {
  /** The base folder of the helmfile's relative paths. */
  readonly folder: string;
  /** Whether the helmfile is the output of `helmfile build`, in which `{{` is text. */
  readonly isBuildOutput: boolean;
  /** The helmfile's documents and bases, merged, with what helmfile's variables set. */
  readonly settings: LocatedValue;
  /** The entries of the releases that helmfile deploys. */
  readonly releases: readonly LocatedValue[];
  readonly chartRepositories: readonly Value[];
  readonly lockFile: { readonly name: string; readonly entries: readonly Value[] } | undefined;
}

export async function readHelmfileState(document: LocatedValue, workspace: UnitWorkspace): Promise<HelmfileState> {
  const { file, value } = locateValue(document);
  const { top } = workspace.repository;
  const text = workspace.getFileText(document);
  const originalFile = [...text.slice(0, value.start).matchAll(/^# {2}Source: (.*)$/gm)].at(-1)?.[1];
  const helmfilePath = originalFile === undefined ? file : path.resolve(top, originalFile);
  const folder = path.dirname(helmfilePath);
  const layers: LocatedValue[] = [];
  let releases = itemsAt(document, "releases");
  for (const layer of originalFile === undefined ? parseUntemplatedYaml(file, text, document) : []) {
    const firstLayerIndex = layers.length;
    for (const base of itemsAt(layer, "bases")) {
      const baseFile = path.resolve(folder, String(base.value));
      layers.push(...parseUntemplatedYaml(baseFile, await workspace.readText(baseFile, top), base));
    }
    layers.push(layer);
    // A document's releases add to those of its bases, and replace those of earlier documents.
    const documentReleases = layers.slice(firstLayerIndex).flatMap((part) => itemsAt(part, "releases"));
    if (documentReleases.length > 0) releases = documentReleases;
  }
  if (originalFile !== undefined) layers.push(document);
  if (originalFile === undefined) refuseOtherParsing(document, text, workspace.env);
  const settings = applyVariables(
    layers.reduce(mergeLocatedValues, document),
    workspace.env,
    originalFile !== undefined,
  );
  const lockName =
    stringAt(settings.value, "lockFilePath") ||
    `${path.basename(helmfilePath).replace(/\.ya?ml(?:\.gotmpl)?$/, "")}.lock`;
  const lockFile = path.resolve(folder, lockName);
  const lockText = isWithin(lockFile, top) ? await workspace.readText(lockFile, top) : undefined;
  const lockEntries = itemsAt(parseLocatedObjects(lockFile, lockText ?? "")[0], "dependencies").map(
    (entry) => restoreStringScalars(entry).value,
  );
  const lock = lockText === undefined ? undefined : { name: path.basename(lockFile), entries: lockEntries };
  const repositories = layers.flatMap((layer) => listAt(layer.value, "repositories"));
  return {
    folder,
    isBuildOutput: originalFile !== undefined,
    settings,
    releases,
    chartRepositories: repositories,
    lockFile: lock,
  };
}

/**
 * Sets the namespace and the context that helmfile's variables give to all releases, and makes the environment that they
 * select the only one. The output of `helmfile build` may have the first two already.
 */
function applyVariables(settings: LocatedValue, env: NodeJS.ProcessEnv, isBuildOutput: boolean): LocatedValue {
  const fields = new Map(getFields(settings));
  for (const [key, variable] of [
    ["namespace", "HELMFILE_NAMESPACE"],
    ["kubeContext", "HELMFILE_KUBE_CONTEXT"],
  ] as const) {
    const value = env[variable];
    const written = fields.get(key);
    if (!value) continue;
    if (!written?.value) fields.set(key, { ...settings, value, text: locateGeneratedText(settings) });
    else if (!isBuildOutput)
      throwFailureAt(written, `helmfile refuses ${key} while ${variable} is set`, "Remove one of them");
  }
  const name = env.HELMFILE_ENVIRONMENT;
  if (name) {
    const environment = getFields(fields.get("environments")).get(name);
    if (environment === undefined && name !== "default")
      throwRenderErrorAt(
        settings,
        `this helmfile lacks the environment ${name} of HELMFILE_ENVIRONMENT`,
        "Correct the variable",
      );
    fields.set("environments", assembleLocatedMap(new Map(environment && [["default", environment]]), settings));
  }
  return assembleLocatedMap(fields, settings);
}

function refuseOtherParsing(document: LocatedValue, text: string, env: NodeJS.ProcessEnv): void {
  const isTemplate = env.HELMFILE_RENDER_YAML === "true" && text.includes("{{");
  if (!isTemplate && env.HELMFILE_GO_YAML_V3 !== "false") return;
  const variable = isTemplate ? "HELMFILE_RENDER_YAML" : "HELMFILE_GO_YAML_V3";
  throwRenderErrorAt(document, `${variable} changes how helmfile reads this file`, helmfileBuildAdvice, "plugin");
}

function parseUntemplatedYaml(
  file: string,
  text: string | undefined,
  errorLocation: LocatedValue,
): readonly LocatedValue[] {
  // Template control flow (`if`, `range`) can be written in YAML comments, where it would not cause a parse error.
  const isPlain = text !== undefined && !/# ?\{\{-? ?(?:if|range)\b/.test(text);
  const documents = isPlain ? parseIfValid(() => parseLocatedObjects(file, text)) : undefined;
  const reason = `${path.basename(file)} is not a plain YAML file of this repository, and helmfile is never run`;
  return documents ?? throwRenderErrorAt(errorLocation, reason, helmfileBuildAdvice, "plugin");
}

/** Substitutes `{{ .Release.Name }}` and `{{ .Release.Namespace }}`, which is all that most release templates use. */
export function expandReleasePlaceholders(text: string, release: Value): string {
  return text.replace(
    /\{\{ ?\.Release\.(Name|Namespace) ?\}\}/g,
    (placeholder, field: string) => stringAt(release, field.toLowerCase())?.slice(0, 253) ?? placeholder,
  );
}

export async function findLocalChart(
  chart: string,
  baseFolder: string,
  { exists, top }: Repository,
): Promise<string | undefined> {
  const folder = path.resolve(baseFolder, chart);
  return chart !== "" &&
    isWithin(folder, top) &&
    (await exists(chart.endsWith(".tgz") ? folder : path.join(folder, "Chart.yaml")))
    ? folder
    : undefined;
}
