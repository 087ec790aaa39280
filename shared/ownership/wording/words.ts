/**
 * Formats objects, owners, fields and values consistently for all messages and hovers. Callers build the sentences. The
 * output is plain text and must be escaped for Markdown.
 */

import { kubectlManager } from "../../apply/lastApplied.ts";
import type { ManagerIdentity } from "../../apply/model.ts";
import type { FieldPath, PathElement } from "../../fieldpath/pathElement.ts";
import { printPathElement } from "../../fieldpath/printPath.ts";
import { isCollection, isList, type Value } from "../../fieldpath/value.ts";
import { describeHiddenValue, describeMaskedSecrets, readMaskedByteLength } from "../../masking/tokens.ts";
import { formatAge, formatCount, formatList, truncate } from "../../util/text.ts";
import { isDeployerDeclared } from "../model/confidence.ts";
import type { FindingStatement, FindingVerdict } from "../model/finding.ts";
import type { LiveLookupResult, LiveSource, Snapshot } from "../model/snapshot.ts";
import { getManagerDisplayName } from "../owners/managers.ts";
import { isEntryOfApplier } from "../owners/owners.ts";

/**
 * Returns an object's display name, such as "Deployment shop/web", for messages that mention the kubeconfig context
 * separately. If the namespace is only assumed, the name also says where the namespace came from.
 */
export function getObjectNameWithoutContext({
  object,
  live,
  kind,
}: Pick<Snapshot, "object" | "live" | "kind">): string {
  const name = object.name ?? object.generateName ?? "";
  const source = "source" in live && live.source.from === "cluster" ? live.source : undefined;
  if (kind.namespaced && source?.namespaceAssumed) {
    const namespace = source.namespace ?? "default";
    return `${object.kind} ${name} (namespace ${namespace}, ${describeNamespaceOrigin(source)})`;
  }
  return formatObjectKey({ kind: object.kind, namespace: kind.namespaced ? object.namespace : undefined, name });
}

/** Formats an object's kind, namespace and name, such as "Deployment shop/web". */
export function formatObjectKey(key: {
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
}): string {
  return `${key.kind} ${key.namespace === undefined ? "" : `${key.namespace}/`}${key.name}`;
}

/**
 * Lists owners for a sentence: "the HPA", "Flux and kubectl edit". The file's applier is always "this file".
 * `max` as in `formatList`.
 */
export function formatOwnerNames(
  snapshot: Pick<Snapshot, "applier" | "names">,
  owners: readonly ManagerIdentity[],
  max?: number,
): string {
  return formatList(
    [
      ...new Set(
        owners.map((owner) =>
          isEntryOfApplier(snapshot, owner) ? "this file" : getManagerDisplayName(owner, snapshot.names),
        ),
      ),
    ],
    max,
  );
}

/** Adds the past tense of "set" to the owners' names, and avoids "kubectl set set". */
export function withVerbSet(ownerNames: string): string {
  return `${ownerNames} ${ownerNames.endsWith(" set") ? "wrote" : "set"}`;
}

/**
 * Returns the verdict for an error that only server-side apply raises. It is `failsServerSide` rather than `fails` if
 * the apply may be client-side after all. That is so if the applier is unknown, or is inferred to be kubectl, whose
 * user chooses the method each time.
 */
export function getServerSideFailureVerdict({ applier }: Pick<Snapshot, "applier">): FindingVerdict {
  const mayBeClientSide = !applier.decided || (!isDeployerDeclared(applier) && applier.manager === kubectlManager);
  return mayBeClientSide ? "failsServerSide" : "fails";
}

/** Describes the evidence for a candidate when the applier is unknown. */
export function describeLikelyApplier({
  manager,
  fields: fieldCount,
}: {
  readonly manager: string;
  readonly fields: number;
}): string {
  return `"${manager}" set ${formatCount(fieldCount, "field")} of it`;
}

export function describeUnknownApplier({
  isExempt,
  evidence,
}: {
  readonly isExempt?: true;
  readonly evidence: string;
}): string {
  return isExempt ? `It is not applied: ${evidence}` : `Who applies this file is not known: ${evidence}`;
}

/**
 * Describes where a live object was read, such as "context prod, namespace shop" or "the live object saved in
 * live/web.yaml".
 */
export function describeLiveSource(source: LiveSource): string {
  if (source.from === "file") return `the live object saved in ${source.file}`;
  if (source.namespace === undefined) return `context ${source.context}`;
  return source.namespaceAssumed
    ? `context ${source.context}, namespace ${source.namespace} (${describeNamespaceOrigin(source)})`
    : `context ${source.context}, namespace ${source.namespace}`;
}

/** Describes where an assumed namespace comes from, such as "from context prod". */
export function describeNamespaceOrigin({
  context,
  contextAssumed,
  namespaceFrom,
}: Extract<LiveSource, { readonly from: "cluster" }>): string {
  const contextNote = contextAssumed ? `, in context ${context}` : "";
  switch (namespaceFrom) {
    case "path":
      return `from .field-ownership.yaml${contextNote}`;
    case "setting":
      return `as configured${contextNote}`;
    case "default":
      return `since context ${context} names none`;
    case "pod":
      return "the pod's own";
    default:
      return `from context ${context}`;
  }
}

