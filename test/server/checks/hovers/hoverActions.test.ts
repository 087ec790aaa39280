import { expect, test } from "vitest";
import { type HoverAction, selectHoverActions } from "../../../../server/checks/hovers/hover.ts";
import type { LiveLookupResult } from "../../../../shared/ownership/model/snapshot.ts";
import { readFixture } from "../../../support/fixture.ts";
import { applier } from "../../../support/snapshots.ts";

const [base] = readFixture(`
//- manifest
kind: ConfigMap
data:
  a: x
//- live context=prod
data:
  a: x   # @ci
`).snapshots;
if (base === undefined || base.live.state !== "live") throw new Error("no snapshot");
const { source } = base.live;
const message = "m";
const connect = { context: "prod", server: "https://10.0.0.1", executes: undefined, identity: "i" };
const stale: LiveLookupResult = { ...base.live, stale: { state: "unreachable", message } };
const saved: LiveLookupResult = { ...base.live, source: { from: "file", file: "live.yaml" } };

test.each<[string, LiveLookupResult, readonly HoverAction[], readonly HoverAction[]]>([
  ["live", base.live, ["allFields", "verify", "refresh"], ["allFields"]],
  ["absent", { state: "absent", source }, ["verify", "refresh"], []],
  ["stale", stale, ["allFields", "refresh"], ["allFields", "refresh"]],
  ["saved", saved, ["allFields"], ["allFields"]],
  ["unreachable", { state: "unreachable", source, message }, ["refresh"], ["refresh"]],
  ["signed out", { state: "signedOut", source, message }, ["refresh"], ["refresh"]],
  ["not connected", { state: "off", message, connect }, ["connect"], ["connect"]],
  ["switched off", { state: "off", message }, [], []],
  ["pending", { state: "pending" }, [], []],
  ["untrusted", { state: "untrusted", message }, [], []],
])("%s", (_, live, object, field) => {
  expect(selectHoverActions({ ...base, live }, "object")).toEqual(object);
  expect(selectHoverActions({ ...base, live }, "field")).toEqual(field);
});

test("no verify action for an unknown applier, a replace or a manifest with placeholders", () => {
  const undecided = { decided: false, ask: true, candidates: [], evidence: "" } as const;
  expect(selectHoverActions({ ...base, applier: undecided }, "object")).toEqual(["allFields", "refresh"]);
  const listActions = (method: "replace" | "client-side") =>
    selectHoverActions({ ...base, applier: applier("ci", { with: method, force: null }) }, "object");
  expect(listActions("replace")).toEqual(["allFields", "refresh"]);
  expect(listActions("client-side")).toContain("verify");
  const [template] = readFixture("\n//- manifest\nkind: ConfigMap\ndata:\n  a: $" + "{VALUE}\n").snapshots;
  expect(template && selectHoverActions({ ...template, live: base.live }, "object")).toEqual(["allFields", "refresh"]);
});
