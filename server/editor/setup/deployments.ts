/** Works out what a deploy command deploys, in the terms of `.field-ownership.yaml`. */

import path from "node:path";
import type { HelmDeployCommand, KubectlDeployCommand, SetValue } from "../../../shared/deployCommand/command.ts";
import type { Word } from "../../../shared/deployCommand/flagSyntax.ts";
import { isStorableFlag } from "../../../shared/deployCommand/storedFlags.ts";
import { hideLogin, looksSecret } from "../../../shared/masking/commandValues.ts";
import { findChartFile } from "../../desiredState/deployers/public.ts";
import { listFlagAssignments } from "../../desiredState/render/public.ts";
import { findPostRendererFolder, findStats, isWithin, parseChartReference } from "../../io/files/public.ts";
import type { FoundCommand } from "./scripts/findCommands.ts";
import { unknownMark } from "./scripts/variables.ts";
import { toDottedKey } from "./valueDigests.ts";

/** Its paths are absolute. The command's context and kubeconfig are left out: a workspace must not choose them. */
export type ProposedDeployment = ReleaseDeployment | ManifestDeployment;

export interface ReleaseDeployment {
  readonly kind: "release";
  readonly release: string;
  /** These two may be unknown, since the cluster can supply them. */
  readonly namespace: Word | undefined;
  readonly version: Word | undefined;
  readonly chart: { readonly path: string } | { readonly reference: string };
  readonly valuesFiles: readonly string[];
  readonly helmFlags: readonly string[];
  readonly unknownValues: readonly string[];
}

export interface ManifestDeployment extends Pick<KubectlDeployCommand, "isServerSide" | "forcesConflicts"> {
  readonly kind: "manifests";
  readonly inputs: readonly ManifestInput[];
  readonly namespace: string | undefined;
  readonly manager: string | undefined;
}

export interface ManifestInput {
  readonly kind: "file" | "folder" | "tree" | "kustomization";
  readonly path: string;
}

/** `problem` ends the sentence "This command can't be used: …". */
export type DeploymentOrProblem = ProposedDeployment | { readonly kind: "unusable"; readonly problem: string };

export async function resolveDeployment(found: FoundCommand, root: string): Promise<DeploymentOrProblem> {
  const { command, folders } = found;
  const problem = findProblem(found);
  if (problem !== undefined) return { kind: "unusable", problem };
  for (const folder of folders) {
    const locate: Locator = async (word, toFile = (given) => given) => {
      const file = path.resolve(folder, word.text);
      return isWithin(file, root) && (await findStats(toFile(file))) !== undefined ? file : undefined;
    };
    const deployment = await (command.action === "apply"
      ? resolveManifests(command, locate)
      : resolveRelease(command, locate, folder, found.repositories));
    if (deployment !== undefined) return deployment;
  }
  return { kind: "unusable", problem: "its files are not in this workspace" };
}

/** Returns the absolute path of a word, if that or `toFile` of it exists in the workspace. */
type Locator = (word: Word, toFile?: (given: string) => string) => Promise<string | undefined>;

function findProblem({ command }: FoundCommand): string | undefined {
  const [flag] = [...command.unknownFlags, ...command.unmodelledFlags];
  if (flag !== undefined) return `the effect of ${flag} is not predicted`;
  if (command.isDryRun) return "it is a dry run";
  // Unknown arguments of Helm are mostly values, and leave the release and the chart as they are.
  if (command.problems.some(({ kind }) => command.action === "apply" || kind !== "unknownArguments"))
    return "it has too few or too many arguments, or an invalid one";
  const essentials =
    command.action === "apply"
      ? [command.namespace, command.fieldManager, command.kustomization]
      : [command.release, command.chart, command.repo];
  if (essentials.some((word) => word?.isUnknown)) return "replace its variables with their values";
  const postRenderer = command.action === "apply" ? undefined : command.postRenderer;
  const args = postRenderer?.args.map(({ text }) => text) ?? [];
  return postRenderer && findPostRendererFolder(postRenderer.program.text, args) === undefined
    ? "its post-renderer is not run here"
    : undefined;
}

