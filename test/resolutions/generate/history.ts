/** Draws a history from a seed, and lists the smaller histories that shrinking tries. */
import { crc32 } from "node:zlib";
import { type Random, randomFrom } from "../../world/disturbances.ts";
import {
  type Behavior,
  type History,
  type Layout,
  libraryTools,
  type ToolName,
  type Trait,
  type Writer,
} from "../model.ts";
import { cells, findCell } from "./catalog.ts";
import { type Cell, type Subject, subjects } from "./subjects.ts";

/** The first layout of each tool is its simplest. */
const layoutsByTool: Readonly<Record<ToolName, readonly Layout[]>> = {
  "kubectl-client": ["plain", "overlay"],
  "kubectl-server": ["plain", "overlay"],
  helm3: ["chart", "chart", "packed-chart"],
  helm4: ["chart", "chart", "packed-chart"],
  flux: ["plain", "overlay"],
  "kustomize-controller": ["plain", "overlay"],
  "argo-cd": ["plain", "overlay", "chart"],
};

const behaviorWeights: Readonly<Record<Behavior, number>> = {
  "keeps-writing": 5,
  "adds-defaults": 3,
  "adds-item": 4,
  "removes-item": 2,
  "edits-by-hand": 4,
  shares: 1,
  "used-to-deploy": 3,
};

const cellKindsByBehavior: Readonly<Record<Behavior, readonly Cell["kind"][]>> = {
  "keeps-writing": ["value"],
  "adds-defaults": ["default"],
  "adds-item": ["addition"],
  "removes-item": ["item"],
  "edits-by-hand": ["value", "item", "addition"],
  shares: ["value"],
  "used-to-deploy": ["addition"],
};

const unknownManagers = ["acme-sync", "tuner", "platformd", "main", "shipit"];
const controllers = ["kyverno", "crossplane", "manager", "dns-operator"];
const handTools = ["kubectl-edit", "kubectl-patch", "k9s", "Mozilla"];

/** The well-known former deployers, each with its operation and the tools for which it is no other deployer. */
const formerDeployers: readonly (readonly [
  manager: string,
  operation: Writer["operation"],
  sameTools: readonly ToolName[],
])[] = [
  ["helm", "Update", ["helm3", "helm4"]],
  ["kubectl-client-side-apply", "Update", ["kubectl-client"]],
  ["argocd-controller", "Apply", ["argo-cd"]],
  ["kustomize-controller", "Apply", ["flux", "kustomize-controller"]],
  ["Terraform", "Apply", []],
];

export function hasChance(random: Random, percent: number): boolean {
  return random.below(100) < percent;
}

function pickWeighted<T>(random: Random, items: readonly T[], weigh: (item: T) => number): T {
  return random.pick(items.flatMap((item) => Array<T>(weigh(item)).fill(item)));
}

/** Without `chosenTool`, the seed also chooses one of the tools that need no controller. */
export function drawHistory(seed: number, chosenTool?: ToolName): History {
  return drawHistoryWith(randomFrom(crc32(`history ${seed}`)), seed, chosenTool, (random, tool) => {
    const writers = drawWriters(random, tool);
    return { writers, edits: drawEdits(random, writers) };
  });
}

export type Changes = Pick<History, "writers" | "edits" | "scenarios">;

/** Draws the tool, the layout and the traits around the changes of both sides. */
export function drawHistoryWith(
  random: Random,
  seed: number,
  chosenTool: ToolName | undefined,
  drawChanges: (random: Random, tool: ToolName) => Changes,
): History {
  const drawnTool = pickWeighted(random, libraryTools, (name) => (name === "kubectl-server" ? 3 : 2));
  const tool = chosenTool ?? drawnTool;
  const layout = random.pick(layoutsByTool[tool]);
  const changes = drawChanges(random, tool);
  const { writers, edits } = changes;
  const places = new Set([...writers.map(({ cell }) => cell), ...edits].map((name) => findCell(name).place.name));
  const parameterChance = { plain: 0, overlay: 50, chart: 65, "packed-chart": 90 }[layout];
  const traitChances: Readonly<Record<Trait, number>> = {
    "older-commit": 30,
    "first-apply": writers.every(({ behavior }) => behavior !== "used-to-deploy") ? 0 : 25,
    "read-release": tool.startsWith("helm") ? 50 : 0,
    "installed-by-helm3": tool === "helm4" ? 15 : 0,
    "own-manager": tool === "kubectl-server" ? 50 : 0,
    "server-side": tool === "argo-cd" ? 50 : 0,
  };
  return {
    seed,
    tool,
    layout,
    ...changes,
    editsCommitted: edits.length === 0 ? "no" : random.pick(["no", "no", "before-writers", "after-writers"]),
    parameters: [...places].filter(() => hasChance(random, parameterChance)),
    traits: (Object.keys(traitChances) as Trait[]).filter((trait) => hasChance(random, traitChances[trait])),
  };
}

export function drawWriters(random: Random, tool: ToolName): readonly Writer[] {
  const count = random.pick([1, 1, 1, 2, 2, 3]);
  const drawSubject = (): Subject => pickWeighted(random, subjects, ({ weight }) => weight);
  const writers: Writer[] = [];
  while (writers.length < count) {
    const previous = writers[0] && findCell(writers[0].cell).place;
    const subject = previous !== undefined && hasChance(random, 75) ? previous.subject : drawSubject();
    const behavior = pickWeighted(random, Object.keys(behaviorWeights) as Behavior[], (name) => behaviorWeights[name]);
    const candidates = cells.filter(
      ({ name, kind, place }) =>
        place.subject === subject &&
        cellKindsByBehavior[behavior].includes(kind) &&
        writers.every(({ cell }) => cell !== name),
    );
    if (candidates.length === 0) continue;
    const cell = pickWeighted(
      random,
      candidates,
      (candidate) => weighCell(candidate, behavior) * (candidate.place === previous ? 3 : 1),
    );
    const writer = drawWriter(random, tool, behavior, cell);
    const isTwin = writers.some(
      (other) => other.manager === writer.manager || (other.behavior === behavior && behavior === "used-to-deploy"),
    );
    if (!isTwin) writers.push(writer);
  }
  return writers;
}

