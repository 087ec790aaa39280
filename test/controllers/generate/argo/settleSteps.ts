/** Manifests that the server stores otherwise than they are written, so that a difference may remain after a sync. */
import type { Random } from "../../../world/disturbances.ts";
import { getAt, type Json, merge } from "../../manifest.ts";
import { type Draft, defineChange, defineSetup, findContainer, findObject, type Step } from "../draft.ts";
import { createManifest, createStatefulSet, definedFieldsPath } from "../objects.ts";

/** Unlike `merge`, this keeps null and empty values. */
function assign(target: unknown, random: Random, ...choices: readonly Json[]): void {
  Object.assign(target ?? {}, structuredClone(random.pick(choices)));
}

const findPodSpec = (draft: Draft): unknown => getAt(findObject(draft, "Deployment"), "spec.template.spec");

const quirks: readonly { readonly name: string; readonly needs?: readonly string[]; readonly apply: Step["apply"] }[] =
  [
    {
      name: "empty-cluster-ip",
      needs: ["service"],
      apply: (draft) => merge(findObject(draft, "Service"), { spec: { clusterIP: "" } }),
    },
    {
      name: "dropped-definition-field",
      needs: ["own-definition"],
      apply: (draft) =>
        merge(findObject(draft, "CustomResourceDefinition"), { spec: { preserveUnknownFields: false } }),
    },
    {
      name: "empty-pod-field",
      apply: (draft, random) =>
        assign(
          findPodSpec(draft),
          random,
          { tolerations: [] },
          { nodeSelector: {} },
          { hostNetwork: false },
          { priorityClassName: "" },
          { affinity: null },
        ),
    },
    {
      name: "empty-container-field",
      apply: (draft, random) =>
        assign(
          findContainer(draft),
          random,
          { args: [] },
          { imagePullPolicy: "" },
          { env: [{ name: "PROXY", value: "" }] },
          { livenessProbe: { tcpSocket: { port: 8080 }, initialDelaySeconds: 0, timeoutSeconds: 0 } },
        ),
    },
    {
      name: "respelled-quantity",
      apply: (draft, random) =>
        assign(findContainer(draft), random, { resources: { limits: { cpu: "1000m", memory: "2048Mi" } } }),
    },
    {
      name: "default-in-pod-list",
      apply: (draft, random) =>
        assign(
          findPodSpec(draft),
          random,
          {
            volumes: [
              {
                name: "info",
                projected: {
                  sources: [{ downwardAPI: { items: [{ path: "name", fieldRef: { fieldPath: "metadata.name" } }] } }],
                },
              },
            ],
          },
          { volumes: [{ name: "settings", configMap: { name: "settings" } }] },
        ),
    },
    {
      name: "default-in-custom-list",
      needs: ["rule-definition"],
      apply: (draft) => merge(findObject(draft, "Widget"), { spec: { rules: [{ host: "shop.example.test" }] } }),
    },
    {
      name: "default-in-subjects",
      needs: ["binding"],
      apply: (draft, random) =>
        assign(
          findObject(draft, "RoleBinding"),
          random,
          { subjects: [{ kind: "Group", name: "developers" }] },
          { subjects: [{ kind: "ServiceAccount", name: "web", apiGroup: "" }] },
        ),
    },
    {
      name: "empty-rules",
      needs: ["cluster-role"],
      apply: (draft, random) => assign(findObject(draft, "ClusterRole"), random, { rules: [] }),
    },
    {
      name: "string-data",
      apply: ({ objects }) =>
        void objects.push(createManifest("v1", "Secret", "token", { stringData: { token: "example" } })),
    },
    {
      name: "claim-templates",
      needs: ["server-side"],
      apply: (draft) => void (findObject(draft, "StatefulSet") ?? draft.objects.push(createStatefulSet())),
    },
  ];

const ruleSchema = {
  type: "object",
  properties: { host: { type: "string" }, weight: { type: "integer", default: 1 } },
};

export const settleSetups: readonly Step[] = [
  defineSetup(
    "rule-definition",
    0,
    ({ definitions }) =>
      merge(getAt(definitions[0], definedFieldsPath), { rules: { type: "array", items: ruleSchema } }),
    ["widget"],
  ),
  defineSetup("autoscaler", 0, ({ objects }) => {
    const spec = {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
      minReplicas: 2,
      maxReplicas: 8,
    };
    objects.push(createManifest("autoscaling/v2", "HorizontalPodAutoscaler", "web", { spec }));
  }),
  ...quirks.map(({ name, needs, apply }) => defineSetup(`with-${name}`, 1, apply, needs)),
];

export const settleChanges: readonly Step[] = quirks.map(({ name, needs = [], apply }) =>
  defineChange(`add-${name}`, { weight: 2, needs }, apply),
);
