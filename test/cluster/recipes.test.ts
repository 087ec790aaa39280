/**
 * The role, the workflow and the GitLab job of docs/ci.md, run as they are written there, for manifests, an overlay and
 * a chart. Likewise the Makefile and the hook of docs/terminal.md.
 *
 * @module-tag nightly
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, expect, inject, test } from "vitest";
import { parse } from "yaml";
import { folderWith } from "../support/folder.ts";
import { type MockGithub, startGithub } from "../support/github.ts";
import { createObject, kustomization, printObjects } from "../support/linkedObjects.ts";
import { startChartRepository } from "../support/remoteSources.ts";
import { repositoryWith } from "../support/repository.ts";
import { findDocumentedBlock, getDocumentedRole } from "./documentedRole.ts";
import { type ProgramResult, runProgram } from "./runProgram.ts";
import { deployment } from "./scenarios/deployments.ts";
import { sharedServer } from "./sharedServer.ts";

type Variables = Readonly<Record<string, string>>;

interface WorkflowStep {
  readonly id?: string;
  readonly uses?: string;
  readonly run?: string;
  readonly with?: Variables;
  readonly env?: Variables;
}

const checkout = path.resolve(import.meta.dirname, "../..");
const cluster = sharedServer();
const object = (kind: string, name: string, rest = ""): string =>
  `apiVersion: v1\nkind: ${kind}\nmetadata: {name: ${name}}\n${rest}`;
const web = (spec: string): string =>
  deployment("web", { spec }).replace(/^metadata:\n/m, "metadata:\n  namespace: recipes\n");
const overlay = (mode: string): string =>
  `namespace: recipes\nresources: [../base]\npatches: [{target: {name: mail}, patch: '[{"op": "add", "path": "/data/mode", "value": "${mode}"}]'}]\n`;
const claim = object(
  "PersistentVolumeClaim",
  "data",
  "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n",
);
const repository = repositoryWith({
  ".field-ownership.yaml": "paths:\n- {path: deploy/chart/**, release: shop, namespace: recipes}\n",
  "deploy/manifests/web.yaml": web("replicas: 2"),
  "deploy/mail/base/kustomization.yaml": "resources: [mail.yaml]\n",
  "deploy/mail/base/mail.yaml": object("ConfigMap", "mail", "data: {mode: base}\n"),
  "deploy/mail/prod/kustomization.yaml": overlay("slow"),
  "deploy/chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "deploy/chart/values.yaml": "persistence: true\npassword: planted-password\n",
  "deploy/chart/templates/settings.yaml": object("ConfigMap", "settings", "data: {a: b}\n"),
  "deploy/chart/templates/login.yaml": object("Secret", "login", "stringData:\n  password: {{ .Values.password }}\n"),
  "deploy/chart/templates/data.yaml": `{{- if .Values.persistence }}\n${claim}{{- end }}\n`,
});
const tools = folderWith();
let baseCommit = "";
let planKubeconfig = "";

/** Runs a script in the repository, as a job does: with a new home folder, and the tools of a runner on PATH. */
function runScript(script: string, variables: Variables): Promise<ProgramResult> {
  const environment = {
    HOME: folderWith().root,
    KUBECONFIG: "",
    PATH: `${tools.root}:${process.env.PATH}`,
    ...variables,
  };
  return runProgram("bash", ["-eo", "pipefail", "-c", script], { folder: repository.root, environment });
}

beforeAll(async () => {
  tools.write("kubectl", `#!/bin/sh\nexec "${cluster.kubectlPath}" "$@"\n`, 0o755);
  tools.write("helm", `#!/bin/sh\nexec "${path.join(inject("deployers"), "helm4")}" "$@"\n`, 0o755);
  tools.write("kubectl-ownership", `#!/bin/sh\nexec "${process.execPath}" "${checkout}/dist/cli.cjs" "$@"\n`, 0o755);
  const setup = `helm install shop deploy/chart --namespace recipes --create-namespace
    kubectl apply -f deploy/manifests
    kubectl apply -k deploy/mail/prod
    cd "${tools.root}"
    ${findDocumentedBlock("create token")}`;
  tools.write("role.yaml", getDocumentedRole("field-ownership"));
  const { code, stderr } = await runScript(setup, { KUBECONFIG: cluster.kubeconfig });
  expect(code, stderr).toBe(0);
  planKubeconfig = readFileSync(path.join(tools.root, "plan.kubeconfig"), "utf8");
  baseCommit = repository.git("rev-parse", "HEAD").trim();
});

function commitOnBase(files: Variables): void {
  repository.git("reset", "--quiet", "--hard", baseCommit);
  for (const [name, text] of Object.entries(files)) repository.write(name, text);
  repository.commit();
}

