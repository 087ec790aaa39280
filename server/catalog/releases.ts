/** What the files of a chart are applied as part of: a release. */
import path from "node:path";
import { listAt, stringAt } from "../../shared/fieldpath/value.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { releaseBy } from "../files/chartReleases.ts";
import type { Files } from "../files/files.ts";
import { isWithin } from "../files/findFiles.ts";
import type { ChartRelease } from "../files/projectConfig.ts";
import type { Release } from "../render/helm/release.ts";
import { type ChartOptions, createChartRenderer } from "../render/helm/renderer.ts";
import { isSetIn, Refused, type Rendering } from "../render/model.ts";
import { readAppliedRelease } from "./releaseValues.ts";
import { type PartOf, type Renderings, reasonOf } from "./renderings.ts";
import { createReleaseUnit } from "./units.ts";

export interface ReleaseRenderings extends Renderings {
  /** The release as the files say it now. */
  rendered(): Promise<Rendering>;
}

/** All files that a release is made of are a part of it. */
export function createReleaseRenderings(release: Release, options: ChartOptions): ReleaseRenderings {
  const renderer = createChartRenderer();
  const { by: _by, ...named } = release;
  const unit = createReleaseUnit({ ...named, values: named.values.filter((one) => typeof one === "string") }, [options.top]);
  return {
    isPart: () => true,
    rendered: () => renderer.render(release, options),
    async of(texts) {
      const open = new Map([...(options.open ?? []), ...texts]);
      const rendering = await renderer.render(release, { ...options, open });
      return new Map([...texts.keys()].flatMap((file) => (rendering.files.has(file) ? [[file, partOf(unit, release, rendering)]] : [])));
    },
  };
}

function partOf(unit: ApplyUnit, release: Release, rendering: Rendering): PartOf {
  if (rendering.refusal !== undefined) return { problem: reasonOf(rendering.refusal), folders: [] };
  return {
    unit,
    name: release.name,
    path: path.join(release.chart, "Chart.yaml"),
    by: release.by,
    release,
    rendering,
    alsoIn: [],
    folders: [],
  };
}

/** With the charts whose releases `.field-ownership.yaml` names, or Flux or Argo CD make. */
export function withReleases(
  files: Pick<Files, "releaseOf" | "releasesIn" | "hasHelmReleases" | "rulesOf" | "reach" | "roleOf" | "valuesFile">,
  others: Renderings,
  env: NodeJS.ProcessEnv = process.env,
): Renderings & { renderRelease(release: ChartRelease, texts: ReadonlyMap<string, string>): Promise<PartOf> } {
  const renderer = createChartRenderer();

  /** Renders releases with these texts, each once. */
  function rendererWith(texts: ReadonlyMap<string, string>): (said: ChartRelease) => Promise<PartOf> {
    const { repositoryRoots: roots, trusted } = files.reach();
    const known = new Map<string, Promise<PartOf>>();
    async function render(said: ChartRelease): Promise<PartOf> {
      try {
        const applied = said.by && (await readAppliedRelease(said.by, { files, others, texts }));
        const { chart, name, values, flags = [], by, ...rest } = (applied && releaseBy(applied.by)) ?? said;
        const namespace = rest.namespace ?? files.rulesOf(path.join(chart, "Chart.yaml"))?.namespace ?? "default";
        const release: Release = { chart, name, values: [...values, ...(applied?.values ?? [])], namespace, flags, ...(by && { by }) };
        const options = { top: roots.find((root) => isWithin(chart, root)) ?? chart, open: texts, trusted, roots, env };
        return partOf(createReleaseUnit(said, roots), release, await renderer.render(release, options));
      } catch (error) {
        if (error instanceof Refused) return { problem: reasonOf(error.refusal), folders: [] };
        throw error;
      }
    }
    return (said) => {
      const id = JSON.stringify([said.chart, said.name, said.namespace, said.values, said.by?.file]);
      const made = known.get(id) ?? render(said);
      known.set(id, made);
      return made;
    };
  }

  /** The releases of other files to which this one adds values: it is a patch, or becomes a ConfigMap. */
  function releasesChangedIn(file: string, whole: PartOf | undefined): readonly ChartRelease[] {
    if (whole === undefined || "problem" in whole) return [];
    const { objects } = whole.rendering;
    const maps = objects.filter((one) => stringAt(one.value, "kind") === "ConfigMap" && isSetIn(one, file));
    const names = new Set(maps.map(({ value }) => stringAt(value, "metadata", "name")));
    return objects.flatMap((one) => {
      const { value, sources } = one;
      const origin = sources.get("")?.file;
      if (stringAt(value, "kind") !== "HelmRelease" || origin === undefined || origin === file) return [];
      const isChanged = isSetIn(one, file) || listAt(value, "spec", "valuesFrom").some((from) => names.has(stringAt(from, "name")));
      return isChanged ? files.releasesIn(origin).filter(({ by }) => by?.name === stringAt(value, "metadata", "name")) : [];
    });
  }

  return {
    ...others,
    renderRelease: (release, texts) => rendererWith(texts)(release),
    isPart: (file, role) => others.isPart(file, role) || files.releaseOf(file) !== undefined,
    async of(texts) {
      const render = rendererWith(texts);
      const found = new Map<string, PartOf>();
      const rest = new Map<string, string>();
      for (const [file, text] of texts) {
        const said = files.releaseOf(file);
        if (said === undefined) rest.set(file, text);
        else found.set(file, await render(said));
      }
      return rest.size === 0 ? found : new Map([...found, ...(await others.of(rest))]);
    },
    async setIn(texts) {
      const render = rendererWith(texts);
      const found = new Map(await others.setIn?.(texts));
      const parts = new Map([...texts].filter(([file]) => others.isPart(file, files.roleOf(file).kind)));
      const wholes = files.hasHelmReleases() ? await others.of(parts) : undefined;
      for (const file of texts.keys()) {
        const all = [...files.releasesIn(file), ...releasesChangedIn(file, wholes?.get(file))];
        for (const said of all.slice(0, maxReleases)) {
          const whole = await render(said);
          if ("problem" in whole) continue;
          const objects = whole.rendering.objects.filter((one) => isSetIn(one, file));
          if (objects.length > 0) found.set(file, [...(found.get(file) ?? []), { ...whole, rendering: { ...whole.rendering, objects } }]);
        }
      }
      return found;
    },
  };
}

/** More than anybody writes into one file. */
const maxReleases = 10;
