/**
 * Why something was not checked. The names are public: JSON reports print them, and users list them to put a cause out
 * of scope.
 */
const gapCauses = [
  /** The file is encrypted with SOPS or git-crypt. */
  "encrypted",
  /** A remote chart, base or repository is not in the cache. */
  "not-fetched",
  /** A cached copy was used, because it could not be refreshed. */
  "stale",
  /** The cluster refused a request for lack of permission. */
  "not-permitted",
  /** Some kinds were not listed, for lack of permission or to save requests, so a Helm upgrade may delete objects of those kinds unnoticed. */
  "unlisted-kinds",
  /** The cluster did not answer, or did not accept the credentials. */
  "unreachable",
  /** No cluster is connected, or the saved objects lack the object, its managedFields or its values. */
  "no-live-object",
  /** The cluster has no schema for the kind, and no CRD was given. */
  "no-schema",
  /** It is not known which tool or release applies the file. */
  "unknown-applier",
  /** The result depends on something that is known only at apply time, or on a Helm release that was not read. */
  "unknown-input",
  /** A plugin, generator or deployer option that is never run or is not modelled. */
  "unsupported",
  /** All objects were checked, but a setting of Flux or Argo CD, such as a service account, may stop their apply. */
  "not-predicted",
  /** Helm or kustomize is missing, or may not run. */
  "tool-missing",
  /** Rendering failed here, but may work in the real deployment. */
  "render-failed",
  /** A file cannot be read, or does not hold what the tool needs. */
  "invalid-input",
  /** The unit deploys to a different cluster, or from a different source. */
  "other-target",
  /** No Application or Kustomization reads the file. */
  "undeployed",
  /** The editor checked only the open file, and the result also depends on other files of its apply unit. */
  "other-files",
  /** A limit on size or nesting was reached. */
  "too-large",
  /** An unexpected exception. */
  "internal-error",
] as const;

export type GapCause = (typeof gapCauses)[number];

/** Whether the cluster refused a read that the result depends on, or did not answer it. */
export function isFailedRead(cause: GapCause): boolean {
  return cause === "not-permitted" || cause === "unreachable";
}

/** Whether a name can be put out of scope: a cause, or the kind of an object. */
export function isScopeName(name: string): boolean {
  return /^[A-Z][A-Za-z\d]*$/.test(name) || gapCauses.some((cause) => cause === name);
}

export const scopeNameHint: string = `a kind, such as Secret, or one of ${gapCauses.join(", ")}`;
