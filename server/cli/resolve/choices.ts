/** Names the disputed fields of a run, and matches `--choose` and `--choose-all` against them. */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { type Intent, intents, removalChoice } from "../../../shared/intents.ts";
import type { ObjectKey } from "../../../shared/manifest/model.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { DisputeReport, ObjectFinding, Plan, PlanFinding, Resolution } from "../../applyPlan/types/public.ts";
import { isPathNamed } from "../../checks/fixes/public.ts";
import { findOpenConflict } from "../../checks/rules/public.ts";
import { requireChoice, UsageError } from "../flags/flags.ts";

type NamedFinding = Pick<Finding, "path" | "fields"> & { readonly object: ObjectKey };

/** A finding with the report of its dispute. */
export interface DisputedField {
  readonly id: string;
  readonly plan: Plan;
  readonly finding: ObjectFinding<PlanFinding>;
  readonly dispute: DisputeReport;
}

export function listDisputedFields(plans: readonly Plan[]): readonly DisputedField[] {
  return plans.flatMap((plan) =>
    plan.objects
      .flatMap(({ findings }) => findings)
      .flatMap((finding) =>
        finding.dispute ? { id: identifyField(finding), plan, finding, dispute: finding.dispute } : [],
      ),
  );
}

export function hasChoice({ dispute }: DisputedField): boolean {
  return dispute.resolutions.length > 0 && dispute.fight === undefined;
}

export function failsApply({ finding, dispute }: DisputedField): boolean {
  return dispute.kind === "conflict" || finding.severity === "error";
}

/** The name of a conflict that a comment or a setting hides. */
export function findSuppressedConflict(plans: readonly Plan[]): string | undefined {
  const conflict = findOpenConflict(plans.flatMap(({ objects }) => objects));
  return conflict?.isSuppressed ? conflict.name : undefined;
}

export function describeSuppressedStep(name: string): string {
  return `Stop ignoring the conflict on ${name}, and choose for it: force would overwrite it too`;
}

/** Such as `Deployment/shop/web:.spec.replicas`. */
export function identifyField({ object, path }: NamedFinding): string {
  return `${listObjectNames(object)[0]}:${printPath(path)}`;
}

function listObjectNames({ kind, namespace, name }: ObjectKey): readonly string[] {
  return namespace === undefined ? [`${kind}/${name}`] : [`${kind}/${namespace}/${name}`, `${kind}/${name}`];
}

export interface ChoiceArgument {
  /** A field path, which `KIND/NAME:` may precede. For `--choose-all`, a field manager's name. */
  readonly text: string;
  readonly intent: Intent;
  /** Set if it was written as `remove`, which no other way to leave the field satisfies. */
  readonly wantsRemoval: boolean;
}

export const choiceNames: readonly (Intent | typeof removalChoice)[] = [...intents, removalChoice];

/** The name under which a menu lists a resolution, and `--choose` takes it. */
export function nameChoice({ intent, isRemoval }: Resolution): Intent | typeof removalChoice {
  return isRemoval ? removalChoice : intent;
}

const formsByFlag = {
  choose: "PATH=CHOICE, such as replicas=remove",
  "choose-all": "MANAGER=CHOICE, such as kubectl-edit=take-theirs",
} as const;

/** A path may have `=` in it, and an intent has none. */
export function parseChoice(argument: string, flag: keyof typeof formsByFlag): ChoiceArgument {
  const separator = argument.lastIndexOf("=");
  if (separator < 1) throw new UsageError(`invalid value "${argument}" for --${flag}: write ${formsByFlag[flag]}`);
  const name = requireChoice(`the choice of --${flag}`, argument.slice(separator + 1), choiceNames);
  const wantsRemoval = name === removalChoice;
  return { text: argument.slice(0, separator), intent: wantsRemoval ? "leave" : name, wantsRemoval };
}

/**
 * Whether `text` names one of the finding's fields, either by its full path or by a suffix of that path. A list item
 * may be written as `[name="app"]` or `[app]`.
 */
export function namesField({ text }: Pick<ChoiceArgument, "text">, finding: NamedFinding): boolean {
  const objectName = listObjectNames(finding.object).find((name) =>
    text.toLowerCase().startsWith(`${name.toLowerCase()}:`),
  );
  const pathText = objectName === undefined ? text : text.slice(objectName.length + 1);
  return (finding.fields ?? [finding.path]).some((path) => isPathNamed(pathText, path));
}

/** The last choice that names the field wins. */
export function findChoice(choices: readonly ChoiceArgument[], finding: NamedFinding): ChoiceArgument | undefined {
  return choices.findLast((choice) => namesField(choice, finding));
}

/** Whether two of the finding's fields are named with different intents. */
export function hasOpposedChoices(
  choices: readonly ChoiceArgument[],
  { fields = [], ...finding }: NamedFinding,
): boolean {
  return new Set(fields.flatMap((path) => findChoice(choices, { ...finding, path })?.intent ?? [])).size > 1;
}

/** The last choice that names one of the field's managers. */
export function findManagerChoice(choices: readonly ChoiceArgument[], finding: Finding): ChoiceArgument | undefined {
  return choices.findLast((one) => namesManager(one, finding));
}

export function namesManager({ text }: Pick<ChoiceArgument, "text">, { managers }: Pick<Finding, "managers">): boolean {
  return managers.some(({ manager }) => manager === text);
}

/**
 * Groups the fields that get one question. A field whose resolution decides others too is the first of its group, and
 * the question is about that field.
 */
export function groupCoupledFields(fields: readonly DisputedField[]): readonly FieldGroup[] {
  const listPartners = ({ finding, dispute }: DisputedField): readonly DisputedField[] => {
    const ids = dispute.resolutions.flatMap(({ coupledPaths }) =>
      coupledPaths.map((path) => identifyField({ ...finding, path })),
    );
    return ids.length === 0 ? [] : fields.filter(({ id }) => ids.includes(id));
  };
  const groupsByField = new Map<DisputedField, FieldGroup>();
  for (const field of fields) {
    const partners = groupsByField.has(field) ? [] : listPartners(field).filter((other) => !groupsByField.has(other));
    const group: FieldGroup = [field, ...partners];
    if (partners.length > 0) for (const member of group) groupsByField.set(member, group);
  }
  return [...new Set(fields.map((field): FieldGroup => groupsByField.get(field) ?? [field]))];
}

export type FieldGroup = readonly [lead: DisputedField, ...partners: DisputedField[]];
