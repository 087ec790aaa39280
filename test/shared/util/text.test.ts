import { expect, test } from "vitest";
import { formatAge, formatList } from "../../../shared/util/text.ts";

const now = Date.UTC(2026, 0, 5, 12);

test.each([
  ["2026-01-05T12:00:30Z", "just now"],
  ["2026-01-05T11:59:30Z", "just now"],
  ["2026-01-05T11:55:00Z", "5 minutes ago"],
  ["2026-01-05T09:00:00Z", "3 hours ago"],
  ["2026-01-03T12:00:00Z", "2 days ago"],
  ["2023-01-03T12:00:00Z", "3 years ago"],
  ["someday", "someday"],
])("the age of %s is %s", (time, words) => expect(formatAge(time, now)).toBe(words));

test.each([
  [[], ""],
  [["a"], "a"],
  [["a", "b"], "a and b"],
  [["a", "b", "c"], "a, b and c"],
  [["a", "b", "c", "d"], "a, b and 2 more"],
])("%j is listed as %s", (names, words) => expect(formatList(names)).toBe(words));
