/**
 * The output of `kubectl ownership` in the guides is what it prints for their saved objects. After rewording, the
 * tests' `-u` updates the pages. After a change of a guide's steps, `node test/docs/record.ts GUIDE` records it on a
 * real server again. Each `check` also gives the same text and exit code on a terminal, in a pipe and in a pipeline.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { stripVTControlCharacters } from "node:util";
import { expect } from "vitest";
import { parse } from "yaml";
import type { CliEnvironment } from "../../server/cli/model.ts";
import { runCommandLine } from "../../server/cli/run.ts";
import type { Cluster, ClusterSurvey } from "../../server/io/cluster/ports.ts";
import { fromPlainJson, listAt, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { findBundledKind, listBundledKinds } from "../../shared/schema/bundled.ts";
import { liveCluster } from "../support/cluster.ts";
import { folderWith } from "../support/folder.ts";
import { copyExample, docsFolder, getLiveFolder, getPageFile, playGuide } from "./guide.ts";

type Variables = Readonly<Record<string, string>>;

interface Programs {
  readonly helm: string;
  readonly kubectl: string;
}

/** The folder that a guide's setup.sh packs with `helm package`. Only a real Helm can replay such a guide. */
export function findPackedChart(guide: string): string | undefined {
  const setup = readFileSync(path.join(docsFolder, "examples", guide, "setup.sh"), "utf8");
  return /^helm package (\S+)$/m.exec(setup)?.[1];
}

export async function expectRealOutput(guide: string, programs?: Programs): Promise<void> {
  const cwd = folderWith().root;
  copyExample(guide, cwd);
  // A guide without saved objects compares revisions, so its setup needs only Git.
  if (!existsSync(getLiveFolder(guide))) execFileSync("sh", ["-e", "setup.sh"], { cwd });
  const chart = findPackedChart(guide);
  if (programs !== undefined && chart !== undefined) execFileSync(programs.helm, ["package", chart], { cwd });
  const variables: Variables =
    programs === undefined
      ? {}
      : { KUBECTL_OWNERSHIP_HELM: programs.helm, KUBECTL_OWNERSHIP_KUBECTL: programs.kubectl };
  let replayedCount = 0;
  const page = await playGuide(guide, cwd, async ({ command, output, liveFile }) => {
    if (liveFile === undefined) return output;
    replayedCount++;
    const inPipe = await replayCommand(command, cwd, liveFile, { variables });
    if (command.startsWith("kubectl ownership check ") && !command.includes(" | "))
      for (const surroundings of [{ ...onTerminal, variables }, { variables: { ...variables, CI: "true" } }]) {
        const { code, output } = await replayCommand(command, cwd, liveFile, surroundings);
        expect([code, listWords(output)], command).toEqual([inPipe.code, listWords(inPipe.output)]);
      }
    return inPipe.output;
  });
  expect(replayedCount).toBeGreaterThan(0);
  await expect(page).toMatchFileSnapshot(getPageFile(guide));
}

/** Stderr is none, since its progress line is erased again. */
const onTerminal = { isStdoutTerminal: true, isStdinTerminal: true, columns: 60 };

/** What remains of an output without its colours and its wrapping. */
function listWords(output: string): readonly string[] {
  return stripVTControlCharacters(output).split(/\s+/);
}

/** Runs our command in this process. Of shell syntax it knows single quotes, `< FILE` and `| grep [-v] PATTERN`. */
async function replayCommand(
  command: string,
  cwd: string,
  liveFile: string,
  surroundings: Partial<CliEnvironment>,
): Promise<{ readonly code: number; readonly output: string }> {
  const [, line = "", inputFile, grepFlag, pattern] =
    /^kubectl ownership (.*?)(?: < (\S+))?(?: \| grep (?:(-[Ev]) )?(.*))?$/.exec(command) ?? [];
  const savedText = line.includes("--base") ? "" : readFileSync(liveFile, "utf8");
  const now = Math.max(0, ...(savedText.match(/(?<=time: "?)\d[^"\n]+/g) ?? []).map(Date.parse));
  let output = "";
  const print = (text: string): void => {
    output += text;
  };
  const printMatchingLines = (text: string): void => {
    const expression = new RegExp(unquote(pattern ?? ""));
    for (const printed of text.split(/(?<=\n)/)) if (expression.test(printed) !== (grepFlag === "-v")) print(printed);
  };
  const code = await runCommandLine((line.match(/'[^']*'|\S+/g) ?? []).map(unquote), {
    cwd,
    variables: {},
    isStdoutTerminal: false,
    stdout: printMatchingLines,
    stderr: print,
    stdin: async () => readFileSync(path.join(cwd, inputFile ?? expect.unreachable(`${command} has no input`))),
    now: () => now,
    cluster: async () => createSavedCluster(savedText, now),
    version: () => "1.2.3",
    ...surroundings,
  });
  return { code, output };
}

const unquote = (word: string): string => word.replace(/^'(.*)'$/, "$1");

/**
 * The context `prod` with the saved objects. `--live` would name the file in place of the context, unlike what a reader
 * sees.
 */
function createSavedCluster(savedText: string, now: number): Cluster {
  const objects = listAt(fromPlainJson(parse(savedText)), "items");
  const played = liveCluster(
    ({ kind, name }) =>
      objects.find((object) => stringAt(object, "kind") === kind && stringAt(object, "metadata", "name") === name),
    (apiVersion, kind) => {
      const bundled = findBundledKind(apiVersion, kind);
      return bundled && { ...bundled, resource: `${kind.toLowerCase()}s`, verbs: ["get", "patch"] };
    },
    now,
  );
  played.describeAs({ context: "prod" });
  return {
    ...played.cluster,
    openSurvey: () => createSavedSurvey(objects),
    findKindByName: async (_target, name) => listBundledKinds().find(({ kind }) => kind.toLowerCase() === name),
    listReleaseRevisions: async (_target, { name }) =>
      objects.flatMap((object) => {
        const getLabel = (key: string): string | undefined => stringAt(object, "metadata", "labels", key);
        const isRevision = getLabel("owner") === "helm" && getLabel("name") === name;
        return isRevision ? { number: Number(getLabel("version")), status: getLabel("status") ?? "" } : [];
      }),
  };
}

/** Serves the kinds of the saved objects, and lists their metadata for `audit`. */
function createSavedSurvey(objects: readonly Value[]): ClusterSurvey {
  const listObjectsOf = (kind: string): readonly Value[] =>
    objects.filter((object) => stringAt(object, "kind") === kind);
  const kinds = listBundledKinds()
    .filter(({ kind }) => listObjectsOf(kind).length > 0)
    .map(({ apiVersion, kind }) => ({
      apiVersion,
      kind,
      namespaced: true,
      resource: `${kind.toLowerCase()}s`,
      verbs: ["get", "list", "patch"],
    }));
  const kindNamesByApiVersion = new Map<string, Set<string>>();
  for (const { apiVersion, kind } of kinds)
    kindNamesByApiVersion.set(apiVersion, (kindNamesByApiVersion.get(apiVersion) ?? new Set<string>()).add(kind));
  return {
    discover: async () => ({ kinds, kindNamesByApiVersion, undiscoveredVersions: [] }),
    listMetadata: async ({ kind }, onPage) =>
      onPage(listObjectsOf(kind.kind).map((object) => new Map([["metadata", valueAt(object, "metadata") ?? null]]))),
  };
}
