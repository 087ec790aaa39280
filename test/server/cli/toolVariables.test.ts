/** The variables of Helm and helmfile choose the target of a check, as they choose that of the deployment. */
import { expect, test } from "vitest";
import { commands } from "../../../server/cli/commands/index.ts";
import { parseCommandLine } from "../../../server/cli/flags/program.ts";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../support/cli.ts";
import { createFakeCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { pathWithHelm } from "../../support/helm.ts";

type Variables = Readonly<Record<string, string>>;

const release = "releases:\n- {name: wiki, chart: ./chart, namespace: own}\n";
const environments = "environments: {default: {}, prod: {kubeContext: live}}\n---\n";

async function check(line: string, variables: Variables, files: Variables = {}) {
  const { root } = folderWith({
    ".git/HEAD": "",
    "helmfile.yaml": release,
    "chart/Chart.yaml": "apiVersion: v2\nname: wiki\nversion: 1.0.0\n",
    "chart/values.yaml": '{"dns": "None"}',
    "chart/templates/web.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n",
    ...files,
  });
  const { cluster } = createFakeCluster();
  const targets = new Set<string>();
  const get: typeof cluster.get = (target, key, signal) => {
    if (key.name === "web") targets.add(`${target.context ?? ""}/${key.namespace ?? target.namespace}`);
    return cluster.get(target, key, signal);
  };
  const { stdout } = await cli(`check ${line} -o json`, {
    cwd: root,
    client: { ...cluster, get },
    variables: { PATH: pathWithHelm(), ...variables },
  });
  return { targets: [...targets], said: JSON.stringify(JSON.parse(stdout) as JsonReport) };
}

const configured = { ".field-ownership.yaml": "paths: [{path: chart/**, release: wiki, namespace: own}]" };

test.each<[line: string, variables: Variables, target: string, files?: Variables]>([
  ["--helmfile helmfile.yaml", {}, "/own"],
  ["--helmfile helmfile.yaml", { HELM_NAMESPACE: "shop" }, "/own"],
  ["--helmfile helmfile.yaml", { HELMFILE_NAMESPACE: "shop" }, "/shop"],
  [
    "--helmfile helmfile.yaml",
    { HELMFILE_NAMESPACE: "shop" },
    "/shop",
    { "helmfile.yaml": release.replace("own", 'own, values: ["{{ .Release.Namespace }}.yaml"]'), "shop.yaml": "{}" },
  ],
  // `helmfile --chart ./chart build` prints this.
  [
    "--helmfile helmfile.yaml",
    {},
    "/own",
    { "helmfile.yaml": `chart: ./chart\n${release.replace("./chart", "./old")}` },
  ],
  ["-f helmfile.yaml", { HELMFILE_NAMESPACE: "shop" }, "/shop"],
  ["--helmfile helmfile.yaml", { HELMFILE_KUBE_CONTEXT: "live", HELM_KUBECONTEXT: "other" }, "live/own"],
  [
    "--helmfile helmfile.yaml --use-file-context",
    { HELMFILE_ENVIRONMENT: "prod" },
    "live/own",
    { "helmfile.yaml": environments + release },
  ],
  ["--helm chart --release wiki", { HELM_NAMESPACE: "shop", HELM_KUBECONTEXT: "live" }, "live/shop"],
  ["--helm chart --release wiki", { HELM_NAMESPACE: "shop" }, "/own", configured],
])("check %s with %j reads %s", async (line, variables, target, files) => {
  expect((await check(line, variables, files)).targets).toEqual([target]);
});

test.each<[Variables, helmfile: string, reason: string]>([
  [{ HELMFILE_NAMESPACE: "shop" }, `namespace: own\n${release}`, "will fail: helmfile refuses namespace"],
  [{ HELMFILE_ENVIRONMENT: "staging" }, environments + release, "lacks the environment staging"],
  [{ HELMFILE_GO_YAML_V3: "false" }, release, "HELMFILE_GO_YAML_V3 changes how"],
  [{ HELMFILE_RENDER_YAML: "true" }, `# {{ env "A" }}\n${release}`, "HELMFILE_RENDER_YAML changes how"],
])("a helmfile that cannot be followed with %j says so", async (variables, helmfile, reason) => {
  expect(await check("--helmfile helmfile.yaml", variables, { "helmfile.yaml": helmfile })).toEqual({
    targets: [],
    said: expect.stringContaining(reason),
  });
});

test.each(["--helm=chart", "--helmfile=helmfile.yaml"])("%s connects as Helm does, or not at all", (flag) => {
  const parse = (variables: Variables) => parseCommandLine(["check", flag], commands, { cwd: ".", variables });
  expect(parse({ HELM_KUBEASUSER: "deployer" })).toMatchObject({ options: { impersonation: { user: "deployer" } } });
  expect(parse({ HELM_KUBEAPISERVER: "https://cluster.test" })).toMatchObject({
    message: expect.stringContaining("--kube-apiserver, from your HELM_ variables, is not used here"),
  });
});
