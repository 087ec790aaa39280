/** What `check` and `resolve` make of managers that are not in the table. */
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

const createEntry = (manager: string, operation: string, apiVersion: string, fieldsV1: object) => ({
  manager,
  operation,
  apiVersion,
  fieldsType: "FieldsV1",
  fieldsV1,
});

async function run(
  command: string,
  manifests: readonly object[],
  liveObjects: readonly object[],
  files: Record<string, string> = {},
) {
  const { root } = folderWith({
    ...Object.fromEntries(manifests.map((manifest, index) => [`app/${index}.yaml`, stringify(manifest)])),
    "live.json": JSON.stringify({ apiVersion: "v1", kind: "List", items: liveObjects }),
    ...files,
  });
  return (await cli(`${command} -f app --live live.json --server-side --field-manager ci`, { cwd: root })).stdout;
}

const createConfigMap = (name: string, data: object, metadata: object = {}) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, namespace: "shop", ...metadata },
  data,
});
const ownKeys = (...keys: string[]) => ({ "f:data": Object.fromEntries(keys.map((key) => [`f:${key}`, {}])) });

const settings = createConfigMap("settings", { a: "x", mode: "mine" });
const liveSettings = createConfigMap(
  "settings",
  { a: "x", mode: "theirs" },
  {
    managedFields: [
      createEntry("ci", "Apply", "v1", ownKeys("a")),
      createEntry("tuner", "Update", "v1", ownKeys("mode")),
    ],
  },
);
const roleHint = 'If you know what "tuner" is, add roles: {tuner: controller}';

test("resolve says how to give an unknown manager a role, until it has one", async () => {
  expect(await run("resolve", [settings], [liveSettings])).toContain(roleHint);
  const config = { ".field-ownership.yaml": 'paths:\n- path: "**"\n  roles: {tuner: controller}\n' };
  expect(await run("resolve", [settings], [liveSettings], config)).not.toContain(roleHint);
});

test("a finalizer on another file's object shows what the manager is, in either order of the files", async () => {
  const held = createConfigMap("held", { a: "x" });
  const finalizer = createEntry("tuner", "Update", "v1", {
    "f:metadata": { "f:finalizers": { 'v:"example.test/hold"': {} } },
  });
  const liveHeld = createConfigMap("held", held.data, {
    finalizers: ["example.test/hold"],
    managedFields: [createEntry("ci", "Apply", "v1", ownKeys("a")), finalizer],
  });
  for (const manifests of [
    [settings, held],
    [held, settings],
  ]) {
    const output = await run("resolve", manifests, [liveSettings, liveHeld]);
    expect(output).toContain("[remove]");
    expect(output).not.toContain(roleHint);
  }
});

const data = { a: "x", b: "x", c: "x" };
const creationTimestamp = "2026-01-01T00:00:00Z";
const applied = createEntry("ci", "Apply", "v1", ownKeys("a", "b", "c"));
const debugLabel = { "f:labels": { "f:debug": {} } };
const createdBy = (manager: string, metadataFields: object) => ({
  ...createEntry(manager, "Update", "v1", { ...ownKeys("a", "b", "c"), "f:metadata": metadataFields }),
  time: creationTimestamp,
});

test("what an unlisted creator left is reported, and its removal is not recommended", async () => {
  const live = createConfigMap("keys", data, {
    creationTimestamp,
    uid: "1",
    resourceVersion: "1",
    labels: { debug: "on" },
    managedFields: [applied, createdBy("shipit", debugLabel)],
  });
  const output = await run("resolve", [createConfigMap("keys", data)], [live]);
  expect(output).toContain('labels.debug (live "on"), left over from "shipit"');
  expect(output).toContain("[take-over]");
  expect(output).not.toContain("(recommended)");
});

test("a release that adopted the object is its deployer, although its entry is small", async () => {
  const annotations = { "meta.helm.sh/release-name": "app", "meta.helm.sh/release-namespace": "shop" };
  const ownedAnnotations = Object.fromEntries(Object.keys(annotations).map((key) => [`f:${key}`, {}]));
  const adopter = createEntry("helm", "Update", "v1", {
    "f:metadata": { ...debugLabel, "f:annotations": ownedAnnotations },
  });
  const managedFields = [applied, createdBy("kubectl-create", {}), adopter];
  const live = createConfigMap("keys", data, {
    creationTimestamp,
    annotations,
    labels: { debug: "on" },
    managedFields,
  });
  expect(await run("check", [createConfigMap("keys", data)], [live])).toContain(
    'labels.debug (live "on"), left over from Helm',
  );
});
