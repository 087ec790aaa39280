/** The editor shows the reads on which a deployer fails, as `check` does. */
import { symlinkSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { configMap, deployerObject } from "../../../support/catalog.ts";
import { folderWith } from "../../../support/folder.ts";
import { repositoryIn } from "../../../support/repository.ts";
import { type SessionFixture, startSession } from "../../../support/session.ts";

async function listErrors({ session, open }: SessionFixture, name: string, text: string): Promise<readonly string[]> {
  open(name, text);
  await expect
    .poll(async () => (await session.getPlans(name)).some(({ unit }) => unit.deployer !== undefined))
    .toBe(true);
  const findings = await session.getDiagnostics(name);
  session.dispose();
  return findings.flatMap(({ code, message }) => (code === "build-fails" ? message : []));
}

test.each([
  ["../.git/config", true, [expect.stringContaining(".git/config leads into .git")]],
  ["local.yaml", true, [expect.stringContaining("Git ignores web/local.yaml, so Flux does not get it")]],
  // Only git knows what is ignored, and it does not run in an untrusted workspace.
  ["local.yaml", false, []],
])("a kustomization of Flux lists %s (trusted: %s)", async (resource, trusted, errors) => {
  const text = `resources: [${resource}]\n`;
  const flux = deployerObject(
    "Kustomization",
    "web",
    "path: ./web",
    "sourceRef: {kind: GitRepository, name: flux-system}",
  );
  const tree = {
    ".gitignore": "local.yaml\n",
    "web.yaml": flux,
    "web/kustomization.yaml": text,
    "web/local.yaml": configMap("a"),
  };
  const fixture = startSession(tree, { trusted });
  repositoryIn(fixture);
  expect(await listErrors(fixture, "web/kustomization.yaml", text)).toEqual(errors);
});

test("a link that leaves the repository blocks its Application", async () => {
  const source = "source: {repoURL: https://git.example.com/acme/fleet.git, path: plain}";
  const text = deployerObject("Application", "plain", "project: default", source, "destination: {name: in-cluster}");
  const kustomization = "resources: [extra.yaml]\n";
  const fixture = startSession({ "app.yaml": text, "plain/kustomization.yaml": kustomization });
  symlinkSync(folderWith().write("outside.yaml", configMap("b")), path.join(fixture.root, "plain/extra.yaml"));
  repositoryIn(fixture);
  expect(await listErrors(fixture, "plain/kustomization.yaml", kustomization)).toEqual([
    expect.stringContaining("extra.yaml lies outside of the repository"),
  ]);
});
