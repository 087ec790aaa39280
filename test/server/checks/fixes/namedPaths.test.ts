import { expect, test } from "vitest";
import { isPathNamed } from "../../../../server/checks/fixes/keepLive/namedPaths.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";

test("a long item name is printed whole, and only that names it", () => {
  const path: FieldPath = [
    { kind: "field", name: "webhooks" },
    { kind: "key", keys: [{ name: "name", value: "validating.policies.example.org.queues" }] },
  ];
  expect(formatShortFieldPath(path)).toBe("webhooks[validating.policies.example.org.queues]");
  expect(isPathNamed(formatShortFieldPath(path), path)).toBe(true);
  expect(isPathNamed("webhooks[validating.policies.example.o…]", path)).toBe(false);
});
