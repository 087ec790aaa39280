/** An entry's own keys decide who owns an item, where our schema is missing or newer than the entry. */
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { buildManagerTree } from "../../../server/editor/views/managerTree.ts";
import { cli } from "../../support/cli.ts";
import { createSavedObject } from "../../support/savedObjects.ts";
import { startSession } from "../../support/session.ts";

const ownListener = (name: string): object => ({
  "f:spec": { "f:listeners": { [`k:{"name":"${name}"}`]: { ".": {}, "f:name": {}, "f:port": {} } } },
});
const listeners = [
  { name: "web", port: 80 },
  { name: "mail", port: 25 },
];
const router = createSavedObject(
  "example.com/v1",
  "Router",
  "edge",
  { spec: { listeners, zones: ["a", "b"], hosts: ["x"] } },
  {
    installer: ownListener("web"),
    "team-b": ownListener("mail"),
    zoner: { "f:spec": { "f:zones": { 'v:"b"': {} }, "f:hosts": {} } },
  },
);

async function listOwners(object: object): Promise<Record<string, string>> {
  const { stdout } = await cli("blame -f - -o json", { stdin: JSON.stringify(object) });
  const fields: readonly { path: string; managers: readonly { manager: string }[] }[] =
    JSON.parse(stdout).objects[0].fields;
  return Object.fromEntries(fields.flatMap(({ path, managers }) => managers.map(({ manager }) => [path, manager])));
}

test("blame tells keyed lists, sets and atomic lists apart without a CRD", async () =>
  expect(await listOwners(router)).toEqual({
    '.spec.listeners[name="web"].name': "installer",
    '.spec.listeners[name="web"].port': "installer",
    '.spec.listeners[name="mail"].name': "team-b",
    '.spec.listeners[name="mail"].port': "team-b",
    '.spec.zones[="b"]': "zoner",
    ".spec.hosts": "zoner",
  }));

test("blame credits the fields of a map that has become atomic since the entry", async () => {
  const content = { roleRef: { kind: "Role", name: "reader" } };
  const fields = { helm: { "f:roleRef": { "f:kind": {}, "f:name": {} } } };
  const binding = createSavedObject("rbac.authorization.k8s.io/v1", "RoleBinding", "readers", content, fields);
  expect(await listOwners(binding)).toEqual({ ".roleRef.kind": "helm", ".roleRef.name": "helm" });
});

test("extract prints only the manager's own item", async () => {
  const { stdout } = await cli("extract -f - --field-manager team-b", { stdin: JSON.stringify(router) });
  expect(parse(stdout).spec).toEqual({ listeners: [{ name: "mail", port: 25 }] });
});

test("the editor names an item's owner in the saved object, and in a manifest that has it at another position", async () => {
  const saved = JSON.stringify(router, undefined, 2);
  const manifest =
    "apiVersion: example.com/v1\nkind: Router\nmetadata: {name: edge, namespace: shop}\nspec:\n  listeners:\n  - name: mail\n    port: 25\n";
  const { session, open } = startSession({ "live/edge.json": saved });
  onTestFinished(() => session.dispose());
  open("live/edge.json", saved);
  open("edge.yaml", manifest);
  const offset = manifest.indexOf("port");
  for (const hover of [
    await session.hoverAt("live/edge.json", saved.indexOf('"port": 25') + 1),
    await session.hoverAt("edge.yaml", offset),
  ]) {
    expect(hover?.markdown).toMatch(/team\\?-b/);
    expect(hover?.markdown).not.toMatch(/installer|atomic/);
  }
  expect(await session.ownersIn("edge.yaml", { start: offset, end: offset + 4 })).toMatchObject([
    { others: ['"team-b"'] },
  ]);
});

const manifestWithNewItem =
  "apiVersion: example.com/v1\nkind: Router\nmetadata: {name: edge, namespace: shop}\nspec:\n  listeners:\n  - name: dns\n    port: 53\n  - name: ssh\n    port: 22\n  - name: mail\n    port: 25\n";

function openWithNewItem() {
  const { session, open } = startSession({ "live/edge.json": JSON.stringify(router) });
  onTestFinished(() => session.dispose());
  open("edge.yaml", manifestWithNewItem);
  return session;
}

test("an item that the live list lacks is not credited to the owner of its position", async () => {
  const session = openWithNewItem();
  const offset = manifestWithNewItem.indexOf("port");
  const hover = await session.hoverAt("edge.yaml", offset);
  expect(hover?.markdown).not.toMatch(/installer|team/);
  expect(await session.ownersIn("edge.yaml", { start: offset, end: offset + 4 })).toEqual([]);
});

test("the tree gives each manager its own item, at the line that the manifest has it", async () => {
  const [plan = expect.unreachable()] = await openWithNewItem().getPlans("edge.yaml", { states: true });
  const managers = plan.objects.flatMap((planned) => buildManagerTree(plan, planned, { uri: "edge.yaml" }));
  const listFields = (manager: string) =>
    managers
      .find(({ id }) => id.startsWith(manager))
      ?.children?.map(({ id, source }) => [id, source?.range.start.line]);
  expect(listFields("installer")).toEqual([
    ['.spec.listeners[name="web"].name', undefined],
    ['.spec.listeners[name="web"].port', undefined],
  ]);
  expect(listFields("team-b")).toEqual([
    ['.spec.listeners[name="mail"].name', 9],
    ['.spec.listeners[name="mail"].port', 10],
  ]);
});
