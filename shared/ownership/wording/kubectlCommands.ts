/**
 * Builds kubectl command lines for the user to review, copy and run.
 * Invariants: every argument is quoted for the user's shell, and is inert in PowerShell and fish. No command is
 * produced if it would contain terminal control or hidden characters. A command can change only the intended object: it
 * names the context and namespace that the object was read from, and a patch for a saved object, whose context is
 * unknown, tests the uid.
 */

import { kubectlManager } from "../../apply/lastApplied.ts";
import { equalValues } from "../../fieldpath/compare.ts";
import { printJson } from "../../fieldpath/json.ts";
import { toJsonPointer } from "../../fieldpath/jsonPointer.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { stringAt, type Value } from "../../fieldpath/value.ts";
import { type KeyPath, valueAtKeyPath } from "../../manifest/setValue.ts";
import { groupBy } from "../../util/collections.ts";
import { getShellSyntax } from "../../util/shellQuoting.ts";
import type { CommandEffect } from "../model/commandEffect.ts";
import type { AdvisedCommand, PatchCommand } from "../model/finding.ts";
import type { KubectlDefaults, LiveObject, LiveSource, Snapshot } from "../model/snapshot.ts";

/** The cluster and namespace that a command targets. */
export interface KubectlTarget {
  readonly source: LiveSource;
  readonly namespace: string | undefined;
}

/** A command target with the up-to-date live object. */
export interface KubectlObjectTarget extends KubectlTarget {
  readonly live: LiveObject;
  /** The field manager of a patch, in place of kubectl's default. */
  readonly manager?: string;
}

/** Returns undefined if no command is safe: the object's current state is unknown, or it was saved without its uid. */
export function toKubectlObjectTarget({ live }: Pick<Snapshot, "live">): KubectlObjectTarget | undefined {
  if (live.state !== "live" || live.stale !== undefined || live.live.problems.length > 0) return undefined;
  if (live.source.from === "file" && getUid(live.live) === undefined) return undefined;
  return { live: live.live, source: live.source, namespace: stringAt(live.live.object, "metadata", "namespace") };
}

/** The common target of a file's objects, or undefined if one command cannot cover them all. */
export function findCommonKubectlTarget(objects: readonly Pick<Snapshot, "live">[]): KubectlTarget | undefined {
  const sources = objects.map(({ live }) =>
    (live.state === "live" || live.state === "absent") && live.source.from === "cluster" ? live.source : undefined,
  );
  const [source] = sources;
  if (source === undefined || !sources.every((objectSource) => objectSource?.context === source.context))
    return undefined;
  const namespaces = new Set(sources.flatMap((objectSource) => objectSource?.namespace ?? []));
  // `--namespace` takes only one namespace. Objects in several namespaces can share a command only if each sets its
  // own.
  if (namespaces.size > 1 && sources.some((objectSource) => objectSource?.namespaceAssumed)) return undefined;
  const namespace = namespaces.size === 1 ? [...namespaces][0] : undefined;
  return { source, namespace };
}

/**
 * Returns the kubeconfig and context that a kubectl command must name. The result is empty if the cluster is unknown,
 * because the live object was read from a file or simulated from the base revision.
 */
export function getCommandContext(source: LiveSource | undefined): {
  readonly kubeconfig?: string | undefined;
  readonly context?: string;
} {
  return source?.from === "cluster" && !source.isSimulated ? source : {};
}

/** Builds a kubectl command line, or returns undefined if it contains unsafe characters. */
export function composeKubectlCommand(target: KubectlTarget, args: readonly string[]): string | undefined {
  return composeCommandLine(["kubectl", ...args, ...listTargetFlags(target)]);
}

function listTargetFlags({ source, namespace }: KubectlTarget): readonly string[] {
  const { kubeconfig, context } = getCommandContext(source);
  return Object.entries({ kubeconfig, context, namespace }).flatMap(([name, value]) =>
    value === undefined ? [] : `--${name}=${value}`,
  );
}

