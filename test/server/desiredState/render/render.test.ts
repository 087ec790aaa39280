/**
 * Kustomizations without kubectl: those that need none, and those that are refused. What kubectl makes of the others is
 * in test/cluster.
 *
 * @module-tag unix
 */
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import {
  createKustomizeRenderer,
  type KustomizeRenderOptions,
} from "../../../../server/desiredState/render/kustomize/renderer.ts";
import type { RenderedObject, Rendering } from "../../../../server/desiredState/render/model.ts";
import { findFieldSource } from "../../../../server/desiredState/render/model.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { findBundledKind } from "../../../../shared/schema/bundled.ts";
import { folderWith } from "../../../support/folder.ts";

const web = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 3
  template:
    spec:
      containers:
        - {name: app, image: "example.org/web:1.0"}
        - {name: log, image: example.org/log}
`;

/** `open`: texts that are not saved. */
function renderFolder(
  files: Readonly<Record<string, string>>,
  folder = ".",
  {
    open = {},
    ...options
  }: Partial<Omit<KustomizeRenderOptions, "open">> & { readonly open?: Readonly<Record<string, string>> } = {},
): Promise<Rendering> {
  const { root } = folderWith(files);
  const texts = new Map(Object.entries(open).map(([name, text]) => [path.join(root, name), text]));
  return createKustomizeRenderer().render(path.join(root, folder), {
    top: root,
    roots: [root],
    trusted: false,
    env: {},
    open: texts,
    ...options,
  });
}

/** Each source as `pointer: file: source text`, with its surrounding text. */
function sourcesOf({ sources }: RenderedObject, { files }: Rendering): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [...sources].map(([at, { file, value, around }]) => {
      const text = files.get(file)?.slice(value.start, value.end);
      return [at, `${path.basename(file)}: ${around?.before ?? "?"}(${text})${around?.after ?? "?"}`];
    }),
  );
}

test("a namespace, labels and images need no kubectl", async () => {
  const answer = await renderFolder(
    {
      "base/kustomization.yaml": "resources: [web.yaml]\nlabels:\n- pairs: {team: shop}\n",
      "base/web.yaml": web,
      "prod/kustomization.yaml": `namespace: prod
resources: [../base, roles.yaml]
images:
- name: example.org/web
  newTag: "2.0"
