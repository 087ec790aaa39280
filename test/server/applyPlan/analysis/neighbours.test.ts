/** Who applies an object whose own managedFields do not say, in the command line and in the editor. */
import { describe, expect, onTestFinished, test } from "vitest";
import { runCommandLine } from "../../../../server/cli/run.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { cli } from "../../../support/cli.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { folderWith } from "../../../support/folder.ts";
import { startSession } from "../../../support/session.ts";

type Tree = Readonly<Record<string, string>>;

const lastAppliedKey = "kubectl.kubernetes.io/last-applied-configuration";
const dataFields = { "f:data": { "f:level": {} } };
const annotationFields = { "f:metadata": { "f:annotations": { [`f:${lastAppliedKey}`]: {} } } };

function manifest(name: string, data: object = { level: "info" }): string {
  return JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "shop" }, data });
}

function entry(manager: string, operation: string, hour: number, fieldsV1: object = dataFields): object {
  return { manager, operation, apiVersion: "v1", time: `2026-01-01T0${hour}:00:00Z`, fieldsType: "FieldsV1", fieldsV1 };
}

function live(name: string, data: object, managedFields: readonly object[], annotations: object = {}): string {
  const metadata = { name, namespace: "shop", creationTimestamp: "2026-01-01T01:00:00Z", annotations, managedFields };
  return JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata, data });
}

function neighbour(file: string, manager: string): Tree {
  const name = file.replace(/\W/g, "-");
  return { [file]: manifest(name), [`live/${name}.json`]: live(name, { level: "info" }, [entry(manager, "Apply", 1)]) };
}

function takenBy(manager: string, operation: string): Tree {
  return {
    "apps/a/web.yaml": manifest("web"),
    "live/web.json": live("web", { level: "debug" }, [entry(manager, operation, 2)]),
  };
}

async function check(tree: Tree): Promise<{ readonly manager: unknown; readonly findings: readonly string[] }> {
  const output: string[] = [];
  await runCommandLine("check -f apps/a/web.yaml --live live -o json".split(" "), {
    cwd: folderWith(tree).root,
    variables: {},
    isStdoutTerminal: false,
    stdout: (text) => void output.push(text),
    stderr: () => undefined,
    stdin: async () => Buffer.alloc(0),
    now: () => Date.parse("2026-01-02T00:00:00Z"),
    cluster: async () => createFakeCluster().cluster,
    version: () => "1.2.3",
  });
  const { objects, findings } = JSON.parse(output.join(""));
  return {
    manager: objects[0].as.manager,
    findings: findings.map(({ severity, code }: { severity: string; code: string }) => `${severity} ${code}`),
  };
}

const conflict = ["error apply-conflict"];
const likelyConflict = ["information who-applies", "warning apply-conflict"];

describe("an object whose only field was taken", () => {
  const taken = takenBy("tuner", "Update");

  test("has the applier of a file in another folder, which is no input", async () =>
    expect(await check({ ...taken, ...neighbour("other/b.yaml", "ci") })).toEqual({
      manager: "ci",
      findings: conflict,
    }));

  test("has the applier of the nearest files", async () => {
    const far = { ...neighbour("other/c.yaml", "ci"), ...neighbour("other/d.yaml", "ci") };
    expect(await check({ ...taken, ...far, ...neighbour("apps/b/b.yaml", "team") })).toMatchObject({ manager: "team" });
  });

  test("has the applier of the other objects in its file", async () => {
    const file = { "apps/a/web.yaml": `${manifest("web")}\n---\n${manifest("b-yaml")}` };
    const { "b.yaml": _, ...liveObject } = neighbour("b.yaml", "team");
    expect(await check({ ...taken, ...file, ...liveObject, ...neighbour("apps/a/c.yaml", "ci") })).toMatchObject({
      manager: "team",
    });
  });

  test("ignores a file for another cluster, and one that Helm applies", async () => {
    const config = { ".field-ownership.yaml": "paths:\n- {path: prod/**, context: prod}\n" };
    const others = { ...neighbour("prod/b.yaml", "ci"), ...neighbour("rendered/c.yaml", "helm") };
    expect(await check({ ...taken, ...config, ...others })).toEqual({ manager: null, findings: likelyConflict });
  });

  test("has the conflict that all of its neighbours' appliers would meet", async () =>
    expect(await check({ ...taken, ...neighbour("b.yaml", "blue"), ...neighbour("c.yaml", "green") })).toEqual({
      manager: null,
      findings: ["information who-applies", ...conflict],
    }));

  test("has a warning without any neighbour", async () =>
    expect(await check(taken)).toEqual({ manager: null, findings: likelyConflict }));

  test("is underlined in the editor while no other file is open", async () => {
    const { session, open } = startSession({ ...taken, ...neighbour("other/b.yaml", "ci") });
    onTestFinished(() => session.dispose());
    open("apps/a/web.yaml", manifest("web"));
    await session.waitForLiveReads("apps/a/web.yaml");
    const findings = await session.getDiagnostics("apps/a/web.yaml");
    expect(findings.map(({ severity, code }) => `${severity} ${code}`)).toEqual(conflict);
  });
});

