/** Where Helm keeps a release. Counterpart in Go: `Configuration.Init`. */
import type { ReleaseQuery } from "../ports.ts";

export interface ReleaseStorage {
  readonly kind: "Secret" | "ConfigMap";
  /** The path that lists the release's revisions. `labels` continue its label selector. */
  toPath(labels?: string): string;
}

/** Undefined if `HELM_DRIVER` names a store outside of the cluster, such as `sql`. */
export function findReleaseStorage(
  { name, namespace, isOfController }: ReleaseQuery,
  env: NodeJS.ProcessEnv,
): ReleaseStorage | undefined {
  const driver = (isOfController ? "" : env.HELM_DRIVER) || "secret";
  const kind = /^secrets?$/.test(driver) ? "Secret" : /^configmaps?$/.test(driver) ? "ConfigMap" : undefined;
  if (kind === undefined) return undefined;
  const toPath = (labels = ""): string =>
    `/api/v1/namespaces/${namespace}/${kind.toLowerCase()}s?labelSelector=${encodeURIComponent(`owner=helm,name=${name}${labels}`)}`;
  return { kind, toPath };
}
