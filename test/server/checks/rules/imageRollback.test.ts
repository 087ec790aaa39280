import { expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { readFixture } from "../../../support/fixture.ts";

const spec = (image: string): string =>
  `spec:\n  template:\n    spec:\n      containers:\n        - name: web # @setup\n          image: ${image}\n`;
const clientSide = "manager=kubectl-client-side-apply with=client-side";

test.each([
  ["a person set a newer image", clientSide, "web:1.4", "web:1.10 # @kubectl-set=Update", true],
  ["a person set a hotfix", clientSide, "web:1.4", "web:1.4-hotfix # @kubectl-edit=Update", true],
  ["a person set a commit's image", clientSide, "web:latest", "web:9f3c2ab # @kubectl-set=Update", true],
  ["the file has a newer version", clientSide, "web:v1.11", "web:v1.10 # @kubectl-set=Update", false],
  [
    "a pipeline set it under the same manager",
    "manager=ci",
    "registry:5000/web:1.4",
    "registry:5000/web:1.5 # @ci",
    true,
  ],
  ["the file's own versions have no order", "manager=ci", "web:1a2b3c4", "web:9f3c2ab # @ci", false],
  ["the file moves to another repository", "manager=ci", "other:1.4", "web:1.5 # @ci", false],
  [
    "a reconciler applies a revert",
    "manager=kustomize-controller",
    "web:1.4",
    "web:1.5 # @kustomize-controller",
    false,
  ],
])("%s", (_, options, image, live, warns) => {
  const { snapshots } = readFixture(`//- manifest ${options}\nkind: Deployment\n${spec(image)}//- live\n${spec(live)}`);
  expect(snapshots.flatMap(checkSnapshot).some(({ code }) => code === "image-rollback")).toBe(warns);
});
