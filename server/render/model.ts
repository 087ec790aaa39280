/** What a kustomization or a Helm chart makes of its files, and where each part of it is written. */
import { comparePathElements, type FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import type { Rejection, UnknownInput, UnsetVariables } from "../../shared/ownership/renderFacts.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { partsOf } from "../../shared/typed/atPath.ts";

export interface Rendering {
  readonly objects: readonly RenderedObject[];
  /** All files that were read for it, with their texts: the ranges of sources are offsets in these. */
  readonly files: ReadonlyMap<string, string>;
  /**
   * Those of them that set something without being a part of it: ConfigMaps of variables, and what patches the Flux or Argo CD object that applies it.
   */
  readonly outside?: ReadonlySet<string>;
  /** What was typed since is laid over it: places that went with it are not known until it is made anew. */
  readonly isTyped?: true;
  /** More may be applied than this: several could patch the object that applies it. */
  readonly isUnsure?: true;
  /** Why there are no objects. */
  readonly refusal?: Refusal;
  /** Why some objects are missing, without which the others are the same: each at its place. */
  readonly leftOut?: readonly Refusal[];
  /** Why the tool rejects the whole unit before it applies anything, such as values that violate the chart's schema. */
  readonly errors?: readonly (Rejection & Pick<Refusal, "file" | "range">)[];
  /** Assumptions that the user should know of, such as the version that a range resolved to. */
  readonly notes?: readonly string[];
  /** The texts in a chart's `crds/` folders, which Helm installs once and never upgrades. */
  readonly crds?: readonly string[];
}

export interface RenderedObject {
  readonly value: Value;
  /**
   * Where its fields are written, by JSON pointer (`/spec/replicas`, `/spec/ports/0`); see `sourceAt`. What is not here was made of several
   * things, or nobody can tell.
   */
  readonly sources: ReadonlyMap<string, Source>;
  /** The parts that the real apply may render differently. */
  readonly unknownInputs?: readonly UnknownInput[];
  /** Present, even if empty, where the deployer substitutes variables in the object. */
  readonly unsetVariables?: readonly UnsetVariables[];
}

export interface Source {
  /**
   * The absolute path: of a manifest, a patch, a kustomization, or a file that a generator reads. Empty where somebody deletes the text just now: what
   * is applied then shows when it is rendered again.
   */
  readonly file: string;
  /** The value, in the file's text. */
  readonly value: Range;
  /** Its key, where it stands beside one. */
  readonly key: Range | undefined;
  /** It is no YAML value but a text that is taken as it stands: a file, a line of it, or a part of a value. */
  readonly isText: boolean;
  /** It is from a strategic merge patch: null removes the field there, even if others set it too. */
  readonly isMerged?: true;
  /**
   * What the kustomization put around the written value: `prod-` before a name, its image before a new tag. Both empty where the value is applied
   * as it is written; undefined where it is applied as something else, so that no edit of it can be worked out.
   */
  readonly around: { readonly before: string; readonly after: string } | undefined;
  /** The line of a chart's template, or with a variable, that writes the value, where it is set elsewhere. */
  readonly writtenBy?: Pick<Source, "file" | "value" | "key">;
  /** The chart value that sets the field, where a values file can override it without replacing a list. */
  readonly chartValue?: {
    /** Its keys in the release's values, a subchart's name included. */
    readonly path: readonly string[];
    readonly around: Source["around"];
    /** The release's own values do not set it. */
    readonly isDefault: boolean;
  };
  /** The field is written in a packed or fetched chart, and this is the line that declares that chart: no fix may edit it. */
  readonly isDeclaration?: true;
}

/** Where a field of the object is written. */
export function sourceAt({ value, sources }: RenderedObject, path: FieldPath, objectType: SchemaType): Source | undefined {
  let [at, found, type]: [string, Value, SchemaType | undefined] = ["", value, objectType];
  for (const element of path) {
    const parts = partsOf(found, type);
    const index = parts.findIndex((part) => comparePathElements(part.element, element) === 0);
    const part = parts[index];
    if (part === undefined) return undefined;
    at = pointer(at, element.kind === "field" ? element.name : String(index));
    [found, type] = [part.value, part.type];
  }
  return sources.get(at);
}

/** Whether anything of an object is written in this file. */
export function isSetIn(object: RenderedObject | undefined, file: string): boolean {
  return object !== undefined && filesOf(object).has(file);
}

const filesOf = memoize(({ sources }: RenderedObject) => new Set(Array.from(sources.values(), ({ file }) => file)));

/** The JSON pointer of a field of what stands at another. */
export function pointer(above: string, name: string): string {
  return `${above}/${name.replaceAll("~", "~0").replaceAll("/", "~1")}`;
}

/**
 * `remote`, `plugin`, `helm`, `outside`, `tooLarge`, `broken`: what the files say, which is never run. `kubectl`: it is needed, and is missing or may
 * not run. `failed`: it ran, and says that the kustomization is wrong.
 */
export interface Refusal {
  readonly code: "remote" | "plugin" | "helm" | "outside" | "tooLarge" | "broken" | "kubectl" | "failed";
  /** A sentence with its verdict first. */
  readonly message: string;
  /** The kustomization, or the file that it names. */
  readonly file: string;
  /** In the text of the file. */
  readonly range: Range;
  readonly nextStep?: string;
  /** The only kinds of which objects may be missing for this reason, where that is known. Deletions of other kinds stay certain. */
  readonly kinds?: readonly string[];
}

/** Thrown within this module, and caught by `render`. */
export class Refused extends Error {
  readonly refusal: Refusal;

  constructor(code: Refusal["code"], message: string, file: string, range: Range = { start: 0, end: 0 }, nextStep?: string) {
    super(message);
    this.refusal = { code, message, file, range, ...(nextStep !== undefined && { nextStep }) };
  }
}
