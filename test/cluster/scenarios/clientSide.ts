import { deployment } from "./deployments.ts";
import type { Write } from "./scenario.ts";

/** An object that is applied client-side twice. */
export interface ClientSideScenario {
  /** Unique: the object, which is called "it" in the texts, gets its name from it. */
  readonly title: string;
  /** What kubectl applied first. */
  readonly before: string;
  /** Or what `kubectl create` created, which writes no last-applied annotation. */
  readonly created?: true;
  /** What others wrote since. */
  readonly others?: readonly Write[];
  /** What kubectl applies now. */
  readonly now: string;
  /** `nothing`: kubectl sees no difference and sends no request. Any other string: it fails with that message. */
  readonly answer: "patch" | "nothing" | { readonly refused: string };
}

const scaledTo5: Write = { by: "kubectl", subresource: "scale", merge: "spec: {replicas: 5}" };
const edited = (merge: string): Write => ({ by: "kubectl-edit", merge });
const patched = (strategic: string): Write => ({ by: "kubectl-patch", strategic });
const writeLastApplied = (text: string): Write =>
  edited(JSON.stringify({ metadata: { annotations: { "kubectl.kubernetes.io/last-applied-configuration": text } } }));

const web = (parts: Parameters<typeof deployment>[1] = {}): string => deployment("it", parts);
const object = (version: string, kind: string, body: string, metadata = ""): string =>
  `apiVersion: ${version}\nkind: ${kind}\nmetadata: {name: it${metadata}}\n${body}\n`;
const configMap = (data: string, metadata = ""): string => object("v1", "ConfigMap", `data: ${data}`, metadata);
const secret = (body: string): string => object("v1", "Secret", body);
const service = (ports: string, more = ""): string =>
  object("v1", "Service", `spec: {selector: {app: it}, ports: ${ports}${more}}`);
const widget = (spec: string, metadata = ""): string =>
  object("shop.example.org/v1", "Widget", `spec: ${spec}`, metadata);

const http = "{name: http, port: 80, targetPort: 8080}";
const tcp = "{name: dns-tcp, port: 53, protocol: TCP}";
const udp = "{name: dns, port: 53, protocol: UDP}";

