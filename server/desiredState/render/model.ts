/** Types for the rendered output of a kustomization or Helm chart, and its source map. */

import { toJsonPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { GapCause } from "../../../shared/manifest/gapCause.ts";
import { toKeyPath } from "../../../shared/manifest/keyPaths.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type { KeyPath } from "../../../shared/manifest/setValue.ts";
import type { Secrets } from "../../../shared/masking/hiddenValues.ts";
import type { PrivateInput } from "../../../shared/masking/privateInputs.ts";
import type { FieldSelector } from "../../../shared/ownership/model/fieldSelector.ts";
import type { NextStep } from "../../../shared/ownership/model/nextStep.ts";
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
   * The input files that set values in the unit's objects but are not part of the unit: ConfigMaps that supply
   * variables, and patches of the unit's Flux or Argo CD object.
   */
  readonly outside?: ReadonlySet<string>;
  /** The inputs whose values no edit may copy into another file. */
  readonly privateInputs?: readonly PrivateInput[];
  /** Recognizes the values of `--set` flags and of the last release, which no edit may copy into a file either. */
  readonly passedValues?: Pick<PrivateInput, "name" | "isCopiedBy">;
  /** The tokens of a chart's values whose name suggests a secret. */
  readonly chartSecrets?: Secrets;
  /** Lists a chart's own values, or none if one of its templates may render a Secret. */
  readonly listValuesWithoutSecret?: () => readonly Value[];
  /** Set if a chart got the real credentials among its stored values. */
  readonly hasStoredCredentials?: true;
  /** Set if `HELM_DRIVER` says where the release is kept, so that it cannot be anywhere else. */
  readonly hasNamedDriver?: true;
  /** For a trial: the flags that the real upgrade needs to render the same. */
  readonly neededFlags?: NeededFlags;
  /** For a chart: how many keys its templates print twice in one map. Helm keeps the last. */
  readonly duplicateKeyCount?: number;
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
  /** Set if the fields of a kustomization are located even with `trace: "objects"`, so that no second render is needed. */
  readonly isFullyTraced?: boolean;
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
  /** Why the real tool fails or may fail, although all objects were rendered here. */
  readonly possibleFailures?: readonly RenderProblem[];
  /** Why the tool rejects the whole unit before it applies anything, such as values that violate the chart's schema. */
  readonly errors?: readonly (DeployerRejection & FileRange)[];
  /** The objects that the deployer must read from the cluster, and that nothing is known to create. */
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
   * Set if the values of the last release matter to `helm upgrade`. `read`: the upgrade reuses them, and they were
   * rendered. `unknown`: it reuses them, and what depends on them is unknown. `unread`: neither a cluster nor a saved
   * object shows the release, so the chart's defaults were rendered. `discarded`: they were not read, and the upgrade
   * replaces them with nothing but flags such as `--set`.
   */
  readonly storedValues?: "read" | "unknown" | "unread" | "discarded";
  /** For a chart: lists the values that may stop its templates from printing a key, whose field has this source. */
  readonly listFieldSwitches?: (key: string, source?: FieldSource) => readonly ChartSwitch[];
  /** For a chart: what its template prints below a key. Undefined unless the source leads to a line with that key. */
  readonly readPrintedField?: (key: string, source: FieldSource) => PrintedField | undefined;
  /**
   * For a chart: returns the objects that Helm prints with these values on top of the release's own, or undefined if it
   * fails. That takes one run and checks nothing, so it serves only to rule out guesses. CRDs may be left out, unless
   * that is the wanted kind.
   */
  readonly renderDraft?: (values: Value, wantedKind: string | undefined) => Promise<readonly Value[] | undefined>;
  /** For a chart: creates a probe that lists the user's values, and tests their effect by rendering again on demand. */
  readonly probeValues?: () => ValuesProbe;
  /** The last release's values that the upgrade discards. */
  readonly droppedValues?: DroppedValues;
  /** Whether the user's values are known to be those of the last release. */
  readonly hasSameValues?: boolean;
  /** Set if the release does not fit into the Secret in which Helm stores it. */
  readonly oversizedRelease?: OversizedRelease;
  readonly postRenderer?: PostRenderer;
  /** For a kustomization: the overrides that a fix has written into it. A trial has none. */
  readonly overrides?: readonly OverlayOverride[];
  /** The major version of the Helm that rendered the chart. */
  readonly helmMajor?: number;
}

/** The post-renderer that `resolve` writes for a release. */
export interface PostRenderer {
  readonly folder: string;
  /** `absent`: there is none yet. `used`: its patches are applied to the objects. `unused`: the upgrade does not pass it. */
  readonly state: "absent" | "used" | "unused";
  /** What passes it: Helm's flags, or helmfile's setting. */
  readonly option: string;
  /** The flags that pass it, if the tool takes flags. */
  readonly flags?: readonly string[] | undefined;
  readonly entries?: readonly PatchEntry[];
  /** The objects as the chart renders them without any values. Set only if an entry has no digest. */
  readonly defaultObjects?: readonly Value[] | undefined;
}

