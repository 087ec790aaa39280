/** Plays one history: a commit and its apply, random writes, a random edit, `check`, and the next real apply. */

import { utimesSync } from "node:fs";
import { join } from "node:path";
import { inject } from "vitest";
import { stringify } from "yaml";
import type { Cluster } from "../../../server/io/cluster/ports.ts";
import { folderWith } from "../../support/folder.ts";
import { createSourceEnvironment } from "../../support/remoteSources.ts";
import { type Random, randomFrom } from "../../world/disturbances.ts";
import type { ClusterClient, ClusterObject } from "../connect.ts";
import { type Programs, programsIn } from "../repositories/programs.ts";
import { createKustomization, type Deployer } from "./deployers.ts";
import { collectDiagnostics } from "./diagnostics.ts";
import { diffScalars, type Field } from "./fields.ts";
import { collectFindings, type FindingSummary, type Findings } from "./findings.ts";
import { type Change, drawChange } from "./randomChange.ts";
import { addDuplicate, addLabel, breakSchema, removeOneCopy, type Twist } from "./twists.ts";
import { maxDraws, readObject, sendIfValid, writeAtRandom } from "./writes.ts";

export interface HistoryCase {
  readonly seed: number;
  readonly deployer: Deployer;
  readonly manifest: ClusterObject;
  readonly twist?: Twist;
}

export interface History {
  readonly writes: readonly string[];
  readonly edit: string | undefined;
  readonly twist: Twist | undefined;
  /** The file before and after the edit. */
  readonly manifests: readonly ClusterObject[];
  /** The same two as the server would create them, with its defaults and notation. */
  readonly base: ClusterObject;
  readonly mine: ClusterObject;
  /** The live object after the first apply, after the writes, and after the second apply. */
  readonly deployed: ClusterObject;
  readonly theirs: ClusterObject;
  readonly result: ClusterObject;
  /** The deployer's error, if the second apply failed. */
  readonly refusal: string | undefined;
  readonly findings: Findings;
  readonly diagnostics: readonly Pick<FindingSummary, "paths">[];
}

const hour = 3_600_000;

export async function playHistory(
  cluster: ClusterClient,
  connection: Cluster,
  historyCase: HistoryCase,
): Promise<History> {
  const { seed, deployer, twist } = historyCase;
  const random = randomFrom(seed);
  const namespace = `ledger-${seed}`;
  const placed = moveToNamespace(historyCase.manifest, namespace);
  const manifest = twist === "duplicate item" ? addDuplicate(placed, random) : placed;
  const { root, write } = folderWith(deployer.createOtherFiles?.(namespace));
  const programs = programsIn(root, cluster, inject("deployers"));
  const save = (object: ClusterObject, time: number): void =>
    utimesSync(write(deployer.manifestFile, printManifest(object)), new Date(time), new Date(time));
  const apply = (object: ClusterObject) =>
    programs.run(deployer.program, [...deployer.applyArguments.split(" "), namespace], {
      input: printManifest(object),
      // Helm takes its field manager from the name under which it is called.
      name: deployer.program.replace(/\d$/, ""),
    });

  await cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  if (deployer.program === "flux") await cluster.create(createKustomization(namespace));
  await programs.must("git", ["init", "--quiet", "--initial-branch=main", "--template="]);
  save(manifest, Date.now() - hour);
  await commit(programs, Date.now() - hour);
  const firstApply =
    twist === "first server-side apply"
      ? await programs.run("kubectl", ["apply", "-f", "-"], { input: printManifest(addLabel(manifest)) })
      : await apply(manifest);
  const base = await previewCreation(cluster, manifest);
  if (firstApply.code !== 0 || base === undefined) throw new Error(`the first apply failed: ${firstApply.stderr}`);
  const path = await cluster.pathOf(manifest);
  const deployed = await readObject(cluster, path);
  const deployedAt = Date.parse(String(deployed.metadata.creationTimestamp));

  const writes = await writeAtRandom(cluster, path, random, { ownManager: deployer.manager, deployedAt });
  const theirs = await readObject(cluster, path);

  const contested = writes.map(({ field }) => field);
  const edit =
    (await drawTwistedEdit(cluster, twist, manifest, base, random)) ??
    (random.below(4) === 0 ? undefined : await drawEdit(cluster, manifest, base, random, contested));
  const isCommitted = random.below(2) === 0;
  // The result must not depend on how soon after the writes the edit is made.
  const editedAt = deployedAt + writes.length * 60_000 + random.pick([5_000, 48 * hour]);
  if (edit !== undefined) save(edit.object, editedAt);
  if (edit !== undefined && isCommitted) await commit(programs, editedAt);

  const helmPath = join(inject("deployers"), deployer.program === "helm3" ? "helm3" : "helm4");
  const findings = await collectFindings(
    [...deployer.checkArguments.split(" "), "-n", namespace, "--kubeconfig", cluster.kubeconfig],
    {
      cwd: root,
      variables: { ...createSourceEnvironment(helmPath), KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath },
      now: () => editedAt + 60_000,
      cluster: async () => ({ ...connection, dispose: () => undefined }),
    },
  );
  if (deployer.manager === "helm")
    write(".field-ownership.yaml", stringify({ paths: [{ path: "chart/", release: "app", namespace }] }));
  const diagnostics = await collectDiagnostics(root, deployer.manifestFile, {
    cluster: { connect: "auto", kubeconfig: cluster.kubeconfig },
    tools: { helm: helmPath, kubectl: cluster.kubectlPath },
  });
  const { code, stderr } = await apply(edit?.object ?? manifest);
  return {
    writes: writes.map(({ description }) => description),
    edit:
      edit &&
      `${edit.description} (${isCommitted ? "committed" : "saved"} ${(editedAt - deployedAt) / 1000} s after the apply)`,
    twist,
    manifests: [manifest, edit?.object ?? manifest],
    base,
    mine: edit?.stored ?? base,
    deployed,
    theirs,
    result: await readObject(cluster, path),
    refusal: code === 0 ? undefined : stderr,
    findings,
    diagnostics,
  };
}

