/** A language server in this process, and an editor that reaches the test server through a proxy that can fail. */
import { defaultLimits, type RequestLimits } from "../../server/io/cluster/model.ts";
import type { StatusBarState } from "../../shared/messages.ts";
import { folderWith } from "../support/folder.ts";
import type { LspClient } from "../support/lspClient.ts";
import { startWire } from "../support/wire.ts";
import type { ClusterClient } from "./connect.ts";
import { type FaultProxy, startFaultProxy } from "./faultProxy.ts";
import { playHistory } from "./play.ts";
import { deployment } from "./scenarios/deployments.ts";
import { contexts, tokenOf } from "./users.ts";

/** What the editor shows for a file. */
export interface Seen {
  readonly status: StatusBarState;
  /** The tooltip as plain text. */
  readonly words: string;
  /** The codes of its diagnostics. */
  readonly findings: readonly unknown[];
}

export interface TroubledEditor {
  readonly proxy: FaultProxy;
  readonly editor: LspClient;
  /** Opens the manifest, or another text, and waits until its live objects were read or could not be. */
  open(uri?: string, text?: string): Promise<Seen>;
  save(uri?: string): Promise<void>;
  /** Waits until the editor shows this. */
  until(wanted: (seen: Seen) => boolean, uri?: string): Promise<Seen>;
  /** The hover on the manifest's `replicas`. */
  hover(): Promise<string>;
  close(): Promise<void>;
}

const file = "file:///faults/deployment.yaml";
/** A manifest whose apply conflicts with the autoscaler. */
export const manifest: string = deployment("troubled", { spec: "replicas: 3" });
/** An object that can't be watched is read again only every 30 s. */
const patienceMs = 75_000;

/** The live object of the manifest, in a namespace of its own. */
export async function prepare(cluster: ClusterClient): Promise<void> {
  await cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "faults" } });
  const inNamespace = (spec: string): string => deployment("troubled", { metadata: "namespace: faults", spec });
  await playHistory(cluster, {
    history: [
      { by: "team-cd", apply: inNamespace("replicas: 2") },
      { by: "kube-controller-manager", subresource: "scale", merge: "spec: {replicas: 5}" },
    ],
    manifest: inNamespace("replicas: 3"),
  });
}

export async function createTroubledEditor(
  cluster: ClusterClient,
  limits: Partial<RequestLimits> = {},
): Promise<TroubledEditor> {
  const proxy = await startFaultProxy(cluster);
  const text = JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    "current-context": "proxied",
    clusters: [{ name: "proxied", cluster: proxy.cluster }],
    users: [{ name: "admin", user: { token: tokenOf(contexts.admin.user) } }],
    contexts: [{ name: "proxied", context: { cluster: "proxied", user: "admin", namespace: "faults" } }],
  });
  const kubeconfig = folderWith().write("config", text);
  const editor = await startWire({
    limits: { ...defaultLimits, ...limits },
    settings: { cluster: { connect: "auto", kubeconfig }, apply: { manager: "team-cd", with: "server-side" } },
  });

  async function look(uri: string): Promise<Seen> {
    const findings = (await editor.diagnostics(uri)).map(({ code }) => code);
    const status = editor.statuses.get(uri) ?? { icon: "information", text: "", tooltip: "" };
    return { status, words: status.tooltip, findings };
  }
  const until: TroubledEditor["until"] = (wanted, uri = file) => editor.until(() => look(uri), wanted, patienceMs);

  return {
    proxy,
    editor,
    until,
    async open(uri = file, opened = manifest) {
      await editor.open(uri, opened);
      return until(({ status }) => status.text !== "" && !status.text.startsWith("reading"), uri);
    },
    save: (uri = file) => editor.save(uri),
    async hover() {
      const line = manifest.split("\n").findIndex((one) => one.includes("replicas:"));
      const hover = await editor.hover(file, { line, character: 4 });
      return JSON.stringify(hover?.contents).replaceAll("\\", "");
    },
    async close() {
      await editor.stop();
      await proxy.close();
    },
  };
}
