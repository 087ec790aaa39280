import { describe, expect, test } from "vitest";
import { capManagers } from "../../../shared/apply/capManagers.ts";
import { formatConflictCause, formatConflictMessage } from "../../../shared/apply/conflictText.ts";
import { extractAppliedConfiguration } from "../../../shared/apply/extractApplied.ts";
import { decodeManagedFields, encodeManagedFields } from "../../../shared/apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { predictUpdate } from "../../../shared/apply/predictUpdate.ts";
import { createWritableFieldFilter, getResetFields } from "../../../shared/apply/resetFields.ts";
import { fromScaleManagedFields, toScaleManagedFields } from "../../../shared/apply/scaleManagedFields.ts";
import { printFieldsV1 } from "../../../shared/fieldpath/fieldsV1.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { emptySet } from "../../../shared/fieldpath/set.ts";
import { findBundledKind, listBundledKinds } from "../../../shared/schema/bundled.ts";
import { deducedType } from "../../../shared/schema/deduced.ts";
import resets from "../../../shared/schema/resetFields.json" with { type: "json" };
import { parseFieldsV1 } from "../../support/fieldsV1.ts";
import { live, owners, owns, value } from "./object.ts";

const configMap = (data: unknown, metadata: object = {}) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "c", ...metadata },
  data,
});
const configMapType = findBundledKind("v1", "ConfigMap")?.type ?? deducedType;

describe("decoding", () => {
  const entry = { manager: "m", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1: {} };

  test.each<[string, unknown, string]>([
    ["operation", { ...entry, operation: "Patch" }, "operation must be `Apply` or `Update`"],
    ["version", { ...entry, apiVersion: "" }, "apiVersion must not be empty"],
    ["no fieldsType", { ...entry, fieldsType: undefined }, "missing fieldsType in managed fields entry 0"],
    [
      "unknown fieldsType",
      { ...entry, fieldsType: "FieldsV2" },
      'invalid fieldsType "FieldsV2" in managed fields entry 0',
    ],
    ["fields", { ...entry, fieldsV1: { "f:a": 1 } }, "error decoding versioned set from m: expected an object or null"],
    ["no entry", 5, "operation must be `Apply` or `Update`"],
  ])("%s", (_, wrong, problem) => {
    expect(decodeManagedFields(value({ metadata: { managedFields: [wrong] } }))).toEqual({
      entries: [],
      problems: [problem],
    });
  });

  test("the later of a manager's duplicate entries wins", () => {
    const { entries } = decodeManagedFields(
      value({ metadata: { managedFields: [entry, { ...entry, apiVersion: "v2" }] } }),
    );
    expect(entries.map(({ apiVersion }) => apiVersion)).toEqual(["v2"]);
  });

  test.each([null, {}, { metadata: null }, { metadata: { managedFields: null } }])("no entries: %j", (object) => {
    expect(decodeManagedFields(value(object))).toEqual({ entries: [], problems: [] });
  });
});

test("encoding sorts Apply entries first, then by time, manager, version and subresource", () => {
  const at = (who: string, time: string | undefined): ManagedFieldsEntry => ({ ...owns(who, '{"f:a":{}}'), time });
  const entries = [
    at("u=Update", "2026-01-01T00:00:00Z"),
    at("b", "2026-01-02T00:00:00Z"),
    at("a", "2026-01-02T00:00:00Z"),
    at("new", undefined),
    at("old", "1969-01-02T00:00:00Z"),
    at("s=Update/status", undefined),
  ];
  const encoded = encodeManagedFields(entries);
  expect(
    owners(decodeManagedFields(new Map([["metadata", new Map([["managedFields", encoded ?? null]])]])).entries).map(
      (line) => line.split(" ")[0],
    ),
  ).toEqual(["old", "new", "a", "b", "s=Update/status", "u=Update"]);
  expect(printJson(encodeManagedFields([at("a", "2026-01-02T00:00:00Z")]) ?? null)).toBe(
    '[{"apiVersion":"v1","fieldsType":"FieldsV1","fieldsV1":{"f:a":{}},"manager":"a","operation":"Apply","time":"2026-01-02T00:00:00Z"}]',
  );
  expect(encodeManagedFields([])).toBeUndefined();
});

