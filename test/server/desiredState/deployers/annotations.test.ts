import { describe, expect, test } from "vitest";
import type { ApplyRequest, DeployerConfig } from "../../../../server/desiredState/deployers/deployer.ts";
import { adjustApplierForDeployer, resolveApplyPolicy } from "../../../../server/desiredState/deployers/policy.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { type Applier, decodeLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { describeHelmOrArgoHook } from "../../../../shared/ownership/owners/deployers.ts";
import { applier, configOf, objectOf } from "../../../support/snapshots.ts";

type Decided = Applier & { readonly decided: true };

/** An object with such an annotation or label, written `key: value`; "" for none. */
function object(text: string, map: "annotations" | "labels" = "annotations") {
  const [key = "", value = ""] = text.split(/: (.*)/);
  return objectOf(
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n${text === "" ? "" : `  ${map}: {${key}: "${value}"}\n`}`,
  );
}

function request(manifest: Value, live: Value | undefined, config?: DeployerConfig): ApplyRequest {
  return { ...config, manifest, live: live === undefined ? undefined : decodeLiveObject(live) };
}
const asAnnotated = (
  as: Applier,
  manifest: Value,
  live?: Value,
  method = "inferred",
  config?: DeployerConfig,
): Applier => adjustApplierForDeployer(as, request(manifest, live, config), method === "configured");
const recreation = (as: Applier, ...parts: Parameters<typeof request>) =>
  resolveApplyPolicy(as, request(...parts))?.recreation;
const takesOverKubectl = (as: Applier, manifest: Value, live: Value): boolean =>
  resolveApplyPolicy(as, request(manifest, live))?.managerAdoption !== undefined;

const flux = applier("kustomize-controller", { force: true }) as Decided;
const argo = applier("argocd-controller", { force: true }) as Decided;
const argoOld = applier("argocd-controller", { with: "client-side", force: null }) as Decided;
const kubectl = applier("kubectl") as Decided;
const reconcile = "kustomize.toolkit.fluxcd.io/reconcile";
const ssa = "kustomize.toolkit.fluxcd.io/ssa";
const force = "kustomize.toolkit.fluxcd.io/force";
const options = "argocd.argoproj.io/sync-options";
const alone = (evidence: string): Applier => ({ decided: false, ask: false, candidates: [], isExempt: true, evidence });

describe("how an object is applied", () => {
  test.each<[string, Applier, string, string | undefined, Partial<Applier>]>([
    ["Flux ignores it", flux, `${reconcile}: disabled`, "", alone("Flux ignores it (reconcile: disabled)")],
    ["in any letter case", flux, `${reconcile}: Disabled`, "", alone("Flux ignores it (reconcile: disabled)")],
    ["in the live object", flux, "", `${reconcile}: disabled`, alone("Flux ignores it (reconcile: disabled)")],
    ["without a live object", flux, `${ssa}: Ignore`, undefined, alone("Flux ignores it (ssa: Ignore)")],
    [
      "switched on again in the manifest only",
      flux,
      `${reconcile}: enabled`,
      `${reconcile}: disabled`,
      { decided: false },
    ],
    ["Flux only creates it", flux, `${ssa}: IfNotPresent`, "", alone("Flux only creates it (ssa: IfNotPresent)")],
    ["IfNotPresent is read from the manifest, not the live object", flux, "", `${ssa}: IfNotPresent`, flux],
    ["Flux creates it", flux, `${ssa}: IfNotPresent`, undefined, flux],
    ["Flux merges", flux, `${ssa}: Merge`, "", flux],
    ["another applier ignores Flux's annotation", kubectl, `${reconcile}: disabled`, "", kubectl],
    [
      "Argo CD server-side",
      argoOld,
      `${options}: Prune=false, ServerSideApply=true`,
      "",
      { with: "server-side", force: true },
    ],
    ["Argo CD not server-side", argo, `${options}: ServerSideApply=false`, "", { with: "client-side", force: null }],
    [
      "Argo CD's Replace wins over ServerSideApply",
      argo,
      `${options}: ServerSideApply=true,Replace=true`,
      "",
      { with: "replace", force: null },
    ],
    ["options for the application", argo, `${options}: Prune=false`, "", argo],
    ["kubectl ignores Argo CD's options", kubectl, `${options}: Replace=true`, "", kubectl],
    ["Argo CD reads Replace from the live object too", argo, "", `${options}: Replace=true`, { with: "replace" }],
  ])("%s", (_, as, manifest, live, expected) => {
    expect(asAnnotated(as, object(manifest), live === undefined ? undefined : object(live))).toMatchObject(expected);
  });

  test("Flux reads labels too", () =>
    expect(asAnnotated(flux, object(`${reconcile}: disabled`, "labels"), undefined)).toMatchObject({ decided: false }));
  test("follows the Application, unless the object overrides it", () => {
    const application = configOf(
      "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: a}\nspec: {syncPolicy: {syncOptions: [ServerSideApply=true]}}",
    );
    expect(asAnnotated(argoOld, object(""), undefined, "inferred", application)).toMatchObject({
      with: "server-side",
      force: true,
    });
    expect(
      asAnnotated(argo, object(`${options}: ServerSideApply=false`), undefined, "inferred", application),
    ).toMatchObject({
      with: "client-side",
    });
    expect(asAnnotated(kubectl, object(""), undefined, "inferred", application)).toBe(kubectl);
  });
  test("a configured apply method wins over annotations", () =>
    expect(asAnnotated(argo, object(`${options}: Replace=true`), undefined, "configured")).toEqual(argo));
  test("an undecided applier stays undecided", () => {
    const unknown: Applier = { decided: false, ask: true, candidates: [], evidence: "" };
    expect(asAnnotated(unknown, object(`${reconcile}: disabled`), undefined)).toBe(unknown);
  });
});

test.each<[string, Decided, string, string, string | undefined]>([
  ["Flux, annotated in the manifest", flux, `${force}: Enabled`, "", `${force}: enabled tells Flux to do so`],
  ["Flux, annotated in the live object", flux, "", `${force}: enabled`, `${force}: enabled tells Flux to do so`],
  ["not with the value true", flux, `${force}: "true"`.replaceAll('"', ""), "", undefined],
  ["Flux without the annotation", flux, "", "", undefined],
  [
    "Argo CD, forced replace",
    argoOld,
    `${options}: Force=true,Replace=true`,
    "",
    `${options}: Force=true,Replace=true tells Argo CD to do so`,
  ],
  ["Argo CD, replace alone", argoOld, `${options}: Replace=true`, "", undefined],
  ["Argo CD, forced apply", argoOld, `${options}: Force=true`, "", `${options}: Force=true tells Argo CD to do so`],
  ["Argo CD, forced server-side apply", argo, `${options}: Force=true`, "", undefined],
  ["kubectl ignores both annotations", kubectl, `${force}: enabled`, "", undefined],
])("recreation: %s", (_, as, manifest, live, expected) => {
  const found = recreation(as, object(manifest), object(live));
  expect(found?.because).toBe(expected);
});

test("recreation: force on the Kustomization applies to all its objects", () => {
  const forced = configOf(
    "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: apps}\nspec: {force: true}",
  );
  expect(recreation(flux, object(""), object(""), forced)?.because).toBe(
    "force: true in Kustomization apps tells Flux to do so",
  );
  expect(recreation(argo, object(""), object(""), forced)).toBeUndefined();
});

test.each<[string, string, string | undefined]>([
  ["Helm's", "helm.sh/hook: pre-install", "a hook (helm.sh/hook), which runs once and is gone"],
  ["Argo CD's", "argocd.argoproj.io/hook: Sync", "a hook (argocd.argoproj.io/hook), which runs once and is gone"],
  ["none", "helm.sh/hook-weight: 1", undefined],
])("hooks: %s", (_, manifest, expected) => expect(describeHelmOrArgoHook(object(manifest))).toBe(expected));

test("Flux takes over kubectl's fields, except with ssa: Merge", () => {
  expect(takesOverKubectl(flux, object(""), object(""))).toBe(true);
  expect(takesOverKubectl(flux, object(`${ssa}: Override`), object(""))).toBe(true);
  expect(takesOverKubectl(flux, object(`${ssa}: merge`), object(""))).toBe(false);
  expect(takesOverKubectl(flux, object(""), object(`${ssa}: Merge`))).toBe(false);
  expect(takesOverKubectl(kubectl, object(""), object(""))).toBe(false);
});
