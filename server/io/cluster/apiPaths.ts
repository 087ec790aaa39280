/**
 * Builds API paths from untrusted names in manifests, kubeconfigs and discovery responses.
 * Invariant: every segment is validated here, so that no name can redirect an authenticated request to another API
 * path. Counterpart in Go: apimachinery api/validation/path, runtime/schema.ParseGroupVersion.
 */

/** Whether a text is a well-formed apiVersion: `VERSION` for the core group, or `GROUP/VERSION`. */
export function isGroupVersion(text: string): boolean {
  return (
    text.length <= 320 &&
    /^(?:[a-z0-9](?:[-.a-z0-9]*[a-z0-9])?\/)?[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$/.test(text) &&
    !text.includes("..")
  );
}

/** Whether a text is a valid path segment, which the API server requires of all names. */
export function isValidPathSegment(text: string): boolean {
  return text !== "" && text !== "." && text !== ".." && text.length <= 1_000 && !/[/%\\]/.test(text);
}

/** `/api/v1` for the core group, `/apis/GROUP/VERSION` for the others. */
export function toGroupVersionPath(apiVersion: string): string {
  return `${apiVersion.includes("/") ? "/apis" : "/api"}/${apiVersion}`;
}

/** Whether a path is absolute and free of `.` and `..` segments, including percent-encoded ones. */
export function isFreeOfTraversal(path: string): boolean {
  const [pathname = ""] = path.split(/[?#]/, 1);
  return pathname.startsWith("/") && !/(?:^|[/\\])(?:\.|%2e){1,2}(?:[/\\]|$)/i.test(pathname);
}
