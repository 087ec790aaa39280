/** The rows of a plan and its findings describe the same object after the apply. */

import { describe, expect, test } from "vitest";
import { summarizeOutcome } from "../../../../server/applyPlan/analysis/objectOutcome.ts";
import { describeValues } from "../../../../server/checks/printers/rows/rowText.ts";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { toJsonRow } from "../../../../server/cli/reports/jsonRows.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { check, read, record, settings, withCommits } from "./threeWayDiffFixtures.ts";

const summarize = (snapshot: Snapshot) => summarizeOutcome(snapshot, true, false);
const listRows = (snapshot: Snapshot) =>
  summarize(snapshot).rows?.map((row) => {
    const { effect, path, before, after } = toJsonRow(row);
    return [effect, path.replace(/^.*containers\[name="web"\]/, ""), before, after];
  });

const container = '.spec.template.spec.containers[name="web"]';
const toManifest = (spec: string, env: string): string => `kind: Deployment
spec:
  ${spec}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - {name: web, image: web:1, env: [${env}]}
`;

/** The live object after a client-side apply that sent `sent`, and left `stored`. */
function toLive(replicas: number, sent: readonly object[], stored = sent): string {
  const template = {
    metadata: { labels: { app: "web" } },
    spec: { containers: [{ name: "web", image: "web:1", env: sent }] },
  };
  const spec = { replicas, selector: { matchLabels: { app: "web" } }, template };
  return `${record({ apiVersion: "apps/v1", kind: "Deployment", spec })}spec:
  replicas: ${replicas} # @ci=Update
  selector: {matchLabels: {app: web}} # @ci=Update
  template:
    metadata:
      labels:
        app: web # @ci=Update
    spec:
      containers:
      - name: web # @ci=Update
        image: web:1 # @ci=Update
        env:
${stored
  .map((item) =>
    Object.entries(item)
      .map(([key, value], index) => `        ${index === 0 ? "-" : " "} ${key}: ${value} # @ci=Update`)
      .join("\n"),
  )
  .join("\n")}
`;
}

const stage = { name: "STAGE", value: "test" };
const zone = { name: "ZONE", value: "north" };
const print = (...items: readonly object[]): string => items.map((item) => JSON.stringify(item)).join(", ");

describe("a first server-side apply", () => {
  test("resets what only the client-side apply had", () => {
    const snapshot = read("manager=kubectl", toManifest("", "{name: ZONE}"), toLive(5, [zone]));
    expect(listRows(snapshot)).toEqual([
      ["changes", ".spec.replicas", 5, 1],
      ["changes", '.env[name="ZONE"].value', "north", undefined],
    ]);
    expect(summarize(snapshot).restartsPods).toBe(true);
    expect(checkSnapshot(snapshot).map(({ verdict }) => verdict)).toEqual(["changes"]);
  });

  test("of the same manifest changes nothing", () => {
    const snapshot = read(
      "manager=kubectl",
      settings("a: x"),
      `${record({ data: { a: "x" } })}data:\n  a: x # @ci=Update`,
    );
    expect([summarize(snapshot).action, listRows(snapshot), check(snapshot)]).toEqual(["unchanged", [], []]);
  });

  test("keeps a field whose removal the server refuses, and the later applies fail", () => {
    const spec = "accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}";
    const live = `${record({ spec: { storageClassName: "fast" } })}spec:
  accessModes: [ReadWriteOnce] # @ci=Update
  resources: {requests: {storage: 1Gi}} # @ci=Update
  storageClassName: fast # @ci=Update`;
    const snapshot = read("manager=kubectl", `kind: PersistentVolumeClaim\nspec: {${spec}}`, live);
    expect(listRows(snapshot)).toEqual([["not-arriving", ".spec.storageClassName", "fast", "fast"]]);
    expect(checkSnapshot(snapshot)).toMatchObject([{ severity: "error", verdict: "failsLater" }]);
  });
});

describe("a client-side apply", () => {
  const clientSide = "manager=ci with=client-side";
  const manifest = toManifest("replicas: 1", print(stage, zone));

  test("that loses both copies of an item has one row, and undoes nothing", () => {
    const snapshot = read(clientSide, manifest, toLive(1, [stage, zone, stage]));
    expect(listRows(snapshot)).toEqual([["changes", '.env[name="STAGE"]', stage, undefined]]);
    expect(check(snapshot)).toEqual([`warning lost-item ${container}.env[name="STAGE"]`]);
  });

  test("restores an item that the last one lost, and undoes a removal only if it cannot have lost it", () => {
    const snapshot = read(clientSide, manifest, toLive(1, [stage, zone], [zone]));
    const cure = withCommits(snapshot, manifest, toManifest("replicas: 1", print(stage, zone, stage)));
    expect(listRows(cure)).toEqual([["changes", '.env[name="STAGE"]', undefined, stage]]);
    expect(check(cure)).toEqual([`information lost-item ${container}.env[name="STAGE"]`]);
    expect(listRows(withCommits(snapshot, manifest))).toEqual([["undoes", '.env[name="STAGE"]', undefined, stage]]);
  });

  test("shows an item that loses only its value as changed", () => {
    const snapshot = read(clientSide, toManifest("replicas: 1", "{name: STAGE}"), toLive(1, [stage]));
    expect(summarize(snapshot).rows?.map((row) => describeValues(row))).toMatchObject([
      { sign: "~", text: "test → (no value)" },
    ]);
  });

  test.each([
    ["a wrong type", "replicas: five"],
    ["a misspelled name", "replcas: 5"],
    ["a misplaced field", "strategy: {replicas: 5}"],
  ])("that is refused for %s shows no removal", (_, spec) => {
    const snapshot = read(clientSide, toManifest(spec, print(zone)), toLive(5, [zone]));
    expect([summarize(snapshot).action, listRows(snapshot)]).toEqual(["fail", []]);
  });
});
