import { findWorkloadWithNewPods } from "../../shared/ownership/admission/newPods.ts";
import { isSimulated } from "../../shared/ownership/snapshot.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import { findPodNamespace } from "../analysis/podPolicies.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import type { OpenFile } from "../documents/openFile.ts";

/** Reads the policies of the namespaces in which the file starts new pods. */
export async function fetchPodPolicies(
  sources: SnapshotDependencies,
  analysis: FileAnalyzer,
  file: OpenFile,
  maxAgeMs: number,
): Promise<void> {
  const { documentCache, live, namespaces, resourcePolicies, crds } = sources;
  const names = new Set<string>();
  let isBase = false;
  for (const document of file.parts)
    for (const [index, summary] of documentCache.summary(document).objects.entries()) {
      const name = findPodNamespace(sources, file, summary);
      if (name === undefined || names.has(name)) continue;
      // Helm's hooks are not looked up. Any other workload shows by its answer whether the cluster may be asked.
      const answer = live.stored(file.target, summary.key);
      if (!("source" in answer || ("state" in answer && summary.hook !== undefined))) continue;
      if (analysis.getDocumentAnalysis(file, document).outcomes[index]?.verdict === "unchanged") continue;
      const snapshot = analysis.getSnapshots(file, document)[index];
      if (snapshot === undefined || findWorkloadWithNewPods(snapshot) === undefined) continue;
      names.add(name);
      isBase ||= isSimulated(snapshot.live);
    }
  await Promise.all([
    isBase && crds.scanWorkspace(),
    ...[...names].flatMap((name) => [
      namespaces.fetchByName(file.target, name, maxAgeMs),
      resourcePolicies.fetch(file.target, name, maxAgeMs),
    ]),
  ]);
}
