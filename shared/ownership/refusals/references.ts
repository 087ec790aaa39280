/**
 * The table of references between objects: what an object needs, and what it offers. Findings and navigation both read
 * it.
 */

import { asMap, isList, isMap, listAt, listScalars, stringAt, type Value, valueAt } from "../../fieldpath/value.ts";
import { getOrCompute } from "../../util/collections.ts";

/** An object as a reference names it. `pointer` is the JSON pointer of the field that holds the name. */
export interface Target {
  readonly kind: string;
  /** Undefined for the namespace of the object that names the target. */
  readonly namespace: string | undefined;
  readonly name: string;
  readonly pointer: string;
}

export interface Reference extends Target {
  readonly apiVersion: string;
  readonly user: "pod" | "route" | "autoscaler" | "flux";
  /** The key or port that the target must have. */
  readonly part: { readonly name: string; readonly pointer: string } | undefined;
  /** Set if the object works without the target. */
  readonly isOptional: boolean;
  /**
   * Set if rendering reads the target, as for `valuesFrom`. The renderer then reports a target that is already missing.
   */
  readonly isBuildInput: boolean;
}

/**
 * An object that a manifest provides for others to refer to: the manifest's own object, or one that a controller
 * creates from it, such as the Secret of a Certificate.
 */
export interface OfferedObject extends Target {
  /**
   * The object's data keys, or the numbers and names of its ports. Undefined if they are unknown, so that any key or
   * port may exist.
   */
  readonly parts?: { readonly names: readonly string[]; readonly pointer: string } | undefined;
  /** Set if the object stays in the cluster after the manifest that provides it is deleted. */
  readonly isKept?: boolean;
  /** The `creationPolicy` of an ExternalSecret that does not create the Secret. It may add keys to one that exists. */
  readonly nonCreatingPolicy?: string;
}

interface Row {
  /** The path to the maps that hold a reference. `*` stands for each item of a list. */
  readonly at: string;
  /**
   * The kind of the referenced object. If `isTyped` is set, this is only a default, and the reference may have its own
   * `kind` and `namespace` fields.
   */
  readonly kind?: string;
  readonly isTyped?: true;
  readonly name?: string;
  /** The fields of the reference that can name a key or port of the target. The first one that is set counts. */
  readonly parts?: readonly string[];
  readonly defaultPart?: string;
  readonly isOptional?: true;
  readonly isBuildInput?: true;
  /** The row is skipped if this other field is set, as `serviceAccount` is if `serviceAccountName` is set. */
  readonly unless?: string;
}

const containerRows: readonly Row[] = [
  { at: "env/*/valueFrom/configMapKeyRef", kind: "ConfigMap", parts: ["key"] },
  { at: "env/*/valueFrom/secretKeyRef", kind: "Secret", parts: ["key"] },
  { at: "envFrom/*/configMapRef", kind: "ConfigMap" },
  { at: "envFrom/*/secretRef", kind: "Secret" },
];
const podRows: readonly Row[] = [
  ...["containers", "initContainers"].flatMap((list) => below(`${list}/*`, containerRows)),
  { at: "", kind: "ServiceAccount", name: "serviceAccountName" },
  { at: "", kind: "ServiceAccount", name: "serviceAccount", unless: "serviceAccountName" },
  { at: "imagePullSecrets/*", kind: "Secret", isOptional: true },
  { at: "volumes/*/configMap", kind: "ConfigMap", parts: ["items/*/key"] },
  { at: "volumes/*/secret", kind: "Secret", name: "secretName", parts: ["items/*/key"] },
  { at: "volumes/*/projected/sources/*/configMap", kind: "ConfigMap", parts: ["items/*/key"] },
  { at: "volumes/*/projected/sources/*/secret", kind: "Secret", parts: ["items/*/key"] },
  { at: "volumes/*/persistentVolumeClaim", kind: "PersistentVolumeClaim", name: "claimName" },
];
const ingressRows: readonly Row[] = [
  { at: "spec/defaultBackend/service", kind: "Service", parts: ["port/number", "port/name"] },
  { at: "spec/rules/*/http/paths/*/backend/service", kind: "Service", parts: ["port/number", "port/name"] },
  { at: "spec/tls/*", kind: "Secret", name: "secretName", isOptional: true },
];
const fluxRows = (kind: string): readonly Row[] => [
  { at: "spec/dependsOn/*", kind, isTyped: true },
  ...["spec/sourceRef", "spec/chartRef", "spec/chart/spec/sourceRef"].map((at): Row => ({ at, isTyped: true })),
  { at: "spec/valuesFrom/*", isTyped: true, isBuildInput: true, parts: ["valuesKey"], defaultPart: "values.yaml" },
  { at: "spec/postBuild/substituteFrom/*", isTyped: true, isBuildInput: true },
];

