/** Turns the steps of a CI workflow into shell texts: those of GitHub Actions, GitLab, CircleCI and Azure Pipelines. */

import { asMap, isList, isMap, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import { type GivenVariable, listShellCommands, type ShellCommand, type ShellText } from "./shell.ts";
import { type Blocks, createVariables, enterBlock, unknownMark } from "./variables.ts";

const scriptKeys: readonly string[] = ["run", "script", "before_script", "command", "bash"];
const conditionKeys: readonly string[] = ["if", "rules", "when", "condition"];
const variableKeys: readonly string[] = ["env", "variables", "environment"];

/** Aliases can repeat a long script many times. */
const maxScriptLength = 1_000_000;

export function listWorkflowCommands(text: string): readonly ShellCommand[] {
  const scripts: Required<ShellText>[] = [];
  const assignments: GivenVariable[] = [];
  let scriptLength = 0;

  function visit(value: Value, outer: Required<Omit<ShellText, "text">>): void {
    if (isList(value)) for (const item of value) visit(item, outer);
    if (!isMap(value)) return;
    const folder =
      stringAt(value, "working-directory") ?? stringAt(value, "defaults", "run", "working-directory") ?? outer.folder;
    const blocks = enterBlock(outer.blocks, value);
    const isConditional = outer.isConditional || conditionKeys.some((key) => value.has(key));
    const place = { folder, blocks, isConditional };
    for (const [key, child] of value) {
      const script = scriptKeys.includes(key) ? readScript(child) : undefined;
      scriptLength += script?.length ?? 0;
      if (scriptLength > maxScriptLength) return;
      if (script !== undefined) scripts.push({ text: script, ...place });
      else if (variableKeys.includes(key))
        for (const [name, variable] of asMap(child)) assignments.push({ name, blocks, value: readVariable(variable) });
      else visit(child, place);
    }
  }

  for (const document of readDocumentsAsKubectl(text).documents)
    visit(document, { folder: undefined, blocks: [], isConditional: false });
  const variables = createVariables();
  for (const { name, blocks, value } of assignments) variables.assign(name, blocks, () => value);
  const expand = (source: string, blocks: Blocks): string =>
    source.replace(/\$\{\{([^{}]{0,999})\}\}/g, (_, expression: string) => {
      const [context, name = ""] = expression.trim().split(".");
      return (context === "env" ? variables.readIn(blocks)(name) : undefined) ?? unknownMark;
    });
  return listShellCommands(
    scripts.map((script) => ({
      ...script,
      text: expand(script.text, script.blocks),
      folder: script.folder && expand(script.folder, script.blocks),
    })),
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
