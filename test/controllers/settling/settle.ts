/**
 * Tries the rule stays-out-of-sync with the real Argo CD. Each object must be OutOfSync exactly if we say so, and each
 * fix, as the editor offers it, must leave its Application Synced.
 */

import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { readSettings } from "../../../server/editor/lsp/editorSettings.ts";
import { openSession } from "../../../server/editor/session/openSession.ts";
import { createCluster } from "../../../server/io/cluster/cluster.ts";
import { toolPathEnvVariables } from "../../../server/io/files/programs/findTool.ts";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import type { ClusterClient } from "../../cluster/connect.ts";
import { listMenu, type MenuEntry } from "../../support/menu.ts";
import { sampleInShortRun } from "../../support/shortRun.ts";
import { installDefinitions, listObjects } from "../clusterState.ts";
import { printYaml } from "../generate/print.ts";
import { getAt, type Json, listAt, type Manifest, merge, parseManifests } from "../manifest.ts";
import type { Commit, Files, Programs, RunningTool, Scenario } from "../model.ts";
import { type PlanningContext, predict, withCheckout } from "../predict.ts";
import {
  argoNamespace,
  bootstrapFolder,
  createApplicationSpec,
  createArgoObject,
  toRepositoryUrl,
} from "../tools/argoRepository.ts";
import { isOutOfSync, isSynced } from "../tools/argoStatus.ts";
import { routeDefinition, type SettlingCase, settlingCases } from "./cases.ts";
import { changedByNextApply, clientSideOddObjects, oddObjects } from "./oddObjects.ts";

/** Above the seeds of generated commits, which share the cluster. */
const firstId = 2_000_000_000;

interface Trial {
  readonly settlingCase: SettlingCase;
  readonly fixId: string;
  readonly scenario: Scenario;
}

/**
 * Returns one line for each thing that went wrong. A quick run tries one fix of each case, which still covers every
 * kind of fix.
 */
export async function trySettling(
  cluster: ClusterClient,
  argo: RunningTool,
  programs: Programs,
  isQuick: boolean,
): Promise<readonly string[]> {
  await installDefinitions(cluster, [], parseManifests(routeDefinition));
  const context = {
    cluster: createCluster(),
    kubeconfig: cluster.kubeconfig,
    kubectl: cluster.kubectlPath,
    helm: programs.helm4,
  };
  try {
    const oddScenarios = listOddScenarios();
    const trials = listTrials(cluster, oddScenarios.length, isQuick);
    const predictedBefore = await listAll(oddScenarios, ({ before }) => listPredictedObjects(before, context));
    await argo.deploy([...oddScenarios, ...trials.map(({ scenario }) => scenario)], "before");
    const predictedAfter = isQuick
      ? undefined
      : await listAll(oddScenarios, ({ before }) => listPredictedObjects(before, context));
    const applications = await readApplications(cluster);
    const actual = oddScenarios.flatMap(({ id }) => listOutOfSyncObjects(applications.get(id)));
    return [
      ...describeMismatches("before it is created", predictedBefore, actual),
      ...(predictedAfter === undefined ? [] : describeMismatches("once it exists", predictedAfter, actual)),
      ...(await tryFixes(cluster, argo, context, trials)),
    ];
  } finally {
    context.cluster.dispose();
  }
}

async function listAll<T, R>(items: readonly T[], list: (item: T) => Promise<readonly R[]>): Promise<readonly R[]> {
  const results: R[] = [];
  for (const item of items) results.push(...(await list(item)));
  return results;
}

