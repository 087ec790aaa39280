import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { getServerAnswer } from "../../../../shared/ownership/model/serverAnswer.ts";
import { listSnapshotsPerApplier } from "../../../../shared/ownership/owners/appliers/inferApplier.ts";
import { getFinalApplyOutcome } from "../../../../shared/ownership/refusals/outcome.ts";
import { toSanitizedLine } from "../../../../shared/util/text.ts";
import type { Rule } from "../rule.ts";

const maxMessageLength = 1_000;

/**
 * The apply is predicted to fail, and no other rule says why. Usually it is not known which tool applies the file, and
 * each candidate fails on a different field. If the tool and the schema are known, this is an error.
 *
 * After `--verify` or "Try a dry run", it is also the error for a refusal that was not predicted, such as a denial by
 * an admission webhook. It then quotes the server.
 *
 * What to do: choose the tool in the status bar, or write a comment `# field-manager: NAME`, to see the fields. If the
 * tool is known, a server-side dry run gives the API server's own answer.
 */
export const applyFails: Rule = {
  code: "apply-fails",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { verdict, serverMessage, uncertain } = getFinalApplyOutcome(snapshot);
    // Skip an object with `generateName`: it is meant for `kubectl create`, and the `generate-name` rule reports that.
    if ((verdict !== "conflict" && verdict !== "refused") || snapshot.object.name === undefined) return;
    const path = fieldPath("kind");
    const answer = getServerAnswer(snapshot);
    if (answer?.kind === "refused")
      return report({
        path,
        severity: "error",
        verdict: "fails",
        // A policy engine gives its reason after the first line.
        detail: toSanitizedLine(answer.message.slice(0, maxMessageLength).trim()),
        advice: answer.isByPolicy
          ? "Meet the policy, or ask the cluster's administrators for an exception"
          : "Correct what the dry run's answer names",
      });
    if (listSnapshotsPerApplier(snapshot).length > 0)
      return report({
        path,
        verdict: "failsIf",
        detail: "with each tool that may apply this file",
        advice: "Choose the tool to see why",
      });
    report({
      path,
      ...(uncertain.length === 0 ? { severity: "error", verdict: "fails" } : { verdict: "possiblyFails" }),
      detail: serverMessage?.split("\n")[0] ?? "the API server refuses this object",
      advice: "Confirm it with a server-side dry run",
    });
  },
};
