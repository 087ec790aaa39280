/**
 * `check --helm` where the upgrade reuses the values of the last release.
 *
 * @module-tag slow
 */

import { expect, test } from "vitest";
import { runCommandLine } from "../../../server/cli/run.ts";
import type { Cluster, ReleaseProblem, ReleaseQuery } from "../../../server/io/cluster/ports.ts";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { isMap, type ValueMap } from "../../../shared/fieldpath/value.ts";
import { allClear } from "../../support/allClear.ts";
import { createFakeCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { helmText, pathWithHelm } from "../../support/helm.ts";

const template = `apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  size: {{ .Values.size }}
`;

/** Also fails if a file or an argument holds the password, and reports a missing value as Helm does. */
const helm = `const fs = require("node:fs");
const texts = fs.readdirSync(".", { recursive: true }).flatMap((name) => (fs.statSync(name).isFile() ? fs.readFileSync(name, "utf8") : []));
if ([...texts, ...process.argv].join().includes("hunter2")) process.exit(1);
process.on("uncaughtException", () => {
  console.error("Error: executing web.yaml at <.Values.tls.enabled>: nil pointer evaluating interface {}.enabled");
  process.exit(1);
});
${helmText}`;

function toMap(value: object): ValueMap {
  return [parseJson(JSON.stringify(value)).value].find(isMap) ?? new Map();
}

interface Situation {
  readonly stored?: object;
  readonly files?: Readonly<Record<string, string>>;
  readonly liveSize?: string;
  /** The manager of `size`. */
  readonly owner?: "helm" | "kubectl-edit";
  readonly ask?: (question: string) => Promise<string | undefined>;
  readonly variables?: Readonly<Record<string, string>>;
  readonly problem?: ReleaseProblem;
  readonly hasRelease?: Cluster["hasRelease"];
}

async function check(
  line: string,
  {
    stored = { size: "large", password: "hunter2" },
    files,
    liveSize = "small",
    owner = "kubectl-edit",
    ask,
    variables,
    problem,
    hasRelease = async () => true,
  }: Situation = {},
): Promise<{ readonly code: number; readonly said: string; readonly queries: readonly ReleaseQuery[] }> {
  const { root } = folderWith({
    "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "shop/values.yaml": '{"dns": "Default", "size": "small", "password": ""}',
    "shop/templates/web.yaml": template,
    "empty.yaml": "{}",
    "prod.yaml": '{"dns": "None"}',
    ...files,
  });
  const entry = { apiVersion: "v1", fieldsType: "FieldsV1" };
  const size = { "f:data": { "f:size": {} } };
  const object = toMap({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: {
      name: "web",
      namespace: "shop",
      labels: { "app.kubernetes.io/managed-by": "Helm" },
      annotations: { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "shop" },
      managedFields: [
        { ...entry, manager: "helm", operation: "Apply", fieldsV1: owner === "helm" ? size : {} },
        ...(owner === "helm" ? [] : [{ ...entry, manager: owner, operation: "Update", fieldsV1: size }]),
      ],
    },
    data: { size: liveSize },
  });
  const queries: ReleaseQuery[] = [];
  const played = createFakeCluster().cluster;
  const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: true } as const;
  const cluster: Cluster = {
    ...played,
    get: async (target, key, signal) =>
      key.name === "web" ? { state: "live", object, source, readAt: 0 } : played.get(target, key, signal),
    listReleaseRevisions: async () => [{ number: 1, status: "deployed" }],
    hasRelease,
    async readStoredRelease(_, query) {
      queries.push(query);
      if (problem !== undefined) return problem;
      const values = { supplied: toMap(stored), chartDefaults: toMap({ dns: "Default", size: "medium" }) };
      return {
        manifest: template.replace("{{ .Values.size }}", "large"),
        isServerSide: true,
        ...(query.withValues && { values }),
      };
    },
  };
  const out: string[] = [];
  const print = (text: string): void => void out.push(text);
  const code = await runCommandLine([...line.split(" "), "--helm", "shop", "--release", "shop"], {
    cwd: root,
    variables: { ...variables, PATH: pathWithHelm(helm) },
    isStdoutTerminal: false,
    stdout: print,
    stderr: print,
    stdin: async () => Buffer.from(""),
    ask,
    now: () => 0,
    cluster: async () => cluster,
    version: () => "1.2.3",
  });
  return { code, said: out.join(""), queries };
}

test.each([
  "",
  " --values empty.yaml",
  " --values prod.yaml --reset-then-reuse-values",
  " --values prod.yaml --reuse-values",
])("a stored value conflicts: --read-release%s", async (flags) => {
  const { code, said, queries } = await check(`check --read-release${flags}`);
  expect(queries).toEqual([{ name: "shop", namespace: "shop", withValues: true }]);
  expect(said).toMatch(/✗ .*conflicts with .*shop\/templates\/web\.yaml\n/);
  expect(said).not.toContain("hunter2");
  expect(code).toBe(1);
});

