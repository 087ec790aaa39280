/** Chooses the tag that a range selects in a remote Git repository. */
import type { Address } from "./address.ts";
import { FetchError } from "./fetchError.ts";
import type { Git } from "./gitTree.ts";
import { listHighestInRange } from "./versionRanges.ts";

/** Undefined if no tag is in the range. */
export async function findTagInRange(git: Git, remote: string, { version: range, rangeOf }: Address): Promise<string | undefined> {
  const listing = (await git(["ls-remote", "--tags", "--", remote], { maxBytes: maxListingBytes })).toString();
  // An annotated tag is listed twice, and its commit comes last.
  const commits = new Map(
    [...listing.matchAll(/^(\w+)\trefs\/tags\/([\w.+-]+)(?:\^\{\})?$/gm)].map(([, commit, tag = ""]) => [tag, commit]),
  );
  // Flux ignores tags that are not complete semantic versions, such as v2 or 1.05.0.
  const tags = [...commits.keys()].filter((tag) => rangeOf !== "flux" || /^v?(?:(?:0|[1-9]\d*)\.){2}(?:0|[1-9]\d*)(?:$|[-+])/.test(tag));
  const [tag, ...equals] = listHighestInRange(tags, range);
  const rival = equals.find((other) => commits.get(other) !== commits.get(tag ?? ""));
  if (rival !== undefined)
    throw new FetchError(`the tags ${tag} and ${rival} have the same version`, "Name one of them to have it checked");
  return tag;
}

const maxListingBytes = 8 * 2 ** 20;
