/**
 * Reduces scenarios that differ to the few steps that matter. Each round plays the candidates of all of them as one
 * batch.
 */
import type { Difference } from "./compare.ts";
import { completeSteps } from "./generate/scenario.ts";
import type { Tool } from "./model.ts";
import type { Play, Played } from "./play.ts";

/**
 * What stays the same while a scenario shrinks: the text without names of scenarios, numbers and the tool's own
 * message.
 */
export function toSignature({ kind, text }: Difference): string {
  const stable =
    kind === "verdict" ? text.split(":").slice(0, text.startsWith("failed") ? 1 : 2) : [text.replace(/ is .*/, "")];
  return `${kind} ${stable.join(":").replace(/\d+(?:x\d+)?/g, "0")}`;
}

function listSignatures({ comparison }: Played): readonly string[] {
  return comparison.differences.map(toSignature);
}

/**
 * A difference usually comes from one change, or from one change and one other step, so those are tried before dropping
 * step by step.
 */
function listCandidates(tool: Tool, steps: readonly string[], round: number): readonly (readonly string[])[] {
  const changes = steps.filter((name) => tool.steps.some((step) => step.name === name && step.phase === "change"));
  const candidates =
    round === 0
      ? [...changes.map((name) => [name]), changes]
      : round === 1
        ? steps.map((name) => [...changes, name])
        : steps.map((name) => steps.filter((other) => other !== name));
  const completed = candidates.map((names) => completeSteps(tool, names)).filter(({ length }) => length < steps.length);
  return [...new Map(completed.map((names) => [names.join(), names])).values()];
}

/** Returns, for each scenario, one with the same first difference from which no single step can be dropped. */
export async function shrink(tool: Tool, play: Play, differing: readonly Played[]): Promise<readonly Played[]> {
  const cases = differing.map((played) => ({
    played,
    signature: listSignatures(played)[0] ?? "",
    round: 0,
    isDone: false,
  }));
  while (cases.some(({ isDone }) => !isDone)) {
    const open = cases.filter(({ isDone }) => !isDone);
    const recipes = open.flatMap(({ played: { outcome }, round }) =>
      listCandidates(tool, outcome.recipe.steps, round).map((steps) => ({ seed: outcome.recipe.seed, steps })),
    );
    const results = recipes.length > 0 ? await play(recipes) : [];
    for (const one of open) {
      const [smallest] = results
        .filter(
          (result) =>
            result.outcome.recipe.seed === one.played.outcome.recipe.seed &&
            listSignatures(result).includes(one.signature),
        )
        .sort((a, b) => a.outcome.recipe.steps.length - b.outcome.recipe.steps.length);
      one.isDone = smallest === undefined && one.round >= 2;
      one.round = smallest === undefined ? one.round + 1 : 2;
      one.played = smallest ?? one.played;
    }
  }
  return cases.map(({ played }) => played);
}
