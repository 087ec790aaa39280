/**
 * Resolves the references between objects against the state after all units of a commit have run. A reference is broken
 * if it is new and its target is missing, or if the commit removes the target. A target that cannot be checked counts
 * as present.
 */

import { isOperated, type OfferedObject, type Target } from "../../../shared/ownership/refusals/references.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { getReferentId, isDeferred, isUncertain, satisfies, withFinding } from "../../applyPlan/plan/public.ts";
import type { PredictedUnit } from "../../applyPlan/types/public.ts";
import { type ApplyUnit, describeController } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import {
  type BrokenReference,
  findNearestTarget,
  type Linked,
  toWrittenName,
  wordBrokenReferences,
} from "./referenceFindings.ts";

export interface ReferenceContext {
  /** Whether the repository deploys both units to one cluster. */
  sharesCluster(unit: ApplyUnit, other: ApplyUnit): boolean;
  /** Lists the objects of a Flux kind as the repository writes them. */
  listDeclared(kind: string): readonly Pick<Target, "name" | "namespace">[];
  /** Lists the files that may have a manifest of the target. */
  listFilesWith(target: Target): readonly string[];
  /**
   * Predicts the units outside the run whose files may define a `missing` target or refer to a `lost` target. In the
   * result, `unsureNames` lists the missing targets that may still be defined by a unit that was not predicted.
   */
  predictOthers(
    missing: readonly Target[],
    lost: readonly Target[],
  ): Promise<{ readonly runs: readonly PredictedUnit[]; readonly unsureNames: ReadonlySet<string> }>;
}

/** Whether the unit's findings depend on the units that are predicted after it. */
export function hasOpenReferences(run: PredictedUnit): boolean {
  return run.links?.isOpen === true || listLinked([run]).some(({ links }) => links.formerOffers.length > 0);
}

/** Drops a finished unit's states and snapshots, which are not needed to resolve references. */
export function toLinkedRun(run: PredictedUnit): PredictedUnit {
  return { ...run, objects: run.objects.map(({ states: _, snapshot: __, ...object }) => object) };
}

/** Adds the findings to `runs`. `otherRuns` are the units that are finished already. */
export async function reportBrokenReferences(
  runs: readonly PredictedUnit[],
  otherRuns: readonly PredictedUnit[],
  context: ReferenceContext,
): Promise<readonly PredictedUnit[]> {
  if (!runs.some(hasOpenReferences)) return runs;
  const linked = listLinked([...runs, ...otherRuns]);
  const suspects = findBrokenReferences(linked, context);
  const missing = suspects.flatMap(({ reference, offer }) => (offer === undefined ? reference : []));
  const others = await context.predictOthers(
    missing,
    linked.flatMap(listLosses).map(({ offer }) => offer),
  );
  const broken =
    others.runs.length === 0 ? suspects : findBrokenReferences([...linked, ...listLinked(others.runs)], context);
  const gaps = [...runs, ...otherRuns, ...others.runs].flatMap((run) => run.gaps);
  const encryptedFiles = new Set(gaps.flatMap(({ cause, file }) => (cause === "encrypted" ? file : [])));
  const mayExist = (target: Target): boolean =>
    others.unsureNames.has(target.name) || context.listFilesWith(target).some((file) => encryptedFiles.has(file));
  const findings = wordBrokenReferences(broken.filter(({ reference, loss }) => loss || !mayExist(reference)));
  return runs.map((run) =>
    run.objects.some(({ object }) => findings.has(object))
      ? {
          ...run,
          objects: run.objects.map((planned) => (findings.get(planned.object) ?? []).reduce(withFinding, planned)),
        }
      : run,
  );
}

function listLinked(runs: readonly PredictedUnit[]): readonly Linked[] {
  return runs.flatMap((run) =>
    run.objects.flatMap((planned) => {
      const links = run.links?.objects.get(planned.object);
      return links === undefined ? [] : { run, planned, links };
    }),
  );
}

function listLosses(owner: Linked): readonly NonNullable<BrokenReference["loss"]>[] {
  const { planned, links } = owner;
  const isCertain =
    ["delete", "update", "replace"].includes(planned.action) && !isDeferred(planned) && !isUncertain(planned);
  if (!isCertain || planned.hook !== undefined || planned.handover?.role === "leaves") return [];
  return links.formerOffers.flatMap((offer) => (offer.isKept ? [] : { ...owner, offer }));
}

/**
 * Whether the plan has all of the unit's objects of a kind. A render problem or an encrypted document may hide some.
 */
function listsAll({ objects, gaps, leftOut }: PredictedUnit, kind: string): boolean {
  const hidingCauses = [
    "not-fetched",
    "unsupported",
    "too-large",
    "tool-missing",
    "render-failed",
    "invalid-input",
    "encrypted",
  ];
  const hasUnknownName = objects.some(({ unnamed, action }) => unnamed !== undefined && action === "notChecked");
  return (
    objects.length > 0 &&
    !hasUnknownName &&
    !leftOut.some(({ broken }) => broken) &&
    !gaps.some(({ cause, kinds }) => hidingCauses.includes(cause) && (!kinds?.length || kinds.includes(kind)))
  );
}

