/** Ten screenshots of conflicts, with the side bar and the minimap open. See ../situations/main.ts. */

import * as vscode from "vscode";
import { keepMine, mergeBoth, takeTheirs } from "../../support/intentLabels.ts";
import { inTheme, open, openHover, placeOf, settle, statusItem } from "./editor.ts";
import { hides, picture, shows, showsInWebView, standsStill } from "./page.ts";
import { clickLens, lens, showsDecoration } from "./preview.ts";
import { openWholeReview } from "./review.ts";
import { suite } from "./suite.ts";

/** Opens a file with this text in the middle of the window, and waits for a lens. The cursor stays on the first line. */
async function showLine(file: string, text: string, lensText: string): Promise<vscode.TextDocument> {
  await inTheme("light");
  const document = await open(file);
  await vscode.commands.executeCommand("revealLine", { lineNumber: placeOf(document, text).line, at: "center" });
  await shows(lens, lensText);
  await hides(statusItem, "checking");
  await settle(document);
  return document;
}

async function shoot(name: string): Promise<void> {
  await standsStill();
  await picture(name);
}

export const run: () => Promise<void> = suite({
  "01 the HPA has changed replicas": async () => {
    await showLine("deploy/orders.yaml", "replicas:", "HPA");
    await showsDecoration(/live: 4/);
    await shoot("01");
  },
  "02 both sides have edited a text": async () => {
    await showLine("deploy/orders.yaml", "app.properties:", mergeBoth);
    await showsDecoration(/size=40/);
    await shoot("02");
  },
  "03 a route was added to a nested list": async () => {
    await showLine("deploy/orders.yaml", "  rules:", "kubectl patch");
    await showsDecoration(/webhooks/);
    await shoot("03");
  },
  "04 the first line of a values file is contested": async () => {
    await showLine("charts/checkout/values.yaml", "replicaCount:", "kubectl scale");
    await showsDecoration(/3\.2\.1/);
    await shoot("04");
  },
  "05 a client-side apply overwrites a hotfix": async () => {
    await showLine("deploy/catalog.yaml", "image:", "kubectl set");
    await showsDecoration(/hotfix/);
    await shoot("05");
  },
  "06 a list is merged already": async () => {
    await showLine("deploy/payments.yaml", "tolerations:", "node-pool-operator");
    await shoot("06");
  },
  "07 the hover of a raised limit": async () => {
    const document = await showLine("deploy/orders.yaml", "memory: 512Mi", "kubectl set");
    await openHover(document, "memory: 512Mi", "Compare");
    await shoot("07");
  },
  "08 Compare for a nested list": async () => {
    await showLine("deploy/orders.yaml", "  rules:", "kubectl patch");
    await clickLens("Compare", `.codelens-decoration:has-text("kubectl patch") a`);
    await shows(".editor.original .view-line", "/webhooks");
    await shows(`.editor.modified ${lens}`, keepMine);
    await shoot("08");
  },
  "09 the review of five conflicts": async () => {
    await showLine("deploy/orders.yaml", "app.properties:", mergeBoth);
    await openWholeReview();
    await showsInWebView("main", "webhooks");
    await hides(lens, takeTheirs);
    await shoot("09");
  },
  "10 the review of an export": async () => {
    await showLine("deploy/search.yaml", "apiVersion:", "Turn into a manifest");
    await clickLens("Turn into a manifest");
    await showsInWebView("main", "replicas");
    await hides(lens, takeTheirs);
    await shoot("10");
  },
});
