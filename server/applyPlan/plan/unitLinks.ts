/**
 * Reads which objects a unit's objects refer to and which they provide, before and after the apply. The cluster is
 * asked only for the target of a new reference that the unit does not provide itself. If that read is denied, the
 * target counts as unknown, which is not a gap.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject, isSimulated, type LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import {
  hasLinks,
  isOperated,
  listOffers,
  listReferences,
  type OfferedObject,
  type Reference,
  type Target,
} from "../../../shared/ownership/refusals/references.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import type { ClusterTarget, ObjectKey } from "../../io/cluster/ports.ts";
import type { LiveObjectStore } from "../liveState/liveStore.ts";
import type { LinkedReference, ObjectLinks, UnitLinks } from "../types/links.ts";
import type { LinkedObject } from "./linkedObjects.ts";

/** Limits the requests for one unit. */
const maxTargetReads = 200;

/** `flux bootstrap` and the Flux Operator create this source before anything else. */
const bootstrapSourceId = getReferentId({ kind: "GitRepository", namespace: "flux-system", name: "flux-system" });

/** Identifies an object as a reference names it, without an API group. */
type ReferentId = string & { readonly brand: "ReferentId" };

export function getReferentId({ kind, namespace, name }: Omit<Target, "pointer">): ReferentId {
  return [kind, namespace, name].join("\n") as ReferentId;
}

export function satisfies({ parts }: OfferedObject, { part }: Reference): boolean {
  return part === undefined || parts === undefined || parts.names.includes(part.name);
}

/** Whether one of the unit's own references is new or loses its target, and nothing is known to satisfy it. */
export function mayBreakOwnReference({ objects }: UnitLinks): boolean {
  const links = [...objects.values()];
  const offersById = groupBy(
    links.flatMap(({ offers }) => offers),
    getReferentId,
  );
  const lostIds = new Set(links.flatMap(({ formerOffers }) => formerOffers.map(getReferentId)));
  return links
    .flatMap(({ references }) => references)
    .some((reference) => {
      const { isNew, live } = reference;
      const id = getReferentId(reference);
      const offers = offersById.get(id) ?? (live === undefined || live === "absent" ? [] : [live]);
      return (isNew || lostIds.has(id)) && !offers.some((offer) => satisfies(offer, reference));
    });
}

export async function fetchOnce(
  live: LiveObjectStore,
  target: ClusterTarget,
  key: ObjectKey,
): Promise<LiveLookupResult> {
  await (live.needsRead(target, key, Number.POSITIVE_INFINITY)
    ? live.fetch(target, key)
    : live.getPendingRead(target, key));
  return live.answer(target, key);
}

/**
 * Collects the references that a unit's objects make and the objects that they provide. With `isAtRest`, the unit is
 * treated as unchanged: nothing counts as new or removed, whatever actions were predicted.
 */
export async function readUnitLinks(
  objects: readonly LinkedObject[],
  live: LiveObjectStore,
  isAtRest: boolean,
): Promise<UnitLinks> {
  const linked = objects.map((object) => ({ object, links: readObjectLinks(object, objects, isAtRest) }));
  const offersById = groupBy(
    linked.flatMap(({ links }) => links.offers),
    getReferentId,
  );
  const readIds = new Set<ReferentId>();
  let isOpen = linked.some(
    ({ object, links }) => links.formerOffers.length > 0 && object.planned.removal === undefined,
  );

  async function lookUp({ file }: LinkedObject, reference: LinkedReference): Promise<LinkedReference> {
    const { apiVersion, kind, namespace, name, isNew, user } = reference;
    const key = { apiVersion, kind, namespace, name };
    const id = getReferentId(reference);
    const ownOffers = offersById.get(id);
    if (isNew && ownOffers?.some((offer) => satisfies(offer, reference)) === false) isOpen = true;
    const isCreatedHere = ownOffers?.some(({ nonCreatingPolicy }) => nonCreatingPolicy === undefined) === true;
    if (!isNew || id === bootstrapSourceId || isCreatedHere || readIds.add(id).size > maxTargetReads) return reference;
    const answer = await fetchOnce(live, file.target, key);
    const [offer] = listOffers(getUpToDateLiveObject(answer) ?? null);
    // Absence from a simulated cluster proves nothing, since a real one also has objects that are not in the
    // repository.
    const isAbsent = answer.state === "absent" && !isSimulated(answer);
    if (offer ? !satisfies(offer, reference) : isAbsent || user === "flux") isOpen = true;
    return offer ? { ...reference, live: offer } : isAbsent ? { ...reference, live: "absent" } : reference;
  }

  const entries = await Promise.all(
    linked.map(async ({ object, links }) => {
      const references = await Promise.all(links.references.map((reference) => lookUp(object, reference)));
      return [object.planned.object, { ...links, references }] as const;
    }),
  );
  const source = objects.find((object) => object.source !== undefined)?.source;
  return {
    objects: new Map(entries),
    isOpen,
    context: source?.from === "file" ? "" : source?.isSimulated ? undefined : source?.context,
  };
}

