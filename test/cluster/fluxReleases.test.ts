/**
 * What helm-controller decides for a HelmRelease, with charts that the real Helm renders. The cluster objects were
 * recorded.
 */
import { symlinkSync } from "node:fs";
import path from "node:path";
import { describe, expect, inject, test } from "vitest";
import { claim, config, print } from "../support/argoCommit.ts";
import { checkFleet, type Edits } from "../support/fleet.ts";
import { checkChange, createFluxFiles, createSource } from "../support/fluxChange.ts";
import { folderWith } from "../support/folder.ts";
import { sampleInShortRun } from "../support/shortRun.ts";

const tools = folderWith().root;
symlinkSync(path.join(inject("deployers"), "helm4"), path.join(tools, "helm"));

const check = (name: string, edits: Edits = {}) => checkFleet(name, edits, { path: tools });
const releaseFile = "apps/base/shop/release.yaml";
const storageOption = "  storageNamespace: flux-system\n";

describe("a reinstall", () => {
  const replaced = [
    "shop: replace Deployment web",
    "shop: replace PersistentVolumeClaim data",
    "shop: replace Service web",
  ];

  test.each<[string, Edits]>([
    ["storageNamespace", {}],
    ["releaseName", { [releaseFile]: [storageOption, "  releaseName: store\n"] }],
    ["targetNamespace, which renames the release", { [releaseFile]: [storageOption, "  targetNamespace: shop\n"] }],
    [
      "the chart's name",
      { [releaseFile]: [storageOption, ""], "charts/shop/Chart.yaml": ["name: shop", "name: store"] },
    ],
  ])("follows a change of %s", async (_, edits) => {
    const { changes, decisions, report } = await check("release-reinstall", edits);
    expect([changes.toSorted(), decisions]).toEqual([replaced, { shop: "reinstall" }]);
    expect(report.findings.filter(({ dataLoss }) => dataLoss).map(({ object }) => object?.name)).toContain("data");
  });

  test("into another namespace deletes only the old objects that name theirs", async () => {
    const { changes, findings } = await check("release-reinstall", {
      [releaseFile]: [storageOption, "  targetNamespace: flux-system\n"],
      "charts/shop/templates/pvc.yaml": ["  name: data\n", "  name: data\n  namespace: {{ .Release.Namespace }}\n"],
    });
    expect(changes.filter((change) => change.includes("delete"))).toHaveLength(1);
    expect(changes).toEqual(
      expect.arrayContaining(["shop: create PersistentVolumeClaim data", "shop: delete PersistentVolumeClaim data"]),
    );
    expect(findings).toContainEqual(
      expect.stringMatching(/Data loss: .*delete PersistentVolumeClaim shop\/data.*Flux uninstalls release shop/),
    );
  });

  test("is not needed with chartNameChangeStrategy: InPlaceUpdate", async () => {
    const { decisions } = await check("release-reinstall", {
      [releaseFile]: [/ {2}storageNamespace.*?\n(.*upgrade:\n)/s, "$1    chartNameChangeStrategy: InPlaceUpdate\n"],
      "charts/shop/Chart.yaml": ["name: shop", "name: store"],
    });
    expect(decisions).toEqual({ shop: "upgrade" });
  });
});

