import { fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { stringAt } from "../../shared/fieldpath/value.ts";
import type { RemovedObject } from "../../shared/ownership/applyPolicy.ts";
import type { Finding, Statement } from "../../shared/ownership/finding.ts";
import { keyName, listed, plural } from "../../shared/ownership/words.ts";
import type { Rule } from "./rule.ts";

/**
 * Flux or Argo CD applied an object that the files no longer have, so with `prune` they delete it. Another name or namespace makes another
 * object too: the old one is deleted, and the new one starts empty. Where pruning is off, the old one stays in the cluster, and this is information.
 *
 * The finding stands at the name of the object that takes its place. If there is none, it stands at the kustomization's `resources`, or at the
 * folder's first object, and also in the file from which you have just removed it.
 *
 * What was applied is read from the `Kustomization` or `Application` in the cluster. Not reported where you may not read that, for Helm charts,
 * where a part of the objects lies outside of the repository, or for a generated ConfigMap or Secret that only gets another hash.
 *
 * What to do: usually that is meant. If the object is to stay, or moves to another folder, put it back and give it the annotation
 * `kustomize.toolkit.fluxcd.io/prune: disabled` or `argocd.argoproj.io/sync-options: Prune=false`. Remove it once that has been applied.
 */
export const removesObject: Rule = {
  code: "removes-object",
  severity: "warning",
  check({ replaces = [] }, _prediction, report) {
    if (replaces.length > 0) report(removalOf(replaces));
  },
};

/** What becomes of live objects that the files no longer have. Where any is deleted, those that stay are no news. */
export function removalOf(objects: readonly RemovedObject[]): Statement & Pick<Finding, "path" | "severity"> {
  const path = fieldPath("metadata", "name");
  const reason = objects[0]?.keptBecause;
  const namesOf = (why: string | undefined): readonly string[] => objects.filter((one) => one.keptBecause === why).map(nameOf);
  const deleted = namesOf(undefined);
  if (deleted.length === 0)
    return {
      path,
      severity: "information",
      verdict: "keeps",
      detail: `delete ${listed(namesOf(reason))}, no longer in the files: ${reason}`,
    };
  const detail = `delete ${listed(deleted)}: ${plural(deleted.length, "it is", "they are")} no longer part of ${objects[0]?.unit}`;
  return { path, severity: "warning", verdict: "changes", detail, advice: removalAdvice(objects).at(-1) };
}

/** For the hover, which has nothing else to say of an object that stands in no file. */
export function removalAdvice(objects: readonly RemovedObject[]): readonly string[] {
  if (objects[0] === undefined) return [];
  const { tool, keepAnnotation } = objects[0];
  if (objects.every(({ keptBecause }) => keptBecause !== undefined)) return [`It stays in the cluster, and ${tool} no longer updates it`];
  return [
    `${tool} deletes it once it gets these files: prune is on`,
    `To keep it in the cluster only: undo this, annotate it with "${keepAnnotation}", let ${tool} apply that, then remove it`,
  ];
}

function nameOf({ live }: RemovedObject): string {
  const [kind = "", namespace, name = ""] = [["kind"], ["metadata", "namespace"], ["metadata", "name"]].map((at) => stringAt(live, ...at));
  return `${keyName({ kind, namespace, name })}${goesWith.get(kind) ?? ""}`;
}

/** What else is lost with an object. */
const goesWith: ReadonlyMap<string, string> = new Map([
  ["PersistentVolumeClaim", " (its data may go too)"],
  ["Namespace", " with all that is in it"],
  ["CustomResourceDefinition", " with all objects of its kind"],
]);
