/** Finds the chart value that turns on a workload's autoscaler, so that the same value can switch `replicas` off. */
import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import type { RenderedField } from "../candidate.ts";
import { renderDraft } from "./valueSlots.ts";

/** Limits the values that are tried, since each trial runs Helm. */
const maxTrials = 6;

export async function findAutoscalingSwitch(field: RenderedField): Promise<readonly string[] | undefined> {
  const { unit, keys, snapshot } = field;
  const scalesObject = (value: Value): boolean =>
    stringAt(value, "spec", "scaleTargetRef", "name") === snapshot.object.name;
  if (keys.join(".") !== "spec.replicas" || !unit.rendering.objects.some(({ value }) => scalesObject(value)))
    return undefined;
  const probe = unit.rendering.probeValues?.();
  if (probe === undefined) return undefined;
  // Only a key with a default is safe in a condition: a missing parent would fail the chart's other releases.
  const switches = [...probe.defaults].flatMap(([id, chartDefault]) => {
    const { value } = probe.given.findLast((given) => given.keys.join("\n") === id) ?? chartDefault;
    const isNamedForScaling = /autoscal|hpa|keda/i.test(id) && chartDefault.keys.every((key) => /^\w+$/.test(key));
    return value === true && isNamedForScaling ? [chartDefault.keys] : [];
  });
  for (const switchKeys of switches.slice(0, maxTrials)) {
    const draft = await renderDraft(field, [{ keys: switchKeys, value: false }]);
    if (draft !== undefined && !draft.objects.some(scalesObject)) return switchKeys;
  }
  return undefined;
}