/** Plays the documented workflow as a runner does. The repository is already checked out, and the Action built. */
async function runWorkflow(
  github: MockGithub,
  inputOverrides: Variables = {},
  steps: readonly WorkflowStep[] = parse(findDocumentedBlock("PLAN_KUBECONFIG")),
  { base = baseCommit, token = "workflow" } = {},
): Promise<ProgramResult & { readonly summary: string }> {
  const action = parse(readFileSync(path.join(checkout, "action.yml"), "utf8"));
  const runner = folderWith({ summary: "", output: "" });
  const context: Record<string, string> = {
    "github.token": token,
    "github.event.pull_request.base.sha": base,
    "github.event.pull_request.number": "7",
    "secrets.PLAN_KUBECONFIG": planKubeconfig,
    "strategy.job-index": "0",
  };
  const evaluate = (variables: Variables = {}): Variables =>
    Object.fromEntries(
      Object.entries(variables).map(([name, text]) => [
        name,
        text.replace(
          /\$\{\{ (.*?) \}\}/g,
          (_, expression: string) => context[expression] ?? expect.unreachable(expression),
        ),
      ]),
    );
  const runStep = ({ run = "", env }: WorkflowStep): Promise<ProgramResult> =>
    runScript(run, {
      ...github.variables,
      HOME: runner.root,
      RUNNER_TEMP: runner.root,
      GITHUB_ACTION_PATH: checkout,
      GITHUB_STEP_SUMMARY: path.join(runner.root, "summary"),
      GITHUB_OUTPUT: path.join(runner.root, "output"),
      ...evaluate(env),
    });
  for (const step of steps.filter(({ run }) => run !== undefined))
    expect(await runStep(step)).toMatchObject({ code: 0 });
  const defaults = Object.entries<{ readonly default: string }>(action.inputs).map(([name, input]) => [
    name,
    input.default,
  ]);
  const inputs = evaluate({ ...Object.fromEntries(defaults), ...steps.at(-1)?.with, ...inputOverrides });
  for (const [name, value] of Object.entries(inputs)) context[`inputs.${name}`] = value;
  const result = await runStep(action.runs.steps.find(({ id }: WorkflowStep) => id === "check"));
  return { ...result, summary: readFileSync(path.join(runner.root, "summary"), "utf8") };
}

/** Leaves out the installation, which needs a registry: test/install runs that command. */
async function runGitlabJob(variables: Variables): Promise<ProgramResult & { readonly issues: readonly object[] }> {
  const job = parse(findDocumentedBlock("codequality:"))["apply-plan"];
  const KUBECONFIG = path.join(tools.root, "plan.kubeconfig");
  const result = await runScript(job.script.join("\n"), { KUBECONFIG, ...variables });
  const issues = JSON.parse(readFileSync(path.join(repository.root, job.artifacts.reports.codequality), "utf8"));
  repository.git("clean", "--quiet", "--force");
  return { ...result, issues };
}

const changeOfAll = {
  "deploy/manifests/web.yaml": web("replicas: 3"),
  "deploy/mail/prod/kustomization.yaml": overlay("fast"),
  "deploy/chart/values.yaml": "persistence: false\npassword: planted-password\n",
};

test("the kubeconfig for the pipeline has none of the administrator's credentials", () => {
  expect(parse(planKubeconfig).users).toEqual([
    { name: "field-ownership", user: { token: expect.stringMatching(/^ey/) } },
  ]);
});

test("the workflow keeps one comment while a pull request changes", async () => {
  const github = await startGithub();
  // The role cannot read the release, whose stored values might otherwise keep the claim.
  const entry = "{path: deploy/chart/**, release: shop, namespace: recipes, helmFlags: [--reset-values]}";
  commitOnBase({ ...changeOfAll, ".field-ownership.yaml": `paths:\n- ${entry}\n` });
  const changed = await runWorkflow(github);
  expect(changed.code, changed.stdout + changed.stderr).toBe(1);
  expect(changed.summary).toMatch(
    /^### Apply will lose data: 2 to update, 1 to delete, 1 unchanged, \d out of scope \(.*\)\n\n#### Data loss\n/,
  );
  for (const line of ["+  replicas: 3", "+  mode: fast"]) expect(changed.summary).toContain(line);
  expect(JSON.stringify(changed)).not.toMatch(/planted|cGxhbnRlZ/);

  commitOnBase({ "deploy/manifests/web.yaml": web("replicas: many") });
  const broken = await runWorkflow(github);
  expect(broken).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^::error file=deploy\/manifests\/web.yaml,/),
  });
  expect(github.comments).toMatchObject([{ body: expect.stringContaining("### Apply will fail") }]);

  commitOnBase({ "notes.txt": "hello" });
  expect(await runWorkflow(github)).toMatchObject({ code: 0 });
  expect(github.comments).toMatchObject([{ body: expect.stringContaining("nothing deployed is affected") }]);
});

