import { groupBy } from "../../../shared/util/collections.ts";
import { sanitizeLine } from "../terminal/printable.ts";

/** An object or unit, and the cluster that it is in if the repository has several. */
export interface Placed {
  readonly title: string;
  readonly environment?: string | undefined;
}

/** Names each once with all its clusters, as in "Deployment shop/web of apps (clusters/prod, clusters/staging)". */
export function listTitles(subjects: readonly Placed[]): readonly string[] {
  const groups = groupBy(subjects, ({ title }) => title);
  return [...groups].map(([title, group]) => title + describeEnvironments(group));
}

export function describeEnvironments(subjects: readonly Placed[]): string {
  const names = [...new Set(subjects.flatMap(({ environment }) => environment ?? []))].sort();
  const rest = subjects.some(({ environment }) => environment === undefined) ? " and elsewhere" : "";
  return names.length === 0 ? "" : sanitizeLine(` (${names.join(", ")}${rest})`);
}
