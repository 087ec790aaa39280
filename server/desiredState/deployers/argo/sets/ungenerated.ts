/**
 * The Applications that an ApplicationSet owns and no longer generates. Counterpart in Go: `deleteInCluster` of its
 * controller.
 */

import { equalValues } from "../../../../../shared/fieldpath/compare.ts";
import { stringAt, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import type { PrunePolicy } from "../../../../../shared/ownership/model/applyPolicy.ts";
import type { Repository } from "../../../../io/files/public.ts";
import { dropZeroValues } from "../../locatedFields.ts";
import type { UngeneratedObjects } from "../../unitGeneration.ts";
import { findNoDeleteSyncPolicy } from "../cascade.ts";
import { listSources } from "../sources/source.ts";
import { expandApplicationSet } from "./applicationSet.ts";

export function getSetPrunePolicy(applicationSet: Value): PrunePolicy {
  const syncPolicy = findNoDeleteSyncPolicy(applicationSet);
  return {
    tool: "Argo CD",
    unit: `ApplicationSet ${getName(applicationSet)}`,
    notPrunedReason: syncPolicy && `its ApplicationSet has applicationsSync: ${syncPolicy}`,
    keepAnnotation: "",
    preventPruneAdvice:
      "To keep the Application without its entry: undo this, set syncPolicy.applicationsSync: create-update in the ApplicationSet, then remove it. The set then deletes no Application, and this one keeps syncing its old source",
  };
}

/**
 * Finds the live Applications that the ApplicationSet owns but no longer generates. `isDeployedHere` is true if a unit
 * of this cluster applies the ApplicationSet, which rules out that it is meant for another cluster.
 */
export async function findNoLongerGeneratedApps(
  applicationSet: Value,
  ownedApplications: readonly Value[],
  repository: Repository,
  liveSet: Value | undefined,
  isDeployedHere: boolean,
): Promise<UngeneratedObjects> {
  const { applications, gap, hasEmptyGenerator, rejection, refusedNames } = await expandApplicationSet(
    applicationSet,
    repository,
  );
  if (rejection?.dropsApplications) return { certainlyDropped: ownedApplications, possible: [] };
  // After a failed generation, the controller changes no Application.
  if (rejection !== undefined && refusedNames === undefined) return { certainlyDropped: [], possible: [] };
  const generatedNames = new Set([...applications.map(getName), ...(refusedNames ?? [])]);
  const unmatchedApplications = ownedApplications.filter((application) => !generatedNames.has(getName(application)));
  // If the expansion is incomplete, assume that the live Applications are still generated, unless a git generator
  // matches nothing.
  if (gap !== undefined)
    return {
      certainlyDropped: [],
      possible: hasEmptyGenerator ? unmatchedApplications : [],
      doubt: "Its git generator matches nothing here",
    };
  if ([...generatedNames].some((name) => /\{\{|\$\{/.test(name))) {
    // The generated names depend on the cluster, so compare the Applications by their sources instead.
    const generatedSources = new Set(applications.map(serializeSourcePaths));
    return {
      certainlyDropped: [],
      possible: unmatchedApplications.filter((application) => !generatedSources.has(serializeSourcePaths(application))),
    };
  }
  const isUnchanged = liveSet !== undefined && equalValues(readSpec(applicationSet), readSpec(liveSet));
  // If the ApplicationSet differs from the live one and generates none of the live Applications' names, it may be meant
  // for another cluster. The deletions are then only possible, not certain.
  const mayBeForOtherCluster =
    !isUnchanged && !isDeployedHere && !(liveSet && isOnlyDefinition(applicationSet, liveSet, repository));
  if (mayBeForOtherCluster && generatedNames.size > 0 && unmatchedApplications.length === ownedApplications.length)
    return { certainlyDropped: [], possible: unmatchedApplications };
  return { certainlyDropped: unmatchedApplications, possible: [] };
}

/**
 * Whether the repository defines only one ApplicationSet of this name, and the live ApplicationSet has the same
 * destination.
 */
function isOnlyDefinition(applicationSet: Value, liveSet: Value, repository: Repository): boolean {
  const destination = valueAt(readSpec(applicationSet), "template", "spec", "destination") ?? null;
  const liveDestination = valueAt(readSpec(liveSet), "template", "spec", "destination") ?? null;
  return (
    repository.findObjects("ApplicationSet", getName(applicationSet)).length === 1 &&
    equalValues(destination, liveDestination)
  );
}

/** Leaves out zero values, since the controller writes an empty template into each generator of the live object. */
function readSpec(applicationSet: Value): Value {
  return dropZeroValues(valueAt(applicationSet, "spec"));
}

function serializeSourcePaths(application: Value): string {
  return JSON.stringify(
    listSources(application).map((source) => [stringAt(source, "path"), stringAt(source, "chart")]),
  );
}

function getName(object: Value): string {
  return stringAt(object, "metadata", "name") ?? "";
}
