/** What other groups may use of this folder: finding, fetching and caching remote charts and bases. */

export { pinOciChartAdvice } from "./address.ts";
export { packTgzArchive, unpackChartArchive } from "./archive.ts";
export { sha256 } from "./fetcher.ts";
export { findContentCache, findRepositoryCache } from "./localIndexes.ts";
export { createLocalRevisions, type LocalRevisions, listRefs, type Refs } from "./localRevisions.ts";
export type { RemoteSource, RemoteSourceResolver, SourceLookupResult, StaleSource } from "./model.ts";
export type { FetchPolicy } from "./policy.ts";
export { createSourceResolver, type FetchingSourceResolver, getSourceCacheFolder } from "./resolver.ts";
export { recordStaleSources } from "./staleSources.ts";
export { isVersionInRange, isVersionRange, normalizeVersion } from "./versionRanges.ts";
