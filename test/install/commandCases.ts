/** What each command is run with, in the repository of `project.ts`. A command without a case fails. */
import type { Session } from "./session.ts";

export interface CommandCase {
  /** The arguments after the command's name, separated by spaces. */
  readonly args: string;
  /** Without it, the input stays open and silent, so that a command that waits for it fails. */
  readonly interact?: (session: Session) => Promise<void>;
  readonly exitCode: number;
  readonly output: RegExp;
  /** Patterns for the files of the repository afterwards. */
  readonly files?: Readonly<Record<string, RegExp>>;
}

const applyError =
  'error: Apply failed with 1 conflict: conflict with "kubectl-set" using apps/v1: .spec.template.spec.containers[name="app"].image\n';

function frameMessage(message: object): string {
  const body = JSON.stringify({ jsonrpc: "2.0", ...message });
  return `Content-Length: ${body.length}\r\n\r\n${body}`;
}

export const casesByCommand: Readonly<Record<string, readonly CommandCase[]>> = {
  check: [
    { args: "-f web.yaml --server-side", exitCode: 1, output: /✗ image .* web\.yaml:14/ },
    {
      args: "-- kubectl apply --server-side -f web.yaml",
      exitCode: 1,
      output: /✗ image .* web\.yaml:14/,
    },
    { args: "-f web.yaml --server-side --verify -o sarif", exitCode: 1, output: /"ruleId": ?"apply-conflict"/ },
  ],
  resolve: [
    {
      args: "-f web.yaml --server-side --yes --choose image=take-theirs --write",
      exitCode: 0,
      output: /^\+ +image: example\.com\/web:1\.1$/m,
      files: { "web.yaml": /web:1\.1/ },
    },
  ],
  diff: [
    { args: "-k overlay", exitCode: 1, output: /^\+ {2}word: ConfigMap$/m },
    { args: "--helm chart --release blog", exitCode: 1, output: /^\+ {2}word: rendered$/m },
  ],
  fix: [
    {
      args: "-f web.yaml --server-side --keep-live image --write",
      exitCode: 0,
      output: /web\.yaml/,
      files: { "web.yaml": /web:1\.1/ },
    },
  ],
  blame: [
    { args: "deployment/web", exitCode: 0, output: /web:1\.1 +# kubectl-set/ },
    {
      args: "deployment/web --watch",
      async interact(session) {
        await session.waitFor(/watching/i);
        session.interrupt();
      },
      exitCode: 130,
      output: /web/,
    },
  ],
  audit: [{ args: "deployments -n default", exitCode: 0, output: /kubectl-set/ }],
  extract: [
    { args: "deployment/web --field-manager kubectl-set", exitCode: 0, output: /image: example\.com\/web:1\.1/ },
  ],
  explain: [
    {
      args: "-f web.yaml --server-side",
      async interact(session) {
        session.send(applyError);
        session.endInput();
      },
      exitCode: 0,
      output: /web\.yaml:14/,
    },
  ],
  migrate: [
    { args: "-f settings.yaml --field-manager ci", exitCode: 0, output: /--server-side.*--field-manager[= ]ci/ },
  ],
  "explain-write": [{ args: 'deployment/web -p {"spec":{"replicas":5}}', exitCode: 0, output: /replicas.*5/ }],
  save: [
    { args: "-f web.yaml --to live.json", exitCode: 0, output: /^Saved /m, files: { "live.json": /kubectl-set/ } },
  ],
  lsp: [
    {
      args: "--stdio",
      async interact(session) {
        const params = { processId: null, rootUri: null, capabilities: {} };
        session.send(frameMessage({ id: 1, method: "initialize", params }));
        await session.waitFor(/"id":1,"result"/);
        session.send(frameMessage({ method: "initialized", params: {} }));
        session.send(frameMessage({ id: 2, method: "shutdown" }));
        await session.waitFor(/"id":2,"result"/);
        session.endInput();
      },
      exitCode: 0,
      output: /"hoverProvider"/,
    },
  ],
  completion: [{ args: "bash", exitCode: 0, output: /^complete .*kubectl-ownership/m }],
};
