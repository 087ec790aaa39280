import { expect, test } from "vitest";
import { checkPluginPolicy } from "../../../../server/io/cluster/config/pluginPolicy.ts";
import { folderWith } from "../../../support/folder.ts";
import { kuberc, pluginPolicies } from "../../../support/pluginPolicies.ts";

const PATH = "/usr/bin";

test.each(pluginPolicies)("kuberc decides whether a plugin may run: %s", (_, fields, __, runs) => {
  const { root } = folderWith({ ".kube/kuberc": kuberc(fields) });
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