/** The deployers read YAML 1.1, in which an unquoted `on` is a boolean. */
function printManifest(object: ClusterObject): string {
  return stringify(object, { version: "1.1" });
}

function moveToNamespace(object: ClusterObject, namespace: string): ClusterObject {
  return { ...object, metadata: { ...object.metadata, namespace } };
}

async function commit(programs: Programs, time: number): Promise<void> {
  const date = new Date(time).toISOString();
  const environment = { GIT_AUTHOR_DATE: date, GIT_COMMITTER_DATE: date };
  await programs.must("git", ["add", "--all"]);
  await programs.must("git", ["-c", "maintenance.auto=false", "commit", "--quiet", "-m", "a change"], { environment });
}

/** Runs in another namespace, since the name is taken in the history's own. */
async function previewCreation(cluster: ClusterClient, manifest: ClusterObject): Promise<ClusterObject | undefined> {
  const body = moveToNamespace(manifest, "default");
  const path = (await cluster.pathOf(body)).replace(/\/[^/]+$/, "");
  return sendIfValid(cluster, { method: "POST", path, body, query: { dryRun: "All" } });
}

/** Undefined if the history takes an ordinary edit. */
async function drawTwistedEdit(
  cluster: ClusterClient,
  twist: Twist | undefined,
  manifest: ClusterObject,
  base: ClusterObject,
  random: Random,
): Promise<(Omit<Change, "field"> & { readonly stored: ClusterObject }) | undefined> {
  if (twist === "duplicate item" && random.below(3) > 0) {
    const change = removeOneCopy(manifest, random);
    return { ...change, stored: (await previewCreation(cluster, change.object)) ?? base };
  }
  for (let draw = 0; twist === "refused apply" && draw < maxDraws; draw++) {
    const change = breakSchema(manifest, random);
    if ((await previewCreation(cluster, change.object)) === undefined) return { ...change, stored: base };
  }
  return undefined;
}

async function drawEdit(
  cluster: ClusterClient,
  manifest: ClusterObject,
  base: ClusterObject,
  random: Random,
  contested: readonly Field[],
): Promise<(Change & { readonly stored: ClusterObject }) | undefined> {
  for (let draw = 0; draw < maxDraws; draw++) {
    const change = drawChange(manifest, random, contested);
    const stored = await previewCreation(cluster, change.object);
    if (stored !== undefined && diffScalars(base, stored).size > 0) return { ...change, stored };
  }
  return undefined;
}
