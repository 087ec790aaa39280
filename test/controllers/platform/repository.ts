/**
 * A Flux repository in the usual layout, written by hand. `@id` stands for the scenario's ID, and `%{…}` for a
 * post-build variable.
 */
import type { Files } from "../model.ts";

export function printKustomization(name: string, path: string, more = ""): string {
  return `---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: ${name}
  namespace: @id-flux
spec:
  interval: 10h
  sourceRef: {kind: GitRepository, name: flux-system}
  path: ./${path}
  prune: true
${more}`;
}

export function printObject(apiVersion: string, kind: string, metadata: string, rest = ""): string {
  return `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {${metadata}}\n${rest}\n`;
}

export const overlayHeader = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n";
export const claimSpec =
  "spec: {accessModes: [ReadWriteOnce], storageClassName: fast, resources: {requests: {storage: 1Gi}}}";

const platform: Files = {
  "clusters/prod/settings.yaml": printObject(
    "v1",
    "ConfigMap",
    "name: cluster-settings, namespace: @id-flux",
    'data:\n  domain: example.test\n  replicas: "3"\n  tier: gold',
  ),
  "clusters/prod/infrastructure.yaml":
    printKustomization("controllers", "infrastructure/controllers") +
    printKustomization("configs", "infrastructure/configs", "  dependsOn: [{name: controllers}]\n"),
  "clusters/prod/apps.yaml": printKustomization(
    "apps",
    "apps/prod",
    "  dependsOn: [{name: configs}]\n  postBuild:\n    substituteFrom:\n      - {kind: ConfigMap, name: cluster-settings}\n",
  ),
  "infrastructure/controllers/namespaces.yaml":
    printObject("v1", "Namespace", "name: @id-shop") + printObject("v1", "Namespace", "name: @id-system"),
  "infrastructure/controllers/issuers.yaml": printObject(
    "apiextensions.k8s.io/v1",
    "CustomResourceDefinition",
    "name: issuers.@id.example.test",
    `spec:
  group: @id.example.test
  scope: Namespaced
  names: {kind: Issuer, plural: issuers}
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
                solver: {type: string, enum: [http, dns]}`,
  ),
  "infrastructure/configs/issuer.yaml": printObject(
    "@id.example.test/v1",
    "Issuer",
    "name: public, namespace: @id-system",
    "spec:\n  solver: http",
  ),
  "infrastructure/configs/access.yaml": printObject(
    "rbac.authorization.k8s.io/v1",
    "RoleBinding",
    "name: team, namespace: @id-shop",
    "roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}\nsubjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: team}]",
  ),
};

export const withOverlays: Files = {
  ...platform,
  "apps/prod/kustomization.yaml": `${overlayHeader}namespace: @id-shop
images:
  - {name: shop, newTag: "1.0"}
resources:
  - ../base/shop
  - ../base/db
`,
  "apps/base/shop/kustomization.yaml": `${overlayHeader}configMapGenerator:
  - name: shop
    literals: [LOG=info]
resources:
  - deployment.yaml
  - service.yaml
  - claim.yaml
`,
  "apps/base/shop/deployment.yaml": `apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: %{replicas:=2}
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers:
        - name: shop
          image: shop
          ports: [{name: http, containerPort: 8080}]
          envFrom: [{configMapRef: {name: shop}}]
          env:
            - name: TIER
              value: %{tier}
`,
  "apps/base/shop/service.yaml":
    printObject(
      "v1",
      "Service",
      "name: shop",
      "spec:\n  selector: {app: shop}\n  ports: [{name: http, port: 80, targetPort: http}]",
    ) +
    printObject(
      "networking.k8s.io/v1",
      "Ingress",
      "name: shop",
      "spec:\n  defaultBackend: {service: {name: shop, port: {name: http}}}\n  rules:\n    - host: shop.%{domain}",
    ),
  "apps/base/shop/claim.yaml": printObject("v1", "PersistentVolumeClaim", "name: uploads", claimSpec),
  "apps/base/db/kustomization.yaml": `${overlayHeader}resources:\n  - db.yaml\n  - backups.yaml\n`,
  "apps/base/db/backups.yaml": printObject("v1", "PersistentVolumeClaim", "name: backups", claimSpec),
  "apps/base/db/db.yaml": printObject(
    "apps/v1",
    "StatefulSet",
    "name: db",
    `spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: db, image: "postgres:16"}]}
  volumeClaimTemplates:
    - metadata: {name: data}
      ${claimSpec}`,
  ),
};

export function printRelease(name: string, more: string): string {
  return `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: ${name}
spec:
  interval: 10h
  chart:
    spec:
      chart: ./charts/shop
      sourceRef: {kind: GitRepository, name: flux-system, namespace: @id-flux}
  install: {disableWait: true}
  upgrade: {disableWait: true}
${more}`;
}

export const withRelease: Files = {
  ...platform,
  "apps/prod/kustomization.yaml": `${overlayHeader}namespace: @id-shop\nresources:\n  - release.yaml\n  - values.yaml\n`,
  "apps/prod/release.yaml": printRelease(
    "shop",
    "  valuesFrom:\n    - {kind: ConfigMap, name: shop-values}\n  values:\n    tag: v1\n    host: shop.%{domain}\n",
  ),
  "apps/prod/values.yaml": printObject(
    "v1",
    "ConfigMap",
    "name: shop-values",
    "data:\n  values.yaml: |\n    persistence: true\n    replicas: 2",
  ),
  "charts/shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "charts/shop/values.yaml": "replicas: 1\npersistence: false\nsettings: {log: info, cache: small}\n",
  "charts/shop/templates/_helpers.tpl":
    '{{- define "name" }}{{ .Values.fullnameOverride | default .Release.Name }}{{ end }}\n',
  "charts/shop/templates/deployment.yaml": `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "name" . }}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers:
        - name: shop
          image: shop:{{ .Values.tag }}
          env:
            - name: HOST
              value: {{ required "host is required" .Values.host }}
`,
  "charts/shop/templates/settings.yaml": `apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "name" . }}
data: {{- toYaml .Values.settings | nindent 2 }}
`,
  "charts/shop/templates/claim.yaml": `{{- if .Values.persistence }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "name" . }}
${claimSpec}
{{- end }}
`,
};
