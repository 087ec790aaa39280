/** Queries our own code about a manifest, through a session in this process or a language server process. */

import path from "node:path";
import type { CodeAction, Diagnostic } from "vscode-languageserver/node";
import type { FileFinding } from "../../server/applyPlan/types/findings.ts";
import { readSettings } from "../../server/editor/lsp/editorSettings.ts";
import type { Session } from "../../server/editor/session/model.ts";
import { openSession } from "../../server/editor/session/openSession.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { deserializePath } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import type { StatusBarState } from "../../shared/messages.ts";
import { predictMigration } from "../../shared/ownership/consequences/migration.ts";
import { type Prediction, predict } from "../../shared/ownership/prediction/predict.ts";
import { applied } from "../support/check.ts";
import { folderWith } from "../support/folder.ts";
import type { LspClient } from "../support/lspClient.ts";
import { editsOf, findApplyLine, listMenu, listOptions } from "../support/menu.ts";
import { listSnapshots } from "../support/plans.ts";

/** The prediction for the only object of a manifest. */
export function predictionOf(kubeconfig: string, text: string): Promise<Prediction> {
  return askSession(kubeconfig, text, {}, async (session, uri) => {
    const [snapshot, ...more] = await listSnapshots(session, uri);
    if (snapshot === undefined || more.length > 0) throw new Error("one object was expected");
    return predict(snapshot);
  });
}

/** The effect of migrating a manifest's only object to server-side apply under this field manager. */
export function migrationFor(
  kubeconfig: string,
  text: string,
  manager = "kubectl",
): Promise<ReturnType<typeof predictMigration>> {
  return askSession(kubeconfig, text, { apply: { manager } }, async (session, uri) => {
    const [snapshot] = await listSnapshots(session, uri);
    return snapshot && predictMigration(snapshot);
  });
}

/** All findings of a manifest, with settings of `apply`; `tree`: what else the workspace holds. */
export function findingsFor(
  kubeconfig: string,
  text: string,
  apply: { readonly force: "on" | "off" },
  tree: Readonly<Record<string, string>> = {},
): Promise<readonly FileFinding[]> {
  return askSession(kubeconfig, text, { apply }, (session, uri) => session.getDiagnostics(uri), tree);
}

/** The hover on a word of the manifest, links included. */
export function hoverFor(kubeconfig: string, text: string, word: string): Promise<string> {
  return askSession(kubeconfig, text, {}, async (session, uri) => {
    const hover = await session.hoverAt(uri, text.indexOf(word));
    return [hover?.markdown, ...(hover?.fixes ?? []).map(({ title }) => title)].join("\n");
  });
}

/** The manifest after a fix of its first finding. */
export function fixedText(
  kubeconfig: string,
  text: string,
  apply: { readonly force: "on" | "off" },
  fix: string,
): Promise<string> {
  return askSession(kubeconfig, text, { apply }, async (session, uri) => {
    const [finding] = await session.getDiagnostics(uri);
    const offered = finding === undefined ? [] : await listMenu(session, uri, finding.range);
    return applied(text, editsOf(offered.find(({ id }) => id === fix)));
  });
}

/**
 * The fixes of a manifest's first finding with this code, each with the text or the command that it results in. `us`:
 * other names of the applier.
 */
export function fixesFor(
  kubeconfig: string,
  text: string,
  { apply, us = [], code }: FixQuestion,
): Promise<readonly FixResult[]> {
  return askSession(
    kubeconfig,
    text,
    { apply },
    async (session, uri) => {
      const finding = (await session.getDiagnostics(uri)).find((found) => found.code === code);
      const offered = finding === undefined ? [] : await listMenu(session, uri, finding.range);
      const all = await session.getFixAll(uri, true);
      const applyLine = finding && (await findApplyLine(session, uri, finding));
      return [...offered, ...(all === undefined ? [] : [all])].map((fix) => {
        const { id, title, preferred } = fix;
        const edits = editsOf(fix);
        const options = listOptions(fix);
        const copies = id === "keep-mine" && options.length > 0 ? applyLine : fix.copies;
        return { id, title, preferred, options, text: applied(text, edits), ...(copies !== undefined && { copies }) };
      });
    },
    us.length === 0 ? {} : { ".field-ownership.yaml": `paths: [{path: "**", us: [${us.join()}]}]\n` },
  );
}

