/** Joins the secrets of a unit's objects, since what one object hides is hidden in all of them. */

import type { KnownSettings } from "../../../shared/masking/chartValues.ts";
import type { UnitSecrets } from "../../../shared/masking/hiddenValues.ts";
import {
  decideMasking,
  type Masking,
  type MaskingOptions,
  type Secrets,
} from "../../../shared/masking/hiddenValues.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";

export const noSecrets: UnitSecrets = { written: [], live: [], liveNames: [] };

const identify = ({ text, isSuspected, argument = "" }: Secrets[number]): string =>
  `${isSuspected} ${text} ${argument}`;

export function joinSecrets(all: readonly UnitSecrets[]): UnitSecrets {
  const join = (side: "written" | "live"): Secrets => [
    ...new Map(all.flatMap((one) => one[side]).map((secret) => [identify(secret), secret])).values(),
  ];
  const [written, live] = [join("written"), join("live")];
  if (written.length + live.length === 0) return noSecrets;
  return { written, live, liveNames: [...new Set(all.flatMap(({ liveNames }) => liveNames))] };
}

export function decideUnitMasking(
  secrets: UnitSecrets,
  { showsHidden }: MaskingOptions = {},
  settings?: KnownSettings,
): Masking {
  return decideMasking(secrets, hashWithProcessKey, { showsHidden, settings, publicTexts: new Set(secrets.liveNames) });
}

const indexSecrets = memoize((secrets: UnitSecrets) => ({
  written: new Set(secrets.written.map(identify)),
  live: new Set(secrets.live.map(identify)),
  masking: decideUnitMasking(secrets),
}));

/** The decision for one object of a unit. `unit` may be older than the user's last keystroke. */
export function decideObjectMasking(own: UnitSecrets, unit: UnitSecrets, options: MaskingOptions = {}): Masking {
  const known = indexSecrets(unit);
  const isKnown = (side: "written" | "live"): boolean => own[side].every((one) => known[side].has(identify(one)));
  const isShared = !options.showsHidden && isKnown("written") && isKnown("live");
  return isShared ? known.masking : decideUnitMasking(joinSecrets([unit, own]), options);
}
