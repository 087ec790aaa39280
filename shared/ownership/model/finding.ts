import type { ManagedFieldsEntry, PredictionCertainty } from "../../apply/model.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import type { FieldOffers } from "../../intents.ts";
import type { ObjectKey, Range } from "../../manifest/model.ts";
import type { CommandEffect } from "./commandEffect.ts";

export type Severity = "error" | "warning" | "information" | "hint";

const severitiesGravestFirst: readonly Severity[] = ["error", "warning", "information", "hint"];

/** A comparator that puts the graver severity first. */
export function compareSeverities(a: Severity, b: Severity): number {
  return severitiesGravestFirst.indexOf(a) - severitiesGravestFirst.indexOf(b);
}

export function selectGraver(a: Severity, b: Severity): Severity {
  return compareSeverities(a, b) <= 0 ? a : b;
}

/** The start of a finding's message for each verdict. `apply` is "Apply" or "Apply of overlays/prod". */
const messagePrefixesByVerdict = {
  fails: (apply: string) => `${apply} will fail: `,
  failsServerSide: (apply: string) => `${apply} will fail with --server-side: `,
  failsEvenForced: (apply: string) => `${apply} will fail, forced or not: `,
  /** With this verdict, the statement's `detail` starts with the condition: "without --server-side: …". */
  failsIf: (apply: string) => `${apply} will fail `,
  mayFail: (apply: string) => `${apply} may fail, forced or not: `,
  /**
   * `possiblyFails` and `possiblyChanges` replace `fails` and `changes` for a field that depends on an unknown input.
   */
  possiblyFails: (apply: string) => `${apply} may fail: `,
  possiblyChanges: (apply: string) => `${apply} may `,
  /** With this verdict, the server accepts the object, but the object will not work: "no pod will start: …". */
  succeedsBut: (apply: string) => `${apply} succeeds, but `,
  failsLater: "A later apply will fail: ",
  /**
   * With the verdicts `changes`, `keeps` and `changesRepeatedly`, the statement's `detail` starts with a verb: "delete
   * data.level: …".
   */
  changes: (apply: string) => `${apply} will `,
  losesData: (apply: string) => `Data loss: ${apply} will `,
  mayLoseData: (apply: string) => `Data loss: ${apply} may `,
  keeps: (apply: string) => `${apply} won't `,
  changesRepeatedly: "Each apply will ",
  reverted: (apply: string) => `${apply} won't last: `,
  /** With this verdict, the statement's `detail` starts with the unit: "Application shop will stay OutOfSync: …". */
  unsettled: () => "",
  ignores: "Apply ignores ",
  notChecked: "Not checked: ",
  /** With this verdict there is no prefix, so the statement's `detail` is a whole sentence. */
  note: "",
} as const;

export type FindingVerdict = keyof typeof messagePrefixesByVerdict;

/** The verdicts which say that an apply changes a field, or that its change is undone. */
export const verdictsOfChanges: readonly FindingVerdict[] = [
  "changes",
  "changesRepeatedly",
  "possiblyChanges",
  "losesData",
  "mayLoseData",
  "reverted",
];

/** The verdicts which say that an apply fails, or may fail. */
export const verdictsOfFailures: readonly FindingVerdict[] = [
  "fails",
  "failsServerSide",
  "failsEvenForced",
  "failsIf",
  "mayFail",
  "possiblyFails",
  "failsLater",
];

/** A page of the manual: its path below docs/, without the extension. */
export type GuidePage = "field-keeps-changing" | "move-between-tools" | `rules/${string}`;

export interface ObjectName {
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
}

export type LossAcceptor =
  /** An entry of `ignores` that names the object. */
  | { readonly kind: "ignores"; readonly file: string; readonly line: number }
  | { readonly kind: "comment" | "severities" | "dataKinds" | "outOfScope" };

export interface AcceptedLoss {
  /** Undefined for data whose objects have no known names, such as the PVCs of a chart that was not fetched. */
  readonly object: ObjectName | undefined;
  readonly by: LossAcceptor;
}

