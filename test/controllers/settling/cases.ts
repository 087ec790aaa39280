/**
 * Applications that stay OutOfSync, with the fixes that must be offered for each. `$ID` stands for the case's name and
 * namespace.
 */
import type { Files } from "../model.ts";

export interface SettlingCase {
  readonly name: string;
  /** The files of the Application's folder. The finding is in `object.yaml`, unless `opened` names another file. */
  readonly files: Files;
  readonly opened?: string;
  readonly isServerSide?: true;
  readonly isGenerated?: true;
  /** The arguments of the kubectl command by which another manager writes its value. */
  readonly rewrite?: string;
  /** The ids of the fixes and the intents of the resolutions that edit a file, in menu order. Each is tried. */
  readonly fixes: readonly string[];
}

const podTemplate = `  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "web:1"}]
`;

const deployment = `apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: 2\n${podTemplate}`;
const scale =
  'patch deployment/web -n $ID --subresource=scale --type=merge -p {"spec":{"replicas":5}} --field-manager=kube-controller-manager';

const service = 'apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  clusterIP: ""\n  ports: [{port: 80}]\n';

const route = `apiVersion: settling.example.test/v1
kind: Route
metadata: {name: web}
spec:
  rules:
    - backends:
        - name: web
        - name: canary
          weight: 5
`;

const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: runners.$ID.example.test}
spec:
  group: $ID.example.test
  names: {kind: Runner, plural: runners}
  scope: Namespaced
  preserveUnknownFields: false
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
`;

const webhook = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: $ID}
webhooks:
  - name: check.example.test
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    clientConfig:
      service: {name: web, namespace: $ID}
`;
const harden =
  'patch validatingwebhookconfiguration/$ID --type=json -p [{"op":"add","path":"/webhooks/0/failurePolicy","value":"Fail"}] --field-manager=pilot-discovery';

/** Deploys the folder `child`, next to its own file. */
const childApplication = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: $ID-child, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: $ID}
  source:
    repoURL: git://127.0.0.1/acme/$ID.git
    path: app/child
    directory:
      recurse: false
  syncPolicy:
    automated: {}
`;
const childFiles = { "child/settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n" };

export const settlingCases: readonly SettlingCase[] = [
  {
    name: "an empty address in an overlay of an ApplicationSet",
    files: { "kustomization.yaml": "resources: [object.yaml]\nnamePrefix: prod-\n", "object.yaml": service },
    isGenerated: true,
    fixes: ["write-as-stored", "ignore-difference"],
  },
  {
    name: "an empty address in a chart",
    files: {
      "Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
      "templates/object.yaml": service.replace("web", "{{ .Chart.Name }}"),
    },
    opened: "templates/object.yaml",
    fixes: ["ignore-difference"],
  },
  {
    name: "a pruned field",
    files: { "object.yaml": `${route}  timeout: 5\n` },
    fixes: ["remove-field", "ignore-difference"],
  },
  { name: "an empty address", files: { "object.yaml": service }, fixes: ["write-as-stored", "ignore-difference"] },
  { name: "a dropped false", files: { "object.yaml": definition }, fixes: ["write-as-stored", "ignore-difference"] },
  {
    name: "an empty source option of a child Application",
    files: { ...childFiles, "object.yaml": childApplication },
    fixes: ["write-as-stored", "ignore-difference"],
  },
  { name: "autoscaled replicas", files: { "object.yaml": deployment }, rewrite: scale, fixes: ["leave"] },
  {
    name: "autoscaled replicas, server-side",
    files: { "object.yaml": deployment },
    isServerSide: true,
    rewrite: scale,
    fixes: ["leave"],
  },
  {
    name: "a rewritten field in a list",
    files: { "object.yaml": webhook },
    rewrite: harden,
    fixes: ["take-theirs", "leave"],
  },
];

/** The kind of the cases' custom resources. */
export const routeDefinition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: routes.settling.example.test}
spec:
  group: settling.example.test
  names: {kind: Route, plural: routes}
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                mode: {type: string, default: auto}
                note: {type: string}
                hosts: {type: array, items: {type: string}}
                options: {type: object, x-kubernetes-preserve-unknown-fields: true}
                listeners:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name]
                    properties: {name: {type: string}, port: {type: integer, default: 80}}
                rules:
                  type: array
                  items:
                    type: object
                    properties:
                      note: {type: string}
                      matches: {type: array, default: [{path: /}], items: {type: object, properties: {path: {type: string}}}}
                      backends:
                        type: array
                        items:
                          type: object
                          properties: {name: {type: string}, group: {type: string, default: ""}, weight: {type: integer, default: 1}}
`;
