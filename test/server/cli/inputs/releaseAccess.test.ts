import { expect, test } from "vitest";
import { defaultCheckOptions } from "../../../../server/cli/flags/arguments.ts";
import { decideReleaseAccess } from "../../../../server/cli/inputs/releaseAccess.ts";
import { createReleaseUnit, type ReleaseRequest } from "../../../../server/desiredState/deployers/public.ts";
import { folderWith } from "../../../support/folder.ts";

const localChart = { chart: "/repo/chart", name: "db", namespace: "shop", values: [], flags: [], postRenderer: null };
const remote = {
  source: { kind: "chart", repository: "https://charts.example.test", chart: "db" },
  declaredAt: { file: "db", text: "", range: { start: 0, end: 0 } },
} as const;

test.each<[string, Partial<ReleaseRequest>, boolean]>([
  ["a remote chart", { remote, flags: ["--set=tag=2"] }, true],
  ["values from an address", { remote, values: ["https://example.test/values.yaml"] }, true],
  ["a local chart", {}, false],
  ["a values file", { remote, values: ["/repo/prod.yaml"] }, false],
  ["a post-renderer", { remote, postRenderer: "/repo/patches" }, false],
  ["a template in a flag", { remote, flags: ["--set=note=\\{\\{ .Values.password }}"] }, false],
  ["a template in JSON", { remote, flags: ['--set-json=note="\\u007B{ .Values.password }}"'] }, false],
])("whether the chart gets the stored credentials with %s", (_, request, expected) => {
  const unit = createReleaseUnit({ ...localChart, ...request }, ["/repo"]);
  expect(
    decideReleaseAccess(defaultCheckOptions, { cwd: "/repo", variables: {} }, unit, () => undefined)?.passesCredentials,
  ).toBe(expected);
});

test.each([
  ["KUBECTL_OWNERSHIP_CACHE", ".git/config"],
  ["HELM_REPOSITORY_CONFIG", ".git/config"],
  ["KUBECTL_OWNERSHIP_CACHE", "README.md"],
])("a remote chart gets none if %s is in a checkout with %s", (name, file) => {
  const { root } = folderWith({ [file]: "" });
  const unit = createReleaseUnit({ ...localChart, remote }, [root]);
  const passesCredentials = (folder: string) =>
    decideReleaseAccess(defaultCheckOptions, { cwd: root, variables: { [name]: folder } }, unit, () => undefined)
      ?.passesCredentials;
  expect([passesCredentials(`${root}/.cache`), passesCredentials(folderWith().root)]).toEqual([false, true]);
});
