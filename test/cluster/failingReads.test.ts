/**
 * Records the requests of a check, and then lets each of them fail in turn, in several ways. Every run must give the
 * true result, or name its gap and the reason. A run that misses the hotfix or the loss must not pass a pipeline.
 *
 * The server is this file's own, since the kinds and objects of other tests would change the requests.
 */
import path from "node:path";
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { createCliRequestLimits } from "../../server/io/cluster/model.ts";
import { createSchemaDiskCache } from "../../server/io/cluster/schemas/schemaFiles.ts";
import { type GapCause, isFailedRead } from "../../shared/manifest/gapCause.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { applyCases, defineControllerKinds, type PreparedApply, prepareApply } from "./failingReads/applies.ts";
import { type Fault, type FaultProxy, startFaultProxy } from "./faultProxy.ts";
import { startServer, type TestServer } from "./server.ts";
import { contexts, tokenOf } from "./users.ts";

interface Route {
  readonly proxy: FaultProxy;
  readonly kubeconfig: string;
}

const home = folderWith();
const schemas = createSchemaDiskCache({ folder: path.join(home.root, "schemas") });
let cluster: TestServer;
let environment: Readonly<Record<string, string>>;
/** Two checks run at once, since each spends much of its time waiting for Helm, kustomize or Git. */
let routes: readonly [Route, Route];

async function openRoute(name: string): Promise<Route> {
  const proxy = await startFaultProxy(cluster);
  const config = {
    "current-context": "prod",
    clusters: [{ name: "prod", cluster: proxy.cluster }],
    users: [{ name: "admin", user: { token: tokenOf(contexts.admin.user) } }],
    contexts: [{ name: "prod", context: { cluster: "prod", user: "admin" } }],
  };
  return { proxy, kubeconfig: home.write(name, JSON.stringify(config)) };
}

beforeAll(async () => {
  cluster = await startServer(process.env.TEST_KUBERNETES_BIN);
  environment = { ...createSourceEnvironment(), KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath };
  routes = [await openRoute("first"), await openRoute("second")];
  await defineControllerKinds(cluster);
});

afterAll(async () => {
  await Promise.all(routes.map(({ proxy }) => proxy.close()));
  await cluster.stop();
});

/** Each way to fail, with the words by which a report gives its reason. */
const faults: readonly { readonly name: string; readonly fault: Fault; readonly reason: RegExp }[] = [
  { name: "403", fault: { kind: "status", status: 403 }, reason: /broken on purpose|you may not/ },
  { name: "429", fault: { kind: "status", status: 429 }, reason: /HTTP 429/ },
  { name: "500", fault: { kind: "status", status: 500 }, reason: /HTTP 500/ },
  { name: "a cut connection", fault: { kind: "reset" }, reason: /the connection was cut/ },
  { name: "a sign-in page", fault: { kind: "signInPage" }, reason: /no valid JSON but text\/html/ },
];

interface Run {
  readonly code: number;
  readonly findings: readonly string[];
  readonly actions: readonly string[];
  /** What was not checked, whether or not the user has put it out of scope. */
  readonly gaps: readonly { readonly cause: GapCause; readonly reason: string }[];
  /** The status of each request, by its path. */
  readonly statuses: ReadonlyMap<string, number | undefined>;
}

const loss = "warning removes-object uploads loses data";

function readReport(stdout: string): Omit<Run, "code" | "statuses"> {
  const { findings, units }: JsonReport = JSON.parse(stdout);
  return {
    findings: findings
      .filter(({ severity }) => severity === "error" || severity === "warning")
      .map(
        ({ severity, code, object, dataLoss }) => `${severity} ${code} ${object?.name}${dataLoss ? " loses data" : ""}`,
      )
      .sort(),
    actions: units.flatMap(({ objects }) => objects.map(({ object, action }) => `${action} ${object.name}`)).sort(),
    gaps: units
      .flatMap(({ objects, notChecked, outOfScope = [] }) => [...objects, ...notChecked, ...outOfScope])
      .flatMap(({ cause, reason }) => (cause === undefined || reason === undefined ? [] : { cause, reason })),
  };
}

