/** The flags of `helm upgrade` that say how to reach a registry or a cluster. */
import { expect, test } from "vitest";
import { commands } from "../../../../server/cli/commands/index.ts";
import { parseCommandLine } from "../../../../server/cli/flags/program.ts";

const parse = (flags: string) => parseCommandLine(`check --helm chart ${flags}`.split(" "), commands);

test.each([
  "--plain-http --insecure-skip-tls-verify --pass-credentials --pass-credentials-all",
  "--username robot --password planted --ca-file a --cert-file b --key-file c --keyring d",
  "--registry-config a --repository-config b --repository-cache c --content-cache d --colour never",
  "--kube-apiserver https://cluster.test --kube-token planted --base HEAD",
])("%s is accepted, and no login is kept", (flags) => {
  const parsed = parse(flags);
  expect(parsed).toMatchObject({ kind: "run", options: { chart: { folder: "chart" }, inputs: [] } });
  expect(JSON.stringify(parsed)).not.toContain("planted");
});

test("a flag that chooses another cluster than the kubeconfig is refused", () => {
  expect(parse("--kube-apiserver https://cluster.test")).toMatchObject({
    message: expect.stringContaining("pass --kubeconfig"),
  });
});