const ofDeployments: readonly ClientSideScenario[] = [
  {
    title: "unknown field",
    before: web(),
    now: web({ spec: "replica: 2" }),
    answer: { refused: 'strict decoding error: unknown field "spec.replica"' },
  },
  { title: "unknown field of null", before: web(), now: web({ spec: "replica: null" }), answer: "patch" },
  {
    title: "text for a number",
    before: web(),
    now: web({ spec: "replicas: two" }),
    answer: { refused: "unrecognized type: int32" },
  },
  {
    title: "broken amount",
    before: web(),
    now: web({ container: "resources: {limits: {memory: 1GiB}}" }),
    answer: { refused: "quantities must match the regular expression" },
  },
  { title: "untouched", before: web({ spec: "replicas: 2" }), now: web({ spec: "replicas: 2" }), answer: "nothing" },
  { title: "image changed", before: web(), now: web({ image: "example.org/app:2" }), answer: "patch" },
  { title: "image set by others", before: web(), others: [imageSet()], now: web(), answer: "patch" },
  { title: "replicas removed", before: web({ spec: "replicas: 3" }), others: [scaledTo5], now: web(), answer: "patch" },
  {
    title: "replicas scaled",
    before: web({ spec: "replicas: 3" }),
    others: [scaledTo5],
    now: web({ spec: "replicas: 3" }),
    answer: "patch",
  },
  { title: "replicas never sent", before: web(), others: [scaledTo5], now: web(), answer: "nothing" },
  {
    title: "replicas null",
    before: web({ spec: "replicas: 3" }),
    now: web({ spec: "replicas: null" }),
    answer: "patch",
  },
  {
    title: "created and replicas removed",
    created: true,
    before: web({ spec: "replicas: 3" }),
    now: web(),
    answer: "patch",
  },
  {
    title: "strategy replaced",
    before: web({ spec: "strategy: {rollingUpdate: {maxSurge: 2}}" }),
    now: web({ spec: "strategy: {type: Recreate}" }),
    answer: "patch",
  },
  {
    title: "strategy of the default replaced",
    before: web(),
    now: web({ spec: "strategy: {type: Recreate}" }),
    answer: "patch",
  },
  {
    title: "strategy set by others",
    before: web({ spec: "strategy: {type: RollingUpdate}" }),
    others: [edited("spec: {strategy: {rollingUpdate: {maxSurge: 3}}}")],
    now: web({ spec: "strategy: {type: RollingUpdate}" }),
    answer: "patch",
  },
  { title: "strategy removed", before: web({ spec: "strategy: {type: Recreate}" }), now: web(), answer: "patch" },
  {
    title: "volume of another kind",
    before: web({ pod: "volumes: [{name: data, emptyDir: {}}, {name: more, emptyDir: {}}]" }),
    now: web({ pod: "volumes: [{name: data, configMap: {name: data}}, {name: more, emptyDir: {}}]" }),
    answer: "patch",
  },
  {
    title: "volume removed and one of others",
    before: web({ pod: "volumes: [{name: data, emptyDir: {}}, {name: more, emptyDir: {}}]" }),
    others: [patched("spec: {template: {spec: {volumes: [{name: injected, emptyDir: {}}]}}}")],
    now: web({ pod: "volumes: [{name: more, emptyDir: {medium: Memory}}]" }),
    answer: "patch",
  },
  {
    title: "sidecar of others",
    before: web(),
    others: [patched("spec: {template: {spec: {containers: [{name: proxy, image: 'example.org/proxy:1'}]}}}")],
    now: web(),
    answer: "patch",
  },
  {
    title: "env reordered",
    before: web({ container: "env: [{name: A, value: a}, {name: B, value: b}, {name: C, value: c}]" }),
    now: web({ container: "env: [{name: C, value: c}, {name: A, value: a}, {name: B, value: b}]" }),
    answer: "patch",
  },
  {
    title: "env removed and one of others",
    before: web({ container: "env: [{name: A, value: a}, {name: B, value: b}]" }),
    others: [patched("spec: {template: {spec: {containers: [{name: app, env: [{name: OTHER, value: o}]}]}}}")],
    now: web({ container: "env: [{name: B, value: b2}]" }),
    answer: "patch",
  },
  {
    title: "env from a field",
    before: web({ container: "env: [{name: A, value: a}]" }),
    now: web({ container: "env: [{name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]" }),
    answer: "patch",
  },
  {
    title: "env twice untouched",
    before: web({ container: "env: [{name: A, value: a}, {name: A, value: b}]" }),
    now: web({ container: "env: [{name: A, value: a}, {name: A, value: b}]" }),
    answer: "nothing",
  },
  {
    title: "env twice and changed",
    before: web({ container: "env: [{name: A, value: a}, {name: B, value: b}, {name: A, value: c}]" }),
    now: web({ container: "env: [{name: A, value: a}, {name: B, value: b2}, {name: A, value: d}]" }),
    answer: "patch",
  },
  {
    title: "env twice and one removed",
    before: web({ container: "env: [{name: A, value: a}, {name: B, value: b}, {name: A, value: c}]" }),
    now: web({ container: "env: [{name: A, value: a}, {name: B, value: b}]" }),
    answer: "patch",
  },
  {
    title: "containerPort on two hostPorts",
    before: web({ container: "ports: [{containerPort: 80, hostPort: 8080}]" }),
    now: web({ container: "ports: [{containerPort: 80, hostPort: 8080}, {containerPort: 80, hostPort: 8081}]" }),
    answer: "patch",
  },
  {
    title: "containerPort of two protocols",
    before: web({ container: "ports: [{containerPort: 53, protocol: TCP}, {containerPort: 53, protocol: UDP}]" }),
    now: web({
      container: "ports: [{containerPort: 53, protocol: TCP, name: dns}, {containerPort: 53, protocol: UDP}]",
    }),
    answer: "patch",
  },
  {
    title: "amounts in another spelling",
    before: web({ container: "resources: {requests: {cpu: 1000m, memory: 1024Mi}, limits: {cpu: 1}}" }),
    now: web({ container: "resources: {requests: {cpu: 1000m, memory: 1024Mi}, limits: {cpu: 1}}" }),
    answer: "patch",
  },
  {
    title: "limit removed",
    before: web({ container: "resources: {requests: {cpu: 100m}, limits: {cpu: 500m, memory: 1Gi}}" }),
    now: web({ container: "resources: {requests: {cpu: 100m}, limits: {memory: 1Gi}}" }),
    answer: "patch",
  },
  {
    title: "tolerations of others",
    before: web({ pod: "tolerations: [{key: gpu, operator: Exists}]" }),
    others: [
      edited("spec: {template: {spec: {tolerations: [{key: gpu, operator: Exists}, {key: spot, operator: Exists}]}}}"),
    ],
    now: web({ pod: "tolerations: [{key: gpu, operator: Exists}]" }),
    answer: "patch",
  },
  {
    title: "args and command",
    before: web({ container: "command: [serve]\nargs: [--port, '80']" }),
    now: web({ container: "command: [serve]\nargs: [--port, '81', --debug]" }),
    answer: "patch",
  },
  {
    title: "nodeSelector moved",
    before: web({ pod: "nodeSelector: {disk: ssd}" }),
    now: web({ pod: "nodeSelector: {zone: a}" }),
    answer: "patch",
  },
  {
    title: "spread twice over one key",
    before: web({ pod: `topologySpreadConstraints: [${spread("DoNotSchedule", 2)}]` }),
    now: web({ pod: `topologySpreadConstraints: [${spread("DoNotSchedule", 2)}, ${spread("ScheduleAnyway", 1)}]` }),
    answer: "patch",
  },
  {
    title: "probe of another kind",
    before: web({ container: "livenessProbe: {httpGet: {path: /, port: 80}}" }),
    now: web({ container: "livenessProbe: {tcpSocket: {port: 80}}" }),
    answer: "patch",
  },
  {
    title: "init container removed",
    before: web({ pod: "initContainers: [{name: wait, image: 'example.org/wait:1'}]" }),
    now: web(),
    answer: "patch",
  },
  {
    title: "pull secrets",
    before: web({ pod: "imagePullSecrets: [{name: one}, {name: two}]" }),
    now: web({ pod: "imagePullSecrets: [{name: three}, {name: two}]" }),
    answer: "patch",
  },
  {
    title: "restarted by others",
    before: web(),
    others: [
      {
        by: "kubectl-rollout",
        strategic: "spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: now}}}}",
      },
    ],
    now: web(),
    answer: "nothing",
  },
];

