/** The hover's lines about one managedFields entry: who it is, what follows, and the exact entry with its place. */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection, stringAt } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import type { ValueOrigin } from "../../../shared/ownership/model/origin.ts";
import type { LiveSource, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import type { OriginContext } from "../../../shared/ownership/owners/origin/findOrigin.ts";
import { isAtomicCollection } from "../../../shared/ownership/owners/owners.ts";
import { findImmutability } from "../../../shared/ownership/refusals/validation/immutable.ts";
import type { FieldFate } from "../../../shared/ownership/wording/fieldFate.ts";
import { findPlaceOfChange, formatOriginSource, getOriginActor } from "../../../shared/ownership/wording/originText.ts";
import { typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { formatAge, truncateStart } from "../../../shared/util/text.ts";
import { describeOperation } from "../printers/liveObject.ts";
import { escapeMarkdown, formatBold, formatCode, formatLink } from "../printers/markdown.ts";

/** What only the editor can look up about an origin. */
export interface OriginDetails extends Pick<OriginContext, "units"> {
  /** The line of the workspace that sets the hovered field. `label` is "apps/web.yaml:31". */
  readonly sourceLine?: { readonly label: string; readonly uri: string } | undefined;
}

/** A live object with the context needed to describe its managers. */
export interface OwnerDescriptionContext extends OriginContext, OriginDetails, Pick<Snapshot, "applier" | "now"> {
  /** Where the live object was read. Absent if it is the hovered text itself. */
  readonly source?: LiveSource | undefined;
}

/** Joins the parts of a line, which are Markdown already. */
export function joinParts(...parts: readonly (string | undefined)[]): string {
  return parts.filter((part) => part !== undefined).join(" · ");
}

/** "**Set by Flux** · Kustomization flux-system/apps". */
export function describeSetter(subject: OwnerDescriptionContext, origin: ValueOrigin, verb = "Set by"): string {
  const { kind, source } = origin;
  const actor = getOriginActor(origin, subject.names);
  if (kind === "k3sAddon" && source !== undefined)
    return formatBold(escapeMarkdown(`${verb} the ${actor} ${formatOriginSource(source)}`));
  // People copy the add-on manager's label along with its manifests, so the label does not tell who ran kubectl.
  const name = kind === "addonManager" ? getManagerDisplayName(origin.entry, subject.names) : actor;
  return joinParts(formatBold(escapeMarkdown(`${verb} ${name}`)), describeOriginSource(origin));
}

export function describeOriginSource({ kind, source }: ValueOrigin): string | undefined {
  if (kind === "builtIn") return "a default object";
  if (source === undefined || source.isGuess) return undefined;
  const name = escapeMarkdown(formatOriginSource(source));
  return kind === "owningResource" ? `${source.isController ? "controlled by" : "made for"} ${name}` : name;
}

/** Says what becomes of a change in the cluster, and where to make it instead. Undefined if neither is known. */
export function describeWhatFollows(
  subject: OwnerDescriptionContext,
  writer: ValueOrigin,
  fate: FieldFate | undefined,
  path: FieldPath,
): string | undefined {
  if (isImmutable(subject, path)) return "It is immutable";
  if (fate === undefined) return writer.isDefault && "The server fills in this value if none is sent";
  const value = valueAtPath(subject.live.object, path, subject.kind.type);
  // The fields of a granular map or list each have a fate of their own.
  const isGranular = isCollection(value) && !isAtomicCollection(typeAtPath(subject.kind.type, path), value);
  const sentence = isGranular ? undefined : fate.sentence;
  const sentences = [sentence && escapeMarkdown(sentence), describePlace(subject, fate)];
  return sentences.filter((text) => text !== undefined).join(". ") || undefined;
}

function describePlace({ sourceLine }: OwnerDescriptionContext, { origin, isHotfix }: FieldFate): string | undefined {
  const place = findPlaceOfChange(origin);
  if (place === undefined) return undefined;
  const target = sourceLine === undefined ? escapeMarkdown(place) : formatLink(sourceLine.label, sourceLine.uri);
  return isHotfix ? `To keep it, change ${target}` : `Change it in ${target}`;
}

function isImmutable({ live, kind }: OwnerDescriptionContext, path: FieldPath): boolean {
  const { apiVersion, kind: kindName } = readObjectKey(live.object);
  const object = { apiVersion, kind: kindName, value: live.object };
  return findImmutability({ object, kind, live: live.object }, path) !== undefined;
}

/** "`kube-controller-manager` (Update, scale)", with the API version if the object is now served at another one. */
export function formatEntry({ live }: OwnerDescriptionContext, entry: ManagedFieldsEntry): string {
  const version = entry.apiVersion === stringAt(live.object, "apiVersion") ? "" : `, as ${entry.apiVersion}`;
  return `${formatCode(entry.manager)} (${escapeMarkdown(describeOperation(entry) + version)})`;
}

/** The time is that of the manager's last write to the object, and not to this field. */
export function describeLastWrite(
  { now }: OwnerDescriptionContext,
  { time }: ManagedFieldsEntry,
  verb = "last write",
): string | undefined {
  return time === undefined ? undefined : escapeMarkdown(`${verb} ${formatAge(time, now)}`);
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
