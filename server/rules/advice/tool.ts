/** The flags and commands that advice quotes. A deployer's own options are in `ApplyPolicy.advice`. */
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { composeCommandLine, composeKubectl, formatResourceArgument } from "../../../shared/ownership/kubectlCommands.ts";
import { getForceMethod } from "../../../shared/ownership/managers.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";

/** The flag or option that overrides conflicts, on one line; undefined where none is known. */
export function getForceOption({ applier }: Snapshot): string | undefined {
  const forceMethod = applier.decided ? getForceMethod(applier.manager) : undefined;
  return forceMethod?.tool === "kubectl" ? "--force-conflicts" : forceMethod?.text.replace(/\s+/g, " ");
}

/** The arguments of one kubectl call. */
type Arguments = readonly string[];

/**
 * A pipeline of kubectl calls about the live object, in backticks, with its kubeconfig, context and namespace. A saved object has no context, so
 * the text then reminds the user to choose it. Undefined where the line could not be copied safely.
 */
export function quoteCommand({ live, kind }: Snapshot, build: (resource: string) => readonly Arguments[]): string | undefined {
  if (live.state !== "live") return undefined;
  const target = { source: live.source, namespace: kind.namespaced ? stringAt(live.live.object, "metadata", "namespace") : undefined };
  const resource = formatResourceArgument(live);
  const calls = build(resource).map((args) =>
    (args.includes("--local") ? composeCommandLine(["kubectl", ...args]) : composeKubectl(target, args))?.trimEnd(),
  );
  const line = calls.join(" | ");
  // Messages are shown with their whitespace collapsed, and a backtick would end the quotation early.
  if (resource.startsWith("-") || calls.includes(undefined) || /`|\s\s/.test(line)) return undefined;
  return `\`${line}\`${live.source.from === "file" ? " against its cluster" : ""}`;
}
