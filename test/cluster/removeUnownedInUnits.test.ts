/**
 * "Remove Fields I Don't Own" for whole overlays, with saved live objects and the real kustomize. removeUnowned.test.ts
 * applies the results.
 *
 * @module-tag nightly
 */
import { execFileSync } from "node:child_process";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, expect, inject, onTestFinished, test, vi } from "vitest";
import { parse } from "yaml";
import type { Review, ReviewScope } from "../../shared/protocol/review.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { takeTheirs } from "../support/intentLabels.ts";
import { chooseInReview, listRows, readEditedFiles, requestReview } from "../support/review.ts";
import { sharedFieldFiles } from "../support/sharedFields.ts";
import { startWire } from "../support/wire.ts";

type Files = Readonly<Record<string, string>>;
const read = (name: string): string => sharedFieldFiles[name] ?? expect.unreachable();

beforeAll(() => {
  vi.stubEnv("PATH", [path.dirname(inject("clusterAddress").kubectlPath), process.env.PATH].join(path.delimiter));
});

function toEntry(manager: string, operation: string, spec: object, more: object = {}): object {
  return { manager, operation, apiVersion: "apps/v1", fieldsType: "FieldsV1", fieldsV1: { "f:spec": spec }, ...more };
}

/** The live Deployment after the three programs have written. */
function printLive(name: string, namespace: string, pool = "shop"): string {
  const inContainer = (fields: object): object => ({ "f:containers": { 'k:{"name":"app"}': fields } });
  const ownContainer = { ".": {}, "f:name": {}, "f:image": {}, "f:resources": { "f:requests": { "f:memory": {} } } };
  const ownTemplate = { "f:metadata": { "f:labels": { "f:app": {} } }, "f:spec": inContainer(ownContainer) };
  const managedFields = [
    toEntry("kubectl", "Apply", { "f:selector": {}, "f:template": ownTemplate }),
    toEntry("kube-controller-manager", "Update", { "f:replicas": {} }, { subresource: "scale" }),
    toEntry("rightsizer", "Update", {
      "f:template": { "f:spec": inContainer({ "f:resources": { "f:requests": { "f:cpu": {} } } }) },
    }),
    toEntry("spot-scheduler", "Update", { "f:template": { "f:spec": { "f:tolerations": {} } } }),
  ];
  const { spec, ...object } = parse(read("pay/base/deployment.yaml").replaceAll("pay", name).replace("100m", "250m"));
  spec.template.spec.tolerations = [
    { effect: "NoSchedule", key: "dedicated", operator: "Equal", value: pool },
    { effect: "NoSchedule", key: "spot", operator: "Exists" },
  ];
  return JSON.stringify({
    ...object,
    metadata: { name, namespace, uid: "1", managedFields },
    spec: { ...spec, replicas: 5 },
  });
}

async function open(moreFiles: Files, name: string) {
  const files = { ...sharedFieldFiles, ...moreFiles };
  const { root } = folderWith(files);
  const settings = { live: { files: ["live/**"] }, cluster: { connect: "off" } };
  const editor = await startWire({ folderUri: pathToFileURL(root).href, trusted: true, connected: [], settings });
  onTestFinished(() => editor.stop());
  const uri = pathToFileURL(path.join(root, name)).href;
  await editor.open(uri, files[name] ?? "");
  return {
    preview: (scope: Partial<ReviewScope> = {}) => requestReview(editor, { uri, ...scope }),
    choose: (choices: Files, scope: Partial<ReviewScope> = {}) => chooseInReview(editor, { uri, ...scope }, choices),
    readEdited: ({ files: editedFiles }: Review) => readEditedFiles(root, editedFiles),
  };
}

/** Nothing shows whether these two managers write again, so the user chooses. */
const theirs = { "containers[app].resources.requests.cpu": "leave", tolerations: "take-theirs" };
const liveProd = { "live/prod.yaml": printLive("pay", "shop", "payments") };

test.each(["prod/kustomization.yaml", "prod/placement.yaml", "base/deployment.yaml", "base/kustomization.yaml"])(
  "the whole overlay is fixed from %s",
  async (name) => {
    const { choose, readEdited } = await open(liveProd, `pay/${name}`);
    const shown = await choose(theirs);
    expect(shown.verdict).toEqual({
      outcome: "succeeds",
      text: "After these edits, the apply of pay/prod will succeed",
    });
    const edited = readEdited(shown);
    expect(Object.keys(edited).sort()).toEqual(["pay/prod/kustomization.yaml", "pay/prod/placement.yaml"]);
    expect(edited["pay/prod/placement.yaml"]).toContain(
      "NoSchedule}\n      - {key: spot, operator: Exists, effect: NoSchedule}\n",
    );
  },
);

