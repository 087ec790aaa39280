/**
 * Finds self-managed deployers: a folder or chart that nothing else deploys may contain the deployer object that
 * applies it, after one manual install. Invariant: a deployer object from that simulated install counts only if it
 * applies the same folder.
 */

import path from "node:path";
import type { ApplyDeclaration } from "../../io/files/public.ts";
import type { ApplyUnit, ReleaseRequest } from "../deployers/applyUnit.ts";
import type { Rendering, RenderProblem } from "../render/model.ts";
import type { UnitCatalog } from "./model.ts";
import type { RenderedUnit } from "./renderings.ts";
import { toChartSource } from "./units.ts";

interface SelfApplyingResult {
  readonly unit?: ApplyUnit | undefined;
  /** The remote source that must be fetched to tell whether the unit applies itself. */
  readonly missing?: RenderProblem | undefined;
}

export interface SelfApplyingSearch extends Pick<UnitCatalog, "findChildUnits"> {
  render(unit: ApplyUnit, trace?: "objects"): Promise<RenderedUnit>;
  /**
   * Reads the declarations of a rendering's deployer objects. Unlike `findChildUnits`, this works on a rendering
   * without field tracing, which is cheaper.
   */
  readDeclarations(rendering: Rendering): Promise<readonly ApplyDeclaration[]>;
}

/**
 * Looks among a unit's own objects for the deployer that applies it. `undeployedUnit` is a kustomization that kubectl
 * would apply, or a chart without a known release.
 */
export async function findSelfApplyingUnit(
  undeployedUnit: ApplyUnit,
  { render, readDeclarations, findChildUnits }: SelfApplyingSearch,
): Promise<SelfApplyingResult> {
  const { source, declaredAt } = undeployedUnit;
  const folder = path.dirname(declaredAt.file);
  const appliesFolder = (declaration: ApplyDeclaration | undefined): boolean =>
    declaration?.sources.some((declaredSource) => declaredSource.folder === folder) === true;
  async function simulateManualInstall(idPrefix: string, unitSource: ApplyUnit["source"]): Promise<SelfApplyingResult> {
    const installedUnit: ApplyUnit = {
      ...undeployedUnit,
      id: `${idPrefix}:${undeployedUnit.name}`,
      source: unitSource,
      isBootstrap: true,
    };
    if (unitSource.kind === "chart") {
      // First render without field tracing, which takes up to a dozen runs of Helm. Most charts do not render a
      // deployer object that applies the chart itself.
      const { rendering } = await render(installedUnit, "objects");
      if (!(await readDeclarations(rendering)).some(appliesFolder)) return { missing: findMissingSource(rendering) };
    }
    const renderedUnit = await render(installedUnit);
    const unit = (await findChildUnits(renderedUnit)).find(({ declaration }) => appliesFolder(declaration));
    return { unit, missing: findMissingSource(renderedUnit.rendering) };
  }
  if (source.kind === "kustomization") return simulateManualInstall("bootstrap", source);
  const defaultRelease: ReleaseRequest = {
    chart: folder,
    name: path.basename(folder),
    namespace: undefined,
    values: [],
    flags: [],
  };
  const resultWithDefaults = await simulateManualInstall("defaults", { kind: "chart", release: defaultRelease });
  // Render again with the release that the deployer names, since its namespace and values files may change the deployer
  // object itself.
  const release = resultWithDefaults.unit && (await render(resultWithDefaults.unit)).release;
  return release === undefined ? resultWithDefaults : simulateManualInstall("bootstrap", toChartSource(release));
}

function findMissingSource({ refusal, leftOut = [] }: Rendering): RenderProblem | undefined {
  return [refusal, ...leftOut].find((problem) => problem?.code === "remote");
}
