/** Files checked together are applied together: one may define what another needs, or overwrite what another sets. */

import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { runCommandLine } from "../../../server/cli/run.ts";
import type { Cluster } from "../../../server/io/cluster/ports.ts";
import { allClear } from "../../support/allClear.ts";
import { createFakeCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";

const configMap = (name: string, namespace: string, data = "mode: fast"): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n  namespace: ${namespace}\ndata: {${data}}\n`;
const namespace = (name: string): string => `apiVersion: v1\nkind: Namespace\nmetadata: {name: ${name}}\n`;

async function check(
  tree: Readonly<Record<string, string>>,
  flags = "-f .",
  cluster: Cluster = createFakeCluster({ gone: "missing" }).cluster,
  stdin = "",
): Promise<{ readonly code: number; readonly stdout: string }> {
  const { root } = folderWith(tree);
  const out: string[] = [];
  const code = await runCommandLine(`check ${flags}`.split(" "), {
    cwd: root,
    variables: {},
    isStdoutTerminal: false,
    stdout: (text) => void out.push(text),
    stderr: () => undefined,
    stdin: async () => Buffer.from(stdin),
    now: () => Date.parse("2026-11-30T12:00:00Z"),
    cluster: async () => cluster,
    version: () => "1.2.3",
  });
  return { code, stdout: out.join("") };
}

/** A path with forward slashes. */
function withSlashes(text: string): string {
  return text.replaceAll("\\", "/");
}

async function findings(
  tree: Readonly<Record<string, string>>,
  flags = "-f .",
  cluster?: Cluster,
  stdin?: string,
): Promise<readonly string[]> {
  const { stdout } = await check(tree, `${flags} --field-manager ci -o json`, cluster, stdin);
  return (JSON.parse(stdout) as JsonReport).findings.map(
    ({ file, code, message }) => `${withSlashes(file)} ${code}: ${message}`,
  );
}

test("a missing namespace is an error with the server's message", async () => {
  const { code, stdout } = await check(
    { "web.yaml": configMap("web", "gone") },
    "-f web.yaml --field-manager ci --verbose",
  );
  expect(stdout).toContain("✗ ConfigMap web: context test has no namespace gone [namespace-missing]\n    web.yaml:5\n");
  expect(stdout).toContain('will answer:\n    namespaces "gone" not found');
  expect(code).toBe(1);
});

test("an object that kubectl sends before its new Namespace is a warning", async () => {
  const tree = {
    "a.yaml": configMap("web", "gone"),
    "b.yaml": `${configMap("other", "gone")}---\n${namespace("gone")}`,
  };
  const message =
    "namespace-missing: Apply will fail the first time: kubectl sends this object before it creates namespace gone. Put the Namespace first, or apply twice";
  expect(await findings(tree)).toEqual([`a.yaml ${message}`, `b.yaml ${message}`]);
  expect(await findings(tree, "-R -f .")).toEqual([`b.yaml ${message}`]);
  expect(await check(tree)).toMatchObject({ code: 0, stdout: expect.stringContaining("3 to create, 2 warnings") });
  expect(await findings(tree, "-f .", createFakeCluster().cluster)).toEqual([]);
  expect(
    await findings({ ...tree, "kustomization.yaml": "resources: [a.yaml, b.yaml]\n" }, "-f a.yaml -f b.yaml"),
  ).toEqual([]);
  expect((await check(tree, "-f . --field-manager argocd-controller")).stdout).toMatch(allClear);
});

test("a namespace defined in an earlier checked file is not missing", async () => {
  const tree = {
    "a/web.yaml": configMap("web", "gone"),
    "b/space.yaml": `${namespace("gone")}---\n${configMap("other", "gone")}`,
  };
  expect(await findings(tree, "-f b -f a")).toEqual([]);
  expect(await findings(tree, "-f a")).toHaveLength(1);
  expect(await findings({ ...tree, "b/space.yaml": namespace("another") }, "-f a -f b")).toHaveLength(1);
});

test("a namespace is requested once, and not at all if its object exists or it cannot be deleted", async () => {
  const { cluster, asked } = createFakeCluster({ gone: "missing" });
  const tree = {
    "a.yaml": `${configMap("one", "gone")}---\n${configMap("two", "gone")}`,
    "b.yaml": `${configMap("three", "gone")}---\n${configMap("four", "default")}`,
  };
  expect((await findings(tree, "-f .", cluster)).map((text) => text.split(":")[0])).toEqual([
    "a.yaml namespace-missing",
    "a.yaml namespace-missing",
    "b.yaml namespace-missing",
  ]);
  expect(asked.filter((one) => ["test: gone", "test: default"].includes(one))).toEqual(["test: gone"]);
});

test("a terminating namespace rejects new objects, even if a file defines it", async () => {
  const { cluster } = createFakeCluster({ going: "terminating" });
  const tree = { "web.yaml": `${namespace("going")}---\n${configMap("web", "going")}` };
  expect(await findings(tree, "-f web.yaml", cluster)).toEqual([
    "web.yaml namespace-terminating: Apply will fail: namespace going is being deleted in context test. Wait until it is gone, then create it again",
  ]);
});

test.each([
  ["denied", { state: "denied", message: "namespaces is forbidden" }],
  ["unreachable", { state: "unreachable", message: "connection refused" }],
] as const)("an unreadable namespace gives no finding: %s", async (_, failure) => {
  const { cluster } = createFakeCluster({ gone: "missing" });
  const silent: Cluster = {
    ...cluster,
    get: async (target, key, signal) => {
      const answer = await cluster.get(target, key, signal);
      return key.kind === "Namespace" && "source" in answer ? { ...failure, source: answer.source } : answer;
    },
  };
  expect(await findings({ "web.yaml": configMap("web", "gone") }, "-f web.yaml", silent)).toEqual([]);
});

test("-n conflicts only with a different explicit namespace on a namespaced object", async () => {
  const tree = {
    "web.yaml": `${configMap("web", "shop")}---\n${configMap("same", "staging")}---\n${namespace("shop")}---\n${configMap("none", "").replace("  namespace: \n", "")}`,
    ".field-ownership.yaml": "paths:\n- {path: '**', namespace: elsewhere}\n",
  };
  expect(await findings(tree, "-f web.yaml -n staging")).toEqual([
    "web.yaml namespace-mismatch: Apply will fail: the file says namespace shop, and -n says staging. Drop the flag, or make the two agree",
  ]);
  expect(await findings(tree, "-f web.yaml")).toEqual([]);
});

const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gadgets.shop.example.org}
spec:
  group: shop.example.org
  scope: Namespaced
  names: {plural: gadgets, kind: Gadget}
  versions: [{name: v1, served: true, storage: true}]
`;

test("a kind unknown to the cluster is an error, unless a checked file defines it", async () => {
  const { cluster } = createFakeCluster();
  const without: Cluster = {
    ...cluster,
    get: async (target, key, signal) => {
      const answer = await cluster.get(target, key, signal);
      return key.kind === "Gadget" && "source" in answer
        ? { state: "noSuchKind", source: answer.source, message: "unknown" }
        : answer;
    },
  };
  const tree = {
    "g.yaml": "apiVersion: shop.example.org/v1\nkind: Gadget\nmetadata: {name: g, namespace: shop}\n",
    "z/crd.yaml": definition,
  };
  expect(await findings(tree, "-f g.yaml", without)).toEqual([
    "g.yaml unknown-kind: Apply will fail: context test has no kind Gadget at shop.example.org/v1. Install its CRD first, or correct apiVersion and kind",
  ]);
  expect(await findings(tree, "-f g.yaml -f z", without)).toEqual([]);
  expect(await findings(tree, "-f g.yaml --crds z", without)).toEqual([]);
});

describe("one object in two files", () => {
  const tree = {
    "a.yaml": configMap("web", "shop", "a: one, b: one"),
    "b.yaml": `${configMap("other", "shop")}---\n${configMap("web", "shop", "a: two")}`,
  };

  test("is a warning at the second, with the location of the first", async () => {
    const { code, stdout } = await check(tree, "-f a.yaml -f b.yaml --field-manager ci");
    expect(stdout).toContain(
      "! ConfigMap web: Apply will delete data.b: only the same object in a.yaml has it\n    b.yaml:11\n",
    );
    expect(stdout).toContain(" a.yaml:1: the first one");
    expect(stdout).toContain("If two writers share the object, give each its own field manager");
    expect(stdout.match(/^! /gm)).toHaveLength(1);
    expect(code).toBe(0);
  });

  test("fails if the second changes an immutable field of the object that the first creates", async () => {
    const secret = (type: string): string =>
      `apiVersion: v1\nkind: Secret\nmetadata: {name: web, namespace: shop}\n${type}\n`;
    const { code, stdout } = await check({ "a.yaml": secret("type: shop/a"), "b.yaml": secret("type: shop/b") });
    expect(stdout).toContain("✗ Secret web: a.yaml creates this object first, and type can't change after that");
    expect(stdout).toContain("will fail: 1 error.");
    expect(code).toBe(1);
    expect(await check({ "a.yaml": secret(""), "b.yaml": secret("type: Opaque") })).toMatchObject({ code: 0 });
  });

  test("fails if the two differ in a selector", async () => {
    const deployment = (app: string): string =>
      `apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  selector: {matchLabels: {app: ${app}}}\n  template:\n    metadata: {labels: {app: ${app}}}\n    spec: {containers: [{name: web, image: web}]}\n`;
    expect(await findings({ "a.yaml": deployment("a"), "b.yaml": deployment("b") })).toEqual([
      expect.stringMatching(/^b.yaml same-object-twice: Apply will fail: .*selector can't change/),
    ]);
    expect(await check({ "a.yaml": deployment("a"), "b.yaml": deployment("a") })).toMatchObject({ code: 0 });
  });

  test("follows the order of the arguments", async () => {
    expect(await findings(tree, "-f b.yaml -f a.yaml")).toEqual([
      expect.stringMatching(/^a.yaml same-object-twice: .* b.yaml defines it earlier/),
    ]);
  });

  test("a third copy names the second, and both point to the first", async () => {
    const third = { ...tree, "c.yaml": configMap("web", "shop", "b: three") };
    const { stdout } = await check(third, "-f . --field-manager ci");
    expect(stdout).toContain("Apply will delete data.a: only the same object in b.yaml has it\n    c.yaml:4\n");
    expect(stdout.match(/a.yaml:1: the first one/g)).toHaveLength(2);
  });

  test.each([
    ["another namespace", { "b.yaml": configMap("web", "other") }],
    [
      "another kind",
      { "b.yaml": configMap("web", "shop").replace("ConfigMap", "Secret").replace("\ndata", "\nstringData") },
    ],
    [
      "another cluster",
      { "b.yaml": configMap("web", "shop"), ".field-ownership.yaml": "paths:\n- {path: b.yaml, context: other}\n" },
    ],
    ["input of an overlay", { "b.yaml": configMap("web", "shop"), "kustomization.yaml": "resources: [b.yaml]\n" }],
    ["a file that does not parse", { "b.yaml": `${configMap("web", "shop")}x: [\n` }],
  ])("is not reported for %s", async (_, other) => {
    expect(await findings({ "a.yaml": configMap("web", "shop"), ...other }, "-f a.yaml -f b.yaml")).toEqual([]);
  });

  test("ignores the namespace of a cluster-scoped kind", async () => {
    const role = (space: string): string =>
      `apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: {name: r${space}}\nrules: []\n`;
    expect(
      await findings({ "a.yaml": role(", namespace: one"), "b.yaml": role(", namespace: two"), "c.yaml": role("") }),
    ).toEqual([
      expect.stringContaining("b.yaml same-object-twice"),
      expect.stringContaining("c.yaml same-object-twice"),
    ]);
  });

  test("an object without a namespace takes that of its path rule", async () => {
    const rules = "paths:\n- {path: '**', namespace: shop}\n";
    const bare = configMap("web", "").replace("  namespace: \n", "");
    expect(
      await findings({ "a.yaml": configMap("web", "shop"), "b.yaml": bare, ".field-ownership.yaml": rules }),
    ).toHaveLength(1);
    expect(await findings({ "a.yaml": configMap("web", "shop"), "b.yaml": bare })).toEqual([]);
  });
});

describe("one object in two files of a tree", () => {
  const web = configMap("web", "shop");
  test.each([
    ["separate folders", { "a/web.yaml": web, "b/web.yaml": web }, []],
    ["two variants in one folder", { "web.yaml": web, "web-test.yaml": web }, []],
    [
      "a kustomization each",
      {
        "a/web.yaml": web,
        "a/kustomization.yaml": "resources: [web.yaml]",
        "b/web.yaml": web,
        "b/kustomization.yaml": "resources: [web.yaml]",
      },
      [],
    ],
    [
      "one kustomization",
      { "a/web.yaml": web, "b/web.yaml": web, "kustomization.yaml": "resources: [a/web.yaml, b/web.yaml]" },
      ["b/web.yaml build-fails", "b/web.yaml same-object-twice"],
    ],
    ["one file", { "a/web.yaml": `${web}---\n${web}` }, ["a/web.yaml same-object-twice"]],
  ])("%s", async (_, tree, found) => {
    expect((await findings(tree, "-R -f .")).map((text) => text.split(":")[0])).toEqual(found);
  });
});

test("an object defined twice on stdin is reported", async () => {
  const text = `${configMap("web", "shop")}---\n${configMap("web", "shop")}`;
  expect(await findings({}, "-f -", undefined, text)).toEqual([
    expect.stringContaining("<stdin> same-object-twice: Apply will write this object twice"),
  ]);
});

test("files that are not applied verbatim are skipped with a reason", async () => {
  const kustomization =
    "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources: [web.yaml]\nnamespace: prod\n";
  const tree = {
    "base/kustomization.yaml": kustomization,
    "base/web.yaml": configMap("web", "shop"),
    "chart/Chart.yaml": "apiVersion: v2\nname: c\n",
    "chart/templates/web.yaml": configMap("web", "shop"),
    "chart/templates/bare.yaml": "{{ if .Values.on }}\na: [\n{{ end }}\n",
    "chart/values.yaml": "replicas: 3\n",
  };
  const { stdout } = await check(tree, "-f . -R -o json");
  const { leftOut, objects } = JSON.parse(stdout) as JsonReport;
  expect(leftOut.map(({ file, reason }) => withSlashes(`${file}: ${reason}`))).toEqual([
    "chart/Chart.yaml: no release of this chart is known",
  ]);
  // A file that a kustomization transforms is checked as rendered.
  expect(objects).toMatchObject([{ object: { namespace: "prod", name: "web" }, file: path.join("base", "web.yaml") }]);
});

test("-k checks the rendered objects, and locates findings in their source files", async () => {
  const tree = {
    "base/kustomization.yaml": "resources: [web.yaml]\n",
    "base/web.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  mode: fast\n",
    "prod/kustomization.yaml": "resources: [../base]\nnamespace: prod\n",
    "test/kustomization.yaml": "resources: [../base]\nnamespace: test\n",
    "live/web.yaml": printSavedObject("prod", "slow"),
  };
  const { stdout } = await check(tree, "-k prod --live live --field-manager ci -o json");
  const { findings: found, objects } = JSON.parse(stdout) as JsonReport;
  expect(objects.map(({ object }) => object.namespace)).toEqual(["prod"]);
  expect(found.map(({ file, range, message }) => `${withSlashes(file)}:${range.start.line} ${message}`)).toEqual([
    'base/web.yaml:6 Apply will fail: "ops" sets mode to slow (prod). To keep the live value, copy it into the file. To leave it to "ops", remove the line. To overwrite it, apply once with --force-conflicts. This file also serves test',
  ]);
});

const printSavedObject = (namespace: string, mode: string): string => `apiVersion: v1
kind: ConfigMap
metadata:
  name: web
  namespace: ${namespace}
  managedFields:
    - { manager: ops, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: { "f:data": { "f:mode": {} } } }
data:
  mode: ${mode}
`;
