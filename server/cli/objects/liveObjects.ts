/**
 * Reads the live objects for `blame` and `extract`. They are selected by name, by type and labels or by manifests, or
 * passed as saved objects with managedFields.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import { matchesLabelSelector } from "../../../shared/manifest/labelSelector.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import { collectSecrets, type Secrets } from "../../../shared/masking/hiddenValues.ts";
import { hasSecretKind, maskSecret } from "../../../shared/masking/maskSecret.ts";
import type { LiveLookupResult, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findChangeOfLastApply } from "../../../shared/ownership/prediction/admission/lastApply.ts";
import { describeLiveSource, formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { toSavedAnswer } from "../../applyPlan/liveState/public.ts";
import { explainNoLiveObject } from "../../applyPlan/queries/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import type { LiveObjectWithSchema } from "../../checks/printers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { failWith } from "../exitCode.ts";
import { type ClusterFlags, defaultCheckOptions } from "../flags/arguments.ts";
import { clusterFlags, selectorFlags } from "../flags/flagGroups.ts";
import type { FlagGroup } from "../flags/flags.ts";
import { planInputs } from "../inputs/planInputs.ts";
import { type CliEnvironment, exitCodes } from "../model.ts";
import { printLine } from "../terminal/printable.ts";
import { type DumpedObject, readFilesOrDump } from "./dumpFiles.ts";
import { readManagerNames } from "./managerNames.ts";
import { type NamedObjects, openSessionForNamedObjects, stubManifestUri } from "./namedObjects.ts";
import { type ObjectSelection, readObjectSelection } from "./objectSelection.ts";
import { listObjectsOfTypes, type TypeQuery } from "./objectsOfType.ts";
import { type ObjectSourceOptions, readOfflineObjects } from "./offlineObjects.ts";
import { readSecretsBeside } from "./secretReader.ts";

export interface LiveObjectOptions extends ClusterFlags {
  readonly selection: ObjectSelection;
  readonly recursive: boolean;
}

export const liveObjectFlags: FlagGroup<LiveObjectOptions> = {
  flags: [
    {
      name: "filename",
      short: "f",
      value: "PATH",
      description: "manifests, or a dump made with --show-managed-fields; - for stdin",
    },
    { name: "recursive", short: "R", description: "include subfolders" },
    ...selectorFlags.flags,
    ...clusterFlags.flags,
  ],
  read: (parsedFlags) => ({
    selection: readObjectSelection(parsedFlags),
    recursive: parsedFlags.getBoolean("recursive"),
    ...clusterFlags.read(parsedFlags),
  }),
};

/** `key` has the namespace that the object gets, which its manifest may lack. */
type ObjectSnapshot = Snapshot & { readonly key: ObjectKey };

interface LiveObjectsResult {
  readonly objects: readonly LiveObjectWithSchema[];
  readonly exitCode: number;
  /** All objects of the dump, if one was read. */
  readonly savedObjects?: readonly Value[];
  /** The values of the Secrets in the manifests, if those select the objects. */
  readonly secrets?: Secrets;
}

/**
 * Reads the live objects that the options select, and the secrets to hide in them. Reports on stderr each object that
 * could not be read. If the Secrets could not be read, there are no objects.
 */
export async function readLiveObjects(
  options: LiveObjectOptions,
  environment: CliEnvironment,
): Promise<Required<Omit<LiveObjectsResult, "savedObjects">>> {
  const { objects, exitCode, savedObjects = [], secrets = [] } = await readSelectedObjects(options, environment);
  const sourced = objects.map(({ live: { live, source } }) => ({ object: live.object, source }));
  const beside = await readSecretsBeside(sourced, savedObjects, options, environment);
  return "problem" in beside
    ? { ...fail(environment, beside.problem, exitCodes.unreachable), secrets: [] }
    : { objects, exitCode, secrets: [...secrets, ...beside.secrets] };
}

