/** The status item of a file: what it says of several objects, and what its menu offers. */
import { expect, test } from "vitest";
import type { Cluster, ObjectReadResult } from "../../../../server/io/cluster/ports.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { type SessionOverrides, startSession } from "../../../support/session.ts";
import { objectOf } from "../../../support/snapshots.ts";

const configMap = (name: string, data = '{a: "1"}'): string => `apiVersion: v1
kind: ConfigMap
metadata: {name: ${name}, namespace: shop}
data: ${data}
`;
const recordOf = (manager: string, key: string): string =>
  `{manager: ${manager}, operation: ${manager === "kubectl-edit" ? "Update" : "Apply"}, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:${key}": {}}}}`;
/** Set by ci; "contested" also by ops, which set b; "edited" by no applier. */
const live = (name: string): string => {
  const own = recordOf(name === "edited" ? "kubectl-edit" : "ci", "a");
  const records = name === "contested" ? [own, recordOf("ops", "b")] : [own];
  return configMap(name, '{a: "1", b: "1"}').replace(
    "namespace: shop",
    `namespace: shop, managedFields: [${records.join(", ")}]`,
  );
};

/** Objects whose name begins with "new" are absent, and those with "lost" cannot be read. */
function cluster(): Cluster {
  const { cluster: played } = createFakeCluster();
  return {
    ...played,
    async get(target, key, signal): Promise<ObjectReadResult> {
      const context = target.context ?? "test";
      const source = { from: "cluster", context, namespace: "shop", namespaceAssumed: false } as const;
      if (key.name.startsWith("lost")) return { state: "unreachable", source, message: "connection refused" };
      if (key.kind !== "ConfigMap" || key.name.startsWith("new")) return played.get(target, key, signal);
      return { state: "live", object: objectOf(live(key.name)), source, readAt: 0 };
    },
  };
}

async function openInSession(
  text: string,
  { tree = {}, ...options }: SessionOverrides & { readonly tree?: Readonly<Record<string, string>> } = {},
) {
  const fixture = startSession(tree, { cluster: cluster(), ...options });
  fixture.open("a.yaml", text);
  fixture.session.setVisible(["a.yaml"]);
  await fixture.session.waitForLiveReads("a.yaml");
  return fixture;
}
const asCi = "# field-manager: ci\n";

test.each<[string, readonly string[], object]>([
  ["nothing would change", [configMap("there")], { icon: "unchanged", text: "no change · test" }],
  [
    "conflicts are counted over all objects",
    [configMap("contested", '{b: "2"}'), configMap("contested2"), configMap("lost")],
    {
      icon: "fails",
      text: "1 apply conflict, 1 not checked · test",
      tooltip: "Read-only: never applies anything\nApplied server-side as ci\n1 object: connection refused",
    },
  ],
  [
    "changes",
    [configMap("there", '{a: "2"}'), configMap("there2")],
    { icon: "changes", text: "1 field would change · test" },
  ],
  ["all are new", [configMap("new"), configMap("newer")], { icon: "changes", text: "2 to create · test" }],
  [
    "a shared failure is shown once",
    [configMap("lost1"), configMap("lost2")],
    {
      icon: "unreachable",
      text: "test unreachable",
      tooltip: expect.stringMatching(/\n2 objects: connection refused$/),
    },
  ],
])("%s", async (_, texts, expected) => {
  const { session } = await openInSession(texts.map((text) => `${asCi}${text}`).join("---\n"));
  expect(await session.getStatus("a.yaml")).toMatchObject(expected);
  session.dispose();
});

test("a new object takes its folder's most common applier, or else kubectl", async () => {
  const { session, open } = await openInSession(configMap("new"));
  const tooltip = async () => (await session.getStatus("a.yaml"))?.tooltip;
  expect(await tooltip()).toContain("Applied server-side as kubectl");
  open("b.yaml", configMap("there"));
  session.setVisible(["a.yaml", "b.yaml"]);
  await session.waitForLiveReads("b.yaml");
  await session.getDiagnostics("b.yaml");
  expect(await tooltip()).toContain("Applied server-side as ci");
  session.dispose();
});

test("the menu shows errors, the applier with alternatives, and the comparison target", async () => {
  const text = `${asCi}${configMap("contested", '{b: "2"}')}`;
  const { session } = await openInSession(text);
  const menu = await session.menuAt("a.yaml", text.length);
  expect(menu).toMatchObject({
    errors: [
      {
        message: expect.not.stringMatching(/^Apply will fail/),
        position: { line: text.split("\n").findIndex((line) => line.includes("b:")) },
      },
    ],
    appliedBy: {
      text: "server-side as ci",
      comment: { uri: "a.yaml", position: { line: 0, character: 0 } },
      isSetByProjectConfig: false,
    },
    comparedWith: { text: "test / shop", contexts: ["test", "staging"], insteadOf: "", isChosen: false },
    canCheck: true,
    canConnect: false,
  });
  expect(menu?.appliedBy?.choices.map((choice) => choice.text)).toEqual([
    "server-side as ci",
    "server-side as ops",
    "server-side as kubectl",
    "client-side by kubectl",
  ]);
  expect(menu?.opensAt).toBeUndefined();
  session.dispose();
});

