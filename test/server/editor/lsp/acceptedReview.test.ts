/**
 * An accepted review holds only until the cluster or the files overtake it.
 *
 * @module-tag slow
 */
import { expect, test } from "vitest";
import {
  acceptReviewRequest,
  type Review,
  type ReviewFocus,
  type ReviewProgress,
  type ReviewStatus,
  reviewProgressRequest,
  stepsFocus,
} from "../../../../shared/protocol/review.ts";
import { editRepository } from "../../../support/changes.ts";
import { appliers, type Json } from "../../../support/modelCluster.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { applyFileEdits, requestReview } from "../../../support/review.ts";
import { manifest } from "../../../support/shop.ts";
import { startWatchedCluster, type WatchedCluster } from "../../../support/watchedCluster.ts";

const file = "deploy/web.yaml";
const setReplicas = (replicas: number) => (object: Json) => void Object.assign(object.spec, { replicas });
const setImage = (image: string) => (object: Json) =>
  void Object.assign(object.spec.template.spec.containers[0], { image });

/** Another manager scales the Deployment, and the user accepts a review with this choice. */
function acceptChoice(choice: string, manager = "kubectl-edit", applier?: string) {
  const cluster = startWatchedCluster();
  cluster.apply(manifest, applier);
  cluster.write("web", manager, setReplicas(5), manager === "kubectl-edit" ? "" : "scale");
  return acceptReview(cluster, manifest, { "Deployment/shop/web:.spec.replicas": choice });
}

async function acceptReview(
  cluster: WatchedCluster,
  text: string,
  choices: Readonly<Record<string, string>>,
  focus?: ReviewFocus,
) {
  const workspace = await editRepository(repositoryWith({ [file]: text }), cluster.wireOptions);
  const { editor, open, type, save, uriOf } = workspace;
  await open(file);
  const scope = { uri: uriOf(file), choices, ...(focus && { focus }) };
  const { fingerprint } = await requestReview(editor, scope);
  const review = await editor.connection.sendRequest<Review>(acceptReviewRequest, { ...scope, fingerprint });
  for (const edited of review.files) await type(file, edited.text, applyFileEdits(edited));
  await save(file);
  const readStatus = () => editor.connection.sendRequest<ReviewStatus>(reviewProgressRequest, { fingerprint });
  const readProgress = async () => (await readStatus()).progress;
  const waitFor = (wanted: ReviewProgress) => editor.until(readStatus, ({ progress }) => progress === wanted);
  const applyEditedFile = () => cluster.apply(review.files.map(applyFileEdits).join(), appliers.clientSide);
  expect(await readProgress()).toBe("pending");
  return { ...workspace, cluster, review, readStatus, readProgress, waitFor, applyEditedFile };
}

test("a forced apply has a path from the workspace folder, is seen as applied, and is withdrawn by a hotfix", async () => {
  const { cluster, review, waitFor } = await acceptChoice("keep-mine");
  expect(review.steps).toMatchObject([{ line: expect.stringMatching(/--force-conflicts .*-f deploy\/web\.yaml /) }]);
  cluster.apply(manifest);
  await waitFor("applied");
  cluster.write("web", "kubectl-set", setImage("registry.example.test/web:hotfix"));
  await waitFor("clusterChanged");
});

test.each([
  ["another field", setImage("registry.example.test/web:hotfix")],
  ["the reviewed field", setReplicas(9)],
])("a hotfix of %s before the apply withdraws the command", async (_, change) => {
  const { cluster, waitFor } = await acceptChoice("keep-mine");
  cluster.write("web", "kubectl-edit", change);
  await waitFor("clusterChanged");
});

test("the same hotfix after the apply is a new one", async () => {
  const { cluster, waitFor } = await acceptChoice("keep-mine");
  cluster.apply(manifest);
  await waitFor("applied");
  cluster.write("web", "kubectl-edit", setReplicas(5));
  await waitFor("clusterChanged");
});

