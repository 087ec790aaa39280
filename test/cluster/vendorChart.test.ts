/** A packed chart that stays OutOfSync: the advice and `fix` turn to the Application. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, inject, test } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { applyAsArgo } from "./repositories/deployers.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const namespace = "vendor-chart";
const deployment = `apiVersion: apps/v1
kind: Deployment
metadata: {name: operator}
spec:
  selector:
    matchLabels: {app: operator}
  template:
    metadata:
      labels: {app: operator}
    spec:
      containers:
        - name: main
          image: example.test/operator:1
          env:
            - name: CPU_LIMIT
              valueFrom:
                resourceFieldRef: {resource: limits.cpu}
`;
const application = (annotations = ""): string => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: platform
  namespace: argocd
${annotations}spec:
  source: {repoURL: "https://example.test/shop", path: app}
  destination: {namespace: ${namespace}, server: "https://kubernetes.default.svc"}
  syncPolicy: {syncOptions: [ServerSideApply=true]}
`;

test("the annotation is advised in full, and fix writes it", async () => {
  const { root } = folderWith({
    "app.yaml": application(),
    "app/Chart.yaml":
      "apiVersion: v2\nname: platform\nversion: 1.0.0\ndependencies:\n  - {name: operator, version: 1.0.0}\n",
    "operator/Chart.yaml": "apiVersion: v2\nname: operator\nversion: 1.0.0\n",
    "operator/templates/operator.yaml": deployment,
  });
  const programs = programsIn(root, cluster, inject("deployers"));
  await programs.must("helm4", ["package", "operator", "-d", "app/charts"]);
  await cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  await applyAsArgo(programs, deployment, { name: "platform", namespace, serverSide: true });
  const variables = createSourceEnvironment(path.join(inject("deployers"), "helm4"));
  const run = (command: string) =>
    cli(`${command} -f app.yaml --kubeconfig ${cluster.kubeconfig}`, { cwd: root, client: createCluster(), variables });

  const annotation = "argocd.argoproj.io/compare-options: ServerSideDiff=true";
  expect((await run("check --verbose")).stdout).toContain(`Annotate the Application with "${annotation}"`);
  expect((await run("fix --write")).stderr).toContain("Changed 1 file");
  expect(readFileSync(path.join(root, "app.yaml"), "utf8")).toBe(application(`  annotations:\n    ${annotation}\n`));
  expect((await run("check")).stdout).not.toContain("stays-out-of-sync");
});
