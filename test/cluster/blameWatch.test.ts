/**
 * `blame --watch` as a process, while managers write to a real server and the connection breaks.
 *
 * @module-tag nightly
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { folderWith } from "../support/folder.ts";
import { startFaultProxy } from "./faultProxy.ts";
import { sharedServer } from "./sharedServer.ts";
import { contexts, tokenOf } from "./users.ts";

const cluster = sharedServer();

function startBlame(line: string, kubeconfig = cluster.kubeconfig) {
  const program = path.join(import.meta.dirname, "../../dist/cli.cjs");
  const child = spawn(process.execPath, [
    program,
    "blame",
    ...line.split(" "),
    "--watch",
    "-n",
    "default",
    "--kubeconfig",
    kubeconfig,
  ]);
  onTestFinished(() => void child.kill());
  const output = { stdout: "", stderr: "" };
  for (const stream of ["stdout", "stderr"] as const)
    child[stream].setEncoding("utf8").on("data", (text: string) => {
      output[stream] += text;
    });
  return {
    ...{ child, output, closed: once(child, "close") },
    until: (stream: "stdout" | "stderr", text: string) => eventually(() => expect(output[stream]).toContain(text), 20),
    listLines: (): readonly string[] =>
      output.stdout
        .trimEnd()
        .replace(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ {2}/gm, "")
        .split("\n"),
  };
}

/** Writes to the data of one ConfigMap. */
function createWriter(name: string) {
  const request = { method: "PATCH", path: `/api/v1/namespaces/default/configmaps/${name}` };
  return {
    apply: (manager: string, data: object) =>
      cluster.must({
        ...{ ...request, manager, query: { force: "true" }, contentType: "application/apply-patch+yaml" },
        body: { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data },
      }),
    patch: (manager: string, data: object) =>
      cluster.must({ ...request, manager, contentType: "application/merge-patch+json", body: { data } }),
    remove: () => cluster.must({ ...request, method: "DELETE" }),
  };
}

test("a manager that only lost the field is no party to a later fight", async () => {
  const { apply, patch } = createWriter("inherited");
  await apply("founder", { level: "info" });
  const { child, closed, until, listLines } = startBlame("configmap/inherited --context watcher");
  await until("stderr", "Watching ConfigMap default/inherited");
  for (const manager of ["one", "two", "one"]) await patch(manager, { level: manager });
  await until("stdout", "times so far");
  child.kill("SIGINT");
  await closed;
  expect(listLines().at(-1)).toContain('fight: "two" (Update) and "one" (Update) keep overwriting');
});

test("hides the value of a Secret that was made after the watch began", async () => {
  const { apply, patch } = createWriter("rotated");
  await apply("ci", { conn: "none" });
  const { output, until } = startBlame("configmap/rotated");
  await until("stderr", "Watching ConfigMap default/rotated");
  await cluster.must({
    ...{ method: "POST", path: "/api/v1/namespaces/default/secrets", manager: "rotator" },
    body: { apiVersion: "v1", kind: "Secret", metadata: { name: "rotated" }, stringData: { word: "correcthorse" } },
  });
  await patch("rotator", { conn: "correcthorse" });
  await until("stdout", "(hidden, 12 bytes");
  expect(output.stdout).not.toContain("correcthorse");
});

test("names who takes a field from whom, and says unknown where the entries cannot tell", async () => {
  const { apply, patch, remove } = createWriter("watched");
  await apply("ci", { level: "info" });
  const { child, closed, output, until, listLines } = startBlame("configmap/watched --context watcher");
  await until("stderr", "Watching ConfigMap default/watched");
  await patch("tuner", { level: "debug" });
  await apply("ci", { level: "info" });
  await apply("ops", { level: "info" });
  for (const mode of ["a", "b", "a", "b", "a"]) await patch("twin", { mode });
  await patch("janitor", { mode: null });
  await remove();
  await apply("ci", { level: "info" });
  await until("stdout", "created again");
  expect(listLines()).toEqual([
    '.data.level: "info" → "debug", "tuner" (Update) took it from "ci" (Apply)',
    '.data.level: "debug" → "info", "ci" (Apply) took it from "tuner" (Update)',
    `fight: "tuner" (Update) and "ci" (Apply) keep overwriting each other's .data.level (2 times so far)`,
    '"ops" (Apply) now owns .data.level, with no change of value',
    '.data.mode: (none) → "a", set by "twin" (Update)',
    ...['"a" → "b"', '"b" → "a"', '"a" → "b"', '"b" → "a"'].map(
      (values) => `.data.mode: ${values}, set by "twin" (Update)`,
    ),
    'fight: .data.mode goes back and forth under the one name "twin" (Update) (4 times so far); whether that is one writer or several is unknown',
    '.data.mode: "a" → (none), removed from "twin" (Update) by unknown',
    "the object was deleted by unknown (a deletion leaves no record)",
    'the object was created again, with the fields of "ci" (Apply)',
  ]);
  child.kill("SIGINT");
  expect([await closed, output.stderr]).toEqual([
    [null, "SIGINT"],
    "Watching ConfigMap default/watched. Press Ctrl-C to stop\n",
  ]);
});

