import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { liveObject, manifest } from "../../support/shop.ts";
import { overlayFiles } from "../../support/workspace.ts";

const data = path.join(import.meta.dirname, "../../data");
const conflict =
  'error: Apply failed with 1 conflict: conflict with "kube-controller-manager" with subresource "scale" using apps/v1: .spec.replicas';

test("every known error format is explained, also with a CI log's timestamps, colours and line endings", async () => {
  const shapes = readFileSync(path.join(data, "applyErrors.txt"), "utf8").split(/^### /m).slice(1);
  expect(shapes).toHaveLength(46);
  const explained: string[] = [];
  for (const [title, ...lines] of shapes.map((shape) => shape.split("\n"))) {
    const { code, stdout } = await cli("explain", { stdin: lines.join("\n") });
    expect(code, title).toBe(0);
    const logged = lines.map((line) => `2026-01-05T09:00:00.1234567Z \u001b[31m${line}\u001b[0m\r\n`).join("");
    expect((await cli("explain", { stdin: logged })).stdout, title).toBe(stdout);
    explained.push(`### ${title}\n${stdout}`);
  }
  await expect(explained.join("\n")).toMatchFileSnapshot(path.join(data, "applyErrorsExplained.txt"));
});

test("an error that names no object is matched by manager and path", async () => {
  const other = JSON.stringify(liveObject("api")).replace("kube-controller-manager", "ops");
  const { root: cwd } = folderWith({
    ...overlayFiles,
    "apps/api.yaml": manifest.replace("name: web", "name: api"),
    "live/api.json": other,
  });
  const { stdout } = await cli("explain -f prod -f apps --live live", { cwd, stdin: conflict });
  expect(stdout.split("\n")).toEqual([
    '.spec.replicas is owned by the autoscaler (field manager "kube-controller-manager")',
    `  at ${path.join("base", "web.yaml")}:7 (Deployment shop/web)`,
    "  help: Remove the line: 5 stays",
    "",
  ]);
  expect((await cli("explain -f apps --live live/web.json", { cwd, stdin: conflict })).stdout).toMatch(/possibly at .*api\.yaml:7/);
});

test("values that an error quotes are not repeated, and names stay text", async () => {
  const stdin = `The Secret "s" is invalid: data[token]: Invalid value: "planted": bad\nconflict with "a\u202e\u0007": .data.x`;
  const { stdout } = await cli("explain", { stdin });
  expect(stdout).toContain("Secret s: .data[token] failed");
  expect(stdout).toContain('"a\ufffd\ufffd"');
  expect(stdout).not.toContain("planted");
});

test.each(["", "connection refused", 'conflict with "'.repeat(50_000), "\\".repeat(500_000)])(
  "other text gets a plain message: %#",
  async (stdin) => {
    expect(await cli("explain", { stdin })).toEqual({
      code: 1,
      stdout: "",
      stderr: expect.stringMatching(/^No apply error was recognized/),
    });
  },
);
