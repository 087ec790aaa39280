/** A squiggle is one short sentence, the same as the terminal's, and its hover adds only what that lacks. */

import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import { stringify } from "yaml";
import { cli } from "../../../support/cli.ts";
import { readHoverText } from "../../../support/hoverText.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { startWire } from "../../../support/wire.ts";
import { overlayFiles, plainFiles, startWorkspace } from "../../../support/workspace.ts";

interface Situation {
  readonly applied: object;
  readonly live: object;
  /** The user's edit of what was applied. */
  readonly file?: object;
  readonly manager: string;
  readonly subresource?: string;
  readonly fieldsV1: object;
  /** The applier owns the field too. */
  readonly isShared?: boolean;
  readonly isForced?: boolean;
  readonly message: string;
  readonly diff: readonly string[];
}

const metadata = { name: "web", namespace: "shop", labels: { app: "web" } };

function deployment(pod: object = {}, replicas = 2) {
  const template = { metadata: { labels: metadata.labels }, spec: { containers: [container("1.27")], ...pod } };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    spec: { replicas, selector: { matchLabels: metadata.labels }, template },
  };
}

function role(...verbs: readonly string[]) {
  const rules = [{ apiGroups: [""], resources: ["configmaps"], verbs }];
  return { apiVersion: "rbac.authorization.k8s.io/v1", kind: "Role", rules };
}

const container = (tag: string) => ({ name: "web", image: `registry.example.test/nginx:${tag}` });
const tolerating = (value: string, ...keys: readonly string[]) =>
  deployment({ tolerations: keys.map((key) => ({ key, value })) });
const inPod = (fields: object) => ({ "f:spec": { "f:template": { "f:spec": fields } } });
const scaled = { applied: deployment(), subresource: "scale", fieldsV1: { "f:spec": { "f:replicas": {} } }, diff: [] };

const situations: Readonly<Record<string, Situation>> = {
  "an autoscaler": {
    ...scaled,
    live: deployment({}, 4),
    manager: "kube-controller-manager",
    message: "Apply will fail: the HPA sets replicas to 4",
  },
  "a hotfix": {
    applied: deployment(),
    live: deployment({ containers: [container("1.27.1")] }),
    manager: "kubectl-set",
    fieldsV1: inPod({ "f:containers": { 'k:{"name":"web"}': { "f:image": {} } } }),
    message: "Apply will fail: kubectl set changed image to 1.27.1",
    diff: [],
  },
  "an added item": {
    applied: tolerating("a", "gpu"),
    live: tolerating("a", "gpu", "spot"),
    manager: "spot-operator",
    fieldsV1: inPod({ "f:tolerations": {} }),
    message: 'Apply will fail: "spot-operator" added spot to tolerations, an atomic list',
    diff: [],
  },
  "changed items": {
    applied: tolerating("a", "gpu", "spot"),
    live: tolerating("b", "gpu", "spot"),
    manager: "canary",
    fieldsV1: inPod({ "f:tolerations": {} }),
    message: 'Apply will fail: "canary" changed 2 items of tolerations, an atomic list',
    diff: ["theirs  [gpu].value: b", "theirs  [spot].value: b", "mine    [gpu].value: a", "mine    [spot].value: a"],
  },
  "an edit of a shared list, whose difference lies behind a long common start": {
    applied: role("get", "list", "watch"),
    live: role("get", "list", "watch"),
    file: role("get", "list", "watch", "create"),
    manager: "kubectl-edit",
    fieldsV1: { "f:rules": {} },
    isShared: true,
    message: "Apply will fail: you added create to rules, which kubectl edit also owns",
    diff: ["mine    + [configmaps].verbs: create"],
  },
  "an undone change": {
    ...scaled,
    live: deployment({}, 6),
    manager: "kubectl",
    isForced: true,
    message: "Apply will undo kubectl scale: replicas 6 → 2",
  },
  "an undone rollback": {
    applied: deployment(),
    live: deployment({ containers: [container("1.26")] }),
    manager: "kubectl",
    fieldsV1: inPod({ "f:containers": { 'k:{"name":"web"}': { "f:image": {} } } }),
    isForced: true,
    message: "Apply will undo a rollback: image 1.26 → 1.27",
    diff: [],
  },
};

