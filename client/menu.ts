/**
 * The status bar item's menu: errors, which tool applies the file, what the file is compared with, and further actions. The user picks
 * where each choice is saved, except for the kubeconfig context, which is stored on this machine.
 */
import path from "node:path";
import * as vscode from "vscode";
import {
  type ApplierMenuRow,
  type ClusterMenuRow,
  connectCommand,
  type DocumentPositionParams,
  dryRunCommand,
  type OverlayChoice,
  openLiveObjectCommand,
  previewMigrationCommand,
  readReleaseRequest,
  refreshCommand,
  type StatusMenu,
  type StatusMenuChoice,
  statusMenuRequest,
  type TextPosition,
} from "../shared/messages.ts";
import { previewApplyCommand } from "../shared/protocol/preview.ts";
import type { ConnectionStore } from "./connections.ts";
import { revealSource } from "./documents.ts";
import { allowFetchingCommand, type FetchConsent } from "./fetchConsent.ts";
import { openByNameCommand } from "./liveObjects.ts";
import { escapeUiText, notify, promptToOpenManifest } from "./plainText.ts";
import { saveInProjectConfig } from "./projectConfig.ts";
import { createSeparator, pickAndRun, type QuickPickRow } from "./quickPick.ts";
import { createHelmReleasePicker } from "./releases.ts";
import type { LanguageServerProxy } from "./server.ts";

export interface StatusMenuOptions {
  readonly server: LanguageServerProxy;
  readonly connections: ConnectionStore;
  readonly fetchConsent: FetchConsent;
  /** The document, and the cursor or the object that the menu was opened for. */
  readonly location: DocumentPositionParams;
}

/** Shows the menu, preselecting the row that the status item asks about. */
export async function showStatusMenu(options: StatusMenuOptions): Promise<void> {
  const menu = await options.server.request(statusMenuRequest, options.location);
  if (menu === null) return void promptToOpenManifest();
  const releaseSetup = await createHelmReleasePicker(options.server, options.location, menu.ruleFile, menu.opensAt === "release");
  const onlyReleaseRow = menu.opensAt === "release" ? await releaseSetup?.offerOnlyRelease() : undefined;
  const fetchRow = createFetchRow(options.fetchConsent.listPendingHosts());
  const { appliedBy, comparedWith } = menu;
  const errorRows = menu.errors.map(({ message, uri, position }): QuickPickRow => {
    const description = escapeUiText(`${path.posix.basename(vscode.Uri.parse(uri).path)}:${position.line + 1}`);
    return { label: `$(error) ${escapeUiText(message)}`, description, run: () => jumpTo(uri, position) };
  });
  const applierRow: QuickPickRow | undefined = appliedBy && {
    label: "Applied by",
    description: escapeUiText(`${appliedBy.text} (${appliedBy.evidence})`),
    run: () => chooseApplyTool(options, menu, appliedBy),
  };
  const clusterRow: QuickPickRow = {
    label: "Compared with",
    description: escapeUiText(comparedWith.text),
    run: () => chooseCluster(options, menu),
  };
  const connectRow: QuickPickRow | undefined = menu.canConnect
    ? {
        label: "Connect…",
        description: "shows what will be read and run before connecting",
        run: () => vscode.commands.executeCommand(connectCommand, options.location),
      }
    : undefined;
  const overlayRow: QuickPickRow | undefined = menu.overlays && {
    label: "Part of",
    description: escapeUiText(toRelativePath(menu.overlays.find(({ isNow }) => isNow)?.path) ?? "several overlays: choose one"),
    run: () => chooseOverlay(options, menu, menu.overlays ?? []),
  };
  const chartRow: QuickPickRow | undefined = releaseSetup && {
    label: "Release",
    description:
      menu.partOf === undefined ? "choose the Helm release to check this chart against" : "choose another Helm release or values file",
    run: releaseSetup.chooseRelease,
  };
  const lastReleaseRow: QuickPickRow | undefined = menu.release && {
    label: "Helm's last release",
    description: escapeUiText(`${menu.release.name} · ${menu.release.isKnown ? "read" : "read its Secret to know all that Helm removes"}`),
    run: () => readHelmRelease(options, menu.release?.name ?? ""),
  };
  const rowsByTopic = {
    appliedBy: applierRow,
    comparedWith: connectRow ?? clusterRow,
    overlay: overlayRow,
    release: onlyReleaseRow ?? chartRow,
  };
  const rows = [
    ...(errorRows.length === 0 ? [] : [createSeparator(menu.errorCount === 1 ? "1 error" : `${menu.errorCount} errors`), ...errorRows]),
    createSeparator("This file"),
    ...[fetchRow, onlyReleaseRow, overlayRow, chartRow, applierRow, clusterRow, connectRow, lastReleaseRow].filter(
      (row) => row !== undefined,
    ),
    createSeparator("Actions"),
    ...listActionRows(options, menu),
  ];
  await pickAndRun(
    errorRows.length === 0 ? "Field Ownership" : "Field Ownership: apply will fail",
    rows,
    menu.opensAt && rowsByTopic[menu.opensAt],
  );
}

