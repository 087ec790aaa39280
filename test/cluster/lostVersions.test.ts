/**
 * managedFields at an old version of a custom kind: the server rejects every apply if the CRD omits that version, or if
 * it lacks a field.
 */
import { expect, test, vi } from "vitest";
import { findingsFor } from "./ask.ts";
import { createHelmProject } from "./helmProject.ts";
import { define, kubectlApply } from "./play.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const project = createHelmProject(cluster, "helm4");

const schema =
  "{openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {a: {type: string}, b: {type: string}}}}}}";
const definition = (...others: readonly string[]): string => `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: losts.shop.example.org}
spec:
  group: shop.example.org
  scope: Namespaced
  names: {plural: losts, singular: lost, kind: Lost}
  versions:
${["name: v1, served: true, storage: true", ...others].map((version) => `    - {${version}, schema: ${schema}}\n`).join("")}`;
const object = (version: string, spec: string): string =>
  `# field-manager: ci\napiVersion: shop.example.org/${version}\nkind: Lost\nmetadata: {name: one}\nspec: ${spec}\n`;

/** The result of an apply, once the server uses the newest CRD. */
async function answers(text: string, wanted: string): Promise<void> {
  await vi.waitUntil(
    async () => {
      const { stdout, stderr } = await kubectlApply(cluster, text, "ci");
      return (stdout + stderr).includes(wanted);
    },
    { timeout: 100_000, interval: 300 },
  );
}

async function codes(): Promise<string[]> {
  const found = await findingsFor(cluster.kubeconfig, object("v1", "{b: mine}"), { force: "off" });
  return found.map(({ severity, code }) => `${severity} ${code}`);
}

async function runRepair(text: string): Promise<void> {
  const [finding, ...others] = await findingsFor(cluster.kubeconfig, text, { force: "off" });
  expect([finding?.severity, finding?.code, others]).toEqual(["error", "unreadable-owners", []]);
  await project.runCommand(finding?.command?.line);
}

test("managedFields at an unserved CRD version block no apply, and at a removed one they do until repaired", async () => {
  await define(cluster, definition("name: v2, served: true, storage: false"));
  await vi.waitUntil(async () => (await kubectlApply(cluster, object("v2", "{a: x}"), "old")).code === 0, {
    timeout: 100_000,
    interval: 300,
  });
  await answers(object("v1", "{b: mine}"), "serverside-applied");
  expect(await codes()).toEqual([]);

  await kubectlApply(cluster, definition("name: v2, served: false, storage: false"), "setup");
  expect(await codes()).toEqual([]);
  await answers(object("v1", "{b: mine}"), "serverside-applied");

  await kubectlApply(cluster, definition(), "setup");
  await answers(object("v1", "{b: mine}"), "request to convert CR to an invalid group/version: shop.example.org/v2");
  expect(await codes()).toEqual(["error unreadable-owners"]);
  await runRepair(object("v1", "{b: mine}"));
  await answers(object("v1", "{b: mine}"), "serverside-applied");
});

test.each([true, false])(
  "an entry at a version that lacks a new field blocks the apply, with served: %s",
  async (served) => {
    const plural = `queues${Number(served)}`;
    const kind = `Queue${Number(served)}`;
    const version = (name: string, isServed: boolean, fields: readonly string[]) => ({
      name,
      served: isServed,
      storage: name === "v1",
      schema: {
        openAPIV3Schema: {
          type: "object",
          properties: {
            spec: {
              type: "object",
              properties: Object.fromEntries(fields.map((field) => [field, { type: "string" }])),
            },
          },
        },
      },
    });
    const queueDefinition = (isOldServed: boolean): string =>
      JSON.stringify({
        apiVersion: "apiextensions.k8s.io/v1",
        kind: "CustomResourceDefinition",
        metadata: { name: `${plural}.shop.example.org` },
        spec: {
          group: "shop.example.org",
          scope: "Namespaced",
          names: { plural, kind },
          versions: [
            version("v1", true, ["size", "a", "b", "zone"]),
            version("v1beta1", isOldServed, ["size", "a", "b"]),
          ],
        },
      });
    const queue = (spec: string): string => object("v1", spec).replace("Lost", kind);
    await define(cluster, queueDefinition(true));
    await answers(queue("{size: small}"), "serverside-applied");
    // One manager with an entry at each version, which the repair must merge.
    for (const [apiVersion, field] of [
      ["v1beta1", "a"],
      ["v1", "b"],
    ])
      await project.kubectl(
        `patch ${plural}.${apiVersion}.shop.example.org one -n default --type=merge --field-manager=operator -p {"spec":{"${field}":"x"}}`,
      );
    await kubectlApply(cluster, queueDefinition(served), "setup");
    const edited = queue("{size: small, zone: east}");
    await answers(edited, "field not declared in schema");
    await runRepair(edited);
    await answers(edited, "serverside-applied");
    const { metadata } = JSON.parse(
      await project.kubectl(`get ${plural} one -n default --show-managed-fields -o json`),
    );
    expect(metadata.managedFields).toContainEqual(
      expect.objectContaining({ manager: "operator", fieldsV1: { "f:spec": { "f:a": {}, "f:b": {} } } }),
    );
  },
);
