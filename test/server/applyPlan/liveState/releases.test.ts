/** Helm 3's last release is read on request, and is valid until Helm writes again. */

import { expect, test, vi } from "vitest";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { liveCluster } from "../../../support/cluster.ts";
import { listObjectReports } from "../../../support/objectReports.ts";
import { startSession } from "../../../support/session.ts";

const configMap = (name: string, data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: ${data}\n`;

/** Helm set `a` and `gone`; then another manager set `gone`, so Helm's managedFields entry no longer has it. */
const live = (name: string, helmAt: string, editedAt: string) => {
  const record = (manager: string, time: string, field: string): object => ({
    ...{ manager, operation: "Update", apiVersion: "v1", time, fieldsType: "FieldsV1" },
    fieldsV1: { "f:data": { [`f:${field}`]: {} } },
  });
  const annotations = { "meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "shop" };
  const managedFields = [record("helm", helmAt, "a"), record("kubectl-edit", editedAt, "gone")];
  const object = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name, resourceVersion: helmAt + editedAt, annotations, managedFields },
    data: { a: "1", gone: "2" },
  };
  return parseJson(JSON.stringify(object)).value;
};

test("reading a release makes removals certain for all its open objects, until Helm writes again", async () => {
  let helmAt = "2026-01-01T00:00:00Z";
  let editedAt = "2026-01-01T01:00:00Z";
  const played = liveCluster(
    ({ name }) => live(name, helmAt, editedAt),
    () => undefined,
    0,
  );
  const asked: string[] = [];
  const cluster: typeof played.cluster = {
    ...played.cluster,
    readStoredRelease: async (_, { name, namespace }) => {
      asked.push(`${namespace}/${name}`);
      return { manifest: configMap("one", '{a: "1", gone: "1"}') };
    },
  };
  const { session, open } = startSession(
    {},
    { cluster, settings: { apply: { with: "helm3" }, cluster: { connect: "auto" } } },
  );
  const said = async (file: string): Promise<readonly string[]> => {
    session.refresh();
    await session.waitForLiveReads(file);
    return (await session.getDiagnostics(file)).map(({ message }) => message);
  };
  for (const name of ["one", "two"]) open(`${name}.yaml`, configMap(name, '{a: "1"}'));
  const isKnown = async (file: string) => (await listObjectReports(session, file))[0]?.release?.isKnown;
  const guess = [
    `Apply may keep data.gone (live "2"), added in the cluster with kubectl edit: Helm deletes only what its last release had, which was not read. To keep it, add it to the file`,
  ];
  // Only its live object tells which release an object belongs to, so both must have been read.
  for (const file of ["one.yaml", "two.yaml"]) expect([await said(file), await isKnown(file)]).toEqual([guess, false]);

  expect(await session.readReleaseAt("one.yaml", 0)).toBeUndefined();
  const removal = [
    'Apply will delete data.gone (live "2"), which kubectl edit set: it is no longer in the file. To keep it, add it to the file',
  ];
  expect([await said("one.yaml"), await isKnown("one.yaml")]).toEqual([removal, true]);
  // The release lacks it, so Helm has nothing to remove.
  expect([await said("two.yaml"), await isKnown("two.yaml")]).toEqual([
    [
      `Apply won't delete data.gone (live "2"), added in the cluster with kubectl edit: it is not in the file. To keep it, add it to the file`,
    ],
    true,
  ]);
  expect(asked).toEqual(["shop/web"]);

  editedAt = "2026-01-01T02:00:00Z";
  expect(await said("one.yaml")).toEqual(removal);
  helmAt = "2026-01-01T03:00:00Z";
  expect([await said("one.yaml"), await isKnown("one.yaml")]).toEqual([guess, false]);
  session.dispose();
});

test("a hover reads the release again after a while, since an upgrade need not write the object", async () => {
  const writtenAt = "2026-01-01T00:00:00Z";
  let now = Date.parse("2026-01-02T00:00:00Z");
  let revision = 2;
  const manifest = configMap("one", '{a: "1"}');
  const cluster = {
    ...liveCluster(
      ({ name }) => live(name, writtenAt, writtenAt),
      () => undefined,
      0,
    ).cluster,
    readStoredRelease: async () => ({ manifest, run: { action: "upgrade", revision } as const }),
  };
  const { session, open } = startSession({}, { cluster, now: () => now, readsReleasesOfObjects: true });
  open("one.yaml", manifest);
  await session.waitForLiveReads("one.yaml");
  await session.readReleaseAt("one.yaml", 0);
  const readHover = async () => (await session.hoverAt("one.yaml", manifest.indexOf("kind")))?.markdown;
  revision = 3;
  expect(await readHover()).toContain("Last upgrade of web: revision 2");
  now += 60_000;
  await session.getDiagnostics("one.yaml");
  await vi.waitFor(async () => expect(await readHover()).toContain("Last upgrade of web: revision 3"));
});
