/** The check reads the chart, the release and the cluster that the real command will. All servers are on loopback. */
import { copyFileSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, inject, test } from "vitest";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { folderWith } from "../support/folder.ts";
import {
  createSourceEnvironment,
  startChartRepository,
  startHttpServer,
  startOciRegistry,
} from "../support/remoteSources.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

const claim = `{{- if .Values.persistence }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: uploads
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
{{- end }}
`;
const createChart = (persistence: boolean) => ({
  "values.yaml": `persistence: ${persistence}\n`,
  "templates/claim.yaml": claim,
  "templates/settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: shop\n",
});

/** A folder with the chart, and a kubeconfig whose current context has a namespace of its own. */
async function setUp(helmName: "helm3" | "helm4" = "helm4") {
  const { root, write } = folderWith({
    ".git/config": "",
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  });
  for (const [name, text] of Object.entries(createChart(true))) write(`chart/${name}`, text);
  const kubeconfig = path.join(folderWith().root, "config");
  copyFileSync(cluster.kubeconfig, kubeconfig);
  const programs = programsIn(root, { ...cluster, kubeconfig }, inject("deployers"));
  const environment = { ...createSourceEnvironment(path.join(inject("deployers"), helmName)), KUBECONFIG: kubeconfig };
  const namespace = `deployed-${crypto.randomUUID().slice(0, 8)}`;
  const kubectl = (line: string) => programs.must("kubectl", line.split(" "), { environment });
  await kubectl(`create namespace ${namespace}`);
  await kubectl(`config set-context --current --namespace=${namespace}`);
  return {
    write,
    namespace,
    kubectl,
    helm: (line: string, variables = {}) =>
      programs.must(helmName, line.split(" "), { environment: { ...environment, ...variables } }),
    async check(line: string, variables = {}) {
      const args = ["--strict", "--fail-on=data-loss", "-o", "json", ...line.split(" ")];
      const { code, stdout, stderr } = await programs.run("check", args, {
        environment: { ...environment, ...variables },
      });
      const { findings = [] }: Partial<JsonReport> = JSON.parse(stdout || "{}");
      const losesData = findings.some(({ dataLoss }) => dataLoss);
      return { passes: code === 0, losesData, codes: findings.map(({ code }) => code), said: stdout + stderr };
    },
  };
}

const passes = { passes: true, losesData: false };
const losesData = { passes: false, losesData: true };

test("REPO/NAME is the chart of Helm's local index, whatever the repository has published since", async () => {
  const [{ helm, check }, repository] = await Promise.all([setUp(), startChartRepository()]);
  repository.publish("shop", "1.0.0", createChart(true));
  await helm(`repo add acme ${repository.url}`);
  await helm("install shop acme/shop");
  const upgrade = "-- helm upgrade shop acme/shop --reset-values";
  repository.publish("shop", "2.0.0", createChart(false));
  expect(await check(upgrade)).toMatchObject(passes);
  expect((await check(`${upgrade} --version 2.0.0`)).said).toContain("helm repo update acme");
  await helm("repo update acme");
  repository.publish("shop", "2.0.1", createChart(true));
  expect(await check(upgrade)).toMatchObject(losesData);
});

test("a cached chart is used only while Helm's local index has its digest", async () => {
  const [{ helm, check }, repository] = await Promise.all([setUp(), startChartRepository()]);
  repository.publish("shop", "1.0.0", createChart(true));
  await helm(`repo add acme ${repository.url}`);
  await helm("install shop acme/shop");
  const upgrade = "-- helm upgrade shop acme/shop --version 1.0.0 --reset-values";
  expect(await check(upgrade)).toMatchObject(passes);
  const requestCount = repository.requests.length;
  expect(await check(upgrade)).toMatchObject(passes);
  expect(repository.requests).toHaveLength(requestCount);
  repository.publish("shop", "1.0.0", createChart(false));
  await helm("repo update acme");
  expect(await check(`--fetch=false ${upgrade}`)).toMatchObject({
    passes: false,
    said: expect.stringContaining("has not been fetched"),
  });
  expect(await check(upgrade)).toMatchObject(losesData);
});

