/** The Flux repositories of test/data/flux, each with the objects that its cluster had before the commit. */
import { cpSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import type { Cluster, ObjectKey } from "../../server/io/cluster/ports.ts";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../shared/manifest/objectKey.ts";
import { findBundledKind } from "../../shared/schema/bundled.ts";
import { deducedType } from "../../shared/schema/deduced.ts";
import { readCrdKinds } from "../../shared/schema/fromCrd.ts";
import { cli } from "./cli.ts";
import { createFakeCluster } from "./cluster.ts";
import { folderWith } from "./folder.ts";
import { documentsOf } from "./snapshots.ts";

const data = path.resolve(import.meta.dirname, "../data/flux");

/** Changes by file name: a new text, a replacement in the old one, or null to delete it. `live.yaml` is the cluster. */
export type Edits = Readonly<Record<string, string | readonly [string | RegExp, string] | null>>;

export interface FleetOptions {
  /** The PATH with Helm. */
  readonly path?: string;
  /** False for a case that does not build on the shared `fleet` folder. */
  readonly isFleet?: boolean;
  readonly inputs?: string;
  /** The file with the cluster's objects, if it is not `live.yaml`. */
  readonly live?: string;
}

export interface FleetResult {
  readonly code: number;
  readonly report: JsonReport;
  readonly findings: readonly string[];
  readonly decisions: Readonly<Record<string, string>>;
  /** Such as "apps: delete Service web (deferred)". Flux's own objects and unchanged ones are left out. */
  readonly changes: readonly string[];
  /** Runs another command on the same files. */
  run(command: string): ReturnType<typeof cli>;
}

/** Writes the edited repository to a new folder, and returns it with the objects of its cluster. */
export function writeFleet(
  name: string,
  edits: Edits,
  options: FleetOptions = {},
): { cwd: string; liveObjects: readonly Value[] } {
  const { root: cwd, write } = folderWith({ ".git/HEAD": "" });
  for (const folder of options.isFleet === false ? [name] : ["fleet", name])
    cpSync(path.join(data, folder), cwd, { recursive: true });
  for (const [file, edit] of Object.entries(edits)) {
    if (edit === null) rmSync(path.join(cwd, file));
    else
      write(
        file,
        typeof edit === "string" ? edit : replaceOrThrow(readFileSync(path.join(cwd, file), "utf8"), ...edit),
      );
  }
  const liveObjects = documentsOf(readFileSync(path.join(cwd, options.live ?? "live.yaml"), "utf8")).flatMap(
    ({ objects }) => objects.map(({ value }) => value),
  );
  rmSync(path.join(cwd, "live.yaml"));
  return { cwd, liveObjects };
}

export async function checkFleet(name: string, edits: Edits = {}, options: FleetOptions = {}): Promise<FleetResult> {
  const { cwd, liveObjects } = writeFleet(name, edits, options);
  const world = { cwd, client: createFleetCluster(liveObjects), variables: { PATH: options.path ?? "" } };
  const run = (command: string) => cli(`${command} -R ${options.inputs ?? "-f ."}`, world);
  const { code, stdout } = await run("check -o json");
  const report: JsonReport = JSON.parse(stdout);
  return {
    code,
    run,
    report,
    findings: report.findings.map(({ severity, code, message }) => `${severity} ${code}: ${message}`),
    decisions: Object.fromEntries(
      report.units.flatMap(({ name, decision }) => (decision ? [[name, decision.action]] : [])),
    ),
    changes: report.units.flatMap((unit) =>
      unit.objects
        .filter(({ action, object }) => action !== "unchanged" && !object.apiVersion.includes("fluxcd"))
        .map(({ action, object, deferred, uncertain }) =>
          [
            `${unit.name}: ${action} ${object.kind} ${object.name}`,
            deferred ? "(deferred)" : [],
            uncertain ? "(uncertain)" : [],
          ]
            .flat()
            .join(" "),
        ),
    ),
  };
}

function replaceOrThrow(text: string, old: string | RegExp, replacement: string): string {
  const result = text.replace(old, replacement);
  if (result === text) throw new Error(`no match for ${old}`);
  return result;
}

/**
 * Serves the objects, the built-in kinds, Flux's kinds without a schema, and the kinds of the CRDs among the objects.
 */
export function createFleetCluster(objects: readonly Value[]): Cluster {
  const findKind = (apiVersion: string, kind: string) =>
    findBundledKind(apiVersion, kind) ??
    objects.flatMap(readCrdKinds).find((custom) => custom.apiVersion === apiVersion && custom.kind === kind) ??
    (apiVersion.includes("fluxcd")
      ? { namespaced: true, resource: "", subresources: ["status"], type: deducedType }
      : undefined);
  const listKeys = (matches: (object: Value) => boolean): readonly ObjectKey[] =>
    objects.filter(matches).map(readObjectKey);
  return {
    ...createFakeCluster().cluster,
    async get(target, key) {
      const kind = findKind(key.apiVersion, key.kind);
      const namespace = kind?.namespaced === false ? undefined : (key.namespace ?? target.namespace ?? "default");
      const source = {
        from: "cluster",
        context: "test",
        namespace,
        namespaceAssumed: key.namespace === undefined,
      } as const;
      if (kind === undefined) return { state: "noSuchKind", source, message: `the cluster has no kind ${key.kind}` };
      const object = objects.find((candidate) => {
        const candidateKey = readObjectKey(candidate);
        return candidateKey.kind === key.kind && candidateKey.name === key.name && candidateKey.namespace === namespace;
      });
      return object === undefined ? { state: "absent", source } : { state: "live", object, source, readAt: 0 };
    },
    async kind(_target, apiVersion, name) {
      const kind = findKind(apiVersion, name);
      return (
        kind && {
          namespaced: kind.namespaced,
          resource: kind.resource,
          subresources: kind.subresources,
          type: kind.type,
          verbs: ["patch"],
        }
      );
    },
    listObjects: async (_target, { kind }) => ({
      objects: objects.filter((object) => stringAt(object, "kind") === kind),
    }),
    findReleaseObjects: async (_target, { name }) => ({
      objects: listKeys((object) => stringAt(object, "metadata", "annotations", "meta.helm.sh/release-name") === name),
      unlistedKinds: [],
    }),
  };
}
