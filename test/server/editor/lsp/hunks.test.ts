/** The squiggle, the live value, the hover and the quick fixes name the route or the line that is at stake. */

import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import { CodeLensRequest } from "vscode-languageserver";
import { stringify } from "yaml";
import type { Intent } from "../../../../shared/intents.ts";
import { type LiveValue, liveValuesRequest } from "../../../../shared/protocol/owners.ts";
import { reviewCommand } from "../../../../shared/protocol/review.ts";
import { keepMine, mergeBoth, remove, takeTheirs } from "../../../support/intentLabels.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { applyFileEdits, clickResolution } from "../../../support/review.ts";
import { startWire } from "../../../support/wire.ts";

interface History {
  /** What was applied, and what the file has when it is opened. */
  readonly applied: Manifest;
  readonly live: Manifest;
  readonly file?: Manifest;
  /** The fields that the edit by hand owns. */
  readonly fieldsV1: object;
  /** Neither the configuration nor the live object shows who applies the file. */
  readonly isApplierUnknown?: boolean;
}

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata?: object;
  readonly [key: string]: unknown;
}

const metadata = { name: "web", namespace: "shop", labels: { app: "web" } };
const print = (manifest: Manifest): string => stringify({ ...manifest, metadata: manifest.metadata ?? metadata });

/** Git is read in the background, so this waits for a lens that has `awaitedLabel`, and for `awaitedMessage`. */
async function show(
  { applied, live, file = applied, fieldsV1, isApplierUnknown }: History,
  awaitedLabel = keepMine,
  awaitedMessage = "",
) {
  const createEntry = (manager: string, operation: string, time: string, fields: object) => ({
    manager,
    operation,
    apiVersion: live.apiVersion,
    time,
    fieldsType: "FieldsV1",
    fieldsV1: fields,
  });
  for (const name of ["GIT_AUTHOR_DATE", "GIT_COMMITTER_DATE"]) vi.stubEnv(name, "2024-01-01T00:00:00Z");
  onTestFinished(() => void vi.unstubAllEnvs());
  const { root, write } = repositoryWith({
    "web.yaml": print(applied),
    ...(!isApplierUnknown && { ".field-ownership.yaml": "paths:\n- {path: web.yaml, manager: team-cd}\n" }),
  });
  const managedFields = [
    createEntry("team-cd", "Apply", "2024-01-02T00:00:00Z", { "f:metadata": { "f:labels": { "f:app": {} } } }),
    createEntry("kubectl-edit", "Update", "2024-01-03T00:00:00Z", fieldsV1),
  ].filter(({ manager }) => !isApplierUnknown || manager !== "team-cd");
  const creationTimestamp = "2024-01-02T00:00:00Z";
  write(
    "live/web.json",
    JSON.stringify({ ...live, metadata: { ...(live.metadata ?? metadata), creationTimestamp, managedFields } }),
  );
  const uri = pathToFileURL(write("web.yaml", print(file))).href;
  const settings = { live: { files: ["live/**"] }, cluster: { connect: "off" } };
  const editor = await startWire({ connected: [], settings, folderUri: pathToFileURL(root).href });
  onTestFinished(() => editor.stop());
  await editor.open(uri, print(file));
  const lenses = await editor.until(
    async () => (await editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri } })) ?? [],
    (found) => found.some(({ command }) => command?.title.includes(awaitedLabel)),
  );
  const diagnostics = await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.some(({ message }) => String(message).includes(awaitedMessage)),
  );
  const conflict = diagnostics.find(({ code }) => code !== "who-applies");
  const { start } = conflict?.range ?? { start: { line: 0, character: 0 } };
  const fixes = await editor.fixes(uri, { start, end: start }, diagnostics);
  return {
    message: conflict?.message,
    allLenses: lenses.flatMap(({ command }) => command ?? []),
    notes: (
      await editor.connection.sendRequest<readonly LiveValue[]>(liveValuesRequest, { uri, firstLine: 0, lastLine: 99 })
    ).map(({ line, text }) => `${print(file).split("\n")[line]?.trim()}   ${text}`),
    lens: lenses.flatMap(({ range, command }) => (range.start.line === start.line && command ? command.title : [])),
    hover: JSON.stringify(await editor.hover(uri, start))
      .replaceAll("\\", "")
      .replaceAll("&quot;", '"'),
    titles: fixes.map(({ title }) => title),
    click: async (intent: Intent) =>
      (
        await clickResolution(
          editor,
          fixes.find(({ data }) => data?.intent === intent),
        )
      )?.map(applyFileEdits),
  };
}

function createIngress(...paths: readonly string[]): Manifest {
  const backend = () => ({ service: { name: "web", port: { number: 80 } } });
  const http = { paths: paths.map((path) => ({ path, pathType: "Prefix", backend: backend() })) };
  return { apiVersion: "networking.k8s.io/v1", kind: "Ingress", spec: { rules: [{ host: "shop.example.com", http }] } };
}

const ownsRules = { "f:spec": { "f:rules": {} } };

