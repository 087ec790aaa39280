/**
 * An object with data whose fate is unknown is named, and fails an apply that changes something. The cluster's objects
 * were recorded from Flux.
 *
 * @module-tag kubectl
 */
import { execFileSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../support/cli.ts";
import {
  application,
  appliedByFlux,
  claim,
  clusterWith,
  fluxKustomization,
  type Manifest,
  toYaml,
} from "../../support/environments.ts";
import { checkFleet, type Edits } from "../../support/fleet.ts";
import { folderWith } from "../../support/folder.ts";
import { configMap, printObjects } from "../../support/linkedObjects.ts";
import { createHistory, type Tree } from "../../support/reviewedHistory.ts";

function listLosses(stdout: string): readonly unknown[] {
  const { findings }: JsonReport = JSON.parse(stdout);
  return findings.filter(({ dataLoss }) => dataLoss).map(({ object }) => object?.name);
}

describe("a PVC of the inventory that only a remote base can define", () => {
  const settings = (level: string): Manifest => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "settings", namespace: "shop" },
    data: { level },
  });
  const unit = fluxKustomization("db", "./db");
  const kustomize = (version: string): string =>
    toYaml({ resources: ["settings.yaml", `https://git.example.com/other/base?ref=${version}`] });
  const tree = {
    "cluster/db.yaml": toYaml(unit),
    "db/kustomization.yaml": kustomize("v1"),
    "db/settings.yaml": toYaml(settings("info")),
  };
  const entries = ["shop_settings__ConfigMap", "shop_data__PersistentVolumeClaim"].map((id) => ({ id, v: "v1" }));
  const listLiveObjects = (commit: string): object[] => [
    { ...unit, status: { inventory: { entries }, lastAppliedRevision: `main@sha1:${commit}` } },
    appliedByFlux(settings("info"), "db"),
    appliedByFlux(claim("fast"), "db"),
  ];
  const edit = { "db/settings.yaml": toYaml(settings("debug")) };

  test.for<[string, Tree, string, readonly string[], string?]>([
    ["is quiet while nothing changes", {}, "", []],
    ["is quiet if only a file of another folder changes", { "docs/notes.txt": "new" }, "", []],
    ["is named if only the version of the base changes", { "db/kustomization.yaml": kustomize("v2") }, "", ["data"]],
    ["is named if the clone lacks the applied commit", {}, "", ["data"], "a".repeat(40)],
    ["is named if the apply changes something", edit, "", ["data"]],
    ["is accepted by its cause", edit, " --out-of-scope not-fetched", []],
    ["is accepted by its kind", edit, " --out-of-scope PersistentVolumeClaim", []],
    ["stays if the base revision shows that only a manifest changes", edit, " --changed-since HEAD", []],
    [
      "is named if the remote base changes",
      { "db/kustomization.yaml": kustomize("v2") },
      " --changed-since HEAD",
      ["data"],
    ],
  ])("%s", async ([, change, flags, losses, appliedCommit]) => {
    const { root } = createHistory(tree, change);
    const head = execFileSync("git", ["rev-parse", "HEAD"], { cwd: root, encoding: "utf8" }).trim();
    const { code, stdout } = await cli(`check -R -f db --fail-on data-loss -o json${flags}`, {
      cwd: root,
      client: clusterWith({ objects: listLiveObjects(appliedCommit ?? head) }),
      variables: { PATH: process.env.PATH ?? "" },
    });
    expect([code, listLosses(stdout)]).toEqual([losses.length, losses]);
  });
});

describe("the PVC of a HelmRelease whose chart cannot be rendered", () => {
  const releaseFile = "apps/base/shop/release.yaml";
  const storageOption = "  storageNamespace: flux-system\n";

  test.for<[string, Edits, readonly string[]]>([
    ["is quiet while the release stays as it is", { [releaseFile]: [storageOption, ""] }, []],
    ["is quiet if only its interval changes", { [releaseFile]: [`10h\n${storageOption}`, "1h\n"] }, []],
    [
      "is named if its values change",
      { [releaseFile]: [/ {2}storageNamespace.*?\n(.*)1\.0\.1/s, "$11.0.2"] },
      ["data"],
    ],
  ])("%s", async ([, edits, losses]) => {
    const { run } = await checkFleet("release-reinstall", edits);
    const { code, stdout } = await run("check --fail-on data-loss -o json");
    expect([code, listLosses(stdout)]).toEqual([losses.length, losses]);
  });

  test("is found by its labels if the release is removed, and has no inventory", async () => {
    const { report } = await checkFleet("release-reinstall", {
      [releaseFile]: "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: other}\n",
      "live.yaml": [/ {4}inventory:\n {6}entries:\n {6}- id: shop_data__.*?(?= {4}lastAttemptedConfigDigest)/s, ""],
    });
    // The HelmRelease stands for any other data, since its release cannot be read.
    expect(listLosses(JSON.stringify(report))).toEqual(["data", "shop"]);
  });
});

describe("a PVC below a removed Kustomization that the saved objects lack", () => {
  const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings", namespace: "shop" } };
  const root = fluxKustomization("root", "./root");
  const apps = fluxKustomization("apps", "./apps");
  const tree = {
    "cluster/root.yaml": toYaml(root),
    "root/settings.yaml": toYaml(settings),
    "root/apps.yaml": toYaml(apps),
    "apps/db.yaml": toYaml(fluxKustomization("db", "./db")),
    "db/claim.yaml": toYaml(claim("fast")),
  };
  const listing = (name: string) => ({
    status: {
      inventory: { entries: [{ id: `flux-system_${name}_kustomize.toolkit.fluxcd.io_Kustomization`, v: "v1" }] },
    },
  });
  const savedRoot = [{ ...root, ...listing("apps") }, appliedByFlux(settings, "root")];
  const savedApps = { ...appliedByFlux(apps, "root"), ...listing("db") };

  describe.each(["-R -f .", "-R -f root", "-f root/settings.yaml"])("%s", (flags) => {
    test.each([
      ["the removed one", savedRoot],
      ["its child", [...savedRoot, savedApps]],
    ])("is named from the base if they lack %s", async (_, objects) => {
      const live = folderWith().write("live.yaml", toYaml(...objects));
      const { code, stdout } = await cli(`check ${flags} --changed-since HEAD --live ${live} -o json`, {
        cwd: createHistory(tree, { "root/apps.yaml": undefined }).root,
      });
      expect([code, listLosses(stdout)]).toEqual([1, ["data"]]);
    });
  });
});

test("a deleted PVC is named from the base if no object of its Application is among the saved ones", async () => {
  const tree = {
    "argo/db.yaml": toYaml(application("db", "db")),
    "db/claim.yaml": toYaml(claim("fast")),
    "db/settings.yaml": printObjects(configMap("settings")),
  };
  const live = folderWith().write("live.yaml", printObjects(configMap("other")));
  const { code, stdout } = await cli(`check -R -f . --changed-since HEAD --live ${live} -o json`, {
    cwd: createHistory(tree, { "db/claim.yaml": undefined }).root,
  });
  expect([code, listLosses(stdout)]).toEqual([1, ["data"]]);
});
