import { expect, test } from "vitest";
import { stripMeta } from "../../../../shared/apply/stripMeta.ts";
import { printFieldsV1 } from "../../../../shared/fieldpath/fieldsV1.ts";
import { parseJson, printJson } from "../../../../shared/fieldpath/json.ts";
import { recursiveDifference } from "../../../../shared/fieldpath/set.ts";
import type { Value, ValueMap } from "../../../../shared/fieldpath/value.ts";
import { getFinalApplyOutcome } from "../../../../shared/ownership/refusals/outcome.ts";
import { readCrdKinds } from "../../../../shared/schema/fromCrd.ts";
import { computeFieldSet } from "../../../../shared/typed/toFieldSet.ts";
import { applier, documentsOf, kindOf, objectOf, savedLive, snapshot } from "../../../support/snapshots.ts";

/** The outcome of reapplying a manifest that the server stores as `stored`; `edited` is its current text. */
function again(
  text: string,
  stored: string,
  { edited = text, kind }: { readonly edited?: string; readonly kind?: ReturnType<typeof kindOf> } = {},
) {
  const sent = objectOf(text) as ValueMap;
  const { type, resetFields } = kind ?? kindOf(String(sent.get("apiVersion")), String(sent.get("kind")));
  const fields = parseJson(
    printFieldsV1(recursiveDifference(stripMeta(computeFieldSet(sent, type)), resetFields)),
  ).value;
  const record = `{"manager":"ci","operation":"Apply","apiVersion":"${sent.get("apiVersion")}","fieldsType":"FieldsV1","fieldsV1":${printJson(fields)}}`;
  const live = objectOf(stored) as ValueMap;
  const metadata = new Map(live.get("metadata") as ValueMap).set("managedFields", [parseJson(record).value] as Value);
  const [document] = documentsOf(edited);
  const [object] = document?.objects ?? [];
  if (document === undefined || object === undefined) throw new Error("no object");
  const { verdict, serverMessage } = getFinalApplyOutcome(
    snapshot(document, object, savedLive(new Map(live).set("metadata", metadata)), applier("ci"), kind),
  );
  return serverMessage === undefined ? verdict : `${verdict}: ${serverMessage}`;
}

const job = (annotations: string, stored = annotations) => {
  const text = (lines: string, reference: string) => `apiVersion: batch/v1
kind: Job
metadata: { name: once, labels: { app: once } }
spec:
  template:
    metadata: { ${lines} }
    spec: { restartPolicy: Never, containers: [{ name: a, image: "a:1", env: [{ name: OWN, valueFrom: { fieldRef: { ${reference}fieldPath: metadata.name } } }] }] }
`;
  return [text(annotations, ""), text(stored, "apiVersion: v1, ")] as const;
};

test.each<[string, string, string]>([
  ["a default inside an atomic value", ...job("labels: { a: b }")],
  ["an annotation that the server drops", ...job('annotations: { pod.beta.kubernetes.io/init-containers: "[]" }', "")],
  [
    "a namespace on a cluster-scoped object",
    "apiVersion: v1\nkind: PersistentVolume\nmetadata: { name: a, namespace: shop }\nspec: { capacity: { storage: 1Gi } }\n",
    "apiVersion: v1\nkind: PersistentVolume\nmetadata: { name: a }\nspec: { capacity: { storage: 1Gi } }\n",
  ],
  [
    "the tolerations that every Pod gets",
    'apiVersion: v1\nkind: Pod\nmetadata: { name: a }\nspec: { containers: [{ name: a, image: "a:1" }], tolerations: [{ key: own, operator: Exists }] }\n',
    'apiVersion: v1\nkind: Pod\nmetadata: { name: a }\nspec: { containers: [{ name: a, image: "a:1" }], tolerations: [{ key: own, operator: Exists }, { effect: NoExecute, key: node.kubernetes.io/not-ready, operator: Exists, tolerationSeconds: 300 }, { effect: NoExecute, key: node.kubernetes.io/unreachable, operator: Exists, tolerationSeconds: 300 }] }\n',
  ],
  [
    "null that a Go type writes",
    "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: { name: a }\nspec: { dataSource: { kind: PersistentVolumeClaim, name: b } }\n",
    "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: { name: a }\nspec: { dataSource: { apiGroup: null, kind: PersistentVolumeClaim, name: b } }\n",
  ],
  [
    "an empty struct without fields",
    "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: { name: a }\nspec: { versions: [{ name: v1, subresources: { status: {} } }] }\n",
    "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: { name: a }\nspec: { versions: [{ name: v1, subresources: { status: {} } }] }\n",
  ],
  [
    "an empty map of bytes",
    "apiVersion: v1\nkind: Secret\nmetadata: { name: a }\ndata: {}\n",
    "apiVersion: v1\nkind: Secret\nmetadata: { name: a }\n",
  ],
  [
    "no bytes",
    'apiVersion: apiregistration.k8s.io/v1\nkind: APIService\nmetadata: { name: a }\nspec: { version: v1, caBundle: "" }\n',
    "apiVersion: apiregistration.k8s.io/v1\nkind: APIService\nmetadata: { name: a }\nspec: { version: v1 }\n",
  ],
])("an untouched file changes nothing: %s", (_, text, stored) => expect(again(text, stored)).toBe("unchanged"));

