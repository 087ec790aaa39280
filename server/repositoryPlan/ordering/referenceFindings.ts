/** Words the broken references of a commit, each at the line that breaks it, with the nearest name as a fix. */

import { computeSpanningEdit } from "../../../shared/manifest/applyEdits.ts";
import { withoutKustomizeHash } from "../../../shared/manifest/generatedNames.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import { parseYamlDocumentAt, setValueInYamlText, valueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import type { OfferedObject, Target } from "../../../shared/ownership/refusals/references.ts";
import { findMostSimilarName } from "../../../shared/ownership/wording/nearestName.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { getOrCompute, groupBy } from "../../../shared/util/collections.ts";
import { formatList, lowerFirst, pluralize } from "../../../shared/util/text.ts";
import { createFindingAt } from "../../applyPlan/plan/public.ts";
import type {
  FieldSite,
  LinkedReference,
  ObjectFinding,
  ObjectLinks,
  PlanFinding,
  PlanFix,
  PlannedObject,
  PredictedUnit,
} from "../../applyPlan/types/public.ts";
import { brokenReference, consequenceByUser, describeTarget } from "../../checks/rules/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";

export interface Linked {
  readonly run: PredictedUnit;
  readonly planned: PlannedObject;
  readonly links: ObjectLinks;
}

type Name = Pick<Target, "name" | "namespace">;

export interface BrokenReference {
  readonly user: Linked;
  readonly reference: LinkedReference;
  /** The referenced object. Set only if that object exists but lacks the referenced key or port. */
  readonly offer: OfferedObject | undefined;
  /** The change that takes the target away. */
  readonly loss: (Linked & { readonly offer: ObjectLinks["formerOffers"][number] }) | undefined;
  /** An ExternalSecret that names the target, but does not create it. */
  readonly filler: (Linked & { readonly offer: OfferedObject }) | undefined;
  /** The name that the reference was probably meant to have. If `offer` is set, `name` is the name of a key or port. */
  readonly nearest: Name | undefined;
  /**
   * Whether the cluster or a plan confirms that the target is missing. False if it is only known to be missing from the
   * repository.
   */
  readonly isSeen: boolean;
}

export function findNearestTarget(
  { kind, name, namespace, part, user }: LinkedReference,
  offer: OfferedObject | undefined,
  loss: BrokenReference["loss"],
  candidates: readonly (Linked & { readonly offer: OfferedObject })[],
  listDeclared: (kind: string) => readonly Name[],
): Name | undefined {
  const toName = (found: string | undefined): Name | undefined =>
    found === undefined ? undefined : { name: found, namespace };
  if (offer !== undefined) {
    const isNumber = (text = ""): boolean => /^\d+$/.test(text);
    const names = offer.parts?.names.filter((one) => isNumber(one) === isNumber(part?.name)) ?? [];
    const added = loss
      ? names.filter((one) => !loss.offer.parts?.names.includes(one))
      : kind === "Service"
        ? names
        : [];
    return toName(added.length === 1 ? added[0] : findMostSimilarName(part?.name ?? "", loss ? added : names));
  }
  const successor = loss?.planned.removal?.successor;
  if (loss && successor?.kind === kind && (successor.namespace ?? namespace) === namespace)
    return toName(toWrittenName(loss.run, successor).name);
  const declared = user === "flux" && !loss ? listDeclared(kind) : [];
  // Suggest no other name if the repository declares the target and no planned unit has it. The reference may be right,
  // since the unit that applies the target may set its namespace.
  if (
    declared.some((one) => one.name === name && (one.namespace ?? namespace) === namespace) &&
    !candidates.some((one) => one.offer.name === name)
  )
    return undefined;
  const known = [...candidates.map((one) => toWrittenName(one.run, one.offer)), ...declared];
  const names = known.flatMap((one) =>
    (one.namespace ?? namespace) === namespace && one.name !== name ? one.name : [],
  );
  const namesake =
    user === "flux" ? known.find((one) => one.name === name && (one.namespace ?? namespace) !== namespace) : undefined;
  return namesake ?? toName(findMostSimilarName(name, names));
}

/**
 * Removes a kustomize generator's hash suffix from a name. References are written without it, and kustomize adds it.
 */
export function toWrittenName<T extends Name>({ unit }: PredictedUnit, target: T): T {
  return unit.source.kind === "chart" ? target : { ...target, name: withoutKustomizeHash(target.name) };
}

