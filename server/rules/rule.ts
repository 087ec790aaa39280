import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { Finding, Severity, Statement } from "../../shared/ownership/finding.ts";
import type { Prediction } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";

/** One diagnostic code. Its doc comment is its page in the documentation. */
export interface Rule {
  /** Kebab-case; never changes. */
  readonly code: string;
  /** Unless the user chose another; `off`: silent unless chosen. */
  readonly severity: Severity | "off";
  /** Reports what the rule has to say; plain and synchronous. */
  check(snapshot: Snapshot, prediction: Prediction, report: (found: Found) => void): void;
}

/**
 * What a rule says. Where its squiggle goes follows from the path; `.kind` stands for the whole object. An absent field is marked at its
 * nearest ancestor in the text, so a rule about absent fields reports once per ancestor. Without `certainty` it is certain.
 */
export interface Found extends Statement, Pick<Finding, "path">, Partial<Pick<Finding, "managers" | "certainty" | "causePath">> {
  /** Instead of the rule's own severity. */
  readonly severity?: Severity;
  /** Which place of the path is meant, where the text has several; without it the one that kubectl sends. */
  readonly ordinal?: number;
  /** The place in the text, where the path does not name it. */
  readonly range?: Range;
  /** Values below the path that are worth pointing at, each with a few words. */
  readonly related?: readonly { readonly path: FieldPath; readonly ordinal?: number; readonly message: string }[];
}
