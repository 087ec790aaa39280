/** Tests a guessed namespace: if a file's objects are all missing from it, they are looked for in the others. */

import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getOrCompute, groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import { createDeadline } from "../../io/async/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { getClusterObjectId } from "../openFiles/targets.ts";
import type { Gap } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import type { QueryContext } from "./context.ts";

/** The objects of one file that were looked for in a namespace that nobody named, and are all missing from it. */
export interface MissingObjects {
  readonly file: OpenFile;
  readonly namespace: string;
  readonly keys: readonly ObjectKey[];
}

/** These bound the work for a long file, whose first objects stand for the others. */
const maxDocuments = 20;
const maxSearchedObjects = 3;
const maxNamespaces = 20;
/** Lenses and plans wait for the search. */
const searchTimeoutMs = 3_000;

/** The file's first objects that the user's own command applies, and whose live state is known. */
export function listCommandSnapshots({ analysis }: QueryContext, file: OpenFile): readonly Snapshot[] {
  return file.parts
    .slice(0, maxDocuments)
    .flatMap((yamlDocument) => analysis.listObjects(file, yamlDocument).slice(0, maxDocuments))
    .flatMap((object) => analysis.getSnapshot(object) ?? [])
    .filter(
      ({ live, policy }) =>
        (live.state === "live" || live.state === "absent") && (policy === undefined || policy.isCommand),
    );
}

/** Undefined if no namespace is guessed, or if any object is in the guessed one. */
export function findMissingObjects(context: QueryContext, file: OpenFile): MissingObjects | undefined {
  const snapshots = listCommandSnapshots(context, file).filter((snapshot) => findGuessedNamespace(snapshot));
  const namespace = snapshots[0] && findGuessedNamespace(snapshots[0]);
  if (namespace === undefined || snapshots.some(({ live }) => live.state !== "absent")) return undefined;
  // Secrets are never listed.
  const keys = snapshots.flatMap(({ object: { apiVersion, kind, name } }) =>
    name === undefined || kind === "Secret" ? [] : { apiVersion, kind, name, namespace: undefined },
  );
  return { file, namespace, keys };
}

function findGuessedNamespace({ live }: Snapshot): string | undefined {
  if (!("source" in live) || live.source.from !== "cluster" || live.source.isSimulated) return undefined;
  const { namespace, namespaceAssumed, namespaceFrom } = live.source;
  return namespaceAssumed && namespaceFrom !== "path" && namespaceFrom !== "setting" ? namespace : undefined;
}

/**
 * Lists the readable namespaces that have the most of these objects. Empty in a session that does not search, and
 * undefined if a search failed and none found anything.
 */
export async function searchOtherNamespaces(
  { sources }: QueryContext,
  { file: { target }, keys }: MissingObjects,
): Promise<readonly string[] | undefined> {
  const searches = sources.options.sharedNamespaceSearches;
  const cluster = searches && (await sources.clusters.loadAllowed());
  if (searches === undefined || cluster?.findNamespaces === undefined) return [];
  // A failure is cached too, or every lens of the next minute would wait for a slow cluster again.
  const search = (key: ObjectKey): Promise<readonly string[] | undefined> =>
    getOrCompute(searches, getClusterObjectId(target, key), async () =>
      cluster.findNamespaces?.(target, key, createDeadline(searchTimeoutMs)),
    );
  const results = await Promise.all(keys.slice(0, maxSearchedObjects).map(search));
  const namespaces = results.flatMap((found) => found ?? []);
  if (namespaces.length === 0 && results.includes(undefined)) return undefined;
  const groups = [...groupBy(namespaces, (namespace) => namespace)];
  const mostObjects = Math.max(...groups.map(([, hits]) => hits.length));
  const best = groups.filter(([, hits]) => hits.length === mostObjects).map(([namespace]) => namespace);
  return best.sort().slice(0, maxNamespaces);
}

export function formatNamespaces(namespaces: readonly string[]): string {
  return `${namespaces.length === 1 ? "namespace" : "namespaces"} ${formatList(namespaces)}`;
}

/** One of a unit's files, or its rendering, with what was planned for it. */
export interface PlannedFile {
  readonly file: OpenFile;
  readonly objects: readonly PlannedObject[];
}

/** The first files stand for the others, since a unit that is new to the cluster would cost a search for each. */
const maxSearchedFiles = 3;

/** The gaps that keep "would create" from an all-clear where the objects exist in another namespace. */
export async function listNamespaceGaps(context: QueryContext, files: readonly PlannedFile[]): Promise<readonly Gap[]> {
  if (context.sources.options.sharedNamespaceSearches === undefined) return [];
  const gaps: Gap[] = [];
  let searchCount = 0;
  for (const { file, objects } of files) {
    const created = objects.find(({ action }) => action === "create");
    const missing = created && findMissingObjects(context, file);
    if (created === undefined || missing === undefined) continue;
    const found = await searchOtherNamespaces(context, missing);
    if (found?.length !== 0)
      gaps.push({
        cause: "unknown-input",
        reason:
          found === undefined
            ? `not in namespace ${missing.namespace}, and the search of the others failed`
            : `found in ${formatNamespaces(found)}, and not in ${missing.namespace}`,
        nextStep: "Open the file and choose its namespace",
        file: created.file,
        range: created.range,
      });
    if (++searchCount === maxSearchedFiles) break;
  }
  return gaps;
}
