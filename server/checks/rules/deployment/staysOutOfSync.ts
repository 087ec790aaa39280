import { equalPaths, type FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { isMap, isTruthy } from "../../../../shared/fieldpath/value.ts";
import { compareAsDeployer } from "../../../../shared/ownership/consequences/comparison/compareAsDeployer.ts";
import {
  emptiesParent,
  findUnsettledField,
  isDiscardedField,
  listUnsettledFields,
  type UnsettledField,
} from "../../../../shared/ownership/consequences/comparison/settling.ts";
import { findSettlingRisk } from "../../../../shared/ownership/consequences/comparison/settlingRisk.ts";
import { adviseFieldRemoval, type FindingStatement } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { describeHelmOrArgoHook } from "../../../../shared/ownership/owners/deployers.ts";
import { shortenDifferingValues } from "../../../../shared/ownership/wording/differingText.ts";
import {
  formatOwnerNames,
  formatShortFieldPath,
  formatShortValue,
} from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { formatList, pluralize } from "../../../../shared/util/text.ts";
import { isSecretData } from "../advice/secrets.ts";
import type { RowFinding, Rule } from "../rule.ts";

/**
 * The apply succeeds, but Argo CD or Flux still sees a difference afterwards. An Argo CD Application stays OutOfSync,
 * and with `selfHeal` it syncs again and again. Flux keeps finding drift.
 *
 * The usual causes are a default that the server adds inside a list, such as `apiVersion` and `kind` in
 * `volumeClaimTemplates` under `ServerSideApply=true`; a value that the server does not store, such as
 * `preserveUnknownFields: false`; an empty value that Argo CD removes from a child Application, such as
 * `directory.recurse: false`; and an empty value that the server fills in, such as `clusterIP: ""`.
 *
 * An admission webhook that changed a value at the last sync will probably change its next value too, so that is a
 * warning as well.
 *
 * If the field has another warning, such as `takes-over` for a field that a controller keeps rewriting, that warning
 * says so instead. A value that only may differ again, such as a random one, is information. Nothing is reported for a
 * difference that already exists while the live Application calls the object Synced.
 *
 * What to do: write the default, or remove the value. If you cannot edit the manifest, turn on server-side diff with
 * the annotation `argocd.argoproj.io/compare-options: ServerSideDiff=true` on the Application, or ignore the field
 * there. For a packed or fetched chart, `fix` writes that annotation, unless an ApplicationSet generates the
 * Application.
 */
export const staysOutOfSync: Rule = {
  code: "stays-out-of-sync",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const consequence = snapshot.policy?.comparison?.consequence;
    if (consequence === undefined) return;
    for (const field of listUnsettledFields(snapshot).slice(0, maxFindings)) {
      const explanation = explainDifference(snapshot, field);
      const time = compareAsDeployer(snapshot)?.state === "same" ? " after the next sync" : "";
      report({
        ...explanation,
        path: field.path,
        verdict: "unsettled",
        detail: `${consequence}${time}: ${explanation.detail}`,
        managers: field.managers,
        consequence,
      });
    }
    // Next, report a field that may become OutOfSync again later. Usually another rule warns about the same field, and
    // that warning then takes precedence over this finding.
    const isCompared =
      snapshot.policy?.comparison?.decidesApply && describeHelmOrArgoHook(snapshot.object.value) === undefined;
    const risk =
      isCompared && ["live", "absent"].includes(snapshot.live.state) ? findSettlingRisk(snapshot) : undefined;
    if (risk === undefined) return;
    if (risk.isByAdmission) {
      const detail = `${snapshot.policy?.comparison?.possibleConsequence ?? consequence}: ${risk.reason}`;
      return report({
        path: risk.path,
        verdict: "unsettled",
        detail,
        advice: `Ignore the field${adviseOnAdmission(snapshot)}`,
      });
    }
    const detail = `${snapshot.object.kind} ${snapshot.object.name} may become OutOfSync again: ${risk.reason}`;
    report({ path: risk.path, severity: "information", verdict: "unsettled", detail, isAboutUnknownInput: true });
  },
};

const maxFindings = 20;

type Explanation = Omit<FindingStatement, "verdict"> | Pick<RowFinding, "detail" | "rows">;

