/** The hover's lines about one managedFields entry: who it is, what follows, and the exact entry with its place. */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection, stringAt } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import type { FieldDeployment, ValueOrigin } from "../../../shared/ownership/model/origin.ts";
import type { LiveSource, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import type { OriginContext } from "../../../shared/ownership/owners/origin/findOrigin.ts";
import { isAtomicCollection } from "../../../shared/ownership/owners/owners.ts";
import type { Rollout } from "../../../shared/ownership/owners/rollouts/rollouts.ts";
import { findImmutability } from "../../../shared/ownership/refusals/validation/immutable.ts";
import type { FieldOutcome, FieldOutcomeContext } from "../../../shared/ownership/wording/fieldOutcome.ts";
import { describeLastRun } from "../../../shared/ownership/wording/lastRunText.ts";
import {
  findPlaceOfChange,
  formatOriginSource,
  formatUnitName,
  getOriginActor,
} from "../../../shared/ownership/wording/originText.ts";
import { typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { formatAge, truncateStart } from "../../../shared/util/text.ts";
import { describeOperation } from "../printers/liveObject.ts";
import { escapeMarkdown, formatCode, formatLink } from "../printers/markdown.ts";
import type { ChangeNote } from "./changeNote.ts";

/** What only the editor can look up about an origin. */
export interface OriginDetails extends Pick<OriginContext, "units"> {
  /** The line of the workspace that sets the hovered field. `label` is "apps/web.yaml:31". */
  readonly sourceLine?: { readonly label: string; readonly uri: string } | undefined;
  readonly rollouts?: readonly Rollout[] | undefined;
}

/** A live object with the context needed to describe its managers. */
export interface OwnerDescriptionContext extends FieldOutcomeContext, OriginDetails, Pick<Snapshot, "applier" | "now"> {
  /** Where the live object was read. Absent if it is the hovered text itself. */
  readonly source?: LiveSource | undefined;
  /** The last change of the hovered field. */
  readonly change?: ChangeNote | undefined;
}

/** Joins the parts of a line, which are Markdown already. */
export function joinParts(...parts: readonly (string | undefined)[]): string {
  return parts.filter((part) => part !== undefined).join(" · ");
}

/** The name under which a hover's first line has a manager: "release web", "Flux", `"node-fetch"`. */
export function getSetterName(subject: OwnerDescriptionContext, origin: ValueOrigin): string {
  const { kind, entry, source } = origin;
  if (source !== undefined && isNamedAfterRelease(subject, origin)) return formatUnitName(source);
  // People copy the add-on manager's label along with its manifests, so the label does not tell who ran kubectl.
  if (kind === "addonManager") return getManagerDisplayName(entry, subject.names);
  const actor = getOriginActor(origin, subject.names);
  return kind === "k3sAddon" && source !== undefined ? `the ${actor} ${formatOriginSource(source)}` : actor;
}

/** A program that embeds Helm keeps its own name. */
function isNamedAfterRelease({ units }: OwnerDescriptionContext, { kind, entry }: ValueOrigin): boolean {
  return kind === "helmRelease" && units?.some(({ applier }) => applier.manager === entry.manager) === true;
}

/** "Kustomization apps", "controlled by Database orders". Undefined if the setter's name has the source. */
export function describeSourceOfSetter(subject: OwnerDescriptionContext, origin: ValueOrigin): string | undefined {
  return origin.kind === "k3sAddon" || isNamedAfterRelease(subject, origin) ? undefined : describeOriginSource(origin);
}

export function describeOriginSource({ kind, source }: ValueOrigin): string | undefined {
  if (kind === "builtIn") return "a default object";
  if (source === undefined || source.isGuess) return undefined;
  if (kind !== "owningResource") return escapeMarkdown(formatUnitName(source));
  return `${source.isController ? "controlled by" : "made for"} ${escapeMarkdown(formatOriginSource(source))}`;
}

/** The last run of the tool that sends a field. `isNamed`: the line before it names the release. */
export function describeRunOfSender(deployment: FieldDeployment | undefined, isNamed: boolean): string | undefined {
  const text = deployment?.isSent === true ? describeLastRun(deployment.unit, isNamed) : undefined;
  return text && escapeMarkdown(text);
}

/** Says what becomes of the value or of a change in the cluster, and where to make it. Undefined if neither is known. */
export function describeWhatFollows(
  subject: OwnerDescriptionContext,
  writer: ValueOrigin,
  outcome: FieldOutcome | undefined,
  path: FieldPath,
): string | undefined {
  if (isImmutable(subject, path)) return "It is immutable";
  if (outcome === undefined) return writer.isDefault && "The server fills in this value if none is sent";
  const value = valueAtPath(subject.live.object, path, subject.kind.type);
  // The fields of a granular map or list each have an outcome of their own.
  const isGranular = isCollection(value) && !isAtomicCollection(typeAtPath(subject.kind.type, path), value);
  const sentence = isGranular ? undefined : outcome.sentence;
  return joinSentences(sentence && escapeMarkdown(sentence), describePlace(subject, outcome, sentence !== undefined));
}

export function joinSentences(...sentences: readonly (string | undefined)[]): string | undefined {
  return sentences.filter((text) => text !== undefined).join(". ") || undefined;
}

/** A deployer's source is obvious, so it is named without a link only where a hotfix is about to be lost. */
function describePlace(
  { sourceLine }: OwnerDescriptionContext,
  { origin, deployment, isHotfix }: FieldOutcome,
  hasSentence: boolean,
): string | undefined {
  const place = findPlaceOfChange(origin);
  if (place === undefined) return undefined;
  const link = sourceLine && formatLink(sourceLine.label, sourceLine.uri);
  const isLost = hasSentence && isHotfix === true && (deployment?.isSent === true || origin.undo?.isCertain === true);
  if (link === undefined && deployment !== undefined && !isLost) return undefined;
  const target = link ?? escapeMarkdown(place);
  return hasSentence && isHotfix ? `To keep this, change ${target}` : `Change it in ${target}`;
}

function isImmutable({ live, kind }: OwnerDescriptionContext, path: FieldPath): boolean {
  const { apiVersion, kind: kindName } = readObjectKey(live.object);
  const object = { apiVersion, kind: kindName, value: live.object };
  return findImmutability({ object, kind, live: live.object }, path) !== undefined;
}

/**
 * "kube-controller-manager (Update, scale)", with the API version if the object is now served at another one. The raw
 * name is left out if `shownName`, which is on screen already, spells it. An ordinary write then needs no words.
 */
export function formatEntry(
  { live }: OwnerDescriptionContext,
  entry: ManagedFieldsEntry,
  shownName?: string,
): string | undefined {
  const version = entry.apiVersion === stringAt(live.object, "apiVersion") ? "" : `, as ${entry.apiVersion}`;
  const isSpelled = shownName !== undefined && toWords(shownName).includes(toWords(entry.manager));
  if (isSpelled && version === "") return describeWrite(entry);
  const operation = escapeMarkdown(describeOperation(entry) + version);
  // At the start of a line, a name such as "- x" or "1. x" would begin a list.
  const name = /^[a-z]/i.test(entry.manager) ? escapeMarkdown(entry.manager) : formatCode(entry.manager);
  return `${name} (${operation})`;
}

function describeWrite({ operation, subresource }: ManagedFieldsEntry): string | undefined {
  if (operation === "Apply") return "by a server-side apply";
  if (subresource === "") return undefined;
  return subresource === "scale" ? "by scaling" : escapeMarkdown(`by a write to its ${subresource}`);
}

function toWords(name: string): string {
  return ` ${name.toLowerCase().replace(/[-"]/g, " ")} `;
}

/** The time is that of the manager's last write to the object, and not to this field. */
export function describeLastWrite(
  { now, change }: OwnerDescriptionContext,
  { time }: ManagedFieldsEntry,
  verb = "last write",
): string | undefined {
  return time === undefined || change?.replacesLastWrite
    ? undefined
    : escapeMarkdown(`${verb} ${formatAge(time, now)}`);
}

/** The name of a context can be a whole ARN, which ends with the cluster's name. */
const maxPlaceLength = 40;

/** "prod-eu/shop", or the file of a saved object. */
export function formatPlace({ source }: OwnerDescriptionContext): string | undefined {
  if (source === undefined) return undefined;
  if (source.from === "file") return escapeMarkdown(truncateStart(source.file, maxPlaceLength));
  const context = truncateStart(source.context, maxPlaceLength);
  return escapeMarkdown(source.namespace === undefined ? context : `${context}/${source.namespace}`);
}
