import { defineConfig, type ViteUserConfig } from "vitest/config";

/** Attacks on the built programs. Each runs in its own process, several at a time. */
const config: ViteUserConfig = defineConfig({
  test: {
    include: ["test/hostile/**/*.test.ts"],
    globalSetup: ["test/hostile/globalSetup.ts"],
    // Attacks mostly wait.
    maxConcurrency: 8,
    maxWorkers: 2,
    // An attack is over when the program is idle or breaks a limit, however busy the machine is; only a broken test
    // lasts that long.
    testTimeout: 900_000,
    hookTimeout: 900_000,
    // Show all sentences about what went wrong, not only the first.
    chaiConfig: { truncateThreshold: 0 },
  },
});
export default config;
