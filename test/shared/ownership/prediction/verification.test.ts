import { expect, test } from "vitest";
import type { DryRunOutcome } from "../../../../shared/apply/dryRunOutcome.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { describeDryRunDifference, verifyPrediction } from "../../../../shared/ownership/prediction/verification.ts";
import { applier, documentsOf, objectOf, savedLive, snapshot } from "../../../support/snapshots.ts";

const live = `
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
  managedFields:
  - {manager: ci, operation: Apply, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:paused": {}}}}
  - manager: hpa
    operation: Update
    subresource: scale
    apiVersion: apps/v1
    fieldsType: FieldsV1
    fieldsV1: {"f:spec": {"f:replicas": {}}}
spec:
  replicas: 5
  paused: false
`;
/** The live object after an apply that sets `paused`, as the server would store it. */
const printStored = (spec: string): string => live.replace("paused: false", spec);

const sending = (spec: string) => `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec: ${spec}
`;
const createAcceptance = (text: string): DryRunOutcome => ({ kind: "accepted", object: objectOf(text) });
const conflict = { message: 'conflict with "hpa" with subresource "scale" using apps/v1', field: ".spec.replicas" };
const createRefusal = (code: number, causes: (typeof conflict)[] = []): DryRunOutcome => ({
  kind: "refused",
  code,
  message: "no",
  causes,
});

test.each<{ name: string; sent: string; answer: DryRunOutcome; outcome: string; says: string[]; force?: true }>([
  {
    name: "the same object",
    sent: "{paused: true}",
    answer: createAcceptance(printStored("paused: true")),
    outcome: "agrees",
    says: [],
  },
  {
    name: "metadata that every write changes",
    sent: "{paused: true}",
    answer: createAcceptance(
      printStored("paused: true").replace(
        "  name: web",
        "  name: web\n  resourceVersion: '7'\n  uid: x\n  generation: 2",
      ),
    ),
    outcome: "agrees",
    says: [],
  },
  {
    name: "a default",
    sent: "{paused: true}",
    answer: createAcceptance(printStored("paused: true\n  revisionHistoryLimit: 10")),
    outcome: "agrees",
    says: [".spec.revisionHistoryLimit: 10 by default"],
  },
  {
    name: "a field added by admission",
    sent: "{paused: true}",
    answer: createAcceptance(printStored("paused: true\n  revisionHistoryLimit: 3")),
    outcome: "agrees",
    says: [expect.stringMatching(/^\.spec\.revisionHistoryLimit: 3, put in by admission$/)],
  },
  {
    name: "a value that admission changed",
    sent: "{paused: true}",
    answer: createAcceptance(live),
    outcome: "differs",
    says: [".spec.paused: false instead of true, changed by admission or a conversion"],
  },
  {
    name: "another owner",
    sent: "{paused: true}",
    answer: createAcceptance(
      printStored("paused: true").replace('{"f:paused": {}}', '{"f:paused": {}, "f:minReadySeconds": {}}'),
    ),
    outcome: "differs",
    says: ["ci (Apply) would own other fields than predicted: .spec.minReadySeconds"],
  },
  {
    name: "the predicted conflict",
    sent: "{replicas: 2}",
    answer: createRefusal(409, [conflict]),
    outcome: "agrees",
    says: [],
  },
  {
    name: "a conflict that we missed",
    sent: "{paused: true}",
    answer: createRefusal(409, [conflict]),
    outcome: "differs",
    says: ['.spec.replicas: conflict with "hpa" with subresource "scale" using apps/v1, which was not predicted'],
  },
  {
    name: "a conflict that is not there",
    sent: "{replicas: 2}",
    answer: createAcceptance(live),
    outcome: "differs",
    says: ['.spec.replicas: no conflict with "hpa" with subresource "scale" using apps/v1, although one was predicted'],
  },
  {
    name: "refused by validation, after the merge",
    sent: "{paused: true}",
    answer: createRefusal(422),
    outcome: "differs",
    says: [],
  },
  {
    name: "rejected for its content, as predicted",
    sent: "{pausd: true}",
    answer: createRefusal(500),
    outcome: "agrees",
    says: [],
  },
])("$name: $outcome", ({ sent, answer, outcome, says }) => {
  const verification = verifyPrediction(snapshotOf(sending(sent), objectOf(live), "ci"), answer);
  expect({ outcome: verification.outcome, says: verification.differences.map(describeDryRunDifference) }).toEqual({
    outcome,
    says,
  });
});

test("a dry run settles an undecided prediction", () => {
  const undecided = { decided: false as const, ask: true, candidates: [], evidence: "nobody" };
  const asked = { ...snapshotOf(sending("{replicas: 2}"), objectOf(live), "ci"), applier: undecided };
  expect(verifyPrediction(asked, createRefusal(409, [conflict])).outcome).toBe("decided");
});

function snapshotOf(text: string, object: Value, manager: string) {
  const [document] = documentsOf(text);
  const [sent] = document?.objects ?? [];
  if (document === undefined || sent === undefined) throw new Error("no object");
  return snapshot(document, sent, savedLive(object), applier(manager));
}

test("a dry run does not include Flux's cleanup before the apply", () => {
  const edited = objectOf(`
apiVersion: v1
kind: ConfigMap
metadata:
  name: web
  namespace: shop
  managedFields:
  - {manager: kustomize-controller, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:mode": {}}}}
  - {manager: kubectl-edit, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:hotfix": {}}}}
data: {mode: fast, hotfix: "on"}
`);
  const [document] = documentsOf(
    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\ndata: {mode: fast}\n",
  );
  const [object] = document?.objects ?? [];
  if (document === undefined || object === undefined) throw new Error("no object");
  const flux = snapshot(document, object, savedLive(edited), applier("kustomize-controller", { force: true }));
  expect(predict(flux).verdict).toBe("changes");
  expect(verifyPrediction(flux, { kind: "accepted", object: edited })).toMatchObject({
    outcome: "agrees",
    differences: [],
  });
});
