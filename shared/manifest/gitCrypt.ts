/** The first bytes of a file that git-crypt has locked. The rest is binary. */
export const gitCryptHeader = "\0GITCRYPT\0";

export function isLockedByGitCrypt(text: string): boolean {
  return text.startsWith(gitCryptHeader);
}
