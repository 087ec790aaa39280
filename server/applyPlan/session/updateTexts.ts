/** Gives a batch session that has planned a unit the next version of that unit's texts. */

import { isPodPolicy } from "../../../shared/ownership/model/admission.ts";
import { isSameJson } from "../../io/caching/graph.ts";
import type { AnalyzedFiles } from "../builds/buildAnalysis.ts";
import { toKindId } from "../openFiles/documentCache.ts";
import type { ObjectSummary, OpenFile, YamlDocument } from "../openFiles/openFile.ts";
import type { SessionSubject } from "../types/session.ts";

/** See `PlanningSession.update`. */
export function updateTexts({ sources, builds }: AnalyzedFiles, { inputs, build }: SessionSubject): boolean {
  const { openFiles, documentCache, appliers } = sources;
  const partsBefore = new Map(openFiles.listAll().map((file) => [file, file.parts]));
  for (const { name, text } of inputs) openFiles.get(name)?.reopen(text);
  if (build !== undefined) builds.reopenPrerenderedBuild(build.rendered, build.isWanted);

  const listObjects = (part: YamlDocument | undefined) => part && documentCache.summary(part).objects;
  const editedObjects: (readonly [OpenFile, ObjectSummary])[] = [];
  for (const [file, before] of partsBefore) {
    if (file.parts.length !== before.length) return false;
    for (const [index, part] of file.parts.entries()) {
      if (part === before[index]) continue;
      if (!isSameJson(listObjects(part), listObjects(before[index]))) return false;
      for (const object of documentCache.summary(part).objects) editedObjects.push([file, object]);
    }
  }
  // The session has read the workspace's policies and CRDs once, for the objects that they concern.
  const usedKindIds = new Set(openFiles.listObjectKeys().map(({ key }) => toKindId(key.apiVersion, key.kind)));
  const concernsOthers = ({ key, definedNamespaceAndKindIds }: ObjectSummary): boolean =>
    isPodPolicy(key) || definedNamespaceAndKindIds.some((id) => usedKindIds.has(id));
  if (editedObjects.some(([, object]) => concernsOthers(object))) return false;
  for (const [file, { id }] of editedObjects) appliers.forgetObject(file, id);
  return true;
}
