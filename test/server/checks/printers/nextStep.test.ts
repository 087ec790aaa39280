import { expect, test } from "vitest";
import { toEditorNextStep } from "../../../../server/editor/views/unitTree.ts";

test.each([
  [{ text: "Read it with --read-release", flag: "read-release" }, /choose "Helm's last release"$/],
  [{ text: "Connect to the cluster, or pass --kube-version", flag: "kube-version" }, /^Connect to the cluster$/],
  [
    { text: "Check it with --helm and --values, or name its release in .field-ownership.yaml", flag: "helm" },
    /choose its release$/,
  ],
  ["Compare with helm upgrade --dry-run=server", /^Compare with helm upgrade --dry-run=server$/],
  ["Run: helmfile build --embed-values | kubectl ownership check --helmfile -", /^Run: helmfile build/],
] as const)("the editor's next step has none of our flags: %j", (nextStep, expected) =>
  expect(toEditorNextStep(nextStep)).toMatch(expected),
);
