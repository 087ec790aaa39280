/** The plan of the user's changes follows the cluster, also while no file is open. */
import { expect, test } from "vitest";
import { editRepository } from "../support/changes.ts";
import { repositoryWith } from "../support/repository.ts";
import { applyNow } from "./play.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const settings = (level: string): string =>
  `# field-manager: ci\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: followed-changes\n  namespace: default\ndata:\n  level: ${level}\n`;

test("a saved change fails once another manager takes its field, and is gone once it is applied", async () => {
  await applyNow(cluster, settings("info"), "ci", false);
  const repository = repositoryWith({ "settings.yaml": settings("info") });
  repository.write("settings.yaml", settings("debug"));
  const { viewWith, getTree } = await editRepository(repository, {
    settings: { cluster: { connect: "auto", kubeconfig: cluster.kubeconfig } },
  });
  expect(await viewWith("update default/followed-changes")).toMatch(/^since HEAD · admin\n/);

  await applyNow(cluster, settings("warn"), "ops", true);
  await viewWith("fail default/followed-changes");
  expect((await getTree())?.harmCount).toBe(1);

  await applyNow(cluster, settings("debug"), "ci", true);
  await viewWith("No object changes");
});
