/** The finding for a predicted refusal that no other rule explains, so that "will fail" always has a location. */
import { fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { isEmpty } from "../../shared/ownership/compareValues.ts";
import { schemaCertainty } from "../../shared/ownership/schemaProblems.ts";
import { shortPath } from "../../shared/ownership/words.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import { invalidField } from "./invalidField.ts";
import type { Rule } from "./rule.ts";

export const unexplainedRefusal: Rule = {
  ...invalidField,
  check(snapshot, { refusedAt }, report) {
    const written = refusedAt && valueAtPath(snapshot.object.value, refusedAt, snapshot.kind.type);
    if (refusedAt !== undefined && (written === null || (written !== undefined && isEmpty(written)))) {
      const detail = `${shortPath(refusedAt)} ${written === null ? "is" : "would become"} null, which its CRD does not allow`;
      const { certainty } = schemaCertainty(snapshot);
      report({ path: refusedAt, verdict: "fails", detail, advice: "Leave the field out, or give it a value", certainty });
      return;
    }
    const advice = "Run a server-side dry run to see its reason";
    report({ path: refusedAt ?? fieldPath("kind"), verdict: "fails", detail: "the API server rejects the object", advice });
  },
};
