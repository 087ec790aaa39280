/**
 * Objects that another tool or a person has written, and the cures that we print, carried out with the real kubectl and
 * Helm.
 * This suite has a server of its own, because its folders use the namespace `default` and stand-ins for the CRDs of
 * Flux and Argo CD.
 *
 * @module-tag nightly
 */
import { cpSync, existsSync, readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import type { JsonFinding, JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { folderWith } from "../support/folder.ts";
import { type ProgramResult, runProgram } from "./runProgram.ts";
import { startServer, type TestServer } from "./server.ts";

let cluster: TestServer;
beforeAll(async () => {
  cluster = await startServer(process.env.TEST_KUBERNETES_BIN);
});
afterAll(() => cluster.stop());

/**
 * A copy of a folder of test/data/formerDeployers, after its `setup.sh`. Its shell has kubectl, Helm, and us as
 * `ownership`.
 */
async function open(name?: string, helm: "helm3" | "helm4" = "helm4") {
  const { root, write } = folderWith();
  if (name !== undefined)
    cpSync(path.join(import.meta.dirname, "../data/formerDeployers", name), root, { recursive: true });
  const bin = folderWith();
  symlinkSync(path.join(inject("deployers"), helm), path.join(bin.root, "helm"));
  bin.write(
    "ownership",
    `#!/bin/sh\nexec "${process.execPath}" "${path.join(import.meta.dirname, "../../dist/cli.cjs")}" "$@"\n`,
    0o755,
  );
  const PATH = [bin.root, path.dirname(cluster.kubectlPath), process.env.PATH].join(path.delimiter);
  const attempt = (line: string): Promise<ProgramResult> =>
    runProgram("bash", ["-ec", line], {
      folder: root,
      environment: { PATH, HOME: cluster.folder, KUBECONFIG: cluster.kubeconfig },
    });
  async function run(line: string | undefined): Promise<string> {
    const { code, stdout, stderr } = await attempt(line ?? "echo there is no command >&2; false");
    expect(code, `${line}: ${stderr}`).toBe(0);
    return stdout;
  }
  await run(
    `git init -q && git remote add origin https://git.example.com/team/deploy.git${existsSync(path.join(root, "setup.sh")) ? " && . ./setup.sh" : ""}`,
  );
  async function check(flags: string): Promise<readonly JsonFinding[]> {
    const { findings }: JsonReport = JSON.parse((await attempt(`ownership check ${flags} -o json`)).stdout);
    return findings;
  }
  const get = (object: string, jsonPath: string): Promise<string> =>
    run(`kubectl get ${object} -o 'jsonpath={${jsonPath}}'`);
  return { root, write, attempt, run, check, get };
}

const containers = ".spec.template.spec.containers[*].name";
const listCodes = (findings: readonly JsonFinding[]): readonly string[] => findings.map(({ code }) => code).toSorted();

test("a hotfix by an AI agent's tool is an edit by hand, and conflicts", async () => {
  const { check } = await open("agent-edit-unreported");
  for (const flags of ["-f api.yaml", "-f api.yaml --server-side"])
    expect(await check(flags)).toMatchObject([
      {
        code: "apply-conflict",
        message: expect.stringContaining('"kubernetes-mcp-server" changed image to 2.0-hotfix'),
      },
    ]);
});

test("kubectl rollout undo is an edit by hand under both kinds of kubectl apply", async () => {
  const { write, run, check } = await open();
  write(
    "api.yaml",
    readFileSync(path.join(import.meta.dirname, "../data/formerDeployers/agent-edit-unreported/api.yaml"), "utf8"),
  );
  for (const [name, flags, code] of [
    ["undone-client", "", "edited-by-hand"],
    ["undone-server", "--server-side", "apply-conflict"],
  ]) {
    await run(
      `sed 's/api/${name}/g; s/${name}Version/apiVersion/' api.yaml > ${name}.yaml && kubectl apply ${flags} -f ${name}.yaml`,
    );
    // No controller keeps revisions here, so the patch of the undo is sent under its field manager.
    await run(`kubectl set image deployment/${name} ${name}=${name}:1.0 --field-manager=kubectl`);
    expect(await check(`-f ${name}.yaml`)).toMatchObject([
      { code, message: expect.stringMatching(/undo a rollback: image|kubectl changed image/) },
    ]);
  }
});

test("Helm's container stays under Argo CD until Helm's entry is merged", async () => {
  const { run, check, get } = await open("former-deployer-keeps-field");
  const [finding, ...others] = await check("-f application.yaml");
  expect([finding?.code, finding?.message, others]).toEqual([
    "left-behind",
    expect.stringMatching(/won't delete containers\[debugger\], left over from Helm/),
    [],
  ]);
  await run(finding?.command);
  await run("kubectl apply --server-side --field-manager argocd-controller -f app/shop.yaml");
  expect(await get("deployment/shop", containers)).toBe("shop");
});

test("a half-removed container goes after the command", async () => {
  const { run, attempt, check, get } = await open("half-removed-item");
  const apply = "kubectl apply --server-side --field-manager ci -f web.yaml";
  const failure = (await check("-f web.yaml --server-side --field-manager ci")).find(
    ({ severity }) => severity === "error",
  );
  expect(failure?.message).toContain("the entry of kubectl create keeps containers[proxy]");
  expect((await attempt(apply)).stderr).toContain("Required value");
  await run(failure?.command);
  await run(apply);
  expect(await get("deployment/web", containers)).toBe("web");
});

test("no command hands over replicas that would be cut", async () => {
  const { run, attempt, check, get } = await open("hand-over-cuts-replicas");
  const findings = await check("-f flux.yaml");
  expect(findings).toMatchObject([
    { code: "left-behind", advice: expect.stringContaining("would cut replicas from 3 to 1 and delete PVCs") },
  ]);
  expect(findings[0]?.command).toBeUndefined();
  const { objects, commands } = JSON.parse(
    (await attempt("ownership migrate --retire helm -f flux.yaml -o json")).stdout,
  );
  expect(objects).toMatchObject([{ withheld: [".spec.replicas"] }]);
  await run(commands[0]);
  await run("kubectl apply --server-side --field-manager kustomize-controller -f app/db.yaml");
  expect(await get("statefulset/db", ".spec.replicas")).toBe("3");
});

test("what kubectl applied stays under Helm 4, and is not called deleted", async () => {
  const { run, check, get } = await open("helm-leftover-called-deleted");
  const [finding] = await check("--helm chart --release mail -n default");
  expect(finding?.message).toContain("won't delete containers[relay]");
  await run(finding?.command);
  await run("helm upgrade mail chart");
  expect(await get("deployment/mail", containers)).toBe("mail");
});

test("an entry of another apiVersion is handed over, and leaves no field without a manager", async () => {
  const { run, check, get } = await open("merge-across-versions-orphans");
  const findings = await check("-f scaler.yaml");
  expect(listCodes(findings)).toEqual(["left-behind", "self-conflict"]);
  expect(findings.find(({ code }) => code === "left-behind")?.fields).toEqual([".spec.minReplicas"]);
  await run(findings[0]?.command);
  await run("kubectl apply --server-side --field-manager ci -f scaler.yaml");
  expect([await get("hpa/web", ".spec.minReplicas"), await get("hpa/web", ".spec.maxReplicas")]).toEqual(["1", "12"]);
});

test("a plain file with --server-side is applied by kubectl, and conflicts with Helm", async () => {
  const { run, check, get } = await open("plain-file-planned-as-helm");
  const [conflict] = await check("-f cache.yaml --server-side");
  expect(conflict).toMatchObject({
    code: "apply-conflict",
    advice: expect.stringMatching(/Release cache is still installed.*take over its fields/),
  });
  await run(conflict?.command);
  await run("kubectl apply --server-side -f cache.yaml");
  expect(await get("configmap/cache", ".data.size")).toBe("large");
});

test("a renamed manager is retired before force is advised, and the undo script restores its entry", async () => {
  const { run, attempt, check, get } = await open("renamed-manager-told-to-force");
  const flags = "-f flags.yaml --server-side --field-manager ci";
  const findings = await check(flags);
  expect(listCodes(findings)).toEqual(["apply-conflict", "left-behind"]);
  expect(findings.map(({ advice }) => advice)).toEqual(
    Array(2).fill(expect.stringContaining('If "jenkins" no longer deploys this')),
  );
  const readEntries = (): Promise<string> => get("configmap/flags --show-managed-fields", ".metadata.managedFields");
  const entries = await readEntries();
  const { code, stdout } = await attempt(`ownership migrate --retire jenkins ${flags} --script retire.sh`);
  expect([code, stdout]).toEqual([1, expect.stringContaining("The next apply then deletes data.skipLogin")]);
  await run("sh retire.sh && sh undo-retirement.sh");
  expect(await readEntries()).toBe(entries);
  await run("sh retire.sh && kubectl apply --server-side --field-manager ci -f flags.yaml");
  expect(JSON.parse(await get("configmap/flags", ".data"))).toEqual({ mode: "safe", region: "eu" });
});

test("a container of a failed Helm 3 upgrade is reported, and the command removes it for good", async () => {
  const { run, attempt, check, get } = await open("failed-upgrade", "helm3");
  await run("kubectl create namespace failed && helm install api api -n failed --set tracing=false");
  expect(
    (await attempt("helm upgrade api api -n failed --set tracing=true --set smokeTest=true --timeout 1s")).code,
  ).toBe(1);
  const flags = "--helm api --release api -n failed --set tracing=false --read-release";
  const findLeftover = async (): Promise<JsonFinding | undefined> =>
    (await check(flags)).find(({ code }) => code === "left-behind");
  expect((await findLeftover())?.message).toMatch(
    /won't delete containers\[tracer\], left over from the failed revision 2.*rollback/,
  );
  const upgrade = "helm upgrade api api -n failed --set tracing=false";
  await run(upgrade);
  expect(await get("deployment/api -n failed", containers)).toBe("main tracer");
  await run((await findLeftover())?.command);
  await run(upgrade);
  expect(await get("deployment/api -n failed", containers)).toBe("main");
});

const printConfigMap = (name: string, data: string, metadata = ""): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: default${metadata}}\ndata: {${data}}\n`;

test("a script retires a manager in a whole folder, keeps finalizers, and skips an object that has changed since", async () => {
  const { root, write, run, attempt, get } = await open();
  for (const name of ["one", "two"]) {
    write(`old/${name}.yaml`, printConfigMap(name, "a: x, b: x, old: x", ", finalizers: [example.org/hold]"));
    write(`new/${name}.yaml`, printConfigMap(name, "a: x, b: x"));
  }
  const apply = "kubectl apply --server-side --field-manager ci -f new";
  await run(`kubectl apply --server-side --field-manager Terraform -f old && ${apply}`);
  const { stdout } = await attempt("ownership migrate --retire terraform -f new --field-manager ci");
  expect(stdout).toContain("If Terraform's state still lists this object, first make it let go");
  expect(stdout).toContain("would drop a finalizer");
  expect(readFileSync(path.join(root, "retirement.sh"), "utf8").match(/^kubectl patch/gm)).toHaveLength(2);
  await run(`kubectl patch configmap/one -p '{"data":{"old":"edited"}}'`);
  expect(await attempt("sh retirement.sh")).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/ConfigMap default\/one was not patched.*preview again/),
  });
  await run(apply);
  expect([await get("configmap/one", ".data.old"), await get("configmap/two", ".data.old")]).toEqual(["edited", ""]);
  expect(await get("configmap/two", ".metadata.finalizers[0]")).toBe("example.org/hold");
});

test("under a client-side deployer the values are removed, and the undo script brings them back", async () => {
  const { write, run, attempt, get } = await open();
  const printPod = (extra: string): string =>
    `apiVersion: v1\nkind: PodTemplate\nmetadata: {name: values, namespace: default}\ntemplate:\n  spec:\n    containers:\n    - {name: a, image: a${extra}}\n`;
  write("old.yaml", printPod(", env: [{name: A, value: a}, {name: B, value: b}]}\n    - {name: b, image: b"));
  write("new.yaml", printPod(""));
  await run("kubectl apply --server-side --field-manager Terraform -f old.yaml && kubectl apply -f new.yaml");
  const template = await get("podtemplate/values", ".template");
  await attempt("ownership migrate --retire terraform -f new.yaml --apply-with client-side --script retire.sh");
  await run("sh retire.sh");
  expect(JSON.parse(await get("podtemplate/values", ".template.spec.containers"))).toEqual([
    expect.not.objectContaining({ env: expect.anything() }),
  ]);
  await run("sh undo-retirement.sh");
  expect(await get("podtemplate/values", ".template")).toBe(template);
});

test("a Kustomization that still lists the object is retired first", async () => {
  const { write, run, check } = await open();
  const setup = readFileSync(
    path.join(import.meta.dirname, "../data/formerDeployers/hand-over-cuts-replicas/setup.sh"),
    "utf8",
  );
  // The start of that script installs a stand-in for the CRD.
  await run(setup.slice(0, setup.indexOf("kubectl create namespace")));
  write("listed.yaml", printConfigMap("listed", "a: x, b: x"));
  const labels =
    ", labels: {kustomize.toolkit.fluxcd.io/name: listing, kustomize.toolkit.fluxcd.io/namespace: default}";
  write("old.yaml", printConfigMap("listed", "a: x, b: x, old: x", labels));
  await run("kubectl apply --server-side --field-manager kustomize-controller -f old.yaml");
  const flags = "-f listed.yaml --server-side --field-manager ci";
  expect((await check(flags))[0]?.advice).toMatch(/If Flux no longer deploys this/);
  const status = "{inventory: {entries: [{id: default_listed__ConfigMap, v: v1}]}}";
  write(
    "unit.yaml",
    `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: listing, namespace: default}\nstatus: ${status}\n`,
  );
  await run("kubectl apply --server-side -f unit.yaml");
  expect((await check(flags))[0]?.advice).toMatch(
    /^Kustomization listing still lists this object\. First make it let go.*move-between-tools/,
  );
});

const printService = (name: string): string =>
  `apiVersion: v1\nkind: Service\nmetadata: {name: ${name}}\nspec: {type: LoadBalancer, selector: {app: web}, ports: [{name: http, port: 80}]}\n`;

test("status writes that move the entries stop neither the patch nor its undo, but a changed value does", async () => {
  const { write, run, attempt, get } = await open();
  write("web.yaml", printService("moving"));
  const applyStatus = (manager: string, ip: string): string =>
    `echo '{"apiVersion":"v1","kind":"Service","metadata":{"name":"moving"},"status":{"loadBalancer":{"ingress":[{"ip":"${ip}"}]}}}' | kubectl apply --server-side --force-conflicts --subresource status --field-manager ${manager} -f -`;
  const listManagers = async (): Promise<readonly string[]> =>
    (await get("service/moving --show-managed-fields", ".metadata.managedFields[*].manager")).split(" ").toSorted();
  await run("kubectl apply -f web.yaml");
  const { stdout } = await attempt("ownership migrate --retire kubectl -f web.yaml --server-side --field-manager ci");
  const [undoLine, line] = stdout.match(/^kubectl patch .*/gm) ?? [];
  // Entries of the same second are sorted by name, and this test may take less.
  await run(`${applyStatus("x", "192.0.2.1")} && ${line}`);
  expect(await listManagers()).toEqual(["ci", "x"]);
  await run(`${applyStatus("y", "192.0.2.2")} && ${undoLine}`);
  expect(await listManagers()).toEqual(["kubectl-client-side-apply", "y"]);
  await run("kubectl set selector service/moving app=other");
  expect((await attempt(line ?? "")).stderr).toContain("rejected our request");
});

test("a port whose number was edited gets the file's number back, and keeps its node port", async () => {
  const { write, run, check, get } = await open();
  write("web.yaml", printService("renumbered"));
  const apply = "kubectl apply --server-side --field-manager ci -f web.yaml";
  await run(
    `${apply} && kubectl patch service/renumbered --type=json -p '[{"op":"replace","path":"/spec/ports/0/port","value":8080}]'`,
  );
  const nodePort = await get("service/renumbered", ".spec.ports[*].nodePort");
  const findings = await check("-f web.yaml --server-side --field-manager ci");
  expect(findings).toMatchObject([
    { code: "invalid-field", message: expect.stringContaining("the number of ports[http] was changed") },
  ]);
  await run(`${findings[0]?.command} && ${apply}`);
  expect(JSON.parse(await get("service/renumbered", ".spec.ports"))).toMatchObject([
    { port: 80, nodePort: Number(nodePort) },
  ]);
});
