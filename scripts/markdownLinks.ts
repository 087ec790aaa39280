/**
 * Adapts the relative links of a page that is packaged. A link that would be dead in the package leads to the
 * repository instead. Without a repository it becomes plain text, and such a picture is left out.
 */
import path from "node:path";
import type { Repository } from "./repository.ts";

export interface LinkContext {
  /** The page's path from the repository's root. */
  readonly page: string;
  /** The files that a relative link still reaches in the package. */
  readonly linkableFiles: ReadonlySet<string>;
  /** The packaged files that no link may lead to. Without a repository, their paths are given as text. */
  readonly namedFiles?: ReadonlySet<string>;
  readonly repository: Repository | undefined;
}

/** Matches code, which is kept as it is, or else a link, a picture or an `<img>` tag. */
const codeOrLinkPattern =
  /^```.*?^```|`[^`\n]*`|(!?)\[((?:[^[\]\n]|\[[^[\]\n]*\])*)\]\(([^()\s]+)\)|<img src="([^"<>]+)"[^<>]*>/gms;

export function adaptLinks(markdown: string, { page, linkableFiles, namedFiles, repository }: LinkContext): string {
  /** Returns the target's path from the repository's root, unless the link works as it is. */
  function findDeadTarget(target: string | undefined): string | undefined {
    if (target === undefined || /^(?:#|\w+:)/.test(target)) return undefined;
    const targetFromRoot = path.posix.join(path.posix.dirname(page), target);
    const [file = ""] = targetFromRoot.split("#");
    return linkableFiles.has(file) ? undefined : targetFromRoot;
  }

  function withFileName(text: string, target: string): string {
    const [file = ""] = target.split("#");
    return namedFiles?.has(file) ? `${text} (\`${file}\`)` : text;
  }

  function adaptLink(match: string, pictureMark: string, text: string, target?: string, tagSource?: string): string {
    const deadTarget = findDeadTarget(target ?? tagSource);
    if (deadTarget === undefined) return match;
    const isPicture = tagSource !== undefined || pictureMark !== "";
    if (repository === undefined) return isPicture ? "" : withFileName(text, deadTarget);
    const url = `${isPicture ? repository.picturesUrl : repository.pagesUrl}/${deadTarget}`;
    return tagSource === undefined ? `${pictureMark}[${text}](${url})` : match.replace(`"${tagSource}"`, `"${url}"`);
  }

  return markdown.replace(codeOrLinkPattern, adaptLink);
}
