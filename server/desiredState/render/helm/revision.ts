/** Gives a chart the `.Release.Revision` of the next upgrade. `helm template` has no flag for it, and always passes 1. */

import type { RenderContext } from "../renderer.ts";
import { isInEvaluatedTexts } from "./inputTexts.ts";
import type { HelmInputs } from "./model.ts";

/** Undefined unless the chart may read the number, and the release was read. A controller upgrades when it sees fit. */
export async function findNextRevision(
  inputs: Pick<HelmInputs, "release" | "templates" | "layers">,
  { readLastRelease }: Pick<RenderContext, "readLastRelease">,
): Promise<number | undefined> {
  const { release } = inputs;
  const isUpgradeByCommand = (release.operation ?? "upgrade") === "upgrade" && release.deployer === undefined;
  if (!isUpgradeByCommand || !isInEvaluatedTexts(inputs, /\.Revision\b/)) return undefined;
  const answer = (await readLastRelease?.(release))?.answer;
  if (answer === undefined || "problem" in answer) return undefined;
  const newestNumber = answer.laterRevision?.number ?? answer.run?.revision;
  return newestNumber === undefined ? undefined : newestNumber + 1;
}

/**
 * Creates a template that sets the number. All templates share one `.Release`, and Helm renders the one with the
 * deepest path first.
 */
export function createRevisionTemplate({ release, templates }: HelmInputs): { name: string; text: string } | undefined {
  if (release.revision === undefined) return undefined;
  const depth = [...templates.keys()].reduce((max, name) => Math.max(max, name.split("/").length), 0);
  return {
    name: `templates/${"r/".repeat(depth)}revision.yaml`,
    text: `{{ $_ := set .Release "Revision" ${release.revision} }}`,
  };
}
