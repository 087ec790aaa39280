/** The user's own deploy command after `--`. The real Helm and kubectl are in test/cluster. */

import { existsSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { commands } from "../../../server/cli/commands/index.ts";
import { parseCommandLine } from "../../../server/cli/flags/program.ts";
import { cli } from "../../support/cli.ts";
import { createFakeCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { nameKubectl } from "../../support/kubectlVersion.ts";
import { createSourceEnvironment, startHttpServer } from "../../support/remoteSources.ts";

function parse(line: string, variables = {}, cwd = folderWith().root) {
  return parseCommandLine(line.split(" "), commands, { cwd, variables });
}

function writeKuberc(defaults: Readonly<Record<string, string>>): { readonly KUBERC: string } {
  const options = Object.entries(defaults).map(([name, value]) => ({ name, default: value }));
  const preference = { apiVersion: "kubectl.config.k8s.io/v1beta1", kind: "Preference" };
  return {
    ...nameKubectl(),
    KUBERC: folderWith().write("kuberc", JSON.stringify({ ...preference, defaults: [{ command: "apply", options }] })),
  };
}

describe("the options", () => {
  test("of a Helm command are those of the same flags beside --helm", () => {
    const flags = "-n shop -f a.yaml --set a=1 --set-string b=2 --version 1.2 --kube-context prod --atomic --no-hooks";
    const own = parse(`check --helm repo/chart --release web ${flags}`);
    expect(own).toMatchObject({ options: { context: "prod", chart: { version: "1.2", values: ["a.yaml"] } } });
    expect(parse(`check -- helm upgrade -i web repo/chart ${flags}`)).toMatchObject(own);
  });

  test.each<[string, object]>([
    ["helm upgrade -i web c -o json --verify --color never", { output: "plan", verify: false, color: "auto" }],
    ["helm upgrade web c -n auto --server-side auto", { namespace: "auto", applyWith: undefined }],
    ["helm upgrade web c --server-side=false", { applyWith: "helm3", upgradeFlags: { requiredRelease: "present" } }],
    ["oc apply -f a --server-side", { inputs: ["a"], fieldManager: "kubectl" }],
    ["helm install web c --version 1 --version=", { chart: { version: undefined } }],
    [
      "kubectl apply -Rf a --wait --timeout 5m --dry-run=client -o name",
      { inputs: ["a"], recursive: true, applyWith: "client-side", fieldManager: "kubectl-client-side-apply" },
    ],
    [
      "kubectl -n shop apply -k prod --server-side --as ci",
      {
        kustomize: "prod",
        namespace: "shop",
        fieldManager: "kubectl",
        isForceOff: true,
        impersonation: { user: "ci" },
      },
    ],
  ])("of %s", (line, options) => {
    expect(parse(`diff -- ${line}`)).toMatchObject({ kind: "run", options });
  });

  test("follow Helm's variables and kubectl's kuberc, unless the command has the flag", () => {
    const variables = {
      HELM_NAMESPACE: "shop",
      HELM_KUBECONTEXT: "prod",
      ...writeKuberc({ context: "dev", recursive: "true" }),
    };
    expect(parse("check -- helm install web c -n other", variables)).toMatchObject({
      options: { namespace: "other", context: "prod" },
    });
    expect(parse("check -- kubectl apply -f a", variables)).toMatchObject({
      options: { namespace: undefined, context: "dev", recursive: true },
    });
    expect(parse("check -- kubectl apply -f a", writeKuberc({ prune: "true" }))).toMatchObject({
      message: expect.stringMatching(/--prune\b.*your kuberc/),
    });
  });

  test.each([["helm"], ["helm install"], ["helm kubectl"]])("of -- %s are paths, if those exist", (paths) => {
    const { root } = folderWith({ "helm/a.yaml": "", "install/a.yaml": "", "kubectl/a.yaml": "" });
    expect(parse(`check -- ${paths}`, {}, root)).toMatchObject({ options: { inputs: paths.split(" ") } });
    expect(parse("check -- helm install web helm", {}, root)).toMatchObject({ options: { chart: { folder: "helm" } } });
  });
});

test.each([
  ["check web repo/chart --version 1.2", "check -- helm upgrade --install web repo/chart --version 1.2"],
  ["diff web repo/chart --version=1.2", "diff -- helm upgrade --install web repo/chart --version 1.2"],
  ["check helm upgrade web chart --set a=planted", "put -- before the command"],
  ["check -- helm template web chart", "must be helm upgrade, helm install or kubectl apply"],
  ["check -- helm upgrade web chart --atomc", "unknown flag of helm upgrade: --atomc. Did you mean --atomic?"],
  ["check -- helm upgrade web chart --zzz=planted", "unknown flag of helm upgrade: --zzz"],
  ["check -- helm upgrade web chart --set a=b planted", "word 7 of the command"],
  ["check -- helm install -g chart", "--generate-name"],
  ["check -- helm upgrade web chart --kube-token planted", "--kube-token is not used here"],
  ["check -- kubectl apply -f a.yaml b.yaml", '"b.yaml"'],
  ["check -- kubectl apply -f a --prune -l app=web", "--prune and --selector"],
  ["check -- kubectl apply -f a --force-conflicts", "only with --server-side"],
  ["check --set a=planted -- helm upgrade web chart", "--set describes the apply"],
  ["check -n a -- kubectl apply -f a -n b", "--namespace differs"],
  ["check -- kubectl apply -f a --timeout 300", "takes --timeout only with a duration"],
  ["check -- kubectl apply -f a --server-side --dry-run=client", "only with a client-side apply"],
  [
    "diff -- helmfile apply --wait",
    "is not read. In its repository, run: kubectl ownership diff --helmfile helmfile.yaml",
  ],
  [
    "diff -- helmfile -e planted apply -l a=planted --kubeconfig planted",
    "run: helmfile --environment … --selector … build --embed-values | kubectl ownership diff --kubeconfig … --helmfile -",
  ],
  ["check -- helmfile sync --set a=planted --reuse-values", "cannot follow --set and --reuse-values"],
  ["check -- helmfile sync --planted", "cannot follow an unknown flag"],
  ["check -- flux reconcile kustomization apps -n flux-system", "kubectl ownership check -R -f ."],
  ["check -- argocd app sync web --auth-token planted", "kubectl ownership check -R -f ."],
  ["check -- kustomize build .", "kubectl ownership check -k FOLDER"],
  ["check -- TOKEN=planted deployer run", "COMMAND | kubectl ownership check -- kubectl apply -f -"],
  ["check -- cat a.yaml", "COMMAND | kubectl ownership check -- kubectl apply -f -"],
  ["fix -- kubectl apply -f a", "fix takes no command after --"],
])("%s is a usage error", async (line, message) => {
  const { code, stderr } = await cli(line, { cwd: folderWith().root });
  expect(code).toBe(2);
  expect(stderr).toContain(message);
  expect(stderr).not.toContain("planted");
});

test("a quoted pipe is a usage error", () => {
  expect(parseCommandLine(["check", "--", "envsubst < a.yaml | kubectl apply -f -"], commands)).toMatchObject({
    message: expect.stringContaining("For a pipe, run"),
  });
});

test.each(["flux argocd", "flux gone.yaml", "gone flux", "test gone", "flux *.yaml", "-odd.yaml -"])(
  "-- %s are paths",
  (paths) => {
    const { root } = folderWith({ "flux/a.yaml": "", "argocd/a.yaml": "", "test/a.yaml": "", "-odd.yaml": "" });
    expect(parse(`check -- ${paths}`, {}, root)).toMatchObject({ options: { inputs: paths.split(" ") } });
  },
);

const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {mode: fast}\n";

async function listObjects(line: string, files: Readonly<Record<string, string>>, variables = {}) {
  const { cluster } = createFakeCluster();
  const namespaces: (string | undefined)[] = [];
  const get: typeof cluster.get = (target, key, signal) => {
    if (key.kind === "ConfigMap") namespaces.push(key.namespace ?? target.namespace);
    return cluster.get(target, key, signal);
  };
  const answer = await cli(`check -o json ${line}`, {
    cwd: folderWith(files).root,
    client: { ...cluster, get },
    variables,
  });
  return { ...answer, namespaces: [...new Set(namespaces)] };
}

describe("kubectl apply -f", () => {
  test("takes neither its namespace nor its manager from .field-ownership.yaml", async () => {
    const files = {
      "settings.yaml": settings,
      ".field-ownership.yaml": "paths:\n- {path: settings.yaml, namespace: other, manager: ci}\n",
    };
    expect(await listObjects("-f settings.yaml", files)).toMatchObject({ namespaces: ["other"] });
    const { namespaces, stdout } = await listObjects("-- kubectl apply -f settings.yaml", files);
    expect(namespaces).toEqual([undefined]);
    expect(stdout).toContain('"kubectl-client-side-apply"');
  });

  test("leaves what an Application deploys to Argo CD", async () => {
    const spec = {
      project: "default",
      source: { repoURL: "https://git.example.test/shop", path: "web" },
      destination: { server: "https://kubernetes.default.svc", namespace: "shop" },
    };
    const application = { apiVersion: "argoproj.io/v1alpha1", kind: "Application", metadata: { name: "web" }, spec };
    const files = { "app.yaml": stringify(application), "web/settings.yaml": settings };
    const { stdout, namespaces } = await listObjects("-- kubectl apply -n argocd -f app.yaml", files);
    expect(namespaces).toEqual(["shop"]);
    expect(stdout).toContain('"argocd-controller"');
  });

  test.each(["", "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"])(
    "sends a folder's files as they are, and fails on its kustomization: %j",
    async (header) => {
      const { code, stdout } = await listObjects("-- kubectl apply -f web", {
        "web/settings.yaml": settings,
        "web/unlisted.yaml": settings.replace("settings", "unlisted"),
        "web/kustomization.yaml": `${header}namePrefix: prod-\nresources: [settings.yaml]\n`,
      });
      expect(code).toBe(1);
      expect(stdout).toContain('"unlisted"');
      expect(stdout).not.toContain("prod-settings");
    },
  );
});

test("the flags that a kuberc adds to the command are named", async () => {
  const variables = writeKuberc({ "server-side": "true", wait: "true" });
  const { stderr } = await listObjects("-- kubectl apply -f a.yaml", { "a.yaml": settings }, variables);
  expect(stderr).toContain("your kuberc adds --server-side to the command");
});

describe("a kuberc, without a command,", () => {
  const files = { "settings.yaml": settings };

  test.each([
    ["", "team"],
    [" -n other", "other"],
  ])("gives its namespace: -f settings.yaml%s", async (flags, namespace) => {
    const { namespaces } = await listObjects(`-f settings.yaml${flags}`, files, writeKuberc({ namespace: "team" }));
    expect(namespaces).toEqual([namespace]);
  });

  test("leaves a gap for a default that is not followed", async () => {
    const variables = writeKuberc({ context: "prod", wait: "true" });
    const run = (flags: string) =>
      cli(`check -f settings.yaml --strict${flags}`, {
        cwd: folderWith(files).root,
        client: createFakeCluster().cluster,
        variables,
      });
    expect(await run("")).toMatchObject({ code: 1, stdout: expect.stringContaining("gives kubectl apply --context,") });
    expect(await run(" --context prod")).toMatchObject({ code: 0 });
  });
});

describe("a file at an address", async () => {
  const server = await startHttpServer((_, response) => response.end(settings));

  async function check(flags: string, answer: string, variables = {}) {
    const questions: string[] = [];
    const requestCount = server.requests.length;
    const result = await cli(
      `check --mirror https://files.example.test=${server.url} ${flags}-f https://files.example.test/all.yaml`,
      {
        cwd: folderWith().root,
        client: createFakeCluster().cluster,
        variables: { ...createSourceEnvironment(), ...variables },
        stderrTerminal: true,
        async ask(question) {
          questions.push(question);
          return answer;
        },
      },
    );
    return { ...result, questions, requestCount: server.requests.length - requestCount };
  }

  test.each([{}, { CI: "true" }])("is downloaded unasked if the command names it: %j", async (variables) => {
    expect(await check("-- kubectl apply ", "", variables)).toMatchObject({
      code: 0,
      questions: [],
      requestCount: 1,
      stderr: expect.stringContaining("Downloading https://files.example.test/all.yaml"),
    });
  });

  test("may use plain HTTP only in a command", async () => {
    const run = (form: string) => listObjects(`${form} -f ${server.url}/all.yaml`, {}, createSourceEnvironment());
    expect(await run("-- kubectl apply")).toMatchObject({ code: 0 });
    expect(await run("--fetch")).toMatchObject({ code: 2 });
  });

  test("is not downloaded if only a file of the command names it", async () => {
    const requestCount = server.requests.length;
    const { stderr } = await listObjects(
      `--mirror https://files.example.test=${server.url} -- kubectl apply -k .`,
      { "kustomization.yaml": "resources: [https://files.example.test/all.yaml]\n" },
      createSourceEnvironment(),
    );
    expect(stderr).toContain("Add --fetch");
    expect(server.requests).toHaveLength(requestCount);
  });

  test("is downloaded after a yes", async () => {
    expect(await check("", "y")).toMatchObject({
      code: 0,
      questions: [expect.stringMatching(/^Download from 127\.0\.0\.1/)],
      stdout: expect.stringContaining("+ ConfigMap"),
      stderr: expect.not.stringContaining("--fetch"),
    });
  });

  test.each([
    ["Enter", "", {}, 1],
    ["--fetch=false", "--fetch=false ", {}, 0],
    ["a command with --fetch=false", "--fetch=false -- kubectl apply ", {}, 0],
    ["a command with other hosts", "--fetch=other.example.test -- kubectl apply ", {}, 0],
    ["-o json", "-o json ", {}, 0],
    ["in a pipeline", "", { CI: "true" }, 0],
  ])("is not downloaded: %s", async (_, flags, variables, questionCount) => {
    const result = await check(flags, "", variables);
    expect(result).toMatchObject({ code: 2, requestCount: 0, stderr: expect.stringContaining("Add --fetch") });
    expect(result.questions).toHaveLength(questionCount);
  });
});

describe("a conflict", () => {
  const entry = (manager: string, operation: string, key: string) => ({
    manager,
    operation,
    apiVersion: "v1",
    fieldsType: "FieldsV1",
    fieldsV1: { "f:data": { [key]: {} } },
  });
  const live = JSON.stringify({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "settings", managedFields: [entry("kubectl-patch", "Update", "f:mode")] },
    data: { mode: "slow" },
  });
  const command = "kubectl apply --server-side -f settings.yaml --wait";
  const run = (line: string) => cli(line, { cwd: folderWith({ "settings.yaml": settings, "live.json": live }).root });

  test("makes check name resolve with the same command", async () => {
    expect((await run(`check --live live.json -- ${command}`)).stdout).toContain(
      `To choose: kubectl ownership resolve --live live.json -- ${command}\n`,
    );
  });

  test("makes resolve end with the changed command, for the cluster that was checked", async () => {
    const line = `--live live.json --context prod --choose mode=keep-mine -- ${command}`;
    const expected = `${command} --context=prod --force-conflicts`;
    expect((await run(`resolve ${line}`)).stdout.trimEnd().split("\n").at(-1)).toBe(`  ${expected}`);
    expect(JSON.parse((await run(`resolve -o json ${line}`)).stdout).deployCommand).toEqual({
      line: expected,
      hasHiddenValues: false,
    });
  });

  test("that is still open gets no command", async () => {
    const { code, stdout } = await run(`resolve --live live.json -- ${command}`);
    expect(code).toBe(1);
    expect(stdout).not.toContain(command);
  });

  test("gets a command without its login", async () => {
    const { stdout } = await run(`resolve --live live.json --choose mode=keep-mine -- ${command} --token=planted`);
    expect(stdout).toContain("--token=(hidden, 7 bytes)");
    expect(stdout).not.toContain("planted");
  });
});

test("a program in the workspace is never run", async () => {
  const { root, write } = folderWith({ "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n" });
  write("bin/helm", `#!/bin/sh\n: > ${path.join(root, "ran")}\n`, 0o755);
  const { stderr } = await cli("check -- bin/helm install web chart", {
    cwd: root,
    client: createFakeCluster().cluster,
  });
  expect(stderr).toContain("bin/helm is in the workspace");
  expect(existsSync(path.join(root, "ran"))).toBe(false);
});

test("completion offers files after --", async () => {
  expect((await cli("__complete check -- helm upgrade web --zzz -f ")).stdout).toBe(":0\n");
});

test("a login in a chart's address reaches no report", async () => {
  const { stdout, stderr } = await cli(
    "check -o json -- helm install web oci://robot:planted@registry.example.test/web",
    {
      cwd: folderWith().root,
      client: createFakeCluster().cluster,
      variables: createSourceEnvironment(),
    },
  );
  expect(stderr).toContain("its address contains credentials");
  expect(stdout + stderr).not.toContain("planted");
});
