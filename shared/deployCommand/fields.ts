/** Turns the flags that a command was given into its fields. */

import type { CommonFields, FlagEffect, GivenFlag, HelmFields, KubectlDeployCommand, SetValue } from "./command.ts";
import type { Word } from "./flagSyntax.ts";

const setFlagNames: readonly SetValue["flag"][] = ["set", "set-string", "set-json", "set-literal", "set-file"];

export function readCommonFields(flags: readonly GivenFlag[]): CommonFields {
  return {
    namespace: findWord(flags, "namespace"),
    connection: {
      context: findWord(flags, "context") ?? findWord(flags, "kube-context"),
      kubeconfig: findWord(flags, "kubeconfig"),
      overridingFlags: listFlagsWithEffect(flags, "connection"),
    },
    isServerSide: findBoolean(flags, "server-side"),
    forcesConflicts: findBoolean(flags, "force-conflicts"),
    isDryRun: listActiveFlags(flags).some(({ flag }) => flag.name === "dry-run"),
    ignoredFlags: listFlagsWithEffect(flags, "none", "download"),
    lenientFlags: listFlagsWithEffect(flags, "lenient"),
    unmodelledFlags: listFlagsWithEffect(flags, "unmodelled"),
  };
}

export function readHelmFields(flags: readonly GivenFlag[]): HelmFields {
  const program = findWord(flags, "post-renderer");
  return {
    version: findWord(flags, "version"),
    repo: findWord(flags, "repo"),
    allowsPrerelease: isOn(flags, "devel"),
    valuesFiles: listWords(flags, "values").flatMap(splitPaths),
    setValues: flags.flatMap(({ flag, value }) =>
      setFlagNames.filter((name) => name === flag.name).map((name) => ({ flag: name, assignments: value })),
    ),
    // In Helm, `--reset-values` overrides `--reuse-values`, which overrides `--reset-then-reuse-values`.
    valuesPolicy: (["reset", "reuse", "reset-then-reuse"] as const).find((policy) => isOn(flags, `${policy}-values`)),
    postRenderer: program && { program, args: listWords(flags, "post-renderer-args") },
    createsNamespace: isOn(flags, "create-namespace"),
    takesOwnership: isOn(flags, "take-ownership"),
    skipsCrds: isOn(flags, "skip-crds"),
    skipsHooks: isOn(flags, "no-hooks"),
    skipsSchemaValidation: isOn(flags, "skip-schema-validation"),
    updatesDependencies: isOn(flags, "dependency-update"),
  };
}

export function readKubectlFields(
  flags: readonly GivenFlag[],
): Pick<KubectlDeployCommand, "files" | "kustomization" | "isRecursive" | "fieldManager"> {
  return {
    files: listWords(flags, "filename").flatMap(splitPaths),
    kustomization: findWord(flags, "kustomize"),
    isRecursive: isOn(flags, "recursive"),
    fieldManager: findWord(flags, "field-manager"),
  };
}

/** Lists the names, with their dashes, of the flags with one of these effects that are not turned off. */
export function listFlagsWithEffect(flags: readonly GivenFlag[], ...effects: readonly FlagEffect[]): readonly string[] {
  return listActiveFlags(flags).flatMap(({ flag }) => (effects.includes(flag.effect) ? `--${flag.name}` : []));
}

/** Keeps the last occurrence of each flag, unless that means the same as none. */
function listActiveFlags(flags: readonly GivenFlag[]): readonly GivenFlag[] {
  const lastByName = new Map(flags.map((given) => [given.flag.name, given]));
  return [...lastByName.values()].filter(({ flag, value }) => {
    const { neutralValues = [flag.value === undefined || flag.isValueOptional ? "false" : ""] } = flag;
    return value.isUnknown === true || !neutralValues.includes(value.text);
  });
}

export function isOn(flags: readonly GivenFlag[], name: string): boolean {
  return findBoolean(flags, name) === true;
}

function findBoolean(flags: readonly GivenFlag[], name: string): boolean | undefined {
  const text = findWord(flags, name)?.text;
  return text === "true" || text === "false" ? text === "true" : undefined;
}

export function findWord(flags: readonly GivenFlag[], name: string): Word | undefined {
  const word = listWords(flags, name).at(-1);
  return word?.text === "" ? undefined : word;
}

function listWords(flags: readonly GivenFlag[], name: string): readonly Word[] {
  return flags.flatMap(({ flag, value }) => (flag.name === name ? value : []));
}

/** Both tools read `-f a.yaml,b.yaml` as two files. */
function splitPaths(word: Word): readonly Word[] {
  return word.isUnknown ? [word] : word.text.split(",").flatMap((text) => (text === "" ? [] : { text }));
}
