/** Connections that earlier versions remembered, with and without an answer about reading releases. */
import { afterAll, expect, test, vi } from "vitest";
import { listApprovedIdentities, openConnectionStore } from "../../client/connections.ts";
import { askToReadReleases } from "../../client/releaseConsent.ts";
import { toReleaseIdentity } from "../../shared/messages.ts";

const showInformationMessage = vi.hoisted(() => vi.fn());

// Test files share their loaded modules, which would keep another file's mock.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());

vi.mock("vscode", () => ({
  env: {},
  window: { showInformationMessage },
  EventEmitter: class {
    fire = vi.fn();
  },
}));

const remembered = { context: "shop", server: "https://shop.example.com", identity: "i", machine: "(local)" };

function openStore(connection: object = remembered) {
  const values = new Map<string, unknown>([["agreedConnections", [connection]]]);
  const state = {
    get: (key: string) => values.get(key),
    update: async (key: string, value: unknown) => values.set(key, value),
  };
  return openConnectionStore(state as never, state as never);
}

test.each([
  ["Read Releases", ["i", toReleaseIdentity("i")]],
  [undefined, ["i"]],
])("stays connected, and is asked once: %s", async (answer, identities) => {
  showInformationMessage.mockReset().mockResolvedValue(answer);
  const store = openStore();
  expect(listApprovedIdentities(store)).toEqual(["i"]);
  await Promise.all([askToReadReleases(store, "i"), askToReadReleases(store, "i")]);
  await askToReadReleases(store, "i");
  expect(showInformationMessage).toHaveBeenCalledOnce();
  expect(listApprovedIdentities(store)).toEqual(identities);
});

test.each([
  [true, ["i", "releases of i"]],
  [false, ["i"]],
])("the answer that 0.7.0 or 0.8.0 remembered still holds: %s", async (readsReleases, identities) => {
  showInformationMessage.mockReset();
  const store = openStore({ ...remembered, readsReleases });
  await askToReadReleases(store, "i");
  expect(showInformationMessage).not.toHaveBeenCalled();
  expect(listApprovedIdentities(store)).toEqual(identities);
});

test("a late answer does not undo a disconnect", async () => {
  const store = openStore();
  showInformationMessage.mockReset().mockImplementation(() => store.remove(remembered).then(() => "Read Releases"));
  await askToReadReleases(store, "i");
  expect(store.list()).toEqual([]);
});
