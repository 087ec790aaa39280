/**
 * A simulated user. Random actions, the same for the same seed: edits, saves, hovers, switches of context, and faults
 * of the clusters.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { CodeLensRequest } from "vscode-languageserver/node";
import {
  approvedClustersNotification,
  type DryRunPlanResponse,
  dryRunPlanRequest,
  dryRunRequest,
  refreshNotification,
  type TargetCluster,
  type TargetClusterResponse,
  targetClusterRequest,
  visibleDocumentsNotification,
} from "../../shared/messages.ts";
import type { Fault } from "../cluster/faultProxy.ts";
import type { TestServer } from "../cluster/server.ts";
import type { LspClient } from "../support/lspClient.ts";
import type { Clusters } from "./clusters.ts";
import { changeItem, files, items, type Namespace, namespaces } from "./objects.ts";

export interface SimulatedUser {
  /** Does random things for that long. */
  work(milliseconds: number): Promise<void>;
  /** Ends all faults, opens all files with their first text, and selects a context. */
  tidyUp(namespace: Namespace): Promise<void>;
  /** Counts by action. */
  readonly done: Readonly<Record<string, number>>;
}

export interface UserOptions {
  readonly editor: LspClient;
  readonly clusters: Clusters;
  readonly server: TestServer;
  readonly seed: number;
}

/** Always open: the server is asked for the context of this file. */
const anchor = "file:///soak/empty.yaml";
export const uriOf = (name: string): string => `file:///soak/${name}`;

const faults: readonly Fault[] = [
  { kind: "delay", ms: 700 },
  { kind: "delay", ms: 6_000 },
  { kind: "status", status: 500 },
  { kind: "status", status: 503, retryAfter: "2" },
  { kind: "status", status: 429, retryAfter: "1" },
  { kind: "status", status: 401 },
  { kind: "status", status: 403 },
  { kind: "status", status: 410 },
  { kind: "reset" },
  { kind: "silence" },
  { kind: "truncate" },
  { kind: "giant" },
  { kind: "certificate", which: "expired" },
  { kind: "certificate", which: "otherHost" },
  { kind: "certificate", which: "unknownAuthority" },
];
const faulty: readonly (RegExp | undefined)[] = [
  undefined,
  undefined,
  /watch=true/,
  /openapi/,
  /configmaps/,
  /deployments/,
];

const edits: readonly ((text: string, number: number) => string)[] = [
  (text, number) => text.replace(/replicas: \d+/, `replicas: ${number}`),
  (text, number) => text.replace(/of-the-file/, `edited-${number}`),
  (text) => text.replace("spec:", "spec: ["),
  (text, number) => `${text}# ${number}\n`,
  (text, number) => text.replace(/name: [a-z-]+/, `name: other-${number}`),
  (text) => text.slice(0, text.length / 2),
  (text) => text.replaceAll("\n", "\r\n"),
];

