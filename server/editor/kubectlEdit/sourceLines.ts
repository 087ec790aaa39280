/** Looks up, in the background, the workspace's lines that set the edited fields. */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { LocatedObject } from "../../applyPlan/openFiles/public.ts";
import type { QueryContext } from "../../applyPlan/queries/public.ts";
import type { TracedField } from "../../checks/hovers/public.ts";
import { formatStackWithoutMessage } from "../../io/process/safeStack.ts";
import { findOriginLine } from "../queries/originDetails.ts";

/** Returns a label such as "apps/web.yaml:31" if it has been found, and otherwise starts the search. */
export type SourceLineFinder = (object: LocatedObject, field: TracedField) => string | undefined;

/** A search may render a unit. */
const maxSearches = 20;
const searchTimeoutMs = 20_000;

/** `onFound` is called when a search has ended. */
export function createSourceLineFinder(context: QueryContext, onFound: () => void): SourceLineFinder {
  const labelsByField = new Map<string, string | undefined>();
  let lastSearch = Promise.resolve();
  return (object, field) => {
    const id = `${object.summary.id} ${field.origin.entry.manager} ${printPath(field.path)}`;
    if (labelsByField.has(id) || labelsByField.size >= maxSearches) return labelsByField.get(id);
    labelsByField.set(id, undefined);
    // One search at a time lets the later ones use the first one's rendering.
    lastSearch = lastSearch
      .then(async () => {
        const line = await findOriginLine(context, object, field, () => AbortSignal.timeout(searchTimeoutMs));
        labelsByField.set(id, line?.label);
        onFound();
      })
      .catch((error: unknown) => context.sources.options.log?.("error", formatStackWithoutMessage(error)));
    return undefined;
  };
}