/**
 * Whether an operator may create the target for `object`. Operators usually name what they create after their object,
 * and put it in the same namespace. Flux, Argo CD and Cluster* kinds can create it in any namespace.
 */
function mayBeNamedAfter({ name, namespace }: Target, object: ObjectKey): boolean {
  const isInReach =
    (object.namespace ?? namespace) === namespace ||
    /^(?:Cluster.+|Helm.+|Application.*|Kustomization)$/.test(object.kind);
  return isOperated(object) && isInReach && name.includes(object.name);
}

function findBrokenReferences(linked: readonly Linked[], context: ReferenceContext): readonly BrokenReference[] {
  const offers = linked.flatMap((owner) => owner.links.offers.map((offer) => ({ ...owner, offer })));
  const offersById = groupBy(offers, ({ offer }) => getReferentId(offer));
  const losses = linked.flatMap(listLosses);
  const lossesById = groupBy(losses, ({ offer }) => getReferentId(offer));
  const lossesByWrittenId = groupBy(losses, ({ run, offer }) => getReferentId(toWrittenName(run, offer)));
  const offersByKind = groupBy(offers, ({ offer }) => offer.kind);
  const renderedRuns = [...new Set(linked.map(({ run }) => run))].filter((run) => listsAll(run, "Service"));
  const renderedDeclarations = new Set(renderedRuns.map(({ unit }) => describeController(unit.deployer)));
  const requesters = linked.filter(
    ({ links, planned: { object } }) =>
      links.requestedNames.length > 0 && !renderedDeclarations.has(`${object.kind} ${object.name}`),
  );
  const sharesCluster = ({ run: a }: Linked, { run: b }: Linked): boolean =>
    a === b ||
    (a.links?.context === b.links?.context &&
      (a.links?.context !== undefined || context.sharesCluster(a.unit, b.unit)));

  /** Whether an operator, a Job or a chart that is not rendered here may make the target in this commit. */
  function mayBeMade(user: Linked, reference: BrokenReference["reference"]): boolean {
    if (!listsAll(user.run, reference.kind)) return true;
    if (reference.user === "flux" && !reference.isBuildInput) return false;
    return requesters.some(({ planned: { object }, links }) => {
      const isUser =
        object === user.planned.object ||
        links.references.some((one) => one.isBuildInput && one.name === reference.name);
      // An object that is the target itself, such as the source of a replicated Secret, cannot supply its own missing
      // key.
      const isTarget = links.offers.some((offer) => getReferentId(offer) === getReferentId(reference));
      return (
        !isUser && !isTarget && (links.requestedNames.includes(reference.name) || mayBeNamedAfter(reference, object))
      );
    });
  }

  function resolve(user: Linked, reference: BrokenReference["reference"]): BrokenReference | undefined {
    const id = getReferentId(reference);
    const allOffers = (offersById.get(id) ?? []).filter(({ offer }) => offer.nonCreatingPolicy === undefined);
    const filler = offersById
      .get(id)
      ?.find((other) => other.offer.nonCreatingPolicy !== undefined && sharesCluster(user, other));
    const ownOffers = allOffers.filter(({ run }) => run === user.run);
    const nearOffers = ownOffers.length > 0 ? ownOffers : allOffers.filter((other) => sharesCluster(user, other));
    if (nearOffers.some(({ offer }) => satisfies(offer, reference))) return undefined;
    // If a kustomize generator is removed, references to it lose their hash suffix and look new. Match without the
    // hash.
    const formerOffers =
      lossesById.get(id) ?? lossesByWrittenId.get(id)?.filter(({ run }) => reference.isNew && run === user.run);
    const loss = formerOffers?.find((other) => sharesCluster(user, other) && satisfies(other.offer, reference));
    const liveOffer = reference.live === "absent" || loss ? undefined : reference.live;
    const offer: OfferedObject | undefined = nearOffers[0]?.offer ?? liveOffer;
    if ((!loss && !reference.isNew) || (liveOffer && satisfies(liveOffer, reference))) return undefined;
    if (offer !== undefined && filler !== undefined) return undefined;
    // Report nothing if another unit provides the target. That unit seems to deploy to a different cluster, but this is
    // only a guess.
    if (offer === undefined && allOffers.some(({ planned }) => !loss || planned.action === "create")) return undefined;
    const isSeen = loss !== undefined || offer !== undefined || reference.live === "absent";
    if ((!isSeen && reference.user !== "flux") || mayBeMade(user, reference)) return undefined;
    const candidates = (offersByKind.get(reference.kind) ?? []).filter(
      (other) => other.planned !== user.planned && sharesCluster(user, other),
    );
    const nearest = findNearestTarget(reference, offer, loss, candidates, context.listDeclared);
    return isSeen || nearest ? { user, reference, offer, loss, filler, nearest, isSeen } : undefined;
  }

  return linked.flatMap((user) => {
    const isApplied =
      !isDeferred(user.planned) &&
      user.planned.action !== "fail" &&
      (!user.planned.hook || user.planned.action !== "unchanged");
    return isApplied ? user.links.references.flatMap((reference) => resolve(user, reference) ?? []) : [];
  });
}