describe("changed templates", () => {
  test("start no upgrade while the version stays", async () => {
    const { changes, decisions, findings } = await check("no-upgrade-happens");
    expect(changes).toEqual(["shop: update Deployment web (deferred)", "shop: delete Service web (deferred)"]);
    expect(decisions).toEqual({ shop: "nothing" });
    expect(findings).toContainEqual(
      expect.stringMatching(/^warning deferred-apply: No upgrade of shop starts.*raise the version/),
    );
  });

  test.each<[string, Edits]>([
    ["a new version", { "charts/shop/Chart.yaml": ["1.0.0", "1.0.1"] }],
    [
      "reconcileStrategy: Revision",
      { [releaseFile]: ["      sourceRef:", "      reconcileStrategy: Revision\n      sourceRef:"] },
    ],
  ])("are released with %s", async (_, edits) => {
    const { changes, decisions, findings } = await check("no-upgrade-happens", edits);
    expect([changes.at(-1), decisions]).toEqual(["shop: delete Service web", { shop: "upgrade" }]);
    expect(findings).not.toContainEqual(expect.stringMatching(/deferred-apply/));
  });

  test.each<[string, Edits]>([
    ["other values", { [releaseFile]: ["1.0.1", "1.0.2"] }],
    ["commonMetadata", { [releaseFile]: [/$/, "  commonMetadata: {labels: {team: a}}\n"] }],
  ])("are left out of an upgrade for %s", async (_, edits) => {
    const { changes, decisions, findings } = await check("no-upgrade-happens", edits);
    expect(decisions).toEqual({ shop: "upgrade" });
    expect(changes).not.toContain("shop: update Deployment web");
    expect(findings).toContainEqual(
      expect.stringMatching(
        /^warning deferred-apply: .*Deployment.* and Service.* are not released.*Raise the version/,
      ),
    );
  });

  test("start no upgrade if the same values move to a ConfigMap", async () => {
    const values =
      "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: values}\ndata: {values.yaml: 'tag: 1.0.1'}\n";
    const edit = [/ {2}values:.*/s, `  valuesFrom: [{kind: ConfigMap, name: values}]\n${values}`] as const;
    expect((await check("no-upgrade-happens", { [releaseFile]: edit })).decisions).toEqual({ shop: "nothing" });
  });
});

test("a template that does not render fails nothing while no upgrade starts", async () => {
  const { code, findings } = await check("no-upgrade-happens", {
    "charts/shop/templates/broken.yaml": "a: {{ .Values.no.such }}\n",
  });
  expect(findings).toContainEqual(
    expect.stringMatching(/^warning build-fails: .*will fail once the chart version or the values change/),
  );
  expect(code).toBe(0);
});

test("a release whose own object is not applied still follows its chart", async () => {
  const { changes, decisions } = await check("release-reinstall", {
    "live.yaml": [/(path: \.\/apps\/prod\n)/, "$1    suspend: true\n"],
    [releaseFile]: [storageOption, "  maxHistory: 3\n"],
    "charts/shop/Chart.yaml": ["name: shop", "name: store"],
  });
  expect(decisions).toEqual({ apps: "nothing", shop: "reinstall" });
  expect(changes).toContain("shop: replace PersistentVolumeClaim data");
});

test("a failed upgrade may uninstall the release", async () => {
  const { findings } = await check("release-reinstall", {
    [releaseFile]: [
      / {2}storageNamespace.*?\n(.*upgrade:\n)(.*)/s,
      "$1    remediation: {retries: 1, strategy: uninstall}\n$2    replicas: -1\n",
    ],
  });
  expect(findings).toContainEqual(
    expect.stringMatching(/Data loss: .* may uninstall the release, with PersistentVolumeClaim/),
  );
});

test("a duplicate key fails the post-rendering", async () => {
  const { code, report } = await check("duplicate-key-in-chart");
  expect(report.findings.filter(({ severity }) => severity === "error")).toMatchObject([
    { code: "build-fails", file: "charts/shop/templates/deployment.yaml", range: { start: { line: 7 } } },
  ]);
  expect(code).toBe(1);
});

describe("a changed CRD in crds/", () => {
  test("is applied before its resources", async () => {
    const { code, changes } = await check("chart-crds-upgraded");
    expect(changes).toEqual(
      expect.arrayContaining([
        "shop: update CustomResourceDefinition widgets.acme.example.test",
        "shop: update Widget one",
      ]),
    );
    expect(code).toBe(0);
  });

  test("stays with crds: Skip", async () => {
    const { changes } = await check("chart-crds-upgraded", {
      [releaseFile]: ["  upgrade:\n", "  upgrade:\n    crds: Skip\n"],
    });
    expect(changes).toContain("shop: fail Widget one");
  });
});

