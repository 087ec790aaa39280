/**
 * The web view of the review. It loads nothing, and its script only shows the markup that it is sent and reports
 * clicks.
 */

import { randomUUID } from "node:crypto";
import * as vscode from "vscode";
import { findSideColumn } from "../sideColumn.ts";
import { renderReview } from "./markup.ts";
import type { ReviewAction, ReviewState } from "./model.ts";
import { reviewScript } from "./script.ts";
import { reviewStyle } from "./style.ts";

export interface ReviewPanel {
  show(state: ReviewState): void;
  close(): void;
}

interface PanelListeners {
  onAction(action: ReviewAction): void;
  onViewChange(view: { readonly active: boolean; readonly visible: boolean }): void;
  onClose(): void;
}

/** The web view's type. A keybinding in package.json refers to it. */
const viewType = "fieldOwnership.review";

export function openReviewPanel(title: string, { onAction, onViewChange, onClose }: PanelListeners): ReviewPanel {
  const options = { enableScripts: true, enableForms: false, localResourceRoots: [] };
  const panel = vscode.window.createWebviewPanel(viewType, title, findSideColumn(), options);
  const nonce = randomUUID();
  let markup = "";
  let isClosed = false;
  panel.webview.onDidReceiveMessage(
    (message: ReviewAction | { readonly kind: "ready" } | { readonly kind: "focus" }) => {
      if (message.kind !== "ready" && message.kind !== "focus") return onAction(message);
      // A hidden web view is unloaded, and starts empty when it is shown again.
      if (message.kind === "ready") void panel.webview.postMessage(markup);
      onViewChange(panel);
    },
  );
  onViewChange({ active: true, visible: true });
  panel.onDidChangeViewState(({ webviewPanel }) => onViewChange(webviewPanel));
  panel.onDidDispose(() => {
    isClosed = true;
    onViewChange({ active: false, visible: false });
    onClose();
  });
  panel.webview.html = `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<title>Review</title>
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'nonce-${nonce}'; script-src 'nonce-${nonce}'">
<style nonce="${nonce}">${reviewStyle}</style>
</head>
<body><main></main><div id="announcement" class="unseen" role="status"></div><script nonce="${nonce}">${reviewScript}</script></body>
</html>`;
  return {
    show(state) {
      const newMarkup = renderReview(state);
      // Do not resend unchanged markup: a click is lost if its button is replaced between the press and the release.
      if (isClosed || newMarkup === markup) return;
      markup = newMarkup;
      panel.title = state.review.title;
      void panel.webview.postMessage(markup);
    },
    close: () => panel.dispose(),
  };
}