test("a write that the apply leaves alone keeps the command", async () => {
  const { cluster, editor, uriOf, readProgress } = await acceptChoice("keep-mine");
  cluster.write("web", "tuner", (object) => void Object.assign(object.spec, { minReadySeconds: 7 }));
  await editor.until(
    () => editor.hover(uriOf(file), { line: 1, character: 8 }),
    (hover) => JSON.stringify(hover).includes("tuner"),
  );
  expect(await readProgress()).toBe("pending");
});

test("an edit withdraws the command until it is undone, and so does closing the file", async () => {
  const { type, close, readProgress } = await acceptChoice("keep-mine");
  await type(file, "web:1", "web:2");
  expect(await readProgress()).toBe("filesChanged");
  await type(file, "web:2", "web:1");
  expect(await readProgress()).toBe("pending");
  await close(file);
  expect(await readProgress()).toBe("unknown");
});

test("an edit after the apply leaves the review finished, unless a hotfix came between", async () => {
  const { cluster, type, readProgress, waitFor } = await acceptChoice("keep-mine");
  cluster.apply(manifest);
  await waitFor("applied");
  await type(file, "web:1", "web:2");
  expect(await readProgress()).toBe("editedAfterApply");
  await type(file, "web:2", "web:1");
  cluster.write("web", "kubectl-edit", setReplicas(5));
  await waitFor("clusterChanged");
  await type(file, "web:1", "web:2");
  expect(await readProgress()).toBe("filesChanged");
});

test("another field manager in the project config withdraws the command", async () => {
  const { write, notify, waitFor } = await acceptChoice("keep-mine");
  write(".field-ownership.yaml", "paths:\n- {path: deploy/**, manager: ops}\n");
  await notify(".field-ownership.yaml");
  await waitFor("filesChanged");
});

test("a review's own edit and command do not overtake it", async () => {
  const { cluster, review, waitFor } = await acceptChoice("leave", "kube-controller-manager", appliers.clientSide);
  cluster.run(review.steps[0]?.line ?? "", review.files.map(applyFileEdits).join());
  cluster.apply(review.files.map(applyFileEdits).join(), appliers.clientSide);
  await waitFor("applied");
});

const leaveToAutoscaler = () => acceptChoice("leave", "kube-controller-manager", appliers.clientSide);

test("an apply without the step before it gets no tick until the value is restored", async () => {
  const { cluster, waitFor, applyEditedFile } = await leaveToAutoscaler();
  applyEditedFile();
  expect((await waitFor("differs")).differences).toEqual([
    {
      // Unlike a real server, the model does not fill in the default.
      text: "replicas is gone, and you chose to keep 5",
      line: expect.stringMatching(/^kubectl scale deployment\/web --replicas=5 --context=\S+ --namespace=shop$/),
    },
  ]);
  cluster.write("web", "kubectl", setReplicas(5), "scale");
  expect((await waitFor("applied")).differences).toEqual([]);
});

test("another value does not make up for a loss, and gets no command", async () => {
  const { cluster, editor, readStatus, waitFor, applyEditedFile } = await leaveToAutoscaler();
  applyEditedFile();
  await waitFor("differs");
  cluster.write("web", "kube-controller-manager", setReplicas(2), "scale");
  expect(await editor.until(readStatus, ({ differences }) => differences?.[0]?.line === undefined)).toEqual({
    progress: "differs",
    differences: [{ text: "replicas is 2, and you chose to keep 5", note: "Set by the HPA since" }],
  });
});

test("the manager to which a field was left may change it", async () => {
  const { cluster, review, waitFor, applyEditedFile } = await leaveToAutoscaler();
  cluster.write("web", "kube-controller-manager", setReplicas(8), "scale");
  cluster.run(review.steps[0]?.line ?? "", review.files.map(applyFileEdits).join());
  applyEditedFile();
  expect((await waitFor("applied")).differences).toMatchObject([{ note: "Set by the HPA since" }]);
});

