import { expect, test, vi } from "vitest";
import type { ApiServerConnection } from "../../../../server/io/cluster/connection.ts";
import type { ReleaseObjects } from "../../../../server/io/cluster/ports.ts";
import { createReleaseExistenceReader } from "../../../../server/io/cluster/releases/releaseExistence.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";

type Answer = Awaited<ReturnType<ApiServerConnection["send"]>>;

const list = (items: string): Answer =>
  ({ state: "ok", body: parseJson(`{"items": [${items}]}`).value ?? null }) as Answer;
const failure = (state: string): Answer => ({ state, message: "no" }) as Answer;
const noObjects = { objects: [], unlistedKinds: [] };
const oneObject = { ...noObjects, objects: [{ apiVersion: "v1", kind: "ConfigMap", namespace: "prod", name: "web" }] };
const { signal } = new AbortController();

test.each<[string, Answer, ReleaseObjects, boolean | undefined]>([
  ["a Secret", list("{}"), noObjects, true],
  ["neither a Secret nor objects", list(""), noObjects, false],
  ["objects of a release that is stored elsewhere", list(""), oneObject, true],
  ["no Secret and a failed search", list(""), { problem: "no" }, undefined],
  ["no Secret and a kind that was not listed", list(""), { ...noObjects, failure: "HTTP 500" }, undefined],
  ["forbidden Secrets and objects", failure("denied"), oneObject, true],
  ["forbidden Secrets and no objects", failure("denied"), noObjects, undefined],
  ["an unreachable cluster", failure("unreachable"), noObjects, undefined],
])("%s", async (_, answer, objects, exists) => {
  const send = vi.fn<ApiServerConnection["send"]>(async () => answer);
  const reader = createReleaseExistenceReader({ send }, { find: async () => objects });
  expect(await reader.exists({ name: "shop", namespace: "prod" }, signal)).toBe(exists);
  expect(send.mock.calls.map(([{ accept }]) => accept)).toEqual([
    "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1",
  ]);
});

test("a namespace that would change the request's path is not sent", async () => {
  const send = vi.fn<ApiServerConnection["send"]>();
  const reader = createReleaseExistenceReader({ send }, { find: async () => noObjects });
  expect(await reader.exists({ name: "shop", namespace: "../prod" }, signal)).toBeUndefined();
  expect(send).not.toHaveBeenCalled();
});