test.each([
  ["repository", startChartRepository, (url: string) => `shop --repo ${url}`],
  ["registry", startOciRegistry, (url: string) => `${url}/shop --plain-http`],
])("a cached chart is compared with its %s, if that may be asked", async (_, start, toChart) => {
  const [{ helm, check }, server] = await Promise.all([setUp(), start()]);
  await server.publish("shop", "1.0.0", createChart(true));
  await helm("install shop chart");
  const upgrade = `-- helm upgrade shop ${toChart(server.url)} --version 1.0.0 --reset-values`;
  expect(await check(upgrade)).toMatchObject(passes);
  await server.publish("shop", "1.0.0", createChart(false));
  expect(await check(upgrade)).toMatchObject(losesData);
});

test.each([
  ["helm3", losesData],
  ["helm4", passes],
] as const)("a version that is published again is the one that %s takes", async (name, outcome) => {
  const [{ helm, check, kubectl }, repository] = await Promise.all([setUp(name), startChartRepository()]);
  repository.publish("shop", "1.0.0", createChart(true));
  await helm(`repo add acme ${repository.url}`);
  await helm("install shop acme/shop");
  const upgrade = "upgrade shop acme/shop --version 1.0.0 --reset-values";
  expect(await check(`-- helm ${upgrade}`)).toMatchObject(passes);
  repository.publish("shop", "1.0.0", createChart(false));
  expect(await check(`-- helm ${upgrade}`)).toMatchObject(outcome);
  await helm(upgrade);
  const claims = JSON.parse(await kubectl("get pvc -o json")).items;
  expect(claims.some(({ metadata }: { metadata: object }) => !("deletionTimestamp" in metadata))).toBe(outcome.passes);
});

test("the flags that name Helm's own files are followed", async () => {
  const [{ helm, check }, repository] = await Promise.all([setUp(), startChartRepository()]);
  repository.publish("shop", "1.0.0", createChart(true));
  await helm(`repo add acme ${repository.url}`);
  await helm("install shop acme/shop");
  repository.publish("shop", "2.0.0", createChart(false));
  const flags = "--repository-cache indexes --repository-config repositories.yaml";
  await helm(`repo add other ${repository.url} ${flags}`);
  expect(await check("-- helm upgrade shop acme/shop --reset-values")).toMatchObject(passes);
  expect(await check(`-- helm upgrade shop other/shop --reset-values ${flags}`)).toMatchObject(losesData);
});

test.each(["helm3", "helm4"] as const)(
  "the login of a command serves %s's download, and is not printed",
  async (name) => {
    const [{ helm, check }, repository] = await Promise.all([setUp(name), startChartRepository("robot:planted-login")]);
    repository.publish("shop", "1.0.0", createChart(false));
    await helm("install shop chart");
    for (const chart of [`shop --repo ${repository.url}`, `${repository.url}/shop-1.0.0.tgz`]) {
      const upgrade = `-- helm upgrade shop ${chart} --reset-values --username robot --password`;
      const refused = await check(`${upgrade} planted-mistake`);
      const accepted = await check(`${upgrade} planted-login`);
      expect(refused).toMatchObject({ passes: false, said: expect.stringContaining("the login was refused") });
      expect(accepted).toMatchObject({ ...losesData, codes: ["removes-object"] });
      expect(refused.said + accepted.said).not.toContain("planted");
    }
  },
);

test.each(["helm3", "helm4"] as const)(
  "%s's login is not saved, and does not go to another server that the index names",
  async (name) => {
    const logins: (string | undefined)[] = [];
    const scratchTexts: string[] = [];
    const { root: scratch } = folderWith();
    const [{ check }, repository, other] = await Promise.all([
      setUp(name),
      startChartRepository("robot:planted-login"),
      startHttpServer(({ headers }, response) => {
        logins.push(headers.authorization);
        for (const entry of readdirSync(scratch, { recursive: true, withFileTypes: true }))
          scratchTexts.push(
            entry.isFile() ? readFileSync(path.join(entry.parentPath, entry.name), "utf8") : entry.name,
          );
        response.writeHead(404).end();
      }),
    ]);
    repository.publish("shop", "1.0.0", createChart(false), `${other.url}/shop-1.0.0.tgz`);
    await check(`-- helm install shop shop --repo ${repository.url} --username robot --password planted-login`, {
      TMPDIR: scratch,
    });
    expect(scratchTexts).toContain("downloads");
    expect(scratchTexts.join()).not.toContain("planted");
    expect([...new Set(logins)]).toEqual([undefined]);
  },
);

