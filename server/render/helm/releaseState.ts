/** Adapts a rendering to whether its release exists in the cluster. */
import type { UnknownInput } from "../../../shared/ownership/renderFacts.ts";
import type { RenderedObject } from "../model.ts";
import { getText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";

/** Whether an install and an upgrade of the chart may render differently. */
export function dependsOnOperation({ release, templates, layers }: Pick<HelmInputs, "release" | "templates" | "layers">): boolean {
  const texts = [...[...templates.values()].map(getText), ...layers.map(({ content }) => content), ...release.flags];
  return texts.some((text) => /\b(?:IsInstall|IsUpgrade|Revision)\b/.test(text));
}

const lastReleaseInput: UnknownInput = { name: "the last release", fields: [], incomplete: [], decidesMembership: true };

/** Marks the object of an existing release, whose last manifest decides whether Helm checks the object's ownership. */
export function addLastReleaseInput(object: RenderedObject): RenderedObject {
  return { ...object, unknownInputs: [...(object.unknownInputs ?? []), lastReleaseInput] };
}
