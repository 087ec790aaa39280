/** The defaults of `kubectl apply` in the user's kuberc, and the default manager of `--server-side`. */

import { existsSync } from "node:fs";
import path from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { composeApplyCommand } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { nameKubectl } from "../../support/kubectlVersion.ts";
import { startWorkspace } from "../../support/workspace.ts";

const manifest =
  "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: shop}\ndata: {mode: fast, a: x}\n";
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/** A ConfigMap whose `mode` was patched by hand. Without a deployer, the patch took all its keys. */
function printLive(deployer: string | undefined, operation: "Apply" | "Update"): string {
  const entry = { apiVersion: "v1", fieldsType: "FieldsV1", time: "2026-11-01T00:00:00Z" };
  const isClientSide = deployer !== undefined && operation === "Update";
  const annotationFields = isClientSide && { "f:metadata": { "f:annotations": { [`f:${lastApplied}`]: {} } } };
  const patchedKeys = { "f:mode": {}, ...(deployer === undefined && { "f:a": {} }) };
  const deployerEntry = {
    ...entry,
    manager: deployer,
    operation,
    fieldsV1: { "f:data": { "f:a": {} }, ...annotationFields },
  };
  return JSON.stringify({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: {
      name: "settings",
      namespace: "shop",
      ...(isClientSide && { annotations: { [lastApplied]: '{"data":{"mode":"fast","a":"x"}}' } }),
      managedFields: [
        ...(deployer === undefined ? [] : [deployerEntry]),
        { ...entry, manager: "kubectl-patch", operation: "Update", fieldsV1: { "f:data": patchedKeys } },
      ],
    },
    data: { mode: "slow", a: "x" },
  });
}

function printKuberc(
  flags: Readonly<Record<string, string | boolean>>,
  version = "v1beta1",
  command = "apply",
): string {
  const options = Object.entries(flags).map(([name, value]) => ({ name, default: value }));
  const commands =
    version === "v1alpha1" ? { overrides: [{ command, flags: options }] } : { defaults: [{ command, options }] };
  return JSON.stringify({ apiVersion: `kubectl.config.k8s.io/${version}`, kind: "Preference", ...commands });
}

interface Situation {
  readonly kuberc?: string;
  readonly live?: string;
  readonly flags?: string;
  readonly config?: string;
  readonly variables?: Readonly<Record<string, string>>;
}

const serverSide = printKuberc({ "server-side": "true" });
const stableServerSide = printKuberc({ "server-side": "true" }, "v1");
const everything = printKuberc({ "server-side": "true", "field-manager": "me", "force-conflicts": "1" });
const clientSideLive = printLive("kubectl-client-side-apply", "Update");

function check({ kuberc = serverSide, live = clientSideLive, flags = "", config, variables }: Situation) {
  const home = folderWith({ ".kube/kuberc": kuberc }).root;
  const { root } = folderWith({
    "settings.yaml": manifest,
    "live.json": live,
    ...(config !== undefined && { ".field-ownership.yaml": config }),
  });
  return cli(`check -f settings.yaml --live live.json ${flags}`.trim(), {
    cwd: root,
    variables: { KUBERC: path.join(home, ".kube", "kuberc"), HOME: home, ...nameKubectl(), ...variables },
  });
}

const clientSide = ["kubectl-client-side-apply", "client-side", 0] as const;
const conflicting = ["kubectl", "server-side", 1] as const;

