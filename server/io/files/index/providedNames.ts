/**
 * Finds the names of objects that a file may create indirectly, such as the Secret that an ExternalSecret generates.
 * The search uses regular expressions and prefers false matches to misses, since a match only prevents a missing object
 * from being reported as an error.
 */
import { splitDocuments } from "../../../../shared/manifest/documents.ts";

/**
 * A pseudo-kind in the repository index: a ConfigMap or Secret that kustomize or a controller makes, such as from
 * an ExternalSecret.
 */
export const generatedSourceKind = "GeneratedSource";
/**
 * A pseudo-kind in the repository index: a StorageClass for which a manifest, a patch or a chart's values set
 * `allowVolumeExpansion`.
 */
export const expandableClassKind = "ExpandableClass";

const sourceKindPattern = /kind["']?: ?["']?\w{0,40}(?:Secret|ConfigMap|Certificate|Bundle|Password)/;
const generatorPattern = /(?:secret|configMap)Generator|SecretToRef|OutputsToSecret/;
/** Matches a document that generates no ConfigMap or Secret: it is one itself, or only refers to one. */
const noProviderPattern = /^kind: ?["']?(?:Secret|ConfigMap)\b|(?:values|substitute)From/m;
const expansionPattern = /allowVolumeExpansion(?!["']?: ?false)/;

/** Lists entries such as "GeneratedSource db-login". */
export function findProvidedNames(text: string): readonly string[] {
  if (![sourceKindPattern, generatorPattern, expansionPattern].some((pattern) => pattern.test(text))) return [];
  return splitDocuments(text).flatMap(({ text: document }) => {
    const makesSource =
      generatorPattern.test(document) || (sourceKindPattern.test(document) && !noProviderPattern.test(document));
    const kinds: string[] = [];
    if (makesSource) kinds.push(generatedSourceKind);
    if (expansionPattern.test(document)) kinds.push(expandableClassKind);
    if (kinds.length === 0) return [];
    const names = new Set(
      [...document.matchAll(/\b(?:name|secretName)["']?: ?["']?([\w.-]{1,253})/g)].map(([, name]) => name),
    );
    return kinds.flatMap((kind) => [...names].map((name) => `${kind} ${name}`));
  });
}
