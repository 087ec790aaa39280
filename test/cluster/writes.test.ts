/**
 * Writes of all kinds on the real server: the predicted values, managedFields and rejections must equal the server's.
 * Each row has its own object, made by the same history.
 */
import { beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { hashWithProcessKey } from "../../server/io/files/processDigest.ts";
import { encodeManagedFields } from "../../shared/apply/managedFields.ts";
import { getResetFields } from "../../shared/apply/resetFields.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import { isList, isMap, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { maskSecret } from "../../shared/masking/maskSecret.ts";
import { predictWrite, type WriteRequest, type WriteTarget } from "../../shared/ownership/consequences/predictWrite.ts";
import { decodeLiveObject } from "../../shared/ownership/model/snapshot.ts";
import { findBundledKind } from "../../shared/schema/bundled.ts";
import { readCrdKinds } from "../../shared/schema/fromCrd.ts";
import { value } from "../shared/apply/object.ts";
import type { ClusterObject } from "./connect.ts";
import { setAt } from "./everyKind.ts";
import { define, playWrite } from "./play.ts";
import type { Write } from "./scenarios/scenario.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

/**
 * Kind of object, kind of write (with its subresource), the server's status, the row's title, and the body as YAML. For
 * a PUT the body lists only the changes to the live object, by path (null removes).
 */
type Row = readonly [
  kind: keyof typeof histories,
  write: string,
  code: number,
  title: string,
  body: string,
  more?: { readonly by: string; readonly force?: true },
];

const gadgets = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: gadgets.shop.example.org
spec:
  group: shop.example.org
  scope: Namespaced
  names: {plural: gadgets, singular: gadget, kind: Gadget}
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                replicas: {type: integer, default: 1}
                color: {type: string, default: red}
                args: {type: array, items: {type: string}}
                parts:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items: {type: object, required: [name], properties: {name: {type: string}, count: {type: integer}}}
            status:
              type: object
              properties: {replicas: {type: integer}, phase: {type: string}}
`;

/** The history of the objects; NAME stands for each object's name. */
const histories = {
  ConfigMap: [
    {
      by: "ci",
      apply:
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: NAME, labels: {app: shop}}, data: {a: '1', b: '1', c: '1'}}",
    },
    { by: "kubectl-edit", merge: "data: {b: '2', d: '2'}" },
  ],
  Secret: [
    { by: "ci", apply: "{apiVersion: v1, kind: Secret, metadata: {name: NAME}, type: Opaque, data: {a: MQ==}}" },
  ],
  Deployment: [
    {
      by: "ci",
      apply: `{apiVersion: apps/v1, kind: Deployment, metadata: {name: NAME}, spec: {replicas: 3, selector: {matchLabels: {app: x}}, template: {
        metadata: {labels: {app: x}}, spec: {containers: [{name: web, image: 'example.org/web:1', env: [{name: A, value: '1'}]}]}}}}`,
    },
    { by: "hpa", merge: "spec: {replicas: 5}", subresource: "scale" },
    {
      by: "kubectl-set",
      strategic: "spec: {template: {spec: {containers: [{name: web, image: 'example.org/web:2'}]}}}",
    },
  ],
  Service: [
    {
      by: "ci",
      apply:
        "{apiVersion: v1, kind: Service, metadata: {name: NAME}, spec: {selector: {app: x}, ports: [{port: 80, name: http}]}}",
    },
  ],
  PodDisruptionBudget: [
    {
      by: "ci",
      apply:
        "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: NAME}, spec: {minAvailable: 1, selector: {matchLabels: {app: x}}}}",
    },
  ],
  Role: [
    {
      by: "ci",
      apply:
        "{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: NAME}, rules: [{apiGroups: [''], resources: [pods], verbs: [get]}]}",
    },
  ],
  Gadget: [
    {
      by: "ci",
      apply:
        "{apiVersion: shop.example.org/v1, kind: Gadget, metadata: {name: NAME}, spec: {replicas: 2, args: [a], parts: [{name: wheel, count: 4}]}}",
    },
    { by: "operator", merge: "status: {phase: Ready}", subresource: "status" },
  ],
} satisfies Readonly<Record<string, readonly Write[]>>;

const rows: readonly Row[] = [
  ["ConfigMap", "replace", 200, "one value", "data.a: '2'"],
  ["ConfigMap", "replace", 200, "as it is", "{}"],
  ["ConfigMap", "replace", 200, "without a map", "data: null"],
  ["ConfigMap", "replace", 200, "without resourceVersion", "{data.a: '2', metadata.resourceVersion: null}"],
  ["ConfigMap", "replace", 409, "of an older version", "metadata.resourceVersion: '1'"],
  ["ConfigMap", "replace", 409, "of another object of its name", "metadata.uid: other"],
  ["ConfigMap", "replace", 400, "under another name", "metadata.name: other"],
  ["ConfigMap", "replace", 400, "of another kind", "kind: Secret"],
  ["ConfigMap", "replace", 200, "with an unknown field", "date: {a: '1'}"],
  ["ConfigMap", "replace", 400, "with a wrong type", "data.a: 1"],
  ["ConfigMap", "replace", 200, "without managedFields", "metadata.managedFields: null"],
  ["ConfigMap", "replace", 200, "clearing managedFields", "metadata.managedFields: [{}]"],
  ["Secret", "replace", 200, "with stringData", "stringData: {b: x}"],
  ["Secret", "replace", 422, "with another type", "type: other"],
  ["Deployment", "replace", 200, "fewer replicas", "spec.replicas: 1"],
  ["Deployment", "replace", 200, "without replicas", "spec.replicas: null"],
  ["Deployment", "replace", 200, "without defaults", "{spec.strategy: null, metadata.resourceVersion: null}"],
  ["Deployment", "replace", 200, "with another status", "status: {replicas: 9}"],
  [
    "Deployment",
    "replace",
    422,
    "another selector",
    "{spec.selector.matchLabels.app: y, spec.template.metadata.labels.app: y}",
  ],
  ["Service", "replace", 200, "without its assigned cluster IP", "{spec.clusterIP: null, spec.clusterIPs: null}"],
  [
    "PodDisruptionBudget",
    "replace",
    422,
    "of a kind that requires a resourceVersion",
    "metadata.resourceVersion: null",
  ],
  ["Role", "replace", 200, "other rules", "rules: [{apiGroups: [''], resources: [pods], verbs: [list]}]"],
  ["Gadget", "replace", 200, "a custom resource", "spec: {args: [b]}"],
  ["Gadget", "replace", 422, "a custom resource without resourceVersion", "metadata.resourceVersion: null"],
  ["Gadget", "replace", 200, "a custom resource's status in the wrong place", "status.phase: No"],
  ["Gadget", "replace", 200, "a custom resource with an unknown field", "spec.size: 1"],
  ["Gadget", "replace", 422, "a custom resource with a wrong type", "spec.color: 1"],

  ["ConfigMap", "merge", 200, "one value", "data: {a: '2'}"],
  ["ConfigMap", "merge", 200, "the value that is there", "data: {a: '1'}"],
  ["ConfigMap", "merge", 200, "a removal", "data: {a: null}", { by: "kubectl-edit" }],
  ["ConfigMap", "merge", 409, "for an older version", "metadata: {resourceVersion: '1'}"],
  ["ConfigMap", "merge", 422, "another uid", "metadata: {uid: other}"],
  ["ConfigMap", "merge", 200, "empty managedFields", "metadata: {managedFields: []}"],
  ["ConfigMap", "merge", 200, "cleared managedFields", "metadata: {managedFields: [{}]}"],
  ["Deployment", "merge", 200, "replicas", "spec: {replicas: 2}"],
  ["Deployment", "merge", 200, "a whole list", "spec: {template: {spec: {containers: [{name: web, image: b}]}}}"],
  ["Service", "merge", 200, "another port", "spec: {ports: [{port: 81, name: http}]}"],
  ["Gadget", "merge", 200, "a keyed list", "spec: {parts: [{name: door}]}"],
  ["Gadget", "merge", 200, "a value with a default", "spec: {color: null}"],

  [
    "Deployment",
    "strategic",
    200,
    "one container's image",
    "spec: {template: {spec: {containers: [{name: web, image: c}]}}}",
  ],
  [
    "Deployment",
    "strategic",
    200,
    "one more container",
    "spec: {template: {spec: {containers: [{name: b, image: c}]}}}",
  ],
  [
    "Deployment",
    "strategic",
    200,
    "a removed env variable",
    "spec: {template: {spec: {containers: [{name: web, env: [{name: A, $patch: delete}]}]}}}",
  ],
  ["Service", "strategic", 200, "one more port", "spec: {ports: [{port: 81, name: more}, {port: 80}]}"],
  ["ConfigMap", "strategic", 200, "a replaced map", "data: {$patch: replace, x: '1'}"],
  ["Gadget", "strategic", 415, "to a custom resource", "spec: {replicas: 3}"],

  ["ConfigMap", "json", 200, "a value", "[{op: replace, path: /data/a, value: '2'}]"],
  ["ConfigMap", "json", 422, "a test that fails", "[{op: test, path: /data/a, value: '2'}]"],
  ["ConfigMap", "json", 200, "a move", "[{op: move, from: /data/a, path: /data/e}]"],
  ["Deployment", "json", 200, "an item by its index", "[{op: remove, path: /spec/template/spec/containers/0/env/0}]"],
  ["Gadget", "json", 200, "a custom resource", "[{op: add, path: /spec/args/-, value: b}]"],

  ["ConfigMap", "apply", 409, "a conflict", "data: {a: '2'}", { by: "other" }],
  ["ConfigMap", "apply", 200, "by force", "data: {a: '2'}", { by: "other", force: true }],
  ["ConfigMap", "apply", 200, "less than before", "data: {a: '1'}", { by: "ci" }],
  ["Gadget", "apply", 200, "a custom resource", "spec: {replicas: 2}", { by: "other" }],

  ["Deployment", "merge status", 200, "as its controller", "status: {observedGeneration: 1, replicas: 5}"],
  ["Deployment", "merge status", 200, "with more than that", "{spec: {replicas: 1}, metadata: {annotations: {a: b}}}"],
  ["Deployment", "replace status", 200, "whole", "{status: {replicas: 2}, spec.replicas: 1}"],
  [
    "Gadget",
    "merge status",
    200,
    "with more than that",
    "{status: {phase: Bad}, spec: {replicas: 9}, metadata: {labels: {a: b}}}",
  ],
  ["Gadget", "replace status", 200, "whole", "status: {replicas: 1}"],
  ["Gadget", "apply status", 409, "a field that another manager set", "status: {phase: Bad}", { by: "other" }],
  ["ConfigMap", "merge status", 404, "that it doesn't have", "status: {}"],

  ["Deployment", "merge scale", 200, "more replicas", "spec: {replicas: 7}", { by: "keda" }],
  ["Deployment", "merge scale", 200, "the same replicas", "spec: {replicas: 5}"],
  ["Deployment", "json scale", 200, "more replicas", "[{op: replace, path: /spec/replicas, value: 7}]"],
  ["Deployment", "replace scale", 200, "more replicas", "spec.replicas: 7", { by: "hpa" }],
  ["Deployment", "merge scale", 409, "for an older version", "metadata: {resourceVersion: '1'}"],
  ["Gadget", "merge scale", 200, "more replicas", "spec: {replicas: 7}"],
  ["Gadget", "apply scale", 409, "a field that another manager applies", "spec: {replicas: 7}", { by: "other" }],
  [
    "Deployment",
    "apply scale",
    200,
    "a field that another manager set, by force",
    "spec: {replicas: 7}",
    { by: "other", force: true },
  ],
  [
    "Gadget",
    "apply scale",
    500,
    "a field that another manager applies, by force",
    "spec: {replicas: 7}",
    { by: "other", force: true },
  ],
];

const [gadget] = readCrdKinds(value(parse(gadgets)));

beforeAll(() => define(cluster, gadgets));

test.each(rows.map((row, index) => [`${row.slice(0, 4).join(" ")}`, row, index] as const))(
  "%s",
  async (_, [kind, write, code, , body, { by, force = false } = { by: "writer" }], index) => {
    const [how = "", subresource = ""] = write.split(" ");
    if (!isWay(how)) throw new Error(`${how} is no kind of write`);
    const history = JSON.parse(
      JSON.stringify(histories[kind]).replaceAll("NAME", `write-${index}`),
    ) as readonly Write[];
    const [first] = history;
    const object = parse(first !== undefined && "apply" in first ? first.apply : "") as ClusterObject;
    for (const write of history) await playWrite(cluster, write, object);
    const path = await cluster.pathOf(object);
    const address = subresource === "" ? path : `${path}/${subresource}`;
    const before = (await cluster.must({ path })) as ClusterObject;

    const sent =
      how === "replace"
        ? applyChanges((await cluster.must({ path: address })) as ClusterObject, parse(body))
        : bodyOf(body, how, subresource, before);
    const target = targetOf(before);
    const outcome = predictWrite(target, { how, subresource, force, manager: by, body: hidden(sent) });
    const reply = await cluster.request({
      path: address,
      ...{ method: how === "replace" ? "PUT" : "PATCH", body: sent, contentType: contentTypes[how], manager: by },
      query: how === "apply" ? { force: `${force}` } : {},
    });
    expect(reply.status, reply.text).toBe(code);
    if (code >= 300) {
      const { message } = JSON.parse(reply.text) as { message: string };
      const refusal = outcome.verdict === "conflict" ? { ...outcome, code: 409 } : outcome;
      expect(refusal, message).toMatchObject({ code, ...(!unprintable.test(message) && { message }) });
      return;
    }
    const after = (await cluster.must({ path })) as ClusterObject;
    expect(outcome.verdict, JSON.stringify(outcome)).toBe("accepted");
    if (outcome.verdict !== "accepted") return;
    expect(plain(outcome.object)).toEqual(plain(hidden(after)));
    expect(recordsOf(encodeManagedFields(outcome.managedFields))).toEqual(
      recordsOf(valueAt(hidden(after), "metadata", "managedFields")),
    );
  },
);

const contentTypes = {
  replace: "application/json",
  apply: "application/apply-patch+yaml",
  merge: "application/merge-patch+json",
  strategic: "application/strategic-merge-patch+json",
  json: "application/json-patch+json",
} as const;

/** Rejections that quote a Go value or a storage key. */
const unprintable = /unmarshal|Invalid value: [{"m]|StorageError|cannot be handled/;

function isWay(how: string): how is WriteRequest["how"] {
  return Object.hasOwn(contentTypes, how);
}

function applyChanges(live: ClusterObject, changes: Readonly<Record<string, unknown>>): ClusterObject {
  const whole = structuredClone(live);
  for (const [path, value] of Object.entries(changes)) setAt(whole, path.split("."), value ?? undefined);
  return whole;
}

/** An apply must identify its object. */
function bodyOf(
  body: string,
  how: WriteRequest["how"],
  subresource: string,
  { apiVersion, kind, metadata }: ClusterObject,
): unknown {
  if (how !== "apply") return parse(body);
  const named = subresource === "scale" ? { apiVersion: "autoscaling/v1", kind: "Scale" } : { apiVersion, kind };
  return { ...named, metadata: { name: metadata.name }, ...parse(body) };
}

function targetOf(before: ClusterObject): WriteTarget {
  const { apiVersion, kind, metadata } = before;
  const known = findBundledKind(apiVersion, kind) ?? gadget;
  if (known === undefined) throw new Error(`${kind} is not known`);
  const { type, subresources } = known;
  return {
    object: { apiVersion, kind, name: metadata.name },
    live: decodeLiveObject(hidden(before)),
    kind: {
      type,
      typeAt: () => undefined,
      schemaSource: "server",
      subresources,
      resetFields: getResetFields(apiVersion, kind, "", subresources.includes("status")),
    },
  };
}

/** As the product sees it: Secret values are masked, with the same tokens for data and stringData. */
function hidden(object: unknown): Value {
  return maskSecret(value(object), hashWithProcessKey);
}

/** Without the metadata that every write changes. */
function plain(object: Value): unknown {
  const metadata = valueAt(object, "metadata");
  if (!isMap(object) || !isMap(metadata)) return object;
  const kept = [...metadata].filter(([key]) => !["resourceVersion", "generation", "managedFields"].includes(key));
  return JSON.parse(printJson(new Map(object).set("metadata", new Map(kept))));
}

/** Without times, and sorted, because the server sorts by time. */
function recordsOf(list: Value | undefined): readonly string[] {
  if (!isList(list)) return [];
  return list
    .map((entry) => printJson(isMap(entry) ? new Map([...entry].filter(([key]) => key !== "time")) : entry))
    .sort();
}
