/**
 * Tries a proposal on its object alone. That is all that can be tried if its edit belongs in another repository, or if
 * finding the edit would run Helm several times.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { toKeyPath } from "../../../shared/manifest/keyPaths.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { withoutFields } from "../../../shared/ownership/prediction/predict.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { withoutManifestFields } from "./leaveField.ts";
import type { Dispute, Proposal } from "./model.ts";
import { type Outcome, type SimulationFailure, simulateResolution } from "./simulation.ts";
import { withLiveValue } from "./writeLiveValue.ts";

/** `proposal` must need no command and no option. Memoized. */
export function simulateOnObject(dispute: Dispute, proposal: Proposal): Outcome | SimulationFailure {
  return getOrCompute(getOutcomes(dispute), proposal, () => {
    const prepared = prepareObject(dispute, proposal);
    return prepared === undefined
      ? { failure: "no ignore rule selects the field" }
      : simulateResolution(dispute, proposal, prepared);
  });
}

const getOutcomes = memoize((_: Dispute) => new WeakMap<Proposal, Outcome | SimulationFailure>());

function prepareObject({ snapshot, field }: Dispute, proposal: Proposal): Snapshot | undefined {
  const { leaving, writes = [], displaced = [] } = proposal;
  if (leaving === "ignore-rule") return withIgnoreRule(snapshot, field.path);
  if (leaving !== undefined) return withoutManifestFields(snapshot, [proposal.removedPath ?? field.path]);
  const { object, kind } = snapshot;
  const written = writes.reduce(
    (value, write) => withLiveValue(value, { path: write.path, live: write.value }, kind.type),
    object.value,
  );
  return { ...snapshot, object: { ...object, value: withoutFields(written, displaced, kind.type) } };
}

function withIgnoreRule(snapshot: Snapshot, path: FieldPath): Snapshot | undefined {
  const { object, kind, policy } = snapshot;
  const keys = toKeyPath(object.value, path, kind.type);
  if (keys === undefined || policy?.advice?.ignoreField === undefined) return undefined;
  // The policy has no rules if the deployer's own object was not read.
  const { rules = [], liveValuePatchType = "none" } = policy.ignore ?? {};
  const ignore = {
    rules: [...rules, { selectors: [keys.map(String)], managers: [], because: "the new ignore rule covers it" }],
    // Where rules only hide differences, the advice also names the option that makes the deployer respect them.
    liveValuePatchType: liveValuePatchType === "none" ? "merge-patch" : liveValuePatchType,
  };
  return { ...snapshot, policy: { ...policy, ignore } };
}
