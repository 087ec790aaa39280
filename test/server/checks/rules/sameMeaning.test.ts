/** Values that differ in their spelling or place, and not in their meaning. */

import { assert, describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { findDisputeAt } from "../../../../server/checks/resolutions/dispute.ts";
import { findReasonToAsk } from "../../../../server/checks/resolutions/reasonToAsk.ts";
import { listPlanRows } from "../../../../server/checks/rules/threeWayDiff/planRows.ts";
import { readFixture } from "../../../support/fixture.ts";
import { setUp } from "../../../support/resolve.ts";
import { check, read, record, withCommits } from "./threeWayDiffFixtures.ts";

const listRecommended = (snapshot: Parameters<typeof checkSnapshot>[0]) =>
  checkSnapshot(snapshot).flatMap(
    ({ contested }) => contested?.offers.filter((offer) => offer.isRecommended).map(({ intent }) => intent) ?? [],
  );

function readCustom(options: string, spec: string, live: string) {
  const [snapshot] = readFixture(`
//- manifest ${options}
apiVersion: example.com/v1
kind: Worker
spec: ${spec}
//- live age=3h
${live}
//- definition
type: object
x-kubernetes-preserve-unknown-fields: true
`).snapshots;
  assert(snapshot);
  return snapshot;
}

describe("an empty field inside an atomic value", () => {
  const backend = "http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}";
  const toIngress = (host: string): string => `kind: Ingress\nspec:\n  rules: [{host: ${host}, ${backend}}]\n`;
  const toLive = (owner: string): string => `spec:\n  rules: [{${backend}}] # @${owner}\n`;

  test.each(["null", '""'])("host: %s is ended by one forced apply, which --yes makes", async (host) => {
    const live = toLive("kubectl-patch=Update");
    expect(checkSnapshot(read("", toIngress(host), live))[0]?.message).toMatch(
      /only in empty fields.*changes no value/,
    );
    const { steps } = await setUp(toIngress(host), live).runJson("resolve --yes");
    expect(JSON.stringify(steps)).toContain("--force-conflicts");
  });

  test("gets no recommendation beside an applier, which would share it again", () =>
    expect(listRecommended(read("", toIngress("null"), toLive("other-tool")))).toEqual([]));

  test("differs from a live value", () => {
    const live = `spec:\n  rules: [{host: a.test, ${backend}}] # @kubectl-patch=Update`;
    expect(listRecommended(read("", toIngress("null"), live))).toEqual([]);
  });

  test("differs from a missing key of a selector, which would be stored as an empty text", () => {
    const live = "spec:\n  selector: {app: web} # @kubectl-patch=Update";
    const snapshot = read("", "kind: Service\nspec:\n  selector: {app: web, tier: null}", live);
    expect(checkSnapshot(snapshot).map(({ message }) => message)).not.toContainEqual(expect.stringMatching(/only in/));
    expect(listRecommended(snapshot)).toEqual([]);
  });

  test.each([
    ["[{name: a, host: null}]", "[{name: a}]"],
    ["[{name: a}]", "[{name: a, host: null}]"],
  ])("of a custom resource: %s equals %s", (file, live) => {
    const snapshot = readCustom("", `{steps: ${file}}`, `spec:\n  steps: ${live} # @kubectl-patch=Update`);
    expect(listRecommended(snapshot)).toEqual(["keep-mine"]);
  });
});

test("a conflict over a default inside an atomic value changes no value, and restarts no pod", async () => {
  const toSpec = (reference: string, owner = ""): string => `spec:
  selector: {matchLabels: {app: web}}${owner}
  template:${owner}
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: app
        image: app:1
        env: [{name: SPACE, valueFrom: {fieldRef: {${reference}}}}]
`;
  const manifest = `kind: Deployment\n${toSpec("fieldPath: metadata.namespace")}`;
  const live = toSpec("apiVersion: v1, fieldPath: metadata.namespace", " # @ci=Update");
  expect(listPlanRows(read("", manifest, live))).toMatchObject([
    { effect: "conflicts", summary: expect.stringMatching(/only in defaults.*changes no value/) },
  ]);
  const [object] = (await setUp(manifest, live).runJson("check")).units[0].objects;
  expect(object.action).toBe("fail");
  expect(object.restartsPods).toBeFalsy();
});

describe("a zero value that is missing in the cluster", () => {
  const status = "status:\n  phase: Ready # @worker-controller=Update";
  const checkDropped = (spec: object, liveSpec: string, rest = status, file = spec) =>
    check(readCustom("with=client-side", JSON.stringify(file), `${record({ spec })}spec:\n  ${liveSpec}\n${rest}`));
  const size = "size: 1 # @ci=Update";

  test.each([[false], [0], [""], [[]], [{ limit: 0 }]])("is nobody's change if the controller dropped %j", (heal) =>
    expect(checkDropped({ size: 1, heal }, size)).toEqual([]),
  );

  test("is nobody's change beside the user's edit of it", () =>
    expect(checkDropped({ size: 1, heal: false }, size, status, { size: 1, heal: true })).toEqual([]));

  test("is nobody's change inside a list that the controller took over", () => {
    const spec = { steps: [{ name: "a", skip: false }] };
    const live = "steps: [{name: a}] # @worker-controller=Update";
    expect(checkDropped(spec, live)).toEqual([]);
    expect(checkDropped(spec, live, status, { steps: [...spec.steps, { name: "b" }] })).toEqual([]);
    expect(checkDropped(spec, live.replace("name: a", "name: c"))).toHaveLength(1);
    expect(checkDropped(spec, live.replace("worker-controller", "kubectl-edit"))).toHaveLength(1);
  });

  test.each([
    ["another value", true, status],
    ["no controller", false, ""],
    ["a controller that writes only the status", false, `${status}/status`],
  ])("is a change with %s", (_, heal, rest) =>
    expect(checkDropped({ size: 1, heal }, size, rest)).toEqual(["warning takes-over .spec.heal"]),
  );
});

describe("a flag that somebody appended", () => {
  const toPod = (args: string): string =>
    `kind: Deployment\nspec:\n  template:\n    spec:\n      containers:\n      - name: app\n        args: [${args}]`;
  const live = `spec:
  template:
    spec:
      containers:
      - name: app # .@ci @ci
        args: [--solver=1, --workers=4, --refs=true] # @kubectl-patch=Update`;
  const readArgs = (options: string, args: string) =>
    withCommits(read(options, toPod(args), live), toPod("--solver=1, --workers=4"));

  test.each(["--solver=1, --refs=true, --workers=4", "--solver=2, --refs=true, --workers=4"])(
    "is not undone by %s",
    (args) => expect(check(readArgs("force=on", args))).toEqual([]),
  );

  test.each(["--solver=2, --workers=4", "--solver=1, --refs=false, --workers=4"])("is undone by %s", (args) =>
    expect(check(readArgs("force=on", args))).toEqual([expect.stringMatching(/^warning .*args$/)]),
  );

  test("is moved by force only if the user chooses that", () => {
    const snapshot = readArgs("", "--solver=2, --refs=true, --workers=4");
    const dispute = findDisputeAt(snapshot, checkSnapshot(snapshot)[0]?.path ?? []);
    assert(dispute);
    expect(listRecommended(snapshot)).toEqual(["keep-mine"]);
    expect(findReasonToAsk({ dispute, intent: "keep-mine" }, "recommendation")).toBe(
      "it moves an item that they added",
    );
  });
});