function createScenario(
  index: number,
  files: Files,
  options: Pick<SettlingCase, "isServerSide" | "isGenerated">,
  metadata: Json = {},
): Scenario {
  const id = `s${firstId + index}`;
  const application = createArgoObject("Application", id, createApplicationSpec(id, id));
  const syncOptions = ["CreateNamespace=true", ...(options.isServerSide ? ["ServerSideApply=true"] : [])];
  merge(application, { metadata, spec: { source: { path: "app" }, syncPolicy: { syncOptions } } });
  const template = { metadata: { name: "{{name}}" }, spec: application.spec };
  const generator = createArgoObject("ApplicationSet", id, {
    generators: [{ list: { elements: [{ name: id }] } }],
    template,
  });
  const commit: Commit = {
    files: {
      ...Object.fromEntries(Object.entries(files).map(([name, text]) => [`app/${name}`, text.replaceAll("$ID", id)])),
      [`${bootstrapFolder}/application.yaml`]: printYaml(options.isGenerated ? generator : application),
    },
    namespace: id,
    checkArguments: ["-f", ".", "-R"],
    repository: { url: toRepositoryUrl(id) },
  };
  return { id, recipe: { seed: index, steps: [] }, before: commit, after: commit, disturbances: [], rewrites: [] };
}

/** One Application for each way to apply and to compare. */
function listOddScenarios(): readonly Scenario[] {
  const print = (objects: typeof oddObjects): Files =>
    Object.fromEntries(
      Object.entries(objects).map(([name, object]) => [
        `${name}.yaml`,
        printYaml({ ...object, metadata: { name, ...(object.metadata as Json) } }),
      ]),
    );
  const clientSideDiff = { annotations: { "argocd.argoproj.io/compare-options": "ServerSideDiff=false" } };
  return [
    createScenario(0, print({ ...oddObjects, ...changedByNextApply, ...clientSideOddObjects }), {}),
    createScenario(1, print({ ...oddObjects, ...changedByNextApply }), { isServerSide: true }, clientSideDiff),
    createScenario(2, print(oddObjects), { isServerSide: true }),
  ];
}

function listTrials(cluster: ClusterClient, firstIndex: number, isQuick: boolean): readonly Trial[] {
  return sampleInShortRun("cases of stays-out-of-sync", settlingCases, 7)
    .flatMap((settlingCase, caseIndex) => {
      const { fixes } = settlingCase;
      return fixes
        .filter((_, index) => !isQuick || index === caseIndex % fixes.length)
        .map((fixId) => ({ settlingCase, fixId }));
    })
    .map(({ settlingCase, fixId }, index) => {
      const scenario = createScenario(firstIndex + index, settlingCase.files, settlingCase);
      const args = settlingCase.rewrite?.replaceAll("$ID", scenario.id).split(" ");
      const rewrites = args === undefined ? [] : [async (): Promise<void> => void (await cluster.kubectl(args))];
      return { settlingCase, fixId, scenario: { ...scenario, rewrites } };
    });
}

async function readApplications(cluster: ClusterClient): Promise<ReadonlyMap<string, Manifest>> {
  const applications = await listObjects(
    cluster,
    `/apis/argoproj.io/v1alpha1/namespaces/${argoNamespace}/applications`,
  );
  return new Map(applications.map((application) => [application.metadata.name, application]));
}

function listOutOfSyncObjects(application: Manifest | undefined): readonly string[] {
  if (getAt(application, "status.operationState.phase") !== "Succeeded")
    return [`${application?.metadata.name} (its sync failed: ${getAt(application, "status.operationState.message")})`];
  return listAt(application, "status.resources").flatMap(({ name, status }) =>
    status === "Synced" ? [] : `${application?.metadata.name}/${name}`,
  );
}

function saysOutOfSync({ message }: { readonly message: string }): boolean {
  return message.includes("will stay OutOfSync");
}

async function listPredictedObjects(commit: Commit, context: PlanningContext): Promise<readonly string[]> {
  const { plans } = await predict(commit, context);
  return plans.flatMap(({ objects }) =>
    objects.flatMap(({ object, findings }) =>
      findings.some(saysOutOfSync) ? `${commit.namespace}/${object.name}` : [],
    ),
  );
}

function describeMismatches(time: string, predicted: readonly string[], actual: readonly string[]): readonly string[] {
  return [
    ...actual
      .filter((name) => !predicted.includes(name))
      .map((name) => `${name} stays OutOfSync, and we do not say so ${time}`),
    ...predicted.filter((name) => !actual.includes(name)).map((name) => `${name} is Synced, and we warn ${time}`),
  ];
}

