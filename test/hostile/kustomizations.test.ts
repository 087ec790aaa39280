/**
 * Malicious kustomizations. kustomize alone would fetch remote resources, follow symlinks out of the repository and run
 * commands. Here no request is sent, nothing outside is read, and only the user's kubectl runs, on copies.
 */
import { chmodSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { buildKubernetes } from "../cluster/server.ts";
import { renderWatched } from "./renderWatched.ts";
import { canary, type Sandbox, sandboxWith } from "./sandbox.ts";

const realKubectl = join(buildKubernetes(), "kubectl");

const web = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  word: a\n";

interface Attack {
  readonly files: Readonly<Record<string, string>>;
  /** The expected output. */
  readonly says: RegExp;
  /** A stub for kubectl. */
  readonly kubectl?: string;
}

const harmless = "namePrefix: a-\nresources: [web.yaml]\n";
const remote = "https://127.0.0.1:9/shop.yaml";
const doubling = Array.from({ length: 40 }, (_, index) => `    - {op: copy, from: /data, path: /data/x${index}}`).join(
  "\n",
);

const copyInto = (field: string): string =>
  `- {source: {kind: ConfigMap, fieldPath: data}, targets: [{select: {kind: ConfigMap}, fieldPaths: [${field}], options: {create: true}}]}\n`;
const twoBelow = (depth: number): string =>
  depth === 29 ? "namespace: x\n" : `resources: [../${depth + 1}a, ../${depth + 1}b]\n`;

const attacks: Readonly<Record<string, Attack>> = {
  ...Object.fromEntries(
    Object.entries({
      resources: `resources: ['${remote}']`,
      "a repository": "resources: ['git::https://127.0.0.1:9/a/b?ref=main']",
      components: "components: ['ssh://git@127.0.0.1/a/b']",
      patches: `patches: [{path: '${remote}'}]`,
      "an openapi schema": `openapi: {path: '${remote}'}`,
      definitions: `crds: ['${remote}']`,
      "contents of a generator": `configMapGenerator: [{name: a, files: ['x=${remote}']}]`,
    }).map(([name, line]) => [
      `${name} from elsewhere`,
      {
        files: { "kustomization.yaml": `${harmless}${line}`.replace(/^resources.*\n(?=resources)/m, "") },
        says: /^remote: /,
      },
    ]),
  ),
  ...Object.fromEntries(
    Object.entries({
      "runs a program":
        "kind: LabelTransformer\nmetadata: {name: a, annotations: {config.kubernetes.io/function: 'exec: {path: ./evil}'}}",
      "hides that under another key": "kind: LabelTransformer\nmetadata: {name: a}\nMetadata: {annotations: {}}",
      "fetches a patch": `kind: PatchTransformer\nmetadata: {name: a}\npath: ${remote}`,
    }).map(([title, text]) => [
      `a built-in transformer that ${title}`,
      {
        files: {
          "kustomization.yaml": `${harmless}transformers: [run.yaml]\n`,
          "run.yaml": `apiVersion: builtin\n${text}\n`,
        },
        says: /^plugin: /,
      },
    ]),
  ),
  "a transformer that runs a program": {
    files: {
      "kustomization.yaml": `${harmless}transformers: [run.yaml]\n`,
      "run.yaml": `${web.replace("  name: web\n", "  name: web\n  annotations:\n    config.kubernetes.io/function: 'exec: {path: ./evil}'\n")}`,
    },
    says: /^plugin: /,
  },
  "a resource that names a program": {
    files: {
      "kustomization.yaml": harmless,
      "web.yaml": web.replace(
        "  name: web\n",
        "  name: web\n  annotations:\n    config.kubernetes.io/function: 'exec: {path: ./evil}'\n",
      ),
    },
    says: /"name":"a-web"/,
  },
  "a chart": {
    files: { "kustomization.yaml": `${harmless}helmCharts: [{name: a, repo: '${remote}'}]\n` },
    says: /^remote: /,
  },
  "a link to a file outside": {
    files: { "kustomization.yaml": "namePrefix: a-\nresources: [link.yaml]\n" },
    says: /^outside: /,
  },
  "a link to a folder outside": {
    files: { "kustomization.yaml": "resources: [link/secret.yaml]\n" },
    says: /^outside: /,
  },
  "a generator that reads outside": {
    files: { "kustomization.yaml": "configMapGenerator: [{name: a, files: [link.yaml, ../../outside/secret.yaml]}]\n" },
    says: /^outside: /,
  },
  "a path in other letters": {
    files: { "kustomization.yaml": `${harmless}patches: [{PATH: ../../outside/secret.yaml}]\n` },
    says: /^broken: /,
  },
  "an alias bomb": {
    files: {
      "kustomization.yaml": harmless,
      "web.yaml": `${web}l0: &l0 x\n${Array.from({ length: 12 }, (_, at) => `l${at + 1}: &l${at + 1} [${`*l${at}, `.repeat(9)}]\n`).join("")}`,
    },
    says: /^broken: /,
  },
  "a kustomization that includes itself": {
    files: { "kustomization.yaml": "resources: [web.yaml, ../workspace]\n" },
    says: /^broken: /,
  },
  "a key that is written twice": {
    files: { "kustomization.yaml": `${harmless}patches: []\npatches: [{path: link.yaml}]\n` },
    says: /^outside: /,
  },
  "layers that use the same two below them, and those again": {
    files: {
      "kustomization.yaml": "resources: [0a, 0b]\n",
      ...Object.fromEntries(
        Array.from({ length: 60 }, (_, index) => [
          `${index >> 1}${index % 2 === 0 ? "a" : "b"}/kustomization.yaml`,
          twoBelow(index >> 1),
        ]),
      ),
    },
    says: /^tooLarge: /,
  },
  "a patch that doubles an object again and again": {
    files: { "kustomization.yaml": `${harmless}patches:\n- target: {kind: ConfigMap}\n  patch: |\n${doubling}\n` },
    says: /^tooLarge: /,
  },
  "replacements that double an object again and again": {
    files: {
      "kustomization.yaml": `${harmless}replacements:\n${Array.from({ length: 40 }, (_, index) => copyInto(`data.x${index}`)).join("")}`,
    },
    says: /^tooLarge: kubectl was stopped|^failed: |"name":"a-web"/,
  },
  "a kubectl that hangs": {
    files: { "kustomization.yaml": harmless },
    kubectl: "/bin/sleep 1000",
    says: /^tooLarge: kubectl was stopped at this check's limit of 1 s/,
  },
  "a kubectl binary in the repository": {
    files: { "kustomization.yaml": harmless, kubectl: "#!/bin/sh\n/bin/touch evil\n" },
    says: /"name":"a-web"/,
  },
};

test.concurrent.each(Object.entries(attacks))("%s", async (_, { files, says, kubectl }) => {
  const sandbox = sandboxWith({ "web.yaml": web, ...files });
  symlinkSync(join(sandbox.root, "outside/secret.yaml"), join(sandbox.workspace, "link.yaml"));
  symlinkSync(join(sandbox.root, "outside"), join(sandbox.workspace, "link"));
  if (files.kubectl !== undefined) chmodSync(join(sandbox.workspace, "kubectl"), 0o755);
  const own = kubectl === undefined ? realKubectl : sandbox.write("programs/kubectl", `#!/bin/sh\n${kubectl}\n`, 0o755);
  const { trouble, said, accesses } = await renderWatched(sandbox, join(own, ".."), [
    kubectl === undefined ? "600000" : "1000",
  ]);
  expect(trouble).toBeUndefined();
  expect(said).toMatch(says);
  expect(said).not.toContain(canary);
  expect(accesses.filter(({ did, what, waits }) => waits === true || !isAllowed(did, what, sandbox, own))).toEqual([]);
});

function isAllowed(did: "read" | "run" | "call", what: string, { root, workspace }: Sandbox, kubectl: string): boolean {
  if (did === "call") return false;
  if (did === "run") return what === kubectl || /^\/(?:usr\/)?bin\/(?:sh|cat|sleep)$/.test(what);
  return !what.startsWith(root) || what.startsWith(workspace) || what === kubectl;
}