test("the Action checks a chart that its arguments name, and posts nothing for an empty plan", async () => {
  const github = await startGithub();
  commitOnBase({});
  const args =
    "--helm=deploy/chart\n--release=shop\n--namespace=recipes\n--strict\n--out-of-scope=Secret,unlisted-kinds\n";
  const result = await runWorkflow(github, { args, "changed-since": "" });
  expect(result).toMatchObject({ code: 0, summary: expect.stringContaining("No changes: 2 unchanged") });
  expect(github.comments).toEqual([]);
  const unaccepted = await runWorkflow(github, { args: args.replace(/--out-of-scope.*\n/, ""), "changed-since": "" });
  expect(unaccepted).toMatchObject({ code: 1, summary: expect.stringContaining("may be pending") });
});

test("the Action compares with the base, without the cluster", async () => {
  commitOnBase(changeOfAll);
  const { code, summary } = await runWorkflow(await startGithub(), { base: "HEAD~1", args: "--kubeconfig=missing" });
  expect(summary).toMatch(/^### Apply will lose data: 2 to update, 1 to delete.*\n\n> .*not with a cluster/);
  expect(code).toBe(1);
});

test("the workflow without credentials fails on data loss", async () => {
  commitOnBase(changeOfAll);
  const { steps } = parse(findDocumentedBlock("on: pull_request")).jobs.plan;
  const { code, summary } = await runWorkflow(await startGithub(), {}, steps);
  expect(summary).toMatch(/^### Apply will lose data.*\n\n> .*not with a cluster/);
  expect(code).toBe(1);
});

test("the workflow without credentials plans a fork's chart bump on its merge commit", async () => {
  const [github, charts] = await Promise.all([startGithub(), startChartRepository()]);
  for (const version of ["1.0.0", "1.1.0"])
    charts.publish("cache", version, {
      "templates/a.yaml": object("ConfigMap", "cache", `data: {release: v${version}}\n`),
    });
  const sourceRef = { kind: "HelmRepository", name: "charts" };
  const filesAt = (version: string): Variables => ({
    "clusters/prod/apps.yaml": kustomization("apps").replace("prune:", "decryption: {provider: sops}, $&"),
    "apps/cache.yaml": printObjects(
      createObject("source.toolkit.fluxcd.io/v1", "HelmRepository", "charts", { spec: { url: charts.url } }),
      createObject("helm.toolkit.fluxcd.io/v2", "HelmRelease", "cache", {
        spec: { interval: "1h", chart: { spec: { chart: "cache", version, sourceRef } } },
      }),
    ),
    "apps/login.sops.yaml": printObjects(
      createObject("v1", "Secret", "login", {
        data: { a: `ENC[AES256_GCM,data:${btoa(version)}]` },
        sops: { version: "3.9.0" },
      }),
    ),
  });
  const getHead = (): string => repository.git("rev-parse", "HEAD").trim();
  commitOnBase(filesAt("1.0.0"));
  const base = getHead();
  // The target has since dropped a claim, which is no part of the pull request.
  const [source = ""] = [filesAt("1.1.0"), changeOfAll].map((files) => {
    repository.git("reset", "--quiet", "--hard", base);
    for (const [name, text] of Object.entries(files)) repository.write(name, text);
    repository.commit();
    return getHead();
  });
  repository.git("checkout", "--quiet", "--detach");
  repository.git(
    "-c",
    "user.name=GitHub",
    "-c",
    "user.email=noreply@example.org",
    "merge",
    "--quiet",
    "--no-edit",
    source,
  );
  const { steps } = parse(findDocumentedBlock("on: pull_request")).jobs.plan;
  const variables = {
    ...github.variables,
    GITHUB_SHA: getHead(),
    GITHUB_EVENT_NAME: "pull_request",
    GITHUB_EVENT_PATH: "",
  };
  const { code, stdout, summary } = await runWorkflow({ ...github, variables }, {}, steps, { base, token: "fork" });
  expect(summary).toMatch(
    /^### Apply plan: 2 to update, 1 unchanged, 1 out of scope \(encrypted\); 1 changed file out of scope\n.*the target of this merge.*\+ {2}release: v1.1.0/s,
  );
  expect([code, github.comments, stdout]).toEqual([
    0,
    [],
    expect.stringContaining("::warning::The comment was not posted"),
  ]);
});

test("every recipe passes a new memory limit in a vendor's chart, which has a claim and keeps a password", async () => {
  const charts = await startChartRepository();
  const password = `{{ dig "data" "password" (randAlphaNum 8 | b64enc) (lookup "v1" "Secret" .Release.Namespace "cache") }}`;
  const annotations = `annotations: {checksum: '{{ include (print .Template.BasePath "/login.yaml") . | sha256sum }}'}`;
  charts.publish("cache", "1.0.0", {
    "templates/data.yaml": claim.replace("name: data", "name: cache"),
    "templates/login.yaml": object("Secret", "cache", `data:\n  password: ${password}\n`),
    "templates/limits.yaml": object("ConfigMap", "cache", "data:\n  memory: {{ .Values.memory }}\n"),
    "templates/replica.yaml": `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: replica\n  ${annotations}\n`,
  });
  const entry = `{path: deploy/cache.yaml, release: cache, namespace: vendor, chart: "${charts.url}/cache", version: 1.0.0}`;
  const configuration = readFileSync(path.join(repository.root, ".field-ownership.yaml"), "utf8");
  commitOnBase({ ".field-ownership.yaml": `${configuration}- ${entry}\n`, "deploy/cache.yaml": "memory: 256Mi\n" });
  const base = repository.git("rev-parse", "HEAD").trim();
  const install = `helm install cache cache --repo ${charts.url} -f deploy/cache.yaml -n vendor --create-namespace`;
  expect(await runScript(install, { KUBECONFIG: cluster.kubeconfig })).toMatchObject({ code: 0 });
  repository.write("deploy/cache.yaml", "memory: 512Mi\n");
  repository.commit();

  for (const steps of [undefined, parse(findDocumentedBlock("on: pull_request")).jobs.plan.steps]) {
    const { code, summary } = await runWorkflow(await startGithub(), { "changed-since": base }, steps, { base });
    expect(code, summary).toBe(0);
    expect(summary).toContain("512Mi");
  }
  const { code, stderr } = await runGitlabJob({ CI_MERGE_REQUEST_DIFF_BASE_SHA: base });
  expect(code, stderr).toBe(0);
});

test("the GitLab job passes on the default branch, and its log says why a merge request fails", async () => {
  expect(parse(findDocumentedBlock("codequality:"))["apply-plan"].rules).toContainEqual({
    if: "$CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH",
  });
  commitOnBase({});
  expect(await runGitlabJob({})).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^Nothing changes: 4 objects.*\n$/m),
  });
  commitOnBase({ ...changeOfAll, "deploy/manifests/web.yaml": web("replicas: many") });
  const { code, stderr, issues } = await runGitlabJob({ CI_MERGE_REQUEST_DIFF_BASE_SHA: baseCommit });
  expect(stderr).toMatch(/replicas must be a number.*^The .* will fail/ms);
  expect(issues.slice(0, 2)).toMatchObject([
    { check_name: "wrong-type", severity: "critical" },
    { check_name: "removes-object" },
  ]);
  expect(code).toBe(1);
});

