/** Asks the server about the user's own permissions. Such a review stores nothing. */
import type { ApiServerConnection } from "./connection.ts";
import type { ApiAnswer } from "./model.ts";
import { accessReviewPath, rulesReviewPath } from "./refuseWrites.ts";

/** About one verb on one resource, or about all rules in a namespace. */
export type AccessQuestion =
  { readonly resourceAttributes: Readonly<Record<string, string | undefined>> } | { readonly namespace: string };

export function reviewAccess(
  connection: Pick<ApiServerConnection, "send">,
  spec: AccessQuestion,
  signal: AbortSignal,
): Promise<ApiAnswer> {
  const [path, kind] =
    "resourceAttributes" in spec
      ? [accessReviewPath, "SelfSubjectAccessReview"]
      : [rulesReviewPath, "SelfSubjectRulesReview"];
  const body = JSON.stringify({ apiVersion: "authorization.k8s.io/v1", kind, spec });
  return connection.send({ method: "POST", path, body, contentType: "application/json" }, signal);
}
