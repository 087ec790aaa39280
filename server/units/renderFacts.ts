/** Collects what the rules need to know about how each object of a unit was rendered. */
import { stringAt } from "../../shared/fieldpath/value.ts";
import type { RenderFacts } from "../../shared/ownership/renderFacts.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import { getObjectId } from "../deployers/objectId.ts";
import { readObjectKey } from "../live/liveStore.ts";
import { installsCrds } from "../render/helm/release.ts";

/** Returns the render facts by object id, omitting objects that have none. Errors of the whole unit are attached to its first object. */
export function collectRenderFacts(
  { objects, errors, crds = [] }: RenderedUnit["rendering"],
  release: RenderedUnit["release"],
): Readonly<Record<string, RenderFacts>> {
  // Search the text instead of parsing it: the CRDs of large charts take seconds to parse.
  const crdKindsAndGroups = new Set(
    crds.flatMap((text) => [...text.matchAll(/[ {,]"?(?:kind|group)"?: ?["']?([\w.-]+)/g)].map(([, name]) => name)),
  );
  const entries = objects.flatMap(({ value, unknownInputs, unsetVariables }, index) => {
    const facts: RenderFacts = {
      ...(unknownInputs && { unknownInputs }),
      ...(unsetVariables && { unsetVariables }),
      ...(index === 0 && errors && { rejections: errors.map(({ keys, message }) => ({ keys, message })) }),
      ...(crdKindsAndGroups.has(stringAt(value, "kind")) &&
        crdKindsAndGroups.has(stringAt(value, "apiVersion")?.split("/")[0]) && {
          crdOnUpgrade: release?.upgradesCrds ?? "skip",
          ...(release && installsCrds(release) && { isCrdInstalledByChart: true }),
        }),
    };
    return Object.keys(facts).length === 0 ? [] : [[getObjectId(readObjectKey(value)), facts] as const];
  });
  return Object.fromEntries(entries);
}
