/**
 * The workspace of the `situations` suite. Its history is played on a real API server, and the live objects are then
 * saved, so that the editor runs without a cluster.
 */
import { readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { buildDeployers, type Programs, programsIn } from "../../cluster/repositories/programs.ts";
import { startServer } from "../../cluster/server.ts";
import { writeAll } from "../viewsWorkspace.ts";
import { chartFiles, printService } from "./manifests.ts";

const config = `paths:
- {path: "deploy/{orders,payments}.yaml", manager: team-cd}
- {path: deploy/catalog.yaml, applyWith: client-side}
- {path: deploy/search.yaml, manager: team-cd}
- {path: "charts/checkout/**", release: checkout, namespace: shop, values: charts/checkout/values.yaml}
`;

const hoursAgo = (hours: number): string => new Date(Date.now() - hours * 3_600_000).toISOString().replace(/\.\d+/, "");

/** Returns a folder with `helm`, for the editor's PATH. */
export async function prepareSituations(workspace: string, aside: string): Promise<string> {
  const deployers = buildDeployers();
  writeAll(workspace, {
    ...chartFiles,
    ...Object.fromEntries(["orders", "payments", "catalog"].map((name) => [`deploy/${name}.yaml`, printService(name)])),
    ".field-ownership.yaml": config,
    ".gitignore": "live/\n",
    ".vscode/settings.json": JSON.stringify({
      "fieldOwnership.live.files": ["live/*.json"],
      "editor.minimap.enabled": true,
    }),
  });
  writeAll(aside, { "search.yaml": printService("search") });
  const server = await startServer();
  try {
    const { must } = programsIn(workspace, server, deployers);
    const environment = { GIT_AUTHOR_DATE: hoursAgo(240), GIT_COMMITTER_DATE: hoursAgo(240) };
    for (const command of ["init --quiet --initial-branch=main", "add .", "commit --quiet --message=First"])
      await must("git", command.split(" "), { environment });
    await playHistory(must, workspace, aside);
  } finally {
    await server.stop();
  }
  const edit = (file: string, from: string, to: string): void =>
    writeAll(workspace, { [file]: readFileSync(path.join(workspace, file), "utf8").replace(from, to) });
  edit("deploy/orders.yaml", "sample=0.05", "sample=0.10");
  const added = ["spot", "arch"].map((key) => `        - key: ${key}\n          operator: Exists\n`).join("");
  edit("deploy/payments.yaml", "      containers:", `${added}      containers:`);
  symlinkSync(path.join(deployers, "helm4"), path.join(aside, "helm"));
  return aside;
}

async function playHistory(must: Programs["must"], workspace: string, aside: string): Promise<void> {
  const kubectl = (command: string, ...more: string[]): Promise<string> =>
    must("kubectl", ["-n", "shop", ...command.split(" "), ...more]);
  const add = (object: string, manager: string, pointer: string, value: unknown): Promise<string> =>
    kubectl(
      `patch ${object} --field-manager=${manager} --type=json -p`,
      JSON.stringify([{ op: "add", path: pointer, value }]),
    );
  const autoscale = (name: string, replicas: number): Promise<string> =>
    kubectl(
      `patch deployment/${name} --subresource=scale --type=merge --field-manager=kube-controller-manager -p`,
      JSON.stringify({ spec: { replicas } }),
    );
  await kubectl("create namespace shop");
  await kubectl("apply --server-side --field-manager=team-cd -f deploy/orders.yaml -f deploy/payments.yaml");
  await kubectl("apply -f deploy/catalog.yaml");
  await kubectl("create -f", path.join(aside, "search.yaml"));
  await must("helm4", ["install", "checkout", "charts/checkout", "-n", "shop"]);

  const properties = await kubectl("get configmap/orders-config -o", "jsonpath={.data.app\\.properties}");
  await add(
    "configmap/orders-config",
    "kubectl-edit",
    "/data/app.properties",
    properties.replace("size=10", "size=40"),
  );
  await autoscale("orders", 4);
  await kubectl("set resources deployment/orders --limits=memory=2Gi --requests=memory=1Gi");
  const backend = { service: { name: "hooks", port: { number: 8080 } } };
  const route = { path: "/webhooks", pathType: "Prefix", backend };
  await add("ingress/orders", "kubectl-patch", "/spec/rules/0/http/paths/-", route);
  const toleration = { key: "spot", operator: "Exists" };
  await add("deployment/payments", "node-pool-operator", "/spec/template/spec/tolerations/-", toleration);
  await kubectl("set image deployment/catalog api=registry.example.com/shop/catalog:2.14.1-hotfix");
  await kubectl("scale deployment/checkout --replicas=5");
  await kubectl("set image deployment/checkout web=registry.example.com/shop/checkout:3.2.1");
  const sidecar = { name: "mesh-proxy", image: "registry.example.com/mesh/proxy:1.22.3" };
  await add("deployment/search", "mesh-injector", "/spec/template/spec/containers/-", sidecar);
  await autoscale("search", 3);
  writeAll(workspace, { "deploy/search.yaml": await kubectl("get deployment/search -o yaml") });
  await autoscale("search", 6);

  const saved = await kubectl("get configmaps,deployments,services,ingresses -o json --show-managed-fields");
  writeAll(workspace, { "live/prod-eu.json": JSON.stringify(JSON.parse(saved, backdate), undefined, 2) });
}

/** The deployments happened nine days ago, and the other writes two hours ago. */
function backdate(key: string, value: unknown): unknown {
  if (key === "creationTimestamp" && value !== null) return hoursAgo(216);
  if (key !== "managedFields") return value;
  const deployers = ["team-cd", "helm", "kubectl-client-side-apply", "kubectl-create"];
  return (value as readonly { readonly manager: string }[]).map((entry) => ({
    ...entry,
    time: hoursAgo(deployers.includes(entry.manager) ? 216 : 2),
  }));
}
