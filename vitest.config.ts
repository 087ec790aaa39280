import { globSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { FileSequencer } from "./test/support/fileSequencer.ts";
import { nativeSources } from "./test/support/nativeSources.ts";
import { createProgressReporter } from "./test/support/progress.ts";

/** Left out on Windows, because they run shell scripts or make pipes and devices. */
const unixOnly = [
  "test/controllers/replay.test.ts",
  "test/docs/guides.test.ts",
  "test/server/cli/outputs.test.ts",
  "test/server/io/cluster/{credentials,hostile,kubeconfigs,reach,rotation}.test.ts",
  "test/server/io/files/{gitHistory,specialFiles}.test.ts",
  "test/server/editor/lsp/consent.test.ts",
  "test/server/repository/render/render.test.ts",
  "test/server/editor/session/history.test.ts",
];

/** Tests whose stand-in for a program is a script with a shebang, which Windows cannot run. */
function findShebangTests(): string[] {
  const tests = globSync("test/**/*.test.ts").map((file) => file.replaceAll("\\", "/"));
  return tests.filter((file) => /support\/helm\.ts|#!(?:\/|\$\{)/.test(readFileSync(file, "utf8")));
}

/** These spy on exports of the sources, which only vitest's module runner allows. */
const spying = [
  "test/server/commit/changes/outOfReach.test.ts",
  "test/server/commit/planner/repeatedWork.test.ts",
  "test/server/unit/plan/unplannedInputs.test.ts",
];

/** These build overlays with the kubectl on the PATH. Some would pass without it, but no longer test the build. */
const needingKubectl = [
  "test/server/cli/{configuredReleases,fix,generatedFiles,oneMechanism,overlayEdits,overlays,resolveTargets}.test.ts",
  "test/server/commit/causes/causes.test.ts",
  "test/server/commit/changes/{changedFiles,inputSets,misleadingReviews,reviews,unaccountedData,unitUse}.test.ts",
  "test/server/commit/migrate/migrate.test.ts",
  "test/server/commit/placement/otherClusters.test.ts",
  "test/server/commit/planner/childProcesses.test.ts",
  "test/server/commit/selection/unappliedInputs.test.ts",
  "test/server/editor/lsp/{files,leaveToOwner,losses,oneState,preview}.test.ts",
  "test/server/plantedPassword.test.ts",
  "test/server/unit/analysis/authorship.test.ts",
];

/** These would keep `npm test` from ending within five minutes on two cores. */
const slowest = [
  "test/package.test.ts",
  "test/cases/oneVerdict.test.ts",
  "test/controllers/{replay,spoiledInputs}.test.ts",
  "test/server/checks/fixes/fixes.property.test.ts",
  "test/server/cli/{argoSync,readPolicy,refusals,slowServer}.test.ts",
  "test/server/commit/changes/{changedSince,phantoms,unknownCharts}.test.ts",
  "test/server/commit/ordering/references.test.ts",
  "test/server/commit/simulation/{base,brokenBase}.test.ts",
  "test/server/editor/lsp/{changes,changesFallback,noStaleVerdict,oneAnswer}.test.ts",
  "test/server/editor/session/{charts,randomWork}.test.ts",
];

const extended = [...needingKubectl, ...slowest];

const exclude = [
  ...[
    "test/cluster/**",
    "test/editor/**",
    "test/hostile/**",
    "test/install/**",
    "test/windows/**",
    "**/node_modules/**",
  ],
  ...(process.platform === "win32" ? [...unixOnly, ...findShebangTests()] : []),
];

/**
 * Unit, wire and vector tests. The suites that need a real server or a real editor have their own commands.
 * `--mode=short`, which `npm test` passes, selects the short run unless `TEST_SHORT` is set. It also leaves out the
 * project `extended`.
 */
export default defineConfig(({ mode }) => {
  const isNpmTest = mode === "short";
  const TEST_SHORT = process.env.TEST_SHORT ?? (isNpmTest ? "1" : "0");
  const common = {
    env: { TEST_SHORT },
    setupFiles: ["seedProperties", "shortRunSetup", "removeFoldersSetup"].map((name) => `test/support/${name}.ts`),
    tags: [
      {
        name: "cpu-ratio",
        description: "Compares CPU times, which a busy machine distorts. `npm test` leaves it out.",
      },
    ],
    // Tests wait for events: this only ends one that would wait for ever.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 60_000 } },
    // Nothing is global, so files share a worker and what it has loaded: isolated ones took twice the time.
    isolate: false,
    // More than there are cores: many tests wait for a program or a socket. A project does not inherit this setting.
    maxWorkers: availableParallelism() + 1,
  };
  const native = { ...common, server: { deps: { external: nativeSources } } };
  // The README's plain `npm test` promises to need no kubectl, so a test that does must fail on every machine.
  const hidesTools = isNpmTest && process.env.TEST_SHORT === undefined;
  const globalSetup = ["temporaryRoot", "compileCache", "noKuberc", ...(hidesTools ? ["hideTools"] : [])];
  return {
    test: {
      globalSetup: globalSetup.map((name) => `test/support/${name}.ts`),
      sequence: { sequencer: FileSequencer },
      reporters: ["minimal", createProgressReporter({ isSampled: TEST_SHORT === "1", omitsExtended: isNpmTest })],
      projects: [
        { extends: false, test: { ...common, name: "spying", include: spying, exclude } },
        {
          extends: false,
          test: {
            ...native,
            name: "unit",
            include: ["test/**/*.test.ts"],
            exclude: [...exclude, ...spying, ...extended],
          },
        },
        ...(isNpmTest
          ? []
          : [{ extends: false as const, test: { ...native, name: "extended", include: extended, exclude } }]),
      ],
    },
  };
});
