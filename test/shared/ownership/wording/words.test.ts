import { expect, test } from "vitest";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import type { LiveSource, Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import {
  describeLiveSource,
  formatShortValue,
  getObjectNameWithoutContext,
} from "../../../../shared/ownership/wording/words.ts";

const named = { from: "cluster", context: "prod", namespace: "shop", namespaceAssumed: false } as const;
const assumed = { ...named, namespaceAssumed: true } as const;

test.each<[string, LiveSource, string, string]>([
  ["named", named, "Deployment shop/web", "context prod, namespace shop"],
  ["of several contexts", { ...named, contextAssumed: true }, "Deployment shop/web", "context prod, namespace shop"],
  [
    "the context's",
    { ...assumed, namespaceFrom: "context" },
    "Deployment web (namespace shop, from context prod)",
    "context prod, namespace shop (from context prod)",
  ],
  [
    "a setting's",
    { ...assumed, namespaceFrom: "setting" },
    "Deployment web (namespace shop, as configured)",
    "context prod, namespace shop (as configured)",
  ],
  [
    "a setting's, in an assumed context",
    { ...assumed, namespaceFrom: "setting", contextAssumed: true },
    "Deployment web (namespace shop, as configured, in context prod)",
    "context prod, namespace shop (as configured, in context prod)",
  ],
  [
    "a path's",
    { ...assumed, namespaceFrom: "path" },
    "Deployment web (namespace shop, from .field-ownership.yaml)",
    "context prod, namespace shop (from .field-ownership.yaml)",
  ],
  [
    "nobody's",
    { ...assumed, namespace: "default", namespaceFrom: "default" },
    "Deployment web (namespace default, since context prod names none)",
    "context prod, namespace default (since context prod names none)",
  ],
])("a namespace is shown with its source: %s", (_, source, object, place) => {
  const { namespaceAssumed } = source as typeof named;
  const snapshot = {
    object: { kind: "Deployment", name: "web", namespace: namespaceAssumed ? undefined : "shop" },
    live: { state: "absent", source },
    kind: { namespaced: true },
  } as unknown as Snapshot;
  expect([getObjectNameWithoutContext(snapshot), describeLiveSource(source)]).toEqual([object, place]);
});

test.each<[Value, string]>([
  [5, "5"],
  [9007199254740993n, "9007199254740993"],
  ["two\nlines", '"two\\nlines"'],
  [null, "null"],
  [["a", 1, true], '["a", 1, true]'],
  [new Map<string, Value>([["app", "web"]]), '{app: "web"}'],
  ["x".repeat(200), `"${"x".repeat(57)}…"`],
  ["\u0001hidden:12:abc", "(hidden, 12 bytes)"],
  [["\u0001hidden:1:abc"], "[(hidden, 1 byte)]"],
])("a value prints as %#: one short line", (value, text) => expect(formatShortValue(value)).toBe(text));

test("a list of a million items prints without being walked to its end", () => {
  expect(formatShortValue(new Array(1_000_000).fill("item")).length).toBe(60);
});