function writeSituation({
  applied,
  live,
  file = applied,
  manager,
  subresource,
  fieldsV1,
  isShared,
  isForced,
}: Situation) {
  for (const name of ["GIT_AUTHOR_DATE", "GIT_COMMITTER_DATE"]) vi.stubEnv(name, "2024-01-01T00:00:00Z");
  onTestFinished(() => void vi.unstubAllEnvs());
  const { root, write } = repositoryWith({
    "web.yaml": stringify({ metadata, ...applied }),
    ".field-ownership.yaml": `paths:\n- {path: web.yaml, manager: ci${isForced ? ", force: true" : ""}}\n`,
  });
  const entry = { apiVersion: "apiVersion" in live ? live.apiVersion : "", fieldsType: "FieldsV1" };
  const ownFields = { "f:metadata": { "f:labels": { "f:app": {} } }, ...(isShared && fieldsV1) };
  const creationTimestamp = "2024-01-02T00:00:00Z";
  const managedFields = [
    { ...entry, manager: "ci", operation: "Apply", time: creationTimestamp, fieldsV1: ownFields },
    { ...entry, manager, operation: "Update", subresource, time: "2024-01-03T00:00:00Z", fieldsV1 },
  ];
  write("live/web.json", JSON.stringify({ ...live, metadata: { ...metadata, creationTimestamp, managedFields } }));
  const text = stringify({ metadata, ...file });
  return { root, text, path: write("web.yaml", text) };
}

test.each(Object.entries(situations))("%s", async (_name, situation) => {
  const { root, text, path } = writeSituation(situation);
  const { stdout } = await cli("check -f web.yaml --live live -o json", { cwd: root });
  expect(JSON.parse(stdout).findings).toContainEqual(
    expect.objectContaining({ message: expect.stringContaining(`${situation.message}. `) }),
  );

  const settings = { live: { files: ["live/**"] }, cluster: { connect: "off" } };
  const editor = await startWire({ connected: [], trusted: true, settings, folderUri: pathToFileURL(root).href });
  onTestFinished(() => editor.stop());
  const uri = pathToFileURL(path).href;
  await editor.open(uri, text);
  // Git is read in the background, and says who made the change.
  await expect
    .poll(() => editor.diagnostics(uri))
    .toMatchObject([{ message: situation.message, relatedInformation: [] }]);
  const [diagnostic] = await editor.diagnostics(uri);
  const lines = (await readHoverText(editor, uri, diagnostic?.range.start ?? { line: 0, character: 0 })).split("\n");
  expect(lines.filter((line) => line.startsWith("    ")).map((line) => line.trim())).toEqual(situation.diff);
  expect(lines.filter((line) => /^\S/.test(line))).toEqual([
    expect.stringMatching(/^last write|^by scaling|^\S+ \(Update|^\S+$/),
    expect.stringContaining("[Compare]"),
  ]);
});

test("an editor without our lenses has the same message, and the advice in its hover", async () => {
  const { editor, open } = await startWorkspace(plainFiles, {});
  const uri = await open("web.yaml");
  const [diagnostic] = await editor.until(
    () => editor.diagnostics(uri),
    ({ length }) => length > 0,
  );
  expect(diagnostic?.message).toBe("Apply will fail: the HPA sets replicas to 5");
  const hover = await readHoverText(editor, uri, diagnostic?.range.start ?? { line: 0, character: 0 });
  expect(hover.match(/Remove the line to keep 5/g)).toHaveLength(1);
});

test.each([
  ["one overlay", {}, ""],
  ["two overlays", { "dev/kustomization.yaml": "resources:\n- ../base\nnamespace: dev\n" }, " (prod)"],
])("the base of %s", async (_name, files, ending) => {
  const { editor, open } = await startWorkspace({ ...overlayFiles, ...files });
  const uri = await open("base/web.yaml");
  await expect
    .poll(async () => (await editor.diagnostics(uri)).filter(({ severity }) => severity === 1))
    .toMatchObject([{ message: `Apply will fail: the HPA sets replicas to 5${ending}` }]);
});

test.each([
  ["web.yaml", plainFiles],
  ["base/web.yaml", overlayFiles],
])("the hover in %s has the message only beside the squiggle", async (name, files) => {
  const { editor, open } = await startWorkspace(files);
  const uri = await open(name);
  const [diagnostic] = await editor.until(
    () => editor.diagnostics(uri),
    ({ length }) => length > 0,
  );
  const { line, character } = diagnostic?.range.end ?? { line: 0, character: 0 };
  const countMessages = async (distance: number): Promise<number> =>
    (await readHoverText(editor, uri, { line, character: character + distance })).split("sets replicas to 5").length -
    1;
  expect([await countMessages(-1), await countMessages(2)]).toEqual([0, 1]);
});
