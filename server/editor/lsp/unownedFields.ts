/** Converts the plan of "Remove Fields I Don't Own" to the answer that the extension previews. */
import type { TextDocument } from "vscode-languageserver-textdocument";
import { formatList, toSanitizedLine } from "../../../shared/ownership/words.ts";
import type { UnownedFieldRow, UnownedFieldsAnswer } from "../../../shared/protocol/fixes.ts";
import { describeWhatNewClusterLacks } from "../../checks/fixes/public.ts";
import type { UnownedFieldRemoval } from "../../unit/types/public.ts";
import { toEditedDocument, toProtocolEdits } from "./protocol.ts";

export function getRemoveUnownedTitle({ isExportedLiveObject }: UnownedFieldRemoval): string {
  return isExportedLiveObject ? "Turn into a manifest" : "Remove fields I don't own";
}

export function hasRemovableField({ fields, resolutions }: UnownedFieldRemoval): boolean {
  return [...fields, ...resolutions].some(({ state }) => state !== "locked");
}

export function toUnownedFieldsAnswer(document: TextDocument, removal: UnownedFieldRemoval): UnownedFieldsAnswer {
  const { unit, version, fields, resolutions, verdict, verdictNow, choices, furtherFiles = [], copies } = removal;
  if (verdict === undefined || !hasRemovableField(removal)) {
    const sanitizedChoices = choices?.map((choice) => ({
      ...choice,
      name: toSanitizedLine(choice.name),
      description: toSanitizedLine(choice.description),
    }));
    return { problem: toSanitizedLine(explainNothingToRemove(removal)), ...(sanitizedChoices && { choices: sanitizedChoices }) };
  }
  return {
    uri: document.uri,
    unit,
    version,
    title: getRemoveUnownedTitle(removal),
    edits: toProtocolEdits(document, removal),
    furtherFiles: furtherFiles.map((file) => {
      const furtherDocument = toEditedDocument(file);
      return { uri: furtherDocument.uri, text: file.text, edits: toProtocolEdits(furtherDocument, file) };
    }),
    ...(copies !== undefined && { copies }),
    verdict: { ...verdict, text: toSanitizedLine(verdict.text) },
    ...(verdictNow !== undefined && { verdictNow: toSanitizedLine(verdictNow) }),
    summary: toSanitizedLine(summarizeEffects(removal)),
    fields: fields.map((field) => ({ ...toRow(field), cause: field.cause })),
    resolutions: resolutions.map((row) => ({ ...toRow(row), fieldId: row.fieldId, title: toSanitizedLine(row.title) })),
  };
}

function toRow({ id, state, object, name, reason }: Omit<UnownedFieldRow, "cause">): Omit<UnownedFieldRow, "cause"> {
  return { id, state, object: toSanitizedLine(object), name: toSanitizedLine(name), reason: toSanitizedLine(reason) };
}

function summarizeEffects({ fields, resolutions, problems, copies }: UnownedFieldRemoval): string {
  const onlyResolves = resolutions.some(({ state }) => state === "ticked") && fields.every(({ state }) => state !== "ticked");
  const notes = [
    ...(copies !== undefined ? ["A command is copied, which you must run before the next apply"] : []),
    ...(onlyResolves ? [] : [describeWhatNewClusterLacks(fields)]),
    ...problems.slice(0, 1),
  ];
  return notes.map((note) => `${note}.`).join(" ");
}

function explainNothingToRemove({ fields, problems: [problem], unitName }: UnownedFieldRemoval): string {
  if (problem !== undefined) return problem;
  if (fields.length === 0)
    return `Nothing to remove: no field ${unitName === undefined ? "here" : `of ${unitName}`} belongs only to another manager`;
  return `Cannot remove ${formatList(fields.map(({ name, reason }) => `${name} (${reason})`))}`;
}
