/**
 * Reads the command with which a user deploys. Nothing is run or evaluated, and no file is read.
 *
 * `flagSyntax.ts` splits the words by the declarations in `toolFlags.ts`, and `fields.ts` turns the flags into the data
 * of `command.ts`. `printCommand.ts` prints a command back, with changes.
 */

import type {
  CommandProblem,
  DeployCommand,
  GivenFlag,
  HelmDeployCommand,
  KubectlDeployCommand,
  ToolFlag,
} from "./command.ts";
import { isOn, readCommonFields, readHelmFields, readKubectlFields } from "./fields.ts";
import {
  type ArgumentToken,
  type FlagToken,
  needsValue,
  parseFlagBoolean,
  splitArguments,
  type Word,
} from "./flagSyntax.ts";
import { listDeclaredFlags } from "./toolFlags.ts";

type Positional = Extract<ArgumentToken<ToolFlag>, { kind: "positional" }>;

const actionsByTool: Readonly<Record<DeployCommand["tool"], readonly DeployCommand["action"][]>> = {
  helm: ["upgrade", "install"],
  kubectl: ["apply"],
};

/** These make `kubectl apply` another command, which deploys nothing. */
const applySubcommands: readonly string[] = ["view-last-applied", "set-last-applied", "edit-last-applied"];

const helmPattern = /(?:^|[\\/])helm(?:-?v?([34])(?:\.\d{1,3}){0,2})?(?:\.exe)?$/;

/** Recognizes a program by its file name, such as `helm`, `./bin/helm3` or `kubectl.exe`. OpenShift's `oc` embeds kubectl. */
export function identifyTool(program: string): DeployCommand["tool"] | undefined {
  if (helmPattern.test(program)) return "helm";
  return /(?:^|[\\/])(?:kubectl|oc)(?:\.exe)?$/.test(program) ? "kubectl" : undefined;
}

/** Returns the major version that a name such as `helm3` or `helm-v4.1.0` states. */
export function readMajorFromName(program: string): number | undefined {
  const major = helmPattern.exec(program)?.[1];
  return major === undefined ? undefined : Number(major);
}

/** `words` start with the program. Returns undefined unless they are `helm upgrade`, `helm install` or `kubectl apply`. */
export function parseDeployCommand(
  words: readonly Word[],
  newerFlags: readonly ToolFlag[] = [],
): DeployCommand | undefined {
  const tool = identifyTool(words[0]?.text ?? "");
  for (const action of tool === undefined ? [] : actionsByTool[tool]) {
    const tokens = splitArguments(words, listDeclaredFlags({ action, newerFlags }));
    const [, ...positionals] = tokens.filter((token) => token.kind === "positional");
    // An unknown word before the action can only stand for flags.
    const actionIndex = positionals.findIndex(({ word }) => !word.isUnknown);
    if (positionals[actionIndex]?.word.text !== action) continue;
    const args = positionals.slice(actionIndex + 1);
    if (action === "apply" && applySubcommands.includes(args[0]?.word.text ?? "")) return undefined;
    const flagTokens = tokens.filter((token) => token.kind === "flag");
    const results = flagTokens.flatMap(readFlag);
    const flags = results.filter((result) => "value" in result);
    const parts = {
      words,
      flags,
      newerFlags,
      unknownFlags: [...new Set(flagTokens.flatMap(({ flag, spelling }) => (flag === undefined ? spelling : [])))],
      problems: [...positionals.slice(0, actionIndex).map(refuseArgument), ...results.filter((one) => "kind" in one)],
      ...readCommonFields(flags),
    };
    return action === "apply" ? completeKubectlCommand(parts, args) : completeHelmCommand(parts, action, args);
  }
  return undefined;
}

function readFlag({ flag, value }: FlagToken<ToolFlag>): readonly (GivenFlag | CommandProblem)[] {
  if (flag === undefined) return [];
  const name = `--${flag.name}`;
  if (value === undefined) {
    if (needsValue(flag)) return [{ kind: "missingValue", flag: name }];
    return [{ flag, value: { text: flag.value === undefined ? "true" : "" } }];
  }
  const choices = flag.value === undefined ? ["true", "false"] : flag.choices;
  if (choices === undefined) return [{ flag, value }];
  if (value.isUnknown) return [flag.effect === "modelled" ? { kind: "unknownValue", flag: name } : { flag, value }];
  const text = flag.value === undefined ? String(parseFlagBoolean(value.text)) : value.text;
  return [choices.includes(text) ? { flag, value: { text } } : { kind: "invalidValue", flag: name, choices }];
}

function refuseArgument({ word, start }: Positional): CommandProblem {
  return word.isUnknown ? { kind: "unknownArguments", word } : { kind: "extraArgument", index: start };
}

type CommonParts = Pick<DeployCommand, keyof HelmDeployCommand & keyof KubectlDeployCommand>;

function completeHelmCommand(
  parts: Omit<CommonParts, "tool" | "action">,
  action: HelmDeployCommand["action"],
  args: readonly Positional[],
): HelmDeployCommand {
  const { flags } = parts;
  const generatesName = parts.unmodelledFlags.some((flag) => flag === "--generate-name" || flag === "--name-template");
  const count = generatesName ? 1 : 2;
  // Where there are too many arguments, the last unknown ones most likely stand for flags, as in `web ./chart $ARGS`.
  const surplus = new Set(
    args.length > count ? args.filter(({ word }) => word.isUnknown).slice(count - args.length) : [],
  );
  const kept = args.filter((argument) => !surplus.has(argument));
  const names = kept.map(({ word }) => (word.text === "" ? undefined : word));
  const [release, chart] = generatesName || names.length === 1 ? [undefined, ...names] : names;
  const problems = [...parts.problems, ...[...surplus, ...kept.slice(count)].map(refuseArgument)];
  if (chart === undefined) problems.push({ kind: "missingChart" });
  else if (release === undefined && !generatesName) problems.push({ kind: "missingRelease" });
  return {
    ...parts,
    ...readHelmFields(flags),
    tool: "helm",
    action,
    installsIfAbsent: action === "install" || isOn(flags, "install"),
    release,
    chart,
    problems,
  };
}

function completeKubectlCommand(
  parts: Omit<CommonParts, "tool" | "action">,
  args: readonly Positional[],
): KubectlDeployCommand {
  const fields = readKubectlFields(parts.flags);
  const { files, kustomization, isRecursive } = fields;
  const problems = [...parts.problems, ...args.map(refuseArgument)];
  if (kustomization === undefined && files.length === 0) problems.push({ kind: "missingInput" });
  if (kustomization !== undefined && (files.length > 0 || isRecursive))
    problems.push({ kind: "exclusiveFlags", flags: ["--kustomize", files.length > 0 ? "--filename" : "--recursive"] });
  // Without `--server-side=false`, the user's kuberc may turn it on.
  if (parts.forcesConflicts && parts.isServerSide === false)
    problems.push({ kind: "missingFlag", flag: "--server-side", neededBy: "--force-conflicts" });
  return { ...parts, ...fields, tool: "kubectl", action: "apply", problems };
}
