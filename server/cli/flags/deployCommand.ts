/**
 * Reads the user's own `helm` or `kubectl apply` command after `--`. It is never run. Its flags become values of this
 * program's flags, so both forms share all that follows.
 */

import { kubectlManager } from "../../../shared/apply/lastApplied.ts";
import type {
  DeployCommand,
  GivenFlag,
  HelmDeployCommand,
  KubectlDeployCommand,
} from "../../../shared/deployCommand/command.ts";
import { listFlagsWithEffect } from "../../../shared/deployCommand/fields.ts";
import { type FlagSyntax, splitArguments, toWords } from "../../../shared/deployCommand/flagSyntax.ts";
import { parseDeployCommand } from "../../../shared/deployCommand/parseCommand.ts";
import { changeDeployCommand } from "../../../shared/deployCommand/printCommand.ts";
import { kubectlClientSideManager } from "../../../shared/ownership/owners/managerTable.ts";
import { findCommandError } from "./deployCommandErrors.ts";
import { applyMethodFlags, inputFlags, managerFlags } from "./flagGroups.ts";
import { type ParsedFlags, UsageError } from "./flags.ts";
import { chartFlags, requireKubeconfigCluster, toOwnFlagName } from "./helmFlags.ts";
import { type CommandLineContext, startsWithTool } from "./otherCommands.ts";
import { listHelmDefaults, listToolDefaults } from "./toolDefaults.ts";

/** Separates this program's arguments from a command of Helm or kubectl. `trailingArgs` are all that follow `--`. */
export function splitOffCommand(
  args: readonly string[],
  flags: readonly FlagSyntax[],
  cwd: string,
): { readonly ownArgs: readonly string[]; readonly trailingArgs: readonly string[]; readonly hasTool: boolean } {
  const terminator = splitArguments(toWords(args), flags).find(({ kind }) => kind === "terminator");
  const trailingArgs = args.slice(terminator?.end ?? args.length);
  const hasTool = startsWithTool(trailingArgs, cwd);
  return { ownArgs: hasTool ? args.slice(0, terminator?.start) : args, trailingArgs, hasTool };
}

/** Returns the flags with those that the command stands for. Throws a `UsageError` if it cannot be predicted. */
export function addDeployCommand(
  ownFlags: ParsedFlags,
  typedCommand: DeployCommand,
  { variables }: CommandLineContext,
): ParsedFlags {
  requireNoError(typedCommand, "");
  refuseOwnApplyFlags(ownFlags);
  const command = addFlags(typedCommand, listOwnTargetFlags(typedCommand, ownFlags));
  const defaults = listToolDefaults(command, { ...process.env, ...variables });
  const effective = addFlags(command, defaults.flags);
  requireNoError(effective, ` (with the defaults of ${defaults.source})`);
  requireKubeconfigCluster(effective.connection.overridingFlags, ownFlags);
  const values = effective.action === "apply" ? listKubectlValues(effective) : listHelmValues(effective);
  return ownFlags.withDefaults(values, command);
}

/**
 * Follows the variables that say as whom Helm connects, where `--helm` or `--helmfile` stands for a command. Those for
 * the namespace and the context are left to `toWorkspaceOptions`, since a release's own wins over them.
 */
export function addHelmVariables(ownFlags: ParsedFlags, { variables }: CommandLineContext): ParsedFlags {
  if (["helm", "helmfile"].every((name) => ownFlags.getString(name) === undefined)) return ownFlags;
  const defaults = listHelmDefaults({ ...process.env, ...variables }).map(([name, value]) => `--${name}=${value}`);
  const { flags = [] } = parseDeployCommand(toWords(["helm", "upgrade", ...defaults])) ?? {};
  const overridingFlags = listFlagsWithEffect(flags, "connection").map((flag) => `${flag}, from your HELM_ variables,`);
  requireKubeconfigCluster(overridingFlags, ownFlags);
  return ownFlags.withDefaults(listEffectiveValues(flags.filter(({ flag }) => flag.name.startsWith("kube-as-"))));
}