export function createUser({ editor, clusters, server, seed }: UserOptions): SimulatedUser {
  const random = createRandom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const oneOf = <T>(list: readonly T[]): T => list[below(list.length)] as T;
  const names = Object.keys(files);
  const open = new Set<string>();
  const identities = new Map<Namespace, string>();
  const done: Record<string, number> = {};
  let onSave = false;
  let faultEnds = 0;
  let current: Namespace = "east";

  async function select(namespace: Namespace): Promise<TargetCluster> {
    current = namespace;
    clusters.selecting(namespace);
    const cluster = { connect: "ask", kubeconfig: clusters.kubeconfig, context: namespace };
    await editor.configure({ cluster, apply: { manager: "team-cd", with: "server-side" }, verify: { onSave } });
    for (;;) {
      const answer = await editor.connection.sendRequest<TargetClusterResponse>(targetClusterRequest, { uri: anchor });
      if ("problem" in answer) throw new Error(answer.problem);
      if (answer.context === namespace) {
        clusters.selected(namespace);
        return answer;
      }
      await sleep(5);
    }
  }

  /** Agrees to connect to both contexts, as the user does in the editor's dialog. */
  async function connectToBoth(): Promise<void> {
    if (identities.size === 0) await editor.open(anchor, "");
    for (const namespace of namespaces)
      if (!identities.has(namespace)) identities.set(namespace, (await select(namespace)).identity);
    await editor.connection.sendNotification(approvedClustersNotification, { identities: [...identities.values()] });
  }

  function endFaults(): void {
    for (const namespace of namespaces) clusters.proxies[namespace].end();
    faultEnds = 0;
  }

  const at = (text: string): { line: number; character: number } => ({
    line: below(text.split("\n").length),
    character: 2 + below(6),
  });
  const anOpenFile = async (): Promise<string> => {
    if (open.size === 0) await actions.open?.();
    return oneOf([...open]);
  };

  const actions: Readonly<Record<string, () => Promise<unknown>>> = {
    async edit() {
      const name = await anOpenFile();
      await editor.change(uriOf(name), oneOf(edits)(files[name] ?? "", below(9)));
      await editor.diagnostics(uriOf(name));
    },
    async undo() {
      const name = await anOpenFile();
      await editor.change(uriOf(name), files[name] ?? "");
      await editor.diagnostics(uriOf(name));
    },
    save: async () => editor.save(uriOf(await anOpenFile())),
    async hover() {
      const name = await anOpenFile();
      await editor.hover(uriOf(name), at(files[name] ?? ""));
    },
    async fixes() {
      const uri = uriOf(await anOpenFile());
      const [first] = await editor.diagnostics(uri);
      if (first !== undefined) await editor.fixes(uri, first.range, [first]);
    },
    lenses: async () =>
      editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri: uriOf(await anOpenFile()) } }),
    async open() {
      const name = oneOf(names);
      if (open.has(name)) return;
      open.add(name);
      await editor.open(uriOf(name), files[name] ?? "");
    },
    async close() {
      const name = await anOpenFile();
      open.delete(name);
      await editor.close(uriOf(name));
    },
    async look() {
      const uris = [...open].filter(() => random() < 0.5).map(uriOf);
      await editor.connection.sendNotification(visibleDocumentsNotification, { uris });
    },
    async verify() {
      const name = await anOpenFile();
      const params = { uri: uriOf(name), position: at(files[name] ?? "") };
      const plan = await editor.connection.sendRequest<DryRunPlanResponse>(dryRunPlanRequest, params);
      if ("plan" in plan) await editor.connection.sendRequest(dryRunRequest, { ...params, agreed: plan.plan });
    },
    refresh: () => editor.connection.sendNotification(refreshNotification),
    async switchContext() {
      onSave = random() < 0.5;
      await select(current === "east" ? "west" : "east");
    },
    async reconnect() {
      await editor.connection.sendNotification(approvedClustersNotification, { identities: [] });
      await connectToBoth();
    },
    async liveChange() {
      await changeItem(server, oneOf(namespaces), below(items), random() < 0.3 ? "of-the-file" : `live-${below(1000)}`);
    },
    async fault() {
      endFaults();
      clusters.proxies[oneOf(namespaces)].begin(oneOf(faults), oneOf(faulty));
      faultEnds = performance.now() + 1_000 + below(7_000);
    },
  };
  const often: Readonly<Record<string, number>> = {
    edit: 30,
    undo: 20,
    save: 8,
    hover: 12,
    fixes: 6,
    open: 10,
    close: 5,
    liveChange: 6,
  };
  const choices = Object.keys(actions).flatMap((name) => new Array<string>(often[name] ?? 2).fill(name));

  return {
    done,
    async work(milliseconds) {
      await connectToBoth();
      await select(current);
      for (const end = performance.now() + milliseconds; performance.now() < end; await sleep(below(120))) {
        if (faultEnds !== 0 && performance.now() > faultEnds) endFaults();
        const name = oneOf(choices);
        await actions[name]?.();
        done[name] = (done[name] ?? 0) + 1;
      }
    },
    async tidyUp(namespace) {
      endFaults();
      onSave = false;
      await select(namespace);
      for (const name of names) {
        if (open.has(name)) await editor.change(uriOf(name), files[name] ?? "");
        else await editor.open(uriOf(name), files[name] ?? "");
        open.add(name);
      }
      await editor.connection.sendNotification(visibleDocumentsNotification, { uris: names.map(uriOf) });
    },
  };
}

/** A random number from 0 up to 1, the same for the same seed. */
function createRandom(seed: number): () => number {
  let state = Math.imul(seed + 1, 0x9e3779b1) | 1;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
}
