/** `fix --unowned` on exports of objects that were saved from a real API server. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

const sameObject = "The file still creates the same object on a new cluster";

function readExport(name: string): string {
  return readFileSync(path.resolve(import.meta.dirname, `../../data/fixes/exports/${name}.yaml`), "utf8");
}

async function fixExport(name: string, flags = "", live = readExport(name)) {
  const exported = parse(live);
  delete exported.metadata.managedFields;
  const { root } = folderWith({ "live.yaml": live, "export.yaml": stringify(exported) });
  const { code, stderr } = await cli(`fix --unowned --write -f export.yaml --live live.yaml${flags}`, { cwd: root });
  expect(code, stderr).toBe(0);
  return { exported, stderr, manifest: parse(readFileSync(path.join(root, "export.yaml"), "utf8")) };
}

test("no content is lost while the applier is unknown, and one note names the managers", async () => {
  const { exported, manifest, stderr } = await fixExport("twoWriters");
  expect(manifest).toEqual({ ...exported, metadata: { name: "dns", namespace: "default" } });
  expect(stderr.split("\n").filter((line) => line.includes("kept"))).toEqual([
    `export.yaml: kept every manager's fields of ConfigMap default/dns: say whose to keep with --field-manager=NAME (written by "installer" and "k3s-supervisor@node-a")`,
  ]);
  expect(stderr).toContain(sameObject);
});

test("naming the applier removes the other manager's key", async () => {
  const { manifest, stderr } = await fixExport("twoWriters", " --field-manager=installer");
  expect(manifest.data).toEqual({ Corefile: ". { cache 60 }" });
  expect(stderr).toContain("A new cluster would lack data.NodeHosts");
  expect(stderr).not.toContain("kept");
});

test("an address that was last applied stays, and other assigned values are not called the same", async () => {
  const { exported, manifest, stderr } = await fixExport("pinnedAddress");
  expect(manifest.spec).toEqual({
    clusterIP: exported.spec.clusterIP,
    ports: [{ port: 443 }],
    selector: { app: "registry" },
  });
  expect(stderr).toContain("On a new cluster, clusterIPs, ipFamilies and ipFamilyPolicy may differ");
  expect(stderr).not.toContain(sameObject);
});

test.each(["adopted", "daemonSet"])("the export %s becomes the file that was last applied", async (name) => {
  const { exported, manifest, stderr } = await fixExport(name);
  const { metadata, ...applied } = JSON.parse(
    exported.metadata.annotations["kubectl.kubernetes.io/last-applied-configuration"],
  );
  expect(manifest).toEqual({ ...applied, metadata: { name: metadata.name, namespace: "default" } });
  expect(stderr).toContain(sameObject);
});

test("an annotation that records an earlier export does not keep what the server assigned", async () => {
  const { manifest, stderr } = await fixExport("reapplied");
  expect(manifest.spec).toEqual({
    ports: [{ name: "80-8080", port: 80, targetPort: 8080 }],
    selector: { app: "s1" },
    type: "NodePort",
  });
  expect(stderr).not.toContain(sameObject);
});

test("a status that no manager owns goes without a schema", async () => {
  const { manifest, stderr } = await fixExport("defaultedStatus");
  expect(Object.keys(manifest)).toEqual(["apiVersion", "kind", "metadata", "spec"]);
  expect(stderr).not.toContain("kept");
});

test("the status of a claim template goes", async () => {
  const { exported, manifest, stderr } = await fixExport("claimTemplate");
  const { status, ...template } = exported.spec.volumeClaimTemplates[0];
  expect(status).toEqual({ phase: "Pending" });
  expect(manifest.spec.volumeClaimTemplates).toEqual([template]);
  expect(stderr).toContain(sameObject);
});

test("the status of a claim template stays if server-side apply would conflict without it", async () => {
  const { exported, manifest, stderr } = await fixExport("claimTemplate", " --server-side --field-manager=ci");
  expect(manifest.spec.volumeClaimTemplates).toEqual(exported.spec.volumeClaimTemplates);
  expect(stderr).toContain("kept volumeClaimTemplates[0].status of StatefulSet e/db: without it, server-side apply");
});

test("the status of a claim template stays if nothing shows how the file will be applied", async () => {
  const live = parse(readExport("claimTemplate").replace("kubectl-client-side-apply", "kubectl-create"));
  delete live.metadata.annotations;
  delete live.metadata.managedFields[0].fieldsV1["f:metadata"];
  const { manifest } = await fixExport("claimTemplate", "", stringify(live));
  expect(manifest.spec.volumeClaimTemplates).toEqual(live.spec.volumeClaimTemplates);
});

test("what an unknown manager added stays, since it may be a person", async () => {
  const live = parse(readExport("claimTemplate"));
  live.spec.minReadySeconds = 30;
  const fieldsV1 = { "f:spec": { "f:minReadySeconds": {} } };
  live.metadata.managedFields.push({ ...live.metadata.managedFields[0], manager: "portal", fieldsV1 });
  const { manifest, stderr } = await fixExport("claimTemplate", "", stringify(live));
  expect(manifest.spec.minReadySeconds).toBe(30);
  expect(stderr).toMatch(/kept minReadySeconds .*portal.*not known to be a controller/);
});