test("the menu opens at the applier if that is unknown", async () => {
  const { session } = await openInSession(configMap("edited"));
  expect(await session.getStatus("a.yaml")).toMatchObject({
    icon: "question",
    text: "choose which tool applies this file",
  });
  expect(await session.menuAt("a.yaml", 0)).toMatchObject({
    opensAt: "appliedBy",
    appliedBy: { text: "not known", comment: undefined },
  });
  session.dispose();
});

test("a chosen context overrides settings, path rules and saved objects, until it is reset", async () => {
  const rules = "paths:\n- {path: a.yaml, context: prod}\n";
  const saved = live("there").replace('"1", b', '"3", b');
  const { session } = await openInSession(`${asCi}${configMap("there")}`, {
    tree: { ".field-ownership.yaml": rules, "live/there.yaml": saved },
  });
  const text = async () => {
    await session.waitForLiveReads("a.yaml");
    return (await session.getStatus("a.yaml"))?.text;
  };
  expect(await text()).toMatch(/^1 field would change · live.there\.yaml$/);
  const menu = await session.menuAt("a.yaml", 0);
  expect(menu?.comparedWith).toMatchObject({ insteadOf: "prod", isChosen: false });
  session.setContextOverrides({ prod: "staging" });
  expect(await text()).toBe("no change · staging");
  expect((await session.menuAt("a.yaml", 0))?.comparedWith).toMatchObject({
    text: "staging / shop",
    insteadOf: "prod",
    isChosen: true,
  });
  session.setContextOverrides({});
  expect(await text()).toMatch(/live.there\.yaml$/);
  session.dispose();
});

test("the menu offers a namespace, with its source, only if the file has none", async () => {
  const unnamed = `${asCi}${configMap("new").replace(", namespace: shop", "")}`;
  const tree = { ".field-ownership.yaml": "paths:\n- {path: a.yaml, namespace: blue}\n" };
  const namespaceIn = async (text: string, options = {}) => {
    const { session } = await openInSession(text, { cluster: createFakeCluster().cluster, ...options });
    const { namespace } = (await session.menuAt("a.yaml", 0))?.comparedWith ?? {};
    session.dispose();
    return namespace;
  };
  expect(await namespaceIn(unnamed)).toEqual({
    name: "shop",
    text: "shop (from context test)",
    isSetByProjectConfig: false,
  });
  expect(await namespaceIn(unnamed, { tree })).toEqual({
    name: "blue",
    text: expect.stringMatching(/^blue \(from \.field-ownership\.yaml/),
    isSetByProjectConfig: true,
  });
  expect(await namespaceIn(configMap("new"))).toBeUndefined();
});

const padding = `# ${"x".repeat(97)}\n`.repeat(30_000);
const fluxKustomization =
  "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: b}\nspec: {path: ./b}\n";

test.each([
  { name: "flux/all.yaml", text: fluxKustomization + padding, reportsFile: true },
  { name: "flux/all.yaml", text: fluxKustomization + padding, reportsFile: false },
  { name: "dump.yaml", text: padding.repeat(12), reportsFile: true },
  { name: "kustomization.yaml", text: `namespace: shop\nresources: [a.yaml]\n${padding}`, reportsFile: true },
])(
  "there is no tick while $name is not indexed (change reported: $reportsFile)",
  async ({ name, text, reportsFile }) => {
    const { session, write } = await openInSession(asCi + configMap("there"), { tree: { [name]: text } });
    async function changeFile(changedName: string, newText: string): Promise<void> {
      const file = write(changedName, newText);
      session.filesChanged(reportsFile ? [file] : undefined);
      await session.waitForLiveReads("a.yaml");
    }
    const waitForRefresh = (): Promise<unknown> => new Promise((resolve) => session.onRefresh(resolve));
    const incompleteStatus = {
      icon: "information",
      text: "1 unchanged, 1 not checked · test · overlays may be missing",
      tooltip: expect.stringContaining(`${name}: this file is too large to index`),
    };
    expect(await session.getStatus("a.yaml")).toMatchObject(incompleteStatus);
    await changeFile("other.yaml", "a: 1\n");
    expect(await session.getStatus("a.yaml")).toMatchObject(incompleteStatus);
    await Promise.all([waitForRefresh(), changeFile(name, "# Empty\n")]);
    expect(await session.getStatus("a.yaml")).toMatchObject({ icon: "unchanged", text: "no change · test" });
    await Promise.all([waitForRefresh(), changeFile(name, text)]);
    expect(await session.getStatus("a.yaml")).toMatchObject(incompleteStatus);
  },
);

test("a user who may read all but one object is told which", async () => {
  const played = cluster();
  const get: Cluster["get"] = async (target, key, signal) => {
    const answer = await played.get(target, key, signal);
    return key.name === "private" && "source" in answer
      ? { state: "denied", source: answer.source, message: "forbidden" }
      : answer;
  };
  const { session } = await openInSession(`${configMap("same")}---\n${configMap("private")}`, {
    cluster: { ...played, get },
  });
  expect((await session.getStatus("a.yaml"))?.text).toBe("no access to ConfigMap private in test");
});
