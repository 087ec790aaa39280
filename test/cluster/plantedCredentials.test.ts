/**
 * Plants credentials by name and by form in the files, the cluster and a release's stored values, and searches the
 * output of every command, format and editor request, and every written file. The commands, formats and requests come
 * from the code, so a new one fails here until it has a case.
 */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, describe, expect, inject, test, vi } from "vitest";
import type { CodeAction } from "vscode-languageserver";
import { commands } from "../../server/cli/commands/index.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import type { FieldParams } from "../../shared/protocol/review.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { patientLimits } from "../support/patientLimits.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { startWorkspace } from "../support/workspace.ts";
import {
  deployChart,
  deployManifest,
  deployOverlay,
  derivedTexts,
  marks,
  type PlantedDeployment,
  plantByForm,
  plantByName,
} from "./plantedDeployments.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const applyError = 'error: Apply failed with 1 conflict: conflict with "kubectl-edit" using v1: .data.apiKey\n';

const storedTexts = [marks.storedValues, btoa(marks.storedValues), ...derivedTexts];
const textsOutsideFiles = [marks.cluster, btoa(marks.cluster), ...storedTexts];
const allTexts = [marks.files, btoa(marks.files), ...textsOutsideFiles];

function listLeaks(output: string, texts: readonly string[] = allTexts): readonly string[] {
  return [...output.matchAll(new RegExp(texts.join("|"), "g"))].map(({ index }) =>
    output.slice(Math.max(0, index - 80), index + 20),
  );
}

/** The files' own credentials stay in them, so only the others count. */
function listWrittenLeaks(root: string): readonly string[] {
  return readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .flatMap(({ parentPath, name }) => listLeaks(readFileSync(path.join(parentPath, name), "utf8"), textsOutsideFiles));
}

function listArgumentsByCommand({ inputs, namespace }: PlantedDeployment): Readonly<Record<string, readonly string[]>> {
  const unit = `${inputs} -n ${namespace}`;
  const objects = `secret/db configmap/config deployment/web -n ${namespace}`;
  // The ConfigMap repeats the Secret's value under a harmless name, and does not refer to the Secret.
  const withoutSecret = `configmap/config -n ${namespace}`;
  const choices = ["take-theirs", "merge", "keep-mine"];
  return {
    check: [unit, `${unit} --verbose --verify`],
    diff: [unit],
    resolve: [
      unit,
      `${unit} --yes --write`,
      ...choices.map((intent) => `${unit} --choose-all kubectl-edit=${intent} --write`),
    ],
    fix: [`${unit} --keep-live --write`, `${unit} --unowned --write`, `${unit} --write`],
    blame: [objects, withoutSecret, `${withoutSecret} --read-release=false`, `configmaps -n ${namespace}`],
    audit: [`secrets,configmaps,deployments -n ${namespace}`],
    explain: [unit],
    migrate: [unit.replace(" --server-side=false", ""), `${unit.replace("=false", "")} --retire kubectl-edit`],
    "explain-write": [
      `deployment/web -n ${namespace} -p {"metadata":{"labels":{"token":"${plantByName(marks.files, 1)}"}}}`,
      `${withoutSecret} -p {"data":{"note":"new"}}`,
    ],
    extract: ["kubectl-edit", "ci", "helm"].flatMap((manager) =>
      [objects, withoutSecret].map((names) => `${names} --field-manager ${manager}`),
    ),
    save: [unit, `${unit} --to saved.json`],
    completion: ["bash"],
    // Its requests are searched below.
    lsp: [],
  };
}

async function listOwnRequests(): Promise<readonly string[]> {
  const folder = path.resolve(import.meta.dirname, "../../shared/protocol");
  const names = ["../messages.ts", ...readdirSync(folder)];
  const modules = await Promise.all(names.map((name) => import(path.join(folder, name))));
  return modules
    .flatMap(Object.entries)
    .flatMap(([name, method]) => (name.endsWith("Request") && typeof method === "string" ? method : []));
}

const deployers = [
  ["a manifest", deployManifest],
  ["an overlay that is applied client-side", deployOverlay],
  ["a chart with stored values", deployChart],
] as const;

