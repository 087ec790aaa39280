/**
 * Finds the changes of a ConfigMap or Secret that a unit takes values from, where neither of its builds could look that
 * object up.
 */
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { Gap, PredictedUnit } from "../../applyPlan/types/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { listChangedVariables, listUsedVariables } from "./compareBuilds.ts";

export interface UnresolvedInputs {
  /** The objects, such as "ConfigMap settings". */
  readonly references: readonly string[];
  /**
   * The variables that remain unsubstituted in the rendering. It is "any" for a chart, since a chart may use any value.
   */
  readonly variables: ReadonlySet<string> | "any";
}

export function findUnresolvedInputs(
  before: RenderedUnit | undefined,
  after: RenderedUnit | undefined,
): UnresolvedInputs | undefined {
  if (before === undefined || after === undefined || after.isPinned) return undefined;
  const references = [...(after.referencedObjects ?? [])].flatMap(([reference, object]) =>
    /^(?:ConfigMap|Secret) /.test(reference) && (object ?? before.referencedObjects?.get(reference)) === undefined
      ? reference
      : [],
  );
  if (references.length === 0) return undefined;
  const variables =
    after.unit.source.kind === "chart"
      ? "any"
      : new Set(after.rendering.objects.flatMap(({ value }) => listUsedVariables(value)));
  return { references, variables };
}

/**
 * Returns the first reference whose change may matter. `listVersions` gives the changed objects of that name, from base
 * and head.
 */
export function findChangedInput(
  { references, variables }: UnresolvedInputs,
  listVersions: (reference: string) => readonly Value[],
): string | undefined {
  return references.find((reference) => {
    const [first, ...others] = listVersions(reference);
    if (first === undefined) return false;
    const pairs = (others.length > 0 ? others : [null]).map((other) => [first, other] as const);
    return variables === "any" || listChangedVariables(pairs).some((name) => variables.has(name));
  });
}

/** Adds a gap for a changed ConfigMap or Secret that no build could look up. Equal renderings prove nothing then. */
export function withUnresolvedChange(plan: PredictedUnit, reference: string): PredictedUnit {
  const gap: Gap = {
    cause: "unknown-input",
    reason: `${reference} changes, and the values that ${plan.unit.name} takes from it are not known`,
    ...plan.unit.declaredAt,
  };
  return { ...plan, gaps: [...plan.gaps, gap] };
}
