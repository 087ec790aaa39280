/** The objects of the generated application. */
import type { Json, Manifest } from "../manifest.ts";

export function createManifest(apiVersion: string, kind: string, name: string, rest: Json = {}): Manifest {
  return { apiVersion, kind, metadata: { name, labels: { "app.kubernetes.io/part-of": "shop" } }, ...rest };
}

function createPodTemplate(name: string, container: Json, spec: Json = {}): Json {
  return { metadata: { labels: { app: name } }, spec: { containers: [{ name, ...container }], ...spec } };
}

export function createDeployment(): Manifest {
  const template = createPodTemplate("web", {
    image: "registry.example.test/web:__tag__",
    ports: [{ name: "http", containerPort: 8080 }],
    env: [
      { name: "LOG_LEVEL", value: "__level__" },
      { name: "REGION", value: "north" },
    ],
    resources: { requests: { cpu: "100m", memory: "128Mi" }, limits: { memory: "256Mi" } },
  });
  return createManifest("apps/v1", "Deployment", "web", {
    spec: { replicas: "__replicas__", selector: { matchLabels: { app: "web" } }, template },
  });
}

export function createService(): Manifest {
  return createManifest("v1", "Service", "web", {
    spec: { selector: { app: "web" }, ports: [{ name: "http", port: 80, targetPort: "http" }] },
  });
}

export function createClaim(name = "data", storage = "__size__"): Manifest {
  return createManifest("v1", "PersistentVolumeClaim", name, {
    spec: { accessModes: ["ReadWriteOnce"], storageClassName: "fast", resources: { requests: { storage } } },
  });
}

export function createConfigMap(name: string, data: Json = { mode: "plain" }): Manifest {
  return createManifest("v1", "ConfigMap", name, { data });
}

export function createStatefulSet(): Manifest {
  return createManifest("apps/v1", "StatefulSet", "db", {
    spec: {
      serviceName: "db",
      selector: { matchLabels: { app: "db" } },
      template: createPodTemplate("db", { image: "registry.example.test/db:16" }),
      volumeClaimTemplates: [
        {
          metadata: { name: "db" },
          spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
        },
      ],
    },
  });
}

export function createJob(): Manifest {
  const template = createPodTemplate(
    "migrate",
    { image: "registry.example.test/migrate:1" },
    { restartPolicy: "Never" },
  );
  return createManifest("batch/v1", "Job", "migrate", { spec: { template } });
}

export function createIngress(): Manifest {
  const paths = [{ path: "/", pathType: "Prefix", backend: { service: { name: "web", port: { name: "http" } } } }];
  return createManifest("networking.k8s.io/v1", "Ingress", "web", {
    spec: { rules: [{ host: "shop.example.test", http: { paths } }] },
  });
}

export function createClusterRole(id: string): Manifest {
  return createManifest("rbac.authorization.k8s.io/v1", "ClusterRole", `${id}:reader`, {
    rules: [{ apiGroups: [""], resources: ["configmaps"], verbs: ["get"] }],
  });
}

/** The path of a generated CRD's fields of `spec`. */
export const definedFieldsPath = "spec.versions.0.schema.openAPIV3Schema.properties.spec.properties";

export function createDefinition(id: string, kind: string): Manifest {
  const group = `${id}.example.test`;
  const plural = `${kind.toLowerCase()}s`;
  const properties = { size: { type: "integer" }, shape: { type: "string" }, note: { type: "string" } };
  const openAPIV3Schema = { type: "object", properties: { spec: { type: "object", properties } } };
  return createManifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", `${plural}.${group}`, {
    spec: {
      group,
      scope: "Namespaced",
      names: { kind, plural, shortNames: [plural.slice(0, 3)] },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
    },
  });
}

export function createCustomResource(id: string, kind: string): Manifest {
  return createManifest(`${id}.example.test/v1`, kind, "first", { spec: { size: 1, shape: "round" } });
}
