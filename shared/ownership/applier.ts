/**
 * Who applies a manifest, by order of precedence: a comment in the file, then what is configured for it, then what the live object remembers:
 * whose record covers the file, and whose marks it bears.
 * Invariant: the same texts, live object and vote give the same answer. Where nothing proves a name, the answer is "undecided", never a guess.
 */
import { kubectlManager, lastAppliedPath } from "../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { equalValues } from "../fieldpath/compare.ts";
import { type FieldPath, fieldPath } from "../fieldpath/pathElement.ts";
import {
  childAt,
  difference,
  emptySet,
  type FieldSet,
  has,
  hasMember,
  intersection,
  isEmpty,
  leaves,
  pathsOf,
  recursiveDifference,
  setBelow,
  size,
  union,
} from "../fieldpath/set.ts";
import { isList, isMap, type Value, valueAt } from "../fieldpath/value.ts";
import type { ManifestObject } from "../manifest/model.ts";
import { ways } from "../manifest/pathRules.ts";
import { asAnnotated, isHelmTrackingLabel, isMark, isTrackingLabel } from "./deployers.ts";
import { forces, isBackupTool, kubectlClientSide, mayApply, plainName, wayOf, writesWholeObjects } from "./managers.ts";
import { lastAppliedObject, recordedLeaves } from "./owners.ts";
import { stringDataAsData } from "./secrets.ts";
import type { Applier, ApplyWith, KindInfo, LiveObject } from "./snapshot.ts";
import { counted } from "./words.ts";

/** The applier that every prediction rests on. `inferred` may be kept over many versions of the text; this is cheap. */
export function chooseApplier(directives: ManifestObject["directives"], configured: ConfiguredApplier, inferred: Applier): Applier {
  const commented = directives.manager;
  const explicit = commented ?? configured.manager;
  const said = wayFrom(directives.applyWith) ?? configured.with;
  const manager = explicit ?? usualName(said, inferred.decided ? inferred.manager : undefined);
  if (manager === undefined) return inferred;

  const isFound = explicit === undefined && inferred.decided;
  const isCommented = commented !== undefined || (explicit === undefined && directives.applyWith !== undefined);
  const known = inferred.decided && inferred.manager === manager ? inferred.with : undefined;
  const way = said ?? known ?? wayOf(manager);
  return {
    decided: true,
    manager,
    with: way,
    force: way === "server-side" && configured.force !== undefined ? configured.force : forces(manager, way),
    inferred: explicit === undefined,
    ...(configured.partial !== undefined && { partial: configured.partial }),
    evidence: isFound ? inferred.evidence : isCommented ? "by the comment in this file" : configured.evidence,
  };
}

/**
 * The name of whoever applies this way. kubectl has one for each. A patch asks nobody who set what, so where no name is known the usual one does;
 * a server-side apply rests on it.
 */
function usualName(way: ApplyWith | undefined, found: string | undefined): string | undefined {
  if (found === kubectlClientSide && way === "server-side") return kubectlManager;
  if (way === "client-side") return found === undefined || found === kubectlManager ? kubectlClientSide : found;
  return found ?? (way === "helm3" ? "helm" : undefined);
}

/** What is configured of who applies a file; undefined where nothing is said. */
export interface ConfiguredApplier {
  readonly manager: string | undefined;
  readonly with: ApplyWith | undefined;
  readonly force: boolean | undefined;
  /** Whether the manager sends more than the file says of its objects. */
  readonly partial: boolean | undefined;
  /** Where the manager is from. */
  readonly evidence: string;
}

function wayFrom(text: string | undefined): ApplyWith | undefined {
  return ways.find((way) => way === text);
}

/** Who applies, as far as the live object's record proves it. */
export function inferApplier(
  question: ApplierQuestion & { readonly live: LiveObject | undefined; readonly vote: Vote | undefined },
): Applier {
  const [manifest] = question.objects;
  if (manifest === undefined) return undecided("nothing to compare");
  if (question.live === undefined) return voted(question.vote) ?? undecided("there is no live object that could tell");
  const found = fromRecord(gatherFacts(question, question.live), question.vote);
  return asAnnotated(found, manifest, question.live.object);
}