/** The parts of a finding's message. Code reads these; it never parses the message. */
export interface FindingStatement {
  readonly verdict: FindingVerdict;
  /** The message text that follows the verdict's prefix: "the HPA sets replicas to 5". */
  readonly detail: string;
  /** `detail` without the values, for a plan, whose rows show or hide them: "the HPA sets replicas". */
  readonly briefDetail?: string | undefined;
  /** Set if `detail` has all that differs in the live value, so that a hover needs no diff. */
  readonly holdsValues?: boolean | undefined;
  /**
   * Replaces `detail` when the findings of two revisions are compared. Set if `detail` names a position in a file,
   * which changes when lines move, or leaves out the file's value, which an edit changes.
   */
  readonly identity?: string | undefined;
  /**
   * What the user should do, in terms of their deploy tool: one sentence without a final period. Every error and
   * warning has advice, except the deletion of an object without data.
   */
  readonly advice?: string | undefined;
  /** The page that the advice points to, so that an output can link it. `composeAdvice` sets this with `advice`. */
  readonly guide?: GuidePage | undefined;
  /** The parts of the advice other than the pointer to `guide`, for an output that links it. Void without `guide`. */
  readonly adviceWithoutGuide?: readonly string[] | undefined;
  /**
   * The sentences of the advice and the notes that warn of harm: "Don't force it: that would cut replicas". An output
   * that replaces the advice or leaves out the notes must still print them. `composeAdvice` sets this with `advice`.
   */
  readonly warnings?: readonly string[] | undefined;
  /**
   * The command that carries out the advice. It is not part of the message: the editor offers to copy it, and `help:`
   * prints it.
   */
  readonly command?: AdvisedCommand | undefined;
  /** The apply, or the obvious way to make it succeed, destroys stored data. The verdict `losesData` implies this. */
  readonly dataLoss?: boolean | undefined;
  /**
   * The objects that the apply destroys. They may differ from the finding's object: a rename is reported on the new
   * object, and a reinstall on its HelmRelease. A finding about data loss lists only the objects that hold data.
   */
  readonly lostObjects?: readonly ObjectName[] | undefined;
  /** The parts of a deletion's `detail`, from which one sentence for several with the same reason is made. */
  readonly deletionParts?: Readonly<Record<"subject" | "reasonForSeveral", string>> | undefined;
  /** The losses that the user has accepted. While others remain, these are not among `lostObjects`. */
  readonly acceptedLosses?: readonly AcceptedLoss[] | undefined;
  /** What forcing this conflict would destroy. While it is set, no finding of the same apply advises force. */
  readonly forceDamage?: string | undefined;
  /** Set if forcing this conflict takes nothing from anybody. The apply's other conflicts may still rule force out. */
  readonly isForceHarmless?: true | undefined;
  /** The advice to show instead if forcing would do damage. Set only if `advice` is to force the apply. */
  readonly adviceWithoutForce?: string | undefined;
  /** Set if `advice` ends with a warning that holds for the whole apply, so that a report can print that once. */
  readonly applyWarning?: string | undefined;
  /** The advice to show instead if `command` is withheld as harmful. Set only if `advice` depends on it. */
  readonly adviceWithoutCommand?: string | undefined;
  /**
   * The end of the advice, which states the result of removing the field, such as " to keep 5". Set only if the advice
   * is to remove the field. It is stored separately so that "Remove the line" can be replaced where a field is removed
   * in another way, as in a patch.
   */
  readonly removalResult?: string | undefined;
  /**
   * Set if the advice was generated from the finding's resolutions ("Keep mine", "Take theirs" and so on). A later
   * stage then generates the advice again, once it knows more about those resolutions.
   */
  readonly isFromResolutions?: true | undefined;
  /**
   * The resolutions that can be offered, if the finding is about a field that another manager owns. Their effects have
   * not been simulated yet.
   */
  readonly contested?: FieldOffers | undefined;
  /** The managers whose role is unknown or only guessed, if that may be why no resolution is recommended. */
  readonly unknownManagers?: readonly string[] | undefined;
  /** Set if the finding words rows of the three-way diff: a difference between the file and the cluster. */
  readonly isAboutRows?: true;
  /** Set if those rows have two sides to choose from. `findDispute` returns them. */
  readonly isDisputed?: true | undefined;
  /** Set if those sides differ in a hidden value that the user can ask to see. */
  readonly hasHiddenDifference?: true;
  /**
   * Set if the finding accounts for a change that the apply undoes, or an edit that does not arrive, and that is more
   * than a hint. No later stage may drop it as noise.
   */
  readonly accountsForRow?: true;
  /** Set if the apply fails only while a Job still exists that may be gone by now. */
  readonly needsJobToExist?: true;
  /**
   * The names and values that a failure is about, or the error of a tool that may quote them. The edit that has them is
   * blamed. They are not for output.
   */
  readonly causeTexts?: readonly string[] | undefined;
  /** The rule of an Argo CD AppProject that refuses the sync. */
  readonly projectRule?: ProjectRule;
  /** The name of the overlay or Helm release whose apply the finding is about. */
  readonly unitName?: string;
  /**
   * Where the message has `unitName`, if not as its subject. A finding at a field's line needs it only if several units
   * apply that file, and then at the end.
   */
  readonly unitMention?: "none" | "last" | undefined;
  /** The tool's own word for the apply. */
  readonly operation?: "Apply" | "Install" | "Upgrade" | "Sync" | "Saving" | undefined;
  /** Set if the deployer does not make this change now, so that the finding is about a later apply. */
  readonly isDeferred?: true;
  /** Extra sentences about the source file, appended to the message: "This file also serves staging". */
  readonly notes?: readonly string[];
}

