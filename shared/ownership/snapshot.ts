import { decodeManagedFields } from "../apply/managedFields.ts";
import type { DecodedObject, ManagedFieldsEntry } from "../apply/model.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import type { FieldSet } from "../fieldpath/set.ts";
import type { Value } from "../fieldpath/value.ts";
import type { ManifestDocument, ManifestObject } from "../manifest/model.ts";
import type { SchemaType } from "../schema/model.ts";
import type { ApplyPolicy, RemovedObject } from "./applyPolicy.ts";
import type { Severity } from "./finding.ts";
import type { RenderFacts } from "./renderFacts.ts";

/** Everything a feature, rule or fix may know about one object of a document: frozen for one text version and one live version. */
export interface Snapshot {
  readonly document: ManifestDocument;
  readonly object: ManifestObject;
  readonly live: LiveAnswer;
  readonly kind: KindInfo;
  readonly applier: Applier;
  /** How the applier's tool applies this object; absent for kubectl and unknown tools. */
  readonly policy?: ApplyPolicy | undefined;
  /** The policy of each of `applier.possible`, where the applier is undecided. */
  readonly possiblePolicies?: readonly (ApplyPolicy | undefined)[];
  /** The live objects of its kind that its unit applied and no longer has, where this object is new. */
  readonly replaces?: readonly RemovedObject[];
  /** It is what a kustomization or a chart makes: with all that Flux or Argo CD add to it, or of its own files alone. */
  readonly rendered?: "as deployed" | "alone";
  readonly renderFacts?: RenderFacts;
  /** The object in earlier texts of the file, as far as they are known; read only where a field is missing now. */
  readonly earlier?: () => readonly Value[];
  /** The object as Helm released it last, where that is known. */
  readonly released?: Value;
  /** Whether the last release has the object; undefined where that release is not known. */
  readonly isInLastRelease?: boolean | undefined;
  /** Another unit that applies the same object: "Application shop". */
  readonly sharedWith?: string | undefined;
  /** Why the namespace takes no new object. Known only where there is no live object, which would prove its namespace. */
  readonly namespaceTrouble?: "missing" | "terminating";
  /** The namespace that is given by a flag, as in `kubectl apply -n`: an object that names another is refused. */
  readonly namespaceFlag?: string;
  /** The same file, or what is checked with it, defines the kind. */
  readonly definesKind?: boolean;
  /**
   * The file, or what is checked with it, names the object several times: what the one right before this one says, undefined for the first,
   * and how many come after it; `beforeIn`: the file in which the one before stands, where it is another.
   */
  readonly duplicates?: { readonly before: Value | undefined; readonly after: number; readonly beforeIn?: string };
  /** Milliseconds since the epoch; ages are told from it. */
  readonly now: number;
  /** The severities that the user chose, by the rule's code. */
  readonly levels: Levels;
  /** What is to be kept silent in this file. */
  readonly ignores: readonly Ignore[];
  readonly names: Names;
}

/** What the user says of managers' names; one that ends with `*` stands for all that begin so. */
export interface Names {
  /** What stands behind a name. */
  readonly aliases: Readonly<Record<string, string>>;
  /** Other names under which the user applies too, or did so before. */
  readonly us: readonly string[];
}

export type Levels = Readonly<Record<string, Level>>;

export type Level = Severity | "off";

/** Findings of this code, of one field or of all. */
export interface Ignore {
  readonly code: string;
  /** Printed as kubectl does. */
  readonly field: string | undefined;
}

/** What is known of the object's kind. */
export interface KindInfo {
  /** The schema at the manifest's apiVersion. */
  readonly type: SchemaType;
  /**
   * Where the schema is from: the cluster, which checks by it what is applied; the bundled one, until the cluster has told its own; a
   * definition in the workspace, which the cluster may not have yet. What a rule says of a "deduced" one
   * is a guess: it must say that the server decides.
   */
  readonly schemaSource: "bundled" | "server" | "workspace" | "deduced";
  /** Schema at another apiVersion of the same kind, undefined where none is known. */
  readonly typeAt: (apiVersion: string) => SchemaType | undefined;
  /** Fields that the main endpoint resets before ownership is recorded: status, for most kinds that have it as a subresource. */
  readonly resetFields: FieldSet;
  readonly namespaced: boolean;
  readonly subresources: readonly string[];
  /** All versions at which the cluster serves a custom kind, where it told. */
  readonly served?: readonly string[];
}

/** Where a live object was read. */
export type LiveSource =
  | {
      readonly from: "cluster";
      readonly context: string;
      /** Path of the kubeconfig, where another than kubectl's own is chosen. */
      readonly kubeconfig?: string;
      /** The kubeconfig has several contexts, and nobody chose one: its current one was taken. */
      readonly contextAssumed?: boolean;
      readonly namespace: string | undefined;
      /** The manifest names none. */
      readonly namespaceAssumed: boolean;
      /** Where an assumed namespace is from; `path`: `.field-ownership.yaml`; `default`: neither settings nor context name one. */
      readonly namespaceFrom?: "path" | "setting" | "context" | "default" | "pod";
    }
  | { readonly from: "file"; readonly file: string };

