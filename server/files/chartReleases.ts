/** The releases that Argo CD Applications and Flux HelmReleases make of charts in the repository. */
import { createHash } from "node:crypto";
import path from "node:path";
import { listAt, stringAt, textsAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import type { GitOpsObject } from "./gitOps.ts";
import type { ChartRelease } from "./projectConfig.ts";

/** The only one that a file of a chart is a part of. Of the files with values in its folder each may be for another. */
export function releaseAmong(objects: readonly GitOpsObject[], file: string): ChartRelease | undefined {
  const releases = objects.map(releaseBy);
  const named = releases.filter((release) => release?.values.includes(file));
  const isForOne = /^values.+\.ya?ml$/.test(path.basename(file));
  const possible = named.length > 0 ? named : isForOne ? [] : releases;
  return possible.length === 1 ? possible[0] : undefined;
}

/** Without the values that are written in the object itself; undefined where others are not known from here. */
export function releaseBy(by: GitOpsObject): ChartRelease | undefined {
  return by.tool === "flux" ? releaseByFlux(by) : releaseByArgo(by);
}

function releaseByArgo(by: GitOpsObject): ChartRelease | undefined {
  const { folder, value, settings, name } = by;
  const helm = valueAt(settings, "helm") ?? null;
  const values = textsAt(helm, "valueFiles");
  // From another repository or an address, or nobody knows from here whether they are there.
  const isElsewhere = values.some((file) => /^\$|^[a-z][a-z0-9+.-]*:/i.test(file)) || valueAt(helm, "ignoreMissingValueFiles") === true;
  const hasFiles = valueAt(helm, "fileParameters") !== undefined;
  if (isElsewhere || hasFiles || /\$ARGOCD_|^items:/m.test(stringAt(helm, "values") ?? "")) return undefined;
  return {
    chart: folder,
    values: values.map((file) => path.resolve(folder, file)),
    name: stringAt(helm, "releaseName") ?? name,
    namespace: stringAt(value, "spec", "destination", "namespace") ?? "default",
    flags: listAt(helm, "parameters").flatMap(flagOf),
    by,
  };
}

function flagOf(parameter: Value): readonly string[] {
  const [name, value] = [stringAt(parameter, "name"), stringAt(parameter, "value") ?? ""];
  const flag = valueAt(parameter, "forceString") === true ? "--set-string" : "--set";
  return name === undefined ? [] : [`${flag}=${name}=${value.replaceAll(",", "\\,")}`];
}

function releaseByFlux(by: GitOpsObject): ChartRelease | undefined {
  const { folder, value, settings, name, namespace } = by;
  const target = stringAt(value, "spec", "targetNamespace");
  const inNamespace = target ?? namespace;
  // Their paths start at the top of the repository, as that of the chart does.
  const top = path.resolve(folder, path.posix.relative(path.posix.join("/", stringAt(settings, "chart") ?? ""), "/"));
  const values = textsAt(settings, "valuesFiles").map((file) => path.join(top, file));
  // They stand in for the chart's own, which Helm reads in any case.
  const hasOwn = values.length === 0 || values[0] === path.join(folder, "values.yaml");
  if (!hasOwn || valueAt(settings, "ignoreMissingValuesFiles") === true) return undefined;
  return {
    chart: folder,
    values: values.slice(1),
    name: shortened(stringAt(value, "spec", "releaseName") ?? (target === undefined ? name : `${target}-${name}`)),
    ...(inNamespace !== undefined && { namespace: inNamespace }),
    by,
  };
}

const maxName = 53;

/** As Flux does it with names that are too long for Helm. */
function shortened(name: string): string {
  const hash = createHash("sha256").update(name).digest("hex").slice(0, 12);
  return name.length <= maxName ? name : `${name.slice(0, maxName - 13)}-${hash}`;
}
