/**
 * A field that a controller is known to fill is left to it, and an ignore rule for that controller does not hide the
 * user's edits unnoticed.
 */

import { expect, onTestFinished, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { toControllerObject } from "../../../../server/desiredState/deployers/deployer.ts";
import { runRelease } from "../../../../server/desiredState/deployers/flux/releaseRun.ts";
import { findOtherTrackingUnit } from "../../../../server/desiredState/deployers/otherUnit.ts";
import type { ApplyStep } from "../../../../server/desiredState/deployers/unitRun.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { decodeLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { shallowHistoryOf } from "../../../support/commitHistory.ts";
import { readFixture } from "../../../support/fixture.ts";
import { listMenu } from "../../../support/menu.ts";
import { startSession } from "../../../support/session.ts";

const readSnapshot = (source: string): Snapshot => readFixture(source).snapshots[0] ?? expect.unreachable();

function findFirstAdviceAndFix(snapshot: Snapshot): readonly (string | undefined)[] {
  const finding = checkSnapshot(snapshot).find(({ managers }) => managers.length > 0) ?? expect.unreachable();
  return [finding.advice, finding.contested?.offers[0]?.intent];
}

const createReplicaConflict = (applier: string, manager: string): Snapshot =>
  readSnapshot(`
//- manifest ${applier}
kind: Deployment
spec:
  replicas: 2
  minReadySeconds: 5
//- live
spec:
  replicas: 0 # @${manager}=Update${manager === "keda" ? "/scale" : ""}
  minReadySeconds: 5 # @ci
`);

test.each(["flagger", "Reloader", "kyverno", "background-controller", "db-operator", "manager"])(
  "nothing is recommended for a value that %s has written, and leaving it is a choice",
  (manager) => {
    for (const applier of ["manager=ci", "manager=ci force=on"]) {
      const offers = checkSnapshot(createReplicaConflict(applier, manager))[0]?.contested?.offers ?? [];
      expect(offers.filter(({ isRecommended }) => isRecommended)).toEqual([]);
      expect(offers.map(({ intent }) => intent)).toContain("leave");
    }
  },
);

test.each([
  [
    "db-operator",
    "manager=ci",
    /remove the line \(drops your edit\)\. To keep your change, apply once with --force-conflicts$/,
  ],
  [
    "db-operator",
    "manager=ci force=on",
    /remove the line \(drops your edit\)\. It changes back if "db-operator" writes it again/,
  ],
  [
    "keda",
    "manager=ci",
    /^To leave it to KEDA, remove the line \(drops your edit\)\. .* only until KEDA writes it again$/,
  ],
])("leaving an edited value to %s, as %s, says that it drops the edit", (manager, applier, advice) => {
  const committed = fromPlainJson({ spec: { replicas: 1 } });
  const [firstAdvice] = findFirstAdviceAndFix({
    ...createReplicaConflict(applier, manager),
    committed: shallowHistoryOf([committed]),
  });
  expect(firstAdvice).toMatch(advice);
});

test.each(["db-operator", "keda"])(
  "leaving an edited value to %s is not recommended, and its title says that it drops the edit",
  (manager) => {
    const committed = fromPlainJson({ spec: { replicas: 1 } });
    const snapshot = { ...createReplicaConflict("manager=ci", manager), committed: shallowHistoryOf([committed]) };
    const [finding = expect.unreachable()] = checkSnapshot(snapshot);
    const title = "Remove replicas and your edit: the live value stays, and a new cluster starts with 1";
    expect(finding.contested?.offers).toContainEqual(expect.objectContaining({ title, isRecommended: false }));
  },
);

test("the advice on an edited value names force only where it can be withheld", () => {
  const committed = fromPlainJson({ spec: { replicas: 1 } });
  const [finding] = checkSnapshot({
    ...createReplicaConflict("manager=ci", "db-operator"),
    committed: shallowHistoryOf([committed]),
  });
  expect(finding?.advice).toContain("--force-conflicts");
  expect(finding?.adviceWithoutForce).toMatch(/To keep your change, apply once with force$/);
});

test("the role that the user sets decides", () => {
  const withRole = (manager: string, role: "controller" | "hand"): Snapshot => {
    const snapshot = createReplicaConflict("manager=ci", manager);
    return { ...snapshot, names: { ...snapshot.names, roles: { [manager]: role } } };
  };
  expect(findFirstAdviceAndFix(withRole("tuner", "hand"))[0]).toContain("To undo that edit");
  expect(findFirstAdviceAndFix(withRole("kubectl-edit", "controller"))[0]).not.toContain("To undo that edit");
  expect(findFirstAdviceAndFix(withRole("kubectl-edit", "controller"))[1]).toBe("take-theirs");
});

const createSelectorFight = (applier: string, selector: string, deployer = ""): Snapshot =>
  readSnapshot(`
//- manifest ${applier}
kind: Service
spec:
  selector: {app: web}
  ports: [{port: 80}]
//- live
spec:
  selector: ${selector} # @flagger=Update
  ports: [{port: 80, protocol: TCP}] # @${/=(\S+)/.exec(applier)?.[1]}
${deployer && `//- deployer\n${deployer}`}
`);

const helmRelease =
  "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web}\nspec: {driftDetection: {mode: enabled}}";
const application =
  "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: shop}\nspec: {syncPolicy: {syncOptions: [ServerSideApply=true]}}";

test("a map that its controller has replaced can be removed from the file", () => {
  expect(findFirstAdviceAndFix(createSelectorFight("manager=ci", "{app: web-primary}"))[0]).toContain(
    "To leave it to Flagger, remove it from the file",
  );
});

test.each([
  [
    "helm-controller",
    helmRelease,
    "{app: web-primary}",
    "remove it from the file. Until the next upgrade, drift correction still resets it",
  ],
  [
    "helm-controller",
    helmRelease,
    "{app: web, hash: a1}",
    "It changes back if Flagger writes it again. See field-keeps-changing.md in the manual",
  ],
  ["argocd-controller", application, "{app: web, hash: a1}", "add it to ignoreDifferences"],
])("under %s, the deployer's own way is advised (%#)", (manager, deployer, selector, advice) => {
  expect(findFirstAdviceAndFix(createSelectorFight(`manager=${manager} force=on`, selector, deployer))[0]).toContain(
    advice,
  );
});

test("a field that the object needs is not removed", () => {
  const snapshot = readSnapshot(`
//- manifest manager=ci force=on
kind: Pod
spec:
  containers:
    - name: web
      image: web:1
//- live
spec:
  containers:
    - name: web # @ci
      image: web:2 # @image-controller=Update
`);
  expect(findFirstAdviceAndFix(snapshot)[0]).toMatch(
    /^To keep the live value, copy it into the file\. It changes back if "image-controller" writes it again/,
  );
});

const createRoutes = (weight: number, timeout: string, ...others: readonly object[]): object => ({
  apiVersion: "networking.istio.io/v1",
  kind: "VirtualService",
  metadata: { name: "web", namespace: "shop" },
  spec: { http: [{ name: "main", timeout, route: [{ destination: { host: "stable" }, weight }] }, ...others] },
});

function listIgnoreFindings(
  file: object,
  committed: readonly object[],
  option = "",
  manager = "rollouts-controller",
): readonly string[] {
  const snapshot = readSnapshot(`
//- manifest manager=argocd-controller force=on
${JSON.stringify(file, undefined, 1)}
//- live
metadata:
  annotations:
    argocd.argoproj.io/tracking-id: shop:networking.istio.io/VirtualService:shop/web # @argocd-controller
spec:
  http: [{name: main, timeout: 5s, route: [{destination: {host: stable}, weight: 80}]}] # @${manager}=Update
//- deployer
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop}
spec:
  syncPolicy: {syncOptions: [ServerSideApply=true, ${option}]}
  ignoreDifferences: [{group: networking.istio.io, kind: VirtualService, managedFieldsManagers: [${manager}]}]
`);
  const history = committed.map((manifest) => fromPlainJson(JSON.parse(JSON.stringify(manifest))));
  return checkSnapshot({ ...snapshot, committed: shallowHistoryOf(history) }).flatMap(({ code, severity, message }) =>
    code.startsWith("ignored-") ? `${severity} ${message}` : [],
  );
}

const deployed = createRoutes(100, "5s");
const edited = createRoutes(100, "9s");
const narrowerRule = "set is only jqPathExpressions: ['.spec.http[].route[].weight']";

test.each<[string, object, readonly object[], string, readonly RegExp[]]>([
  [
    "an edit that Git shows",
    edited,
    [edited, deployed],
    "",
    [/^warning This edit of http starts no sync.*"tuner" changed it/],
  ],
  [
    "a new item",
    createRoutes(100, "5s", { name: "docs" }),
    [],
    "",
    [/^warning .*because "tuner" changed it. See .* in the manual/],
  ],
  ["a difference without a history", edited, [], "", [/^information An edit of http/]],
  ["only the controller's change", deployed, [deployed, deployed], "", []],
  [
    "an edit that a sync discards",
    edited,
    [deployed],
    "RespectIgnoreDifferences=true",
    [/^warning .*What "tuner" set is only jqPathExpressions.*ignored-field.md/],
  ],
])("an ignore rule for a manager is reported if it may hide an edit: %s", (_, file, committed, option, patterns) => {
  expect(listIgnoreFindings(file, committed, option, "tuner")).toEqual(
    patterns.map((pattern) => expect.stringMatching(pattern)),
  );
});

test("the narrower rule selects what the manager changed, and not the user's edit", () => {
  expect(listIgnoreFindings(edited, [deployed], "", "tuner")).toEqual([expect.stringContaining(narrowerRule)]);
});

test("the weights of Argo Rollouts are told from an edit without a history", () => {
  expect(listIgnoreFindings(deployed, [])).toEqual([]);
  expect(listIgnoreFindings(edited, [])).toEqual([
    expect.stringMatching(/^warning .*What Argo Rollouts set .*route\[\]\.weight/),
  ]);
});

test.each([
  ["2026-01-03T00:00:00Z", ["The helm command also upgrades this release"]],
  ["2026-01-01T00:00:00Z", []],
])("a HelmRelease shares its object with the helm command only if that wrote last: %s", (time, details) => {
  const entry = (manager: string, entryTime: string) => ({
    manager,
    operation: "Update",
    apiVersion: "v1",
    time: entryTime,
    fieldsType: "FieldsV1",
    fieldsV1: { "f:data": {} },
  });
  const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "shop" };
  const live = decodeLiveObject(
    fromPlainJson({
      metadata: { annotations, managedFields: [entry("helm-controller", "2026-01-02T00:00:00Z"), entry("helm", time)] },
    }),
  );
  const controller = toControllerObject(
    fromPlainJson({ kind: "HelmRelease", metadata: { name: "shop", namespace: "shop" } }),
  );
  const snapshot = createSelectorFight("manager=helm-controller force=on", "{app: web}", helmRelease);
  const sharedWith = findOtherTrackingUnit({ controller, release: { name: "shop", namespace: "shop" } }, live);
  const findings = checkSnapshot({ ...snapshot, sharedWith }).filter(({ code }) => code === "shared-object");
  expect(findings.map(({ detail }) => detail)).toEqual(details.map((detail) => expect.stringContaining(detail)));
});

test.each([
  [undefined, "Set driftDetection.mode: enabled"],
  ["Flagger", expect.stringMatching(/^Leave the changed fields to Flagger/)],
])(
  "without an upgrade, drift correction is advised only if it fights no controller (%s)",
  (overwrittenControllers, advice) => {
    const drift = { deployedObjects: [], isCorrected: false, advice: "Set driftDetection.mode: enabled" };
    const step: ApplyStep = {
      ...{
        object: { apiVersion: "v1", kind: "Service", namespace: "shop", name: "web" },
        action: "update",
        role: "member",
      },
      ...{ isUncertain: false, exists: true, mayHaveDrifted: true, hasCorrectedDrift: false, isKindMissing: false },
      ...{ overwrittenControllers, sharedWith: undefined, facts: undefined, getLiveObject: () => undefined },
    };
    const unit = {
      name: "web",
      steps: [step],
      hasAllObjects: true,
      hasGaps: false,
      failsToBuild: false,
      isFromChart: false,
      now: 0,
    };
    const { findings = [] } = runRelease(
      { decision: { action: "nothing", cause: "unchanged", reason: "", drift } },
      unit,
    );
    expect(findings.map((finding) => finding.advice)).toEqual([advice]);
  },
);

test("in the editor, an ignore rule leaves a map that a controller extends", async () => {
  const service =
    "apiVersion: v1\nkind: Service\nmetadata: {name: web, namespace: shop}\nspec:\n  selector: {app: web}\n  ports: [{port: 80}]\n";
  const { live } = createSelectorFight("manager=argocd-controller force=on", "{app: web, hash: a1}");
  const liveObject = JSON.parse(printJson("live" in live ? live.live.object : null));
  Object.assign(liveObject.metadata, { name: "web", namespace: "shop" });
  const source =
    'source: {repoURL: "https://git.example.test/shop.git", path: app}, destination: {namespace: shop}, syncPolicy:';
  const { session, open } = startSession({
    ".git/config": '[remote "origin"]\n\turl = https://git.example.test/shop.git\n',
    "argo/app.yaml": application.replace("syncPolicy:", source),
    "app/web.yaml": service,
    "live/web.json": JSON.stringify(liveObject),
  });
  onTestFinished(() => session.dispose());
  open("app/web.yaml", service);
  await session.getDiagnostics("app/web.yaml");
  await session.waitForLiveReads("app/web.yaml");
  const finding =
    (await session.getDiagnostics("app/web.yaml")).find(({ code }) => code === "replaces-list") ?? expect.unreachable();
  const menu = await listMenu(session, "app/web.yaml", finding.range);
  expect(menu.find(({ id }) => id === "leave")?.resolution?.editTexts).toEqual([
    "for selector, add an ignore rule in app.yaml",
  ]);
});
