import { expect, test } from "vitest";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { findDefaultOrigin } from "../../../../shared/ownership/model/defaults.ts";

const serverLabel = { isServerLabel: true, causes: [] };

test.each([
  ["v1", "Namespace", ["metadata", "labels", "kubernetes.io/metadata.name"], serverLabel],
  ["v1", "Namespace", ["metadata", "labels", "team"], undefined],
  ["v1", "ConfigMap", ["metadata", "labels", "kubernetes.io/metadata.name"], undefined],
  ["batch/v1", "Job", ["metadata", "labels", "batch.kubernetes.io/job-name"], serverLabel],
  ["v1", "Service", ["spec", "sessionAffinity"], { isServerLabel: false, causes: [] }],
  ["v1", "Service", ["spec", "externalTrafficPolicy"], { isServerLabel: false, causes: ["externalIPs", "type"] }],
  ["v1", "Service", ["spec", "clusterIP"], undefined],
  ["example.org/v1", "Queue", ["spec", "size"], undefined],
])("what the server sets in a %s %s at %j", (apiVersion, kind, names, expected) => {
  expect(findDefaultOrigin({ apiVersion, kind }, fieldPath(...names))).toEqual(expected);
});
