import { expect, test } from "vitest";
import type { Value } from "../../../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../../../shared/manifest/kubectlValues.ts";
import {
  listStorageValues,
  listSwitchedOffStorage,
  type StorageValue,
} from "../../../../../shared/ownership/consequences/data/chartStorage.ts";

const parse = (text: string): Value => readDocumentsAsKubectl(`values: ${text}`).documents[0] ?? null;
const listPaths = (storage: readonly StorageValue[]): readonly string[] =>
  storage.map(({ keys }) => keys.slice(1).join("."));

test.each<[string, readonly string[]]>([
  ["{persistence: {enabled: true}}", ["persistence"]],
  ["{persistence: true}", ["persistence"]],
  ["{server: {persistentVolume: {size: 8Gi}}}", ["server.persistentVolume"]],
  ["{persistence: {data: {size: 1Gi}, config: {type: configMap}}}", ["persistence.data"]],
  ["{volumeClaimTemplates: [{name: data, size: 1Gi}]}", ["volumeClaimTemplates"]],
  ["{persistence: {enabled: false, size: 1Gi}}", []],
  ["{persistence: {enabled: true, type: emptyDir}}", []],
  ["{persistence: {data: {type: persistentVolumeClaim, existingClaim: data}}}", []],
  ["{redis: {enabled: false, persistence: {enabled: true}}}", []],
  ["{resources: {limits: {memory: 1Gi}, requests: {ephemeral-storage: 1Gi}}}", []],
])("%s asks for storage in %j", (values, paths) => {
  expect(listPaths(listStorageValues(parse(values)))).toEqual(paths);
});

test.each<[string, string, readonly string[]]>([
  ["{persistence: {enabled: true}}", "{persistence: {enabled: false}}", ["persistence"]],
  ["{persistence: {enabled: true}}", "{}", ["persistence"]],
  ["{}", "{persistence: {enabled: false}}", ["persistence"]],
  ["{persistence: {size: 1Gi}}", "{persistence: {size: 1Gi, existingClaim: data}}", ["persistence"]],
  ["{persistence: {data: {size: 1Gi}}}", "{persistence: {data: {type: emptyDir}}}", ["persistence.data"]],
  ["{persistence: {data: {size: 1Gi}}}", "{persistence: {files: {size: 1Gi}}}", ["persistence.data"]],
  ["{db: {persistence: {size: 1Gi}}}", "{db: {enabled: false, persistence: {size: 1Gi}}}", ["db.persistence"]],
  ["{db: {enabled: true, persistence: {size: 1Gi}}}", "{}", ["db.persistence"]],
  ["{persistence: {size: 1Gi}}", "{}", []],
  ["{persistence: {data: {enabled: true, size: 1Gi}}}", "{persistence: {data: {size: 2Gi}}}", []],
  ["{}", "{redis: {enabled: true, persistence: {enabled: false}}}", []],
  ["{persistence: {enabled: false}}", "{persistence: {enabled: false, size: 1Gi}}", []],
])("from %s to %s switches off %j", (before, after, paths) => {
  expect(listPaths(listSwitchedOffStorage(parse(before), parse(after), () => true))).toEqual(paths);
});
