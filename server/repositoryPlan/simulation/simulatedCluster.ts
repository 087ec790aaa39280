/**
 * The cluster that one unit is planned against in a run with `--base`. It has what the base applied. An object that the
 * unit sends and the base lacks is absent; anything else is unknown, since a real cluster has more than the repository
 * shows.
 */
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap, listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, getToolProfile, isSyncHook } from "../../desiredState/deployers/public.ts";
import { addRenderOmissions } from "../../desiredState/render/public.ts";
import type { Cluster, ObjectKey, StoredRelease, StoredReleaseResult } from "../../io/cluster/ports.ts";
import { formatKindAndName } from "../../io/files/public.ts";
import type { BaseGap } from "../changes/unreadableInputs.ts";
import type { Planner } from "../planner/planSelection.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";
import { selectNewGaps } from "./baseGaps.ts";
import { withUsualNamespace, withUsualNamespaces } from "./usualNamespaces.ts";

export interface AppliedObject {
  readonly key: ObjectKey;
  /** The stored object, with Secret values masked. Undefined if the base's version is invalid. */
  readonly value: Value | undefined;
}

/** What the apply of one unit of the base leaves in the cluster. */
export interface AppliedUnit {
  readonly unit: ApplyUnit;
  readonly objects: readonly AppliedObject[];
  /**
   * `fails`: the real deployer cannot build it either. `unknown`: only this tool cannot. `built` may still have gaps.
   */
  readonly outcome: "built" | "fails" | "unknown";
  /** Why it may have applied further objects. */
  readonly gaps: readonly BaseGap[];
  /** Its sync hooks as JSON. They are no part of `objects`. */
  readonly hooks?: ReadonlySet<string>;
  /** Set if the unit does not build in the base. The text tells the user which earlier commit is used instead. */
  readonly note?: string;
  /** Its deployer object. `status` is undefined, or lacks the inventory, if that is unknown. */
  readonly controller: (AppliedObject & { readonly status: Value | undefined }) | undefined;
  readonly release: (StoredRelease & { readonly name: string }) | undefined;
}

/** The part of the applied base that one unit sees. */
export interface ClusterView {
  /** The unit's own apply in the base; undefined if the unit is new. */
  readonly own: AppliedUnit | undefined;
  /** Whether the unit's Helm release exists; undefined if that is unknown. */
  readonly hasRelease?: boolean | undefined;
  /** Set if a unit that is not part of the simulation has a LimitRange, so that this view may lack that LimitRange. */
  readonly mayLackLimitRanges?: boolean;
  findObject(key: ObjectKey): AppliedObject | undefined;
  listApplied(kind: string): readonly Value[];
  /** Lists the deployer objects of a kind. */
  listControllers(kind: string): readonly Value[];
}

export const emptyClusterView: ClusterView = {
  own: undefined,
  findObject: () => undefined,
  listApplied: () => [],
  listControllers: () => [],
};

/** Returns a planner that plans this unit against the view. */
export function withSimulatedCluster(planner: Planner, selection: UnitSelection, view: ClusterView): Planner {
  return {
    ...planner,
    render: async (unit, context) =>
      markEditedHooks(addBaseGaps(withUsualNamespace(await planner.render(unit, context)), view.own), view.own),
    prefetchRelease: async () => undefined,
    readLastRelease: async (_unit, { name }) => view.own?.release && { isSaved: true, answer: findRelease(view, name) },
    openSession: (rendered, options) =>
      planner.openSession(
        rendered,
        { ...options, runsHere: true },
        {
          wrapCluster: (cluster) =>
            simulate(cluster, withoutSharedGaps(view, rendered), listSentNames(selection, rendered)),
          wrapFiles: withUsualNamespaces,
        },
      ),
  };
}

/**
 * Adds a gap "deletions were not checked" for each unknown part of the unit's apply in the base. Each gap has an empty
 * `kinds` list, so that it does not suppress the deletions that can be predicted.
 */
function addBaseGaps(rendered: RenderedUnit, own: AppliedUnit | undefined): RenderedUnit {
  const { unit, rendering } = rendered;
  if (own === undefined || rendering.refusal !== undefined) return rendered;
  // Skip a tool without an inventory, such as kubectl: it deletes nothing, and its objects report their own gaps.
  const omissions = (getToolProfile(unit).keepsInventory ? selectNewGaps(own.gaps, rendered) : []).map((gap) => ({
    nextStep,
    ...gap,
    ...unit.declaredAt,
    message: `deletions were not checked: ${gap.message}`,
    kinds: [],
  }));
  const noted = own.note === undefined ? rendering : { ...rendering, notes: [...(rendering.notes ?? []), own.note] };
  return noted === rendering && omissions.length === 0
    ? rendered
    : { ...rendered, rendering: addRenderOmissions(noted, omissions) };
}

