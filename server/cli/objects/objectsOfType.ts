/** Finds the objects of some types, in the cluster or among saved objects. Of the cluster it asks for metadata only. */
import type { Value } from "../../../shared/fieldpath/value.ts";
import { matchesLabelSelector } from "../../../shared/manifest/labelSelector.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { getGroupKind, isNameOfKind } from "../../../shared/schema/kindNames.ts";
import type { ClusterSurvey, MetadataListFailure, MetadataQuery, ServedKind } from "../../io/cluster/ports.ts";
import { type CliEnvironment, exitCodes } from "../model.ts";
import { type SurveyedCluster, withClusterSurvey } from "./clusterSurvey.ts";
import { describeUnknownType, type ObjectSourceOptions, readOfflineObjects } from "./offlineObjects.ts";

export interface TypeQuery {
  readonly types: readonly string[];
  readonly selector: string | undefined;
}

interface ListingFailure {
  readonly problem: string;
  readonly exitCode: number;
}

export interface TypeListing {
  /** The listed objects. They may be incomplete, so callers may rely only on each object's kind and name. */
  readonly objects: readonly Value[];
  /** A type that cannot be listed does not hide the objects of the others. */
  readonly failures: readonly ListingFailure[];
  /** Describes where the objects were searched for, as a phrase for messages. */
  readonly place: string;
}

/** Limits a list, because each listed object is then read whole and held in memory. */
const maxObjectsPerKind = 5_000;

export async function listObjectsOfTypes(
  query: TypeQuery,
  options: ObjectSourceOptions,
  environment: CliEnvironment,
  signal: AbortSignal = new AbortController().signal,
): Promise<TypeListing> {
  if (options.live !== undefined) return listSavedObjects(query, options, environment);
  const listing = await withClusterSurvey(options, environment, signal, (cluster) =>
    listClusterObjects(query, cluster, signal),
  );
  return "problem" in listing ? toFailedListing(listing.problem, exitCodes.unreachable) : listing;
}

function toFailedListing(problem: string, exitCode: number): TypeListing {
  return { objects: [], failures: [{ problem, exitCode }], place: "" };
}

/** Without `-n`, saved objects of all namespaces count, since no context names one. */
async function listSavedObjects(
  { types, selector = "" }: TypeQuery,
  options: ObjectSourceOptions,
  environment: CliEnvironment,
): Promise<TypeListing> {
  const offlineObjects = options.offlineObjects ?? (await readOfflineObjects(options, environment));
  if ("problem" in offlineObjects) return toFailedListing(offlineObjects.problem, exitCodes.usage);
  const { savedObjects, findKind } = offlineObjects;
  const unknownType = types.find((type) => findKind(type) === undefined);
  if (unknownType !== undefined) return toFailedListing(describeUnknownType(unknownType), exitCodes.usage);
  const { live = "", namespace } = options;
  const groupKinds = new Set(types.flatMap((type) => findKind(type) ?? []).map(getGroupKind));
  const objects = savedObjects.filter((object) => {
    const key = readObjectKey(object);
    const isInNamespace = namespace === undefined || key.namespace === undefined || key.namespace === namespace;
    return groupKinds.has(getGroupKind(key)) && isInNamespace && matchesLabelSelector(selector, object);
  });
  return { objects, failures: [], place: describePlace(live, namespace) };
}

async function listClusterObjects(
  { types, selector }: TypeQuery,
  { survey, kinds: servedKinds, context, namespace }: SurveyedCluster,
  signal: AbortSignal,
): Promise<TypeListing> {
  const findKind = (type: string): ServedKind | undefined => servedKinds.find((kind) => isNameOfKind(type, kind));
  const unknownType = types.find((type) => findKind(type) === undefined);
  if (unknownType !== undefined) return toFailedListing(describeUnknownType(unknownType), exitCodes.usage);
  const kinds = [...new Set(types.flatMap((type) => findKind(type) ?? []))];
  const lists = await Promise.all(
    kinds.map((kind) =>
      listKind(survey, { kind, namespace: kind.namespaced ? namespace : undefined, labelSelector: selector }, signal),
    ),
  );
  return {
    objects: lists.flatMap((list) => ("problem" in list ? [] : list)),
    failures: lists.flatMap((list) => ("problem" in list ? list : [])),
    place: describePlace(`context ${context}`, kinds.some(({ namespaced }) => namespaced) ? namespace : undefined),
  };
}

async function listKind(
  survey: ClusterSurvey,
  query: MetadataQuery,
  signal: AbortSignal,
): Promise<readonly Value[] | ListingFailure> {
  let objects: readonly Value[] = [];
  const addPage = (page: readonly Value[]): MetadataListFailure | undefined => {
    objects = objects.concat(page);
    if (objects.length <= maxObjectsPerKind) return undefined;
    return { cause: "too-large", message: `there are more than ${maxObjectsPerKind}; select fewer with -l` };
  };
  const failure = await survey.listMetadata(query, addPage, signal);
  if (failure === undefined) return objects;
  const isUsageError = failure.cause === "invalid-selector" || failure.cause === "too-large";
  return {
    problem: `cannot list ${describePlace(query.kind.resource, query.namespace)}: ${failure.message}`,
    exitCode: isUsageError ? exitCodes.usage : exitCodes.unreachable,
  };
}

function describePlace(source: string, namespace: string | undefined): string {
  return namespace === undefined ? source : `${source} (namespace ${namespace})`;
}