export interface FixQuestion {
  readonly apply: { readonly force: "on" | "off" };
  readonly us?: readonly string[];
  readonly code: string;
}

export interface FixResult {
  readonly id: string;
  readonly title: string;
  readonly preferred: boolean;
  readonly options: readonly string[];
  readonly text: string;
  readonly copies?: string;
}

export async function askSession<T>(
  kubeconfig: string,
  text: string,
  settings: object,
  ask: (session: Session, uri: string) => Promise<T>,
  tree: Readonly<Record<string, string>> = {},
): Promise<T> {
  const { root } = folderWith({ "manifest.yaml": text, ...tree });
  const session = openSession({
    settings: readSettings({ cluster: { connect: "auto", kubeconfig }, ...settings }),
    trusted: true,
    disk: { roots: [root], liveGlobs: [] },
    cluster: async () => createCluster(),
    now: Date.now,
    debounceMs: 0,
  });
  try {
    const uri = "untitled:manifest";
    session.open({ uri, path: path.join(root, "manifest.yaml"), text, version: 1 });
    session.setVisible([uri]);
    await session.waitForLiveReads(uri);
    return await ask(session, uri);
  } finally {
    session.dispose();
  }
}

/** What the editor shows once the live object was read or could not be. */
export interface Shown {
  readonly uri: string;
  readonly status: StatusBarState;
  readonly diagnostics: readonly Diagnostic[];
  /** The fields with an `apply-conflict`, printed as kubectl prints them. */
  readonly conflicts: readonly { readonly path: string; readonly diagnostic: Diagnostic }[];
}

let opened = 0;

/** Opens a manifest, or changes it where it is open, and waits for an answer about its live object. */
export async function show(editor: LspClient, text: string, open?: Pick<Shown, "uri">): Promise<Shown> {
  opened += 1;
  const uri = open?.uri ?? `file:///shop/manifest-${opened}.yaml`;
  await (open === undefined ? editor.open(uri, text) : editor.change(uri, text));
  return editor.until(
    async () => {
      const diagnostics = await editor.diagnostics(uri);
      const conflicts = diagnostics.filter(({ code }) => code === "apply-conflict");
      const status = editor.statuses.get(uri) ?? { icon: "information", text: "reading", tooltip: "" };
      return {
        uri,
        status,
        diagnostics,
        conflicts: conflicts.map((diagnostic) => ({ path: printedPath(diagnostic), diagnostic })),
      };
    },
    ({ status }) => !status.text.startsWith("reading"),
  );
}

/**
 * A fix that changes no other owner's value: it removes the conflicting fields, or writes the live value of those that
 * are required.
 */
export async function leavingFix(editor: LspClient, shown: Shown): Promise<CodeAction> {
  const [first] = shown.diagnostics.filter(({ code }) => code === "apply-conflict");
  if (first === undefined) throw new Error("no conflict is shown");
  const fixes = await editor.fixes(shown.uri, first.range, [first]);
  const [fix] = ["leave", "take-theirs"].flatMap((intent) =>
    fixes.filter(({ data, disabled }) => !disabled && data?.intent === intent),
  );
  if (fix === undefined) throw new Error(`no such fix among: ${fixes.map(({ title }) => title).join(" | ")}`);
  return fix;
}

function printedPath({ data }: Diagnostic): string {
  const path = deserializePath((data as { path: string[] }).path);
  return path === undefined ? "(unreadable)" : printPath(path);
}
