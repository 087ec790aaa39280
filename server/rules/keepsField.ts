import type { ManagedFieldsEntry } from "../../shared/apply/model.ts";
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { difference, hasAtOrBelow, iteratePaths, leaves } from "../../shared/fieldpath/set.ts";
import { isList } from "../../shared/fieldpath/value.ts";
import { touchesPlaceholder } from "../../shared/manifest/placeholders.ts";
import { findDroppedExceptMoved, isPartial, type KeptField } from "../../shared/ownership/droppedFields.ts";
import { describeFieldGroup, formatPaths, type Group, groupByAncestor } from "../../shared/ownership/groupByAncestor.ts";
import { findLeftovers } from "../../shared/ownership/leftovers.ts";
import { isApplyOf } from "../../shared/ownership/owners.ts";
import { predict } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { nameOwners, pluralize, shortenPath, shortenValue } from "../../shared/ownership/words.ts";
import { elementType, resolve } from "../../shared/schema/resolve.ts";
import { listParts, typeAtPath, valueAtPath } from "../../shared/typed/atPath.ts";
import { fieldSetOf } from "../../shared/typed/toFieldSet.ts";
import { chooseSetVerb } from "./applyConflict.ts";
import type { Rule, RuleFinding } from "./rule.ts";

/**
 * You removed this field from the file, but it stays in the live object because another field manager also owns it. After the next apply,
 * only that manager owns it.
 *
 * Items of a list that was atomic when it was applied stay too: the list is recorded as a whole, so no apply removes single items. A field
 * can also stay because of its old name: the server copies `serviceAccountName` back from `serviceAccount`. That is a warning, since the
 * account and its rights stay. Writing `default` resets both.
 *
 * What to do: nothing, if the other manager should set the field. To get rid of it, remove it from that manager's files too. An item
 * without a recorded manager has to be removed in the cluster.
 */
export const keepsField: Rule = {
  code: "keeps-field",
  severity: "hint",
  check(snapshot, _prediction, report) {
    if (!snapshot.applier.decided) return;
    const leftovers = new Set(findLeftovers(snapshot).map(({ path }) => printPath(path)));
    const dropped = findDroppedExceptMoved(snapshot);
    const kept = dropped.kept.filter(({ path }) => !leftovers.has(printPath(path)));
    for (const group of groupByAncestor(snapshot, kept)) report(describeFields(snapshot, group));
    for (const { path, live, from } of dropped.copied) {
      const detail = `delete ${shortenPath(path)} (live ${shortenValue(live)}): the server copies it back from its old name, ${from}`;
      report({ path, verdict: "keeps", detail, advice: 'Write "default" to reset it', severity: "warning" });
    }
    for (const uncovered of findUncoveredItems(snapshot)) report(describeItems(uncovered));
  },
};

function describeFields(snapshot: Snapshot, group: Group<KeptField>): RuleFinding {
  const [{ path, live }] = group;
  const managers = [...new Set(group.flatMap((field) => field.keepers))];
  const ownerNames = nameOwners(snapshot, managers);
  const detail = `delete ${describeFieldGroup(group, live)}: ${ownerNames} ${chooseSetVerb(managers)} ${pluralize(group.length, "it", "them")} too`;
  return { path, verdict: "keeps", detail, managers };
}

function describeItems({ list, items, ownEntry }: UncoveredItems): RuleFinding {
  const detail = `delete ${formatPaths(items)}: the last apply set ${shortenPath(list)} as a whole, and no apply removes its items now`;
  return { path: items[0]?.path ?? list, verdict: "keeps", detail, managers: [ownEntry] };
}

/** Items of one list that the manifest lacks and that stay, although its manager once applied the list. */
interface UncoveredItems {
  readonly list: FieldPath;
  readonly items: readonly { readonly path: FieldPath }[];
  /** The manager's managedFields entry. It owns the list as a leaf, from when it was atomic or empty, and so covers no items. */
  readonly ownEntry: ManagedFieldsEntry;
}

/** Finds uncovered items that no other manager owns, in lists that still have other items in the manifest. */
function findUncoveredItems(snapshot: Snapshot): readonly UncoveredItems[] {
  const { applier, kind, live, object, duplicates } = snapshot;
  if (duplicates !== undefined || kind.schemaSource === "deduced" || !applier.decided || live.state !== "live") return [];
  const ownEntry = live.live.managedFields.find((entry) => isApplyOf(applier.manager, entry) && entry.apiVersion === object.apiVersion);
  if (ownEntry === undefined || predict(snapshot).result === undefined || isPartial(snapshot)) return [];
  const sent = fieldSetOf(object.value, kind.type);
  return [...iteratePaths(leaves(difference(ownEntry.fields, sent)))].flatMap((list) => {
    const type = typeAtPath(kind.type, list);
    const definition = type && resolve(type)?.list;
    const [current, written] = [live.live.object, object.value].map((value) => valueAtPath(value, list, kind.type));
    if (type === undefined || definition?.relationship !== "associative" || elementType(type) === undefined) return [];
    if (!isList(current) || !isList(written) || written.length === 0 || touchesPlaceholder(object, list, kind.type)) return [];
    const items = listParts(current, type)
      .flatMap(({ element }) => (element.kind === "index" ? [] : [{ path: [...list, element] }]))
      .filter(({ path }) => ![sent, ...live.live.managedFields.map(({ fields }) => fields)].some((set) => hasAtOrBelow(set, path)));
    return items.length === 0 ? [] : [{ list, items, ownEntry }];
  });
}
