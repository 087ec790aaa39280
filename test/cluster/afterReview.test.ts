/**
 * What the editor says once a review's edits are saved, and after the apply with the real kubectl and Helm.
 *
 * @module-tag nightly
 */
import path from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import {
  acceptReviewRequest,
  type Review,
  type ReviewStatus,
  reviewProgressRequest,
} from "../../shared/protocol/review.ts";
import { editRepository } from "../support/changes.ts";
import { printDeployment } from "../support/replicatedChart.ts";
import { repositoryIn } from "../support/repository.ts";
import { readEditedFiles, requestReview } from "../support/review.ts";
import { installPackedRelease } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

/** A repository with these files and a namespace of its own, in which `deploy` has run. */
async function setUp(files: Readonly<Record<string, string>>, deploy: string) {
  const { root, write, shell, kubeconfig, namespace, variables } = await installPackedRelease(cluster, "helm4", {
    templates: {},
  });
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const [name, text] of Object.entries(files)) write(name, text.replace("NAMESPACE", namespace));
  await shell("rm -r .git");
  const repository = repositoryIn({
    root,
    write(name, text) {
      write(name, text);
      return path.join(root, name);
    },
  });
  await shell(deploy);
  const edited = await editRepository(repository, { settings: { cluster: { connect: "auto", kubeconfig } } });

  /** Accepts and saves the review of a file, with one choice for each conflict. */
  async function acceptChoice(file: string, choice: string) {
    const { editor, uriOf } = edited;
    await edited.open(file);
    const uri = uriOf(file);
    const { rows } = await requestReview(editor, { uri });
    const scope = { uri, choices: Object.fromEntries(rows.map(({ id }) => [id, choice])) };
    const { fingerprint } = await requestReview(editor, scope);
    const review = await editor.connection.sendRequest<Review>(acceptReviewRequest, { ...scope, fingerprint });
    for (const [name, text] of Object.entries(readEditedFiles(root, review.files))) {
      await edited.type(name, review.files.find((each) => each.uri === uriOf(name))?.text ?? "", text);
      await edited.save(name);
    }
    const readStatus = () => editor.connection.sendRequest<ReviewStatus>(reviewProgressRequest, { fingerprint });
    expect(await readStatus()).toMatchObject({ progress: "pending" });
    return { review, waitFor: (isWanted: (status: ReviewStatus) => boolean) => editor.until(readStatus, isWanted) };
  }
  return { edited, shell, acceptChoice };
}

const deployment = `${printDeployment("web")}            - name: MODE
              value: fast
          resources:
            limits:
              memory: 256Mi
      tolerations:
        - key: mine
          operator: Exists
`;
const podSpec = ".spec.template.spec";
const patch = (operation: object): string =>
  `kubectl patch deployment/web --field-manager=tuner --type=json -p '${JSON.stringify([operation])}'`;
const replace = (path: string, value: unknown): string =>
  patch({ op: "replace", path: `/spec/template/spec/${path}`, value });

describe("an apply without the step before it", () => {
  test.each([
    ["replicas is 1, and you chose to keep 6", "kubectl scale deployment/web --replicas=6", ".spec.replicas"],
    [
      'containers[app].resources.limits.memory is gone, and you chose to keep "1Gi"',
      replace("containers/0/resources/limits/memory", "1Gi"),
      `${podSpec}.containers[0].resources`,
    ],
    [
      'env[POOL].value is gone, and you chose to keep "40"',
      replace("containers/0/env/0/value", "40"),
      `${podSpec}.containers[0].env`,
    ],
  ])("says that %s, and its command restores that", async (text, change, jsonPath) => {
    const { shell, acceptChoice } = await setUp({ "web.yaml": deployment }, `kubectl apply -f web.yaml && ${change}`);
    const read = () => shell(`kubectl get deployment/web -o 'jsonpath={${jsonPath}}'`);
    const chosen = await read();
    const { waitFor } = await acceptChoice("web.yaml", "leave");
    await shell("kubectl apply -f web.yaml");
    expect(await read()).not.toBe(chosen);
    const { differences = [] } = await waitFor(({ progress }) => progress !== "pending");
    expect(differences).toMatchObject([{ text }]);
    await shell(differences[0]?.line ?? "false");
    await waitFor(({ progress }) => progress === "applied");
    await shell("kubectl apply -f web.yaml");
    expect(await read()).toBe(chosen);
  });

  test("names a Secret's lost key without its value", async () => {
    const secret = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: web\ndata:\n  user: d2Vi\n  mode: b2xk\n";
    const rotate = `kubectl patch secret/web --field-manager=rotator -p '{"stringData":{"mode":"hunter2"}}'`;
    const { shell, acceptChoice } = await setUp({ "web.yaml": secret }, `kubectl apply -f web.yaml && ${rotate}`);
    const { waitFor } = await acceptChoice("web.yaml", "leave");
    await shell("kubectl apply -f web.yaml");
    expect((await waitFor(({ progress }) => progress !== "pending")).differences).toEqual([
      { text: "data.mode is gone, and you chose to keep it", note: expect.stringContaining("may be secret") },
    ]);
  });
});

