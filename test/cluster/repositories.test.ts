/**
 * Whole repositories, deployed by the real tools: when they are first opened there is no finding at all, not even a
 * hint. After an edit, of the live object or of a file, there are exactly the findings that it causes.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { parseAllDocuments } from "yaml";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { alternativeCondition } from "../../shared/ownership/refusals/alternativeTrial.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import type { ClusterObject } from "./connect.ts";
import { define } from "./play.ts";
import { runControllers } from "./repositories/controllers.ts";
import { deploy } from "./repositories/deployers.ts";
import { type OpenRepository, openRepository } from "./repositories/editor.ts";
import { type Programs, programsIn } from "./repositories/programs.ts";
import {
  checkOut,
  type Expected,
  edited,
  expectationOf,
  type HandEdit,
  installedText,
  type Said,
} from "./repositories/repository.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const names = sampleInShortRun(
  "repositories",
  ["kubectl-client", "kubectl-server", "flux", "argocd-client", "argocd-server", "helm"],
  3,
);

/** A repository that was deployed and opened for the first time. */
interface Deployed {
  readonly expected: Expected;
  readonly folder: string;
  readonly programs: Programs;
  readonly first: JsonReport;
  readonly editor: OpenRepository;
  /** The files with objects that are compared. */
  readonly compared: readonly string[];
  end(): Promise<void>;
}

const deployed = new Map<string, Deployed>();

beforeAll(async () => {
  for (const document of parseAllDocuments(installedText())) {
    const object = document.toJS() as ClusterObject;
    await (object.kind === "CustomResourceDefinition" ? define(cluster, String(document)) : cluster.create(object));
  }
  await Promise.all(names.map(async (name) => deployed.set(name, await deployAndLook(name))));
}, 300_000);
afterAll(() => Promise.all([...deployed.values()].map(({ end }) => end())));

async function deployAndLook(name: string): Promise<Deployed> {
  const expected = expectationOf(name);
  const { folder, files, remove } = checkOut(name);
  const programs = programsIn(folder, cluster, inject("deployers"));
  for (const step of expected.applied) await runControllers(cluster, await deploy(step, folder, programs));
  await editByHand(programs, expected.unremarkable);
  // Each deployer applies again after controllers and users have written.
  for (const step of expected.applied) await deploy(step, folder, programs);
  await programs.must("git", ["init", "--quiet"]);
  await programs.must("git", ["add", "--all"]);
  await programs.must("git", ["commit", "--quiet", "--message=first"]);
  const first = await check(programs);
  const compared = [...new Set(first.objects.map(({ file }) => file))];
  const editor = await openRepository(folder, files(), cluster.kubeconfig);
  const end = async (): Promise<void> => {
    await editor.close();
    remove();
  };
  return { expected, folder, programs, first, editor, compared, end };
}

async function check(programs: Programs): Promise<JsonReport> {
  const { stdout, stderr } = await programs.run("check", ["-R", "-f", ".", "-o", "json"]);
  if (stdout === "") throw new Error(stderr);
  return JSON.parse(stdout);
}

async function editByHand(programs: Programs, edits: readonly HandEdit[]): Promise<void> {
  for (const { kubectl, edit } of edits) {
    await programs.must("kubectl", kubectl, {
      environment: edit === undefined ? {} : { KUBE_EDITOR: `sed -i '${edit}'` },
    });
  }
}

