/**
 * @module-tag kubectl
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import type { ObjectReadResult } from "../../../../server/io/cluster/ports.ts";
import { findBundledKind } from "../../../../shared/schema/bundled.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { readOwnerComments } from "../../../support/ownerComments.ts";

const annotation = `  annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"v1","kind":"ConfigMap"}'} # @kubectl-client-side-apply=Update\n`;

/** A live ConfigMap that kubectl applied client-side; comments say who set which data. */
function live(name: string, data: string, annotations = annotation): ObjectReadResult {
  const type = findBundledKind("v1", "ConfigMap")?.type;
  if (type === undefined) throw new Error("no schema");
  const head = `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n  namespace: shop\n  resourceVersion: "7"\n`;
  const object = readOwnerComments(`${head}${annotations}data:\n${data}`, type, undefined);
  return {
    state: "live",
    object,
    source: { from: "cluster", context: "prod", namespace: "shop", namespaceAssumed: true },
    readAt: 0,
  };
}

const markClientSide = (text: string): string => `  ${text} # @kubectl-client-side-apply=Update\n`;
const manifest = (name: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: {a: "1"}\n`;
const cluster = {
  web: live("web", markClientSide('a: "1"') + markClientSide("gone: x")),
  api: live("api", markClientSide('a: "1"')),
  job: live("job", '  a: "2" # @kubectl-edit=Update\n'),
};

test("prints the result and the commands, and writes the undo file", async () => {
  const { root } = folderWith({
    "web.yaml": manifest("web"),
    "api.yaml": manifest("api"),
    "job.yaml": manifest("job"),
  });
  const { code, stdout, stderr } = await cli("migrate -f .", { cwd: root, cluster });
  expect(
    stdout,
  ).toBe(`The migration to server-side apply will remove fields from 1 of 3 objects, and fail for 1 of 3 objects unless forced

job.yaml: ConfigMap job
  will fail unless forced: data.a, set by kubectl edit (live "2", file "1")

web.yaml: ConfigMap web
  will delete data.gone (live "x")

1 other object keeps all fields

To undo it afterwards, run: sh undo-migration.sh
That restores managedFields, but not removed values.

To do it, run in this order:
kubectl apply --server-side -f api.yaml --context=prod --namespace=shop
kubectl apply --server-side -f job.yaml --context=prod --namespace=shop
kubectl apply --server-side -f web.yaml --context=prod --namespace=shop
`);
  expect({ code, stderr }).toEqual({ code: 1, stderr: "" });
  expect(readFileSync(path.join(root, "undo-migration.sh"), "utf8")).toMatch(
    /^(# .*\n){2}here=.*\nfailed=0\n(kubectl patch configmap\/(api|job|web) --type=json --context=prod --namespace=shop --patch-file "\$here\/ownership-patches\/undo-configmap-\3-\w+\.json-patch"\n.*ConfigMap shop\/\3 was not restored.*\n){3}exit \$failed\n$/,
  );
});

test("a kustomization is migrated as one unit", async () => {
  const { root } = folderWith({
    "base/web.yaml": manifest("eb"),
    "base/kustomization.yaml": "resources: [web.yaml]\n",
    "prod/kustomization.yaml": "resources: [../base]\nnamespace: shop\nnamePrefix: w\n",
  });
  for (const line of ["migrate -k prod", "migrate -f . -R"]) {
    const { code, stdout } = await cli(line, { cwd: root, cluster });
    expect(stdout).toContain(`The migration to server-side apply will remove fields

prod: ConfigMap shop/web
  will delete data.gone (live "x")
`);
    expect(stdout).toMatch(/in this order:\nkubectl apply --server-side -k prod --context=prod --namespace=shop\n$/);
    expect(code).toBe(1);
  }
});

test("a chart is migrated as one unit, by Helm or helm template; commands repeat values files but no values", async () => {
  const marks = `  annotations:
    meta.helm.sh/release-name: store # @helm=Update
    meta.helm.sh/release-namespace: shop # @helm=Update
`;
  const { root } = folderWith({
    "chart/Chart.yaml": "apiVersion: v2\nname: chart\nversion: 1.0.0\n",
    "chart/values.yaml": '{"dns": "None",\n"a": 1}\n',
    "chart/templates/a.yaml": manifest("{{ .Release.Name }}").replace('"1"', '"{{ .Values.a }}"'),
    "prod.yaml": '{"a": 1}\n',
  });
  const moved = async (flags: string, answer: ObjectReadResult) => {
    const world = { cwd: root, cluster: { store: answer }, variables: { PATH: pathWithHelm() } };
    const { stdout, stderr } = await cli(`migrate --helm chart --release store -n shop -o json${flags}`, world);
    expect(stderr).toBe("");
    return JSON.parse(stdout);
  };
  const released = live("store", '  a: "1" # @helm=Update\n  gone: x # @helm=Update\n', marks);
  const command =
    "helm upgrade store ./chart --values=prod.yaml --namespace=shop --kube-context=prod --server-side=true";
  expect(await moved(" --values prod.yaml", released)).toMatchObject({
    objects: [{ file: "chart", removed: [".data.gone"] }],
    commands: [command],
  });
  const { commands } = await moved(" --values prod.yaml --set password=hunter2", released);
  expect(commands).toEqual(["# Add your other usual values", command]);
  expect((await moved("", cluster.web)).commands).toEqual([
    '# Pipe the output of your usual "helm template" command into this',
    "kubectl apply --server-side -f - --context=prod --namespace=shop",
  ]);
});

test("an unreachable cluster is not reported as nothing to migrate", async () => {
  const { root } = folderWith({ "web.yaml": manifest("web") });
  const source = { from: "cluster", context: "prod", namespace: "shop", namespaceAssumed: true } as const;
  expect(
    await cli("migrate -f web.yaml", { cwd: root, cluster: { state: "unreachable", source, message: "no way there" } }),
  ).toEqual({
    code: 3,
    stdout: "The result of the migration is not known: 1 object could not be read\n",
    stderr: "not checked: ConfigMap web; no way there\n",
  });
});

test.each([
  ["kubectl", []],
  [
    "ci",
    [
      'Then run "kubectl apply --server-side=false" once before you change the files, or it won\'t notice what you remove from them.',
    ],
  ],
  ["kustomize-controller", ["Suspend Flux for these objects first: it migrates them again at its next run."]],
  ["argocd-controller", ["Remove ServerSideApply=true first, and sync once."]],
])("rollback advice for %s is in the output and the undo file", async (manager, advice) => {
  const { root } = folderWith({ "web.yaml": manifest("web") });
  const { stdout } = await cli(`migrate -f web.yaml --field-manager=${manager}`, { cwd: root, cluster });
  expect(stdout).toContain(["but not removed values.", ...advice, "", "To do it"].join("\n"));
  const file = readFileSync(path.join(root, "undo-migration.sh"), "utf8").split("\n");
  expect(file.filter((line) => line.startsWith("# ")).slice(2)).toEqual(advice.map((line) => `# ${line}`));
});

