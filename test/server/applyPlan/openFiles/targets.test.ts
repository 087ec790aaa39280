/** Which cluster and field manager each file uses. */

import { expect, test } from "vitest";
import { createFakeCluster } from "../../../support/cluster.ts";
import { listObjectReports } from "../../../support/objectReports.ts";
import { listSkipped } from "../../../support/plans.ts";
import { type SessionOverrides, startSession } from "../../../support/session.ts";
import { liveObject, manifest } from "../../../support/shop.ts";

const rules = `paths:
- path: prod/**
  context: prod
- path: prod/cd/**
  manager: team-rules
`;

function start(tree: Readonly<Record<string, string>>, more: SessionOverrides = {}) {
  const played = createFakeCluster();
  const started = startSession(tree, { cluster: played.cluster, settings: { cluster: { connect: "auto" } }, ...more });
  return {
    ...played,
    ...started,
    /** "context / namespace" of the file's object. */
    async placeOf(name: string, text = manifest): Promise<string> {
      started.open(name, text);
      await started.session.waitForLiveReads(name);
      const [report] = await listObjectReports(started.session, name);
      const { live } = report ?? expect.fail(`${name} holds no object that is compared`);
      if (!("source" in live) || live.source.from === "file") return live.state;
      return `${live.source.context} / ${live.source.namespace}`;
    },
  };
}

test("the same object is read from each path's own context", async () => {
  const { placeOf, asked, session } = start({ ".field-ownership.yaml": rules });
  expect(await placeOf("prod/web.yaml")).toBe("prod / shop");
  expect(await placeOf("web.yaml")).toBe("test / shop");
  expect(asked.filter((one) => !one.includes("kind"))).toEqual(["prod: web", "prod: shop", "test: web", "test: shop"]);
  session.dispose();
});

test("each workspace folder has its own settings, and a path wins over them", async () => {
  const homeless = manifest.replace("  namespace: shop\n", "");
  const { placeOf, session } = start(
    { "a/.field-ownership.yaml": rules, "b/x": "" },
    { folders: { a: { cluster: { context: "a", namespace: "of-a" } }, b: { cluster: { context: "b" } } } },
  );
  expect(await placeOf("a/web.yaml", homeless)).toBe("a / of-a");
  expect(await placeOf("a/prod/web.yaml", homeless)).toBe("prod / of-a");
  expect(await placeOf("b/web.yaml", homeless)).toBe("b / shop");
  expect(await placeOf("bb/web.yaml", homeless)).toBe("test / shop");
  session.dispose();
});

test("a namespace from a path rule is shown with its source", async () => {
  const homeless = manifest.replace("  namespace: shop\n", "");
  const { placeOf, session } = start({ ".field-ownership.yaml": "paths:\n- {path: '**', namespace: ours}\n" });
  expect(await placeOf("web.yaml", homeless)).toBe("test / ours");
  expect((await session.menuAt("web.yaml", 0))?.comparedWith.text).toBe("test / ours (from .field-ownership.yaml)");
  session.dispose();
});

test.each([
  ["a setting", { settings: { cluster: { connect: "auto", namespace: "ours" } } }, "paths: []\n"],
  ["a path", {}, "paths:\n- {path: '**', namespace: ours}\n"],
  [
    "a flag",
    { settings: { cluster: { connect: "auto", namespace: "ours" } }, flags: true },
    "paths: []\n",
    "namespace-mismatch",
  ],
])("the manifest's namespace wins over a different one from %s", async (_, more, rules, ...codes) => {
  const { placeOf, session } = start({ ".field-ownership.yaml": rules }, more);
  expect(await placeOf("web.yaml", `# field-manager: ci\n${manifest}`)).toBe("test / shop");
  expect((await session.getDiagnostics("web.yaml")).map(({ code }) => code)).toEqual(codes);
  session.dispose();
});

test("flags override the project config", async () => {
  const settings = { cluster: { connect: "auto", context: "flag" } };
  const { placeOf, session } = start({ ".field-ownership.yaml": rules }, { settings, flags: true });
  expect(await placeOf("prod/web.yaml")).toBe("flag / shop");
  session.dispose();
});