const [widget] = readCrdKinds(
  objectOf(`apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.dev }
spec:
  group: example.dev
  names: { kind: Widget, plural: widgets }
  versions:
    - name: v1
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [size]
              properties:
                size: { type: integer, minimum: 1, maximum: 9 }
                mode: { type: string, enum: [Fast, Safe] }
                parts: { type: array, maxItems: 1, items: { type: object, required: [name], properties: { name: { type: string, maxLength: 3 }, of: { type: string } } } }
            status: { type: object, properties: { phase: { type: string } } }
`),
);
const kind = { ...kindOf("example.dev/v1", "Widget", widget?.type) };
const custom = (rest: string): string => `apiVersion: example.dev/v1\nkind: Widget\nmetadata: { name: w }\n${rest}\n`;

test("status is reset before validation", () => {
  expect(again(custom("spec: { size: 1 }\nstatus: { phase: null }"), custom("spec: { size: 1 }"), { kind })).toBe(
    "unchanged",
  );
});

test.each([
  ["2", "changes"],
  ["10", "undecided"],
])("without its last release, Helm 3 may or may not send size %s, which another manager has set", (size, expected) => {
  const entry = (manager: string, field: string): string =>
    `{ manager: ${manager}, operation: Update, apiVersion: example.dev/v1, fieldsType: FieldsV1, fieldsV1: { "f:spec": { "f:${field}": {} } } }`;
  const metadata = `name: w, managedFields: [${entry("helm", "mode")}, ${entry("kubectl-edit", "size")}]`;
  const live = savedLive(objectOf(custom("spec: { size: 5, mode: Fast }").replace("name: w", metadata)));
  const verdicts = documentsOf(custom(`spec: { size: ${size}, mode: Safe }`)).flatMap((document) =>
    document.objects.map(
      (object) =>
        getFinalApplyOutcome(snapshot(document, object, live, applier("helm", { with: "helm3" }), kind)).verdict,
    ),
  );
  expect(verdicts).toEqual([expected]);
});

// Each expected result comes from a real server with the same CRD.
test.each([
  ["{ mode: Fast }", "spec.size: Required value"],
  ["{ size: 0 }", "spec.size: Invalid value: 0: spec.size in body should be greater than or equal to 1"],
  ["{ size: 10 }", "spec.size: Invalid value: 10: spec.size in body should be less than or equal to 9"],
  ["{ size: 1, mode: Slow }", 'spec.mode: Unsupported value: "Slow": supported values: "Fast", "Safe"'],
  ["{ size: 1, parts: [{ of: a }] }", "spec.parts[0].name: Required value"],
  ["{ size: 1, parts: [{ name: long }] }", "spec.parts[0].name: Too long: may not be more than 3 bytes"],
  ["{ size: 1, parts: [{ name: a }, { name: b }] }", "spec.parts: Too many: 2: must have at most 1 items"],
])("a CRD rejects %s", (spec, reason) => {
  const before = custom("spec: { size: 1, mode: Fast }");
  expect(again(before, before, { kind, edited: custom(`spec: ${spec}`) })).toBe(
    `refused: Widget.example.dev "w" is invalid: ${reason}`,
  );
});

test("existing CRD violations in the live object are not reported", () => {
  const before = custom("spec: { size: 12, mode: Fast }");
  expect(again(before, before, { kind, edited: custom("spec: { size: 12, mode: Safe }") })).toBe("changes");
});

const workload = (pod: string, rest = "", kindName = "Deployment"): string => `apiVersion: apps/v1
kind: ${kindName}
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template: { metadata: { labels: { app: web } }, spec: { ${pod} } }
  ${rest}
`;
const web = 'name: web, image: "web:1"';
const before = workload(`containers: [{ ${web} }]`);

