import { gzipSync } from "node:zlib";

/** The Secret of a Helm release in the namespace `shop`, which has no stored values. */
export function printReleaseSecret(name: string, manifest: string, status = "deployed"): string {
  return JSON.stringify({
    apiVersion: "v1",
    kind: "Secret",
    type: "helm.sh/release.v1",
    metadata: {
      name: `sh.helm.release.v1.${name}.v1`,
      namespace: "shop",
      labels: { owner: "helm", name, status, version: "1" },
    },
    data: { release: btoa(gzipSync(JSON.stringify({ name, manifest })).toString("base64")) },
  });
}
