/**
 * Reads the live objects for `blame` and `extract`. They are identified by TYPE/NAME or by manifests, or passed as saved objects with
 * managedFields.
 */

import { stringAt, valueAt } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { maskSecret } from "../../shared/ownership/secrets.ts";
import type { LiveLookupResult } from "../../shared/ownership/snapshot.ts";
import { describeLiveSource, formatObjectKey } from "../../shared/ownership/words.ts";
import type { LiveObjectWithSchema } from "../checks/printers/public.ts";
import { hashWithProcessKey } from "../io/files/processDigest.ts";
import { toSavedAnswer } from "../unit/liveState/public.ts";
import { explainNoLiveObject } from "../unit/queries/public.ts";
import type { Plan } from "../unit/types/public.ts";
import { type ClusterOptions, defaultCheckOptions } from "./arguments.ts";
import { failWith } from "./exitCode.ts";
import { clusterFlags } from "./flagGroups.ts";
import { type FlagGroup, UsageError } from "./flags.ts";
import { readInputs } from "./inputs.ts";
import { readManagerNames } from "./managerNames.ts";
import { type CliEnvironment, exitCodes } from "./model.ts";
import { openSessionForNamedObjects, stubManifestUri } from "./namedObjects.ts";
import { planInputs } from "./planInputs.ts";
import { printLine } from "./printable.ts";

export interface LiveObjectOptions extends ClusterOptions {
  readonly objectReference: string | undefined;
  readonly inputs: readonly string[];
}

export const liveObjectFlags: FlagGroup<LiveObjectOptions> = {
  flags: [
    { name: "filename", short: "f", value: "PATH", description: "manifests, or objects saved with --show-managed-fields; - for stdin" },
    ...clusterFlags.flags,
  ],
  read(parsedFlags) {
    const [inputs, reference] = [parsedFlags.list("filename"), parsedFlags.positionals.join("/") || undefined];
    if ((reference === undefined) === (inputs.length === 0)) throw new UsageError("give either TYPE/NAME or -f FILE");
    return { ...clusterFlags.read(parsedFlags), inputs, objectReference: reference };
  },
};

interface LiveObjectsResult {
  readonly objects: readonly LiveObjectWithSchema[];
  readonly exitCode: number;
}

/** Reads the live objects that the options select, and reports on stderr each one that could not be read. */
export async function readLiveObjects(options: LiveObjectOptions, environment: CliEnvironment): Promise<LiveObjectsResult> {
  const fail = (problem: string): LiveObjectsResult => ({ objects: [], exitCode: failWith(environment, problem) });
  const { inputs, problems } = await readInputs(options.inputs, environment);
  if (problems[0] !== undefined) return fail(problems[0]);
  const documents = inputs.flatMap(({ name, text }) => splitDocuments(text).map((document) => ({ name, ...parseDocument(document.text) })));
  const brokenDocument = documents.find(({ kind }) => kind === "broken");
  if (brokenDocument !== undefined) return fail(`${brokenDocument.name} does not parse`);
  const inputObjects = documents.flatMap(({ name, objects }) => objects.map(({ value }) => ({ name, value })));
  const areSavedLiveObjects =
    inputObjects.length > 0 &&
    inputObjects.every(({ value }) => valueAt(value, "metadata", "managedFields") !== undefined && stringAt(value, "metadata", "name"));

  if (options.objectReference === undefined && !areSavedLiveObjects) {
    const planRun = await planInputs({ ...options, ...defaultCheckOptions }, environment, { snapshots: true });
    if (planRun === undefined) return { objects: [], exitCode: exitCodes.usage };
    return planRun.plans.some(({ objects }) => objects.length > 0)
      ? collectLiveObjects(planRun.plans, options, environment)
      : fail("no Kubernetes object was found");
  }
  const session = await openSessionForNamedObjects(
    options.objectReference ?? inputObjects.map(({ value }) => value),
    { ...options, isOffline: areSavedLiveObjects },
    environment,
  );
  if ("problem" in session) return fail(session.problem);
  const plans = await session.getPlans(stubManifestUri, { snapshots: true }).finally(() => session.dispose());
  const names = await readManagerNames(environment);
  if (!areSavedLiveObjects) {
    const { objects, exitCode } = collectLiveObjects(plans, options, environment);
    return { objects: objects.map((object) => ({ ...object, names })), exitCode };
  }
  const objects = inputObjects.flatMap(({ name, value }, index) => {
    const snapshot = plans[0]?.objects[index]?.snapshot;
    return snapshot === undefined
      ? []
      : { ...snapshot, names, live: toSavedAnswer(maskSecret(value, hashWithProcessKey), name, Number.NaN) };
  });
  return { objects, exitCode: exitCodes.clean };
}

function collectLiveObjects(plans: readonly Plan[], options: LiveObjectOptions, { stderr }: CliEnvironment): LiveObjectsResult {
  const objects: LiveObjectWithSchema[] = [];
  let exitCode: number = exitCodes.clean;
  for (const { snapshot, object } of plans.flatMap((plan) => plan.objects)) {
    if (snapshot === undefined) continue;
    const { live } = snapshot;
    if (live.state === "live") {
      objects.push({ ...snapshot, live });
      continue;
    }
    printLine(stderr, `error: ${describeMissingLiveObject(live, formatObjectKey(object))}`);
    exitCode = Math.max(exitCode, live.state === "absent" || options.live !== undefined ? exitCodes.findings : exitCodes.unreachable);
  }
  return { objects, exitCode };
}

function describeMissingLiveObject(live: LiveLookupResult, name: string): string {
  if ("live" in live) return `${name} was saved without --show-managed-fields`;
  if (live.state === "absent") return `${name} was not found in ${describeLiveSource(live.source)}. Check its name, -n and --context`;
  return explainNoLiveObject(live, name).problem;
}