// Each expected result comes from a real server.
test.each([
  [
    "another restart policy",
    workload(`restartPolicy: Never, containers: [{ ${web} }]`),
    'spec.template.spec.restartPolicy: Unsupported value: "Never": supported values: "Always"',
  ],
  ["no image", workload("containers: [{ name: web }]"), "spec.template.spec.containers[0].image: Required value"],
  [
    "more than the limit",
    workload(`containers: [{ ${web}, resources: { limits: { cpu: 1 }, requests: { cpu: "2" } } }]`),
    'spec.template.spec.containers[0].resources.requests: Invalid value: "2": must be less than or equal to cpu limit of 1',
  ],
  [
    "a negative limit",
    workload(`containers: [{ ${web}, resources: { limits: { memory: -1.5Gi } } }]`),
    'spec.template.spec.containers[0].resources.limits[memory]: Invalid value: "-1536Mi": must be greater than or equal to 0',
  ],
  [
    "a rolling update that can make no progress",
    workload(`containers: [{ ${web} }]`, "strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 0% } }"),
    'spec.strategy.rollingUpdate.maxUnavailable: Invalid value: "0%": may not be 0 when `maxSurge` is 0',
  ],
  [
    "a mount without its volume",
    workload(`containers: [{ ${web}, volumeMounts: [{ name: data, mountPath: /a }] }]`),
    'spec.template.spec.containers[0].volumeMounts[0].name: Not found: "data"',
  ],
  [
    "two ports of one name",
    workload(`containers: [{ ${web}, ports: [{ containerPort: 80, name: a }, { containerPort: 81, name: a }] }]`),
    'spec.template.spec.containers[0].ports[1].name: Duplicate value: "a"',
  ],
  [
    "a duplicate container name",
    workload(`initContainers: [{ ${web} }], containers: [{ ${web} }]`),
    'spec.template.spec.initContainers[0].name: Duplicate value: "web"',
  ],
  [
    "an unknown policy",
    workload(`containers: [{ ${web}, imagePullPolicy: Often }]`),
    'spec.template.spec.containers[0].imagePullPolicy: Unsupported value: "Often": supported values: "Always", "IfNotPresent", "Never"',
  ],
])("a built-in kind rejects %s", (_, edited, reason) =>
  expect(again(before, before, { edited })).toBe(`refused: Deployment.apps "web" is invalid: ${reason}`),
);

test("an item that a template left empty is no access mode", () => {
  const withMode = (mode: string): string => {
    const claim = `{ spec: { accessModes: [${mode}], resources: { requests: { storage: 1Gi } } } }`;
    return workload(`containers: [{ ${web} }], volumes: [{ name: a, ephemeral: { volumeClaimTemplate: ${claim} } }]`);
  };
  expect(again(before, before, { edited: withMode("ReadWriteOnce") })).toBe("changes");
  expect(again(before, before, { edited: withMode("null") })).toMatch(/^refused/);
});

const webhook = (
  rest: string,
  service = "name: hook, namespace: shop",
): string => `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: hook }
webhooks:
  - { name: hook.example.dev, sideEffects: None, admissionReviewVersions: [v1], clientConfig: { service: { ${service} } }, ${rest} }
`;
const selecting = (expression: string): string =>
  webhook(`objectSelector: { matchExpressions: [{ key: app, ${expression} }] }`);
const limits = (...types: readonly string[]): string =>
  `apiVersion: v1\nkind: LimitRange\nmetadata: { name: small }\nspec: { limits: [${types.map((type) => `{ type: ${type}, max: { cpu: 1 } }`).join()}] }\n`;
const metrics = (rest: string): string =>
  `apiVersion: apiregistration.k8s.io/v1\nkind: APIService\nmetadata: { name: v1.example.dev }\nspec: { group: example.dev, version: v1, service: { name: a, namespace: b }, ${rest} }\n`;

// Each expected result comes from a real server.
test.each([
  [
    "an operator",
    selecting("operator: Exists"),
    selecting("operator: Exist"),
    'operator: Invalid value: "Exist": not a valid selector operator',
  ],
  [
    "an operator without values",
    selecting("operator: In, values: [web]"),
    selecting("operator: In"),
    "values: Required value: must be specified when `operator` is 'In' or 'NotIn'",
  ],
  [
    "an operator with values",
    selecting("operator: In, values: [web]"),
    selecting("operator: Exists, values: [web]"),
    "values: Forbidden: may not be specified when `operator` is 'Exists' or 'DoesNotExist'",
  ],
  [
    "a webhook's service without a name",
    webhook(""),
    webhook("", "namespace: shop"),
    "clientConfig.service.namespace: Required value",
  ],
  ["two limits of one type", limits("Pod"), limits("Pod", "Pod"), 'spec.limits[1].type: Duplicate value: "Pod"'],
  [
    "an API without priority",
    metrics("groupPriorityMinimum: 100, versionPriority: 10"),
    metrics("versionPriority: 10"),
    "spec.groupPriorityMinimum: Invalid value: 0: must be positive and less than 20000",
  ],
  [
    "an API with too high a priority",
    metrics("groupPriorityMinimum: 100, versionPriority: 10"),
    metrics("groupPriorityMinimum: 100, versionPriority: 1001"),
    "spec.versionPriority: Invalid value: 1001: must be positive and less than 1000",
  ],
])("the server rejects %s", (_, stored, edited, reason) => {
  expect(again(stored, stored)).toBe("unchanged");
  expect(again(stored, stored, { edited })).toMatch(/^refused: .* is invalid: /);
  expect(again(stored, stored, { edited })).toContain(reason);
});