export interface ProjectRule {
  readonly project: string;
  /** The key in the project's spec, such as `destinations`. Undefined if the project does not exist. */
  readonly field?: string | undefined;
  /** The namespace of the refused destination. */
  readonly namespace?: string | undefined;
}

export interface AdvisedCommand {
  /** One shell line, without a trailing newline, so that pasting does not run it. */
  readonly line: string;
  /** What the command does, in a few words that follow "Copy command to": "annotate the live object". */
  readonly purpose: string;
  /** What the command does. A finding keeps its command only if the simulation of this effect shows no harm. */
  readonly effect: CommandEffect;
  /** Sentences that list all its consequences, which the editor shows before it copies the line. */
  readonly preview?: readonly string[];
  /**
   * The sentences of `preview` that hold whatever the user chooses for other fields. The review shows only these, since
   * it lists the changed values for all choices together.
   */
  readonly fixedPreview?: readonly string[];
  /**
   * What the user must do before running the command, such as keeping a former deployer from deleting the object later.
   */
  readonly prerequisites?: readonly string[];
  /**
   * The `migrate --retire` command line, without its input arguments. It previews how the current deployer takes over a
   * former deployer's fields. Reports print it in place of `line`, whose patch is too long to read.
   */
  readonly previewLine?: string | undefined;
  /** The line names no context, because the live object was read from a file. */
  readonly lacksContext?: boolean;
  /** Set if the command must run before the current manifest is applied. */
  readonly runsFirst?: true;
  /** Set if the next apply succeeds without it too. Only a later one needs it. */
  readonly isOptional?: true;
  /** The fields that the command takes out of the entries of edits by hand. */
  readonly freedPaths?: readonly FieldPath[];
  /** The fields that the command takes out of the last-applied annotation. */
  readonly forgottenPaths?: readonly FieldPath[];
  /** Set if the command reads the user's files, and so works only once the edits are saved. */
  readonly readsFiles?: true;
  /** Set if `line` has placeholders for hidden values, and does not run until the user fills those in. */
  readonly hasHiddenValues?: true;
  /** Set if the command sends a JSON patch, which can then be written to a file. */
  readonly patch?: PatchCommand;
}

export function selectRequiredCommands(commands: readonly AdvisedCommand[]): readonly AdvisedCommand[] {
  return commands.filter(({ isOptional }) => !isOptional);
}

/** The prerequisites of several commands, each once. */
export function listStepsBeforeCommands(commands: readonly AdvisedCommand[]): readonly string[] {
  return [...new Set(commands.flatMap(({ prerequisites = [] }) => prerequisites))];
}

