/** Draws a recipe from a seed, and builds the scenario that a recipe describes. */
import { crc32 } from "node:zlib";
import { type Random, randomFrom } from "../../world/disturbances.ts";
import type { Recipe, Scenario, Tool } from "../model.ts";
import { createDraft, type Step } from "./draft.ts";

export function drawRecipe(tool: Tool, seed: number): Recipe {
  const random = randomFrom(crc32(`${tool.name} ${seed}`));
  const drawFrom = (phase: Step["phase"], counts: readonly number[]): readonly Step[] =>
    Array.from({ length: random.pick(counts) }, () => drawStep(tool.steps, phase, random));
  const changes = drawFrom("change", [1, 1, 2]);
  const alone = changes.find(({ isAlone }) => isAlone);
  const setups = tool.steps.filter(({ phase, weight = 0 }) => phase === "setup" && random.below(100) < weight);
  const steps = [...setups, ...drawFrom("disturbance", [0, 0, 1, 1, 2]), ...(alone === undefined ? changes : [alone])];
  return {
    seed,
    steps: completeSteps(
      tool,
      steps.map(({ name }) => name),
    ),
  };
}

function drawStep(steps: readonly Step[], phase: Step["phase"], random: Random): Step {
  return random.pick(
    steps.filter((step) => step.phase === phase).flatMap((step) => Array<Step>(step.weight ?? 1).fill(step)),
  );
}

/** Marks a change that is part of the first commit, as when a scenario is the second of two advised commits. */
const done = "done:";

/** Adds the steps that these need and the setups that every scenario has, and puts all into the tool's order. */
export function completeSteps(tool: Tool, names: readonly string[]): readonly string[] {
  const wanted = new Set([...names, ...tool.steps.filter(({ weight }) => weight === 100).map(({ name }) => name)]);
  for (const name of wanted) {
    const step = tool.steps.find((candidate) => candidate.name === name.replace(done, ""));
    if (step === undefined) throw new Error(`${tool.name} has no step "${name}"`);
    for (const needed of step.needs ?? []) wanted.add(needed);
  }
  return tool.steps.flatMap(({ name }) => [done + name, name]).filter((name) => wanted.has(name));
}

export function buildScenario(tool: Tool, recipe: Recipe, id: string): Scenario {
  const draft = createDraft(id);
  const applyPhase = (phase: Step["phase"], prefix = ""): void => {
    for (const step of tool.steps)
      if (step.phase === phase && recipe.steps.includes(prefix + step.name))
        step.apply(draft, randomFrom(crc32(`${step.name} ${recipe.seed}`)));
  };
  applyPhase("setup");
  applyPhase("change", done);
  const before = tool.print(draft);
  applyPhase("disturbance");
  const printChartContent = (): string =>
    JSON.stringify([draft.objects, draft.definitions, draft.defaults, draft.chart.templates]);
  const chartBefore = printChartContent();
  // The chart's version is raised with its content, unless a change sets it.
  draft.chart.version = "";
  draft.helm.program = undefined;
  applyPhase("change");
  draft.chart.version ||= printChartContent() === chartBefore ? "1.0.0" : "1.1.0";
  return {
    id,
    recipe,
    before,
    after: tool.print(draft, before),
    disturbances: draft.disturbances,
    rewrites: draft.rewrites,
  };
}
