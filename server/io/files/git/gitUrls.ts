/** Compares the URLs of Git repositories. */

/**
 * Whether two URLs refer to the same repository. The repository names must be equal. If the hosts differ, one
 * repository is assumed to mirror the other. If the hosts are equal, the owners must match too, apart from a prefix
 * that only one protocol has, such as Bitbucket's `scm`.
 */
export function isSameRepository(url: string, otherUrl: string): boolean {
  const a = parseGitUrl(url);
  const b = parseGitUrl(otherUrl);
  return a.name === b.name && (a.host !== b.host || a.owner.endsWith(b.owner) || b.owner.endsWith(a.owner));
}

/** Compares by repository name only, as for an image that is built from a Git repository. */
export function hasSameRepositoryName(url: string, otherUrl: string): boolean {
  return parseGitUrl(url).name === parseGitUrl(otherUrl).name;
}

function parseGitUrl(url: string): Record<"host" | "owner" | "name", string> {
  const segments = url
    .toLowerCase()
    .replace(/^(?:\w+:\/\/)?(?:[^/@]*@)?/, "")
    .replace(/^([^/:]*):\d+\//, "$1/")
    .split(/[/:]/)
    .filter(Boolean);
  return {
    host: segments[0] ?? "",
    owner: ["", ...segments.slice(1, -1)].join("/"),
    name: segments.at(-1)?.replace(/\.git$/, "") ?? "",
  };
}