/** What inference looks at. */
interface ApplierQuestion {
  /** What each document of the saved file that names the object says of it, in order; at least one. */
  readonly objects: readonly Value[];
  /** `schemaSource` "deduced": lists of unknown kind are compared loosely. */
  readonly kind: Pick<KindInfo, "type" | "resetFields" | "schemaSource">;
}

function fromRecord(facts: Facts, vote: Vote | undefined): Applier {
  const { candidates, creator, lastApplied, total } = facts;
  const ofFile = (set: FieldSet): string => `${size(set)} of this file's ${counted(total, "field")}`;
  if (total === 0) {
    // With the rest of the file went what kubectl sent before, so its next apply removes that.
    const isKubectls = lastApplied !== undefined && candidates.every(({ entry }) => entry.operation === "Update");
    if (isKubectls) return decided(facts.lastAppliedOwner, "client-side", "the object has kubectl's last-applied annotation");
    return voted(vote) ?? undecided("the file says no more than the object's name", facts, false);
  }
  const known = Math.max(...[...candidates, creator, lastApplied].map((one) => one?.knownToFile ?? 0));
  if (facts.recorded && !facts.isSameService && (facts.seen < 0.5 || (facts.seen < 0.8 && known < 0.5))) {
    return undecided("the live object of this name may be another one: its record does not fit this file", facts, false);
  }

  const isFrom = (candidate: Candidate): boolean => fits(candidate) || (facts.isSameService && candidate.cover >= 0.8);
  const applier = chooseApply(candidates.filter((candidate) => candidate.entry.operation === "Apply" && isFrom(candidate)));
  if (applier !== undefined) {
    const way = switchedToHelm3(applier, facts) ? "helm3" : "server-side";
    return decided(applier.entry.manager, way, `it set ${ofFile(applier.inFile)} in the cluster`);
  }
  const released = byRelease(facts);
  if (released !== undefined) return released;
  if (lastApplied !== undefined && (facts.isSameService || (lastApplied.ofFile >= 0.5 && isRecognized(lastApplied)))) {
    return decided(facts.lastAppliedOwner, "client-side", `${ofFile(lastApplied.inFile)} are in kubectl's last-applied annotation`);
  }
  // An exported object has more than what was sent: all that the server filled in, which its record has too.
  const exported = facts.candidates.find(({ entry }) => entry.operation === "Update" && entry.manager === facts.lastAppliedOwner);
  if (
    lastApplied !== undefined &&
    lastApplied.knownToFile >= 0.8 &&
    exported !== undefined &&
    exported.ofFile >= 0.5 &&
    exported.cover >= 0.8
  ) {
    return decided(facts.lastAppliedOwner, "client-side", `it set ${ofFile(exported.inFile)} in the cluster`);
  }
  const helm = best(
    facts.candidates.filter((candidate) => candidate.entry.operation === "Update" && candidate.helm && candidate.cover >= 0.5),
  );
  if (helm !== undefined) return decided(helm.entry.manager, "helm3", `it set ${ofFile(helm.inFile)} in the cluster, with Helm's marks`);
  const reason =
    facts.restorer === undefined ? "no manager set enough of its fields" : `"${facts.restorer}" restored the object, which hides who does`;
  return voted(vote) ?? { ...undecided(reason, facts, true), ...(creator && { createdBy: plainName(creator.entry, { aliases: {} }) }) };
}

/** An Apply entry that can have come from this file: it holds most of what is held, or little else than what the file says. */
function fits(candidate: Candidate): boolean {
  const { cover, knownToFile } = candidate;
  return isRecognized(candidate) && (cover >= 0.8 || (cover >= 0.5 && knownToFile >= 0.8));
}

/** What was sent was an earlier state of the file. Of a small one a field may have come, gone or changed its name: half of both is the same. */
function isRecognized({ inFile, ofFile, knownToFile }: Overlap): boolean {
  return size(inFile) >= 3 || knownToFile >= 0.8 || (ofFile >= 0.5 && knownToFile >= 0.5);
}

/** Of several that fit: the one that holds what no other does, else the only one a deployer marked, else the newest. */
function chooseApply(fitting: readonly Candidate[]): Candidate | undefined {
  const first = best(fitting);
  if (first === undefined) return undefined;
  const others = fitting.filter((candidate) => candidate !== first);
  if (!isEmpty(difference(first.inFile, unionOf(others)))) return first;
  const equal = fitting.filter((candidate) => candidate.cover === first.cover);
  const marked = equal.filter((candidate) => candidate.marks.some(isTrackingLabel));
  if (marked.length === 1) return marked[0];
  return equal.reduce((newest, candidate) => (ageOf(candidate.entry) > ageOf(newest.entry) ? candidate : newest));
}

