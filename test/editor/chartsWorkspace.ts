/**
 * The workspace of the `charts` suite: charts with one and two releases, installed with the real Helm and not yet
 * configured, and one with none.
 */
import { symlinkSync } from "node:fs";
import path from "node:path";
import { buildDeployers, programsIn } from "../cluster/repositories/programs.ts";
import type { TestServer } from "../cluster/server.ts";
import { writeAll } from "./viewsWorkspace.ts";

const template = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
  labels:
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: example.org/web:{{ .Capabilities.KubeVersion.Version | replace "+" "-" }}
`;

const uninstalledChart = {
  ".field-ownership.yaml": "paths:\n- {path: '**', release: lights, namespace: default}\n",
  "Chart.yaml": "apiVersion: v2\nname: lights\nversion: 1.0.0\n",
  "templates/lamp.yaml": "apiVersion: example.org/v1\nkind: Lamp\nmetadata:\n  name: desk\ncolor: red\n",
  "crds/lamps.yaml": `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: lamps.example.org}
spec:
  group: example.org
  scope: Namespaced
  names: {kind: Lamp, plural: lamps}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {color: {type: string}}}}}
`,
};

/** Returns a folder with `helm` and `helm3`, for the editor's PATH. */
export async function prepareCharts(workspace: string, aside: string, server: TestServer): Promise<string> {
  const deployers = buildDeployers();
  const { must } = programsIn(workspace, server, deployers);
  for (const name of ["blog", "shop"])
    writeAll(path.join(workspace, name), {
      "Chart.yaml": `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`,
      "values.yaml": "replicas: 1\n",
      "templates/web.yaml": template,
    });
  writeAll(workspace, {
    "shop/values-prod.yaml": "replicas: 3\n",
    "shop/values-dev.yaml": "replicas: 2\n",
    "news-values.yaml": "replicas: 4\n",
  });
  writeAll(path.join(workspace, "lights"), uninstalledChart);
  await must("helm4", ["install", "news", "blog"]);
  for (const stage of ["prod", "dev"])
    await must("helm4", [
      "install",
      "shop",
      "shop",
      "-n",
      stage,
      "--create-namespace",
      "-f",
      `shop/values-${stage}.yaml`,
    ]);
  await must("kubectl", ["scale", "deployment/shop", "-n", "prod", "--replicas=5"]);
  symlinkSync(path.join(deployers, "helm4"), path.join(aside, "helm"));
  symlinkSync(path.join(deployers, "helm3"), path.join(aside, "helm3"));
  return aside;
}
