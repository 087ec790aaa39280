/**
 * The workspace of the `views` suite: the sample, two overlays, a Flux folder and a chart, all applied with the real
 * tools.
 */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { buildDeployers, programsIn } from "../cluster/repositories/programs.ts";
import { deployment } from "../cluster/scenarios/deployments.ts";
import type { TestServer } from "../cluster/server.ts";

const repository = path.resolve(import.meta.dirname, "../..");
const configMap = (name: string, level: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  level: ${level}\n`;

const applied = {
  "base/kustomization.yaml": "resources:\n- api.yaml\n",
  "base/api.yaml": deployment("api", { spec: "replicas: 3" }),
  "prod/kustomization.yaml": "namespace: prod\nresources:\n- ../base\n",
  "dev/kustomization.yaml": "namespace: dev\nresources:\n- ../base\n",
  "chart/Chart.yaml": "apiVersion: v2\nname: chart\nversion: 1.0.0\n",
  "chart/values.yaml": "level: info\n",
  "chart/templates/config.yaml": configMap("blog", "{{ .Values.level }}"),
  ".field-ownership.yaml": "paths:\n- {path: chart/**, release: blog, namespace: default}\n",
};

const editedSince = {
  "orders/kustomization.yaml": "namespace: shop\nresources:\n- settings.yaml\n- new.yaml\n",
  "orders/new.yaml": configMap("new", "info"),
};

/** Returns a folder with `helm`, for the editor's PATH. */
export async function prepareViews(workspace: string, aside: string, server: TestServer): Promise<string> {
  const deployers = buildDeployers();
  const { must } = programsIn(workspace, server, deployers);
  const kubectl = (command: string, ...more: string[]): Promise<unknown> =>
    must("kubectl", [...command.split(" "), ...more]);
  cpSync(path.join(repository, "examples"), workspace, { recursive: true });
  cpSync(path.join(import.meta.dirname, "workspaces/flux"), workspace, { recursive: true });
  writeAll(workspace, applied);
  await kubectl("apply -f", path.join(repository, "test/cluster/data/fluxKustomization.yaml"));
  for (const name of ["prod", "dev", "shop"]) await kubectl("create namespace", name);
  for (const name of ["prod", "dev"]) await kubectl("apply --server-side --field-manager=ci -k", name);
  await kubectl("scale deployment/api -n prod --replicas=5");
  await must("helm4", ["install", "blog", "chart"]);
  await kubectl('patch configmap/blog -p {"data":{"level":"debug"}}', "--field-manager=$(zap)[x](command:a)");
  await kubectl("wait --for=condition=Established crd --all");
  await kubectl("apply -f clusters");
  await kubectl("apply --server-side --field-manager=kustomize-controller -k orders");
  await kubectl(
    "label pvc/orders -n shop kustomize.toolkit.fluxcd.io/name=orders kustomize.toolkit.fluxcd.io/namespace=shop --field-manager=flux",
  );
  writeAll(workspace, editedSince);
  symlinkSync(path.join(deployers, "helm4"), path.join(aside, "helm"));
  return aside;
}

export function writeAll(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
}
