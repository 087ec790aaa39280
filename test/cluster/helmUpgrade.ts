/** Plans a Helm upgrade, lets the real Helm perform it, and requires that the plan equals what happened. */
import { symlinkSync } from "node:fs";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { expect, inject } from "vitest";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { folderWith } from "../support/folder.ts";
import type { ClusterObject } from "./connect.ts";
import { programsIn } from "./repositories/programs.ts";
import { runProgram } from "./runProgram.ts";
import { sharedServer } from "./sharedServer.ts";

export type Helm = "helm3" | "helm4";

export interface TestRelease {
  readonly namespace: string;
  writeValues(text: string): void;
  kubectl(...args: readonly string[]): Promise<string>;
  /** Runs a command as a user would paste it. */
  paste(command: string): Promise<void>;
  check(...flags: readonly string[]): Promise<JsonReport>;
  /** Returns the report without the last release, then the one with it. */
  upgrade(options?: UpgradeOptions): Promise<readonly JsonReport[]>;
}

interface UpgradeOptions {
  /** For Helm and for the check. */
  readonly flags?: readonly string[];
  readonly helm?: Helm;
  readonly fails?: true;
  /** Only the plan with `--read-release` can be exact. */
  readonly needsRelease?: true;
}

export const gadgetGroup = "upgrades.example.test";
const collections = [
  ...["configmaps", "secrets", "persistentvolumeclaims"].map((resource) => ["api/v1", resource]),
  ["apis/apps/v1", "deployments"],
  [`apis/${gadgetGroup}/v1`, "gadgets"],
];

/** Installs a chart with this one template as the release `shop`, in a namespace of its own. */
export async function installRelease(
  installer: Helm,
  scenario: string,
  template: string,
  values: string,
): Promise<TestRelease> {
  const cluster = sharedServer();
  const namespace = `upgrade-${scenario}-${installer}`;
  const { root, write } = folderWith({
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/templates/all.yaml": template,
    "chart/values.yaml": values,
    "prod.yaml": "{}\n",
  });
  const tools = folderWith().root;
  symlinkSync(path.join(inject("deployers"), installer), path.join(tools, "helm"));
  symlinkSync(cluster.kubectlPath, path.join(tools, "kubectl"));
  const programs = programsIn(root, cluster, inject("deployers"));
  const common = ["--namespace", namespace, "--values", "prod.yaml"];
  await programs.must(installer, ["install", "shop", "chart", ...common, "--create-namespace"]);

  async function check(...flags: readonly string[]): Promise<JsonReport> {
    const args = ["--helm", "chart", "--release", "shop", ...common, "-o", "json", ...flags];
    const { stdout, stderr } = await programs.run("check", args, { environment: { PATH: tools } });
    if (stdout === "") throw new Error(stderr);
    return JSON.parse(stdout);
  }

  /** By "Kind name". A claim that waits for its finalizer counts as deleted: no controller runs here. */
  async function readObjects(): Promise<ReadonlyMap<string, unknown>> {
    const objects = new Map<string, unknown>();
    for (const [api, resource] of collections) {
      const { text } = await cluster.request({ path: `/${api}/namespaces/${namespace}/${resource}` });
      const list: { kind: string; items: readonly ClusterObject[] } = JSON.parse(text);
      for (const { metadata, ...content } of list.items) {
        if (metadata.deletionTimestamp !== undefined || metadata.name.startsWith("sh.helm.")) continue;
        objects.set(`${list.kind.replace(/List$/, "")} ${metadata.name}`, [
          content,
          metadata.labels,
          metadata.annotations,
        ]);
      }
    }
    return objects;
  }

  return {
    namespace,
    check,
    writeValues: (text) => void write("prod.yaml", text),
    kubectl: (...args) => programs.must("kubectl", ["--namespace", namespace, ...args]),
    async paste(command) {
      const environment = { PATH: tools, HOME: cluster.folder, KUBECONFIG: cluster.kubeconfig };
      expect(await runProgram("/bin/sh", ["-ec", command], { environment })).toMatchObject({ code: 0 });
    },
    async upgrade({ flags = [], helm = installer, fails = false, needsRelease = false } = {}) {
      const reports = await Promise.all([
        ...(needsRelease ? [] : [check(...flags, "--read-release=false")]),
        check(...flags, "--read-release"),
      ]);
      const before = await readObjects();
      const { code, stderr } = await programs.run(helm, ["upgrade", "shop", "chart", ...common, ...flags]);
      expect(code !== 0, stderr).toBe(fails);
      const after = await readObjects();
      for (const { units } of reports) {
        // Without the release, the search for deletions leaves out uncommon kinds, and says so.
        const expectedCause = units === reports.at(-1)?.units ? undefined : "unlisted-kinds";
        expect(units.flatMap(({ notChecked }) => notChecked).filter(({ cause }) => cause !== expectedCause)).toEqual(
          [],
        );
        const planned = units
          .flatMap(({ objects }) => objects)
          .filter(({ action }) => (fails ? action === "fail" : action !== "unchanged"));
        const actions = planned.map(({ object, action }) => `${object.kind} ${object.name}: ${action}`).sort();
        expect(actions, stderr).toEqual(fails ? listFailures(before, stderr) : listChanges(before, after));
      }
      return reports;
    },
  };
}

function listFailures(objects: ReadonlyMap<string, unknown>, stderr: string): readonly string[] {
  const isNamed = (id: string): boolean => new RegExp(`["/]${id.split(" ")[1]}[" ]`).test(stderr);
  const failures = [...objects.keys()].filter(isNamed).map((id) => `${id}: fail`);
  expect(failures, stderr).not.toEqual([]);
  return failures.sort();
}

function listChanges(before: ReadonlyMap<string, unknown>, after: ReadonlyMap<string, unknown>): readonly string[] {
  const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
    (id) => !isDeepStrictEqual(before.get(id), after.get(id)),
  );
  return changed.map((id) => `${id}: ${!before.has(id) ? "create" : after.has(id) ? "update" : "delete"}`).sort();
}
