import { expect, test } from "vitest";
import { parseFlags } from "../../../server/cli/flags/kubectlSyntax.ts";
import { composeResolveCommand, resolveInputFlags } from "../../../server/cli/resolve/resolveStep.ts";

function composeFor(line: string) {
  return composeResolveCommand(parseFlags(line.split(" "), resolveInputFlags.flags, (flag) => flag));
}

test("the resolve command of a failing check repeats the chart's version", () => {
  expect(composeFor("check --helm vendor/web --release web --chart-version 1.2.3")).toBe(
    "kubectl ownership resolve --helm vendor/web --chart-version 1.2.3 --release web",
  );
});

test("no resolve command is printed if a flag may hold a secret", () => {
  expect(composeFor("check --helm vendor/web --release web --set password=hunter2")).toBeUndefined();
});
