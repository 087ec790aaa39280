/** Sends the dry run of one snapshot. Secret values are unmasked only for the request, and masked again in the answer. */

import type { DryRunRequest } from "../../../shared/apply/dryRunOutcome.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import type { UnitSecrets } from "../../../shared/masking/hiddenValues.ts";
import { maskSecret } from "../../../shared/masking/maskSecret.ts";
import { maskEchoedSecrets } from "../../../shared/masking/requests.ts";
import { containsMaskToken } from "../../../shared/masking/tokens.ts";
import type { PlannedDryRun } from "../../../shared/messages.ts";
import { withoutServerAnswer } from "../../../shared/ownership/model/serverAnswer.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { verifyPrediction } from "../../../shared/ownership/prediction/verification.ts";
import { findDoubtAboutAnswer, isRefusalPredicted } from "../../../shared/ownership/refusals/dryRun/isolation.ts";
import { buildDryRunRequest, isEmptyPatch } from "../../../shared/ownership/refusals/dryRun/request.ts";
import { getObjectNameWithoutContext } from "../../../shared/ownership/wording/words.ts";
import { describeDryRunVerification } from "../../checks/printers/public.ts";
import type { Cluster } from "../../io/cluster/ports.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { DryRunFacts } from "../analysis/dryRunFacts.ts";
import { createSnapshotHider } from "../masking/openFiles.ts";
import type { LocatedObject } from "../openFiles/openFile.ts";
import type { DryRunReport } from "../types/plannedObject.ts";

export interface DryRunResult {
  readonly report: DryRunReport;
  /** Set if the server answered. */
  readonly facts?: DryRunFacts;
}

export type PreparedDryRun =
  | { readonly plan: PlannedDryRun; send(signal: AbortSignal): Promise<DryRunResult> }
  /** `report` is set if nothing is sent because nothing needs to be. */
  | { readonly problem: string; readonly report?: DryRunReport };

/** Describes the dry run and its destination without sending anything. */
export function prepareDryRun(
  client: Pick<Cluster, "describe" | "dryRun">,
  { file: { target }, summary }: LocatedObject,
  snapshot: Snapshot,
  secrets: UnitSecrets,
): PreparedDryRun {
  const maskedRequest = buildDryRunRequest(snapshot);
  if ("problem" in maskedRequest) return maskedRequest;
  if (isEmptyPatch(maskedRequest)) {
    const problem = "Its patch is empty, so the apply sends nothing";
    return { problem, report: { outcome: "agrees", accepted: true, summary: problem, details: [] } };
  }
  const unmasked = unmaskManifest(snapshot);
  const request = unmasked === snapshot ? maskedRequest : buildDryRunRequest(unmasked);
  if ("problem" in request) return request;
  if (containsMaskToken(request.object)) return { problem: "Its request needs a hidden value" };
  const description = client.describe(target);
  if ("problem" in description) return { problem: description.problem };
  const { context, server } = description;
  const as = request.force ? `${request.manager} with force` : request.manager;
  return {
    plan: { object: getObjectNameWithoutContext(snapshot), context, server, as },
    async send(signal) {
      const response = await client.dryRun(target, summary.key, request, signal);
      if (response.state !== "answered")
        return {
          report: createFailedDryRunReport(response.message, response.state !== "denied" && response.state !== "off"),
        };
      const outcome = maskEchoedSecrets(response.outcome, unmasked.object.value, hashWithProcessKey);
      return judgeOutcome(withoutServerAnswer(snapshot), maskedRequest, outcome, secrets);
    },
  };
}

/** Reads the Secret values from the text again, unless a simulation has made the manifest differ from that text. */
function unmaskManifest(snapshot: Snapshot): Snapshot {
  const { document, object } = snapshot;
  if (!object.hasMaskedValues) return snapshot;
  const written = parseDocument(document.text).objects.find(({ range }) => range.start === object.range.start);
  const isSame = written !== undefined && equalValues(maskSecret(written.value, hashWithProcessKey), object.value);
  return isSame ? { ...snapshot, object: written } : snapshot;
}

function judgeOutcome(
  snapshot: Snapshot,
  request: DryRunRequest,
  answer: DryRunFacts["outcome"],
  secrets: UnitSecrets,
): DryRunResult {
  const compared = verifyPrediction(snapshot, answer);
  const changedPaths = compared.differences.flatMap((difference) =>
    difference.cause === "changed" ? [difference.path] : [],
  );
  const facts = { request, outcome: answer, changedPaths };
  const accepted = answer.kind === "accepted";
  const doubt = findDoubtAboutAnswer(snapshot, answer);
  if (doubt !== undefined) {
    const problem = `${doubt}. The dry run ${accepted ? "was accepted" : `got: ${answer.message}`}`;
    return { facts, report: createFailedDryRunReport(problem, !accepted && answer.origin === "unanswered") };
  }
  // The comparison knows only the merge, and not the validation that follows it.
  const isExpectedRefusal = !accepted && compared.differences.length === 0 && isRefusalPredicted(snapshot, answer);
  const outcome = isExpectedRefusal ? "agrees" : compared.outcome;
  const { masking, redact } = createSnapshotHider(snapshot, secrets);
  // Admission may add a credential that neither the manifest nor the live object has.
  const differences = compared.differences.map((difference) => {
    if (!("serverValue" in difference)) return difference;
    const { path, predictedValue, serverValue } = difference;
    return {
      ...difference,
      predictedValue: predictedValue && masking.live.mask(predictedValue, path),
      serverValue: serverValue && masking.live.mask(serverValue, path),
    };
  });
  const description = redact(describeDryRunVerification({ ...compared, differences, outcome }));
  return { facts, report: { outcome, accepted, ...description } };
}

/** Builds the report for an object without a dry run, or whose dry run says nothing about the apply. */
export function createFailedDryRunReport(problem: string, isUnreachable = false): DryRunReport {
  return {
    outcome: "failed",
    accepted: undefined,
    summary: `Not verified: ${problem}`,
    details: [],
    ...(isUnreachable && { unreachable: true }),
  };
}
