/** Recognizes deployment files without the language server, by their names or by a word in the project config. */

/** Recognizes a kustomization by its file name, since `kind` is optional in it. */
export function isKustomizationPath(file: string): boolean {
  return /(?:^|\/)(?:kustomization\.ya?ml|Kustomization)$/.test(file);
}

/** The files that show that a workspace deploys with Helm. */
export const helmFilesGlob = "**/{Chart.yaml,helmfile*.yaml,helmfile*.gotmpl}";

export function isValuesPath(file: string): boolean {
  return /(?:\/Chart|values[\w.-]{0,100})\.ya?ml$/.test(file);
}

/** Whether the text of a `.field-ownership.yaml` names a Helm release or chart. The client has no YAML parser. */
export function mentionsRelease(text: string): boolean {
  return /\b(?:release|chart)["']? ?:/.test(text);
}
