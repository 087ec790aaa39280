/**
 * The Kustomizations of one commit, planned together. In these repositories `apps` depends on `infra`.
 *
 * @module-tag slow
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { checkFleet, type Edits } from "../../../support/fleet.ts";

const readCase = (file: string): string =>
  readFileSync(path.join(import.meta.dirname, "../../../data/flux", file), "utf8");
const unordered: Edits = { "clusters/prod/apps.yaml": [/ {2}dependsOn:\n.*\n/, ""] };
const reversed: Edits = { ...unordered, "clusters/prod/infra.yaml": [/$/, "  dependsOn: [{name: apps}]\n"] };

describe("a CRD", () => {
  const isNew: Edits = { "live.yaml": [/^.*"kind":"(?:CustomResourceDefinition|Widget)","metadata".*\n/gm, ""] };
  const check = (edits: Edits = {}) => checkFleet("crd-and-field-together", edits);

  test("that is changed first accepts the new field", async () => {
    const { code, changes, findings } = await check();
    expect(changes).toEqual(
      expect.arrayContaining([
        "apps: update Widget one",
        "infra: update CustomResourceDefinition widgets.acme.example.test",
      ]),
    );
    expect([code, findings.filter((finding) => !finding.startsWith("hint"))]).toEqual([0, []]);
  });

  test("that is changed afterwards does not", async () => {
    const { changes, decisions } = await check(reversed);
    expect(changes).toContain("apps: fail Widget one");
    expect(decisions).toEqual({ infra: "blocked" });
  });

  test.each([
    ["before", {}, "create", []],
    ["in a race with", unordered, "create", [expect.stringMatching(/^warning unknown-kind: Apply of apps may fail/)]],
    ["after", reversed, "fail", [expect.stringMatching(/^error unknown-kind: .*starts only after this apply/)]],
  ])("that is created %s its first resource", async (_, edits, action, expected) => {
    const { changes, findings } = await check({ ...isNew, ...edits });
    expect(changes).toContain(`apps: ${action} Widget one`);
    expect(findings.filter((finding) => finding.includes("unknown-kind"))).toEqual(expected);
  });
});

test("a Namespace that only the parent's build names exists before the child", async () => {
  const { code, report } = await checkFleet("namespace-from-overlay", {}, { isFleet: false });
  expect(report.units.flatMap(({ objects }) => objects.map(({ action }) => action))).toEqual(Array(4).fill("create"));
  expect([code, report.findings]).toEqual([0, []]);
});

describe("a claim that moves from apps to infra", () => {
  const claim = readCase("force-deletes-claim/apps/base/web/pvc.yaml")
    .replace("2Gi", "5Gi")
    .replace("name: data", "name: data\n  namespace: shop");
  const move = async (edits: Edits) => {
    const { changes, findings } = await checkFleet("force-deletes-claim", {
      "apps/base/web/pvc.yaml": null,
      "apps/base/web/kustomization.yaml": ["- pvc.yaml\n", ""],
      "infrastructure/namespaces.yaml": [/$/, `---\n${claim}`],
      ...edits,
    });
    return { changes: changes.toSorted(), findings: findings.filter((finding) => finding.startsWith("warning")) };
  };

  test("is kept if infra is applied first", async () => {
    expect(await move({})).toEqual({ changes: ["infra: update PersistentVolumeClaim data"], findings: [] });
  });

  test("is lost if apps is applied first", async () => {
    expect(await move(reversed)).toEqual({
      changes: ["apps: delete PersistentVolumeClaim data", "infra: replace PersistentVolumeClaim data"],
      findings: [expect.stringMatching(/Data loss: .* will delete .*Kustomization infra then creates a new one/)],
    });
  });

  test("may be lost if nothing orders them", async () => {
    expect(await move(unordered)).toEqual({
      changes: [
        "apps: delete PersistentVolumeClaim data (uncertain)",
        "infra: replace PersistentVolumeClaim data (uncertain)",
      ],
      findings: [expect.stringMatching(/Data loss: .* may delete .*only if Kustomization infra is applied first/)],
    });
  });

  test("may be lost if dependsOn comes in the same commit", async () => {
    const { changes } = await move({ "live.yaml": ["    dependsOn:\n    - name: infra\n", ""] });
    expect(changes).toContain("apps: delete PersistentVolumeClaim data (uncertain)");
  });

  describe("and shrinks", () => {
    const shrunk: Edits = { "infrastructure/namespaces.yaml": [/$/, `---\n${claim.replace("5Gi", "2Gi")}`] };

    test("fails if infra is applied first", async () => {
      const { changes } = await move({ ...shrunk, "clusters/prod/apps.yaml": ["force: true", "force: false"] });
      expect(changes).toEqual([
        "apps: delete PersistentVolumeClaim data (deferred)",
        "infra: fail PersistentVolumeClaim data",
      ]);
    });

    test.each([reversed, unordered])("may fail if apps can delete the old one first (%#)", async (order) => {
      const { changes, findings } = await move({ ...shrunk, ...order });
      expect(changes).toEqual([
        "apps: delete PersistentVolumeClaim data",
        "infra: notChecked PersistentVolumeClaim data",
      ]);
      expect(findings.toSorted()).toEqual([
        expect.stringMatching(/may fail: .*That ends once Kustomization apps has deleted the old object/),
        expect.stringMatching(/Data loss: .* will delete .*Kustomization infra then creates a new one/),
      ]);
    });
  });

  test("is lost if infra is suspended", async () => {
    const { changes } = await move({ ...unordered, "clusters/prod/infra.yaml": [/$/, "  suspend: true\n"] });
    expect(changes).toContain("apps: delete PersistentVolumeClaim data");
  });
});

test("a Namespace that moves to a later unit may still be terminating", async () => {
  const { changes, run } = await checkFleet("suspended", {
    "live.yaml": ["    suspend: true\n", ""],
    "infrastructure/namespaces.yaml": "apiVersion: v1\nkind: Namespace\nmetadata: {name: other}\n",
    "apps/prod/namespace.yaml": readCase("fleet/infrastructure/namespaces.yaml"),
    "apps/prod/kustomization.yaml": ["resources:\n", "resources:\n- namespace.yaml\n"],
  });
  expect(changes).toEqual(expect.arrayContaining(["infra: delete Namespace shop", "apps: replace Namespace shop"]));
  const { stdout, stderr } = await run("check");
  expect(stdout + stderr).toContain(
    "Kustomization apps fails until its next retry if Namespace shop is still terminating",
  );
});

test.each<[string, Edits, string]>([
  [
    "is suspended",
    { "clusters/prod/infra.yaml": [/$/, "  suspend: true\n"] },
    "it waits for Kustomization infra, which is suspended",
  ],
  [
    "is misspelled",
    { "clusters/prod/apps.yaml": ["name: infra", "name: infar"] },
    "flux-system/infar, which does not exist",
  ],
  [
    "depends on it",
    { "clusters/prod/infra.yaml": [/$/, "  dependsOn: [{name: apps}]\n"] },
    "its dependencies form a cycle",
  ],
])("a unit is blocked if its dependency %s", async (_, edits, reason) => {
  const { changes, report } = await checkFleet("unknown-field-dropped", edits);
  expect(changes).toEqual(["apps: update Deployment web (deferred)"]);
  expect(report.units.find(({ name }) => name === "apps")?.decision?.reason).toContain(reason);
});

describe("a dependency that the commit takes away", () => {
  const renamed: Edits = { "clusters/prod/infra.yaml": ["name: infra", "name: platform"] };
  async function findApps(edits: Edits) {
    const { report } = await checkFleet("unknown-field-dropped", edits);
    return report.units.find(({ name }) => name === "apps");
  }

  test.each([renamed, { "clusters/prod/infra.yaml": null }])("holds its dependent back (%#)", async (edits) => {
    const apps = await findApps(edits);
    expect(apps?.decision?.reason).toBe("it depends on Kustomization flux-system/infra, which this change removes");
    expect(apps?.objects).toContainEqual(expect.objectContaining({ action: "update", deferred: true }));
  });

  test.each<[string, Edits]>([
    ["dependsOn has the new name", { "clusters/prod/apps.yaml": ["name: infra", "name: platform"] }],
    [
      "its parent does not start",
      { "clusters/prod/flux-system/gotk-sync.yaml": ["  prune: true", "$&\n  dependsOn: [{name: gone}]"] },
    ],
  ])("does not hold its dependent back if %s", async (_, edits) => {
    const apps = await findApps({ ...renamed, ...edits });
    expect(apps?.decision?.reason ?? "").not.toContain("removes");
    expect(apps?.objects).toContainEqual(expect.objectContaining({ action: "update" }));
  });
});

describe("a unit whose dependency needs a CRD that the commit deletes", () => {
  const check = (edits: Edits = {}) =>
    checkFleet("crd-and-field-together", {
      "infrastructure/kustomization.yaml": ["- crd.yaml\n", ""],
      "infrastructure/crd.yaml": null,
      "apps/base/web/cr.yaml":
        "apiVersion: acme.example.test/v1\nkind: Widget\nmetadata: {name: one}\nspec: {size: 1}\n",
      "clusters/prod/reports.yaml": readCase("fleet/clusters/prod/apps.yaml")
        .replace("name: apps", "name: reports")
        .replace("name: infra", "name: apps")
        .replace("apps/prod", "reports"),
      "reports/settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: reports, namespace: shop}\n",
      ...edits,
    });

  test("is held back", async () => {
    const { changes, findings } = await check();
    expect(changes).toContain("reports: create ConfigMap reports (deferred)");
    expect(findings).toContainEqual(expect.stringContaining("it waits for Kustomization apps, which will fail"));
  });

  test("starts if that dependency can be applied before the deletion", async () => {
    expect((await check(unordered)).changes).toContain("reports: create ConfigMap reports");
  });
});

test("a unit that is pointed at another folder still has its deletions", async () => {
  const { changes, code } = await checkFleet("force-deletes-claim", {
    "clusters/prod/apps.yaml": ["./apps/prod", "./teams/shop"],
    "apps/prod/kustomization.yaml": null,
    "teams/shop/kustomization.yaml": readCase("force-deletes-claim/apps/prod/kustomization.yaml").replace(
      "../base",
      "../../apps/base",
    ),
    "apps/base/web/kustomization.yaml": ["- pvc.yaml\n", ""],
    "apps/base/web/pvc.yaml": null,
  });
  expect([code, changes]).toEqual([1, ["apps: delete PersistentVolumeClaim data"]]);
});

test("the folder that a mistyped path meant is not taken for one that kubectl applies", async () => {
  const { changes, findings } = await checkFleet("force-deletes-claim", {
    "clusters/prod/apps.yaml": ["./apps/prod", "./aps/prod"],
  });
  expect([changes, findings]).toEqual([
    [],
    [expect.stringMatching(/^error build-fails: .*aps\/prod is not in this repository/)],
  ]);
});

test("a unit that is suspended in the cluster fails to build only once it is resumed", async () => {
  const { code, findings } = await checkFleet("suspended", {
    "apps/prod/kustomization.yaml": ["resources:\n", "resources:\n- gone.yaml\n"],
  });
  expect(findings).toContainEqual(expect.stringMatching(/^warning build-fails: .*will fail once it is resumed/));
  expect(code).toBe(0);
});

test("a renamed unit races with the deletion of the old one, and relabels what it keeps", async () => {
  const { changes, run } = await checkFleet("suspended", {
    "clusters/prod/apps.yaml": ["name: apps", "name: shop"],
    "live.yaml": ["    suspend: true\n", ""],
  });
  expect(changes).toEqual(
    expect.arrayContaining(["flux-system: delete Service web (uncertain)", "shop: replace Service web (uncertain)"]),
  );
  expect((await run("diff")).stdout).toMatch(/^\+ +kustomize.toolkit.fluxcd.io\/name: shop$/m);
});

test.each(["prune: false", "prune: true\n  suspend: true"])(
  "a claim may be deleted if its removal comes together with %j",
  async (option) => {
    const { changes, report } = await checkFleet("force-deletes-claim", {
      "clusters/prod/apps.yaml": ["prune: true", option],
      "apps/base/web/kustomization.yaml": ["- pvc.yaml\n", ""],
      "apps/base/web/pvc.yaml": null,
    });
    expect(changes).toEqual(["apps: delete PersistentVolumeClaim data (uncertain)"]);
    expect(report.findings.filter(({ dataLoss }) => dataLoss)).toMatchObject([
      { message: expect.stringContaining("may delete") },
    ]);
  },
);

describe("the shards together report what the whole run does", () => {
  test.each<[string, Edits]>([
    ["a claim that moves", {}],
    [
      "a cycle of dependencies",
      { "clusters/prod/units.yaml": ["  path: ./storage\n", "$&  dependsOn: [{name: apps}]\n"] },
    ],
  ])("for %s", async (_, edits) => {
    const { report, run } = await checkFleet(
      "ordered-move",
      { ...edits, "live.yaml": readCase("ordered-move/live/objects.yaml"), "live/objects.yaml": null },
      { isFleet: false },
    );
    const shards = await Promise.all(
      [1, 2, 3].map(async (index) => JSON.parse((await run(`check -o json --shard ${index}/3`)).stdout)),
    );
    const sortUnits = (units: typeof report.units) => units.toSorted((a, b) => a.name.localeCompare(b.name));
    expect(shards.filter(({ units }) => units.length > 0).length).toBeGreaterThan(1);
    expect(sortUnits(shards.flatMap(({ units }) => units))).toEqual(sortUnits(report.units));
  });
});

describe("a unit that keeps objects whose", () => {
  const listErrors = async (edits: Edits) =>
    (await checkFleet("crd-and-field-together", edits)).findings.filter((finding) => finding.startsWith("error"));
  const keepOnly = (file: string): Edits => ({ "infrastructure/kustomization.yaml": `resources: [${file}]\n` });

  test("Namespace is deleted will fail", async () => {
    expect(await listErrors(keepOnly("crd.yaml"))).toEqual([
      expect.stringMatching(
        /^error namespace-missing: Apply of apps will fail once Kustomization infra has deleted Namespace shop/,
      ),
    ]);
  });

  test("CRD is deleted will fail", async () => {
    expect(
      await listErrors({ ...keepOnly("namespaces.yaml"), "apps/base/web/cr.yaml": ["  colour: red\n", ""] }),
    ).toContainEqual(
      expect.stringMatching(
        /^error unknown-kind: Apply of apps will fail once .* deleted CustomResourceDefinition widgets.*Widget.* needs/,
      ),
    );
  });

  test("Namespace is not pruned is fine", async () => {
    expect(
      await listErrors({ ...keepOnly("crd.yaml"), "clusters/prod/infra.yaml": ["prune: true", "prune: false"] }),
    ).toEqual([]);
  });
});
