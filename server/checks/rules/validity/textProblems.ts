/** Rules about the YAML text itself. They do not depend on the live object. */

import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fieldPathAtOffset } from "../../../../shared/manifest/locate.ts";
import type { ManifestDocument, ManifestProblem } from "../../../../shared/manifest/model.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { groupBy, memoize } from "../../../../shared/util/collections.ts";
import type { PlainFinding, Rule } from "../rule.ts";

/**
 * The object's `metadata` is malformed, so kubectl cannot decode it and refuses the object, whatever its kind.
 *
 * Usually it is a label or an annotation that YAML reads as a number or a boolean. Where the kind's schema is known,
 * `wrong-type` reports it, with a fix.
 *
 * What to do: quote the value.
 */
export const yamlProblem: Rule = {
  code: "yaml-problem",
  severity: "error",
  check(snapshot, _prediction, report) {
    for (const problem of listYamlProblemFindings(snapshot, "bad-object"))
      report({ ...problem, advice: "Correct the value" });
  },
};

/**
 * A key is written twice in one map, and kubectl silently sends the last one. The one that is lost is marked. Other
 * tools refuse such a text.
 *
 * What to do: remove the one that you don't want.
 */
export const yamlDuplicateKey: Rule = {
  code: "yaml-duplicate-key",
  severity: "warning",
  check(snapshot, _prediction, report) {
    for (const problem of listYamlProblemFindings(snapshot, "duplicate-key"))
      report({ ...problem, advice: "Merge the two, or remove one" });
  },
};

/**
 * kubectl silently drops the text between the end of a document, which is a line `...`, and the next `---`.
 *
 * What to do: write `---` where the next document begins, or remove the text.
 */
export const textAfterDocumentEnd: Rule = {
  code: "text-after-document-end",
  severity: "warning",
  check(snapshot, _prediction, report) {
    for (const problem of listYamlProblemFindings(snapshot, "text-after-document-end"))
      report({ ...problem, path: fieldPath("kind"), advice: "Start the next document with ---, or remove the text" });
  },
};

/** Lists the YAML problems with this code that lie in the snapshot's object, in text order. */
function listYamlProblemFindings(snapshot: Snapshot, code: ManifestProblem["code"]): readonly PlainFinding[] {
  const { document, object, kind } = snapshot;
  const problems = (groupProblemsByObject(document).get(String(object.range.start)) ?? []).filter(
    (problem) => problem.code === code,
  );
  return problems.map(({ message, range }) => {
    const { path, ordinal } = fieldPathAtOffset(object, range.start, kind.type) ?? { path: [], ordinal: 0 };
    return { path, ordinal, range, verdict: code === "bad-object" ? "fails" : "note", detail: message };
  });
}

/** Groups a document's problems by the offset of the object that contains them, falling back to the first object. */
const groupProblemsByObject = memoize(({ objects, problems }: ManifestDocument) => {
  const findObject = ({ range: { start } }: ManifestProblem) =>
    objects.find(({ range }) => range.start <= start && start <= range.end);
  return groupBy(problems, (problem) => String((findObject(problem) ?? objects[0])?.range.start));
});
