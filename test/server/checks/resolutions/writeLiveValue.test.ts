/** Setting and removing any field of a plain manifest. test/cluster/changeFields.test.ts has overlays and charts. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { findWriteRefusal } from "../../../../server/checks/resolutions/editGate.ts";
import {
  buildLiveValueEdits,
  computeTextEdits,
  type FieldChange,
  toWrittenPath,
} from "../../../../server/checks/resolutions/public.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { parseDocument } from "../../../../shared/manifest/parseDocument.ts";
import { maskSecret } from "../../../../shared/masking/maskSecret.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { withLiveObject } from "../../../support/changeFields.ts";
import { readFixture } from "../../../support/fixture.ts";
import { randomChange } from "../../../support/randomChanges.ts";

function toSnapshot(text: string, index = 0): Snapshot {
  const document = parseDocument(text);
  const object = document.objects[index] ?? expect.unreachable(text);
  const snapshot =
    readFixture(`//- manifest\napiVersion: v1\nkind: ${object.kind}\n`).snapshots[0] ?? expect.unreachable();
  return { ...snapshot, document, object: { ...object, value: maskSecret(object.value, () => "hash") } };
}

function edit(snapshot: Snapshot, change: FieldChange): string {
  return applyEdits(snapshot.document.text, buildLiveValueEdits(snapshot, change) ?? expect.unreachable("no edit"));
}

test("the edited text has the intended value, and nothing else changes", async () => {
  const listComments = (text: string): readonly string[] => text.match(/# (?:top|stays|end)\b/g) ?? [];
  await fc.assert(
    fc.property(randomChange, ({ text, change, expected }) => {
      const editedText = edit(withLiveObject(toSnapshot(text), expected), change);
      expect(parseDocument(editedText).objects[0]?.value, editedText).toEqual(expected);
      expect(listComments(editedText)).toEqual(listComments(text));
      expect(text.includes("\r\n") && /[^\r]\n/.test(editedText), "mixed line ends").toBe(false);
    }),
    { numRuns: Number(process.env.WRITER_CASES ?? 200) },
  );
});

const pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec:\n  tolerations:\n";

test("a list that loses one item and changes another keeps the comments of the rest", () => {
  const text = `${pod}  - key: a # goes\n  - key: b # changes\n    value: '1' # why\n  - key: c # stays\n`;
  const live = fromPlainJson([{ key: "b", value: "2", effect: "NoSchedule" }, { key: "c" }]);
  expect(edit(toSnapshot(text), { path: fieldPath("spec", "tolerations"), live })).toBe(
    `${pod}  - key: b # changes\n    value: '2' # why\n    effect: NoSchedule\n  - key: c # stays\n`,
  );
});

test("edits the right item of a List", () => {
  const item = (name: string, value: string): string =>
    `- apiVersion: v1\n  kind: ConfigMap\n  metadata: {name: ${name}}\n  data: {x: ${value}}\n`;
  const list = `apiVersion: v1\nkind: List\nitems:\n${item("a", "old")}`;
  expect(edit(toSnapshot(list + item("b", "old"), 1), { path: fieldPath("data", "x"), live: "new" })).toBe(
    list + item("b", "new"),
  );
});

const secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\n";
const passwordPath = fieldPath("data", "password");

test.each([
  ["stringData:\n  password: planted\n  user: planted\n", "stringData:\n  user: planted\n"],
  ["stringData:\n  password: |\n    planted\n", ""],
  [
    "data: {password: cGxhbnRlZA==, a: cGxhbnRlZA==}\nstringData: {b: planted, password: planted}\n",
    "data: {a: cGxhbnRlZA==}\nstringData: {b: planted}\n",
  ],
])("removes a Secret's key from %j without repeating a value", (before, after) => {
  const snapshot = toSnapshot(secret + before);
  const edits = buildLiveValueEdits(snapshot, { path: passwordPath, live: undefined }) ?? [];
  expect(toWrittenPath(snapshot, passwordPath)).toEqual(fieldPath("stringData", "password"));
  expect([applyEdits(secret + before, edits), edits.map(({ newText }) => newText).join("")]).toEqual([
    secret + after,
    "",
  ]);
});

test("the gate refuses a masked value, even as a label", () => {
  const snapshot = toSnapshot(`${secret}data: {password: cGxhbnRlZA==}\n`);
  const live = valueAtPath(snapshot.object.value, passwordPath, snapshot.kind.type);
  const write = { path: fieldPath("metadata", "labels", "copy"), value: live ?? null };
  expect(findWriteRefusal(snapshot, [write])).toContain("never written to files");
});

test("the edits between two texts give the second", async () => {
  const text = fc.string({ unit: fc.constantFrom("a", "b", "\n", "\r\n", "😀", "😁") });
  await fc.assert(
    fc.property(text, text, (before, after) => applyEdits(before, computeTextEdits(before, after)) === after),
  );
});
