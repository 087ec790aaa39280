/** Types shared by the CLI: its environment, exit codes and check results. */

import type { ToolFlag } from "../../shared/deployCommand/command.ts";
import type { Hidden } from "../applyPlan/masking/public.ts";
import { getRunVerdict, listReasonsNotChecked, listSentObjects } from "../applyPlan/plan/public.ts";
import type { ChangedFile, Plan } from "../applyPlan/types/public.ts";
import type { ApplyUnit } from "../desiredState/deployers/public.ts";
import type { Impersonation } from "../io/cluster/config/impersonation.ts";
import type { Cluster } from "../io/cluster/ports.ts";
import type { RemoteSource } from "../io/remoteSources/public.ts";
import type { InputReadResult } from "./inputs/inputs.ts";
import type { Menu } from "./terminal/menu.ts";

/** A command's access to the outside world. Tests substitute their own. */
export interface CliEnvironment {
  /**
   * Makes V8 collect garbage more often, trading speed for memory. It is called just before a large run and not from a
   * timer, because a large run may block timers until the heap has already grown.
   */
  readonly prepareForLargeRun?: () => void;
  readonly cwd: string;
  readonly variables: Readonly<Record<string, string | undefined>>;
  /** The flags that the user's Helm or kubectl has beyond ours. Set only if the command after `--` may need them. */
  readonly newerFlags?: readonly ToolFlag[];
  /** Whether stdout is a terminal. */
  readonly isStdoutTerminal: boolean;
  /** The width of stdout, if that is a terminal. */
  readonly columns?: number | undefined;
  readonly stderrTerminal?: boolean;
  readonly isStdinTerminal?: boolean;
  /** Whether a credential plugin runs, whose prompt may be on the terminal's last line. */
  readonly isSigningIn?: () => boolean;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  readonly stdin: () => Promise<Uint8Array>;
  /**
   * Reads the answer to a question. Absent unless stdin and stdout are a terminal. Resolves to undefined at the end of
   * input.
   */
  readonly ask?: ((question: string, menu?: Menu) => Promise<string | undefined>) | undefined;
  /** Called for each host from which a download is needed and not allowed. */
  readonly onHostNeeded?: (host: string) => void;
  readonly now: () => number;
  readonly cluster: (requestTimeoutMs?: number, impersonation?: Impersonation) => Promise<Cluster>;
  readonly version: () => string;
  /** The folder with the installed manual. */
  readonly findDocs?: () => string | undefined;
}

/** The exit codes, documented in docs/ci.md. Precedence: usage, findings, unreachable. */
export const exitCodes = {
  clean: 0,
  /** A finding reaches `--fail-on`, or with `--strict` an object could not be checked. */
  findings: 1,
  /** Invalid usage or unreadable input. */
  usage: 2,
  /** Some live object could not be read: the cluster did not answer, or refused. */
  unreachable: 3,
  /**
   * Only for `diff`, where 1 means differences: the apply will fail, or no difference was found but some objects were
   * not checked.
   */
  diffTrouble: 4,
  /** An internal error, which must be distinct from findings (EX_SOFTWARE in sysexits). */
  bug: 70,
  /** The output could not be written: a closed pipe, a full disk (EX_IOERR). */
  unwritten: 74,
} as const;

/** The files that a command line names. */
export interface CheckInputs extends InputReadResult {
  /** The unit that `-k` or `--helm` names. */
  readonly unit?: ApplyUnit;
  /** The chart of that unit, if it is remote. */
  readonly remoteChart?: RemoteSource | undefined;
  /**
   * True if the kustomization must be rendered to find out whether it is readable. That is the case if it has charts,
   * remote bases or an error.
   */
  readonly needsRenderToValidate?: boolean;
  /** The path used to look up the repository of input from stdin, which has no path of its own. */
  readonly anchor?: string;
  /** True if the release name was guessed from the chart's folder, because no flag or configuration gives one. */
  readonly isReleaseGuessed?: boolean;
}

/** The plans of one command line. */
export interface PlanRun {
  readonly plans: readonly Hidden<Plan>[];
  /**
   * The plans of units that the change does not touch, and that already had their problems in the base revision. They
   * affect neither the verdict nor the exit code.
   */
  readonly preexisting?: readonly Hidden<Plan>[];
  /** What became of each changed file, if there is a base. */
  readonly changedFiles?: readonly ChangedFile[];
  /** A sentence that qualifies every result in the report, for example by saying that no cluster was queried. */
  readonly caveat?: string;
  /** A file's name in messages: as it was given, or relative to the current folder. */
  getFileName(file: string): string;
  readonly repositoryRoots?: readonly string[];
  readonly fileCount: number;
  /**
   * Set if only the units affected by a change were planned. The result then says nothing about most of the input
   * files.
   */
  readonly hasOnlyAffectedUnits?: boolean;
  /** Whether a loss of data fails the run. */
  readonly failsOnLoss?: boolean;
  /** The user's `--fail-on`, if that lets a loss of data pass. */
  readonly lossPassedBy?: string | undefined;
  /** False where some input could not be read. */
  readonly isComplete: boolean;
}

/** The summary counts of a check. */
export interface RunCounts {
  readonly files: number;
  readonly objects: number;
  /** Objects that were compared with a live object, or found to be new. */
  readonly compared: number;
  /** Objects and documents whose apply could not be predicted. */
  readonly notJudged: number;
  readonly errors: number;
  readonly warnings: number;
  readonly information: number;
  readonly hints: number;
}

export function countRunTotals(run: PlanRun): RunCounts {
  const { plans, fileCount } = run;
  const objects = listSentObjects(plans);
  const { findingCounts } = getRunVerdict(run);
  return {
    files: fileCount,
    objects: objects.length,
    compared: objects.filter(({ live }) => live.state === "live" || live.state === "absent").length,
    notJudged: listReasonsNotChecked(plans).length,
    errors: findingCounts.error,
    warnings: findingCounts.warning,
    information: findingCounts.information,
    hints: findingCounts.hint,
  };
}
