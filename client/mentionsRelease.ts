/** Whether the text of a `.field-ownership.yaml` names a Helm release or chart. The client has no YAML parser. */
export function mentionsRelease(text: string): boolean {
  return /\b(?:release|chart)["']? ?:/.test(text);
}
