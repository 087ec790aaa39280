/** A controller may deploy a commit's files with its old spec, or the commit's spec with its old files. */
import { describe, expect, test } from "vitest";
import { check, claim, config, createApplication, type Manifest, print } from "../../../support/argoCommit.ts";
import { checkFleet, type Edits } from "../../../support/fleet.ts";
import { checkChange, createFluxFiles, createSource } from "../../../support/fluxChange.ts";

describe("a claim that moves into a component which the same commit adds to the Kustomization", () => {
  const run = (edits: Edits = {}) => checkFleet("old-spec-prunes-claim", edits, { isFleet: false });
  const dependsOnParent: Edits = {
    "clusters/prod/apps.yaml": [/$/, "  dependsOn: [{name: flux-system}]\n"],
    "live.yaml": [/"path":"\.\/apps\/prod"/, '"dependsOn":[{"name":"flux-system"}],$&'],
  };

  test("may be pruned", async () => {
    const { code, changes, findings, run: runAgain } = await run();
    expect([code, changes]).toEqual([1, ["apps: replace PersistentVolumeClaim data (uncertain)"]]);
    expect(findings).toEqual([
      expect.stringMatching(
        /^warning removes-object: Data loss: Apply of apps may delete PersistentVolumeClaim shop\/data: .*Use two commits/,
      ),
    ]);
    expect((await runAgain("check --fail-on error")).code).toBe(0);
  });

  test("is not protected by a dependsOn that comes with the same commit", async () => {
    const { changes } = await run({ "clusters/prod/apps.yaml": [/$/, "  dependsOn: [{name: flux-system}]\n"] });
    expect(changes).toEqual(["apps: replace PersistentVolumeClaim data (uncertain)"]);
  });

  test.each<[string, Edits]>([
    ["the old spec waits for its parent", dependsOnParent],
    ["the old spec does not prune", { "live.yaml": [/("path":"\.\/apps\/prod","prune":)true/, "$1false"] }],
    [
      "the new spec is in the cluster already",
      { "live.yaml": [/"path":"\.\/apps\/prod"/, '"components":["../volume"],$&'] },
    ],
    [
      "the old folder is gone, so that the old spec builds nothing",
      { "live.yaml": ['"path":"./apps/prod"', '"path":"./apps/old"'] },
    ],
  ])("stays if %s", async (_, edits) => {
    const { changes, findings } = await run(edits);
    expect([changes, findings]).toEqual([[], []]);
  });
});

describe("an Application that gets another folder", () => {
  const newSpec = { source: { ...(createApplication().spec as { source: object }).source, path: "next" } };
  const move = (objects: readonly Manifest[], spec = {}) =>
    check({
      before: [config("settings"), ...objects],
      after: [config("settings")],
      spec,
      newSpec,
      files: { "next/all.yaml": print(config("settings"), ...objects) },
    });

  test("may prune a claim that its old folder no longer has", async () => {
    expect(await move([claim()])).toEqual(["syncs changed", "maybe replace data", "warning removes-object"]);
  });

  test.each([
    ["what it may prune holds no data", [config("other")], {}],
    ["it does not prune", [claim()], { syncPolicy: { automated: {} } }],
    ["it is synced by hand", [claim()], { syncPolicy: {} }],
  ])("gets no warning if %s", async (_, objects, spec) => {
    expect((await move(objects, spec)).join("\n")).not.toMatch(/maybe|warning removes-object/);
  });
});

describe("a Kustomization that drops a component, whose claim moves into its folder", () => {
  const createFiles = (source: string, hasComponent: boolean, ref: object = { branch: "main" }) => ({
    ...createFluxFiles(
      {
        apiVersion: "kustomize.toolkit.fluxcd.io/v1",
        kind: "Kustomization",
        metadata: { name: "apps", namespace: "flux-system" },
        spec: {
          sourceRef: { kind: "GitRepository", name: source },
          path: "./apps",
          prune: true,
          components: hasComponent ? ["../volume"] : [],
        },
      },
      createSource("workloads", ref),
    ),
    "apps/kustomization.yaml": "namespace: shop\nresources: [all.yaml]\n",
    "apps/all.yaml": print(config("settings"), ...(hasComponent ? [] : [claim()])),
    "volume/kustomization.yaml":
      "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [all.yaml]\n",
    "volume/all.yaml": print(hasComponent ? claim() : config("volume")),
  });
  const warning = expect.stringMatching(
    /may delete PersistentVolumeClaim shop\/data: .*new spec before the new files.*first change the files/,
  );

  test("may prune it if its source is not that of its parent", async () => {
    expect(await checkChange(createFiles("workloads", true), createFiles("workloads", false))).toEqual([warning]);
  });

  test("may prune it if the same commit gives its source a new tag", async () => {
    const before = createFiles("workloads", true, { tag: "v1.0.0" });
    const after = createFiles("workloads", false, { tag: "v2.0.0" });
    expect(await checkChange(before, after)).toEqual([warning]);
  });

  test("keeps it if both read one source", async () => {
    expect(await checkChange(createFiles("flux-system", true), createFiles("flux-system", false))).toEqual([]);
  });
});

describe("a claim that is named by a variable", () => {
  const createFiles = (variable: string, data: object | undefined) => ({
    ...createFluxFiles(
      {
        apiVersion: "kustomize.toolkit.fluxcd.io/v1",
        kind: "Kustomization",
        metadata: { name: "apps", namespace: "flux-system" },
        spec: {
          sourceRef: { kind: "GitRepository", name: "flux-system" },
          path: "./apps",
          prune: true,
          postBuild: {
            substitute: { cluster: "prod" },
            substituteFrom: [{ kind: "ConfigMap", name: "settings", optional: true }],
          },
        },
      },
      ...(data
        ? [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings", namespace: "flux-system" }, data }]
        : []),
    ),
    "apps/claim.yaml": print({ ...claim(), metadata: { name: `data-\${${variable}:=basic}`, namespace: "shop" } }),
  });
  const before = createFiles("tier", { tier: "gold" });

  test("may be pruned if one commit renames the variable in the files and in its ConfigMap", async () => {
    expect(await checkChange(before, createFiles("level", { level: "gold" }))).toEqual([
      expect.stringMatching(
        /may delete PersistentVolumeClaim shop\/data-gold: .*before its new variables.*add the new variables beside/,
      ),
    ]);
  });

  test("stays if the new variable is added first, as advised", async () => {
    const both = { tier: "gold", level: "gold" };
    expect(await checkChange(createFiles("tier", both), createFiles("level", both))).toEqual([]);
  });

  test("stays if the ConfigMap only gets another variable", async () => {
    expect(await checkChange(before, createFiles("tier", { tier: "gold", zone: "north" }))).toEqual([]);
  });

  test("is pruned if the commit deletes the optional ConfigMap", async () => {
    expect(await checkChange(before, createFiles("tier", undefined))).toEqual([
      expect.stringMatching(/will delete PersistentVolumeClaim shop\/data-gold/),
    ]);
  });
});
