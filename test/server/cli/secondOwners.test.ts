/**
 * A second owner that only another object shows: an ExternalSecret and its Secret, two Helm releases, a release and its
 * HelmRelease.
 */

import { expect, onTestFinished, test } from "vitest";
import { stringify } from "yaml";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import type { Cluster } from "../../../server/io/cluster/ports.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { allClear } from "../../support/allClear.ts";
import { cli } from "../../support/cli.ts";
import { liveCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { pathWithHelm } from "../../support/helm.ts";
import type { Json } from "../../support/modelCluster.ts";
import { printReleaseSecret } from "../../support/releaseSecret.ts";
import { startSession } from "../../support/session.ts";

const plantedValue = Buffer.from("planted").toString("base64");

function createEntry(manager: string, keys: readonly string[], time = "2026-01-01T00:00:00Z"): Json {
  const fieldsV1 = { "f:data": Object.fromEntries(keys.map((key) => [`f:${key}`, {}])) };
  return { manager, operation: "Update", apiVersion: "v1", time, fieldsType: "FieldsV1", fieldsV1 };
}

function createSecret(manager: string, key: string, metadata: Json = {}): Json {
  const managedFields = [createEntry(manager, [key])];
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "portal", namespace: "shop", managedFields, ...metadata },
    data: { [key]: plantedValue },
  };
}

function createExternalSecret(target: Json = {}, spec: Json = {}): Json {
  const data = [{ secretKey: "sso", remoteRef: { key: "sso" } }];
  return {
    apiVersion: "external-secrets.io/v1",
    kind: "ExternalSecret",
    metadata: { name: "portal", namespace: "shop" },
    spec: { target, data, ...spec },
  };
}

function createCluster(objects: readonly Json[]): ReturnType<typeof liveCluster> {
  const find = (kind: string, name: string): Json =>
    objects.find((object) => object.kind === kind && object.metadata.name === name);
  return liveCluster(
    ({ kind, name }) => find(kind, name) && fromPlainJson(find(kind, name)),
    () => undefined,
    0,
  );
}

async function listMessages(line: string, world: Parameters<typeof cli>[1]): Promise<readonly string[]> {
  const { stdout } = await cli(`${line} -o json`, world);
  expect(stdout).not.toMatch(new RegExp(`planted|${plantedValue}`));
  const { findings }: JsonReport = JSON.parse(stdout);
  return findings.flatMap(({ severity, message }) => (severity === "warning" || severity === "error" ? message : []));
}

const checkManifest = (manifest: Json, client: Cluster): Promise<readonly string[]> =>
  listMessages("check -f file.yaml --field-manager ci", {
    cwd: folderWith({ "file.yaml": stringify(manifest) }).root,
    client,
  });

const generatedSecret = createSecret("portal-server", "session");
const ownerReferences = [
  { apiVersion: "external-secrets.io/v1", kind: "ExternalSecret", name: "portal", uid: "1", controller: true },
];
const ownedSecret = createSecret("externalsecrets.external-secrets.io/portal", "old", { ownerReferences });
const loss = 'Data loss: Apply will delete session from Secret portal, which "portal-server" wrote';

test.each<[string, Json, Json, string | undefined]>([
  ["the default policy and name", createExternalSecret(), generatedSecret, loss],
  ["Orphan", createExternalSecret({ creationPolicy: "Orphan" }), generatedSecret, loss],
  [
    "a template that merges",
    createExternalSecret({ template: { mergePolicy: "Merge", data: { url: "x" } } }),
    generatedSecret,
    loss,
  ],
  [
    "a template that drops the fetched key",
    createExternalSecret({ template: { data: { url: "x" } } }),
    createSecret("app", "sso"),
    "delete sso",
  ],
  [
    "keys that the provider chooses",
    createExternalSecret({}, { dataFrom: [{}] }),
    generatedSecret,
    "Data loss: Apply may delete session",
  ],
  [
    "a deletion policy that Merge excludes",
    createExternalSecret({ deletionPolicy: "Delete" }),
    generatedSecret,
    "Merge with deletionPolicy: Retain",
  ],
  ["Merge", createExternalSecret({ creationPolicy: "Merge" }), generatedSecret, undefined],
  ["None", createExternalSecret({ creationPolicy: "None" }), generatedSecret, undefined],
  ["another target", createExternalSecret({ name: "other" }), generatedSecret, undefined],
  ["an immutable Secret", createExternalSecret(), { ...generatedSecret, immutable: true }, undefined],
  ["no other key", createExternalSecret(), createSecret("kubectl-create", "sso"), undefined],
  ["its own Secret", createExternalSecret(), ownedSecret, undefined],
])(
  "an ExternalSecret is reported only if it may delete keys or has conflicting policies: %s",
  async (_, manifest, secret, text) => {
    expect(await checkManifest(manifest, createCluster([secret]).cluster)).toEqual(
      text === undefined ? [] : [expect.stringContaining(text)],
    );
  },
);

