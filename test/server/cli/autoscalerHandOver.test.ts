/** A chart has an autoscaler that has not scaled its workload yet. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { cli } from "../../support/cli.ts";
import { liveCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { pathWithHelm } from "../../support/helm.ts";

const pods = {
  selector: { matchLabels: { app: "web" } },
  template: { metadata: { labels: { app: "web" } }, spec: { containers: [{ name: "web", image: "web:1" }] } },
};

function defineWorkload(spec: object, metadata: object = {}): object {
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web", ...metadata },
    spec: { ...pods, ...spec },
  };
}

function defineScaler(name: string): object {
  const spec = { maxReplicas: 9, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name } };
  return { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata: { name: "load" }, spec };
}

/** Checks an upgrade of a workload with four replicas, and returns one line per finding. */
async function checkUpgrade(major: number, objects: readonly object[], flags = ""): Promise<string> {
  const operation = major === 3 ? "Update" : "Apply";
  const fieldsV1 = { "f:spec": { "f:replicas": {}, "f:selector": {} } };
  const metadata = {
    namespace: "shop",
    uid: "u1",
    labels: { "app.kubernetes.io/managed-by": "Helm" },
    annotations: { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "shop" },
    managedFields: [{ manager: "helm", operation, apiVersion: "apps/v1", fieldsType: "FieldsV1", fieldsV1 }],
  };
  const live = parseJson(JSON.stringify(defineWorkload({ replicas: 4 }, metadata))).value;
  const text = objects.map((object) => `---\n# Source: shop/templates/web.yaml\n${JSON.stringify(object)}\n`).join("");
  const helm = `console.log(process.argv[2] === "version" ? "v${major}.2.0" : ${JSON.stringify(text)});`;
  const { root } = folderWith({
    "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "shop/values.yaml": "{}",
    "shop/templates/web.yaml": text,
  });
  const { cluster } = liveCluster(
    ({ kind }) => (kind === "Deployment" ? live : undefined),
    () => undefined,
    Date.now(),
  );
  const world = { cwd: root, client: cluster, variables: { PATH: pathWithHelm(helm) } };
  const { stdout } = await cli(`check --helm shop --release shop -n shop -o json ${flags}`.trim(), world);
  const { findings }: JsonReport = JSON.parse(stdout);
  return findings.map(({ code, message, command = "" }) => `${code} ${message} ${command}`).join("\n");
}

test.each([
  [3, "web", /^removes-field .*cut replicas from 4 to 1.*upgrade with Helm 4 and --server-side=true/m],
  [4, "web", /^removes-field .*HorizontalPodAutoscaler load takes over.*kubectl patch .*managedFields/m],
  [4, "other", /^removes-field .*cut replicas from 4 to 1.*See .* in the manual/m],
])("Helm %i drops replicas beside an autoscaler of %s", async (major, target, expected) => {
  expect(await checkUpgrade(major, [defineWorkload({}), defineScaler(target)])).toMatch(expected);
});

test.each([
  [4, "web", "", true],
  [4, "web", "--server-side --force-conflicts", false],
  [4, "other", "", false],
  [3, "web", "", false],
])("Helm %i renders replicas beside an autoscaler of %s, with the flags '%s'", async (major, target, flags, warns) => {
  const findings = await checkUpgrade(major, [defineWorkload({ replicas: 4 }), defineScaler(target)], flags);
  expect(findings.includes("autoscaled-replicas")).toBe(warns);
});