/** Returns the findings by the key of the planned object that they belong to. */
export function wordBrokenReferences(
  broken: readonly BrokenReference[],
): ReadonlyMap<ObjectKey, readonly ObjectFinding<PlanFinding>[]> {
  const findingsByKey = new Map<ObjectKey, ObjectFinding<PlanFinding>[]>();
  const isAtLoss = ({ loss, reference }: BrokenReference): boolean => loss !== undefined && !reference.isNew;
  const groups = groupBy(broken, (one) => {
    const { run, planned } = (isAtLoss(one) && one.loss) || one.user;
    return [run.unit.id, getObjectId(planned.object), describeTarget(one.reference, one.offer !== undefined)].join(
      "\n",
    );
  });
  for (const group of groups.values()) {
    const [{ user, reference, offer, loss, filler, nearest, isSeen }] = group;
    const owner = (isAtLoss(group[0]) && loss) || user;
    const target = describeTarget(reference, offer !== undefined);
    const sites = group.map(getSite);
    const userNames = [...new Set(group.map((one) => formatObjectKey(one.user.planned.object)))];
    const suggestion =
      nearest && (nearest.namespace === reference.namespace ? nearest.name : `${nearest.namespace}/${nearest.name}`);
    const cause =
      loss === undefined
        ? `${target} ${isSeen ? "does not exist" : "is not in the repository"}`
        : `this change removes ${target}${owner === user ? "" : `, which ${formatList(userNames)} still ${pluralize(userNames.length, "needs", "need")}`}`;
    const fillerNote =
      filler &&
      `, and ${formatObjectKey(filler.planned.object)} does not create it (creationPolicy: ${filler.offer.nonCreatingPolicy})`;
    const alternative = filler
      ? "set creationPolicy: Owner"
      : `correct the ${reference.user === "pod" ? "name" : "reference"}`;
    const keepingAdvice = loss ? "Keep it, or remove the reference" : `Add it, or ${alternative}`;
    const site = owner === loss ? loss.offer.site : getSite(group[0]);
    // For a Flux reference, name the Kustomization or HelmRelease that waits. The parent that applies it does not fail.
    const unitName = owner === user && reference.user === "flux" ? user.planned.object.name : owner.run.unit.name;
    const creation = describePossibleCreation(group[0]);
    const finding = createFindingAt(site, brokenReference, owner.planned.object, {
      verdict: "note",
      detail: `${consequenceByUser[reference.user]}: ${cause}${fillerNote ?? ""}`,
      causeTexts: [reference.kind, reference.name],
      advice:
        suggestion === undefined
          ? keepingAdvice
          : loss
            ? `Change the reference to ${suggestion}`
            : `Did you mean ${suggestion}? Otherwise add it`,
      ...(owner.run.unit.source.kind !== "files" && { unitName }),
      ...(creation && {
        severity: "information",
        detail: `${target} does not exist yet. ${creation}`,
        advice: `If it does not, ${lowerFirst(consequenceByUser[reference.user])}`,
      }),
    });
    if (finding === undefined) continue;
    const related = sites.flatMap(({ file, range }) =>
      file === site.file && range.start === site.range.start ? [] : { file, range, message: "it is needed here" },
    );
    const fixes = suggestion === undefined ? [] : createFix(group, `Change the reference to ${suggestion}`);
    // Drop related locations in other units' files, since a plan can convert offsets to lines only for its own.
    const ownRelated = related.filter(({ file }) => owner.run.texts.files.includes(file));
    getOrCompute(findingsByKey, finding.object, () => []).push({ ...finding, related: ownRelated, fixes });
  }
  return findingsByKey;
}

/** Charts often generate credentials and certificates in a hook or at start, so their absence proves nothing. */
function describePossibleCreation({ user, reference, offer, loss }: BrokenReference): string | undefined {
  const isAbsent = offer === undefined && loss === undefined;
  const mayBeGenerated = reference.user === "pod" && ["Secret", "ConfigMap"].includes(reference.kind);
  if (!isAbsent || !mayBeGenerated) return undefined;
  const { earlierHook } = user.links;
  if (earlierHook !== undefined) return `The hook ${formatObjectKey(earlierHook)} runs first, and may create it`;
  const { possibleCreator } = reference;
  return possibleCreator && `${formatObjectKey(possibleCreator)} is allowed to create Secrets, and may create it`;
}

function getSite({ reference, offer }: BrokenReference): FieldSite {
  return (offer && reference.partSite) || reference.site;
}

/**
 * Offers an edit only if all references are in one file, each as a plain name and not as part of a template or through
 * an alias.
 */
function createFix(group: readonly [BrokenReference, ...BrokenReference[]], title: string): readonly PlanFix[] {
  const { file, text } = getSite(group[0]);
  const allEdits = group.flatMap((one) => (getSite(one).file === file && createEdit(one)) || []);
  const edits = [...new Map(allEdits.map((edit) => [edit.range.start, edit])).values()];
  return allEdits.length < group.length
    ? []
    : [{ id: "nearest-name", title: title.slice(0, 60), preferred: false, files: [{ path: file, text, edits }] }];
}

function createEdit(broken: BrokenReference): TextEdit | undefined {
  const { reference, offer, nearest } = broken;
  const { text, value, range } = getSite(broken);
  const written = value && /^(["']?)([\w.-]+)\1$/.exec(text.slice(value.start, value.end));
  if (!written || nearest === undefined || written[2] !== (offer ? reference.part?.name : reference.name))
    return undefined;
  const isPort = offer?.kind === "Service" && /^\d+$/.test(nearest.name);
  const print = (name: string): string =>
    isPort || /^(?!(?:y|n|yes|no|on|off|true|false|null)$)[a-z]/i.test(name) ? name : `"${name}"`;
  if (nearest.namespace === reference.namespace) return { range: value, newText: print(nearest.name) };
  const keys = reference.pointer
    .split("/")
    .slice(1, -1)
    .map((key) => (/^\d+$/.test(key) ? Number(key) : key));
  const isInPlace = valueAtKeyPath(parseYamlDocumentAt(text, range.start)?.value, [...keys, "name"]) === reference.name;
  const editedText = isInPlace
    ? setValueInYamlText(text, range.start, [...keys, "namespace"], nearest.namespace ?? "")
    : undefined;
  return editedText === undefined ? undefined : computeSpanningEdit(text, editedText);
}
