/**
 * How a changed CRD affects the ownership of existing objects, compared with our prediction from the CRD's manifest.
 */
import { describe, expect, test, vi } from "vitest";
import { parse } from "yaml";
import { findingsFor } from "./ask.ts";
import type { ClusterObject } from "./connect.ts";
import { applyNow, define, playWrite } from "./play.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

const printListKeys = (...keys: readonly string[]): string =>
  `x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [${keys}], `;
const atomic = "x-kubernetes-list-type: atomic, ";

interface Change {
  readonly title: string;
  readonly kind: string;
  /** The list type in the CRD, before and after the change. */
  readonly was: string;
  readonly is: string;
  readonly words: string;
  /** The items that each manager applied before. */
  readonly held: Readonly<Record<string, string>>;
  /** Who applies what after the change, and the result: the stored list, or the server's refusal. */
  readonly afterwards: readonly (readonly [manager: string, items: string, force: boolean, outcome: unknown])[];
}

const items = (...names: readonly string[]) => names.map((text) => ({ name: text[0], port: 1, v: text.slice(1) }));

const changes: readonly Change[] = [
  {
    title: "a keyed list becomes atomic",
    kind: "Keyed",
    was: printListKeys("name"),
    is: atomic,
    words: "applies that set an item of it will fail",
    held: { a: "[{name: x, v: '1'}]", b: "[{name: y, v: '1'}]" },
    afterwards: [
      ["a", "[{name: x, v: '1'}]", false, 'conflict with "b": .spec.list'],
      ["a", "[{name: x, v: '1'}]", true, items("x1")],
    ],
  },
  {
    title: "an atomic list becomes keyed",
    kind: "Whole",
    was: atomic,
    is: printListKeys("name"),
    words: "what the next apply lacks will stay in the list",
    held: { a: "[{name: x, v: '1'}, {name: y, v: '1'}]" },
    afterwards: [
      ["b", "[{name: y, v: '2'}]", false, items("x1", "y2")],
      ["a", "[{name: x, v: '1'}]", false, items("x1", "y2")],
      ["b", "[{name: x, v: '2'}]", false, 'conflict with "a": .spec.list[name="x"].v'],
    ],
  },
  {
    title: "a keyed list gets another key",
    kind: "Rekeyed",
    was: printListKeys("name"),
    is: printListKeys("name", "port"),
    words: "the old managedFields entries match no item",
    held: { a: "[{name: x, v: '1'}, {name: y, v: '1'}]" },
    afterwards: [
      ["b", "[{name: x, v: '2'}]", false, items("x2", "y1")],
      ["a", "[{name: y, v: '1'}]", false, items("x2", "y1")],
    ],
  },
];

describe.each(changes)("$title", ({ kind, was, is, words, held, afterwards }) => {
  test("the prediction matches the real server", async () => {
    await define(cluster, definition(kind, list(was)));
    for (const [by, own] of Object.entries(held))
      await playWrite(cluster, { by, apply: object(kind, own) }, parse(object(kind, own)));
    expect(await warnings(definition(kind, list(is)))).toEqual([expect.stringContaining(words)]);

    await applyNow(cluster, definition(kind, list(is)), "setup", false);
    expect(await warnings(definition(kind, list(is)))).toEqual([]);
    for (const [manager, own, force, outcome] of afterwards) {
      // It takes a moment until the server uses a new CRD.
      await vi.waitFor(async () => expect(await outcomeOf(kind, own, manager, force)).toEqual(outcome), {
        timeout: 100_000,
        interval: 200,
      });
    }
  });
});

test("a stored version cannot be removed", async () => {
  await define(cluster, definition("Stored", list(atomic)));
  const renamed = definition("Stored", list(atomic)).replace("name: v1,", "name: v2,");
  expect(await warnings(renamed)).toEqual([expect.stringContaining("v1 can't be removed while status.storedVersions")]);
  expect(await applyNow(cluster, renamed, "setup", false)).toContain(
    "v1 was previously a storage version, and must remain in spec.versions",
  );
});

async function warnings(text: string): Promise<readonly string[]> {
  const found = await findingsFor(cluster.kubeconfig, `# field-manager: setup\n${text}`, { force: "off" });
  return found.filter(({ severity }) => severity !== "hint").map(({ message }) => message);
}

async function outcomeOf(kind: string, own: string, manager: string, force: boolean): Promise<unknown> {
  const reply = JSON.parse(await applyNow(cluster, object(kind, own), manager, force)) as ClusterObject & {
    readonly message?: string;
    readonly spec?: { readonly list: unknown };
  };
  return reply.spec?.list ?? reply.message?.replace(/^.*: (?=conflict)/, "");
}

function object(kind: string, own: string): string {
  return `apiVersion: changed.example.org/v1\nkind: ${kind}\nmetadata: {name: one}\nspec: {list: ${own}}\n`;
}

function list(keywords: string): string {
  const properties = "{name: {type: string}, port: {type: integer, default: 1}, v: {type: string}}";
  return `{type: array, ${keywords}items: {type: object, required: [name], properties: ${properties}}}`;
}

function definition(kind: string, schema: string): string {
  const plural = `${kind.toLowerCase()}s`;
  return `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${plural}.changed.example.org}
spec:
  group: changed.example.org
  scope: Namespaced
  names: {plural: ${plural}, singular: ${kind.toLowerCase()}, kind: ${kind}}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {list: ${schema}}}}}}}
`;
}
