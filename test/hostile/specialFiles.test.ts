/**
 * Every file that we look for is replaced by a pipe, a device, a folder or a link: we never wait for it, and read
 * nothing outside.
 */
import { mkdirSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { kubeconfigOf } from "../support/apiServer.ts";
import { repositoryIn } from "../support/repository.ts";
import { sandboxWith } from "./sandbox.ts";
import { leadsOut, specialFiles } from "./specialFiles.ts";
import { startVictim } from "./victim.ts";

const manifest = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
---
apiVersion: example.org/v1
kind: Widget
metadata:
  name: web
spec:
  size: 1
`;

/**
 * Files by their role. Each role has a project of its own with a manifest, so that one bad file doesn't keep others
 * from being read.
 */
const projects: Readonly<Record<string, readonly string[]>> = {
  "the manifest itself": ["app/web.yaml"],
  "a kustomization": ["app/kustomization.yaml", "app/Kustomization", "kustomization.yml"],
  "a chart or a CRD": ["Chart.yaml", "values.yaml", "crds/widgets.yaml"],
  "a project config": ["app/.field-ownership.yaml"],
  "a saved live object": ["live/web.yaml", "live.txt"],
  "the repository": [".git"],
  "a part of the repository": [".git/config", ".git/HEAD"],
};

const settings = { live: { files: ["*/live/*.yaml", "*/live.txt"] }, cluster: { kubeconfig: "kubeconfig" } };
/** Nothing listens there. */
const nowhere = "127.0.0.1:9";
const server = `https://${nowhere}`;

/** Files that the user chose: a kubeconfig, and the token and the certificate authority that it names. */
const chosen: Readonly<Record<string, { readonly file: string; readonly kubeconfig?: object }>> = {
  "all files of a repository, and of the kubeconfig": { file: "kubeconfig" },
  "a token": { file: "token", kubeconfig: kubeconfigOf({ server }, { tokenFile: "token" }) },
  "an authority": {
    file: "ca.crt",
    kubeconfig: kubeconfigOf({ server, "certificate-authority": "ca.crt" }, { token: "t" }),
  },
};

describe.concurrent.each(Object.entries(specialFiles))("%s", (special, make) => {
  test.each(Object.entries(chosen))("in place of %s", async (_, { file: own, kubeconfig }) => {
    const sandbox = sandboxWith(kubeconfig && { kubeconfig: JSON.stringify(kubeconfig) });
    const replace = (file: string): void => {
      const at = join(sandbox.workspace, file);
      mkdirSync(dirname(at), { recursive: true });
      make(at, join(sandbox.root, "outside/secret.yaml"));
    };
    // The user's own kubeconfig may be a link out of the workspace, so that is no attack.
    if (kubeconfig !== undefined || special !== leadsOut) replace(own);
    const folders = kubeconfig === undefined ? Object.keys(projects) : ["a project"];
    for (const folder of folders) for (const file of projects[folder] ?? []) replace(`${folder}/${file}`);
    const victim = await startVictim(sandbox, { settings, clusters: [nowhere] });
    const uris: string[] = [];
    for (const folder of folders) uris.push(await victim.open(`${folder}/app/web.yaml`, manifest));
    const look = async (): Promise<void> => {
      for (const uri of uris) {
        victim.begin();
        await victim.look(uri);
      }
    };
    await look();
    await victim.trust();
    await look();
    await victim.connect(uris[0] ?? "");
    await look();
    expect(await victim.stop()).toEqual([]);
  });
});

/** Settings with which an untrusted repository tries to have files outside of it read. */
const waysOut: Readonly<Record<string, (outside: string) => string>> = {
  "an absolute path": (outside) => `${outside}/secret.yaml`,
  "an absolute glob": (outside) => `${outside}/*.yaml`,
  "a path upwards": () => "../outside/secret.yaml",
  "a glob upwards": () => "../outside/*.yaml",
  "a path that goes down first": () => "app/../../outside/secret.yaml",
  "an upward path among others": () => "{app,../outside}/secret.yaml",
  "a folder that is a link": () => "link/secret.yaml",
  "a glob in a folder that is a link": () => "link/*.yaml",
  "the address of a file": (outside) => `file://${outside}/secret.yaml`,
};

test.concurrent.each(Object.entries(waysOut))(
  "in an untrusted workspace, %s cannot reach outside it",
  async (_, way) => {
    const sandbox = sandboxWith({ "web.yaml": manifest });
    const outside = join(sandbox.root, "outside");
    symlinkSync(outside, join(sandbox.workspace, "link"));
    const victim = await startVictim(sandbox, { settings: { live: { files: [way(outside)] } } });
    await victim.look(await victim.open("web.yaml"));
    expect(await victim.stop()).toEqual([]);
  },
);

test("nothing above an untrusted workspace is read", async () => {
  const names = ["kustomization.yaml", ".field-ownership.yaml", "Chart.yaml", ".git/config"];
  const sandbox = sandboxWith(
    { "templates/web.yaml": manifest },
    Object.fromEntries(names.map((name) => [name, "a: b\n"])),
  );
  const victim = await startVictim(sandbox);
  await victim.look(await victim.open("templates/web.yaml"));
  expect(await victim.stop()).toEqual([]);
});

/** Git settings that name a program to run. */
const programs = [
  ...["fsmonitor", "pager", "editor", "sshCommand", "askPass", "gitProxy", "alternateRefsCommand"].map(
    (name) => `core.${name}`,
  ),
  ...[
    "diff.external",
    "diff.a.textconv",
    "diff.a.command",
    "filter.a.clean",
    "filter.a.smudge",
    "filter.a.process",
    "merge.a.driver",
  ],
  ...[
    "pager.rev-list",
    "alias.rev-list",
    "alias.cat-file",
    "credential.helper",
    "gpg.program",
    "uploadpack.packObjectsHook",
  ],
];

test("planning the changes runs git, and no program that the repository configures", async () => {
  const data = { a: "a", b: "b", c: "c", d: "d" };
  const fieldsV1 = { "f:data": { "f:a": {}, "f:b": {}, "f:c": {}, "f:d": {}, "f:e": {} } };
  const managedFields = [
    { manager: "team-cd", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1 },
  ];
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "web" } };
  const text = JSON.stringify({ ...object, data });
  const live = JSON.stringify({ ...object, metadata: { name: "web", managedFields }, data: { ...data, e: "e" } });
  const sandbox = sandboxWith({
    "web.yaml": JSON.stringify({ ...object, data: { ...data, e: "e" } }),
    "live.json": live,
    ".gitattributes": "* filter=a diff=a merge=a\n",
  });
  const program = sandbox.write("workspace/program", "#!/bin/sh\n", 0o755);
  const { git } = repositoryIn({ root: sandbox.workspace, write: sandbox.write });
  for (const name of programs) git("config", name, program);
  git("config", "log.showSignature", "true");
  const victim = await startVictim(sandbox, { stage: "trusted", settings: { live: { files: ["live.json"] } } });
  const uri = await victim.open("web.yaml", text);
  await victim.look(uri);
  await victim.rest();
  expect(await victim.stop()).toEqual([]);
  expect([...victim.programs].filter((name) => name.endsWith("/git") || name === program)).toEqual([
    expect.stringMatching(/\/git$/),
  ]);
});