async function readSelectedObjects(
  options: LiveObjectOptions,
  environment: CliEnvironment,
): Promise<LiveObjectsResult> {
  const { selection } = options;
  if (selection.by === "file") return readObjectsOfFiles(selection, options, environment);
  const offlineObjects = await readOfflineObjects(options, environment);
  if ("problem" in offlineObjects) return fail(environment, offlineObjects.problem);
  const result = await (selection.by === "name"
    ? readNamedObjects(selection, { ...options, offlineObjects }, environment)
    : readObjectsOfTypes(selection, { ...options, offlineObjects }, environment));
  // What was skipped does not matter once every named object is found.
  if (selection.by === "type" || result.exitCode !== exitCodes.clean)
    for (const warning of offlineObjects.warnings) printLine(environment.stderr, warning);
  return { ...result, savedObjects: offlineObjects.savedObjects };
}

function fail(environment: CliEnvironment, problem: string, exitCode: number = exitCodes.usage): LiveObjectsResult {
  return { objects: [], exitCode: failWith(environment, problem, exitCode) };
}

async function takeSnapshots(
  named: NamedObjects,
  options: ObjectSourceOptions & { readonly isOffline?: boolean },
  environment: CliEnvironment,
): Promise<readonly ObjectSnapshot[] | { readonly problem: string; readonly exitCode?: number }> {
  const session = await openSessionForNamedObjects(named, options, environment);
  if ("problem" in session) return session;
  const plans = await session.getPlans(stubManifestUri, { snapshots: true }).finally(() => session.dispose());
  const names = await readManagerNames(environment);
  return listSnapshots(plans).map((snapshot) => ({ ...snapshot, names }));
}

async function readNamedObjects(
  named: NamedObjects,
  options: ObjectSourceOptions,
  environment: CliEnvironment,
): Promise<LiveObjectsResult> {
  const snapshots = await takeSnapshots(named, options, environment);
  return "problem" in snapshots
    ? fail(environment, snapshots.problem, snapshots.exitCode)
    : collectLiveObjects(snapshots, options, environment);
}

async function readObjectsOfTypes(
  query: TypeQuery,
  options: ObjectSourceOptions,
  environment: CliEnvironment,
): Promise<LiveObjectsResult> {
  const { objects: listed, failures, place } = await listObjectsOfTypes(query, options, environment);
  const failureCodes = failures.map(({ problem, exitCode }) => failWith(environment, problem, exitCode));
  if (failureCodes.includes(exitCodes.usage)) return { objects: [], exitCode: exitCodes.usage };
  const snapshots = listed.length === 0 ? [] : await takeSnapshots({ objects: listed }, options, environment);
  if ("problem" in snapshots) return fail(environment, snapshots.problem);
  // An object that was deleted since the list is no longer selected.
  const remaining = snapshots.filter(({ live }) => live.state !== "absent");
  if (remaining.length + failures.length === 0) {
    const typeList = query.types.join(",");
    const selection = query.selector === undefined ? typeList : `${typeList} with ${query.selector}`;
    return fail(environment, `found no ${selection} in ${place}`, exitCodes.findings);
  }
  const { objects, exitCode } = collectLiveObjects(remaining, options, environment);
  return { objects, exitCode: Math.max(exitCode, ...failureCodes) };
}

/** As in kubectl, the selector applies to the labels in the files. */
async function readObjectsOfFiles(
  selection: Extract<ObjectSelection, { readonly by: "file" }>,
  options: LiveObjectOptions,
  environment: CliEnvironment,
): Promise<LiveObjectsResult> {
  const { inputs: paths, selector = "" } = selection;
  const { recursive } = options;
  const { files, contents, dump } = await readFilesOrDump(paths, recursive, environment);
  if (files.problems[0] !== undefined) return fail(environment, files.problems[0]);
  const isSelected = ({ value }: { readonly value: Value }): boolean => matchesLabelSelector(selector, value) === true;
  const failForSelector = (): LiveObjectsResult =>
    fail(environment, `found no object with ${selector} in the files`, exitCodes.findings);

  if (dump !== undefined) {
    for (const warning of dump.warnings) printLine(environment.stderr, warning);
    const selectedObjects = dump.objects.filter(isSelected);
    if (selectedObjects.length === 0) return failForSelector();
    const savedObjects = dump.objects.map(({ value }) => value);
    return { ...(await readSavedObjects(selectedObjects, options, environment)), savedObjects };
  }
  // A template has syntax errors too, but is left to the plan.
  const brokenFile = contents.find(
    ({ input, syntaxError, otherCount }) =>
      (syntaxError !== undefined || otherCount > 0) &&
      splitDocuments(input.text).some((document) => parseDocument(document.text).kind === "broken"),
  );
  if (brokenFile !== undefined) return fail(environment, `${brokenFile.input.name} does not parse`);
  const planRun = await planInputs({ ...options, ...defaultCheckOptions, inputs: paths, recursive }, environment, {
    snapshots: true,
  });
  if (planRun === undefined) return { objects: [], exitCode: exitCodes.usage };
  if (planRun.plans.every(({ objects }) => objects.length === 0))
    return fail(environment, "no Kubernetes object was found");
  const allSnapshots = listSnapshots(planRun.plans);
  const snapshots = allSnapshots.filter(({ object }) => isSelected(object));
  if (snapshots.length === 0 && selector !== "") return failForSelector();
  const offlineObjects = await readOfflineObjects({ ...options, inputs: paths }, environment);
  if ("problem" in offlineObjects) return fail(environment, offlineObjects.problem);
  return {
    ...collectLiveObjects(snapshots, options, environment),
    savedObjects: offlineObjects.savedObjects,
    secrets: allSnapshots.flatMap(({ object }) => (hasSecretKind(object.value) ? collectSecrets(object.value) : [])),
  };
}

