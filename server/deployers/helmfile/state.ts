/** What a helmfile sets for all of its releases: repositories, defaults, bases and locked versions. */
import path from "node:path";
import { listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { Repository } from "../../files/declarations.ts";
import { isWithin } from "../../files/findFiles.ts";
import { type LocatedValue, locateValue } from "../../render/locatedValues.ts";
import { refuseAt, toRefusal } from "../../render/refusals.ts";
import type { UnitWorkspace } from "../discovery.ts";
import { itemsAt, mergeLocated, parseObjects } from "../locatedFields.ts";
import { keepWrittenText } from "./writtenText.ts";

export const buildFirst = "Run: helmfile build --embed-values | kubectl ownership check --helmfile -";

export interface HelmfileState {
  /** The base folder of the helmfile's relative paths. */
  readonly folder: string;
  /** Whether the helmfile is the output of `helmfile build`, in which `{{` is text. */
  readonly isBuilt: boolean;
  /** The helmfile's documents and bases, merged. */
  readonly settings: LocatedValue;
  readonly repositories: readonly Value[];
  readonly lock: { readonly name: string; readonly entries: readonly Value[] } | undefined;
}

export async function readState(document: LocatedValue, workspace: UnitWorkspace): Promise<HelmfileState> {
  const { file, value } = locateValue(document);
  const { top } = workspace.repository;
  const text = workspace.getFileText(document);
  const builtFrom = [...text.slice(0, value.start).matchAll(/^# {2}Source: (.*)$/gm)].at(-1)?.[1];
  const source = builtFrom === undefined ? file : path.resolve(top, builtFrom);
  const folder = path.dirname(source);
  const layers: LocatedValue[] = [];
  for (const layer of builtFrom === undefined ? parsePlain(file, text, document) : []) {
    for (const base of itemsAt(layer, "bases")) {
      const baseFile = path.resolve(folder, String(base.value));
      layers.push(...parsePlain(baseFile, await workspace.readText(baseFile, top), base));
    }
    layers.push(layer);
  }
  if (builtFrom !== undefined) layers.push(document);
  const settings = layers.reduce(mergeLocated, document);
  const lockName = stringAt(settings.value, "lockFilePath") || `${path.basename(source).replace(/\.ya?ml(?:\.gotmpl)?$/, "")}.lock`;
  const lockFile = path.resolve(folder, lockName);
  const lockText = isWithin(lockFile, top) ? await workspace.readText(lockFile, top) : undefined;
  const entries = itemsAt(parseObjects(lockFile, lockText ?? "")[0], "dependencies").map((entry) => keepWrittenText(entry).value);
  const lock = lockText === undefined ? undefined : { name: path.basename(lockFile), entries };
  const repositories = layers.flatMap((layer) => listAt(layer.value, "repositories"));
  return { folder, isBuilt: builtFrom !== undefined, settings, repositories, lock };
}

function parsePlain(file: string, text: string | undefined, at: LocatedValue): readonly LocatedValue[] {
  const refuse = (): never =>
    refuseAt(at, `${path.basename(file)} is not a plain YAML file of this repository, and helmfile is never run`, buildFirst);
  // Control flow may hide in comments, where it leaves the YAML valid.
  if (text === undefined || /# ?\{\{-? ?(?:if|range)\b/.test(text)) return refuse();
  try {
    return parseObjects(file, text);
  } catch (error) {
    toRefusal(error);
    return refuse();
  }
}

/** Fills in the release's own name and namespace, which is all that most release templates do. */
export function expandReleaseFields(text: string, release: Value): string {
  return text.replace(
    /\{\{ ?\.Release\.(Name|Namespace) ?\}\}/g,
    (action, field: string) => stringAt(release, field.toLowerCase())?.slice(0, 253) ?? action,
  );
}

export async function findLocalChart(chart: string, base: string, { exists, top }: Repository): Promise<string | undefined> {
  const folder = path.resolve(base, chart);
  return chart !== "" && isWithin(folder, top) && (await exists(chart.endsWith(".tgz") ? folder : path.join(folder, "Chart.yaml")))
    ? folder
    : undefined;
}
