/** Names a plan's objects as briefly as tells them apart, and the place that they are in. */

import { groupBy } from "../../../shared/util/collections.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import { getStoredKey } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import type { NamedObject } from "../../checks/printers/public.ts";

/** An object has its namespace if the run has several, and its unit if another one has an object of that name. */
export function createObjectNamer(plans: readonly Plan[]): (plan: Plan, planned: PlannedObject) => NamedObject {
  const showsNamespace = listNamespaces(plans).length > 1;
  const getName = (planned: PlannedObject): string => {
    const { namespace, name } = getStoredKey(planned);
    return showsNamespace && namespace !== undefined ? `${namespace}/${name}` : name;
  };
  const identify = (planned: PlannedObject): string => `${planned.object.kind} ${getName(planned)}`;
  const objects = plans.flatMap((plan) => (plans.length > 1 && plan.duplicateOf === undefined ? plan.objects : []));
  const namesakes = groupBy(objects, identify);
  return ({ environment, unit }, planned) => {
    const isAmbiguous = (namesakes.get(identify(planned))?.length ?? 0) > 1;
    return {
      kind: planned.object.kind,
      name: getName(planned) + (isAmbiguous ? ` (${environment ?? unit.name})` : ""),
    };
  };
}

function listNamespaces(plans: readonly Plan[]): readonly string[] {
  return [
    ...new Set(plans.flatMap(({ objects }) => objects.flatMap((planned) => getStoredKey(planned).namespace ?? []))),
  ];
}

/** Such as "prod-eu/shop", or "shop, as saved," for objects from files. Undefined if nothing says where. */
export function describeDestination(plans: readonly Plan[]): string | undefined {
  const sources = plans.flatMap(({ objects }) =>
    objects.flatMap(({ live }) => (live && "source" in live ? live.source : [])),
  );
  const contexts = formatList([
    ...new Set(sources.flatMap((source) => (source.from === "cluster" && !source.isSimulated ? source.context : []))),
  ]);
  const namespaces = listNamespaces(plans);
  const scope = namespaces.length > 2 ? formatCount(namespaces.length, "namespace") : formatList(namespaces);
  if (contexts === "")
    return sources.some(({ from }) => from === "file") ? `${scope || "the cluster"} (as saved)` : scope || undefined;
  if (namespaces.length === 0) return contexts;
  return namespaces.length === 1 ? `${contexts}/${scope}` : `${contexts} (${scope})`;
}
