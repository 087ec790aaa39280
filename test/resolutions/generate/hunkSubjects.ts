/**
 * The objects that only the histories of `--hunks` have: with texts, nested lists, fields that belong together, and
 * placeholders for others to fill in.
 */
import type { Json } from "../../controllers/manifest.ts";
import type { Path } from "../paths.ts";
import {
  addedItem,
  addedScalar,
  addition,
  type CellDefinition,
  createNamespaced,
  defaulted,
  encode,
  item,
  labels,
  named,
  numbered,
  replicas,
  type Subject,
  secretMarker,
  value,
} from "./subjects.ts";

export function line(start: string): CellDefinition {
  return value([{ line: start }], (version) => `${start} ${100 + version}`);
}

export function addedLine(start: string, after: string): CellDefinition {
  return addition([{ line: start, after }], (version) => `${start} ${100 + version}`);
}

function nestedItem(list: Path, segment: Path[number]): CellDefinition {
  return { ...item(segment), below: [...list, segment] };
}

function addedNestedItem(list: Path, keys: Json, toRest?: (version: number) => Json): CellDefinition {
  const cell = addedItem(keys, toRest);
  return { ...cell, below: [...list, ...cell.below] };
}

const iniText = `[server]
port = 80
workers = 2
backlog = 64

[database]
pool = 10
timeout = 30
retries = 3

[log]
rotate = 7
`;

/** It repeats a line, and has no line break at its end. */
const yamlText = `scrape:
  enabled: true
  interval: 15
  samples: 500
alerts:
  enabled: true
  delay: 60
  repeat: 240
retention: 14`;

const files: Subject = {
  name: "files",
  weight: 1,
  create: (id) =>
    createNamespaced(id, "v1", "ConfigMap", "files", {
      data: { "app.ini": iniText, "agent.yaml": yamlText, banner: "Welcome" },
    }),
  places: {
    labels,
    keys: { path: ["data"], cells: { banner: item("banner"), motto: addition(["motto"], numbered("motto-")) } },
    ini: {
      path: ["data", "app.ini"],
      isAtomic: true,
      cells: {
        port: line("port ="),
        workers: line("workers ="),
        pool: line("pool ="),
        rotate: line("rotate ="),
        retries: item({ line: "retries =" }),
        idle: addedLine("idle =", "backlog ="),
        keep: addedLine("keep =", "rotate ="),
      },
    },
    yaml: {
      path: ["data", "agent.yaml"],
      isAtomic: true,
      cells: {
        interval: line("  interval:"),
        delay: line("  delay:"),
        retention: line("retention:"),
        samples: item({ line: "  samples:" }),
        batch: addedLine("  batch:", "  repeat:"),
      },
    },
  },
};

const toBackend = (name: string, number = 80): Json => ({ service: { name, port: { number } } });
const toRoute = (path: string, service: string): Json => ({ path, pathType: "Prefix", backend: toBackend(service) });
const toRoutes = (host: string): Path => [{ item: { host } }, "http", "paths"];
const shopRoutes = toRoutes("shop.example.test");
const adminRoutes = toRoutes("admin.example.test");

function addedRoute(routes: Path, path: string): CellDefinition {
  return addedNestedItem(routes, { path }, (version) => toRoute(path, `extra-${version}`));
}

const ingress: Subject = {
  name: "ingress",
  weight: 1,
  create: (id) =>
    createNamespaced(id, "networking.k8s.io/v1", "Ingress", "shop", {
      spec: {
        rules: [
          {
            host: "shop.example.test",
            http: { paths: [toRoute("/", "web"), toRoute("/api", "api"), toRoute("/old", "legacy")] },
          },
          { host: "admin.example.test", http: { paths: [toRoute("/", "admin")] } },
        ],
      },
    }),
  places: {
    rules: {
      path: ["spec", "rules"],
      isAtomic: true,
      cells: {
        api: value([...shopRoutes, { item: { path: "/api" } }, "backend"], (version) => toBackend("api", 80 + version)),
        admin: value([...adminRoutes, { item: { path: "/" } }, "backend", "service", "name"], numbered("admin-")),
        old: nestedItem(shopRoutes, { item: { path: "/old" } }),
        beta: addedRoute(shopRoutes, "/beta"),
        docs: addedRoute(shopRoutes, "/docs"),
        debug: addedRoute(adminRoutes, "/debug"),
      },
    },
  },
};

const toPeer = (app: string): Json => ({ podSelector: { matchLabels: { app } } });
const toPeers = (port: number): Path => [{ item: { ports: [{ port }] } }, "from"];
const officePeer = { ipBlock: { cidr: "192.0.2.0/24" } };

