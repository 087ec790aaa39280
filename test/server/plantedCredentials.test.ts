/**
 * Plants credentials by name and by form, in the files and in the cluster, and searches the output of every command,
 * format and editor request, and every written file. The commands, formats and requests come from the code, so a new
 * one fails here until it has a case. `test/install/plantedPasswords.ts` adds a real Helm and its stored values.
 *
 * @module-tag slow
 */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { commands } from "../../server/cli/commands/index.ts";
import { fromPlainJson } from "../../shared/fieldpath/value.ts";
import type { FieldParams } from "../../shared/protocol/review.ts";
import { cli } from "../support/cli.ts";
import { createFakeCluster } from "../support/cluster.ts";
import { folderWith } from "../support/folder.ts";
import { printLive } from "../support/resolve.ts";
import { startWorkspace } from "../support/workspace.ts";

/** Every part of a credential has its side's mark, so the search also finds one that was cut. */
const [mine, theirs] = ["Qy3", "Zq7"];
const leakPattern = new RegExp(`${mine}|${theirs}`);

const plant = (mark: string, index: number): string => `${mark}-p${index}-${mark}`;
const generate = (mark: string, index: number): string => `${mark}k${index}`.repeat(5);

const head = (apiVersion: string, kind: string, name: string): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}, namespace: shop}\n`;
const heads = [head("v1", "Secret", "db"), head("v1", "ConfigMap", "config"), head("apps/v1", "Deployment", "web")];

/** The Secret's value recurs under a harmless name. `own` and `hand` are the comments that name a live field's owner. */
function printBodies(mark: string, level: string, own = "", hand = ""): readonly string[] {
  const added = `
        - name: GH_PAT${hand}
          value: ${generate(mark, 9)}${hand}`;
  return [
    `data:\n  word: ${btoa(plant(mark, 0))}${hand}\n`,
    `data:
  level: ${level}${hand}
  apiKey: ${plant(mark, 1)}${hand}
  note: was ${plant(mark, 0)}${hand}
  app.yaml: |${hand}
    level: ${level}
    password: ${plant(mark, 2)}
    alerts: https://chat.example.com/hooks/${generate(mark, 3)}
`,
    `spec:
  selector: {matchLabels: {app: web}}${own}
  template:
    metadata:
      labels:
        app: web${own}
    spec:
      containers:
      - name: app${own}
        image: app:1${own}
        args: [--token, ${plant(mark, 4)}, --level=${level}]${hand}
        env:
        - name: DB_PASSWORD${own}
          value: ${plant(mark, 5)}${own}
        - name: DATABASE${own}
          value: postgres://app:${plant(mark, 6)}@db/shop${hand}
        - name: PAYMENTS${own}
          value: ${generate(mark, 7)}${hand}${hand && added}
