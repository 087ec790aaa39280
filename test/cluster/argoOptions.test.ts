/** Our prediction for an Application's options, and what Argo CD's sync engine then does. The tests copy ignored values, as its controller would. */

import { expect, inject, test } from "vitest";
import { parse } from "yaml";
import { resolvePrunedObjects } from "../../server/deployers/policy.ts";
import { configOf, objectOf } from "../support/snapshots.ts";
import { findingsFor } from "./ask.ts";
import type { ClusterObject } from "./connect.ts";
import { playWrite, readLive } from "./play.ts";
import { printApplication } from "./repositories/deployers.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const programs = programsIn(cluster.folder, cluster, inject("deployers"));

const deployment = (name: string, replicas: string, image = "app:1"): string => `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}, namespace: default}
spec:
  ${replicas}
  selector: {matchLabels: {app: a}}
  template: {metadata: {labels: {app: a}}, spec: {containers: [{name: app, image: "${image}"}]}}
`;

/** Our findings, with an Application that has these sync options and ignores the replicas. */
async function findings(text: string, options: readonly string[]): Promise<readonly string[]> {
  const spec = {
    source: { path: ".", repoURL: "https://example.test/shop" },
    syncPolicy: { syncOptions: options },
    ignoreDifferences: [{ group: "apps", kind: "Deployment", jsonPointers: ["/spec/replicas"] }],
  };
  const object = { apiVersion: "argoproj.io/v1alpha1", kind: "Application", metadata: { name: "shop", namespace: "argocd" }, spec };
  const found = await findingsFor(cluster.kubeconfig, text, { force: "on" }, { "argocd/shop.yaml": JSON.stringify(object) });
  return found.map(({ severity, code, message }) => `${severity} ${code}: ${message}`);
}

const sync = (input: string, option: string): Promise<string> => programs.must("argo", [printApplication([option])], { input });

async function live(text: string): Promise<ClusterObject> {
  return JSON.parse((await readLive(cluster, text)) ?? "{}") as ClusterObject;
}

test.each([
  ["server-side", "ServerSideApply=true"],
  ["client-side", "ServerSideApply=false"],
] as const)("ignoreDifferences affects a sync only with RespectIgnoreDifferences: %s", async (way, option) => {
  const name = `argo-${way}`;
  const manifest = deployment(name, "replicas: 3");
  await sync(manifest, option);
  await playWrite(cluster, { by: "kube-controller-manager", subresource: "scale", merge: "spec: {replicas: 5}" }, parse(manifest));

  const now = deployment(name, "replicas: 3", "app:2");
  expect(await findings(now, [option, "RespectIgnoreDifferences=true"])).toEqual([]);
  // Then it sends the live value.
  await sync(deployment(name, "replicas: 5", "app:2"), option);
  expect(await live(now)).toMatchObject({ spec: { replicas: 5 } });

  expect(await findings(now, [option])).toEqual([expect.stringMatching(/takes-over: Each apply will cut replicas from 5 to 3/)]);
  await sync(now, option);
  expect(await live(now)).toMatchObject({ spec: { replicas: 3 } });
});

test.each(["kubectl-client-side-apply", "argocd-controller"])("Argo CD takes over fields that %s applied client-side", async (manager) => {
  const text = (data: string): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: after-${manager}, namespace: default}\ndata: ${data}\n`;
  await programs.must("kubectl", ["apply", `--field-manager=${manager}`, "-f", "-"], { input: text("{a: x, b: x, c: x, gone: x}") });
  const now = text("{a: x, b: x, c: x}");
  expect(await findings(`# field-manager: argocd-controller\n${now}`, ["ServerSideApply=true"])).toEqual([
    expect.stringMatching(/Apply will delete data.gone .*Argo CD takes over/),
  ]);
  await sync(now, "ServerSideApply=true");
  expect(((await live(now)) as { readonly data?: object }).data).toEqual({ a: "x", b: "x", c: "x" });
});

test("Argo CD prunes objects removed from the files, unless they have Prune=false", async () => {
  const text = (name: string, option = "Prune=true"): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: argo-${name}, namespace: default, annotations: {argocd.argoproj.io/sync-options: ${option}}}\n`;
  const removed = [text("pruned"), text("kept", "Prune=false")];
  const resources = JSON.parse(await sync([text("stays"), ...removed].join("---\n"), "Validate=true"));
  const spec = { syncPolicy: { automated: { prune: true } } };
  const application = JSON.stringify({
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Application",
    metadata: { name: "shop" },
    spec,
    status: { resources },
  });
  const readAll = () => Promise.all(removed.map((one) => readLive(cluster, one)));
  const predicted = resolvePrunedObjects(
    configOf(application),
    (await readAll()).map((one) => objectOf(one ?? "")),
  );
  expect(predicted.map(({ notPrunedReason }) => notPrunedReason === undefined)).toEqual([true, false]);
  await programs.must("argo", [application], { input: text("stays") });
  // The engine deletes in the foreground, which only a garbage collector would finish.
  expect((await readAll()).map((one) => one === undefined || one.includes("deletionTimestamp"))).toEqual([true, false]);
});
