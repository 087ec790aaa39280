/**
 * What Helm 3 sent with the last release, which decides what the next upgrade removes. kubectl notes what it sent on the object, Helm in a Secret.
 * It is known from the output of `helm get manifest`, or from that Secret where the user has it read.
 * Invariant: of a release only what it has of objects in open files is kept, and no value of a Secret.
 */
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import type { ManifestObject } from "../../shared/manifest/model.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import type { LiveObject, Snapshot } from "../../shared/ownership/snapshot.ts";
import type { Cluster, ClusterTarget, HelmRelease, ObjectKey, SeenRelease } from "../cluster/ports.ts";
import type { Graph } from "../common/graph.ts";
import { hideSecrets } from "../documents/documentCache.ts";
import { idIn, type Targeted } from "../documents/targets.ts";
import type { DecidingRelease } from "../model/session.ts";
import { switchedOff } from "./consent.ts";
import type { LiveStore } from "./liveStore.ts";

export interface Releases {
  /** An object as it was released last; undefined where nobody knows. `written`: as the manifest has it. */
  valueOf(object: Targeted, written: Value, compared: Pick<Snapshot, "applier" | "live">): Value | undefined;
  /** Reads a release's Secret, for all open objects of the release in that cluster. Why it can't be read, if so. */
  read(target: ClusterTarget, release: HelmRelease): Promise<string | undefined>;
  /** Those that are in that cluster, if the user connected to it. */
  all(target: ClusterTarget): Promise<readonly SeenRelease[]>;
  /** Forgets all objects but these; see `idIn`. */
  keepOnly(ids: ReadonlySet<string>): void;
}

export interface ReleasesOptions {
  /** The output of `helm get manifest`. */
  readonly given: string;
  readonly live: Pick<LiveStore, "answer">;
  readonly cluster: () => Promise<Cluster> | undefined;
  /** The objects of all open files. */
  readonly objects: () => readonly Targeted[];
}

/** What a Secret said of an object. */
interface ReadObject {
  /** Undefined where the release lacks it: Helm then takes it as the manifest has it. */
  readonly value: Value | undefined;
  /** Of the live object at that time: once Helm wrote to it again there is a newer release. */
  readonly records: LiveObject["managedFields"];
}

export function createReleases(graph: Graph, { given, live, cluster, objects }: ReleasesOptions): Releases {
  const valueGiven = releasedObjects(given);
  const known = graph.input<ReadonlyMap<string, ReadObject>>(new Map());
  const never = new AbortController().signal;

  return {
    valueOf({ target, key }, written, { applier, live: now }) {
      const found = known.get().get(idIn(target, key));
      if (found === undefined || !applier.decided || now.state !== "live") return valueGiven(key);
      const isNewest = lastWrite(found.records, applier.manager) === lastWrite(now.live.managedFields, applier.manager);
      return isNewest ? (found.value ?? written) : valueGiven(key);
    },
    async read(target, release) {
      const answer = await (await cluster())?.releasedManifest(target, release, never);
      if (answer === undefined) return switchedOff;
      if ("problem" in answer) return answer.problem;
      const valueIn = releasedObjects(answer.manifest);
      const next = new Map(known.get());
      for (const object of objects()) {
        const found = live.answer(object.target, object.key);
        if (!("live" in found) || !isSame(helmReleaseOf(found.live), release) || !isSameCluster(object.target, target)) continue;
        next.set(idIn(object.target, object.key), { value: valueIn(object.key), records: found.live.managedFields });
      }
      known.set(next);
      return undefined;
    },
    // A menu waits for it.
    all: async (target) => (await (await cluster())?.helmReleases(target, AbortSignal.timeout(3_000))) ?? [],
    keepOnly(ids) {
      if (known.get().size > 0) known.set(new Map([...known.get()].filter(([id]) => ids.has(id))));
    },
  };
}

/** The release that an object is marked as a part of. */
export function helmReleaseOf({ object }: LiveObject): HelmRelease | undefined {
  const [name, namespace] = ["name", "namespace"].map((what) =>
    stringAt(object, "metadata", "annotations", `meta.helm.sh/release-${what}`),
  );
  return name === undefined || namespace === undefined ? undefined : { name, namespace };
}

/** A release whose last manifest decides what an apply of the object does, and whether that is known. */
export function decidingRelease({ applier, live, released }: Snapshot): DecidingRelease | undefined {
  if (!applier.decided || applier.with !== "helm3" || live.state !== "live") return undefined;
  const release = helmReleaseOf(live.live);
  return release && { ...release, isKnown: released !== undefined };
}

function isSame(a: HelmRelease | undefined, b: HelmRelease): boolean {
  return a?.name === b.name && a.namespace === b.namespace;
}

function isSameCluster(a: ClusterTarget, b: ClusterTarget): boolean {
  return a.kubeconfig === b.kubeconfig && a.context === b.context;
}

function lastWrite(records: LiveObject["managedFields"], by: string): string | undefined {
  return records.find(({ manager, operation, subresource }) => manager === by && operation === "Update" && subresource === "")?.time;
}

/** Finds an object in what was released. Its API version may have been another, and the release's own namespace need not be written. */
function releasedObjects(manifest: string): (object: ObjectKey) => Value | undefined {
  const idOf = ({ apiVersion, kind, name }: Pick<ManifestObject, "apiVersion" | "kind" | "name">): string =>
    [apiVersion.replace(/\/?[^/]*$/, ""), kind, name].join("\n");
  const byId = new Map<string, ManifestObject[]>();
  for (const object of splitDocuments(manifest).flatMap(({ text }) => hideSecrets(parseDocument(text)).objects)) {
    byId.set(idOf(object), [...(byId.get(idOf(object)) ?? []), object]);
  }
  return (object) => {
    const found = byId.get(idOf(object)) ?? [];
    const inNamespace = found.find(({ namespace }) => namespace === object.namespace);
    return (inNamespace ?? found.find(({ namespace }) => namespace === undefined || object.namespace === undefined))?.value;
  };
}
