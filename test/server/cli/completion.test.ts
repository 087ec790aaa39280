/** The answers to a shell's requests. test/cluster/completion.test.ts presses Tab in the real shells. */
import { expect, onTestFinished, test } from "vitest";
import { commands } from "../../../server/cli/commands/index.ts";
import { isListed } from "../../../server/cli/flags/flags.ts";
import { createCluster } from "../../../server/io/cluster/cluster.ts";
import type { Cluster } from "../../../server/io/cluster/ports.ts";
import { startApiServer } from "../../support/apiServer.ts";
import { cli } from "../../support/cli.ts";
import { createFakeCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";

const createObject = (apiVersion: string, kind: string, namespace: string | undefined, name: string): object => ({
  apiVersion,
  kind,
  metadata: { name, namespace },
});
const unsafeNames = [
  "$(touch x)",
  "`x`",
  "a b",
  "a;b",
  "a\nb",
  "a\tb",
  ":1",
  "-f",
  "a'b",
  "a*",
  "a\u202e",
  "a\u001b[2J",
];
const items = [
  ...["web", "worker"].map((name) => createObject("apps/v1", "Deployment", "shop", name)),
  createObject("apps/v1", "Deployment", "blog", "wiki"),
  createObject("v1", "Namespace", undefined, "shop"),
  createObject("shop.example.org/v1", "Widget", "shop", "blue"),
  ...["system:viewer", ...unsafeNames].map((name) =>
    createObject("rbac.authorization.k8s.io/v1", "ClusterRole", undefined, name),
  ),
];
const { root: cwd } = folderWith({ "live.json": JSON.stringify({ apiVersion: "v1", kind: "List", items }) });

/** The candidates without their descriptions, and the directive. Without `client`, asking a cluster fails the test. */
async function complete(line: string, client?: Cluster): Promise<readonly string[]> {
  const { code, stdout, stderr } = await cli(`__complete ${line}`, {
    cwd,
    variables: { HOME: cwd },
    ...(client && { client }),
  });
  expect([code, stderr]).toEqual([0, ""]);
  return stdout.match(/^[^\t\n]+/gm) ?? [];
}

test.each([
  ["ex", "extract explain explain-write :4"],
  ["-n shop bl", "blame :4"],
  ["help bl", "blame :4"],
  ["nothing ", ":4"],
  ["-", "--help --version :4"],
  ["blame --s", "--selector --show-status --show-hidden :4"],
  ["check --atom", ":4"],
  ["blame -o ", "text json :4"],
  ["check -o g", "github gitlab :4"],
  ["check --output=j", "json :4"],
  ["check -o=j", "json :4"],
  ["check --strict=", "true false :4"],
  ["check --fail-on d", "data-loss :4"],
  ["check --nope=", ":4"],
  ["check --nope -o ", ":4"],
  ["check --field-manager --", ":4"],
  ["check -Rf ", ":0"],
  ["check --strict ", ":0"],
  ["check -- --", ":0"],
  ["check --helm ", ":0"],
  ["check --helm web -f ", ":0"],
  ["check -k ", ":16"],
  ["fix --keep-live ", ":4"],
  ["fix --keep-live --wr", "--write :4"],
  ["lsp ", ":4"],
  ["completion ", "bash zsh fish powershell kubectl :4"],
  ["blame --live live.json -n ", "shop :4"],
  ["blame --live live.json ", "clusterrole deployment namespace widget.shop.example.org :4"],
  ["blame --live live.json deploy,na", "deploy,namespace :4"],
  ["blame --live live.json -n shop deploy ", "web worker :4"],
  ["blame --live live.json -n shop deploy web ", "worker :4"],
  ["blame --live ~/live.json deploy/wi", "deploy/wiki :4"],
  ["blame --live live.json deploy/web wid", "widget.shop.example.org/ :6"],
  ["extract --live live.json widget ", "blue :4"],
  ["explain-write --live live.json widget/", "widget/blue :4"],
  ["blame --live gone.json deploy ", ":4"],
  ["blame --live - deploy ", ":4"],
])("%j is completed by %s", async (line, answer) => {
  expect((await complete(line)).join(" ")).toBe(answer);
});

test("every command is offered with its summary", async () => {
  expect((await cli("__complete ")).stdout).toBe(
    `${commands.map(({ name, summary }) => `${name}\t${summary}\n`).join("")}:4\n`,
  );
});

test.each(commands)("$name offers the flags of its help", async ({ name, flags }) => {
  expect(await complete(`${name} --`)).toEqual([
    ...flags.filter(isListed).map((flag) => `--${flag.name}`),
    "--help",
    "--version",
    ":4",
  ]);
});

test("a name that a shell could run or misread is not offered", async () => {
  const { stdout } = await cli("__complete blame --live live.json clusterrole ", { cwd });
  expect(stdout).toBe("system:viewer\n:4\n");
  const client = {
    ...createFakeCluster().cluster,
    listContexts: () => [...unsafeNames, "arn:aws:eks:eu-west-1:1:cluster/prod", "ann@dev"],
  };
  expect(await complete("check --context ", client)).toEqual(["arn:aws:eks:eu-west-1:1:cluster/prod", "ann@dev", ":4"]);
});

test("without a kubeconfig, the built-in types are left", async () => {
  const client = { ...createFakeCluster().cluster, describe: () => ({ problem: "there is no kubeconfig" }) };
  expect(await complete("blame dep", client)).toEqual(["deployment", ":4"]);
  expect(await complete("audit svc,dep", client)).toEqual(["svc,deployment", ":4"]);
  expect(await complete("blame deployment ", client)).toEqual([":4"]);
});

test("a cluster that never answers ends the request", async () => {
  const server = await startApiServer();
  onTestFinished(() => server.close());
  for (const root of ["/api", "/apis"]) server.answer(root, { open: () => undefined });
  const line = `blame --kubeconfig ${server.kubeconfig()} --request-timeout 200ms deployment `;
  expect(await complete(line, createCluster())).toEqual([":4"]);
});

test.each(["completion", "completion tcsh", "completion bash zsh"])("%s names the shells", async (line) => {
  expect(await cli(line)).toEqual({
    code: 2,
    stdout: "",
    stderr: expect.stringContaining("bash, zsh, fish, powershell"),
  });
});