test("self-conflicts are forced, unless another manager would lose a value too", async () => {
  const changed = manifest("api").replace('"1"', '"2"');
  const { root } = folderWith({ "api.yaml": changed, "both.yaml": `${changed}---\n${manifest("job")}` });
  const commandsFor = async (file: string): Promise<unknown> =>
    JSON.parse((await cli(`migrate -f ${file} --field-manager=ci -o json`, { cwd: root, cluster })).stdout).commands;
  const command = (flags: string, file: string): string =>
    `kubectl apply --server-side ${flags}--field-manager=ci -f ${file} --context=prod --namespace=shop`;
  expect(await commandsFor("api.yaml")).toEqual([command("--force-conflicts ", "api.yaml")]);
  expect(await commandsFor("both.yaml")).toEqual([command("", "both.yaml")]);
});

test("an existing undo file is never overwritten", async () => {
  const { root } = folderWith({ "web.yaml": manifest("web") });
  const undoIn = async (more: string): Promise<unknown> =>
    JSON.parse((await cli(`migrate -f web.yaml -o json ${more}`, { cwd: root, cluster })).stdout || "null")?.undo;
  expect(await undoIn("--context=prod")).toBe("undo-migration.sh");
  expect(await undoIn("--context=prod")).toBe("undo-migration.sh");
  writeFileSync(path.join(root, "undo-migration.sh"), "other commands");
  expect(await undoIn("--context=prod")).toBe("undo-migration-2.sh");
  expect(await undoIn("--undo=mine.sh")).toBe("mine.sh");
  const { code, stdout, stderr } = await cli("migrate -f web.yaml --undo undo-migration.sh", { cwd: root, cluster });
  expect({ code, stdout, stderr }).toEqual({
    code: 2,
    stdout: "",
    stderr: "error: undo-migration.sh is there already and is not written over: name another file with --undo\n",
  });
  expect(readdirSync(root).sort()).toEqual([
    "mine.sh",
    "ownership-patches",
    "undo-migration-2.sh",
    "undo-migration.sh",
    "web.yaml",
  ]);
  expect(readFileSync(path.join(root, "undo-migration.sh"), "utf8")).toBe("other commands");
});