function markEditedHooks(rendered: RenderedUnit, own: AppliedUnit | undefined): RenderedUnit {
  const { unit, rendering } = rendered;
  const hooks = rendering.objects.filter(
    ({ value }) => isSyncHook(unit, value) && own?.hooks?.has(printJson(value)) === false,
  );
  const editedHooks = hooks.map(({ value }) => formatKindAndName(value));
  return hooks.length > 0 ? { ...rendered, rendering: { ...rendering, editedHooks } } : rendered;
}

/**
 * Drops the base's gap for a remote source or plugin if the head could not render that part either. The head already
 * reports the gap. Keeping it in the base would turn every new object of the unit into an unknown one.
 */
function withoutSharedGaps(view: ClusterView, rendered: RenderedUnit | undefined): ClusterView {
  const { own } = view;
  if (own?.outcome !== "built") return view;
  const isShared = ({ code }: BaseGap): boolean =>
    (code === "remote" || code === "plugin") && rendered?.rendering.leftOut?.some((gap) => gap.code === code) === true;
  return { ...view, own: { ...own, gaps: own.gaps.filter((gap) => !isShared(gap)) } };
}

/** Lists "Deployment web" for each object that the unit sends, and for its deployer object. */
function listSentNames({ unit, inputs }: UnitSelection, rendered: RenderedUnit | undefined): ReadonlySet<string> {
  const { objects, crds = [] } = rendered?.rendering ?? {};
  const texts = objects === undefined ? inputs.map(({ text }) => text) : crds;
  const values = [
    ...(objects ?? []).map(({ value }) => value),
    ...texts.flatMap((text) => readDocumentsAsKubectl(text).documents),
  ];
  return new Set([...values, (rendered?.unit ?? unit).deployer?.value].map(formatKindAndName));
}

function findRelease({ own }: ClusterView, name: string): StoredReleaseResult {
  return own?.release?.name === name ? own.release : { problem: `the base branch has no release ${name}` };
}

const nextStep = "Check it against the cluster";

function simulate(cluster: Cluster, view: ClusterView, sentNames: ReadonlySet<string>): Cluster {
  const { own } = view;
  return {
    ...cluster,
    async get(target, key) {
      const description = cluster.describe(target);
      if ("problem" in description) return { state: "off", message: description.problem };
      const isClusterScoped = findBundledKind(key.apiVersion, key.kind)?.namespaced === false;
      const namespace = isClusterScoped ? undefined : (key.namespace ?? description.namespace);
      const { context, namespaceFrom } = description;
      const object = view.findObject({ ...key, namespace }) ?? view.findObject({ ...key, namespace: undefined });
      const source = {
        from: "cluster",
        isSimulated: true,
        context,
        namespace:
          object !== undefined && (object.key.namespace ?? key.namespace) === undefined ? undefined : namespace,
        namespaceAssumed: key.namespace === undefined,
        namespaceFrom,
      } as const;
      if (object?.value !== undefined)
        return {
          state: "live",
          object: atVersion(object.value, key.apiVersion),
          source,
          readAt: Date.now(),
          isMasked: true,
        };
      if (object !== undefined) return { state: "off", message: "its version on the base branch is invalid", nextStep };
      const gap = own?.gaps.find(({ kinds }) => kinds?.includes(key.kind) ?? true);
      if (gap !== undefined) return { state: "off", message: gap.message, nextStep: gap.nextStep ?? nextStep };
      return sentNames.has(`${key.kind} ${key.name}`)
        ? { state: "absent", source }
        : { state: "off", message: "no cluster was asked" };
    },
    findReleaseObjects: async (_target, { name }) => ({
      objects: own?.release?.name === name ? own.objects.map(({ key }) => key) : [],
      unlistedKinds: [],
    }),
    listReleaseRevisions: async (_target, { name }) =>
      own?.release?.name === name ? [{ number: 1, status: "deployed" }] : [],
    readStoredRelease: async (_target, { name }) => findRelease(view, name),
    async listObjects(_target, { apiVersion, kind }, namespace) {
      const objects = (apiVersion === "v1" ? view.listApplied(kind) : view.listControllers(kind)).filter((object) =>
        [undefined, stringAt(object, "metadata", "namespace")].includes(namespace),
      );
      return kind === "LimitRange" && objects.length === 0 && view.mayLackLimitRanges
        ? { problem: "no cluster was asked" }
        : { objects };
    },
  };
}

/**
 * Converts an object as the API server does for a CRD without a conversion webhook: only the name of the version
 * changes.
 */
function atVersion(object: Value, apiVersion: string): Value {
  const metadata = valueAt(object, "metadata");
  if (!isMap(object) || !isMap(metadata) || object.get("apiVersion") === apiVersion) return object;
  const entries = listAt(metadata, "managedFields").map((entry) =>
    isMap(entry) ? new Map(entry).set("apiVersion", apiVersion) : entry,
  );
  return new Map(object).set("apiVersion", apiVersion).set("metadata", new Map(metadata).set("managedFields", entries));
}