- {name: example.org/log, newName: mirror/log, digest: "sha256:12"}
`,
      "prod/roles.yaml": "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: {name: reader}\n",
    },
    "prod",
  );
  const [deployment, role] = answer.objects;
  expect(answer.refusal).toBeUndefined();
  expect(printJson(role?.value ?? null)).toBe(
    '{"apiVersion":"rbac.authorization.k8s.io/v1","kind":"ClusterRole","metadata":{"name":"reader"}}',
  );
  expect(sourcesOf(deployment as RenderedObject, answer)).toMatchObject({
    "/metadata/name": "web.yaml: (web)",
    "/metadata/namespace": "kustomization.yaml: (prod)",
    "/metadata/labels/team": "kustomization.yaml: (shop)",
    "/spec/replicas": "web.yaml: (3)",
    "/spec/template/spec/containers/0/image": 'kustomization.yaml: example.org/web:("2.0")',
    "/spec/template/spec/containers/1/image": 'kustomization.yaml: mirror/log@("sha256:12")',
  });
  const type = findBundledKind("apps/v1", "Deployment")?.type;
  const replicas = type && findFieldSource(deployment as RenderedObject, fieldPath("spec", "replicas"), type);
  expect(replicas?.value).toEqual({ start: web.indexOf("3\n"), end: web.indexOf("3\n") + 1 });
});

test("a plain kustomization is rendered without its remote resources", async () => {
  const files = {
    "kustomization.yaml": "namespace: a\nresources: [web.yaml, 'https://example.org/b.yaml']\n",
    "web.yaml": web,
  };
  const { objects, leftOut } = await renderFolder(files);
  expect(objects).toHaveLength(1);
  expect(leftOut?.[0]?.message).toMatch(/^https:\/\/example.org\/b.yaml is elsewhere/);
});

test("unsaved text is used", async () => {
  const open = { "web.yaml": web.replace("replicas: 3", "replicas: 4") };
  const { objects } = await renderFolder({ "kustomization.yaml": "resources: [web.yaml]\n", "web.yaml": web }, ".", {
    open,
  });
  expect(printJson(objects[0]?.value ?? null)).toContain('"replicas":4');
});

/** A kustomization, the reason why it is rejected, and the text that the error points at. */
const refused: Readonly<Record<string, readonly [text: string, message: string, marked: string]>> = {
  "a remote base": [
    "resources: ['https://example.org/base.yaml']",
    "remote: https://example.org/base.yaml is elsewhere, and nothing is fetched. Copy it into the repository",
    "'https://example.org/base.yaml'",
  ],
  "a repository": [
    "resources: [github.com/example/shop]",
    "remote: github.com/example/shop is elsewhere, and nothing is fetched. Copy it into the repository",
    "github.com/example/shop",
  ],
  "a plugin": ["validators: [web.yaml]", "plugin: validators are plugins, which are never run", "[web.yaml]"],
  "a chart": ["helmCharts: [{name: a}]", "helm: the chart a is not in charts/ and has no repo", "{name: a}"],
  "an unknown key": ["resource: [web.yaml]", 'broken: "resource" is not a key of a kustomization', "[web.yaml]"],
  "a path in other letters": [
    "patches: [{Path: ../secret}]",
    'broken: "Path" is checked only if it is spelled "path"',
    "../secret",
  ],
  "build metadata": [
    "buildMetadata: [originAnnotations]",
    "broken: its buildMetadata would write into each object where it comes from",
    "[originAnnotations]",
  ],
  "a missing file": ["resources: [none.yaml]", "broken: none.yaml is not there", "none.yaml"],
  "a file outside of the folder": [
    "patches: [{path: ../web.yaml}]",
    "outside: kubectl refuses ../web.yaml, which lies outside of the kustomization's folder",
    "../web.yaml",
  ],
  "an absolute path": ["resources: [/etc/passwd]", "outside: /etc/passwd is an absolute path", "/etc/passwd"],
  "a link out of the repository": [
    "resources: [link.yaml]",
    "outside: link.yaml lies outside of the repository",
    "link.yaml",
  ],
  "a folder that is a link out": [
    "resources: [link]",
    "outside: kustomization.yaml lies outside of the repository",
    "link",
  ],
  "two objects of one name": [
    "resources: [web.yaml, other.yaml]",
    "failed: Deployment web is defined in web.yaml and other.yaml, which kustomize refuses",
    "name",
  ],
  itself: [
    "resources: [../app]",
    "broken: kustomize refuses a kustomization that uses itself or a folder around it",
    "",
  ],
  "a kustomization that needs kubectl, in an untrusted workspace": [
    "resources: [web.yaml]\nnamePrefix: a-",
    "kubectl: this kustomization needs kubectl, which runs in trusted workspaces only",
    "",
  ],
};

test.each(Object.entries(refused))("%s is refused", async (_, [text, message, marked]) => {
  const { root, write } = folderWith({
    "outside/secret.yaml": web,
    "outside/kustomization.yaml": "resources: [secret.yaml]\n",
  });
  const top = path.join(root, "repository");
  write("repository/app/kustomization.yaml", text);
  write("repository/app/web.yaml", web);
  write("repository/app/other.yaml", web);
  write("repository/web.yaml", web);
  mkdirSync(top, { recursive: true });
  symlinkSync(path.join(root, "outside/secret.yaml"), path.join(top, "app/link.yaml"));
  symlinkSync(path.join(root, "outside"), path.join(top, "app/link"));
  const { objects, refusal } = await createKustomizeRenderer().render(path.join(top, "app"), {
    top,
    roots: [top],
    trusted: false,
    env: {},
  });
  expect(objects).toEqual([]);
  expect(`${refusal?.code}: ${refusal?.message}`).toBe(message);
  expect((refusal?.file.endsWith("other.yaml") ? web : text).slice(refusal?.range.start, refusal?.range.end)).toBe(
    marked,
  );
});

test("a YAML alias bomb is rejected", async () => {
  const lines = Array.from({ length: 12 }, (_, index) => `l${index + 1}: &l${index + 1} [${`*l${index}, `.repeat(9)}]`);
  const { refusal } = await renderFolder({
    "kustomization.yaml": "resources: [bomb.yaml]\n",
    "bomb.yaml": `apiVersion: v1\nkind: ConfigMap\nl0: &l0 x\n${lines.join("\n")}\n`,
  });
  expect(refusal?.message).toBe("aliases make up nearly all of this document: kubectl refuses it");
});

/** A stub for kubectl: it prints a file of its copy, as kustomize does for a kustomization that changes nothing. */
function programIn(script: string): { readonly PATH: string } {
  const { root, write } = folderWith();
  write("kubectl", `#!/bin/sh\n${script}\n`, 0o755);
  return { PATH: root };
}
const needsKubectl = { "kustomization.yaml": "resources: [web.yaml]\ncommonAnnotations: {a: b}\n", "web.yaml": web };

