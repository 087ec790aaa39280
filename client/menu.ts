/**
 * The status item's menu: errors, the applier, the comparison target and further actions. The user picks where each choice is
 * saved, except that a context choice stays on this machine.
 */
import path from "node:path";
import * as vscode from "vscode";
import {
  type AppliedBy,
  type ComparedWith,
  connectCommand,
  type FileChoice,
  type Menu,
  type OverlayChoice,
  openLiveObjectCommand,
  previewMoveCommand,
  refreshCommand,
  type TextPosition,
  type VerifyParams,
  verifyCommand,
} from "../shared/messages.ts";
import { previewApplyCommand } from "../shared/protocol/preview.ts";
import type { Connections } from "./connections.ts";
import { askForManifest, escapeUiText, notify } from "./plainText.ts";
import { saveInProjectConfig } from "./projectConfig.ts";
import { createSeparator, pick, type QuickPickRow } from "./quickPick.ts";
import { prepareReleaseSetup } from "./releases.ts";
import type { Server } from "./server.ts";

export interface MenuOptions {
  readonly server: Server;
  readonly connections: Connections;
  /** The document, and the cursor or the object that the menu was opened for. */
  readonly place: VerifyParams;
}

/** Shows the menu, preselecting the row that the status item asks about. */
export async function showMenu(options: MenuOptions): Promise<void> {
  const menu = await options.server.getMenu(options.place);
  if (menu === null) return void askForManifest();
  const releaseSetup = await prepareReleaseSetup(options.server, options.place, menu.ruleFile, menu.opensAt === "release");
  if (menu.opensAt === "release" && (await releaseSetup?.adoptOnlyRelease())) return;
  const { appliedBy, comparedWith } = menu;
  const errors = menu.errors.map(({ message, uri, position }): QuickPickRow => {
    const description = escapeUiText(`${path.posix.basename(vscode.Uri.parse(uri).path)}:${position.line + 1}`);
    return { label: `$(error) ${escapeUiText(message)}`, description, run: () => jumpTo({ uri, position }, position) };
  });
  const applierRow: QuickPickRow | undefined = appliedBy && {
    label: "Applied by",
    description: escapeUiText(`${appliedBy.text} (${appliedBy.evidence})`),
    run: () => chooseApplier(options, menu, appliedBy),
  };
  const cluster: QuickPickRow = {
    label: "Compared with",
    description: escapeUiText(comparedWith.text),
    run: () => chooseCluster(options, menu),
  };
  const connect: QuickPickRow | undefined = menu.canConnect
    ? {
        label: "Connect…",
        description: "shows what will be read and run before connecting",
        run: () => vscode.commands.executeCommand(connectCommand, options.place),
      }
    : undefined;
  const overlay: QuickPickRow | undefined = menu.overlays && {
    label: "Part of",
    description: escapeUiText(toRelativePath(menu.overlays.find(({ isNow }) => isNow)?.path) ?? "several overlays: choose one"),
    run: () => chooseOverlay(options, menu, menu.overlays ?? []),
  };
  const chartRow: QuickPickRow | undefined = releaseSetup && {
    label: "Release",
    description: menu.partOf === undefined ? "not set: name it to have this chart checked" : "set: the chart is checked with its values",
    run: releaseSetup.choose,
  };
  const release: QuickPickRow | undefined = menu.release && {
    label: "Helm's last release",
    description: escapeUiText(`${menu.release.name} · ${menu.release.isKnown ? "read" : "read its Secret to know all that Helm removes"}`),
    run: () => readRelease(options, menu.release?.name ?? ""),
  };
  const rowsByTopic = { appliedBy: applierRow, comparedWith: connect ?? cluster, overlay, release: chartRow };
  const rows = [
    ...(errors.length === 0 ? [] : [createSeparator(menu.errorCount === 1 ? "1 error" : `${menu.errorCount} errors`), ...errors]),
    createSeparator("This file"),
    ...(overlay === undefined ? [] : [overlay]),
    ...(chartRow === undefined ? [] : [chartRow]),
    ...(applierRow === undefined ? [] : [applierRow]),
    cluster,
    ...(connect === undefined ? [] : [connect]),
    ...(release === undefined ? [] : [release]),
    createSeparator("Actions"),
    ...listActionRows(options, menu),
  ];
  await pick(errors.length === 0 ? "Field Ownership" : "Field Ownership: apply will fail", rows, menu.opensAt && rowsByTopic[menu.opensAt]);
}