const unknownValues = "values from the last release are not read";
const refuseQuestion = (question: string) => Promise.reject(new Error(`asked: ${question}`));

test("a values file with only {} leaves the stored values in force, and the null of helm get values shows that there are none", async () => {
  const line = "check --read-release=false --values empty.yaml";
  expect((await check(line)).said).toContain(unknownValues);
  expect((await check(line, { files: { "empty.yaml": "null\n" } })).said).toMatch(allClear);
});

test.each([
  ["on a terminal", { ask: refuseQuestion }],
  ["without a terminal", {}],
  ["on the terminal of a pipeline", { ask: refuseQuestion, variables: { CI: "true" } }],
])("%s, the chart gets the stored settings without a question", async (_, situation) => {
  const { code, said, queries } = await check("check -o json", situation);
  expect(queries).toHaveLength(1);
  expect(JSON.parse(said.slice(said.indexOf("{"))).findings).toMatchObject([{ code: "apply-conflict" }]);
  expect(code).toBe(1);
});

test("a release without stored values is checked whole in a pipeline", async () => {
  expect((await check("check --strict", { stored: {} })).code).toBe(0);
});

test("the stored keys that an upgrade drops are named in a pipeline", async () => {
  const { said } = await check("check --values prod.yaml");
  expect(said).toContain("drop the stored values size and password");
  expect(said).not.toContain("hunter2");
});

test("with --reset-values the stored values play no part", async () => {
  const { code, said } = await check("check --read-release --reset-values");
  expect(said).not.toContain("stored");
  expect(code).toBe(0);
});

test("only --reuse-values keeps the defaults of the last chart", async () => {
  expect((await check("check --read-release --reuse-values", { stored: {} })).said).toContain("medium");
  expect((await check("check --read-release --reset-then-reuse-values", { stored: {} })).said).toMatch(allClear);
});

test("a changed chart does not reveal a stored password", async () => {
  const files = { "shop/templates/web.yaml": `${template}  url: db://{{ .Values.password }}@db\n` };
  const { said } = await check("diff --read-release", { files, liveSize: "large", owner: "helm" });
  expect(said).toContain("url");
  expect(said).not.toContain("hunter2");
});

test("a changed chart does not reveal a stored password as a key", async () => {
  const files = { "shop/templates/web.yaml": `${template}  user-{{ .Values.password }}: admin\n` };
  const { said } = await check("diff --read-release", { files, liveSize: "large", owner: "helm" });
  expect(said).toContain("a stored value that may be secret");
  expect(said).not.toContain("hunter2");
});

test("Helm's error is withheld, since it may quote a stored value", async () => {
  const { code, said } = await check("check --read-release", { stored: { dns: "hunter2" } });
  expect(said).toContain("helm fails with the stored values");
  expect(said).not.toContain("hunter2");
  expect(code).toBe(2);
});

test("a value that the stored ones lack is named", async () => {
  const files = { "shop/templates/web.yaml": `${template}  tls: {{ .Values.tls.enabled }}\n` };
  expect((await check("check --read-release", { files })).said).toContain(
    "helm fails with the stored values: they lack tls.enabled",
  );
});

test.each(["", " --reuse-values"])("a default does not stand in for an unread value: check%s", async (flags) => {
  const { code, said, queries } = await check(`check --read-release=false${flags}`, { liveSize: "large" });
  expect(said).toContain(unknownValues);
  expect(said).not.toMatch(/small|warning|error|^The .* will succeed|Nothing changes/m);
  expect({ code, queries }).toEqual({ code: 0, queries: [] });
});

test.each(["unreadable", "absent"] as const)("a record that is %s is a named gap", async (cause) => {
  const { code, said } = await check("check --strict --reset-values", { problem: { problem: "no record", cause } });
  expect(said).toMatch(/ot checked: .*no record\n.*--released FILE/);
  expect(code).toBe(1);
});

test("without the permission, --read-release is not advised", async () => {
  const { said } = await check("check", { problem: { problem: "forbidden", cause: "denied" } });
  expect(said).toContain("helm get values shop");
  expect(said).not.toContain("--read-release");
});

test("accepting unread Secrets gives no all-clear for a hotfix that equals the chart's default", async () => {
  const { said } = await check("check --out-of-scope Secret", { problem: { problem: "forbidden", cause: "denied" } });
  expect(said).toContain("may conflict with a change to ConfigMap web");
  expect(said).not.toMatch(allClear);
});

test("no default stands in if the cluster does not say whether the release exists", async () => {
  const { said } = await check("check --read-release=false", { liveSize: "large", hasRelease: async () => undefined });
  expect(said).toContain(unknownValues);
  expect(said).not.toContain("small");
});
