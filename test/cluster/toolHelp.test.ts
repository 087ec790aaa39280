/**
 * Every flag and variable in the help of Helm, helmfile and kubectl has a known effect. When a new version fails this,
 * read in its source whether the new one can change the target, the chart or the values.
 *
 * @module-tag nightly
 */
import { execFileSync } from "node:child_process";
import path from "node:path";
import { expect, inject, test } from "vitest";
import { helmFlagsByVariable, helmPathVariablesByFlag } from "../../server/cli/flags/toolDefaults.ts";
import { toWords } from "../../shared/deployCommand/flagSyntax.ts";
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

test("every variable of helmfile has a known effect", () => {
  const folder = run("sh", path.join(import.meta.dirname, "condaPrograms.sh"), "helmfile=1.5.2").trim();
  expect(listUnknownVariables(run(path.join(folder, "helmfile"), "sync", "--help"))).toEqual([]);
});
