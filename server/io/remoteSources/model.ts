/**
 * Types for remote sources: charts and kustomize bases that are not in the repository. Fetching is a separate step, and
 * renderers only read from the cache.
 */

import type { NextStep } from "../../../shared/ownership/model/nextStep.ts";

export type RemoteSource =
  /**
   * `repository`: an http(s):// or oci:// address, or the name of one of the user's Helm repositories. `version` may be
   * a range or an OCI digest.
   */
  | { readonly kind: "chart"; readonly repository: string; readonly chart: string; readonly version?: string }
  /**
   * A Git repository. If `rangeOf` is set, `ref` is a version range, and the tool that `rangeOf` names selects a tag in
   * it. `cloneRoot` is a local clone of `url`, which is tried first.
   */
  | {
      readonly kind: "git";
      readonly url: string;
      readonly ref?: string;
      readonly rangeOf?: "flux" | "argo";
      readonly cloneRoot?: string;
    }
  /** `allowsHttp` is for an address that the user has typed. Any other needs HTTPS. */
  | { readonly kind: "file"; readonly url: string; readonly allowsHttp?: boolean };

export type SourceLookupResult =
  /**
   * `path`: the unpacked chart, the checkout or the file, read-only. `resolved`: the version, commit or selected tag.
   */
  | {
      readonly state: "cached";
      readonly path: string;
      readonly resolved: string;
      readonly fetchedAt: number;
      /**
       * For a source whose content can change (a range, branch or file): a message that says what it resolved to, and
       * when.
       */
      readonly note?: string;
      /** Set if the source can change and was not refreshed. */
      readonly stale?: StaleSource;
    }
  /** The source has not been fetched yet, fetching it is not allowed, or the fetch failed. */
  | { readonly state: "missing"; readonly reason: string; readonly nextStep: NextStep };

export interface StaleSource {
  readonly reason: string;
  readonly nextStep: NextStep;
}

/** The cache interface for renderers and deployers. */
export interface RemoteSourceResolver {
  /**
   * Looks up a source in the cache. If it needs fetching and the user has allowed its host, waits for the fetch first.
   */
  resolve(source: RemoteSource, signal?: AbortSignal): Promise<SourceLookupResult>;
}