function imageSet(): Write {
  return {
    by: "kubectl-set",
    strategic: "spec: {template: {spec: {containers: [{name: app, image: 'example.org/app:hotfix'}]}}}",
  };
}

function spread(when: string, maxSkew: number): string {
  return `{topologyKey: zone, whenUnsatisfiable: ${when}, maxSkew: ${maxSkew}, labelSelector: {matchLabels: {app: it}}}`;
}

const ofServices: readonly ClientSideScenario[] = [
  {
    title: "two protocols untouched",
    before: service(`[${tcp}, ${udp}]`),
    now: service(`[${tcp}, ${udp}]`),
    answer: "nothing",
  },
  { title: "second protocol added", before: service(`[${tcp}]`), now: service(`[${tcp}, ${udp}]`), answer: "patch" },
  {
    title: "port beside two protocols",
    before: service(`[${tcp}, ${udp}]`),
    now: service(`[${tcp}, ${udp}, ${http}]`),
    answer: "patch",
  },
  {
    title: "one of two protocols removed",
    before: service(`[${tcp}, ${udp}, ${http}]`),
    now: service(`[${tcp}, ${http}]`),
    answer: "patch",
  },
  {
    title: "port moved",
    before: service(`[${http}]`),
    now: service("[{name: http, port: 81, targetPort: 8080}]"),
    answer: "patch",
  },
  {
    title: "node port stays",
    before: service(`[${http}]`, ", type: NodePort"),
    now: service("[{name: http, port: 80, targetPort: 9090}]", ", type: NodePort, sessionAffinity: ClientIP"),
    answer: "patch",
  },
  {
    title: "off the nodes",
    before: service(`[${http}]`, ", type: NodePort"),
    now: service(`[${http}]`),
    answer: "patch",
  },
  {
    title: "no load balancer any more",
    before: service(
      `[${http}]`,
      ", type: LoadBalancer, externalTrafficPolicy: Local, loadBalancerClass: example.org/lb",
    ),
    now: service(`[${http}]`),
    answer: "patch",
  },
  {
    title: "another name instead of an address",
    before: service(`[${http}]`, ", type: ClusterIP"),
    now: object("v1", "Service", "spec: {type: ExternalName, externalName: example.org}"),
    answer: "patch",
  },
  {
    title: "selector of others",
    before: service(`[${http}]`),
    others: [edited("spec: {selector: {version: blue}}")],
    now: service(`[${http}]`),
    answer: "nothing",
  },
];

