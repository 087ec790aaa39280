/**
 * A quick fix says what the apply after it does, in its title or its message, or else it opens the review.
 *
 * @module-tag nightly
 */
import path from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { CodeAction } from "vscode-languageserver";
import type { Intent } from "../../shared/intents.ts";
import {
  acceptReviewRequest,
  type ResolvedField,
  type Review,
  resolveFieldRequest,
  stepsFocus,
} from "../../shared/protocol/review.ts";
import type { LspClient } from "../support/lspClient.ts";
import { applyFileEdits, clickResolution, requestReview } from "../support/review.ts";
import { show } from "./ask.ts";
import { createProject } from "./choosingProject.ts";
import { startLanguageServer } from "./languageServer.ts";
import { sharedServer } from "./sharedServer.ts";

let editor: LspClient;
beforeAll(async () => {
  const settings = { cluster: { connect: "auto", kubeconfig: sharedServer().kubeconfig } };
  editor = await startLanguageServer({ connected: [], settings });
});
afterAll(() => editor.stop());

const printWeb = (containerLines: string, podLines = ""): string => `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: NAMESPACE}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: &image web:1
          ${containerLines}
      ${podLines}
`;
const patchPod = (op: string, pointer: string, value?: unknown): string =>
  `patch deploy/web --type=json -p ${JSON.stringify([{ op, path: `/spec/template/spec/${pointer}`, value }])}`;

/** Applies the manifest, makes the change in the cluster, and lists the quick fixes at the first `place`. */
async function listFixes(method: "client-side" | "server-side", manifest: string, change: string, place: string) {
  const project = createProject({});
  const header = `# apply-with: ${method}\n${method === "server-side" ? "# field-manager: kubectl\n" : ""}`;
  const text = header + manifest.replace("NAMESPACE", project.namespace);
  project.write("web.yaml", text);
  await project.kubectl(`create namespace ${project.namespace}`);
  await project.kubectl(`apply -f web.yaml --server-side=${method === "server-side"}`);
  await project.kubectl(change);
  // A step's patch file is written beside the document.
  const uri = pathToFileURL(path.join(project.root, "web.yaml")).href;
  await editor.open(uri, text);
  await show(editor, text, { uri });
  return { project, uri, text, ...(await listFixesAt(uri, text, place)) };
}

async function listFixesAt(uri: string, text: string, place: string) {
  const linesBefore = text.slice(0, text.indexOf(place)).split("\n");
  const caret = { line: linesBefore.length - 1, character: linesBefore.at(-1)?.length ?? 0 };
  const actions = await editor.fixes(uri, { start: caret, end: caret }, await editor.diagnostics(uri));
  const find = (intent: Intent): CodeAction =>
    actions.find(({ data }) => data?.intent === intent) ?? expect.unreachable(actions.map(({ title }) => title).join());
  return { actions, find };
}

test.each([
  {
    method: "client-side",
    manifest: printWeb('env: [{name: MODE, value: live}, {name: DEBUG, value: "1"}]'),
    change: "set env deploy/web DEBUG-",
    place: "DEBUG",
    title: "the cluster gets env[DEBUG] back",
  },
  {
    method: "client-side",
    manifest: `apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: web, namespace: NAMESPACE}
rules: [{apiGroups: [""], resources: [pods], verbs: [get, delete]}]
`,
    change: 'patch role/web --type=json -p [{"op":"remove","path":"/rules/0/verbs/1"}]',
    place: "rules",
    title: /the cluster gets .*delete.* back/,
  },
  {
    method: "server-side",
    manifest: printWeb("args: [--a=1, --b=2]"),
    change: patchPod("replace", "containers/0/args", ["--a=1", "--b=20", "--d=4"]),
    place: "args",
    title: /the cluster loses ("--d=4" and 1 more change|2 changes)/,
  },
] as const)("Keep mine after $change", async ({ method, manifest, change, place, title }) => {
  expect((await listFixes(method, manifest, change, place)).find("keep-mine").title).toMatch(title);
});

test("after a program has added to an atomic list, Take theirs says that the next edit conflicts", async () => {
  const { actions, find } = await listFixes(
    "server-side",
    printWeb("", "tolerations: [{key: dedicated, operator: Exists}]"),
    `${patchPod("add", "tolerations/-", { key: "spot", operator: "Exists" })} --field-manager=node-tuner`,
    "tolerations",
  );
  const resolved: ResolvedField | null = await editor.connection.sendRequest(
    resolveFieldRequest,
    find("take-theirs").command?.arguments?.[0],
  );
  expect(resolved?.message).toMatch(/next edit .*conflict/);
  // The list would start unticked.
  expect(actions.map(({ data }) => data?.fix)).not.toContain("remove-unowned");
});

test("after three fixes in a row, one step frees all three fields", async () => {
  const opened = await listFixes(
    "server-side",
    printWeb(
      "env:\n          - {name: A, value: oldA}\n          - {name: B, value: oldB}\n          - {name: C, value: oldC}",
    ),
    "set env deploy/web A=newA B=newB C=newC",
    "oldA",
  );
  const { project, uri } = opened;
  let { text } = opened;
  for (const place of ["oldA", "oldB", "oldC"]) {
    const files = await clickResolution(editor, (await listFixesAt(uri, text, place)).find("take-theirs"));
    text = applyFileEdits(files?.[0] ?? expect.unreachable("no edit"));
    await editor.change(uri, text);
  }
  const scope = { uri, focus: stepsFocus };
  const { fingerprint } = await requestReview(editor, scope);
  const { steps } = await editor.connection.sendRequest<Review>(acceptReviewRequest, { ...scope, fingerprint });
  expect(steps[0]?.text).toBe("Make 3 kept fields yours again: Deployment web");
  await project.runCommand(steps[0]?.line);
  project.write("web.yaml", text.replaceAll("new", "next"));
  await project.kubectl("apply --server-side -f web.yaml");
  expect(await project.kubectl("get deploy/web -o jsonpath={.spec..env[*].value}")).toBe("nextA nextB nextC");
});

test("Take theirs opens the review if the apply then loses another port", async () => {
  const { find } = await listFixes(
    "client-side",
    printWeb("ports: [{name: dns, containerPort: 53, protocol: UDP}, {name: tcp, containerPort: 53, protocol: TCP}]"),
    patchPod("remove", "containers/0/ports/0"),
    "name: dns",
  );
  expect(await clickResolution(editor, find("take-theirs"))).toBeNull();
});

test("Take theirs opens the review before it writes out an alias", async () => {
  const { find } = await listFixes(
    "server-side",
    printWeb("", "initContainers: [{name: migrate, image: *image}]"),
    "set image deploy/web migrate=web:2",
    "image: *image",
  );
  expect(await clickResolution(editor, find("take-theirs"))).toBeNull();
});
