/** A cluster that cannot be read gives its reason in every format, with a next step that cures it. */
import { describe, expect, test } from "vitest";
import { reportFormats } from "../../../server/cli/flags/ciFlags.ts";
import { createCluster } from "../../../server/io/cluster/cluster.ts";
import { kubeconfigOf } from "../../support/apiServer.ts";
import { type Answer, cli } from "../../support/cli.ts";
import { exec } from "../../support/credentialCases.ts";
import { folderWith } from "../../support/folder.ts";

/** Nothing listens on this port. */
const closedAddress = "127.0.0.1:1";
const server = `https://${closedAddress}`;

interface Failure {
  readonly kubeconfig?: object;
  readonly flags?: string;
  readonly reason: string;
  readonly nextStep: string;
  /** The text format then prints only the reason, which names what to correct. */
  readonly isInKubeconfig?: true;
}

const failures: Readonly<Record<string, Failure>> = {
  "a mistyped context": {
    kubeconfig: kubeconfigOf({ server }, {}),
    flags: " --context tset",
    reason: "has no context",
    nextStep: "kubectl config get-contexts",
    isInKubeconfig: true,
  },
  "a missing kubeconfig": {
    reason: "config does not exist",
    nextStep: "Name an existing kubeconfig",
    isInKubeconfig: true,
  },
  "a sign-in method that kubectl removed": {
    kubeconfig: kubeconfigOf({ server }, { "auth-provider": { name: "gcp" } }),
    reason: "which kubectl removed",
    nextStep: "Correct the kubeconfig",
    isInKubeconfig: true,
  },
  "a refused sign-in": {
    kubeconfig: kubeconfigOf({ server }, exec()),
    reason: "your session has expired",
    nextStep: "kubectl auth whoami",
  },
  "a plugin that is not installed": {
    kubeconfig: kubeconfigOf({ server }, exec({ command: "./absent" })),
    reason: "absent",
    nextStep: "Install the plugin",
  },
  "a proxy that is down": {
    kubeconfig: kubeconfigOf({ server, "proxy-url": `http://${closedAddress}` }, {}),
    reason: "refuses connections",
    nextStep: "proxy-url of cluster",
  },
};

describe.each(Object.entries(failures))("%s", (_, { kubeconfig, flags = "", reason, nextStep, isInKubeconfig }) => {
  function run(line: string): Promise<Answer> {
    const { root, write } = folderWith({
      "web.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\n",
      ...(kubeconfig && { config: JSON.stringify(kubeconfig) }),
    });
    write("plugin", "#!/bin/sh\necho your session has expired >&2\nexit 1\n", 0o755);
    return cli(line + flags, { cwd: root, client: createCluster({ env: { KUBECONFIG: `${root}/config` } }) });
  }

  test.each([
    "blame configmap/web",
    "blame widget/web",
    "extract widget/web --field-manager ci",
    "blame configmaps",
    "audit",
    "diff -f web.yaml",
    "resolve -f web.yaml --yes",
    "fix -f web.yaml",
  ])("in %s", async (line) => {
    const { stdout, stderr } = await run(line);
    expect(stdout + stderr).toContain(reason);
  });

  test.each(reportFormats)("in the format %s", async (format) => {
    const { code, stdout, stderr } = await run(`check -f web.yaml -o ${format}`);
    const report = (format === "text" ? stdout + stderr : stdout).replace(/\s+/g, " ");
    expect(report).toContain(reason);
    if (format !== "text" || !isInKubeconfig) expect(report).toContain(nextStep);
    expect(report).not.toMatch(/no live object to compare with|Connect to its cluster/);
    expect(code).toBe(3);
  });
});
