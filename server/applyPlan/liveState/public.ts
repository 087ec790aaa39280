/** What other groups may use of this folder: the cached live objects and Helm releases. */

export {
  createChartTargets,
  type LastReleaseReader,
  type ReleasePrefetcher,
  type ReleaseReadResult,
} from "./chartTargets.ts";
export { isLiveDumpWithoutFindings, usesEmbeddedManagedFields } from "./dumps.ts";
export { createSessionEnvironment } from "./environment.ts";
export { decodeClusterAnswer, hasOlderResourceVersion, isSameAnswer, toSavedAnswer } from "./liveAnswers.ts";
export { collectSecretData, getNamespace, readNamespaceSecrets, type SecretsResult } from "./namespaceSecrets.ts";
export { findHelmReleaseOfObject, getReleaseId } from "./releases.ts";
