import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { defineConfig, type ViteUserConfig } from "vitest/config";
import { FileSequencer } from "../support/fileSequencer.ts";
import { nativeSources } from "../support/nativeSources.ts";
import { isShortRun } from "../support/shortRun.ts";
import { listFilesTagged, tags } from "../support/tags.ts";

const all = ["test/cluster/**/*.test.ts"];

const exclusive = listFilesTagged("exclusive");
const leftToLongRun = isShortRun ? listFilesTagged("nightly") : [];

/**
 * These learn the tables of shared/schema, which change only with the server's version. They take minutes, and run on
 * request.
 */
const tables = ["test/cluster/tables/*.test.ts"];

const common = {
  env: {
    // Helm and kubectl start thousands of times, and spend a third of each start on collecting garbage.
    GOGC: "400",
    // Schemas are cached here, not in the developer's own cache folder.
    XDG_CACHE_HOME: join(tmpdir(), "field-ownership-test-cache"),
    // The programs stay where the global setup built them.
    KUBE_CACHE:
      process.env.KUBE_CACHE ??
      join(process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache"), "kubernetes-field-ownership"),
  },
  setupFiles: ["test/cluster/fileSetup.ts"],
  tags,
  isolate: false,
  server: { deps: { external: nativeSources } },
  // Tests wait for events: this only ends one that would wait for ever.
  testTimeout: 300_000,
  hookTimeout: 300_000,
  // Tests of faults mostly wait.
  maxConcurrency: 30,
};

/** The suites that need a real kube-apiserver. They share one, which is built first if it is missing. */
const config: ViteUserConfig = defineConfig({
  test: {
    globalSetup: ["test/support/temporaryRoot.ts", "test/support/noKuberc.ts", "test/cluster/globalSetup.ts"],
    sequence: { sequencer: FileSequencer },
    projects: [
      {
        extends: false,
        test: {
          ...common,
          name: "shared",
          include: all,
          exclude: [...exclusive, ...tables, ...leftToLongRun],
          maxWorkers: 3,
        },
      },
      { extends: false, test: { ...common, name: "tables", include: tables, maxWorkers: 2 } },
      {
        extends: false,
        test: { ...common, name: "exclusive", include: exclusive, maxWorkers: 1, sequence: { groupOrder: 1 } },
      },
    ],
  },
});
export default config;