test("the verdict follows the choices, of which only the recommended one is made at first", async () => {
  const { preview, choose } = await open(liveProd, "pay/prod/kustomization.yaml");
  expect(listRows(await preview())).toMatchInlineSnapshot(`
    [
      "containers[app].resources.requests.cpu: take-theirs leave keep-mine",
      "replicas: [leave] take-theirs keep-mine",
      "tolerations: take-theirs leave keep-mine",
    ]
  `);
  for (const name of ["tolerations", "replicas"])
    expect((await choose({ ...theirs, [name]: "none" })).verdict).toEqual({
      outcome: "fails",
      text: `The apply will fail until you choose for ${name}`,
    });
});

test("a base of two overlays with conflicts asks which one, and the answer covers that overlay's other objects", async () => {
  const moreFiles = {
    ...liveProd,
    "live/stage.yaml": printLive("pay", "stage"),
    "live/cart.yaml": printLive("cart", "stage"),
    "pay/stage/cart.yaml": read("plain/cart.yaml"),
    "pay/stage/kustomization.yaml": `${read("pay/stage/kustomization.yaml")}  - cart.yaml\n`,
  };
  const { preview, readEdited } = await open(moreFiles, "pay/base/deployment.yaml");
  const { choices = [] } = (await preview()) as { choices?: readonly { unit: string; name: string }[] };
  expect(choices.map(({ name }) => name)).toEqual(["pay/prod", "pay/stage"]);
  const unit = choices[1]?.unit ?? "";
  const { rows } = await preview({ unit });
  const shown = await preview({
    unit,
    choices: Object.fromEntries(rows.map(({ id, name }) => [id, name === "tolerations" ? "take-theirs" : "leave"])),
  });
  expect(shown.verdict.text).toBe("After these edits, the apply of pay/stage will succeed");
  expect(Object.keys(readEdited(shown)).sort()).toEqual(["pay/stage/cart.yaml", "pay/stage/kustomization.yaml"]);
});

test("an object whose live state is unknown keeps the verdict from being an all-clear", async () => {
  const { choose } = await open(
    {
      "live/cart.yaml": printLive("cart", "shop"),
      "two.yaml": `${read("plain/cart.yaml")}---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: other, namespace: shop}\n`,
    },
    "two.yaml",
  );
  expect((await choose(theirs)).verdict.outcome).toBe("notChecked");
});

/** A Flux Kustomization applies cart.yaml, and has applied one more object that is no longer in its folder. */
function withPrunedObject(kind: string, isLive: boolean): Files {
  const metadata = { name: "shop", namespace: "flux-system" };
  const spec = {
    interval: "5m",
    path: "./apps",
    prune: true,
    sourceRef: { kind: "GitRepository", name: "flux-system" },
  };
  const kustomization = { apiVersion: "kustomize.toolkit.fluxcd.io/v1", kind: "Kustomization", metadata, spec };
  const entries = ["shop_cart_apps_Deployment", `shop_old__${kind}`].map((id) => ({ id, v: "v1" }));
  const labels = { "kustomize.toolkit.fluxcd.io/name": "shop", "kustomize.toolkit.fluxcd.io/namespace": "flux-system" };
  const liveMetadata = {
    uid: "2",
    managedFields: [toEntry("kustomize-controller", "Apply", {}, { apiVersion: "v1" })],
  };
  const cart = JSON.parse(printLive("cart", "shop").replace('"kubectl"', '"kustomize-controller"'));
  const oldObject = { apiVersion: "v1", kind, metadata: { name: "old", namespace: "shop", labels, ...liveMetadata } };
  return {
    "cluster/shop.yaml": JSON.stringify(kustomization),
    "apps/cart.yaml": read("plain/cart.yaml"),
    "live/shop.json": JSON.stringify({
      ...kustomization,
      metadata: { ...metadata, ...liveMetadata },
      status: { inventory: { entries } },
    }),
    "live/cart.json": JSON.stringify({ ...cart, metadata: { ...cart.metadata, labels } }),
    ...(isLive && { "live/old.json": JSON.stringify(oldObject) }),
  };
}

