/** Validation of resource quantities, which must not be negative. */

import { compareQuantities, toCanonicalQuantity } from "../../../apply/quantity.ts";
import { field } from "../../../fieldpath/pathElement.ts";
import { quoteAsGo } from "../../../fieldpath/printPath.ts";
import { isMap } from "../../../fieldpath/value.ts";
import { type FieldUnderValidation, findChildField, type StructValidator } from "./model.ts";

/** Rejects negative quantities in the resource list at these keys. */
export function refuseNegativeQuantities(...resourceListPath: readonly string[]): StructValidator {
  return function* (node) {
    const list = resourceListPath.reduce<FieldUnderValidation | undefined>(findChildField, node);
    if (list === undefined || !isMap(list.value)) return;
    for (const [resource, quantity] of list.value) {
      if (!String(quantity).startsWith("-") || compareQuantities(String(quantity), "0") !== -1) continue;
      const text = toCanonicalQuantity(String(quantity)) ?? "";
      // The server quotes the quantity after rounding it to thousandths. In a Pod it also copies limits to requests,
      // and reports those too.
      const isErrorKnown = /^-\d+(?:[mk]|[KMGTPE]i?)?$/.test(text) && !podLimitsPathPattern.test(list.name);
      const serverError = isErrorKnown ? `Invalid value: ${quoteAsGo(text)}: must be greater than or equal to 0` : "";
      const problem = { kind: "notAllowed", value: quantity, keyword: "minimum", bound: 0, serverError } as const;
      yield { path: [...list.path, field(resource)], name: `${list.name}[${resource}]`, problem, serverError };
    }
  };
}

const podLimitsPathPattern = /^spec\.\w+\[\d+\]\.resources\.limits$/;
