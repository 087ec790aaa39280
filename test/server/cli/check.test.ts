import { cpSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import type { ObjectReadResult } from "../../../server/io/cluster/ports.ts";
import { cli as runCli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

const source = { from: "cluster", context: "prod", namespace: "shop", namespaceAssumed: false } as const;
const examples = "check -f examples/shop --live examples/live";

// In place, each check of the examples would index this whole repository.
const copy = folderWith().root;
cpSync(path.resolve(import.meta.dirname, "../../../examples"), path.join(copy, "examples"), { recursive: true });
const cli: typeof runCli = (line, world) => runCli(line, { cwd: copy, ...world });

describe("the examples", () => {
  test("have a conflict wherever the API server refused them", async () => {
    const { code, stdout } = await cli(`${examples} -o json`);
    const { findings, objects, summary } = JSON.parse(stdout) as JsonReport;
    expect(
      findings.map(({ file, range, path: field, managers }) => [
        `${path.basename(file)}:${range.start.line}:${range.start.column}`,
        field,
        managers[0]?.manager,
      ]),
    ).toEqual([
      ["network-policy.yaml:14:3", ".spec.ingress", "kubectl-patch"],
      [
        "order-webhook.yaml:15:7",
        '.webhooks[name="orders.limits.example.dev"].clientConfig.caBundle',
        "cert-manager-cainjector",
      ],
      ["storefront.yaml:11:3", ".spec.replicas", "kube-controller-manager"],
      ["storefront.yaml:23:7", ".spec.template.spec.tolerations", "pool-operator"],
      ["storefront.yaml:30:11", '.spec.template.spec.containers[name="web"].image', "kubectl-set"],
      [
        "storefront.yaml:33:15",
        '.spec.template.spec.containers[name="web"].env[name="LOG_LEVEL"].value',
        "kubectl-edit",
      ],
    ]);
    expect(objects.map(({ object, live, verdict }) => [object.kind, live, verdict])).toEqual([
      ["NetworkPolicy", "live", "conflict"],
      ["ValidatingWebhookConfiguration", "live", "conflict"],
      ["ConfigMap", "live", "changes"],
      ["Deployment", "live", "conflict"],
      ["Service", "live", "unchanged"],
    ]);
    expect(objects.map(({ as }) => [as.manager, as.with, as.force, as.inferred])).toEqual(
      objects.map(() => ["team-cd", "server-side", false, true]),
    );
    expect(summary).toEqual({
      files: 4,
      objects: 5,
      compared: 5,
      notJudged: 0,
      errors: 6,
      warnings: 0,
      information: 0,
      hints: 0,
    });
    expect(code).toBe(1);
  });

  test("verbose output has the place, the rule code, and the inferred manager with its evidence", async () => {
    const { stdout, stderr } = await cli(`${examples} --verbose`);
    expect(stdout).toMatch(/✗ replicas .*HPA +examples[\\/]shop[\\/]storefront\.yaml:11\n.* \[apply-conflict\]\n/);
    expect(stdout).toMatch(/will fail: \d conflicts\.\nTo choose: /);
    expect(stdout.match(/^i .*: assumed to be applied server-side as team-cd \(because /gm)).toHaveLength(1);
    expect(stderr).toBe("");
  });

  test("colour follows the terminal and --color", async () => {
    const isColored = async (flags: string, terminal: boolean): Promise<boolean> =>
      (await cli(`${examples}${flags}`, { terminal })).stdout.includes("\u001b[");
    expect(await isColored("", true)).toBe(true);
    expect(await isColored("", false)).toBe(false);
    expect(await isColored(" --color=never", true)).toBe(false);
    expect(await isColored(" --color=always", false)).toBe(true);
  });

  test("--force-conflicts reports takeovers instead of failures", async () => {
    const { code, stdout, stderr } = await cli(`${examples} --field-manager team-cd --force-conflicts --verbose`);
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(stdout).not.toMatch(/will answer|assumed/);
    expect(stdout).toMatch(/ Each apply will cut replicas .*HPA/);
    expect(stdout).toMatch(/^The apply to .* will .*overwrite \d+ values of others\.$/m);
  });

  test("a saved live object among the inputs is not checked as a manifest", async () => {
    const { code, stdout } = await cli("check -R -f examples --live examples/live");
    expect(code).toBe(1);
    expect(stdout).toMatch(/will fail: \d conflicts\.\nTo choose: /);
    expect(stdout).toMatch(/^i examples[\\/]live[\\/]configmap\.yaml:1, .*: not compared: .*live object/m);
  });
});

describe("exit codes", () => {
  const manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: shop}\ndata: {a: b}\n";

  test.each<[string, ObjectReadResult, number, RegExp]>([
    ["absent", { state: "absent", source }, 0, /1 to create/],
    [
      "unreachable",
      { state: "unreachable", source, message: "prod: connection refused" },
      3,
      /^\? ConfigMap settings: not checked: prod: connection refused\n/,
    ],
    ["slow", { state: "slow", source, message: "no answer in 5 s" }, 3, /no answer in 5 s/],
    ["denied", { state: "denied", source, message: "cannot get configmaps" }, 3, /cannot get configmaps/],
    ["signed out", { state: "signedOut", source, message: "Unauthorized" }, 3, /Unauthorized/],
    ["without a context", { state: "off", message: "no current context" }, 3, /no current context/],
    ["of an unknown kind", { state: "noSuchKind", source, message: "no such kind" }, 1, /no such kind/],
  ])("a live object that is %s", async (_, answer, code, says) => {
    const result = await cli("check -f -", { stdin: manifest, cluster: answer });
    expect(result.stdout).toMatch(says);
    expect(result.code).toBe(code);
  });

  test.each<[string, string, number, RegExp]>([
    ["an object that does not parse", "apiVersion: v1\nkind: Pod\nspec: [", 2, /^error: <stdin>: line 3: /],
    [
      "a bad document beside a good one",
      `${manifest}---\napiVersion: v1\nkind: Pod\nspec: [`,
      2,
      /^error: <stdin>: line 8: /,
    ],
    ["nothing", "", 2, /^error: cannot read <stdin>: it is empty; did the previous command fail\?\n$/],
    ["no Kubernetes object", "a: 1", 1, /^$/],
    ["an object that is not among the saved ones", manifest, 0, /^$/],
  ])("%s", async (_, stdin, code, says) => {
    const result = await cli("check -f - --live examples/live", { stdin });
    expect(result.stderr).toMatch(says);
    expect(result.code).toBe(code);
  });

  test.each([
    ["check -f gone.yaml", /^error: cannot read gone\.yaml: no such file or folder\n$/],
    [`${examples} -f gone.yaml`, /^error: cannot read gone\.yaml/],
    ["check -f examples/shop --live gone", /^error: cannot read gone: no such file or folder\n$/],
    ["check --nope", /^error: unknown flag: --nope\nSee "kubectl-ownership check --help"\.\n$/],
  ])("%s is wrong usage", async (line, says) => {
    const { code, stderr } = await cli(line);
    expect(stderr).toMatch(says);
    expect(code).toBe(2);
  });

  test("an unchecked object is counted in the summary, and fails --strict", async () => {
    const [plain, strict] = await Promise.all(
      ["", " --strict"].map((flag) => cli(`check -f - --live examples/live${flag}`, { stdin: manifest })),
    );
    expect(plain?.stdout).toMatch(
      /^\? ConfigMap settings: not checked: not in the dump examples\/live\n.*: 1 not checked\.\n$/s,
    );
    expect([plain?.code, strict?.code]).toEqual([0, 1]);
  });

  const job = (metadata: string): string => `apiVersion: batch/v1\nkind: Job\nmetadata:\n  ${metadata}\n`;
  test.each<[string, Record<string, string>, number]>([
    ["a template", { "job.yaml": `${job("name: once")}spec:\n  parallelism: {{ .N }}\n` }, 1],
    ["a placeholder as name", { "job.yaml": job(`name: \${NAME}`) }, 1],
    ["a chart without a release", { "Chart.yaml": "name: shop\n", "templates/job.yaml": job("name: once") }, 1],
    ["a kustomization that is refused", { "kustomization.yaml": "helmCharts: [{name: shop}]\n" }, 1],
    ["a kustomization that includes itself", { "loop/kustomization.yaml": "resources: [../loop]\n" }, 1],
    ["a remote base", { "kustomization.yaml": "resources: [https://example.org/base.yaml]\n" }, 1],
    ["a hook", { "job.yaml": `# field-manager: helm\n${job("name: once\n  annotations: {helm.sh/hook: test}")}` }, 0],
    [
      "a hook annotation under an unknown tool",
      { "job.yaml": job("name: once\n  annotations: {helm.sh/hook: test}") },
      1,
    ],
    ["other YAML", { "mkdocs.yaml": "site_name: shop\n" }, 0],
  ])("a skipped file fails --strict if its apply might conflict: %s", async (_, tree, code) => {
    const strict = await cli(`check -R -f ${folderWith(tree).root} --live examples/live --strict`);
    expect(strict).toMatchObject({
      code,
      stdout: expect.stringMatching(code === 0 ? /1 to create\.|Nothing was checked/ : /: 1 not checked/),
    });
  });

  test("an unreadable live file is reported when an object is not found", async () => {
    const folder = await mkdtemp(path.join(tmpdir(), "live-"));
    await writeFile(path.join(folder, "live.yaml"), "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: [\n");
    await writeFile(path.join(folder, "values.yaml"), "replicas: 2\n");
    const { code, stderr } = await cli("check -f - --live .", { cwd: folder, stdin: manifest });
    await rm(folder, { recursive: true });
    expect(stderr).toMatch(/^error: cannot read all of live\.yaml: .+\nwarning: skipped .* in values\.yaml\n$/);
    expect(code).toBe(2);
  });

  test("help and version go to stdout", async () => {
    expect(await cli("--version")).toEqual({ code: 0, stdout: "kubectl-ownership 1.2.3\n", stderr: "" });
    expect(await cli("check --help")).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("--force-conflicts"),
      stderr: "",
    });
  });
});

