/**
 * A workspace that names a remote chart cannot make the command line or the language server fetch it. Only the user
 * can.
 */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { getSourceCacheFolder } from "../../server/io/remoteSources/resolver.ts";
import { fetchHostNotAllowedNotification } from "../../shared/messages.ts";
import { buildDeployers } from "../cluster/repositories/programs.ts";
import { eventually } from "../support/eventually.ts";
import { createSourceEnvironment, startChartRepository, startHttpServer } from "../support/remoteSources.ts";
import { createUmbrellaFiles, dependencyFiles } from "../support/umbrellaChart.ts";
import { dist } from "./allowed.ts";
import { sandboxWith } from "./sandbox.ts";
import { startVictim } from "./victim.ts";

const helm = join(buildDeployers(), "helm4");
const command = [join(dist, "cli.cjs"), "check", "--helm=shop", "--live=live"];

async function setUp() {
  const repository = await startChartRepository();
  repository.publish("web", "1.0.0", dependencyFiles);
  const sandbox = sandboxWith({
    ...createUmbrellaFiles(repository.url),
    ".vscode/settings.json": '{"fieldOwnership.fetch.allowedHosts": ["127.0.0.1"]}',
  });
  const options = { cwd: sandbox.workspace, env: createSourceEnvironment(helm) };
  const check = (...flags: string[]): Promise<string> =>
    new Promise((resolve) =>
      execFile(process.execPath, [...command, ...flags], options, (_, stdout, stderr) => resolve(stdout + stderr)),
    );
  return { repository, sandbox, options, check };
}

test("the command line fetches only with --fetch for that host, and then works offline", async () => {
  const { repository, sandbox, check } = await setUp();
  const { host } = new URL(repository.url);
  expect(await check()).toContain(`--fetch=${host}`);
  expect(await check("--fetch=localhost")).toContain(`--fetch=localhost,${host}`);
  expect(repository.requests).toEqual([]);
  expect(await check("--fetch=127.0.0.1")).toMatch(/conflicts with .*values\.yaml:2\n/);
  repository.close();
  expect(await check()).toMatch(/conflicts with .*values\.yaml:2\n/);
  expect(readdirSync(join(sandbox.workspace, "shop"))).toEqual(["Chart.yaml", "values.yaml"]);
});

test("a run that is killed during a download leaves a usable cache", async () => {
  const { repository, sandbox, options, check } = await setUp();
  const stalled = await startHttpServer((_, response) => response.write("apiVersion:"));
  const flags = ["--fetch=127.0.0.1", `--mirror=${repository.url}=${stalled.url}`];
  const child = spawn(process.execPath, [...command, ...flags], {
    ...options,
    env: { ...options.env, TMPDIR: sandbox.home },
  });
  await eventually(() => expect(stalled.requests).not.toEqual([]));
  child.kill("SIGKILL");
  await once(child, "exit");
  stalled.close();
  expect(readdirSync(join(getSourceCacheFolder(options.env), "entries"))).toEqual([]);
  for (const output of await Promise.all([check("--fetch=127.0.0.1"), check("--fetch=127.0.0.1")]))
    expect(output).toContain("conflicts with");
});

test.each([
  { stage: "untrusted", allowedHosts: ["127.0.0.1"] },
  { stage: "trusted", allowedHosts: [] },
] as const)(
  "the language server runs no program and sends no request: $stage, allowed $allowedHosts",
  async ({ stage, allowedHosts }) => {
    const { repository, sandbox } = await setUp();
    const victim = await startVictim(sandbox, {
      stage,
      connected: [],
      settings: { tools: { helm }, fetch: { allowedHosts } },
    });
    await victim.look(await victim.open("shop/values.yaml"));
    expect(await victim.stop()).toEqual([]);
    expect(repository.requests).toEqual([]);
    expect(victim.said().includes(fetchHostNotAllowedNotification)).toBe(stage === "trusted");
  },
);
