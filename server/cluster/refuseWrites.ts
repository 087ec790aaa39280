/** The one place that decides what may be sent to a cluster. */
import { isFreeOfTraversal } from "./apiPaths.ts";
import type { ApiRequest } from "./model.ts";

/** The endpoint for permission checks. A POST to it stores nothing. */
export const accessReviews = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

/** Throws if a request could modify the cluster or contains path traversal. Either is a bug in the caller. */
export function refuseWrites({ method = "GET", path }: ApiRequest): void {
  const { pathname, searchParams } = new URL(path, "https://server");
  const dryRun = searchParams.getAll("dryRun");
  const harmless =
    method === "GET" ||
    (method === "PATCH" && dryRun.length === 1 && dryRun[0] === "All") ||
    (method === "POST" && pathname === accessReviews);
  if (!harmless) throw new Error(`${method} ${pathname} could change the cluster: it is never sent`);
  if (!isFreeOfTraversal(path)) throw new Error(`${method} ${path} leads elsewhere: it is never sent`);
}
