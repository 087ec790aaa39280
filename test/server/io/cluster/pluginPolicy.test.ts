import { expect, test } from "vitest";
import { checkPluginPolicy } from "../../../../server/io/cluster/config/pluginPolicy.ts";
import { folderWith } from "../../../support/folder.ts";
import { kuberc, pluginPolicies } from "../../../support/pluginPolicies.ts";

const PATH = "/usr/bin";

test.each(pluginPolicies)("kuberc decides whether a plugin may run: %s", (_, fields, __, runs) => {
  const { root } = folderWith({ ".kube/kuberc": kuberc(fields) });
  expect(checkPluginPolicy("/usr/bin/env", { HOME: root, PATH }) === undefined).toBe(runs);
});

test.each([
  ["v1 that denies", [["v1", "DenyAll"]], false],
  ["v1 that allows", [["v1", "AllowAll"]], true],
  ["only an unknown version", [["v2", "AllowAll"]], false],
  [
    "an unknown version that denies, beside a known one",
    [
      ["v2", "DenyAll"],
      ["v1", "AllowAll"],
    ],
    false,
  ],
  [
    "an unknown version that allows, beside a known one",
    [
      ["v2", "AllowAll"],
      ["v1", "AllowAll"],
    ],
    true,
  ],
])("no plugin runs past a policy of any version: %s", (_, documents, runs) => {
  const texts = documents.map(([version = "", policy]) =>
    kuberc(`credentialPluginPolicy: ${policy}`).replace("v1beta1", version),
  );
  const { root } = folderWith({ ".kube/kuberc": texts.join("---\n") });
  expect(checkPluginPolicy("/usr/bin/env", { HOME: root, PATH }) === undefined).toBe(runs);
});

test("KUBERC may name another file, a missing one or a broken one", () => {
  const { root, write } = folderWith({ ".kube/kuberc": kuberc("credentialPluginPolicy: DenyAll") });
  const broken = write("broken", "a: [");
  const program = "/usr/bin/env";
  expect(checkPluginPolicy(program, { HOME: root })).toBe(
    `was not run: credentialPluginPolicy in ${root}/.kube/kuberc is DenyAll`,
  );
  expect(checkPluginPolicy(program, { HOME: root, KUBERC: "off" })).toBeUndefined();
  expect(checkPluginPolicy(program, { HOME: root, KUBECTL_KUBERC: "false" })).toBeUndefined();
  expect(checkPluginPolicy(program, { HOME: root, KUBERC: `${root}/none` })).toBeUndefined();
  expect(checkPluginPolicy(program, { HOME: root, KUBERC: broken })).toBe(
    `was not run: ${broken}, which may forbid it, cannot be read`,
  );
});
