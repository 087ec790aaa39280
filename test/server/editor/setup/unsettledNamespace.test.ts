/**
 * An object that seems to be in another namespace causes no warning about what it refers to.
 *
 * @module-tag slow
 */

import { expect, test } from "vitest";
import { editRepository } from "../../../support/changes.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { repositoryWith } from "../../../support/repository.ts";

const autoscaler = `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: web
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 4
`;

/** Returns the Changes view after an edit of an HPA, which the cluster has in these other namespaces. */
async function editAutoscaler(namespaces: readonly string[], wanted: string): Promise<string> {
  const cluster = { ...createFakeCluster().cluster, findNamespaces: async () => namespaces };
  const repository = repositoryWith({ "k8s/hpa.yaml": autoscaler });
  repository.write("k8s/hpa.yaml", autoscaler.replace("4", "5"));
  const edited = await editRepository(repository, { cluster, settings: { cluster: { connect: "auto" } } });
  await edited.open("k8s/hpa.yaml");
  return edited.viewWith(wanted);
}

test("an HPA that is in no other namespace has the warning that its target is missing", async () => {
  expect(await editAutoscaler([], "HorizontalPodAutoscaler")).toContain("Nothing will be scaled");
});

test("an HPA that was found in another namespace has a gap instead", async () => {
  expect(await editAutoscaler(["pay"], "found in namespace pay")).not.toContain("Nothing will be scaled");
});
