/** Fields of each shape, of built-in and custom kinds, with the value that another manager gives them. */
import { parse, parseDocument, stringify } from "yaml";

export const shapes = ["scalar", "text", "atomic list", "atomic map", "keyed item", "set item"] as const;

export type Keys = readonly (string | number)[];

export interface DrawnField {
  readonly shape: (typeof shapes)[number];
  readonly keys: Keys;
  readonly theirs: unknown;
  /** False if the object cannot be created without the field, which must therefore have been applied. */
  readonly canBeAddedLater: boolean;
  create(name: string): object;
  /** What the other manager applies: the field, and the keys that lead to it. */
  toPartial(name: string): object;
}

const deployment = `
apiVersion: apps/v1
kind: Deployment
metadata:
  finalizers: [example.test/cleanup]
  annotations:
    runbook: "restart it\\ncall the team\\n"
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      nodeSelector: {pool: general, disk: ssd}
      tolerations: [{key: dedicated, operator: Exists}]
      containers:
        - name: app
          image: example.test/app:1
          args: [--port=80, --log=info]
          env: [{name: LOG, value: info}]
          volumeMounts: [{mountPath: /cache, name: cache}]
          resources: {limits: {memory: 256Mi}}
      volumes: [{name: cache, emptyDir: {}}, {name: spare, emptyDir: {}}]
`;

const configMap = `
apiVersion: v1
kind: ConfigMap
metadata: {finalizers: [example.test/cleanup]}
data: {mode: fast, app.ini: "pool = 10\\ntimeout = 5\\n"}
`;

const service = `
apiVersion: v1
kind: Service
metadata: {}
spec:
  selector: {app: web}
  ports: [{name: http, port: 80, protocol: TCP, targetPort: 8080}]
`;

const role = `
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {labels: {team: shop}}
rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
`;

const networkPolicy = `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {}
spec:
  podSelector: {matchLabels: {app: web}}
  ingress: [{ports: [{port: 80, protocol: TCP}]}]
`;

/** The custom kind has each shape twice: below `needed` it is required, and below `spare` it is optional. */
const parts = `{size: 2, notes: "one\\ntwo\\n", backends: [{host: a, weight: 100}], target: {zone: a, tier: web},
  routes: [{name: api, weight: 10}], tags: [blue]}`;

const gadget = `
apiVersion: remove.example.test/v1
kind: Gadget
metadata: {}
spec: {needed: ${parts}, spare: ${parts}}
`;

const describeParts = (isRequired: boolean): object => {
  const require = (...names: readonly string[]): object => (isRequired ? { required: names } : {});
  const weight = { type: "integer" };
  return {
    type: "object",
    ...require("size", "notes", "backends", "target", "tags"),
    properties: {
      size: { type: "integer" },
      notes: { type: "string" },
      backends: { type: "array", items: { type: "object", properties: { host: { type: "string" }, weight } } },
      target: { type: "object", "x-kubernetes-map-type": "atomic", additionalProperties: { type: "string" } },
      routes: {
        type: "array",
        "x-kubernetes-list-type": "map",
        "x-kubernetes-list-map-keys": ["name"],
        items: {
          type: "object",
          required: isRequired ? ["name", "weight"] : ["name"],
          properties: { name: { type: "string" }, weight },
        },
      },
      tags: { type: "array", "x-kubernetes-list-type": "set", items: { type: "string" } },
    },
  };
};

export const definition: string = stringify({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "gadgets.remove.example.test" },
  spec: {
    group: "remove.example.test",
    scope: "Namespaced",
    names: { kind: "Gadget", plural: "gadgets" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: {
            type: "object",
            properties: {
              spec: { type: "object", properties: { needed: describeParts(true), spare: describeParts(false) } },
            },
          },
        },
      },
    ],
  },
});

const mergeKeys = ["name", "mountPath", "port", "protocol"];

