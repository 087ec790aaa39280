/** Manifests whose every value another manager has changed, with their live objects, in any size. */

function createLiveObject(name: string, keys: readonly string[]): object {
  const createEntry = (manager: string, operation: string, day: number, ownKeys: readonly string[]): object => ({
    manager,
    operation,
    apiVersion: "v1",
    time: `2026-12-0${day}T00:00:00Z`,
    fieldsType: "FieldsV1",
    fieldsV1: { "f:data": Object.fromEntries(ownKeys.map((key) => [`f:${key}`, {}])) },
  });
  const managedFields = [createEntry("ci", "Apply", 1, ["mine"]), createEntry("some-operator", "Update", 2, keys)];
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name, namespace: "shop", uid: name, resourceVersion: "5", managedFields },
    data: { mine: "x", ...Object.fromEntries(keys.map((key) => [key, "live"])) },
  };
}

/** The flags that compare the files of `printConflictingKeys`. */
export const conflictingKeysFlags = "-f maps.yaml --live live.json --field-manager ci --server-side";

/** ConfigMaps `c0`, `c1` and so on, each with conflicts in the keys `k0`, `k1` and so on. */
export function printConflictingKeys(objectCount: number, keyCount: number): Readonly<Record<string, string>> {
  const names = Array.from({ length: objectCount }, (_, index) => `c${index}`);
  const keys = Array.from({ length: keyCount }, (_, index) => `k${index}`);
  const data = keys.map((key) => `  ${key}: file\n`).join("");
  const printManifest = (name: string): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n  namespace: shop\ndata:\n  mine: x\n${data}`;
  const items = names.map((name) => createLiveObject(name, keys));
  return {
    "maps.yaml": names.map(printManifest).join("---\n"),
    "live.json": JSON.stringify({ apiVersion: "v1", kind: "List", items }),
  };
}
