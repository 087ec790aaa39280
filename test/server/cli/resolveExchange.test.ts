/** A field that a live field excludes gets a command after which the apply passes, whoever holds the live field. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { keepMine } from "../../support/intentLabels.ts";
import { live, manifest, printLive, setUp } from "../../support/resolve.ts";

const settled = manifest.replace("  replicas: 2\n", "");
const settledLive = live.replace(/ {2}replicas.*\n/, "").replace("app:2 # @kubectl-set=Update", "app:1 # @ci");
const serverSide = "--field-manager ci --server-side";
const clientSide = "--apply-with client-side";

async function resolve(lines: string, liveLines: string, flags: string, command = "resolve") {
  const { root } = setUp(settled + lines, settledLive + liveLines);
  const object = JSON.parse(printLive(settled + lines, settledLive + liveLines));
  Object.assign(object.metadata, { uid: "a1", resourceVersion: "7" });
  writeFileSync(path.join(root, "live.json"), JSON.stringify(object));
  return cli(`${command} -f web.yaml --live live.json ${flags}`, { cwd: root });
}

const recreate = "  strategy: {type: Recreate}\n";
const rolling = (owner: string) =>
  `  strategy:\n    type: RollingUpdate ${owner}\n    rollingUpdate:\n      maxSurge: 25% ${owner}\n`;
const probe = "        livenessProbe:\n          httpGet: {port: 80}\n";
const editedProbe = "        livenessProbe:\n          tcpSocket:\n            port: 80 # @kubectl-edit=Update\n";

test("a default that nobody chose is replaced on recommendation", async () => {
  const { code, stdout } = await resolve(recreate, rolling(""), `${serverSide} --yes --write`);
  expect(stdout).toContain("To let the next apply replace the old field (Deployment web), run");
  expect(stdout).toContain("The apply will then succeed");
  expect(stdout).not.toContain("will conflict");
  expect(code).toBe(0);
});

test("a single patch is printed without a second run", async () => {
  const chosen = await resolve(recreate, rolling(""), `${serverSide} --yes`);
  expect(chosen.stdout).toMatch(/1\. To let the next apply .*: kubectl patch .* -p '\[/);
  expect((await resolve(recreate, rolling(""), serverSide, "check --full-commands")).stdout).toMatch(
    / kubectl patch .* -p '\[/,
  );
});

test.each([
  ["a conflict that force cannot end", recreate, rolling("# @kubectl-edit=Update"), serverSide, "change both fields"],
  ["a probe under a client-side apply", probe, editedProbe, clientSide, "change both fields"],
  ["a probe under a server-side apply", probe, editedProbe, serverSide, "let the next apply replace"],
])("%s is the user's choice", async (_name, lines, liveLines, flags, purpose) => {
  const { stdout } = await resolve(lines, liveLines, flags);
  expect(stdout).toContain(`[keep-mine] ${keepMine}: run a command to ${purpose}`);
  expect(stdout).not.toContain("(recommended)");
  const chosen = await resolve(lines, liveLines, `${flags} --choose-all kubectl-edit=keep-mine --write`);
  expect(chosen.stdout).toContain("The apply will then succeed");
});
