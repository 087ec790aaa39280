/** The hover's words about whoever deploys an object: what its next run puts back, and its last run. */

import { describe, expect, test } from "vitest";
import { buildHover, buildLiveObjectHover, hoverLineBreak } from "../../../../server/checks/hovers/hover.ts";
import { noApplier } from "../../../../server/checks/hovers/hoverLines.ts";
import { describeEntryOrigin } from "../../../../server/checks/printers/entryOrigin.ts";
import type { DeployerRecords } from "../../../../server/desiredState/deployers/deployingUnits.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import type { ReleaseRun } from "../../../../shared/ownership/model/origin.ts";
import type { LiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { listUnitsOf } from "../../../support/deployingUnits.ts";
import { readFixture } from "../../../support/fixture.ts";

type Records = Partial<DeployerRecords>;

const helmMarks = (owner = "helm=Update"): string => `annotations:
    meta.helm.sh/release-name: web   # @${owner}
    meta.helm.sh/release-namespace: shop   # @${owner}`;
const fluxMarks = (group: string, owner: string): string => `labels:
    ${group}.toolkit.fluxcd.io/name: apps   # @${owner}
    ${group}.toolkit.fluxcd.io/namespace: flux-system   # @${owner}`;
const argoMarks = (owner: string): string => `annotations:
    argocd.argoproj.io/tracking-id: "shop:/ConfigMap:shop/web"   # @${owner}`;
const lastApplied = (record: object, owner: string): string =>
  `\n    kubectl.kubernetes.io/last-applied-configuration: '${JSON.stringify(record)}'   # @${owner}`;

/** The file has the live body. The first manager in the fixture wrote first. */
function readObject(kind: string, marks: string, body: string, records?: Records) {
  const manifest = `kind: ${kind}\n${body.replace(/ +# .*/g, "")}`;
  const live = `metadata:\n  name: web\n  namespace: shop\n  ${marks}\n${body.replace("$0", "")}`;
  const fixture = `//- manifest\n${manifest}\n//- live context=prod-eu\n${live}\n`;
  const { snapshots, cursor = 0 } = readFixture(fixture);
  const [given] = snapshots;
  if (given?.live.state !== "live") throw new Error("the fixture has no live object");
  const managedFields = given.live.live.managedFields
    .toSorted((a, b) => fixture.indexOf(`@${a.manager}`) - fixture.indexOf(`@${b.manager}`))
    .map((entry, index) => ({ ...entry, time: new Date(given.now - (3 - index) * 3_600_000).toISOString() }));
  const object: LiveObject = { ...given.live.live, managedFields };
  const snapshot = { ...given, live: { ...given.live, live: object } };
  return { snapshot, live: object, cursor, units: listUnitsOf(snapshot, records) };
}

function hover(...input: Parameters<typeof readObject>): readonly string[] {
  const { snapshot, live, cursor, units } = readObject(...input);
  return buildLiveObjectHover(snapshot, live, cursor, { units })?.markdown.split(hoverLineBreak) ?? [];
}

function withRelease(manifest: object, run?: ReleaseRun, kind = "ConfigMap"): Records {
  const objectKeys = [{ apiVersion: kind === "Deployment" ? "apps/v1" : "v1", kind, namespace: "shop", name: "web" }];
  return { findRelease: () => ({ method: "helm3", run, objectKeys, findManifest: () => fromPlainJson(manifest) }) };
}

function withStatus(status: object): Records {
  return {
    findObject: ({ apiVersion, kind, name, namespace }) =>
      fromPlainJson({ apiVersion, kind, metadata: { name, namespace }, spec: {}, status }),
  };
}

const printImage = (image: string, owner: string): string => `spec:
  template:
    spec:
      containers:
        - name: app   # .@helm=Update @helm=Update
          $0image: ${image}   # @${owner}`;
const printData = (key: string, owner: string, value = "hot"): string =>
  `data:\n  other: x   # @helm=Update\n  $0${key}: ${value}   # @${owner}`;

describe("the value that the next upgrade puts back", () => {
  test.each([
    ["nginx:1.27", "puts back 1.27"],
    ["httpd:2.4", "puts back httpd:2.4"],
  ])("%s", (image, effect) => {
    const manifest = { spec: { template: { spec: { containers: [{ name: "app", image }] } } } };
    const records = withRelease(manifest, undefined, "Deployment");
    expect(hover("Deployment", helmMarks(), printImage("nginx:1.27.1", "kubectl-set=Update"), records)).toEqual([
      "**Set by kubectl set**",
      `The next upgrade of web ${effect}. To keep this, change the release's values or chart`,
      "last write 2 hours ago",
    ]);
  });

  test.each([
    ["whose name suggests a secret", "password", "hunter2-old"],
    ["with a login", "url", "postgres://shop:hunter2-old@db"],
    ["of several lines", "config", "a: 1\nb: hunter2-old\n"],
  ])("is left out for a value %s", (_, key, value) => {
    const lines = hover(
      "ConfigMap",
      helmMarks(),
      printData(key, "k9s=Update"),
      withRelease({ data: { [key]: value } }),
    );
    expect(lines[1]).toMatch(/^The next upgrade of web undoes this\./);
  });

  test.each([
    [[], "puts back db-2.internal"],
    [["db-2"], "undoes this"],
  ])("is left out if it holds what was filled in for a placeholder: %j", (filledTexts, effect) => {
    const records = withRelease({ data: { host: "db-2.internal" } });
    const { snapshot, cursor, units } = readObject("ConfigMap", helmMarks(), printData("host", "k9s=Update"), records);
    const built = buildHover({ ...snapshot, applier: noApplier, filledTexts }, cursor, [], { ...snapshot, units });
    expect(built?.markdown).toContain(`The next upgrade of web ${effect}.`);
  });

  test("is left out for an item of a list without keys, whose position may have shifted", () => {
    const body = "spec:\n  tolerations:   # @k9s=Update\n    - $0key: spot\n    - key: gpu";
    const records = withRelease({ spec: { tolerations: [{ key: "gpu" }] } }, undefined, "Pod");
    expect(hover("Pod", helmMarks(), body, records).join()).not.toContain("gpu");
  });
});

describe("without the release", () => {
  const conditional = "If the chart sets it, the next upgrade undoes this";

  test.each([
    ["kubectl-edit", "kubectl edit"],
    ["node-fetch", '"node-fetch"'],
    ["OpenAPI-Generator", '"OpenAPI-Generator"'],
    ["fix.py", '"fix.py"'],
    ["rollout-operator", '"rollout-operator"'],
  ])("a hotfix by %s gets the line about the next upgrade", (manager, name) =>
    expect(hover("Deployment", helmMarks(), printImage("shop:1.1", `${manager}=Update`))).toEqual([
      `**Set by ${name}** · deployed by release web`,
      conditional,
      "last write 2 hours ago",
    ]),
  );

  const appliedMarks = helmMarks() + lastApplied({ data: { level: "hot" } }, "kubectl-client-side-apply=Update");
  const applied = printData("level", "kubectl-client-side-apply=Update");

  test("so does one by kubectl apply", () =>
    expect(hover("ConfigMap", appliedMarks, applied).slice(0, 2)).toEqual([
      "**Set by kubectl apply** · deployed by release web",
      conditional,
    ]));

  test("kubectl is the deployer if the cluster has no such release", () =>
    expect(hover("ConfigMap", appliedMarks, applied, { lacksRelease: () => true })).toEqual([
      "**Set by kubectl apply**",
      "kubectl-client-side-apply (Update) · last write 2 hours ago",
    ]));

  test.each([
    ["helm=Update", conditional],
    ["OpenAPI-Generator=Update", "The server fills in this value if none is sent"],
  ])("a value is a default only in an item that its writer created: the item of %s", (creator, line) => {
    const body = `spec:\n  ports:\n    - port: 80   # .@${creator} @${creator}\n      protocol: TCP   # @${creator}
      $0targetPort: 80   # @OpenAPI-Generator=Update`;
    expect(hover("Service", helmMarks(), body)[1]).toBe(line);
  });

  test("a controller's own annotation gets no line", () => {
    const marks = `${helmMarks()}\n    deployment.kubernetes.io/revision: "2"   # @kube-controller-manager=Update`;
    const { snapshot, live, units } = readObject("Deployment", marks, printImage("shop:1", "helm=Update"));
    const entry = live.managedFields.filter(({ manager }) => manager === "kube-controller-manager");
    expect(entry.map((one) => describeEntryOrigin({ ...snapshot, live, units }, one))).toEqual([[]]);
  });
});

test("an operator that writes under its library's name is not called a script", () => {
  const marks = `ownerReferences:   # @OpenAPI-Generator=Update
  - {apiVersion: example.com/v1, kind: Feed, name: news, uid: "1", controller: true}`;
  expect(hover("ConfigMap", marks, "data:\n  $0a: x   # @OpenAPI-Generator=Update")[0]).toBe(
    '**Set by "OpenAPI-Generator"** · controlled by Feed news',
  );
});

describe("an annotation that another write has rewritten is not the deployer's record", () => {
  const record = { data: { mine: "x", extra: "hot" } };

  test("after kubectl replace", () => {
    const marks = `labels:\n    a: b   # @kubectl-client-side-apply=Update\n  annotations:${lastApplied(record, "kubectl-replace=Update")}`;
    const body = "data:\n  mine: x   # @kubectl-client-side-apply=Update\n  extra: hot   # @kubectl-replace=Update";
    const { snapshot, live, units } = readObject("ConfigMap", marks, body);
    expect(live.managedFields.flatMap((entry) => describeEntryOrigin({ ...snapshot, live, units }, entry))).toEqual([
      "data.extra: deployed by kubectl apply. The next apply undoes this",
    ]);
  });

  test("after kubectl apply to an object of Argo CD", () => {
    const marks = argoMarks("argocd-controller=Update") + lastApplied(record, "kubectl-client-side-apply=Update");
    const body = "data:\n  mine: x   # @argocd-controller=Update\n  $0extra: hot   # @kubectl-client-side-apply=Update";
    expect(hover("ConfigMap", marks, body, withStatus({})).slice(0, 2)).toEqual([
      "**Set by kubectl apply** · deployed by Application shop",
      "Argo CD undoes this at the next sync. To keep this, change the Application's source",
    ]);
  });
});

describe("the last run", () => {
  const commit = "3f2a1c9d4e5b6a7c8d9e0f1a2b3c4d5e6f7a8b9c";
  const upgrade: ReleaseRun = { action: "upgrade", revision: 12, chartVersion: "2.4.0" };
  const sent = { data: { level: "hot" } };

  test.each<[ReleaseRun, string]>([
    [upgrade, "Last upgrade: revision 12, chart 2.4.0"],
    [{ ...upgrade, action: "rollback" }, "Last rollback: revision 12, chart 2.4.0"],
    [{ action: "upgrade", revision: 13, isFailed: true }, "Last upgrade failed: revision 13"],
  ])("of Helm: %j", (run, line) =>
    expect(hover("ConfigMap", helmMarks(), printData("level", "helm=Update"), withRelease(sent, run))).toEqual([
      "**Set by release web**",
      line,
      "helm (Update) · last write 3 hours ago",
    ]),
  );

  test("is not named for a field that the release does not send", () => {
    const lines = hover("ConfigMap", helmMarks(), printData("level", "helm=Update"), withRelease({}, upgrade));
    expect(lines).toEqual(["**Set by release web**", "helm (Update) · last write 3 hours ago"]);
  });

  test("is named on the kind", () => {
    const body = printData("level", "helm=Update");
    const { snapshot, units } = readObject("ConfigMap", helmMarks(), body, withRelease(sent, upgrade));
    const markdown = buildHover(snapshot, snapshot.document.text.indexOf("kind"), [], { ...snapshot, units })?.markdown;
    expect(markdown?.split(hoverLineBreak)).toContain("Last upgrade of web: revision 12, chart 2.4.0");
  });

  const kustomization = [fluxMarks("kustomize", "kustomize-controller"), "kustomize-controller"] as const;
  const application = [argoMarks("argocd-controller"), "argocd-controller"] as const;

  test.each([
    [
      ...kustomization,
      { lastAppliedRevision: `main@sha1:${commit}` },
      "Kustomization apps last applied main&#64;3f2a1c9",
    ],
    [...kustomization, { lastAppliedRevision: `main/${commit}` }, "Kustomization apps last applied main/3f2a1c9"],
    [...kustomization, { lastAttemptedRevision: `main@sha1:${commit}` }, "Kustomization apps"],
    [...application, { history: [{ revision: "old" }, { revision: commit }] }, "Application shop last synced 3f2a1c9"],
    [...application, { history: [{ revisions: ["2.4.0", commit] }] }, "Application shop last synced 2.4.0 and 3f2a1c9"],
    [...application, { sync: { revision: commit } }, "Application shop"],
  ])("of Flux or Argo CD: case %#", (marks, owner, status, source) => {
    const lines = hover("ConfigMap", marks, `data:\n  $0level: x   # @${owner}`, withStatus(status));
    expect(lines.map((line) => line.split(" · ")[1])).toEqual([source, "last write 3 hours ago"]);
  });

  test("of a HelmRelease comes from its status", () => {
    const marks = `${helmMarks("helm-controller")}\n  ${fluxMarks("helm", "helm-controller")}`;
    const history = [{ version: 4, status: "deployed", chartVersion: "1.2.0" }];
    expect(hover("ConfigMap", marks, "data:\n  $0level: x   # @helm-controller", withStatus({ history }))).toEqual([
      "**Set by Flux** · HelmRelease apps",
      "Last upgrade: revision 4, chart 1.2.0",
      "helm-controller (Apply) · last write 3 hours ago",
    ]);
  });
});
