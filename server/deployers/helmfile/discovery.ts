/** Finds the releases of plain helmfiles and of `helmfile build` output. helmfile itself is never run: its templates execute commands. */
import path from "node:path";
import { listAt, stringAt, textsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Declared, Repository } from "../../files/declarations.ts";
import type { Discovery } from "../discovery.ts";
import { renderRelease } from "./release.ts";
import { buildFirst, expandReleaseFields, findLocalChart } from "./state.ts";

export const helmfileDiscovery: Discovery = {
  mentions: (text, file) =>
    /^(?:releases|helmfiles):/m.test(text) && !/^kind:/m.test(text) && (isNamedHelmfile(file) || /\schart:/.test(text)),
  accepts: ({ tool }) => tool === "helmfile",

  async declare(state, file, repository) {
    if (valueAt(state, "kind") !== undefined) return [];
    const unavailable = (reason: string): Declared => ({
      ...{ tool: "helmfile", name: path.basename(file), value: state, sources: [], changes: "nothing" },
      unavailable: { reason: `${reason}, and helmfile is never run`, nextStep: buildFirst },
    });
    if (state === null) return isNamedHelmfile(file) || file.endsWith(".gotmpl") ? [unavailable("this helmfile is a template")] : [];
    const releases = await Promise.all(listAt(state, "releases").map((release) => declareRelease(release, path.dirname(file), repository)));
    // The output of `helmfile build`, which has a `filepath`, holds the included files as further documents.
    const includesOthers = listAt(state, "helmfiles").length > 0 && valueAt(state, "filepath") === undefined;
    return includesOthers ? [...releases, unavailable("this helmfile includes others")] : releases;
  },

  render: renderRelease,
};

function isNamedHelmfile(file: string): boolean {
  return file
    .split(path.sep)
    .slice(-2)
    .some((name) => name.startsWith("helmfile"));
}

async function declareRelease(value: Value, base: string, repository: Repository): Promise<Declared> {
  const folder = await findLocalChart(expandReleaseFields(stringAt(value, "chart") ?? "", value), base, repository);
  const inputs = textsAt(value, "values").map((name) => path.resolve(base, expandReleaseFields(name, value)));
  return {
    tool: "helmfile",
    name: String(valueAt(value, "name") ?? ""),
    value,
    sources: [{ folder, reads: "chart", inputs }],
    changes: "fields",
  };
}
