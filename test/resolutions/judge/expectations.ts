/** What the generator knows of a contested field: who changed it, and which resolution should therefore come first. */
import { isDeepStrictEqual } from "node:util";
import { findCell } from "../generate/catalog.ts";
import { isSameObject, nameObjectOf } from "../generate/manifests.ts";
import { type Cell, versions } from "../generate/subjects.ts";
import type { Author, Failure, Field, History, Intent, Writer } from "../model.ts";
import { overlaps, printPath } from "../paths.ts";

export function listFieldPaths({ path, fields = [] }: Pick<Field, "path" | "fields">): readonly string[] {
  return fields.length > 0 ? fields : [path];
}

export function isInField(cell: Cell, field: Pick<Field, "object" | "path" | "fields">, id: string): boolean {
  return (
    isSameObject(nameObjectOf(cell, id), field.object) &&
    listFieldPaths(field).some((path) => overlaps(path, printPath(cell.ownedPath)))
  );
}

/** A former deployer and a manager that shares a value have changed nothing since the user's last deployment. */
export function isEditor({ behavior }: Writer): boolean {
  return behavior !== "used-to-deploy" && behavior !== "shares";
}

export interface Expectation {
  /** The situation, in words. */
  readonly situation: string;
  readonly author?: Author;
  /** The intents that may be recommended: none if the user must be asked. Absent if the history allows any answer. */
  readonly intents?: readonly Intent[];
  readonly hasUnknownManager: boolean;
}

/** `isConcerned` selects the cells of one field. */
export function deriveExpectation(history: History, isConcerned: (cell: Cell) => boolean): Expectation {
  const mine = history.edits.map(findCell).filter(isConcerned);
  const writers = history.writers.filter(({ cell }) => isConcerned(findCell(cell)));
  const editors = writers.filter(isEditor);
  const holders = history.writers.filter(
    (writer) => writer.behavior === "used-to-deploy" || (!isEditor(writer) && writers.includes(writer)),
  );
  const hasUnknownManager = (editors.length > 0 ? editors : holders).some(({ isWellKnown }) => !isWellKnown);
  const isFirstApply =
    history.traits.includes("first-apply") && holders.some(({ behavior }) => behavior === "used-to-deploy");
  // What a former deployer has in addition is a difference that neither side has made since a deployment of the user's.
  if (
    writers.some(
      ({ behavior, cell }) => behavior === "used-to-deploy" && (isFirstApply || !findCell(cell).place.isAtomic),
    )
  )
    return { situation: "left by a former deployer", hasUnknownManager };
  if (editors.length === 0) return { ...expectForMyEdits(mine, holders), hasUnknownManager };
  return { ...(mine.length === 0 ? expectForTheirEdits(editors) : expectForBoth(mine, editors)), hasUnknownManager };
}

type Verdict = Omit<Expectation, "hasUnknownManager">;

function expectForMyEdits(mine: readonly Cell[], holders: readonly Writer[]): Verdict {
  if (mine.length === 0 || holders.length === 0) return { situation: "not contested by an edit" };
  // No recommendation may overwrite a Secret's value.
  if (
    mine.some(
      ({ path }) => path[0] === "stringData" || (path[0] === "data" && mine[0]?.place.subject.name === "credentials"),
    )
  )
    return { situation: "I changed a Secret", author: "me" };
  return {
    situation: "I changed what they share or used to deploy",
    author: "me",
    intents: ["keep-mine", "take-over"],
  };
}

function expectForTheirEdits(editors: readonly Writer[]): Verdict {
  const author = "them";
  // The next writer of an atomic value becomes its only owner, and no trace of the edit by hand remains.
  const isHidden = (writer: Writer, index: number): boolean =>
    editors.slice(index + 1).some(({ cell }) => findCell(cell).ownedPath === findCell(writer.cell).ownedPath);
  const byHand = editors.filter((writer, index) => writer.behavior === "edits-by-hand" && !isHidden(writer, index));
  // Under an unknown name, an addition by hand cannot be told from an operator's.
  if (byHand.some(({ isWellKnown, cell }) => isWellKnown || findCell(cell).kind !== "addition"))
    return { situation: "they edited by hand", author, intents: [] };
  const isWholeValue = ({ path, ownedPath }: Cell): boolean => path.length === ownedPath.length;
  if (editors.every(({ behavior, cell }) => behavior === "keeps-writing" && isWholeValue(findCell(cell))))
    return { situation: "they keep writing the whole value", author, intents: ["leave"] };
  // A selector with a copied hash would match no pod of the next version, or of a new cluster.
  if (editors.some(({ cell }) => cell === "service.selector.hash"))
    return { situation: "they select the running pods", author, intents: ["leave"] };
  if (editors.every(({ behavior }) => behavior === "adds-defaults" || behavior === "adds-item")) {
    // An item of a merged list is a field of its own, so leaving it to them removes nothing that the user wrote.
    const isOwnField = editors.every(({ cell }) => !findCell(cell).place.isAtomic);
    return {
      situation: "they only added defaults or items",
      author,
      intents: ["take-theirs", "merge", ...(isOwnField ? (["leave"] as const) : [])],
    };
  }
  return { situation: "they changed or removed a part", author };
}

function expectForBoth(mine: readonly Cell[], editors: readonly Writer[]): Verdict {
  const common = mine.filter(({ name }) => editors.some(({ cell }) => cell === name));
  if (common.some(({ toValue }) => !isDeepStrictEqual(toValue(versions.mine), toValue(versions.theirs))))
    return { situation: "both changed the same value", author: "both-same", intents: [] };
  if (common.length > 0) return { situation: "both made the same change" };
  // Only within an atomic value do two edits meet. A field that groups separate ones has no single answer.
  if (!mine.every(({ place }) => place.isAtomic && editors.every(({ cell }) => findCell(cell).place === place)))
    return { situation: "both changed separate fields" };
  if (mine.some(isAccessRule)) return { situation: "both changed one access rule", author: "both-apart", intents: [] };
  return { situation: "both changed different places", author: "both-apart", intents: ["merge"] };
}

/** Permissions, admission rules and selectors, whose merge only the user may choose. */
function isAccessRule({ place }: Cell): boolean {
  return (
    ["role", "clusterRole", "roleBinding", "webhook"].includes(place.subject.name) || /selector$/i.test(place.name)
  );
}

/** Saying nothing is never a failure here: the share of fields with a recommendation is a figure of its own. */
export function judgeAdvice(field: Field, { situation, author, intents }: Expectation): readonly Failure[] {
  const name = `${field.object.kind} ${field.path}`;
  const failures: Failure[] = [];
  if (field.resolutions.length === 0)
    failures.push({ kind: "no-resolution", text: `${name}: ${field.code} offers none` });
  if (author !== undefined && field.changedBy !== "unknown" && field.changedBy !== author)
    failures.push({ kind: "wrong-author", text: `${name}: "${field.changedBy}", but ${situation}` });
  for (const { intent } of field.resolutions.filter(({ recommended }) => recommended))
    if (intents !== undefined && !intents.includes(intent))
      failures.push({ kind: "wrong-recommendation", text: `${name}: ${intent}, but ${situation}` });
  return failures;
}