const ofConfigMaps: readonly ClientSideScenario[] = [
  {
    title: "keys",
    before: configMap("{a: one, b: two, c: three}"),
    now: configMap("{a: 'one ', c: three, d: <four>}"),
    answer: "patch",
  },
  {
    title: "keys of others",
    before: configMap("{a: one}"),
    others: [edited("data: {b: theirs, a: theirs}")],
    now: configMap("{a: one}"),
    answer: "patch",
  },
  {
    title: "created",
    created: true,
    before: configMap("{a: one, b: two}"),
    now: configMap("{a: one}"),
    answer: "patch",
  },
  { title: "data emptied", before: configMap("{a: one}"), now: configMap("{}"), answer: "patch" },
  { title: "key null", before: configMap("{a: one, b: two}"), now: configMap("{a: one, b: null}"), answer: "patch" },
  {
    title: "key null from the start",
    before: configMap("{a: one, b: null}"),
    now: configMap("{a: one, b: null}"),
    answer: "patch",
  },
  {
    title: "finalizers",
    before: configMap("{a: one}", ", finalizers: [example.org/one, example.org/two]"),
    others: [patched("metadata: {finalizers: [example.org/theirs]}")],
    now: configMap("{a: one}", ", finalizers: [example.org/three, example.org/two]"),
    answer: "patch",
  },
  {
    title: "labels and annotations",
    before: configMap("{a: one}", ", labels: {one: '1', two: '2'}, annotations: {note: old, gone: soon}"),
    others: [{ by: "kubectl-label", merge: "metadata: {labels: {theirs: x, two: theirs}}" }],
    now: configMap("{a: one}", ", labels: {one: '1', two: '2'}, annotations: {note: new}"),
    answer: "patch",
  },
  {
    title: "owner references",
    before: configMap("{a: one}", `, ownerReferences: [${owner("one")}, ${owner("two")}]`),
    now: configMap("{a: one}", `, ownerReferences: [${owner("two")}, ${owner("three")}]`),
    answer: "patch",
  },
  {
    title: "broken annotation",
    before: configMap("{a: one}"),
    others: [writeLastApplied("{")],
    now: configMap("{a: two}"),
    answer: { refused: "invalid JSON document" },
  },
  {
    title: "empty annotation",
    before: configMap("{a: one, b: two}"),
    others: [writeLastApplied("")],
    now: configMap("{a: one}"),
    answer: "patch",
  },
  {
    title: "annotation of another object",
    before: configMap("{a: one, b: two}"),
    others: [
      writeLastApplied('{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"other"},"data":{"b":"x","z":"y"}}'),
    ],
    now: configMap("{a: one}"),
    answer: "patch",
  },
  {
    title: "annotation of another kind",
    before: configMap("{a: one, b: two}"),
    others: [
      writeLastApplied(
        '{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"other"},"spec":{"replicas":3}}',
      ),
    ],
    now: configMap("{a: one}"),
    answer: "patch",
  },
  {
    title: "too long through aliases",
    before: configMap("{a: one}"),
    now: configMap(`{a: &a ${"x".repeat(40_000)}, b: *a, c: *a, d: *a, e: *a, f: *a, g: *a}`),
    answer: { refused: "metadata.annotations: Too long: may not be more than 262144 bytes" },
  },
  {
    title: "too long",
    before: configMap("{a: one}"),
    now: configMap(`{a: ${"x".repeat(262_144)}}`),
    answer: { refused: "metadata.annotations: Too long: may not be more than 262144 bytes" },
  },
];

function owner(name: string): string {
  return `{apiVersion: v1, kind: ConfigMap, name: ${name}, uid: ${name}}`;
}

