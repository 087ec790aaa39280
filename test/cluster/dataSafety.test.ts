/**
 * Follows each piece of advice that deletes, recreates, forces or uninstalls, and checks that the claims keep their UID
 * and stay in the pods. This suite has a server of its own, because it runs the StatefulSet controller and the garbage
 * collector. There are no nodes.
 */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import type { JsonFinding, JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { eventually } from "../support/eventually.ts";
import { folderWith } from "../support/folder.ts";
import { fixesFor } from "./ask.ts";
import { programsIn } from "./repositories/programs.ts";
import { runProgram } from "./runProgram.ts";
import { startServer, type TestServer } from "./server.ts";

let cluster: TestServer;
let controllers: ChildProcess;

beforeAll(async () => {
  const packages = ["kubernetes-server=1.34.3", "kubernetes-client=1.34.3", "etcd"];
  const programs = execFileSync("sh", [path.join(import.meta.dirname, "condaPrograms.sh"), ...packages], {
    encoding: "utf8",
  }).trim();
  cluster = await startServer(programs);
  const flags = [
    "--controllers=statefulset,garbagecollector,pvc-protection",
    "--leader-elect=false",
    "--secure-port=0",
    "--kube-api-qps=500",
  ];
  controllers = spawn(
    path.join(programs, "kube-controller-manager"),
    [`--kubeconfig=${cluster.kubeconfig}`, ...flags],
    {
      stdio: "ignore",
    },
  );
});

afterAll(async () => {
  controllers.kill("SIGKILL");
  await cluster.stop();
});

interface Item {
  readonly metadata: { readonly name: string; readonly uid: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly volumes?: readonly { readonly persistentVolumeClaim?: { readonly claimName: string } }[] };
}

/** A namespace with a folder of files, and the tools pointed at both. */
async function startProject(namespace: string, helm: "helm3" | "helm4" = "helm4") {
  await cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  const { root, write } = folderWith({ "chart/Chart.yaml": "apiVersion: v2\nname: store\nversion: 1.0.0\n" });
  const { must, run } = programsIn(root, cluster, inject("deployers"));
  const helmFolder = folderWith();
  helmFolder.write("helm", `#!/bin/sh\nexec "${path.join(inject("deployers"), helm)}" "$@"\n`, 0o755);
  const environment = {
    PATH: [helmFolder.root, path.dirname(cluster.kubectlPath), process.env.PATH].join(path.delimiter),
  };
  const list = async (resource: string): Promise<readonly Item[]> => {
    const { items }: { items: Item[] } = JSON.parse(
      (await cluster.request({ path: `/api/v1/namespaces/${namespace}/${resource}` })).text,
    );
    return items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  };
  const kubectl = (...args: readonly string[]): Promise<string> =>
    must("kubectl", [`--namespace=${namespace}`, ...args]);
  const readClaims = async (): Promise<Record<string, string>> =>
    Object.fromEntries((await list("persistentvolumeclaims")).map(({ metadata }) => [metadata.name, metadata.uid]));
  return {
    write,
    kubectl,
    readClaims,
    helm: (...args: readonly string[]) => must(helm, [...args, `--namespace=${namespace}`]),
    apply: (text: string, ...flags: readonly string[]) =>
      kubectl("apply", "--server-side", "-f", write("db.yaml", text), ...flags),
    /** The UIDs of the claims that the pods refer to, once there are this many pods. */
    waitForMounts: (podCount: number) =>
      eventually(async () => {
        const pods = await list("pods");
        const claims = await readClaims();
        const uids = pods.flatMap(
          ({ spec }) => spec.volumes?.map((volume) => claims[volume.persistentVolumeClaim?.claimName ?? ""]) ?? [],
        );
        expect(uids).toEqual(Array(podCount).fill(expect.any(String)));
        return uids;
      }, 100),
    async check(code: string, ...args: readonly string[]): Promise<JsonFinding> {
      const { stdout } = await run("check", [...args, `--namespace=${namespace}`, "-o", "json"], { environment });
      const { findings }: JsonReport = JSON.parse(stdout);
      const finding = findings.find((candidate) => candidate.code === code);
      if (finding === undefined) throw new Error(`no ${code} in ${stdout}`);
      return finding;
    },
    async paste(command = "false") {
      const options = { environment: { ...environment, HOME: cluster.folder, KUBECONFIG: cluster.kubeconfig } };
      expect(await runProgram("/bin/sh", ["-ec", command], options), command).toMatchObject({ code: 0 });
    },
  };
}

/** The retention policy makes every careless deletion or scale-down lose the claims. */
const statefulSet = (namespace: string): string => `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: ${namespace}}
spec:
  replicas: 2
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers:
        - name: db
          image: db:1
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`;

async function startDatabase(namespace: string) {
  const project = await startProject(namespace);
  const manifest = statefulSet(namespace);
  await project.apply(manifest);
  return { ...project, manifest, mounts: await project.waitForMounts(2) };
}

describe.concurrent("a StatefulSet", () => {
  test.each([
    ["size", "1Gi", "2Gi"],
    ["selector", "app: db", "app: store"],
  ])("is recreated for another %s", async (name, before, after) => {
    const { manifest, mounts, write, check, paste, apply, kubectl, waitForMounts } = await startDatabase(
      `recreate-${name}`,
    );
    const changed = manifest.replaceAll(before, after);
    const { command, dataLoss } = await check("immutable-field", "-f", write("db.yaml", changed));
    expect(dataLoss).toBe(false);
    await paste(command);
    await apply(changed);
    await kubectl("delete", "pods", "--all");
    expect(await waitForMounts(2)).toEqual(mounts);
  });

  test("gets no command for a renamed claim template, after which the pods would mount other claims", async () => {
    const { manifest, mounts, write, check, apply, kubectl, waitForMounts } = await startDatabase("renamed");
    const renamed = manifest.replace("name: data", "name: journal");
    const finding = await check("immutable-field", "-f", write("db.yaml", renamed));
    expect(finding).toMatchObject({
      dataLoss: true,
      advice: expect.stringContaining("new, empty PVCs journal-db-N"),
    });
    expect(finding.command).toBeUndefined();
    await kubectl("delete", "statefulset/db", "--cascade=orphan");
    await apply(renamed);
    await kubectl("delete", "pods", "--all");
    expect((await waitForMounts(2)).filter((uid) => mounts.includes(uid))).toEqual([]);
  });

  test("is forced for an image, and not for a count that would delete claims", async () => {
    const { manifest, write, check, apply, kubectl, waitForMounts, readClaims } = await startDatabase("forced");
    await kubectl("scale", "statefulset/db", "--replicas=3");
    await kubectl("set", "image", "statefulset/db", "db=db:2");
    const mounts = await waitForMounts(3);
    const question = { apply: { force: "off" }, code: "apply-conflict" } as const;
    const fixes = await fixesFor(cluster.kubeconfig, manifest, question);
    expect(fixes.filter(({ preferred }) => preferred).flatMap(({ options }) => options)).toEqual([]);
    const fixed = fixes.find(({ id }) => id === "take-theirs")?.text ?? "";
    expect((await check("apply-conflict", "-f", write("db.yaml", fixed))).advice).toContain("--force-conflicts");
    await apply(fixed, "--force-conflicts");
    await kubectl("delete", "pods", "--all");
    expect(await waitForMounts(3)).toEqual(mounts);

    expect(await check("loses-claims", "--force-conflicts", "-f", write("db.yaml", manifest))).toMatchObject({
      dataLoss: true,
    });
    await apply(manifest, "--force-conflicts");
    await eventually(async () => expect(Object.keys(await readClaims())).toEqual(["data-db-0", "data-db-1"]), 100);
  });
});

const chartTemplate = `apiVersion: v1
kind: ConfigMap
metadata: {name: {{ .Release.Name }} }
{{- if .Values.claim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
  {{- if .Values.keep }}
  annotations: {helm.sh/resource-policy: keep}
  {{- end }}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
{{- end }}
`;

describe.concurrent.each(["helm3", "helm4"] as const)("a claim of a %s release", (helmVersion) => {
  async function installClaim(name: string) {
    const project = await startProject(`${name}-${helmVersion}`, helmVersion);
    project.write("chart/templates/all.yaml", chartTemplate);
    const upgrade = (release: string, values: string, ...flags: readonly string[]) =>
      project.helm("upgrade", "--install", release, "chart", `--set=${values}`, ...flags);
    await upgrade("old", "claim=true");
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    const metadata = { name: "user", namespace: `${name}-${helmVersion}` };
    await cluster.create({
      apiVersion: "v1",
      kind: "Pod",
      metadata,
      spec: { containers: [{ name: "a", image: "a" }], volumes },
    });
    return { ...project, upgrade, mounts: await project.waitForMounts(1) };
  }

  test("survives an upgrade with the advised annotation", async () => {
    const { check, paste, upgrade, mounts, waitForMounts } = await installClaim("kept");
    const { command, dataLoss } = await check("removes-object", "--helm=chart", "--release=old", "--set=claim=false");
    expect(dataLoss).toBe(true);
    await paste(command);
    await upgrade("old", "claim=false");
    expect(await waitForMounts(1)).toEqual(mounts);
  });

  test("does not survive an uninstall with that annotation, so it is not advised there", async () => {
    const { kubectl, helm, readClaims } = await installClaim("uninstalled");
    await kubectl("annotate", "persistentvolumeclaim/data", "helm.sh/resource-policy=keep");
    await helm("uninstall", "old");
    expect(await readClaims()).toEqual({});
  });

  test("moves to another release as advised", async () => {
    const { check, paste, upgrade, helm, mounts, waitForMounts } = await installClaim("moved");
    await upgrade("new", "claim=false");
    const { advice, command } = await check("release-ownership", "--helm=chart", "--release=new", "--set=claim=true");
    expect(advice).toContain('first upgrade release old with "helm.sh/resource-policy: keep"');
    await upgrade("old", "claim=true,keep=true");
    await upgrade("old", "claim=false");
    await paste(command);
    await upgrade("new", "claim=true");
    await helm("uninstall", "old");
    expect(await waitForMounts(1)).toEqual(mounts);
  });

  test("that two releases share is left to one as advised", async () => {
    const { check, upgrade, helm, mounts, waitForMounts } = await installClaim("shared");
    const { advice } = await check(
      "shared-object",
      "--helm=chart",
      "--release=new",
      "--set=claim=true",
      "--take-ownership",
    );
    expect(advice).toContain('add "helm.sh/resource-policy: keep" to it in both');
    for (const release of ["old", "new"]) await upgrade(release, "claim=true,keep=true", "--take-ownership");
    await upgrade("old", "claim=false");
    await helm("uninstall", "old");
    expect(await waitForMounts(1)).toEqual(mounts);
  });
});
