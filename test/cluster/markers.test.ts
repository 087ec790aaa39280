/** Files whose markers a pipeline fills in, and that others then change, beside the real server and its controllers. */

import { readFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { type Controller, findKubernetes } from "../controllers/processes.ts";
import { cli } from "../support/cli.ts";
import { eventually } from "../support/eventually.ts";
import { folderWith } from "../support/folder.ts";
import { repositoryIn } from "../support/repository.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import {
  type Act,
  drawCases,
  fillIn,
  fills,
  type MarkerCase,
  type MarkerName,
  printFile,
  printMarker,
} from "./markers/cases.ts";
import { startServer, type TestServer } from "./server.ts";
import { startWorkloadControllers } from "./workloadControllers.ts";

let cluster: TestServer;
let controllers: Controller;
const connection = createCluster();

beforeAll(async () => {
  cluster = await startServer(findKubernetes());
  controllers = startWorkloadControllers(cluster, "deployment");
  // A revision is dated by its creation, so the controller must be running before the first apply.
  await cluster.kubectl(["create", "deployment", "web", "--image=web", "-n", "default"]);
  await waitForRevision("default");
});

afterAll(async () => {
  connection.dispose();
  await controllers.stop();
  await cluster.stop();
});

const getPath = (kind: Act["kind"], namespace: string): string =>
  kind === "Deployment"
    ? `/apis/apps/v1/namespaces/${namespace}/deployments/web`
    : `/api/v1/namespaces/${namespace}/configmaps/settings`;

async function waitForRevision(namespace: string): Promise<void> {
  const isObserved = async (): Promise<boolean> => {
    const { metadata, status } = JSON.parse((await cluster.request({ path: getPath("Deployment", namespace) })).text);
    return status.observedGeneration === metadata.generation;
  };
  await eventually(async () => expect(await isObserved()).toBe(true), 20);
}

async function carryOut({ kind, edit }: Act, namespace: string): Promise<void> {
  const key = kind === "Deployment" ? "spec" : "data";
  const before = JSON.stringify(JSON.parse((await cluster.request({ path: getPath(kind, namespace) })).text)[key]);
  const after = before.replace(...edit);
  expect(after, `the effect of ${edit[0]}`).not.toBe(before);
  await cluster.must({
    method: "PATCH",
    path: getPath(kind, namespace),
    contentType: "application/json-patch+json",
    body: [{ op: "replace", path: `/${key}`, value: JSON.parse(after) }],
    manager: "kubectl-patch",
  });
  await waitForRevision(namespace);
}

/** The file was committed long before the apply. The one commit of a shallow clone is newer. */
function checkOut({ clone }: MarkerCase, text: string): string {
  if (clone === "none") return folderWith({ "web.yaml": text }).root;
  const repository = repositoryIn(folderWith({ "web.yaml": text }), "2020-01-01T00:00:00Z");
  if (clone === "full") return repository.root;
  repository.commit();
  const { root } = folderWith({});
  repository.git("clone", "--quiet", "--depth=1", "--template=", `file://${repository.root}`, root);
  return root;
}

interface JsonFinding {
  readonly severity: string;
  readonly path: string;
  readonly message: string;
}

const cases = (await drawCases()).map((markerCase, index) => {
  const { style, isServerSide, clone } = markerCase;
  const fate = style.isSentAsWritten ? "sent as written" : "filled in";
  const name = `${index}: ${printMarker(style, "TAG")}, ${fate}, ${isServerSide ? "server" : "client"}-side, clone ${clone}`;
  return [name, markerCase, `markers-${index}`] as const;
});

test.each(sampleInShortRun("markers", cases, 11))("%s", async (_, markerCase, namespace) => {
  const { style, isServerSide, acts } = markerCase;
  const text = printFile(style);
  const method = isServerSide ? ["--server-side"] : [];
  const apply = (...flags: string[]) =>
    cluster.kubectl(["apply", "-n", namespace, ...method, ...flags, "-f", "-"], fillIn(style, text));
  await cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  expect(await apply()).toMatchObject({ code: 0 });
  await waitForRevision(namespace);

  const cwd = checkOut(markerCase, text);
  const target = `-f web.yaml -n ${namespace} --kubeconfig ${cluster.kubeconfig} --context reader --server-side=${isServerSide}`;
  const client = { ...connection, dispose: () => undefined };
  const run = (line: string) => cli(`${line} ${target}`, { cwd, client, variables: { PATH: process.env.PATH ?? "" } });
  const listProblems = async (): Promise<readonly JsonFinding[]> =>
    JSON.parse((await run("check -o json")).stdout).findings.filter(
      ({ severity }: JsonFinding) => severity === "error" || severity === "warning",
    );
  expect(await listProblems(), "before anybody has touched it").toEqual([]);

  for (const act of acts) await carryOut(act, namespace);
  const story = acts.map(({ edit }) => edit.join(" → ")).join("; ");
  const refusal = isServerSide ? (await apply("--dry-run=server")).stderr : "";
  const problems = await listProblems();
  for (const { field, isRemoval } of acts) {
    if (isServerSide && !isRemoval) expect(refusal, story).toContain(field);
    expect(problems.map((problem) => problem.path).join(), story).toContain(field);
  }
  expect(
    problems.filter((problem) => !acts.some(({ field }) => problem.path.includes(field))),
    story,
  ).toEqual([]);

  const untouched = (Object.keys(fills) as MarkerName[]).filter(
    (name) => text.includes(printMarker(style, name)) && !acts.some(({ at }) => at === name),
  );
  const expectMarkers = (edited: string): void => {
    for (const name of untouched) expect(edited, story).toContain(printMarker(style, name));
    for (const name of untouched.filter((name) => name !== "COUNT")) expect(edited, story).not.toContain(fills[name]);
  };
  const { fields } = JSON.parse((await run("resolve -o json")).stdout);
  for (const { resolutions } of fields)
    for (const { intent, steps } of resolutions)
      if (intent === "take-theirs" || intent === "merge") expectMarkers(applySteps(text, steps));

  await run("fix --keep-live --write");
  const fixed = readFileSync(path.join(cwd, "web.yaml"), "utf8");
  expectMarkers(fixed);
  // A server-side apply leaves no record of a ConfigMap, and a field whose marker was changed too stays as it is.
  for (const { kind, field, kept } of acts)
    if (kept && !(isServerSide && kind === "ConfigMap") && !acts.some((act) => act.field === field && act.at))
      expect(fixed, story).toContain(kept);
});

interface Position {
  readonly line: number;
  readonly column: number;
}

interface JsonStep {
  readonly edits?: readonly {
    readonly range: { readonly start: Position; readonly end: Position };
    readonly newText: string;
  }[];
}

function applySteps(text: string, steps: readonly JsonStep[]): string {
  const toOffset = ({ line, column }: Position): number => text.split(/(?<=\n)/, line - 1).join("").length + column - 1;
  return steps
    .flatMap(({ edits = [] }) => edits)
    .map(({ range, newText }) => ({ start: toOffset(range.start), end: toOffset(range.end), newText }))
    .sort((a, b) => b.start - a.start)
    .reduce((edited, { start, end, newText }) => edited.slice(0, start) + newText + edited.slice(end), text);
}
