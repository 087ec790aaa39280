/** Chooses the tag that a range selects in a remote Git repository. */
import type { SourceAddress } from "./address.ts";
import { FetchError } from "./fetchError.ts";
import type { GitRunner } from "./gitTree.ts";
import { listHighestVersionsInRange } from "./versionRanges.ts";

/** Finds the remote's highest tag in the version range; undefined if no tag is in the range. */
export async function findTagInRange(
  git: GitRunner,
  remote: string,
  { version: range, rangeOf }: SourceAddress,
): Promise<string | undefined> {
  const listing = (await git(["ls-remote", "--tags", "--", remote], { maxBytes: maxTagListingBytes })).toString();
  // `git ls-remote` lists an annotated tag twice. The second line has its commit and overwrites the first in the map.
  const commitsByTag = new Map(
    [...listing.matchAll(/^(\w+)\trefs\/tags\/([\w.+-]+)(?:\^\{\})?$/gm)].map(([, commit, tag = ""]) => [tag, commit]),
  );
  const [tag, ...equivalentTags] = selectTagsInRange([...commitsByTag.keys()], range, rangeOf);
  const conflictingTag = equivalentTags.find((otherTag) => commitsByTag.get(otherTag) !== commitsByTag.get(tag ?? ""));
  if (conflictingTag !== undefined)
    throw new FetchError(
      `the tags ${tag} and ${conflictingTag} have the same version`,
      "Name one of them to have it checked",
    );
  return tag;
}

/** Lists the tags that have the highest version in the range. */
export function selectTagsInRange(
  tags: readonly string[],
  range: string,
  rangeOf: SourceAddress["rangeOf"],
): readonly string[] {
  // Flux ignores tags that are not complete semantic versions, such as v2 or 1.05.0.
  const isConsidered = (tag: string): boolean =>
    rangeOf !== "flux" || /^v?(?:(?:0|[1-9]\d*)\.){2}(?:0|[1-9]\d*)(?:$|[-+])/.test(tag);
  return listHighestVersionsInRange(tags.filter(isConsidered), range);
}

const maxTagListingBytes = 8 * 2 ** 20;
