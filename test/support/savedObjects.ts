/** Objects as a cluster's dump has them. */

export function createSavedObject(
  apiVersion: string,
  kind: string,
  name: string,
  content: object,
  fieldsByManager?: Readonly<Record<string, object>>,
): object {
  const managedFields =
    fieldsByManager &&
    Object.entries(fieldsByManager).map(([manager, fieldsV1]) => ({
      ...{ manager, operation: "Apply", apiVersion, time: "2026-01-01T00:00:00Z" },
      ...{ fieldsType: "FieldsV1", fieldsV1 },
    }));
  return { apiVersion, kind, metadata: { name, namespace: "shop", uid: `uid-${name}`, managedFields }, ...content };
}

export function createSavedConfigMap(name: string): object {
  return createSavedObject("v1", "ConfigMap", name, { data: { mode: "live" } }, { ci: { "f:data": { "f:mode": {} } } });
}
