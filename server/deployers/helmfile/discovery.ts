/** Finds the releases of plain helmfiles and of `helmfile build` output. helmfile itself is never run: its templates execute commands. */
import path from "node:path";
import { listAt, stringAt, textsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Declared, Repository } from "../../files/declarations.ts";
import type { Discovery } from "../discovery.ts";
import { renderRelease } from "./release.ts";
import { buildFirst, expandReleaseFields, findLocalChart } from "./state.ts";

export const helmfileDiscovery: Discovery = {
  mentions: (text, file) => /^releases:/m.test(text) && !/^kind:/m.test(text) && (isNamedHelmfile(file) || /\schart:/.test(text)),
  accepts: ({ tool }) => tool === "helmfile",

  async declare(state, file, repository) {
    if (valueAt(state, "kind") !== undefined) return [];
    if (state === null && (isNamedHelmfile(file) || file.endsWith(".gotmpl"))) {
      const unavailable = { reason: "this helmfile is a template, and helmfile is never run", nextStep: buildFirst };
      return [{ tool: "helmfile", name: path.basename(file), value: state, sources: [], changes: "nothing", unavailable }];
    }
    return Promise.all(listAt(state, "releases").map((release) => declareRelease(release, path.dirname(file), repository)));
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
