/** The errors with which the ApplicationSet controller rejects a set, and where in the set their cause is written. */
import { isList, isMap, type Value } from "../../../../../shared/fieldpath/value.ts";
import { getFields, type LocatedValue, listItems } from "../../../render/locatedValues.ts";

export interface SetRejection {
  /** Completes "ApplicationSet NAME …". */
  readonly reason: string;
  readonly nextStep: string;
  /** The map, list or string of the set that causes the error, and optionally a key of that map. */
  readonly cause: Value | undefined;
  readonly key?: string;
  /**
   * Set if, despite the error, the controller deletes the set's existing Applications, because it no longer generates
   * any of their names.
   */
  readonly dropsApplications?: boolean;
}

/**
 * Aborts the expansion of an ApplicationSet. Some generators cannot be evaluated locally, so this is thrown only for an
 * error that occurs whatever those generators return.
 */
export class GenerationError extends Error {
  readonly rejection: SetRejection;

  constructor(rejection: SetRejection) {
    super(rejection.reason);
    this.rejection = rejection;
  }
}

/**
 * Finds the cause in the ApplicationSet's text. Returns the whole set if the cause is a generated value that is not in
 * the text.
 */
export function locateRejection(applicationSet: LocatedValue, { cause, key }: SetRejection): LocatedValue {
  const candidates = [applicationSet];
  // An array iterator also visits the items that are added during the loop.
  for (const candidate of candidates) {
    const { value } = candidate;
    if (value === cause) return (key !== undefined && isMap(value) && getFields(candidate).get(key)) || candidate;
    if (candidates.length > maxSearchedValues) continue;
    for (const child of isMap(value) ? getFields(candidate).values() : isList(value) ? listItems(candidate) : [])
      candidates.push(child);
  }
  return applicationSet;
}

const maxSearchedValues = 50_000;

/** Shortens a name or an expression from the set for a message. */
export function quoteBriefly(text: string): string {
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}
