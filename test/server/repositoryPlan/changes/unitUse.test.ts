/**
 * What a review claims for a unit depends on whether anything applies it. No doubt hides a change or a loss.
 *
 * @module-tag kubectl
 */
import { describe, expect, test } from "vitest";
import { application, claim, fluxKustomization, toYaml } from "../../../support/environments.ts";
import { configMap, printObjects } from "../../../support/linkedObjects.ts";
import { check, createHistory, openEditor, plan, type Tree } from "../../../support/reviewedHistory.ts";

type Files = Readonly<Record<string, string>>;

const list = (...entries: readonly string[]): string =>
  `resources:\n${entries.map((entry) => `  - ${entry}\n`).join("")}`;
const printApplication = (name: string, folder: string): string => toYaml(application(name, folder));
const printSettings = (level: string): string => printObjects(configMap("settings", { level }));
const shop = { "shop/settings.yaml": printSettings("info"), "shop/claim.yaml": toYaml(claim("fast")) };
const shopApplication = printApplication("shop", "shop");
const editSettings = { "shop/settings.yaml": printSettings("debug") };
const appOfApps = {
  ...shop,
  "argo/root.yaml": printApplication("root", "apps"),
  "apps/shop.yaml": shopApplication,
  "apps/other.yaml": printObjects(configMap("other")),
};

async function review(before: Files, change: Tree): Promise<{ code: number; heading: string; text: string }> {
  const { code, stdout } = await check(createHistory(before, change), "markdown");
  return { code, heading: stdout.slice("### ".length, stdout.indexOf("\n")), text: stdout };
}

function move(files: Files, from: string, to: string): Tree {
  const moved = Object.entries(files).filter(([name]) => name.startsWith(from));
  return Object.fromEntries(
    moved.flatMap(([name, text]) => [
      [name, undefined],
      [to + name.slice(from.length), text],
    ]),
  );
}

