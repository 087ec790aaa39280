/** Turns the steps of a CI workflow into shell texts: those of GitHub Actions, GitLab, CircleCI and Azure Pipelines. */

import { asMap, isList, isMap, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import { listShellCommands, type ShellCommand, type ShellText } from "./shell.ts";
import { createVariables, unknownMark } from "./variables.ts";

const scriptKeys: readonly string[] = ["run", "script", "before_script", "command", "bash"];
const variableKeys: readonly string[] = ["env", "variables", "environment"];

/** Aliases can repeat a long script many times. */
const maxScriptLength = 1_000_000;

export function listWorkflowCommands(text: string): readonly ShellCommand[] {
  const scripts: ShellText[] = [];
  const assignments: [name: string, value: string][] = [];
  let scriptLength = 0;

  function visit(value: Value, outerFolder: string | undefined): void {
    if (isList(value)) for (const item of value) visit(item, outerFolder);
    if (!isMap(value)) return;
    const folder =
      stringAt(value, "working-directory") ?? stringAt(value, "defaults", "run", "working-directory") ?? outerFolder;
    for (const [key, child] of value) {
      const script = scriptKeys.includes(key) ? readScript(child) : undefined;
      scriptLength += script?.length ?? 0;
      if (scriptLength > maxScriptLength) return;
      if (script !== undefined) scripts.push({ text: script, folder });
      else if (variableKeys.includes(key))
        for (const [name, variable] of asMap(child)) assignments.push([name, readVariable(variable)]);
      else visit(child, folder);
    }
  }

  for (const document of readDocumentsAsKubectl(text).documents) visit(document, undefined);
  const variables = createVariables();
  for (const [name, value] of assignments) variables.assign(name, () => value);
  const expand = (source: string): string =>
    source.replace(/\$\{\{([^{}]{0,999})\}\}/g, (_, expression: string) => {
      const [context, name = ""] = expression.trim().split(".");
      return (context === "env" ? variables.read(name) : undefined) ?? unknownMark;
    });
  return listShellCommands(
    scripts.map(({ text: script, folder }) => ({ text: expand(script), folder: folder && expand(folder) })),
    assignments,
  );
}

/** The lines of a list run in one shell. */
function readScript(value: Value): string | undefined {
  if (isList(value)) return value.filter((line) => typeof line === "string").join("\n");
  return typeof value === "string" ? value : undefined;
}

/** A fraction has lost its spelling, as the version 1.10 has, and the CI system expands what has a `$`. */
function readVariable(value: Value): string {
  if (typeof value === "string") return value.includes("$") ? unknownMark : value;
  return Number.isInteger(value) ? String(value) : unknownMark;
}
