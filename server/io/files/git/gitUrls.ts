/** Compares the URLs of Git repositories. */

/**
 * Whether two URLs name one repository. On another host, the same name is taken for a mirror. On the same host the
 * owner must match too, apart from a prefix that a protocol adds, such as Bitbucket's `scm`.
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
