/** Quotes the words of commands that are printed for the user to copy. */

/** Quotes a word. PowerShell also ends a single-quoted string at the typographic quotes U+2018 to U+201B. */
export function quoteShellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replace(/['\u2018-\u201b]/g, `'"$&"'`)}'`;
}

/** Quotes a path for a POSIX shell. A leading dash gets `./`, so that the path is not taken for an option. */
export function quoteShellPath(name: string): string {
  return /^[\w./][\w./-]*$/.test(name) ? name : `'${name.replace(/^-/, "./-").replaceAll("'", "'\\''")}'`;
}
