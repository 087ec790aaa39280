/** An unsaved edit that breaks a reference or collides has its squiggle, and the quick fix ends it. */
import path from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import {
  configMap,
  deployment,
  fromKey,
  kustomization,
  printObjects,
  service,
} from "../../../support/linkedObjects.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { startWire } from "../../../support/wire.ts";

const files: Readonly<Record<string, string>> = {
  "cluster/app.yaml": kustomization("app"),
  "cluster/certs.yaml": kustomization("certs").replace("namespace: flux-system", "namespace: certs"),
  "certs/issuer.yaml": printObjects(configMap("issuer")),
  "app/web.yaml": printObjects(
    deployment(fromKey("settings", "level")),
    configMap("settings"),
    service("old", { nodePort: 30080 }),
  ),
};

async function type(name: string, from: string, to: string) {
  const { root, git } = repositoryWith(files);
  git("remote", "add", "origin", "https://git.example.test/shop.git");
  git("update-ref", "refs/remotes/origin/main", "HEAD");
  const editor = await startWire({
    connected: [],
    folderUri: pathToFileURL(root).href,
    settings: { cluster: { connect: "off" } },
  });
  onTestFinished(() => editor.stop());
  const uri = pathToFileURL(path.join(root, name)).href;
  const text = files[name] ?? "";
  await editor.open(uri, text);
  await editor.change(uri, text.replace(from, to));
  const listFindings = async () =>
    (await editor.diagnostics(uri)).filter(({ code }) => /reference|collision/.test(String(code)));
  return { editor, uri, listFindings, findings: await editor.until(listFindings, (found) => found.length > 0) };
}

test.each([
  ["app/web.yaml", "key: level", "key: levl", "key: level\n"],
  ["app/web.yaml", "  level: info", "  log: info", "key: log\n"],
  ["app/web.yaml", "metadata:\n  name: settings", "metadata:\n  name: options", "name: options\n                  key"],
  ["cluster/app.yaml", "prune: true", "prune: true, dependsOn: [{name: certs}]", "{name: certs, namespace: certs}"],
])("a fix repairs the reference that breaks when, in %s, %j becomes %j", async (name, from, to, expected) => {
  const { editor, uri, findings, listFindings } = await type(name, from, to);
  const fixes = await Promise.all(findings.map((finding) => editor.fixes(uri, finding.range, [finding])));
  const [text = ""] = fixes.flat().flatMap((fix) => (fix.data?.fix === "nearest-name" ? editor.edited(uri, fix) : []));
  expect(text).toContain(expected);
  await editor.change(uri, text);
  await editor.until(listFindings, (found) => found.length === 0);
});

test("a renamed Service fails at its node port, without advice to keep the old one", async () => {
  const { editor, uri, findings } = await type("app/web.yaml", "name: old", "name: new");
  expect(findings).toMatchObject([{ severity: 1, message: expect.stringContaining("still has node port 30080") }]);
  expect((await editor.diagnostics(uri)).map(({ message }) => message).join()).not.toContain("To keep it");
});