async function resolveManifests(
  command: KubectlDeployCommand,
  locate: Locator,
): Promise<ManifestDeployment | undefined> {
  const { files, kustomization, isRecursive, namespace, fieldManager, isServerSide, forcesConflicts } = command;
  const inputs: ManifestInput[] = [];
  for (const word of kustomization === undefined ? files : [kustomization]) {
    const file = await locate(word);
    if (file === undefined) continue;
    const folderKind = kustomization !== undefined ? "kustomization" : isRecursive ? "tree" : "folder";
    inputs.push({ kind: (await findStats(file))?.isDirectory() ? folderKind : "file", path: file });
  }
  const options = { namespace: namespace?.text, manager: fieldManager?.text, isServerSide, forcesConflicts };
  return inputs.length === 0 ? undefined : { kind: "manifests", inputs, ...options };
}

async function resolveRelease(
  command: HelmDeployCommand,
  locate: Locator,
  folder: string,
  repositories: FoundCommand["repositories"],
): Promise<ReleaseDeployment | undefined> {
  const { release, chart: chartWord, namespace, version, repo } = command;
  if (release === undefined || chartWord === undefined) return undefined;
  const isReadable = ({ text, isUnknown }: Word): boolean => !isUnknown && text !== "-" && !text.includes("://");
  const locatedFiles = await Promise.all(command.valuesFiles.filter(isReadable).map((word) => locate(word)));
  const valuesFiles = locatedFiles.filter((file) => file !== undefined);
  const chartPath = repo === undefined ? await locate(chartWord, findChartFile) : undefined;
  const reference = chartPath === undefined ? toChartReference(chartWord.text, repo, folder, repositories) : undefined;
  const chart = chartPath !== undefined ? { path: chartPath } : reference !== undefined ? { reference } : undefined;
  // A values file may be missing because Git ignores it. With none of its files here, the folder is the wrong one.
  if (chart === undefined || (chartPath === undefined && valuesFiles.length === 0)) return undefined;
  const assignments = command.setValues.flatMap(listAssignments);
  const unknownKeys = new Set(assignments.filter(({ flag }) => flag === undefined).map(({ key }) => key));
  // A list is unknown as a whole, so the flags for its other items go too.
  const valueFlags = assignments.flatMap(({ key, flag }) => (flag === undefined || unknownKeys.has(key) ? [] : flag));
  const lacksValues = valuesFiles.length < command.valuesFiles.length || command.problems.length > 0;
  return {
    kind: "release",
    release: release.text,
    namespace,
    version: version ?? (command.allowsPrerelease ? { text: ">0.0.0-0" } : undefined),
    chart,
    valuesFiles,
    helmFlags: [...valueFlags, ...listOtherFlags(command)],
    unknownValues: lacksValues ? [anyKey] : [...unknownKeys],
  };
}

/** In `unknownValues`: any value may be set at deploy time. */
export const anyKey = "*";

/** Uses the repository's address where it is known, since the user's Helm may not have its name. */
function toChartReference(
  chart: string,
  repo: Word | undefined,
  folder: string,
  repositories: FoundCommand["repositories"],
): string | undefined {
  const parts = repo === undefined ? parseChartReference(chart, folder) : { repository: repo.text, chart };
  if (parts === undefined) return undefined;
  const address = repo?.text ?? repositories.get(parts.repository);
  if (address === undefined) return hideLogin(chart);
  return `${hideLogin(address).replace(/\/$/, "")}/${parts.chart}`;
}

interface ValueAssignment {
  /** The dotted key, up to its first list index. */
  readonly key: string;
  /** Absent if the value is not known, or must not be stored. */
  readonly flag?: string;
}

function listAssignments({ flag, assignments: { text } }: SetValue): readonly ValueAssignment[] {
  const assignments = listFlagAssignments([`--${flag}=${text}`]);
  if (assignments.length === 0) return [{ key: anyKey }];
  return assignments.map(({ keys, source, text: value }) => {
    const dottedKey = toDottedKey(keys);
    const key = dottedKey === "" || dottedKey.includes(unknownMark) ? anyKey : dottedKey;
    const name = source.slice(0, source.indexOf("="));
    const isStorable = flag !== "set-file" && !source.includes(unknownMark) && !looksSecret(name, value);
    return isStorable ? { key, flag: `--${flag}=${source}` } : { key };
  });
}

function listOtherFlags({ flags, setValues }: HelmDeployCommand): readonly string[] {
  const isOther = (name: string): boolean => isStorableFlag(name) && !setValues.some(({ flag }) => flag === name);
  return flags
    .filter(({ flag }) => isOther(flag.name))
    .map(({ flag, value }) => {
      const isSwitchedOn = value.text === "true" && flag.name !== "server-side";
      return isSwitchedOn ? `--${flag.name}` : `--${flag.name}=${value.text}`;
    });
}
