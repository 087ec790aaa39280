/**
 * The former values and dates of `blame`, beside what the real controllers rolled out in generated histories.
 *
 * @module-tag nightly
 */
import { isDeepStrictEqual } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { groupBy } from "../../shared/util/collections.ts";
import { type Controller, findKubernetes } from "../controllers/processes.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { runInProcess } from "./commandsInProcess.ts";
import { drawHistories, type Edit, type History } from "./rollouts/histories.ts";
import {
  type ControllerWatch,
  getWorkloadPath,
  listRevisions,
  type PlayedHistory,
  playHistory,
  type Revision,
  type Workload,
  watchControllers,
} from "./rollouts/play.ts";
import type { ProgramResult } from "./runProgram.ts";
import { startServer, type TestServer } from "./server.ts";
import { startWorkloadControllers } from "./workloadControllers.ts";

let cluster: TestServer;
let controllers: Controller;
let watch: ControllerWatch;
const connection = createCluster();

beforeAll(async () => {
  cluster = await startServer(findKubernetes());
  controllers = startWorkloadControllers(cluster, "deployment,replicaset,statefulset,daemonset", [
    "--kube-api-qps=1000",
    "--kube-api-burst=1000",
  ]);
  watch = watchControllers(cluster);
});

afterAll(async () => {
  connection.dispose();
  watch.stop();
  await controllers.stop();
  await cluster.stop();
});

interface JsonLastChange {
  readonly before?: unknown;
  readonly time?: string;
  readonly isRollback: boolean;
}

function blame({ kind, name, namespace }: Workload, ...flags: readonly string[]): Promise<ProgramResult> {
  const target = ["--kubeconfig", cluster.kubeconfig, "-n", namespace];
  return runInProcess(connection, ["blame", `${kind}/${name}`, ...target, ...flags], "");
}

async function readLastChanges(workload: Workload): Promise<ReadonlyMap<string, JsonLastChange>> {
  const { stdout, stderr } = await blame(workload, "--context", "reader", "-o", "json");
  expect(stderr).toBe("");
  const fields: readonly { path: string; lastChange?: JsonLastChange }[] = JSON.parse(stdout).objects[0].fields;
  return new Map(fields.flatMap(({ path, lastChange }) => (lastChange === undefined ? [] : [[path, lastChange]])));
}

const createNamespace = (name: string): Promise<void> =>
  cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name } });

interface TrueChange {
  readonly before: unknown;
  readonly fromMs: number;
  readonly untilMs: number;
  /** Whether the whole template had been rolled out before. */
  readonly isReturn: boolean;
  /** Whether a revision still has the template before the change, and each one since. */
  readonly isHeld: boolean;
}

function listTrueChanges(
  { rollouts, liveFields }: PlayedHistory,
  revisions: readonly Revision[],
): ReadonlyMap<string, TrueChange> {
  const entries = Object.entries(liveFields).flatMap(([path, value]): [string, TrueChange][] => {
    const index = rollouts.findLastIndex(({ fields }) => !isDeepStrictEqual(fields[path], value));
    const [former, rollout] = [rollouts[index], rollouts[index + 1]];
    if (value === undefined || former === undefined || rollout === undefined) return [];
    const isReturn = rollouts.slice(0, index).some(({ fields }) => isDeepStrictEqual(fields, rollout.fields));
    const isHeld = rollouts
      .slice(index)
      .every(({ fields }) => revisions.some((revision) => isDeepStrictEqual(revision.fields, fields)));
    return [
      [path, { before: former.fields[path], fromMs: rollout.fromMs, untilMs: rollout.untilMs, isReturn, isHeld }],
    ];
  });
  return new Map(entries);
}

function isTrue({ before, time, isRollback }: JsonLastChange, truth: TrueChange | undefined): boolean {
  if (truth === undefined || !isDeepStrictEqual(before, truth.before) || (isRollback && !truth.isReturn)) return false;
  return time === undefined || (Date.parse(time) > truth.fromMs - 1_000 && Date.parse(time) <= truth.untilMs);
}

