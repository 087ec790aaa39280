import { defineConfig, type ViteUserConfig } from "vitest/config";

/** The command line as users install it, outside the checkout. */
const config: ViteUserConfig = defineConfig({
  test: {
    include: ["test/install/**/*.test.ts"],
    globalSetup: ["test/support/temporaryRoot.ts"],
    // Tests wait for events: this only ends one that would wait for ever.
    testTimeout: 300_000,
    // A hook may have to build Helm.
    hookTimeout: 1_800_000,
  },
});
export default config;