function listActionRows({ place, connections }: MenuOptions, { canCheck, canMove, hasLive, ruleFile }: Menu): readonly QuickPickRow[] {
  const { executeCommand } = vscode.commands;
  const row = (label: string, command: string, description = "", ...args: unknown[]): QuickPickRow => ({
    label,
    description,
    run: () => executeCommand(command, ...args),
  });
  return [
    ...(vscode.workspace.isTrusted ? [] : [row("Trust this workspace…", "workbench.trust.manage", "required before any cluster is read")]),
    row("Preview apply", previewApplyCommand, "what would change in the cluster", { uri: place.uri }),
    ...(canCheck ? [row("Try a dry run", verifyCommand, "the cluster's own answer; changes nothing", place)] : []),
    ...(hasLive ? [row("Open the live object", openLiveObjectCommand, "with the manager of each field", place)] : []),
    ...(canMove ? [row("Preview the migration to server-side apply…", previewMoveCommand, "which fields would be removed", place)] : []),
    row("Check workspace", "fieldOwnership.checkWorkspace", "all manifests, overlays and charts"),
    row("Refresh", refreshCommand),
    ...(ruleFile === undefined ? [] : [row("Open .field-ownership.yaml", "vscode.open", "", vscode.Uri.file(ruleFile))]),
    ...(connections.list().length === 0 ? [] : [row("Disconnect…", "fieldOwnership.disconnect")]),
    row("Settings", "workbench.action.openSettings", "", "fieldOwnership"),
    row("Show log", "fieldOwnership.showLog"),
  ];
}

/** Reads the Helm release. The server then refreshes the file's results itself. */
async function readRelease({ server, place }: MenuOptions, name: string): Promise<void> {
  const problem = await server.readRelease(place);
  if (problem !== null) return void notify(`Release ${name} can't be read: ${problem}.`);
  vscode.window.setStatusBarMessage(escapeUiText(`Read what Helm sent last with ${name}`), 10_000);
}

async function chooseApplier(options: MenuOptions, { ruleFile, partOf }: Menu, appliedBy: AppliedBy): Promise<void> {
  const { comment, choices, isSetByProjectConfig } = appliedBy;
  const saveApplier = ({ manager, applyWith }: Applier): Promise<void> =>
    saveChoice(options, { manager, applyWith }, { ruleFile, isSetByProjectConfig, partOf });
  // A directive comment overrides any other choice, so jump to it.
  if (comment !== undefined) return jumpTo(options.place, comment);
  const rows = choices.map((choice): QuickPickRow => {
    const description = escapeUiText(choice.text === appliedBy.text ? `${choice.detail} · current` : choice.detail);
    return { label: escapeUiText(choice.text), description, run: () => saveApplier(choice) };
  });
  const other: QuickPickRow = {
    label: "Another name…",
    description: "the --field-manager of your apply",
    run: () => askForManagerName(saveApplier),
  };
  await pick("Which tool applies this file?", [...rows, other]);
}

/** Lets the user choose which of several overlays a file is checked with. */
async function chooseOverlay(options: MenuOptions, { ruleFile }: Menu, overlays: readonly OverlayChoice[]): Promise<void> {
  const rows = overlays.map(
    ({ path: overlay, isNow, would = "" }): QuickPickRow => ({
      label: escapeUiText(toRelativePath(overlay) ?? ""),
      description: isNow ? "current" : escapeUiText(would),
      run: () => saveChoice(options, { overlay }, { ruleFile, isSetByProjectConfig: true, partOf: undefined }),
    }),
  );
  await pick("Check this file with which overlay?", rows);
}

function toRelativePath(file: string | undefined): string | undefined {
  return file === undefined ? undefined : vscode.workspace.asRelativePath(file, false);
}

async function askForManagerName(saveApplier: (applier: Applier) => Promise<void>): Promise<void> {
  const manager = await vscode.window.showInputBox({
    title: "Which tool applies this file?",
    prompt: "The name that your apply sends as --field-manager",
    validateInput: (name) => (/^[!-~]{1,128}$/.test(name.trim()) ? undefined : "Enter a name without spaces"),
  });
  if (manager !== undefined) await saveApplier({ manager: manager.trim(), applyWith: "server-side" });
}

type Applier = Extract<FileChoice, { readonly manager: string }>;

/** Where a choice can be saved. `isSetByProjectConfig`: `.field-ownership.yaml` already sets it, so a setting would have no effect. */
interface SaveTargets {
  readonly ruleFile: string | undefined;
  readonly isSetByProjectConfig: boolean;
  readonly partOf: string | undefined;
}

/** Asks where to save the choice, and saves it. */
async function saveChoice(
  { server, place }: MenuOptions,
  chosen: FileChoice,
  { ruleFile, isSetByProjectConfig, partOf }: SaveTargets,
): Promise<void> {
  const uri = partOf === undefined ? vscode.Uri.parse(place.uri) : vscode.Uri.file(partOf);
  const folder = vscode.workspace.getWorkspaceFolder(uri);
  if (folder === undefined) return saveInSettings(uri, chosen, vscode.ConfigurationTarget.Global);
  const configFile = ruleFile === undefined ? vscode.Uri.joinPath(folder.uri, ".field-ownership.yaml") : vscode.Uri.file(ruleFile);
  const file = path.relative(path.dirname(configFile.fsPath), uri.fsPath).replaceAll("\\", "/");
  const parentFolder = path.posix.dirname(file);
  const written =
    "overlay" in chosen ? { overlay: path.relative(path.dirname(configFile.fsPath), chosen.overlay).replaceAll("\\", "/") || "." } : chosen;
  const rule = (pattern: string) => () => saveInProjectConfig(server, configFile, pattern, written);
  const description = "saved in .field-ownership.yaml";
  const rows: QuickPickRow[] = [
    { label: `Only ${escapeUiText(path.posix.basename(file))}`, description, run: rule(file) },
    parentFolder === "."
      ? { label: "All files", description, run: rule("**") }
      : { label: `All files in ${escapeUiText(parentFolder)}`, description, run: rule(`${parentFolder}/**`) },
  ];
  const settings: QuickPickRow = {
    label: "All files",
    description: "saved in the workspace settings",
    run: () => saveInSettings(uri, chosen, vscode.ConfigurationTarget.Workspace),
  };
  await pick("Use this choice for which files?", isSetByProjectConfig ? rows : [...rows, settings]);
}

