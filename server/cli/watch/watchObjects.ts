/** `blame --watch`: prints the events of live objects on stdout, and the state of the connection on stderr. */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { LiveMaskingOptions, MaskingOptions } from "../../../shared/masking/hiddenValues.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { readNamespaceSecrets } from "../../applyPlan/liveState/public.ts";
import type { LiveObjectWithSchema } from "../../checks/printers/public.ts";
import { type ClusterTarget, maxWatches, type ObjectKey, type WatchListener } from "../../io/cluster/ports.ts";
import { failWith } from "../exitCode.ts";
import type { ClusterFlags } from "../flags/arguments.ts";
import { type CliEnvironment, exitCodes } from "../model.ts";
import { toSourceTarget } from "../objects/secretReader.ts";
import { printLine } from "../terminal/printable.ts";
import { printWatchEventJson } from "./eventJson.ts";
import { describeWatchEvent } from "./eventText.ts";
import { createObjectEventReader, type WatchEvent } from "./objectEvents.ts";
import { createSecretTracker, type SecretTracker } from "./secretTracker.ts";
import { createStatusFolder } from "./statusFolding.ts";

type WatchOptions = ClusterFlags &
  LiveMaskingOptions & { readonly output: "text" | "json"; readonly showsStatus: boolean };

/** Runs until the process is interrupted. Resolves to an exit code only if an object cannot be watched. */
export async function watchObjects(
  objects: readonly LiveObjectWithSchema[],
  options: WatchOptions,
  environment: CliEnvironment,
): Promise<number> {
  const watchesById = new Map<
    string,
    { readonly target: ClusterTarget; readonly key: ObjectKey; readonly subject: LiveObjectWithSchema }
  >();
  for (const subject of objects) {
    const { source, live } = subject.live;
    if (source.from !== "cluster")
      return failWith(
        environment,
        `--watch needs a cluster, but ${source.file} is a dump: name the object as TYPE/NAME`,
      );
    const { apiVersion, kind, name = "" } = subject.object;
    const key = { apiVersion, kind, namespace: stringAt(live.object, "metadata", "namespace"), name };
    const target = toSourceTarget(source, options);
    watchesById.set(JSON.stringify([target, key]), { target, key, subject });
  }
  if (watchesById.size > maxWatches)
    return failWith(
      environment,
      `--watch follows at most ${maxWatches} objects, and these are ${watchesById.size}: name fewer`,
    );

  const cluster = await environment.cluster(options.requestTimeoutMs, options.impersonation);
  const problem = await new Promise<string>((resolve) => {
    for (const { target, key, subject } of watchesById.values()) {
      const printEvents =
        options.output === "json"
          ? createJsonPrinter(key, environment)
          : createTextPrinter(watchesById.size > 1 ? [formatObjectKey(key)] : [], options, environment);
      const secrets = createSecretTracker(subject.live.live.object, options.secrets, (object) =>
        readNamespaceSecrets(cluster, target, [object]),
      );
      cluster.watch(
        target,
        key,
        createListener({ key, subject, secrets, printEvents, onFailure: resolve }, options, environment),
      );
    }
  });
  cluster.dispose();
  return failWith(environment, problem, exitCodes.unreachable);
}

/** Prints the events of one version of an object. */
type EventPrinter = (events: readonly WatchEvent[], time: string) => void;

function createJsonPrinter(key: ObjectKey, { stdout }: CliEnvironment): EventPrinter {
  return (events, time) => {
    for (const event of events) stdout(`${printWatchEventJson(event, key, time)}\n`);
  };
}

/** Prints each event as one line, with `labels` between the time and the event's text. */
function createTextPrinter(
  labels: readonly string[],
  { showsStatus }: WatchOptions,
  { stdout }: CliEnvironment,
): EventPrinter {
  const foldStatus = createStatusFolder();
  return (events, time) => {
    for (const event of showsStatus ? events : foldStatus(events))
      printLine(stdout, [time, ...labels, describeWatchEvent(event)].join("  "));
  };
}

interface ObjectWatch {
  readonly key: ObjectKey;
  readonly subject: LiveObjectWithSchema;
  readonly secrets: SecretTracker;
  readonly printEvents: EventPrinter;
  readonly onFailure: (problem: string) => void;
}

function createListener(
  { key, subject, secrets, printEvents, onFailure }: ObjectWatch,
  options: MaskingOptions,
  { stderr, now }: CliEnvironment,
): WatchListener {
  const name = formatObjectKey(key);
  const events = createObjectEventReader(subject.kind.type, options);
  let state: "starting" | "watching" | "broken" = "starting";

  function markWatching(): void {
    if (state !== "watching")
      printLine(stderr, state === "starting" ? `Watching ${name}. Press Ctrl-C to stop` : `Watching ${name} again`);
    state = "watching";
  }

  // A version may have to wait for the Secrets, and what follows it must not overtake it.
  let queue = Promise.resolve();
  let hasFailed = false;
  function enqueue(step: () => void | Promise<void>): void {
    queue = queue.then(() => (hasFailed ? undefined : step()));
  }

  function fail(problem: string): void {
    hasFailed = true;
    onFailure(`cannot watch ${name}: ${problem}`);
  }

  return {
    onAnswer(answer) {
      if (answer.state === "live") markWatching();
      const time = new Date(now()).toISOString().replace(/\.\d+Z$/, "Z");
      enqueue(async () => {
        const known = await secrets.update(answer.state === "live" ? answer.object : undefined);
        if ("problem" in known) fail(known.problem);
        else printEvents(events.read(answer, known.secrets), time);
      });
    },
    onFreshnessChange(isFresh) {
      if (isFresh) markWatching();
    },
    onEnded: () => enqueue(() => fail("its kind could not be looked up")),
    history: {
      onRestart: () => enqueue(events.markRestart),
      onInterrupted({ isPermanent, reason }) {
        if (isPermanent) return enqueue(() => fail(reason));
        if (state !== "broken") printLine(stderr, `warning: the watch of ${name} broke (${reason}); reconnecting`);
        state = "broken";
      },
    },
  };
}
