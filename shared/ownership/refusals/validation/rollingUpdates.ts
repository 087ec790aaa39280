/** Validation of `maxSurge` and `maxUnavailable` in combination. */

import { printJson } from "../../../fieldpath/json.ts";
import { type Value, type ValueMap, valueAt } from "../../../fieldpath/value.ts";
import { createNotAllowedError, type FieldUnderValidation, findChildField, type InvalidField } from "./model.ts";

/** A Deployment needs at least one of `maxSurge` and `maxUnavailable` to be above zero. */
export function* validateDeploymentStrategy(node: FieldUnderValidation, strategy: ValueMap): Iterable<InvalidField> {
  const update = findRollingUpdate(node, strategy);
  if (update === undefined) return;
  const { maxSurge, maxUnavailable } = update;
  if (parseCountOrPercentage(maxSurge) !== 0 || parseCountOrPercentage(maxUnavailable) !== 0) return;
  const serverError = `Invalid value: ${printJson(maxUnavailable)}: may not be 0 when \`maxSurge\` is 0`;
  yield createNotAllowedError(update.node, "maxUnavailable", {
    value: maxUnavailable,
    keyword: "bothZero",
    bound: maxSurge,
    serverError,
  });
}

/** A DaemonSet needs exactly one of `maxSurge` and `maxUnavailable` to be above zero. */
export function* validateDaemonSetStrategy(node: FieldUnderValidation, strategy: ValueMap): Iterable<InvalidField> {
  const update = findRollingUpdate(node, strategy);
  if (update === undefined) return;
  const { maxSurge, maxUnavailable } = update;
  const surge = parseCountOrPercentage(maxSurge);
  const unavailable = parseCountOrPercentage(maxUnavailable);
  if (surge === 0 && unavailable === 0) {
    const serverError = "Required value: cannot be 0 when maxSurge is 0";
    yield createNotAllowedError(update.node, "maxUnavailable", {
      value: maxUnavailable,
      keyword: "bothZero",
      bound: maxSurge,
      serverError,
    });
  } else if (surge > 0 && unavailable > 0) {
    const serverError = `Invalid value: ${printJson(maxSurge)}: may not be set when maxUnavailable is non-zero`;
    yield createNotAllowedError(update.node, "maxSurge", {
      value: maxSurge,
      keyword: "neitherZero",
      bound: maxUnavailable,
      serverError,
    });
  }
}

interface RollingUpdate {
  readonly node: FieldUnderValidation;
  readonly maxSurge: Value;
  readonly maxUnavailable: Value;
}

/**
 * The strategy's `rollingUpdate`; undefined if its type is another, since the server then does not look at the values.
 */
function findRollingUpdate(strategyNode: FieldUnderValidation, strategy: ValueMap): RollingUpdate | undefined {
  const node = findChildField(strategyNode, "rollingUpdate");
  if (node === undefined || strategy.get("type") !== "RollingUpdate") return undefined;
  return {
    node,
    maxSurge: valueAt(node.value, "maxSurge") ?? null,
    maxUnavailable: valueAt(node.value, "maxUnavailable") ?? null,
  };
}

/** The number in a count or a percentage; NaN for anything else, such as a placeholder. */
function parseCountOrPercentage(amount: Value): number {
  if (typeof amount === "number") return amount;
  return typeof amount === "string" && /^\d+%$/.test(amount) ? Number.parseInt(amount, 10) : Number.NaN;
}