/** The parts of a `kubectl patch` command. They hold no live object and no value of a Secret. */
export interface PatchCommand {
  readonly object: ObjectName;
  /** The whole line, apart from `-p` or `--patch-file`. */
  readonly lineWithoutPatch: string;
  /** The JSON patch, as text. */
  readonly body: string;
  /** The JSON patch that undoes it until the next apply, if there is one. */
  readonly undoBody?: string | undefined;
}

export type Advice = Pick<
  FindingStatement,
  | "advice"
  | "guide"
  | "adviceWithoutGuide"
  | "warnings"
  | "isForceHarmless"
  | "adviceWithoutForce"
  | "removalResult"
  | "command"
  | "isFromResolutions"
  | "contested"
  | "unknownManagers"
>;

export type AdviceText = Pick<FindingStatement, "advice" | "guide" | "adviceWithoutGuide" | "warnings">;

export type DetailText = Pick<FindingStatement, "detail" | "briefDetail" | "holdsValues">;

/** Appends a sentence, if there is one, to both forms of a detail. */
export function extendDetail(text: DetailText, sentence: string | undefined): DetailText {
  if (sentence === undefined) return text;
  const { detail, briefDetail, holdsValues } = text;
  return { detail: `${detail}. ${sentence}`, briefDetail: briefDetail && `${briefDetail}. ${sentence}`, holdsValues };
}

/** States a warning of harm, as a part for `composeAdvice`. */
export function warn(sentence: string): AdviceText {
  return { advice: sentence, warnings: [sentence] };
}

/** Joins sentences, warnings and other advice in the given order, and collects their warnings. */
export function composeAdvice(...parts: readonly (string | AdviceText | undefined)[]): AdviceText {
  const texts = parts.map((part): AdviceText => (typeof part === "object" ? part : { advice: part }));
  const sentences: string[] = [];
  const warnings: string[] = [];
  for (const text of texts) {
    if (text.advice !== undefined) sentences.push(text.advice);
    if (text.warnings !== undefined) warnings.push(...text.warnings);
  }
  const guide = texts.find((text) => text.guide !== undefined)?.guide;
  const listOtherParts = (text: AdviceText) =>
    (text.guide === guide ? text.adviceWithoutGuide : undefined) ?? text.advice ?? [];
  return {
    advice: sentences.length === 0 ? undefined : sentences.join(". "),
    guide,
    adviceWithoutGuide: guide && texts.flatMap(listOtherParts),
    warnings: warnings.length === 0 ? undefined : warnings,
  };
}

/** The sentence that gives a command where there is no copy action. */
export function describeAdvisedCommand({ line, purpose, lacksContext }: AdvisedCommand): string {
  return `To ${purpose}, run \`${line}\`${lacksContext ? " against its cluster" : ""}`;
}

/**
 * Like `describeAdvisedCommand`, but if the command has a `previewLine`, gives that `migrate --retire` command in place
 * of the long patch.
 */
export function describeCommandOrPreview(command: AdvisedCommand): string {
  const { purpose, previewLine } = command;
  if (previewLine === undefined) return describeAdvisedCommand(command);
  return `To ${purpose}, get a preview and the patch from \`${previewLine}\` with the same inputs`;
}

/** The advice followed by its command. */
export function composeAdviceWithCommand(
  { advice, command }: Advice,
  describeCommand: (command: AdvisedCommand) => string = describeAdvisedCommand,
): string | undefined {
  if (command === undefined) return advice;
  return advice === undefined ? describeCommand(command) : `${advice}. ${describeCommand(command)}`;
}

/** The message followed by its command. */
export function composeMessageWithCommand({ message, command }: Pick<Finding, "message" | "command">): string {
  return command === undefined ? message : `${message}. ${describeAdvisedCommand(command)}`;
}

/** Builds the advice to remove a field, such as "Remove the line to keep 5". */
export function adviseFieldRemoval(result = "", removalTarget = "the line"): Advice {
  return { advice: `Remove ${removalTarget}${result}`, removalResult: result };
}