function readObjectLinks(object: LinkedObject, objects: readonly LinkedObject[], isAtRest: boolean): ObjectLinks {
  const { planned, key, isKnown, locate } = object;
  const inNamespace = <T extends Target>(target: T): T => ({ ...target, namespace: target.namespace ?? key.namespace });
  const readOffers = (value: Value | undefined): readonly OfferedObject[] => listOffers(value ?? null).map(inNamespace);
  const isChanged = !isAtRest && planned.action !== "unchanged";
  const nothing = { references: [], offers: [], formerOffers: [], requestedNames: [] };
  if (planned.removal !== undefined) {
    const offers = readOffers(object.getLive());
    if (!isChanged) return { ...nothing, offers };
    const { successor } = planned.removal;
    const renamed =
      successor && objects.find((other) => other.key.kind === successor.kind && other.key.name === successor.name);
    return {
      ...nothing,
      formerOffers: offers.map((offer) => ({ ...offer, site: (renamed ?? object).locate("/metadata/name") })),
    };
  }
  const own = { ...nothing, offers: [{ ...key, pointer: "" }] };
  // An unchanged Job starts no further pod, so the objects that it refers to no longer matter.
  if (key.kind === "Job" && !isChanged) return own;
  if (!hasLinks(key) && !(isChanged && isOperated(key))) return own;

  const written = object.getLinks(isChanged);
  const liveObject = object.getLive();
  const writtenOffers = written.offers.map(inNamespace);
  const liveOffers = readOffers(liveObject);
  const isMissingFrom = (offers: readonly OfferedObject[], former: OfferedObject): boolean => {
    const offer = offers.find((candidate) => getReferentId(candidate) === getReferentId(former));
    const names = new Set(offer?.parts?.names ?? former.parts?.names);
    return offer === undefined || former.parts?.names.some((name) => !names.has(name)) === true;
  };
  // A key that the manifest no longer has may stay in the live object, because another field manager owns it. So if the
  // manifest drops anything, predict the object after the apply instead of relying on the manifest.
  const dropsAny = liveOffers.some((offer) => isMissingFrom(writtenOffers, offer));
  const result = !dropsAny ? undefined : isChanged ? object.predictResult() : liveObject;
  const arePartsKnown = (!dropsAny || result !== undefined) && planned.action !== "notChecked";
  const offers = (result === undefined ? writtenOffers : readOffers(result)).map((offer) =>
    arePartsKnown && isKnown(offer.parts?.pointer ?? "") ? offer : { ...offer, parts: undefined },
  );
  const formerOffers = liveOffers.filter((offer) => isKnown(offer.pointer) && isMissingFrom(offers, offer));

  const identify = (reference: Reference): string => `${getReferentId(reference)}\n${reference.part?.name}`;
  const listNeeded = (all: readonly Reference[]): readonly Reference[] =>
    all.flatMap((reference) => (reference.isOptional ? [] : inNamespace(reference)));
  const liveIds = new Set(
    written.references.length === 0 ? [] : listNeeded(listReferences(liveObject ?? null)).map(identify),
  );
  const isCompared = isChanged && (liveObject !== undefined || object.isAbsent);
  const references = listNeeded(written.references)
    .filter(({ pointer, part }) => isKnown(pointer) && isKnown(part?.pointer ?? pointer))
    .map((reference) => ({
      ...reference,
      isNew: isCompared && !reference.isBuildInput && !liveIds.has(identify(reference)),
      site: locate(reference.pointer),
      partSite: reference.part && locate(reference.part.pointer),
    }));
  return {
    references,
    offers,
    formerOffers: formerOffers.map((offer) => ({
      ...offer,
      site: locate(
        writtenOffers.find((one) => getReferentId(one) === getReferentId(offer))?.parts?.pointer ?? offer.pointer,
      ),
    })),
    requestedNames: [
      ...(isChanged ? written.requestedNames : []),
      ...(written.isReplicated ? offers.map(({ name }) => name) : []),
    ],
  };
}
