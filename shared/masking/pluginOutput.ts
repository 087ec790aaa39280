/** Hides likely credentials in a credential plugin's output: what follows a name such as `token`, and long words. */
export function redactCredentials(line: string): string {
  return line
    .replace(
      /(\bbearer\s+|\bauthorization["']?:\s*["']?basic\s+|(?:token|secret|password|assertion|\bcode|(?:api|access)[_-]?key)["']?\s*[:=]\s*["']?)[^\s"']+/gi,
      "$1[hidden]",
    )
    .replace(/[A-Za-z0-9+=_-][A-Za-z0-9+=_.-]{39,}/g, "[hidden]");
}
