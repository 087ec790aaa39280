/**
 * Infers the applier of a manifest from the live object's managedFields, last-applied annotation and tracking labels.
 * As for the API server, the same kind, namespace and name is the same object, however much the file has changed.
 */

import { kubectlManager } from "../apply/lastApplied.ts";
import { difference, type FieldSet, isEmpty, size } from "../fieldpath/set.ts";
import {
  type ApplierQuery,
  type Candidate,
  type Evidence,
  gatherEvidence,
  getEntryTime,
  type Overlap,
  resemblesLive,
  uniteOverlaps,
} from "./applierEvidence.ts";
import { isTrackingLabel } from "./deployers.ts";
import type { Vote } from "./folderVotes.ts";
import { forcesConflicts, kubectlClientSide, mayApply, nameManager } from "./managers.ts";
import type { Applier, ApplyWith, DecidedApplier, LiveObject } from "./snapshot.ts";
import { formatCount } from "./words.ts";

/** Infers the applier, as far as the live object's managedFields prove it. */
export function inferApplier(query: ApplierQuery & { readonly live: LiveObject | undefined; readonly vote: Vote | undefined }): Applier {
  if (query.objects.length === 0) return createUndecided("nothing to compare");
  if (query.live === undefined) return findVotedApplier(query.vote) ?? createUndecided("there is no live object that could tell");
  const facts = gatherEvidence(query, query.live);
  const { object } = query.live;
  const isDoubtful = query.isNamespaceAssumed === true && query.live.managedFields.length > 0 && hasLittleOverlap(facts);
  if (isDoubtful && !query.objects.some((one) => resemblesLive(one, object))) {
    return createUndecided(
      "the file names no namespace, and the live object of this name has almost nothing in common with it: set the namespace",
      facts,
    );
  }
  return inferFromOverlap(facts) ?? inferFromTools(facts, query.vote);
}

function hasLittleOverlap({ total, seen, candidates, creator, lastApplied }: Evidence): boolean {
  return total > 0 && seen < 0.5 && [...candidates, creator, lastApplied].every((one) => (one?.knownToFile ?? 0) < 0.5);
}

/** The applier whose last apply looks like a version of this file. */
function inferFromOverlap(facts: Evidence): Applier | undefined {
  const { candidates, lastApplied, total } = facts;
  if (total === 0) return undefined;
  const ofFile = (set: FieldSet): string => `${size(set)} of this file's ${formatCount(total, "field")}`;
  const applier = chooseApply(candidates.filter((candidate) => candidate.entry.operation === "Apply" && matchesFile(candidate)));
  if (applier !== undefined) {
    const method = switchedToHelm3(applier, facts) ? "helm3" : "server-side";
    return createDecided(applier.entry.manager, method, `it set ${ofFile(applier.inFile)} in the cluster`);
  }
  const released = inferFromRelease(facts);
  if (released !== undefined) return released;
  if (lastApplied !== undefined && lastApplied.ofFile >= 0.5 && isRecognized(lastApplied)) {
    return createDecided(facts.lastAppliedOwner, "client-side", `kubectl's last-applied annotation has ${ofFile(lastApplied.inFile)}`);
  }
  // An export has more than was sent: the server's defaults, which the Update entry owns too.
  const updates = candidates.filter(({ entry }) => entry.operation === "Update");
  const exported = updates.find(({ entry, coverage }) => entry.manager === facts.lastAppliedOwner && coverage >= 0.8);
  if (lastApplied !== undefined && lastApplied.knownToFile >= 0.8 && exported !== undefined) {
    return createDecided(facts.lastAppliedOwner, "client-side", `it set ${ofFile(exported.inFile)} in the cluster`);
  }
  const helm = pickCandidate(updates.filter((candidate) => candidate.helm && candidate.coverage >= 0.5));
  return helm && createDecided(helm.entry.manager, "helm3", `it set ${ofFile(helm.inFile)} in the cluster, with Helm's labels`);
}

/** For a file that resembles no earlier apply: the only tool that ever applied the object, else the folder's applier. */
function inferFromTools(facts: Evidence, vote: Vote | undefined): Applier {
  const { creator, restorer, total } = facts;
  const tools = creator === undefined ? listTools(facts) : [];
  const [only, second] = tools;
  if (only !== undefined && second === undefined) return only;
  if (vote?.isClear) return inferFromVote(vote);
  if (total === 0) return createUndecided("the file says no more than the object's name", facts);
  const reason = restorer === undefined ? "no manager set enough of its fields" : `"${restorer}" restored the object, which hides who does`;
  const kubectl = [createDecided(kubectlManager, "server-side", reason), createDecided(kubectlClientSide, "client-side", reason)];
  return {
    ...createUndecided(reason, facts, true),
    ...(tools.length <= maxPossible && { possible: tools.length > 0 ? tools : kubectl }),
    ...(creator && { createdBy: nameManager(creator.entry, { aliases: {} }) }),
  };
}

/** Each possible applier costs one prediction per keystroke. */
const maxPossible = 5;

