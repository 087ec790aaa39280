/**
 * Every flag and variable in the help of Helm, helmfile and kubectl has a known effect. When a new version fails this,
 * read in its source whether the new one can change the target, the chart or the values.
 *
 * @module-tag nightly
 */
import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, inject, test } from "vitest";
import { helmfileFlags } from "../../server/cli/flags/helmfileCommand.ts";
import { helmFlagsByVariable, helmPathVariablesByFlag } from "../../server/cli/flags/toolDefaults.ts";
import { type FlagSyntax, toWords } from "../../shared/deployCommand/flagSyntax.ts";
import { listHelpCommands, parseHelpFlags } from "../../shared/deployCommand/helpFlags.ts";
import { parseDeployCommand } from "../../shared/deployCommand/parseCommand.ts";
import { flagsByAction } from "../../shared/deployCommand/toolFlags.ts";

const run = (program: string, ...args: readonly string[]): string => execFileSync(program, args, { encoding: "utf8" });
const findProgram = (name: string): string =>
  name === "kubectl" ? inject("clusterAddress").kubectlPath : path.join(inject("deployers"), name);

test.each(["helm3 upgrade", "helm3 install", "helm4 upgrade", "helm4 install", "kubectl apply"])(
  "every flag of %s is declared",
  (line) => {
    const [name = "", ...words] = line.split(" ");
    const command = parseDeployCommand(toWords([name, ...words])) ?? expect.unreachable();
    const help = listHelpCommands(command).map((args) => run(findProgram(name), ...args));
    const listed = parseHelpFlags(command.tool, help.join("\n")).map((flag) => flag.name);
    const declared = ["help", ...flagsByAction[command.action].map((flag) => flag.name)];
    expect(listed).toContain("namespace");
    expect(listed.filter((flag) => !declared.includes(flag))).toEqual([]);
  },
);

const variablesByEffect = {
  followed: [
    ...Object.keys(helmFlagsByVariable),
    ...helmPathVariablesByFlag.values(),
    ...["HELM_CACHE_HOME", "HELM_CONFIG_HOME", "HELM_DRIVER"],
    ...["HELMFILE_NAMESPACE", "HELMFILE_KUBE_CONTEXT", "HELMFILE_ENVIRONMENT", "HELMFILE_HELM_BINARY"],
  ],
  /** They serve only what is reported as not checked: plugins, a release in SQL, and a kustomization as a chart. */
  gap: [
    ...["HELM_DATA_HOME", "HELM_PLUGINS", "HELM_NO_PLUGINS", "HELM_DRIVER_SQL_CONNECTION_STRING"],
    "HELMFILE_KUSTOMIZE_BINARY",
  ],
  none: [
    ...["HELM_BIN", "HELM_DEBUG", "HELM_COLOR", "HELM_MAX_HISTORY", "HELM_BURST_LIMIT", "HELM_QPS"],
    ...["HELMFILE_DEBUG", "HELMFILE_QUIET", "HELMFILE_LOG_LEVEL", "HELMFILE_NO_COLOR", "HELMFILE_CONCURRENCY"],
    ...["HELMFILE_REPO_RETRIES", "HELMFILE_OTEL_TRACING", "HELMFILE_INTERACTIVE"],
    // The check is given its helmfile by name, which overrides this.
    "HELMFILE_FILE_PATH",
  ],
};

function listUnknownVariables(help: string): readonly string[] {
  const listed = help.match(/\bHELM(?:FILE)?_[A-Z_]+/g) ?? expect.unreachable();
  return listed.filter((name) => !Object.values(variablesByEffect).flat().includes(name));
}

test.each(["helm3", "helm4"])("every variable of %s has a known effect", (name) => {
  expect(listUnknownVariables(run(findProgram(name), "--help") + run(findProgram(name), "env"))).toEqual([]);
});

const findHelmfile = (): string =>
  path.join(run("sh", path.join(import.meta.dirname, "condaPrograms.sh"), "helmfile=1.5.2").trim(), "helmfile");

test("every variable of helmfile has a known effect", () => {
  expect(listUnknownVariables(run(findHelmfile(), "sync", "--help"))).toEqual([]);
});

test.each(["apply", "sync"])("every flag of helmfile %s is declared, with its syntax", (action) => {
  const describe = ({ name, short = "", value }: FlagSyntax) => `${name} ${short} ${value !== undefined}`;
  const listed = parseHelpFlags("helm", run(findHelmfile(), action, "--help")).map(describe);
  expect(listed).toContain("environment e true");
  expect(listed.filter((flag) => !helmfileFlags.map(describe).includes(flag))).toEqual([]);
});

test("helmfile build takes every flag that is said to be in its output", () => {
  const listed = parseHelpFlags("helm", run(findHelmfile(), "build", "--help")).map(({ name }) => name);
  expect(helmfileFlags.filter(({ name, effect }) => effect === "built" && !listed.includes(name))).toEqual([]);
});

const kubectlVariablesByEffect = {
  followed: [
    ...["KUBECONFIG", "KUBERC", "KUBECTL_KUBERC", "HOME", "HOMEDRIVE", "HOMEPATH", "USERPROFILE", "NO_PROXY"],
    ...["KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT", "POD_NAMESPACE"],
  ],
  /** The first serves only where no kubeconfig names a server, the second only `--applyset`. The check refuses both. */
  gap: ["KUBERNETES_MASTER", "KUBECTL_APPLYSET"],
  none: [
    ...["LANG", "LC_ALL", "LC_MESSAGES", "TERM", "NO_COLOR", "WT_SESSION", "SHELL", "PATH", "KUBECACHEDIR"],
    ...["KUBECTL_EXTERNAL_DIFF", "KUBECTL_REMOTE_COMMAND_WEBSOCKETS", "KUBECTL_PORT_FORWARD_WEBSOCKETS"],
    ...["KUBE_CLIENT_BACKOFF_BASE", "KUBE_CLIENT_BACKOFF_DURATION", "KUBE_WATCHLIST_INCONSISTENCY_DETECTOR"],
    ...["KUBE_PATCH_CONVERSION_DETECTOR", "KUBE_CACHE_MUTATION_DETECTOR"],
    ...["DISABLE_HTTP2", "HTTP2_READ_IDLE_TIMEOUT_SECONDS", "HTTP2_PING_TIMEOUT_SECONDS"],
  ],
};

// kubectl's help lists no variable, so they are read from the packages that the tests' kubectl is built from.
test("every variable of kubectl has a known effect", () => {
  const folders = run("sh", path.join(import.meta.dirname, "listKubectlSources.sh"))
    .trim()
    .split("\n");
  const sources = folders.flatMap((folder) =>
    globSync("*.go", { cwd: folder, exclude: ["*_test.go"] }).map((file) =>
      readFileSync(path.join(folder, file), "utf8"),
    ),
  );
  const names = sources.flatMap((source) =>
    [...source.matchAll(/(?:(?:Getenv|LookupEnv)\(|(?:FeatureGate|EnvVar|envBackoff\w+) += )"([A-Z_\d]+)"/g)].map(
      ([, name]) => name,
    ),
  );
  expect(names).toContain("POD_NAMESPACE");
  expect(
    names.filter(
      (name) =>
        !Object.values(kubectlVariablesByEffect)
          .flat()
          .includes(name ?? ""),
    ),
  ).toEqual([]);
});
