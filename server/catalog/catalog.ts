/** Finds the apply units of a workspace and renders them. */

import path from "node:path";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { documentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import type { ApplyUnit, NotChecked } from "../deployers/applyUnit.ts";
import type { Files } from "../files/files.ts";
import type { SourceResolver } from "../sources/model.ts";
import type { UnitCatalog } from "./model.ts";
import { withReleases } from "./releases.ts";
import { createRenderings, type Renderings } from "./renderings.ts";
import { createDeployedUnit, createReleaseUnit, relativeName, startOf } from "./units.ts";

export interface CatalogOptions {
  /** The folder of the kustomization that is meant for all files, and that no deployer applies. */
  readonly only?: string | undefined;
  /** The overlay that is meant where a file is part of several, whatever `.field-ownership.yaml` says. */
  readonly chosen?: string | undefined;
  /** The environment in which helm is looked for; default the process's. */
  readonly env?: NodeJS.ProcessEnv;
  /** Finds remote charts and bases. Without it they are not checked. */
  readonly sources?: SourceResolver;
}

export function createCatalog(files: Files, options: CatalogOptions = {}): UnitCatalog & Renderings {
  const folders = createRenderings(files, options);
  const releases = withReleases(files, folders, options.env);
  const roots = (): readonly string[] => files.reach().repositoryRoots;
  const unavailable = (tool: ApplyUnit["tool"], name: string, file: string, why: NotChecked): ApplyUnit => ({
    id: `${tool}:${name}:${relativeName(file, roots())}`,
    name,
    tool,
    source: { kind: "unavailable", ...why },
    declaredAt: startOf(file),
  });

  function findDeclared(file: string, text: string): readonly ApplyUnit[] {
    if (path.basename(file).startsWith("helmfile."))
      return [unavailable("helmfile", relativeName(file, roots()), file, { reason: "helmfile is never run" })];
    if (!/fluxcd\.io|argoproj\.io/.test(text)) return [];
    const charts = files.releasesIn(file).filter(({ chart }) => chart !== "");
    const built = files.gitOpsIn(file).filter((by) => by.folder !== "" && !charts.some((one) => one.by === by));
    const units = [
      ...charts.map((release) => createReleaseUnit(release, roots())),
      ...built.map((by) => createDeployedUnit(by, { kind: "kustomization", folder: by.folder }, roots())),
    ];
    const names = new Set(units.map(({ deployer }) => stringAt(deployer?.madeBy ?? deployer?.value, "metadata", "name")));
    const others = documentsAsKubectl(text).documents.flatMap((value) => {
      const [kind = "", name] = [stringAt(value, "kind"), stringAt(value, "metadata", "name")];
      if (name === undefined || names.has(name) || !/^(?:Kustomization|HelmRelease|Application(?:Set)?)$/.test(kind)) return [];
      return unavailable(kind.startsWith("App") ? "argo" : "flux", name, file, { reason: "its source is not in the repository" });
    });
    return [...units, ...others];
  }

  return {
    ...releases,
    findUnitsUsing(file) {
      const release = files.releaseOf(file);
      if (release !== undefined) return [createReleaseUnit(release, roots())];
      const { kind } = files.roleOf(file);
      if (kind !== "chart") return folders.findUnitsUsing(file);
      const why = {
        reason: "no release of this chart is known",
        nextStep: "Check it with --helm, or name its release in .field-ownership.yaml",
      };
      return [unavailable("helm", relativeName(path.dirname(file), roots()), file, why)];
    },
    findUnitsDeclaredIn: async (file, text) => findDeclared(file, text),
    async findChildUnits({ rendering }) {
      const origins = new Set(rendering.objects.flatMap(({ sources }) => sources.get("")?.file ?? []));
      return [...origins].flatMap((file) => findDeclared(file, rendering.files.get(file) ?? ""));
    },
    async render(unit, { open = new Map<string, string>() }) {
      const { source, deployer: by, declaredAt } = unit;
      if (source.kind === "kustomization") return { ...(await folders.renderFolder({ ...source, ...(by && { by }) }, open)), unit };
      const problem = source.kind === "unavailable" ? source.reason : "plain manifests are not rendered";
      const found = source.kind === "chart" ? await releases.renderRelease(source.release, open) : { problem };
      if (!("problem" in found)) return { ...found, unit };
      const refusal = { code: "broken" as const, message: `Not checked: ${found.problem}`, ...declaredAt };
      return {
        unit,
        name: unit.name,
        path: declaredAt.file,
        by,
        rendering: { objects: [], files: new Map(), refusal },
        alsoIn: [],
        folders: [],
      };
    },
  };
}
