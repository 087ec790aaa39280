/** Reads the flags that Helm or kubectl lists in its help. */

import type { DeployCommand, ToolFlag } from "./command.ts";

/** Matches a line such as `  -f, --values strings   specify …` or `      --wait Strategy[=watcher]   wait …`. */
const helmFlagPattern = /^ {2}(?:-(\w), | {4})--([\w-]{1,60})(?: ([^\s[]{1,60}))?(\[=\S{1,60})? {2}/gm;

/** Matches a line such as `    -f, --filename=[]:`, in which the default follows the name. */
const kubectlFlagPattern = /^ {2,6}(?:-(\w), )?--([\w-]{1,60})=(.{0,200}):\r?$/gm;

/** Lists the arguments with which the tool prints the command's flags. kubectl has a page for those of all commands. */
export function listHelpCommands({ tool, action }: DeployCommand): readonly (readonly string[])[] {
  return [[action, "--help"], ...(tool === "kubectl" ? [["options"]] : [])];
}

/** Nothing is known of what such a flag does, so its value may be a login. */
export function parseHelpFlags(tool: DeployCommand["tool"], help: string): readonly ToolFlag[] {
  const valueSyntax = { value: "VALUE", isCredential: true };
  const declare = (name: string, short: string | undefined): ToolFlag => ({
    name,
    ...(short && { short }),
    effect: "unknown",
  });
  if (tool === "helm")
    return [...help.matchAll(helmFlagPattern)].map(([, short, name = "", type, omittedValue]) => ({
      ...declare(name, short),
      ...(type !== undefined && { ...valueSyntax, isValueOptional: omittedValue !== undefined }),
    }));
  // kubectl's help does not say whether a value may be omitted. `apply` has no arguments, so a word that follows is one.
  return [...help.matchAll(kubectlFlagPattern)].map(([, short, name = "", defaultValue]) => ({
    ...declare(name, short),
    ...(defaultValue !== "true" &&
      defaultValue !== "false" && { ...valueSyntax, isValueOptional: true, takesNextArgument: true }),
  }));
}
