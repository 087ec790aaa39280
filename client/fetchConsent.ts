/** Asks for permission to download remote charts and bases. The answer is a user setting, which no workspace can override. */
import * as vscode from "vscode";

export interface FetchConsent extends vscode.Disposable {
  onHostNeeded(host: string): void;
}

const setting = "fieldOwnership.fetch.allowedHosts";
const askedKey = "askedFetchHosts";
/** The hosts of one check arrive one by one, and belong in one question. */
const debounceMs = 1_000;
/** VS Code truncates a long notification, and no host may be allowed unseen. */
const maxListLength = 300;

export function registerFetchConsent(workspaceState: vscode.Memento): FetchConsent {
  const needed = new Set<string>();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const listPending = (): readonly string[] => [...needed].filter((host) => !listAllowed().includes(host)).sort();
  const listAsked = (): readonly string[] => workspaceState.get<readonly string[]>(askedKey, []);
  const markAsked = (hosts: readonly string[]): Thenable<void> => workspaceState.update(askedKey, [...new Set([...listAsked(), ...hosts])]);

  /** A workspace asks about a host only once. After that, the command does. */
  async function askOnce(): Promise<void> {
    const hosts = listPending();
    if (hosts.every((host) => listAsked().includes(host))) return;
    await markAsked(hosts);
    const fits = hosts.join(", ").length <= maxListLength;
    const question = `Download charts and bases from ${fits ? hosts.join(", ") : `${hosts.length} hosts`} to check them? This uses your helm and git logins, and applies to all trusted workspaces.`;
    const answer = await vscode.window.showInformationMessage(question, ...(fits ? ["Allow"] : []), "Choose Hosts…", "Don't Allow");
    if (answer === "Allow") await saveAllowed([...listAllowed(), ...hosts]);
    if (answer === "Choose Hosts…") await allow();
  }

  async function allow(): Promise<void> {
    const hosts = await pickHosts(
      listPending(),
      "Download charts and bases from these hosts",
      "No open file needs a download from a new host.",
    );
    if (hosts.length > 0) await saveAllowed([...listAllowed(), ...hosts]);
  }

  async function revoke(): Promise<void> {
    const hosts = await pickHosts(listAllowed(), "Stop downloading from these hosts", "No host is allowed.");
    await markAsked(hosts);
    if (hosts.length > 0) await saveAllowed(listAllowed().filter((host) => !hosts.includes(host)));
  }

  const commands = vscode.Disposable.from(
    vscode.commands.registerCommand("fieldOwnership.allowFetching", allow),
    vscode.commands.registerCommand("fieldOwnership.revokeFetching", revoke),
  );
  return {
    onHostNeeded(host) {
      needed.add(host);
      clearTimeout(timer);
      timer = setTimeout(askOnce, debounceMs);
    },
    dispose() {
      clearTimeout(timer);
      commands.dispose();
    },
  };
}

async function pickHosts(hosts: readonly string[], title: string, ifEmpty: string): Promise<readonly string[]> {
  if (hosts.length === 0) {
    void vscode.window.showInformationMessage(ifEmpty);
    return [];
  }
  const picked = await vscode.window.showQuickPick(
    hosts.map((label) => ({ label, picked: true })),
    { title, canPickMany: true },
  );
  return picked?.map(({ label }) => label) ?? [];
}

function listAllowed(): readonly string[] {
  const hosts: unknown = vscode.workspace.getConfiguration().get(setting);
  return Array.isArray(hosts) ? hosts.filter((host) => typeof host === "string") : [];
}

function saveAllowed(hosts: readonly string[]): Thenable<void> {
  return vscode.workspace.getConfiguration().update(setting, [...new Set(hosts)].sort(), vscode.ConfigurationTarget.Global);
}