/** Repeats the question about downloads, whose notification is easy to miss. */
function createFetchRow(hosts: readonly string[]): QuickPickRow | undefined {
  if (hosts.length === 0) return undefined;
  return {
    label: "Allow fetching…",
    description: escapeUiText(`charts and bases from ${hosts.join(", ")} are not checked until then`),
    run: () => vscode.commands.executeCommand(allowFetchingCommand),
  };
}

function listActionRows(
  { location, connections }: StatusMenuOptions,
  { canCheck, canMove, hasLive, ruleFile }: StatusMenu,
): readonly QuickPickRow[] {
  const { executeCommand } = vscode.commands;
  const createRow = (label: string, command: string, description = "", ...args: unknown[]): QuickPickRow => ({
    label,
    description,
    run: () => executeCommand(command, ...args),
  });
  return [
    ...(vscode.workspace.isTrusted
      ? []
      : [createRow("Trust this workspace…", "workbench.trust.manage", "required before any cluster is read")]),
    createRow("Preview apply", previewApplyCommand, "what would change in the cluster", { uri: location.uri }),
    ...(canCheck ? [createRow("Try a dry run", dryRunCommand, "the cluster's own answer; changes nothing", location)] : []),
    ...(hasLive ? [createRow("Open the live object", openLiveObjectCommand, "with the manager of each field", location)] : []),
    createRow("Open a live object by name…", openByNameCommand, "such as deployment/web"),
    ...(hasLive ? [createRow("Explain a write…", "fieldOwnership.explainWrite", "what a patch or a controller would do to it")] : []),
    ...(canMove
      ? [createRow("Preview the migration to server-side apply…", previewMigrationCommand, "which fields would be removed", location)]
      : []),
    createRow("Check workspace", "fieldOwnership.checkWorkspace", "all manifests, overlays and charts"),
    createRow("Refresh", refreshCommand),
    ...(ruleFile === undefined ? [] : [createRow("Open .field-ownership.yaml", "vscode.open", "", vscode.Uri.file(ruleFile))]),
    ...(connections.list().length === 0 ? [] : [createRow("Disconnect…", "fieldOwnership.disconnect")]),
    createRow("Settings", "workbench.action.openSettings", "", "fieldOwnership"),
    createRow("Show log", "fieldOwnership.showLog"),
  ];
}

/** Reads the Helm release. The server then refreshes the file's results itself. */
async function readHelmRelease({ server, location }: StatusMenuOptions, name: string): Promise<void> {
  const problem = await server.request(readReleaseRequest, location);
  if (problem !== null) return void notify(`Release ${name} can't be read: ${problem}.`);
  vscode.window.setStatusBarMessage(escapeUiText(`Read what Helm sent last with ${name}`), 10_000);
}

async function chooseApplyTool(options: StatusMenuOptions, { ruleFile, partOf }: StatusMenu, appliedBy: ApplierMenuRow): Promise<void> {
  const { comment, choices, isSetByProjectConfig } = appliedBy;
  const saveApplier = ({ manager, applyWith }: FieldManagerChoice): Promise<void> =>
    saveChoice(options, { manager, applyWith }, { projectConfigPath: ruleFile, isSetByProjectConfig, partOf });
  // A directive comment in the manifest overrides any other choice of field manager, so jump to the comment instead of offering choices.
  if (comment !== undefined) return jumpTo(options.location.uri, comment);
  const rows = choices.map((choice): QuickPickRow => {
    const description = escapeUiText(choice.text === appliedBy.text ? `${choice.detail} · current` : choice.detail);
    return { label: escapeUiText(choice.text), description, run: () => saveApplier(choice) };
  });
  const customNameRow: QuickPickRow = {
    label: "Another name…",
    description: "the --field-manager of your apply",
    run: () => askForManagerName(saveApplier),
  };
  await pickAndRun("Which tool applies this file?", [...rows, customNameRow]);
}

