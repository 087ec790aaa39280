/** Short ways to state a file, its commits and its live object, and to list the findings. */

import { assert } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import type { Finding } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { historyOf } from "../../../support/commitHistory.ts";
import { readFixture } from "../../../support/fixture.ts";

export function read(options: string, manifest: string, live: string): Snapshot {
  const [snapshot] = readFixture(`\n//- manifest ${options}\n${manifest}\n//- live age=3h\n${live}\n`).snapshots;
  assert(snapshot);
  return snapshot;
}

export function withCommits(snapshot: Snapshot, ...manifests: string[]): Snapshot {
  const commits = manifests.map((text) => ({ manifest: read("", text, "data: { a: x }").object.value }));
  return { ...snapshot, committed: historyOf(commits) };
}

export function record(object: object): string {
  const annotation = `kubectl.kubernetes.io/last-applied-configuration: '${JSON.stringify(object)}'`;
  return `metadata:\n  annotations:\n    ${annotation} # @ci=Update\n`;
}

export const summarize = (findings: readonly Pick<Finding, "severity" | "code" | "path">[]): string[] =>
  findings.map(({ severity, code, path }) => `${severity} ${code} ${printPath(path)}`);
export const check = (snapshot: Snapshot): string[] => summarize(checkSnapshot(snapshot));
export const settings = (data: string): string => `kind: ConfigMap\ndata: { ${data} }`;