/** An entry of a post-renderer's `patches`. */
export interface PatchEntry {
  readonly index: number;
  readonly range: Range;
  readonly target: Value | undefined;
  /** A list of operations, or a strategic merge patch. */
  readonly patch: Value;
  /** Of the chart's values that the patch overrode when it was written. */
  readonly recordedDigest: string | undefined;
  readonly objects: readonly PatchedChartObject[];
}

/**
 * A marked entry of an overlay, or without a digest a JSON patch that may need one. For an entry of `images`, `target` is
 * the whole entry, and `patch` has the marked keys.
 */
export interface OverlayOverride extends Omit<PatchEntry, "objects"> {
  readonly file: string;
  readonly section: "patches" | "images";
  /** The objects that it may change, as they are without any override. */
  readonly objects: readonly RenderedObject[];
}

/** What one patch does to one of the chart's objects. */
export interface PatchedChartObject {
  readonly object: RenderedObject;
  /** The object with the earlier patches. */
  readonly before: Value;
  readonly after: Value;
  readonly fields: readonly OverriddenField[];
  /** The index of the operation that cannot be applied. */
  readonly failedOperation?: number;
}

export interface OverriddenField {
  /** The index of its operation in a JSON patch. */
  readonly operation?: number;
  readonly keys: KeyPath;
  /** Whether the patch adds an item to a list, and so overrides nothing. */
  readonly isInsertion: boolean;
  /** Undefined if the chart or the patch leaves the field unset. */
  readonly chartValue: Value | undefined;
  readonly patchValue: Value | undefined;
}

/** An unquoted scalar, and what kustomize makes of it. */
export interface RereadScalar {
  readonly keys: KeyPath;
  readonly value: string;
}

export interface NeededFlags {
  readonly values: readonly ValueFlag[];
  /** Set if the upgrade must be told to keep its stored values, since it had no values of its own so far. */
  readonly keepsStoredValues: boolean;
}

/** A flag such as `--set` that sets one value. */
export interface ValueFlag {
  readonly flag: string;
  readonly assignment: string;
  /** The dotted key, if one of the user's own flags sets it too. */
  readonly replacedKey: string | undefined;
}

/** A Helm hook that the current operation does not run. `file` and `range` locate the hook annotation. */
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

/** An object that the deployer must read from the cluster. `file` and `range` locate the reference to the object. */
export interface RequiredObject extends FileRange {
  readonly key: ObjectKey;
  /** A clause that says what may still create the object, such as "secrets.yaml is applied first". */
  readonly doubt: string | undefined;
  /** The ancestor units that have pruning enabled. Such a unit deletes the object if it applied the object earlier. */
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
  /** The scalars of `--set` flags, and of the stored values that the upgrade reuses. */
  readonly passed: readonly Pick<GivenValue, "keys" | "value">[];
  /** The chart's defaults at all depths, by their keys joined with line breaks. */
  readonly defaults: ReadonlyMap<string, GivenValue>;
  /** The keys that the chart's values.yaml has only as a comment, or also as one. */
  listCommentedKeys(): readonly (readonly string[])[];
  /** The keys that the templates read by their whole path. */
  listReferencedKeys(): readonly (readonly string[])[];
  /** Whether any template contains the last two keys in a row, such as `.image.tag`. */
  isMentioned(keys: readonly string[]): boolean;
  /**
   * Renders the chart again to test whether the value at `keys` affects the output. Undefined if the test is
   * inconclusive, or if the limit on runs of Helm is reached.
   */
  hasEffect(keys: readonly string[]): Promise<boolean | undefined>;
}

/** How a field depends on the chart's values, by its template alone. */
export interface PrintedField {
  /** Whether no value can change it. */
  readonly isConstant: boolean;
  /** The dotted keys of the values that its lines name. A named template or a variable may read further ones. */
  readonly valueNames: readonly string[];
  /** For a list: its first items, as far as no value can move them. */
  readonly fixedItems: readonly { readonly isConstant: boolean }[];
  readonly loops: readonly PrintingLoop[];
  /** Where its lines are, if it has a line with its key. */
  readonly block?: {
    /** In which its entries or lines are printed. Undefined if it has none, or the template does not say. */
    readonly column: number | undefined;
    /** The end of its last line in the template. */
    readonly end: number;
    /** Whether the dot is the entry of a `range` there. */
    readonly isDotAnEntry: boolean;
  };
}

/** A `range` over a value. */
export interface PrintingLoop {
  readonly valueKeys: readonly string[];
  /** The keys that it reads of an entry. */
  readonly entryKeys: readonly string[];
  /** The keys that it prints. */
  readonly printedKeys: readonly string[];
}