test.each([
  ["leave", "replicas", "", "kubectl scale deployment/web --replicas=6"],
  ["keep-mine", "a quantity", "--server-side", replace("containers/0/resources/limits/memory", "1Gi")],
  ["keep-mine", "an atomic list", "--server-side", replace("tolerations/0/key", "theirs")],
])("%s for %s gets its tick once all steps are taken", async (choice, _, flags, change) => {
  const apply = `kubectl apply ${flags} -f web.yaml`;
  const { shell, acceptChoice } = await setUp({ "web.yaml": deployment }, `${apply} && ${change}`);
  const { review, waitFor } = await acceptChoice("web.yaml", choice);
  for (const { kind, line = "" } of review.steps) if (kind === "command") await shell(line);
  await shell(apply);
  expect(await waitFor(({ progress }) => progress !== "pending")).toEqual({ progress: "applied", differences: [] });
  expect(await shell("git status --porcelain")).not.toContain("??");
});

describe.each([
  { tool: "kubectl", file: "web.yaml", deploy: "kubectl apply --server-side -f web.yaml" },
  { tool: "Helm 4", file: "prod.yaml", deploy: "helm upgrade --install web web -f prod.yaml" },
])("Take theirs for a hotfix, with $tool", ({ tool, file, deploy }) => {
  const files =
    tool === "kubectl"
      ? { "web.yaml": deployment }
      : {
          "web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
          "web/values.yaml": "mode: slow\n",
          "web/templates/app.yaml": deployment.replace("value: fast", "value: {{ .Values.mode }}"),
          "prod.yaml": "mode: fast\n",
          ".field-ownership.yaml": "paths:\n- {path: web/**, release: web, namespace: NAMESPACE, values: prod.yaml}\n",
        };
  const hotfix = "kubectl set env deployment/web MODE=safe";
  const applyNextEdit = `sed -i s/safe/next/ ${file} && ${deploy}`;

  test("gets its tick after the command and the apply, though no value changes", async () => {
    const { shell, acceptChoice } = await setUp(files, `${deploy} && ${hotfix}`);
    const { review, waitFor } = await acceptChoice(file, "take-theirs");
    await shell(review.steps[0]?.line ?? "false");
    await shell(deploy);
    expect(await waitFor(({ progress }) => progress !== "pending")).toEqual({ progress: "applied", differences: [] });
    await shell(applyNextEdit);
  });

  test("gets no tick if another write has made its command fail, but a new command", async () => {
    const { shell, acceptChoice } = await setUp(files, `${deploy} && ${hotfix}`);
    const { review, waitFor } = await acceptChoice(file, "take-theirs");
    await shell('kubectl patch deployment/web --field-manager=tuner -p \'{"spec":{"minReadySeconds":3}}\'');
    await expect(shell(review.steps[0]?.line ?? "true")).rejects.toThrow();
    await shell(deploy);
    const status = await waitFor(({ steps }) => steps?.length === 1);
    expect(status).toMatchObject({
      progress: "pending",
      steps: [{ text: "Make 1 kept field yours again: Deployment web" }],
    });
    await shell(status.steps?.[0]?.line ?? "false");
    await waitFor(({ progress }) => progress === "applied");
    await shell(applyNextEdit);
  });
});