const ofOtherKinds: readonly ClientSideScenario[] = [
  {
    title: "secret data",
    before: secret("data: {a: b25l, b: dHdv}"),
    now: secret("data: {a: b25lIQ==}"),
    answer: "patch",
  },
  {
    title: "secret text",
    before: secret("stringData: {a: one, b: two}"),
    now: secret("stringData: {a: one, b: two}"),
    answer: "patch",
  },
  {
    title: "secret text removed",
    before: secret("stringData: {a: one, b: two}"),
    now: secret("stringData: {a: one}"),
    answer: "patch",
  },
  {
    title: "volume claims with defaults",
    before: statefulSet("replicas: 1"),
    now: statefulSet("replicas: 2"),
    answer: "patch",
  },
  {
    title: "cron job",
    before: cronJob("'0 3 * * *'", "example.org/job:1"),
    now: cronJob("'0 4 * * *'", "example.org/job:2"),
    answer: "patch",
  },
  {
    title: "ingress rules",
    before: ingress("one.example.org"),
    others: [edited("metadata: {annotations: {example.org/theirs: x}}")],
    now: ingress("two.example.org"),
    answer: "patch",
  },
  {
    title: "role rules",
    before: object(
      "rbac.authorization.k8s.io/v1",
      "Role",
      "rules: [{apiGroups: [''], resources: [pods], verbs: [get]}]",
    ),
    now: object(
      "rbac.authorization.k8s.io/v1",
      "Role",
      "rules: [{apiGroups: [''], resources: [pods], verbs: [get, list]}]",
    ),
    answer: "patch",
  },
  {
    title: "budget in percent",
    before: object("policy/v1", "PodDisruptionBudget", "spec: {minAvailable: 1, selector: {matchLabels: {app: it}}}"),
    now: object("policy/v1", "PodDisruptionBudget", "spec: {minAvailable: 50%, selector: {matchLabels: {app: it}}}"),
    answer: "patch",
  },
  {
    title: "autoscaler",
    before: autoscaler(
      5,
      "[{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}]",
    ),
    now: autoscaler(
      9,
      "[{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]",
    ),
    answer: "patch",
  },
  {
    title: "quota",
    before: object(
      "v1",
      "ResourceQuota",
      "spec: {hard: {requests.nvidia.com/gpu: 1, requests.example.org/disk: 1000m}}",
    ),
    now: object("v1", "ResourceQuota", "spec: {hard: {requests.nvidia.com/gpu: 2, requests.example.org/disk: 1000m}}"),
    answer: "patch",
  },
  {
    title: "service account",
    before: object("v1", "ServiceAccount", "secrets: [{name: one}]"),
    others: [patched("secrets: [{name: theirs}]")],
    now: object("v1", "ServiceAccount", "secrets: [{name: one}]\nimagePullSecrets: [{name: pull}]"),
    answer: "patch",
  },
  {
    title: "webhook with an injected bundle",
    before: webhook("Fail"),
    others: [{ by: "cainjector", strategic: "webhooks: [{name: it.example.org, clientConfig: {caBundle: dHdv}}]" }],
    now: webhook("Ignore"),
    answer: "patch",
  },
  {
    title: "definition with an unknown field in an inner schema",
    before: definition("lean"),
    now: definition("lean", "", "{type: integer, colour: red}"),
    answer: "patch",
  },
  {
    title: "large definition",
    before: definition("large", "small"),
    now: definition("large", "x".repeat(262_144)),
    answer: { refused: "metadata.annotations: Too long: may not be more than 262144 bytes" },
  },
];

function statefulSet(spec: string): string {
  const claim = "{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}";
  const template = "{metadata: {labels: {app: it}}, spec: {containers: [{name: app, image: 'example.org/app:1'}]}}";
  return object(
    "apps/v1",
    "StatefulSet",
    `spec: {${spec}, serviceName: it, selector: {matchLabels: {app: it}}, template: ${template}, volumeClaimTemplates: [${claim}]}`,
  );
}

function cronJob(schedule: string, image: string): string {
  const pod = `{restartPolicy: Never, containers: [{name: job, image: '${image}'}]}`;
  return object(
    "batch/v1",
    "CronJob",
    `spec: {schedule: ${schedule}, jobTemplate: {spec: {template: {spec: ${pod}}}}}`,
  );
}

function ingress(host: string): string {
  const backend = "{service: {name: it, port: {number: 80}}}";
  const rule = `{host: ${host}, http: {paths: [{path: /, pathType: Prefix, backend: ${backend}}]}}`;
  return object("networking.k8s.io/v1", "Ingress", `spec: {rules: [${rule}], tls: [{hosts: [${host}]}]}`);
}

