/** The one place that decides what may be sent to a cluster. */
import { isFreeOfTraversal } from "./apiPaths.ts";
import type { ApiRequest } from "./model.ts";

/** The endpoints for permission checks. A POST to them stores nothing. */
export const accessReviewPath = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
export const rulesReviewPath = "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews";

/** Throws if a request could modify the cluster or contains path traversal. Either is a bug in the caller. */
export function refuseWrites({ method = "GET", path }: ApiRequest): void {
  const { pathname, searchParams } = new URL(path, "https://server");
  const dryRunValues = searchParams.getAll("dryRun");
  const isReadOnly =
    method === "GET" ||
    (method === "PATCH" && dryRunValues.length === 1 && dryRunValues[0] === "All") ||
    (method === "POST" && [accessReviewPath, rulesReviewPath].includes(pathname));
  if (!isReadOnly) throw new Error(`${method} ${pathname} could change the cluster: it is never sent`);
  if (!isFreeOfTraversal(path)) throw new Error(`${method} ${path} leads elsewhere: it is never sent`);
}
