/**
 * Plans a recorded commit in each way that the product offers, since all of them must give the answer of the whole run.
 */
import { deepStrictEqual, doesNotMatch, match, strictEqual } from "node:assert";
import { join, relative } from "node:path";
import { losesData } from "../../../server/applyPlan/plan/dataLoss.ts";
import { listFindings } from "../../../server/applyPlan/plan/summary.ts";
import type { PlanFinding } from "../../../server/applyPlan/types/findings.ts";
import type { Plan } from "../../../server/applyPlan/types/plan.ts";
import type { Session } from "../../../server/editor/session/model.ts";
import { openSession } from "../../../server/editor/session/openSession.ts";
import { createPlanStore } from "../../../server/editor/store/planStore.ts";
import { manifestExtensions } from "../../../server/io/files/inputNames.ts";
import { defaultSettings } from "../../../shared/settings.ts";
import { buildScenario } from "../generate/scenario.ts";
import type { Commit, Outcome } from "../model.ts";
import { type PlanningContext, predict, withCheckout } from "../predict.ts";
import { findTool } from "../tools/index.ts";

/** The verdict, errors and data losses of each unit, by its ID. */
export type Answers = Readonly<Record<string, readonly string[]>>;

export function toAnswers(plans: readonly Plan[]): Answers {
  const toAnswer = (plan: Plan): readonly string[] => [
    [plan.decision?.action ?? "applies", plan.decision?.verdict ?? []].flat().join(" "),
    ...listFindings([plan])
      .filter(isErrorOrLoss)
      .map(({ severity, code, verdict, object }) => [severity, code, verdict, object?.kind, object?.name].join(" "))
      .sort(),
  ];
  const ids = plans.map(({ unit }) => unit.id);
  if (new Set(ids).size < ids.length) throw new Error(`A unit was planned twice: ${ids.join(", ")}`);
  return Object.fromEntries(plans.map((plan) => [plan.unit.id, toAnswer(plan)]));
}

/**
 * A way to plan a commit. It gives one set of answers for each time that it reports. `selects`: it leaves units out on
 * purpose.
 */
export interface FrontEnd {
  readonly name: string;
  readonly selects?: true;
  /** Each function runs with renderers of its own, as a separate process would. */
  plan(outcome: Outcome, withContext: WithContext): Promise<readonly Answers[]>;
}

/**
 * `mayRenderAhead`: an open file may be rendered again after its last answer, so only the answers tell whether a
 * rendering is missing.
 */
export type WithContext = <T>(work: (context: PlanningContext) => Promise<T>, mayRenderAhead?: boolean) => Promise<T>;

async function planWithFlags(
  commit: Commit,
  flags: readonly string[],
  withContext: WithContext,
): Promise<readonly Plan[]> {
  const checkArguments = [...commit.checkArguments, ...flags];
  return (await withContext((context) => predict({ ...commit, checkArguments }, context))).plans;
}

export const frontEnds: readonly FrontEnd[] = [
  {
    name: "the union of its shards",
    async plan({ commit }, withContext) {
      const first = await planWithFlags(commit, ["--shard", "1/2"], withContext);
      return [toAnswers([...first, ...(await planWithFlags(commit, ["--shard", "2/2"], withContext))])];
    },
  },
  {
    name: "--changed-since",
    selects: true,
    plan: async (outcome, withContext) => [
      toAnswers(await planWithFlags(withHistory(outcome), ["--changed-since", "HEAD~1"], withContext)),
    ],
  },
  {
    name: "Check Workspace, before and after a refresh",
    plan: ({ commit }, withContext) => withContext((context) => checkWorkspace(commit, context)),
  },
  {
    name: "the editor, with the changed files open",
    selects: true,
    plan: (outcome, withContext) => withContext((context) => openChangedFiles(withHistory(outcome), context), true),
  },
];

/** Gives a commit that was not played from Git its parent. */
function withHistory({ tool, recipe, commit, previousFiles }: Outcome): Commit {
  if (commit.repository !== undefined) return commit;
  const formerNames = new Set(Object.keys(buildScenario(findTool(tool), recipe, `s${recipe.seed}`).before.files));
  const keptFiles = Object.entries(commit.files).filter(([name]) => formerNames.has(name));
  return { ...commit, repository: { parent: { ...Object.fromEntries(keptFiles), ...previousFiles } } };
}