test("a changed project config switches context, and drops the old cluster's data", async () => {
  const { placeOf, write, session } = start({ ".field-ownership.yaml": rules });
  expect(await placeOf("prod/web.yaml")).toBe("prod / shop");
  write(".field-ownership.yaml", rules.replace("context: prod", "context: production"));
  session.filesChanged();
  expect(await listObjectReports(session, "prod/web.yaml")).toMatchObject([{ live: { state: "pending" } }]);
  await session.waitForLiveReads("prod/web.yaml");
  expect(await listObjectReports(session, "prod/web.yaml")).toMatchObject([
    { live: { source: { context: "production" } } },
  ]);
  session.dispose();
});

const saved = { "live/web.json": JSON.stringify(liveObject()), ".field-ownership.yaml": rules };
const offline = { live: { files: ["live/**"] }, cluster: { connect: "off" } };

test.each<[string, string, string, SessionOverrides, string, string]>([
  ["a path", "prod/cd/web.yaml", "", {}, "team-rules", "by .field-ownership.yaml, path prod/cd/**"],
  ["a comment", "prod/cd/web.yaml", "# field-manager: me\n", {}, "me", "by the comment in this file"],
  ["no path", "prod/web.yaml", "", {}, "team-cd", "because it set 4 of this file's 5 fields in the cluster"],
  [
    "a path over the setting",
    "prod/cd/web.yaml",
    "",
    { settings: { ...offline, apply: { manager: "set" } } },
    "team-rules",
    "by .field-ownership.yaml, path prod/cd/**",
  ],
  ["the setting", "web.yaml", "", { settings: { ...offline, apply: { manager: "set" } } }, "set", "as configured"],
  [
    "a flag over the path",
    "prod/cd/web.yaml",
    "",
    { flags: true, settings: { ...offline, apply: { manager: "set" } } },
    "set",
    "as configured",
  ],
  [
    "the folder's setting",
    "web.yaml",
    "",
    { folders: { ".": { ...offline, apply: { manager: "folder" } } } },
    "folder",
    "as configured",
  ],
  [
    "a path, untrusted",
    "prod/cd/web.yaml",
    "",
    { trusted: false },
    "team-rules",
    "by .field-ownership.yaml, path prod/cd/**",
  ],
])("field manager from %s", async (_, name, head, more, manager, evidence) => {
  const { session, open } = startSession(saved, { settings: offline, ...more });
  open(name, head + manifest);
  expect(await listObjectReports(session, name)).toMatchObject([{ applier: { manager, evidence } }]);
  session.dispose();
});

test("where .field-ownership.yaml is broken nothing is compared, and every manifest below says why", async () => {
  const { session, open, write } = startSession(
    { ...saved, ".field-ownership.yaml": "paths: prod\n" },
    { settings: offline },
  );
  open("web.yaml", manifest);
  const reason = ".field-ownership.yaml, line 1: paths must be a list";
  expect(await listObjectReports(session, "web.yaml")).toEqual([]);
  expect(await listSkipped(session, "web.yaml")).toMatchObject([{ reason, broken: true }]);
  expect(await session.getStatus("web.yaml")).toMatchObject({
    text: ".field-ownership.yaml is broken",
    icon: "fails",
    tooltip: expect.stringMatching(/line 1: paths must be a list/),
  });
  expect((await session.hoverAt("web.yaml", manifest.indexOf("replicas")))?.markdown).toContain(reason);
  write(".field-ownership.yaml", rules);
  session.filesChanged();
  expect(await session.getDiagnostics("web.yaml")).toHaveLength(1);
  session.dispose();
});

test("config warnings appear in the status of every manifest below", async () => {
  const { session, open } = startSession(
    { ...saved, ".field-ownership.yaml": rules.replace("manager", "owner") },
    { settings: offline },
  );
  open("web.yaml", manifest);
  expect(await session.getStatus("web.yaml")).toMatchObject({
    tooltip: expect.stringMatching(/line 5: unknown key "owner"/),
  });
  session.dispose();
});

test("config diagnostics follow its unsaved text", async () => {
  const { session, open } = startSession({ ".field-ownership.yaml": rules });
  open(".field-ownership.yaml", rules);
  expect(await session.getRulesProblems(".field-ownership.yaml")).toEqual([]);
  session.change(".field-ownership.yaml", rules.replace("manager", "owner"), 2);
  expect(await session.getRulesProblems(".field-ownership.yaml")).toMatchObject([
    { severity: "warning", message: expect.stringMatching(/unknown key "owner"/) },
  ]);
  open("web.yaml", "paths: 1\n");
  expect(await session.getRulesProblems("web.yaml")).toEqual([]);
  session.dispose();
});
