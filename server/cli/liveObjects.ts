/** The live objects that `blame` and `extract` are about: named as TYPE/NAME, by manifests, or given with their managedFields. */
import { stringAt, valueAt } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { maskSecret } from "../../shared/ownership/secrets.ts";
import type { LiveAnswer } from "../../shared/ownership/snapshot.ts";
import { formatObjectKey, nameLiveSource } from "../../shared/ownership/words.ts";
import type { DescribedLiveObject } from "../features/liveObject.ts";
import { processDigest } from "../files/processDigest.ts";
import { toSavedAnswer } from "../live/liveAnswers.ts";
import type { Plan } from "../model/plan.ts";
import { explainNoLiveObject } from "../queries/liveDocuments.ts";
import type { CheckOptions, ClusterOptions } from "./arguments.ts";
import { clusterFlags } from "./flagGroups.ts";
import { type FlagGroup, UsageError } from "./flags.ts";
import { readInputs } from "./inputs.ts";
import { type Environment, exitCodes } from "./model.ts";
import { openNamedObjects, stubUri } from "./namedObjects.ts";
import { planInputs } from "./planInputs.ts";
import { printLine } from "./printable.ts";

export interface ObjectOptions extends ClusterOptions {
  readonly reference: string | undefined;
  readonly inputs: readonly string[];
}

export const objectFlags: FlagGroup<ObjectOptions> = {
  flags: [
    { name: "filename", short: "f", value: "PATH", description: "manifests, or objects saved with --show-managed-fields; - for stdin" },
    ...clusterFlags.flags,
  ],
  read(given) {
    const [inputs, reference] = [given.list("filename"), given.positionals.join("/") || undefined];
    if ((reference === undefined) === (inputs.length === 0)) throw new UsageError("give either TYPE/NAME or -f FILE");
    return { ...clusterFlags.read(given), inputs, reference };
  },
};

/** For commands that plan their inputs without flags about the apply. */
export const detectedApply: Omit<CheckOptions, keyof ClusterOptions | "inputs"> = {
  ...{ recursive: false, kustomize: undefined, chart: undefined, fieldManager: undefined, applyWith: undefined, released: undefined },
  ...{ readRelease: false, forceConflicts: false, verify: false, strict: false, output: "text", color: "never" },
};

interface LiveObjects {
  readonly objects: readonly DescribedLiveObject[];
  readonly exitCode: number;
}

/** Reports on stderr each object that could not be read. */
export async function readLiveObjects(options: ObjectOptions, original: Environment): Promise<LiveObjects> {
  let stdin: Promise<Uint8Array> | undefined;
  const environment = { ...original, stdin: () => (stdin ??= original.stdin()) };
  const fail = (problem: string): LiveObjects => {
    printLine(environment.stderr, `error: ${problem}`);
    return { objects: [], exitCode: exitCodes.usage };
  };
  const { inputs, problems } = await readInputs(options.inputs, { ...environment, recursive: false });
  if (problems[0] !== undefined) return fail(problems[0]);
  const documents = inputs.flatMap(({ name, text }) => splitDocuments(text).map((part) => ({ name, ...parseDocument(part.text) })));
  const broken = documents.find(({ kind }) => kind === "broken");
  if (broken !== undefined) return fail(`${broken.name} does not parse`);
  const written = documents.flatMap(({ name, objects }) => objects.map(({ value }) => ({ name, value })));
  const areSaved =
    written.length > 0 &&
    written.every(({ value }) => valueAt(value, "metadata", "managedFields") !== undefined && stringAt(value, "metadata", "name"));

  if (options.reference === undefined && !areSaved) {
    const run = await planInputs({ ...options, ...detectedApply }, environment, { snapshots: true });
    if (run === undefined) return { objects: [], exitCode: exitCodes.usage };
    return run.plans.some(({ objects }) => objects.length > 0)
      ? collect(run.plans, options, environment)
      : fail("no Kubernetes object was found");
  }
  const session = await openNamedObjects(
    options.reference ?? written.map(({ value }) => value),
    { ...options, isOffline: areSaved },
    environment,
  );
  if ("problem" in session) return fail(session.problem);
  const plans = await session.getPlans(stubUri, { snapshots: true }).finally(() => session.dispose());
  if (!areSaved) return collect(plans, options, environment);
  const objects = written.flatMap(({ name, value }, index) => {
    const snapshot = plans[0]?.objects[index]?.snapshot;
    return snapshot === undefined ? [] : { ...snapshot, live: toSavedAnswer(maskSecret(value, processDigest), name, Number.NaN) };
  });
  return { objects, exitCode: exitCodes.clean };
}

function collect(plans: readonly Plan[], options: ObjectOptions, { stderr }: Environment): LiveObjects {
  const objects: DescribedLiveObject[] = [];
  let exitCode: number = exitCodes.clean;
  for (const { snapshot, object } of plans.flatMap((plan) => plan.objects)) {
    if (snapshot === undefined) continue;
    const { live } = snapshot;
    if (live.state === "live") {
      objects.push({ ...snapshot, live });
      continue;
    }
    printLine(stderr, `error: ${describeUnavailable(live, formatObjectKey(object))}`);
    exitCode = Math.max(exitCode, live.state === "absent" || options.live !== undefined ? exitCodes.findings : exitCodes.unreachable);
  }
  return { objects, exitCode };
}

function describeUnavailable(live: LiveAnswer, name: string): string {
  if ("live" in live) return `${name} was saved without --show-managed-fields`;
  if (live.state === "absent") return `${name} was not found in ${nameLiveSource(live.source)}. Check its name, -n and --context`;
  return explainNoLiveObject(live, name).problem;
}
