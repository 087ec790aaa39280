/** Opens one file of a folder in the editor's session, against a real cluster. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { onTestFinished } from "vitest";
import type { FileFinding, FileFix } from "../../server/applyPlan/types/public.ts";
import { readSettings } from "../../server/editor/lsp/editorSettings.ts";
import { openSession } from "../../server/editor/session/openSession.ts";
import { buildUnitTree } from "../../server/editor/views/unitTree.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import type { StatusBarState } from "../../shared/messages.ts";
import type { OwnershipTreeNode } from "../../shared/protocol/units.ts";

export interface OpenedFile {
  readonly findings: readonly FileFinding[];
  /** The quick fixes at each finding. */
  readonly fixes: readonly FileFix[];
  readonly status: StatusBarState | undefined;
  readonly lensTitles: readonly string[];
  readonly units: readonly OwnershipTreeNode[];
  /** Tells the session that files have changed on disk, and returns the findings after that. */
  recheck(): Promise<readonly FileFinding[]>;
}

export async function openInSession(
  root: string,
  name: string,
  kubeconfig: string,
  env: NodeJS.ProcessEnv,
  { readsReleases = false }: { readonly readsReleases?: boolean } = {},
): Promise<OpenedFile> {
  const session = openSession({
    settings: readSettings({ cluster: { connect: "auto", kubeconfig } }),
    disk: { roots: [root], liveGlobs: [] },
    catalog: { env },
    cluster: async () => createCluster(),
    ...{ trusted: true, readsReleases, now: Date.now, debounceMs: 0, diskTimeoutMs: 60_000 },
  });
  onTestFinished(() => session.dispose());
  const file = path.join(root, name);
  session.open({ uri: file, path: file, text: readFileSync(file, "utf8"), version: 1 });
  session.setVisible([file]);
  await session.getDiagnostics(file);
  await session.waitForLiveReads(file);
  const findings = await session.getDiagnostics(file);
  const fixes = await Promise.all(findings.map(({ range }) => session.fixesAt(file, range)));
  const lensTitles = (await session.getLenses(file)).map(({ title }) => title);
  const plans = await session.getPlans(file);
  const units = buildUnitTree(plans.map((plan) => ({ unit: plan.unit, sourcedPlans: [{ plan }] })));
  async function recheck(): Promise<readonly FileFinding[]> {
    session.filesChanged();
    await session.waitForLiveReads(file);
    return session.getDiagnostics(file);
  }
  return { recheck, findings, fixes: fixes.flat(), status: await session.getStatus(file), lensTitles, units };
}
