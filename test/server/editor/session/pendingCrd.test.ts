/** An open file is compared with the cluster as it is, although the same commit may change the CRD of its object. */
import { cpSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createFleetCluster, writeFleet } from "../../../support/fleet.ts";
import { startSession } from "../../../support/session.ts";

const resourceFile = "apps/base/web/cr.yaml";
const crdFile = "infrastructure/crd.yaml";

test.each([
  [
    "is a warning if the workspace's CRD has it",
    {},
    /^warning: Apply .*may fail: .*only the CRD in this workspace accepts it/,
  ],
  ["is an error if that lacks it too", { [crdFile]: [/colou?r/, "weight"] }, /^error: Apply .*will fail/],
] as const)("a field that the cluster's CRD lacks %s", async (_, edits, expected) => {
  const { cwd, liveObjects } = writeFleet("crd-and-field-together", edits);
  const { session, root, open } = startSession({}, { cluster: createFleetCluster(liveObjects) });
  onTestFinished(() => session.dispose());
  cpSync(cwd, root, { recursive: true });
  open(resourceFile, readFileSync(path.join(root, resourceFile), "utf8"));
  session.setVisible([resourceFile]);
  await session.getDiagnostics(resourceFile);
  await session.waitForLiveReads(resourceFile);
  const findings = (await session.getDiagnostics(resourceFile)).filter(({ code }) => code === "unknown-field");
  expect(findings.map(({ severity, message }) => `${severity}: ${message}`)).toEqual([expect.stringMatching(expected)]);
});