test("a registry on loopback needs --plain-http, as with Helm, even if its chart is cached", async () => {
  const [{ helm, check }, registry] = await Promise.all([setUp(), startOciRegistry()]);
  await registry.publish("shop", "1.0.0", createChart(true));
  await helm("install shop chart");
  const upgrade = `upgrade shop ${registry.url}/shop --version 1.0.0 --reset-values`;
  expect(await check(`-- helm ${upgrade} --plain-http`)).toMatchObject(passes);
  await expect(helm(upgrade)).rejects.toThrow("HTTP response to HTTPS client");
  expect(await check(`-- helm ${upgrade}`)).toMatchObject({
    passes: false,
    said: expect.stringContaining("--plain-http"),
  });
});

test("a release is read where HELM_DRIVER says", async () => {
  const [inSecrets, inConfigMaps] = await Promise.all([setUp(), setUp()]);
  const driver = { HELM_DRIVER: "configmap" };
  await Promise.all([
    inSecrets.helm("install shop chart"),
    inConfigMaps.helm("install shop chart --set level=debug", driver),
  ]);
  const upgrade = "-- helm upgrade shop chart";
  expect(await inSecrets.check(upgrade, driver)).toMatchObject({ passes: false, codes: ["release-blocked"] });
  await expect(inSecrets.helm("upgrade shop chart", driver)).rejects.toThrow("has no deployed releases");
  expect(await inSecrets.check(upgrade, { HELM_DRIVER: "sql" })).toMatchObject({ passes: false, codes: [] });
  expect(await inConfigMaps.check(upgrade, driver)).toMatchObject(passes);
  expect(await inConfigMaps.check(`${upgrade} --reuse-values --set persistence=false`, driver)).toMatchObject(
    losesData,
  );
});

const printHelmfile = (options = "", settings = ""): string =>
  `${settings}releases:\n- {name: shop, chart: ./chart, values: [{persistence: false}], ${options}}\n`;

test("a helmfile's release without a namespace is in that of the context", async () => {
  const { write, helm, check } = await setUp();
  await helm("install shop chart");
  write("helmfile.yaml", printHelmfile());
  expect(await check("--helmfile helmfile.yaml")).toMatchObject(losesData);
  expect(await check("--helmfile helmfile.yaml", { HELM_NAMESPACE: "default" })).toMatchObject(passes);
});

test("a helmfile's release is in its kubeContext, which needs the user's consent", async () => {
  const { write, helm, check, kubectl, namespace } = await setUp();
  await helm("install shop chart");
  const { name, context } = JSON.parse(await kubectl("config view --minify -o json")).contexts[0];
  await kubectl(`config set-context live --cluster=${context.cluster} --user=${context.user} --namespace=${namespace}`);
  await kubectl("config set-context --current --namespace=default");
  const line = "--helmfile helmfile.yaml";
  const refused = { passes: false, losesData: false, said: expect.stringContaining("--context live") };
  for (const helmfile of [
    printHelmfile("", "environments: {default: {kubeContext: live}}\n---\n"),
    printHelmfile("", "helmDefaults: {kubeContext: live}\n"),
    printHelmfile("kubeContext: live", `helmDefaults: {kubeContext: ${name}}\n`),
  ]) {
    write("helmfile.yaml", helmfile);
    expect(await check(line)).toMatchObject(refused);
  }
  expect(await check(`${line} --context ${name}`)).toMatchObject(refused);
  expect(await check(`${line} --context live`)).toMatchObject(losesData);
  expect(await check(`${line} --use-file-context`)).toMatchObject(losesData);
  await kubectl("config use-context live");
  expect(await check(line)).toMatchObject(losesData);
});
