/** The catalog finds the apply units of a workspace and renders them. It hides the deployers and renderers from the layers above. */
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { RenderContext } from "../render/renderer.ts";
import type { RenderedUnit } from "./renderings.ts";

export interface UnitCatalog {
  /**
   * The units that take a file as input, narrowed by `.field-ownership.yaml`; none for a manifest that kubectl applies as written.
   * Reads only the index, so that it is cheap for thousands of files.
   */
  findUnitsUsing(file: string): readonly ApplyUnit[];
  /** The units that a file declares as it is written: its Flux and Argo CD objects, or a helmfile's releases. */
  findUnitsDeclaredIn(file: string, text: string): Promise<readonly ApplyUnit[]>;
  /** The units that the objects of a rendered unit declare. */
  findChildUnits(parent: RenderedUnit): Promise<readonly ApplyUnit[]>;
  /** Never rejects for bad input: `rendering.refusal` says why there are no objects. */
  render(unit: ApplyUnit, context: RenderContext): Promise<RenderedUnit>;
}
