/**
 * Shows a credential plugin's message while it waits for the user. That is a progress notification, since no other
 * kind stays open after a click and closes by itself. It cannot have buttons, so its actions are links.
 */
import * as vscode from "vscode";
import type { FailedSignIn, WaitingSignIn } from "../shared/protocol/signIn.ts";
import { escapeUiText, notify } from "./plainText.ts";

export interface SignInNotices extends vscode.Disposable {
  show(signIn: WaitingSignIn): void;
  close(id: number): void;
  closeAll(): void;
}

interface Notice {
  signIn: WaitingSignIn;
  progress?: vscode.Progress<{ message: string }>;
  close(): void;
}

type LinkAction = "open" | "copyAddress" | "copyCode";

/** A link carries only a notice's id, so that nobody else can have this command open or copy anything. */
const linkCommand = "fieldOwnership.followSignInLink";
/** VS Code cuts a notification after 1,000 characters, which include the links' targets. */
const maxTextLength = 400;

export function registerSignInNotices(cancel: (id: number) => void): SignInNotices {
  const noticesById = new Map<number, Notice>();

  async function followLink(id: number, action: LinkAction): Promise<void> {
    const { address, code } = noticesById.get(id)?.signIn ?? {};
    const value = action === "copyCode" ? code : address;
    if (value === undefined) return;
    // As a string, the address keeps the encoding of its query.
    if (action === "open") return void (await vscode.commands.executeCommand("vscode.open", value));
    await vscode.env.clipboard.writeText(value);
    vscode.window.setStatusBarMessage(action === "copyCode" ? "Code copied" : "Address copied", 3_000);
  }

  function open(signIn: WaitingSignIn): void {
    const notice: Notice = { signIn, close: () => undefined };
    const whenClosed = new Promise<void>((resolve) => {
      notice.close = resolve;
    });
    noticesById.set(signIn.id, notice);
    const title = escapeUiText(`Sign in to ${signIn.context.slice(0, 100)}`);
    const options = { location: vscode.ProgressLocation.Notification, title, cancellable: true };
    void vscode.window.withProgress(options, (progress, token) => {
      notice.progress = progress;
      progress.report({ message: formatMessage(notice.signIn) });
      token.onCancellationRequested(() => cancel(signIn.id));
      return whenClosed;
    });
  }

  function close(id: number): void {
    noticesById.get(id)?.close();
    noticesById.delete(id);
  }

  const closeAll = (): void => [...noticesById.keys()].forEach(close);
  const command = vscode.commands.registerCommand(linkCommand, followLink);
  return {
    show(signIn) {
      const notice = noticesById.get(signIn.id);
      if (notice === undefined) return open(signIn);
      notice.signIn = signIn;
      notice.progress?.report({ message: formatMessage(signIn) });
    },
    close,
    closeAll,
    dispose() {
      closeAll();
      command.dispose();
    },
  };
}

function formatMessage({ id, text, address, code }: WaitingSignIn): string {
  const link = (label: string, action: LinkAction): string =>
    `[${label}](command:${linkCommand}?${encodeURIComponent(JSON.stringify([id, action]))})`;
  const links = [
    ...(code === undefined ? [] : [link("Copy Code", "copyCode")]),
    ...(address === undefined ? [] : [link("Copy Address", "copyAddress"), link("Open Address", "open")]),
  ];
  // A long address would push the rest out. Its start still shows where it leads.
  const shortText =
    address && address.length > 120 ? text.replaceAll(address, () => `${address.slice(0, 100)}…`) : text;
  const shownText = shortText.length > maxTextLength ? `…${shortText.slice(-maxTextLength)}` : shortText;
  // An open bracket would become the start of the first link's label.
  return [escapeUiText(shownText).replaceAll("[", "［").replaceAll("]", "］"), ...links].join(" · ");
}

export async function showSignInFailure({ text, command }: FailedSignIn): Promise<void> {
  const wasClicked = await notify(text, { isWarning: true, ...(command !== undefined && { button: "Copy Command" }) });
  if (wasClicked && command !== undefined) await vscode.env.clipboard.writeText(command);
}
