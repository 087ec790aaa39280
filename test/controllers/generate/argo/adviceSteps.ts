/**
 * Each step follows a piece of advice about a sync, or plays an order of events that the random commits rarely reach.
 */
import { getAt, merge } from "../../manifest.ts";
import { type Draft, defineChange, defineSetup, findContainer, findObject, type Step, takeObject } from "../draft.ts";
import { createClusterRole, definedFieldsPath } from "../objects.ts";
import { annotate, annotateApplication, editSpec, findProject, raiseTag, setSyncOption } from "./edits.ts";

const randomHookTemplate = `apiVersion: v1
kind: Secret
metadata:
  name: admin
  annotations: {helm.sh/hook: pre-install}
data:
  password: {{ .Values.adminPassword | default (randAlphaNum 16) | b64enc }}
`;

export const adviceSetups: readonly Step[] = [
  defineSetup("password-hook", 0, ({ chart }) => merge(chart.templates, { "admin.yaml": randomHookTemplate }), [
    "chart",
  ]),
  defineSetup("admin-password-set", 0, ({ defaults }) => merge(defaults, { adminPassword: "fixed" }), [
    "password-hook",
  ]),
  defineSetup("claim-unpruned-in-application", 0, (draft) => setSyncOption(draft, "Prune=false"), ["claim"]),
  defineSetup(
    "field-defined-first",
    0,
    ({ definitions }) => merge(getAt(definitions[0], definedFieldsPath), { colour: { type: "string" } }),
    ["widget"],
  ),
  defineSetup("project-without-roles", 0, (draft) => allowClusterKinds(draft, ["Namespace"]), ["project"]),
];

function allowClusterKinds(draft: Draft, kinds: readonly string[]): void {
  merge(findProject(draft), { spec: { clusterResourceWhitelist: kinds.map((kind) => ({ group: "*", kind })) } });
}

function ignorePassword(draft: Draft): void {
  editSpec(draft, { ignoreDifferences: [{ kind: "Secret", name: "database", jsonPointers: ["/data/password"] }] });
  raiseTag(draft);
}

export const adviceChanges: readonly Step[] = [
  defineChange("keep-password", { weight: 0, needs: ["password"] }, (draft) => {
    ignorePassword(draft);
    setSyncOption(draft, "RespectIgnoreDifferences=true");
  }),
  defineChange("only-ignore-password", { weight: 0, needs: ["password"] }, ignorePassword),
  defineChange("raise-tag", { weight: 0 }, raiseTag),
  defineChange("stop-ignoring-edit", { weight: 0, needs: ["replicas-ignored"] }, (draft) => {
    merge(draft.overrides, { replicas: 4 });
    editSpec(draft, { ignoreDifferences: null });
  }),
  defineChange("null-in-values-string", { weight: 0, needs: ["limits", "app-of-apps"] }, ({ argo, overrides }) => {
    argo.valuesIn = "values";
    overrides.limits = { cpu: null };
  }),
  defineChange("null-in-values-object", { weight: 0, needs: ["limits", "app-of-apps"] }, ({ argo, overrides }) => {
    argo.valuesIn = "valuesObject";
    overrides.limits = { cpu: null };
  }),
  defineChange("server-side-diff-off", { weight: 0, needs: ["server-side-diff"] }, (draft) =>
    annotateApplication(draft, { "compare-options": "ServerSideDiff=false" }),
  ),
  defineChange("use-defined-field", { weight: 0, needs: ["field-defined-first"] }, (draft) =>
    merge(findObject(draft, "Widget"), { spec: { colour: "red" } }),
  ),
  defineChange("project-allows-role", { weight: 0, needs: ["project-without-roles"] }, (draft) => {
    allowClusterKinds(draft, ["Namespace", "ClusterRole"]);
    draft.objects.push(createClusterRole(draft.id));
  }),
  defineChange(
    "drop-claim",
    { weight: 0, needs: ["claim"] },
    (draft) => void takeObject(draft, "PersistentVolumeClaim"),
  ),
  defineChange("fail-beside-prune", { weight: 0, needs: ["claim"] }, (draft) => {
    takeObject(draft, "PersistentVolumeClaim");
    merge(findContainer(draft), { imagePullPolicy: "always" });
  }),
  defineChange("definition-in-later-wave", { weight: 0, needs: ["add-kind-with-definition"] }, ({ definitions }) => {
    for (const definition of definitions) annotate(definition, { "sync-wave": "5" });
  }),
];