test("no former value or date is false, and nine of ten changes that the revisions hold are shown", async () => {
  const seed = Number(process.env.PROPERTY_SEED ?? 1);
  const histories = sampleInShortRun("histories", await drawHistories(100, seed), 5);
  const cases = histories.map((history, index) => ({
    history,
    workload: { kind: history.kind, name: `app-${index}`, namespace: `team-${Math.floor(index / 4)}` },
  }));
  await Promise.all([...groupBy(cases, ({ workload }) => workload.namespace).keys()].map(createNamespace));
  const played = await Promise.all(
    cases.map(async (one) => ({ ...one, truth: await playHistory(cluster, watch, one.workload, one.history) })),
  );
  const claims: { history: History; path: string; shown: JsonLastChange | undefined; truth: TrueChange | undefined }[] =
    [];
  for (const { history, workload, truth } of played) {
    const shown = await readLastChanges(workload);
    const changes = listTrueChanges(truth, await listRevisions(cluster, workload));
    for (const path of new Set([...shown.keys(), ...changes.keys()]))
      claims.push({ history, path, shown: shown.get(path), truth: changes.get(path) });
  }
  const held = claims.filter(({ truth }) => truth?.isHeld);
  const datable = held.filter(({ truth }) => !truth?.isReturn);
  const counts = {
    changes: claims.length,
    shown: claims.filter(({ shown }) => shown !== undefined).length,
    rollbacks: claims.filter(({ shown }) => shown?.isRollback).length,
    held: held.length,
    heldAndShown: held.filter(({ shown }) => shown !== undefined).length,
    datable: datable.length,
    dated: datable.filter(({ shown }) => shown?.time !== undefined).length,
  };
  console.log(`Seed ${seed}: ${JSON.stringify(counts)}`);
  expect(claims.filter(({ shown, truth }) => shown !== undefined && !isTrue(shown, truth))).toEqual([]);
  expect(counts.held).toBeGreaterThan(histories.length);
  expect(counts.heldAndShown / counts.held).toBeGreaterThanOrEqual(0.9);
  expect(counts.dated / counts.datable).toBeGreaterThanOrEqual(0.9);
});

async function play(kind: Workload["kind"], namespace: string, steps: History["steps"]): Promise<Workload> {
  const workload = { kind, name: "web", namespace };
  await createNamespace(namespace);
  await playHistory(cluster, watch, workload, {
    kind,
    steps,
    revisionHistoryLimit: 10,
    isHasty: false,
    staysPaused: false,
  });
  return workload;
}

const newImage: Edit = { field: "image", value: 1 };

test.concurrent.for(["Deployment", "StatefulSet", "DaemonSet"] as const)(
  "the text of a %s dates an edit, and not a rollback",
  async (kind) => {
    const workload = await play(kind, `text-${kind.toLowerCase()}`, [
      { act: "edit", edits: [{ field: "memory", value: 1 }] },
      { act: "edit", edits: [newImage, { field: "memory", value: 2 }] },
      { act: "edit", edits: [{ field: "image", value: 2 }] },
      { act: "undo" },
      { act: "edit", edits: [{ field: "env", value: 1 }] },
    ]);
    const { stdout } = await blame(workload);
    expect(stdout).toMatch(/image: .*app:1.* # .* · was 2 before a rollback\n/);
    expect(stdout).toMatch(/value: level1 .* · added \d{4}-\d\d-\d\d \d\d:\d\d UTC\n/);
    expect(stdout).toMatch(/memory: 2Gi .* · was 1Gi until \d{4}-/);
  },
);

test.concurrent("the end of a long pause does not date an edit that was made during it", async () => {
  const workload = await play("Deployment", "long-pause", [{ act: "pause", edits: [newImage] }]);
  const objectPath = getWorkloadPath(workload);
  const { metadata } = (await cluster.must({ path: objectPath })) as {
    metadata: { managedFields: readonly { manager: string }[] };
  };
  const index = metadata.managedFields.findIndex(({ manager }) => manager === "kubectl-set");
  await cluster.must({
    method: "PATCH",
    path: objectPath,
    contentType: "application/json-patch+json",
    body: [{ op: "replace", path: `/metadata/managedFields/${index}/time`, value: "2020-01-01T00:00:00Z" }],
  });
  expect([...(await readLastChanges(workload)).values()]).toEqual([
    { before: "app:0", revision: 2, isRollback: false },
  ]);
});

test.concurrent("a user who may not list revisions gets the owners, and no complaint", async () => {
  const workload = await play("Deployment", "no-list", [{ act: "edit", edits: [newImage] }]);
  expect((await blame(workload, "--context", "reader")).stdout).toContain("was 0 until");
  const { code, stdout, stderr } = await blame(workload, "--context", "getter");
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  expect(stdout).toMatch(/image: .*# kubectl-set \(Update\)\n/);
});
