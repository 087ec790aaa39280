/**
 * @module-tag kubectl
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { readSettings } from "../../../../server/editor/lsp/editorSettings.ts";
import { openSession } from "../../../../server/editor/session/openSession.ts";
import {
  application,
  applied,
  appliedByFlux,
  checkEnvironments,
  claim,
  clusterWith,
  fluxKustomization,
  toYaml,
} from "../../../support/environments.ts";
import { folderWith } from "../../../support/folder.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { startSession } from "../../../support/session.ts";

const folder = (files: Readonly<Record<string, string>>): string => folderWith({ ".git/HEAD": "", ...files }).root;

describe("a destination", () => {
  const dev = application("dev", "envs/dev");
  const prod = application("prod", "envs/prod", { name: "prod-eu" });
  const files = {
    "argo/apps.yaml": toYaml(dev, prod),
    "envs/dev/data.yaml": toYaml(claim("dev")),
    "envs/prod/data.yaml": toYaml(claim("prod")),
  };
  const inventory = { resources: [{ version: "v1", kind: "PersistentVolumeClaim", namespace: "shop", name: "old" }] };
  const hub = { objects: [applied(dev), applied(prod, undefined, inventory), applied(claim("dev"), "dev")] };

  test.each(["-R -f .", "-f argo/apps.yaml", "-f envs/prod/data.yaml"])(
    "that is not this cluster is not compared: %s",
    async (flags) => {
      const { code, units, report, stderr } = await checkEnvironments(folder(files), flags, hub);
      expect([code, report.findings]).toEqual([0, []]);
      expect(units).toContain("prod: other-target");
      expect(stderr).toContain(
        "not checked: Application prod deploys to the cluster prod-eu. Check that with its own --context",
      );
    },
  );

  test("is not compared in the editor either", async () => {
    const { session, root, open } = startSession(files, { cluster: clusterWith(hub) });
    open("envs/prod/data.yaml", readFileSync(path.join(root, "envs/prod/data.yaml"), "utf8"));
    await session.waitForLiveReads("envs/prod/data.yaml");
    expect(await session.getDiagnostics("envs/prod/data.yaml")).toEqual([]);
    const [plan] = await session.getPlans("envs/prod/data.yaml");
    expect(plan?.objects.map(({ notChecked }) => notChecked?.reason)).toEqual([
      "Application prod deploys to the cluster prod-eu",
    ]);
    session.dispose();
  });

  test("is proven by a tracking id, also for new objects and Applications; the hub's own units are set aside", async () => {
    const root = folder({
      ...files,
      "argo/mail.yaml": toYaml(application("mail", "mail", { name: "prod-eu" })),
      "mail/data.yaml": toYaml(claim("prod", "mail")),
      "envs/prod/new.yaml": toYaml(claim("prod", "new")),
    });
    const spoke = { objects: [applied(claim("prod"), "prod")], missingKinds: ["Application"] };
    const { code, units } = await checkEnvironments(root, "-R -f .", spoke);
    // Deletions stay unknown, since the Applications and their inventories are in the hub.
    expect(units).toEqual([
      "argo: other-target",
      "dev: other-target",
      "mail: create no-schema",
      "prod: unchanged create no-schema",
    ]);
    expect(code).toBe(0);
  });

  test.each([
    ["the context's name", { name: "test" }, {}],
    ["the context's address", { server: "https://test.example:6443/" }, {}],
    [
      "the context of its path",
      { name: "prod-eu" },
      { ".field-ownership.yaml": "paths:\n- {path: envs/prod/**, context: test}\n" },
    ],
  ])("is proven by %s", async (_, destination, config) => {
    const root = folder({
      ...files,
      ...config,
      "argo/apps.yaml": toYaml(application("prod", "envs/prod", destination)),
    });
    expect((await checkEnvironments(root, "-f argo/apps.yaml --context test", {})).units).toContain("prod: create");
  });

  test("in spec.kubeConfig is not compared", async () => {
    const remote = fluxKustomization("prod", "./envs/prod", { kubeConfig: { secretRef: { name: "prod" } } });
    const root = folder({ "flux/prod.yaml": toYaml(remote), "envs/prod/data.yaml": toYaml(claim("prod")) });
    const check = async (tracker: string) =>
      (await checkEnvironments(root, "-R -f .", { objects: [appliedByFlux(claim("dev"), tracker)] })).units;
    expect(await check("dev")).toContain("prod: other-target");
    expect(await check("prod")).toContain("prod: fail");
  });
});

describe("Flux clusters", () => {
  const declare = (name: string) => [
    fluxKustomization("apps", `./apps/${name}`),
    fluxKustomization("infra", "./infra"),
  ];
  const files = {
    "clusters/dev/all.yaml": toYaml(...declare("dev")),
    "clusters/prod/all.yaml": toYaml(...declare("prod")),
    "apps/dev/data.yaml": toYaml(claim("dev")),
    "apps/prod/data.yaml": toYaml(claim("prod")),
    "infra/data.yaml": toYaml(claim("any", "infra")),
  };
  const objects = [
    ...declare("dev").map((object) => applied(object)),
    appliedByFlux(claim("dev"), "apps"),
    appliedByFlux(claim("any", "infra"), "infra"),
  ];

  test("another cluster's folder and all that it declares are one line", async () => {
    const { code, units, stderr } = await checkEnvironments(folder(files), "-R -f .", { objects });
    expect(units.filter((unit) => unit.endsWith("other-target"))).toEqual([
      "apps: other-target",
      "clusters/prod/all.yaml: other-target",
      "infra: other-target",
    ]);
    expect(units.filter((unit) => unit.endsWith("unchanged"))).toHaveLength(3);
    expect(stderr.match(/^not checked: .*/gm)).toEqual([
      expect.stringContaining("2 Kustomizations and 1 file are for other clusters"),
    ]);
    expect(code).toBe(0);
  });

  test("a broken build of another cluster is a warning", async () => {
    const root = folder({ ...files, "apps/prod/kustomization.yaml": "resources: [data.yaml, gone.yaml]\n" });
    const { code, report } = await checkEnvironments(root, "-R -f .", { objects });
    expect(report.findings).toMatchObject([
      { code: "build-fails", severity: "warning", message: expect.stringContaining("will fail in its own cluster: ") },
    ]);
    expect(code).toBe(0);
  });

  test.each(["-f clusters/prod/all.yaml", "-f clusters/prod"])("is checked if it is named: %s", async (flags) => {
    const { code, stderr } = await checkEnvironments(folder(files), flags, { objects });
    expect(stderr).toContain("Kustomization apps applies another folder in this cluster");
    expect(code).toBe(1);
  });
});

