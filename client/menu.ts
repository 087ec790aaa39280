/**
 * The status bar item's menu: errors, which tool applies the file, what it is compared with, and under More the other
 * actions. The user picks where each choice is saved, except for the kubeconfig context, which is stored on this
 * machine.
 */

import path from "node:path";
import * as vscode from "vscode";
import {
  type ApplierChoice,
  type ApplierMenuRow,
  connectCommand,
  type DocumentPositionParams,
  dryRunCommand,
  type NamespaceMenuRow,
  type OverlayChoice,
  openLiveObjectCommand,
  previewMigrationCommand,
  readReleaseRequest,
  refreshCommand,
  type StatusMenu,
  type StatusMenuChoice,
  type StatusMenuParams,
  statusMenuRequest,
  type TextPosition,
  targetClusterRequest,
} from "../shared/messages.ts";
import { previewApplyCommand } from "../shared/protocol/preview.ts";
import { showChangesCommand } from "../shared/protocol/units.ts";
import { chooseBaseCommand } from "./changes/chooseBase.ts";
import { revealSource } from "./documents.ts";
import type { FeatureHost } from "./feature.ts";
import { allowFetchingCommand } from "./fetchConsent.ts";
import { openByNameCommand } from "./liveObjects.ts";
import { escapeUiText, manageTrustCommand, notify } from "./plainText.ts";
import { locateProjectConfig, saveInProjectConfig, toProjectConfigPath } from "./projectConfig.ts";
import { createPasteRow, listProposalRows } from "./proposals.ts";
import { createCommandRow, createSeparator, pickAndRun, pickYamlFile, type QuickPickRow } from "./quickPick.ts";
import { createHelmReleasePicker } from "./releases.ts";

/** A menu, with the cursor or the object that it was opened for. */
interface OpenMenu extends StatusMenu {
  readonly host: FeatureHost;
  readonly location: StatusMenuParams;
}

/**
 * Shows the status menu for the manifest at `location`. If there is no manifest, shows a menu with only the commands
 * that work without one.
 */
export async function showMenu(host: FeatureHost, location: StatusMenuParams | undefined): Promise<void> {
  const content =
    location !== undefined && host.isServerStarted() ? await host.request(statusMenuRequest, location) : null;
  if (content !== null && location !== undefined) return showFileMenu({ ...content, host, location });
  const note = vscode.workspace.isTrusted ? connectNote : "asks you to trust this workspace first";
  await pickAndRun("Field Ownership", [
    createCommandRow("Connect…", connectCommand, note),
    ...firstWorkspaceRows,
    createMoreRow("base branch, downloads, settings, log", listOtherWorkspaceRows(host)),
  ]);
}

const connectNote = "shows what will be read and run before connecting";
const trustRow = createCommandRow("Trust this workspace…", manageTrustCommand, "required before any cluster is read");

/**
 * Shows the status menu for a manifest. If the status bar item asks the user for a choice, such as the Helm release,
 * the row for that choice is preselected.
 */
