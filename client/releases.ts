/** Chooses the Helm release of a chart or a values file, and saves it in `.field-ownership.yaml`. */
import path from "node:path";
import * as vscode from "vscode";
import { connectCommand, type FileChoice, type SeenHelmRelease, type VerifyParams } from "../shared/messages.ts";
import { listEnclosingFolders, readTextIfExists } from "./documents.ts";
import { escapeUiText } from "./plainText.ts";
import { saveInProjectConfig } from "./projectConfig.ts";
import { pick, type QuickPickRow } from "./quickPick.ts";
import type { Server } from "./server.ts";

export interface ReleaseSetup {
  /** Saves the cluster's release of the chart if there is exactly one. */
  adoptOnlyRelease(): Promise<boolean>;
  choose(): Promise<void>;
}

interface LocalChart {
  readonly folder: vscode.Uri;
  readonly name: string;
}

type ReleaseChoice = Extract<FileChoice, { readonly release: string }>;

const maxFiles = 200;
const title = "Which Helm release is this?";

/** Prepares the choice of a release; undefined unless the file is in a chart or is a values file (`isValues`). */
export async function prepareReleaseSetup(
  server: Server,
  location: VerifyParams,
  ruleFile: string | undefined,
  isValues: boolean,
): Promise<ReleaseSetup | undefined> {
  const file = vscode.Uri.parse(location.uri);
  const workspace = vscode.workspace.getWorkspaceFolder(file);
  const chart = await findEnclosingChart(file);
  if (workspace === undefined || (chart === undefined && !isValues)) return undefined;
  const config = ruleFile === undefined ? vscode.Uri.joinPath(workspace.uri, ".field-ownership.yaml") : vscode.Uri.file(ruleFile);
  const relative = (uri: vscode.Uri): string => path.relative(path.dirname(config.fsPath), uri.fsPath).replaceAll("\\", "/") || ".";
  const inChart = chart && path.posix.relative(chart.folder.path, file.path);
  const isOverride = inChart !== undefined && !/^(?:values\.yaml$|Chart\.|templates\/|charts\/|crds\/)/.test(inChart);

  function saveLocal({ folder }: LocalChart, choice: ReleaseChoice, values: vscode.Uri | undefined): Promise<void> {
    return saveInProjectConfig(server, config, `${relative(folder)}/**`, { ...choice, ...(values && { values: relative(values) }) });
  }

  const complete = async (choice: ReleaseChoice, label?: string): Promise<void> => {
    if (chart === undefined) {
      const source = await askForChart(label);
      return source && saveInProjectConfig(server, config, relative(file), { ...choice, ...source });
    }
    if (isOverride) return saveLocal(chart, choice, file);
    const rows = (await findValuesFiles(workspace, chart)).map(
      (values): QuickPickRow => ({
        label: escapeUiText(vscode.workspace.asRelativePath(values, false)),
        run: () => saveLocal(chart, choice, values),
      }),
    );
    await pick("With which values is it installed?", [
      { label: "Only the chart's own", run: () => saveLocal(chart, choice, undefined) },
      ...rows,
    ]);
  };

  async function askForName(): Promise<void> {
    const release = await vscode.window.showInputBox({
      title,
      prompt: "Its name, as helm list shows it",
      value: chart?.name ?? "",
      validateInput: (name) => (/^[a-z0-9][a-z0-9.-]{0,52}$/.test(name) ? undefined : "Use lowercase letters, digits, dots and dashes"),
    });
    if (release !== undefined) await complete({ release });
  }

  async function listReleases(): Promise<Record<"all" | "chartReleases", readonly SeenHelmRelease[]>> {
    // A release is listed once for each of its subcharts.
    const all = await server.helmReleases({ uri: location.uri });
    const chartReleases = all.filter((release) => chart !== undefined && parseChartLabel(release.chart).name === chart.name);
    return { all, chartReleases: [...new Map(chartReleases.map((release) => [`${release.namespace}/${release.name}`, release])).values()] };
  }

  async function choose(): Promise<void> {
    const { all, chartReleases } = await listReleases();
    const rows = (chartReleases.length > 0 ? chartReleases : all).map(
      ({ name, namespace, chart: label }): QuickPickRow => ({
        label: escapeUiText(name),
        description: escapeUiText([`namespace ${namespace}`, label ?? []].flat().join(" · ")),
        run: () => complete({ release: name, namespace }, label),
      }),
    );
    const target = await server.getTarget(file);
    if (!("problem" in target) && !target.connected)
      rows.push({
        label: "Connect…",
        description: "to list the cluster's releases",
        run: () => vscode.commands.executeCommand(connectCommand, location).then(choose),
      });
    return rows.length === 0 ? askForName() : pick(title, [...rows, { label: "Another name…", run: askForName }]);
  }

  return {
    choose,
    async adoptOnlyRelease() {
      // A further values file of a configured chart is probably for another cluster.
      if (chart === undefined || (isOverride && (await readTextIfExists(config))?.includes("release:"))) return false;
      const [only, other] = (await listReleases()).chartReleases;
      if (only === undefined || other !== undefined) return false;
      await saveLocal(chart, { release: only.name, namespace: only.namespace }, isOverride ? file : undefined);
      return true;
    },
  };
}

/** The cluster knows a chart's name and version, but not its repository. */
async function askForChart(label: string | undefined): Promise<Pick<ReleaseChoice, "chart" | "version"> | undefined> {
  const { name = "NAME", version } = parseChartLabel(label);
  const chart = await vscode.window.showInputBox({
    title: "Where does its chart come from?",
    prompt: "REPO/NAME as in helm install, an oci:// address, or ./FOLDER in this workspace",
    value: `REPO/${name}`,
    valueSelection: [0, "REPO".length],
    validateInput: (text) =>
      text.includes("/") && !/^REPO\/|\s/.test(text) ? undefined : "Replace REPO with the name or address of its repository",
  });
  return chart === undefined ? undefined : { chart, ...(version !== undefined && !chart.startsWith(".") && { version }) };
}

/** Splits a `helm.sh/chart` label such as "shop-1.2.0", which has `_` for a version's `+`. */
function parseChartLabel(label = ""): { readonly name?: string; readonly version?: string } {
  const separator = label.search(/-v?\d+\.\d/);
  return separator < 0 ? {} : { name: label.slice(0, separator), version: label.slice(separator + 1).replace("_", "+") };
}

/** Finds the outermost chart that contains the file. */
async function findEnclosingChart(file: vscode.Uri): Promise<LocalChart | undefined> {
  for (const folder of listEnclosingFolders(file).toReversed()) {
    const text = await readTextIfExists(vscode.Uri.joinPath(folder, "Chart.yaml"));
    if (text !== undefined) return { folder, name: /^name: *["']?([\w.-]+)/m.exec(text)?.[1] ?? path.posix.basename(folder.path) };
  }
  return undefined;
}

async function findValuesFiles(workspace: vscode.WorkspaceFolder, chart: LocalChart): Promise<readonly vscode.Uri[]> {
  const pattern = new vscode.RelativePattern(workspace, "**/*{values,prod,staging,dev}*.{yaml,yml}");
  const files = await vscode.workspace.findFiles(pattern, "**/{node_modules,templates,charts/*/charts}/**", maxFiles);
  const defaults = vscode.Uri.joinPath(chart.folder, "values.yaml").path;
  return files.filter((file) => file.path !== defaults).sort((a, b) => (a.path < b.path ? -1 : 1));
}