describe("an unknown manager that applied other values than the file's", () => {
  const taken = takenBy("tuner", "Apply");

  test("is not the applier if another applies the other files", async () =>
    expect(await check({ ...taken, ...neighbour("b.yaml", "ci") })).toEqual({ manager: "ci", findings: conflict }));

  test("is the applier if it applies another file too", async () =>
    expect(await check({ ...taken, ...neighbour("b.yaml", "tuner") })).toEqual({ manager: "tuner", findings: [] }));

  test("stays a guess if there is no other file", async () =>
    expect(await check(taken)).toEqual({ manager: "tuner", findings: ["warning who-applies"] }));
});

test.each([
  ["its only sibling's applier", [manifest("b-yaml")], "ci"],
  ["kubectl if it is alone", [], "kubectl"],
])("an object with only a name is unchanged, and has %s", async (_, siblings, manager) => {
  const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "jobs", namespace: "shop" } };
  const { root } = folderWith({ "app.yaml": [JSON.stringify(account), ...siblings].join("\n---\n") });
  const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;
  const toAnswer = (text: string) =>
    ({ state: "live", object: parseJson(text).value ?? null, source, readAt: 0 }) as const;
  const cluster = {
    jobs: toAnswer(JSON.stringify(account)),
    "b-yaml": toAnswer(live("b-yaml", { level: "info" }, [entry("ci", "Apply", 1)])),
  };
  const { objects } = JSON.parse((await cli("check -f app.yaml -o json", { cwd: root, cluster })).stdout);
  expect(objects[0]).toMatchObject({ as: { manager }, verdict: "unchanged" });
});

test("Helm's marks in a file that kubectl applied do not make it a release", async () => {
  const annotations = { "meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "shop" };
  const metadata = { name: "web", namespace: "shop", annotations };
  const text = JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata, data: { level: "info" } });
  const ownedAnnotations = [...Object.keys(annotations), lastAppliedKey].map((key) => [`f:${key}`, {}]);
  const fields = { ...dataFields, "f:metadata": { "f:annotations": Object.fromEntries(ownedAnnotations) } };
  const entries = [entry("kubectl-client-side-apply", "Update", 1, fields)];
  const { root } = folderWith({
    "web.yaml": text,
    "live.json": live("web", { level: "info" }, entries, { ...annotations, [lastAppliedKey]: text }),
  });
  const { objects } = JSON.parse((await cli("check -f web.yaml --live live.json -o json", { cwd: root })).stdout);
  expect(objects).toMatchObject([{ as: { manager: "kubectl-client-side-apply", with: "client-side" } }]);
});

describe("plain kubectl apply beside another tool", () => {
  const clientSide = "kubectl-client-side-apply";
  const otherData = { a: "1", b: "2", c: "3", d: "4" };
  const toolFields = { "f:data": { "f:a": {}, "f:b": {}, "f:c": {}, "f:d": {}, "f:debug": {} } };

  function appliedAt(hour: number, level: string): Tree {
    const entries = [
      entry("Terraform", "Apply", 2, toolFields),
      entry(clientSide, "Update", hour, { ...annotationFields, ...dataFields }),
    ];
    const annotations = { [lastAppliedKey]: manifest("web", { ...otherData, level }) };
    return {
      "apps/a/web.yaml": manifest("web", { ...otherData, level: "info" }),
      "live/web.json": live("web", { ...otherData, level, debug: "1" }, entries, annotations),
    };
  }

  test("is the applier if it came later, and the tool's extra field is left behind", async () =>
    expect(await check(appliedAt(3, "info"))).toEqual({ manager: clientSide, findings: ["warning left-behind"] }));

  test("is not the applier if it came first", async () =>
    expect(await check(appliedAt(1, "info"))).toMatchObject({ manager: "Terraform" }));

  test("may be a hotfix if it set a value that the file lacks, so the other files decide", async () => {
    expect(await check(appliedAt(3, "debug"))).toMatchObject({ manager: null });
    const { manager, findings } = await check({ ...appliedAt(3, "debug"), ...neighbour("b.yaml", "Terraform") });
    expect([manager, findings.includes("error apply-conflict")]).toEqual(["Terraform", true]);
  });
});
