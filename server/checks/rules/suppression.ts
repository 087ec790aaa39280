/** Tells whether the user ignores a finding, in `.field-ownership.yaml` or by a comment. */
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import {
  acceptLosses,
  findAcceptingIgnore,
  namesObject,
  reportsLoss,
} from "../../../shared/ownership/consequences/data/acceptedLoss.ts";
import type { Finding, FindingStatement, LossAcceptor, ObjectName } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";

/** The user's severities and suppressions, with the text that may contain ignore comments. */
export interface RuleConfig extends Pick<Snapshot, "levels" | "ignores"> {
  readonly text: string;
  /** The object that the findings are about. Absent for a whole unit. */
  readonly object?: ObjectName | undefined;
}

/**
 * Gives a finding the user's severity. Undefined if it is suppressed. A loss of data stays in any case, as a hint if it
 * is accepted. `hasItemComment` says that an ignore comment stands at the list item that lacks the finding's field.
 */
export function applyRuleConfig<F extends FindingStatement & Pick<Finding, "code" | "severity" | "path" | "range">>(
  config: RuleConfig,
  finding: F,
  hasItemComment = false,
): F | undefined {
  const { code, path, range, lostObjects } = finding;
  const level = config.levels[code] ?? finding.severity;
  const hasComment = hasItemComment || hasIgnoreComment(config.text, code, range);
  const rated = level === "off" ? finding : { ...finding, severity: level };
  if (!reportsLoss(finding)) {
    const objects = lostObjects?.length ? lostObjects : [config.object];
    const isNamed = objects.every((object) => hasIgnoreEntry({ ...config, object }, code, printPath(path)));
    if (level !== "off" && !hasComment && !isNamed) return rated;
    // Only its finding tells of a loss that `dataKinds` accepts.
    return finding.acceptedLosses && { ...finding, severity: "hint" };
  }
  const findAcceptor = (object: ObjectName | undefined): LossAcceptor | undefined => {
    if (hasComment) return { kind: "comment" };
    if (config.levels[code] === "off" || config.levels[code] === "hint") return { kind: "severities" };
    const namingIgnores = config.ignores.filter((ignore) => namesObject(ignore, object));
    return findAcceptingIgnore(namingIgnores, finding, printPath(path));
  };
  return acceptLosses(rated, config.object, findAcceptor);
}

/**
 * Whether the user ignores this rule here: in `.field-ownership.yaml`, or by a comment at the end of the line or above
 * it.
 */
export function isFindingSuppressed(config: RuleConfig, code: string, pathText: string, range: Range): boolean {
  return hasIgnoreEntry(config, code, pathText) || hasIgnoreComment(config.text, code, range);
}

export function hasIgnoreEntry({ ignores, object }: RuleConfig, code: string, pathText: string): boolean {
  return ignores.some(
    (ignore) =>
      ignore.code === code &&
      (ignore.field ?? pathText) === pathText &&
      (ignore.object === undefined || namesObject(ignore, object)),
  );
}

export function hasIgnoreComment(text: string, code: string, range: Range): boolean {
  return text.includes("field-ownership-ignore:") && readIgnoreComments(text, range.start).includes(code);
}

/**
 * Reads the rule codes of `# field-ownership-ignore: CODE reason` comments on or above this line. The reason is
 * required.
 */
function readIgnoreComments(text: string, offset: number): readonly string[] {
  let start = findLineStart(text, offset);
  const end = text.indexOf("\n", offset);
  const lines = [text.slice(start, end < 0 ? undefined : end)];
  while (start > 0 && lines.length < maxCommentLines) {
    const previousLine = text.slice(findLineStart(text, start - 1), start);
    if (!previousLine.trimStart().startsWith("#")) break;
    lines.push(previousLine);
    start -= previousLine.length;
  }
  return lines.flatMap((line) => /#\s*field-ownership-ignore:\s*([a-z0-9.-]+)\s+\S/.exec(line)?.[1] ?? []);
}

/** The maximum number of comment lines scanned above a field. */
const maxCommentLines = 50;

function findLineStart(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf("\n", offset - 1) + 1;
}
