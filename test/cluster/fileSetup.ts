/**
 * A vitest setup file. Test files share a worker and the modules that it has loaded, so each must leave nothing behind.
 */
import { afterAll, vi } from "vitest";
import { closeSourceServers } from "../support/remoteSources.ts";

afterAll(() => {
  closeSourceServers();
  vi.unstubAllEnvs();
});
