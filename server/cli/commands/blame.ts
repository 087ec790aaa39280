/** `blame`: every field of a live object with its managers, or with `--watch` each change of it. */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { MaskingOptions } from "../../../shared/masking/hiddenValues.ts";
import { findValueOrigin } from "../../../shared/ownership/owners/origin/findOrigin.ts";
import { getRecordedType } from "../../../shared/ownership/owners/recordedType.ts";
import { listEvidentControllers } from "../../../shared/ownership/owners/roleEvidence.ts";
import { classifyManager } from "../../../shared/ownership/owners/roles.ts";
import { findLastChange } from "../../../shared/ownership/owners/rollouts/lastChange.ts";
import { type Hidden, hideLiveObjects } from "../../applyPlan/masking/public.ts";
import { type LiveObjectWithSchema, listFieldOwners, printLiveObjectWithOwners } from "../../checks/printers/public.ts";
import { createOutputFlags } from "../flags/flagGroups.ts";
import { type CliCommand, combineFlags, type FlagGroup, UsageError } from "../flags/flags.ts";
import { maskingFlags } from "../flags/maskingFlags.ts";
import { withClusterRecords } from "../objects/clusterRecords.ts";
import { type LiveObjectOptions, liveObjectFlags, readLiveObjects } from "../objects/liveObjects.ts";
import { type ReleaseReadFlags, releaseReadFlags } from "../objects/namedObjects.ts";
import { toJsonLastChange } from "../reports/jsonLastChange.ts";
import { toJsonOrigin } from "../reports/jsonOrigin.ts";
import { toJsonManager } from "../reports/jsonReport.ts";
import { printLine, printSafeJson, sanitizeLine } from "../terminal/printable.ts";
import { watchObjects } from "../watch/watchObjects.ts";

interface BlameOptions extends LiveObjectOptions, ReleaseReadFlags, MaskingOptions {
  readonly output: "text" | "json";
  readonly watches: boolean;
  readonly showsStatus: boolean;
}

const watchFlags: FlagGroup<Pick<BlameOptions, "watches" | "showsStatus">> = {
  flags: [
    { name: "watch", short: "w", description: "print each change as it happens, and who made it, until Ctrl-C" },
    { name: "show-status", description: "with --watch: also print each update of the status" },
  ],
  read(parsedFlags) {
    const watches = parsedFlags.getBoolean("watch");
    if (watches && parsedFlags.getString("live") !== undefined)
      throw new UsageError("--watch needs a cluster: the dump of --live does not change");
    const showsStatus = parsedFlags.getBoolean("show-status");
    if (showsStatus && !watches) throw new UsageError("--show-status is for a watch: add --watch");
    return { watches, showsStatus };
  },
};

export const blameCommand: CliCommand<BlameOptions> = {
  name: "blame",
  summary: "Show who owns each field of a live object",
  usage: "(TYPE/NAME… | TYPE [NAME… | -l SELECTOR] | -f FILE) [--watch] [flags]",
  completion: "objects",
  examples: {
    "Show the managers of a Deployment": "deployment/web -n shop",
    "Show those of two Deployments": "deployments web api -n shop",
    "Select objects by label": "deployments,services -l app=web -n shop",
    "List the managers of a manifest's objects": "-f web.yaml -o json",
    "See who keeps changing an object": "deployment/web -n shop --watch",
  },
  notes: "Exit codes: 0 done, 1 an object was not found, 2 bad usage or input, 3 no answer or no permission.",
  ...combineFlags(liveObjectFlags, watchFlags, releaseReadFlags, maskingFlags, createOutputFlags("text", "json")),
  async run(options, environment) {
    const { objects, exitCode, secrets } = await readLiveObjects(options, environment);
    if (options.watches) {
      for (const { object } of objects.filter(({ kind }) => kind.schemaSource === "deduced"))
        printLine(
          environment.stderr,
          `warning: no schema for ${object.kind}, so a list changes as a whole: give its CRD with --crds`,
        );
      return objects.length === 0 ? exitCode : watchObjects(objects, { ...options, secrets }, environment);
    }
    const evidentControllers = [...new Set(objects.flatMap(({ live }) => listEvidentControllers(live.live)))];
    const deployed = await withClusterRecords(objects, { ...options, readsRollouts: true }, environment);
    const judged = hideLiveObjects(deployed, { ...options, secrets }).map((object) => ({
      ...object,
      evidentControllers,
    }));
    environment.stdout(
      options.output === "json"
        ? `${printSafeJson({ objects: judged.map(toBlameJson) })}\n`
        : judged.map(formatBlameText).join("---\n"),
    );
    return exitCode;
  },
};

function formatBlameText(liveObject: Hidden<LiveObjectWithSchema>): string {
  const text =
    printLiveObjectWithOwners(liveObject, [], { isBlame: true })?.text ??
    `# ${liveObject.object.name} is too large to print: use -o json\n`;
  return text.split("\n").map(sanitizeLine).join("\n");
}

function toBlameJson({
  object: { apiVersion, kind, name },
  live: { live },
  kind: kindInfo,
  names,
  evidentControllers,
  findAdmissionChange,
  units,
  rollouts = [],
}: Hidden<LiveObjectWithSchema>): object {
  const context = { names, live, kind: kindInfo, evidentControllers, units };
  const toManagerWithRole = (entry: ManagedFieldsEntry): object => {
    const { role, evidence, isGuess } = classifyManager(context, entry);
    return { ...toJsonManager(entry), role, evidence, isGuess };
  };
  const type = getRecordedType(live, kindInfo.type);
  const fields = [...listFieldOwners(live, type)]
    .map(({ path, managers }) => {
      const change = findAdmissionChange?.(path);
      const admission = change && (change.recurs ? "probable" : "possible");
      const lastChange = toJsonLastChange(findLastChange(live, rollouts, path, type));
      return { path: printPath(path), managers: managers.map(toManagerWithRole), admission, lastChange };
    })
    .filter(({ path }) => path !== ".metadata.managedFields");
  const origins = live.managedFields.map((entry) => toJsonOrigin(findValueOrigin(context, entry)));
  return { apiVersion, kind, namespace: stringAt(live.object, "metadata", "namespace"), name, origins, fields };
}