test("a conflict is printed as the server's cause and message", () => {
  const conflict = { manager: owns("hpa=Update/scale", "{}", "apps/v1"), path: fieldPath("spec", "replicas") };
  expect(formatConflictCause(conflict)).toEqual({
    message: 'conflict with "hpa" with subresource "scale" using apps/v1',
    field: ".spec.replicas",
  });
  expect(formatConflictMessage([conflict])).toContain("1 conflict: ");
});

describe("reset fields", () => {
  test.each<[string, string, string, boolean, string]>([
    ["apps/v1", "Deployment", "", true, '{"f:status":{}}'],
    ["apps/v1", "Deployment", "status", true, '{"f:metadata":{"f:labels":{}},"f:spec":{}}'],
    ["v1", "ConfigMap", "", false, "{}"],
    ["v1", "Pod", "status", true, '{"f:metadata":{"f:deletionTimestamp":{},"f:ownerReferences":{}},"f:spec":{}}'],
    ["certificates.k8s.io/v1", "CertificateSigningRequest", "", true, '{"f:spec":{},"f:status":{}}'],
    [
      "certificates.k8s.io/v1",
      "CertificateSigningRequest",
      "approval",
      true,
      '{"f:spec":{},"f:status":{"f:certificate":{}}}',
    ],
    ["certificates.k8s.io/v1", "PodCertificateRequest", "status", true, '{"f:metadata":{},"f:spec":{}}'],
    ["__proto__", "constructor", "", false, "{}"],
    ["storage.k8s.io/v1", "VolumeAttachment", "status", true, '{"f:metadata":{},"f:spec":{}}'],
    ["example.dev/v1", "Widget", "", true, '{"f:status":{}}'],
    ["example.dev/v1", "Widget", "", false, "{}"],
    ["example.dev/v1", "Widget", "status", true, '{"f:metadata":{},"f:spec":{}}'],
    ["apps/v1", "Deployment", "scale", true, "{}"],
  ])("%s %s %j (status: %s)", (apiVersion, kind, subresource, hasStatus, reset) => {
    expect(printFieldsV1(getResetFields(apiVersion, kind, subresource, hasStatus))).toBe(reset);
  });

  test("are known for every built-in kind and each subresource that accepts an apply", () => {
    const unknown = listBundledKinds().flatMap(({ apiVersion, kind }) => {
      const row = new Map(Object.entries(resets.kinds)).get(`${apiVersion} ${kind}`);
      const endpoints = (findBundledKind(apiVersion, kind)?.subresources ?? []).filter((name) =>
        ["status", "approval"].includes(name),
      );
      return ["", ...endpoints]
        .filter((name) => row === undefined || !Object.hasOwn(row, name))
        .map((name) => `${apiVersion} ${kind} ${name}`);
    });
    expect(unknown).toEqual([]);
  });

  test("resizing a pod takes resources only", () => {
    const { set } = parseFieldsV1(
      '{"f:metadata":{},"f:spec":{"f:containers":{"k:{\\"name\\":\\"a\\"}":{".":{},"f:image":{},"f:resources":{"f:limits":{}}}}}}',
    );
    expect(printFieldsV1(createWritableFieldFilter("Pod", "resize", emptySet)(set))).toBe(
      '{"f:spec":{"f:containers":{"k:{\\"name\\":\\"a\\"}":{".":{},"f:resources":{"f:limits":{}}}}}}',
    );
  });
});

