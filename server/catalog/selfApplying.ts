/**
 * Finds the deployer of a folder or chart that nothing else deploys, among its own objects. It was installed by hand once, and has
 * applied itself since. Invariant: what such a first install would make counts only if it applies the same folder.
 */
import path from "node:path";
import type { ApplyUnit, ReleaseRequest } from "../deployers/applyUnit.ts";
import type { Refusal } from "../render/model.ts";
import type { RenderedUnit } from "./renderings.ts";
import { toChartSource } from "./units.ts";

export interface UnitBuilder {
  render(unit: ApplyUnit): Promise<RenderedUnit>;
  findChildUnits(parent: RenderedUnit): Promise<readonly ApplyUnit[]>;
}

export interface SelfApplying {
  readonly unit?: ApplyUnit | undefined;
  /** The source that has to be fetched before the answer is known. */
  readonly missing?: Refusal | undefined;
}

/** `undeployed`: a kustomization that kubectl would apply, or a chart without a known release. */
export async function findSelfApplying(undeployed: ApplyUnit, builder: UnitBuilder): Promise<SelfApplying> {
  const { source, declaredAt } = undeployed;
  const folder = path.dirname(declaredAt.file);
  async function bootstrap(step: string, from: ApplyUnit["source"]): Promise<SelfApplying> {
    const rendered = await builder.render({ ...undeployed, id: `${step}:${undeployed.name}`, source: from, isBootstrap: true });
    const { refusal, leftOut = [] } = rendered.rendering;
    const children = await builder.findChildUnits(rendered);
    const unit = children.find(({ declaration }) => declaration?.sources.some((one) => one.folder === folder));
    return { unit, missing: [refusal, ...leftOut].find((one) => one?.code === "remote") };
  }
  if (source.kind === "kustomization") return bootstrap("bootstrap", source);
  const defaults: ReleaseRequest = { chart: folder, name: path.basename(folder), namespace: undefined, values: [], flags: [] };
  const guessed = await bootstrap("defaults", { kind: "chart", release: defaults });
  // The deployer names the real release, whose namespace and values files may change the deployer in turn.
  const release = guessed.unit && (await builder.render(guessed.unit)).release;
  return release === undefined ? guessed : bootstrap("bootstrap", toChartSource(release));
}
