/**
 * Our advice for client-side apply, followed as a user would, with the real kubectl and Helm 3.
 *
 * @module-tag nightly
 */
import { expect, inject, test } from "vitest";
import { parse } from "yaml";
import { folderWith } from "../support/folder.ts";
import { findingsFor } from "./ask.ts";
import { playWrite, readLive } from "./play.ts";
import { programsIn } from "./repositories/programs.ts";
import { deployment } from "./scenarios/deployments.ts";
import type { Write } from "./scenarios/scenario.ts";
import { sharedServer } from "./sharedServer.ts";
import { at } from "./valueAt.ts";

const cluster = sharedServer();
const { must } = programsIn(cluster.folder, cluster, inject("deployers"));
const apply = (manifest: string): Promise<string> => must("kubectl", ["apply", "-f", "-"], { input: manifest });
const scaledTo5: Write = { by: "kube-controller-manager", subresource: "scale", merge: "spec: {replicas: 5}" };

test('"kubectl apply edit-last-applied" leaves replicas to the autoscaler', async () => {
  const given = deployment("edited-last", { spec: "replicas: 3" });
  const left = deployment("edited-last", {});
  await apply(given);
  await scale(given);
  expect(await adviceFor(given)).toContain("Remove the line, but first make kubectl forget that it set this field");
  expect(await adviceFor(left)).toContain("To keep 5, first make kubectl forget that it set this field");

  const environment = { KUBE_EDITOR: "sed -i '/replicas:/d'" };
  await must("kubectl", ["apply", "edit-last-applied", "deployment/edited-last"], { environment });
  expect(await adviceFor(left)).toBe("");
  await apply(left);
  expect(await replicasOf(left)).toBe(5);
});

test("Helm 3 resets replicas once, then the autoscaler decides", async () => {
  const given = deployment("released", { spec: "replicas: 3" });
  const left = deployment("released", {});
  const { root, write } = folderWith({ "Chart.yaml": "apiVersion: v2\nname: released\nversion: 1.0.0\n" });
  const { run, must } = programsIn(root, cluster, inject("deployers"));
  const release = async (manifest: string): Promise<void> => {
    write("templates/web.yaml", manifest);
    await must("helm3", ["upgrade", "--install", "released", ".", "--namespace=default"]);
  };
  await release(given);
  await scale(given);
  expect(await adviceFor(given)).toContain("To leave it to the HPA, remove the line, after one reset to the default");
  write("left.yaml", left);
  write("released.yaml", await must("helm3", ["get", "manifest", "released"]));
  expect((await run("check", ["-f", "left.yaml"])).stdout).toContain(
    "Helm 3 may also cut replicas from 5 to 1, the default",
  );
  for (const flags of [["--released", "released.yaml"], ["--read-release"]]) {
    const { stdout } = await run("check", ["-f", "left.yaml", "--verbose", ...flags]);
    expect(stdout).toContain("the default: it is no longer in the file");
    expect(stdout).toContain("See rules/removes-field.md in the manual");
  }

  await release(left);
  expect(await replicasOf(left)).toBe(1);
  await scale(left);
  expect(await adviceFor(left)).toBe("");
  await release(left);
  expect(await replicasOf(left)).toBe(5);
});

test("a field set by kubectl create is never removed, and is reported before the first kubectl apply", async () => {
  const made = deployment("made", { spec: "minReadySeconds: 5" });
  const left = deployment("made", { image: "example.org/app:2" });
  await must("kubectl", ["create", "-f", "-"], { input: made });
  expect(await adviceFor(made)).toBe("");
  expect(await adviceFor(left)).toMatch(
    /^Apply won't delete minReadySeconds \(live 5\), left over from kubectl create\. /,
  );
  await apply(left);
  expect(at(parse((await readLive(cluster, left)) ?? ""), ["spec", "minReadySeconds"])).toBe(5);
});

test("--server-side keeps the second protocol of a port", async () => {
  const service = (ports: string): string =>
    `apiVersion: v1\nkind: Service\nmetadata: {name: dns}\nspec: {selector: {app: dns}, ports: [${ports}]}\n`;
  const tcp = "{name: dns-tcp, port: 53, protocol: TCP}";
  const both = service(`${tcp}, {name: dns, port: 53, protocol: UDP}`);
  await apply(service(tcp));
  expect(await adviceFor(both)).toMatch(/^Apply will lose .*\. Use --server-side$/);

  await must("kubectl", ["apply", "--server-side", "-f", "-"], { input: both });
  expect(at(parse((await readLive(cluster, both)) ?? ""), ["spec", "ports"])).toHaveLength(2);
});

/** The editor's messages for the manifest, with an inferred field manager. */
async function adviceFor(manifest: string): Promise<string> {
  const findings = await findingsFor(cluster.kubeconfig, manifest, { force: "off" });
  return findings.map(({ message }) => message).join("\n");
}

const scale = (manifest: string): Promise<void> => playWrite(cluster, scaledTo5, parse(manifest));

async function replicasOf(manifest: string): Promise<unknown> {
  return at(parse((await readLive(cluster, manifest)) ?? ""), ["spec", "replicas"]);
}
