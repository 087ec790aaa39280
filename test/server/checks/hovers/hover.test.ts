/**
 * test/data/hovers.txt holds whole hovers, each below its fixture and the diagnostics that the editor prints above it
 * (`> …`); `vitest run test/server/checks/printers/hover -u` updates them.
 */

import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { buildHover, buildLiveObjectHover } from "../../../../server/checks/hovers/hover.ts";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { historyOf } from "../../../support/commitHistory.ts";
import { listUnitsOf } from "../../../support/deployingUnits.ts";
import { readFixture } from "../../../support/fixture.ts";
import { describeSnapshotVerdict } from "../../../support/plans.ts";

function linesOf(source: string, change: (given: Snapshot) => Snapshot = (given) => given): readonly string[] {
  const { snapshots, cursor = 0 } = readFixture(source);
  const [given] = snapshots;
  if (given === undefined) return [];
  const seen = change(given);
  return (
    buildHover(seen, cursor, checkSnapshot(seen), {
      ...seen,
      units: listUnitsOf(seen),
      describeVerdict: () => describeSnapshotVerdict(seen),
    })?.markdown.split("  \n") ?? []
  );
}

/** What the editor prints above our hover: the messages of the findings under the cursor. */
function messagesAbove(source: string): readonly string[] {
  const { snapshots, cursor = 0 } = readFixture(source);
  const findings = snapshots.slice(0, 1).flatMap(checkSnapshot);
  return findings
    .filter(({ range }) => range.start <= cursor && cursor <= range.end)
    .map(({ message }) => `> ${message}`);
}

test("hovers match hovers.txt", async () => {
  const page = path.resolve(import.meta.dirname, "../../../data/hovers.txt");
  const answered = readFileSync(page, "utf8")
    .split(/^(?==== )/m)
    .map((one) => {
      const [fixture = ""] = one.split(/^\/\/- hover\n/m);
      return `${fixture}//- hover\n${[...messagesAbove(fixture), ...linesOf(fixture)].join("\n")}\n`;
    });
  await expect(answered.join("\n")).toMatchFileSnapshot(page);
});

test.each([
  ["deduced", true],
  ["workspace", false],
  ["server", false],
  ["bundled", false],
] as const)("with a %s schema, the object's hover says that lists are not checked: %s", (schemaSource, isSaid) => {
  const source =
    "//- manifest\napiVersion: example.dev/v1\nkind: Wid$0get\nspec: {size: 1}\n//- live\nspec: {size: 1}\n";
  const lines = linesOf(source, (given) => ({ ...given, kind: { ...given.kind, schemaSource } }));
  expect(lines.some((line) => line.includes("no schema"))).toBe(isSaid);
});

test("text from the cluster is escaped, never rendered as Markdown", () => {
  const markdown = linesOf(`
//- manifest
kind: ConfigMap
data:
  $0a: new
//- live state=stale context=prod
data:
  a: "[click](http://evil.test) <img src=x> **b**"   # @evil\`[x](http://evil.test)\`=Update
`).join("\n");
  expect(markdown).toContain("evil\\`\\[x\\]\\(http:&#47;&#47;evil.test\\)\\`");
  expect(markdown).toContain("\\[click\\]\\(http:&#47;&#47;evil.test\\) \\<img src=x\\>");
});

test("stays at three lines with many owners", () => {
  const owners = Array.from({ length: 20 }, (_, i) => `@m${i}=Update`).join(" ");
  const lines = linesOf(`
//- manifest
kind: ConfigMap
data:
  $0a: new
//- live context=prod namespace=assumed age=1h
data:
  a: old   # ${owners}
`);
  expect(lines).toHaveLength(3);
  expect(lines[0]).toContain("m0 (Update)");
  expect(lines[2]).toMatch(/"m2".* 16 more/);
});

test("the hover on a value repeats the diagnostic shown on its key", () => {
  const conflict = (cursor: string): readonly string[] =>
    linesOf(
      `//- manifest\nkind: Deployment\nspec:\n  ${cursor}\n//- live\nspec:\n  replicas: 5   # @hpa=Update/scale\n`,
    );
  expect(conflict("repl$0icas: 3").join()).not.toContain("Apply will fail");
  expect(conflict("replicas: $03")[0]).toBe('**Apply will fail: "hpa" sets replicas to 5**');
  expect(conflict("replicas: $03").slice(1)).toEqual(conflict("repl$0icas: 3"));
});