/** Each entry has the category of the referring object, a pattern for its "group/Kind", and its reference fields. */
const table: readonly (readonly [Reference["user"], RegExp, readonly Row[]])[] = [
  ["pod", /^\/Pod$/, below("spec", podRows)],
  [
    "pod",
    /^(?:apps\/(?:Deployment|\w{1,8}Set)|batch\/Job|argoproj\.io\/Rollout)$/,
    below("spec/template/spec", podRows),
  ],
  ["pod", /^batch\/CronJob$/, below("spec/jobTemplate/spec/template/spec", podRows)],
  ["route", /^networking\.k8s\.io\/Ingress$/, ingressRows],
  [
    "route",
    /^gateway\.networking\.k8s\.io\/[A-Z]{3,4}Route$/,
    [{ at: "spec/rules/*/backendRefs/*", kind: "Service", isTyped: true, parts: ["port"] }],
  ],
  ["route", /^route\.openshift\.io\/Route$/, [{ at: "spec/to", kind: "Service" }]],
  [
    "autoscaler",
    /^(?:autoscaling\/HorizontalPodAutoscaler|keda\.sh\/ScaledObject)$/,
    [{ at: "spec/scaleTargetRef", kind: "Deployment", isTyped: true }],
  ],
  ["autoscaler", /^autoscaling\.k8s\.io\/VerticalPodAutoscaler$/, [{ at: "spec/targetRef", isTyped: true }]],
  ["flux", /^kustomize\.toolkit\.fluxcd\.io\/Kustomization$/, fluxRows("Kustomization")],
  ["flux", /^helm\.toolkit\.fluxcd\.io\/HelmRelease$/, fluxRows("HelmRelease")],
];

/**
 * The Secrets that controllers make, by the kind of their source. The first of the fields that is set names the Secret.
 */
const secretNameFieldsByKind: ReadonlyMap<string, readonly string[]> = new Map([
  ["ExternalSecret", ["spec/target/name", "metadata/name"]],
  ["SealedSecret", ["metadata/name"]],
  ["Certificate", ["spec/secretName"]],
]);

/** What every namespace gets from Kubernetes or from a common add-on. */
const builtInTargetPattern =
  /^(?:ServiceAccount default|ConfigMap (?:kube-root-ca\.crt|openshift-service-ca\.crt|istio-ca-root-cert))$/;

const claimTemplateNames = "spec/volumeClaimTemplates/*/metadata/name";

function below(prefix: string, rows: readonly Row[]): readonly Row[] {
  return rows.map((row) => ({ ...row, at: row.at === "" ? prefix : `${prefix}/${row.at}` }));
}

function findTableEntry(apiVersion: string, kind: string): (typeof table)[number] | undefined {
  const groupKind = `${apiVersion.slice(0, Math.max(0, apiVersion.indexOf("/")))}/${kind}`;
  return table.find(([, pattern]) => pattern.test(groupKind));
}

/** Whether objects of this kind refer to other objects, or offer keys, ports or a generated Secret. */
export function hasLinks({ apiVersion, kind }: { readonly apiVersion: string; readonly kind: string }): boolean {
  return (
    ["ConfigMap", "Secret", "Service"].includes(kind) ||
    secretNameFieldsByKind.has(kind) ||
    !!findTableEntry(apiVersion, kind)
  );
}

/** What a manifest refers to and offers. It takes much less memory than the parsed manifest. */
export interface ManifestLinks {
  readonly references: readonly Reference[];
  readonly offers: readonly OfferedObject[];
  readonly requestedNames: readonly string[];
  readonly isReplicated: boolean;
}

/**
 * Extracts what a manifest refers to and what it provides. Computing `requestedNames` scans the whole spec, so that
 * list stays empty unless `mayChange` is true.
 */
export function readManifestLinks(manifest: Value, mayChange: boolean): ManifestLinks {
  return {
    references: listReferences(manifest),
    offers: listOffers(manifest),
    requestedNames: mayChange ? listRequestedNames(manifest) : [],
    isReplicated: isReplicated(manifest),
  };
}

