/** Stand-ins for credential plugins that deal with a person. Each runs in its own folder, and needs no PATH. */
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { contexts, tokenOf } from "../cluster/users.ts";

export const issuedToken: string = tokenOf(contexts.admin.user);
export const deviceAddress = "https://login.example.com/device";
export const deviceCode = "WDJB-MJHT";
export const mfaCode = "123456";

/** Waits until `approveSignIn` is called. */
export const deviceLogin: string = `
echo "To sign in, open ${deviceAddress} and enter the code ${deviceCode}" >&2
until [ -e approved ]; do /bin/sleep 0.1; done
`;

const checkAnswer = `[ "$answer" = ${mfaCode} ] || { echo "no valid MFA code was given" >&2; exit 1; }`;

export const mfaPrompt: string = `
printf "Enter MFA code: " >&2
read -r answer
${checkAnswer}
`;

/** Opens the terminal by itself, as Python's getpass does. */
export const mfaPromptOnTty: string = `
printf "Enter MFA code: " > /dev/tty
read -r answer < /dev/tty
${checkAnswer}
`;

export function approveSignIn(folder: string): void {
  writeFileSync(path.join(folder, "approved"), "");
}

/** The plugin adds its process id to the file `runs`, runs `script`, and prints the test server's token. */
export function writeSignInPlugin(folder: string, script: string): string {
  const credential = {
    apiVersion: "client.authentication.k8s.io/v1",
    kind: "ExecCredential",
    status: { token: issuedToken },
  };
  const command = path.join(folder, "plugin");
  writeFileSync(command, `#!/bin/sh\necho $$ >> runs\n${script}\necho '${JSON.stringify(credential)}'\n`, {
    mode: 0o755,
  });
  return command;
}

/** Copies the test server's kubeconfig into `folder`, with every user replaced by the plugin. Returns its path. */
export function writeSignInKubeconfig(
  folder: string,
  serverKubeconfig: string,
  script: string,
  interactiveMode = "IfAvailable",
): string {
  const config = JSON.parse(readFileSync(serverKubeconfig, "utf8")) as { readonly users: readonly object[] };
  const command = writeSignInPlugin(folder, script);
  const user = { exec: { apiVersion: "client.authentication.k8s.io/v1", command, interactiveMode } };
  const file = path.join(folder, "kubeconfig");
  writeFileSync(file, JSON.stringify({ ...config, users: config.users.map((entry) => ({ ...entry, user })) }));
  return file;
}
