/** A field has one finding, as grave as what is lost, and a doubt does not remove it. */

import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { check, read, record, settings, withCommits } from "./threeWayDiffFixtures.ts";

const container = '.spec.template.spec.containers[name="web"]';
const podSpec = (lines: readonly string[]) =>
  `spec:\n  template:\n    spec:\n      containers:\n        - ${lines.join("\n          ")}`;
const deployment = (...lines: string[]) => `kind: Deployment\n${podSpec(lines)}`;
const lastApplied = record({ spec: { template: { spec: { containers: [{ name: "web", image: "web:2" }] } } } });
const beside = (liveLines: readonly string[], comment = "") =>
  read(
    "with=client-side",
    deployment(`image: web:2${comment}`, "name: web"),
    lastApplied + podSpec(["name: web # @ci=Update", ...liveLines]),
  );

describe("a hotfix of an image", () => {
  const hotfix = beside(["image: web:hotfix # @kubectl-set=Update"]);

  test.each<[Snapshot["levels"], string[]]>([
    [{}, ["warning image-rollback"]],
    [{ "image-rollback": "off" }, []],
    [{ "image-rollback": "hint" }, ["hint image-rollback"]],
    [{ "edited-by-hand": "off" }, ["warning image-rollback"]],
    [{ "edited-by-hand": "error" }, ["error edited-by-hand"]],
    [{ "image-rollback": "off", "edited-by-hand": "warning" }, ["warning edited-by-hand"]],
  ])("with the severities %j gives %j", (levels, findings) =>
    expect(check({ ...hotfix, levels })).toEqual(findings.map((finding) => `${finding} ${container}.image`)),
  );
});

describe("a field that a list item lacks", () => {
  const live = ["image: web:2 # @ci=Update", "workingDir: /srv # @kubectl-edit=Update"];

  test("stands on the item's name", () => {
    const snapshot = beside(live);
    expect(checkSnapshot(snapshot).map(({ range }) => snapshot.document.text.slice(range.start, range.end))).toEqual([
      "name: web",
    ]);
  });

  test("is silenced by a comment on the item's first line too", () =>
    expect(check(beside(live, " # field-ownership-ignore: edited-by-hand wanted"))).toEqual([]));
});

test("the default of an earlier image is no leftover, unless a file had it", () => {
  const created = (policy: string) =>
    beside(["image: web:2 # @ci=Update", `imagePullPolicy: ${policy} # @kubectl-create=Update`]);
  const leftover = [`warning left-behind ${container}.imagePullPolicy`];
  expect(check(created("Always"))).toEqual([]);
  expect(check(created("Never"))).toEqual(leftover);
  expect(
    check(withCommits(created("Always"), deployment("image: web:2", "name: web", "imagePullPolicy: Always"))),
  ).toEqual(leftover);
});

test("a former applier with a hand tool's name leaves a deployer's leftover", () => {
  const spec = (owner: string) =>
    `${podSpec([`name: web ${owner}`, `image: web:2 ${owner}`])}\n  selector: { matchLabels: { app: web } } ${owner}`;
  const checkWith = (owners: string) =>
    check(
      read("force=on", `kind: Deployment\n${spec("")}`, `${spec(`# ${owners}`)}\n  minReadySeconds: 5 # @dashboard`),
    );
  expect(checkWith("@dashboard")).toContain("warning left-behind .spec.minReadySeconds");
  expect(checkWith("@ci @dashboard")).toContain("information edited-by-hand .spec.minReadySeconds");
});

test.each(["web-operator", "kubectl-edit"])("a field that was left to %s is a hint without choices", (owner) => {
  const left = read("", settings("a: x"), `data:\n  a: x # @ci\n  b: z # @${owner}=Update`);
  const findings = checkSnapshot(withCommits(left, settings("a: x, b: x")));
  expect(findings.map(({ severity, contested }) => [severity, contested])).toEqual([["hint", undefined]]);
});

test.each(["ops", "kubectl-edit"])(
  "an edit of a value that was taken from %s and applied is the user's own",
  (owner) => {
    const live = `${record({ data: { a: "x" } })}data:\n  a: x # @${owner}=Update`;
    expect(check(read("with=client-side", settings("a: z"), live))).toEqual([]);
  },
);

describe("under an inferred manager", () => {
  const inferred = (data: string, live: string) =>
    read(
      "manager=auto",
      settings(`a: x, b: x, c: x${data}`),
      `data:\n  a: x # @deploy-bot\n  b: x # @deploy-bot\n  c: x # @deploy-bot\n${live}`,
    );
  const shared = "  old: x # @deploy-bot @onboarding";

  test("a removed key that stays is a warning if Git had it, and else conditional", () => {
    expect(check(withCommits(inferred("", shared), settings("a: x, b: x, c: x, old: x")))).toEqual([
      "warning keeps-field .data.old",
    ]);
    expect(checkSnapshot(inferred("", shared))).toMatchObject([
      {
        severity: "information",
        detail: "If this file is all that deploy-bot applies, the apply won't delete data.old",
      },
    ]);
  });

  test("all that an unseen overlay may explain is one finding", () => {
    const live = "  d: z # @deploy-bot\n  e: z # @deploy-bot\n  extra: z # @deploy-bot";
    const base = withCommits(inferred(", d: x, e: x", live), settings("a: x, b: x, c: x, d: x, e: x"));
    expect(check(base)).toEqual(["information removes-field .data.extra"]);
    expect(checkSnapshot(base)[0]?.detail).toMatch(/deletes data.extra .*overwrites data.d and data.e/);
    expect(check({ ...base, levels: { "takes-over": "error" } })).toEqual(["error takes-over .data.d"]);
    expect(check({ ...base, ignores: [{ code: "removes-field", field: ".data.extra" }] })).toEqual([]);
  });
});

test.each(["ci", "kubectl-edit"])("of equal copies, the last reports what %s loses", (owner) => {
  const single = read(
    "with=client-side",
    settings("a: x"),
    `${record({ data: { a: "x" } })}data:\n  a: z # @${owner}=Update`,
  );
  const copy = single.object.value;
  expect(check({ ...single, duplicates: { before: undefined, after: copy } })).toEqual([]);
  expect(check({ ...single, duplicates: { before: copy, after: undefined } })).toContainEqual(
    expect.stringMatching(/^warning .* .data.a$/),
  );
});

test("a Secret's key without a value is stored empty, and so was not removed", () => {
  const snapshot = read("", "kind: Secret\nstringData:\n  token:", 'type: Opaque\ndata:\n  token: "" # @ci');
  expect(check(snapshot)).toEqual([]);
});