/**
 * Builds the command that a finding recommends. Returns undefined if `line` is undefined, which means that no safe
 * command line could be built.
 */
export function toAdvisedCommand(
  source: LiveSource,
  purpose: string,
  line: string | undefined,
  effect: CommandEffect,
): AdvisedCommand | undefined {
  return line === undefined
    ? undefined
    : { line, purpose, effect, lacksContext: getCommandContext(source).context === undefined };
}

interface ServerSideApply {
  readonly manager: string;
  readonly force: boolean;
  /** kubectl's input flag and its argument. */
  readonly source: readonly ["-f" | "-k", ...string[]];
  /** The command overrides those that would make it do something else. */
  readonly defaults: KubectlDefaults | undefined;
}

/** Builds the server-side apply command for a field manager. */
export function composeApplyCommand(
  target: KubectlTarget,
  { manager, force, source, defaults }: ServerSideApply,
): string | undefined {
  const args = ["apply", "--server-side"];
  if (force) args.push("--force-conflicts");
  else if (defaults?.forcesConflicts) args.push("--force-conflicts=false");
  if (manager !== kubectlManager || defaults?.manager !== undefined) args.push(`--field-manager=${manager}`);
  return composeKubectlCommand(target, [...args, ...source]);
}

/**
 * Quotes and joins the words of a shell command, without a newline that would run it when pasted. Undefined if it has
 * unsafe characters.
 */
export function composeCommandLine(words: readonly string[]): string | undefined {
  const line = getShellSyntax().composeLine(words);
  return line === undefined || unsafeCharacterPattern.test(line) ? undefined : line;
}

/** The folder into which the patches of commands are written. */
export const patchFolder = "ownership-patches";

/**
 * Builds the parts of a `kubectl patch` command that sends a JSON patch. Returns undefined if the object's name is not
 * safe on a command line.
 */
export function toPatchCommand(
  target: KubectlObjectTarget,
  operations: readonly Value[],
  undoOperations?: readonly Value[],
): PatchCommand | undefined {
  const lineWithoutPatch = composeKubectlCommand(target, listPatchArguments(target));
  if (lineWithoutPatch === undefined) return undefined;
  const { live, namespace } = target;
  return {
    object: {
      kind: stringAt(live.object, "kind") ?? "",
      namespace,
      name: stringAt(live.object, "metadata", "name") ?? "",
    },
    lineWithoutPatch,
    body: printJson(addUidTest(target, operations)),
    undoBody: undoOperations && printJson(addUidTest(target, undoOperations)),
  };
}

function listPatchArguments(target: KubectlObjectTarget): readonly string[] {
  const managerFlags = target.manager === undefined ? [] : [`--field-manager=${target.manager}`];
  return ["patch", formatResourceArgument(target), "--type=json", ...managerFlags];
}

/** The context of an object that was saved to a file is not known, so its patch first tests the uid. */
function addUidTest({ source, live }: KubectlObjectTarget, operations: readonly Value[]): readonly Value[] {
  const uid = source.from === "file" ? getUid(live) : undefined;
  if (uid === undefined) return operations;
  const uidTest = createPatchOperation("test", ["metadata", "uid"], uid);
  return [uidTest, ...operations.filter((operation) => !equalValues(operation, uidTest))];
}

/** A finding's command that sends a JSON patch. The same operations are simulated as the command's effect. */
export function buildPatchCommand(
  target: KubectlObjectTarget,
  purpose: string,
  operations: readonly Value[],
  undoOperations?: readonly Value[],
): AdvisedCommand | undefined {
  const patch = toPatchCommand(target, operations, undoOperations);
  if (patch === undefined) return undefined;
  const line = composeKubectlCommand(target, [...listPatchArguments(target), "-p", patch.body]);
  const { source, manager } = target;
  const command = toAdvisedCommand(source, purpose, line, {
    kind: "jsonPatch",
    operations,
    ...(manager && { manager }),
  });
  return command === undefined || command.line.length > maxCommandLength ? undefined : { ...command, patch };
}

