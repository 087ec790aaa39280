/** The words for where a value comes from. They are plain text with names from the cluster, so escape them. */

import { capitalize, truncate } from "../../util/text.ts";
import type { OriginKind, OriginSource, Undo, ValueOrigin } from "../model/origin.ts";
import type { ManagerNameSettings } from "../model/snapshot.ts";
import { findOperatorName, findPlaceOfSettings, getManagerDisplayName, hasManagerTrait } from "../owners/managers.ts";
import { formatDuration } from "./reversion.ts";

/** Keeps a hover's lines short, whatever an annotation holds. */
const maxSourceNameLength = 64;

/** "Kustomization flux-system/apps", "release web". */
export function formatOriginSource({ kind, namespace, name, isGuess }: OriginSource): string {
  const prefix = namespace === undefined || kind === "release" ? "" : `${namespace}/`;
  return `${isGuess ? "probably " : ""}${truncate(`${kind} ${prefix}${name}`, maxSourceNameLength)}`;
}

/** "Kustomization apps", where the object's own place is on screen too. */
export function formatUnitName(source: OriginSource): string {
  return formatOriginSource({ ...source, namespace: undefined });
}

/** Names who writes the value. A platform is named by the object's marks, since its field manager says little. */
export function getOriginActor({ kind, entry }: ValueOrigin, names: Pick<ManagerNameSettings, "aliases">): string {
  if (kind === "k3sAddon") return "k3s";
  if (kind === "addonManager") return "the add-on manager";
  if (hasManagerTrait(entry.manager, "k3s-add-ons")) return "the k3s or RKE2 server";
  return kind === "builtIn" ? "the API server" : getManagerDisplayName(entry, names);
}

/** "within 10 minutes", "at the next upgrade". */
export function describeUndoTime({ at, interval = "" }: Undo): string {
  const duration = formatDuration(interval);
  return duration === undefined ? undoTimes[at] : `within ${duration}`;
}

const undoTimes: Readonly<Record<Undo["at"], string>> = {
  upgrade: "at the next upgrade",
  apply: "at the next apply",
  sync: "at the next sync",
  run: "at its next run",
  start: "at each start",
  replacement: "when it replaces the pod",
  change: "right away",
};

/**
 * Says what becomes of a change in the cluster, as a clause. Undefined unless a record tells. `change` is "this" for one
 * that was made already.
 */
export function describeOutcomeOfChange(
  origin: ValueOrigin,
  names: Pick<ManagerNameSettings, "aliases">,
  change = "a change in the cluster",
): string | undefined {
  const { kind, undo, pauseReason } = origin;
  const actor = getOriginActor(origin, names);
  if (pauseReason === "suspended") return `${actor} does not undo ${change} while it is suspended`;
  if (pauseReason !== undefined) return `${change} is not undone (${pauseReason})`;
  if (undo !== undefined && isNamedOperator(origin)) return `it may undo ${change}`;
  if (undo === undefined || ["controller", "owningResource", "autoscaler"].includes(kind)) return undefined;
  if (kind === "addonManager") return `if the cluster runs the add-on manager, that undoes ${change}`;
  if (undo.conflicts) return `the next ${undo.at} ${undo.isCertain ? "conflicts" : "may conflict"} with ${change}`;
  const verb = undo.isCertain ? "undoes" : "may undo";
  if (undo.at === "apply" || kind === "helmRelease") return `the next ${undo.at} ${verb} ${change}`;
  return `${actor} ${verb} ${change} ${describeUndoTime(undo)}`;
}

/**
 * Says what the deployer's next run does with a value that differs from its own, as a clause. `sentText` is the value in
 * its record, if that may be shown.
 */
export function describeOutcomeOfHotfix(
  origin: ValueOrigin,
  undo: Undo,
  names: Pick<ManagerNameSettings, "aliases">,
  sentText: string | undefined,
): string {
  const { kind, source } = origin;
  const { isCertain, conflicts, at } = undo;
  const nextRun = `the next ${at}${kind === "helmRelease" && source ? ` of ${truncate(source.name, maxSourceNameLength)}` : ""}`;
  if (conflicts) {
    const reason = sentText === undefined ? "" : `: it sets ${sentText}`;
    return `${nextRun} ${isCertain ? "conflicts" : "may conflict"} with this${reason}`;
  }
  const undoing = isCertain ? "undoes this" : "may undo this";
  const effect = sentText === undefined ? undoing : `${isCertain ? "puts" : "may put"} back ${sentText}`;
  if (at === "apply" || kind === "helmRelease") return `${nextRun} ${effect}`;
  return `${getOriginActor(origin, names)} ${effect} ${describeUndoTime(undo)}`;
}

/** Capitalizes an ordinary word, but leaves a program's name as it is spelled. */
export function startSentence(actor: string): string {
  return /^(?:the|an?|somebody|this|if|it) /.test(actor) ? capitalize(actor) : actor;
}

const placesByKind: Partial<Record<OriginKind, string>> = {
  helmRelease: "the release's values or chart",
  fluxHelmRelease: "the HelmRelease's values or chart",
  fluxKustomization: "the Kustomization's source",
  argoApplication: "the Application's source",
  manifest: "the manifest",
};

/** Names what a deployer or an autoscaler makes the value from. Undefined unless it would undo a change. */
export function findPlaceOfChange({ kind, entry, undo, isTrackingMark }: ValueOrigin): string | undefined {
  return undo === undefined || isTrackingMark ? undefined : (findPlaceOfSettings(entry) ?? placesByKind[kind]);
}

/** Says where to make a change so that it lasts, if that is known. */
export function describePlaceOfChange(origin: ValueOrigin): string | undefined {
  if (origin.kind === "k3sAddon") return "To keep a change, add a .skip file for the add-on on each server";
  const place = findPlaceOfChange(origin);
  return place && `Change it in ${place}`;
}

/** Whether the object's marks have told more than the manager's name and role do. */
export function isTraced(origin: ValueOrigin): boolean {
  const { kind, source } = origin;
  return source !== undefined || kind === "addonManager" || kind === "builtIn" || isNamedOperator(origin);
}

function isNamedOperator({ kind, entry }: ValueOrigin): boolean {
  return kind === "controller" && findOperatorName(entry) !== undefined;
}

/** The server drops the owner of `replicas` at a scale to zero, and records no new one. */
export const scaleToZeroExplanation =
  "A scale to 0, by kubectl scale or an autoscaler, leaves no manager. Only the audit log says who did it";
