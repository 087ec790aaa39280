/** A read that a deletion depends on fails. The cluster suite does the same to each request of a real check. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import type { ObjectReadResult } from "../../../server/io/cluster/ports.ts";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { cli } from "../../support/cli.ts";
import { repositoryWith } from "../../support/repository.ts";

const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;
const failure: ObjectReadResult = { state: "unreachable", source, message: "prod answered HTTP 500" };
const flux = "kustomize.toolkit.fluxcd.io";
const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data", namespace: "shop" } };
const web = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "web", namespace: "shop" } };

function createKustomization(name: string, ids: readonly string[] = []) {
  return {
    apiVersion: `${flux}/v1`,
    kind: "Kustomization",
    metadata: { name, namespace: "shop" },
    spec: { path: `./${name}`, prune: true },
    ...(ids.length > 0 && { status: { inventory: { entries: ids.map((id) => ({ id: `shop_${id}`, v: "v1" })) } } }),
  };
}

function toLive(object: { readonly metadata: object }, deployer = "root"): ObjectReadResult {
  const labels = { [`${flux}/name`]: deployer, [`${flux}/namespace`]: "shop" };
  const text = JSON.stringify({ ...object, metadata: { ...object.metadata, labels } });
  return { state: "live", object: parseJson(text).value, source, readAt: 0 };
}

/** Checks the Kustomization `root`, from whose folder the claim has been removed since the last commit. */
async function check(objects: Readonly<Record<string, ObjectReadResult>>, flags = "") {
  const repository = repositoryWith({
    "flux.yaml": JSON.stringify(createKustomization("root")),
    "root/web.yaml": JSON.stringify(web),
    "root/data.yaml": JSON.stringify(claim),
  });
  repository.git("rm", "--quiet", "root/data.yaml");
  const line = `check -R -f root -o json --fail-on data-loss${flags}`;
  const { code, stdout } = await cli(line, { cwd: repository.root, cluster: { web: toLive(web), ...objects } });
  const { units, findings }: JsonReport = JSON.parse(stdout);
  return {
    code,
    losses: findings.filter(({ dataLoss }) => dataLoss).map(({ object }) => object?.name),
    gaps: units.flatMap(({ notChecked }) => notChecked.map(({ reason }) => reason)),
  };
}

test("an object that a deleted Kustomization has deployed cannot be read", async () => {
  const root = toLive(createKustomization("root", ["web__ConfigMap", `apps_${flux}_Kustomization`]));
  const apps = toLive(createKustomization("apps", ["data__PersistentVolumeClaim"]));
  expect(await check({ root, apps, data: toLive(claim, "apps") })).toMatchObject({ code: 1, losses: ["data"] });
  expect(await check({ root, apps, data: failure })).toEqual({
    code: 3,
    losses: [],
    gaps: [expect.stringMatching(/data, deployed by a deleted object, could not be read: prod answered HTTP 500$/)],
  });
});

test("the inventory cannot be read, and only the base revision knows the object", async () => {
  const objects = { root: failure, data: toLive(claim) };
  const gaps = [expect.stringMatching(/Kustomization root was not read from the cluster: prod answered HTTP 500$/)];
  expect(await check(objects)).toEqual({ code: 3, losses: [], gaps });
  expect(await check(objects, " --changed-since HEAD")).toEqual({ code: 1, losses: ["data"], gaps });
});