/** Others may have taken all that the file sets; whose release the object belongs to still stands in its marks. */
function byRelease({ release }: Facts): Applier | undefined {
  if (release === undefined || !release.latest || release.knownToFile < 0.8) return undefined;
  const { entry, helm } = release;
  const { manager, operation } = entry;
  const releasedBy = (name: string, way: ApplyWith): Applier => decided(name, way, `the object is marked as part of a release of ${name}`);
  if (operation === "Apply" && mayApply(manager)) return releasedBy(manager, "server-side");
  if (!helm) return undefined;
  return mayApply(manager) ? releasedBy(manager, "helm3") : releasedBy("helm", "server-side");
}

/** Helm 3 upgraded a release of Helm 4: its Update stands beside the older Apply of the same name. */
function switchedToHelm3(applier: Candidate, facts: Facts): boolean {
  return (
    facts.helmTrackingLabels &&
    facts.candidates.some(
      ({ entry, inFile }) =>
        entry.operation === "Update" && entry.manager === applier.entry.manager && !isEmpty(inFile) && ageOf(entry) > ageOf(applier.entry),
    )
  );
}

function best(candidates: readonly Candidate[]): Candidate | undefined {
  return [...candidates].sort((a, b) => b.cover - a.cover)[0];
}

function decided(manager: string, way: ApplyWith, evidence: string): Applier {
  return { decided: true, manager, with: way, force: forces(manager, way), inferred: true, evidence: `because ${evidence}` };
}

function voted(vote: Vote | undefined): Applier | undefined {
  return vote?.isClear ? byVote(vote) : undefined;
}

function byVote(vote: Vote): Applier {
  return decided(vote.manager, vote.with, `it applies ${vote.agreeing} of the ${counted(vote.of, "object")} in this folder`);
}

/**
 * Who applies an object for the first time: the tool that applies most of its folder, else kubectl. Of one that is not there yet nothing can be anybody
 * else's. `createdBy`: the command that created it, after which people run a plain `kubectl apply`.
 */
export function applierOfNew(vote: Vote | undefined, createdBy?: string): Applier {
  if (vote !== undefined) return byVote(vote);
  if (createdBy !== undefined)
    return decided(kubectlClientSide, "client-side", `it was made with ${createdBy}, and nothing has applied it yet`);
  return { ...decided("kubectl", "server-side", ""), evidence: "because the object is new, and nothing says otherwise" };
}

function undecided(evidence: string, facts?: Facts, ask = false): Applier {
  return { decided: false, ask, candidates: facts?.holders ?? [], evidence };
}

/**
 * What the records of a live object say about the file: the leaves that the file sets are compared with those of each record of the main resource,
 * and with what the last client-side apply sent. Sets are compared as sets: a long file with many managers is no reason to wait.
 */
function gatherFacts({ objects, kind }: ApplierQuestion, live: LiveObject): Facts {
  const entries = live.managedFields.filter((entry) => entry.subresource === "");
  const asServerHasIt = secretNaming(objects, entries);
  const file = asServerHasIt(recordedLeaves(objects, kind));
  const total = size(file);
  const loose = kind.schemaSource === "deduced";
  const overlap = (fields: FieldSet): Overlap => {
    const inFile = heldBy(fields, file, loose);
    const unknown = loose ? recursiveDifference(fields, file) : difference(fields, file);
    const [all, others] = [size(fields), size(unknown)];
    return { inFile, ofFile: ratio(size(inFile), total), knownToFile: ratio(all - others, all - marksIn(unknown).length) };
  };

  const held = entries.map((entry): Held => {
    const fields = leaves(entry.fields);
    return { entry, fields, marks: marksIn(fields), ...overlap(fields) };
  });
  const appliers = held.filter(({ entry }) => mayApply(entry.manager));
  const base = size(unionOf(appliers));
  const lastApplied = lastAppliedObject(live);
  const owner = entries.find(({ operation, fields }) => operation === "Update" && has(fields, lastAppliedPath));
  const release = held.findLast(({ marks }) => marks.some(isTrackingLabel));
  const candidates = appliers
    .filter(({ entry }) => !isControlledBy(entry, live.object, objects))
    .map((one): Candidate => ({ ...one, cover: ratio(size(one.inFile), base), helm: one.marks.some(isHelmTrackingLabel) }));
  return {
    total,
    candidates,
    seen: ratio(size(unionOf(held)), total),
    lastApplied: lastApplied === undefined ? undefined : overlap(asServerHasIt(recordedLeaves([lastApplied], kind))),
    lastAppliedOwner: owner && mayApply(owner.manager) ? owner.manager : kubectlClientSide,
    creator: lastApplied === undefined ? creatorOf(held) : undefined,
    restorer: held.find(({ entry }) => isBackupTool(entry.manager))?.entry.manager,
    holders: countHolders(appliers),
    recorded: entries.length > 0,
    isSameService: objects.some((object) => isSameService(object, live.object)),
    helmTrackingLabels: candidates.some((candidate) => candidate.helm),
    release: release && {
      entry: release.entry,
      helm: release.marks.some(isHelmTrackingLabel),
      knownToFile: release.marks.length === size(release.fields) ? 1 : release.knownToFile,
      latest: owner === undefined || ageOf(release.entry) >= ageOf(owner),
    },
  };
}

