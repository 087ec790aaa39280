/**
 * `npm run world -- FOLDER… [--objects N] [--seed S] [--keep FOLDER] [--client-side]`: compares our answers with those
 * of a real API server on manifests of your choice, for example checkouts of public repositories. Each object is
 * applied, then the live object or the file is changed, and both are asked what an apply would do now; with
 * `--client-side` it is kubectl's own, without `--server-side`. For each wrong answer a folder is kept that
 * `kubectl-ownership check` can replay.
 */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { runCommandLine } from "../../server/cli/run.ts";
import { lastAppliedAnnotation } from "../../shared/apply/lastApplied.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import type { ClusterObject } from "../cluster/connect.ts";
import { startServer, type TestServer } from "../cluster/server.ts";
import { type Disturbance, disturbances, type Random, randomFrom } from "./disturbances.ts";

const manager = "team-cd";
/** Objects of these kinds change how the server answers for others, so they are tried last. */
const farReaching =
  /^(.*WebhookConfiguration|ValidatingAdmission.*|MutatingAdmission.*|APIService|ResourceQuota|LimitRange|PriorityClass|Namespace)$/;

interface Sample {
  readonly file: string;
  readonly text: string;
  readonly object: ClusterObject;
}

interface Answer {
  readonly verdict: string;
  readonly message: string;
}

const { values: options, positionals: folders } = parseArgs({
  allowPositionals: true,
  options: {
    objects: { type: "string", default: "300" },
    seed: { type: "string", default: "1" },
    keep: { type: "string" },
    "client-side": { type: "boolean" },
  },
});
const scratch = mkdtempSync(path.join(tmpdir(), "field-ownership-world-"));
const kept = options.keep ?? path.join(tmpdir(), "field-ownership-wrong-answers");
const server = await startServer();
try {
  await compareAll(server, randomFrom(Number(options.seed)));
} finally {
  await server.stop();
  rmSync(scratch, { recursive: true, force: true });
}

async function compareAll(cluster: TestServer, random: Random): Promise<void> {
  const samples = folders.flatMap(samplesIn);
  const definitions = samples.filter(({ object }) => object.kind === "CustomResourceDefinition");
  const definitionOf = await define(cluster, definitions);
  const chosen = chooseVaried(samples, Number(options.objects), random);
  const tally = new Map<string, { right: number; wrong: number }>();
  rmSync(kept, { recursive: true, force: true });
  let number = 0;
  for (const sample of chosen) {
    const disturbance = random.pick(disturbances);
    const outcome = await compareOne(cluster, sample, disturbance, random, definitionOf(sample.object));
    if (outcome === undefined) continue;
    const counts = tally.get(disturbance.name) ?? { right: 0, wrong: 0 };
    counts[outcome.wrong === undefined ? "right" : "wrong"]++;
    tally.set(disturbance.name, counts);
    if (outcome.wrong !== undefined) {
      number++;
      keep(
        `${`${number}`.padStart(3, "0")}-${disturbance.name}-${sample.object.kind}`,
        outcome.files,
        `${sample.file}\n${outcome.wrong}`,
      );
    }
  }
  report(tally);
}

function report(tally: ReadonlyMap<string, { readonly right: number; readonly wrong: number }>): void {
  let right = 0;
  let all = 0;
  for (const [name, counts] of [...tally].sort()) {
    right += counts.right;
    all += counts.right + counts.wrong;
    console.log(`${name.padEnd(28)} ${counts.right} of ${counts.right + counts.wrong}`);
  }
  console.log(
    `${right} of ${all} answers equal the server's (${((100 * right) / Math.max(1, all)).toFixed(1)} %); the others are in ${kept}`,
  );
}

/** Undefined if the server refuses the object as it is, or the disturbance doesn't fit it. */
async function compareOne(
  cluster: TestServer,
  { text, object }: Sample,
  disturbance: Disturbance,
  random: Random,
  definition: string | undefined,
): Promise<{ readonly wrong: string | undefined; readonly files: Readonly<Record<string, string>> } | undefined> {
  const target = await cluster.pathOf(object).catch(() => undefined);
  if (target === undefined) return undefined;
  await makeNamespace(cluster, object);
  try {
    if ((await apply(cluster, target, object, false)).status >= 300) return undefined;
    const { status, text: found } = await cluster.request({ path: target });
    if (status >= 300) return undefined;
    const before = JSON.parse(found) as ClusterObject;
    const edited = disturbance.live?.(before, random);
    if (edited === "unfit") return undefined;
    if (edited !== undefined) {
      const reply = await cluster.request({ method: "PUT", path: target, body: edited, manager: "kubectl-edit" });
      if (reply.status >= 300) return undefined;
    }
    const changed = disturbance.file?.(object, random);
    if (changed === "unfit") return undefined;
    const live = (await cluster.request({ path: target })).text;
    const manifest = changed === undefined ? text : JSON.stringify(changed, null, 2);
    const files = { "manifest.yaml": manifest, "live.yaml": live, ...(definition && { "crds.yaml": definition }) };
    const theirs = serverAnswer(await apply(cluster, target, changed ?? object, true), JSON.parse(live));
    const ours = await ourAnswer(files, object);
    return { files, wrong: difference(theirs, ours, disturbance.name === "untouched") };
  } finally {
    await remove(cluster, target);
  }
}

