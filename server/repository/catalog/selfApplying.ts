/**
 * Finds self-managed deployers: a folder or chart that nothing else deploys may contain the deployer object that applies it, after one
 * manual install. Invariant: a deployer object from that simulated install counts only if it applies the same folder.
 */

import path from "node:path";
import type { ApplyUnit, ReleaseRequest } from "../deployers/applyUnit.ts";
import type { RenderProblem } from "../render/model.ts";
import type { UnitCatalog } from "./model.ts";
import type { RenderedUnit } from "./renderings.ts";
import { toChartSource } from "./units.ts";

interface SelfApplyingResult {
  readonly unit?: ApplyUnit | undefined;
  /** The remote source that must be fetched to tell whether the unit applies itself. */
  readonly missing?: RenderProblem | undefined;
}

/**
 * Looks among a unit's own objects for the deployer that applies it. `undeployedUnit` is a kustomization that kubectl would apply, or a
 * chart without a known release.
 */
export async function findSelfApplyingUnit(
  undeployedUnit: ApplyUnit,
  render: (unit: ApplyUnit) => Promise<RenderedUnit>,
  findChildUnits: UnitCatalog["findChildUnits"],
): Promise<SelfApplyingResult> {
  const { source, declaredAt } = undeployedUnit;
  const folder = path.dirname(declaredAt.file);
  async function simulateManualInstall(idPrefix: string, unitSource: ApplyUnit["source"]): Promise<SelfApplyingResult> {
    const renderedUnit = await render({
      ...undeployedUnit,
      id: `${idPrefix}:${undeployedUnit.name}`,
      source: unitSource,
      isBootstrap: true,
    });
    const { refusal, leftOut = [] } = renderedUnit.rendering;
    const children = await findChildUnits(renderedUnit);
    const unit = children.find(({ declaration }) => declaration?.sources.some((declaredSource) => declaredSource.folder === folder));
    return { unit, missing: [refusal, ...leftOut].find((problem) => problem?.code === "remote") };
  }
  if (source.kind === "kustomization") return simulateManualInstall("bootstrap", source);
  const defaultRelease: ReleaseRequest = { chart: folder, name: path.basename(folder), namespace: undefined, values: [], flags: [] };
  const resultWithDefaults = await simulateManualInstall("defaults", { kind: "chart", release: defaultRelease });
  // Render again with the release that the deployer names, since its namespace and values files may change the deployer object itself.
  const release = resultWithDefaults.unit && (await render(resultWithDefaults.unit)).release;
  return release === undefined ? resultWithDefaults : simulateManualInstall("bootstrap", toChartSource(release));
}