const networkPolicy: Subject = {
  name: "networkPolicy",
  weight: 1,
  create: (id) =>
    createNamespaced(id, "networking.k8s.io/v1", "NetworkPolicy", "api", {
      spec: {
        podSelector: { matchLabels: { app: "api" } },
        ingress: [
          {
            ports: [{ port: 8080 }],
            from: [{ podSelector: { matchLabels: { app: "web", track: "stable" } } }, toPeer("batch"), toPeer("cron")],
          },
          { ports: [{ port: 9090 }], from: [{ ipBlock: { ...officePeer.ipBlock, except: ["192.0.2.0/28"] } }] },
        ],
      },
    }),
  places: {
    ingress: {
      path: ["spec", "ingress"],
      isAtomic: true,
      cells: {
        track: value(
          [...toPeers(8080), { item: toPeer("web") }, "podSelector", "matchLabels", "track"],
          numbered("track-"),
        ),
        batch: nestedItem(toPeers(8080), { item: toPeer("batch") }),
        cron: nestedItem(toPeers(8080), { item: toPeer("cron") }),
        debug: addedNestedItem(toPeers(8080), toPeer("debug")),
        search: addedNestedItem(toPeers(8080), toPeer("search")),
        monitor: addedNestedItem(toPeers(9090), toPeer("monitor")),
        guests: addedScalar("192.0.2.64/28", [...toPeers(9090), { item: officePeer }, "ipBlock", "except"]),
      },
    },
  },
};

const toSteps = (stage: string): Path => [named(stage), "steps"];

/** Its nested lists grant no access, so their merge may be recommended. */
const pipeline: Subject = {
  name: "pipeline",
  weight: 1,
  create: (id) =>
    createNamespaced(id, "example.test/v1", "Route", "pipeline", {
      spec: {
        plugin: {
          stages: [
            { name: "request", steps: [{ name: "decode", level: 0 }, { name: "trim" }, { name: "count" }] },
            { name: "response", steps: [{ run: "compress", level: 0, formats: ["gzip"] }] },
          ],
        },
      },
    }),
  places: {
    stages: {
      path: ["spec", "plugin", "stages"],
      isAtomic: true,
      cells: {
        decode: value([...toSteps("request"), named("decode"), "level"], Number),
        compress: value([...toSteps("response"), { item: { run: "compress" } }, "level"], Number),
        trim: nestedItem(toSteps("request"), named("trim")),
        cache: addedNestedItem(toSteps("request"), { name: "cache" }, (level) => ({ level })),
        sign: addedNestedItem(toSteps("response"), { run: "sign" }, (level) => ({ level })),
        brotli: addedScalar("br", [...toSteps("response"), { item: { run: "compress" } }, "formats"]),
      },
    },
  },
};

const pod: Path = ["spec", "template", "spec"];
const container: Path = [...pod, "containers", named("api")];
const toMillicores =
  (start: number) =>
  (version: number): string =>
    `${start + 10 * version}m`;

const api: Subject = {
  name: "api",
  weight: 1,
  create: (id) =>
    createNamespaced(id, "apps/v1", "Deployment", "api", {
      spec: {
        replicas: 3,
        strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1 } },
        selector: { matchLabels: { app: "api" } },
        template: {
          metadata: { labels: { app: "api" } },
          spec: {
            containers: [
              {
                name: "api",
                image: "registry.example.test/api:1.0",
                env: [
                  { name: "DATABASE", value: "db" },
                  { name: "REGION", value: "north" },
                  { name: "MODE", value: "plain" },
                ],
                resources: { requests: { cpu: "100m", memory: "128Mi" }, limits: { cpu: "200m" } },
                readinessProbe: { httpGet: { path: "/ready", port: 8080 }, periodSeconds: 5 },
              },
            ],
            volumes: [
              { name: "settings", configMap: { name: "settings" } },
              { name: "scratch", emptyDir: {} },
            ],
          },
        },
      },
    }),
  places: {
    labels,
    replicas: { ...replicas, cells: { ...replicas.cells, zero: value([], () => 0, "keda-operator") } },
    image: { path: [...container, "image"], cells: { tag: value([], numbered("registry.example.test/api:1.")) } },
    strategy: {
      path: ["spec", "strategy"],
      cells: {
        surge: value(["rollingUpdate", "maxSurge"], (version) => 1 + version),
        recreate: value([], () => ({ type: "Recreate" })),
      },
    },
    env: {
      path: [...container, "env"],
      cells: {
        database: value([named("DATABASE"), "value"], numbered("db-")),
        reference: value([named("DATABASE")], (version) => ({
          name: "DATABASE",
          valueFrom: { configMapKeyRef: { name: `database-${version}`, key: "host" } },
        })),
        region: item(named("REGION")),
        mode: value([named("MODE"), "value"], numbered("mode-")),
      },
    },
    resources: {
      path: [...container, "resources"],
      cells: {
        request: value(["requests", "cpu"], toMillicores(100)),
        limit: value(["limits", "cpu"], toMillicores(200)),
        // It exceeds the old limit, so it is valid only with `highLimit`.
        highRequest: value(["requests", "cpu"], toMillicores(400)),
        highLimit: value(["limits", "cpu"], toMillicores(800)),
        memory: nestedItem(["requests"], "memory"),
      },
    },
    probe: {
      path: [...container, "readinessProbe"],
      cells: {
        path: value(["httpGet", "path"], numbered("/ready-")),
        socket: value([], (version) => ({ tcpSocket: { port: 8080 + version }, periodSeconds: 5 })),
      },
    },
    volumes: {
      path: [...pod, "volumes"],
      cells: {
        settings: value([named("settings"), "configMap", "name"], numbered("settings-")),
        secret: value([named("settings")], (version) => ({
          name: "settings",
          secret: { secretName: `settings-${version}` },
        })),
        scratch: item(named("scratch")),
        sockets: addedItem({ name: "sockets" }, () => ({ emptyDir: {} })),
      },
    },
    sidecar: {
      path: [...pod, "containers", named("proxy")],
      cells: {
        proxy: addition([], (version) => ({
          name: "proxy",
          image: `registry.example.test/proxy:${version}`,
          volumeMounts: [{ name: "sockets", mountPath: "/sockets" }],
        })),
      },
    },
  },
};