test("--as, --as-group and --as-uid reach the server", async () => {
  commitOnBase({});
  const run = (script: string): Promise<ProgramResult> => runScript(script, { KUBECONFIG: cluster.kubeconfig });
  const check = "kubectl ownership check -f deploy/manifests";
  const [documented, stranger, reader, nobody] = await Promise.all([
    run(findDocumentedBlock("--as ")),
    run(`${check} --as ann --as-uid 7`),
    run(`${check} --as ann --as-group other --as-group readers`),
    run(`${check} --as-group readers`),
  ]);
  expect(documented).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("out of scope (not-permitted, unlisted-kinds)"),
  });
  expect(stranger).toMatchObject({ code: 3, stdout: expect.stringContaining('User "ann" cannot get') });
  expect(reader).toMatchObject({ code: 0, stdout: expect.stringContaining("Nothing changes: 1 object") });
  expect(nobody).toMatchObject({ code: 3, stdout: expect.stringContaining("add --as USER") });
});

test("the Makefile and the agent's hook stop a deployment that would undo a hotfix", async () => {
  commitOnBase({
    Makefile: findDocumentedBlock(".PHONY", "terminal.md"),
    "hook.sh": findDocumentedBlock("exit 2", "terminal.md"),
    "deploy/manifests/web.yaml": web("replicas: 2").replaceAll("name: web", "name: gated"),
  });
  const run = (script: string): Promise<ProgramResult> => runScript(script, { KUBECONFIG: cluster.kubeconfig });
  const runHook = (command: string): Promise<ProgramResult> =>
    run(`echo '${JSON.stringify({ tool_input: { command } })}' | sh hook.sh`);
  const apply = "kubectl apply -f deploy/manifests";
  expect(await run("make deploy")).toMatchObject({ code: 0, stdout: expect.stringContaining("gated created") });
  expect(await runHook(apply)).toMatchObject({ code: 0 });

  await run("kubectl scale deployment gated --namespace recipes --replicas 5");
  expect(await run("make deploy")).toMatchObject({ code: 2 });
  expect(await runHook(apply)).toMatchObject({ code: 2, stderr: expect.stringContaining("kubectl scale") });
  for (const command of ["git status", `kubectl ownership resolve -- ${apply}`])
    expect(await runHook(command)).toMatchObject({ code: 0 });
});
