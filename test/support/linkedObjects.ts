/** Small manifests that refer to each other, all in the namespace shop. */
import { stringify } from "yaml";

export const printObjects = (...objects: readonly object[]): string =>
  objects.map((object) => stringify(object)).join("---\n");

export const createObject = (
  apiVersion: string,
  kind: string,
  name: string,
  body: object = {},
  annotations?: object,
): object => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "shop", annotations },
  ...body,
});

const createPod = (container: object, spec: object) => ({
  containers: [{ name: "main", image: "web:1", ...container }],
  ...spec,
});

export const deployment = (container: object = {}, spec: object = {}, annotations?: object): object =>
  createObject(
    ...(["apps/v1", "Deployment", "web"] as const),
    {
      spec: {
        selector: { matchLabels: { app: "web" } },
        template: { metadata: { labels: { app: "web" } }, spec: createPod(container, spec) },
      },
    },
    annotations,
  );

export const job = (container: object, annotations?: object): object =>
  createObject(
    "batch/v1",
    "Job",
    "migrate",
    { spec: { template: { spec: createPod(container, { restartPolicy: "Never" }) } } },
    annotations,
  );

export const configMap = (name: string, data: object = { level: "info" }, annotations?: object): object =>
  createObject("v1", "ConfigMap", name, { data }, annotations);

export const service = (name: string, port: object = {}): object =>
  createObject("v1", "Service", name, { spec: { type: "NodePort", ports: [{ port: 80, ...port }] } });

export function ingress(name: string, backend: string, number = 80, ingressClassName = "nginx"): object {
  const paths = [{ path: "/", pathType: "Prefix", backend: { service: { name: backend, port: { number } } } }];
  return createObject("networking.k8s.io/v1", "Ingress", name, {
    spec: { ingressClassName, rules: [{ host: "shop.test", http: { paths } }] },
  });
}

export const autoscaler = (name: string): object =>
  createObject("autoscaling/v2", "HorizontalPodAutoscaler", "web", {
    spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name } },
  });

export const fromConfigMap = (name: string, optional?: boolean): object => ({
  envFrom: [{ configMapRef: { name, optional } }],
});
export const fromSecret = (name: string): object => ({ envFrom: [{ secretRef: { name } }] });
export const fromKey = (name: string, key: string): object => ({
  env: [{ name: "A", valueFrom: { configMapKeyRef: { name, key } } }],
});

export const kustomization = (name: string): string => `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: ${name}, namespace: flux-system}
spec: {interval: 1m, prune: true, path: ./${name}, sourceRef: {kind: GitRepository, name: flux-system}}
`;
