/** What the rows of the review show: one row per change, its lines, and what the lines cannot say. */

import { fileURLToPath } from "node:url";
import { expect, test, vi } from "vitest";
import { stringify } from "yaml";
import { formatDiffLine } from "../../../../shared/fieldDiff.ts";
import type { Review } from "../../../../shared/protocol/review.ts";
import { commitAll } from "../../../editor/git.ts";
import { applyFileEdits, chooseInReview, listRows, requestReview } from "../../../support/review.ts";
import { startWorkspace } from "../../../support/workspace.ts";

const time = "2020-01-02T03:04:05Z";
const inPod = (fields: object): object => ({ "f:spec": { "f:template": { "f:spec": fields } } });
const inContainer = (name: string, fields: object): object =>
  inPod({ "f:containers": { [`k:{"name":"${name}"}`]: fields } });

function createDeployment(container: object, pod: object = {}, metadata: object = {}): object {
  const containers = [{ name: "api", image: "api:1", ...container }];
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "orders", namespace: "shop", ...metadata },
    spec: {
      selector: { matchLabels: { app: "orders" } },
      template: { metadata: { labels: { app: "orders" } }, spec: { containers, ...pod } },
    },
  };
}

function createLiveMetadata(fieldsByManager: Readonly<Record<string, object>>): object {
  const containers = { 'k:{"name":"api"}': { ".": {}, "f:name": {}, "f:image": {} } };
  const template = { "f:metadata": { "f:labels": { "f:app": {} } }, "f:spec": { "f:containers": containers } };
  const own = { "f:spec": { "f:selector": {}, "f:template": template } };
  const managedFields = Object.entries({ ci: own, ...fieldsByManager }).map(([manager, fieldsV1]) => {
    const operation = manager === "ci" ? "Apply" : "Update";
    return { manager, operation, apiVersion: "apps/v1", fieldsType: "FieldsV1", time, fieldsV1 };
  });
  return { uid: "1", resourceVersion: "2", managedFields };
}

const print = (object: object): string => stringify(object, { aliasDuplicateObjects: false });

async function openReview(manifest: object, live: object, committed?: object) {
  const workspace = await startWorkspace({
    ".field-ownership.yaml": "paths:\n- {path: orders.yaml, manager: ci, applyWith: server-side}\n",
    "orders.yaml": print(manifest),
    "live/orders.json": JSON.stringify(live),
  });
  if (committed !== undefined) {
    workspace.write("orders.yaml", print(committed));
    // A commit counts as applied only if it is older than the apply, and the file's edit is newer.
    for (const name of ["GIT_AUTHOR_DATE", "GIT_COMMITTER_DATE"]) vi.stubEnv(name, "2020-01-01T00:00:00Z");
    commitAll(fileURLToPath(workspace.uriOf(".")));
    vi.unstubAllEnvs();
    workspace.write("orders.yaml", print(manifest));
  }
  const { editor } = workspace;
  const uri = await workspace.open("orders.yaml");
  await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.some(({ severity }) => severity === 1),
  );
  return {
    editor,
    review: (choices: Readonly<Record<string, string>> = {}) => requestReview(editor, { uri, choices }),
    choose: (choices: Readonly<Record<string, string>>) => chooseInReview(editor, { uri }, choices),
  };
}

const listLines = ({ rows }: Review): readonly string[] =>
  rows.flatMap(({ diff }) => diff.lines.map((line) => `${line.side} ${formatDiffLine(line)}`));
const readText = ({ files }: Review): string => files.map(applyFileEdits).join();

const withMemory = (request: string, limit: string): object => ({
  resources: { requests: { memory: request }, limits: { memory: limit } },
});
const memoryFields = inContainer("api", {
  "f:resources": { "f:requests": { "f:memory": {} }, "f:limits": { "f:memory": {} } },
});
const openRaisedMemory = (request: string) =>
  openReview(
    createDeployment(withMemory("256Mi", "512Mi")),
    createDeployment(withMemory(request, "2Gi"), {}, createLiveMetadata({ "kubectl-set": memoryFields })),
  );

