/**
 * A chart that nothing configures, whose only release the real Helm has installed outside the context's namespace.
 *
 * @module-tag nightly
 */
import { symlinkSync } from "node:fs";
import path from "node:path";
import { expect, inject, onTestFinished, test, vi } from "vitest";
import { editRepository } from "../support/changes.ts";
import { folderWith } from "../support/folder.ts";
import { repositoryWith } from "../support/repository.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const claim = `apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: lone-{{ .Values.claim }}
  labels: {helm.sh/chart: lone-1.0.0}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
`;

test("a renamed claim is a loss of data in the editor and in the command line", async () => {
  const repository = repositoryWith({
    "lone/Chart.yaml": "apiVersion: v2\nname: lone\nversion: 1.0.0\n",
    "lone/values.yaml": "claim: data\n",
    "lone/templates/claim.yaml": claim,
  });
  const tools = folderWith().root;
  symlinkSync(path.join(inject("deployers"), "helm4"), path.join(tools, "helm"));
  const PATH = [tools, process.env.PATH].join(path.delimiter);
  vi.stubEnv("PATH", PATH);
  onTestFinished(() => void vi.unstubAllEnvs());
  const programs = programsIn(repository.root, cluster, inject("deployers"));
  await programs.must("helm4", ["install", "archive", "lone", "--namespace", "only-release", "--create-namespace"]);

  const { open, type, save, viewWith, getLenses, getSquiggles } = await editRepository(repository, {
    settings: { cluster: { connect: "auto", kubeconfig: cluster.kubeconfig } },
  });
  await open("lone/values.yaml");
  const lens = "Upgrade of archive (only release): no change";
  await expect.poll(() => getLenses("lone/values.yaml"), { timeout: 60_000 }).toEqual([expect.stringContaining(lens)]);
  await type("lone/values.yaml", "data", "store");
  await viewWith("lone-data");
  await expect
    .poll(() => getSquiggles("lone/values.yaml"), { timeout: 60_000 })
    .toContainEqual(expect.stringContaining("Data loss"));

  await save("lone/values.yaml");
  for (const inputs of ["-R -f .", "--helm lone"]) {
    const { stdout, stderr } = await programs.run("check", inputs.split(" "), { environment: { PATH } });
    expect(stdout).toContain("Data loss: Apply of archive will delete PersistentVolumeClaim only-release/lone-data");
    expect(stdout + stderr).toContain(
      "release archive in namespace only-release, the only one of this chart in the cluster",
    );
  }
});