/** A live object with its ownership decoded. */
export type LiveObject = DecodedObject;

/** The live object, or why there is none to compare with. Each state carries what a user needs to know. */
export type LiveAnswer =
  | {
      readonly state: "live";
      readonly live: LiveObject;
      readonly source: LiveSource;
      /** Milliseconds since the epoch. */
      readonly readAt: number;
      /** Why it could not be read again: it may be another by now. Absent where it is known to be the newest. */
      readonly stale?: Stale;
      /** Fields that went from one manager to another since we first read the object, the latest last. */
      readonly ownershipChanges?: readonly OwnershipChange[];
    }
  /** A saved file without managedFields: nothing is known about owners. */
  | { readonly state: "ownersUnknown"; readonly live: LiveObject; readonly source: LiveSource; readonly readAt: number }
  | { readonly state: "absent"; readonly source: LiveSource }
  | {
      /** `ownersNotTracked`: its API server keeps no record, so nobody can apply it server-side. */
      readonly state: "denied" | "signedOut" | "unreachable" | "slow" | "noSuchKind" | "ownersNotTracked";
      readonly source: LiveSource;
      readonly message: string;
    }
  /** Asked, no answer yet. */
  | { readonly state: "pending" }
  | { readonly state: "untrusted"; readonly message: string }
  /** No kubeconfig, no context, not connected, or switched off; the message says which and what to do. */
  | { readonly state: "off"; readonly message: string /** Connecting to it would help. */; readonly connect?: Connectable };

/** A field that somebody took from somebody else by writing another value. */
export interface OwnershipChange {
  readonly path: FieldPath;
  readonly times: number;
  /** Between whom it went to and fro, the present owner last. */
  readonly between: readonly Omit<ManagedFieldsEntry, "fields">[];
}

/** Why the newest state could not be read. */
export interface Stale {
  readonly state: "signedOut" | "unreachable" | "slow";
  readonly message: string;
}

/** A context that nobody may ask before the user connected to it. */
export interface Connectable {
  readonly context: string;
  /** Address of its server. */
  readonly server: string;
  /** The program that signs in, undefined where none is needed. */
  readonly executes: string | undefined;
  /** Equal as long as everything is that decides what is run, read and reached, and who chose it: what is remembered. */
  readonly identity: string;
}

/** `replace`: the manifest is written over all that is there, as Argo CD does with `Replace=true`. */
export type ApplyWith = "server-side" | "client-side" | "helm3" | "replace";

/** Who applies the manifest, and how we know (undecided: no claim about conflicts may be made). */
export type Applier =
  | {
      readonly decided: true;
      readonly manager: string;
      readonly with: ApplyWith;
      /** Null where forcing has no meaning: only a server-side apply asks who set what. */
      readonly force: boolean | null;
      readonly inferred: boolean;
      /** The object was annotated for Helm by hand, so it does not show how Helm applies. */
      readonly isMethodAssumed?: true;
      /** Whether it is configured that the manager sends more than this file says of the object, or no more. */
      readonly partial?: boolean;
      /** "because it set 12 of this file's 13 fields in the cluster" */
      readonly evidence: string;
    }
  | {
      readonly decided: false;
      /** Whether to ask the user; not where the live object may be another one of the same name. */
      readonly ask: boolean;
      /** Who holds fields of the file and may apply it, most first. */
      readonly candidates: readonly { readonly manager: string; readonly fields: number }[];
      /** Whoever would apply the object is told to leave it as it is; `evidence` says by what. */
      readonly isExempt?: true;
      /** The kubectl command that created the object, if nobody has applied it since: "kubectl create". */
      readonly createdBy?: string;
      /** The appliers that come into question. What holds for all of them is reported. */
      readonly possible?: readonly Applier[];
      readonly evidence: string;
    };

export type DecidedApplier = Extract<Applier, { readonly decided: true }>;

/** What the server answered to the dry run of an apply. */
export type DryRunOutcome =
  /** The object as it would be stored. */
  | { readonly kind: "accepted"; readonly object: Value }
  /** `causes`: of a conflict, who holds which field, in the server's words. */
  | { readonly kind: "refused"; readonly code: number; readonly message: string; readonly causes: readonly Cause[] };

/** One field of a refusal, as the server says it. */
export interface Cause {
  readonly message: string;
  readonly field: string;
}

/** The live object where it is known to be the newest, whether or not its owners are known. */
export function currentObject(live: LiveAnswer): Value | undefined {
  return live.state === "ownersUnknown" || (live.state === "live" && live.stale === undefined) ? live.live.object : undefined;
}

/** Decodes the records of a live object; what could not be decoded stands in `problems`. To be called once per uid and resourceVersion and kept. */
export function decodeLive(object: Value): LiveObject {
  const { entries, problems } = decodeManagedFields(object);
  return { object, managedFields: entries, problems };
}
