/**
 * Findings other than conflicts, on a real server: if a rule says that an apply is refused, kubectl or the server
 * refuses it with that message and accepts it after the fix. If a rule says what happens to a value, that happens.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import type { LspClient } from "../support/lspClient.ts";
import { show } from "./ask.ts";
import type { ClusterObject } from "./connect.ts";
import { startLanguageServer } from "./languageServer.ts";
import { kubectlApply, playHistory, readLive } from "./play.ts";
import type { Write } from "./scenarios/scenario.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
let editor: LspClient;
beforeAll(async () => {
  editor = await startLanguageServer({ settings: { cluster: { connect: "auto", kubeconfig: cluster.kubeconfig } } });
});
afterAll(() => editor.stop());

const error = 1;
const warning = 2;
const hint = 4;

interface Case {
  readonly code: string;
  readonly history?: readonly Write[];
  readonly manifest: string;
  readonly manager?: string;
  readonly severity: number;
  /** A part of kubectl's output. */
  readonly refused?: string;
  /** After the first fix that is offered the apply is accepted. */
  readonly fixed?: true;
  /** Values of the live object after the apply. */
  readonly holds?: string;
}

const head = (kind: string, name: string, more = ""): string =>
  `apiVersion: ${kind === "Deployment" ? "apps/v1" : kind === "PodDisruptionBudget" ? "policy/v1" : "v1"}\nkind: ${kind}\nmetadata:\n  name: ${name}\n${more}`;
const deployment = (name: string, spec: string, container = ""): string =>
  `${head("Deployment", name)}spec:\n${spec}  selector: {matchLabels: {app: a}}\n  template:\n    metadata: {labels: {app: a}}\n    spec:\n      containers:\n        - name: a\n          image: a\n${container}`;
const data = (name: string, value: string, more = ""): string =>
  `${head("ConfigMap", name, more)}data:\n  a: ${value}\n`;
const written = (name: string): readonly Write[] => [{ by: "ci", apply: data(name, "x") }];

const cases: readonly Case[] = [
  {
    code: "unknown-field",
    manifest: deployment("rules-unknown", "  replica: 0\n"),
    severity: error,
    refused: ".spec.replica: field not declared in schema",
    fixed: true,
  },
  {
    code: "wrong-type",
    manifest: data("rules-type", "yes"),
    severity: error,
    refused: ".data.a: expected string, got",
    fixed: true,
    holds: '"a":"yes"',
  },
  {
    code: "duplicate-item",
    manifest: deployment(
      "rules-duplicate",
      "  replicas: 0\n",
      "          env:\n            - {name: A, value: one}\n            - {name: A, value: two}\n",
    ),
    severity: error,
    refused: 'duplicate entries for key [name="A"]',
    fixed: true,
    holds: '"value":"two"',
  },
  {
    code: "server-set-field",
    history: written("rules-export"),
    manifest: data(
      "rules-export",
      "new",
      "  managedFields: []\n  uid: 11111111-0000-4000-8000-000000000000\n  resourceVersion: '1'\n",
    ),
    severity: error,
    refused: "metadata.managedFields must be nil",
    fixed: true,
    holds: '"a":"new"',
  },
  {
    code: "server-set-field",
    history: written("rules-uid"),
    manifest: data("rules-uid", "new", "  uid: 11111111-0000-4000-8000-000000000000\n"),
    severity: error,
    refused: "metadata.uid: Invalid value",
    fixed: true,
  },
  {
    code: "stale-resource-version",
    history: written("rules-version"),
    manifest: data("rules-version", "new", "  resourceVersion: '1'\n"),
    severity: error,
    refused: "the object has been modified",
    fixed: true,
  },
  {
    code: "self-conflict",
    history: [{ by: "ci", create: data("rules-self", "x") }],
    manifest: data("rules-self", "new"),
    manager: "ci",
    severity: error,
    refused: 'conflict with "ci" using v1: .data.a',
  },
  {
    code: "null-value",
    history: [{ by: "other", apply: deployment("rules-null", "").replace("spec:\n", "spec:\n  paused: true\n") }],
    manifest: deployment("rules-null", "  replicas: null\n"),
    severity: warning,
    holds: '"replicas":1',
  },
  {
    code: "write-only-field",
    history: [{ by: "ci", apply: `${head("Secret", "rules-secret")}stringData: {kept: a, dropped: b}\n` }],
    manifest: `${head("Secret", "rules-secret")}stringData: {kept: a}\n`,
    severity: warning,
    holds: '"dropped":"Yg=="',
  },
  {
    code: "status-ignored",
    manifest: `${head("PodDisruptionBudget", "rules-status")}spec: {minAvailable: 1, selector: {}}\nstatus: {currentHealthy: 7}\n`,
    severity: hint,
    holds: '"currentHealthy":0',
  },
  {
    code: "generate-name",
    manifest: head("ConfigMap", "x").replace("name:", "generateName:"),
    severity: 3,
    refused: "cannot use generate name with apply",
  },
];

describe.each(cases)(
  "$code: $manifest",
  ({ code, history = [], manifest, manager = "ci", severity, refused, fixed, holds }) => {
    test("the server behaves as the finding predicts", async () => {
      const text = `# field-manager: ${manager}\n${manifest}`;
      await playHistory(cluster, { history, manifest });
      const shown = await show(editor, text);
      const found = await editor.until(
        async () => (await editor.diagnostics(shown.uri)).filter((diagnostic) => diagnostic.code === code),
        (diagnostics) => diagnostics.some((diagnostic) => diagnostic.severity === severity),
      );
      const [finding] = found.filter((diagnostic) => diagnostic.severity === severity);
      if (finding === undefined) throw new Error("nothing found");

      let applied = text;
      if (refused !== undefined) {
        const answer = await kubectlApply(cluster, text, manager);
        expect(answer.stderr).toContain(refused);
        expect(answer.code).toBe(1);
      }
      if (fixed) {
        const [first] = await editor.fixes(shown.uri, finding.range, [finding]);
        if (first === undefined) throw new Error("no fix is offered");
        applied = editor.edited(shown.uri, first);
      }
      if (refused === undefined || fixed)
        expect(await kubectlApply(cluster, applied, manager)).toMatchObject({ code: 0 });
      if (holds !== undefined) expect(await readLive(cluster, applied)).toContain(holds);
      await editor.close(shown.uri);
    });
  },
);

test("one forced apply resolves a self-conflict", async () => {
  const text = data("rules-self", "new");
  const forced = ["apply", "--server-side", "--force-conflicts", "--field-manager=helm", "-f", "-"];
  expect(await cluster.kubectl(forced, text)).toMatchObject({ code: 0 });
  expect(await kubectlApply(cluster, data("rules-self", "newer"), "helm")).toMatchObject({ code: 0 });
});

test("an object that is being deleted accepts no new finalizer", async () => {
  const manifest = data("rules-deleted", "x", "  finalizers: [example.dev/a]\n");
  await playHistory(cluster, { history: [{ by: "ci", apply: manifest }], manifest });
  await cluster.must({ method: "DELETE", path: await cluster.pathOf(parse(manifest) as ClusterObject) });
  const text = `# field-manager: ci\n${manifest.replace("/a]", "/a, example.dev/b]")}`;
  const shown = await show(editor, text);
  expect(shown.diagnostics.filter(({ code }) => code === "being-deleted").map(({ severity }) => severity)).toEqual([
    warning,
    error,
  ]);
  const answer = await kubectlApply(cluster, text, "ci");
  expect(answer.stderr).toContain("no new finalizers can be added if the object is being deleted");
});