describe("overlays of one base", () => {
  const overlay = (storageClassName: string): string =>
    toYaml({
      resources: ["../../base"],
      patches: [{ patch: JSON.stringify({ ...claim(""), spec: { storageClassName } }) }],
    });
  const base = { "base/kustomization.yaml": "resources: [data.yaml]\n", "base/data.yaml": toYaml(claim("base")) };
  const files = {
    ...base,
    "overlays/prod/kustomization.yaml": overlay("prod"),
    "overlays/test/kustomization.yaml": overlay("test"),
  };
  const prod = { objects: [applied(claim("prod"))] };

  test("the one that contradicts the live objects is set aside, and counted", async () => {
    const { code, units, stderr } = await checkEnvironments(folder(files), "-R -f . --strict", prod);
    expect(units).toEqual(["overlays/prod: unchanged", "overlays/test: other-target"]);
    expect(stderr).toContain(
      'overlays/test seems to be for another cluster: this one runs overlays/prod. To decide it yourself, set "overlay"',
    );
    expect(code).toBe(1);
  });

  test("the editor decides the same, for the base and for each overlay's own file", async () => {
    const root = folder(files);
    const session = openSession({
      settings: readSettings({ cluster: { connect: "auto" } }),
      disk: { roots: [root], liveGlobs: [] },
      cluster: async () => clusterWith(prod),
      ...{ trusted: true, now: Date.now, debounceMs: 0, diskTimeoutMs: 60_000 },
    });
    async function planInEditor(name: keyof typeof files): Promise<readonly string[]> {
      session.open({ uri: name, path: path.join(root, name), text: files[name], version: 1 });
      await session.waitForLiveReads(name);
      expect(await session.getDiagnostics(name)).toEqual([]);
      return (await session.getPlans(name)).map(
        ({ unit, objects }) => `${unit.name}: ${objects.map(({ action }) => action)}`,
      );
    }
    expect(await planInEditor("base/data.yaml")).toEqual(["overlays/prod: unchanged"]);
    expect(await planInEditor("overlays/test/kustomization.yaml")).toEqual(["overlays/test: notChecked"]);
    expect(await planInEditor("overlays/prod/kustomization.yaml")).toEqual(["overlays/prod: unchanged"]);
    expect((await session.getStatus("overlays/test/kustomization.yaml"))?.tooltip).toContain(
      "seems to be for another cluster",
    );
    session.dispose();
  });

  test.each(["-k overlays/test", "-R -f overlays/test"])("a named one is checked: %s", async (flags) => {
    expect((await checkEnvironments(folder(files), flags, prod)).units).toEqual(["overlays/test: fail"]);
  });

  test("the user's choice puts the other out of scope", async () => {
    const root = folder({ ...files, ".field-ownership.yaml": "paths:\n- {path: base/**, overlay: overlays/prod}\n" });
    const { units } = await checkEnvironments(root, "-R -f .", { objects: [applied(claim("old"))] });
    expect(units).toEqual(["overlays/prod: fail", "overlays/test: outOfScope"]);
  });

  test("without evidence both are checked, and a note says that they compete", async () => {
    const { units, stderr } = await checkEnvironments(folder(files), "-R -f .", { objects: [applied(claim("old"))] });
    expect(units).toEqual(["overlays/prod: fail", "overlays/test: fail"]);
    expect(stderr).toContain("apply the same objects, so one may be for another cluster");
  });

  test("an edit does not make the cluster's own overlay look like another's", async () => {
    const { root, write } = repositoryWith({ ...files, "overlays/test/kustomization.yaml": overlay("prod") });
    write("overlays/prod/kustomization.yaml", overlay("new"));
    expect((await checkEnvironments(root, "-R -f .", prod)).units).toContain("overlays/prod: fail");
  });

  test("a change to another environment is set aside, although its competitor is not in the run", async () => {
    const { root, write } = repositoryWith(files);
    write("overlays/test/kustomization.yaml", overlay("new"));
    expect((await checkEnvironments(root, "-R -f . --changed-since HEAD", prod)).units).toEqual([
      "overlays/test: other-target",
    ]);
  });

  const inNamespace = (name: string) => ({
    [`overlays/${name}/kustomization.yaml`]: `namespace: ${name}\nresources: [../../base]\n`,
  });
  const tenants = { ...base, ...inNamespace("a"), ...inNamespace("b") };
  const runsA = { objects: [applied(claim("base", "data", "a"))], missingNamespaces: ["b"] };

  test("one without objects and namespace is set aside, if another runs here", async () => {
    expect((await checkEnvironments(folder(tenants), "-R -f .", runsA)).units).toEqual([
      "overlays/a: unchanged",
      "overlays/b: other-target",
    ]);
  });

  test("a first install still fails", async () => {
    const empty = await checkEnvironments(folder(tenants), "-R -f .", { missingNamespaces: ["a", "b"] });
    expect(empty.units).toEqual(["overlays/a: fail", "overlays/b: fail"]);
    const { root, write } = repositoryWith({ ...base, ...inNamespace("a") });
    for (const [name, text] of Object.entries(inNamespace("b"))) write(name, text);
    expect((await checkEnvironments(root, "-R -f .", runsA)).units).toContain("overlays/b: fail");
  });
});

