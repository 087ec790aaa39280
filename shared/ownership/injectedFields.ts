/**
 * Fields of a manifest that hold only a placeholder, because something in the cluster fills them in: a certificate authority, the rules of an
 * aggregated ClusterRole, an allocated address or port.
 * Invariant: a certificate authority that the user really set is no placeholder, unless an annotation asks for injection.
 */
import type { ManagerIdentity } from "../apply/model.ts";
import { type FieldPath, field, fieldPath } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { isMap, type Value, valueAt } from "../fieldpath/value.ts";
import { partsOf, typeAtPath } from "../typed/atPath.ts";
import { knownManager } from "./managers.ts";
import { memoize } from "./memoize.ts";
import type { Snapshot } from "./snapshot.ts";

/** A field, and what fills it in. */
export interface InjectedField {
  readonly path: FieldPath;
  readonly filledBy: string;
}

/** A field of the manifest that the server, a controller or an injector fills in once the object is there, on every cluster. */
interface FilledField extends InjectedField {
  /** What stands there says no more than an absent field. */
  readonly empty: boolean;
  /** The manifest itself asks for that. */
  readonly asked: boolean;
  /** The value is but a placeholder: where nothing asks for injection, only a value that nobody can mean is one. */
  readonly placeholder: boolean;
}

/** The placeholders of built-in kinds. */
export function placeholdersOf(snapshot: Snapshot): readonly InjectedField[] {
  return [...filledFields(snapshot).values()].filter(({ placeholder }) => placeholder);
}

/**
 * Whether the manifest creates the same object without the field, but for what is filled in there anyway. `owners`: who has the live field,
 * which tells that an injector is at work where the manifest does not ask for one.
 */
export function isFilledAnyway(snapshot: Snapshot, path: FieldPath, owners: readonly ManagerIdentity[]): boolean {
  const found = filledFields(snapshot).get(printPath(path));
  return found !== undefined && (found.empty || found.asked || owners.some((owner) => knownManager(owner)?.kind === "injector"));
}

/** By their path. */
const filledFields: (snapshot: Snapshot) => ReadonlyMap<string, FilledField> = memoize(
  (snapshot) => new Map(findFilled(snapshot).map((found) => [printPath(found.path), found])),
);

function findFilled(snapshot: Snapshot): readonly FilledField[] {
  const { value, kind } = snapshot.object;
  switch (kind) {
    case "ClusterRole":
      if (!isMap(valueAt(value, "aggregationRule")) || valueAt(value, "rules") === undefined) return [];
      return [{ path: fieldPath("rules"), filledBy: aggregation, empty: false, asked: true, placeholder: true }];
    case "Service":
      return [
        ...(valueAt(value, "spec", "clusterIP") === "" ? [allocated(fieldPath("spec", "clusterIP"))] : []),
        ...emptyNodePorts(snapshot),
      ];
    case "ValidatingWebhookConfiguration":
    case "MutatingWebhookConfiguration":
      return itemsOf(snapshot, "webhooks").flatMap(({ path, item }) => bundleIn(value, item, path, ["clientConfig"]));
    case "CustomResourceDefinition":
      return bundleIn(value, value, [], ["spec", "conversion", "webhook", "clientConfig"]);
    case "APIService":
      return bundleIn(value, value, [], ["spec"]);
    default:
      return [];
  }
}

const aggregation = "Kubernetes' role aggregation";

function allocated(path: FieldPath): FilledField {
  return { path, filledBy: "the API server", empty: true, asked: false, placeholder: true };
}

function emptyNodePorts(snapshot: Pick<Snapshot, "object" | "kind">): FilledField[] {
  return itemsOf(snapshot, "spec", "ports").flatMap(({ path, item }) =>
    valueAt(item, "nodePort") === 0 ? [allocated([...path, field("nodePort")])] : [],
  );
}

function bundleIn(object: Value, holder: Value, at: FieldPath, below: readonly string[]): FilledField[] {
  const bundle = valueAt(holder, ...below, "caBundle");
  if (typeof bundle !== "string") return [];
  const annotations = valueAt(object, "metadata", "annotations");
  const asked = isMap(annotations) ? [...annotations.keys()].find((key) => injectors.test(key)) : undefined;
  const isAsked = asked !== undefined;
  return [
    {
      path: [...at, ...fieldPath(...below, "caBundle")],
      filledBy: !isAsked ? "an injector" : asked.startsWith("cert-manager") ? "cert-manager" : "OpenShift",
      empty: bundle === "",
      asked: isAsked,
      placeholder: isAsked || bundle.length <= longestDummy,
    },
  ];
}

/** Annotations that ask for a certificate authority: cert-manager's and OpenShift's. */
const injectors = /^cert-manager\.io\/inject-|^service\.(?:beta|alpha)\.openshift\.io\/inject-cabundle$/;
/** No certificate is as short in base64. */
const longestDummy = 40;

/** The items of a keyed list that have a path of their own. */
function itemsOf({ object, kind }: Pick<Snapshot, "object" | "kind">, ...names: readonly string[]): { path: FieldPath; item: Value }[] {
  const list = fieldPath(...names);
  return partsOf(valueAt(object.value, ...names), typeAtPath(kind.type, list)).flatMap(({ element, value }) =>
    element.kind === "index" ? [] : [{ path: [...list, element], item: value }],
  );
}
