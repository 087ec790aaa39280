/** `audit`: who writes the objects of a namespace or a cluster, and what deserves a look. It needs no files. */
import { toAuditJson } from "../audit/auditJson.ts";
import { formatAuditText } from "../audit/auditText.ts";
import type { Audit } from "../audit/model.ts";
import { type AuditOptions, auditFlags, type FailureCondition } from "../audit/options.ts";
import { formatRolesBlock } from "../audit/rolesBlock.ts";
import { runAudit } from "../audit/runAudit.ts";
import { describeGaps } from "../audit/words.ts";
import { failWith } from "../exitCode.ts";
import type { CliCommand } from "../flags/flags.ts";
import { exitCodes } from "../model.ts";
import { readManagerNames } from "../objects/managerNames.ts";
import { printLine, printSafeJson, shouldUseColor } from "../terminal/printable.ts";

export const auditCommand: CliCommand<AuditOptions> = {
  name: "audit",
  summary: "Show who writes in a namespace or cluster, and what was edited by hand",
  usage: "[TYPE[,TYPE…]] [-n NAME | -A] [-l SELECTOR] [flags]",
  completion: "types",
  examples: {
    "See who writes in a namespace": "-n shop",
    "Find this week's edits by hand of workloads": "deploy,sts,ds -A --since 7d",
    "Fail a nightly job on new edits by hand": "-A --since 25h --fail-on edited-by-hand --out-of-scope Secret",
    "List the managers, to classify them in .field-ownership.yaml": "-A -o roles",
  },
  notes: [
    "Without types, every kind that can be written is listed, except Events. Only metadata is read,\nand the spec of workloads that may be scaled to zero.",
    "Exit codes: 0 done, 1 --fail-on is met, 2 bad usage, 3 something was not checked.",
  ].join("\n"),
  ...auditFlags,
  async run(options, environment) {
    const names = await readManagerNames(environment);
    const cluster = await environment.cluster(options.requestTimeoutMs, options.impersonation);
    environment.prepareForLargeRun?.();
    const audit = await runAudit(cluster, options, names, environment).finally(() => cluster.dispose());
    if ("problem" in audit) return failWith(environment, audit.problem, audit.exitCode);
    if (options.output === "text") {
      environment.stdout(
        formatAuditText(audit, { options, now: environment.now() }, shouldUseColor(options, environment)),
      );
    } else {
      environment.stdout(
        options.output === "json"
          ? `${printSafeJson(toAuditJson(audit, options))}\n`
          : formatRolesBlock(audit.managers, names),
      );
      for (const gap of describeGaps(audit.notChecked, 10))
        printLine(environment.stderr, `warning: not checked: ${gap}`);
    }
    if (options.failOn.some((condition) => isConditionMet(audit, condition))) return exitCodes.findings;
    return audit.notChecked.length > 0 || audit.listedKinds.length === 0 ? exitCodes.unreachable : exitCodes.clean;
  },
};

function isConditionMet(audit: Audit, condition: FailureCondition): boolean {
  switch (condition) {
    case "edited-by-hand":
      return audit.handEdits.length > 0;
    case "two-deployers":
      return audit.sharedDeployments.length > 0;
    case "gone-version":
      return audit.goneVersions.length > 0;
    case "unknown-manager":
      return audit.managers.some(({ roles }) => roles.some(([role]) => role === "unknown"));
  }
}
