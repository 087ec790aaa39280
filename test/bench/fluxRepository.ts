/**
 * A Flux repository in the layout that public ones share: a root Kustomization that patches its children, a folder for
 * each namespace, and for each application a Kustomization with components and variables. Most applications are
 * HelmReleases. One folder holds large CRDs.
 */
import { stringify } from "yaml";

type Files = Record<string, string>;

const namespacesPerRoot = 12;
const applicationsPerNamespace = 7;
const kustomize = "kustomize.config.k8s.io";
const sourceRef = { kind: "GitRepository", name: "flux-system", namespace: "flux-system" };

/**
 * The files of a repository with about `kustomizationCount` kustomization.yaml files, all below `kubernetes`. Each
 * hundred has a root of its own, since kustomize's time for one build grows with the square of its objects.
 */
export function createFluxRepository(kustomizationCount: number): Files {
  const groups = Array.from({ length: Math.ceil(kustomizationCount / 100) }, (_, index) => `apps${index}`);
  const namespaces = groups.flatMap((group, groupIndex) =>
    Array.from({ length: namespacesPerRoot }, (_, index) =>
      createNamespace(group, groupIndex * namespacesPerRoot + index),
    ),
  );
  const roots = { "cluster/roots.yaml": print(...groups.map(createRoot)) };
  return within("kubernetes", Object.assign(roots, components, operators, ...namespaces));
}

function print(...objects: readonly object[]): string {
  return objects.map((object) => `---\n${stringify(object)}`).join("");
}

function within(folder: string, files: Files): Files {
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));
}

function createObject(apiVersion: string, kind: string, name: string, spec: object): object {
  return { apiVersion, kind, metadata: { name }, spec };
}

function createKustomization(name: string, spec: object): object {
  return createObject("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, {
    interval: "30m",
    prune: true,
    sourceRef,
    ...spec,
  });
}

/** A folder whose kustomization lists all its files. */
function createFolder(files: Files, fields: object = {}): Files {
  const kustomization = {
    apiVersion: `${kustomize}/v1beta1`,
    kind: "Kustomization",
    resources: Object.keys(files),
    ...fields,
  };
  return { ...files, "kustomization.yaml": print(kustomization) };
}

function createRoot(folder: string): object {
  const patchAll = (group: string, version: string, kind: string, spec: object): object => ({
    target: { group, kind },
    patch: stringify(createObject(`${group}/${version}`, kind, "_", spec)),
  });
  const releaseDefaults = {
    install: { crds: "CreateReplace" },
    upgrade: { crds: "CreateReplace", remediation: { retries: 2 } },
  };
  const childDefaults = { patches: [patchAll("helm.toolkit.fluxcd.io", "v2", "HelmRelease", releaseDefaults)] };
  const patches = [patchAll("kustomize.toolkit.fluxcd.io", "v1", "Kustomization", childDefaults)];
  return {
    ...createKustomization("", { path: `./kubernetes/${folder}`, patches }),
    metadata: { name: folder, namespace: "flux-system" },
  };
}

function variable(name: string, fallback?: string): string {
  return `\${${name}${fallback === undefined ? "" : `:=${fallback}`}}`;
}

function createClaim(name: string, storage: string): object {
  return createObject("v1", "PersistentVolumeClaim", name, {
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage } },
  });
}

function createComponent(name: string, objects: Readonly<Record<string, object>>): Files {
  const files = Object.fromEntries(Object.entries(objects).map(([file, object]) => [`${file}.yaml`, print(object)]));
  return within(`components/${name}`, createFolder(files, { apiVersion: `${kustomize}/v1alpha1`, kind: "Component" }));
}

const app = variable("APP");
const mover = { securityContext: { runAsUser: variable("USER_ID", "2000"), runAsGroup: variable("GROUP_ID", "2000") } };
const components: Files = {
  ...createComponent("backup", {
    claim: createClaim(app, variable("CAPACITY", "5Gi")),
    policy: createObject("backup.example.org/v1", "BackupPolicy", app, {
      claim: app,
      mover,
      keep: { hourly: 24, daily: 7, weekly: 4 },
    }),
    schedule: createObject("backup.example.org/v1", "BackupSchedule", app, {
      policy: { name: app },
      cron: "0 * * * *",
    }),
    restore: createObject("backup.example.org/v1", "Restore", app, { policy: { name: app }, mover }),
  }),
  ...createComponent("alerts", {
    provider: createObject("notification.toolkit.fluxcd.io/v1beta3", "Provider", "alerts", { type: "alertmanager" }),
    alert: createObject("notification.toolkit.fluxcd.io/v1beta3", "Alert", "alerts", {
      providerRef: { name: "alerts" },
      eventSources: ["HelmRelease", "Kustomization", "OCIRepository"].map((kind) => ({ kind, name: "*" })),
    }),
  }),
  ...createComponent("chart", {
    source: createObject("source.toolkit.fluxcd.io/v1", "OCIRepository", "chart", {
      interval: "1h",
      url: "oci://registry.example.test/charts/application",
      ref: { tag: "1.0.0" },
    }),
  }),
};