function autoscaler(maxReplicas: number, metrics: string): string {
  const target = "{apiVersion: apps/v1, kind: Deployment, name: it}";
  return object(
    "autoscaling/v2",
    "HorizontalPodAutoscaler",
    `spec: {maxReplicas: ${maxReplicas}, scaleTargetRef: ${target}, metrics: ${metrics}}`,
  );
}

function webhook(failurePolicy: string): string {
  const client = "{service: {name: it, namespace: default}}";
  const rules = "[{apiGroups: [nowhere.example.org], apiVersions: [v1], operations: [CREATE], resources: [nothings]}]";
  const hook = `{name: it.example.org, admissionReviewVersions: [v1], sideEffects: None, failurePolicy: ${failurePolicy}, clientConfig: ${client}, rules: ${rules}}`;
  return object("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", `webhooks: [${hook}]`);
}

function definition(name: string, description = "", sizes = "{type: integer}"): string {
  const kind = `${name.charAt(0).toUpperCase()}${name.slice(1)}`;
  const size = `{type: array, items: ${sizes}}`;
  const schema = `{openAPIV3Schema: {type: object, description: "${description}", properties: {sizes: ${size}}}}`;
  return `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${name}s.shop.example.org}
spec:
  group: shop.example.org
  scope: Namespaced
  names: {plural: ${name}s, singular: ${name}, kind: ${kind}, listKind: ${kind}List}
  conversion: {strategy: None}
  versions: [{name: v1, served: true, storage: true, schema: ${schema}}]
`;
}

const ofCustomKinds: readonly ClientSideScenario[] = [
  {
    title: "widget untouched",
    before: widget("{size: 2, tags: [b, a]}"),
    now: widget("{size: 2, tags: [b, a]}"),
    answer: "nothing",
  },
  { title: "widget size", before: widget("{size: 2, color: blue}"), now: widget("{size: 3}"), answer: "patch" },
  {
    title: "widget set of others",
    before: widget("{tags: [a, b]}"),
    others: [edited("spec: {tags: [a, b, theirs]}")],
    now: widget("{tags: [a, b]}"),
    answer: "patch",
  },
  {
    title: "widget keyed list",
    before: widget("{parts: [{name: door}, {name: lid, side: right, count: 1}]}"),
    now: widget("{parts: [{name: lid, side: right, count: 2}]}"),
    answer: "patch",
  },
  {
    title: "widget defaults in a list",
    before: widget("{parts: [{name: door}]}"),
    now: widget("{parts: [{name: door}]}"),
    answer: "patch",
  },
  {
    title: "widget free part",
    before: widget("{config: {a: {b: 1, c: [1, 2]}, gone: x}}"),
    others: [edited("spec: {config: {a: {theirs: true}}}")],
    now: widget("{config: {a: {b: 1.5, c: [2]}}}"),
    answer: "patch",
  },
  {
    title: "widget null",
    before: widget("{size: 2, color: blue}"),
    now: widget("{size: null, color: blue}"),
    answer: "patch",
  },
  {
    title: "widget created",
    created: true,
    before: widget("{size: 2, color: blue}"),
    now: widget("{size: 2}"),
    answer: "patch",
  },
  {
    title: "widget scaled and size removed",
    before: widget("{size: 2, color: blue}"),
    others: [scaledTo5],
    now: widget("{color: blue}"),
    answer: "patch",
  },
  {
    title: "widget atomic map",
    before: widget("{limits: {a: 1, b: 2}}"),
    now: widget("{limits: {b: 2, c: 3}}"),
    answer: "patch",
  },
  {
    title: "widget finalizers",
    before: widget("{size: 1}", ", finalizers: [example.org/one]"),
    others: [edited("metadata: {finalizers: [example.org/one, example.org/theirs]}")],
    now: widget("{size: 1}", ", finalizers: [example.org/one]"),
    answer: "patch",
  },
  {
    title: "widget broken annotation",
    before: widget("{size: 1}"),
    others: [writeLastApplied("{")],
    now: widget("{size: 2}"),
    answer: { refused: "Invalid JSON Document" },
  },
];

export const clientSide: readonly ClientSideScenario[] = [
  ...ofDeployments,
  ...ofServices,
  ...ofConfigMaps,
  ...ofOtherKinds,
  ...ofCustomKinds,
];
