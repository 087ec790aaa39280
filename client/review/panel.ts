/**
 * The web view of the review. It loads nothing, and its script only shows the markup that it is sent and reports
 * clicks.
 */

import { randomUUID } from "node:crypto";
import * as vscode from "vscode";
import { renderReview } from "./markup.ts";
import type { ReviewAction, ReviewState } from "./model.ts";
import { reviewStyle } from "./style.ts";

export interface ReviewPanel {
  show(state: ReviewState): void;
  close(): void;
}

interface PanelListeners {
  onAction(action: ReviewAction): void;
  onFocusChange(hasFocus: boolean): void;
  onClose(): void;
}

/** The web view's type. A keybinding in package.json refers to it. */
const viewType = "fieldOwnership.review";

/** The web view's script. When it replaces the markup, it restores the focus and the expanded groups. */
const script = `
const vscode = acquireVsCodeApi();
const main = document.querySelector("main");
window.addEventListener("message", ({ data }) => {
  const focusedKey = document.activeElement?.dataset.key;
  const openKeys = [...main.querySelectorAll("details[open]")].map((details) => details.dataset.key);
  main.innerHTML = data;
  for (const element of main.querySelectorAll("[data-key]")) {
    if (openKeys.includes(element.dataset.key)) element.open = true;
    if (element.dataset.key === focusedKey) element.focus({ preventScroll: true });
  }
});
main.addEventListener("click", ({ target }) => {
  const action = target.closest("button")?.dataset.action;
  if (action !== undefined) vscode.postMessage(JSON.parse(action));
});
vscode.postMessage({ kind: "ready" });
`;

export function openReviewPanel(title: string, { onAction, onFocusChange, onClose }: PanelListeners): ReviewPanel {
  const options = { enableScripts: true, enableForms: false, localResourceRoots: [] };
  const panel = vscode.window.createWebviewPanel(viewType, title, vscode.ViewColumn.Beside, options);
  const nonce = randomUUID();
  let markup = "";
  let isClosed = false;
  panel.webview.onDidReceiveMessage((message: ReviewAction | { readonly kind: "ready" }) => {
    // A hidden web view is unloaded, and starts empty when it is shown again.
    if (message.kind === "ready") void panel.webview.postMessage(markup);
    else onAction(message);
  });
  onFocusChange(true);
  panel.onDidChangeViewState(({ webviewPanel }) => onFocusChange(webviewPanel.active));
  panel.onDidDispose(() => {
    isClosed = true;
    onFocusChange(false);
    onClose();
  });
  panel.webview.html = `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'nonce-${nonce}'; script-src 'nonce-${nonce}'">
<style nonce="${nonce}">${reviewStyle}</style>
</head>
<body><main></main><script nonce="${nonce}">${script}</script></body>
</html>`;
  return {
    show(state) {
      const newMarkup = renderReview(state);
      // Do not resend unchanged markup: a click is lost if its button is replaced between the press and the release.
      if (isClosed || newMarkup === markup) return;
      markup = newMarkup;
      void panel.webview.postMessage(markup);
    },
    close: () => panel.dispose(),
  };
}
