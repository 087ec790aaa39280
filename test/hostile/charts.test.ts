/**
 * Malicious charts. Helm alone would follow symlinks out of the repository, fetch schema references and exhaust memory.
 * Here no request is sent, nothing outside is read, only the user's helm runs, on copies, and it terminates.
 */

import { chmodSync, mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { buildDeployers } from "../cluster/repositories/programs.ts";
import { renderWatched } from "./renderWatched.ts";
import { canary, type Sandbox, sandboxWith } from "./sandbox.ts";

const deployers = buildDeployers();

const head = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n";
const chart = "apiVersion: v2\nname: shop\nversion: 1.0.0\n";
const remote = "https://127.0.0.1:9/charts";

interface Attack {
  readonly files: Readonly<Record<string, string>>;
  /** The expected output. */
  readonly says: RegExp;
}

const attacks: Readonly<Record<string, Attack>> = {
  "a template symlinked outside": { files: { "templates/link": "link.yaml" }, says: /^outside: / },
  "a folder symlinked outside": { files: { "templates/link": "" }, says: /^outside: / },
  "a file for templates symlinked outside": {
    files: { link: "link.yaml", "templates/web.yaml": `${head}  a: {{ .Files.Get "link" }}\n` },
    says: /^outside: /,
  },
  "a remote dependency": {
    files: { "Chart.yaml": `${chart}dependencies: [{name: a, version: 1.0.0, repository: "${remote}"}]\n` },
    says: /^remote: .*lacks a\b/,
  },
  "a remote schema": { files: { "values.schema.json": `{"$ref": "${remote}/schema.json"}` }, says: /"name":"web"/ },
  "a DNS lookup": {
    files: { "templates/web.yaml": `${head}  a: "{{ getHostByName "example.org" }}"\n` },
    says: /"a":""/,
  },
  "a cluster lookup": {
    files: { "templates/web.yaml": `${head}  a: "{{ lookup "v1" "Secret" "" "" }}"\n` },
    says: /"a":"map\[\]"/,
  },
  "an endless loop": {
    files: { "templates/web.yaml": `${head}{{ range until 2000000000 }}{{ end }}` },
    says: /^tooLarge: helm was stopped|^failed: /,
  },
  "endless output": {
    files: { "templates/web.yaml": `${head}{{ range until 1000000 }}\n  a{{ . }}: {{ repeat 1000 "a" }}{{ end }}\n` },
    says: /^tooLarge: helm was stopped|^failed: /,
  },
  "recursive templates": {
    files: {
      "templates/web.yaml": `{{ define "a" }}{{ include "a" . }}{{ include "a" . }}{{ end }}${head}  a: {{ include "a" . }}\n`,
    },
    says: /^tooLarge: helm was stopped|^failed: /,
  },
  "a helm binary in the repository": { files: { helm: "#!/bin/sh\n/bin/touch evil\n" }, says: /"name":"web"/ },
};

test.concurrent.each(Object.entries(attacks))("%s", async (_, { files, says }) => {
  const { link, "templates/link": template, ...others } = files;
  const sandbox = sandboxWith({ "Chart.yaml": chart, "templates/web.yaml": `${head}  a: b\n`, ...others });
  const outside = join(sandbox.root, "outside");
  if (link !== undefined) symlinkSync(join(outside, "secret.yaml"), join(sandbox.workspace, "link"));
  if (template !== undefined)
    symlinkSync(
      join(outside, template === "" ? "." : "secret.yaml"),
      join(sandbox.workspace, "templates", template || "link"),
    );
  if (files.helm !== undefined) chmodSync(join(sandbox.workspace, "helm"), 0o755);
  const programs = join(sandbox.root, "programs");
  mkdirSync(programs);
  const helm = join(deployers, "helm4");
  symlinkSync(helm, join(programs, "helm"));
  const { trouble, said, accesses } = await renderWatched(sandbox, programs, ["600000", "helm"]);
  expect(trouble).toBeUndefined();
  expect(said).toMatch(says);
  expect(said).not.toContain(canary);
  expect(accesses.filter(({ did, what, waits }) => waits === true || !isAllowed(did, what, sandbox, helm))).toEqual([]);
});

function isAllowed(did: "read" | "run" | "call", what: string, { root, workspace }: Sandbox, helm: string): boolean {
  if (did === "call") return false;
  if (did === "run") return [helm, join(root, "programs/helm")].includes(what) || /^\/(?:usr\/)?bin\/sh$/.test(what);
  return !what.startsWith(root) || what.startsWith(workspace) || what.startsWith(join(root, "programs"));
}
