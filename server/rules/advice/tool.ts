/** Builds the flags and kubectl commands that appear in advice text. A deployer's own options are in `ApplyPolicy.advice`. */
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { composeCommandLine, composeKubectlCommand, formatResourceArgument } from "../../../shared/ownership/kubectlCommands.ts";
import { getForceConflictsOption } from "../../../shared/ownership/managers.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";

/** The flag or option that overrides conflicts, on one line; undefined where none is known. */
export function getForceOption({ applier }: Snapshot): string | undefined {
  const forceMethod = applier.decided ? getForceConflictsOption(applier.manager) : undefined;
  return forceMethod?.tool === "kubectl" ? "--force-conflicts" : forceMethod?.text.replace(/\s+/g, " ");
}

/** The arguments of one kubectl call. */
type KubectlArgs = readonly string[];

/**
 * Formats a pipeline of kubectl commands for the live object, in backticks, with its kubeconfig, context and namespace. An object saved in
 * a file has no context, so the text then reminds the user to choose the cluster. Returns undefined if the command line would not be safe
 * to copy.
 */
export function formatKubectlPipeline(
  { live, kind }: Snapshot,
  buildArgs: (resource: string) => readonly KubectlArgs[],
): string | undefined {
  if (live.state !== "live") return undefined;
  const target = { source: live.source, namespace: kind.namespaced ? stringAt(live.live.object, "metadata", "namespace") : undefined };
  const resource = formatResourceArgument(live);
  const commands = buildArgs(resource).map((args) =>
    (args.includes("--local") ? composeCommandLine(["kubectl", ...args]) : composeKubectlCommand(target, args))?.trimEnd(),
  );
  const commandLine = commands.join(" | ");
  // Messages are shown with their whitespace collapsed, and a backtick would end the quotation early.
  if (resource.startsWith("-") || commands.includes(undefined) || /`|\s\s/.test(commandLine)) return undefined;
  return `\`${commandLine}\`${live.source.from === "file" ? " against its cluster" : ""}`;
}
