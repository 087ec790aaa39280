/** Finds the units that a file configures without declaring them or being one of their manifests. */
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { kindAndName } from "../files/indexedFile.ts";
import type { RenderedObject } from "../render/model.ts";
import { listBuiltObjects } from "./builtObjects.ts";
import type { UnitCatalog } from "./model.ts";
import type { RenderedUnit } from "./renderings.ts";

/** The releases of a parent whose object, values or source the file contributes to. `parent` needs its fields traced. */
export async function findReleasesEditedBy(
  file: string,
  parent: RenderedUnit,
  catalog: Pick<UnitCatalog, "findChildUnits">,
): Promise<readonly ApplyUnit[]> {
  if (listBuiltObjects(parent.rendering).length === 0) return [];
  const edited = new Set(parent.rendering.objects.filter((one) => setsContent(one, file)).map(({ value }) => kindAndName(value)));
  const isEdited = ({ source, declaration }: ApplyUnit): boolean =>
    source.kind === "chart" && [kindAndName(declaration?.value), ...(declaration?.references ?? [])].some((name) => edited.has(name));
  return (await catalog.findChildUnits(parent)).filter(isEdited);
}

export function setsContent({ sources }: RenderedObject, file: string): boolean {
  return [...sources].some(([field, source]) => source.file === file && field !== "" && !field.startsWith("/metadata"));
}
