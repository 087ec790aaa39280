/**
 * Fields of a manifest that hold only a placeholder, because something in the cluster fills them in: a certificate authority, the rules of an
 * aggregated ClusterRole, an allocated address or port.
 * Invariant: a certificate authority that the user really set is no placeholder, unless an annotation asks for injection.
 */
import type { ManagerIdentity } from "../apply/model.ts";
import { type FieldPath, field, fieldPath } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { isMap, type Value, valueAt } from "../fieldpath/value.ts";
import { listParts, typeAtPath } from "../typed/atPath.ts";
import { findKnownManager } from "./managers.ts";
import { memoize } from "./memoize.ts";
import type { Snapshot } from "./snapshot.ts";

/** A field, and what fills it in. */
export interface InjectedField {
  readonly path: FieldPath;
  readonly filledBy: string;
}

/** A field of the manifest that the server, a controller or an injector fills in once the object is there, on every cluster. */
interface FilledField extends InjectedField {
  /** The value is equivalent to omitting the field. */
  readonly empty: boolean;
  /** The manifest requests the injection. */
  readonly isRequested: boolean;
  /** The value is a placeholder. Unless injection is requested, only an obvious dummy value counts as one. */
  readonly placeholder: boolean;
}

/** The placeholders of built-in kinds. */
export function findInjectedPlaceholders(snapshot: Snapshot): readonly InjectedField[] {
  return [...filledFields(snapshot).values()].filter(({ placeholder }) => placeholder);
}

/**
 * Whether omitting the field creates the same object once injection has run. `owners`: the live field's managers, which can reveal an
 * injector that the manifest does not request.
 */
export function isFilledAnyway(snapshot: Snapshot, path: FieldPath, owners: readonly ManagerIdentity[]): boolean {
  const found = filledFields(snapshot).get(printPath(path));
  return found !== undefined && (found.empty || found.isRequested || owners.some((owner) => findKnownManager(owner)?.kind === "injector"));
}

/** The injected fields, keyed by printed path. */
const filledFields: (snapshot: Snapshot) => ReadonlyMap<string, FilledField> = memoize(
  (snapshot) => new Map(findFilled(snapshot).map((found) => [printPath(found.path), found])),
);

function findFilled(snapshot: Snapshot): readonly FilledField[] {
  const { value, kind } = snapshot.object;
  switch (kind) {
    case "ClusterRole":
      if (!isMap(valueAt(value, "aggregationRule")) || valueAt(value, "rules") === undefined) return [];
      return [{ path: fieldPath("rules"), filledBy: aggregation, empty: false, isRequested: true, placeholder: true }];
    case "Service":
      return [
        ...(valueAt(value, "spec", "clusterIP") === "" ? [createAllocatedField(fieldPath("spec", "clusterIP"))] : []),
        ...findEmptyNodePorts(snapshot),
      ];
    case "ValidatingWebhookConfiguration":
    case "MutatingWebhookConfiguration":
      return listKeyedItems(snapshot, "webhooks").flatMap(({ path, item }) => findCaBundle(value, item, path, ["clientConfig"]));
    case "CustomResourceDefinition":
      return findCaBundle(value, value, [], ["spec", "conversion", "webhook", "clientConfig"]);
    case "APIService":
      return findCaBundle(value, value, [], ["spec"]);
    default:
      return [];
  }
}

const aggregation = "Kubernetes' role aggregation";

function createAllocatedField(path: FieldPath): FilledField {
  return { path, filledBy: "the API server", empty: true, isRequested: false, placeholder: true };
}

function findEmptyNodePorts(snapshot: Pick<Snapshot, "object" | "kind">): FilledField[] {
  return listKeyedItems(snapshot, "spec", "ports").flatMap(({ path, item }) =>
    valueAt(item, "nodePort") === 0 ? [createAllocatedField([...path, field("nodePort")])] : [],
  );
}

function findCaBundle(object: Value, holder: Value, at: FieldPath, below: readonly string[]): FilledField[] {
  const bundle = valueAt(holder, ...below, "caBundle");
  if (typeof bundle !== "string") return [];
  const annotations = valueAt(object, "metadata", "annotations");
  const annotation = isMap(annotations) ? [...annotations.keys()].find((key) => injectors.test(key)) : undefined;
  const isAsked = annotation !== undefined;
  return [
    {
      path: [...at, ...fieldPath(...below, "caBundle")],
      filledBy: !isAsked ? "an injector" : annotation.startsWith("cert-manager") ? "cert-manager" : "OpenShift",
      empty: bundle === "",
      isRequested: isAsked,
      placeholder: isAsked || bundle.length <= longestDummy,
    },
  ];
}

/** Annotations that ask for a certificate authority: cert-manager's and OpenShift's. */
const injectors = /^cert-manager\.io\/inject-|^service\.(?:beta|alpha)\.openshift\.io\/inject-cabundle$/;
/** Every real base64 certificate is longer than this. */
const longestDummy = 40;

/** The items of a keyed list that have a path of their own. */
function listKeyedItems(
  { object, kind }: Pick<Snapshot, "object" | "kind">,
  ...names: readonly string[]
): { path: FieldPath; item: Value }[] {
  const list = fieldPath(...names);
  return listParts(valueAt(object.value, ...names), typeAtPath(kind.type, list)).flatMap(({ element, value }) =>
    element.kind === "index" ? [] : [{ path: [...list, element], item: value }],
  );
}
