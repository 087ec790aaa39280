import { expect, test } from "vitest";
import { applyJsonPatch } from "../../../shared/clientside/jsonPatch.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";

const object = { data: { a: "1" }, list: ["x"] };
const refusalOf = (...patch: readonly object[]): unknown => {
  const patched = applyJsonPatch(fromPlainJson(object), fromPlainJson(patch));
  return "refusal" in patched ? patched.refusal : undefined;
};

test.each([
  ["operation 2: there is no /data/b", { op: "remove", path: "/data/b" }],
  ["operation 2: there is no /list/2", { op: "replace", path: "/list/2", value: "y" }],
  ["operation 2: nothing can be added at /spec/a", { op: "add", path: "/spec/a", value: "y" }],
  ["operation 2: /data/a has another value", { op: "test", path: "/data/a", value: "2" }],
  ["operation 2: there is no /b", { op: "move", from: "/b", path: "/data/b" }],
  ['operation 2: "append" is no operation', { op: "append", path: "/list" }],
  ["operation 2: it has no path", { op: "add", value: "y" }],
])("%s", (reason, operation) => {
  const message = "the server rejected our request due to an error in our request";
  expect(refusalOf({ op: "add", path: "/list/-", value: "y" }, operation)).toEqual({ code: 422, message, reason });
});

test("the input object is not mutated", () => {
  const before = fromPlainJson(object);
  applyJsonPatch(before, fromPlainJson([{ op: "add", path: "/data/b", value: "2" }]));
  expect(before).toEqual(fromPlainJson(object));
});

test("a patch that repeatedly doubles the object stops at the server's limit", () => {
  const doubling = Array.from({ length: 1000 }, (_, at) => ({ op: "copy", from: "/data", path: `/data/${at}` }));
  const long = { op: "add", path: "/data/a", value: "x".repeat(1024) };
  expect(refusalOf(long, ...doubling)).toMatchObject({ reason: "operation 13: copies may add 3 MiB" });
});

test("moves that nest an object too deeply are rejected", () => {
  const nesting = Array.from({ length: 9000 }, (_, at) => [
    { op: "add", path: `/${(at + 1) % 2}`, value: {} },
    { op: "move", from: `/${at % 2}`, path: `/${(at + 1) % 2}/a` },
  ]);
  const start = { op: "add", path: "/0", value: {} };
  expect(refusalOf(start, ...nesting.flat().slice(0, 9000))).toMatchObject({
    reason: "the object would nest deeper than 256 levels",
  });
  expect(refusalOf(start, ...nesting.flat())).toMatchObject({ code: 413 });
});
