/**
 * How Argo CD recognizes its objects: by an annotation (the default since 3.0), a label (before), or both. Where argocd-cm does not name the
 * method, the live object shows it. Counterpart in Go: `ResourceTracking`.
 */
import { isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { type ApplyRequest, type DeployerConfig, identifyObject, isSameTracker, type Tracker } from "../deployer.ts";

const trackingAnnotation = "argocd.argoproj.io/tracking-id";
const defaultLabel = "app.kubernetes.io/instance";
/** The label that Argo CD's own Helm chart configures. */
const chartLabel = "argocd.argoproj.io/instance";

export function findTracker(live: Value, config: DeployerConfig): Tracker | undefined {
  const instance =
    readTrackingId(live)?.split(":")[0] ?? findOwnLabel(live, config)?.[1] ?? stringAt(live, "metadata", "labels", chartLabel);
  return instance === undefined ? undefined : parseInstance(instance);
}

/** The labels that the next sync sets; undefined where that is not known. */
export function findTrackingLabels(request: ApplyRequest): ReadonlyMap<string, string> | undefined {
  const { controller, settings, live, manifest } = request;
  if (controller === undefined || live === undefined) return undefined;
  const method = readMethod(settings);
  if (method === "annotation") return new Map();
  const ownLabel = findOwnLabel(live.object, request);
  if (method?.includes("label")) return new Map([ownLabel ?? [readLabelKey(settings), controller.name.slice(0, 63)]]);
  if (readTrackingId(live.object) !== undefined) {
    // Beside the annotation, a label that the manifest sets is probably the manifest's own.
    return ownLabel === undefined || valueAt(manifest, "metadata", "labels", ownLabel[0]) !== undefined ? undefined : new Map([ownLabel]);
  }
  const label = ownLabel ?? (settings === undefined ? guessCustomLabel(request) : undefined);
  return label && new Map([label]);
}

/** The tracking annotation for an existing object that Argo CD syncs for the first time. */
export function findNewAnnotations(request: ApplyRequest): ReadonlyMap<string, string> | undefined {
  const { controller, settings, live } = request;
  if (controller === undefined || live === undefined || wasSynced(request) || readMethod(settings) === "label") return undefined;
  if (readTrackingId(live.object) !== undefined || live.managedFields.length === 0) return undefined;
  const { group, kind, namespace, name } = identifyObject(request);
  const recorded = namespace || (stringAt(controller.value, "spec", "destination", "namespace") ?? "");
  return new Map([[trackingAnnotation, `${controller.name}:${group}/${kind}:${recorded}/${name}`]]);
}

/** Charts set the default label too, so it counts only where it names this Application. */
function findOwnLabel(live: Value, { controller, settings }: DeployerConfig): readonly [string, string] | undefined {
  if (readMethod(settings) === "annotation") return undefined;
  for (const key of settings === undefined ? [chartLabel, defaultLabel] : [readLabelKey(settings)]) {
    const value = stringAt(live, "metadata", "labels", key);
    if (value !== undefined && controller !== undefined && isSameTracker(parseInstance(value), controller)) return [key, value];
  }
  return undefined;
}

/**
 * Guesses a custom tracking label on a synced object: the only label that has the Application's name as its value and is not in the
 * manifest.
 */
function guessCustomLabel({ controller, live, manifest }: ApplyRequest): readonly [string, string] | undefined {
  const labels = valueAt(live?.object, "metadata", "labels");
  if (controller === undefined || !isMap(labels) || !wasSynced({ live })) return undefined;
  const [key, ...others] = [...labels.keys()].filter(
    (name) => labels.get(name) === controller.name && valueAt(manifest, "metadata", "labels", name) === undefined,
  );
  return key === undefined || others.length > 0 ? undefined : [key, controller.name];
}

function wasSynced({ live }: Pick<ApplyRequest, "live">): boolean {
  return live?.managedFields.some(({ manager }) => manager.startsWith("argocd")) === true;
}

function readMethod(settings: Value | undefined): string | undefined {
  return stringAt(settings, "data", "application.resourceTrackingMethod");
}

function readLabelKey(settings: Value | undefined): string {
  return stringAt(settings, "data", "application.instanceLabelKey") || defaultLabel;
}

function readTrackingId(live: Value): string | undefined {
  return stringAt(live, "metadata", "annotations", trackingAnnotation);
}

/** An Application outside Argo CD's own namespace is recorded as `namespace_name`. */
function parseInstance(instance: string): Tracker {
  const [name = "", namespace] = instance.split("_").reverse();
  return { name, namespace };
}
