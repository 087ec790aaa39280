/** Exports that hold their own managedFields, checked and cleaned without a cluster. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

const readData = (name: string): string => readFileSync(path.resolve(import.meta.dirname, "../../data", name), "utf8");
const deployment = readData("fixes/exports/scaledByHand.yaml");
const service = readData("fixes/exports/reapplied.yaml");
const toList = (...items: readonly object[]) => ({ apiVersion: "v1", items, kind: "List" });
const list = toList(parse(deployment), parse(service));

const cleanDeployment = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { labels: { app: "web" }, name: "web", namespace: "a" },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: "web" } },
    template: { metadata: { labels: { app: "web" } }, spec: { containers: [{ image: "nginx:1.27", name: "nginx" }] } },
  },
};
const cleanService = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { labels: { app: "s1" }, name: "s1", namespace: "f" },
  spec: { ports: [{ name: "80-8080", port: 80, targetPort: 8080 }], selector: { app: "s1" }, type: "NodePort" },
};

const noKubeconfig = { state: "off", message: "no kubeconfig" } as const;

async function run(line: string, files: Record<string, string>, cluster: Parameters<typeof cli>[1] = {}) {
  const { root } = folderWith(files);
  const answer = await cli(line, { cwd: root, cluster: noKubeconfig, ...cluster });
  return { ...answer, read: (name: string) => readFileSync(path.join(root, name), "utf8") };
}

describe.each(["-f x.yaml", "-f x.yaml --live x.yaml", "-f ."])("%s", (flags) => {
  test("check says that no item of a List can be applied server-side, and how to clean it", async () => {
    const { code, stdout, stderr } = await run(`check ${flags}`, { "x.yaml": stringify(list) });
    expect(stdout).toContain("Apply will fail with --server-side: only the server writes managedFields");
    expect(stdout).toContain("kubectl ownership fix --unowned");
    expect(stdout).toContain("will fail: 2 errors.");
    expect(stderr).toBe("");
    expect(stdout).not.toContain("not in the dump");
    expect(code).toBe(1);
  });

  test("fix --unowned cleans it, and does not promise that the apply succeeds", async () => {
    const { code, stderr, read } = await run(`fix --unowned --write ${flags}`, { "x.yaml": deployment });
    expect(parse(read("x.yaml"))).toEqual(cleanDeployment);
    expect(stderr).toMatch(/^(?:Not known whether the apply|Nothing was checked)/m);
    expect(code).toBe(0);
  });

  test("plain fix leaves the managedFields, which a later clean-up needs", async () => {
    const { read } = await run(`fix --write ${flags}`, { "x.yaml": deployment });
    expect(read("x.yaml")).toBe(deployment);
  });
});

test.each([
  ["YAML", stringify(list)],
  ["YAML with CRLF", stringify(list).replaceAll("\n", "\r\n")],
  ["JSON", JSON.stringify(list, undefined, 4)],
  ["JSON on one line", JSON.stringify(list)],
])("a List in %s is cleaned", async (_, text) => {
  const { code, read } = await run("fix --unowned --write -f x.yaml", { "x.yaml": text });
  expect(parse(read("x.yaml"))).toEqual(toList(cleanDeployment, cleanService));
  expect(code).toBe(0);
});

test("an export is cleaned while its cluster is unreachable", async () => {
  const source = { from: "cluster", context: "prod", namespace: "shop", namespaceAssumed: false } as const;
  const cluster = { state: "unreachable", source, message: "connection refused" } as const;
  const { code, read } = await run("fix --unowned --write -f x.yaml", { "x.yaml": service }, { cluster });
  expect(parse(read("x.yaml"))).toEqual(cleanService);
  expect(code).toBe(0);
});

test("the autoscaler's replicas go", async () => {
  const text = deployment.replace("manager: kubectl\n", "manager: kube-controller-manager\n");
  const { stderr, read } = await run("fix --unowned --write -f x.yaml", { "x.yaml": text });
  expect(parse(read("x.yaml")).spec).toEqual({ ...cleanDeployment.spec, replicas: undefined });
  expect(stderr).toContain("A new cluster would lack replicas");
});

test("what the user has added to the export stays", async () => {
  const text = deployment.replace("\nspec:\n", "\nspec:\n  minReadySeconds: 10\n");
  const { read } = await run("fix --unowned --write -f x.yaml", { "x.yaml": text });
  expect(parse(read("x.yaml")).spec).toEqual({ ...cleanDeployment.spec, minReadySeconds: 10 });
});

test("the deprecated serviceAccount goes, also if it comes second, as in the API's JSON", async () => {
  const object = parse(deployment);
  Object.assign(object.spec.template.spec, { serviceAccountName: "web", serviceAccount: "web" });
  const ownedFields = object.metadata.managedFields[1].fieldsV1["f:spec"]["f:template"]["f:spec"];
  Object.assign(ownedFields, { "f:serviceAccountName": {}, "f:serviceAccount": {} });
  const { read } = await run("fix --unowned --write -f x.json", { "x.json": JSON.stringify(object) });
  expect(Object.keys(parse(read("x.json")).spec.template.spec)).toEqual(["containers", "serviceAccountName"]);
});

describe("dumps among manifests", () => {
  const otherDump = stringify(toList(parse(readData("fixes/exports/claimTemplate.yaml"))));
  const files = { "web.yaml": stringify(cleanDeployment), "live.yaml": stringify(list), "other.yaml": otherDump };

  test.each(["-f .", "-f web.yaml -f live.yaml"])("are neither findings nor syntax errors with %s", async (flags) => {
    const { stdout, stderr, code } = await run(
      `check ${flags} --live live.yaml --server-side --force-conflicts`,
      files,
    );
    expect(stdout).toContain("this is a live object");
    expect(stdout + stderr).not.toContain("error");
    expect(code).toBe(0);
  });

  test.each(["-f . --live live.yaml", "-f ."])("are not rewritten with %s", async (flags) => {
    const { read } = await run(`fix --unowned --write ${flags}`, files);
    expect([read("live.yaml"), read("other.yaml")]).toEqual([files["live.yaml"], files["other.yaml"]]);
  });
});