async function showFileMenu(menu: OpenMenu): Promise<void> {
  const { host, location } = menu;
  if (menu.isKubectlEdit) return showKubectlEditMenu(menu);
  const chooseRelease = await createHelmReleasePicker(host, location, menu);
  if (location.choosesRelease && chooseRelease !== undefined) return chooseRelease();
  // Repeat the question about downloads, whose notification is easy to miss.
  const hosts = host.fetchConsent.listPendingHosts();
  const fetchNote = escapeUiText(`charts and bases from ${hosts.join(", ")} are not checked until then`);
  const fetchRow =
    hosts.length === 0 ? undefined : createCommandRow("Allow fetching…", allowFetchingCommand, fetchNote);
  const { appliedBy } = menu;
  const errorRows = menu.errors.map(({ message, uri, position }): QuickPickRow => {
    const description = escapeUiText(`${path.posix.basename(vscode.Uri.parse(uri).path)}:${position.line + 1}`);
    return { label: `$(error) ${escapeUiText(message)}`, description, run: () => jumpTo(uri, position) };
  });
  const applierRow: QuickPickRow | undefined = appliedBy && {
    label: "Applied by",
    description: escapeUiText(`${appliedBy.text} (${appliedBy.evidence})`),
    run: () => chooseApplyTool(menu, appliedBy, "Which tool applies this file?"),
  };
  const clusterRow = createClusterRow(menu);
  const connectRow = createConnectRow(menu);
  const overlayRow: QuickPickRow | undefined = menu.overlays && {
    label: "Part of",
    description: escapeUiText(
      toRelativePath(menu.overlays.find(({ isNow }) => isNow)?.path) ?? "several overlays: choose one",
    ),
    run: () => chooseOverlay(menu, menu.overlays ?? []),
  };
  const chartRow: QuickPickRow | undefined = chooseRelease && {
    label: "Release",
    description:
      menu.partOf === undefined
        ? "choose the Helm release to check this chart against"
        : "choose another Helm release or values file",
    run: chooseRelease,
  };
  const lastReleaseRow: QuickPickRow | undefined = menu.release && {
    label: "Helm's last release",
    description: escapeUiText(
      `${menu.release.name} · ${menu.release.isKnown ? "read" : "read its Secret to know all that Helm removes"}`,
    ),
    run: () => readHelmRelease(menu, menu.release?.name ?? ""),
  };
  const rowsByTopic = {
    appliedBy: applierRow,
    comparedWith: connectRow ?? clusterRow,
    overlay: overlayRow,
    release: chartRow,
  };
  const isReleaseUnread = menu.release?.isKnown === false;
  const proposalRows = listProposalRows(host, menu);
  const pasteRow = createPasteRow(host, location);
  const isAsked = menu.proposals !== undefined || menu.opensAt === "release" || menu.opensAt === "appliedBy";
  const moreRows = [createSeparator("This file"), ...listActionRows(menu), ...(isAsked ? [] : [pasteRow])];
  if (lastReleaseRow !== undefined && !isReleaseUnread) moreRows.push(lastReleaseRow);
  moreRows.push(createSeparator("Workspace"), ...firstWorkspaceRows, ...listOtherWorkspaceRows(host));
  const rows = [
    ...foldErrorRows(errorRows, menu.errorCount),
    vscode.workspace.isTrusted ? undefined : trustRow,
    fetchRow,
    ...proposalRows,
    overlayRow,
    chartRow,
    applierRow,
    isAsked ? pasteRow : undefined,
    clusterRow,
    connectRow,
    isReleaseUnread ? lastReleaseRow : undefined,
    createCommandRow("Preview apply", previewApplyCommand, "what would change in the cluster", { uri: location.uri }),
    createMoreRow("other checks, the workspace, settings", moreRows),
  ].filter((row) => row !== undefined);
  await pickAndRun(
    errorRows.length === 0 ? "Field Ownership" : "Field Ownership: apply will fail",
    rows,
    proposalRows[0] ?? (menu.opensAt && rowsByTopic[menu.opensAt]),
  );
}

function createClusterRow(menu: OpenMenu): QuickPickRow {
  return { label: "Compared with", description: escapeUiText(menu.comparedWith.text), run: () => chooseCluster(menu) };
}

function createConnectRow({ canConnect, location }: OpenMenu): QuickPickRow | undefined {
  return canConnect ? createCommandRow("Connect…", connectCommand, connectNote, location) : undefined;
}

async function showKubectlEditMenu(menu: OpenMenu): Promise<void> {
  const rows = [vscode.workspace.isTrusted ? undefined : trustRow, createConnectRow(menu), createClusterRow(menu)];
  await pickAndRun(
    "Field Ownership: kubectl edit",
    rows.filter((row) => row !== undefined),
  );
}

const maxErrorRows = 2;

