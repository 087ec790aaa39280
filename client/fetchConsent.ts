/**
 * Asks for permission to download remote charts and bases. The answer is a user setting, which no workspace can
 * override.
 */
import * as vscode from "vscode";

export interface FetchConsent extends vscode.Disposable {
  onHostNeeded(host: string): void;
  /** The hosts that a check needed and that the user has not allowed. */
  listPendingHosts(): readonly string[];
}

export const allowFetchingCommand = "fieldOwnership.allowFetching";
const allowedHostsSetting = "fieldOwnership.fetch.allowedHosts";
const askedHostsKey = "askedFetchHosts";
/** A check reports the hosts it needs one at a time. This delay collects them into a single prompt. */
const debounceMs = 1_000;
/**
 * The longest host list shown in the prompt. VS Code truncates long notifications, and the user must see every host
 * that they allow.
 */
const maxHostListChars = 300;

export function registerFetchConsent(workspaceState: vscode.Memento): FetchConsent {
  const neededHosts = new Set<string>();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const listPendingHosts = (): readonly string[] =>
    [...neededHosts].filter((host) => !listAllowedHosts().includes(host)).sort();
  const listAskedHosts = (): readonly string[] => workspaceState.get<readonly string[]>(askedHostsKey, []);
  const markHostsAsked = (hosts: readonly string[]): Thenable<void> =>
    workspaceState.update(askedHostsKey, [...new Set([...listAskedHosts(), ...hosts])]);

  /**
   * Asks the user to allow the pending hosts, unless the user was already asked about all of them in this workspace.
   * The user can still allow those hosts from the status menu.
   */
  async function promptForNewHosts(): Promise<void> {
    const hosts = listPendingHosts();
    if (hosts.every((host) => listAskedHosts().includes(host))) return;
    await markHostsAsked(hosts);
    const canListHosts = hosts.join(", ").length <= maxHostListChars;
    const question = `Download charts and bases from ${canListHosts ? hosts.join(", ") : `${hosts.length} hosts`} to check them? This uses your helm and git logins, and applies to all trusted workspaces.`;
    const answer = await vscode.window.showInformationMessage(
      question,
      ...(canListHosts ? ["Allow"] : []),
      "Choose Hosts…",
      "Don't Allow",
    );
    if (answer === "Allow") await saveAllowedHosts([...listAllowedHosts(), ...hosts]);
    if (answer === "Choose Hosts…") await pickHostsToAllow();
  }

  /** Lets the user tick the hosts to allow, among those that are needed and those that are allowed already. */
  async function pickHostsToAllow(): Promise<void> {
    const offeredHosts = [...listPendingHosts(), ...listAllowedHosts()];
    const title = "Download charts and bases from the ticked hosts, in all trusted workspaces";
    const hosts = await pickHosts(offeredHosts, title, "No open file needs a download, and no host is allowed.");
    if (hosts === undefined) return;
    await markHostsAsked(offeredHosts);
    await saveAllowedHosts(hosts);
  }

  async function pickHostsToRevoke(): Promise<void> {
    const hosts =
      (await pickHosts(listAllowedHosts(), "Stop downloading from these hosts", "No host is allowed.")) ?? [];
    await markHostsAsked(hosts);
    if (hosts.length > 0) await saveAllowedHosts(listAllowedHosts().filter((host) => !hosts.includes(host)));
  }

  const commands = vscode.Disposable.from(
    vscode.commands.registerCommand(allowFetchingCommand, pickHostsToAllow),
    vscode.commands.registerCommand("fieldOwnership.revokeFetching", pickHostsToRevoke),
  );
  return {
    listPendingHosts,
    onHostNeeded(host) {
      neededHosts.add(host);
      clearTimeout(timer);
      timer = setTimeout(promptForNewHosts, debounceMs);
    },
    dispose() {
      clearTimeout(timer);
      commands.dispose();
    },
  };
}

/** Returns the ticked hosts; undefined if the user cancels or there are none to offer. */
async function pickHosts(
  hosts: readonly string[],
  title: string,
  emptyMessage: string,
): Promise<readonly string[] | undefined> {
  if (hosts.length === 0) return void vscode.window.showInformationMessage(emptyMessage);
  const allowedHosts = listAllowedHosts();
  const pickedItems = await vscode.window.showQuickPick(
    hosts.map((label) => ({
      label,
      description: allowedHosts.includes(label) ? "allowed" : "not allowed yet",
      picked: true,
    })),
    { title, placeHolder: "Downloads use your helm and git logins", canPickMany: true },
  );
  return pickedItems?.map(({ label }) => label);
}

function listAllowedHosts(): readonly string[] {
  const hosts: unknown = vscode.workspace.getConfiguration().get(allowedHostsSetting);
  return Array.isArray(hosts) ? hosts.filter((host) => typeof host === "string") : [];
}

function saveAllowedHosts(hosts: readonly string[]): Thenable<void> {
  return vscode.workspace
    .getConfiguration()
    .update(allowedHostsSetting, [...new Set(hosts)].sort(), vscode.ConfigurationTarget.Global);
}
