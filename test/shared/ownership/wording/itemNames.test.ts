/** A list item is named by what tells it from its siblings. */

import { expect, test } from "vitest";
import { fromPlainJson, listAt } from "../../../../shared/fieldpath/value.ts";
import { getItemDisplayName } from "../../../../shared/ownership/wording/hunkText.ts";

test.each([
  [
    "metrics by the member that their type selects",
    [
      { type: "Resource", resource: { name: "cpu" } },
      { type: "Resource", resource: { name: "memory" } },
      { type: "External", external: { metric: { name: "queue_length" } } },
    ],
    ["cpu", "memory", "queue_length"],
  ],
  [
    "tolerations of one key by their effect",
    [
      { key: "spot", operator: "Exists", effect: "NoSchedule" },
      { key: "spot", operator: "Exists", effect: "NoExecute" },
      { key: "gpu", operator: "Exists", effect: "NoExecute" },
    ],
    ["spot NoSchedule", "spot NoExecute", "gpu"],
  ],
  [
    "items without a name by the value in which they differ",
    [
      { maxSkew: 1, topologyKey: "zone" },
      { maxSkew: 1, topologyKey: "hostname" },
    ],
    ["zone", "hostname"],
  ],
])("names %s", (_, plainItems, names) => {
  const items = listAt(fromPlainJson(plainItems));
  expect(items.map((item) => getItemDisplayName(item, items))).toEqual(names);
});