/** A CRD of about 250 kB, most of it descriptions. */
export function printLargeCrd(kind: string, group: string): string {
  const description =
    "What this field does, which values it takes, and what happens when it is left out or changed later on. ".repeat(2);
  const createSchema = (depth: number): object =>
    depth === 0
      ? { type: "string", description }
      : {
          type: "object",
          description,
          properties: Object.fromEntries([..."abcde"].map((name) => [name, createSchema(depth - 1)])),
        };
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: "object", properties: { spec: createSchema(4) } } };
  const spec = {
    group,
    scope: "Namespaced",
    names: { kind, plural },
    versions: [{ name: "v1", served: true, storage: true, schema }],
  };
  return print(createObject("apiextensions.k8s.io/v1", "CustomResourceDefinition", `${plural}.${group}`, spec));
}

const operators: Files = within("apps0/operators", {
  ...createFolder(
    { "sync.yaml": print(createKustomization("crds", { path: "./kubernetes/apps0/operators/crds" })) },
    { namespace: "flux-system" },
  ),
  ...within(
    "crds",
    createFolder(
      Object.fromEntries(
        ["Broker", "Topic", "Pooler"].map((kind) => [`${kind}.yaml`, printLargeCrd(kind, "data.example.org")]),
      ),
    ),
  ),
});

function createNamespace(group: string, namespaceIndex: number): Files {
  const namespace = `team${namespaceIndex}`;
  const names = Array.from(
    { length: applicationsPerNamespace },
    (_, at) => `app${namespaceIndex * applicationsPerNamespace + at}`,
  );
  const fields = {
    namespace,
    components: ["../../components/alerts", "../../components/chart"],
    resources: ["namespace.yaml", ...names.map((name) => `${name}/sync.yaml`)],
  };
  const namespaceObject = { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } };
  const applications = names.map((name, index) => within(name, createApplication(group, namespace, name, index)));
  return within(
    `${group}/${namespace}`,
    Object.assign(createFolder({ "namespace.yaml": print(namespaceObject) }, fields), ...applications),
  );
}

/** `index` is the application's place in its namespace, and decides what it has. */
function createApplication(group: string, namespace: string, name: string, index: number): Files {
  const sync = createKustomization(name, {
    path: `./kubernetes/${group}/${namespace}/${name}/app`,
    targetNamespace: namespace,
    dependsOn: [{ name: "crds", namespace: "flux-system" }],
    ...(index % 3 === 0 && { components: ["../../../../components/backup"] }),
    postBuild: { substitute: { APP: name, CAPACITY: "10Gi" } },
  });
  const secret = createObject("secrets.example.org/v1", "ExternalSecret", name, {
    store: { kind: "ClusterStore", name: "vault" },
    target: { name, template: { data: { API_KEY: "{{ .key }}" } } },
  });
  const isPlain = index === 1;
  const files = {
    "secret.yaml": print(secret),
    ...(isPlain ? createWorkload(name) : { "release.yaml": print(createRelease(name)) }),
  };
  const hasGenerator = index < 2;
  const generator = { configMapGenerator: [{ name: `${name}-settings`, files: ["settings.conf"] }] };
  return {
    "sync.yaml": print(sync),
    ...within("app", {
      ...createFolder(files, hasGenerator ? generator : {}),
      ...(hasGenerator && { "settings.conf": "mode = fast\n" }),
    }),
  };
}

function createContainerOptions(): object {
  const probe = (): object => ({
    httpGet: { path: "/ping", port: 8080 },
    periodSeconds: 10,
    timeoutSeconds: 1,
    failureThreshold: 3,
  });
  return {
    env: Array.from({ length: 10 }, (_, index) => ({ name: `OPTION_${index}`, value: `value-${index}` })),
    livenessProbe: probe(),
    readinessProbe: probe(),
    resources: { requests: { cpu: "10m" }, limits: { memory: "1Gi" } },
    securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ["ALL"] } },
  };
}

function createRelease(name: string): object {
  const volumes = ["config", "cache", "media", "logs"].map((volume) => [
    volume,
    { type: "emptyDir", mounts: [{ path: `/${volume}` }] },
  ]);
  return createObject("helm.toolkit.fluxcd.io/v2", "HelmRelease", name, {
    interval: "1h",
    chartRef: { kind: "OCIRepository", name: "chart" },
    values: {
      containers: {
        main: { image: { repository: `registry.example.test/${name}`, tag: "1.0.0" }, ...createContainerOptions() },
      },
      service: { ports: { http: { port: 8080 } } },
      route: { hostnames: [`${name}.example.test`], parentRefs: [{ name: "internal", namespace: "network" }] },
      persistence: Object.fromEntries(volumes),
    },
  });
}

function createWorkload(name: string): Files {
  const container = { name: "main", image: `registry.example.test/${name}:1.0.0`, ...createContainerOptions() };
  const pod = {
    serviceAccountName: name,
    containers: [container],
    volumes: [{ name: "settings", configMap: { name: `${name}-settings` } }],
  };
  const rbac = "rbac.authorization.k8s.io";
  const template = { metadata: { labels: { app: name } }, spec: pod };
  return {
    "deployment.yaml": print(
      createObject("apps/v1", "Deployment", name, { selector: { matchLabels: { app: name } }, template }),
    ),
    "service.yaml": print(createObject("v1", "Service", name, { selector: { app: name }, ports: [{ port: 8080 }] })),
    "rbac.yaml": print(
      { apiVersion: "v1", kind: "ServiceAccount", metadata: { name } },
      {
        apiVersion: `${rbac}/v1`,
        kind: "RoleBinding",
        metadata: { name },
        roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "view" },
        subjects: [{ kind: "ServiceAccount", name }],
      },
    ),
  };
}
