import { expect, test } from "vitest";
import { type ObjectBeforeAndAfter, printBeforeAndAfter } from "../../../../server/checks/printers/stateDiff.ts";
import { hashWithProcessKey } from "../../../../server/io/files/processDigest.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { createKeyedItemElement, equalPaths, field, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { maskSecret } from "../../../../shared/masking/maskSecret.ts";
import { kindOf } from "../../../support/snapshots.ts";

function print(
  kind: string,
  before: object | undefined,
  after: object | undefined,
  more: Partial<ObjectBeforeAndAfter> = {},
) {
  const toState = (fields: object | undefined): ObjectBeforeAndAfter["before"] =>
    fields && {
      object: maskSecret(
        parseJson(JSON.stringify({ ...fields, kind, apiVersion: "v1" })).value ?? null,
        hashWithProcessKey,
      ),
    };
  const printed = printBeforeAndAfter({
    before: toState(before),
    after: toState(after),
    type: kindOf("v1", kind).type,
    ...more,
  });
  if (printed === undefined) throw new Error("too large");
  return printed;
}

test("key order and server-managed metadata are ignored", () => {
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": "{}" };
  const metadata = { uid: "u", resourceVersion: "1", generation: 2, managedFields: [], annotations, name: "a" };
  const { before, after } = print(
    "ConfigMap",
    { data: { b: "x", a: "z" }, metadata, status: { ready: 1 } },
    { metadata: { name: "a" }, data: { a: "z", b: "x" }, status: { ready: 1 } },
  );
  expect(before.text).toBe("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  a: z\n  b: x\n");
  expect(after.text).toBe(before.text);
});

test("status is printed if the write changes it", () => {
  const { before, after } = print("Pod", { status: { phase: "Pending" } }, { status: { phase: "Running" } });
  expect([before.text, after.text]).toEqual([expect.stringContaining("Pending"), expect.stringContaining("Running")]);
});

test("a changed Secret value of the same length is marked, and stringData is compared as data", () => {
  const { before, after } = print(
    "Secret",
    { data: { a: btoa("one"), b: btoa("two") } },
    { stringData: { a: "one", b: "six" } },
  );
  expect(before.text).toBe("apiVersion: v1\nkind: Secret\ndata:\n  a: (hidden, 3 bytes)\n  b: (hidden, 3 bytes)\n");
  expect(after.text).toBe(
    "apiVersion: v1\nkind: Secret\ndata:\n  a: (hidden, 3 bytes)\n  b: (hidden, 3 bytes, changed)\n",
  );
});

test("a creation has no left side, and unknown values are marked", () => {
  const isUnknown: ObjectBeforeAndAfter["isUnknown"] = (path) => equalPaths(path, fieldPath("data", "a"));
  const { before, after } = print("ConfigMap", undefined, { data: { a: "random", b: "x\u202e" } }, { isUnknown });
  expect(before.text).toBe("");
  expect(after.text).toContain("  a: (known after apply)\n  b: x\ufffd\n");
});

test("a path has the line of its field, or of the nearest ancestor", () => {
  const { after } = print("Pod", undefined, {
    spec: {
      containers: [
        { name: "a", args: ["x\ny"] },
        { image: "b:1", name: "b" },
      ],
    },
  });
  const item = [...fieldPath("spec", "containers"), createKeyedItemElement([{ name: "name", value: "b" }])];
  const lineOf = (name: string): string | undefined =>
    after.text.split("\n")[after.findLineOfField([...item, field(name)])]?.trim();
  expect([lineOf("image"), lineOf("missing")]).toEqual(["image: b:1", "- name: b"]);
});

test("a huge object is refused", () => {
  expect(() => print("ConfigMap", undefined, { data: { a: "x".repeat(5_000_000) } })).toThrow("too large");
});