/** A chart value that template conditions test. Setting `keys` to `value` flips those conditions. */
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
  /** The fields that were rendered from stand-ins, and have the values of the last release in their place. */
  readonly keptFields?: readonly KeyPath[];
  /** A keyed digest of the namespace and name, if one of them is masked, so that a rename is still seen. */
  readonly hiddenIdentity?: string;
  /**
   * The block of text whose last line break is the one that Helm appends to the document. Helm 4 does not append it if
   * the upgrade has a post-renderer.
   */
  readonly unterminatedText?: KeyPath;
  /** The scalars that change if the upgrade has a post-renderer. */
  readonly rereadScalars?: readonly RereadScalar[];
  /** The user's values in whose place the template prints the result of a `lookup`; see `restoreOwnValues`. */
  readonly overriddenValues?: readonly OverriddenValue[];
  /**
   * The variables that have no value. Present, even if empty, whenever the deployer substitutes variables in the
   * object.
   */
  readonly unsetVariables?: readonly UnsetVariables[];
  /** The entry of `helmCharts` that renders the object, and the kustomization that holds it. */
  readonly chartEntry?: { readonly file: string; readonly value: Value; readonly isFetched?: true };
  /**
   * Locates a field in a CRD's schema on demand. Set if `sources` omits the schema's fields, which in many repositories
   * make up most of all fields.
   */
  readonly locateInSchema?: (pointer: string) => FieldSource | undefined;
}

export interface OverriddenValue {
  readonly selector: FieldSelector;
  readonly ownValue: Value;
  readonly sentValue: Value;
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
  /** The chart values that the template prints into this text, each as printed, and with its 0-based line there. */
  readonly valuesInText?: readonly (FieldSource & { readonly printed: string; readonly line: number })[];
  /** The `--set` flags that fill this field or a part of it. */
  readonly flags?: readonly FlagSource[];
  /** Set instead of `writtenBy` if the template is in an archive, where no editor can show it. */
  readonly packedLine?: Pick<FieldSource, "file" | "key">;
  /**
   * The chart value that sets the field. Present only if a values file can override that value without replacing a
   * list.
   */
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

export interface FlagSource {
  /** The flag with its key, and without its value: "--set image.tag". */
  readonly name: string;
  /** What the flag puts into the field. In a text of several lines, the whole line. Not for output. */
  readonly text: string;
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
  // `locateInSchema` points into the CRD's original file. Ignore its result if the object's sources have since been
  // relocated to another file, as happens for a remote base or a chart.
  return sources.get(pointer) ?? (schemaSource?.file === sources.get("")?.file ? schemaSource : undefined);
}

function withValuesInText(source: FieldSource): readonly FieldSource[] {
  return [source, ...(source.valuesInText ?? [])];
}

/** Whether this file sets any field of the object. */
export function hasFieldSetInFile(object: RenderedObject | undefined, file: string): boolean {
  return object !== undefined && listSourceFiles(object).has(file);
}

const listSourceFiles = memoize(
  ({ sources }: RenderedObject) => new Set([...sources.values()].flatMap(withValuesInText).map(({ file }) => file)),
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
  readonly nextStep?: NextStep;
  /**
   * If known, the only kinds whose objects may be missing because of this refusal. Deletions of other kinds can still
   * be predicted.
   */
  readonly kinds?: readonly string[];
  /** Set if the problem does not affect the first install of a release. */
  readonly isUpgradeOnly?: true;
  /** Set if the cause is a Secret that the user may not list, which `--out-of-scope Secret` accepts. */
  readonly isSecretDenied?: true;
  /** The file that the read policy refuses, if that is the cause. */
  readonly refusedFile?: string;
}

export type FileRange = Pick<RenderProblem, "file" | "range">;

export interface CertainFailure {
  /** The text for the finding, in place of the problem's message. */
  readonly detail?: string;
  /** Set if the chart and its values are valid, but the chart stops the release because of the result of a `lookup`. */
  readonly isGuard?: true;
  /** Set if Helm fails while it loads the chart, so that no values and no other operation can help. */
  readonly precedesValues?: true;
  /** The JSON pointer at which a patch fails. */
  readonly pointer?: string;
  /**
   * The kind that a `lookup` asks for, if the cluster does not serve that kind. `withClusterProblems` checks that
   * nothing installs the kind's CRD before Helm renders.
   */
  readonly missingKind?: Pick<ObjectKey, "apiVersion" | "kind"> & { readonly isInChartCrds: boolean };
  /** The missing file or folder that causes the failure. `confirmFailures` checks that the deployer lacks it too. */
  readonly missingPath?: string;
  /** The object that the deployer would read, and that does not exist. */
  readonly missingObject?: Pick<ObjectKey, "kind" | "name">;
  /**
   * The identity of the failing chart. Set for a deployer that renders the chart, and so fails, only when it starts an
   * upgrade.
   */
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
  readonly [Key in "nextStep" | "shortMessage" | "failure" | "refusedFile"]?: RenderProblem[Key] | undefined;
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

export interface DroppedValues {
  readonly keyPaths: readonly (readonly string[])[];
  /** The dropped values, and those that the values files replace with another. */
  readonly changedKeyPaths: readonly (readonly string[])[];
  /** When the revision that stores them was deployed, in milliseconds since the epoch. */
  readonly storedAt: number | undefined;
}