test("the Secret of an ExternalSecret that has synced is not read", async () => {
  const { cluster } = createCluster([{ ...createExternalSecret(), status: { refreshTime: "2026-01-01T00:00:00Z" } }]);
  const kinds: string[] = [];
  const get: Cluster["get"] = (target, key, signal) => {
    kinds.push(key.kind);
    return cluster.get(target, key, signal);
  };
  await checkManifest(createExternalSecret(), { ...cluster, get });
  expect(kinds).toEqual(["ExternalSecret"]);
});

test("a Secret that may not be read is a gap, which --out-of-scope Secret accepts", async () => {
  const { cluster } = createCluster([]);
  const get: Cluster["get"] = async (target, key, signal) => {
    const answer = await cluster.get(target, key, signal);
    return key.kind === "Secret" && answer.state === "absent"
      ? { state: "denied", source: answer.source, message: "forbidden" }
      : answer;
  };
  const world = {
    cwd: folderWith({ "file.yaml": stringify(createExternalSecret()) }).root,
    client: { ...cluster, get },
  };
  expect((await cli("check -f file.yaml", world)).stdout).toContain("Secret portal, which could not be read");
  expect((await cli("check -f file.yaml --out-of-scope Secret", world)).stdout).toMatch(allClear);
});

const secretManifest = {
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "portal", namespace: "shop" },
  stringData: { extra: "planted" },
};

test("the keys of an overwritten Secret leave the files only after its ExternalSecret has refreshed", async () => {
  const overwritten = createSecret("ci", "extra", { ownerReferences });
  expect(await checkManifest(secretManifest, createCluster([overwritten]).cluster)).toEqual([
    expect.stringContaining("Once it has refreshed, remove the Secret's keys"),
  ]);
});

const situations: readonly [string, Json, Json, string][] = [
  ["an ExternalSecret", createExternalSecret(), generatedSecret, loss],
  [
    "a Secret",
    secretManifest,
    ownedSecret,
    "Apply won't last: ExternalSecret portal owns this Secret, and deletes extra again",
  ],
];

test.each(situations)("a saved cluster shows the second owner for %s", async (_, manifest, secret, text) => {
  const { root: cwd } = folderWith({ "file.yaml": stringify(manifest) });
  await cli("save -f file.yaml --to live.json", { cwd, client: createCluster([secret]).cluster });
  expect(await listMessages("check -f file.yaml --live live.json", { cwd })).toEqual([expect.stringContaining(text)]);
});

test.each(situations)("the editor shows the second owner for %s", async (_, manifest, secret, text) => {
  const { session, open } = startSession({}, { cluster: createCluster([secret]).cluster });
  onTestFinished(() => session.dispose());
  open("file.yaml", stringify(manifest));
  await session.waitForLiveReads("file.yaml");
  expect((await session.getDiagnostics("file.yaml")).map(({ message }) => message)).toContainEqual(
    expect.stringContaining(text),
  );
});

const unownedSecret = createSecret("externalsecrets.external-secrets.io/portal", "sso");
const orphanWarning =
  "ExternalSecret portal writes this Secret with creationPolicy Orphan, and deletes extra at its next refresh";

test.each<[string, readonly Json[], readonly string[]]>([
  ["has the policy Orphan", [createExternalSecret({ creationPolicy: "Orphan" })], [orphanWarning]],
  ["has the policy Merge", [createExternalSecret({ creationPolicy: "Merge" })], []],
  ["never refreshes", [createExternalSecret({ creationPolicy: "Orphan" }, { refreshPolicy: "CreatedOnce" })], []],
  ["has another target by now", [createExternalSecret({ creationPolicy: "Orphan", name: "other" })], []],
  ["is gone", [], []],
])(
  "a key for a Secret without an owner is judged by its ExternalSecret, which %s",
  async (_, externalSecrets, texts) => {
    const messages = await checkManifest(secretManifest, createCluster([unownedSecret, ...externalSecrets]).cluster);
    expect(messages).toEqual(texts.map((text) => expect.stringContaining(text)));
  },
);

