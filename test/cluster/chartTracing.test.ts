/** Tracing a chart's fields takes several runs of Helm, which a report without a finding at a field does not need. */
import type { ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { expect, test } from "vitest";
import { installPackedRelease } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const printSettings = (data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata: {${data}}\n`;
const crd =
  "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: lamps.traced.test}\n";

test("a new version that drops a key and adds a CRD is rendered once", async () => {
  const templates = { "settings.yaml": printSettings("kept: a, dropped: b") };
  const { pack, run, write } = await installPackedRelease(cluster, "helm4", { templates, installedWith: "" });
  write("queue/crds/lamps.yaml", crd);
  await pack({ "settings.yaml": printSettings("kept: a") });
  const children: ChildProcess[] = [];
  const record = (message: unknown): void => void children.push((message as { process: ChildProcess }).process);
  subscribe("child_process", record);
  const { stdout } = await run("check -- helm upgrade queue queue-1.0.0.tgz");
  unsubscribe("child_process", record);
  expect(stdout).toContain("crds/");
  expect(children.filter(({ spawnargs }) => spawnargs.includes("template"))).toHaveLength(1);
});