function difference(
  theirs: Answer,
  ours: Answer & { readonly findings: readonly string[] },
  untouched: boolean,
): string | undefined {
  const noise = untouched && ours.findings.some((finding) => !finding.startsWith("  hint"));
  // We don't predict the words of a kind's own validation, only that it refuses.
  const sameWords = theirs.verdict !== "conflict" || theirs.message === ours.message;
  if (theirs.verdict === ours.verdict && sameWords && !noise) return undefined;
  return `server: ${theirs.verdict} ${theirs.message}\nours:   ${ours.verdict} ${ours.message}\n${ours.findings.join("\n")}`;
}

/** The server's response, or kubectl's output for a client-side apply. */
async function apply(
  cluster: TestServer,
  target: string,
  object: ClusterObject,
  dry: boolean,
): Promise<{ status: number; text: string }> {
  if (options["client-side"]) {
    const how = ["apply", "-o", "json", ...(dry ? ["--dry-run=server"] : []), "-f", "-"];
    const { code, stdout, stderr } = await cluster.kubectl(how, JSON.stringify(object));
    return code === 0
      ? { status: 200, text: stdout }
      : { status: 400, text: JSON.stringify({ message: stderr.slice(-2_000) }) };
  }
  const inNamespace = target.includes("/namespaces/") && object.kind !== "Namespace";
  const body = inNamespace ? { ...object, metadata: { namespace: "default", ...object.metadata } } : object;
  const query = { fieldValidation: "Strict", ...(dry && { dryRun: "All" }) };
  return cluster.request({
    method: "PATCH",
    path: target,
    body,
    contentType: "application/apply-patch+yaml",
    manager,
    query,
  });
}

function serverAnswer(
  { status, text }: { readonly status: number; readonly text: string },
  live: ClusterObject,
): Answer {
  const answer = JSON.parse(text);
  if (status === 409) return { verdict: "conflict", message: answer.message };
  if (status >= 300) return { verdict: "refused", message: answer.message };
  return { verdict: withoutBookkeeping(answer) === withoutBookkeeping(live) ? "unchanged" : "changes", message: "" };
}

/** The object as text, without managedFields and versions: only its fields are compared. */
function withoutBookkeeping({ metadata, ...rest }: ClusterObject): string {
  const { managedFields, resourceVersion, generation, annotations = {}, ...kept } = metadata;
  const { [lastAppliedAnnotation]: _, ...notes } = annotations as Readonly<Record<string, string>>;
  return printSorted({ metadata: { ...kept, ...(Object.keys(notes).length > 0 && { annotations: notes }) }, ...rest });
}

function printSorted(value: unknown): string {
  return JSON.stringify(value, (_, part) =>
    part !== null && typeof part === "object" && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).sort())
      : part,
  );
}

/** The command line's result, given the live object as a file and the CRD of a custom kind. */
async function ourAnswer(
  files: Readonly<Record<string, string>>,
  { kind }: ClusterObject,
): Promise<Answer & { readonly findings: readonly string[] }> {
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(scratch, name), text);
  const definitions = files["crds.yaml"] === undefined ? [] : ["--crds", "crds.yaml"];
  const as = options["client-side"] ? ["--apply-with", "client-side"] : ["--field-manager", manager];
  let output = "";
  let errors = "";
  const code = await runCommandLine(
    ["check", "-f", "manifest.yaml", "--live", "live.yaml", ...as, "-o", "json", ...definitions],
    {
      cwd: scratch,
      variables: {},
      isStdoutTerminal: false,
      stdout: (text) => {
        output += text;
      },
      stderr: (text) => {
        errors += text;
      },
      stdin: async () => new Uint8Array(),
      now: Date.now,
      cluster: () => Promise.reject(new Error("no cluster")),
      version: () => "world",
    },
  );
  if (output === "") return { verdict: `exit ${code}`, message: errors, findings: [] };
  const report = JSON.parse(output) as JsonReport;
  const findings = report.findings.map(
    ({ severity, code: rule, path: at, message }) => `  ${severity} ${rule} ${at}: ${message}`,
  );
  const [found] = report.objects.filter(({ object }) => object.kind === kind);
  if (found === undefined)
    return { verdict: "left out", message: report.leftOut.map(({ reason }) => reason).join(), findings };
  return { verdict: `${found.verdict}`, message: found.message ?? "", findings };
}