/** It has no `strategy`, so the server fills in `rollingUpdate`, which nobody owns. */
const worker: Subject = {
  name: "worker",
  weight: 1,
  create: (id) =>
    createNamespaced(id, "apps/v1", "Deployment", "worker", {
      spec: {
        replicas: 3,
        selector: { matchLabels: { app: "worker" } },
        template: {
          metadata: { labels: { app: "worker" } },
          spec: {
            containers: [
              { name: "worker", image: "registry.example.test/worker:1.0" },
              { name: "exporter", image: "registry.example.test/exporter:1.0" },
            ],
          },
        },
      },
    }),
  places: {
    labels,
    replicas,
    image: {
      path: [...pod, "containers", named("worker"), "image"],
      cells: { tag: value([], numbered("registry.example.test/worker:1.")) },
    },
    strategy: { path: ["spec", "strategy"], cells: { recreate: addition([], () => ({ type: "Recreate" })) } },
    exporter: {
      path: [...pod, "containers", named("exporter")],
      cells: {
        container: { ...item(named("exporter")), below: [] },
        image: value(["image"], numbered("registry.example.test/exporter:1.")),
        directory: addition(["workingDir"], numbered("/work-")),
      },
    },
  },
};

/** Its operator writes the whole list back, with the empty fields and defaults of its own types. */
const database: Subject = {
  name: "database",
  weight: 1,
  create: (id) =>
    createNamespaced(id, "example.test/v1", "Route", "database", {
      spec: {
        size: 1,
        plugin: {
          pools: [
            { name: "hot", count: 3 },
            { name: "cold", count: 1 },
          ],
        },
      },
    }),
  places: {
    size: { path: ["spec", "size"], cells: { count: value([], (version) => 1 + version) } },
    pools: {
      path: ["spec", "plugin", "pools"],
      isAtomic: true,
      cells: {
        count: value([named("hot"), "count"], (version) => 3 + version),
        cold: item(named("cold")),
        warm: addedItem({ name: "warm" }, (count) => ({ count })),
        resources: defaulted([named("hot"), "resources"], {}),
        template: defaulted([named("hot"), "template"], { metadata: { creationTimestamp: null } }),
        storage: defaulted([named("hot"), "storage"], "standard"),
      },
    },
  },
};

const toSecretText = (version: number): string => `${secretMarker}-filled-${version}`;

/** A Secret whose file has `placeholder` for each key. The cells are named by the keys of `keysByCell`. */
function definePlaceholderSecret(
  name: string,
  type: string,
  field: "data" | "stringData",
  keysByCell: Readonly<Record<string, string>>,
  placeholder: string,
  toText: (version: number) => string = toSecretText,
): Subject {
  const print = field === "data" ? encode : String;
  const data = Object.fromEntries(Object.values(keysByCell).map((key) => [key, print(placeholder)]));
  const cells = Object.fromEntries(
    Object.entries(keysByCell).map(([cell, key]) => [cell, value([key], (version) => print(toText(version)))]),
  );
  return {
    name,
    weight: 1,
    create: (id) => createNamespaced(id, "v1", "Secret", name, { type, [field]: data }),
    places: { labels, data: { path: [field], cells } },
  };
}

const secrets: readonly Subject[] = [
  definePlaceholderSecret("tokens", "Opaque", "stringData", { mail: "mail", billing: "billing" }, "CHANGE_ME"),
  definePlaceholderSecret("certificate", "kubernetes.io/tls", "data", { crt: "tls.crt", key: "tls.key" }, ""),
  definePlaceholderSecret(
    "registry",
    "kubernetes.io/dockerconfigjson",
    "data",
    { config: ".dockerconfigjson" },
    "{}",
    (version) => JSON.stringify({ auths: { "registry.example.test": { auth: toSecretText(version) } } }),
  ),
];

export const hunkSubjects: readonly Subject[] = [
  files,
  ingress,
  networkPolicy,
  pipeline,
  api,
  worker,
  database,
  ...secrets,
];
