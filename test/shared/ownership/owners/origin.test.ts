import { describe, expect, test } from "vitest";
import { noApplier } from "../../../../server/checks/hovers/hoverLines.ts";
import { describeFieldOwners } from "../../../../server/checks/hovers/ownerLines.ts";
import { describeEntryOrigin } from "../../../../server/checks/printers/entryOrigin.ts";
import { explainWrite } from "../../../../server/checks/printers/explainWrite.ts";
import type { DeployerRecords } from "../../../../server/desiredState/deployers/deployingUnits.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { findValueOrigin } from "../../../../shared/ownership/owners/origin/findOrigin.ts";
import { describeRole } from "../../../../shared/ownership/owners/roles.ts";
import { listUnitsOf } from "../../../support/deployingUnits.ts";
import { readFixture } from "../../../support/fixture.ts";

type Marks = Partial<Record<"labels" | "annotations", Record<string, string>>>;

/** A ConfigMap whose marks and `data.a` belong to `owner`. `data.b` belongs to `other`. */
function printConfigMap(owner: string, marks: Marks, other = "tuner=Update"): string {
  const markLines = Object.entries(marks).flatMap(([section, values]) => [
    `  ${section}:`,
    ...Object.entries(values).map(([key, value]) => `    ${key}: ${JSON.stringify(value)}   # @${owner}`),
  ]);
  return `//- manifest\nkind: ConfigMap\n//- live\nmetadata:\n  name: web\n  namespace: kube-system
${markLines.join("\n")}\ndata:\n  a: x   # @${owner}\n  b: x   # @${other}\n`;
}

function readLive(fixture: string, records?: Partial<DeployerRecords>) {
  const [snapshot] = readFixture(fixture).snapshots;
  if (snapshot?.live.state !== "live") throw new Error("the fixture has no live object");
  return {
    snapshot,
    context: { ...snapshot, live: snapshot.live.live, applier: noApplier, units: listUnitsOf(snapshot, records) },
  };
}

/** The cluster has the deployer's object with these parts, and an argocd-cm with `settings`. */
function withController(parts: object, settings: object = {}, annotations: object = {}): Partial<DeployerRecords> {
  return {
    findObject: ({ apiVersion, kind, name, namespace }) =>
      fromPlainJson({
        apiVersion,
        kind,
        metadata: { name, namespace, annotations },
        ...(kind === "ConfigMap" ? { data: settings } : parts),
      }),
  };
}

function withRelease(method: "helm3" | "server-side", data: object): Partial<DeployerRecords> {
  const objectKeys = [{ apiVersion: "v1", kind: "ConfigMap", namespace: undefined, name: "web" }];
  return { findRelease: () => ({ method, objectKeys, findManifest: () => fromPlainJson({ data }) }) };
}

function findOrigin(fixture: string, manager: string, path = fieldPath("data", "a"), sourceSpec?: object) {
  const { context } = readLive(fixture, sourceSpec && withController({ spec: sourceSpec }));
  const entry = context.live.managedFields.find((candidate) => candidate.manager === manager);
  if (entry === undefined) throw new Error(`no entry of ${manager}`);
  const { kind, source, undo, pauseReason } = findValueOrigin(context, entry, path);
  return { kind, source, undo, pauseReason, role: describeRole({ names: context.names, live: context.live }, entry) };
}

function patch(fixture: string, body: object, manager = "kubectl-patch", records = withController({})) {
  const write = { how: "merge", subresource: "", body: fromPlainJson(body), manager, force: false } as const;
  const { snapshot, context } = readLive(fixture, records);
  return explainWrite(snapshot, write, context.units);
}

