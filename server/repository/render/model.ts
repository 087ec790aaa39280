/** Types for the rendered output of a kustomization or Helm chart, and its source map. */

import { toJsonPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { GapCause } from "../../../shared/manifest/gapCause.ts";
import { toKeyPath } from "../../../shared/manifest/keyPaths.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type {
  DeployerRejection,
  UnknownTemplateInput,
  UnsetVariables,
} from "../../../shared/ownership/model/renderFacts.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { memoize } from "../../../shared/util/collections.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { StaleSource } from "../../io/remoteSources/public.ts";

export interface Rendering {
  readonly objects: readonly RenderedObject[];
  /** The texts of all input files. Source ranges are offsets into these. */
  readonly files: ReadonlyMap<string, string>;
  /**
   * Inputs that set values without belonging to the unit: variable ConfigMaps, and patches of its Flux or Argo CD
   * object.
   */
  readonly outside?: ReadonlySet<string>;
  /**
   * Set if source ranges were adjusted for edits made after the render. Locations that those edits removed are unknown
   * until the next render.
   */
  readonly hasPendingEdits?: true;
  /**
   * Set if the rendering may be incomplete, because several sources could patch the Flux or Argo CD object that
   * declares the unit.
   */
  readonly mayBeIncomplete?: true;
  /** Set if the source that the deployer reads is known, and not just assumed to be this repository. */
  readonly hasKnownSource?: boolean;
  /**
   * Set if kustomize inflated a chart, although the repository does not configure the deployer with `--enable-helm`.
   */
  readonly assumesHelmEnabled?: true;
  /**
   * The kinds and names of the Argo CD hooks that are new or edited. Set only when comparing with a base revision,
   * since Argo CD does not compare hooks with live objects.
   */
  readonly editedHooks?: readonly string[];
  /**
   * Outlines of the hooks that only another operation runs, such as an uninstall. They serve only to compare two
   * renderings.
   */
  readonly hookOutlines?: readonly Value[];
  /** Why rendering failed and `objects` is empty. */
  readonly refusal?: RenderProblem;
  /** Reasons and locations for omitted objects. The omissions don't affect the other objects. */
  readonly leftOut?: readonly RenderProblem[];
  /** Why the tool rejects the whole unit before it applies anything, such as values that violate the chart's schema. */
  readonly errors?: readonly (DeployerRejection & FileRange)[];
  /** The objects that the deployer must read from the cluster, and that nothing is known to put there. */
  readonly requiredObjects?: readonly RequiredObject[];
  /** The cached sources that were rendered although they could not be refreshed. */
  readonly staleSources?: readonly StaleSource[];
  /** Assumptions that the user should know of, such as the version that a range resolved to. */
  readonly notes?: readonly string[];
  /** The name and version in a chart's Chart.yaml. */
  readonly chart?: { readonly name: string; readonly version: string };
  /** The contents of the files in a chart's `crds/` folders, which Helm installs once and never upgrades. */
  readonly crds?: readonly string[];
  /** A chart's hooks that this operation does not run. They are not in `objects`. */
  readonly idleHooks?: readonly IdleHook[];
  /**
   * Set if `helm upgrade` would reuse the values of the last release. `unread`: the chart's defaults were rendered
   * instead. `discarded`: they were not read either, and flags such as `--set` are all that replaces them.
   */
  readonly storedValues?: "read" | "unread" | "discarded";
  /** For a chart: lists the values that may stop its templates from printing a key. */
  readonly listFieldSwitches?: (key: string) => readonly ChartSwitch[];
  /** For a chart: examines the user's values. The result renders again on demand. */
  readonly probeValues?: () => ValuesProbe;
  /** The key paths of the last release's values that the upgrade discards. */
  readonly droppedValues?: readonly string[];
  /** Set if the release does not fit into the Secret in which Helm stores it. */
  readonly oversizedRelease?: OversizedRelease;
  /** The major version of the Helm that rendered the chart. */
  readonly helmMajor?: number;
}

/** `file` and `range` locate the hook annotation. */
export interface IdleHook extends FileRange {
  readonly key: ObjectKey;
}

export interface OversizedRelease {
  readonly bytes: number;
  /** False if the estimate is too close to the limit, or if Flux may leave files out of the chart. */
  readonly isCertain: boolean;
  /** The largest parts, with their share of the record: files, the manifest or the values. */
  readonly parts: readonly { readonly name: string; readonly bytes: number; readonly isFile: boolean }[];
}

