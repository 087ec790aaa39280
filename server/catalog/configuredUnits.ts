/** Finds the units that a file configures without declaring them or being one of their manifests. */
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { formatKindAndName } from "../files/index/indexedFile.ts";
import type { RenderedObject } from "../render/model.ts";
import { listRenderedDeployerObjects } from "./builtObjects.ts";
import type { UnitCatalog } from "./model.ts";
import type { RenderedUnit } from "./renderings.ts";

/**
 * Finds the Helm releases declared by `parent` whose object, values or source `file` contributes to. `parent` must be rendered with field
 * tracing.
 */
export async function findReleasesConfiguredByFile(
  file: string,
  parent: RenderedUnit,
  catalog: Pick<UnitCatalog, "findChildUnits">,
): Promise<readonly ApplyUnit[]> {
  if (listRenderedDeployerObjects(parent.rendering).length === 0) return [];
  const editedObjectNames = new Set(
    parent.rendering.objects.filter((object) => hasContentFromFile(object, file)).map(({ value }) => formatKindAndName(value)),
  );
  const isEdited = ({ source, declaration }: ApplyUnit): boolean =>
    source.kind === "chart" &&
    [formatKindAndName(declaration?.value), ...(declaration?.references ?? [])].some((name) => editedObjectNames.has(name));
  return (await catalog.findChildUnits(parent)).filter(isEdited);
}

export function hasContentFromFile({ sources }: RenderedObject, file: string): boolean {
  return [...sources].some(([field, source]) => source.file === file && field !== "" && !field.startsWith("/metadata"));
}
