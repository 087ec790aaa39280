/** The deployment files that are known by their names. */

/** Kustomize needs no `kind` in its file, so only the name tells. */
export function isKustomizationPath(file: string): boolean {
  return /(?:^|\/)(?:kustomization\.ya?ml|Kustomization)$/.test(file);
}

export function isValuesPath(file: string): boolean {
  return /(?:\/Chart|values[\w.-]{0,100})\.ya?ml$/.test(file);
}