`,
  ];
}

const manifest = printBodies(mine, "info")
  .map((body, index) => heads[index] + body)
  .join("---\n");

const liveObjects = printBodies(theirs, "debug", " # @ci", " # @kubectl-edit=Update").map((body, index) =>
  JSON.parse(printLive(heads[index] ?? "", body)),
);
// A fixture names every object "web", and masks a Secret as it reads it.
liveObjects[0].metadata.name = "db";
liveObjects[1].metadata.name = "config";
liveObjects[0].data.word = btoa(plant(theirs, 0));

const files = {
  "app.yaml": manifest,
  "live/all.json": JSON.stringify({ apiVersion: "v1", kind: "List", items: liveObjects }),
};

const applyError = 'error: Apply failed with 1 conflict: conflict with "kubectl-edit" using v1: .data.apiKey\n';

function listLeaks(text: string, pattern = leakPattern): readonly string[] {
  return [...text.matchAll(new RegExp(`.{0,80}(?:${pattern.source}).{0,20}`, "g"))].map(([excerpt]) => excerpt);
}

/** The files' own credentials stay in them, so only the cluster's count. */
function listWrittenLeaks(root: string): readonly string[] {
  return readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && path.basename(entry.parentPath) !== "live")
    .flatMap(({ parentPath, name }) => listLeaks(readFileSync(path.join(parentPath, name), "utf8"), RegExp(theirs)));
}

describe("the command line", () => {
  const apply = "-f app.yaml --field-manager ci --server-side";
  const saved = `${apply} --live live`;
  const argumentsByCommand: Readonly<Record<string, readonly string[]>> = {
    check: [saved, `${saved} --verbose`, "-f app.yaml --live live --server-side=false"],
    diff: [saved],
    resolve: [
      saved,
      `${saved} --yes --write`,
      ...["take-theirs", "merge", "keep-mine"].map((intent) => `${saved} --choose-all kubectl-edit=${intent} --write`),
    ],
    fix: [`${saved} --keep-live --write`, `${saved} --unowned --write`, `${saved} --write`],
    blame: ["-f app.yaml --live live", "-f live/all.json"],
    explain: [saved],
    migrate: [`${saved} --retire kubectl-edit`],
    "explain-write": [`configmap/config -n shop --live live -p {"data":{"apiKey":"${plant(mine, 1)}"}}`],
    extract: ["-f app.yaml --live live --field-manager kubectl-edit", "-f live/all.json --field-manager ci"],
    save: [apply, `${apply} --to saved.json`],
    // An audit lists only metadata, the editor's requests are searched below, and a completion script has no values.
    audit: [],
    lsp: [],
    completion: [],
  };

  const { cluster } = createFakeCluster();
  const client: typeof cluster = {
    ...cluster,
    async get(target, key, signal) {
      const object = liveObjects.find(({ kind }) => kind === key.kind);
      return object === undefined
        ? cluster.get(target, key, signal)
        : {
            state: "live",
            object: fromPlainJson(object),
            source: { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false },
            readAt: 0,
          };
    },
  };

  test.each(commands.map((command) => [command.name, command] as const))("%s", async (name, { flags }) => {
    const formats = flags.find((flag) => flag.name === "output")?.completion;
    const formatFlags = Array.isArray(formats) ? formats.map((format) => ` -o ${format}`) : [""];
    expect(argumentsByCommand).toHaveProperty([name]);
    for (const args of argumentsByCommand[name] ?? [])
      for (const formatFlag of formatFlags) {
        const line = `${name} ${args}${formatFlag}`;
        const { root } = folderWith(files);
        const { code, stdout, stderr } = await cli(line, { cwd: root, client, stdin: applyError });
        expect.soft(code, `${line} gets to its report\n${stderr}`).not.toBe(2);
        expect.soft([...listLeaks(stdout + stderr), ...listWrittenLeaks(root)], line).toEqual([]);
      }
  });
});

describe.each([
  ["a manifest", {}, "server-side"],
  ["an overlay that is applied client-side", { "kustomization.yaml": "resources: [app.yaml]\n" }, "client-side"],
])("the editor, on %s", (_, otherFiles, method) => {
  const lines = manifest.split("\n");
  const positions = lines.flatMap((text, line) =>
    [text.search(/[^\s-]/), text.length - 1].flatMap((character) => (character < 0 ? [] : { line, character })),
  );
  const objectPositions = positions.filter(({ line, character }) => character === 0 && lines[line]?.startsWith("kind"));

  async function openEditor() {
    const workspace = await startWorkspace(
      { ...files, ...otherFiles },
      {
        connected: [],
        settings: { apply: { manager: "ci", with: method } },
      },
    );
    const { editor } = workspace;
    const uri = await workspace.open("app.yaml");
    const diagnostics = await editor.until(
      () => editor.diagnostics(uri),
      ({ length }) => length > 2,
    );
    expect(JSON.stringify(diagnostics)).toContain("apiKey");
    const send = (method: string, params: unknown): Promise<ReturnType<typeof JSON.parse>> =>
      editor.connection.sendRequest(method, params);
    const { rows } = await send("fieldOwnership/review", { uri });
    const fields: readonly FieldParams[] = rows.map(({ id }: { id: string }) => ({ uri, field: id }));
    return { editor, uri, diagnostics, fields, send, root: path.dirname(workspace.write("live/.keep", "")) };
  }

  async function listOwnRequests(): Promise<readonly string[]> {
    const folder = path.resolve(import.meta.dirname, "../../shared/protocol");
    const names = ["../messages.ts", ...readdirSync(folder)];
    const modules = await Promise.all(names.map((name) => import(path.join(folder, name))));
    return modules
      .flatMap(Object.entries)
      .flatMap(([name, method]) => (name.endsWith("Request") && typeof method === "string" ? method : []));
  }

  test("no request and no status shows one", async () => {
    const { editor, uri, diagnostics, fields, send, root } = await openEditor();
    const folder = path.dirname(root);
    const textDocument = { uri };
    const range = { start: { line: 0, character: 0 }, end: { line: lines.length, character: 0 } };
    const atObjects = objectPositions.map((position) => ({ uri, position }));
    const atFields = positions.map((position) => ({ textDocument, position }));
    const tabs = { tabs: [uri], previewed: [] };
    const units = await send("fieldOwnership/unitTree", tabs);
    const targets = units[0].children.flatMap((node: { target?: object }) => node.target ?? []);
    expect(targets).toHaveLength(heads.length);
    const reviews = ["take-theirs", "keep-mine", "leave"].map((intent) => ({
      uri,
      choices: Object.fromEntries(fields.map(({ field }) => [field, intent])),
    }));
    const accepted = await Promise.all(
      reviews
        .slice(1)
        .map(async (scope) => ({ ...scope, fingerprint: (await send("fieldOwnership/review", scope)).fingerprint })),
    );
    const paramsByMethod: Readonly<Record<string, readonly unknown[]>> = {
      "textDocument/diagnostic": [{ textDocument }],
      "textDocument/codeLens": [{ textDocument }],
      "textDocument/inlayHint": [{ textDocument, range }],
      "textDocument/hover": atFields,
      "textDocument/definition": atFields,
      "textDocument/references": atFields.map((at) => ({ ...at, context: { includeDeclaration: true } })),
      "textDocument/codeAction": diagnostics.map((one) => ({
        textDocument,
        range: one.range,
        context: { diagnostics: [one] },
      })),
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
      "fieldOwnership/verify": atObjects,
      "fieldOwnership/readRelease": atObjects,
      "fieldOwnership/lineOwners": [{ uri, firstLine: 0, lastLine: lines.length }],
      "fieldOwnership/liveValues": [{ uri, firstLine: 0, lastLine: lines.length }],
      "fieldOwnership/review": [{ uri }, { uri, removal: { clickedIds: [] } }, ...reviews.slice(1)],
      "fieldOwnership/acceptReview": accepted,
      "fieldOwnership/reviewProgress": accepted,
      "fieldOwnership/resolveField": fields
        .filter(({ field }) => /args|app.yaml|level/.test(field))
        .map((one) => ({ ...one, intent: "take-theirs" })),
      // It is the click that shows a value.
      "fieldOwnership/compareField": [],
      "fieldOwnership/checkWorkspace": [{ uris: [uri] }],
      "fieldOwnership/unitTree": [tabs],
      "fieldOwnership/unitProblems": [{ tabs: [], previewed: [] }],
      "fieldOwnership/changesTree": [{}],
      "fieldOwnership/preview": [{ uri }, ...targets],
      "fieldOwnership/managerTree": targets,
      "fieldOwnership/plannedLiveObject": targets,
      "fieldOwnership/namedObject": [{ uri: "object:web", type: "deploy", name: "web", namespace: "shop" }],
      "fieldOwnership/explainError": [{ text: applyError, uris: [uri] }],
      "fieldOwnership/applyFix": atObjects.map((at) => ({ ...at, title: "No such fix" })),
      "fieldOwnership/helmReleases": [{ uri }],
      "fieldOwnership/target": [{ uri }],
      "fieldOwnership/pastedCommand": [{ uri, text: `helm upgrade web chart --set db.password=${plant(mine, 1)}` }],
      // These edit a text that the client sends, and tell whether the server answers.
      "fieldOwnership/ruleEdits": [],
      "fieldOwnership/alive": [],
    };
    expect(Object.keys(paramsByMethod)).toEqual(expect.arrayContaining([...(await listOwnRequests())]));
    for (const [request, allParams] of Object.entries(paramsByMethod))
      for (const params of allParams) {
        // An edit comes with the text that it applies to, which the client has anyway.
        const answer = JSON.stringify(await send(request, params), (_, value) => (value === manifest ? "" : value));
        expect.soft(listLeaks(answer ?? ""), request).toEqual([]);
      }
    expect(listLeaks(JSON.stringify([...editor.statuses]))).toEqual([]);
    expect(listWrittenLeaks(folder)).toEqual([]);
  });

  test("one click shows a value, but not a Secret's", async () => {
    const { uri, fields, send } = await openEditor();
    const lenses = JSON.stringify(
      await send("textDocument/hover", {
        textDocument: { uri },
        position: { line: lines.findIndex((line) => line.includes("apiKey")), character: 3 },
      }),
    );
    expect(lenses).toContain("Show hidden value");
    const compared = JSON.stringify(
      await Promise.all(fields.map((field) => send("fieldOwnership/compareField", field))),
    );
    for (const value of [plant(theirs, 1), plant(theirs, 4), generate(theirs, 7)]) expect(compared).toContain(value);
    for (const value of [plant(theirs, 0), plant(mine, 0)].flatMap((one) => [one, btoa(one)]))
      expect(compared).not.toContain(value);
  });
});
