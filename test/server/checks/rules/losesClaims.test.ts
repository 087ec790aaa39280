/** The fields by which Kubernetes itself deletes a claim or a volume. */
import { describe, expect, test } from "vitest";
import { findStorageLoss } from "../../../../server/checks/rules/advice/storageFields.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { checkDiagnostics } from "../../../support/check.ts";

const findLoss = (live: object | undefined, after: object) =>
  findStorageLoss(live && fromPlainJson(live), fromPlainJson(after), {});

describe("a StatefulSet with whenScaled: Delete", () => {
  const statefulSet = ([start, replicas]: readonly [number, number], whenScaled = "Delete") => ({
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name: "db", namespace: "shop" },
    spec: {
      replicas,
      ordinals: { start },
      persistentVolumeClaimRetentionPolicy: { whenScaled },
      volumeClaimTemplates: [{ metadata: { name: "data" } }],
    },
  });

  test.each<[[number, number], [number, number], readonly number[] | undefined]>([
    [[0, 3], [0, 2], [2]],
    [[0, 3], [1, 3], [0]],
    [[1, 3], [0, 3], [3]],
    [
      [0, 3],
      [1, 1],
      [0, 2],
    ],
    [
      [0, 2],
      [5, 2],
      [0, 1],
    ],
    [[1, 2], [0, 3], undefined],
    [[0, 0], [4, 1], undefined],
  ])("from start and replicas %j to %j loses the claims %j", (before, after, ordinals) => {
    expect(findLoss(statefulSet(before), statefulSet(after))?.lostObjects?.map(({ name }) => name)).toEqual(
      ordinals?.map((ordinal) => `data-db-${ordinal}`),
    );
  });

  test("keeps its claims if the same apply retains them", () => {
    expect(findLoss(statefulSet([0, 3]), statefulSet([1, 3], "Retain"))).toBeUndefined();
  });

  test("stands for a huge number of claims itself", () => {
    expect(findLoss(statefulSet([0, 2 ** 31]), statefulSet([0, 1]))).toMatchObject({ lostObjects: undefined });
  });
});

describe("a PersistentVolume", () => {
  const volume = (policy: string, phase: string, uid?: string) => ({
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: "archive" },
    spec: { persistentVolumeReclaimPolicy: policy, claimRef: { namespace: "shop", name: "data", ...(uid && { uid }) } },
    status: { phase },
  });

  test.each([
    ["is released, and gets Delete", volume("Retain", "Released", "1"), volume("Delete", "Released", "1"), true],
    ["has failed, and gets Recycle", volume("Retain", "Failed", "1"), volume("Recycle", "Failed", "1"), true],
    ["is bound, and gets another uid", volume("Delete", "Bound", "1"), volume("Delete", "Bound", "2"), true],
    ["is free, and gets a uid", volume("Delete", "Available"), volume("Delete", "Available", "2"), false],
    ["is created with a uid", undefined, volume("Delete", "Pending", "2"), false],
    ["is bound, and gets Delete", volume("Retain", "Bound", "1"), volume("Delete", "Bound", "1"), undefined],
    ["gets Delete and loses its uid", volume("Retain", "Released", "1"), volume("Delete", "Released"), undefined],
    ["gets another uid under Retain", volume("Retain", "Bound", "1"), volume("Retain", "Bound", "2"), undefined],
    ["stays as it is", volume("Delete", "Failed", "1"), volume("Delete", "Failed", "1"), undefined],
  ])("that %s", (_, live, after, isCertain) => {
    expect(findLoss(live, after)?.isCertain).toBe(isCertain);
  });

  test("has the loss beside the choice about its field", () =>
    checkDiagnostics(`
//- manifest manager=ci force=on
apiVersion: v1
kind: PersistentVolume
spec:
  persistentVolumeReclaimPolicy: Delete
  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ warning takes-over 💡 undo kubectl patch
  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ warning loses-claims Data loss: Apply will delete the volume's storage
//- live
spec:
  persistentVolumeReclaimPolicy: Retain   # @kubectl-patch=Update
  claimRef: {namespace: shop, name: data, uid: "1"}   # @kube-controller-manager=Update
status:
  phase: Released   # @kube-controller-manager=Update/status
`));
});

test.each([
  ["PersistentVolumeClaim", [], ["1"], true],
  ["PersistentVolumeClaim", ["1"], ["2"], true],
  ["PersistentVolumeClaim", ["1"], ["1", "2"], false],
  ["PersistentVolumeClaim", ["1"], [], false],
  ["ConfigMap", [], ["1"], false],
])("a %s whose owners go from %j to %j may be collected: %s", (kind, before, after, isAtRisk) => {
  const withOwners = (uids: readonly string[]) => ({
    apiVersion: "v1",
    kind,
    metadata: { name: "data", ownerReferences: uids.map((uid) => ({ uid })) },
  });
  expect(findLoss(withOwners(before), withOwners(after)) !== undefined).toBe(isAtRisk);
});