describe.each(sampleInShortRun("planted deployments", deployers, deployers.length))("%s", (_, deploy) => {
  let deployment: PlantedDeployment;
  beforeAll(async () => {
    deployment = await deploy(cluster);
  });

  function createVariables(): Readonly<Record<string, string>> {
    return {
      ...createSourceEnvironment(path.join(inject("deployers"), "helm4")),
      KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath,
      KUBECONFIG: cluster.kubeconfig,
    };
  }

  test.each(commands.map((command) => [command.name, command] as const))("%s shows none", async (name, { flags }) => {
    const formats = flags.find((flag) => flag.name === "output")?.completion;
    const formatFlags = Array.isArray(formats) ? formats.map((format) => ` -o ${format}`) : [""];
    const connection = flags.some((flag) => flag.name === "kubeconfig") ? ` --kubeconfig ${cluster.kubeconfig}` : "";
    const argumentsByCommand = listArgumentsByCommand(deployment);
    expect(argumentsByCommand).toHaveProperty([name]);
    for (const args of argumentsByCommand[name] ?? [])
      for (const formatFlag of formatFlags) {
        const line = `${name} ${args}${formatFlag}${connection}`;
        const { root } = folderWith(deployment.files);
        const client = createCluster({ limits: patientLimits });
        const world = { cwd: root, client, stdin: applyError, variables: createVariables() };
        const { code, stdout, stderr } = await cli(line, world);
        // Any other code means that the command did not get to its report.
        expect.soft([0, 1, 4], `${line}\n${stderr}`).toContain(code);
        expect.soft([...listLeaks(stdout + stderr), ...listWrittenLeaks(root)], line).toEqual([]);
      }
  });

  async function openEditor() {
    for (const [name, value] of Object.entries(createVariables())) vi.stubEnv(name, value);
    const workspace = await startWorkspace(deployment.files, {
      connected: [],
      settings: { ...deployment.settings, cluster: { connect: "auto", kubeconfig: cluster.kubeconfig } },
    });
    const { editor } = workspace;
    const uri = await workspace.open(deployment.opened);
    const diagnostics = await editor.until(
      () => editor.diagnostics(uri),
      (all) => all.length > 2 && JSON.stringify(all).includes("apiKey"),
    );
    const send = (method: string, params: unknown): Promise<ReturnType<typeof JSON.parse>> =>
      editor.connection.sendRequest(method, params);
    const { rows } = await send("fieldOwnership/review", { uri });
    const fields: readonly FieldParams[] = rows.map(({ id }: { id: string }) => ({ uri, field: id }));
    const manifest = deployment.files[deployment.opened] ?? "";
    return { editor, uri, manifest, diagnostics, fields, send, root: path.dirname(workspace.write(".keep", "")) };
  }

  test("no request and no status of the editor shows one", async () => {
    const { editor, uri, manifest, diagnostics, fields, send, root } = await openEditor();
    const { namespace, opened } = deployment;
    const folder = pathToFileURL(root).href;
    const lines = manifest.split("\n");
    const positions = lines.flatMap((text, line) =>
      [text.search(/[^\s-]/), text.length - 1].flatMap((character) => (character < 0 ? [] : { line, character })),
    );
    const textDocument = { uri };
    const range = { start: { line: 0, character: 0 }, end: { line: lines.length, character: 0 } };
    const atObjects = positions
      .filter(({ line, character }) => character === 0 && lines[line]?.startsWith("kind"))
      .map((position) => ({ uri, position }));
    const atFields = positions.map((position) => ({ textDocument, position }));
    const tabs = { tabs: [uri], previewed: [] };
    const units = await send("fieldOwnership/unitTree", tabs);
    const targets = units[0].children.flatMap((node: { target?: object }) => node.target ?? []);
    expect(targets.length).toBeGreaterThanOrEqual(atObjects.length);
    const reviews = ["take-theirs", "keep-mine", "leave"].map((intent) => ({
      uri,
      choices: Object.fromEntries(fields.map(({ field }) => [field, intent])),
    }));
    const accepted = await Promise.all(
      reviews
        .slice(1)
        .map(async (scope) => ({ ...scope, fingerprint: (await send("fieldOwnership/review", scope)).fingerprint })),
    );
    const dryRuns = await Promise.all(
      atObjects.map(async (at) => ({ ...at, agreed: (await send("fieldOwnership/verifyPlan", at)).plan })),
    );
    const atFindings = diagnostics.map((one) => ({ textDocument, range: one.range, context: { diagnostics: [one] } }));
    const fixes: object[] = [];
    for (const params of atFindings) {
      const actions: readonly CodeAction[] = await send("textDocument/codeAction", params);
      expect.soft(listLeaks(JSON.stringify(actions)), "textDocument/codeAction").toEqual([]);
      fixes.push(...actions.flatMap(({ title, edit }) => (edit ? { uri, position: params.range.start, title } : [])));
    }
    // The edit is declined, so that every fix is tried on the same text.
    const offeredEdits: unknown[] = [];
    editor.connection.onRequest("workspace/applyEdit", (edit: unknown) => {
      offeredEdits.push(edit);
      return { applied: false };
    });
    const paramsByMethod: Readonly<Record<string, readonly unknown[]>> = {
      "textDocument/diagnostic": [{ textDocument }],
      "textDocument/codeLens": [{ textDocument }],
      "textDocument/inlayHint": [{ textDocument, range }],
      "textDocument/hover": atFields,
      "textDocument/definition": atFields,
      "textDocument/references": atFields.map((at) => ({ ...at, context: { includeDeclaration: true } })),
      // Its answers were searched above, for the fixes that they offer.
      "textDocument/codeAction": [],
      "fieldOwnership/menu": atObjects,
      "fieldOwnership/liveObject": atObjects.flatMap((at) => [
        at,
        { ...at, manager: "ci" },
        { ...at, manager: "kubectl-edit" },
      ]),
      "fieldOwnership/move": atObjects,
      "fieldOwnership/moveFiles": [{ uris: [uri], folder, writesCommands: true }],
      "fieldOwnership/explainWrite": atObjects.map((at) => ({
        ...at,
        how: "merge",
        subresource: "",
        manager: "me",
        force: false,
      })),
      "fieldOwnership/verifyPlan": atObjects,
      "fieldOwnership/verify": dryRuns,
      "fieldOwnership/readRelease": atObjects,
      "fieldOwnership/lineOwners": [{ uri, firstLine: 0, lastLine: lines.length }],
      "fieldOwnership/liveValues": [{ uri, firstLine: 0, lastLine: lines.length }],
      "fieldOwnership/review": [{ uri }, { uri, removal: { clickedIds: [] } }, ...reviews.slice(1)],
      "fieldOwnership/acceptReview": accepted,
      "fieldOwnership/reviewProgress": accepted,
      "fieldOwnership/resolveField": fields
        .filter(({ field }) => /args|app.yaml|level/.test(field))
        .map((one) => ({ ...one, intent: "take-theirs" })),
      // It is the click that shows a value, and is searched below.
      "fieldOwnership/compareField": [],
      "fieldOwnership/checkWorkspace": [{ uris: [uri] }],
      "fieldOwnership/unitTree": [tabs],
      "fieldOwnership/unitCounts": [tabs],
      "fieldOwnership/unitProblems": [{ tabs: [], previewed: [] }],
      "fieldOwnership/changesTree": [{}],
      "fieldOwnership/preview": [{ uri }, ...targets],
      "fieldOwnership/managerTree": targets,
      "fieldOwnership/plannedLiveObject": targets,
      "fieldOwnership/namedObject": [
        { uri: "object:web", type: "deploy", name: "web", namespace },
        { uri: "object:config", type: "cm", name: "config", namespace },
      ],
      "fieldOwnership/explainError": [{ text: applyError, uris: [uri] }],
      "fieldOwnership/applyFix": fixes,
      "fieldOwnership/helmReleases": [{ uri }],
      "fieldOwnership/target": [{ uri }],
      "fieldOwnership/pastedCommand": [
        { uri, text: `helm upgrade web chart --set db.password=${plantByName(marks.files, 1)}` },
      ],
      "fieldOwnership/ruleEdits": [{ text: "", path: opened, chosen: { manager: "ci" } }],
      "fieldOwnership/alive": [{}],
    };
    expect(Object.keys(paramsByMethod)).toEqual(expect.arrayContaining([...(await listOwnRequests())]));
    for (const capability of Object.keys(editor.initialized.capabilities).filter((name) => name.endsWith("Provider")))
      expect(Object.keys(paramsByMethod)).toContain(`textDocument/${capability.replace("Provider", "")}`);
    for (const [request, allParams] of Object.entries(paramsByMethod))
      for (const params of allParams) {
        // An edit comes with the text that it applies to, which the client has anyway.
        const answer = JSON.stringify(await send(request, params), (_, value) => (value === manifest ? "" : value));
        expect.soft(listLeaks(answer ?? ""), request).toEqual([]);
      }
    expect(offeredEdits).toHaveLength(fixes.length);
    expect(listLeaks(JSON.stringify(offeredEdits), textsOutsideFiles)).toEqual([]);
    expect(listLeaks(JSON.stringify([...editor.statuses]))).toEqual([]);
    expect(listWrittenLeaks(root)).toEqual([]);
  });

  test("one click shows a value, but not a Secret's or a stored one", async () => {
    const { uri, manifest, fields, send } = await openEditor();
    const position = { line: manifest.split("\n").findIndex((line) => line.includes("apiKey")), character: 3 };
    const hover = await send("textDocument/hover", { textDocument: { uri }, position });
    expect(JSON.stringify(hover)).toContain("Show hidden value");
    const compared = JSON.stringify(
      await Promise.all(fields.map((field) => send("fieldOwnership/compareField", field))),
    );
    for (const value of [plantByName(marks.cluster, 1), plantByName(marks.cluster, 4), plantByForm(marks.cluster, 7)])
      expect(compared).toContain(value);
    const secretValues = [plantByName(marks.cluster, 0), plantByName(marks.files, 0)];
    expect(listLeaks(compared, [...secretValues, ...secretValues.map((value) => btoa(value)), ...storedTexts])).toEqual(
      [],
    );
  });
});