test("kustomize runs on copies, whose sentinels locate the fields", async () => {
  const env = programIn('[ "$1" = kustomize ] && [ -z "$PATH" ] && exec /bin/cat "$2"/object*.yaml');
  const answer = await renderFolder(needsKubectl, ".", { trusted: true, env });
  expect(sourcesOf(answer.objects[0] as RenderedObject, answer)).toMatchObject({
    "/metadata/name": "web.yaml: (web)",
    "/spec/replicas": "web.yaml: (3)",
    "/spec/template/spec/containers/0/name": "web.yaml: (app)",
    "/spec/template/spec/containers/0/image": 'web.yaml: ("example.org/web:1.0")',
  });
});

test.each([
  ["resources", "Kustomization"],
  ["components", "Component"],
])("buildMetadata, which kustomize ignores below the root, does not refuse one of the %s", async (field, kind) => {
  const files = {
    "kustomization.yaml": `${field}: [part]\n`,
    "part/kustomization.yaml": `kind: ${kind}\nresources: [web.yaml]\nbuildMetadata: [originAnnotations, transformerAnnotations]\n`,
    "part/web.yaml": web,
  };
  const { objects, refusal } = await renderFolder(files, ".", {
    trusted: true,
    env: programIn('exec /bin/cat "$2"/../*/object*.yaml'),
  });
  expect(refusal).toBeUndefined();
  expect(objects).toHaveLength(1);
});

test("each of many kustomizations is built once, and again only when it changes", async () => {
  const folders = Array.from({ length: 40 }, (_, index) => `app-${index}`);
  const files = folders.flatMap((folder) =>
    Object.entries(needsKubectl).map(([name, text]) => [`${folder}/${name}`, text]),
  );
  const { root, write } = folderWith(Object.fromEntries(files));
  const log = path.join(folderWith().root, "log");
  const env = programIn(`echo run >> '${log}'; exec /bin/cat "$2"/object*.yaml`);
  const renderer = createKustomizeRenderer();
  const builds = async (): Promise<number> => {
    for (const folder of folders)
      await renderer.render(path.join(root, folder), { top: root, roots: [root], trusted: true, env });
    return readFileSync(log, "utf8").split("\n").length - 1;
  };
  const first = await builds();
  expect(first).toBeGreaterThanOrEqual(folders.length);
  expect(await builds()).toBe(first);
  write("app-0/web.yaml", web.replace("replicas: 3", "replicas: 4"));
  expect(await builds()).toBe(first + first / folders.length);
});

test("an unused component cannot be built alone", async () => {
  const env = programIn("echo 'error: no resource matches' >&2; exit 1");
  const files = { "kustomization.yaml": "kind: Component\npatches: [{path: web.yaml}]\n", "web.yaml": web };
  const { refusal } = await renderFolder(files, ".", { trusted: true, env });
  expect(refusal?.message).toBe("no kustomization uses this component");
});

test.each([
  [
    "is missing",
    undefined,
    "kubectl: neither kubectl nor kustomize was found in PATH: install one, or name it in KUBECTL_OWNERSHIP_KUBECTL or the setting fieldOwnership.tools.kubectl",
  ],
  ["hangs", "exec /bin/sleep 1000", "tooLarge: kubectl was stopped at this check's limit of 0.5 s"],
  [
    "is killed",
    "kill -KILL $$",
    "tooLarge: kubectl was stopped by the system, or at this check's limit of 10 s of CPU",
  ],
  [
    "is a wrapper without a program",
    "echo 'No version is set' >&2; exit 126",
    "kubectl: kubectl says: No version is set",
  ],
  ["crashes", "printf 'panic: nil map\\n\\ngoroutine 1\\n' >&2; exit 2", "failed: kubectl says: panic: nil map"],
  ["reports an error", "echo 'error: no such patch' >&2; exit 1", "failed: kubectl says: no such patch"],
  [
    "prints endlessly",
    "exec /bin/cat /dev/zero",
    "tooLarge: kubectl was stopped at this check's limit of 64 MiB of output",
  ],
])("the render is refused with a reason if kubectl %s", async (_, script, message) => {
  const env = script === undefined ? { PATH: "" } : programIn(script);
  const maxMs = script?.includes("sleep") === true ? 500 : 600_000;
  const { refusal } = await renderFolder(needsKubectl, ".", { trusted: true, env, maxMs });
  expect(`${refusal?.code}: ${refusal?.message}`).toBe(message);
});
