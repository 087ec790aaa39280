/** Whether a text is the pointer that Git LFS commits in place of a file's content. */
export function isLfsPointer(text: string): boolean {
  return text.startsWith("version https://git-lfs.github.com/spec/");
}

export const fetchLfsAdvice = "Run git lfs pull and check again";
