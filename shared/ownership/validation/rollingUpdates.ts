/** Validation of `maxSurge` and `maxUnavailable` in combination. */

import { printJson } from "../../fieldpath/json.ts";
import { type Value, type ValueMap, valueAt } from "../../fieldpath/value.ts";
import { createNotAllowedError, type FieldUnderValidation, findChildField, type InvalidField } from "./model.ts";

/** A Deployment needs at least one of the two to be above zero. */
export function* validateDeploymentStrategy(node: FieldUnderValidation, strategy: ValueMap): Iterable<InvalidField> {
  const update = findRollingUpdate(node, strategy);
  if (update === undefined || [update.maxSurge, update.maxUnavailable].map(parseCountOrPercentage).some((amount) => amount !== 0)) return;
  const serverError = `Invalid value: ${printJson(update.maxUnavailable)}: may not be 0 when \`maxSurge\` is 0`;
  yield createRollingUpdateError(update, "maxUnavailable", "bothZero", serverError);
}

/** A DaemonSet needs exactly one of the two to be above zero. */
export function* validateDaemonSetStrategy(node: FieldUnderValidation, strategy: ValueMap): Iterable<InvalidField> {
  const update = findRollingUpdate(node, strategy);
  if (update === undefined) return;
  const [surge, unavailable] = [parseCountOrPercentage(update.maxSurge), parseCountOrPercentage(update.maxUnavailable)];
  if (surge === 0 && unavailable === 0)
    yield createRollingUpdateError(update, "maxUnavailable", "bothZero", "Required value: cannot be 0 when maxSurge is 0");
  if (surge > 0 && unavailable > 0)
    yield createRollingUpdateError(
      update,
      "maxSurge",
      "neitherZero",
      `Invalid value: ${printJson(update.maxSurge)}: may not be set when maxUnavailable is non-zero`,
    );
}

interface RollingUpdate {
  readonly node: FieldUnderValidation;
  readonly maxSurge: Value;
  readonly maxUnavailable: Value;
}

/** The strategy's `rollingUpdate`; undefined if its type is another, since the server then does not look at the values. */
function findRollingUpdate(strategyNode: FieldUnderValidation, strategy: ValueMap): RollingUpdate | undefined {
  const node = findChildField(strategyNode, "rollingUpdate");
  if (node === undefined || strategy.get("type") !== "RollingUpdate") return undefined;
  return { node, maxSurge: valueAt(node.value, "maxSurge") ?? null, maxUnavailable: valueAt(node.value, "maxUnavailable") ?? null };
}

function createRollingUpdateError(
  update: RollingUpdate,
  key: "maxSurge" | "maxUnavailable",
  keyword: string,
  serverError: string,
): InvalidField {
  const bound = key === "maxSurge" ? update.maxUnavailable : update.maxSurge;
  return createNotAllowedError(update.node, key, { value: update[key], keyword, bound, serverError });
}

/** The number in a count or a percentage; NaN for anything else, such as a placeholder. */
function parseCountOrPercentage(amount: Value): number {
  if (typeof amount === "number") return amount;
  return typeof amount === "string" && /^\d+%$/.test(amount) ? Number.parseInt(amount, 10) : Number.NaN;
}