describe("a release's own commit", () => {
  const checkCase = (name: string, edits: Edits = {}) => checkFleet(name, edits, { path: tools, isFleet: false });

  test("may lose a claim if the chart arrives before the value that keeps it", async () => {
    const { changes, findings } = await checkCase("chart-before-values");
    expect(changes).toContain("shop: replace PersistentVolumeClaim data (uncertain)");
    expect(findings).toEqual([
      expect.stringMatching(/Data loss: .* may delete PersistentVolumeClaim shop\/data: .*first add the new values/),
    ]);
  });

  test("says so if the old chart is not at hand", async () => {
    const { run } = await checkCase("chart-before-values", {
      "charts/shop/values.yaml": ["enabled: false", "enabled: true"],
    });
    const { stdout, stderr } = await run("check");
    expect(stdout + stderr).toContain("can get its new spec before its new chart");
  });

  test("keeps a value that somebody set in the cluster", async () => {
    const { stdout } = await (await checkCase("live-values-ignored")).run("diff");
    expect(stdout.match(/^[-+] .*/gm)?.map((line) => line.replace(/ +/, ""))).toEqual([
      ...["-tag: 1.0.1", "+tag: 1.1.0"],
      ...["-image: registry.example.com/web:1.0.1", "+image: registry.example.com/web:1.1.0"],
    ]);
  });

  test("does not restore an object that was deleted by hand", async () => {
    const { findings } = await checkCase("deleted-by-hand");
    expect(findings.filter((finding) => finding.includes("deferred-apply"))).toEqual([
      expect.stringMatching(
        /^warning deferred-apply: Deployment .*scaler is missing in the cluster.*Set driftDetection.mode: enabled/,
      ),
    ]);
  });
});

describe("a commit that changes a chart and the value that switches its claim on", () => {
  type Layout = "inline" | "a ConfigMap" | "a renamed ConfigMap" | "a tagged source" | "a new HelmChart";
  type State = readonly [condition: string, values: object];

  function createFiles(layout: Layout, major: number, [condition, values]: State) {
    const metadata = { name: layout === "a renamed ConfigMap" ? `values-${major}` : "values", namespace: "shop" };
    const sourceRef = {
      kind: "GitRepository",
      name: layout === "a tagged source" ? "charts" : "flux-system",
      namespace: "flux-system",
    };
    const spec = {
      chart: { spec: { chart: "./chart", sourceRef, ...(layout === "a new HelmChart" && { interval: `${major}h` }) } },
      ...(layout.endsWith("ConfigMap") ? { valuesFrom: [{ kind: "ConfigMap", name: metadata.name }] } : { values }),
    };
    return {
      ...createFluxFiles(
        { apiVersion: "helm.toolkit.fluxcd.io/v2", kind: "HelmRelease", metadata: { ...metadata, name: "shop" }, spec },
        { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "values.yaml": JSON.stringify(values) } },
        createSource("charts", { tag: `v${major}.0.0` }),
      ),
      "chart/Chart.yaml": `apiVersion: v2\nname: shop\nversion: ${major}.0.0\n`,
      "chart/templates/settings.yaml": print(config("settings")),
      "chart/templates/claim.yaml": `{{- if ${condition} }}\n${print(claim())}\n{{- end }}\n`,
    };
  }
  const always: State = ["true", { level: "info" }];
  const switched: State = [".Values.persistent", { persistent: true }];
  const renamed: State = [".Values.durable", { durable: true }];

  const cases: [Layout, string | undefined, State, State][] = [
    ["inline", "first change the chart, then the values", switched, always],
    ["a ConfigMap", "Remove old values only after", switched, renamed],
    ["a renamed ConfigMap", "first add the new values beside the old ones", always, switched],
    ["a tagged source", "Remove old values only after", switched, renamed],
    ["a tagged source", undefined, always, switched],
    ["a new HelmChart", undefined, switched, always],
  ];

  test.each(sampleInShortRun("layouts of a release", cases, 6))(
    "with %s advises: %s",
    async (layout, advice, before, after) => {
      const variables = { PATH: `${tools}${path.delimiter}${process.env.PATH}` };
      const losses = await checkChange(createFiles(layout, 1, before), createFiles(layout, 2, after), variables);
      expect(losses).toEqual(advice === undefined ? [] : [expect.stringContaining(advice)]);
    },
  );
});
