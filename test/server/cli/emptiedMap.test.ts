/**
 * A map that an overlay's patch leaves empty.
 *
 * @module-tag kubectl
 */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../support/cli.ts";
import { repositoryWith } from "../../support/repository.ts";

const createClaim = (resources: object, metadata: object = {}): object => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: "data", namespace: "shop", ...metadata },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" }, ...resources } },
});
const createEntry = (manager: string, operation: string, spec: object): object => ({
  ...{ manager, operation, apiVersion: "v1", time: new Date().toISOString() },
  ...{ fieldsType: "FieldsV1", fieldsV1: { "f:spec": spec } },
});
const managedFields = [
  createEntry("ci", "Apply", { "f:accessModes": {}, "f:resources": { "f:requests": { "f:storage": {} } } }),
  createEntry("rightsizer", "Update", { "f:resources": { "f:limits": { "f:storage": {} } } }),
];

async function listCodes(committedResources: object, edits: Readonly<Record<string, string>>): Promise<string[]> {
  const { root, write } = repositoryWith({
    "base/kustomization.yaml": "resources: [claim.json]\n",
    "base/claim.json": JSON.stringify(createClaim(committedResources)),
    "prod/kustomization.yaml": "resources: [../base]\n",
    "live.json": JSON.stringify(createClaim({ limits: { storage: "9Gi" } }, { managedFields })),
  });
  for (const [name, text] of Object.entries(edits)) write(name, text);
  const { stdout } = await cli("check -k prod --live live.json --server-side --field-manager ci -o json", {
    cwd: root,
  });
  return (JSON.parse(stdout) as JsonReport).findings.map(({ code }) => code);
}

const printOverlay = (operation: object): Record<string, string> => ({
  "prod/kustomization.yaml": JSON.stringify({
    resources: ["../base"],
    patches: [{ target: { name: "data" }, patch: JSON.stringify([operation]) }],
  }),
});

test("removing one's own last entry is no attempt to empty the live map", async () => {
  const edits = printOverlay({ op: "remove", path: "/spec/resources/limits/storage" });
  expect(await listCodes({ limits: { storage: "2Gi" } }, edits)).not.toContain("null-value");
});

test("writing an empty map over another's entries is one", async () => {
  const edits = printOverlay({ op: "add", path: "/spec/resources/limits", value: {} });
  expect(await listCodes({}, edits)).toContain("null-value");
});
