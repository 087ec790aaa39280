/** The Applications that an ApplicationSet owns and no longer generates. Counterpart in Go: `deleteInCluster` of its controller. */
import path from "node:path";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { PrunePolicy } from "../../../shared/ownership/applyPolicy.ts";
import type { Repository } from "../../files/declarations.ts";
import type { Generator, Ungenerated } from "../discovery.ts";
import { isKind } from "../locatedFields.ts";
import { expandApplicationSet } from "./applicationSet.ts";
import { findKeepingPolicy } from "./cascade.ts";
import { listSources } from "./source.ts";

export const applicationSetGenerator: Generator = {
  accepts: (object) => isKind(object, "argoproj.io", "ApplicationSet"),
  findUngenerated,
  prunePolicy(set): PrunePolicy {
    const policy = findKeepingPolicy(set);
    return {
      tool: "Argo CD",
      unit: `ApplicationSet ${getName(set)}`,
      keptBecause: policy && `its ApplicationSet has applicationsSync: ${policy}`,
      keepAnnotation: "",
      keepAdvice: "To keep it: undo this, set syncPolicy.applicationsSync: create-update in the ApplicationSet, then remove it",
    };
  },
};

async function findUngenerated(set: Value, owned: readonly Value[], repository: Repository): Promise<Ungenerated> {
  const { applications, gap, hasEmptyGenerator } = await expandApplicationSet(set, repository);
  const names = new Set(applications.map(getName));
  const unmatched = owned.filter((one) => !names.has(getName(one)));
  // Where the repository cannot tell, the live Applications stand for the generated ones.
  if (gap !== undefined) return { certain: [], possible: hasEmptyGenerator ? unmatched : [] };
  if ([...names].some((name) => /\{\{|\$\{/.test(name))) {
    // Names that depend on the cluster cannot be compared, but what the Applications deploy can.
    const sources = new Set(applications.map(describeSources));
    return { certain: [], possible: unmatched.filter((one) => !sources.has(describeSources(one))) };
  }
  // With no name in common, this may be the ApplicationSet of another cluster.
  if (names.size > 0 && unmatched.length === owned.length) return { certain: [], possible: unmatched };
  const isHidden = await Promise.all(unmatched.map((one) => hasUnlistedFolder(one, repository)));
  return { certain: unmatched.filter((_, index) => !isHidden[index]), possible: unmatched.filter((_, index) => isHidden[index]) };
}

/** The directory generator is evaluated on YAML and JSON files, so it overlooks a folder with only others, such as Jsonnet. */
async function hasUnlistedFolder(application: Value, repository: Repository): Promise<boolean> {
  for (const name of listSources(application).flatMap((source) => stringAt(source, "path") ?? [])) {
    const [folder, prefix] = [await repository.resolve(name), path.posix.join("/", name, "/").slice(1)];
    if (folder === undefined || !(await repository.exists(folder))) continue;
    if (!(await repository.listFiles()).some((file) => file.startsWith(prefix))) return true;
  }
  return false;
}

function describeSources(application: Value): string {
  return JSON.stringify(listSources(application).map((source) => [stringAt(source, "path"), stringAt(source, "chart")]));
}

function getName(object: Value): string {
  return stringAt(object, "metadata", "name") ?? "";
}
