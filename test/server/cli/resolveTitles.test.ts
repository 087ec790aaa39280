/** The menu of `resolve`: its order, what each title says of the live value, and what it prints if no file can help. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { live, manifest, setUp } from "../../support/resolve.ts";

const listTitles = (stdout: string): readonly string[] => stdout.match(/^ {2}\[.*/gm)?.map((line) => line.trim()) ?? [];

test("the recommended choice comes first, and the one that loses the live value last", async () => {
  expect(listTitles((await setUp(manifest, live).run("resolve")).stdout)).toEqual([
    "[remove] Remove replicas; the live value stays (recommended)",
    "[take-theirs] Take theirs: write the live value of replicas",
    "[keep-mine] Keep mine: apply once with --force-conflicts; the live value is lost",
    "[take-theirs] Take theirs: write the live value of containers[app].image",
    "[keep-mine] Keep mine: apply once with --force-conflicts; the live value is lost",
  ]);
});

test("remove is another name of leave, which JSON keeps", async () => {
  const { runJson, run } = setUp(manifest, live);
  const removed = await runJson("resolve --choose replicas=remove");
  expect(removed).toEqual(await runJson("resolve --choose replicas=leave"));
  expect(removed.fields[0].chosen).toBe("leave");
  expect((await run("resolve --choose image=remove")).stderr).toContain("remove is not possible");
});

test("the removal of a Secret's key says that the live one stays", async () => {
  const { run } = setUp(
    "kind: Secret\ndata:\n  token: c2VlZA==\n  admin: YQ==\n",
    "data:\n  token: cmVhbA== # @kubectl-patch=Update\n  admin: YQ== # @ci\n",
  );
  const { stdout } = await run("resolve");
  expect(listTitles(stdout)[0]).toBe("[remove] Remove data.token; the live value stays, and a new cluster gets none");
  expect(stdout).not.toContain("kubectl patch Secret");
});

test("a generated file gets the patch that restores their flag after the apply", async () => {
  const withArguments = (text: string, line: string): string => text.replace(/image: .*/, line);
  const { root, text, run, runJson } = setUp(
    withArguments(manifest, "image: app:1\n        args: [serve]").replace("  replicas: 2\n", ""),
    "metadata: {name: web, namespace: shop, uid: u1}\n" +
      withArguments(live, "image: app:1 # @ci\n        args: [serve, --plain-http] # @kubectl-edit=Update"),
  );
  expect((await run("resolve --choose args=keep-mine")).stdout).not.toContain("To restore it");
  writeFileSync(path.join(root, "web.yaml"), `# This file is generated. DO NOT EDIT\n${text}`);
  const operation = '{"op":"replace","path":"/spec/template/spec/containers/0/args","value":["serve","--plain-http"]}';
  expect((await run("resolve")).stdout).not.toContain(operation);
  expect((await run("resolve --choose args=keep-mine")).stdout).toContain(operation);
  expect((await runJson("resolve")).fields[0].restoringCommand).toContain(operation);
});

test("a restart that Flux undoes gets the lasting cure, and no edit", async () => {
  const restarted = live
    .replace(/replicas: .*/, "replicas: 2 # @ci")
    .replace(/image: .*/, "image: app:1 # @ci")
    .replace(
      "      labels:",
      "      annotations:\n        kubectl.kubernetes.io/restartedAt: now # @kubectl-rollout=Update\n$&",
    )
    .replaceAll("@ci", "@kustomize-controller");
  const { root } = setUp(manifest, restarted);
  const { stdout } = await cli("resolve -f web.yaml --live live.json", { cwd: root });
  expect(stdout).toContain("kubectl rollout restart --field-manager=flux-client-side-apply");
  expect(stdout).not.toContain("take-theirs");
});