const nightly = (schedule: string): string =>
  `apiVersion: batch/v1\nkind: CronJob\nmetadata: { name: a }\nspec: { schedule: "${schedule}", jobTemplate: { spec: { template: { spec: { restartPolicy: Never, containers: [{ ${web} }] } } } } }\n`;

// As a real server judges each of them.
test.each([
  "0 0 * * 7",
  "60 * * * *",
  "* * * *",
  "* * * * * *",
  "* * 0 * *",
  "0 24 * * *",
  "L * * * *",
  "*/1 * * * *x",
])("%s is not a valid schedule", (edited) =>
  expect(again(nightly("0 0 * * *"), nightly("0 0 * * *"), { edited: nightly(edited) })).toBe("refused"),
);
test.each([
  "*/5 * * * *",
  "0 0 * * sun",
  "0 0 ? * MON-FRI",
  "1,2-4/2 0-23 1-31 1-12 0-6",
  "*-5 * * * *",
  " 0 1 * * * ",
  "@daily",
])("%s is a valid schedule", (edited) =>
  expect(again(nightly("0 0 * * *"), nightly("0 0 * * *"), { edited: nightly(edited) })).toBe("changes"),
);

test("a Job's completions are immutable", () => {
  const job = (times: number): string =>
    `apiVersion: batch/v1\nkind: Job\nmetadata: { name: a }\nspec: { completions: ${times}, template: { spec: { restartPolicy: Never, containers: [{ ${web} }] } } }\n`;
  expect(again(job(1), job(1), { edited: job(2) })).toContain("spec.completions: Invalid value: 2: field is immutable");
});

test("an omitted port is 0, which is invalid", () => {
  const service = (port: string): string =>
    `apiVersion: v1\nkind: Service\nmetadata: { name: a }\nspec: { ports: [{ ${port}protocol: TCP, targetPort: 80 }] }\n`;
  expect(again(service("port: 80, "), service("port: 80, "), { edited: service("") })).toBe("refused");
});

test("an Ingress needs a backend", () => {
  const ingress = (spec: string): string =>
    `apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: { name: web }\nspec: { ${spec} }\n`;
  const stored = ingress("ingressClassName: a, defaultBackend: { service: { name: web, port: { number: 80 } } }");
  expect(again(stored, stored)).toBe("unchanged");
  expect(again(stored, stored, { edited: ingress("ingressClassName: a") })).toBe("refused");
});

test("a claim needs a storage request", () => {
  const claim = (resources: string): string =>
    `apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: { name: data }\nspec: { accessModes: [ReadWriteOnce], resources: { ${resources} } }\n`;
  const stored = claim("requests: { storage: 1Gi }");
  expect(again(stored, stored)).toBe("unchanged");
  expect(again(stored, stored, { edited: claim("limits: { storage: 1Gi }") })).toBe("refused");
});

test("a StatefulSet's claim templates count as volumes", () => {
  const set = (name: string): string =>
    workload(
      `containers: [{ ${web}, volumeMounts: [{ name: ${name}, mountPath: /a }] }]`,
      "volumeClaimTemplates: [{ metadata: { name: data } }]",
      "StatefulSet",
    );
  expect(again(set("data"), set("data"), { edited: set("data").replace("web:1", "web:2") })).toBe("changes");
  expect(again(set("data"), set("data"), { edited: set("gone") })).toContain('Not found: "gone"');
});

test("serviceAccountName wins over serviceAccount", () => {
  const pod = (old: string): string =>
    `apiVersion: v1\nkind: Pod\nmetadata: { name: a }\nspec: { serviceAccount: ${old}, serviceAccountName: web, containers: [{ ${web} }] }\n`;
  expect(again(pod("web"), pod("web"), { edited: pod("other") })).toBe("unchanged");
  expect(again(pod("web"), pod("web"), { edited: pod("web").replace("Name: web", "Name: other") })).toContain(
    "refused",
  );
});

test("a selector defaulted from the labels matches them", () => {
  const controller =
    'apiVersion: v1\nkind: ReplicationController\nmetadata: { name: web }\nspec: { template: { metadata: { labels: { role: web } }, spec: { containers: [{ name: web, image: "web:1" }] } } }\n';
  const [document] = documentsOf(controller);
  const [object] = document?.objects ?? [];
  if (document === undefined || object === undefined) throw new Error("no object");
  const live = { state: "absent", source: { from: "file", file: "live.yaml" } } as const;
  expect(getFinalApplyOutcome(snapshot(document, object, live, applier("ci"))).verdict).toBe("creates");
});
