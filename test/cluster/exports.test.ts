/**
 * "Turn into a manifest" on real exports of every kind: the result changes no live value, and creates what the original
 * manifest created.
 *
 * @module-tag nightly
 */
import * as fc from "fast-check";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { parseAllDocuments, stringify } from "yaml";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { editsOf } from "../support/menu.ts";
import { startSession } from "../support/session.ts";
import type { ClusterObject, ClusterReply } from "./connect.ts";
import { differences } from "./differences.ts";
import { definitions, everyKind, randomSteps } from "./everyKind.ts";
import { define } from "./play.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const kinds = everyKind.filter(({ kind }, index) => everyKind.findIndex((other) => other.kind === kind) === index);

beforeAll(async () => {
  for (const definition of definitions) await define(cluster, JSON.stringify(definition));
});

async function kubectl(args: readonly string[], input: string): Promise<string> {
  const { code, stdout, stderr } = await cluster.kubectl([...args, "--validate=false", "-f", "-", "-o", "yaml"], input);
  expect(code, stderr).toBe(0);
  return stdout;
}

async function tryCreate(object: ClusterObject): Promise<ClusterReply> {
  const body = { ...object, metadata: { ...object.metadata, name: "export-copy" } };
  return cluster.request({
    method: "POST",
    path: (await cluster.pathOf(body)).replace(/\/[^/]+$/, ""),
    body,
    query: { dryRun: "All" },
  });
}

/** One valid object of each kind, with random optional fields. */
async function drawObjects(name: string): Promise<readonly ClusterObject[]> {
  const objects: ClusterObject[] = [];
  for (const kind of kinds) {
    for (const [step] of await fc.sample(randomSteps(kind), {
      seed: name.length + Number(process.env.SEED ?? 0),
      numRuns: 5,
    })) {
      const object = step && { ...step.body, metadata: { name } };
      if (object === undefined || (await tryCreate(object)).status !== 201) continue;
      objects.push(object);
      break;
    }
  }
  return objects;
}

/** `kubectl apply` prints a List, `kubectl create` one document per object. */
function parseObjects(text: string): readonly ClusterObject[] {
  return parseAllDocuments(text).flatMap((document) => document.toJS().items ?? [document.toJS()]);
}

const bookkeeping =
  /^\/metadata\/(managedFields|resourceVersion|generation|uid|creationTimestamp)|last-applied-configuration$|^\/status/;

function compare(before: ClusterObject, after: ClusterObject): readonly string[] {
  const [one, other] = [before, after].map((object) => ({
    ...object,
    metadata: { annotations: {}, ...object.metadata },
  }));
  return differences(one, other).flatMap((at) => (bookkeeping.test(at) ? [] : [`${before.kind} ${at}`]));
}

/** With the OpenAPI schema, kubectl takes much longer to compute these patches. */
const clientSide = ["apply", "--openapi-patch=false"];

test.each([
  { name: "export-server-side", create: ["apply", "--server-side"], apply: ["apply", "--server-side"] },
  { name: "export-applied", create: clientSide, apply: clientSide },
  { name: "export-new", create: ["create"], apply: clientSide },
])(
  "cleaned exports of objects from kubectl $create give the same objects as the originals",
  async ({ name, create, apply }) => {
    const originals = await drawObjects(name);
    expect(originals.length).toBeGreaterThan(kinds.length * 0.8);
    const exported = await kubectl(
      create,
      stringify({ apiVersion: "v1", kind: "List", items: originals }, { version: "1.1", aliasDuplicateObjects: false }),
    );

    const settings = { cluster: { connect: "auto", kubeconfig: cluster.kubeconfig } };
    const { session, open } = startSession({}, { settings, cluster: createCluster(), now: Date.now, debounceMs: 0 });
    onTestFinished(() => session.dispose());
    open("export.yaml", exported);
    session.setVisible(["export.yaml"]);
    await session.waitForLiveReads("export.yaml");
    const removal = await session.getUnownedFields("export.yaml", {});
    expect.soft(removal?.problems).toEqual([]);
    const manifest = applyEdits(exported, editsOf(removal));
    expect.soft(manifest.match(/^ {2,4}(uid|resourceVersion):|terminationMessagePath|schedulerName/gm)).toBeNull();

    const [before = [], written = [], after = []] = [exported, manifest, await kubectl(apply, manifest)].map(
      parseObjects,
    );
    for (const [index, original] of originals.entries()) {
      expect.soft(compare(before[index] as ClusterObject, after[index] as ClusterObject)).toEqual([]);
      const expected = await tryCreate(original);
      const actual = await tryCreate(written[index] as ClusterObject);
      expect.soft(actual.status, actual.text).toBe(expected.status);
      const created = compare(JSON.parse(expected.text), JSON.parse(actual.text));
      expect.soft(created.filter((at) => !/controller-uid$|kube-api-access|timeAdded$/.test(at))).toEqual([]);
    }
  },
  120_000,
);