/**
 * Describes why a live object may be out of date, such as "stale, read 5 minutes ago: 10.0.0.1:6443 cannot be reached".
 * Undefined if it is not stale.
 */
export function describeStaleness(live: LiveLookupResult, now: number): string | undefined {
  if (live.state !== "live" || live.stale === undefined) return undefined;
  return `stale, read ${formatAge(live.readAt, now)}: ${live.stale.message}`;
}

/** Describes when the live object was read ("read 5 minutes ago") or, for a saved object, when its file was written. */
export function describeReadTime(
  { source, readAt }: Extract<LiveLookupResult, { readonly state: "live" }>,
  now: number,
): string {
  return source.from === "file" ? `written ${formatAge(readAt, now)}` : `read ${formatAge(readAt, now)}`;
}

export const ignoredStatusStatement: FindingStatement = {
  verdict: "ignores",
  detail: "status: only controllers write it",
};

/**
 * A short field name for use next to its line: `replicas`, `data.level`, or from the innermost list item,
 * `containers[web].image`.
 */
export function formatShortFieldPath(path: FieldPath): string {
  return shortenFieldPath(path).map(formatShortPathElement).join("").replace(/^\./, "");
}

/** The steps that a field's short name has. A last step named `spec` or `metadata` may be any key, as of a ConfigMap. */
export function shortenFieldPath(path: FieldPath): FieldPath {
  const lastItemIndex = path.findLastIndex(({ kind }) => kind !== "field");
  const start =
    lastItemIndex < 1
      ? path.slice(0, -1).findLastIndex((step) => step.kind === "field" && /^(spec|metadata)$/.test(step.name)) + 1
      : lastItemIndex - 1;
  return path.slice(Math.min(start, path.length - 1));
}

/** Drops the container from the start of a short path, for a surface that shows which one is meant. */
export function withoutContainer(shortPath: FieldPath): FieldPath {
  const [first] = shortPath;
  return shortPath.length > 2 && first?.kind === "field" && first.name === "containers"
    ? shortPath.slice(2)
    : shortPath;
}

export function formatShortPathElement(step: PathElement): string {
  return step.kind === "field" ? printPathElement(step) : `[${formatItemName(step)}]`;
}

export function formatItemName(step: Exclude<PathElement, { readonly kind: "field" }>): string {
  if (step.kind === "index") return String(step.index);
  const values = step.kind === "value" ? [step.value] : step.keys.map(({ value }) => value);
  const name = values.map((value) => (typeof value === "string" ? value : formatShortValue(value))).join("/");
  return truncate(name, maxItemNameLength);
}

/** The length of the longest qualified name, so that only an item that is no name is cut. */
export const maxItemNameLength = 317;

/** A value in one short line, as compact JSON. Secret values print as their length. */
export function formatShortValue(value: Value, maxLength = 60): string {
  const text = printValueWithinLength(value, maxLength);
  if (text.length <= maxLength) return text;
  return typeof value === "string" ? `${text.slice(0, maxLength - 2)}…"` : `${text.slice(0, maxLength - 1)}…`;
}

/** Prints a value, and stops traversing it once the length budget is used up. */
function printValueWithinLength(value: Value, lengthBudget: number): string {
  if (typeof value === "string") {
    const byteCount = readMaskedByteLength(value);
    const text = describeMaskedSecrets(value);
    return byteCount !== undefined && !text.includes("\n")
      ? describeHiddenValue(byteCount)
      : JSON.stringify(text.slice(0, lengthBudget + 1));
  }
  if (!isCollection(value)) return String(value);
  let text = isList(value) ? "[" : "{";
  for (const [key, item] of value.entries()) {
    if (text.length > lengthBudget) break;
    const separator = text.length === 1 ? "" : ", ";
    const label = isList(value) ? "" : `${key}: `;
    text += separator + label + printValueWithinLength(item, lengthBudget - text.length);
  }
  return text + (isList(value) ? "]" : "}");
}

/** How a field manager wrote: "Apply" or "Update", and through a subresource "by scaling" or "status update". */
export function describeWriteMethod({
  operation,
  subresource,
}: Pick<ManagerIdentity, "operation" | "subresource">): string {
  if (subresource === "") return operation;
  return subresource === "scale" ? "by scaling" : `${subresource} ${operation.toLowerCase()}`;
}

/**
 * The note that is added to an error if the base revision has it too, so that the change under review did not cause it.
 */
export const oldErrorNote = "The base branch has this error too";

export function describeUnknownKind({
  apiVersion,
  kind,
}: {
  readonly apiVersion: string;
  readonly kind: string;
}): string {
  return `the server knows no kind ${kind} in ${apiVersion}`;
}