test("Keep mine names the route that was added by hand", async () => {
  const live = createIngress("/api", "/webhooks");
  const { click, ...shown } = await show(
    { applied: createIngress("/api"), live, fieldsV1: ownsRules },
    keepMine,
    "added",
  );
  expect(shown.message).toContain("kubectl edit added /webhooks to rules");
  expect(shown.lens).toEqual(["$(error) Conflict with kubectl edit", takeTheirs, `${keepMine}…`, "Compare"]);
  expect(shown.notes).toEqual(["paths:   live also has /webhooks"]);
  expect(shown.hover).toContain('with yours, which removes the path "/webhooks" of shop.example.com');
  expect(shown.titles).toContain(`${keepMine}: the cluster loses /webhooks…`);
  expect(await click("take-theirs")).toEqual([print(live)]);
});

test("Keep mine counts several lost routes, and leaves out the one that the user removed", async () => {
  const shown = await show(
    {
      applied: createIngress("/api", "/old"),
      file: createIngress("/api"),
      live: createIngress("/api", "/old", "/webhooks", "/admin"),
      fieldsV1: ownsRules,
    },
    mergeBoth,
  );
  expect(shown.notes).toEqual(["paths:   live also has /webhooks, /admin"]);
  expect(shown.hover).toContain('which removes the paths "/webhooks" of shop.example.com and "/admin" of');
  expect(shown.hover).toContain(
    [
      "theirs  + shop.example.com: /webhooks",
      "theirs  + shop.example.com: /admin",
      "mine    removed shop.example.com: /old",
    ]
      .map((line) => `    ${line} → web:80`)
      .join("n"),
  );
});

function createSettings(poolSize: number, sample: string): Manifest {
  const lines = [
    "server.port=8080",
    `db.pool.size=${poolSize}`,
    "db.pool.timeout=30s",
    "cache.enabled=true",
    "cache.ttl=60",
    "queue.name=orders",
    `tracing.sample=${sample}`,
  ];
  return { apiVersion: "v1", kind: "ConfigMap", data: { "app.properties": `${lines.join("\n")}\n` } };
}

const editedPool = {
  applied: createSettings(10, "0.05"),
  live: createSettings(40, "0.05"),
  fieldsV1: { "f:data": { "f:app.properties": {} } },
};

test("two edits of one text are named by their lines, and merge", async () => {
  const shown = await show({ ...editedPool, file: createSettings(10, "0.10") }, mergeBoth);
  expect(shown.message).toContain("kubectl edit changed line 2 of app.properties");
  expect(shown.lens).toEqual([
    "$(error) Conflict with kubectl edit",
    `★ ${mergeBoth}…`,
    `${takeTheirs}…`,
    `${remove}…`,
    `${keepMine}…`,
  ]);
  expect(shown.notes).toEqual(["db.pool.size=10   live: db.pool.size=40"]);
  expect(shown.hover).toContain("    theirs  db.pool.size=40n    mine    tracing.sample=0.10");
  expect(shown.hover).not.toContain("server.port");
  expect(shown.hover).toContain("Writes their line 2 and your line 7 into your files");
  expect(shown.hover).toContain('Overwrites the live line 2 ("db.pool.size=40") with yours');
  expect(shown.hover).toContain("Copies the live text into your files. Your edit of line 7 is dropped");
  expect(shown.titles.slice(0, 3)).toMatchSnapshot();
});

test("an unknown applier holds back neither the two values nor the edits that every tool shares", async () => {
  // The deployer would still own a label, so its entry can vanish only from an object without one.
  const create = (size: number, sample: string): Manifest => ({
    ...createSettings(size, sample),
    metadata: { name: "web", namespace: "shop" },
  });
  const versions = { applied: create(10, "0.05"), live: create(40, "0.05"), file: create(10, "0.10") };
  const history = { ...editedPool, ...versions, isApplierUnknown: true };
  const { lens, hover, click } = await show(history, mergeBoth);
  expect(lens).toEqual([
    "$(warning) May conflict with kubectl edit",
    mergeBoth,
    `${takeTheirs}…`,
    "Remove…",
    "Compare",
  ]);
  expect(hover).toContain("theirs  db.pool.size=40");
  expect(await click("merge")).toEqual([print(create(40, "0.10"))]);
});

test("Take theirs names the line of a text that only they edited", async () => {
  const { lens, hover, click } = await show(editedPool);
  expect(lens.slice(1, 4)).toEqual([takeTheirs, remove, `${keepMine}…`]);
  expect(hover).toContain('Copies the live line 2 ("db.pool.size=40") into your files');
  expect(await click("take-theirs")).toEqual([print(editedPool.live)]);
});

test("a line that both edited is not merged", async () => {
  const { lens, allLenses, hover } = await show({ ...editedPool, file: createSettings(20, "0.05") }, `${takeTheirs}…`);
  // The label does not say that the edit is dropped, so the click must not edit at once.
  expect(allLenses.find(({ title }) => title === `${takeTheirs}…`)?.command).toBe(reviewCommand);
  expect(lens.join()).not.toContain(mergeBoth);
  expect(hover).toContain("Your edit of line 2 is dropped");
});

test("a file that has their line already is decided, and offers the command", async () => {
  const { lens, allLenses, hover, notes } = await show({ ...editedPool, file: createSettings(40, "0.10") }, "Merged");
  expect(lens).toEqual(["$(error) Fails until forced · Merged with kubectl edit", "★ Copy the forced apply"]);
  expect(notes).toContainEqual(expect.stringMatching(/your file has all their changes, so force keeps them$/));
  expect(allLenses).toHaveLength(2);
  expect(hover).toContain("Needs one forced apply, which overwrites nothing of theirs here");
});