/** The leaves of the file that a record holds; `loose`: or anything below them. */
function heldBy(fields: FieldSet, file: FieldSet, loose: boolean): FieldSet {
  if (!loose) return intersection(file, fields);
  return {
    members: file.members.filter((member) => hasMember(fields, member) || childAt(fields, member) !== undefined),
    children: file.children.flatMap(({ element, set }) => {
      const below = heldBy(childAt(fields, element) ?? emptySet, set, loose);
      return isEmpty(below) ? [] : [{ element, set: below }];
    }),
  };
}

/** What any of them holds of the file. */
function unionOf(held: readonly Overlap[]): FieldSet {
  return held.reduce((all, { inFile }) => union(all, inFile), emptySet);
}

/** Deployers mark objects in the metadata. */
function marksIn(fields: FieldSet): readonly FieldPath[] {
  const metadata = fieldPath("metadata");
  return [...pathsOf(setBelow(fields, metadata) ?? emptySet, metadata)].filter(isMark);
}

interface Facts {
  /** How many leaves the file sets. */
  readonly total: number;
  readonly candidates: readonly Candidate[];
  /** The share of them that anybody at all holds. */
  readonly seen: number;
  readonly lastApplied: Overlap | undefined;
  readonly lastAppliedOwner: string;
  /** Who set fields of the file and may apply it, the likeliest first. */
  readonly holders: readonly { readonly manager: string; readonly fields: number }[];
  /** The record of the kubectl command that created most of what the file says, if nobody has applied or replaced any of it since. */
  readonly creator: Held | undefined;
  /** The backup tool that wrote the object anew, if one did: earlier records are gone then. */
  readonly restorer: string | undefined;
  readonly recorded: boolean;
  /** A Service that selects the same pods as the live one: with the number of its only port almost all its fields are others. */
  readonly isSameService: boolean;
  readonly helmTrackingLabels: boolean;
  /** The record that says which deployer applies the object now. */
  readonly release: Release | undefined;
}

/** What a record and the file set alike. */
interface Overlap {
  /** The leaves of the file among it. */
  readonly inFile: FieldSet;
  /** Their share of the file. */
  readonly ofFile: number;
  /** The share of the record, marks apart, that the file sets. */
  readonly knownToFile: number;
}

interface Held extends Overlap {
  readonly entry: ManagedFieldsEntry;
  /** Its leaves. */
  readonly fields: FieldSet;
  /** Labels and annotations among them that deployers add. */
  readonly marks: readonly FieldPath[];
}

/** A record of somebody who may have applied the file. */
interface Candidate extends Held {
  /** Of the leaves of the file that anybody holds who may apply manifests, the share that this one holds. */
  readonly cover: number;
  readonly helm: boolean;
}

/** A record with a deployer's marks. To let Helm adopt an object, people write them with kubectl. */
interface Release {
  readonly entry: ManagedFieldsEntry;
  readonly helm: boolean;
  /** The share of the record, marks apart, that the file sets; 1 where there is nothing else. */
  readonly knownToFile: number;
  /** Nobody applied client-side since. */
  readonly latest: boolean;
}

