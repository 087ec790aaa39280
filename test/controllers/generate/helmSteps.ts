/** The steps for a release that the Helm command upgrades: its flags, and the state of its last revision. */
import { gunzipSync, gzipSync } from "node:zlib";
import type { ClusterClient } from "../../cluster/connect.ts";
import { getAt, type Json, type Manifest, merge } from "../manifest.ts";
import { patchAs } from "./applicationSteps.ts";
import { defineChange, defineDisturbance, defineSetup, type Step } from "./draft.ts";

/** Reads the first revision of the release. Helm encodes it in base64 before Kubernetes does. */
async function readRevision(
  cluster: ClusterClient,
  namespace: string,
): Promise<{ path: string; secret: Manifest; release: Json }> {
  const path = `/api/v1/namespaces/${namespace}/secrets/sh.helm.release.v1.shop.v1`;
  const secret = (await cluster.must({ path })) as Manifest;
  return {
    path,
    secret,
    release: JSON.parse(String(gunzipSync(Buffer.from(atob(String(getAt(secret, "data.release"))), "base64")))),
  };
}

function encodeRevision(release: Json): Json {
  return { release: btoa(gzipSync(JSON.stringify(release)).toString("base64")) };
}

/** Adds the revision that an upgrade leaves behind if it is cancelled, or fails before its first write. */
function addRevision(name: string, status: string): Step {
  return defineDisturbance(name, {}, async (cluster, { namespace }) => {
    const { secret, release } = await readRevision(cluster, namespace);
    const version = status === "failed" ? 2 : 3;
    merge(release, { version, info: { status } });
    const labels = { ...(secret.metadata.labels as Json), status, version: String(version) };
    const metadata = { name: `sh.helm.release.v1.shop.v${version}`, namespace, labels };
    await cluster.create({ ...secret, metadata, data: encodeRevision(release) }, "helm");
  });
}

function addFlag(flag: string, weight: number, needs: readonly string[] = []): Step {
  return defineChange(flag, { weight, needs }, (draft) => void draft.helm.flags.push(`--${flag}`));
}

export const helmSteps: readonly Step[] = [
  defineSetup("read-release", 60, (draft) => void draft.helm.checkFlags.push("--read-release")),
  addRevision("failed-revision", "failed"),
  addRevision("pending-revision", "pending-upgrade"),
  // As after a cluster upgrade that removed the API version. Only the stored manifest shows it.
  defineDisturbance("removed-api-in-release", { needs: ["read-release"] }, async (cluster, { namespace }) => {
    const { path, release } = await readRevision(cluster, namespace);
    release.manifest +=
      "---\napiVersion: policy/v1beta1\nkind: PodDisruptionBudget\nmetadata:\n  name: web\nspec:\n  minAvailable: 1\n";
    await patchAs(cluster, "helm", path, { data: encodeRevision(release) });
  }),
  defineChange("take-ownership", { needs: ["created-by-hand"] }, (draft) => {
    draft.helm.flags.push("--take-ownership");
    draft.chart.templates["adopted.yaml"] = draft.objects.some(({ metadata }) => metadata.name === "manual")
      ? ""
      : "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: manual\ndata:\n  mode: adopted\n";
  }),
  addFlag("reuse-values", 1, ["read-release"]),
];

export const helm4Steps: readonly Step[] = [
  defineSetup("installed-by-helm3", 20, (draft) => {
    draft.helm.program = "helm3";
  }),
  // Helm refuses the flag for a release that it patches client-side.
  defineChange("force-conflicts", { weight: 3, needs: ["autoscaled"] }, ({ helm }) => {
    helm.flags.push("--force-conflicts", "--server-side=true");
  }),
  addFlag("server-side=true", 1, ["installed-by-helm3"]),
];
