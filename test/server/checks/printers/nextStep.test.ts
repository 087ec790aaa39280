import { expect, test } from "vitest";
import { toEditorNextStep } from "../../../../server/editor/views/unitTree.ts";

test.each([
  ["Read it with --read-release", /choose "Helm's last release"$/],
  ["Connect to the cluster, or pass --kube-version", /^Connect to the cluster$/],
  ["Check it with --helm and --values, or name its release in .field-ownership.yaml", /choose its release$/],
  ["Compare with helm upgrade --dry-run=server", /^Compare with helm upgrade --dry-run=server$/],
  ["Run: helmfile build --embed-values | kubectl ownership check --helmfile -", /^Run: helmfile build/],
])("the editor's next step has none of our flags: %s", (nextStep, expected) =>
  expect(toEditorNextStep(nextStep)).toMatch(expected),
);
