/**
 * The object's hover names an assumed namespace or context with its source. Findings leave that to the hover and the
 * status.
 */

import { expect, test } from "vitest";
import { buildHover } from "../../../../server/checks/hovers/hover.ts";
import { rules } from "../../../../server/checks/rules/rules.ts";
import type { LiveLookupResult, LiveSource, Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { readFixture } from "../../../support/fixture.ts";
import { ruleExamples } from "../../../support/ruleExamples.ts";

type ClusterSource = Extract<LiveSource, { readonly from: "cluster" }>;

/** As if read from this source, with or without a namespace in the object. */
function readFrom(snapshot: Snapshot, source: ClusterSource): Snapshot {
  const { live, object, kind } = snapshot;
  const placed: ClusterSource = kind.namespaced ? source : { ...source, namespace: undefined, namespaceAssumed: false };
  const read = ("source" in live ? { ...live, source: placed } : live) as LiveLookupResult;
  return { ...snapshot, live: read, object: source.namespaceAssumed ? { ...object, namespace: undefined } : object };
}

const inContext: ClusterSource = {
  from: "cluster",
  context: "prod",
  contextAssumed: true,
  namespace: "shop",
  namespaceAssumed: false,
};
const inNamespace: ClusterSource = { ...inContext, namespaceAssumed: true, namespaceFrom: "default" };

test("the hover on kind names the context and the namespace", () => {
  for (const [code, source] of ruleExamples) {
    const { snapshots, text } = readFixture(source);
    for (const snapshot of snapshots.filter(({ object, live }) => object.name !== undefined && "source" in live)) {
      const words = snapshot.kind.namespaced ? "since context prod names none" : "context prod";
      const at = text.indexOf("kind:", snapshot.object.range.start);
      expect(buildHover(readFrom(snapshot, inNamespace), at)?.markdown, code).toContain(words);
    }
  }
});

test("every rule has an example", () =>
  expect(ruleExamples.map(([code]) => code).sort()).toEqual(rules.map(({ code }) => code).sort()));