/** Lets the user choose which of several overlays a file is checked with. */
async function chooseOverlay(options: StatusMenuOptions, { ruleFile }: StatusMenu, overlays: readonly OverlayChoice[]): Promise<void> {
  const rows = overlays.map(
    ({ path: overlay, isNow, would = "" }): QuickPickRow => ({
      label: escapeUiText(toRelativePath(overlay) ?? ""),
      description: isNow ? "current" : escapeUiText(would),
      run: () => saveChoice(options, { overlay }, { projectConfigPath: ruleFile, isSetByProjectConfig: true, partOf: undefined }),
    }),
  );
  await pickAndRun("Check this file with which overlay?", rows);
}

function toRelativePath(file: string | undefined): string | undefined {
  return file === undefined ? undefined : vscode.workspace.asRelativePath(file, false);
}

async function askForManagerName(saveApplier: (applier: FieldManagerChoice) => Promise<void>): Promise<void> {
  const manager = await vscode.window.showInputBox({
    title: "Which tool applies this file?",
    prompt: "The name that your apply sends as --field-manager",
    validateInput: (name) => (/^[!-~]{1,128}$/.test(name.trim()) ? undefined : "Enter a name without spaces"),
  });
  if (manager !== undefined) await saveApplier({ manager: manager.trim(), applyWith: "server-side" });
}

type FieldManagerChoice = Extract<StatusMenuChoice, { readonly manager: string }>;

/** Where a choice can be saved. `isSetByProjectConfig`: `.field-ownership.yaml` already sets it, so a setting would have no effect. */
interface ChoiceSaveTargets {
  readonly projectConfigPath: string | undefined;
  readonly isSetByProjectConfig: boolean;
  readonly partOf: string | undefined;
}

/** Asks where to save the choice, and saves it. */
async function saveChoice(
  { server, location }: StatusMenuOptions,
  choice: StatusMenuChoice,
  { projectConfigPath, isSetByProjectConfig, partOf }: ChoiceSaveTargets,
): Promise<void> {
  const uri = partOf === undefined ? vscode.Uri.parse(location.uri) : vscode.Uri.file(partOf);
  const folder = vscode.workspace.getWorkspaceFolder(uri);
  if (folder === undefined) return saveInSettings(uri, choice, vscode.ConfigurationTarget.Global);
  const configFile =
    projectConfigPath === undefined ? vscode.Uri.joinPath(folder.uri, ".field-ownership.yaml") : vscode.Uri.file(projectConfigPath);
  const relativePath = path.relative(path.dirname(configFile.fsPath), uri.fsPath).replaceAll("\\", "/");
  const parentFolder = path.posix.dirname(relativePath);
  const choiceToSave =
    "overlay" in choice ? { overlay: path.relative(path.dirname(configFile.fsPath), choice.overlay).replaceAll("\\", "/") || "." } : choice;
  const createSaveAction = (pattern: string) => () => saveInProjectConfig(server, configFile, pattern, choiceToSave);
  const description = "saved in .field-ownership.yaml";
  const rows: QuickPickRow[] = [
    { label: `Only ${escapeUiText(path.posix.basename(relativePath))}`, description, run: createSaveAction(relativePath) },
    parentFolder === "."
      ? { label: "All files", description, run: createSaveAction("**") }
      : { label: `All files in ${escapeUiText(parentFolder)}`, description, run: createSaveAction(`${parentFolder}/**`) },
  ];
  const settingsRow: QuickPickRow = {
    label: "All files",
    description: "saved in the workspace settings",
    run: () => saveInSettings(uri, choice, vscode.ConfigurationTarget.Workspace),
  };
  await pickAndRun("Use this choice for which files?", isSetByProjectConfig ? rows : [...rows, settingsRow]);
}