test("a request that needs its limit is one row with it, and one choice decides both", async () => {
  const { review, choose } = await openRaisedMemory("1Gi");
  const shown = await review();
  expect(shown).toMatchObject({
    heading: "2 conflicts are open",
    subject: "orders.yaml",
    rows: [{ name: "containers[api].resources", writer: "kubectl set", writtenAt: time, needsChoice: true }],
  });
  expect(listLines(shown)).toEqual([
    "theirs requests.memory: 1Gi",
    "theirs limits.memory: 2Gi",
    "mine requests.memory: 256Mi",
    "mine limits.memory: 512Mi",
  ]);
  const theirs = await choose({ "containers[api].resources": "take-theirs" });
  expect(theirs).toMatchObject({
    heading: "2 conflicts are decided",
    verdict: { outcome: "succeeds" },
    steps: [{ kind: "command" }, { kind: "instruction" }],
  });
  expect(readText(theirs)).toMatch(/memory: 1Gi.*memory: 2Gi/s);
  const mine = await choose({ "containers[api].resources": "keep-mine" });
  expect(mine).toMatchObject({ verdict: { outcome: "succeeds" }, files: [], steps: [{ line: "--force-conflicts" }] });
  expect(mine.rows[0]?.count).toBe("2 conflicts");
  expect(mine.consequenceSummary).toMatch(/^The apply makes \d+ changes · pods restart$/);
});

test("a choice in the lens of either field is that of the row, and contrary choices part it", async () => {
  const { review } = await openRaisedMemory("1Gi");
  const { id = "", coupledIds: [limitId = ""] = [] } = (await review()).rows[0] ?? {};
  expect((await review({ [limitId]: "keep-mine" })).rows).toMatchObject([{ id, chosen: "keep-mine" }]);
  const contrary = await review({ [id]: "take-theirs", [limitId]: "keep-mine" });
  expect(contrary.rows).toHaveLength(2);
  expect(contrary).toMatchObject({ verdict: { outcome: "fails" }, files: [], steps: [] });
});

test("fields whose live values work one by one stay separate rows", async () => {
  const { review } = await openRaisedMemory("300Mi");
  expect((await review()).rows.map(({ coupledIds }) => coupledIds)).toEqual([[], []]);
});

test("a list that has all their items asks nothing, and its force waits for the other conflicts", async () => {
  const tolerate = (...keys: readonly string[]) => ({ tolerations: keys.map((key) => ({ key, operator: "Exists" })) });
  const metadata = createLiveMetadata({
    "node-pool-operator": inPod({ "f:tolerations": {} }),
    "kubectl-edit": inContainer("api", { "f:workingDir": {} }),
  });
  const { editor, review, choose } = await openReview(
    createDeployment({ workingDir: "/app" }, tolerate("arch", "spot", "gpu")),
    createDeployment({ workingDir: "/tmp" }, tolerate("arch", "spot"), metadata),
    createDeployment({ workingDir: "/app" }, tolerate("arch")),
  );
  // Git is read in the background.
  const shown = await editor.until(review, ({ rows }) => rows.some(({ settlement }) => settlement !== undefined));
  expect(shown).toMatchObject({ heading: "1 of 2 conflicts is open", verdict: { outcome: "fails" }, steps: [] });
  expect(shown.rows.find(({ name }) => name === "tolerations")?.settlement).toBe(
    "Your file has all their changes, so force keeps them",
  );
  expect(await choose({ "containers[api].workingDir": "take-theirs" })).toMatchObject({
    verdict: { outcome: "succeeds" },
    steps: [{ kind: "command" }, { line: "--force-conflicts" }],
  });
});

test("an export's injected sidecar is one row that starts as removed, although its injector has updated it", async () => {
  const withProxy = (image: string) => ({
    containers: [
      { name: "proxy", image },
      { name: "api", image: "api:1" },
    ],
  });
  const injected = { "mesh-injector": inContainer("proxy", { ".": {}, "f:name": {}, "f:image": {} }) };
  const { review } = await openReview(
    createDeployment({}, withProxy("proxy:1.22"), { uid: "1", resourceVersion: "1" }),
    createDeployment({}, withProxy("proxy:1.23"), createLiveMetadata(injected)),
  );
  const shown = await review();
  expect(listRows(shown).filter((row) => row.includes("proxy"))).toEqual(["containers[proxy]: [remove] keep"]);
  expect(shown.verdict.outcome).toBe("succeeds");
  expect(readText(shown)).not.toContain("proxy");
});
