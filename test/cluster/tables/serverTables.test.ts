/**
 * The tables of shared/schema that are learned from a real server are up to date. `npm run test:tables -- -u` writes
 * them again, for another version of Kubernetes or after new entries in data/.
 */
import { dirname } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startServer, type TestServer } from "../server.ts";
import { sharedServer } from "../sharedServer.ts";
import { printTable } from "./printTable.ts";
import { probeDefaults } from "./probeDefaults.ts";
import { probeImmutable } from "./probeImmutable.ts";
import { probeRequired } from "./probeRequired.ts";
import { probeResets } from "./probeResets.ts";

const shared = sharedServer();
// A server of its own, because objects of other suites (a LimitRange, a quota) change what the server fills in.
let cluster: TestServer;
beforeAll(async () => {
  cluster = await startServer(dirname(shared.kubectlPath));
});
afterAll(() => cluster.stop());

test("defaults.json matches the server's defaults", async () => {
  await expect(printTable({ ...(await probeDefaults(cluster)) })).toMatchFileSnapshot(
    "../../../shared/schema/defaults.json",
  );
}, 300_000);

test("required.json matches the server's required fields", async () => {
  await expect(printTable({ ...(await probeRequired(cluster)) })).toMatchFileSnapshot(
    "../../../shared/schema/required.json",
  );
}, 300_000);

test("resetFields.json matches the fields that the server's endpoints reset", async () => {
  await expect(printTable({ ...(await probeResets(cluster)) })).toMatchFileSnapshot(
    "../../../shared/schema/resetFields.json",
  );
}, 300_000);

test("immutable.json matches the server's immutable fields", async () => {
  await expect(printTable({ ...(await probeImmutable(cluster)) })).toMatchFileSnapshot(
    "../../../shared/schema/immutable.json",
  );
}, 900_000);
