/**
 * `--fail-on data-loss` and the editor judge a deleted custom resource by its spec, its claims and the project config.
 *
 * @module-tag slow
 */
import { describe, expect, test } from "vitest";
import type { Cluster } from "../../../server/io/cluster/ports.ts";
import { type Commit, config, createManifest, type Manifest, setUp, showInEditor } from "../../support/argoCommit.ts";
import { cli } from "../../support/cli.ts";
import { fluxKustomization, toYaml } from "../../support/environments.ts";
import { folderWith } from "../../support/folder.ts";
import { createHistory, openEditor } from "../../support/reviewedHistory.ts";

const createResource = (apiVersion: string, kind: string, spec: object, name = "orders"): Manifest => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "shop" },
  spec,
});
const database = createResource("postgresql.cnpg.io/v1", "Cluster", { instances: 2, storage: { size: "20Gi" } });
const mariaDb = (name: string): Manifest =>
  createResource("k8s.mariadb.com/v1alpha1", "MariaDB", { storage: { size: "1Gi" } }, name);
const ledger = createResource("example.com/v1", "Ledger", { replicas: 1 });

describe("against the base", () => {
  function createChange(before: Manifest, after?: Manifest, files: Readonly<Record<string, string>> = {}) {
    const settings = toYaml({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings", namespace: "shop" } });
    const base = {
      "clusters/app.yaml": toYaml(fluxKustomization("app", "./app")),
      "app/a.yaml": settings,
      "app/db.yaml": toYaml(before),
    };
    return createHistory(base, { "app/db.yaml": after && toYaml(after), ...files });
  }
  const gate = ({ root }: { readonly root: string }) =>
    cli("check -R -f . --base HEAD --changed-since HEAD --fail-on data-loss", { cwd: root });
  const configure = (dataKinds: string) => ({
    ".field-ownership.yaml": `paths: [{path: "**", dataKinds: ${dataKinds}}]\n`,
  });

  test.each([
    ["a known database", database, undefined, {}, 1, "will delete Cluster shop/orders with its PVCs"],
    [
      "an unknown kind that asks for storage",
      { ...ledger, spec: { storage: { size: "1Gi" } } },
      undefined,
      {},
      1,
      "may delete the data of Ledger shop/orders (it asks for storage)",
    ],
    ["an unknown kind without storage", ledger, undefined, {}, 0, "will delete Ledger shop/orders:"],
    ["retained claims", mariaDb("orders"), undefined, {}, 0, "MariaDB shop/orders (its PVCs are retained)"],
    [
      "a rename that leaves retained claims behind",
      mariaDb("orders"),
      mariaDb("sales"),
      {},
      1,
      "the new one will start on empty PVCs",
    ],
    ["an added kind", ledger, undefined, configure("{Ledger.example.com: true}"), 1, "says that it holds data"],
    ["a kind that only the change exempts", database, undefined, configure("{Cluster: false}"), 1, "with its PVCs"],
  ])("%s", async (_, before, after, files, code, text) => {
    expect(await gate(createChange(before, after, files))).toMatchObject({
      code,
      stdout: expect.stringContaining(text),
    });
  });

  const deployed = {
    "clusters/app.yaml": toYaml(fluxKustomization("app", "./app")),
    "app/a.yaml": toYaml(config("a")),
  };

  test.each([
    [
      "both revisions exempt it",
      database,
      "{Cluster: false}",
      "{Cluster.postgresql.cnpg.io: false}",
      0,
      "exempts its data",
    ],
    ["the change drops its exemption", database, "{Cluster: false}", "{}", 1, "with its PVCs"],
    ["the change drops an added kind", ledger, "{Ledger: true}", "{}", 1, "says that it holds data"],
    [
      "the change exempts its group",
      ledger,
      "{Ledger: true}",
      "{Ledger: true, Ledger.example.com: false}",
      1,
      "holds data",
    ],
  ])("a deletion if %s", async (_, object, before, after, code, text) => {
    const base = { ...deployed, "app/db.yaml": toYaml(object), ...configure(before) };
    expect(await gate(createHistory(base, { "app/db.yaml": undefined, ...configure(after) }))).toMatchObject({
      code,
      stdout: expect.stringContaining(text),
    });
  });

  test("a new exemption is named, and the editor does not follow it either", async () => {
    const repository = createChange(database, undefined, configure("{Cluster: false}"));
    const { stdout, stderr } = await gate(repository);
    expect(stdout + stderr).toContain("exempts Cluster only in this change");
    expect(await (await openEditor(repository)).viewWith("Data loss")).toContain("Data loss: Cluster shop/orders");
  });

  test("a unit that moves into an exempt folder still loses its data", async () => {
    const base = {
      ...deployed,
      "app/db.yaml": toYaml(database),
      "previews/a.yaml": deployed["app/a.yaml"],
      ".field-ownership.yaml": "paths: [{path: previews/, dataKinds: {Cluster: false}}]\n",
    };
    const repository = createHistory(base, { "clusters/app.yaml": toYaml(fluxKustomization("app", "./previews")) });
    expect(await gate(repository)).toMatchObject({ code: 1, stdout: expect.stringContaining("Data loss") });
  });

  test("the editor names the loss", async () => {
    expect(await (await openEditor(createChange(database))).viewWith("Data loss")).toContain(
      "Data loss: Cluster shop/orders",
    );
  });
});

describe("against a cluster", () => {
  const ownedClaim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "orders-1", ownerReferences: [{ kind: "Ledger", name: "orders" }] },
    spec: { volumeName: "pv-1" },
  };
  const createCommit = (reclaimPolicy: string): Commit => ({
    before: [config("settings"), ledger],
    after: [config("settings")],
    otherLiveObjects: [
      { ...ownedClaim, metadata: { ...ownedClaim.metadata, namespace: "shop" } },
      createManifest("v1", "PersistentVolume", "pv-1", { spec: { persistentVolumeReclaimPolicy: reclaimPolicy } }),
    ],
  });
  function gate(commit: Commit, overrides: Partial<Cluster> = {}) {
    const { tree, cluster } = setUp(commit);
    return cli("check -R -f . --fail-on data-loss", {
      cwd: folderWith(tree).root,
      client: { ...cluster, ...overrides },
    });
  }

  test("a claim that names the object as its owner is lost with it, also in the editor", async () => {
    const text = "delete Ledger shop/orders with its PVC orders-1";
    expect(await gate(createCommit("Delete"))).toMatchObject({ code: 1, stdout: expect.stringContaining(text) });
    expect(await showInEditor(createCommit("Delete"), "app/all.yaml")).toEqual([expect.stringContaining(text)]);
  });

  test.each([
    ["an added kind", ledger, "{Ledger: true}", true],
    ["an exempt kind", database, "{Cluster: false}", false],
  ])("a hook of %s follows the project config", async (_, object, dataKinds, isLost) => {
    const hook = { ...object, metadata: { ...object.metadata, annotations: { "argocd.argoproj.io/hook": "PreSync" } } };
    const commit = { before: [config("settings"), hook], after: [config("settings", "debug"), hook] };
    const files = { ".field-ownership.yaml": `paths: [{path: "**", dataKinds: ${dataKinds}}]\n` };
    const losesData = async (one: Commit): Promise<boolean> => (await gate(one)).stdout.includes("it is a hook");
    expect([await losesData(commit), await losesData({ ...commit, files })]).toEqual([!isLost, isLost]);
  });

  test("two objects that become hooks are accepted one by one", async () => {
    const databases = ["first", "second"].map((name) => ({ ...database, metadata: { ...database.metadata, name } }));
    const annotations = { "argocd.argoproj.io/hook": "PreSync" };
    const hooks = databases.map((object) => ({ ...object, metadata: { ...object.metadata, annotations } }));
    const entry = "{code: removes-object, object: Cluster shop/first, reason: meant}";
    const files = { ".field-ownership.yaml": `paths: [{path: "**", ignores: [${entry}]}]\n` };
    const { code, stdout } = await gate({
      before: [config("settings"), ...databases],
      after: [config("settings"), ...hooks],
      files,
    });
    expect([code, stdout]).toEqual([1, expect.stringContaining("Data loss: Cluster shop/second.")]);
    expect(stdout).toContain("Accepted loss: Cluster shop/first");
  });

  test("a retained volume is named, and passes", async () => {
    expect(await gate(createCommit("Retain"))).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("(its volume pv-1 is retained)"),
    });
  });

  test("claims that may not be listed are a gap, and no loss", async () => {
    const { stdout, stderr } = await gate(createCommit("Delete"), {
      listObjects: async (_, { kind }) =>
        kind === "PersistentVolumeClaim" ? { problem: "forbidden", isDenied: true } : { objects: [] },
    });
    expect(stdout + stderr).toContain("PVCs could not be listed, and some may go with Ledger shop/orders");
    expect(stdout).not.toContain("Data loss");
  });
});