/** The longest command line that is offered. It is below Linux's limit of 128 KiB for one argument. */
const maxCommandLength = 100_000;

export function getUid({ object }: LiveObject): string | undefined {
  return stringAt(object, "metadata", "uid");
}

/** An operation of a JSON patch (RFC 6902). `pathSegments`: the path to the value, as map keys and list indexes. */
export function createPatchOperation(
  op: "test" | "add" | "replace" | "remove",
  pathSegments: KeyPath,
  value?: Value,
): Value {
  const operation = new Map<string, Value>([
    ["op", op],
    ["path", toJsonPointer(pathSegments)],
  ]);
  if (value !== undefined) operation.set("value", value);
  return operation;
}

/** The object's name as kubectl's commands take it: "configmap/web", "Deployment.v1.apps/web". */
export function formatResourceArgument({ live }: Pick<KubectlObjectTarget, "live">): string {
  const kind = stringAt(live.object, "kind") ?? "";
  const apiVersion = stringAt(live.object, "apiVersion") ?? "";
  const name = stringAt(live.object, "metadata", "name") ?? "";
  const [group, version] = apiVersion.split("/");
  return `${version === undefined ? kind.toLowerCase() : `${kind}.${version}.${group}`}/${name}`;
}

/** Builds the command that sets a deployer's annotation against pruning, given as `KEY=VALUE`, on the live object. */
export function buildKeepCommand(
  target: KubectlObjectTarget,
  annotation: string,
  purpose: string,
  isKeptByNextRun: boolean,
): AdvisedCommand | undefined {
  const parts = { resource: formatResourceArgument(target), annotation, flags: listTargetFlags(target) };
  return toAdvisedCommand(target.source, purpose, composeKeepLine([parts]), {
    kind: "keepRemovedObject",
    isKeptByNextRun,
    parts,
  });
}

/** Joins commands of `buildKeepCommand` for one cluster into one. */
export function joinKeepCommands(commands: readonly AdvisedCommand[]): AdvisedCommand | undefined {
  const [first] = commands;
  if (first === undefined || commands.length === 1) return first;
  const line = composeKeepLine(
    commands.flatMap(({ effect }) => (effect.kind === "keepRemovedObject" ? effect.parts : [])),
  );
  return line === undefined ? undefined : { ...first, line, purpose: `annotate the ${commands.length} live objects` };
}

/** kubectl takes one namespace, so objects in several need a call for each. */
function composeKeepLine(
  objects: readonly Extract<CommandEffect, { kind: "keepRemovedObject" }>["parts"][],
): string | undefined {
  const groups = groupBy(objects, ({ annotation, flags }) => [annotation, ...flags].join("\n"));
  const calls = [...groups.values()].map((group) => {
    const [{ annotation, flags }] = group;
    const resources = group.map(({ resource }) => resource);
    return composeCommandLine(["kubectl", "annotate", "--overwrite", ...resources, annotation, ...flags]);
  });
  return calls.includes(undefined) ? undefined : calls.join("; ");
}

/**
 * Control characters that could end a paste early, formatting characters that disguise a line, and quotes that fish
 * reads as escaped.
 */
const unsafeCharacterPattern = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]|\\'/u;

/**
 * Creates JSON patch `test` operations for the merge keys of the list items along `path`. A JSON patch addresses an
 * item by its index, so the tests make it fail if another item is now at that index. `keys` is the same path, written
 * as map keys and list indexes.
 */
export function createMergeKeyTests(root: Value, path: FieldPath, keys: KeyPath): readonly Value[] {
  const tests: Value[] = [];
  for (const [depth, element] of path.entries()) {
    if (element.kind !== "key") continue;
    for (const { name } of element.keys) {
      const mergeKeyPath = [...keys.slice(0, depth + 1), name];
      const value = valueAtKeyPath(root, mergeKeyPath);
      if (value !== undefined) tests.push(createPatchOperation("test", mergeKeyPath, value));
    }
  }
  return tests;
}