async function saveInSettings(uri: vscode.Uri, chosen: FileChoice, target: vscode.ConfigurationTarget): Promise<void> {
  const settings = vscode.workspace.getConfiguration("fieldOwnership", uri);
  if ("overlay" in chosen || "release" in chosen)
    return void notify("This choice is saved in .field-ownership.yaml. Open the repository's folder and choose again.", { warns: true });
  if ("namespace" in chosen) return void (await settings.update("cluster.namespace", chosen.namespace, target));
  await settings.update("apply.manager", chosen.manager, target);
  await settings.update("apply.with", chosen.applyWith, target);
}

async function chooseCluster(options: MenuOptions, { comparedWith, ruleFile, partOf }: Menu): Promise<void> {
  const { connections, server, place } = options;
  const { contexts, context: currentContext, insteadOf, isChosen, namespace } = comparedWith;
  const choose = async (context: string | undefined): Promise<void> => {
    await connections.chooseContext(insteadOf, context);
    const target = await server.getTarget(vscode.Uri.parse(place.uri));
    if (!("problem" in target) && !target.connected) await vscode.commands.executeCommand(connectCommand, place);
  };
  const rows: QuickPickRow[] = [
    createSeparator("Context (saved on this machine)"),
    ...(isChosen ? [{ label: "Use the configured context", description: "clears your choice", run: () => choose(undefined) }] : []),
    ...contexts.map((context) => ({
      label: escapeUiText(context),
      description: context === currentContext ? "current" : "",
      run: () => choose(context),
    })),
    ...(namespace === undefined ? [] : [createSeparator("Namespace"), createNamespaceRow(options, namespace, { ruleFile, partOf })]),
    createSeparator("Without a cluster"),
    { label: "A saved live object…", description: "kubectl get -o yaml --show-managed-fields", run: () => chooseSaved(place) },
  ];
  await pick("What is this file compared with?", rows);
}

function createNamespaceRow(
  options: MenuOptions,
  { name: value, text, isSetByProjectConfig }: Namespace,
  saveTargets: Omit<SaveTargets, "isSetByProjectConfig">,
): QuickPickRow {
  const run = async (): Promise<void> => {
    const namespace = await vscode.window.showInputBox({
      title: "Namespace of this file",
      prompt: "Used for objects without a namespace",
      value,
      validateInput: (name) => (/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(name) ? undefined : "Use lowercase letters, digits and dashes"),
    });
    if (namespace !== undefined) await saveChoice(options, { namespace }, { ...saveTargets, isSetByProjectConfig });
  };
  return { label: "Another namespace…", description: text === "" ? "" : `currently ${escapeUiText(text)}`, run };
}

type Namespace = NonNullable<ComparedWith["namespace"]>;

/** Lets the user pick saved live objects and stores their workspace-relative path in the settings. */
async function chooseSaved({ uri }: VerifyParams): Promise<void> {
  const folder = vscode.workspace.getWorkspaceFolder(vscode.Uri.parse(uri));
  const picked = await vscode.window.showOpenDialog({
    title: "A live object, saved with its managed fields",
    filters: { "YAML and JSON": ["yaml", "yml", "json"] },
    ...(folder && { defaultUri: folder.uri }),
  });
  const [file] = picked ?? [];
  if (file === undefined) return;
  const name = folder === undefined ? file.fsPath : path.relative(folder.uri.fsPath, file.fsPath).replaceAll("\\", "/");
  const settings = vscode.workspace.getConfiguration("fieldOwnership");
  const files = settings.get<readonly string[]>("live.files", []);
  const target = folder === undefined ? vscode.ConfigurationTarget.Global : vscode.ConfigurationTarget.Workspace;
  await settings.update("live.files", [...new Set([...files, name])], target);
}

async function jumpTo({ uri }: VerifyParams, position: TextPosition): Promise<void> {
  const cursor = toPosition(position);
  await vscode.window.showTextDocument(vscode.Uri.parse(uri), { selection: new vscode.Range(cursor, cursor) });
}

function toPosition({ line, character }: TextPosition): vscode.Position {
  return new vscode.Position(line, character);
}
