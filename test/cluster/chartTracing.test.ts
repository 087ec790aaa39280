/** Tracing a chart's fields takes several runs of Helm, which a report without a finding at a field does not need. */
import type { ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { expect, test } from "vitest";
import type { Answer } from "../support/cli.ts";
import { installPackedRelease } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const printSettings = (data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata: {${data}}\n`;
const crd =
  "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: lamps.traced.test}\n";

/** Adds the arguments of each `helm template` that a command runs to its output. */
async function recordRenderings(
  run: () => Promise<Answer>,
): Promise<{ stdout: string; renderings: readonly string[] }> {
  const children: ChildProcess[] = [];
  const record = (message: unknown): void => void children.push((message as { process: ChildProcess }).process);
  subscribe("child_process", record);
  const { stdout } = await run().finally(() => unsubscribe("child_process", record));
  const renderings = children.filter(({ spawnargs }) => spawnargs.includes("template"));
  return { stdout, renderings: renderings.map(({ spawnargs }) => spawnargs.join(" ")) };
}

test("a new version that drops a key and adds a CRD is rendered once", async () => {
  const templates = { "settings.yaml": printSettings("kept: a, dropped: b") };
  const { pack, run, write } = await installPackedRelease(cluster, "helm4", { templates, installedWith: "" });
  write("queue/crds/lamps.yaml", crd);
  await pack({ "settings.yaml": printSettings("kept: a") });
  const { stdout, renderings } = await recordRenderings(() => run("check -- helm upgrade queue queue-1.0.0.tgz"));
  expect(stdout).toContain("[skipped-crds]");
  expect(renderings).toHaveLength(1);
});

test.each([
  { key: "owner", flagRuns: 1 },
  { key: "mode", flagRuns: 0 },
])("a flag is traced only if its value is in the conflicting field: $key", async ({ key, flagRuns }) => {
  const { run, shell } = await installPackedRelease(cluster, "helm4", {
    templates: { "settings.yaml": printSettings('mode: "{{ .Values.mode }}", owner: "{{ .Values.owner }}"') },
    defaults: "mode: plain\nowner: nobody\n",
    installedWith: "--set owner=books",
  });
  await shell(`kubectl patch configmap/web -p '{"data":{"${key}":"edited"}}'`);
  const { stdout, renderings } = await recordRenderings(() =>
    run("check -- helm upgrade queue queue-1.0.0.tgz --set owner=books"),
  );
  expect(stdout).toContain("kubectl patch");
  expect(renderings.filter((line) => line.includes("ownflag"))).toHaveLength(flagRuns);
});
