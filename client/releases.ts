/** Chooses the Helm release of a chart or a values file, and saves it in `.field-ownership.yaml`. */

import path from "node:path";
import * as vscode from "vscode";
import {
  type ClusterHelmRelease,
  connectCommand,
  helmReleasesRequest,
  type StatusMenu,
  type StatusMenuChoice,
  type StatusMenuParams,
  targetClusterRequest,
} from "../shared/messages.ts";
import { listEnclosingFolders, readTextIfExists } from "./documents.ts";
import type { FeatureHost } from "./feature.ts";
import { escapeUiText } from "./plainText.ts";
import { locateProjectConfig, saveInProjectConfig, toProjectConfigPath } from "./projectConfig.ts";
import { createPasteRow, listProposalRows, saveEntry } from "./proposals.ts";
import { pickAndRun, type QuickPickRow } from "./quickPick.ts";

interface LocalChart {
  readonly folder: vscode.Uri;
  readonly name: string;
}

type ReleaseChoice = Extract<StatusMenuChoice, { readonly release: string }>;

const maxValuesFiles = 200;
const savedNote = "saved in .field-ownership.yaml";
const releasePromptTitle = `Which Helm release is this? (${savedNote})`;

/** Prepares the release picker. Returns undefined unless the file is in a chart or is a values file. */
export async function createHelmReleasePicker(
  host: FeatureHost,
  location: StatusMenuParams,
  menu: StatusMenu,
): Promise<(() => Promise<void>) | undefined> {
  const isValuesFile = menu.opensAt === "release" || location.choosesRelease;
  const file = vscode.Uri.parse(location.uri);
  const workspace = vscode.workspace.getWorkspaceFolder(file);
  const chart = await findEnclosingChart(file);
  if (workspace === undefined || (chart === undefined && !isValuesFile)) return undefined;
  const configUri = locateProjectConfig(workspace, menu.ruleFile);
  const relativeToConfig = (uri: vscode.Uri): string => toProjectConfigPath(configUri, uri.fsPath);
  const pathInChart = chart && path.posix.relative(chart.folder.path, file.path);
  const isValuesOverride =
    pathInChart !== undefined && !/^(?:values\.yaml$|Chart\.|templates\/|charts\/|crds\/)/.test(pathInChart);

  function saveLocalChartRelease(
    { folder }: LocalChart,
    choice: ReleaseChoice,
    valuesFile: vscode.Uri | undefined,
  ): Promise<void> {
    return saveInProjectConfig(host, configUri, `${relativeToConfig(folder)}/**`, {
      ...choice,
      ...(valuesFile && { values: relativeToConfig(valuesFile) }),
    });
  }

  const completeReleaseChoice = async (choice: ReleaseChoice, release?: ClusterHelmRelease): Promise<void> => {
    if (release?.entry !== undefined) return saveEntry(host, release.entry);
    if (chart === undefined) {
      const source = await askForChartSource(release);
      return source && saveInProjectConfig(host, configUri, relativeToConfig(file), { ...choice, ...source });
    }
    if (isValuesOverride) return saveLocalChartRelease(chart, choice, file);
    const rows = (await findValuesFiles(workspace, chart)).map(
      (valuesFile): QuickPickRow => ({
        label: escapeUiText(vscode.workspace.asRelativePath(valuesFile, false)),
        run: () => saveLocalChartRelease(chart, choice, valuesFile),
      }),
    );
    await pickAndRun(`With which values is it installed? (${savedNote})`, [
      { label: "Only the chart's own", run: () => saveLocalChartRelease(chart, choice, undefined) },
      ...rows,
    ]);
  };

  async function askForReleaseName(): Promise<void> {
    const release = await vscode.window.showInputBox({
      title: releasePromptTitle,
      prompt: "Its name, as helm list shows it",
      value: chart?.name ?? "",
      validateInput: (name) =>
        /^[a-z0-9][a-z0-9.-]{0,52}$/.test(name) ? undefined : "Use lowercase letters, digits, dots and dashes",
    });
    if (release !== undefined) await completeReleaseChoice({ release });
  }

  async function chooseRelease(): Promise<void> {
    const rows = (await host.request(helmReleasesRequest, { uri: location.uri })).map(
      (release): QuickPickRow => ({
        label: escapeUiText(release.name),
        description: escapeUiText(
          [`namespace ${release.namespace}`, release.chart].filter((part) => part !== undefined).join(" · "),
        ),
        run: () => completeReleaseChoice({ release: release.name, namespace: release.namespace }, release),
      }),
    );
    const target = await host.request(targetClusterRequest, { uri: location.uri });
    if (!("problem" in target) && (!target.connected || target.needsReleaseConsent))
      rows.push({
        label: "Connect…",
        description: "to read the cluster's releases",
        run: () => vscode.commands.executeCommand(connectCommand, location).then(chooseRelease),
      });
    await pickAndRun(releasePromptTitle, [
      // The status menu has shown the proposals already.
      ...(location.choosesRelease ? listProposalRows(host, menu) : []),
      ...rows,
      { label: "Another name…", run: askForReleaseName },
      createPasteRow(host, location),
    ]);
  }

  return chooseRelease;
}

/**
 * Prompts for the chart's source. A release in the cluster records the chart's name and version, but not its
 * repository.
 */
async function askForChartSource(
  release: ClusterHelmRelease | undefined,
): Promise<Pick<ReleaseChoice, "chart" | "version"> | undefined> {
  const { chartName: name = "NAME", chartVersion: version } = release ?? {};
  const chart = await vscode.window.showInputBox({
    title: `Where does its chart come from? (${savedNote})`,
    prompt: "REPO/NAME as in helm install, an oci:// address, or ./FOLDER in this workspace",
    value: `REPO/${name}`,
    valueSelection: [0, "REPO".length],
    validateInput: (text) =>
      text.includes("/") && !/^REPO\/|\s/.test(text)
        ? undefined
        : "Replace REPO with the name or address of its repository",
  });
  return chart === undefined
    ? undefined
    : { chart, ...(version !== undefined && !chart.startsWith(".") && { version }) };
}

/** Finds the outermost chart that contains the file. */
async function findEnclosingChart(file: vscode.Uri): Promise<LocalChart | undefined> {
  for (const folder of listEnclosingFolders(file).toReversed()) {
    const text = await readTextIfExists(vscode.Uri.joinPath(folder, "Chart.yaml"));
    if (text !== undefined)
      return { folder, name: /^name: *["']?([\w.-]+)/m.exec(text)?.[1] ?? path.posix.basename(folder.path) };
  }
  return undefined;
}

async function findValuesFiles(workspace: vscode.WorkspaceFolder, chart: LocalChart): Promise<readonly vscode.Uri[]> {
  const pattern = new vscode.RelativePattern(workspace, "**/*{values,prod,staging,dev}*.{yaml,yml}");
  const files = await vscode.workspace.findFiles(
    pattern,
    "**/{node_modules,templates,charts/*/charts}/**",
    maxValuesFiles,
  );
  const defaultValuesPath = vscode.Uri.joinPath(chart.folder, "values.yaml").path;
  return files.filter((file) => file.path !== defaultValuesPath).sort((a, b) => (a.path < b.path ? -1 : 1));
}
