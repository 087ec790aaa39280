/** Recognizes the hash of its content that kustomize appends to a generated object's name. */

/** Kustomize writes ten hex digits, with other letters for 0, 1, 3, a and e. */
const hashSuffixPattern = /-[24-9bcdfghkmt]{10}$/;

export function hasKustomizeHash(name: string): boolean {
  return hashSuffixPattern.test(name);
}

export function withoutKustomizeHash(name: string): string {
  return name.replace(hashSuffixPattern, "");
}
