/** The file of `kubectl edit`. The editor suite `kubectlEdit` plays it with the real kubectl and deployers. */

import { expect, onTestFinished, test } from "vitest";
import { CodeLensRequest, Position, Range } from "vscode-languageserver";
import { stringify } from "yaml";
import { failure, startApiServer } from "../../../support/apiServer.ts";
import { readHoverText } from "../../../support/hoverText.ts";
import { startWire } from "../../../support/wire.ts";

const header =
  "# Please edit the object below. Lines beginning with a '#' will be ignored,\n# and an empty file will abort the edit.\n# Reopened.\n#\n";
const uri = "file:///tmp/kubectl-edit-1234.yaml";

const createEntry = (manager: string, operation: string, fieldsV1: object) => ({
  ...{ manager, operation, fieldsV1 },
  ...{ apiVersion: "v1", fieldsType: "FieldsV1" },
});
const annotations = { "meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "shop" };
const metadata = { annotations, name: "web", namespace: "shop", resourceVersion: "7", uid: "one" };
const read = { apiVersion: "v1", kind: "ConfigMap", metadata, data: { level: "info", size: "small" } };
const managedFields = [
  createEntry("helm", "Apply", { "f:data": { "f:level": {} } }),
  createEntry("kubectl-patch", "Update", { "f:data": { "f:size": {} } }),
];
const text = header + stringify(read);

interface Situation {
  /** How the live object differs from the one that kubectl read. Null if there is none. */
  readonly live?: { readonly metadata?: object; readonly data?: object } | null;
  readonly opened?: string;
  readonly file?: string;
}

async function edit({ live = {}, opened = text, file = uri }: Situation = {}) {
  const server = await startApiServer();
  onTestFinished(() => server.close());
  const body = { ...read, ...live, metadata: { ...metadata, managedFields, ...live?.metadata } };
  server.answer("/api/v1/namespaces/shop/configmaps/web", live === null ? failure(404, "not found", "web") : { body });
  const settings = { cluster: { connect: "auto", kubeconfig: server.kubeconfig() } };
  const editor = await startWire({ settings, now: Date.now() });
  onTestFinished(() => editor.stop());
  await editor.open(file, opened);
  const readLens = async () => {
    const lenses = await editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri: file } });
    return (lenses ?? []).map(({ command }) => command?.title).join(" | ");
  };
  await editor.until(readLens, (lens) => lens !== "" && !/not been read|Checking/.test(lens));
  return {
    editor,
    readLens,
    listMessages: async () => (await editor.diagnostics(file)).map(({ message }) => message),
    type: (from: string, to: string) => editor.change(file, opened.replace(from, to)),
  };
}

test("an untouched file has no finding, although it would conflict as an apply", async () => {
  const { readLens, listMessages } = await edit();
  expect([await readLens(), await listMessages()]).toEqual(["No change so far", []]);
});

test("a changed line says whose field it takes, and what follows", async () => {
  const { editor, readLens, listMessages, type } = await edit();
  await type("info", "debug");
  expect(await listMessages()).toEqual([
    "Saving takes data.level from Helm: the next upgrade of release web will fail",
  ]);
  expect(
    await readHoverText(editor, uri, (await editor.diagnostics(uri))[0]?.range.start ?? Position.create(0, 0)),
  ).toContain("Change it in the release's values or chart");
  expect(await readLens()).toBe("Saving changes 1 field: the next upgrade of release web will fail");
  expect(await editor.fixes(uri, Range.create(0, 0, 20, 0), await editor.diagnostics(uri))).toEqual([]);
});

test("a removed line deletes the live value", async () => {
  const { listMessages, type } = await edit();
  await type("  size: small\n", "");
  expect(await listMessages()).toEqual([
    "Saving deletes data.size (set by kubectl patch): the next upgrade of release web may undo it",
  ]);
});

test("what others wrote after kubectl read the object is not taken for the user's edit", async () => {
  const live = { metadata: { resourceVersion: "8" }, data: { level: "warn", size: "small" } };
  const { readLens, listMessages, type } = await edit({ live });
  expect(await readLens()).toBe("No change so far");
  await type("small", "large");
  expect(await listMessages()).toEqual([expect.stringContaining("takes data.size from kubectl patch")]);
});

test("a file that is reopened after an error still has its edit", async () => {
  const opened = text.replace("#\n", '#\n# configmaps "web" was not valid\n#\n').replace("info", "debug");
  expect(await (await edit({ opened })).readLens()).toMatch(/^Saving changes 1 field/);
  const overtaken = await edit({ opened, live: { metadata: { resourceVersion: "8" } } });
  expect(await overtaken.readLens()).toBe("Not checked: the object has changed since kubectl read it");
});

test.each([
  ["another uid", { metadata: { uid: "two" } }, "has another uid in"],
  ["no such object", null, "has no ConfigMap shop/web"],
])("a cluster with %s is not the right one, and nothing is predicted", async (_, live, reason) => {
  const { editor, readLens, listMessages, type } = await edit({ live });
  await type("info", "debug");
  expect(await readLens()).toMatch(new RegExp(`^Not checked: .*${reason}.* \\| Choose the cluster…$`));
  expect(await listMessages()).toEqual([]);
  expect(JSON.stringify(await editor.hover(uri, { line: 15, character: 3 }))).toContain("Not checked");
});

test.each([
  ["name: web\n  namespace", "name: other\n  namespace", "Saving will fail"],
  ["  uid: one\n", "", "Saving will fail: kubectl finds the object by its uid"],
  ["\ndata:", "\ndada:", "only the cluster can tell"],
  ["level: info", "level: [info]", "Saving will fail"],
  ["level: info", 'level: "info', "Not checked: the text does not parse"],
])("%j changed to %j gives no all-clear", async (from, to, verdict) => {
  const { readLens, type } = await edit();
  await type(from, to);
  expect(await readLens()).toContain(verdict);
});

test.each([
  ["JSON", { file: "file:///tmp/kubectl.exe-edit-9.json", opened: JSON.stringify(read, null, 4) }],
  ["a list", { opened: header + stringify({ apiVersion: "v1", items: [read], kind: "List", metadata: {} }) }],
  ["Windows line ends", { opened: text.replaceAll("\n", "\r\n") }],
])("it is recognized with %s", async (_, situation) => {
  const { readLens, type } = await edit(situation);
  await type("info", "debug");
  expect(await readLens()).toMatch(/^Saving changes 1 field/);
});

test("a manifest that only has such a name is still applied", async () => {
  const { readLens } = await edit({ opened: stringify(read).replace("info", "debug") });
  expect(await readLens()).not.toMatch(/Saving|so far/);
});