export interface SelectedField {
  readonly value: Value;
  readonly pointer: string;
}

/** Caches each path of the reference tables split into steps, since every object is searched for the same paths. */
const stepsByPath = new Map<string, readonly string[]>();

/** Lists the fields at a path such as "spec/ports/*". */
export function selectFields(root: Value, path: string, rootPointer = ""): readonly SelectedField[] {
  const fields: SelectedField[] = [];
  collectFields(
    root,
    getOrCompute(stepsByPath, path, () => path.split("/")),
    [rootPointer],
    fields,
  );
  return fields;
}

/**
 * Adds to `fields` the values that match the path `steps`. `segments` holds the root's JSON pointer, followed by the
 * steps taken so far. The segments are joined into a pointer only for a match, since most paths match nothing.
 */
function collectFields(
  value: Value,
  steps: readonly string[],
  segments: (string | number)[],
  fields: SelectedField[],
): void {
  const step = steps[segments.length - 1];
  if (step === undefined) fields.push({ value, pointer: segments.join("/") });
  else if (step !== "*") {
    const child = isMap(value) ? (value.get(step) ?? null) : null;
    if (child === null) return;
    segments.push(step);
    collectFields(child, steps, segments, fields);
    segments.pop();
  } else if (isList(value))
    for (let index = 0; index < value.length; index++) {
      segments.push(index);
      collectFields(value[index] as Value, steps, segments, fields);
      segments.pop();
    }
}

/**
 * Reads an object's name from a field. Undefined for text that cannot be a name, such as a placeholder or an encrypted
 * value.
 */
function readName(value: Value | undefined): string | undefined {
  const text = typeof value === "string" || typeof value === "number" || typeof value === "bigint" ? String(value) : "";
  return /^[\w.-]{1,253}$/.test(text) ? text : undefined;
}

/** The spec of the pods that a workload runs. Undefined for any other kind. */
export function readPodSpec(object: Value): Value | undefined {
  const [user] = findTableEntry(stringAt(object, "apiVersion") ?? "", stringAt(object, "kind") ?? "") ?? [];
  if (user !== "pod") return undefined;
  const owner = valueAt(object, "spec", "jobTemplate") ?? object;
  return valueAt(owner, "spec", "template", "spec") ?? valueAt(owner, "spec");
}

export function listReferences(object: Value): readonly Reference[] {
  const apiVersion = stringAt(object, "apiVersion") ?? "";
  const ownKind = stringAt(object, "kind") ?? "";
  const [user, , rows] = findTableEntry(apiVersion, ownKind) ?? [];
  if (user === undefined || rows === undefined) return [];
  const isIdle = valueAt(object, "spec", "suspend") === true || readName(valueAt(object, "spec", "replicas")) === "0";
  return rows.flatMap((row) =>
    selectFields(object, row.at).flatMap(({ value, pointer }): readonly Reference[] => {
      if (row.unless !== undefined && stringAt(value, row.unless)) return [];
      const readTyped = (field: string): string | undefined => (row.isTyped && stringAt(value, field)) || undefined;
      const name = readName(valueAt(value, row.name ?? "name"));
      const kind = readTyped("kind") ?? row.kind;
      const namespace = readTyped("namespace");
      if (name === undefined || readName(kind) === undefined || kind === undefined || readTyped("group") !== undefined)
        return [];
      if (readName(namespace) !== namespace || builtInTargetPattern.test(`${kind} ${name}`)) return [];
      const parts = (row.parts ?? []).flatMap((path) => selectFields(value, path, pointer));
      if (parts.length === 0 && row.defaultPart !== undefined)
        parts.push({ value: row.defaultPart, pointer: `${pointer}/name` });
      // With this port name, the AWS load balancer controller takes the backend from an annotation, not from a Service.
      if (parts[0]?.value === "use-annotation") return [];
      const reference = {
        user,
        kind,
        namespace,
        name,
        pointer: `${pointer}/${row.name ?? "name"}`,
        apiVersion: kind === ownKind ? apiVersion : (readTyped("apiVersion") ?? getUsualApiVersion(user, kind)),
        isOptional:
          isIdle || row.isOptional === true || valueAt(value, "optional") === true || isUnused(object, pointer, value),
        isBuildInput: row.isBuildInput === true,
      };
      const namedParts = parts
        .filter((part) => readName(part.value) !== undefined)
        .map((part) => ({ name: String(part.value), pointer: part.pointer }));
      return namedParts.length === 0
        ? [{ ...reference, part: undefined }]
        : namedParts.map((part) => ({ ...reference, part }));
    }),
  );
}