test.each([
  ["ConfigMap", "mode", /^data\.mode is gone, and you chose to keep "dGhlaXJz" kubectl patch .*"add".*"dGhlaXJz"/],
  ["ConfigMap", "password", /^data\.password is gone, and you chose to keep it The value may be secret/],
  ["Secret", "mode", /^data\.mode is gone, and you chose to keep it The value may be secret/],
])("a deleted value of a %s, named %s, is shown only if it is no secret", async (kind, key, expected) => {
  const text = `apiVersion: v1\nkind: ${kind}\nmetadata:\n  name: web\n  namespace: shop\ndata:\n  a: Yg==\n  ${key}: bWluZQ==\n`;
  const cluster = startWatchedCluster();
  cluster.apply(text, appliers.clientSide);
  cluster.write("web", "tuner", ({ data }) => void Object.assign(data, { [key]: "dGhlaXJz" }));
  const { waitFor, applyEditedFile } = await acceptReview(cluster, text, {
    [`${kind}/shop/web:.data.${key}`]: "leave",
  });
  applyEditedFile();
  const { differences = [] } = await waitFor("differs");
  expect(differences.flatMap(Object.values).join(" ")).toMatch(expected);
});

test("a deleted value is hidden if a Secret of the file has it", async () => {
  const secret =
    "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\n  namespace: shop\ndata:\n  a: Y29ycmVjdGhvcnNl\n";
  const text =
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  namespace: shop\ndata:\n  a: b\n  conn: mine\n";
  const cluster = startWatchedCluster();
  for (const one of [secret, text]) cluster.apply(one, appliers.clientSide);
  cluster.write("web", "tuner", ({ data }) => void Object.assign(data, { conn: "correcthorse" }));
  const { waitFor } = await acceptReview(cluster, `${text}---\n${secret}`, {
    "ConfigMap/shop/web:.data.conn": "leave",
  });
  cluster.apply(text.replace("  conn: mine\n", ""), appliers.clientSide);
  expect((await waitFor("differs")).differences).toEqual([
    {
      text: expect.stringMatching(/is gone, and you chose to keep it$/),
      note: expect.stringContaining("may be secret"),
    },
  ]);
});

test("Keep mine for an added variable shows its step until that has run", async () => {
  const cluster = startWatchedCluster();
  cluster.apply(manifest);
  const getContainer = (object: Json): Json => object.spec.template.spec.containers[0];
  const env = [{ name: "DEBUG", value: "1" }];
  cluster.write("web", "kubectl-set", (object) => void Object.assign(getContainer(object), { env }));
  const field = 'Deployment/shop/web:.spec.template.spec.containers[name="web"].env[name="DEBUG"]';
  const { review, readStatus, waitFor } = await acceptReview(cluster, manifest, { [field]: "keep-mine" }, { field });
  expect(review.steps[0]).toMatchObject({ kind: "command", line: expect.stringContaining("kubectl patch") });
  expect((await readStatus()).steps).toEqual(review.steps);
  cluster.write("web", "kubectl-patch", (object) => void delete getContainer(object).env);
  await waitFor("applied");
});

test("a hotfix that was copied into the file by hand is a step in the status item, which opens its list", async () => {
  const cluster = startWatchedCluster();
  cluster.apply(manifest);
  cluster.write("web", "kubectl-set", setImage("registry.example.test/web:hotfix"));
  const text = manifest.replace(/image: .*/, "image: registry.example.test/web:hotfix");
  const { editor, open, uriOf } = await editRepository(repositoryWith({ [file]: text }), cluster.wireOptions);
  await open(file);
  const uri = uriOf(file);
  const status = await editor.until(
    async () => editor.statuses.get(uri),
    (state) => state?.text.endsWith(" · 1 step left") === true,
  );
  const review = await requestReview(editor, { uri, unit: status?.unitWithSteps ?? "", focus: stepsFocus });
  expect(review).toMatchObject({ rows: [], files: [], verdict: { outcome: "succeeds" } });
  expect(review.steps.map((step) => step.text)).toEqual([
    "Make 1 kept field yours again: Deployment web",
    "Apply as usual",
  ]);
});
