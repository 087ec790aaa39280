/** Flags that only the user's own, newer Helm or kubectl knows. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { toWords } from "../../../shared/deployCommand/flagSyntax.ts";
import { parseHelpFlags } from "../../../shared/deployCommand/helpFlags.ts";
import { parseDeployCommand } from "../../../shared/deployCommand/parseCommand.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

const helmHelp = `
The --prose flag is only mentioned.

Flags:
      --gently                   takes its time
  -z, --zones strings            where to deploy
      --pace Speed[=slow]        how fast
`;

test.each([
  ["--gently web chart", []],
  ["--zones a web chart", []],
  ["-z a web chart", []],
  ["--pace web chart", []],
  ["web chart --prose", ["--prose"]],
])("Helm's help says how to read %s", (args, unknownFlags) => {
  const command = parseDeployCommand(toWords(`helm upgrade ${args}`.split(" ")), parseHelpFlags("helm", helmHelp));
  expect(command).toMatchObject({ release: { text: "web" }, chart: { text: "chart" }, problems: [], unknownFlags });
});

async function check(flags: string, ownFlags = "") {
  const script = `#!/bin/sh
echo "$@" >> "$0.args"
case $1 in
  apply) printf "Options:\\n    --gently=false:\\n\\tTakes its time.\\n" ;;
  options) printf "    --zone='':\\n\\tWhere to deploy.\\n" ;;
esac
`;
  const kubectl = folderWith().write("kubectl", script, 0o755);
  const manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: shop}\n";
  const { root } = folderWith({ "a.yaml": manifest, "live.yaml": manifest });
  const { code, stdout, stderr } = await cli(`check --live live.yaml ${ownFlags}-- kubectl apply ${flags} -f a.yaml`, {
    cwd: root,
    variables: { KUBECTL_OWNERSHIP_KUBECTL: kubectl },
  });
  return {
    code,
    output: stdout + stderr,
    kubectlArgs: readFileSync(`${kubectl}.args`, "utf8").trim().split("\n").sort(),
  };
}

test.each([
  ["--gently", "--gently"],
  ["--zone canary-value", "--zone"],
])("%s is a gap, and is not passed to the tool", async (flags, name) => {
  const { code, output, kubectlArgs } = await check(flags);
  expect(output).toContain(`the effect of ${name} is not known`);
  expect(output).not.toContain("canary-value");
  expect({ code, kubectlArgs }).toEqual({ code: 0, kubectlArgs: ["apply --help", "options"] });
  expect((await check(flags, "--strict ")).code).toBe(1);
});

test("a typing mistake still exits with 2", async () => {
  expect(await check("--server-sied")).toMatchObject({ code: 2, output: expect.stringContaining("--server-side?") });
});
