import { expect, test } from "vitest";
import { fixAll } from "../../../../server/checks/fixes/fixAll.ts";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { parseDocument } from "../../../../shared/manifest/parseDocument.ts";
import { checkFixAll } from "../../../support/check.ts";
import { expectLinearGrowth } from "../../../support/cpuTime.ts";
import { applier, objectOf, savedLive, snapshot } from "../../../support/snapshots.ts";

test("removes parents emptied by fixes, and keeps fields that others merely set", () =>
  checkFixAll(
    `
//- manifest
kind: Deployment
metadata:
  name: web
  namespace: shop
  generation: 4
  annotations:
    deployment.kubernetes.io/revision: "1"
    kubectl.kubernetes.io/last-applied-configuration: "{}"
  labels:
    team: one
spec:
  replicas: 3
//- live
metadata:
  name: web
  namespace: shop
  labels:
    team: a          # @ops=Update
spec:
  replicas: 5        # @kube-controller-manager=Update/scale
`,
    `kind: Deployment
metadata:
  name: web
  namespace: shop
  labels:
    team: one
`,
  ));

test("combines fixes of different kinds", () =>
  checkFixAll(
    `
//- manifest
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: shop
  uid: abc
  creationTimestamp: null
spec:
  clusterIP: none # as it was
  ports:
    - port: 80
    - port: 80
  publishNotReadyAddresses: "true"
status:
  loadBalancer:
    ingress: [{ ip: 10.0.0.1 }]
//- live
metadata: { name: web, namespace: shop, uid: def }
`,
    `apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: shop
spec:
  clusterIP: none # as it was
  ports:
    - port: 80
  publishNotReadyAddresses: true
`,
  ));

test("fixes all objects of a List", () => {
  const item = (name: string, data: string): string =>
    `  - apiVersion: v1\n    kind: ConfigMap\n    metadata: { name: ${name}, namespace: shop }\n    data:\n      a: ${data}\n`;
  const head = "apiVersion: v1\nkind: List\nitems:\n";
  checkFixAll(
    `
//- manifest
${head}${item("web", "1")}${item("web", "yes")}
//- live
data: {}
`,
    `${head}${item("web", '"1"')}${item("web", '"yes"')}\n`,
  );
});

test("finds in linear time that none of thousands of conflicts has a safe fix", { tags: "cpu-ratio" }, () => {
  expectLinearGrowth(5_000, (length) => {
    const keys = Array.from({ length }, (_, at) => `key-${at}`);
    const objects = ["here", "there"].map((value) => ({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "web", namespace: "shop" },
      data: Object.fromEntries(keys.map((key) => [key, value])),
    }));
    const [own, live] = objects.map((object) => JSON.stringify(object, undefined, 1)) as [string, string];
    const fields = Object.fromEntries(keys.map((key) => [`f:${key}`, {}]));
    const record = {
      manager: "other",
      operation: "Apply",
      apiVersion: "v1",
      fieldsType: "FieldsV1",
      fieldsV1: { "f:data": fields },
    };
    const recorded = live.replace(
      '"namespace": "shop"',
      `"namespace": "shop", "managedFields": [${JSON.stringify(record)}]`,
    );
    const document = parseDocument(own);
    const snapshots = document.objects.map((object) =>
      snapshot(document, object, savedLive(objectOf(recorded)), applier("ci")),
    );
    const targets = snapshots.flatMap((given) =>
      checkSnapshot(given).map((finding) => ({ ...finding, snapshot: given })),
    );
    expect(targets.length).toBe(keys.length);
    return () => expect(fixAll(targets, true)).toBeUndefined();
  });
});