/** Runs the check of an apply through the proxy, while one request fails. */
async function check(
  { root, args, helm }: PreparedApply,
  { proxy, kubeconfig }: Route,
  failure?: { readonly failing: string; readonly fault: Fault },
): Promise<Run> {
  const requestsBefore = proxy.requests.length;
  if (failure !== undefined) proxy.begin(failure.fault, new RegExp(`^${failure.failing.replace(/\W/g, "\\$&")}$`));
  const user = args.includes("--as") ? args[args.indexOf("--as") + 1] : undefined;
  // Schemas are the most costly answers, so they come from the cache unless their request is to be recorded or to fail.
  const usesCache = failure !== undefined && !failure.failing.startsWith("/openapi/v3/");
  const client = createCluster({
    limits: createCliRequestLimits(),
    ...(user !== undefined && { impersonation: { user, uid: "", groups: [] } }),
    ...(usesCache && { schemas }),
  });
  const variables = { ...environment, KUBECTL_OWNERSHIP_HELM: path.join(inject("deployers"), helm) };
  const line = `check ${args.join(" ")} --fail-on data-loss -o json --kubeconfig ${kubeconfig}`;
  const { code, stdout, stderr } = await cli(line, { cwd: root, client, variables }).finally(proxy.end);
  if (stdout === "") throw new Error(`no report while ${failure?.failing} fails: ${stderr}`);
  const statuses = new Map(proxy.requests.slice(requestsBefore).map((request) => [request.path, request.status]));
  return { code, ...readReport(stdout), statuses };
}

/** Lists what is wrong with a run in which a request has failed for `reason`. */
function listProblems(run: Run, truth: Run, failing: string, { reason }: (typeof faults)[number]): string[] {
  const problems: string[] = [];
  // After the first refusal, a search skips the lists that the role forbids. Which one is the first depends on timing.
  if (!run.statuses.has(failing) && truth.statuses.get(failing) !== 403) problems.push("the request was not sent");
  if (![0, 1, 3].includes(run.code)) problems.push(`exit code ${run.code}`);
  for (const finding of run.findings)
    if (finding.startsWith("error") && !truth.findings.includes(finding)) problems.push(`false ${finding}`);

  const isTrue = String([run.findings, run.actions]) === String([truth.findings, truth.actions]);
  const newGaps = run.gaps.filter((gap) => !truth.gaps.some((old) => old.reason === gap.reason));
  if (!isTrue && !newGaps.some((gap) => reason.test(gap.reason)))
    problems.push("the result differs, and no gap gives the reason");

  const missed = truth.findings.filter((finding) => !run.findings.includes(finding));
  if (missed.length > 0 && run.code === 0) problems.push(`exit code 0 without ${missed}`);
  // A conflict fails the run by itself, and must not be all that keeps a missed loss from exit code 0.
  if (missed.includes(loss) && !run.gaps.some(({ cause }) => isFailedRead(cause)))
    problems.push("the loss is missed, and no read counts as failed");
  return problems;
}

test.for(applyCases)("$name", async (apply) => {
  const prepared = await prepareApply(cluster, inject("deployers"), apply);
  const truth = await check(prepared, routes[0]);
  const hotfix = `${apply.hotfixCode === "apply-conflict" ? "error" : "warning"} ${apply.hotfixCode} settings`;
  expect(truth.findings).toEqual([hotfix, ...(apply.deletesClaim ? [loss] : [])].sort());
  expect(truth.code).toBe(1);

  const cases = [...truth.statuses.keys()].sort().flatMap((failing) => faults.map((way) => ({ failing, way })));
  const problems: object[] = [];
  const queue = sampleInShortRun(`failures of ${apply.name}`, cases, 11).values();
  const work = async (route: Route): Promise<void> => {
    for (const { failing, way } of queue) {
      const run = await check(prepared, route, { failing, fault: way.fault });
      const wrong = listProblems(run, truth, failing, way);
      if (wrong.length > 0) problems.push({ failing, way: way.name, wrong, ...run, statuses: undefined });
    }
  };
  await Promise.all(routes.map(work));
  console.log(`${apply.name}: ${truth.statuses.size} requests, which can fail in ${cases.length} ways`);
  expect(problems).toEqual([]);
});