async function saveInSettings(uri: vscode.Uri, choice: StatusMenuChoice, target: vscode.ConfigurationTarget): Promise<void> {
  const settings = vscode.workspace.getConfiguration("fieldOwnership", uri);
  if ("overlay" in choice || "release" in choice)
    return void notify("Not saved: this file is outside the workspace. Open the repository's folder and choose again.", {
      isWarning: true,
    });
  if ("namespace" in choice) return void (await settings.update("cluster.namespace", choice.namespace, target));
  await settings.update("apply.manager", choice.manager, target);
  await settings.update("apply.with", choice.applyWith, target);
}

async function chooseCluster(options: StatusMenuOptions, { comparedWith, ruleFile, partOf }: StatusMenu): Promise<void> {
  const { connections, server, location } = options;
  const { contexts, context: currentContext, insteadOf, isChosen, namespace } = comparedWith;
  const switchContext = async (context: string | undefined): Promise<void> => {
    await connections.chooseContext(insteadOf, context);
    const target = await server.getTarget(vscode.Uri.parse(location.uri));
    if (!("problem" in target) && !target.connected) await vscode.commands.executeCommand(connectCommand, location);
  };
  const rows: QuickPickRow[] = [
    createSeparator("Context (saved on this machine)"),
    ...(isChosen ? [{ label: "Use the configured context", description: "clears your choice", run: () => switchContext(undefined) }] : []),
    ...contexts.map((context) => ({
      label: escapeUiText(context),
      description: context === currentContext ? "current" : "",
      run: () => switchContext(context),
    })),
    ...(namespace === undefined
      ? []
      : [createSeparator("Namespace"), createNamespaceRow(options, namespace, { projectConfigPath: ruleFile, partOf })]),
    createSeparator("Without a cluster"),
    {
      label: "A saved live object…",
      description: "kubectl get -o yaml --show-managed-fields",
      run: () => chooseSavedObjectsFile(location),
    },
  ];
  await pickAndRun("What is this file compared with?", rows);
}

function createNamespaceRow(
  options: StatusMenuOptions,
  { name: value, text, isSetByProjectConfig }: NamespaceChoice,
  saveTargets: Omit<ChoiceSaveTargets, "isSetByProjectConfig">,
): QuickPickRow {
  const promptForNamespace = async (): Promise<void> => {
    const namespace = await vscode.window.showInputBox({
      title: "Namespace of this file",
      prompt: "Used for objects without a namespace",
      value,
      validateInput: (name) => (/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(name) ? undefined : "Use lowercase letters, digits and dashes"),
    });
    if (namespace !== undefined) await saveChoice(options, { namespace }, { ...saveTargets, isSetByProjectConfig });
  };
  return { label: "Another namespace…", description: text === "" ? "" : `currently ${escapeUiText(text)}`, run: promptForNamespace };
}

type NamespaceChoice = NonNullable<ClusterMenuRow["namespace"]>;

/** Lets the user pick saved live objects and stores their workspace-relative path in the settings. */
async function chooseSavedObjectsFile({ uri }: DocumentPositionParams): Promise<void> {
  const folder = vscode.workspace.getWorkspaceFolder(vscode.Uri.parse(uri));
  const pickedFiles = await vscode.window.showOpenDialog({
    title: "A live object, saved with its managed fields",
    filters: { "YAML and JSON": ["yaml", "yml", "json"] },
    ...(folder && { defaultUri: folder.uri }),
  });
  const [file] = pickedFiles ?? [];
  if (file === undefined) return;
  const settingPath = folder === undefined ? file.fsPath : path.relative(folder.uri.fsPath, file.fsPath).replaceAll("\\", "/");
  const settings = vscode.workspace.getConfiguration("fieldOwnership");
  const files = settings.get<readonly string[]>("live.files", []);
  const target = folder === undefined ? vscode.ConfigurationTarget.Global : vscode.ConfigurationTarget.Workspace;
  await settings.update("live.files", [...new Set([...files, settingPath])], target);
}

function jumpTo(uri: string, position: TextPosition): Promise<void> {
  return revealSource({ uri, range: { start: position, end: position } });
}