function toField(
  shape: DrawnField["shape"],
  text: string,
  path: string,
  theirs?: unknown,
  isNeeded = false,
): DrawnField {
  const keys = path.split("/").map((key) => (/^\d+$/.test(key) ? Number(key) : key));
  const create = (name: string): object => {
    const object = parse(text);
    return { ...object, metadata: { name, namespace: "default", ...object.metadata } };
  };
  const written = theirs ?? parseDocument(text).getIn(keys);
  function narrow(value: object, [key, ...rest]: Keys, isItem: boolean): unknown {
    if (key === undefined) return written;
    if (typeof key === "number") return [narrow(Reflect.get(value, key), rest, true)];
    const itemKeys = isItem ? Object.entries(value).filter(([name]) => mergeKeys.includes(name)) : [];
    // A volume mount is identified by its path alone.
    const identity = "mountPath" in value ? { mountPath: value.mountPath } : Object.fromEntries(itemKeys);
    return { ...identity, [key]: narrow(Reflect.get(value, key), rest, false) };
  }
  return {
    shape,
    keys,
    theirs: written,
    canBeAddedLater: !isNeeded,
    create,
    toPartial(name) {
      const { apiVersion, kind } = parse(text);
      const partial = narrow(parse(text), keys, false) as { metadata?: object };
      return { apiVersion, kind, ...partial, metadata: { name, namespace: "default", ...partial.metadata } };
    },
  };
}

const pod = "spec/template/spec";
const container = `${pod}/containers/0`;
const spot = { key: "spot", operator: "Exists" };

const customFields = ["needed", "spare"].flatMap((part) => {
  const isNeeded = part === "needed";
  return [
    toField("scalar", gadget, `spec/${part}/size`, 5, isNeeded),
    toField("text", gadget, `spec/${part}/notes`, "one\ntwo\nthree\n", isNeeded),
    toField("atomic list", gadget, `spec/${part}/backends`, [{ host: "a", weight: 80 }], isNeeded),
    toField("atomic map", gadget, `spec/${part}/target`, { zone: "b", tier: "web" }, isNeeded),
    toField("keyed item", gadget, `spec/${part}/routes/0/weight`, 20, isNeeded),
  ];
});

export const drawnFields: readonly DrawnField[] = [
  toField("scalar", deployment, "spec/replicas", 4),
  toField("scalar", configMap, "data/mode", "slow"),
  toField("text", deployment, "metadata/annotations/runbook", "restart it\nwait\n"),
  toField("text", configMap, "data/app.ini", "pool = 40\ntimeout = 5\n"),
  toField("atomic list", deployment, `${pod}/tolerations`, [{ key: "dedicated", operator: "Exists" }, spot]),
  toField("atomic list", deployment, `${container}/args`, ["--port=80", "--log=debug"]),
  toField("atomic list", role, "rules", [{ apiGroups: [""], resources: ["pods"], verbs: ["get", "list"] }]),
  toField("atomic list", networkPolicy, "spec/ingress", [{ ports: [{ port: 443, protocol: "TCP" }] }]),
  toField("atomic map", deployment, `${pod}/nodeSelector`, { pool: "spot", disk: "ssd" }),
  toField("atomic map", service, "spec/selector", { app: "web", track: "canary" }),
  toField("keyed item", deployment, `${container}/image`, "example.test/app:2", true),
  toField("keyed item", deployment, `${container}/env/0/value`, "debug"),
  toField("keyed item", deployment, `${container}/resources/limits/memory`, "1Gi"),
  toField("keyed item", deployment, `${container}/volumeMounts/0/name`, "spare", true),
  toField("keyed item", service, "spec/ports/0/targetPort", 9090),
  // An item of a set cannot conflict. The other manager has added it, and the user has since copied it.
  toField("set item", deployment, "metadata/finalizers/0"),
  toField("set item", configMap, "metadata/finalizers/0"),
  toField("set item", gadget, "spec/spare/tags/0"),
  ...customFields,
];