function foldErrorRows(errorRows: readonly QuickPickRow[], errorCount: number): readonly QuickPickRow[] {
  if (errorRows.length === 0) return [];
  const title = `${errorCount} errors`;
  const allErrorsRow = { label: `$(error) All ${title}…`, run: () => pickAndRun(title, errorRows) };
  return [
    ...(errorRows.length > maxErrorRows ? [...errorRows.slice(0, maxErrorRows - 1), allErrorsRow] : errorRows),
    createSeparator(""),
  ];
}

function createMoreRow(description: string, rows: readonly QuickPickRow[]): QuickPickRow {
  return { label: "More…", description, run: () => pickAndRun("Field Ownership: more", rows) };
}

function listActionRows({ location, canCheck, canMove, hasLive, ruleFile }: OpenMenu): readonly QuickPickRow[] {
  const rows: QuickPickRow[] = [];
  if (canCheck)
    rows.push(createCommandRow("Try a dry run", dryRunCommand, "the cluster's own answer; changes nothing", location));
  if (hasLive) {
    rows.push(
      createCommandRow("Open the live object", openLiveObjectCommand, "with the manager of each field", location),
      createCommandRow(
        "Explain a write…",
        "fieldOwnership.explainWrite",
        "what a patch or a controller would do to it",
      ),
    );
  }
  if (canMove) {
    const label = "Preview the migration to server-side apply…";
    rows.push(createCommandRow(label, previewMigrationCommand, "which fields would be removed", location));
  }
  if (ruleFile !== undefined)
    rows.push(createCommandRow("Open .field-ownership.yaml", "vscode.open", "", vscode.Uri.file(ruleFile)));
  return rows;
}

/** The commands that need no manifest, and that people look for first. */
const firstWorkspaceRows: readonly QuickPickRow[] = [
  createCommandRow("Show changes", showChangesCommand, "what your branch will do"),
  createCommandRow("Check workspace", "fieldOwnership.checkWorkspace", "all manifests, overlays and charts"),
  createCommandRow("Explain an apply error", "fieldOwnership.explainError", "the one that you selected or copied"),
  createCommandRow("Open the sample", "fieldOwnership.openSample", "needs no cluster"),
];

/** Lists the other commands that need no manifest. Most of them are not in the palette. */
function listOtherWorkspaceRows(host: FeatureHost): readonly QuickPickRow[] {
  return [
    createCommandRow("Choose the base branch…", chooseBaseCommand, "the branch that your changes start from"),
    createCommandRow("Open a live object by name…", openByNameCommand, "such as deployment/web"),
    createCommandRow("Allow or revoke downloads…", allowFetchingCommand, "of remote charts and bases"),
    createCommandRow("Refresh", refreshCommand),
    ...(host.connections.list().length === 0 ? [] : [createCommandRow("Disconnect…", "fieldOwnership.disconnect")]),
    createCommandRow("Settings", "workbench.action.openSettings", "", "fieldOwnership"),
    createCommandRow("Show log", "fieldOwnership.showLog"),
  ];
}

/** Reads the Helm release. The server then refreshes the file's results itself. */
async function readHelmRelease({ host, location }: OpenMenu, name: string): Promise<void> {
  const target = await host.request(targetClusterRequest, { uri: location.uri });
  if ("needsReleaseConsent" in target) await vscode.commands.executeCommand(connectCommand, location);
  const problem = await host.request(readReleaseRequest, location);
  if (problem !== null) return void notify(`Release ${name} can't be read: ${problem}.`);
  vscode.window.setStatusBarMessage(escapeUiText(`Read what Helm sent last with ${name}`), 10_000);
}

/** Lets the user name the file's applier among `choices`, for the review's question of whose fields to keep. */
export async function chooseWhoseFieldsToKeep(
  host: FeatureHost,
  uri: string,
  choices: readonly ApplierChoice[],
): Promise<void> {
  const location = { uri, position: { line: 0, character: 0 } };
  const content = await host.request(statusMenuRequest, location);
  if (content?.appliedBy === undefined) return showMenu(host, location);
  // A comment in the file belongs to another object: one that has a comment has a known applier.
  const appliedBy = { ...content.appliedBy, choices, comment: undefined };
  await chooseApplyTool({ ...content, host, location }, appliedBy, "Whose fields do you want to keep?");
}

