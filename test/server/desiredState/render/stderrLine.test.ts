import { expect, test } from "vitest";
import { describeLastStderrLine } from "../../../../server/desiredState/render/runIsolated.ts";

test.each([
  ["error: no such file\n", "says: no such file"],
  [
    'E0101 run.go:72] "command failed" err=<\n\tyaml: unmarshal errors:\n\t  line 1: not a list\n >\n',
    "says: line 1: not a list",
  ],
  ["\n", "said nothing"],
])("a tool's error is read from %j", (stderr, expected) => {
  expect(describeLastStderrLine(stderr)).toBe(expected);
});
