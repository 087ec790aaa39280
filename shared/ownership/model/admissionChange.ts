import type { FieldPath } from "../../fieldpath/pathElement.ts";
import type { Value } from "../../fieldpath/value.ts";

/**
 * A field that only the deployer owns, and whose live value is not what it last sent. The server records ownership
 * before admission runs, and any other manager takes over what it changes. So either admission changed the field, or
 * somebody wrote it under the deployer's name.
 */
export interface AdmissionChange {
  readonly path: FieldPath;
  readonly sent: Value;
  /** Undefined if the live object lacks the field. */
  readonly stored: Value | undefined;
  /**
   * How `sent` is known. `record`: from the last-applied annotation or Helm's release. `git`: from the commit before
   * the deployer's last write. `assumed`: it is the file's value, for want of both.
   */
  readonly evidence: "record" | "git" | "assumed";
  /** Whether the file's value is no longer `sent`. */
  readonly isEdited: boolean;
  /** Whether a second sign points to admission, so that the next apply is predicted to be changed in the same way. */
  readonly recurs: boolean;
}

/** A change before its signs are weighed. */
export type SuspectedChange = Omit<AdmissionChange, "recurs">;
