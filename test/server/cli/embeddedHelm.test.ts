/** An operator with Helm's library inside installs under its own name. Its fields stay after a move to another tool. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { printLive, setUp } from "../../support/resolve.ts";

const manifest = `kind: Deployment
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "web:1"}]
`;

async function check(installer: string, { metadata = "", installedAt = "2026-01-01T00:00:00Z" } = {}): Promise<string> {
  const both = `# @ci @${installer}=Update`;
  const live = `metadata:
  annotations:
    meta.helm.sh/release-name: addon # @${installer}=Update
${metadata}spec:
  selector: {matchLabels: {app: web}} ${both}
  template:
    metadata: {labels: {app: web}} ${both}
    spec:
      nodeSelector: {pool: system} # @${installer}=Update
      containers: [{name: web, image: "web:1"}] ${both}
`;
  const { root } = setUp(manifest, live);
  const object = JSON.parse(printLive(manifest, live));
  for (const entry of object.metadata.managedFields)
    entry.time = entry.manager === installer ? installedAt : "2026-02-01T00:00:00Z";
  writeFileSync(path.join(root, "live.json"), JSON.stringify(object));
  return (await cli("check -f web.yaml --live live.json --field-manager ci --server-side --verbose", { cwd: root }))
    .stdout;
}

test("a field that only the install holds is left behind", async () => {
  expect(await check("manager")).toMatch(/won't delete nodeSelector.*\[left-behind\]/);
});

test.each([
  ["has written since the last apply", "manager", { installedAt: "2026-03-01T00:00:00Z" }],
  ["owns the object", "manager", { metadata: "  ownerReferences: [{name: a, uid: b}] # @manager=Update\n" }],
  ["is a cloud's add-on manager", "eks", {}],
])("an operator that %s is no former deployer", async (_, name, options) => {
  expect(await check(name, options)).not.toContain("left-behind");
});
