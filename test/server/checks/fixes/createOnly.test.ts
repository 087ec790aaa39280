import { expect, test } from "vitest";
import { checkFix, fixIds } from "../../../support/check.ts";

const fixture = (way: string): string => `
//- manifest manager=kustomize-controller force=on
kind: Service
metadata:
  name: web
  namespace: shop
  annotations:
    kustomize.toolkit.fluxcd.io/ssa: ${way} # for the rollout
spec:
  selector: { app: web }
//- live
spec:
  selector: # @rollouts-controller=Update
    app: web
    hash: a1
`;

test("create-only is offered under Flux only where Merge does not help", () => {
  const after = fixture("IfNotPresent").split("\n").slice(2, 10).join("\n");
  checkFix(fixture("Merge"), "create-only", `${after}\n`);
  expect(fixIds(fixture("Merge"))).toEqual(["create-only"]);
  expect(fixIds(fixture("Override"))).not.toContain("create-only");
});