test("resumes a broken watch without losing a change, and says so where it cannot", async () => {
  const { apply, patch } = createWriter("interrupted");
  await apply("ci", { level: "0" });
  const proxy = await startFaultProxy(cluster);
  onTestFinished(() => proxy.close());
  const kubeconfig = JSON.stringify({
    "current-context": "proxied",
    clusters: [{ name: "proxied", cluster: proxy.cluster }],
    users: [{ name: "reader", user: { token: tokenOf(contexts.reader.user) } }],
    contexts: [{ name: "proxied", context: { cluster: "proxied", user: "reader" } }],
  });
  const { output, until, listLines } = startBlame(
    "configmap/interrupted -o json",
    folderWith().write("config", kubeconfig),
  );
  await until("stderr", "Watching");
  await patch("a", { level: "1" });
  await until("stdout", '"after":"1"');

  proxy.begin({ kind: "reset" }, /watch=true/);
  await until("stderr", "reconnecting");
  for (const level of ["2", "3"]) await patch(`writer-${level}`, { level });
  proxy.end();
  await until("stdout", '"after":"3"');
  expect(output.stderr).toContain("Watching ConfigMap default/interrupted again");

  proxy.begin({ kind: "status", status: 410 }, /watch=true/);
  for (const level of ["4", "5"]) await patch(`writer-${level}`, { level });
  await eventually(() => expect(proxy.requests.some(({ status }) => status === 410)).toBe(true), 20);
  proxy.end();
  await until("stdout", '"after":"5"');
  const events = listLines().map((line) => JSON.parse(line));
  expect(events.map(({ type, after, by }) => (type === "change" ? `${after} ${by.manager}` : type))).toEqual([
    ...["1 a", "2 writer-2", "3 writer-3", "gap", "5 writer-5"],
  ]);
  expect(events[0]).toMatchObject({
    object: { name: "interrupted" },
    path: ".data.level",
    before: "0",
    takenFrom: [{ manager: "ci" }],
  });
});

test.each(["text", "json"])("masks a Secret, also in its last-applied annotation: %s", async (format) => {
  const apply = (token: string) =>
    cluster.kubectl(
      ["apply", "-n", "default", "-f", "-"],
      `apiVersion: v1\nkind: Secret\nmetadata: {name: watched-${format}}\nstringData: {token: ${token}}\n`,
    );
  await apply("planted-1");
  const { output, until } = startBlame(`secret/watched-${format} -o ${format}`);
  await until("stderr", "Watching");
  await apply("planted-22");
  await until("stdout", "last-applied-configuration");
  await until("stdout", ".data.token: (hidden, 9 bytes) → (hidden, 10 bytes), set by");
  expect(output.stdout).not.toMatch(/planted|cGxhbnRlZC|hidden:/);
});

test("watches the objects of a selector, and folds their status only in the text", async () => {
  const toPath = (name: string): string => `/apis/policy/v1/namespaces/default/poddisruptionbudgets/${name}`;
  const apply = (name: string, minAvailable: number) =>
    cluster.must({
      ...{ method: "PATCH", path: toPath(name), manager: "ci", contentType: "application/apply-patch+yaml" },
      body: {
        apiVersion: "policy/v1",
        kind: "PodDisruptionBudget",
        metadata: { name, labels: { suite: "folding" } },
        spec: { minAvailable },
      },
    });
  for (const name of ["folded-a", "folded-b"]) await apply(name, 1);
  const watches = ["", " --show-status", " -o json"].map((flags) => startBlame(`pdb -l suite=folding${flags}`));
  for (const { until } of watches) for (const name of ["folded-a", "folded-b"]) await until("stderr", name);
  const statusWrite = {
    method: "PATCH",
    path: `${toPath("folded-b")}/status`,
    contentType: "application/merge-patch+json",
  };
  for (const expectedPods of [1, 2, 3])
    await cluster.must({ ...statusWrite, manager: "controller", body: { status: { expectedPods } } });
  await apply("folded-b", 2);
  for (const { until } of watches) await until("stdout", ".spec.minAvailable");
  const [folded, whole, json] = watches.map(({ listLines }) => listLines());
  expect(folded).toEqual([
    'PodDisruptionBudget default/folded-b  the status was updated by "controller" (status update); add --show-status to see each update',
    'PodDisruptionBudget default/folded-b  .spec.minAvailable: 1 → 2, set by "ci" (Apply)',
  ]);
  const paths = [...Array(3).fill(".status.expectedPods"), ".spec.minAvailable"];
  expect(whole).toEqual(paths.map((fieldPath) => expect.stringContaining(`${fieldPath}: `)));
  expect(json?.map((line) => JSON.parse(line).path)).toEqual(paths);
});

test("ends when its pipe is closed, and explains a missing permission", async () => {
  const { apply } = createWriter("piped");
  await apply("ci", { level: "0" });
  const piped = startBlame("configmap/piped");
  const refused = startBlame("configmap/piped --context getter");
  await piped.until("stderr", "Watching");
  piped.child.stdout.destroy();
  await apply("ci", { level: "1" });
  expect([await piped.closed, await refused.closed]).toEqual([
    [74, null],
    [3, null],
  ]);
  expect(refused.output.stderr).toBe(
    "error: cannot watch ConfigMap default/piped: you may not watch objects of this kind\n",
  );
});