test("folders of plain manifests, and Applications of another Argo CD, are told apart by the live objects", async () => {
  const envs = { "envs/dev/a.yaml": toYaml(claim("dev")), "envs/prod/b.yaml": toYaml(claim("prod")) };
  const plain = await checkEnvironments(folder(envs), "-R -f .", { objects: [applied(claim("dev"))] });
  expect(plain.units).toEqual(["envs/dev/a.yaml: unchanged", "envs/prod/b.yaml: other-target"]);
  const dev = application("dev", "envs/dev");
  const prod = application("prod", "envs/prod");
  const root = folder({ ...envs, "argo/dev/app.yaml": toYaml(dev), "argo/prod/app.yaml": toYaml(prod) });
  const argo = await checkEnvironments(root, "-R -f .", { objects: [applied(dev), applied(claim("dev"), "dev")] });
  expect(argo.units).toEqual(expect.arrayContaining(["dev: unchanged", "prod: other-target"]));
});

describe.each([
  ["Application", application, applied],
  ["Kustomization", fluxKustomization, appliedByFlux],
])("a committed %s beside a live one, with which it shares an object", (_, declare, appliedBy) => {
  const settings = (queue: string) => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "settings", namespace: "shop" },
    data: { queue },
  });
  const till = {
    "deploy/till.yaml": toYaml(declare("till", "apps/till")),
    "apps/till/settings.yaml": toYaml(settings("till")),
  };
  const stock = {
    "deploy/stock.yaml": toYaml(declare("stock", "apps/stock")),
    "apps/stock/settings.yaml": toYaml(settings("stock")),
    "apps/stock/invalid.yaml": toYaml(claim("any", "Not_A_Name")),
  };
  const cluster = { objects: [applied(declare("till", "apps/till")), appliedBy(settings("till"), "till")] };

  test("is checked", async () => {
    const { code, report } = await checkEnvironments(
      repositoryWith({ ...till, ...stock }).root,
      "-R -f deploy -f apps",
      cluster,
    );
    expect([code, report.findings.map((finding) => finding.code)]).toEqual([
      1,
      expect.arrayContaining(["shared-object"]),
    ]);
  });

  test("is checked in the editor", async () => {
    const { session, open } = startSession({ ".git/HEAD": "", ...till, ...stock }, { cluster: clusterWith(cluster) });
    open("apps/stock/settings.yaml", stock["apps/stock/settings.yaml"]);
    await session.waitForLiveReads("apps/stock/settings.yaml");
    expect((await session.getDiagnostics("apps/stock/settings.yaml"))?.map(({ code }) => code)).toContain(
      "shared-object",
    );
    session.dispose();
  });

  test("is set aside if the base already had it", async () => {
    const { root, write } = repositoryWith({ ...till, ...stock });
    write("apps/stock/settings.yaml", toYaml(settings("other")));
    expect((await checkEnvironments(root, "-R -f . --changed-since HEAD", cluster)).units).toEqual([
      "stock: other-target",
    ]);
  });
});
