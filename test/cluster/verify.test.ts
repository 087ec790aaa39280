/** `--verify` on a cluster whose webhooks change and deny what they are sent, beside what the real apply then does. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import type { ClusterObject } from "./connect.ts";
import { runProgram } from "./runProgram.ts";
import { type AdmissionServer, startAdmissionServer } from "./webhooks/admissionServer.ts";

let server: AdmissionServer;
beforeAll(async () => {
  server = await startAdmissionServer();
  symlinkSync(join(inject("deployers"), "helm3"), join(server.folder, "helm"));
  symlinkSync(server.kubectlPath, join(server.folder, "kubectl"));
});
afterAll(() => server.stop());

async function createProject(namespace: string, webhooks: Parameters<AdmissionServer["admit"]>[1]) {
  await server.admit(namespace, webhooks);
  const folder = join(server.folder, namespace);
  const environment = {
    KUBECONFIG: server.kubeconfig,
    HOME: server.folder,
    PATH: `${server.folder}:${process.env.PATH}`,
  };
  const start = ([program = "", ...args]: readonly string[]) =>
    runProgram(program, args.includes("-n") ? args : [...args, "-n", namespace], { folder, environment });
  const cli = join(import.meta.dirname, "..", "..", "dist", "cli.cjs");
  return {
    run: (line: string) => start(line.split(" ")),
    verify: (line: string) => start([process.execPath, cli, ...line.split(" "), "--verify"]),
    read: (name: string) => readFileSync(join(folder, name), "utf8"),
    write(name: string, ...documents: readonly string[]) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), documents.join("---\n"));
    },
  };
}

const job = `apiVersion: batch/v1
kind: Job
metadata: {name: once}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: "app:1"}]}}}
`;
const config = (name: string, level: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata:\n  level: ${level}\n`;
const secret = (name: string, token: string): string =>
  `apiVersion: v1\nkind: Secret\nmetadata: {name: ${name}}\nstringData: {token: ${token}}\n`;

function mutate(object: ClusterObject): void {
  const text = JSON.stringify(object)
    .replace('"image":"app:1"', '"image":"mirror/app:1"')
    .replace('"level":"trace"', '"level":"capped"');
  Object.assign(object, JSON.parse(text));
}

const deny = ({ data = {} }: ClusterObject): string | undefined =>
  JSON.stringify(data).includes("debug") ? "blocked:\n\nno debug level" : undefined;

test.concurrent.each([
  { tool: "ssa", input: "-f chart/templates --server-side", apply: "kubectl apply -f chart/templates --server-side" },
  { tool: "csa", input: "-f chart/templates", apply: "kubectl apply -f chart/templates" },
  { tool: "helm3", input: "--helm chart --release shop --read-release", apply: "helm upgrade --install shop chart" },
])("the server's answer decides verdict, findings, diff and exit code: $tool", async ({ tool, input, apply }) => {
  const { run, verify, write } = await createProject(tool, { mutate, deny });
  if (tool === "helm3") write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  const file = "chart/templates/all.yaml";
  write(file, job, config("a", "info"), secret("s", "same"));
  expect(await run(apply)).toMatchObject({ code: 0 });

  write(file, job, config("a", "trace"), secret("s", "same"));
  const diff = await verify(`diff ${input}`);
  expect(diff).toMatchObject({ code: 1, stderr: expect.stringContaining("1 to update") });
  expect(diff.stderr).not.toMatch(/✗|Not verified/);
  expect(diff.stdout.match(/^[+-] .*/gm)).toEqual(["-  level: info", "+  level: capped"]);
  expect(await server.must({ path: `/api/v1/namespaces/${tool}/configmaps/a` })).toMatchObject({
    data: { level: "info" },
  });
  expect(await run(apply)).toMatchObject({ code: 0 });

  write(file, job, config("a", "debug"), config("new", "debug"), secret("s", "same"));
  const check = await verify(`check ${input} -o json`);
  const errors = JSON.parse(check.stdout).findings.filter(({ severity }: { severity: string }) => severity === "error");
  const denial = { code: "apply-fails", message: expect.stringContaining("blocked: no debug level") };
  expect([check.code, errors]).toMatchObject([1, [denial, denial]]);
  expect((await run(apply)).stderr).toContain("no debug level");
});

test.concurrent("a client's patch has a Secret's real values, and no output has them", async () => {
  const received: unknown[] = [];
  const { run, verify, write } = await createProject("secrets", {
    mutate: ({ data }, { dryRun }) => dryRun && Object.assign(data as object, { added: btoa("canary-3") }),
    deny({ metadata, data }, { dryRun }) {
      if (dryRun) received.push(data);
      return dryRun && metadata.name === "denied" ? JSON.stringify(data) : undefined;
    },
  });
  write("all.yaml", secret("accepted", "canary-1"), secret("denied", "canary-1"));
  await run("kubectl apply -f all.yaml");
  write("all.yaml", secret("accepted", "canary-2"), secret("denied", "canary-2"));
  const { code, stdout, stderr } = await verify("diff -f all.yaml --verbose");
  expect([code, received]).toMatchObject([4, Array(2).fill({ token: btoa("canary-2") })]);
  expect(stdout).toContain("added: (hidden, 8 bytes)");
  expect(stdout + stderr).not.toMatch(new RegExp(`canary|${btoa("canary")}`));
});

test.concurrent("a webhook that times out leaves only its own object not verified", async () => {
  const { verify, write } = await createProject("slow", {
    deny: ({ metadata }) => (metadata.name === "hangs" ? new Promise(() => undefined) : undefined),
  });
  write("all.yaml", config("hangs", "info"), config("fine", "info"));
  const { code, stdout } = await verify("check -f all.yaml --server-side");
  expect(stdout).toMatch(/hangs: Not verified: .*failed calling webhook "deny.example.com"/);
  expect(stdout).toContain("fine: As expected, the cluster would accept it");
  expect(code).toBe(3);
});

test.concurrent("an object whose namespace the same apply creates is not verified, and no error", async () => {
  const { run, verify, write } = await createProject("isolated", {});
  write("all.yaml", "apiVersion: v1\nkind: Namespace\nmetadata: {name: later}\n", config("a", "info"));
  const { code, stdout } = await verify("check -f all.yaml --server-side -n later");
  expect([code, stdout]).toEqual([0, expect.stringContaining("a: Not verified: it needs an object")]);
  expect(await run("kubectl apply -f all.yaml --server-side -n later")).toMatchObject({ code: 0 });
});

test.concurrent("resolve sends the object as the choices leave it", async () => {
  const { run, verify, write, read } = await createProject("resolve", { mutate, deny });
  write("a.yaml", config("a", "info"), job);
  await run("kubectl apply -f a.yaml --server-side");
  await run('kubectl patch configmap a -p {"data":{"level":"warn"}}');
  const labelledJob = job.replace("name: once", "name: once, labels: {a: b}");
  write("a.yaml", config("a", "debug"), labelledJob);
  const forced = await verify("resolve -f a.yaml --server-side --choose level=keep-mine");
  expect(forced).toMatchObject({ code: 1, stdout: expect.stringMatching(/no debug level.*will still fail/s) });
  const taken = await verify("resolve -f a.yaml --server-side --choose level=take-theirs --write -o json");
  expect(JSON.parse(taken.stdout)).toMatchObject({
    resolved: true,
    verified: [{ accepted: true }, { accepted: true }],
  });
  expect(read("a.yaml")).toBe(`${config("a", "warn")}---\n${labelledJob}`);
});
