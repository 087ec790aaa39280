/** Finds the releases of plain helmfiles and of `helmfile build` output. helmfile itself is never run: its templates execute commands. */
import path from "node:path";
import { listAt, stringAt, stringsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { DeclaredApply, Repository } from "../../files/declarations.ts";
import type { UnitDiscovery } from "../discovery.ts";
import { renderRelease } from "./release.ts";
import { expandReleasePlaceholders, findLocalChart, helmfileBuildAdvice } from "./state.ts";

export const helmfileDiscovery: UnitDiscovery = {
  mayDeclareApplies: (text, file) =>
    /^(?:releases|helmfiles):/m.test(text) && !/^kind:/m.test(text) && (hasHelmfileName(file) || /\schart:/.test(text)),
  canRender: ({ tool }) => tool === "helmfile",

  async readDeclaredApplies(state, file, repository) {
    if (valueAt(state, "kind") !== undefined) return [];
    const declareUnavailable = (reason: string): DeclaredApply => ({
      ...{ tool: "helmfile", name: path.basename(file), value: state, sources: [], changes: "nothing" },
      renderBlocker: { cause: "unsupported", reason: `${reason}, and helmfile is never run`, nextStep: helmfileBuildAdvice },
    });
    if (state === null) return hasHelmfileName(file) || file.endsWith(".gotmpl") ? [declareUnavailable("this helmfile is a template")] : [];
    const releases = await Promise.all(listAt(state, "releases").map((release) => declareRelease(release, path.dirname(file), repository)));
    // The output of `helmfile build`, which has a `filepath`, holds the included files as further documents.
    const includesOtherHelmfiles = listAt(state, "helmfiles").length > 0 && valueAt(state, "filepath") === undefined;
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

async function declareRelease(release: Value, baseFolder: string, repository: Repository): Promise<DeclaredApply> {
  const folder = await findLocalChart(expandReleasePlaceholders(stringAt(release, "chart") ?? "", release), baseFolder, repository);
  const valuesFiles = stringsAt(release, "values").map((name) => path.resolve(baseFolder, expandReleasePlaceholders(name, release)));
  return {
    tool: "helmfile",
    name: String(valueAt(release, "name") ?? ""),
    value: release,
    sources: [{ folder, readMode: "chart", inputs: valuesFiles }],
    changes: "fields",
  };
}
