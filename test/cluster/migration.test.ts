/**
 * The migration to server-side apply on the real server, by the commands that `migrate` prints: values and
 * managedFields match the prediction, and the undo file restores the previous managedFields.
 *
 * @module-tag nightly
 */

import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { hashWithProcessKey } from "../../server/io/files/processDigest.ts";
import { encodeManagedFields } from "../../shared/apply/managedFields.ts";
import { parseJson, printJson } from "../../shared/fieldpath/json.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { isList, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { maskSecret } from "../../shared/masking/maskSecret.ts";
import {
  conflictsOnlyWithMigratedEntries,
  type ServerSideMigration,
} from "../../shared/ownership/consequences/migration.ts";
import { folderWith } from "../support/folder.ts";
import { migrationFor } from "./ask.ts";
import type { ClusterObject } from "./connect.ts";
import { definitions, type EveryKind, everyKind, setAt } from "./everyKind.ts";
import { define, playHistory, readLive } from "./play.ts";
import { applyAsArgo } from "./repositories/deployers.ts";
import { programsIn } from "./repositories/programs.ts";
import { runProgram } from "./runProgram.ts";
import { migrations } from "./scenarios/migrations.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const programs = folderWith().root;
symlinkSync(cluster.kubectlPath, join(programs, "kubectl"));

test.each(migrations)("$title", async (scenario) => {
  const { manifest, manager, conflicts = [], removed } = scenario;
  await playHistory(cluster, scenario);
  const before = recordsIn(await readLive(cluster, manifest));
  const move = await predictMigrationOf(manifest, manager);
  expect(move.conflicts.map(({ path }) => printPath(path))).toEqual(conflicts);
  expect(move.removedFields.map(({ path }) => printPath(path)).sort()).toEqual(removed);

  const { migrate, inShell, undo } = userOf(manifest, manager);
  if (scenario.isHarmful) {
    expect(await migrate()).toEqual([]);
    expect(
      await inShell(`kubectl --kubeconfig ${cluster.kubeconfig} apply --server-side -f object.yaml`),
    ).toMatchObject({ code: 0 });
    await expectAsPredicted(manifest, move);
    return;
  }
  const isContested = conflicts.length > 0 && !conflictsOnlyWithMigratedEntries(move);
  if (isContested)
    expect((await inShell((await migrate()).join("\n"))).stderr).toContain(`${conflicts.length} conflict`);
  const { code, stderr } = await inShell((await migrate(...(isContested ? ["--force-conflicts"] : []))).join("\n"));
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  await expectAsPredicted(manifest, move);

  await undo();
  expect(recordsIn(await readLive(cluster, manifest))).toEqual(before);
});

/** Follows the instructions of `migrate`, in a folder that holds the manifest. */
function userOf(manifest: string, manager: string | undefined, notes = /^$/) {
  const { root } = folderWith({ "object.yaml": manifest });
  const inShell = (text: string) =>
    runProgram("sh", ["-s"], {
      input: text,
      folder: root,
      environment: { PATH: `${programs}:/usr/bin:/bin`, HOME: programs },
    });
  return {
    inShell,
    /** The commands that it prints. */
    async migrate(...more: string[]): Promise<readonly string[]> {
      const cli = join(import.meta.dirname, "..", "..", "dist", "cli.cjs");
      const named = manager === undefined ? [] : ["--field-manager", manager];
      const args = [
        cli,
        "migrate",
        "-f",
        "object.yaml",
        "--kubeconfig",
        cluster.kubeconfig,
        "-o",
        "json",
        ...named,
        ...more,
      ];
      const { stdout, stderr } = await runProgram(process.execPath, args, { folder: root });
      expect(stderr).toMatch(notes);
      return (JSON.parse(stdout) as { readonly commands: readonly string[] }).commands;
    },
    async undo(): Promise<void> {
      const { code, stderr } = await inShell("sh undo-migration.sh");
      expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    },
  };
}

async function predictMigrationOf(manifest: string, manager?: string): Promise<ServerSideMigration> {
  const move = await migrationFor(cluster.kubeconfig, manifest, manager);
  if (move === undefined || "problem" in move) throw new Error(`not predicted: ${move?.problem}`);
  return move;
}

async function expectAsPredicted(manifest: string, { after }: ServerSideMigration): Promise<void> {
  const live = await readLive(cluster, manifest);
  expect(withoutNotes(JSON.parse(printJson(maskSecret(parseJson(live ?? "").value, hashWithProcessKey))))).toEqual(
    withoutNotes(JSON.parse(printJson(after.object))),
  );
  expect(recordsIn(live)).toEqual(recordsOf(encodeManagedFields(after.managedFields)));
}

