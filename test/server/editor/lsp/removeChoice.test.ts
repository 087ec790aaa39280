/** Remove in the light bulb: where it is offered, what its title says, and what stands in its place. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { type CodeAction, CodeActionRequest, CodeActionTriggerKind, DiagnosticSeverity } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { applyFileEdits, clickResolution, requestReview } from "../../../support/review.ts";
import { startWorkspace } from "../../../support/workspace.ts";

const manifest = `# field-manager: ci
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
spec:
  replicas: 2 # by day
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      tolerations:
      - key: dedicated
        operator: Exists
      containers:
      - name: app
        image: app:1
        resources:
          limits: {cpu: "1", memory: 256Mi}
`;
const tolerationLines = "      tolerations:\n      - key: dedicated\n        operator: Exists\n";

const inPod = (fields: object): object => ({ "f:spec": { "f:template": { "f:spec": fields } } });
const inContainer = (fields: object): object => inPod({ "f:containers": { 'k:{"name":"app"}': fields } });
const toEntry = (manager: string, operation: string, fieldsV1: object, apiVersion = "apps/v1"): object => ({
  manager,
  operation,
  apiVersion,
  fieldsType: "FieldsV1",
  fieldsV1,
});

const liveDeployment = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: {
    name: "web",
    namespace: "shop",
    uid: "u1",
    managedFields: [
      toEntry("ci", "Apply", {
        "f:spec": {
          "f:selector": {},
          "f:template": {
            "f:metadata": { "f:labels": { "f:app": {} } },
            "f:spec": { "f:containers": { 'k:{"name":"app"}': { ".": {}, "f:name": {} } } },
          },
        },
      }),
      toEntry("kubectl-edit", "Update", { "f:spec": { "f:replicas": {} } }),
      toEntry("spot-operator", "Apply", inPod({ "f:tolerations": {} })),
      toEntry(
        "kubectl-set",
        "Update",
        inContainer({ "f:image": {}, "f:resources": { "f:limits": { "f:cpu": {}, "f:memory": {} } } }),
      ),
    ],
  },
  spec: {
    replicas: 4,
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: {
        tolerations: [
          { key: "dedicated", operator: "Exists" },
          { key: "spot", operator: "Exists" },
        ],
        containers: [{ name: "app", image: "app:2", resources: { limits: { cpu: "2", memory: "1Gi" } } }],
      },
    },
  },
};
const files = { "web.yaml": manifest, "live/web.json": JSON.stringify(liveDeployment) };

async function openFile(workspaceFiles: Readonly<Record<string, string>>, name = "web.yaml") {
  const { editor, open } = await startWorkspace(workspaceFiles);
  const uri = await open(name);
  const text = workspaceFiles[name] ?? "";
  await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.some(({ code }) => code === "apply-conflict"),
  );
  /** `place` is a part of the text, with a bar where the caret is. */
  async function listActions(place: string): Promise<readonly CodeAction[]> {
    const start = text.indexOf(place.replace("|", ""));
    expect(start, place).not.toBe(-1);
    const position = TextDocument.create(uri, "yaml", 0, text).positionAt(start + place.indexOf("|"));
    const actions = await editor.connection.sendRequest(CodeActionRequest.type, {
      textDocument: { uri },
      range: { start: position, end: position },
      context: { diagnostics: [], triggerKind: CodeActionTriggerKind.Invoked },
    });
    return (actions ?? []).filter((action): action is CodeAction => "kind" in action);
  }
  const listTitles = async (place: string): Promise<readonly string[]> =>
    (await listActions(place)).map(({ title }) => title);
  const findRemoval = async (place: string): Promise<CodeAction | undefined> =>
    (await listActions(place)).find(({ data }) => data?.intent === "leave");
  return { editor, uri, listActions, listTitles, findRemoval };
}

describe("an atomic list with an item of the user's", () => {
  test("has Remove, which says what a new cluster would lack and is not preferred", async () => {
    const { editor, findRemoval } = await openFile(files);
    const removal = await findRemoval("|tolerations");
    expect(removal).toMatchObject({
      title: "Remove tolerations: the live list stays, and a new cluster gets none",
      isPreferred: false,
    });
    expect((await clickResolution(editor, removal))?.map(applyFileEdits)).toEqual([
      manifest.replace(tolerationLines, ""),
    ]);
  });

  test("is a note and no warning once it is removed, since the item stays", async () => {
    const { editor, uri } = await openFile(files);
    await editor.change(uri, manifest.replace(tolerationLines, ""));
    const diagnostics = (await editor.diagnostics(uri)).filter(({ code }) => code !== "apply-conflict");
    expect(diagnostics).toMatchObject([{ code: "keeps-field", severity: DiagnosticSeverity.Information }]);
  });

  test.each([
    "fix --write",
    "fix --unowned --write",
    "resolve --yes",
    "resolve --yes --choose image=take-theirs --choose replicas=leave",
  ])("keeps that item under %s", async (command) => {
    const { root } = folderWith(files);
    await cli(`${command} -f web.yaml --live live/web.json`, { cwd: root });
    expect(readFileSync(path.join(root, "web.yaml"), "utf8")).toContain("key: dedicated");
  });

  test("is removed by leave in resolve, which names the cost", async () => {
    const { root } = folderWith(files);
    const command = "resolve -f web.yaml --live live/web.json";
    expect((await cli(command, { cwd: root })).stdout).toContain(
      "[remove] Remove tolerations; the live list stays, and a new cluster gets none\n",
    );
    const choices = "--choose tolerations=leave --choose-all kubectl-set=take-theirs --choose replicas=leave";
    expect((await cli(`${command} --write ${choices}`, { cwd: root })).stdout).toContain(
      "tolerations: Remove (a new cluster gets none)",
    );
    expect(readFileSync(path.join(root, "web.yaml"), "utf8")).not.toContain("tolerations");
  });
});

