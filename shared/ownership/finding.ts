import type { Certainty, ManagedFieldsEntry } from "../apply/model.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import type { Range } from "../manifest/model.ts";

export type Severity = "error" | "warning" | "information" | "hint";

/** How each verdict opens a message. `apply` is "Apply" or "Apply of overlays/prod". */
const openings = {
  fails: (apply: string) => `${apply} will fail: `,
  failsServerSide: (apply: string) => `${apply} will fail with --server-side: `,
  failsEvenForced: (apply: string) => `${apply} will fail, forced or not: `,
  /** The detail starts with the condition: "without --server-side: …". */
  failsIf: (apply: string) => `${apply} will fail `,
  mayFail: (apply: string) => `${apply} may fail, forced or not: `,
  /** As `fails` and `changes`, for a field that depends on an unknown input. */
  possiblyFails: (apply: string) => `${apply} may fail: `,
  possiblyChanges: (apply: string) => `${apply} may `,
  failsLater: "A later apply will fail: ",
  /** The detail starts with a verb: "delete data.level: …". So do those of `keeps` and `changesRepeatedly`. */
  changes: (apply: string) => `${apply} will `,
  losesData: (apply: string) => `Data loss: ${apply} will `,
  keeps: (apply: string) => `${apply} won't `,
  changesRepeatedly: "Each apply will ",
  reverted: (apply: string) => `${apply} won't last: `,
  ignores: "Apply ignores ",
  notChecked: "Not checked: ",
  /** The detail is a whole sentence. */
  note: "",
} as const;

export type FindingVerdict = keyof typeof openings;

/** The parts of a finding's message. Code reads these; it never parses the message. */
export interface Statement {
  readonly verdict: FindingVerdict;
  /** Continues the verdict: "the autoscaler sets replicas (live 5, file 3)". */
  readonly detail: string;
  /** What to do with the tool in use: a sentence without a final period, commands in backticks. Every error and warning has it. */
  readonly advice?: string | undefined;
  /** Present if the advice is to remove the field, which a patch does differently. Continues that advice: ": 5 stays". */
  readonly removalResult?: string | undefined;
  /** The name of the overlay or release whose apply is meant. */
  readonly unitName?: string;
  /** Sentences about the source: "This file also serves staging". */
  readonly notes?: readonly string[];
}

export type Advice = Pick<Statement, "advice" | "removalResult">;

/** "Remove the line: 5 stays" */
export function adviseRemoval(result = "", what = "the line"): Advice {
  return { advice: `Remove ${what}${result}`, removalResult: result };
}

export function composeMessage({ verdict, detail, advice, unitName, notes = [] }: Statement): string {
  return [composeOpening(verdict, unitName) + detail, ...(advice === undefined ? [] : [advice]), ...notes].join(". ");
}

/** The message without its advice, for outputs that print the advice separately. */
export function composeHeadline(statement: Statement): string {
  return composeMessage({ ...statement, advice: undefined });
}

/** For a list under the heading "Apply will fail", which its rows need not repeat. */
export function composeShortHeadline({ verdict, detail }: Statement): string {
  return verdict === "fails" || verdict === "failsServerSide" ? detail : composeOpening(verdict, undefined) + detail;
}

function composeOpening(verdict: FindingVerdict, unitName: string | undefined): string {
  const opening = openings[verdict];
  if (typeof opening === "string") return unitName === undefined ? opening : `${unitName}: ${opening}`;
  return opening(unitName === undefined ? "Apply" : `Apply of ${unitName}`);
}

/** Replaces parts of a finding's statement and composes its message again. */
export function restate<F extends Finding>(finding: F, parts: Partial<Statement>): F {
  return { ...finding, ...parts, message: composeMessage({ ...finding, ...parts }) };
}

/** One diagnostic about a manifest. */
export interface Finding extends Statement {
  readonly code: string;
  readonly severity: Severity;
  readonly path: FieldPath;
  /** The part of an atomic field that causes the finding. In a rendered object another file may set it. */
  readonly causePath?: FieldPath;
  /** Which occurrence is meant if the path appears more than once in the text. */
  readonly ordinal: number;
  /** The composed statement, including the advice. */
  readonly message: string;
  /** Where the squiggle goes, in the document's own offsets. */
  readonly range: Range;
  readonly related: readonly { readonly message: string; readonly range: Range }[];
  readonly managers: readonly Pick<ManagedFieldsEntry, "manager" | "operation" | "apiVersion" | "subresource" | "time">[];
  readonly certainty: Certainty;
}
