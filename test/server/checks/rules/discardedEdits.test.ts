/**
 * An ignore rule that keeps the live value: when the difference is reported as an edit, and when it is what the rule is
 * for.
 */

import { expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { shallowHistoryOf } from "../../../support/commitHistory.ts";
import { readFixture } from "../../../support/fixture.ts";

const createDeployment = (replicas: number, args: string): object => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web", namespace: "shop" },
  spec: { replicas, template: { spec: { containers: [{ name: "web", args: args.split(" ") }] } } },
});

const deployers = {
  argo: `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop}
spec:
  syncPolicy: {syncOptions: [RespectIgnoreDifferences=true]}
  ignoreDifferences: [{group: apps, kind: Deployment, jsonPointers: [/spec/replicas, /spec/template/spec/containers/0/args]}]`,
  flux: `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: apps}
spec:
  ignore: [{paths: [/spec/replicas, /spec/template/spec/containers/0/args]}]`,
};

type State = readonly [replicas: number, args: string];

interface Situation {
  readonly file: State;
  readonly live: State;
  /** Set for Argo CD's client-side apply. Otherwise Flux applies the object. */
  readonly lastApplied?: State;
  readonly isTuned?: true;
  readonly committed?: readonly State[];
}

function listFindings({ file, live, lastApplied, isTuned, committed = [] }: Situation): readonly string[] {
  const own = lastApplied ? "argocd-controller=Update" : "kustomize-controller";
  const owner = isTuned ? "tuner=Update" : own;
  const annotation = lastApplied && JSON.stringify(createDeployment(...lastApplied));
  const { snapshots } = readFixture(`
//- manifest ${lastApplied ? "manager=argocd-controller with=client-side" : "manager=kustomize-controller force=on"}
${JSON.stringify(createDeployment(...file), undefined, 1)}
//- live
${annotation ? `metadata:\n  annotations:\n    kubectl.kubernetes.io/last-applied-configuration: '${annotation}' # @${own}` : ""}
spec:
  replicas: ${live[0]} # @${owner}
  template:
    spec:
      containers:
        - name: web # @${own}
          args: [${live[1].split(" ").join(", ")}] # @${owner}
//- deployer
${lastApplied ? deployers.argo : deployers.flux}
`);
  const history = committed.map((state) => fromPlainJson(JSON.parse(JSON.stringify(createDeployment(...state)))));
  return snapshots
    .flatMap((snapshot: Snapshot) => checkSnapshot({ ...snapshot, committed: shallowHistoryOf(history) }))
    .flatMap(({ code, severity, detail }) =>
      code === "ignored-field" ? `${severity} ${/replicas|args/.exec(detail)}` : [],
    );
}

test.each<[string, Situation, readonly string[]]>([
  ["nobody else has touched the value", { file: [3, "a"], live: [2, "a"] }, ["warning replicas"]],
  ["the same under Argo CD", { file: [2, "b"], live: [2, "a"], lastApplied: [2, "a"] }, ["warning args"]],
  ["another manager owns the value", { file: [2, "a"], live: [6, "a"], isTuned: true }, []],
  [
    "Git shows the edit of that value",
    { file: [3, "a"], live: [6, "a"], isTuned: true, committed: [[2, "a"]] },
    ["warning replicas"],
  ],
  [
    "Flux has taken over what kubectl set, and the file never had that value",
    {
      file: [2, "a"],
      live: [6, "a"],
      committed: [
        [2, "a"],
        [2, "b"],
      ],
    },
    [],
  ],
  [
    "both sides change different items",
    { file: [2, "t2 debug"], live: [2, "t8 info"], lastApplied: [2, "t2 info"], isTuned: true },
    ["warning args"],
  ],
  [
    "both sides add an item",
    { file: [2, "a b"], live: [2, "a c"], lastApplied: [2, "a"], isTuned: true },
    ["warning args"],
  ],
  [
    "the file is what was last applied",
    { file: [2, "t2 info"], live: [6, "t8 info"], lastApplied: [2, "t2 info"], isTuned: true },
    [],
  ],
  [
    "the last sync sent older live values",
    { file: [2, "t2"], live: [6, "t8"], lastApplied: [5, "t6"], isTuned: true },
    ["information args"],
  ],
  ["the other manager has only added items", { file: [2, "a"], live: [2, "a c"], isTuned: true }, []],
])("%s", (_, situation, expected) => expect(listFindings(situation)).toEqual(expected));
