/**
 * Spoils one input of a recorded commit, in its base or its head. No failure or data loss may then turn into a pass
 * without a gap.
 *
 * @module-tag slow
 */
import path from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { gitCryptHeader } from "../../shared/manifest/gitCrypt.ts";
import { maxDocumentLength } from "../../shared/manifest/parseDocument.ts";
import { getOrCompute } from "../../shared/util/collections.ts";
import { cli } from "../support/cli.ts";
import { isShortRun } from "../support/shortRun.ts";
import { withFiles } from "./folders.ts";
import { printGitDirectory } from "./gitRepository.ts";
import type { Files } from "./model.ts";
import { withRecordedCluster } from "./replay/recordedCluster.ts";
import { type Recording, readRecordings, toRecordingFile } from "./replay/recordings.ts";
import { nameCase } from "./report.ts";

const spoilers = {
  "syntax error": (text) => `${text}\n}: [\n`,
  "conflict markers": (text) => `<<<<<<< HEAD\n${text}=======\n>>>>>>> other\n`,
  "git-crypt": () => `${gitCryptHeader}ciphertext`,
  SOPS: (text) =>
    `${text.replace(/^([ -]*[\w./-]+): .+/gm, "$1: ENC[AES256_GCM,data:YQ==,type:str]")}sops: {mac: x, version: 3.9.0}\n`,
  "Git LFS": (text) =>
    `version https://git-lfs.github.com/spec/v1\noid sha256:${"0".repeat(64)}\nsize ${text.length}\n`,
  "too large": (text) => `${text}# ${"x".repeat(maxDocumentLength)}\n`,
} satisfies Record<string, (text: string) => string>;

const modes = [
  "--base origin/main",
  "--base origin/main --changed-since origin/main",
  "--changed-since origin/main",
] as const;
type Mode = (typeof modes)[number];

interface Result {
  /** Whether an error or a data loss fails the run. */
  readonly fails: boolean;
  readonly gaps: readonly string[];
}

/** The commits that fail or lose a claim, and need neither Helm nor kustomize. */
const recordings = ["kustomize-controller", "helm-controller", "argo-cd"]
  .flatMap((tool) => readRecordings(toRecordingFile(tool)))
  .filter(({ renderings = {} }) => Object.keys(renderings).length === 0)
  .filter(({ errors, before, after }) => errors.length > 0 || countClaims(after) < countClaims(before.objects));

function countClaims(objects: Recording["after"]): number {
  return objects.filter(({ kind }) => kind === "PersistentVolumeClaim").length;
}

/** A unit can have several gaps with the same cause. */
function countGaps({ gaps }: Result, gap: string): number {
  return gaps.filter((other) => other === gap).length;
}

function listSides({ commit, previousFiles }: Recording): Readonly<Record<"base" | "head", Files>> {
  return { base: commit.repository?.parent ?? { ...commit.files, ...previousFiles }, head: commit.files };
}

function check(
  { commit, before }: Recording,
  { base, head }: ReturnType<typeof listSides>,
  mode: Mode,
): Promise<Result> {
  const gitFiles = printGitDirectory(
    { url: "https://git.example.test/fleet.git", ...commit.repository, parent: base },
    head,
    "clone",
  );
  const files = {
    ...head,
    ...Object.fromEntries(Object.entries(gitFiles).map(([name, content]) => [path.join(".git", name), content])),
  };
  return withFiles(files, (cwd) =>
    withRecordedCluster(before, async ({ cluster, kubeconfig }) => {
      const clusterFlags = mode.includes("--base") ? [] : ["--kubeconfig", kubeconfig];
      const line = ["check -o json --fail-on data-loss", ...commit.checkArguments, mode, ...clusterFlags].join(" ");
      const { code, stdout } = await cli(line, { cwd, client: cluster, variables: { PATH: process.env.PATH ?? "" } });
      const { units = [] }: Partial<JsonReport> = JSON.parse(stdout || "{}");
      const gaps = units.flatMap(({ name, notChecked, objects }) =>
        [...notChecked, ...objects.filter(({ action }) => action === "notChecked")].map(
          ({ cause }) => `${name}: ${cause}`,
        ),
      );
      return { fails: code !== 0, gaps };
    }),
  );
}

/** Half of the draws take a file that the commit changes, since those carry its failure. */
const spoiledCommits = fc.constantFrom(...recordings.keys()).chain((index) =>
  fc.constantFrom("base" as const, "head" as const).chain((side) => {
    const sides = listSides(recordings[index] as Recording);
    const names = Object.keys(sides[side]).filter((name) => name.endsWith(".yaml"));
    const changedNames = names.filter((name) => sides.base[name] !== sides.head[name]);
    return fc.record({
      index: fc.constant(index),
      side: fc.constant(side),
      file: fc.oneof(fc.constantFrom(...names), fc.constantFrom(...(changedNames.length > 0 ? changedNames : names))),
      spoiler: fc.constantFrom(...(Object.keys(spoilers) as (keyof typeof spoilers)[])),
      mode: fc.constantFrom(...modes),
    });
  }),
);

test("a spoiled input never turns a failure or a data loss into a pass without a gap", {
  timeout: 300_000,
}, async () => {
  const intactResults = new Map<string, Promise<Result>>();
  await fc.assert(
    fc.property(fc.noBias(spoiledCommits), async ({ index, side, file, spoiler, mode }) => {
      const recording = recordings[index] as Recording;
      const sides = listSides(recording);
      const intact = await getOrCompute(intactResults, `${index} ${mode}`, () => check(recording, sides, mode));
      fc.pre(intact.fails);
      const spoiledFiles = { ...sides[side], [file]: spoilers[spoiler](sides[side][file] ?? "") };
      const spoiled = await check(recording, { ...sides, [side]: spoiledFiles }, mode);
      // A gap that the intact commit has too does not account for what was lost.
      const hasNewGap = spoiled.gaps.some((gap) => countGaps(spoiled, gap) > countGaps(intact, gap));
      expect(spoiled.fails || hasNewGap, nameCase(recording)).toBe(true);
    }),
    { numRuns: isShortRun ? 8 : 25, endOnFailure: true },
  );
});