function getUsualApiVersion(user: Reference["user"], kind: string): string {
  if (user === "autoscaler") return "apps/v1";
  return user === "flux" && kind !== "ConfigMap" && kind !== "Secret" ? "source.toolkit.fluxcd.io/v1" : "v1";
}

/**
 * Whether a reference has no effect: a route's backend with weight 0, or a volume that no container mounts. An
 * unmounted PersistentVolumeClaim still counts, because the scheduler waits for it.
 */
function isUnused(object: Value, pointer: string, reference: Value): boolean {
  const [podPath = "", volumePath] = pointer.slice(1).split("/volumes/");
  if (volumePath === undefined) return readName(valueAt(reference, "weight")) === "0";
  const pod = selectFields(object, podPath)[0]?.value;
  const volumeName = stringAt(listAt(pod, "volumes")[Number.parseInt(volumePath, 10)], "name");
  // A StatefulSet's claim template replaces the volume of its name.
  if (selectFields(object, claimTemplateNames).some(({ value }) => value === volumeName)) return true;
  if (pointer.endsWith("Claim")) return false;
  const containers = [...listAt(pod, "containers"), ...listAt(pod, "initContainers")];
  return !containers.some((container) =>
    listAt(container, "volumeMounts").some((mount) => stringAt(mount, "name") === volumeName),
  );
}

export function listOffers(object: Value): readonly OfferedObject[] {
  const kind = stringAt(object, "kind") ?? "";
  const toOffer = (
    offeredKind: string,
    paths: readonly string[],
    facts: Omit<OfferedObject, keyof Target>,
  ): readonly OfferedObject[] => {
    const [field] = paths.flatMap((path) => selectFields(object, path));
    const name = readName(field?.value);
    return field && name ? [{ kind: offeredKind, namespace: undefined, name, pointer: field.pointer, ...facts }] : [];
  };
  const ownOffer = toOffer(kind, ["metadata/name"], { parts: readParts(object) });
  const secretNameFields = secretNameFieldsByKind.get(kind);
  if (secretNameFields === undefined) return ownOffer;
  // cert-manager leaves its Secret behind, and so does an ExternalSecret that does not own it.
  const policy = stringAt(object, "spec", "target", "creationPolicy") ?? "Owner";
  const isKept = kind === "Certificate" || policy !== "Owner";
  return [
    ...ownOffer,
    ...toOffer("Secret", secretNameFields, {
      isKept,
      parts: isKept ? undefined : readMadeKeys(object),
      ...((policy === "Merge" || policy === "None") && { nonCreatingPolicy: policy }),
    }),
  ];
}

function readParts(object: Value): OfferedObject["parts"] {
  const kind = stringAt(object, "apiVersion") === "v1" ? stringAt(object, "kind") : undefined;
  if (kind === "Service" && stringAt(object, "spec", "type") !== "ExternalName") {
    const ports = ["port", "name"].flatMap((field) =>
      selectFields(object, `spec/ports/*/${field}`).map(({ value }) => readName(value)),
    );
    return ports.includes(undefined) ? undefined : { names: ports.map(String), pointer: "/spec/ports" };
  }
  if ((kind !== "ConfigMap" && kind !== "Secret") || stringAt(object, "type") === "kubernetes.io/service-account-token")
    return undefined;
  // A generator, replicator or injector adds keys where a label or an annotation asks for that.
  const isFilled = hasMetadataKey(valueAt(object, "metadata"), /generat|replicate-from|reflects|inject/);
  return isFilled ? undefined : readKeys(object, ["data", "stringData", "binaryData"]);
}

function hasMetadataKey(metadata: Value | undefined, pattern: RegExp): boolean {
  return ["labels", "annotations"].some((section) =>
    [...asMap(valueAt(metadata, section) ?? null).keys()].some((key) => pattern.test(key)),
  );
}

/**
 * Returns the keys of the Secret that a controller creates from a SealedSecret or an ExternalSecret. Undefined if the
 * manifest does not list all of the keys.
 */