/** Without the metadata that every write changes and no apply sets. */
function withoutNotes(object: ClusterObject): object {
  const { managedFields, resourceVersion, generation, ...metadata } = object.metadata;
  // The server maintains a DaemonSet's template generation.
  const { "deprecated.daemonset.template.generation": _, ...others } = (metadata.annotations ?? {}) as Readonly<
    Record<string, unknown>
  >;
  const annotations = Object.entries(others).map(([key, text]) => [key, String(text).trimEnd()]);
  // A Secret's annotation loses its line break when we mask it.
  return { ...object, metadata: { ...metadata, annotations: Object.fromEntries(annotations) } };
}

function recordsIn(live: string | undefined): readonly string[] {
  return recordsOf(valueAt(parseJson(live ?? "").value, "metadata", "managedFields"));
}

/** As text, without the timestamps that determine their order. */
function recordsOf(list: Value | undefined): readonly string[] {
  if (!isList(list)) return [];
  return list
    .map((entry) => printJson(new Map([...(entry as ReadonlyMap<string, Value>)].filter(([key]) => key !== "time"))))
    .sort();
}

describe("other tools", () => {
  const data = (name: string, values: string): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: ${values}\n`;

  test("from Helm 3 to Helm 4", async () => {
    const { root, write } = folderWith({
      "chart/Chart.yaml": "apiVersion: v2\nname: chart\nversion: 1.0.0\n",
      "chart/templates/a.yaml": data("mv-helm", '{a: "1", gone: x}'),
    });
    const programs = programsIn(root, cluster, inject("deployers"));
    await programs.must("helm3", ["install", "mv-release", "chart"]);
    const manifest = data("mv-helm", '{a: "2"}');
    write("chart/templates/a.yaml", manifest);
    const move = await predictMigrationOf(manifest, "helm");
    expect([...move.conflicts, ...move.removedFields].map(({ path }) => printPath(path))).toEqual([".data.gone"]);
    const before = recordsIn(await readLive(cluster, manifest));
    // That Helm applies a plain file is a guess, and is named as one.
    const { migrate, undo } = userOf(manifest, undefined, /^not checked: .* fails if kubectl applies this file .*\n$/);
    const [, command = ""] = await migrate();
    expect(command).toBe(`helm upgrade mv-release CHART --namespace=default --kube-context=admin --server-side=true`);
    await programs.must("helm4", command.replace("CHART", "chart").split(" ").slice(1));
    await expectAsPredicted(manifest, move);

    await undo();
    expect(recordsIn(await readLive(cluster, manifest))).toEqual(before);
    write("chart/templates/a.yaml", data("mv-helm", '{b: "1"}'));
    await programs.must("helm4", ["upgrade", "mv-release", "chart", "--server-side=false"]);
    expect(await dataOf(manifest)).toEqual({ b: "1" });
  });

  test("from kubectl to Argo CD", async () => {
    const tracked =
      'name: mv-argo, namespace: default, annotations: {argocd.argoproj.io/tracking-id: "shop:/ConfigMap:default/mv-argo"}';
    const manifest = data("mv-argo", '{a: "2"}').replace("name: mv-argo", tracked);
    await playHistory(cluster, {
      history: [{ by: "kubectl-client-side-apply", applyClientSide: manifest.replace('a: "2"', 'a: "1", gone: x') }],
      manifest,
    });
    const move = await predictMigrationOf(manifest, "argocd-controller");
    expect(move.removedFields.map(({ path }) => printPath(path))).toEqual([".data.gone"]);
    const before = recordsIn(await readLive(cluster, manifest));
    const { migrate, undo } = userOf(manifest, "argocd-controller");
    expect(await migrate()).toEqual([expect.stringMatching(/^# Argo CD migrates its objects/)]);
    const programs = programsIn(cluster.folder, cluster, inject("deployers"));
    await applyAsArgo(programs, manifest, { serverSide: true });
    await expectAsPredicted(manifest, move);

    // As advised: a sync without ServerSideApply=true first.
    await applyAsArgo(programs, manifest);
    await undo();
    expect(recordsIn(await readLive(cluster, manifest))).toEqual(before);
    await expectRemovalsNoticed(manifest);
  });

  test("from kubectl to Flux, which also takes over the fields of kubectl edit", async () => {
    const labels =
      "labels: {kustomize.toolkit.fluxcd.io/name: apps, kustomize.toolkit.fluxcd.io/namespace: flux-system}";
    const manifest = data("mv-flux", '{a: "2"}').replace("name: mv-flux", `name: mv-flux, ${labels}`);
    const history = [
      { by: "kubectl-client-side-apply", applyClientSide: data("mv-flux", '{a: "1", gone: x}') },
      { by: "kubectl-edit", merge: "data: {more: y}" },
    ];
    await playHistory(cluster, { history, manifest });
    const move = await predictMigrationOf(manifest, "kustomize-controller");
    expect(move.removedFields.map(({ path }) => printPath(path))).toEqual([".data.gone", ".data.more"]);
    const before = recordsIn(await readLive(cluster, manifest));
    const { migrate, undo } = userOf(manifest, "kustomize-controller", /^note: the last applied version is not known/);
    expect(await migrate()).toEqual([expect.stringMatching(/^# Flux migrates its objects/)]);
    const { root } = folderWith({});
    await programsIn(root, cluster, inject("deployers")).must("flux", ["apps", "flux-system"], {
      input: manifest.replace("{name:", "{namespace: default, name:"),
    });
    await expectAsPredicted(manifest, move);
    await undo();
    expect(recordsIn(await readLive(cluster, manifest))).toEqual(before);
  });

  test("back to client-side kubectl apply from a custom field manager", async () => {
    const manifest = data("mv-back", '{a: "1"}');
    await playHistory(cluster, { history: [{ by: "kubectl-client-side-apply", applyClientSide: manifest }], manifest });
    const { migrate, inShell, undo } = userOf(manifest, "team-cd");
    expect(await inShell((await migrate()).join("\n"))).toMatchObject({ code: 0 });
    await undo();
    // As advised: one apply before the file changes.
    expect(await cluster.kubectl(["apply", "-f", "-"], manifest)).toMatchObject({ code: 0 });
    await expectRemovalsNoticed(manifest);
  });

  const dataOf = async (manifest: string): Promise<unknown> =>
    JSON.parse((await readLive(cluster, manifest)) ?? "").data;

  /** A client-side apply removes what is no longer in the file. */
  async function expectRemovalsNoticed(manifest: string): Promise<void> {
    const next = manifest.replace(/^data: .*$/m, 'data: {b: "1"}');
    expect(await cluster.kubectl(["apply", "-f", "-"], next)).toMatchObject({ code: 0 });
    expect(await dataOf(manifest)).toEqual({ b: "1" });
  }
});

describe("every kind", () => {
  beforeAll(async () => {
    for (const definition of definitions) await define(cluster, JSON.stringify(definition));
  });

  let moved = 0;
  afterAll(() => expect(moved).toBeGreaterThan(50));

  test.each(everyKind.map((kind, index) => ({ ...kind, manager: index % 2 === 0 ? "kubectl" : "team-cd" })))(
    "$apiVersion $kind as $manager",
    async ({ manager, ...kind }) => {
      const name = `moved-${kind.kind.toLowerCase()}-${kind.apiVersion.replace(/\W/g, "-")}`;
      const applied = await fullObject(kind, name);
      if (applied === undefined) return;
      moved++;
      await cluster.create(withAnnotation(applied.all), "kubectl-client-side-apply");
      const manifest = JSON.stringify(applied.half);
      const move = await migrationFor(cluster.kubeconfig, manifest, manager);
      // An apply that is finally rejected may conflict first.
      const force =
        move === undefined || ("conflicts" in move && move.conflicts.length === 0) ? [] : ["--force-conflicts"];
      const args = ["apply", "--server-side", `--field-manager=${manager}`, ...force, "-f", "-"];
      const { code, stderr } = await cluster.kubectl(args, manifest);
      expect(code, stderr).toBe(0);
      const isRefused = stderr.includes("failed to re-apply");
      if (isRefused)
        expect(move, stderr).toMatchObject({
          isRefused: true,
          problem: expect.stringMatching(/^every later apply will fail/),
        });
      else if (move === undefined || "problem" in move) expect.unreachable(move?.problem);
      else await expectAsPredicted(manifest, move);
    },
  );
});

/** An object with as many fields as the server accepts together, and the same with half of them. */
async function fullObject(
  { apiVersion, kind, base, options }: EveryKind,
  name: string,
): Promise<Record<"all" | "half", ClusterObject> | undefined> {
  const all = { ...structuredClone(base), apiVersion, kind, metadata: { name } };
  const half = structuredClone(all);
  const path = (await cluster.pathOf(all)).replace(/\/[^/]*$/, "");
  const isTaken = async (body: object): Promise<boolean> =>
    (await cluster.request({ method: "POST", path, body, query: { dryRun: "All", fieldValidation: "Strict" } }))
      .status === 201;
  if (!(await isTaken(all))) return undefined;
  let taken = 0;
  for (const [field, values] of Object.entries(options)) {
    for (const value of values) {
      const next = structuredClone(all);
      setAt(next, field.split("."), value);
      if (value === null || !(await isTaken(next))) continue;
      setAt(all, field.split("."), value);
      if (taken++ % 2 === 0) setAt(half, field.split("."), value);
      break;
    }
  }
  return (await isTaken(half)) ? { all, half } : undefined;
}

/** As kubectl creates it. */
function withAnnotation(object: ClusterObject): ClusterObject {
  const noted = { ...object, metadata: { annotations: {}, ...object.metadata } };
  const annotation = { "kubectl.kubernetes.io/last-applied-configuration": `${JSON.stringify(noted)}\n` };
  return { ...object, metadata: { ...object.metadata, annotations: annotation } };
}
