/**
 * Assertions on the resolutions of a fixture. Trying them takes a session, which gets only the manifest, its applier
 * and the live object.
 */

import { expect, onTestFinished } from "vitest";
import type { FileFinding } from "../../server/applyPlan/types/findings.ts";
import type { Session } from "../../server/editor/session/model.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import type { Intent } from "../../shared/intents.ts";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { createLineIndex } from "../../shared/manifest/lineIndex.ts";
import { findBundledKind } from "../../shared/schema/bundled.ts";
import { liveCluster } from "./cluster.ts";
import { readFixture, withFixtureDefaults } from "./fixture.ts";
import { editsOf, findApplyLine, listMenu, type MenuEntry } from "./menu.ts";
import { startSession } from "./session.ts";
import { now } from "./snapshots.ts";

const uri = "web.yaml";

interface OpenFixture {
  readonly session: Session;
  readonly root: string;
  readonly text: string;
  /** The findings at `$0`, or all. */
  readonly findings: readonly FileFinding[];
}

/**
 * Opens a fixture's manifest as a saved file. Its live object is in a cluster if it names a context, and otherwise in a
 * file.
 */
export async function openFindings(source: string): Promise<OpenFixture> {
  const { text, cursor, snapshots } = readFixture(source);
  const [{ applier, live } = expect.unreachable()] = snapshots;
  if (!applier.decided || live.state !== "live")
    throw new Error("a contested field needs an applier and a live object");
  const apply = { manager: applier.manager, with: applier.with, force: applier.force ? "on" : "off" };
  const describeKind = (apiVersion: string, kind: string) => {
    const known = findBundledKind(apiVersion, kind);
    return known && { ...known, resource: kind, verbs: ["get"] };
  };
  const { cluster, describeAs } = liveCluster(
    ({ kind }) => (kind === "Namespace" ? undefined : live.live.object),
    describeKind,
    now,
  );
  const isInCluster = live.source.from === "cluster";
  if (live.source.from === "cluster") describeAs({ context: live.source.context });
  const files = { [uri]: text, ...(!isInCluster && { "live/web.json": printJson(live.live.object) }) };
  const { session, root, open } = startSession(files, {
    settings: { apply },
    debounceMs: 0,
    now: () => now,
    ...(isInCluster && { cluster }),
  });
  onTestFinished(() => session.dispose());
  open(uri, text);
  session.setVisible([uri]);
  await session.getDiagnostics(uri);
  await session.waitForLiveReads(uri);
  const lines = createLineIndex(text);
  const findings = (await session.getDiagnostics(uri)).filter(
    ({ range }) => cursor === undefined || lines.positionAt(range.start).line === lines.positionAt(cursor).line,
  );
  return { session, root, text, findings };
}

/** Like `openFindings`, for a fixture with exactly one such finding. */
async function openFixture(source: string): Promise<OpenFixture & { readonly finding: FileFinding }> {
  const fixture = await openFindings(source);
  expect(fixture.findings.map(({ message }) => message)).toHaveLength(1);
  return { ...fixture, finding: fixture.findings[0] ?? expect.unreachable() };
}

export async function readMenu(source: string): Promise<readonly MenuEntry[]> {
  const { session, finding } = await openFixture(source);
  return listMenu(session, uri, finding.range);
}

/** The intents and fix ids of the menu, the preferred one with a star. */
export async function readMenuIds(source: string): Promise<readonly string[]> {
  return (await readMenu(source)).map(({ id, preferred }) => (preferred ? `★ ${id}` : id));
}

export async function readResolution(source: string, intent: Intent): Promise<MenuEntry | undefined> {
  return (await readMenu(source)).find(({ id }) => id === intent);
}

/** Asserts that this resolution turns the manifest into `after`. */
export async function checkResolution(source: string, intent: Intent, after: string): Promise<void> {
  const menu = await readMenu(source);
  const fix = menu.find(({ id }) => id === intent) ?? expect.unreachable(`offered: ${menu.map(({ id }) => id)}`);
  expect(applyEdits(readFixture(source).text, editsOf(fix))).toBe(withFixtureDefaults(after));
}

/** What the review gives to copy for the apply after "Keep mine", as if the file were in /shop. */
export async function readApplyLine(source: string): Promise<string | undefined> {
  const { session, root, finding } = await openFixture(source);
  return (await findApplyLine(session, uri, finding))
    ?.replace(root, "/shop")
    .replace(/'?\/shop[\\/]web\.yaml'?/, "/shop/web.yaml");
}
