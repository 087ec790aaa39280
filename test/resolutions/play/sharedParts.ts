/** Puts together what `resolve -o json` prints once for several fields, in the way that docs/json.md describes. */
import type { Resolution, ResolveReport, Step } from "../model.ts";

export function expandSharedParts(report: ResolveReport): ResolveReport {
  const withCommands = mapResolutions(report, (resolution) => ({
    ...resolution,
    steps: resolution.steps.map((step) => followCommandAt(report, step)),
  }));
  const resolutions = withCommands.fields.flatMap((field) => field.resolutions);
  return mapResolutions(withCommands, (resolution) => {
    if (resolution.intent !== "keep-mine" && resolution.intent !== "take-over") return resolution;
    const consequences = resolutions
      .filter((other) => identifyAction(other) === identifyAction(resolution))
      .flatMap((other) => other.consequences);
    return {
      ...resolution,
      consequences: [...new Map(consequences.map((one) => [JSON.stringify(one), one])).values()],
    };
  });
}

function mapResolutions(report: ResolveReport, change: (resolution: Resolution) => Resolution): ResolveReport {
  return {
    ...report,
    fields: report.fields.map((field) => ({ ...field, resolutions: field.resolutions.map(change) })),
  };
}

function followCommandAt(report: ResolveReport, step: Step & { readonly commandAt?: readonly string[] }): Step {
  const { commandAt, ...rest } = step;
  if (commandAt === undefined) return step;
  const command = commandAt.reduce<unknown>((parent, key) => (parent as Record<string, unknown>)[key], report);
  return { ...rest, command } as Step;
}

/** Two fields share a resolution if it has the same required steps in both, however those are described. */
function identifyAction({ intent, steps }: Resolution): string {
  const required = steps.filter((step) => !("isOptional" in step));
  return JSON.stringify([intent, required.map((step) => ({ ...step, description: undefined }))]);
}