/** `file` and `range` locate the reference. */
export interface RequiredObject extends FileRange {
  readonly key: ObjectKey;
  /** A clause that says what may still create the object, such as "secrets.yaml is applied first". */
  readonly doubt: string | undefined;
  /** The ancestor units that have pruning on, and so delete the object if they applied it earlier. */
  readonly pruners: readonly Pick<ObjectKey, "name" | "namespace">[];
}

/** A chart value as a values file sets it. `range` is that of its key. */
export interface GivenValue extends FileRange {
  readonly keys: readonly string[];
  readonly value: Value;
}

export interface ValuesProbe {
  /** The user's values at all depths, each map before its children. */
  readonly given: readonly GivenValue[];
  /** The chart's defaults at all depths, by their keys joined with line breaks. */
  readonly defaults: ReadonlyMap<string, GivenValue>;
  /** Whether any template contains the last two keys in a row, such as `.image.tag`. */
  isMentioned(keys: readonly string[]): boolean;
  /** Whether the output depends on the value; undefined if renderings cannot tell, or too many were needed. */
  hasEffect(keys: readonly string[]): Promise<boolean | undefined>;
}

/** A chart value, with the setting that inverts the conditions on it. */
export interface ChartSwitch {
  readonly keys: readonly string[];
  readonly value: boolean | null;
}

export interface RenderedObject {
  readonly value: Value;
  /**
   * The source of each field by JSON pointer (`/spec/ports/0`); see `findFieldSource`. Fields with several or unknown
   * sources are absent.
   */
  readonly sources: ReadonlyMap<string, FieldSource>;
  /** The inputs that are unknown offline, each with the fields that the real apply may therefore render differently. */
  readonly unknownInputs?: readonly UnknownTemplateInput[];
  /**
   * The variables that have no value. Present, even if empty, whenever the deployer substitutes variables in the
   * object.
   */
  readonly unsetVariables?: readonly UnsetVariables[];
  /** The entry of `helmCharts` that renders the object, and the kustomization that holds it. */
  readonly chartEntry?: { readonly file: string; readonly value: Value; readonly isFetched?: true };
  /**
   * Locates a field in a CRD's schema, if `sources` leaves those out. They are most of the fields of many repositories.
   */
  readonly locateInSchema?: (pointer: string) => FieldSource | undefined;
}

export interface FieldSource {
  /**
   * The absolute path of a manifest, patch, kustomization or generator input. Empty if the source text was just
   * deleted; the value is then unknown until the next render.
   */
  readonly file: string;
  /** The value's range in the file. */
  readonly value: Range;
  /** The range of the value's key, if it has one. */
  readonly key: Range | undefined;
  /** True if the source is raw text (a file, a line or a substring) rather than a YAML value. */
  readonly isText: boolean;
  /** Set if the source is a strategic merge patch, where null removes the field even if other files set it. */
  readonly isMerged?: true;
  /**
   * The prefix and suffix that rendering added, such as `prod-` before a name or the image name before a tag. Both are
   * empty for an unchanged value; undefined if the value was otherwise transformed, so that no edit can be derived.
   */
  readonly around: { readonly before: string; readonly after: string } | undefined;
  /** The template line or variable reference that emits the value, if the value is defined elsewhere. */
  readonly writtenBy?: Pick<FieldSource, "file" | "value" | "key">;
  /** The chart value that sets the field, where a values file can override it without replacing a list. */
  readonly chartValue?: {
    /** The value's key path in the release's values, including the subchart's name. */
    readonly path: readonly string[];
    readonly around: FieldSource["around"];
    /** True if the value comes from the chart's defaults, because the release's own values do not set it. */
    readonly isChartDefault: boolean;
    /**
     * Set if kustomize changes the field, or part of it, after Helm, so that the chart value alone does not determine
     * it.
     */
    readonly isChangedByKustomize?: true;
  };
  /**
   * Set if this location only declares the field's origin, such as the line that names a packed or fetched chart. No
   * fix may edit it.
   */
  readonly isDeclaration?: true;
  /**
   * For a field of a kustomization's remote base, its source in the download cache. Fixes read that source to write a
   * patch, and never edit it.
   */
  readonly remoteBaseSource?: FieldSource;
}

/** Returns the source of an object's field. */
export function findFieldSource(
  { value, sources, locateInSchema }: RenderedObject,
  path: FieldPath,
  objectType: SchemaType,
): FieldSource | undefined {
  const keys = toKeyPath(value, path, objectType);
  if (keys === undefined) return undefined;
  const pointer = toJsonPointer(keys);
  const schemaSource = locateInSchema?.(pointer);
  // Ignore the schema's location if the object's sources were moved to another file, as happens for a remote base or a
  // chart.
  return sources.get(pointer) ?? (schemaSource?.file === sources.get("")?.file ? schemaSource : undefined);
}