test("a field that must stay has Remove as a disabled action with the reason", async () => {
  const { findRemoval } = await openFile(files);
  expect(await findRemoval("image: app|:1")).toMatchObject({
    title: "Can't remove image: a container needs one",
    disabled: { reason: "A container needs one" },
  });
});

test("the removal of access rules has a warning, and opens the review first", async () => {
  const apiVersion = "rbac.authorization.k8s.io/v1";
  const rule = { apiGroups: [""], resources: ["pods"], verbs: ["get"] };
  const metadata = { name: "reader", namespace: "shop" };
  const managedFields = [
    toEntry("ci", "Apply", { "f:metadata": { "f:labels": { "f:app": {} } } }, apiVersion),
    toEntry("kubectl-edit", "Update", { "f:rules": {} }, apiVersion),
  ];
  const role = { apiVersion, kind: "Role", metadata: { ...metadata, labels: { app: "web" } }, rules: [rule] };
  const liveRules = [{ ...rule, verbs: ["get", "list"] }];
  const roleFiles = {
    "web.yaml": `# field-manager: ci\n${JSON.stringify(role, undefined, 2)}\n`,
    "live/role.json": JSON.stringify({ ...role, metadata: { ...role.metadata, managedFields }, rules: liveRules }),
  };
  const { stdout } = await cli("resolve -f web.yaml --live live/role.json", { cwd: folderWith(roleFiles).root });
  expect(stdout).toMatch(/\[remove\] Remove rules; .*\n +decides access/);
  const { editor, uri, findRemoval } = await openFile(roleFiles);
  const removal = await findRemoval('"g|et"');
  expect(removal?.title).toBe("Remove rules: the live list stays, and a new cluster gets none…");
  expect(await clickResolution(editor, removal)).toBeNull();
  const { rows } = await requestReview(editor, { uri, removal: { clickedIds: [] } });
  expect(rows).toMatchObject([{ name: "rules", tickChoice: "leave" }]);
  expect(rows[0]?.chosen).toBeUndefined();
});

describe("the light bulb", () => {
  test.each([
    ["|replicas", ["|  replicas", "replicas: |2", "replicas: 2|", "by day|"]],
    ["|tolerations", ["tolerations:|", "|      - key", "|- key", "dedi|cated", "operator: Exists|"]],
    ["|cpu", ['cpu: "|1"', "|limits"]],
    ["|memory", ["256|Mi", "256Mi}|"]],
  ])("of %s is the same on its value and its items", async (key, places) => {
    const { listTitles } = await openFile(files);
    const titles = await listTitles(key);
    expect(titles).toContainEqual(expect.stringMatching(`^Remove \\S*${key.slice(1)}: `));
    for (const place of places) expect(await listTitles(place), place).toEqual(titles);
  });

  test.each(["|selector", "|containers", "name: |app", "labels: {app: |web}"])(
    "has no other field's fixes at %s",
    async (place) => {
      const { listTitles } = await openFile(files);
      expect(await listTitles(place)).toEqual([]);
    },
  );
});

test("Remove all starts with everything ticked except the user's own items", async () => {
  const { editor, listActions } = await openFile(files);
  const removeAll = (await listActions("dedi|cated")).find(({ data }) => data?.fix === "remove-unowned");
  expect(removeAll?.title).toBe("Remove all fields I don't own (3)…");
  const { rows, removal } = await requestReview(editor, removeAll?.command?.arguments?.[0]);
  expect(rows.map(({ chosen, remarks }) => `${chosen === undefined ? "☐" : "☑"} ${remarks.join(" · ")}`)).toEqual([
    "☐ Stays; a new cluster lacks your 1 item",
    "☑ Stays 4; a new cluster starts with 1",
    '☑ Stays "2"; a new cluster gets none',
    '☑ Stays "1Gi"; a new cluster gets none',
  ]);
  expect(removal).toEqual({
    tickedCount: 3,
    rest: { text: "containers[app].image must stay in the file", linkText: "Resolve it" },
  });
});