test("a saved live object shows who set its own fields", () => {
  const { snapshots, cursor = 0 } = readFixture(`
//- manifest
kind: ConfigMap
data:
  $0a: old
//- live age=3h
data:
  a: old   # @other @kubectl-edit=Update
`);
  const [given] = snapshots;
  if (given?.live.state !== "live") throw new Error("the fixture has no live object");
  const lines = buildLiveObjectHover(given, given.live.live, cursor)?.markdown.split("  \n");
  expect(lines).toEqual([
    '**Set by "other"**',
    "by a server-side apply · last write 3 hours ago",
    "Also set by kubectl edit",
  ]);
});

const printScaledFixture = (owners: string): string =>
  `//- manifest\nkind: Deployment\nspec:\n  $0replicas: 3\n//- live age=3h\nspec:\n  replicas: 5   # ${owners}\n`;

test("the owner that wrote last comes first", () => {
  const lines = linesOf(printScaledFixture("@ops=Update @kubectl-edit=Update"), (given) => {
    if (given.live.state !== "live") throw new Error("no live object");
    const managedFields = given.live.live.managedFields.map((entry) =>
      entry.manager === "kubectl-edit" ? { ...entry, time: "2026-01-05T11:00:00Z" } : entry,
    );
    return { ...given, live: { ...given.live, live: { ...given.live.live, managedFields } } };
  });
  expect(lines[0]).toMatch(/^kubectl-edit \(Update\) · last write 1 h/);
  expect(lines[1]).toMatch(/^ops /);
});

test("a configured manager alias is shown, escaped", () =>
  expect(
    linesOf(
      "//- manifest\nkind: ConfigMap\ndata:\n  $0a: x\n//- live\ndata:\n  a: x   # @node-fetch=Update\n",
      (given) => ({
        ...given,
        names: { aliases: { "node-fetch": "the [desktop] client" }, us: [] },
      }),
    )[0],
  ).toContain("the \\[desktop\\] client"));

test("a key of stringData offers the choices of its finding, which is about the key of data", () => {
  const { snapshots, cursor = 0 } = readFixture(`
//- manifest manager=kubectl-client-side-apply with=client-side
kind: Secret
stringData:
  to$0ken: placeholder
//- live
data:
  token: c2VjcmV0   # @kubectl-edit=Update
`);
  const hovers = snapshots.map((one) =>
    buildHover(one, cursor, checkSnapshot(one), { ...one, describeVerdict: () => describeSnapshotVerdict(one) }),
  );
  expect(hovers).toMatchObject([{ actions: expect.arrayContaining(["resolve"]) }]);
});

test.each([
  ["without a schema", "apiVersion: example.com/v1\nkind: Widget", "items"],
  ["that is atomic", "kind: Pod", "tolerations"],
])("an item that is inserted into a list %s is not compared with the one in its place", (_, head, list) => {
  const fixture = `
//- manifest manager=ci
${head}
spec:
  ${list}:
    - key: first
      value: fresh
    - key: second
      value: edited
//- live
${head}
spec:
  ${list}:   # @ci
    - key: second
      value: stale
`;
  expect(linesOf(fixture.replace("fresh", "fre$0sh"))).toContain("Not in the cluster yet");
  expect(linesOf(fixture.replace("edited", "edi$0ted"))).toContain('Apply will change it: live "stale", file "edited"');
});

test("a field that was removed in the cluster, or that is empty, is not called new", () => {
  const pod = (env: string): string => `spec:\n  containers:\n    - name: app # @ci\n      env:\n${env}`;
  const suffix = "        - name: SUFFIX # @ci\n";
  const fixture = `//- manifest manager=ci
kind: Pod
${pod(`        - name: DEBUG\n          value: loud\n${suffix}          value: "" # empty\n`)}//- live age=3h
${pod(suffix)}`;
  const withHistory = (given: Snapshot): Snapshot => ({
    ...given,
    committed: historyOf([{ manifest: given.object.value }]),
  });
  expect(linesOf(fixture.replace("value: loud", "val$0ue: loud"), withHistory)).toContain("**Removed in the cluster**");
  expect(linesOf(fixture.replace('value: ""', 'val$0ue: ""'), withHistory)).toContain(
    "**Set by this file: the server stores no empty value**",
  );
});
