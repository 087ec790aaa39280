import { expect, test } from "vitest";
import { mentionsRelease } from "../../client/fileNames.ts";

test.each([
  ["paths:\n- {path: prod.yaml, release: shop}\n", true],
  ['{"paths": [{"path": "prod.yaml", "chart": "./shop.tgz"}]}', true],
  ["paths:\n- path: prod.yaml\n  'release' : shop\n", true],
  ["paths:\n- {path: chart/**, manager: ci}\n", false],
])("a release is found with plain and quoted keys: %j", (text, expected) => {
  expect(mentionsRelease(text)).toBe(expected);
});