test("--force-conflicts and another field manager are passed on to the migration's command", async () => {
  const { root } = folderWith({ "job.yaml": manifest("job") });
  const { code, stdout } = await cli("migrate -f job.yaml --force-conflicts --field-manager=ci -o json", {
    cwd: root,
    cluster,
  });
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toEqual({
    objects: [
      {
        file: "job.yaml",
        object: { apiVersion: "v1", kind: "ConfigMap", name: "job" },
        as: "ci",
        summary: ['will overwrite data.a, set by kubectl edit (live "2", file "1")'],
        conflicts: [],
        takenOver: ["kubectl-client-side-apply"],
        removed: [],
        changed: [".data.a"],
      },
    ],
    undo: "undo-migration.sh",
    commands: [
      "kubectl apply --server-side --force-conflicts --field-manager=ci -f job.yaml --context=prod --namespace=shop",
    ],
  });
});

test("saved live objects give a result but no commands, since the cluster is unknown", async () => {
  const { root } = folderWith({ "web.yaml": manifest("web"), "live/web.yaml": savedLive });
  const { code, stdout } = await cli("migrate -f web.yaml --live live", { cwd: root });
  expect({ code, stdout }).toEqual({
    code: 1,
    stdout:
      'The migration to server-side apply will remove fields\n\nweb.yaml: ConfigMap web\n  will delete data.gone (live "x")\n',
  });
  expect(readdirSync(root).sort()).toEqual(["live", "web.yaml"]);
});

const savedLive = JSON.stringify({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: {
    name: "web",
    annotations: { "kubectl.kubernetes.io/last-applied-configuration": "{}" },
    managedFields: [
      {
        manager: "kubectl-client-side-apply",
        operation: "Update",
        apiVersion: "v1",
        fieldsType: "FieldsV1",
        fieldsV1: {
          "f:data": { "f:a": {}, "f:gone": {} },
          "f:metadata": { "f:annotations": { "f:kubectl.kubernetes.io/last-applied-configuration": {} } },
        },
      },
    ],
  },
  data: { a: "1", gone: "x" },
});

test.each([
  [
    "new",
    "none of this is in the cluster. If it should be, check the context, the namespace and the name of a Helm release",
  ],
  ["moved", "no object was applied client-side"],
])("nothing to migrate: the object is %s", async (name, why) => {
  const { root } = folderWith({ "a.yaml": manifest(name) });
  const moved = live("moved", '  a: "1" # @kubectl\n', "");
  expect(await cli("migrate -f a.yaml", { cwd: root, cluster: { moved } })).toMatchObject({
    code: 0,
    stdout: `Nothing to migrate: ${why}\n`,
  });
});

const overlayWithRemoteBase = {
  "kustomization.yaml": "resources:\n- web.yaml\n- https://git.example.org/base.git//app?ref=v1\n",
  "web.yaml": manifest("web"),
};

test("an overlay with a base that was not fetched is not reported as nothing to migrate", async () => {
  const { root } = folderWith(overlayWithRemoteBase);
  const { stdout } = await cli("migrate -k .", { cwd: root, cluster: { web: live("web", '  a: "1" # @ci\n', "") } });
  expect(stdout).toMatch(/^The result of the migration is not known: kustomization\.yaml was not fully checked: /);
});

test("conflicts are not forced for an overlay whose objects are not all known", async () => {
  const migrate = async (files: Readonly<Record<string, string>>): Promise<string> =>
    (
      await cli("migrate -k .", {
        cwd: folderWith(files).root,
        cluster: { web: live("web", markClientSide('a: "2"')) },
      })
    ).stdout;
  expect(await migrate({ ...overlayWithRemoteBase, "kustomization.yaml": "resources: [web.yaml]\n" })).toContain(
    "--force-conflicts",
  );
  const output = await migrate(overlayWithRemoteBase);
  expect(output).toContain("was not fully checked");
  expect(output).not.toContain("--force-conflicts");
});