async function chooseApplyTool(menu: OpenMenu, appliedBy: ApplierMenuRow, title: string): Promise<void> {
  const { comment, choices, isSetByProjectConfig } = appliedBy;
  const saveApplier = (manager: string, applyWith: ApplierChoice["applyWith"]): Promise<void> =>
    saveChoice(menu, { manager, applyWith }, isSetByProjectConfig);
  // A directive comment in the manifest overrides any other choice of field manager, so jump to the comment instead of
  // offering choices.
  if (comment !== undefined) return jumpTo(comment.uri, comment.position);
  const rows = choices.map((choice): QuickPickRow => {
    const description = escapeUiText(choice.text === appliedBy.text ? `${choice.detail} · current` : choice.detail);
    return { label: escapeUiText(choice.text), description, run: () => saveApplier(choice.manager, choice.applyWith) };
  });
  async function askForName(): Promise<void> {
    const manager = await vscode.window.showInputBox({
      title,
      prompt: "The name that your apply sends as --field-manager",
      validateInput: (name) => (/^[!-~]{1,128}$/.test(name.trim()) ? undefined : "Enter a name without spaces"),
    });
    if (manager !== undefined) await saveApplier(manager.trim(), "server-side");
  }
  await pickAndRun(title, [
    ...rows,
    { label: "Another name…", description: "the --field-manager of your apply", run: askForName },
  ]);
}

/** Lets the user choose which of several overlays a file is checked with. */
async function chooseOverlay(menu: OpenMenu, overlays: readonly OverlayChoice[]): Promise<void> {
  const rows = overlays.map(
    ({ path: overlay, isNow, would = "" }): QuickPickRow => ({
      label: escapeUiText(toRelativePath(overlay) ?? ""),
      description: isNow ? "current" : escapeUiText(would),
      run: () => saveChoice(menu, { overlay }, true),
    }),
  );
  await pickAndRun("Check this file with which overlay?", rows);
}

function toRelativePath(file: string | undefined): string | undefined {
  return file === undefined ? undefined : vscode.workspace.asRelativePath(file, false);
}

/**
 * Asks where to save the choice, and saves it. A setting is not offered if `.field-ownership.yaml` would override it.
 */
async function saveChoice(menu: OpenMenu, choice: StatusMenuChoice, isSetByProjectConfig: boolean): Promise<void> {
  const { host, location, ruleFile, partOf } = menu;
  const uri = partOf === undefined || "overlay" in choice ? vscode.Uri.parse(location.uri) : vscode.Uri.file(partOf);
  const folder = vscode.workspace.getWorkspaceFolder(uri);
  if (folder === undefined) return saveInSettings(uri, choice, vscode.ConfigurationTarget.Global);
  const configFile = locateProjectConfig(folder, ruleFile);
  const relativePath = toProjectConfigPath(configFile, uri.fsPath);
  const parentFolder = path.posix.dirname(relativePath);
  const choiceToSave = "overlay" in choice ? { overlay: toProjectConfigPath(configFile, choice.overlay) } : choice;
  const createSaveAction = (pattern: string) => () => saveInProjectConfig(host, configFile, pattern, choiceToSave);
  const description = "saved in .field-ownership.yaml";
  const rows: QuickPickRow[] = [
    {
      label: `Only ${escapeUiText(path.posix.basename(relativePath))}`,
      description,
      run: createSaveAction(relativePath),
    },
    parentFolder === "."
      ? { label: "All files", description, run: createSaveAction("**") }
      : {
          label: `All files in ${escapeUiText(parentFolder)}`,
          description,
          run: createSaveAction(`${parentFolder}/**`),
        },
  ];
  const settingsRow: QuickPickRow = {
    label: "All files",
    description: "saved in the workspace settings",
    run: () => saveInSettings(uri, choice, vscode.ConfigurationTarget.Workspace),
  };
  await pickAndRun("Use this choice for which files?", isSetByProjectConfig ? rows : [...rows, settingsRow]);
}

