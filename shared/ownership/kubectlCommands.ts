/**
 * Command lines of kubectl for the user's own terminal: text to be read, copied and run by them.
 * Invariants: every word is quoted for a POSIX shell, and stays text in PowerShell and fish too; a text that a terminal could take for more
 * than text is no command at all; nothing hidden is in it. It cannot change another object than the one that is meant: the context and the
 * namespace are named that the object was read from, and a patch of a saved object, whose context nobody knows, tests its uid.
 */
import { kubectlManager } from "../apply/lastApplied.ts";
import { printJson } from "../fieldpath/json.ts";
import { stringAt, type Value } from "../fieldpath/value.ts";
import type { LiveObject, LiveSource, Snapshot } from "./snapshot.ts";

/** Where a command goes. */
export interface CommandTarget {
  readonly source: LiveSource;
  readonly namespace: string | undefined;
}

/** A live object that a command can be about: the newest that is known. */
export interface LiveTarget extends CommandTarget {
  readonly live: LiveObject;
}

/** Undefined where no command may be given: nothing is known of the object now, or it was saved without its uid. */
export function liveTarget({ live }: Pick<Snapshot, "live">): LiveTarget | undefined {
  if (live.state !== "live" || live.stale !== undefined || live.live.problems.length > 0) return undefined;
  if (live.source.from === "file" && uidOf(live.live) === undefined) return undefined;
  return { live: live.live, source: live.source, namespace: stringAt(live.live.object, "metadata", "namespace") };
}

/** Where a command for all objects of a file goes; undefined where one command can't be for all of them. */
export function fileTarget(objects: readonly Pick<Snapshot, "live">[]): CommandTarget | undefined {
  const sources = objects.map(({ live }) =>
    (live.state === "live" || live.state === "absent") && live.source.from === "cluster" ? live.source : undefined,
  );
  const [source] = sources;
  if (source === undefined || !sources.every((other) => other?.context === source.context)) return undefined;
  const namespaces = new Set(sources.flatMap((other) => other?.namespace ?? []));
  // One flag cannot stand for several namespaces; where the file names each itself, none is needed.
  if (namespaces.size > 1 && sources.some((other) => other?.namespaceAssumed)) return undefined;
  const [namespace] = namespaces.size === 1 ? namespaces : [];
  return { source, namespace };
}

/** The command line; undefined where a terminal could take it for more than text. */
export function kubectl({ source, namespace }: CommandTarget, args: readonly string[]): string | undefined {
  const { kubeconfig, context } = source.from === "cluster" ? source : {};
  const place = [
    ...(kubeconfig === undefined ? [] : [`--kubeconfig=${kubeconfig}`]),
    ...(context === undefined ? [] : [`--context=${context}`]),
    ...(namespace === undefined ? [] : [`--namespace=${namespace}`]),
  ];
  return commandLine(["kubectl", ...args, ...place]);
}

/** The server-side apply under this name. `source`: what is applied, as kubectl is told. */
export function applyCommand(
  target: CommandTarget,
  { manager, force, source }: { readonly manager: string; readonly force: boolean; readonly source: readonly ["-f" | "-k", string] },
): string | undefined {
  const name = manager === kubectlManager ? [] : [`--field-manager=${manager}`];
  return kubectl(target, ["apply", "--server-side", ...(force ? ["--force-conflicts"] : []), ...name, ...source]);
}

/** Any program's command line. */
export function commandLine(words: readonly string[]): string | undefined {
  const line = words.map(quoted).join(" ");
  return unsafe.test(line) ? undefined : `${line}\n`;
}

/** The command that patches the live object, where each operation of the JSON patch succeeds. */
export function patchCommand(target: LiveTarget, operations: readonly Value[]): string | undefined {
  const uid = target.source.from === "file" ? uidOf(target.live) : undefined;
  const patch = uid === undefined ? operations : [operation("test", ["metadata", "uid"], uid), ...operations];
  return kubectl(target, ["patch", resourceArgument(target), "--type=json", "-p", printJson(patch)]);
}

function uidOf({ object }: LiveObject): string | undefined {
  return stringAt(object, "metadata", "uid");
}

/** An operation of a JSON patch (RFC 6902). `steps`: the way to the value, through maps by key and through lists by index. */
export function operation(op: "test" | "replace" | "remove", steps: readonly (string | number)[], value?: Value): Value {
  const path = steps.map((step) => `/${String(step).replaceAll("~", "~0").replaceAll("/", "~1")}`).join("");
  return new Map<string, Value>([["op", op], ["path", path], ...(value === undefined ? [] : [["value", value] as const])]);
}

/** The object's name as kubectl's commands take it: "configmap/web", "Deployment.v1.apps/web". */
export function resourceArgument({ live }: Pick<LiveTarget, "live">): string {
  const [kind = "", apiVersion = "", name = ""] = [["kind"], ["apiVersion"], ["metadata", "name"]].map((path) =>
    stringAt(live.object, ...path),
  );
  const [group, version] = apiVersion.split("/");
  return `${version === undefined ? kind.toLowerCase() : `${kind}.${version}.${group}`}/${name}`;
}

function quoted(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'"'"'`)}'`;
}

/** Controls, by which a paste could end early, marks that show a line otherwise than it is, and quotes that fish takes for escaped. */
const unsafe = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]|\\'/u;
