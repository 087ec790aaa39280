import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { defineConfig, type ViteUserConfig } from "vitest/config";

/** The suites that need a real kube-apiserver. They share one, which is built first if it is missing. */
const config: ViteUserConfig = defineConfig({
  test: {
    include: ["test/cluster/**/*.test.ts"],
    globalSetup: ["test/cluster/globalSetup.ts"],
    env: {
      // Schemas are cached here, not in the developer's own cache folder.
      XDG_CACHE_HOME: join(tmpdir(), "field-ownership-test-cache"),
      // The programs stay where the global setup built them.
      KUBE_CACHE: process.env.KUBE_CACHE ?? join(process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache"), "kubernetes-field-ownership"),
    },
    testTimeout: 30_000,
    hookTimeout: 60_000,
    // Tests of faults mostly wait.
    maxConcurrency: 30,
  },
});
export default config;
