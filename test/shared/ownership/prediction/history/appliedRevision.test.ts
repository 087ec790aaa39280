/** Which of a workload's revisions counts as what the applier's last write left. */
import { expect, test } from "vitest";
import { fieldPath } from "../../../../../shared/fieldpath/pathElement.ts";
import { fromPlainJson } from "../../../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../../../shared/ownership/model/snapshot.ts";
import { findAppliedRevision } from "../../../../../shared/ownership/prediction/history/appliedRevision.ts";
import { findFieldBase } from "../../../../../shared/ownership/prediction/history/fieldBase.ts";
import { findLastWrite } from "../../../../../shared/ownership/prediction/history/lastWrite.ts";
import { readFixture } from "../../../../support/fixture.ts";

const [snapshot = expect.unreachable()] = readFixture(`//- manifest manager=ci
kind: Deployment
spec:
  template:
    spec:
      hostname: owned
      subdomain: mine
      priorityClassName: mine
//- live age=3h
spec:
  template:
    spec:
      hostname: owned # @ci
      priorityClassName: theirs # @kubectl-edit=Update
`).snapshots;

/** Seconds after the write, or undefined for a rollback; the value that the applier owns; and the removed one. */
type Step = readonly [seconds: number | undefined, hostname: string, subdomain?: string];

function withRevisions(steps: readonly Step[]): Snapshot {
  const writtenAt = findLastWrite(snapshot)?.latest ?? expect.unreachable();
  const revisions = steps.map(([seconds, hostname, subdomain], index) => ({
    revision: index + 1,
    template: fromPlainJson({ spec: { hostname, priorityClassName: "theirs", ...(subdomain && { subdomain }) } }),
    startedAt: seconds === undefined ? undefined : new Date(writtenAt + seconds * 1_000).toISOString(),
  }));
  return { ...snapshot, revisions: revisions.toReversed() };
}

const cases: readonly (readonly [string, readonly Step[], number | undefined])[] = [
  [
    "the one that began with the write",
    [
      [-90, "owned"],
      [0, "owned", "a"],
      [2, "owned"],
    ],
    2,
  ],
  [
    "the one before a write that left the template alone",
    [
      [-90, "owned", "a"],
      [60, "owned"],
    ],
    1,
  ],
  [
    "a late one, if the one before lacks an owned value",
    [
      [-90, "old"],
      [4, "owned", "a"],
      [60, "owned"],
    ],
    2,
  ],
  [
    "none, if a late one may as well be somebody else's",
    [
      [-90, "owned", "a"],
      [4, "owned"],
    ],
    undefined,
  ],
  [
    "a rollback that alone has the owned values",
    [
      [-90, "old"],
      [undefined, "owned", "a"],
      [60, "owned"],
    ],
    2,
  ],
  [
    "none, if a rollback may have come before or after",
    [
      [-90, "owned", "a"],
      [undefined, "owned"],
    ],
    undefined,
  ],
  ["none, if the write's own was deleted", [[60, "owned"]], undefined],
];

test.each(cases)("%s", (_, steps, number) => {
  expect(findAppliedRevision(withRevisions(steps))?.number).toBe(number);
});

const findSubdomainBase = (...steps: readonly Step[]) =>
  findFieldBase(withRevisions(steps), fieldPath("spec", "template", "spec", "subdomain"));

test("it shows whether a missing field was applied", () => {
  expect(findSubdomainBase([0, "owned", "mine"], [60, "owned"])).toMatchObject({
    value: "mine",
    evidence: "revision 1",
  });
  expect(findSubdomainBase([0, "owned"])).toMatchObject({ value: null, evidence: "revision 1" });
});

test("it proves nothing if a later one had the file's value, which an apply may have adopted without a trace", () => {
  expect(findSubdomainBase([0, "owned"], [60, "owned", "mine"], [90, "owned"]).kind).toBe("unproven");
});

test("a value that another manager had set before the write is not taken for the applier's", () => {
  const path = fieldPath("spec", "template", "spec", "priorityClassName");
  expect(findFieldBase(withRevisions([[0, "owned"]]), path).kind).toBe("unproven");
});