test("an ExternalSecret that may not be read may have the policy Orphan", async () => {
  const { cluster } = createCluster([unownedSecret]);
  const get: Cluster["get"] = async (target, key, signal) => {
    const answer = await cluster.get(target, key, signal);
    return answer.state === "absent" ? { state: "denied", source: answer.source, message: "forbidden" } : answer;
  };
  expect(await checkManifest(secretManifest, { ...cluster, get })).toEqual([
    expect.stringContaining("could not be read"),
  ]);
});

test("the editor shows the ExternalSecret with the policy Orphan", async () => {
  const { cluster } = createCluster([unownedSecret, createExternalSecret({ creationPolicy: "Orphan" })]);
  const { session, open } = startSession({}, { cluster });
  onTestFinished(() => session.dispose());
  open("file.yaml", stringify(secretManifest));
  await session.waitForLiveReads("file.yaml");
  expect((await session.getDiagnostics("file.yaml")).map(({ message }) => message)).toContainEqual(
    expect.stringContaining(orphanWarning),
  );
});

const templates = ["web", "api"].map(
  (name) => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: {level: info}\n`,
);
const chart = {
  "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "shop/values.yaml": '{"dns": "Default"}',
  "shop/templates/all.yaml": templates.join("---\n"),
};

function createMembers(release: string, labels: Json = {}, manager = "helm"): readonly Json[] {
  const annotations = { "meta.helm.sh/release-name": release, "meta.helm.sh/release-namespace": "shop" };
  const metadata = {
    namespace: "shop",
    annotations,
    labels: { "app.kubernetes.io/managed-by": "Helm", ...labels },
    managedFields: [createEntry(manager, ["level"])],
  };
  return ["web", "api"].map((name) => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name, ...metadata },
    data: { level: "info" },
  }));
}

const checkChart = "check --helm shop --release shop -n shop";

test.each([
  ["has lost an object", "other", "deployed", 1],
  ["has adopted an object", "shop", "deployed", 1],
  ["has adopted it from a release that is gone", "shop", "uninstalled", 0],
])(
  "a release that %s has a second owner only while the other release is installed",
  async (_, owner, status, count) => {
    const [sharedManifest = ""] = templates;
    const items = [
      createMembers(owner)[0],
      createMembers("shop")[1],
      JSON.parse(printReleaseSecret("shop", templates.join("---\n"))),
      JSON.parse(printReleaseSecret("other", sharedManifest, status)),
    ];
    const { root: cwd } = folderWith({
      ...chart,
      "live.json": JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    });
    const messages = await listMessages(`${checkChart} --live live.json`, { cwd, variables: { PATH: pathWithHelm() } });
    expect(messages).toEqual(
      Array(count).fill(expect.stringContaining("also applied by release other: each upgrade takes it back")),
    );
  },
);

test.each<[string, Json, number]>([
  ["active", {}, 1],
  ["suspended", { suspend: true }, 0],
  ["for another release by now", { releaseName: "other" }, 0],
  ["deleted", undefined, 0],
])("a HelmRelease is a second owner only while it upgrades this release: it is %s", async (_, spec, count) => {
  const labels = { "helm.toolkit.fluxcd.io/name": "shop", "helm.toolkit.fluxcd.io/namespace": "shop" };
  const helmRelease = spec && {
    apiVersion: "helm.toolkit.fluxcd.io/v2",
    kind: "HelmRelease",
    metadata: { name: "shop", namespace: "shop" },
    spec,
  };
  const { cluster } = createCluster([...createMembers("shop", labels, "helm-controller"), helmRelease ?? []].flat());
  const messages = await listMessages(checkChart, {
    cwd: folderWith(chart).root,
    client: cluster,
    variables: { PATH: pathWithHelm() },
  });
  expect(messages).toEqual(
    Array(count).fill(expect.stringContaining("HelmRelease shop/shop also upgrades this release")),
  );
});