test.each([
  ["PersistentVolumeClaim", true, "losesData", "may lose data: it deletes PersistentVolumeClaim shop/old"],
  ["ConfigMap", true, "succeeds", "of others and delete ConfigMap shop/old"],
  [
    "PersistentVolumeClaim",
    false,
    "notChecked",
    "is not fully checked: PersistentVolumeClaim shop/old: it may be deleted",
  ],
])("the verdict covers a pruned %s (read: %s)", async (kind, isLive, outcome, text) => {
  const files = withPrunedObject(kind, isLive);
  const { preview } = await open(files, "apps/cart.yaml");
  expect((await preview()).verdict).toMatchObject({ outcome, text: expect.stringContaining(text) });
  expect((await cli("fix --unowned -f apps --live live", { cwd: folderWith(files).root })).stderr).toContain(text);
});

test("a list that the user has changed too is merged in its own style, and the review ends in force", async () => {
  const { spec, ...object } = parse(read("plain/policy.yaml"));
  const entry = (manager: string, operation: string, fields: object) =>
    toEntry(manager, operation, fields, { apiVersion: object.apiVersion });
  const managedFields = [
    entry("kubectl", "Apply", { "f:podSelector": {} }),
    entry("monitoring", "Update", { "f:ingress": {} }),
  ];
  const ingress = [...spec.ingress, { from: [{ podSelector: { matchLabels: { app: "scraper" } } }] }];
  const live = JSON.stringify({
    ...object,
    metadata: { ...object.metadata, uid: "1", managedFields },
    spec: { ...spec, ingress },
  });
  const text = `${read("plain/policy.yaml")}    - from: [{podSelector: {matchLabels: {app: refunds}}}]\n`;
  const { preview, choose, readEdited } = await open(
    { "live/policy.yaml": live, "plain/policy.yaml": text },
    "plain/policy.yaml",
  );
  // Without a base, Merge is not first.
  expect(listRows(await preview())).toEqual(["ingress: take-theirs merge leave keep-mine"]);
  const shown = await choose({ ingress: "merge" });
  expect(shown.verdict).toMatchObject({
    outcome: "succeeds",
    text: expect.stringContaining("if you apply once with --force-conflicts"),
  });
  expect(shown.steps).toMatchObject([{ kind: "option", line: "--force-conflicts" }]);
  expect(readEdited(shown)["plain/policy.yaml"]?.split("\n").sort()).toEqual(
    `${text}    - from: [{podSelector: {matchLabels: {app: scraper}}}]\n`.split("\n").sort(),
  );
  expect(await choose({ ingress: "take-theirs" })).toMatchObject({ verdict: { outcome: "succeeds" }, steps: [] });
});

test("the command line leaves the fields and keeps the added items without asking, and prints the verdict", async () => {
  const { root } = folderWith({ ...sharedFieldFiles, ...liveProd });
  const { stderr } = await cli("fix --unowned --write -k pay/prod --live live", { cwd: root });
  expect(stderr).toContain(`${takeTheirs}: write the live value of tolerations\n`);
  expect(stderr).toMatch(/^(?:The apply .*will succeed|Nothing changes)/m);
  expect(stderr).not.toContain("kept tolerations");
  expect((await cli("check -k pay/prod --live live", { cwd: root })).code).toBe(0);
});

test("an item that the user has removed from an overlay since the last commit is not put back unasked", async () => {
  const { root, write } = folderWith({ ...sharedFieldFiles, ...liveProd });
  const git = (...args: readonly string[]) =>
    execFileSync("git", ["-c", "user.name=t", "-c", "user.email=t@example.test", ...args], { cwd: root });
  write(
    "pay/prod/placement.yaml",
    `${read("pay/prod/placement.yaml")}      - {key: spot, operator: Exists, effect: NoSchedule}\n`,
  );
  git("init", "--quiet");
  git("add", ".");
  git("commit", "--quiet", "--message=Add the overlay");
  write("pay/prod/placement.yaml", read("pay/prod/placement.yaml"));
  const { stdout, stderr } = await cli("fix --unowned -k pay/prod --live live", { cwd: root });
  expect(stdout).not.toContain("spot");
  expect(stderr).toContain("will still fail with 1 conflict: tolerations");
});
