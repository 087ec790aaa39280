/** Gives a batch session that has planned a unit the next version of that unit's texts. */

import { isPodPolicy } from "../../../shared/ownership/model/admission.ts";
import { isSameJson } from "../../io/caching/graph.ts";
import type { AnalyzedFiles } from "../builds/buildAnalysis.ts";
import { toKindId } from "../openFiles/documentCache.ts";
import type { ObjectSummary, YamlDocument } from "../openFiles/openFile.ts";
import type { SessionSubject, TextUpdate } from "../types/session.ts";

/** See `PlanningSession.update`. */
export function updateTexts({ sources, builds }: AnalyzedFiles, { inputs, build }: SessionSubject): TextUpdate {
  const { openFiles, documentCache, appliers } = sources;
  const partsBefore = new Map(openFiles.listAll().map((file) => [file, file.parts]));
  const usedKindIds = new Set(openFiles.listObjectKeys().map(({ key }) => toKindId(key.apiVersion, key.kind)));
  for (const { name, text } of inputs) openFiles.get(name)?.reopen(text);
  if (build !== undefined) builds.reopenPrerenderedBuild(build.rendered, build.isWanted);

  function listObjectsOnlyIn(
    parts: readonly YamlDocument[],
    others: readonly YamlDocument[],
  ): readonly ObjectSummary[] {
    const shared = new Set(others);
    return documentCache.listSummaries(parts.filter((part) => !shared.has(part)));
  }
  // The session has read the workspace's policies and CRDs once, for the objects that they concern.
  const concernsOthers = ({ key, definedNamespaceAndKindIds }: ObjectSummary): boolean =>
    isPodPolicy(key) || definedNamespaceAndKindIds.some((id) => usedKindIds.has(id));
  const mayComeOrGo = ({ key, definedNamespaceAndKindIds }: ObjectSummary): boolean =>
    usedKindIds.has(toKindId(key.apiVersion, key.kind)) && definedNamespaceAndKindIds.length === 0;

  let update: TextUpdate = "sameObjects";
  for (const [file, before] of partsBefore) {
    const formerObjects = listObjectsOnlyIn(before, file.parts);
    const objects = listObjectsOnlyIn(file.parts, before);
    const editedObjects = [...formerObjects, ...objects];
    if (editedObjects.some(concernsOthers)) return "unusable";
    if (!isSameJson(formerObjects, objects)) {
      // What a deployer deletes was worked out for the former objects.
      if (build !== undefined || file.deployers.length > 0 || !editedObjects.every(mayComeOrGo)) return "unusable";
      update = "otherObjects";
    }
    for (const { id } of editedObjects) appliers.forgetObject(file, id);
  }
  return update;
}