test.each<[string, Situation, readonly [manager: string, method: string, exitCode: number]]>([
  ["server-side", {}, conflicting],
  ["v1alpha1", { kuberc: printKuberc({ "server-side": "true" }, "v1alpha1") }, conflicting],
  ["v1 with kubectl 1.38", { kuberc: stableServerSide, variables: nameKubectl(38) }, conflicting],
  ["v1 with kubectl 1.37, which skips it", { kuberc: stableServerSide }, clientSide],
  ["the first document that kubectl knows", { kuberc: `${printKuberc({}, "v9")}\n---\n${serverSide}` }, conflicting],
  ["a manager and force", { kuberc: everything }, ["me", "server-side", 0]],
  ["a manager alone", { kuberc: printKuberc({ "field-manager": "me" }) }, ["me", "client-side", 0]],
  ["another command", { kuberc: printKuberc({ "server-side": "true" }, "v1beta1", "diff") }, clientSide],
  ["a default that is not a string", { kuberc: printKuberc({ "server-side": true }) }, clientSide],
  ["a broken file", { kuberc: "{" }, clientSide],
  ["KUBERC=off", { variables: { KUBERC: "off" } }, clientSide],
  ["KUBECTL_KUBERC=False", { variables: { KUBECTL_KUBERC: "False" } }, clientSide],
  ["--server-side=false wins", { flags: "--server-side=false" }, clientSide],
  ["--force-conflicts=false wins", { kuberc: everything, flags: "--force-conflicts=false" }, ["me", "server-side", 1]],
  [
    "--field-manager wins, without force",
    { kuberc: everything, flags: "--field-manager=ci" },
    ["ci", "server-side", 1],
  ],
  ["the project wins", { config: "paths:\n  - path: settings.yaml\n    applyWith: client-side\n" }, clientSide],
  ["a pipeline's object", { kuberc: everything, live: printLive("ci", "Apply") }, ["ci", "server-side", 1]],
  ["no entry of the deployer", { live: printLive(undefined, "Apply") }, conflicting],
  [
    "no entry of the deployer, and --server-side",
    { live: printLive(undefined, "Apply"), flags: "--server-side", variables: { KUBERC: "off" } },
    conflicting,
  ],
])("%s", async (_, situation, expected) => {
  const { code, stdout } = await check({ ...situation, flags: `${situation.flags ?? ""} -o json`.trim() });
  const { objects }: JsonReport = JSON.parse(stdout);
  expect([objects[0]?.as.manager, objects[0]?.as.with, code]).toEqual(expected);
});

test.each([
  [printKuberc({ "server-side": "true" }, "v2"), "has no Preference of a known version"],
  ["{", "cannot be read"],
])("a kuberc that is not understood is a gap: %s", async (kuberc, problem) => {
  const { code, stdout, stderr } = await check({ kuberc, flags: "--strict" });
  expect(stdout + stderr).toContain(`kuberc, ${problem}`);
  expect(code).toBe(1);
});

test("a kuberc of comments is no gap", async () => {
  expect((await check({ kuberc: "# nothing yet\n", flags: "--strict" })).code).toBe(0);
});

test.each([serverSide, everything])("the stated reason names the kuberc: %#", async (kuberc) => {
  const { stdout, stderr } = await check({ kuberc });
  expect(stdout + stderr).toMatch(/by the defaults of apply in your kuberc, .*kuberc\)/);
});

test.each([
  [32, { KUBECTL_KUBERC: "true" }, false],
  [33, {}, false],
  [33, { KUBECTL_KUBERC: "true" }, true],
  [34, { KUBERC: "/absent" }, true],
  [34, { HOME: "/absent" }, false],
  [35, { HOME: "/absent" }, true],
])("kubectl 1.%i with %j reads the kuberc: %s", async (minor, variables, isRead) => {
  expect((await check({ variables: { ...nameKubectl(minor), ...variables } })).code).toBe(isRead ? 1 : 0);
});

test.each([true, false])(
  "the editor reads the kuberc and asks kubectl only in a trusted workspace (%s)",
  async (trusted) => {
    vi.stubEnv("KUBERC", folderWith().write("kuberc", serverSide));
    const kubectl = folderWith().write("kubectl", '#!/bin/sh\n: > "$0.ran"\n', 0o755);
    vi.stubEnv("KUBECTL_OWNERSHIP_KUBECTL", kubectl);
    onTestFinished(() => void vi.unstubAllEnvs());
    const files = { "settings.yaml": manifest, "live/settings.json": clientSideLive };
    const { editor, open } = await startWorkspace(files, { connected: [], trusted });
    const uri = await open("settings.yaml");
    const diagnostics = await editor.until(
      () => editor.diagnostics(uri),
      ({ length }) => length > 0,
    );
    expect(diagnostics.some(({ code }) => code === "apply-conflict")).toBe(trusted);
    await vi.waitFor(() => expect(existsSync(`${kubectl}.ran`)).toBe(trusted), 10_000);
  },
);

test("a printed apply overrides the defaults that would change it", () => {
  const target = { source: { from: "file", file: "live.json" }, namespace: undefined } as const;
  const defaults = { file: "kuberc", manager: "me", isServerSide: true, forcesConflicts: true };
  expect(composeApplyCommand(target, { manager: "kubectl", force: false, source: ["-f", "a.yaml"], defaults })).toBe(
    "kubectl apply --server-side --force-conflicts=false --field-manager=kubectl -f a.yaml",
  );
});