function requireNoError(command: DeployCommand, suffix: string): void {
  const error = findCommandError(command);
  if (error !== undefined) throw new UsageError(error + suffix);
}

function addFlags(command: DeployCommand, add: readonly string[]): DeployCommand {
  return parseDeployCommand(changeDeployCommand(command, { add }), command.newerFlags) ?? command;
}

/** These say how to look at the apply. All other flags of their groups say what the apply is. */
const observingFlagNames: readonly string[] = [
  "fetch",
  "mirror",
  "kube-version",
  "api-versions",
  "released",
  "read-release",
];

/** A flag outside the command would make the check differ from what the user then runs. */
function refuseOwnApplyFlags(ownFlags: ParsedFlags): void {
  if (ownFlags.positionals.length > 0)
    throw new UsageError("the command after -- names its own inputs: remove the paths before it");
  if (ownFlags.getBoolean("use-file-context"))
    throw new UsageError("the command after -- does not read .field-ownership.yaml: name the context in it");
  const applyFlag = [...inputFlags.flags, ...managerFlags.flags, ...applyMethodFlags.flags].find(
    ({ name }) => !observingFlagNames.includes(name) && ownFlags.list(name).length > 0,
  );
  if (applyFlag !== undefined)
    throw new UsageError(`--${applyFlag.name} describes the apply: say that in the command after --`);
}

/** A cluster that is named before `--` joins the command, so that a printed command reaches the one that was checked. */
function listOwnTargetFlags(
  { action, namespace, connection }: DeployCommand,
  ownFlags: ParsedFlags,
): readonly string[] {
  const targets = [
    { name: "namespace", given: namespace },
    { name: "kubeconfig", given: connection.kubeconfig },
    { name: action === "apply" ? "context" : "kube-context", given: connection.context },
  ];
  return targets.flatMap(({ name, given }) => {
    const value = ownFlags.getString(toOwnFlagName(name));
    if (value === undefined || value === given?.text) return [];
    if (given === undefined) return `--${name}=${value}`;
    throw new UsageError(`--${toOwnFlagName(name)} differs from that of the command after --: remove one of them`);
  });
}

type FlagValue = readonly [name: string, value: string];

/** Keeps the values that count: every one of a list, and else the last. An empty value is the same as none. */
function listEffectiveValues(flags: readonly GivenFlag[]): readonly FlagValue[] {
  const lastByName = new Map(flags.map((given) => [given.flag.name, given]));
  return flags
    .filter((given) => given.value.text !== "" && (given.flag.isList || given === lastByName.get(given.flag.name)))
    .map(({ flag, value }) => [toOwnFlagName(flag.name), value.text]);
}

function listHelmValues({ release, chart, flags, isServerSide }: HelmDeployCommand): readonly FlagValue[] {
  // Helm's `--verify` and `--output` are not the flags that this program has by those names.
  const isRead = ({ flag }: GivenFlag): boolean =>
    flag.name === "server-side"
      ? isServerSide !== undefined
      : flag.effect === "modelled" || chartFlags.some(({ name }) => name === flag.name);
  return [["helm", chart?.text ?? ""], ["release", release?.text ?? ""], ...listEffectiveValues(flags.filter(isRead))];
}

/** The command decides the method, the manager and force, so none of them is left to detection. */
function listKubectlValues(command: KubectlDeployCommand): readonly FlagValue[] {
  const { isServerSide = false, forcesConflicts = false, fieldManager, flags } = command;
  if (forcesConflicts && !isServerSide)
    throw new UsageError("kubectl apply takes --force-conflicts only with --server-side");
  return [
    ...listEffectiveValues(flags.filter(({ flag }) => flag.effect === "modelled" && flag.name !== "dry-run")),
    ["server-side", String(isServerSide)],
    ["force-conflicts", String(forcesConflicts)],
    ["field-manager", fieldManager?.text ?? (isServerSide ? kubectlManager : kubectlClientSideManager)],
  ];
}