async function saveInSettings(
  uri: vscode.Uri,
  choice: StatusMenuChoice,
  target: vscode.ConfigurationTarget,
): Promise<void> {
  const settings = vscode.workspace.getConfiguration("fieldOwnership", uri);
  if ("overlay" in choice || "release" in choice)
    return void notify(
      "Not saved: this file is outside the workspace. Open the repository's folder and choose again.",
      {
        isWarning: true,
      },
    );
  if ("namespace" in choice) return void (await settings.update("cluster.namespace", choice.namespace, target));
  await settings.update("apply.manager", choice.manager, target);
  await settings.update("apply.with", choice.applyWith, target);
}

async function chooseCluster(menu: OpenMenu): Promise<void> {
  const { host, location } = menu;
  const { contexts, context: currentContext, insteadOf, isChosen, namespace } = menu.comparedWith;
  const switchContext = async (context: string | undefined): Promise<void> => {
    await host.connections.chooseContext(insteadOf, context);
    const target = await host.request(targetClusterRequest, { uri: location.uri });
    if (!("problem" in target) && !target.connected) await vscode.commands.executeCommand(connectCommand, location);
  };
  const rows = [createSeparator("Context (saved on this machine)")];
  if (isChosen) {
    rows.push({
      label: "Use the configured context",
      description: "clears your choice",
      run: () => switchContext(undefined),
    });
  }
  for (const context of contexts) {
    const description = context === currentContext ? "current" : "";
    rows.push({ label: escapeUiText(context), description, run: () => switchContext(context) });
  }
  if (namespace !== undefined) rows.push(createSeparator("Namespace"), createNamespaceRow(menu, namespace));
  rows.push(createSeparator("Without a cluster"), {
    label: "A dump of the live object…",
    description: "kubectl get -o yaml --show-managed-fields",
    run: () => chooseSavedObjectsFile(location),
  });
  await pickAndRun("What is this file compared with?", rows);
}

function createNamespaceRow(
  menu: OpenMenu,
  { name: value, text, isSetByProjectConfig }: NamespaceMenuRow,
): QuickPickRow {
  const promptForNamespace = async (): Promise<void> => {
    const namespace = await vscode.window.showInputBox({
      title: "Namespace of this file",
      prompt: "Used for objects without a namespace",
      value,
      validateInput: (name) =>
        /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(name) ? undefined : "Use lowercase letters, digits and dashes",
    });
    if (namespace !== undefined) await saveChoice(menu, { namespace }, isSetByProjectConfig);
  };
  return {
    label: "Another namespace…",
    description: text === "" ? "" : `currently ${escapeUiText(text)}`,
    run: promptForNamespace,
  };
}

/** Lets the user pick saved live objects and stores their workspace-relative path in the settings. */
async function chooseSavedObjectsFile({ uri }: DocumentPositionParams): Promise<void> {
  const folder = vscode.workspace.getWorkspaceFolder(vscode.Uri.parse(uri));
  const file = await pickYamlFile({
    title: "The output of kubectl get -o yaml --show-managed-fields",
    ...(folder && { defaultUri: folder.uri }),
  });
  if (file === undefined) return;
  const settingPath =
    folder === undefined ? file.fsPath : path.relative(folder.uri.fsPath, file.fsPath).replaceAll("\\", "/");
  const settings = vscode.workspace.getConfiguration("fieldOwnership");
  const files = settings.get<readonly string[]>("live.files", []);
  const target = folder === undefined ? vscode.ConfigurationTarget.Global : vscode.ConfigurationTarget.Workspace;
  await settings.update("live.files", [...new Set([...files, settingPath])], target);
}

function jumpTo(uri: string, position: TextPosition): Promise<void> {
  return revealSource({ uri, range: { start: position, end: position } });
}