/** Whether this file sets any field of the object. */
export function hasFieldSetInFile(object: RenderedObject | undefined, file: string): boolean {
  return object !== undefined && listSourceFiles(object).has(file);
}

const listSourceFiles = memoize(
  ({ sources }: RenderedObject) => new Set(Array.from(sources.values(), ({ file }) => file)),
);

/**
 * Why rendering produced no result. `remote`, `plugin`, `helm`, `outside`, `tooLarge`, `broken`, `encrypted`: the input
 * was refused without running anything. `plugin` also stands for an option that is not modelled. `unread`: a file that
 * only the real apply has. `kubectl`: it is needed but missing or not allowed. `failed`: the renderer ran and reported
 * an error.
 */
export interface RenderProblem {
  readonly code:
    | "remote"
    | "plugin"
    | "helm"
    | "outside"
    | "tooLarge"
    | "broken"
    | "encrypted"
    | "unread"
    | "kubectl"
    | "failed";
  /** Set if the real tool fails too, whatever the unknown inputs are. Otherwise the problem is a gap. */
  readonly failure?: CertainFailure;
  /** The cause of the refusal, without a verdict such as "not checked". Each output format adds its own. */
  readonly message: string;
  /** A short replacement for `message` in summaries, such as "helm fails". Set if `message` quotes a tool's error. */
  readonly shortMessage?: string;
  /** The file at which the refusal is reported: the kustomization, or a file that it references. */
  readonly file: string;
  /** The range in `file`. */
  readonly range: Range;
  readonly nextStep?: string;
  /**
   * If known, the only kinds whose objects may be missing because of this refusal. Deletions of other kinds can still
   * be predicted.
   */
  readonly kinds?: readonly string[];
  /** Set if the problem does not affect the first install of a release. */
  readonly isUpgradeOnly?: true;
}

export type FileRange = Pick<RenderProblem, "file" | "range">;

export interface CertainFailure {
  /** The text for the finding, in place of the problem's message. */
  readonly detail?: string;
  /** The input is sound, but the chart refuses it because of what it looks up in the cluster. */
  readonly isGuard?: true;
  /**
   * The kind of a `lookup` that the cluster does not serve. `withClusterProblems` checks that nothing installs it
   * first.
   */
  readonly missingKind?: Pick<ObjectKey, "apiVersion" | "kind"> & { readonly isInChartCrds: boolean };
  /** The missing file or folder that causes the failure. `confirmFailures` checks that the deployer lacks it too. */
  readonly missingPath?: string;
  /** The chart that fails, for a deployer that renders it only if it starts an upgrade. */
  readonly chart?: ChartIdentity;
}

export const gapCauseByRefusalCode: Readonly<Record<RenderProblem["code"], GapCause>> = {
  remote: "not-fetched",
  plugin: "unsupported",
  helm: "unknown-input",
  outside: "unsupported",
  tooLarge: "too-large",
  kubectl: "tool-missing",
  broken: "invalid-input",
  encrypted: "encrypted",
  unread: "unknown-input",
  failed: "render-failed",
};

type RenderErrorDetails = {
  readonly [Key in "nextStep" | "shortMessage" | "failure"]?: RenderProblem[Key] | undefined;
};

/** An error that carries a `RenderProblem`. Thrown during rendering and caught by `Renderer.render`. */
export class RenderError extends Error {
  readonly refusal: RenderProblem;

  /** `at` is a range in a file, or a file's path for its start. */
  constructor(code: RenderProblem["code"], message: string, at: FileRange | string, details: RenderErrorDetails = {}) {
    super(message);
    const { file, range } = typeof at === "string" ? { file: at, range: { start: 0, end: 0 } } : at;
    // Drop undefined details, which would overwrite a default when the problem is spread over another object.
    const givenDetails = Object.entries(details).filter(([, detail]) => detail !== undefined);
    this.refusal = { code, message, file, range, ...Object.fromEntries(givenDetails) };
  }
}

/** The properties of a chart and its values that Flux compares with the last release to decide whether to upgrade. */
export interface ChartIdentity {
  readonly name: string;
  readonly version: string;
  /**
   * What Flux appends to the chart's version. `revision`: the source's revision, which changes with each commit.
   * `stable`: a suffix that changes only with the spec. `unknown`: it depends on a separate HelmChart object.
   */
  readonly versionSuffix: "revision" | "stable" | "unknown" | undefined;
  readonly valuesDigest: string | undefined;
  /** Whether the chart is in this repository. */
  readonly isLocal: boolean;
}
