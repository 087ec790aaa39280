/** The text and JSON reports of `explain-write`: the verdict, each field with its owners, and the consequences. */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Hidden } from "../../applyPlan/masking/public.ts";
import type { ExplainedWrite } from "../../applyPlan/types/public.ts";
import { describeChangedFields, type WriteExplanation } from "../../checks/printers/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import { printSafeJson, sanitizeLine } from "../terminal/printable.ts";
import { type JsonOrigin, toJsonOrigin } from "./jsonOrigin.ts";
import { type JsonManager, toJsonManager } from "./jsonReport.ts";
import { toPlainJson } from "./jsonRows.ts";

type PredictedWrite = Exclude<ExplainedWrite, { readonly problem: string }>;

/** The JSON output of `explain-write`. */
export interface JsonWriteReport {
  readonly object: Pick<PredictedWrite["snapshot"]["object"], "apiVersion" | "kind" | "namespace" | "name">;
  readonly verdict: WriteExplanation["verdict"];
  /** The HTTP status and the message of a refusal. */
  readonly code?: number;
  readonly message?: string;
  /** `before` and `after` are absent where there is no such field. */
  readonly fields: readonly {
    readonly path: string;
    readonly before?: unknown;
    readonly after?: unknown;
    readonly setBefore: readonly JsonManager[];
    readonly setAfter: readonly JsonManager[];
  }[];
  /** Whose fields the write takes, and what each of those managers does next. */
  readonly effects: readonly {
    readonly origin: JsonOrigin;
    readonly outcome: WriteExplanation["effects"][number]["outcome"];
    readonly paths: readonly string[];
  }[];
  /** The predicted consequences of the write, one sentence each. */
  readonly next: readonly string[];
}

export function formatWriteReport(
  predictedWrite: PredictedWrite & { readonly explanation: Hidden<WriteExplanation> },
  { output }: Pick<CheckOptions, "output">,
): string {
  return output === "json"
    ? `${printSafeJson(toJsonWriteReport(predictedWrite))}\n`
    : `${formatWriteLines(predictedWrite).map(sanitizeLine).join("\n")}\n`;
}

function formatWriteLines({ snapshot, explanation }: PredictedWrite): readonly string[] {
  const { summary, refusal, fields, next } = explanation;
  const refusalLines = refusal === undefined ? [] : refusal.message.split("\n");
  const details = [...refusalLines, ...describeChangedFields(snapshot, fields)];
  return [summary, ...details.map((line) => `  ${line}`), ...next];
}

function toJsonWriteReport({ snapshot, explanation }: PredictedWrite): JsonWriteReport {
  const { verdict, refusal, fields, effects, next } = explanation;
  const { apiVersion, kind, namespace, name } = snapshot.object;
  return {
    object: { apiVersion, kind, namespace, name },
    verdict,
    ...(refusal !== undefined && { code: refusal.code, message: refusal.message }),
    fields: fields.map(({ path, before, after, ownersBefore, ownersAfter }) => ({
      path: printPath(path),
      ...(before !== undefined && { before: toPlainJson(before) }),
      ...(after !== undefined && { after: toPlainJson(after) }),
      setBefore: ownersBefore.map(toJsonManager),
      setAfter: ownersAfter.map(toJsonManager),
    })),
    effects: effects.map(({ origin, outcome, paths }) => ({
      origin: toJsonOrigin(origin),
      outcome,
      paths: paths.map(printPath),
    })),
    next,
  };
}
