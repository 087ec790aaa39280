/** Everyday files that differ a lot from their last apply are checked all the same. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { startSession } from "../../support/session.ts";

const root = path.resolve(import.meta.dirname, "../../data/changedFiles");
const read = (name: string): string => readFileSync(path.join(root, name), "utf8");
const check = (folder: string, stdin: string) =>
  cli("check -f - --live live.yaml --strict", { cwd: path.join(root, folder), stdin });

test.each([
  ["an edited export", "export", read("export/manifest.yaml")],
  ["an edited export without its uid", "export", read("export/manifest.yaml").replace(/ {2}uid: .*\n/, "")],
  ["a file that gained probes", "grown", read("grown/manifest.yaml")],
  [
    "a renamed container in an assumed namespace",
    "grown",
    read("grown/manifest.yaml").replace("name: app", "name: server").replace("  namespace: shop\n", ""),
  ],
])("%s reports its conflict", async (_, folder, manifest) => {
  const { code, stdout } = await check(folder, manifest);
  expect(stdout).toContain("will fail: 1 conflict");
  expect(stdout).toMatch(/✗ replicas .* conflicts with/);
  expect(code).toBe(1);
});

test("a small file that gained labels is still applied client-side", async () => {
  const options = { cwd: path.join(root, "labels"), stdin: read("labels/manifest.yaml") };
  const { code, stdout } = await cli("check -f - --live live.yaml --strict -o json", options);
  expect(JSON.parse(stdout).objects).toMatchObject([{ as: { with: "client-side" } }]);
  expect(code).toBe(0);
});

test("the hover of an export shows the live object's owners", async () => {
  const { session, open } = startSession({ "live/api.yaml": read("export/live.yaml") });
  const text = read("export/manifest.yaml");
  open("api.yaml", text);
  expect((await session.hoverAt("api.yaml", text.indexOf("image:")))?.markdown).toMatch(/\bci\b|kubectl/);
});

test("an export with managedFields is an error, with or without a live object to compare it with", async () => {
  const dump = read("export/live.yaml");
  for (const { open, session } of [startSession(), startSession({ "live/api.yaml": dump })]) {
    open("api.yaml", dump);
    expect(await session.getDiagnostics("api.yaml")).toContainEqual(
      expect.objectContaining({ code: "server-set-field", severity: "error" }),
    );
  }
});