describe("Secret values", () => {
  let cwd = "";
  const live = `apiVersion: v1
kind: Secret
metadata:
  name: login
  namespace: shop
  managedFields:
  - {manager: ui, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:token": {}, "f:user": {}}}}
data: {token: b2xkLXRva2Vu, user: cm9vdA==}
`;
  const manifest = `apiVersion: v1
kind: Secret
metadata: {name: login, namespace: shop}
data:
  user: c3ZjLWFjY291bnQ=
  token: aHVudGVyMg== # rotated
  other: |
    c3dvcmRmaXNo
`;
  beforeAll(async () => {
    cwd = await mkdtemp(path.join(tmpdir(), "secret-"));
    await writeFile(path.join(cwd, "live.yaml"), live);
    await writeFile(path.join(cwd, "manifest.yaml"), manifest);
    await writeFile(path.join(cwd, "broken.yaml"), `${manifest}  bad: [\n`);
  });
  afterAll(() => rm(cwd, { recursive: true }));

  test.each(["-o text", "--verbose", "-o json"])("are not printed, %s", async (flags) => {
    const { code, stdout, stderr } = await cli(`check -f manifest.yaml --live live.yaml --field-manager ci ${flags}`, {
      cwd,
    });
    expect(code).toBe(1);
    expect(stdout).toContain("token");
    for (const value of ["b2xk", "cm9v", "c3Zj", "aHVu", "c3dv", "hunter2", "old-token", "root", "svc-account"]) {
      expect(stdout + stderr).not.toContain(value);
    }
  });

  test("are masked with dots in the code frame", async () => {
    const stdin = manifest.replace("\ndata:", "\nimmutable: maybe\ndata:").replace(/\n {2}user/, "\n  first: 5$&");
    const { stdout } = await cli("check -f - --field-manager ci", { stdin, cluster: { state: "absent", source } });
    expect(stdout).toMatch(/> \d \| .*•/);
    expect(stdout).not.toMatch(/c3Zj|aHVu|c3dv|rotated/);
  });

  test("are not printed for a Secret that does not parse", async () => {
    const { code, stdout, stderr } = await cli("check -f broken.yaml --live live.yaml", { cwd });
    expect(code).toBe(2);
    expect(stdout + stderr).not.toMatch(/c3Zj|aHVu|c3dv/);
  });
});
