/** Settings that hold a sync back although the commit changes the Application's objects. */
import { getAt, type Json, merge } from "../../manifest.ts";
import { baseFolder } from "../../tools/argoRepository.ts";
import { type Draft, defineChange, defineSetup, findObject, type Step, takeObject } from "../draft.ts";
import { createConfigMap } from "../objects.ts";
import { printYaml } from "../print.ts";
import { annotate, annotateApplication, editSpec, findProject, raiseTag } from "./edits.ts";

function printBase(mode: string): Record<string, string> {
  return {
    [`${baseFolder}/kustomization.yaml`]: printYaml({ resources: ["common.yaml"] }),
    [`${baseFolder}/common.yaml`]: printYaml(createConfigMap("common", { mode })),
  };
}

export const holdSetups: readonly Step[] = [
  defineSetup("automation-disabled", 2, (draft) => editSpec(draft, { syncPolicy: { automated: { enabled: false } } })),
  defineSetup(
    "shared-base",
    0,
    ({ argo, units }) => {
      merge(argo.files, printBase("plain"));
      units.apps.kustomization.resources = [`../../${baseFolder}`];
    },
    ["kustomize"],
  ),
  defineSetup("generate-paths", 5, (draft, random) =>
    annotateApplication(draft, {
      "manifest-generate-paths": random.pick([".", ".", ".;/base", "/apps/shop;../../base/*.yaml"]),
    }),
  ),
  defineSetup(
    "extraneous-ignored",
    3,
    (draft) => annotate(findObject(draft, "ConfigMap"), { "compare-options": "IgnoreExtraneous" }),
    ["config"],
  ),
];

const always = { schedule: "* * * * *", duration: "1h" };
/** One minute in four years. */
const hardlyEver = { schedule: "0 3 29 2 *", duration: "1m", timeZone: "Europe/Berlin" };

function addWindows(name: string, ...choices: readonly (readonly Json[])[]): Step {
  return defineChange(name, { needs: ["project", "claim"], isAlone: true }, (draft: Draft, random) => {
    merge(findProject(draft), { spec: { syncWindows: structuredClone(random.pick(choices)) } });
    raiseTag(draft);
    if (random.below(2) === 0) takeObject(draft, "PersistentVolumeClaim");
  });
}

export const holdChanges: readonly Step[] = [
  addWindows(
    "close-sync-window",
    [{ kind: "deny", ...always, applications: ["*-shop"] }],
    [{ kind: "deny", ...always, namespaces: ["*"], manualSync: true }],
    [{ kind: "allow", ...hardlyEver, clusters: ["in-cluster", "https://*"] }],
  ),
  addWindows(
    "open-sync-window",
    [{ kind: "deny", ...hardlyEver, applications: ["*"] }],
    [{ kind: "deny", ...always, applications: ["*"], namespaces: ["other"], andOperator: true }],
    [
      { kind: "allow", ...hardlyEver, applications: ["*"] },
      { kind: "allow", ...always, applications: ["*"] },
    ],
  ),
  defineChange("skip-reconcile", { isAlone: true }, (draft) => {
    annotateApplication(draft, { "skip-reconcile": "true" });
    raiseTag(draft);
  }),
  defineChange("edit-base", { needs: ["shared-base", "generate-paths"] }, ({ argo }) =>
    merge(argo.files, printBase("fancy")),
  ),
  defineChange("cover-base", { weight: 0, needs: ["edit-base"] }, (draft) => {
    annotateApplication(draft, { "manifest-generate-paths": `.;/${baseFolder}` });
    merge(draft.units.apps.kustomization, { buildMetadata: [] });
  }),
  defineChange("remove-extraneous", { needs: ["extraneous-ignored"] }, (draft, random) => {
    takeObject(draft, "ConfigMap");
    if (random.below(2) === 0) raiseTag(draft);
  }),
  defineChange("enable-automation", { needs: ["automation-disabled"], isAlone: true }, (draft) => {
    merge(getAt(draft.units.apps.spec, "syncPolicy.automated"), { enabled: true });
    raiseTag(draft);
  }),
];
