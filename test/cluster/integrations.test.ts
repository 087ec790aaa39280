/** The workflows and Neovim, each as the docs set it up. recipes.test.ts runs the GitHub Action. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, expect, test } from "vitest";
import { folderWith } from "../support/folder.ts";
import { repositoryWith } from "../support/repository.ts";
import { findDocumentedBlock } from "./documentedRole.ts";
import { playHistory } from "./play.ts";
import { runProgram } from "./runProgram.ts";
import { deployment } from "./scenarios/deployments.ts";
import { sharedServer } from "./sharedServer.ts";

const checkout = path.join(import.meta.dirname, "..", "..");
const cluster = sharedServer();
const manifest = deployment("integrated", { spec: "replicas: 3" });
const read = (...names: string[]): string => readFileSync(path.resolve(checkout, ...names), "utf8");
let programs: string;

beforeAll(async () => {
  programs = execFileSync("sh", [path.join(import.meta.dirname, "condaPrograms.sh"), "nvim", "actionlint"], {
    encoding: "utf8",
  }).trim();
  await playHistory(cluster, {
    history: [
      { by: "ci", apply: deployment("integrated", { spec: "replicas: 2" }) },
      { by: "kube-controller-manager", subresource: "scale", merge: "spec: {replicas: 5}" },
    ],
    manifest,
  });
}, 600_000);

test("the workflows, the documented one and the Action's inputs pass actionlint", async () => {
  const own = readdirSync(path.join(checkout, ".github/workflows")).map((name) => `.github/workflows/${name}`);
  const { root } = repositoryWith({
    ...Object.fromEntries([...own, "action.yml"].map((name) => [name, read(name)])),
    ".github/workflows/plan.yml": findDocumentedBlock("runs-on:").replace("OWNER/REPOSITORY@REF", "./"),
  });
  expect(await runProgram(path.join(programs, "actionlint"), [], { folder: root })).toEqual({
    code: 0,
    stdout: "",
    stderr: "",
  });
});

const neovimScript = `
vim.cmd.edit("web.yaml")
local function errors() return vim.diagnostic.get(0, { severity = 1 }) end
assert(vim.wait(100000, function() return #errors() > 0 end), "no diagnostics")
local found = errors()[1]
vim.api.nvim_win_set_cursor(0, { found.lnum + 1, found.col })
local hover = vim.lsp.get_clients()[1]:request_sync("textDocument/hover", vim.lsp.util.make_position_params(0, "utf-16"), 100000, 0)
vim.lsp.buf.code_action({ apply = true, filter = function(action) return action.isPreferred end })
assert(vim.wait(100000, function() return vim.bo.modified and #errors() == 0 end), "not fixed")
vim.cmd.write()
io.stdout:write(vim.json.encode({ message = found.message, hover = hover.result.contents.value }))
`;

test("Neovim gets diagnostics, a hover and a fix", { timeout: 300_000 }, async () => {
  const { root } = repositoryWith({ "web.yaml": manifest });
  const home = folderWith({ "init.lua": findDocumentedBlock("vim.lsp", "editor.md"), "script.lua": neovimScript });
  home.write("kubectl-ownership", `#!/bin/sh\nexec "${process.execPath}" "${checkout}/dist/cli.cjs" "$@"\n`, 0o755);
  const environment = { PATH: `${home.root}:${process.env.PATH}`, HOME: home.root, KUBECONFIG: cluster.kubeconfig };
  const args = ["--headless", "-u", path.join(home.root, "init.lua"), "-l", path.join(home.root, "script.lua")];
  const { code, stdout, stderr } = await runProgram(path.join(programs, "nvim"), args, { folder: root, environment });
  expect(code, stderr).toBe(0);
  expect(JSON.parse(stdout)).toEqual({
    message: expect.stringContaining("the HPA sets replicas"),
    hover: expect.stringContaining("controller"),
  });
  expect(read(root, "web.yaml")).not.toContain("replicas");
});
