/** The `explain-write` command: predicts how a write request would change a live object and its field ownership. */

import type { MaskingOptions } from "../../../shared/masking/hiddenValues.ts";
import { deriveManagerFromUserAgent, type WriteRequest } from "../../../shared/ownership/consequences/predictWrite.ts";
import { hideWrite, noSecrets } from "../../applyPlan/masking/public.ts";
import { parseRequestBody } from "../../applyPlan/queries/public.ts";
import { failWith } from "../exitCode.ts";
import type { CheckOptions, ClusterFlags } from "../flags/arguments.ts";
import { clusterFlags, createOutputFlags, managerFlags } from "../flags/flagGroups.ts";
import { type CliCommand, combineFlags, type ParsedFlags, UsageError } from "../flags/flags.ts";
import { maskingFlags } from "../flags/maskingFlags.ts";
import { readInputs } from "../inputs/inputs.ts";
import { type CliEnvironment, exitCodes } from "../model.ts";
import {
  openSessionForNamedObjects,
  type ReleaseReadFlags,
  releaseReadFlags,
  stubManifestUri,
} from "../objects/namedObjects.ts";
import { readOfflineObjects } from "../objects/offlineObjects.ts";
import { readSecretsBeside } from "../objects/secretReader.ts";
import { formatWriteReport } from "../reports/writeReport.ts";

/** The options of `explain-write`, which describe the request. */
interface ExplainWriteOptions
  extends ClusterFlags,
    ReleaseReadFlags,
    MaskingOptions,
    Pick<CheckOptions, "output">,
    Omit<WriteRequest, "body" | "manager"> {
  /** The target, such as "deployment/web"; undefined if the body names it. */
  readonly object: string | undefined;
  /** The text of the body, or the name of the file that holds it. */
  readonly body: { readonly text: string } | { readonly file: string };
  /** The field manager; defaults to that of the equivalent kubectl command. */
  readonly manager: string | undefined;
}

const sharedFlags = combineFlags(
  managerFlags,
  clusterFlags,
  releaseReadFlags,
  maskingFlags,
  createOutputFlags("text", "json"),
);

const patchTypes = ["strategic", "merge", "json", "apply"] as const;
const subresources = ["status", "scale"] as const;

export const explainWriteCommand: CliCommand<ExplainWriteOptions> = {
  name: "explain-write",
  summary: "Show what a patch or an update will do, and whose fields it takes",
  usage: "TYPE/NAME (-p PATCH | --patch-file FILE | --replace-file FILE) [flags]",
  completion: "objects",
  examples: {
    "Preview a kubectl patch": `deployment/web -p '{"spec":{"replicas":5}}'`,
    "Preview a controller's update": "--replace-file web.yaml --field-manager my-operator",
  },
  notes: "Exit codes: 0 the write will succeed, 1 it will fail, 2 bad usage or input, 3 no answer or no permission.",
  flags: [
    { name: "patch", short: "p", value: "PATCH", description: "the patch" },
    { name: "patch-file", value: "FILE", description: "a file with the patch" },
    { name: "replace-file", value: "FILE", description: "a file with the whole object (PUT)" },
    {
      name: "type",
      value: "TYPE",
      completion: patchTypes,
      description: `the patch type: ${patchTypes.join(", ")} (default: strategic)`,
    },
    { name: "subresource", value: "NAME", completion: subresources, description: subresources.join(" or ") },
    { name: "user-agent", value: "TEXT", description: "the User-Agent of a client that sends no field manager" },
    ...sharedFlags.flags,
  ],
  read: readExplainWriteOptions,
  run: runExplainWrite,
};

function readExplainWriteOptions(parsedFlags: ParsedFlags): ExplainWriteOptions {
  const { fieldManager, forceConflicts, ...options } = sharedFlags.read(parsedFlags);
  const bodyFlagValues = ["patch", "patch-file", "replace-file"].map((name) => parsedFlags.getString(name));
  if (bodyFlagValues.filter((body) => body !== undefined).length !== 1)
    throw new UsageError("describe the write with one of --patch-file FILE, -p PATCH and --replace-file FILE");
  if (parsedFlags.positionals.length > 2) throw new UsageError("one object at a time: pass TYPE/NAME");
  const [patch, patchFile, replaceFile] = bodyFlagValues;
  const file = patchFile ?? replaceFile;
  const patchType = parsedFlags.getChoice("type", patchTypes) ?? "strategic";
  const userAgent = parsedFlags.getString("user-agent");
  return {
    ...options,
    object: parsedFlags.positionals.length === 0 ? undefined : parsedFlags.positionals.join("/"),
    how: replaceFile === undefined ? patchType : "replace",
    subresource: parsedFlags.getChoice("subresource", subresources) ?? "",
    body: file === undefined ? { text: patch ?? "" } : { file },
    manager: fieldManager ?? (userAgent === undefined ? undefined : deriveManagerFromUserAgent(userAgent)),
    force: forceConflicts,
  };
}

/** Predicts the write, prints the report and returns the exit code. */
async function runExplainWrite(options: ExplainWriteOptions, environment: CliEnvironment): Promise<number> {
  const bodyInputs =
    "file" in options.body
      ? await readInputs([options.body.file], environment)
      : { inputs: [options.body], problems: [] };
  const [problem] = bodyInputs.problems;
  if (problem !== undefined) return failWith(environment, problem);
  const [{ text } = { text: "" }, ...extraInputs] = bodyInputs.inputs;
  if (extraInputs.length > 0) return failWith(environment, "one write at a time: pass a file, not a folder");
  const parsedBody = parseRequestBody(text);
  if ("problem" in parsedBody) return failWith(environment, `the request body can't be read: ${parsedBody.problem}`);

  const offlineObjects = await readOfflineObjects(options, environment);
  if ("problem" in offlineObjects) return failWith(environment, offlineObjects.problem);
  const session = await openSessionForNamedObjects(
    options.object === undefined ? { objects: [parsedBody.body] } : { references: [options.object] },
    { ...options, offlineObjects },
    environment,
  );
  if ("problem" in session) return failWith(environment, session.problem, session.exitCode);
  try {
    const { how, subresource, force, manager = defaultManagerByWriteType[how] } = options;
    const explainedWrite = await session.explainWriteAt(stubManifestUri, 0, { how, subresource, force, manager, text });
    if ("problem" in explainedWrite) return failWith(environment, explainedWrite.problem, exitCodes.unreachable);
    const { snapshot, explanation } = explainedWrite;
    const { live } = snapshot;
    const liveObjects = "live" in live ? [{ object: live.live.object, source: live.source }] : [];
    const beside = await readSecretsBeside(liveObjects, offlineObjects.savedObjects, options, environment);
    if ("problem" in beside) return failWith(environment, beside.problem, exitCodes.unreachable);
    const hidden = hideWrite(snapshot, explanation, options, { ...noSecrets, live: beside.secrets });
    environment.stdout(formatWriteReport({ snapshot, explanation: hidden }, options));
    return explanation.refusal === undefined ? exitCodes.clean : exitCodes.findings;
  } finally {
    session.dispose();
  }
}

const defaultManagerByWriteType: Readonly<Record<WriteRequest["how"], string>> = {
  replace: "kubectl-replace",
  apply: "kubectl",
  merge: "kubectl-patch",
  strategic: "kubectl-patch",
  json: "kubectl-patch",
};