function isSameService(object: Value, live: Value): boolean {
  const [selector, current] = [object, live].map((one) => valueAt(one, "spec", "selector"));
  return (
    valueAt(object, "kind") === "Service" && isMap(selector) && selector.size > 0 && current !== undefined && equalValues(selector, current)
  );
}

function creatorOf(held: readonly Held[]): Held | undefined {
  const creator = held.find(({ entry, ofFile }) => entry.operation === "Update" && writesWholeObjects(entry.manager) && ofFile >= 0.5);
  const isApplied = held.some(({ entry, inFile }) => entry.manager === "kubectl-replace" || (mayApply(entry.manager) && !isEmpty(inFile)));
  return isApplied ? undefined : creator;
}

function countHolders(held: readonly Held[]): { manager: string; fields: number }[] {
  const counts = new Map<string, number>();
  for (const { entry, inFile } of held) counts.set(entry.manager, (counts.get(entry.manager) ?? 0) + size(inFile));
  return [...counts]
    .map(([manager, fields]) => ({ manager, fields }))
    .filter(({ fields }) => fields > 0)
    .sort((a, b) => b.fields - a.fields);
}

/** The server turns a Secret's stringData into data; whoever applies stringData server-side owns it under that name all the same. */
function secretNaming(objects: readonly Value[], entries: readonly ManagedFieldsEntry[]): (set: FieldSet) => FieldSet {
  const [stringData] = fieldPath("stringData") as [FieldPath[number]];
  const secret = objects.some((object) => valueAt(object, "kind") === "Secret");
  const owned = entries.some((entry) => childAt(entry.fields, stringData) !== undefined);
  return secret && !owned ? stringDataAsData : (set) => set;
}

/** A controller created the object for its own: it recorded an owner reference that the file lacks. */
function isControlledBy(entry: ManagedFieldsEntry, live: Value, objects: readonly Value[]): boolean {
  const references = valueAt(live, "metadata", "ownerReferences");
  if (!isList(references) || !references.some((item) => valueAt(item, "controller") === true)) return false;
  const inFile = objects.flatMap((object) => {
    const own = valueAt(object, "metadata", "ownerReferences");
    return isList(own) ? own.map((item) => valueAt(item, "uid")) : [];
  });
  return references.some((item) => {
    const uid = valueAt(item, "uid");
    if (!isMap(item) || uid === undefined || inFile.includes(uid)) return false;
    return has(entry.fields, [...fieldPath("metadata", "ownerReferences"), { kind: "key", keys: [{ name: "uid", value: uid }] }]);
  });
}

/** An entry without time joined by sharing: it is the newest. */
function ageOf({ time }: ManagedFieldsEntry): number {
  return time === undefined ? Number.POSITIVE_INFINITY : Date.parse(time);
}

function ratio(part: number, whole: number): number {
  return whole === 0 ? 0 : part / whole;
}

/** Counts who applies the objects of a folder, for those that don't tell by themselves. */
export function createFolderVotes(): FolderVotes {
  const opinions = new Map<string, Pick<Vote, "manager" | "with" | "agreeing">>();
  let decided = 0;

  function count(applier: Applier, by: number): void {
    if (!applier.decided) return;
    const { manager, with: way } = applier;
    const id = `${manager} ${way}`;
    const agreeing = (opinions.get(id)?.agreeing ?? 0) + by;
    if (agreeing === 0) opinions.delete(id);
    else opinions.set(id, { manager, with: way, agreeing });
    decided += by;
  }

  return {
    add: (applier) => count(applier, 1),
    remove: (applier) => count(applier, -1),
    result() {
      const winner = [...opinions.values()].find(({ agreeing }) => agreeing / decided > 0.5);
      return winner && { ...winner, of: decided, isClear: decided >= 3 && winner.agreeing / decided >= 0.8 };
    },
  };
}

/** What the objects of a folder say, each inferred on its own. Counting costs the same however many there are. */
export interface FolderVotes {
  add(applier: Applier): void;
  remove(applier: Applier): void;
  /** What most say. */
  result(): Vote | undefined;
}

/** The applier that most objects of a folder have. */
export interface Vote {
  readonly manager: string;
  readonly with: ApplyWith;
  readonly agreeing: number;
  readonly of: number;
  /** At least three decide, and four fifths of them agree: that counts where the object's own record does not tell. */
  readonly isClear: boolean;
}
