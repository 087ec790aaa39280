/** Plays a history against real controllers, and notes what was rolled out, and when. */
import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { ClusterClient } from "../connect.ts";
import {
  createWorkload,
  type Edit,
  type History,
  readFields,
  restartAnnotation,
  type Template,
  toPatch,
  type WorkloadKind,
} from "./histories.ts";

export interface TrueRollout {
  readonly fields: ReturnType<typeof readFields>;
  /** The rollout started between these times. */
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface PlayedHistory {
  /** Oldest first. */
  readonly rollouts: readonly TrueRollout[];
  /** They differ from those of the last rollout if the Deployment is still paused. */
  readonly liveFields: TrueRollout["fields"];
}

export interface Workload {
  readonly kind: WorkloadKind;
  readonly name: string;
  readonly namespace: string;
}

interface WorkloadObject {
  readonly metadata: { readonly uid: string; readonly generation: number };
  readonly spec: { readonly template: Template };
  readonly status: { readonly observedGeneration?: number };
}

export interface ControllerWatch {
  /** Resolves once the controller has acted on this version of the workload. */
  waitUntilObserved(workload: WorkloadObject): Promise<void>;
  stop(): void;
}

export function watchControllers({ kubectlPath, kubeconfig }: ClusterClient): ControllerWatch {
  const observedGenerations = new Map<string, number>();
  const events = new EventEmitter().setMaxListeners(0);
  const watches = ["deployments", "statefulsets", "daemonsets"].map((plural) => {
    const args = ["--kubeconfig", kubeconfig, "get", "--raw", `/apis/apps/v1/${plural}?watch=true`];
    const watch = spawn(kubectlPath, args, { stdio: ["ignore", "pipe", "inherit"] });
    createInterface(watch.stdout).on("line", (line) => {
      const { metadata, status }: WorkloadObject = JSON.parse(line).object;
      observedGenerations.set(metadata.uid, status.observedGeneration ?? 0);
      events.emit(metadata.uid);
    });
    return watch;
  });
  return {
    async waitUntilObserved({ metadata: { uid, generation } }) {
      while ((observedGenerations.get(uid) ?? 0) < generation) await once(events, uid);
    },
    stop() {
      for (const watch of watches) watch.kill();
    },
  };
}

export function getWorkloadPath({ kind, name, namespace }: Workload): string {
  return `/apis/apps/v1/namespaces/${namespace}/${kind.toLowerCase()}s/${name}`;
}

export interface Revision {
  readonly path: string;
  readonly fields: TrueRollout["fields"];
}

interface RevisionObject {
  readonly metadata: { readonly name: string; readonly ownerReferences: readonly { readonly name: string }[] };
  readonly spec: WorkloadObject["spec"];
  readonly data?: Pick<WorkloadObject, "spec">;
}

export async function listRevisions(cluster: ClusterClient, workload: Workload): Promise<readonly Revision[]> {
  const plural = workload.kind === "Deployment" ? "replicasets" : "controllerrevisions";
  const path = `/apis/apps/v1/namespaces/${workload.namespace}/${plural}`;
  const { items } = (await cluster.must({ path })) as { items: readonly RevisionObject[] };
  return items
    .filter(({ metadata }) => metadata.ownerReferences[0]?.name === workload.name)
    .map((item) => ({ path: `${path}/${item.metadata.name}`, fields: readFields((item.data ?? item).spec.template) }));
}

export async function playHistory(
  cluster: ClusterClient,
  watch: ControllerWatch,
  workload: Workload,
  history: History,
): Promise<PlayedHistory> {
  const { kind, name, namespace } = workload;
  const path = getWorkloadPath(workload);
  const rollouts: TrueRollout[] = [];
  let liveFields: TrueRollout["fields"] = {};

  async function write(send: () => Promise<unknown>, { isPaused = false } = {}): Promise<void> {
    // A date can only be told from that of the step before if it is in another second.
    if (!history.isHasty) await sleep(1_000 - (Date.now() % 1_000));
    const fromMs = Date.now();
    await send();
    const object = (await cluster.must({ path })) as WorkloadObject;
    await watch.waitUntilObserved(object);
    liveFields = readFields(object.spec.template);
    if (!isPaused && !isDeepStrictEqual(liveFields, rollouts.at(-1)?.fields))
      rollouts.push({ fields: liveFields, fromMs, untilMs: Date.now() });
  }

  const patch = (body: object, manager: string) => (): Promise<unknown> =>
    cluster.must({ method: "PATCH", path, body, manager, contentType: "application/strategic-merge-patch+json" });

  async function editWhilePaused(edits: readonly Edit[], stepIndex: number): Promise<void> {
    await write(patch({ spec: { paused: true } }, "kubectl-rollout"));
    // The values are new, since the controller renumbers a template that it knows even during a pause.
    for (const [index, { field }] of edits.entries())
      await write(patch(toPatch([{ field, value: 10 * (stepIndex + 1) + index }]), "kubectl-set"), { isPaused: true });
    if (history.staysPaused && stepIndex === history.steps.length - 1) return;
    await write(patch({ spec: { paused: false } }, "kubectl-rollout"));
  }

  async function undo(): Promise<void> {
    const { code, stderr } = await cluster.kubectl(["rollout", "undo", `${kind}/${name}`, "-n", namespace]);
    if (code !== 0 && !/no rollout history|no last revision|unable to find specified revision/.test(stderr))
      throw new Error(stderr);
  }

  async function deleteFormerRevision(position: number): Promise<void> {
    const revisions = await listRevisions(cluster, workload);
    const formerRevisions = revisions.filter(({ fields }) => !isDeepStrictEqual(fields, liveFields));
    const revision = formerRevisions[position % formerRevisions.length];
    // The controller may prune it first.
    if (revision !== undefined) await cluster.request({ method: "DELETE", path: revision.path });
  }

  await write(() => cluster.create(createWorkload(history, name, namespace), "ci"));
  for (const [index, step] of history.steps.entries()) {
    if (step.act === "pause" && kind === "Deployment") await editWhilePaused(step.edits, index);
    else if ("edits" in step) await write(patch(toPatch(step.edits), index % 2 === 0 ? "kubectl-set" : "ci"));
    else if (step.act === "delete") await deleteFormerRevision(step.position);
    else if (step.act === "undo") await write(undo);
    else {
      const metadata = { annotations: { [restartAnnotation]: `step ${index}` } };
      await write(patch({ spec: { template: { metadata } } }, "kubectl-rollout"));
    }
  }
  return { rollouts, liveFields };
}
