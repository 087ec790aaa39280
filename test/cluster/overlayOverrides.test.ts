/**
 * What becomes of an override that Take theirs has written into an overlay, at the next edit of the base.
 *
 * @module-tag nightly
 */

import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, inject, test } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { openInSession } from "./editorSession.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const base = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      tolerations:
        - {key: pool, operator: Exists}
        - {key: spot, operator: Exists}
      containers:
        - name: app
          image: example.test/app:1.0
`;
const overlayFile = "prod/kustomization.yaml";

/** Deploys the overlay, and keeps a hotfix. */
async function keepHotfix(hotfix: string, files: Readonly<Record<string, string>> = {}, entries = "") {
  const namespace = `override-${randomUUID().slice(0, 8)}`;
  const overlay = `namespace: ${namespace}\nnamePrefix: prod-\nresources:\n- ../base\n${entries}`;
  const { root, write } = folderWith({
    "base/kustomization.yaml": "resources: [web.yaml]\n",
    "base/web.yaml": base,
    "dev/kustomization.yaml": "namespace: absent\nresources: [../base]\n",
    [overlayFile]: overlay,
    ...files,
  });
  const { must } = programsIn(root, cluster, inject("deployers"));
  const kubectl = (line: string): Promise<string> => must("kubectl", [...line.split(" "), "-n", namespace]);
  const variables = { KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath };
  const read = (name: string): string => readFileSync(path.join(root, name), "utf8");
  const run = (line: string) =>
    cli(`${line} --kubeconfig ${cluster.kubeconfig}`, { cwd: root, client: createCluster(), variables });
  await kubectl(`create namespace ${namespace}`);
  await kubectl("apply -k prod");
  await kubectl(`${hotfix} --field-manager=kubectl-edit`);
  const { stdout } = await run("resolve -k prod --choose-all kubectl-edit=take-theirs --write");
  await kubectl("apply -k prod");
  async function open(name: string) {
    const { findings, fixes } = await openInSession(root, name, cluster.kubeconfig, variables);
    return {
      fixIds: fixes.map(({ id }) => id),
      warnings: findings
        .filter(({ code }) => code === "stale-patch" || code === "build-fails")
        .map(({ message, range }) => ({ message, text: read(name).slice(range.start, range.end) })),
      fix(id: string): void {
        const [file] = fixes.find((fix) => fix.id === id)?.files ?? expect.unreachable(`no ${id}`);
        expect(file?.path).toBe(path.join(root, overlayFile));
        write(overlayFile, applyEdits(read(overlayFile), file?.edits ?? []));
      },
    };
  }
  const edit = (name: string, from: string, to: string) => {
    write(name, read(name).replace(from, to));
    return open(name);
  };
  return { stdout, overlay, kubectl, run, read, write, open, edit };
}

const setImage = "set image deploy/prod-web app=example.test/app:1.0.1";

test("a pinned image warns at the next release, until the pin is kept or dropped", async () => {
  const { stdout, overlay, read, open, edit } = await keepHotfix(setImage);
  expect(stdout).toContain("the base's value stops counting in prod");
  expect((await edit("base/web.yaml", "replicas: 2", "replicas: 3")).warnings).toEqual([]);
  const release = await edit("base/web.yaml", "app:1.0", "app:1.1");
  expect(release.warnings).toEqual([
    {
      message: expect.stringContaining("won't reach prod, which pins image to app:1.0.1"),
      text: "example.test/app:1.1",
    },
  ]);
  release.fix("keep-patch");
  expect((await open("base/web.yaml")).warnings).toEqual([]);
  (await edit("base/web.yaml", "app:1.1", "app:1.2")).fix("drop-patch");
  expect(read(overlayFile)).toBe(overlay);
});

test("a tag of the base's own images is watched, beside a new name that the user has set", async () => {
  const files = {
    "base/kustomization.yaml": "resources: [web.yaml]\nimages:\n- name: example.test/app\n  newTag: v1\n",
  };
  const { overlay, read, edit } = await keepHotfix(
    "set image deploy/prod-web app=mirror.test/app:v1.1",
    files,
    "images:\n- name: example.test/app\n  newName: mirror.test/app\n",
  );
  const release = await edit("base/kustomization.yaml", "v1", "v2");
  expect(release.warnings).toMatchObject([{ text: "v2" }]);
  release.fix("drop-patch");
  expect(read(overlayFile)).toBe(overlay);
});

test("an override that the user wrote gets no warning, also after a hotfix of it", async () => {
  const { edit } = await keepHotfix(setImage, {}, 'images:\n- name: example.test/app\n  newTag: "0.9"\n');
  expect((await edit("base/web.yaml", "app:1.0", "app:1.1")).warnings).toEqual([]);
});

test("a patch warns at the edited line, and can be dropped", async () => {
  const { overlay, read, edit } = await keepHotfix('patch deploy/prod-web -p {"spec":{"replicas":5}}');
  const edited = await edit("base/web.yaml", "replicas: 2", "replicas: 3");
  expect(edited.warnings).toMatchObject([{ text: "3" }]);
  edited.fix("drop-patch");
  expect(read(overlayFile)).toBe(overlay);
});

test("a second hotfix of a generated text goes into the patch of the first", async () => {
  const files = {
    "base/kustomization.yaml": "resources: [web.yaml]\nconfigMapGenerator:\n- name: settings\n  files: [app.conf]\n",
    "base/app.conf": "port=80\nmode=plain\n",
  };
  const { kubectl, run, read } = await keepHotfix(setImage, files);
  for (const line of ["retries=1", "retries=2"]) {
    const name = /prod-settings-\w+/.exec(await kubectl("kustomize prod"))?.[0];
    const patch = { data: { "app.conf": `${files["base/app.conf"]}${line}\n` } };
    await kubectl(`patch configmap/${name} -p ${JSON.stringify(patch)}`);
    const { code, stderr } = await run("resolve -k prod --choose data.app.conf=take-theirs --write");
    expect(code, stderr).toBe(0);
    await kubectl("apply -k prod");
  }
  expect(read(overlayFile).match(/retries=\d/g)).toEqual(["retries=2"]);
});

test("a patch whose item has moved fails at the list, and is pointed at it again", async () => {
  const operation = { op: "add", path: "/spec/template/spec/tolerations/1/effect", value: "NoSchedule" };
  const { kubectl, edit } = await keepHotfix(`patch deploy/prod-web --type=json -p ${JSON.stringify([operation])}`);
  const edited = await edit("base/web.yaml", "        - {key: pool, operator: Exists}\n", "");
  expect(edited.warnings).toMatchObject([{ message: expect.stringContaining("from position 1 to 0") }]);
  edited.fix("repoint-patch");
  await kubectl("apply -k prod");
  expect(JSON.parse(await kubectl("get deploy/prod-web -o jsonpath={..tolerations}"))).toEqual([
    { key: "spot", operator: "Exists", effect: "NoSchedule" },
  ]);
});

const argsPointer = "/spec/template/spec/containers/0/args";
const appendingPatch = `- target: {kind: Deployment}\n  patch: '[{"op": "add", "path": "${argsPointer}/-", "value": "--trace"}]'\n`;
const setArgs = { op: "add", path: argsPointer, value: ["--fast"] };

test("the overrides stay watched if a later patch needs one of them", async () => {
  const operations = [setArgs, { op: "replace", path: "/spec/replicas", value: 5 }];
  const { read, write, edit } = await keepHotfix(`patch deploy/prod-web --type=json -p ${JSON.stringify(operations)}`);
  write(overlayFile, read(overlayFile) + appendingPatch);
  expect((await edit("base/web.yaml", "replicas: 2", "replicas: 3")).warnings).toMatchObject([{ text: "3" }]);
});

test("an override is not offered to be dropped if a later patch would then fail", async () => {
  const { read, write, open, edit } = await keepHotfix(
    `patch deploy/prod-web --type=json -p ${JSON.stringify([setArgs])}`,
  );
  const marked = read(overlayFile).replace(/value: [\da-f]{8}/, "value: 00000000");
  write(overlayFile, marked + appendingPatch);
  const { fixIds, warnings } = await edit("base/web.yaml", "replicas: 2", "replicas: 3");
  expect(fixIds).toEqual(["keep-patch"]);
  const messages = [...warnings, ...(await open(overlayFile)).warnings].map(({ message }) => message);
  expect(messages.join("\n")).toContain("write the edit into the patch");
});

test("check says so if a patch in a file keeps the overrides from being watched", async () => {
  const { read, write, run } = await keepHotfix(`patch deploy/prod-web --type=json -p ${JSON.stringify([setArgs])}`);
  write("prod/trace.json", JSON.stringify([{ op: "add", path: `${argsPointer}/-`, value: "--trace" }]));
  write(overlayFile, `${read(overlayFile)}- target: {kind: Deployment}\n  path: trace.json\n`);
  const { stdout, stderr } = await run("check -k prod");
  expect(stdout + stderr).toContain("does not build without its marked overrides");
});

test("an override is watched behind many JSON patches of the user's", async () => {
  const { read, write, edit } = await keepHotfix(setImage, {}, "patches: []\n");
  const own = `- target: {kind: Deployment}\n  patch: '[{"op": "test", "path": "/kind", "value": "Deployment"}]'\n`;
  const marked = `- patch: |-\n    # Digest of the base's own value: 00000000\n    {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 5}}\n`;
  write(overlayFile, read(overlayFile).replace("patches: []\n", `patches:\n${marked}${own.repeat(200)}`));
  const { warnings } = await edit("base/web.yaml", "app:1.0", "app:1.1");
  expect(warnings.map(({ text }) => text)).toContain("example.test/app:1.1");
});
