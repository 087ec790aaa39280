/**
 * What is said with read access alone about a cluster that changes what it is sent, beside what the real apply does.
 *
 * @module-tag nightly
 */
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import type { ClusterObject } from "./connect.ts";
import { runProgram } from "./runProgram.ts";
import { type AdmissionServer, startAdmissionServer } from "./webhooks/admissionServer.ts";

let server: AdmissionServer;
beforeAll(async () => {
  server = await startAdmissionServer();
  symlinkSync(join(inject("deployers"), "helm4"), join(server.folder, "helm"));
  symlinkSync(server.kubectlPath, join(server.folder, "kubectl"));
});
afterAll(() => server.stop());

function mutate(object: ClusterObject) {
  const text = JSON.stringify(object)
    .replace('"image":"app:1"', `"image":"app:1@sha256:${"ab".repeat(32)}"`)
    .replace('"cpu":"100m"', '"cpu":"250m"')
    .replace('"limits":{"cpu":"2"},', "");
  Object.assign(object, JSON.parse(text));
}

const job = (name: string, parallelism = 1) => `apiVersion: batch/v1
kind: Job
metadata: {name: ${name}}
spec:
  parallelism: ${parallelism}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "app:1", resources: {requests: {cpu: 100m}, limits: {cpu: "2"}}}]
`;

test.concurrent.each([
  { tool: "ssa", input: "-f templates --server-side", apply: "kubectl apply -f templates --server-side" },
  { tool: "csa", input: "-f templates", apply: "kubectl apply -f templates" },
  { tool: "helm", input: "--helm . --release shop", apply: "helm upgrade --install shop ." },
])(
  "Jobs that admission has changed are unchanged, and a colleague's apply is not: $tool",
  async ({ tool, input, apply }) => {
    await server.admit(tool, { mutate });
    const folder = join(server.folder, `${tool}-repository`);
    const environment = {
      KUBECONFIG: server.kubeconfig,
      HOME: server.folder,
      PATH: `${server.folder}:${process.env.PATH}`,
      GIT_COMMITTER_DATE: "2020-01-01T00:00:00Z",
    };
    const run = (line: string) => runProgram("sh", ["-ec", line], { folder, environment });
    const cli = join(import.meta.dirname, "..", "..", "dist", "cli.cjs");
    const ask = (line: string) =>
      runProgram(process.execPath, [cli, ...line.split(" "), "-n", tool], { folder, environment });
    mkdirSync(join(folder, "templates"), { recursive: true });
    if (tool === "helm") writeFileSync(join(folder, "Chart.yaml"), "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
    for (const name of ["a", "b", "c"]) writeFileSync(join(folder, "templates", `${name}.yaml`), job(name));
    const commit = "git init -q; git add -A; git -c user.name=dev -c user.email=dev@example.com commit -qm first";
    expect(await run(`${commit}; ${apply} -n ${tool}`)).toMatchObject({ code: 0 });

    const { code, stdout } = await ask(`check ${input} --verbose`);
    expect([code, stdout]).toEqual([0, expect.stringContaining("Nothing changes: 3 object")]);
    expect(stdout).toMatch(/Job \S*a\n(?: {2}= .*\n)* {2}= .*image +stays, from admission, probably/);
    expect(stdout.match(/^i admission/gm)).toHaveLength(1);
    const again = await run(`${apply} -n ${tool} >&2; kubectl get jobs -n ${tool} -o jsonpath={..generation}`);
    expect(again).toMatchObject({ code: 0, stdout: "1 1 1" });
    if (tool !== "helm") {
      const blame = await ask(tool === "csa" ? "blame job/a" : "blame -f templates");
      expect(blame.stdout).toMatch(/cpu: 250m .*You sent 100m, and the cluster stored 250m/);
    }

    writeFileSync(join(folder, "templates", "a.yaml"), job("a", 5));
    expect(await run(`${apply} -n ${tool}; git checkout .`)).toMatchObject({ code: 0 });
    const report = JSON.parse((await ask(`check ${input} -o json`)).stdout);
    // The release records the colleague's upgrade as it does the user's own, so Helm gets a plain change.
    expect(report.findings).toMatchObject(tool === "helm" ? [] : [{ code: "takes-over", path: ".spec.parallelism" }]);
    expect(report.units[0].objects[0].rows).toContainEqual(
      expect.objectContaining({ path: ".spec.parallelism", before: 5 }),
    );
    expect(report.objects[0].changedByAdmission).toHaveLength(3);
  },
);
