/** Counts the requests for a chart of 12 objects in a cluster with 400 CRDs, which has an API server of its own. */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { StreamMessageReader, StreamMessageWriter } from "vscode-languageserver/node";
import { type FaultProxy, startFaultProxy } from "../cluster/faultProxy.ts";
import { runProgram } from "../cluster/runProgram.ts";
import { startServer, type TestServer } from "../cluster/server.ts";
import { findKubernetes } from "../controllers/processes.ts";
import { eventually } from "../support/eventually.ts";
import { folderWith } from "../support/folder.ts";
import { startLspClient } from "../support/lspClient.ts";
import type { ShellOpener } from "./commandTests.ts";
import { deployment } from "./project.ts";

const crdCount = 400;
const maxRequests = 60;

function printTemplate(manifest: string): string {
  return `{{ range until 3 }}\n---\n${manifest.replace("name: web", "name: {{ $.Release.Name }}-{{ . }}")}{{ end }}\n`;
}

const printObject = (apiVersion: string, kind: string): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: web\n`;

const chart = {
  "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "chart/values.yaml": "unused: 1\n",
  "chart/templates/deployments.yaml": printTemplate(deployment),
  "chart/templates/maps.yaml": printTemplate(
    `${printObject("v1", "ConfigMap")}data: {first: "{{ $.Release.IsInstall }}"}\n`,
  ),
  "chart/templates/accounts.yaml": printTemplate(printObject("v1", "ServiceAccount")),
  "chart/templates/items.yaml": printTemplate(printObject("g0.example.com/v1", "Item0")),
};

async function createCrds(server: TestServer): Promise<void> {
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  for (let index = 0; index < crdCount; index++) {
    const [group, plural] = [`g${index % 40}.example.com`, `item${index}s`];
    await server.create({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: `${plural}.${group}` },
      spec: { group, scope: "Namespaced", names: { kind: `Item${index}`, plural }, versions },
    });
  }
  const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
  await eventually(async () => {
    const { text } = await server.request({ path: "/apis", accept });
    expect(text.match(/"resource":"item\d+s"/g)?.length).toBe(crdCount);
  }, 500);
}

function expectFewRequests(paths: readonly string[]): void {
  console.info(`${expect.getState().currentTestName}: ${paths.length} requests`);
  expect(paths.length, paths.join("\n")).toBeLessThanOrEqual(maxRequests);
  expect(paths.filter((one) => /\/item[1-9]/.test(one))).toEqual([]);
}

export function testManyKinds(openShell: ShellOpener): void {
  let server: TestServer;
  let proxy: FaultProxy;

  beforeAll(async () => {
    server = await startServer(findKubernetes());
    proxy = await startFaultProxy(server);
    await createCrds(server);
    const environment = { ...openShell().env, KUBECONFIG: server.kubeconfig };
    const args = "install deployed chart --disable-openapi-validation".split(" ");
    expect(await runProgram("helm", args, { folder: folderWith(chart).root, environment })).toMatchObject({ code: 0 });
  });

  afterAll(async () => {
    await proxy?.close();
    await server?.stop();
  });

  /** The home folder is new, so that no schema is cached. */
  function openProject(files: Readonly<Record<string, string>>) {
    const { root } = folderWith({ ...chart, ...files });
    const home = folderWith();
    const kubeconfig = JSON.parse(readFileSync(server.kubeconfig, "utf8"));
    const clusters = [{ name: "test", cluster: proxy.cluster }];
    const KUBECONFIG = home.write("config", JSON.stringify({ ...kubeconfig, clusters }));
    const start = proxy.requests.length;
    const listPaths = (): readonly string[] => proxy.requests.slice(start).map((request) => request.path);
    return { root, environment: { ...openShell().env, HOME: home.root, KUBECONFIG }, listPaths };
  }

  async function check(line: string, files: Readonly<Record<string, string>> = {}): Promise<string> {
    const { root, environment, listPaths } = openProject(files);
    const args = ["ownership", "check", ...line.split(" ")];
    const { stdout, stderr } = await runProgram("kubectl", args, { folder: root, environment });
    expectFewRequests(listPaths());
    return stdout + stderr;
  }

  test.each(["", "--read-release=false "])("a first install leaves nothing open: check %s", async (flag) => {
    expect(await check(`${flag}-- helm install new ./chart`)).toMatch(/will succeed: 12 to create/);
  });

  test("an upgrade without the release finds a deletion, and says which it cannot find", async () => {
    const output = await check("--read-release=false -- helm upgrade deployed ./chart", {
      "chart/templates/accounts.yaml": "",
    });
    expect(output).toMatch(/3 to delete/);
    expect(output).toMatch(/ot checked: .*only the chart's kinds and common ones were searched/);
  });

  test.each(["new", "deployed"])("the editor opens the chart of release %s, and idles", async (name) => {
    const { root, environment, listPaths } = openProject({
      ".field-ownership.yaml": `paths:\n- {path: chart/**, release: ${name}, namespace: default}\n`,
    });
    const languageServer = spawn("kubectl", ["ownership", "lsp", "--stdio"], {
      cwd: root,
      env: environment,
      stdio: ["pipe", "pipe", "inherit"],
    });
    onTestFinished(() => void languageServer.kill());
    const client = await startLspClient(
      new StreamMessageReader(languageServer.stdout),
      new StreamMessageWriter(languageServer.stdin),
      { folderUri: pathToFileURL(root).href, settings: { cluster: { connect: "auto" } } },
    );
    const uri = pathToFileURL(path.join(root, "chart/values.yaml")).href;
    await client.open(uri, chart["chart/values.yaml"]);
    await client.diagnostics(uri);
    // The editor asks for the index of schemas once at the start, and then at each poll.
    const listPolls = (): readonly number[] =>
      listPaths().flatMap((one, index) => (one === "/openapi/v3" ? index : []));
    await eventually(() => expect(listPolls().length).toBeGreaterThanOrEqual(3), 500);
    await client.stop();
    const [, firstPoll, secondPoll] = listPolls();
    expect(listPaths()).toContain(`/apis/apps/v1/namespaces/default/deployments/${name}-0`);
    // The whole session reads few distinct things, and one idle period sends few requests, with its watches.
    expectFewRequests([...new Set(listPaths().filter((one) => !one.includes("watch=true")))]);
    expectFewRequests(listPaths().slice(firstPoll, secondPoll));
  });
}
