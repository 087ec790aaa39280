/**
 * Tracks which resolutions are offered for each contested field, which is a field that another manager owns.
 *
 * A finding arrives with untested offers. They are simulated (a "trial") when typing pauses or when the user asks for
 * fixes. From then on, the editor shows only the offers that passed.
 *
 * Invariant: a field's squiggle, lens, hover and quick fixes are all built from the same list of the file's findings.
 */

import type { FieldOffers, Offer } from "../../../shared/intents.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { ReviewFocus } from "../../../shared/protocol/review.ts";
import type { TriedField } from "../../applyPlan/queries/public.ts";
import type { FileFinding } from "../../applyPlan/types/public.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import type { Session } from "../session/model.ts";

/** A finding with its offers as proposed, before simulation. `getOffers` returns those that are still valid. */
export type ContestedFinding = FileFinding & { readonly contested: FieldOffers };

export interface ContestedFields {
  list(session: Session, uri: string): Promise<readonly ContestedFinding[]>;
  /**
   * Returns the resolutions to offer for a finding. The list is empty if the finding is not about a contested field.
   */
  getOffers(finding: Finding): readonly Offer[];
  /** Like `getOffers`, with the reason if a removal is not among them. */
  describe(finding: Finding): CurrentOffers;
  /** Whether a trial of the field's current values has withdrawn no offer. */
  hasPassed(finding: ContestedFinding): boolean;
  /** With `isOptional`, the offers of a large object stay untried. */
  tryNow(
    session: Session,
    uri: string,
    finding: ContestedFinding,
    isOptional?: boolean,
  ): Promise<TriedField | undefined>;
  /** Simulates the offers of the fields that have no current trial, after a pause in typing. Debounced per file. */
  tryLater(uri: string, findings: readonly ContestedFinding[]): void;
}

interface ContestedFieldsHost {
  enqueue(work: (session: Session) => unknown): void;
  getVersion(uri: string): number | undefined;
  /** Called when a trial has changed what a file shows. */
  onChange(uri: string): void;
}

type CurrentOffers = Pick<FieldOffers, "offers" | "removalObstacle"> & Partial<Pick<TriedField, "takeTheirsObstacle">>;

interface KnownTrial extends CurrentOffers {
  readonly signature: string;
}

const pauseMs = 600;
/** Above this many contested fields in a file, a field's offers are simulated only when its fixes are requested. */
const maxBackgroundTrials = 25;
const maxKnownTrials = 500;

export function createContestedFields({ enqueue, getVersion, onChange }: ContestedFieldsHost): ContestedFields {
  const trialsByField = new LRUCache<string, KnownTrial>({ max: maxKnownTrials });
  const timersByUri = new Map<string, ReturnType<typeof setTimeout>>();

  function describe(finding: Finding): CurrentOffers {
    const { offers = [], removalObstacle } = finding.contested ?? {};
    const known = offers.length === 0 ? undefined : trialsByField.get(getKey(finding));
    if (known === undefined) return { offers, removalObstacle };
    if (known.signature === getSignature(finding)) return known;
    // The last simulation is outdated. Still hide the kinds of offer that failed in it: they will probably fail again,
    // and would otherwise flicker while the user types.
    const passed = offers.filter(({ intent }) => known.offers.some((offer) => offer.intent === intent));
    return { offers: passed, removalObstacle };
  }

  const getOffers = (finding: Finding): readonly Offer[] => describe(finding).offers;

  async function tryNow(
    session: Session,
    uri: string,
    finding: ContestedFinding,
    isOptional = false,
  ): Promise<TriedField | undefined> {
    const tried = await session.tryField(uri, toFocus(finding), isOptional);
    if (tried === undefined) return undefined;
    const shown = JSON.stringify(getOffers(finding));
    const { offers, removalObstacle, takeTheirsObstacle } = tried;
    trialsByField.set(getKey(finding), {
      signature: getSignature(finding),
      offers,
      removalObstacle,
      takeTheirsObstacle,
    });
    if (JSON.stringify(offers) !== shown) onChange(uri);
    return tried;
  }

  async function tryInTurn(
    session: Session,
    uri: string,
    findings: readonly ContestedFinding[],
    version: number | undefined,
  ): Promise<void> {
    for (const finding of findings) {
      // Yield, so that a pending request from the editor is answered first.
      await new Promise((resolve) => setImmediate(resolve));
      if (getVersion(uri) !== version || timersByUri.has(uri)) return;
      await tryNow(session, uri, finding, true);
    }
  }

  return {
    getOffers,
    describe,
    tryNow,
    hasPassed(finding) {
      const known = trialsByField.get(getKey(finding));
      if (known?.signature !== getSignature(finding)) return false;
      return finding.contested.offers.every(({ intent }) => known.offers.some((offer) => offer.intent === intent));
    },
    list: async (session, uri) => (await session.getDiagnostics(uri)).filter(isContestedFinding),
    tryLater(uri, findings) {
      clearTimeout(timersByUri.get(uri));
      timersByUri.delete(uri);
      if (findings.length > maxBackgroundTrials) return;
      const untried = findings.filter(
        (finding) => trialsByField.get(getKey(finding))?.signature !== getSignature(finding),
      );
      if (untried.length === 0) return;
      const version = getVersion(uri);
      const start = (): void => {
        timersByUri.delete(uri);
        enqueue((session) => tryInTurn(session, uri, untried, version));
      };
      timersByUri.set(uri, setTimeout(start, pauseMs).unref());
    },
  };
}

export function isContestedFinding(finding: FileFinding): finding is ContestedFinding {
  return finding.contested !== undefined;
}

export function toFocus({ unitName, contested }: Pick<ContestedFinding, "unitName" | "contested">): ReviewFocus {
  return { unitName, field: contested.id };
}

function getKey({ unitName, contested }: Finding): string {
  return `${unitName} ${contested?.id}`;
}

/** Identifies the values and the evidence that a trial depends on. A trial with another signature is outdated. */
function getSignature({ message, identity, contested }: Finding): string {
  return JSON.stringify([message, identity, contested?.offers]);
}
