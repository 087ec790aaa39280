/** Infers from an error's text which command failed, so that the advice names only options that this command has. */

export interface FailedCommand {
  readonly options: CommandOptions;
  /** Whether the error comes from Helm, also if another tool ran it. */
  readonly isHelm: boolean;
  /** Set if the error is about a Helm hook: its event, such as "pre-delete". */
  readonly hookEvent: string | undefined;
}

/**
 * The failed command's options, each worded to follow "use" or "with" in a sentence of advice. An option that the
 * command lacks, or that is not known, is absent.
 */
export interface CommandOptions {
  /** Set if the command spells these options as one of the deployers that the findings advise on. */
  readonly syntax?: "flags" | "terraform" | "pulumi";
  readonly forceConflicts?: string;
  readonly takeOwnership?: string;
  readonly skipHooks?: string;
  /** Present only if the command failed on a file of the chart's `crds/`. */
  readonly skipCrds?: string;
  readonly upgradeOrInstall?: string;
  readonly serverSide?: string;
}

const helmOptions: CommandOptions = {
  syntax: "flags",
  // `helm install`, `upgrade` and `rollback` accept both flags. Other commands write only hooks.
  forceConflicts: "--server-side=true --force-conflicts (affects the whole release)",
  takeOwnership: "--take-ownership",
  skipHooks: "--no-hooks",
  upgradeOrInstall: "helm upgrade --install",
};
const crdInstallOptions: CommandOptions = { ...helmOptions, skipCrds: "--skip-crds" };
const kubectlOptions: CommandOptions = {
  syntax: "flags",
  forceConflicts: "--force-conflicts",
  serverSide: "--server-side",
};
const unknownToolOptions: CommandOptions = {
  forceConflicts: "your tool's force option (in kubectl, --force-conflicts)",
};

type OptionsByPattern = readonly (readonly [RegExp, CommandOptions])[];

const helmPattern =
  /conflict occurred while applying object|(?:UPGRADE|INSTALLATION) FAILED|Hook [a-z-]{1,20} \S{1,400} failed|cannot be imported into the current release|name that is still in use|has no deployed releases/;

/** The tools that embed or run Helm, and quote its errors. */
const helmWrappers: OptionsByPattern = [
  [
    /Helm (?:install|upgrade|rollback|uninstall|test) (?:failed )?for release|"controller": ?"helmrelease"/,
    {
      takeOwnership: "disableTakeOwnership: false in the HelmRelease",
      skipHooks: "disableHooks: true in the HelmRelease",
    },
  ],
  [
    /\bhelm_release\b/,
    {
      takeOwnership: "take_ownership = true",
      skipHooks: "disable_webhooks = true",
      upgradeOrInstall: "upgrade_install = true",
    },
  ],
  [/kubernetes:helm\.sh\/v\d:Release/, { skipHooks: "disableWebhooks: true" }],
  [
    /failed processing release|COMBINED OUTPUT:/,
    {
      forceConflicts: "forceConflicts: true in the helmfile (affects the whole release)",
      takeOwnership: "takeOwnership: true in the helmfile",
    },
  ],
];

/**
 * Flux and Argo CD have no `forceConflicts`, since they always force. They quote kubectl's errors, so kubectl is last.
 */
const otherTools: OptionsByPattern = [
  [
    /pulumi\.com\/(?:patchForce`|registry)|Server-Side Apply field conflict/,
    { syntax: "pulumi", forceConflicts: 'the annotation pulumi.com/patchForce: "true"' },
  ],
  [/field Terraform tried to update/, { forceConflicts: "force = true" }],
  [/kubernetes_manifest/, { syntax: "terraform", forceConflicts: "force_conflicts = true in the field_manager block" }],
  [
    /failed to run apply/,
    { syntax: "terraform", forceConflicts: "force_conflicts = true", serverSide: "server_side_apply = true" },
  ],
  // An Argo CD sync with this error already uses server-side apply. Only its migration step is client-side, so advise
  // turning that step off.
  [/perform client-side apply migration/, { serverSide: "the sync option ClientSideApplyMigration=false" }],
  [
    /objects failed to apply|Failed sync attempt|Sync operation to|serverSideDiff|"\/dev\/shm\//,
    { serverSide: "the sync option ServerSideApply=true" },
  ],
  [/dry-run failed|"controller": ?"kustomization"/, {}],
  [
    /Error from server|Please review the fields above|(?:^| )error: Apply failed|(?:^| )The \w{1,63} "[^"]{1,253}" is invalid/,
    kubectlOptions,
  ],
];

/**
 * How much text around an error may name its tool. The range is limited because one log can hold the output of several
 * tools.
 */
const lookbehindLength = 800;
const lookaheadLength = 400;

/** Returns a function that identifies the command behind the error at an offset of the text. */
export function createCommandIdentifier(text: string): (offset: number) => FailedCommand {
  const findOptions = (tools: OptionsByPattern, part: string): CommandOptions | undefined =>
    tools.find(([pattern]) => pattern.test(part))?.[1];
  const optionsOfHelm =
    findOptions(helmWrappers, text) ?? (text.includes("failed to install CRD ") ? crdInstallOptions : helmOptions);
  const defaultOptions = (helmPattern.test(text) ? optionsOfHelm : findOptions(otherTools, text)) ?? unknownToolOptions;
  return (offset) => {
    const before = text.slice(Math.max(0, offset - lookbehindLength), offset);
    // Ignore the text before the previous conflict error, since it describes that error.
    const ownPrefix = before.slice(Math.max(0, before.lastIndexOf("Apply failed with ")));
    const hookEvent = [...ownPrefix.matchAll(/Hook ([a-z-]{1,20}) \S{1,400} failed/g)].at(-1)?.[1];
    const isHelm = helmPattern.test(ownPrefix);
    const options = isHelm
      ? optionsOfHelm
      : (findOptions(otherTools, ownPrefix + text.slice(offset, offset + lookaheadLength)) ?? defaultOptions);
    return { options: hookEvent === undefined ? options : selectHookOptions(options, hookEvent), isHelm, hookEvent };
  };
}

/** Selects the options that apply to a hook. Helm never forces a hook, and `helm test` has no `--no-hooks`. */
function selectHookOptions({ skipHooks }: CommandOptions, event: string): CommandOptions {
  return skipHooks === undefined || event.startsWith("test") ? {} : { skipHooks };
}

/** An option that a finding's advice names, as the file's deployer spells it. */
export interface AdvisedOption {
  readonly name: "forceConflicts" | "takeOwnership";
  readonly syntax: NonNullable<CommandOptions["syntax"]>;
}

/** Whether the command may have this option. */
export function acceptsOption({ options }: FailedCommand, { name, syntax }: AdvisedOption): boolean {
  return options === unknownToolOptions || (options[name] !== undefined && options.syntax === syntax);
}