describe("an Application that is declared twice", () => {
  const twice = { ...shop, "argo/a.yaml": shopApplication, "argo/b.yaml": shopApplication };

  test.each<[string, Files]>([
    ["in one folder", twice],
    ["by a deployer and beside it", { ...appOfApps, "drafts/shop.yaml": shopApplication }],
    ["by two copies of its parent", { ...appOfApps, "argo/second.yaml": appOfApps["argo/root.yaml"] }],
  ])("%s counts its change once", async (_, before) => {
    expect((await review(before, editSettings)).heading).toBe("Apply plan: 1 to update, 1 unchanged");
  });

  test("counts it once in the editor too", async () => {
    // The view has a total only above many units.
    const copies = Object.fromEntries([..."cdefg"].map((name) => [`argo/${name}.yaml`, shopApplication]));
    expect(
      await (await openEditor(createHistory({ ...twice, ...copies }, editSettings))).viewWith("to update"),
    ).toContain("1 to update");
  });

  test.each([
    ["eu", "us"],
    ["staging", "production-old"],
  ])("in the folders %s and %s is for two clusters", async (first, second) => {
    const before = { ...shop, [`${first}/shop.yaml`]: shopApplication, [`${second}/shop.yaml`]: shopApplication };
    expect((await review(before, editSettings)).heading).toContain("2 to update");
  });

  test("shows a loss that only the second declaration causes", async () => {
    const { spec, ...rest } = application("shop", "shop");
    const keeping = toYaml({ ...rest, spec: { ...(spec as object), syncPolicy: { automated: {} } } });
    const { heading } = await review({ ...twice, "argo/a.yaml": keeping }, { "shop/claim.yaml": undefined });
    expect(heading).toMatch(/^Apply will lose data: 1 to delete/);
  });

  /** Renames the source folder, and corrects only one declaration. */
  function moveSource(before: Files, file: string): ReturnType<typeof check> {
    const repository = createHistory(before, { [file]: printApplication("shop", "store") });
    repository.git("mv", "shop", "store");
    return check(repository, "markdown");
  }

  test("does not fail for the declaration that a move leaves behind", async () => {
    const { code, stdout: text } = await moveSource(twice, "argo/b.yaml");
    expect([code, text]).toEqual([
      0,
      expect.stringMatching(/^### .*not checked.*will fail if it is deployed: shop is not in/s),
    ]);
  });

  test("fails if the move is made only in what is named as a copy", async () => {
    const before = { ...shop, "argo/shop.yaml": shopApplication, "argo/shop-old.yaml": shopApplication };
    expect((await moveSource(before, "argo/shop-old.yaml")).code).toBe(1);
  });

  test("fails if the other declaration is deleted", async () => {
    expect((await review(twice, { "argo/b.yaml": undefined, "shop/kustomization.yaml": list("typo.yaml") })).code).toBe(
      1,
    );
  });

  test("fails if both declarations do", async () => {
    expect((await review(twice, { "shop/kustomization.yaml": list("typo.yaml") })).code).toBe(1);
  });

  test("creates nothing through a new copy", async () => {
    const { heading } = await review(appOfApps, { "drafts/shop.yaml": shopApplication });
    expect(heading).toMatch(/^Apply plan: \d out of scope \(undeployed\); 1 changed file not checked/);
  });
});

describe("an error that the base has too", () => {
  const { spec, ...rest } = application("wiki", "wiki");
  const { source } = spec as { source: object };
  const leftover = toYaml({
    ...rest,
    spec: { ...(spec as object), source: { ...source, helm: { valueFiles: ["/values.yaml"] } } },
  });
  const values = { "values.yaml": "level: info\n" };
  const editValues = { "values.yaml": "level: debug\n" };

  test("is a warning for an Application without a source that nothing applies", async () => {
    const { code, text } = await review({ ...values, "argo/wiki.yaml": leftover }, editValues);
    expect([code, text]).toEqual([
      0,
      expect.stringMatching(/^### .*1 not checked.*base branch already had.*will fail if it is deployed/s),
    ]);
  });

  test.each<[string, Files, Tree]>([
    ["a deployer applies it", { ...appOfApps, ...values, "apps/wiki.yaml": leftover }, editValues],
    [
      "the change edits it",
      { ...values, "argo/wiki.yaml": leftover },
      { "argo/wiki.yaml": leftover.replace("true", "false") },
    ],
  ])("counts, and is called old, if %s", async (_, before, change) => {
    const { code, text } = await review(before, change);
    expect([code, text]).toEqual([1, expect.stringContaining("The base branch has this error too")]);
  });

  test("is not claimed for a new error", async () => {
    const { code, text } = await review(appOfApps, { "shop/kustomization.yaml": list("typo.yaml") });
    expect([code, text]).toEqual([1, expect.not.stringContaining("The base branch has")]);
  });

  test("is a gap if it is a syntax error in a manifest that nothing reads", async () => {
    const before = {
      ...appOfApps,
      "drafts/a.yaml": printSettings("info"),
      "drafts/b.yaml": `${printSettings("info")}\nbad: %\n`,
    };
    const { code, heading } = await review(before, { "drafts/a.yaml": printSettings("debug") });
    expect([code, heading]).toEqual([0, expect.stringContaining("not checked")]);
    expect((await review(before, { "drafts/b.yaml": `${printSettings("debug")}\nbad: %\n` })).code).toBe(2);
  });
});

describe("a kustomization that no deployer builds", () => {
  const deployed = {
    ...shop,
    "shop/kustomization.yaml": list("settings.yaml", "claim.yaml"),
    "argo/shop.yaml": shopApplication,
  };
  const gathered = { ...deployed, "all/kustomization.yaml": list("../shop") };

  test("does not repeat the change of a deployer", async () => {
    expect((await review(gathered, editSettings)).heading).toMatch(
      /^Apply plan: 1 to update, \d unchanged, 1 out of scope/,
    );
  });

  test("shows a change of its own to the same object", async () => {
    const change = { ...editSettings, "all/kustomization.yaml": `${list("../shop")}commonAnnotations: {team: a}\n` };
    expect(
      (await plan(createHistory(gathered, change))).filter((line) => line === "update ConfigMap settings"),
    ).toHaveLength(2);
  });

  const withSpare = { ...gathered, "all/spare.yaml": printObjects(configMap("spare")) };
  const listSpare = { "all/kustomization.yaml": list("../shop", "spare.yaml") };

  test("is listed if only a new entry adds an object", async () => {
    const { heading, text } = await review(withSpare, listSpare);
    expect(heading).toMatch(/^Apply plan: .*1 changed file not checked/);
    expect(text).toMatch(/no Application or Kustomization builds all.*^\+kind: ConfigMap/ms);
  });

  test("creates that object if it has a manager", async () => {
    const before = { ...withSpare, ".field-ownership.yaml": "paths: [{path: all/, manager: kubectl}]\n" };
    expect(await plan(createHistory(before, listSpare))).toEqual(["create ConfigMap spare"]);
  });
});

describe("a deployer object that leaves its deployer, or is never listed,", () => {
  test("is deleted, and creates nothing in its new folder", async () => {
    const change = { ...move(appOfApps, "apps/shop", "parked/shop"), ...move(shop, "shop/", "parked/shop/") };
    const { code, heading } = await review(appOfApps, change);
    expect([code, heading]).toEqual([0, expect.stringMatching(/1 to delete/)]);
    expect(heading).not.toContain("to create");
  });

  test("has its objects listed", async () => {
    const before = {
      "cluster/apps.yaml": toYaml(fluxKustomization("apps", "./apps")),
      "apps/kustomization.yaml": list("other.yaml"),
      "apps/other.yaml": printObjects(configMap("other")),
    };
    const { heading, text } = await review(before, {
      ...shop,
      "apps/shop/ks.yaml": toYaml(fluxKustomization("shop", "./shop")),
    });
    expect(heading).toMatch(/^Apply plan: 3 out of scope.*changed files not checked/);
    expect(text).toContain("nothing deploys Kustomization shop");
  });
});

describe("a root that moves to another folder", () => {
  test("creates nothing, and is no all-clear", async () => {
    const { heading } = await review(appOfApps, move(appOfApps, "argo/", "setup/"));
    expect(heading).toBe("Apply plan: 1 unchanged; 1 changed file not checked");
  });

  test("still loses what the change removes from its source", async () => {
    const before = { ...shop, "argo/shop.yaml": shopApplication };
    const { heading } = await review(before, { ...move(before, "argo/", "setup/"), "shop/claim.yaml": undefined });
    expect(heading).toMatch(/^Apply will lose data: 1 to delete/);
  });

  test("stays the same if it applies itself", async () => {
    const createCluster = (name: string): Files => ({
      [`clusters/${name}/sync.yaml`]: toYaml(fluxKustomization("root", `./clusters/${name}`)),
      [`clusters/${name}/settings.yaml`]: printSettings("info"),
    });
    const before = createCluster("first");
    const { heading } = await review(before, {
      ...move(before, "clusters/first", "clusters/home"),
      ...createCluster("home"),
    });
    expect(heading).toMatch(/^Apply plan: 1 to update, 1 unchanged/);
  });
});

describe("an object that may have been applied by hand", () => {
  const project = toYaml({
    apiVersion: "argoproj.io/v1alpha1",
    kind: "AppProject",
    metadata: { name: "team", namespace: "argocd" },
    spec: {},
  });

  test.each<[string, Files, Tree]>([
    ["moves into a source", { "argo/team.yaml": project }, { "argo/team.yaml": undefined, "apps/team.yaml": project }],
    [
      "gets an Application",
      { "projects/team.yaml": project },
      { "apps/projects.yaml": printApplication("projects", "projects") },
    ],
  ])("is not known to be new when it %s", async (_, files, change) => {
    const repository = createHistory({ ...appOfApps, ...files }, change);
    expect(await plan(repository)).toContain("notChecked AppProject team");
    expect(await (await openEditor(repository)).viewWith("not checked")).toContain("team");
  });

  test("is new in the folder of another stage", async () => {
    const before = {
      "staging/settings.yaml": printSettings("info"),
      "staging/a.yaml": project,
      "prod/a.yaml": project,
    };
    expect(await plan(createHistory(before, move(before, "staging/settings", "prod/settings")))).toEqual([
      "create ConfigMap settings",
    ]);
  });
});

test("a chart that applies itself is not new when it first names this repository", async () => {
  const root = printApplication("root", "apps");
  const before = {
    "apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n",
    "apps/templates/root.yaml": root.replace(/https:\/\/[^\s"]+/, "https://git.example.com/acme/former.git"),
  };
  expect((await review(before, { "apps/templates/root.yaml": root })).heading).toMatch(/^Apply plan: \d not checked/);
});