function readMadeKeys(object: Value): OfferedObject["parts"] {
  const has = (path: string): boolean => selectFields(object, path).length > 0;
  if (stringAt(object, "kind") === "SealedSecret") {
    const isPatch = [object, valueAt(object, "spec", "template")].some((one) =>
      stringAt(one, "metadata", "annotations", "sealedsecrets.bitnami.com/patch"),
    );
    return isPatch || has("spec/data") ? undefined : readKeys(object, ["spec/encryptedData", "spec/template/data"]);
  }
  const names = listAt(object, "spec", "data").map((entry) => readName(valueAt(entry, "secretKey")));
  const isOpen = has("spec/dataFrom") || has("spec/target/template") || names.length === 0 || names.includes(undefined);
  return isOpen ? undefined : { names: names.map(String), pointer: "/spec/data" };
}

function readKeys(object: Value, paths: readonly string[]): OfferedObject["parts"] {
  const maps = paths.flatMap((path) => selectFields(object, path));
  const names = maps.flatMap(({ value }) => (isMap(value) ? [...value.keys()] : []));
  // An object without keys is probably filled by a controller, so its keys count as unknown.
  return maps[0] && names.length > 0 ? { names, pointer: maps[0].pointer } : undefined;
}

/** Kinds whose controllers make nothing that another object refers to. */
const passiveKindPattern = /(?:Monitor|Rule|Route|Middleware|Policy|Autoscaler|ScaledObject|Repository|Definition)$/;

/**
 * Whether this is a custom resource whose operator is unknown, and may create other objects that are named after it.
 */
export function isOperated({ apiVersion, kind }: { readonly apiVersion: string; readonly kind: string }): boolean {
  return (
    /\.\w{1,63}(?<!\.k8s\.io)\//.test(apiVersion) && !passiveKindPattern.test(kind) && !secretNameFieldsByKind.has(kind)
  );
}

const jobPaths = ["containers", "initContainers"].flatMap((list) =>
  ["args", "command", "env/*/value"].map((field) => `spec/template/spec/${list}/*/${field}`),
);
const requestPathsByKind: ReadonlyMap<string, readonly string[]> = new Map([
  ["Ingress", ["spec/tls/*/secretName"]],
  ["Job", jobPaths],
  ["CronJob", jobPaths.map((path) => `spec/jobTemplate/${path}`)],
]);

const maxNamedClaims = 100;

/**
 * Lists the words in an object that may be names of objects that it causes to be created, in ways that the reference
 * table does not cover. The words come from a custom resource's spec, a Job's arguments or script, a StatefulSet's
 * claim templates, and annotations such as OpenShift's request for a serving certificate.
 */
export function listRequestedNames(object: Value): readonly string[] {
  const key = { apiVersion: stringAt(object, "apiVersion") ?? "", kind: stringAt(object, "kind") ?? "" };
  const annotations = valueAt(object, "metadata", "annotations");
  const requests = isMap(annotations)
    ? [...annotations].flatMap(([name, value]) => (/secret|config-?map/i.test(name) ? value : []))
    : [];
  const fields = (isOperated(key) ? ["spec"] : (requestPathsByKind.get(key.kind) ?? [])).flatMap((path) =>
    selectFields(object, path),
  );
  const files = key.kind === "ConfigMap" ? listScalars(valueAt(object, "data")) : [];
  const scripts = files.filter((text) => /\bcreate (?:secret|configmap|cm) /.test(String(text)));
  const length = Math.min(Number(readName(valueAt(object, "spec", "replicas"))) || 1, maxNamedClaims);
  const claims = selectFields(object, claimTemplateNames).flatMap(({ value }) =>
    Array.from({ length }, (_, ordinal) => `${readName(value)}-${stringAt(object, "metadata", "name")}-${ordinal}`),
  );
  const texts = [...requests, ...scripts, ...claims, ...fields.map(({ value }) => value)].flatMap(listScalars);
  return [...new Set(texts.flatMap((text) => String(text).match(/[a-z0-9][a-z0-9.-]*/g) ?? []))];
}

/** Whether a replicator copies what the object offers to other namespaces, also to those that are created later. */
function isReplicated(object: Value): boolean {
  return ["metadata", "spec/secretTemplate", "spec/template/metadata", "spec/target/template/metadata"]
    .flatMap((path) => selectFields(object, path))
    .some(({ value }) => hasMetadataKey(value, /reflection-auto-enabled|replicate-to|^kubed\./));
}