function explainDifference(snapshot: Snapshot, field: UnsettledField): Explanation {
  const { path, cause, differences, managers } = field;
  const name = formatShortFieldPath(path);
  const written = valueAtPath(snapshot.object.value, path, snapshot.kind.type);
  const dryRunOption = findDryRunOption(snapshot);
  const alternative = dryRunOption === undefined ? "" : `, or turn on ${dryRunOption}`;
  switch (cause) {
    case "defaulted": {
      const names = [...new Set(differences.map((difference) => formatLastKey(difference.path)))];
      const advice = `Write ${pluralize(names.length, "that default", "these defaults")} in the file${managers.length > 0 ? "" : alternative}`;
      const author = managers.length > 0 ? formatOwnerNames(snapshot, managers) : "the server";
      return { detail: `${author} adds ${formatList(names, 4)} to ${name}`, advice };
    }
    case "filled":
      return { detail: `the server fills in the empty ${name}`, ...adviseFieldRemoval() };
    case "dropped": {
      const value = written !== undefined && !isTruthy(written) ? `: ${formatShortValue(written)}` : "";
      const detail = isDiscardedField(snapshot, path)
        ? `${snapshot.policy?.tool} removes ${name}${value} when it syncs this ${snapshot.object.kind}`
        : `the server does not store ${name}${value}`;
      if (emptiesParent(snapshot, path)) return { detail, advice: `Write ${formatLastKey(path.slice(0, -1))}: {}` };
      return { detail, ...adviseFieldRemoval("", isMap(written) && written.size > 0 ? "it" : undefined) };
    }
    case "converted":
      return {
        detail: `the server stores ${name} differently${describeValues(snapshot, field)}`,
        advice: `Write it as the server does${alternative}`,
      };
    case "mutated":
      return {
        detail: `an admission webhook changes ${name}${describeValues(snapshot, field)}`,
        advice: `${isSecretData(snapshot, path) ? "Ignore the field" : "Write the live value, or ignore the field"}${adviseOnAdmission(snapshot)}`,
      };
    case "kept":
      return {
        detail: `the apply leaves ${name} as it is in the cluster${describeValues(snapshot, field)}`,
        advice: isSecretData(snapshot, path)
          ? "Correct it in the cluster"
          : "Write the live value, or correct it in the cluster",
      };
    case "rewritten":
      return {
        detail: `${formatOwnerNames(snapshot, managers)} keeps writing ${name}${describeValues(snapshot, field)}`,
        // This says nothing of what the apply does to the field, so it covers no row. It has the field's choices.
        rows: [],
      };
  }
}

/**
 * The deployer's option to compare by a server-side dry run, such as Argo CD's server-side diff. Undefined if it is on
 * already, and for a client-side apply, whose removals a server-side dry run would miss.
 */
export function findDryRunOption({ applier, policy }: Snapshot): string | undefined {
  return applier.decided && applier.with === "server-side" && policy?.comparison?.method !== "dry-run"
    ? policy?.comparison?.dryRunOption
    : undefined;
}

/** Whether the difference at a field disappears if the deployer compares by a server-side dry run. */
export function isSettledByDryRun(snapshot: Snapshot, path: FieldPath): boolean {
  const { policy } = snapshot;
  if (policy?.comparison === undefined || findDryRunOption(snapshot) === undefined) return false;
  if (findUnsettledField(snapshot, path)?.cause === "mutated") return false;
  const comparison = { ...policy.comparison, method: "dry-run" } as const;
  return findUnsettledField({ ...snapshot, policy: { ...policy, comparison } }, path) === undefined;
}

function adviseOnAdmission({ policy }: Snapshot): string {
  const advice = policy?.comparison?.admissionAdvice;
  return advice === undefined ? "" : `, or ${advice}`;
}

function formatLastKey(path: FieldPath): string {
  return formatShortFieldPath(path.slice(-1));
}

function describeValues({ object }: Snapshot, { path, differences: [difference] }: UnsettledField): string {
  const { live, expected } = difference ?? {};
  if (difference === undefined || !equalPaths(difference.path, path) || object.hasMaskedValues) return "";
  if (live === undefined || expected === undefined || typeof live === "object" || typeof expected === "object")
    return "";
  const [liveText, fileText] = shortenDifferingValues(live, expected, 40);
  return ` (live ${liveText}, file ${fileText})`;
}