describe.each(names)("%s", (name) => {
  let it: Deployed;
  beforeAll(() => {
    it = deployed.get(name) as Deployed;
  });

  test("no finding when it is first opened", async () => {
    const { first, compared, editor, expected } = it;
    expect(first.findings.map(({ file, message }) => `${file}: ${message}`)).toEqual([]);
    expect(first.summary).toMatchObject({ compared: first.objects.length });
    expect(await editor.squiggles(compared)).toEqual([]);
    const restless = first.objects.filter(({ verdict }) => verdict !== "unchanged");
    expect(restless.map(({ object }) => object.name)).toEqual(expected.filledInLater ?? []);
  });

  test("field managers are inferred", () => {
    const wrong = it.first.objects.filter(({ file, object, as }) => {
      const wanted = it.expected.as.find(
        ({ path, kind }) => file.startsWith(path) && (kind ?? object.kind) === object.kind,
      );
      return as.manager !== wanted?.manager || as.with !== (wanted.with ?? null) || as.force !== (wanted.force ?? null);
    });
    expect(wrong).toEqual([]);
  });

  test("files that are not applied verbatim are skipped", () => {
    const said = new Set(it.first.leftOut.map(({ file, reason }) => JSON.stringify({ file, reason })));
    expect([...said].map((one) => JSON.parse(one))).toEqual(it.expected.leftOut);
  });

  // Only there is the deployer a guess, since Helm applies no rendered files.
  if (name === "helm")
    test("kubectl conflicts on exactly the files whose verdict names that condition", async () => {
      const { first, programs, compared } = it;
      const conflictingFiles: string[] = [];
      for (const file of compared) {
        const namespace = file.startsWith("rendered/staging/") ? "blog-staging" : "blog";
        const args = ["apply", "--server-side", "--dry-run=server", "-n", namespace, "-f", file];
        if ((await programs.run("kubectl", args)).stderr.includes("Apply failed")) conflictingFiles.push(file);
      }
      const conditional = first.leftOut.filter(({ reason }) => reason.endsWith(alternativeCondition));
      expect(conflictingFiles).not.toEqual([]);
      expect(conflictingFiles.toSorted()).toEqual(conditional.map(({ file }) => file).toSorted());
    });

  test("unsaved edits give the expected diagnostics", async () => {
    const { editor, expected, folder, compared } = it;
    for (const edit of expected.inFiles) await editor.change(edit.file, (text) => edited(text, edit));
    const wanted = sortMessages(expected.afterInFiles);
    await editor.squigglesUntil(compared, (found) => isDeepStrictEqual(sortMessages(found), wanted));
    for (const { file } of expected.inFiles) await editor.change(file, () => readFileSync(join(folder, file), "utf8"));
  });

  test("edits on disk give the expected findings", async () => {
    const { expected, folder, programs } = it;
    for (const edit of expected.inFiles) {
      const file = join(folder, edit.file);
      writeFileSync(file, edited(readFileSync(file, "utf8"), edit));
    }
    const { findings } = await check(programs);
    await programs.must("git", ["checkout", "--quiet", "."]);
    expect(sortMessages(findings.map(({ file, code, path }) => ({ file, code, path })))).toEqual(
      sortMessages(expected.afterInFilesOnDisk ?? expected.afterInFiles),
    );
  });

  test("manual cluster edits give the expected findings", async () => {
    await editByHand(it.programs, it.expected.byHand);
    const { findings } = await check(it.programs);
    const said = findings.map(({ file, code, path, managers }) => ({
      file,
      code,
      path,
      managers: managers.map(({ manager }) => manager),
    }));
    expect(sortMessages(said)).toEqual(sortMessages(it.expected.afterByHand));
  });

  test("the real deployers then behave as predicted", async () => {
    const { expected, folder, programs } = it;
    const refusals: string[] = [];
    for (const step of expected.applied) {
      await deploy(step, folder, programs).catch((error: unknown) => refusals.push(String(error)));
    }
    if (expected.refused.length === 0) expect(refusals).toEqual([]);
    for (const words of expected.refused) expect(refusals.join("\n")).toContain(words);
    for (const { kubectl, says } of expected.afterwards) expect(await programs.must("kubectl", kubectl)).toBe(says);
  });
});

/** Sorted, because the order of messages doesn't matter. */
function sortMessages(said: readonly Said[]): readonly Said[] {
  return said.toSorted((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b)));
}