/** Runs `work` with the session of an editor that has the commit checked out. */
function withSession<T>(
  commit: Commit,
  context: PlanningContext,
  followsChanges: boolean,
  work: (session: Session, root: string) => Promise<T>,
): Promise<T> {
  return withCheckout(commit, context, console.log, async ({ cwd, variables, cluster, now }) => {
    const session = openSession({
      settings: {
        ...defaultSettings,
        "cluster.connect": "auto",
        "cluster.kubeconfig": context.kubeconfig,
        "changes.base": "HEAD~1",
      },
      disk: { roots: [cwd], liveGlobs: [] },
      catalog: { env: { ...process.env, ...variables } },
      trusted: true,
      cluster: () => cluster(undefined, undefined),
      now,
      debounceMs: 0,
      followsChanges,
    });
    return work(session, cwd).finally(session.dispose);
  });
}

function checkWorkspace(commit: Commit, context: PlanningContext): Promise<readonly Answers[]> {
  return withSession(commit, context, false, async (session, root) => {
    const store = createPlanStore({ session, findOpenText: () => undefined, listRoots: () => [] });
    const files = Object.keys(commit.files).flatMap((name) =>
      manifestExtensions.some((end) => name.endsWith(end)) ? join(root, name) : [],
    );
    const plans = await store.check.run(files.sort(), {});
    // A unit that is planned again must still see the others, so the one with the most to lose is refreshed.
    const refreshed = plans.find(({ objects }) => objects.some(({ action }) => action !== "unchanged")) ?? plans[0];
    store.check.onDiskChange(refreshed?.texts.files.slice(-1) ?? []);
    if (!store.getSnapshot().check.isOutdated) throw new Error("Nothing is outdated");
    const results = await store.listUnitResults([]);
    return [toAnswers(plans), toAnswers(results.flatMap(({ sourcedPlans }) => sourcedPlans.map(({ plan }) => plan)))];
  });
}

/**
 * Gives the answers of the background plan, once each open file has shown exactly its errors and losses, in squiggles
 * and in the status.
 */
function openChangedFiles(commit: Commit, context: PlanningContext): Promise<readonly Answers[]> {
  return withSession(commit, context, true, async (session, root) => {
    const [comparison] = (await session.changes?.whenCurrent())?.comparisons ?? [];
    const { plans = [], changedFiles = [] } = comparison ?? {};
    const harms = listFindings(plans).filter(isErrorOrLoss);
    for (const file of new Set([...changedFiles, ...harms.map((finding) => finding.file)])) {
      const text = commit.files[relative(root, file)];
      if (text === undefined) continue;
      session.open({ uri: file, path: file, text, version: 1 });
      // The first answers of the cluster can show further units, or change a chart's capabilities.
      for (let round = 0; round < 2; round++) await session.waitForLiveReads(file);
      await session.changes?.whenCurrent();
      const expected = harms.filter((finding) => finding.file === file);
      const describe = (findings: readonly Pick<PlanFinding, "severity" | "code" | "verdict">[]): readonly string[] =>
        [
          ...new Set(
            findings.map(({ severity, code, verdict }) => `${relative(root, file)}: ${severity} ${code} ${verdict}`),
          ),
        ].sort();
      deepStrictEqual(describe((await session.getDiagnostics(file)).filter(isErrorOrLoss)), describe(expected));
      const icon = (await session.getStatus(file))?.icon;
      if (expected.some(losesData)) strictEqual(icon, "dataLoss");
      else if (expected.some(({ severity }) => severity === "error")) match(icon ?? "", /^(?:fails|dataLoss)$/);
      else if (harms.length === 0) doesNotMatch(icon ?? "", /^(?:dataLoss|checking)$/);
    }
    return [toAnswers(plans)];
  });
}

function isErrorOrLoss({ severity, dataLoss }: Pick<PlanFinding, "severity" | "dataLoss">): boolean {
  return severity === "error" || dataLoss === true;
}
