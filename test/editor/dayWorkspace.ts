/**
 * The workspace of the `day` suite: a Git repository with Flux and Argo CD folders, plain files, overlays and charts.
 * The last three are deployed with the real tools, and other managers have changed them since.
 */
import { cpSync, readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { buildDeployers, programsIn } from "../cluster/repositories/programs.ts";
import type { TestServer } from "../cluster/server.ts";
import { otherManagersPatches } from "../support/sharedFields.ts";
import { commitAll, pretendPushed } from "./git.ts";
import { writeAll } from "./viewsWorkspace.ts";

const data = path.resolve(import.meta.dirname, "../data");
const ledgerOverlay = "flux/apps/ledger/prod/kustomization.yaml";
const addScraper = {
  op: "add",
  path: "/spec/ingress/-",
  value: { from: [{ podSelector: { matchLabels: { app: "scraper" } } }] },
};

const chartWithClaim = {
  "app/Chart.yaml": "apiVersion: v2\nname: app\nversion: 1.0.0\n",
  "app/values.yaml": "level: info\nclaim: data\n",
  "app/templates/settings.yaml":
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\ndata:\n  level: {{ .Values.level }}\n",
  "app/templates/claim.yaml": `apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: app-{{ .Values.claim }}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 1Gi
`,
};

/** Returns a folder with `helm`, for the editor's PATH. */
export async function prepareDay(workspace: string, aside: string, server: TestServer): Promise<string> {
  const deployers = buildDeployers();
  const { must } = programsIn(workspace, server, deployers);
  const kubectl = (command: string, ...more: readonly string[]): Promise<unknown> =>
    must("kubectl", [...command.split(" "), ...more]);
  for (const folder of ["fixes/sharedFields", "losses/flux", "losses/argo"])
    cpSync(path.join(data, folder), workspace, { recursive: true });
  writeAll(workspace, {
    ".field-ownership.yaml":
      "paths:\n- {path: web/**, release: web, namespace: shop, values: web/values-prod.yaml}\n- {path: app/**, release: app, namespace: default}\n",
    ...chartWithClaim,
    "web/values-prod.yaml": "image: registry.example.com/web:1.1.0\nreplicaCount: 3\n",
  });
  commitAll(workspace);
  pretendPushed(workspace, "https://git.example.com/acme/platform.git");

  for (const name of ["shop", "stage"]) await kubectl("create namespace", name);
  for (const input of ["-f plain", "-k pay/prod", "-k pay/stage"]) await kubectl(`apply --server-side ${input}`);
  await must("helm4", ["install", "web", "web", "-n", "shop", "-f", "web/values-prod.yaml"]);
  await must("helm4", ["install", "app", "app"]);
  for (const name of ["cart", "pay", "web"])
    for (const patch of otherManagersPatches) await kubectl(`patch deployment ${name} -n shop`, ...patch);
  await kubectl(
    "patch networkpolicy cart -n shop --field-manager=monitoring --type=json -p",
    JSON.stringify([addScraper]),
  );

  writeAll(workspace, {
    [ledgerOverlay]: readFileSync(path.join(workspace, ledgerOverlay), "utf8").replace("  - backups.yaml\n", ""),
  });
  symlinkSync(path.join(deployers, "helm4"), path.join(aside, "helm"));
  return aside;
}