export function composeFindingMessage({
  verdict,
  detail,
  advice,
  unitName,
  unitMention,
  operation,
  isDeferred,
  notes = [],
}: FindingStatement): string {
  const subject = isDeferred ? `A later ${(operation ?? "Apply").toLowerCase()}` : operation;
  const prefix = composeMessagePrefix(verdict, unitMention === undefined ? unitName : undefined, subject);
  const suffix = unitMention === "last" && unitName !== undefined ? ` (${unitName})` : "";
  const sentences = [prefix + detail + suffix];
  if (advice !== undefined) sentences.push(advice);
  return [...sentences, ...notes].join(". ");
}

/** The message without its advice, for outputs that print the advice separately. */
export function composeFindingHeadline(statement: FindingStatement): string {
  return composeFindingMessage({ ...statement, advice: undefined });
}

/** The headline without the "Apply will fail" prefix, for rows of a list that already has that heading. */
export function composeShortHeadline({ verdict, detail }: FindingStatement): string {
  return verdict === "fails" || verdict === "failsServerSide"
    ? detail
    : composeMessagePrefix(verdict, undefined) + detail;
}

function composeMessagePrefix(verdict: FindingVerdict, unitName: string | undefined, operation = "Apply"): string {
  const prefix = messagePrefixesByVerdict[verdict];
  if (typeof prefix === "string") return unitName === undefined ? prefix : `${unitName}: ${prefix}`;
  return prefix(unitName === undefined ? operation : `${operation} of ${unitName}`);
}

/**
 * Replaces parts of a finding's statement and composes its message again. Overriding `advice` also clears what
 * belongs to the old advice: its `warnings`, `guide`, `command`, `adviceWithoutForce`, `applyWarning` and
 * `isFromResolutions`. Overriding `detail` clears `briefDetail` and `deletionParts`.
 */
export function rewordFinding<F extends Finding>(finding: F, overrides: Partial<FindingStatement>): F {
  return {
    ...finding,
    ...("advice" in overrides && {
      warnings: finding.warnings?.filter((warning) => finding.notes?.includes(warning)),
      guide: undefined,
      adviceWithoutGuide: undefined,
      command: undefined,
      adviceWithoutForce: undefined,
      applyWarning: undefined,
      isFromResolutions: undefined,
    }),
    ...("detail" in overrides && { briefDetail: undefined, deletionParts: undefined }),
    ...overrides,
    message: composeFindingMessage({ ...finding, ...overrides }),
  };
}

/** One diagnostic, from the rule to every output. `PlanFinding` and `FileFinding` add where it is shown. */
export interface Finding extends FindingStatement {
  readonly code: string;
  readonly severity: Severity;
  /**
   * The object that the finding is about. It is set when the finding is located, and never for a finding about a whole
   * unit.
   */
  readonly object?: ObjectKey | undefined;
  readonly path: FieldPath;
  /** All fields of a finding that covers several. `path` is the first. */
  readonly fields?: readonly FieldPath[];
  /**
   * The path within an atomic field that causes the finding. In a rendered object, it may be set by a different source
   * file.
   */
  readonly causePath?: FieldPath;
  /** Which occurrence is meant if the path appears more than once in the text. */
  readonly ordinal: number;
  /** The composed statement, including the advice. */
  readonly message: string;
  /** The range to underline, as offsets relative to the YAML document. */
  readonly range: Range;
  readonly related: readonly { readonly message: string; readonly range: Range }[];
  readonly managers: readonly Pick<
    ManagedFieldsEntry,
    "manager" | "operation" | "apiVersion" | "subresource" | "time"
  >[];
  readonly certainty: PredictionCertainty;
}

/**
 * Returns the finding's command if the editor offers to copy it as a separate action. A command that belongs to a
 * resolution is not returned, because the editor shows it as a step in the review of that resolution.
 */
export function getStandaloneCommand({ command, contested, isFromResolutions }: Finding): AdvisedCommand | undefined {
  return isFromResolutions && contested !== undefined ? undefined : command;
}
