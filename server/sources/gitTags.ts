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
  // Flux ignores tags that are not complete semantic versions, such as v2 or 1.05.0.
  const tags = [...commitsByTag.keys()].filter(
    (tag) => rangeOf !== "flux" || /^v?(?:(?:0|[1-9]\d*)\.){2}(?:0|[1-9]\d*)(?:$|[-+])/.test(tag),
  );
  const [tag, ...equivalentTags] = listHighestVersionsInRange(tags, range);
  const conflictingTag = equivalentTags.find((otherTag) => commitsByTag.get(otherTag) !== commitsByTag.get(tag ?? ""));
  if (conflictingTag !== undefined)
    throw new FetchError(`the tags ${tag} and ${conflictingTag} have the same version`, "Name one of them to have it checked");
  return tag;
}

const maxTagListingBytes = 8 * 2 ** 20;