function keep(name: string, files: Readonly<Record<string, string>>, answer: string): void {
  mkdirSync(path.join(kept, name), { recursive: true });
  for (const [file, text] of Object.entries(files)) writeFileSync(path.join(kept, name, file), text);
  writeFileSync(path.join(kept, name, "answers.txt"), `${answer}\n`);
}

async function makeNamespace(cluster: TestServer, { metadata: { namespace } }: ClusterObject): Promise<void> {
  if (namespace === undefined) return;
  // It may exist already, so the answer does not matter.
  const body = { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } };
  await cluster.request({ method: "POST", path: "/api/v1/namespaces", body });
}

/** Deletes an object and its finalizers, which no controller would remove here. */
async function remove(cluster: TestServer, target: string): Promise<void> {
  if (/^\/api\/v1\/namespaces\/[^/]*$/.test(target)) return;
  await cluster.request({ method: "DELETE", path: target, body: { gracePeriodSeconds: 0 } });
  const body = { metadata: { finalizers: null } };
  await cluster.request({ method: "PATCH", path: target, body, contentType: "application/merge-patch+json" });
}

/** Applies the CRDs. Returns a lookup of the CRD text for a custom object. */
async function define(
  cluster: TestServer,
  definitions: readonly Sample[],
): Promise<(object: ClusterObject) => string | undefined> {
  const texts = new Map<string, string>();
  for (const { object, text } of definitions) {
    const { group, names } = (object.spec ?? {}) as { group?: string; names?: { kind?: string } };
    if (texts.has(`${group}/${names?.kind}`)) continue;
    const target = await cluster.pathOf(object).catch(() => undefined);
    if (target === undefined) continue; // of a version that isn't served any more
    const { status } = await cluster.request({
      method: "PATCH",
      path: target,
      body: object,
      contentType: "application/apply-patch+yaml",
      manager: "setup",
    });
    if (status < 300) texts.set(`${group}/${names?.kind}`, text);
  }
  // A kind is served a moment after its CRD was accepted.
  const established = async (): Promise<boolean> => {
    const list = await cluster.must({ path: "/apis/apiextensions.k8s.io/v1/customresourcedefinitions" });
    const { items } = list as { items: { status?: { conditions?: { type: string; status: string }[] } }[] };
    return items.every(({ status }) =>
      status?.conditions?.some(({ type, status: is }) => type === "Established" && is === "True"),
    );
  };
  while (!(await established())) await new Promise((resolve) => setTimeout(resolve, 200));
  return ({ apiVersion, kind }) => texts.get(`${apiVersion.split("/")[0]}/${kind}`);
}

/** All objects in the YAML files of a folder. Of several with the same identity only the first. */
function samplesIn(folder: string): readonly Sample[] {
  const samples: Sample[] = [];
  const seen = new Set<string>();
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || !/\.ya?ml$/.test(entry.name) || /^(kustomization|values|Chart)\./.test(entry.name)) continue;
    const file = path.join(entry.parentPath, entry.name);
    if (/[/\\]templates[/\\]/.test(file)) continue;
    for (const { text } of splitDocuments(readFileSync(file, "utf8"))) {
      if (text.length > 400_000) continue;
      const { documents, error } = readDocumentsAsKubectl(text);
      const [value] = documents;
      if (error !== undefined || value === undefined || documents.length > 1) continue;
      const object = JSON.parse(printJson(value)) as ClusterObject;
      if (
        typeof object.apiVersion !== "string" ||
        typeof object.kind !== "string" ||
        typeof object.metadata?.name !== "string"
      )
        continue;
      const key = [object.apiVersion, object.kind, object.metadata.namespace, object.metadata.name].join();
      if (!seen.has(key)) samples.push({ file, text, object });
      seen.add(key);
    }
  }
  return samples;
}

/**
 * Takes one object of each kind in turn, so that a thousand policies don't crowd out the one StatefulSet. Far-reaching
 * kinds come last.
 */
function chooseVaried(samples: readonly Sample[], max: number, random: Random): readonly Sample[] {
  const byKind = new Map<string, Sample[]>();
  for (const sample of random.shuffled(samples)) {
    const kind = `${sample.object.apiVersion} ${sample.object.kind}`;
    byKind.set(kind, [...(byKind.get(kind) ?? []), sample]);
  }
  const chosen: Sample[] = [];
  for (let round = 0; chosen.length < max; round++) {
    const next = [...byKind.values()].flatMap((ofKind) => ofKind.slice(round, round + 1));
    if (next.length === 0) break;
    chosen.push(...next);
  }
  const isFar = ({ object }: Sample): boolean => farReaching.test(object.kind);
  const taken = chosen.slice(0, max);
  return [...taken.filter((sample) => !isFar(sample)), ...taken.filter(isFar)];
}