const helmMarks: Marks = {
  annotations: { "meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "shop" },
};
const kustomizationMarks: Marks = {
  labels: { "kustomize.toolkit.fluxcd.io/name": "apps", "kustomize.toolkit.fluxcd.io/namespace": "flux-system" },
};
const helmReleaseMarks: Marks = {
  ...helmMarks,
  labels: { "helm.toolkit.fluxcd.io/name": "web", "helm.toolkit.fluxcd.io/namespace": "shop" },
};
const argoMarks: Marks = { annotations: { "argocd.argoproj.io/tracking-id": "team_shop:/ConfigMap:kube-system/web" } };
const k3sMarks: Marks = {
  annotations: {
    "objectset.rio.cattle.io/owner-gvk": "k3s.cattle.io/v1, Kind=Addon",
    "objectset.rio.cattle.io/owner-name": "disk-bundle",
  },
};
const addonMarks: Marks = { labels: { "addonmanager.kubernetes.io/mode": "Reconcile" } };

describe.each([
  ["helm", "Update", helmMarks, "helmRelease", "web", "upgrade"],
  ["fleetagent", "Update", helmMarks, "helmRelease", "web", "upgrade"],
  ["kustomize-controller", "Apply", kustomizationMarks, "fluxKustomization", "apps", "run"],
  ["helm-controller", "Update", helmReleaseMarks, "fluxHelmRelease", "web", "upgrade"],
  ["argocd-controller", "Update", argoMarks, "argoApplication", "shop", "sync"],
  ["deploy@server-1", "Update", k3sMarks, "k3sAddon", "disk-bundle", "start"],
  ["kubectl-client-side-apply", "Update", addonMarks, "addonManager", undefined, "run"],
])("%s", (manager, operation, marks, kind, name, at) => {
  const fixture = printConfigMap(`${manager}=${operation}`, marks);

  test("is traced by the object's marks", () => {
    const origin = findOrigin(fixture, manager);
    expect([origin.kind, origin.source?.name, origin.undo?.at]).toEqual([kind, name, at]);
  });

  test("is not credited with another manager's field", () =>
    expect(findOrigin(fixture, "tuner", fieldPath("data", "b"))).toMatchObject({ kind: "unknown", source: undefined }));
});

test.each([
  ["kubectl-annotate", helmMarks, "hand"],
  ["kubectl-client-side-apply", helmMarks, "manifest"],
  ["kubectl-client-side-apply", kustomizationMarks, "manifest"],
  ["kubectl-create", k3sMarks, "manifest"],
  ["kube-controller-manager", addonMarks, "controller"],
  ["kube-controller-manager", helmMarks, "controller"],
])("marks that %s copied explain nothing", (manager, marks, kind) =>
  expect(findOrigin(printConfigMap(`${manager}=Update`, marks), manager)).toMatchObject({ kind, source: undefined }),
);

test("a label that charts set too names the Application only as a guess", () => {
  const fixture = printConfigMap("argocd-controller=Update", { labels: { "app.kubernetes.io/instance": "shop" } });
  expect(findOrigin(fixture, "argocd-controller").source).toMatchObject({ name: "shop", isGuess: true });
});

test.each([
  ["kustomize-controller", kustomizationMarks, { interval: "10m" }, { isCertain: true, at: "run", interval: "10m" }],
  ["kustomize-controller", kustomizationMarks, { ignore: [{ paths: ["/data/a"] }] }, undefined],
  ["kustomize-controller", kustomizationMarks, { ignore: [{ paths: ["/data/b"] }] }, { isCertain: true, at: "run" }],
  ["kustomize-controller", kustomizationMarks, { suspend: true }, undefined],
  ["helm-controller", helmReleaseMarks, { interval: "5m" }, { isCertain: true, at: "upgrade" }],
  ["helm-controller", helmReleaseMarks, { driftDetection: { mode: "enabled" } }, { isCertain: true, at: "run" }],
  ["argocd-controller", argoMarks, { syncPolicy: { automated: {} } }, { isCertain: true, at: "sync" }],
  [
    "argocd-controller",
    argoMarks,
    { syncPolicy: { automated: { selfHeal: true } } },
    { isCertain: true, at: "change" },
  ],
])("the object of %s says when a change is undone: %#", (manager, marks, spec, undo) =>
  expect(findOrigin(printConfigMap(manager, marks), manager, undefined, spec).undo).toEqual(undo),
);

test("a default in Helm 3's entry may not be in the chart", () => {
  const fixture = `//- manifest\nkind: Deployment\n//- live\nmetadata:\n  name: web\n  namespace: shop\n  annotations:
    meta.helm.sh/release-name: web   # @helm=Update
    meta.helm.sh/release-namespace: shop   # @helm=Update
spec:\n  replicas: 3   # @helm=Update\n  revisionHistoryLimit: 10   # @helm=Update\n`;
  const isCertain = (key: string) => findOrigin(fixture, "helm", fieldPath("spec", key)).undo?.isCertain;
  expect([isCertain("replicas"), isCertain("revisionHistoryLimit")]).toEqual([true, false]);
});

test("a pod's values come from the Deployment of its ReplicaSet", () => {
  const fixture = `//- manifest\nkind: Pod\n//- live\nmetadata:\n  name: web\n  namespace: shop
  labels:\n    pod-template-hash: 5d8f\n  ownerReferences:   # @kube-controller-manager=Update
  - {apiVersion: apps/v1, kind: ReplicaSet, name: web-5d8f, uid: "1", controller: true}
spec:\n  restartPolicy: Always   # @kube-controller-manager=Update\n`;
  expect(findOrigin(fixture, "kube-controller-manager", fieldPath("spec", "restartPolicy"))).toMatchObject({
    source: { kind: "Deployment", name: "web" },
    undo: { at: "replacement" },
  });
});

test("a volume's provisioner is a controller, and writes only once", () => {
  const fixture = `//- manifest\nkind: PersistentVolume\n//- live\nmetadata:\n  name: web\n  annotations:
    pv.kubernetes.io/provisioned-by: disk.example.com   # @csi-provisioner=Update
spec:\n  accessModes: [ReadWriteOnce]   # @csi-provisioner=Update\n`;
  expect(findOrigin(fixture, "csi-provisioner", fieldPath("spec", "accessModes"))).toMatchObject({
    kind: "provisioner",
    undo: undefined,
    role: "a controller (provisioned the volume)",
  });
});

test("Velero has restored only an object with its label", () => {
  const printDeployment = (label: string) => `//- manifest\nkind: Deployment\n//- live\nmetadata:\n  name: web
  labels:\n    ${label}: nightly   # @velero=Update\nspec:\n  selector: {matchLabels: {app: web}}   # @velero=Update\n`;
  expect(findOrigin(printDeployment("component"), "velero")).toMatchObject({
    kind: "manifest",
    role: "probably a deployment tool (created the object)",
  });
  expect(findOrigin(printDeployment("velero.io/restore-name"), "velero")).toMatchObject({
    kind: "restore",
    source: { name: "nightly" },
  });
});

describe("a write", () => {
  const change = { data: { a: "y" } };

  test.each([
    ["helm", helmMarks, "fails", "The next upgrade of release web will fail: kubectl patch sets data.a"],
    ["helm=Update", helmMarks, "undone", "The next upgrade of release web will undo it: data.a"],
    [
      "kustomize-controller",
      kustomizationMarks,
      "undone",
      "Flux (Kustomization flux-system/apps) will undo it at its next run: data.a",
    ],
    ["deploy@server-1=Update", k3sMarks, "undone", "k3s (add-on disk-bundle) will undo it at each start: data.a"],
    ["kubectl-edit=Update", {}, "none", undefined],
  ])("that takes a field from %s", (owner, marks, outcome, sentence) => {
    const { effects, next } = patch(printConfigMap(owner, marks), change);
    expect(effects).toMatchObject([{ outcome, paths: [fieldPath("data", "a")] }]);
    expect(next[0]).toBe(sentence);
  });

  test("to an add-on of k3s says how to keep it", () =>
    expect(patch(printConfigMap("deploy@server-1=Update", k3sMarks), change).next[1]).toContain(".skip file"));

  test("stays if Flux ignores the object", () => {
    const marks = { ...kustomizationMarks, annotations: { "kustomize.toolkit.fluxcd.io/reconcile": "disabled" } };
    expect(patch(printConfigMap("kustomize-controller", marks), change).effects).toMatchObject([
      { outcome: "none", origin: { pauseReason: "reconcile: disabled" } },
    ]);
  });

  test.each([
    ["kubectl-edit", {}, ["undone"]],
    ["kubectl-edit", { "kustomize.toolkit.fluxcd.io/ssa": "merge" }, []],
    ["flux-client-side-apply", {}, []],
  ])("that adds a field as %s is removed by Flux unless it merges: %j", (manager, annotations, outcomes) => {
    const fixture = printConfigMap("kustomize-controller", { ...kustomizationMarks, annotations });
    expect(patch(fixture, { data: { c: "y" } }, manager).effects.map(({ outcome }) => outcome)).toEqual(outcomes);
  });
});

describe("a label or annotation", () => {
  function readOrigin(owner: string, marks: Marks, section: keyof Marks, key: string) {
    const { context } = readLive(printConfigMap(owner, marks));
    const entry = context.live.managedFields.find(({ manager }) => manager !== "tuner");
    return entry && findValueOrigin(context, entry, fieldPath("metadata", section, key));
  }

  test.each([
    ["app.kubernetes.io/managed-by", true],
    ["app.kubernetes.io/name", undefined],
  ])("of Helm is its own tracking mark or not: %s", (key, isTrackingMark) => {
    const origin = readOrigin("helm=Update", { ...helmMarks, labels: { [key]: "Helm" } }, "labels", key);
    expect([origin?.kind, origin?.isTrackingMark]).toEqual(["helmRelease", isTrackingMark]);
  });

  test.each(["app.kubernetes.io/managed-by", "objectset.rio.cattle.io/hash"])(
    "of a program that embeds Helm is in no source: %s",
    (key) =>
      expect(
        readOrigin("fleetagent=Update", { ...helmMarks, labels: { [key]: "x" } }, "labels", key)?.isTrackingMark,
      ).toBe(true),
  );

  test("that was written through the status subresource is no status", () => {
    const key = "net.example.com/mode";
    const origin = readOrigin("netd=Update/status", { annotations: { [key]: "x" } }, "annotations", key);
    expect([origin?.kind, origin?.clues?.domain]).toEqual(["controller", "net.example.com"]);
  });
});

function readHover(fixture: string, key: string, records?: Partial<DeployerRecords>): string {
  const { fact, follows } = describeFieldOwners(readLive(fixture, records).context, fieldPath("data", key));
  return [fact, follows ?? []].flat().join(" / ");
}

describe("a hotfix is judged by the object's deployer", () => {
  const withLastApplied = (data: object): Marks => ({
    annotations: {
      ...argoMarks.annotations,
      "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify({ data }),
    },
  });
  const healing = { spec: { syncPolicy: { automated: { selfHeal: true } } } };
  const ignoring = { "resource.customizations.ignoreDifferences.all": "jsonPointers: [/data/b]" };
  const otherInventory = { status: { inventory: { entries: [{ id: "kube-system_other__ConfigMap", v: "v1" }] } } };
  const sent = { a: "x", b: "old" };

  test.each([
    [
      "helm=Update",
      helmMarks,
      withRelease("helm3", sent),
      '**Set by kubectl edit** / The next upgrade of web puts back "old". To keep this',
      "undone",
    ],
    [
      "helm=Update",
      helmMarks,
      withRelease("helm3", { a: "x" }),
      "release web does not set it / The next upgrade leaves it",
      "none",
    ],
    ["helm=Update", helmMarks, {}, "If the chart sets it, the next upgrade undoes this", "undone"],
    [
      "helm",
      helmMarks,
      withRelease("server-side", sent),
      'The next upgrade of web conflicts with this: it sets "old"',
      "fails",
    ],
    [
      "kubectl-annotate=Update",
      helmMarks,
      withRelease("helm3", sent),
      'The next upgrade of web puts back "old"',
      "undone",
    ],
    [
      "kubectl-client-side-apply=Update",
      withLastApplied(sent),
      {},
      'The next apply puts back "old". To keep this, change the manifest',
      "undone",
    ],
    ["kubectl-client-side-apply=Update", withLastApplied({ a: "x" }), {}, "The next apply leaves it", "none"],
    [
      "kustomize-controller",
      kustomizationMarks,
      withController({ spec: { interval: "10m" } }),
      "/ Flux undoes this within 10 minutes",
      "undone",
    ],
    ["kustomize-controller", kustomizationMarks, withController(otherInventory), "no longer lists the object", "none"],
    ["kustomize-controller", kustomizationMarks, {}, "Flux may undo this", "undone"],
    [
      "argocd-controller=Update",
      withLastApplied(sent),
      withController(healing),
      'Argo CD puts back "old" right away',
      "undone",
    ],
    [
      "argocd-controller=Update",
      withLastApplied(sent),
      withController(healing, ignoring),
      'Argo CD puts back "old" at the next sync',
      "undone",
    ],
    [
      "argocd-controller=Update",
      withLastApplied(sent),
      withController(healing, {}, { "argocd.argoproj.io/skip-reconcile": "true" }),
      "This is not undone",
      "none",
    ],
  ])("%s, case %#", (owner, marks, records, words, outcome) => {
    const fixture = printConfigMap(owner, marks, "kubectl-edit=Update");
    expect(readHover(fixture, "b", records)).toContain(words);
    expect(patch(fixture, { data: { b: "y" } }, undefined, records).effects[0]?.outcome).toBe(outcome);
  });

  test("in blame too", () => {
    const { context } = readLive(
      printConfigMap("helm=Update", helmMarks, "kubectl-edit=Update"),
      withRelease("helm3", sent),
    );
    expect(context.live.managedFields.flatMap((entry) => describeEntryOrigin(context, entry))).toContain(
      'data.b: The next upgrade of web puts back "old"',
    );
  });
});

test("a field keeps its creator when Helm adopts the object, but the release decides", () => {
  const fixture = printConfigMap("helm=Update", helmMarks, "kubectl-create=Update");
  expect(readHover(fixture, "b", withRelease("helm3", { b: "x" }))).toBe(
    "**Set by kubectl create** · release web also sets it",
  );
});

test.each(["node-autoscaler-operator", "sidecar-injector", "helm-dashboard", "argocd-notifier", "mcp-sync"])(
  "a word in the name %s supports no claim",
  (manager) => {
    const fixture = printConfigMap(`${manager}=Update`, { labels: { "example.com/team": "a" } });
    expect(readHover(fixture, "a")).toBe(`**Set by "${manager}"**`);
    expect(findOrigin(fixture, manager).undo).toBeUndefined();
  },
);

test.each([
  [true, '**Set by "db-operator"** · controlled by Database orders'],
  [false, '**Set by "db-operator"**'],
])("an owner is named only if it controls the object: %s", (controller, hover) => {
  const fixture = `//- manifest\nkind: ConfigMap\n//- live\nmetadata:\n  name: web\n  ownerReferences:   # @db-operator=Update
  - {apiVersion: example.com/v1, kind: Database, name: orders, uid: "1", controller: ${controller}}
data:\n  a: x   # @db-operator=Update\n`;
  expect(readHover(fixture, "a")).toBe(hover);
});
