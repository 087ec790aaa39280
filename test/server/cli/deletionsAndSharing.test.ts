/** Deleted and shared objects in the plan of a Flux Kustomization. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import type { ObjectReadResult } from "../../../server/io/cluster/ports.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { objectOf } from "../../support/snapshots.ts";

const object = (kind: string, name: string, more = ""): string =>
  `---\napiVersion: v1\nkind: ${kind}\nmetadata: {name: ${name}, namespace: shop${more}}\n`;
const flux = (name: string, prune = true): string =>
  `---\napiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: ${name}, namespace: flux}\nspec: {path: ./${name}, prune: ${prune}}\n`;
const entry = (manager: string, day = 1): string =>
  `{manager: ${manager}, operation: Apply, apiVersion: v1, time: "2026-01-0${day}T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {}}`;
const printTracking = (name = "apps", entries = entry("kustomize-controller")): string =>
  `, labels: {kustomize.toolkit.fluxcd.io/name: ${name}, kustomize.toolkit.fluxcd.io/namespace: flux}, managedFields: [${entries}]`;
const inventory = (...ids: readonly string[]): string =>
  `${flux("apps")}status: {inventory: {entries: [${["web__ConfigMap", ...ids].map((id) => `{id: shop_${id}, v: v1}`)}]}}\n`;
const web = object("ConfigMap", "web", printTracking());

async function check(live: string, prune = true): Promise<JsonReport & { readonly code: number }> {
  const { root } = folderWith({
    "flux.yaml": flux("apps", prune),
    "apps/web.yaml": object("ConfigMap", "web"),
    "live.txt": live,
  });
  const { code, stdout } = await cli("check -f apps -R --live live.txt --strict -o json", { cwd: root });
  return { ...JSON.parse(stdout), code };
}

const deletedIn = ({ units }: JsonReport): readonly string[] =>
  units.flatMap(({ objects }) => objects.flatMap(({ action, object }) => (action === "delete" ? object.name : [])));
const gapsIn = ({ units }: JsonReport): readonly string[] =>
  units.flatMap(({ notChecked }) => notChecked.map(({ reason }) => reason));

test("lists every deletion, data loss first", async () => {
  const names = Array.from({ length: 70 }, (_, index) => `old-${index}`);
  const live = [
    ...names.map((name) => object("ConfigMap", name, printTracking())),
    object("PersistentVolumeClaim", "data", printTracking()),
  ];
  const report = await check(
    web + live.join("") + inventory(...names.map((name) => `${name}__ConfigMap`), "data__PersistentVolumeClaim"),
  );
  expect(deletedIn(report)).toEqual(["data", ...names]);
  expect(report.findings[0]?.message).toMatch(/^Data loss: .*prune: disabled/);
});

test("without the inventory, finds deletions by tracking labels, but not by copied ones", async () => {
  const report = await check(
    web +
      object("Secret", "old", printTracking()) +
      object("Endpoints", "copy", printTracking("apps", entry("kube-controller-manager"))),
  );
  expect([deletedIn(report), gapsIn(report)]).toEqual([["old"], []]);
});

const printUntracked = (manager: string): string => object("ConfigMap", "web", `, managedFields: [${entry(manager)}]`);

test("saved objects that Flux wrote without tracking labels give no deletions and no gap", async () => {
  const report = await check(printUntracked("kustomize-controller"));
  expect([deletedIn(report), gapsIn(report)]).toEqual([[], []]);
});

test.each([
  [
    "no inventory or tracking label exists",
    printUntracked("kubectl"),
    /^deletions were not checked: Kustomization apps was not read/,
  ],
  ["a missing object cannot be read", web + inventory("old__Secret"), /^deletions were not checked: Secret shop.old/],
])("has a gap, which fails --strict, where %s", async (_, live, reason) => {
  const report = await check(live);
  expect(gapsIn(report)).toEqual([expect.stringMatching(reason)]);
  expect(report.code).not.toBe(0);
  expect(gapsIn(await check(live.replace("prune: true", "prune: false"), false))).toEqual([]);
});

const withArgo = (day: number): string =>
  `${printTracking("apps", `${entry("kustomize-controller", 2)}, ${entry("argocd-controller", day)}`)}, annotations: {argocd.argoproj.io/tracking-id: "shop:/ConfigMap:shop/web"}`;

test.each([
  ["another Kustomization", printTracking("platform"), ["Kustomization platform"]],
  ["an Application that wrote last", withArgo(3), ["Application shop"]],
  ["no Application that the object has moved from", withArgo(1), []],
])("a shared object names %s", async (_, metadata, others) => {
  const { findings } = await check(object("ConfigMap", "web", metadata) + inventory());
  expect(findings.filter(({ code }) => code === "shared-object").map(({ message }) => message)).toEqual(
    others.map((other) => expect.stringContaining(other)),
  );
});

test.each([
  ["both deploy to this cluster", ["apps", "platform"], 1],
  ["one deploys elsewhere", ["apps"], 0],
])("a new object in two Kustomizations, where %s", async (_, running, count) => {
  const filesOf = (name: string): string => object("ConfigMap", `of-${name}`) + object("ConfigMap", "new");
  const { root } = folderWith({
    "flux.yaml": flux("apps") + flux("platform"),
    "apps/a.yaml": filesOf("apps"),
    "platform/a.yaml": filesOf("platform"),
  });
  const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;
  const answer = (name: string): ObjectReadResult => ({
    state: "live",
    source,
    readAt: 0,
    object: objectOf(object("ConfigMap", `of-${name}`, printTracking(name))),
  });
  const cluster = Object.fromEntries(running.map((name) => [`of-${name}`, answer(name)]));
  const { findings }: JsonReport = JSON.parse(
    (await cli("check -f apps -f platform -R -o json", { cwd: root, cluster })).stdout,
  );
  expect(findings.filter(({ code }) => code === "shared-object")).toHaveLength(count);
});