/** Uses the objects of `-f` as the live objects. The session supplies only their schemas. */
async function readSavedObjects(
  savedObjects: readonly DumpedObject[],
  options: ClusterFlags,
  environment: CliEnvironment,
): Promise<LiveObjectsResult> {
  const snapshots = await takeSnapshots(
    { objects: savedObjects.map(({ value }) => value) },
    { ...options, isOffline: true },
    environment,
  );
  if ("problem" in snapshots) return fail(environment, snapshots.problem);
  const identify = (object: Value): string => JSON.stringify(readObjectKey(object));
  const snapshotsById = new Map(snapshots.map((snapshot) => [identify(snapshot.object.value), snapshot]));
  const objects: LiveObjectWithSchema[] = [];
  for (const { file, value } of savedObjects) {
    const snapshot = snapshotsById.get(identify(value));
    const live = toSavedAnswer(maskSecret(value, hashWithProcessKey), file, Number.NaN);
    if (snapshot !== undefined && live.state === "live") objects.push(toLiveObject({ ...snapshot, live }));
    else {
      const reason = live.state === "live" ? "cannot be read as an object" : "has no managedFields";
      printLine(environment.stderr, `warning: ${formatObjectKey(readObjectKey(value))} in ${file} ${reason}`);
    }
  }
  return { objects, exitCode: exitCodes.clean };
}

function toLiveObject(snapshot: Snapshot & Pick<LiveObjectWithSchema, "live">): LiveObjectWithSchema {
  return { ...snapshot, findAdmissionChange: (path) => findChangeOfLastApply(snapshot, path) };
}

function listSnapshots(plans: readonly Plan[]): readonly ObjectSnapshot[] {
  return plans
    .flatMap((plan) => plan.objects)
    .flatMap(({ snapshot, object }) => (snapshot === undefined ? [] : { ...snapshot, key: object }));
}

function collectLiveObjects(
  snapshots: readonly ObjectSnapshot[],
  options: ClusterFlags,
  { stderr }: CliEnvironment,
): LiveObjectsResult {
  const objects: LiveObjectWithSchema[] = [];
  let exitCode: number = exitCodes.clean;
  for (const snapshot of snapshots) {
    const { live, key } = snapshot;
    if (live.state === "live") {
      objects.push(toLiveObject({ ...snapshot, live }));
      continue;
    }
    printLine(stderr, `error: ${describeMissingLiveObject(live, formatObjectKey(key))}`);
    exitCode = Math.max(
      exitCode,
      live.state === "absent" || options.live !== undefined ? exitCodes.findings : exitCodes.unreachable,
    );
  }
  return { objects, exitCode };
}

function describeMissingLiveObject(live: LiveLookupResult, name: string): string {
  if ("live" in live) return `${name} was saved without --show-managed-fields`;
  if (live.state === "absent")
    return `${name} was not found in ${describeLiveSource(live.source)}. Check its name, -n and --context`;
  return explainNoLiveObject(live, name).problem;
}
