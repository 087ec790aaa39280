/**
 * Says whether a proposal would bring a hidden value of the cluster into the user's files.
 *
 * Invariant: hiding never changes what is written. A proposal with such a value is refused as a whole, or it is marked,
 * and then needs a yes for its field.
 */

import type { FieldValueWrite } from "../../../shared/manifest/writeValues.ts";
import { decideMasking, type Secrets, type UnitSecrets } from "../../../shared/masking/hiddenValues.ts";
import { listNewSecrets } from "../../../shared/masking/newSecrets.ts";
import type { SecretSearch } from "../../../shared/masking/secretSearch.ts";
import { containsMaskToken, readMaskedByteLength } from "../../../shared/masking/tokens.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { Proposal } from "./model.ts";
import { collectObjectSecrets } from "./objectSecrets.ts";

export const hiddenValueWarning = "writes a hidden value into a file, in plain text. It may be a credential";

/** A snapshot does not know the secrets of its unit's other objects, so a trial asks again with those of the `unit`. */
export function markHiddenWrites(snapshot: Snapshot, proposal: Proposal, unit?: UnitSecrets): Proposal {
  const { object, kind } = snapshot;
  const own = getSearches(getObjectSecrets(snapshot));
  const all = unit === undefined ? [own] : [own, getSearches(unit)];
  const searchLive: SecretSearch = (text) => all.flatMap(({ live }) => live.search(text));
  const listSecrets = ({ path, value }: FieldValueWrite): readonly string[] =>
    listNewSecrets(
      path,
      { ...own.live, value, search: searchLive },
      { ...own.written, value: valueAtPath(object.value, path, kind.type) },
      hashWithProcessKey,
    );
  // The gate refuses a value that is masked already.
  const hidden = (proposal.writes ?? [])
    .filter(({ value }) => !containsMaskToken(value))
    .flatMap((write) => listSecrets(write).map((secret) => ({ path: write.path, secret })));
  if (hidden.length === 0) return proposal;
  return {
    ...proposal,
    hiddenPaths: [...new Set(hidden.map(({ path }) => path))],
    repeatsSecret: hidden.some(({ secret }) => all.some(({ known }) => known(secret).length > 0)),
  };
}

const getObjectSecrets = memoize((snapshot: Snapshot) => collectObjectSecrets(snapshot, false));

const getSearches = memoize((secrets: UnitSecrets) => {
  const options = { publicTexts: new Set(secrets.liveNames) };
  const { written, live } = decideMasking(secrets, hashWithProcessKey, options);
  const known = { written: selectKnownSecrets(secrets.written), live: selectKnownSecrets(secrets.live) };
  return {
    written,
    live,
    known: decideMasking(known, hashWithProcessKey, options).live.search,
  };
});

/**
 * The values of Secrets and the stored ones, of which only tokens are kept. A text that merely stands where the file has
 * a secret is never shown either, but anybody may have typed it.
 */
function selectKnownSecrets(secrets: Secrets): Secrets {
  return secrets.filter(({ text, isSuspected }) => !isSuspected && readMaskedByteLength(text) !== undefined);
}