describe("an Update operation", () => {
  const write = (before: ReturnType<typeof live> | undefined, object: unknown, manager: string) =>
    owners(
      predictUpdate({
        live: before,
        object: value(object),
        type: configMapType,
        manager,
        subresource: "",
        resetFields: emptySet,
        time: "2027-01-01T00:00:00Z",
      }),
    );

  test("a create owns all fields, including parent maps", () => {
    expect(write(undefined, configMap({ a: "1" }), "ci")).toEqual(['ci=Update {"f:data":{".":{},"f:a":{}}}']);
  });

  test("a changed value moves to the writer, an equal one does not, and a removed one loses its owners", () => {
    const before = live(configMap({ a: "1", b: "1", c: "1" }), owns("me", '{"f:data":{"f:a":{},"f:b":{},"f:c":{}}}'));
    expect(write(before, configMap({ a: "2", b: "1" }), "edit")).toEqual([
      'me {"f:data":{"f:b":{}}}',
      'edit=Update {"f:data":{"f:a":{}}}',
    ]);
  });

  test("an object without managedFields gets none", () => {
    expect(write(live(configMap({ a: "1" })), configMap({ a: "2" }), "edit")).toEqual([]);
  });

  test.each([[[]], [[{}]]])("sending %j clears managedFields", (managedFields) => {
    const before = live(configMap({ a: "1" }), owns("me", '{"f:data":{"f:a":{}}}'));
    expect(write(before, configMap({ a: "2" }, { managedFields }), "edit")).toEqual([]);
  });

  test("a write that violates the schema leaves managedFields unchanged, but can clear them", () => {
    const before = live(configMap({ a: "1" }), owns("me", '{"f:data":{"f:a":{}}}'));
    expect(write(before, configMap({ a: 2 }), "edit")).toEqual(['me {"f:data":{"f:a":{}}}']);
    expect(write(before, configMap({ a: 2 }, { managedFields: [] }), "edit")).toEqual([]);
    expect(write(undefined, configMap({ a: 2 }), "edit")).toEqual([]);
  });

  test("unreadable managedFields in the request are ignored", () => {
    const before = live(configMap({ a: "1" }), owns("me", '{"f:data":{"f:a":{}}}'));
    expect(write(before, configMap({ a: "1" }, { managedFields: [{ operation: "x" }] }), "edit")).toEqual([
      'me {"f:data":{"f:a":{}}}',
    ]);
  });
});

describe("at most ten Update entries", () => {
  const many = (count: number, versions: number) =>
    Array.from({ length: count }, (_, i) => ({
      ...owns(`u${i}=Update`, `{"f:x${i}":{}}`, `v${i % versions}`),
      time: `2026-01-02T03:04:${String(i).padStart(2, "0")}Z`,
    }));

  test("ten entries are kept", () => {
    expect(capManagers(many(10, 1))).toHaveLength(10);
  });

  test("the oldest merge into ancient-changes, with the newer time", () => {
    const capped = capManagers(many(12, 1));
    expect(capped).toHaveLength(10);
    expect(capped.find(({ manager }) => manager === "ancient-changes")).toMatchObject({
      time: "2026-01-02T03:04:02Z",
      subresource: "",
    });
    expect(owners(capped)).toContain('ancient-changes=Update {"f:x0":{},"f:x1":{},"f:x2":{}}');
  });

  test("different API versions are never merged, even above the cap", () => {
    expect(capManagers(many(12, 12))).toHaveLength(12);
    expect(
      capManagers(many(12, 2))
        .map(({ manager }) => manager)
        .filter((name) => name === "ancient-changes"),
    ).toHaveLength(2);
  });

  test.each([
    ["is the oldest absorbs the others", "2025-01-01T00:00:00Z", ["ancient-changes x0,x1,x9"], ["u2"]],
    ["is newer: takes all but the oldest", "2026-12-01T00:00:00Z", ["ancient-changes x1,x2,x9"], ["u0", "u3"]],
    ["sorts between the merged entries is lost", "2026-01-02T03:04:01.5Z", ["ancient-changes x0,x1"], ["u2"]],
  ])("an existing ancient-changes entry that %s", (_, time, buckets, next) => {
    const bucket = { ...owns("ancient-changes=Update", '{"f:x9":{}}', "v0"), time };
    const capped = capManagers([...many(11, 1), bucket]);
    const names = capped.map(({ manager }) => manager);
    expect(capped).toHaveLength(10);
    expect(
      capped
        .filter(({ manager }) => manager === "ancient-changes")
        .map(
          ({ manager, fields }) =>
            `${manager} ${fields.members.map((member) => (member.kind === "field" ? member.name : "")).join()}`,
        ),
    ).toEqual(buckets);
    expect(names).toEqual(expect.arrayContaining(next));
  });

  test("Apply entries do not count", () => {
    expect(capManagers([...many(10, 1), owns("me", '{"f:a":{}}')])).toHaveLength(11);
  });
});