/** Prefers the cells over which a behavior gets into the user's way. */
function weighCell({ place, controllers: keepers = [] }: Cell, behavior: Behavior): number {
  if (behavior === "keeps-writing") return keepers.length > 0 ? 4 : 1;
  if (behavior === "used-to-deploy") return place.isAtomic ? 1 : 4;
  return place.isAtomic && behavior !== "edits-by-hand" ? 4 : 1;
}

export function drawWriter(random: Random, tool: ToolName, behavior: Behavior, cell: Cell): Writer {
  const isWellKnown = hasChance(random, 70);
  const common = { behavior, isWellKnown, cell: cell.name, repeats: "never" } as const;
  const drawName = (names: readonly string[]): string => random.pick(isWellKnown ? names : unknownManagers);
  // An apply cannot remove another manager's item from a list that is merged.
  const mayApply = cell.kind !== "item" || cell.place.isAtomic;
  const operation = mayApply && hasChance(random, 30) ? "Apply" : "Update";
  switch (behavior) {
    case "used-to-deploy": {
      const [manager, knownOperation] = random.pick(
        formerDeployers.filter(([, , sameTools]) => !sameTools.includes(tool)),
      );
      return {
        ...common,
        manager: drawName([manager]),
        operation: isWellKnown ? knownOperation : random.pick(["Apply", "Update"]),
      };
    }
    case "edits-by-hand":
      return { ...common, manager: drawName(handTools), operation: "Update" };
    case "shares":
      return { ...common, manager: drawName(controllers), operation: "Apply" };
    case "keeps-writing": {
      const manager = drawName(cell.controllers?.length ? cell.controllers : controllers);
      return { ...common, manager, operation, repeats: random.pick(["same-value", "new-value"]) };
    }
    case "adds-defaults":
      return { ...common, manager: drawName(controllers), operation };
    default:
      return { ...common, manager: drawName(controllers), operation, repeats: random.pick(["never", "same-value"]) };
  }
}

/** The user edits nothing, a writer's own cell, another cell of its place, or any cell of its object. */
export function drawEdits(random: Random, writers: readonly Writer[]): readonly string[] {
  const edits = Array.from({ length: random.pick([0, 0, 1, 1, 1, 2]) }, () => {
    const { cell: name, behavior } = random.pick(writers);
    const target = findCell(name);
    const inObject = cells.filter(({ kind, place }) => kind !== "default" && place.subject === target.place.subject);
    const inPlace = inObject.filter((cell) => cell.place === target.place && cell !== target);
    const same = inObject.filter((cell) => cell === target);
    const values = inObject.filter(({ kind }) => kind === "value");
    const likely =
      behavior === "used-to-deploy"
        ? [values, values]
        : behavior === "shares"
          ? [same, same]
          : [same, inPlace, inPlace];
    return random.pick(random.pick([...likely, inObject].filter(({ length }) => length > 0))).name;
  });
  return [...new Set(edits)];
}

/** The same history, in which no writer's name says anything. */
export function withRandomNames(history: History): History {
  const writers = history.writers.map((writer): Writer => {
    const index = history.writers.findIndex((other) => other.manager === writer.manager);
    const manager = `x${crc32(`name ${history.seed} ${index}`).toString(36)}x`;
    return { ...writer, manager, isWellKnown: false, ...(writer.isWellKnown && { imitates: writer.manager }) };
  });
  return { ...history, writers };
}

/** Each history that lacks one part of this one. */
export function listSmallerHistories(history: History): readonly History[] {
  const { writers, edits, parameters, traits, layout, tool, editsCommitted } = history;
  const dropEach = <T>(items: readonly T[]): readonly T[][] =>
    items.map((item) => items.filter((other) => other !== item));
  const [simplestLayout = layout] = layoutsByTool[tool];
  const changes: readonly Partial<History>[] = [
    ...(writers.length > 1 ? dropEach(writers).map((fewer) => ({ writers: fewer })) : []),
    ...dropEach(edits).map((fewer) => ({ edits: fewer })),
    ...(layout === simplestLayout ? [] : [{ layout: simplestLayout }]),
    ...dropEach(traits).map((fewer) => ({ traits: fewer })),
    ...(parameters.length > 0 ? [{ parameters: [] }] : []),
    ...(editsCommitted === "no" ? [] : [{ editsCommitted: "no" } as const]),
  ];
  return changes.map((change) => ({ ...history, ...change }));
}

export function describeHistory({
  seed,
  tool,
  layout,
  writers,
  edits,
  editsCommitted,
  parameters,
  traits,
}: History): string {
  const parts = [
    [tool, layout, ...traits].join(", "),
    ...writers.map(
      ({ manager, operation, behavior, cell, repeats, sends }) =>
        `${manager} (${sends === undefined ? operation : `${operation}, ${sends}`}) ${behavior} ${cell}, repeats ${repeats}`,
    ),
    ...(edits.length > 0 ? [`the user edits ${edits.join(", ")}, committed: ${editsCommitted}`] : []),
    ...(parameters.length > 0 && layout !== "plain" ? [`parameters ${parameters.join(", ")}`] : []),
  ];
  return `${seed}: ${parts.join("; ")}`;
}