test("a scale to zero, which leaves no owner, is no loss", async () => {
  const deploy = "kubectl apply -f web.yaml && kubectl scale deployment/web --replicas=6";
  const { shell, acceptChoice } = await setUp({ "web.yaml": deployment }, deploy);
  const { review, waitFor } = await acceptChoice("web.yaml", "leave");
  for (const { kind, line = "" } of review.steps) if (kind === "command") await shell(line);
  await shell("kubectl apply -f web.yaml");
  await waitFor(({ progress }) => progress === "applied");
  await shell("kubectl scale deployment/web --replicas=0");
  expect(await waitFor(({ differences = [] }) => differences.length > 0)).toMatchObject({
    progress: "applied",
    differences: [{ text: "replicas is 0, and you chose to keep 6" }],
  });
});

test("a review without a known applier still holds once an apply has revealed it", async () => {
  const deploy = `kubectl create -f web.yaml && ${replace("tolerations/0/key", "theirs")}`;
  const { edited, shell, acceptChoice } = await setUp({ "web.yaml": deployment }, deploy);
  const { waitFor } = await acceptChoice("web.yaml", "take-theirs");
  await shell("kubectl apply --server-side --field-manager=ci -f web.yaml");
  await edited.editor.until(
    () => requestReview(edited.editor, { uri: edited.uriOf("web.yaml") }),
    ({ applierQuestion }) => applierQuestion === undefined,
  );
  // Take theirs changes nothing in the cluster, so there is no apply to tick.
  expect(await waitFor(() => true)).toMatchObject({ progress: "pending" });
});

test("a value that the review takes out of a values file is no warning", async () => {
  const { edited, acceptChoice } = await setUp(
    {
      "mail/Chart.yaml": "apiVersion: v2\nname: mail\nversion: 1.0.0\n",
      "mail/values.yaml": "replicas: 2\n",
      "mail/templates/app.yaml": printDeployment("mail", "{{ .Values.replicas }}"),
      "prod.yaml": "replicas: 4\n",
      ".field-ownership.yaml": "paths:\n- {path: mail/**, release: mail, namespace: NAMESPACE, values: prod.yaml}\n",
    },
    "helm install mail mail -f prod.yaml && kubectl scale deployment/mail --replicas=7",
  );
  await acceptChoice("prod.yaml", "leave");
  await edited.viewWith("mail");
  // That is the wording of the hint, which Problems does not list.
  expect(await edited.getProblems()).toEqual([expect.stringContaining("replicas: you removed it from your files")]);
  await edited.open("mail/Chart.yaml");
  await edited.editor.until(
    () => edited.editor.diagnostics(edited.uriOf("mail/Chart.yaml")),
    (diagnostics) => diagnostics.some(({ message }) => String(message).includes("you removed it")),
  );
  expect(await edited.getSquiggles("mail/Chart.yaml")).toEqual([]);
});

test.each([
  ["Secret", "stringData: {mode: mine}", '{"stringData":{"mode":"theirs"}}'],
  ["Service", "spec: {type: NodePort, selector: {app: web}, ports: [{port: 80}]}", '{"spec":{"selector":{"v":"2"}}}'],
  ["ConfigMap", 'data: {team: books, app.ini: "a = 1\\nb = 2\\n"}', '{"data":{"app.ini":"a = 1\\nb = 3\\n"}}'],
])("a forced apply of a %s has the chosen value", async (kind, content, change) => {
  const text = `apiVersion: v1\nkind: ${kind}\nmetadata:\n  name: web\n${content}\n`;
  const deploy = `kubectl apply --server-side -f web.yaml && kubectl patch ${kind}/web -p '${change}'`;
  const { shell, acceptChoice } = await setUp({ "web.yaml": text }, deploy);
  const { waitFor } = await acceptChoice("web.yaml", "keep-mine");
  await shell("kubectl apply --server-side --force-conflicts -f web.yaml");
  expect(await waitFor(({ progress }) => progress !== "pending")).toEqual({ progress: "applied", differences: [] });
});