describe("scale", () => {
  const paths = new Map([
    ["apps/v1", fieldPath("spec", "replicas")],
    ["apps/v0", null],
  ]);
  const parent = [
    owns("me", '{"f:spec":{"f:paused":{},"f:replicas":{}}}', "apps/v1"),
    owns("other", '{"f:spec":{"f:paused":{}}}', "apps/v0"),
    owns("lost", '{"f:spec":{"f:replicas":{}}}', "apps/v9"),
  ];

  test("the owner of replicas owns them in the Scale too", () => {
    expect(toScaleManagedFields(parent, paths).map(({ apiVersion, manager }) => [manager, apiVersion])).toEqual([
      ["me", "autoscaling/v1"],
    ]);
  });

  test("a new owner takes the replicas from the parent's", () => {
    const scale = [owns("hpa=Update/scale", '{"f:spec":{"f:replicas":{}}}', "autoscaling/v1")];
    const after = fromScaleManagedFields(parent, scale, paths, "apps/v1");
    expect(owners(after)).toEqual([
      'me {"f:spec":{"f:paused":{}}}',
      'other {"f:spec":{"f:paused":{}}}',
      'hpa=Update/scale {"f:spec":{"f:replicas":{}}}',
    ]);
    expect(after.at(-1)).toMatchObject({ apiVersion: "apps/v1", time: undefined });
  });

  test("an applier that still owns replicas keeps its entry", () => {
    expect(owners(fromScaleManagedFields(parent, toScaleManagedFields(parent, paths), paths, "apps/v1"))[0]).toBe(
      'me {"f:spec":{"f:paused":{},"f:replicas":{}}}',
    );
  });
});

describe("extracting a manager's fields", () => {
  const service = findBundledKind("v1", "Service")?.type ?? deducedType;
  const object = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "s", labels: { a: "b" } },
    spec: { type: "ClusterIP", ports: [{ port: 80, protocol: "TCP", targetPort: 8080 }] },
  };
  const record = owns(
    "me",
    '{"f:metadata":{"f:labels":{"f:a":{}}},"f:spec":{"f:ports":{"k:{\\"port\\":80,\\"protocol\\":\\"TCP\\"}":{".":{},"f:port":{}}}}}',
  );

  test("includes the object's identity", () => {
    const { value: applied } = extractAppliedConfiguration(live(object, record), "me", "", service);
    expect(printJson(applied ?? null)).toBe(
      '{"apiVersion":"v1","kind":"Service","metadata":{"labels":{"a":"b"},"name":"s"},"spec":{"ports":[{"port":80}]}}',
    );
  });

  test("an unknown manager gives nothing", () => {
    expect(extractAppliedConfiguration(live(object, record), "you", "", service)).toEqual({
      value: undefined,
      problems: [],
    });
  });

  test("a schema violation is reported", () => {
    expect(extractAppliedConfiguration(live({ ...object, x: 1 }, record), "me", "", service).problems).toHaveLength(1);
  });
});