/** Every tool that applied or released the object, with the method that it used last. */
function listTools(facts: Evidence): readonly DecidedApplier[] {
  const methods = new Map<string, ApplyWith>();
  for (const candidate of facts.candidates) {
    const { manager, operation } = candidate.entry;
    if (operation === "Apply") methods.set(manager, switchedToHelm3(candidate, facts) ? "helm3" : "server-side");
    else if ((candidate.helm || manager === "helm") && !methods.has(manager)) methods.set(manager, "helm3");
  }
  const isMigrated = methods.has(facts.lastAppliedOwner) || methods.has(kubectlManager) || (methods.size > 0 && !facts.hasClientSideEntry);
  if (facts.lastApplied !== undefined && !isMigrated) methods.set(facts.lastAppliedOwner, "client-side");
  return [...methods].map(([manager, method]) => createDecided(manager, method, "no other tool has applied the object"));
}

/** Whether an Apply entry could come from this file: it has most of the file's owned fields, or few fields outside the file. */
function matchesFile(candidate: Candidate): boolean {
  const { coverage, knownToFile } = candidate;
  return isRecognized(candidate) && (coverage >= 0.8 || (coverage >= 0.5 && knownToFile >= 0.8));
}

/**
 * Whether the fields look like an earlier version of the file. A 50% overlap in both directions is enough, because one added, removed or
 * renamed field is a large share of a small file.
 */
function isRecognized({ inFile, ofFile, knownToFile }: Overlap): boolean {
  return size(inFile) >= 3 || knownToFile >= 0.8 || (ofFile >= 0.5 && knownToFile >= 0.5);
}

/** Breaks a tie: prefers the candidate with exclusive fields, then the only one with tracking labels, then the newest. */
function chooseApply(fitting: readonly Candidate[]): Candidate | undefined {
  const first = pickCandidate(fitting);
  if (first === undefined) return undefined;
  const others = fitting.filter((candidate) => candidate !== first);
  if (!isEmpty(difference(first.inFile, uniteOverlaps(others)))) return first;
  const equal = fitting.filter((candidate) => candidate.coverage === first.coverage);
  const marked = equal.filter((candidate) => candidate.trackingFields.some(isTrackingLabel));
  if (marked.length === 1) return marked[0];
  return equal.reduce((newest, candidate) => (getEntryTime(candidate.entry) > getEntryTime(newest.entry) ? candidate : newest));
}

/** Infers the applier from Helm's tracking labels, which remain even if other managers took all of the file's fields. */
function inferFromRelease({ release }: Evidence): Applier | undefined {
  if (release === undefined || !release.latest || release.knownToFile < 0.8) return undefined;
  const { entry, helm } = release;
  const { manager, operation } = entry;
  const releasedBy = (name: string, method: ApplyWith): DecidedApplier =>
    createDecided(name, method, `the object is marked as part of a release of ${name}`);
  if (operation === "Apply" && mayApply(manager)) return releasedBy(manager, "server-side");
  if (!helm) return undefined;
  return mayApply(manager) ? releasedBy(manager, "helm3") : { ...releasedBy("helm", "server-side"), isMethodAssumed: true };
}

/** Whether Helm 3 upgraded a Helm 4 release, leaving an Update entry next to an older Apply entry of the same name. */
function switchedToHelm3(applier: Candidate, facts: Evidence): boolean {
  return (
    facts.helmTrackingLabels &&
    facts.candidates.some(
      ({ entry, inFile }) =>
        entry.operation === "Update" &&
        entry.manager === applier.entry.manager &&
        !isEmpty(inFile) &&
        getEntryTime(entry) > getEntryTime(applier.entry),
    )
  );
}

function pickCandidate(candidates: readonly Candidate[]): Candidate | undefined {
  return [...candidates].sort((a, b) => b.coverage - a.coverage)[0];
}

function createDecided(manager: string, method: ApplyWith, evidence: string): DecidedApplier {
  return { decided: true, manager, with: method, force: forcesConflicts(manager, method), inferred: true, evidence: `because ${evidence}` };
}

function findVotedApplier(vote: Vote | undefined): Applier | undefined {
  return vote?.isClear ? inferFromVote(vote) : undefined;
}

function inferFromVote(vote: Vote): Applier {
  return createDecided(vote.manager, vote.with, `it applies ${vote.agreeing} of the ${formatCount(vote.total, "object")} in this folder`);
}

/**
 * The applier for a first apply: the folder's most common tool, or else kubectl. A new object has no other owners to conflict with.
 * `createdBy`: the command that created the object, which users typically follow with a plain `kubectl apply`.
 */
export function inferFirstApplier(vote: Vote | undefined, createdBy?: string): Applier {
  if (vote !== undefined) return inferFromVote(vote);
  if (createdBy !== undefined)
    return createDecided(kubectlClientSide, "client-side", `it was made with ${createdBy}, and nothing has applied it yet`);
  return { ...createDecided("kubectl", "server-side", ""), evidence: "because the object is new, and nothing says otherwise" };
}

function createUndecided(evidence: string, facts?: Evidence, ask = false): Applier {
  return { decided: false, ask, candidates: facts?.owners ?? [], evidence };
}