async function tryFixes(
  cluster: ClusterClient,
  argo: RunningTool,
  context: PlanningContext,
  trials: readonly Trial[],
): Promise<readonly string[]> {
  const problems: string[] = [];
  const report = ({ settlingCase, fixId }: Trial, problem: string): number =>
    problems.push(`${settlingCase.name}, ${fixId}: ${problem}`);
  await argo.listUnsettled?.(trials.map(({ scenario }) => scenario));
  const applicationsBefore = await readApplications(cluster);
  const fixed = await listAll(trials, async (trial): Promise<readonly Trial[]> => {
    const { settlingCase, fixId, scenario } = trial;
    const application = applicationsBefore.get(scenario.id);
    if (application === undefined || !isOutOfSync(application)) report(trial, "it is not OutOfSync to begin with");
    const editedFilesById = await listFixes(scenario.before, settlingCase, context);
    const offeredIds = [...(editedFilesById?.keys() ?? [])];
    if (offeredIds.join() !== settlingCase.fixes.join()) report(trial, `the fixes are [${offeredIds}]`);
    const { files, repository } = scenario.before;
    const editedFiles = editedFilesById?.get(fixId);
    const after = {
      ...scenario.before,
      files: { ...files, ...editedFiles },
      ...(repository && { repository: { ...repository, parent: files } }),
    };
    return editedFiles === undefined ? [] : [{ ...trial, scenario: { ...scenario, after } }];
  });
  const scenarios = fixed.map(({ scenario }) => scenario);
  await argo.deploy(scenarios, "after");
  await argo.listUnsettled?.(scenarios);
  const applicationsAfter = await readApplications(cluster);
  for (const trial of fixed) {
    const { scenario } = trial;
    if (!isSynced(applicationsAfter.get(scenario.id))) report(trial, "it is not Synced after the fix");
    if ((await listPredictedObjects(scenario.after, context)).length > 0) report(trial, "we still warn after the fix");
  }
  return problems;
}

/**
 * Opens the case's file in a session. Returns the files that each fix of its finding edits; undefined if there is no
 * finding.
 */
function listFixes(
  commit: Commit,
  { opened = "object.yaml" }: SettlingCase,
  context: PlanningContext,
): Promise<ReadonlyMap<string, Files> | undefined> {
  return withCheckout(commit, context, console.error, async ({ cwd, cluster }) => {
    const session = openSession({
      settings: readSettings({ cluster: { connect: "auto", kubeconfig: context.kubeconfig } }),
      disk: { roots: [cwd], liveGlobs: [] },
      catalog: {
        env: {
          PATH: process.env.PATH,
          [toolPathEnvVariables.kubectl]: context.kubectl,
          [toolPathEnvVariables.helm]: context.helm,
        },
      },
      ...{ cluster: () => cluster(), trusted: true, now: Date.now, debounceMs: 0, diskTimeoutMs: 60_000 },
    });
    try {
      const file = join(cwd, "app", opened);
      session.open({ uri: file, path: file, text: readFileSync(file, "utf8"), version: 1 });
      session.setVisible([file]);
      await session.getDiagnostics(file);
      await session.waitForLiveReads(file);
      const finding = (await session.getDiagnostics(file)).find(saysOutOfSync);
      const toFiles = ({ files }: MenuEntry): Files =>
        Object.fromEntries(
          files.map((edited) => [
            relative(cwd, edited.path),
            applyEdits(readFileSync(edited.path, "utf8"), edited.edits),
          ]),
        );
      const fixes = finding && (await listMenu(session, file, finding.range));
      // Left out: fixes that say that they undo an edit, or that they do not last, as a copy of the autoscaler's value.
      const lasts = ({ files, discardsEdit, resolution }: MenuEntry): boolean =>
        files.length > 0 && !discardsEdit && resolution?.nextApply !== "contested";
      return fixes && new Map(fixes.filter(lasts).map((fix) => [fix.id, toFiles(fix)]));
    } finally {
      session.dispose();
    }
  });
}
