/** What `helm upgrade`, `helm install` or `kubectl apply` was told to do, as data. */

import type { FlagSyntax, Word } from "./flagSyntax.ts";

export type FlagEffect =
  /** The prediction follows the flag. */
  | "modelled"
  /** It changes no object: waiting, output, logging. */
  | "none"
  /** It says how Helm finds and downloads a chart. The check's own download follows it. */
  | "download"
  /** It overrides a part of the kubeconfig, so the command may reach another cluster, or as another user. */
  | "connection"
  /** It turns a check of the tool off. The command may then succeed where a failure is predicted. */
  | "lenient"
  /** It changes what is applied or deleted, in a way that is not predicted. */
  | "unmodelled"
  /** The user's tool lists it in its help, and is newer than our list of flags. */
  | "unknown";

export interface ToolFlag extends FlagSyntax {
  readonly effect: FlagEffect;
  /** Every occurrence counts. Of any other flag, the last one does. */
  readonly isList?: boolean;
  /** The value is a login, and is never shown. */
  readonly isCredential?: boolean;
  /** The values that mean the same as leaving the flag out. For a boolean flag, the default is "false". */
  readonly neutralValues?: readonly string[];
  /** The only values that the tool accepts. */
  readonly choices?: readonly string[];
}

/** One occurrence of a flag. The value of a boolean is "true" or "false", and an omitted optional value is "". */
export interface GivenFlag {
  readonly flag: ToolFlag;
  readonly value: Word;
}

export type CommandProblem =
  | { readonly kind: "missingValue"; readonly flag: string }
  | { readonly kind: "invalidValue"; readonly flag: string; readonly choices: readonly string[] }
  /** An unknown word is the value of a flag whose field is not a `Word`. The field reads as if the flag were absent. */
  | { readonly kind: "unknownValue"; readonly flag: string }
  /** An unknown word is neither a flag's value, the release nor the chart. It may stand for any flags, or for none. */
  | { readonly kind: "unknownArguments"; readonly word: Word }
  /** The tool takes no more positional arguments. `index` is that of the word, whose text may be part of a secret. */
  | { readonly kind: "extraArgument"; readonly index: number }
  | { readonly kind: "missingRelease" | "missingChart" }
  /** kubectl has neither `-f` nor `-k`. */
  | { readonly kind: "missingInput" }
  | { readonly kind: "exclusiveFlags"; readonly flags: readonly [string, string] }
  | { readonly kind: "missingFlag"; readonly flag: string; readonly neededBy: string };

/** Which cluster the command reaches, and as whom. A command from a workspace must not decide this. */
export interface CommandConnection {
  readonly context: Word | undefined;
  readonly kubeconfig: Word | undefined;
  /** The names of the flags with the effect "connection", with their dashes. */
  readonly overridingFlags: readonly string[];
}

/** The fields that both tools have. A flag whose value is empty counts as absent. */
export interface CommonFields {
  readonly namespace: Word | undefined;
  readonly connection: CommandConnection;
  /** Undefined if the command leaves the method to the tool. */
  readonly isServerSide: boolean | undefined;
  readonly forcesConflicts: boolean | undefined;
  readonly isDryRun: boolean;
  /** The names of the flags with the effect "none" or "download", with their dashes. */
  readonly ignoredFlags: readonly string[];
  readonly lenientFlags: readonly string[];
  readonly unmodelledFlags: readonly string[];
}

interface ParsedWords {
  /** The whole command, with the program. Like `flags`, it may hold logins and secret values. */
  readonly words: readonly Word[];
  /** Every known flag with a valid value, in order. */
  readonly flags: readonly GivenFlag[];
  /** The declarations that were taken from the tool's help. Whoever reads the words again needs them. */
  readonly newerFlags: readonly ToolFlag[];
  /** As they were typed, without their values. Such a flag's value in a word of its own counts as an argument. */
  readonly unknownFlags: readonly string[];
  /** If there is one, the tool refuses the command, or the fields may be incomplete. */
  readonly problems: readonly CommandProblem[];
}

export interface SetValue {
  readonly flag: "set" | "set-string" | "set-json" | "set-literal" | "set-file";
  /** Such as `image.tag=2,replicas=3`. */
  readonly assignments: Word;
}

/** What the flags of a Helm command say about its release. */
export interface HelmFields {
  readonly version: Word | undefined;
  readonly repo: Word | undefined;
  readonly allowsPrerelease: boolean;
  readonly valuesFiles: readonly Word[];
  readonly setValues: readonly SetValue[];
  readonly valuesPolicy: "reset" | "reuse" | "reset-then-reuse" | undefined;
  readonly postRenderer: { readonly program: Word; readonly args: readonly Word[] } | undefined;
  readonly createsNamespace: boolean;
  readonly takesOwnership: boolean;
  readonly skipsCrds: boolean;
  readonly skipsHooks: boolean;
  readonly skipsSchemaValidation: boolean;
  readonly updatesDependencies: boolean;
}

export interface HelmDeployCommand extends ParsedWords, CommonFields, HelmFields {
  readonly tool: "helm";
  readonly action: "install" | "upgrade";
  /** True for `helm install` and `helm upgrade --install`. */
  readonly installsIfAbsent: boolean;
  readonly release: Word | undefined;
  readonly chart: Word | undefined;
}

export interface KubectlDeployCommand extends ParsedWords, CommonFields {
  readonly tool: "kubectl";
  readonly action: "apply";
  /** The values of `-f`: files, folders, addresses, and `-` for stdin. */
  readonly files: readonly Word[];
  readonly kustomization: Word | undefined;
  readonly isRecursive: boolean;
  readonly fieldManager: Word | undefined;
}

export type DeployCommand = HelmDeployCommand | KubectlDeployCommand;
