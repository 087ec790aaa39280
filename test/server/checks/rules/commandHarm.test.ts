/** No command does unannounced harm: each has a modelled effect, and the deployer's next run after it is judged. */
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { findCommandHarm } from "../../../../server/checks/rules/commands/harm.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import type { CommandEffect } from "../../../../shared/ownership/model/commandEffect.ts";
import { readFixture } from "../../../support/fixture.ts";

const root = path.join(import.meta.dirname, "../../../..");

/**
 * The files that compose a command line without attaching a `CommandEffect`, each with what models its commands
 * instead.
 */
const modelsByFile: Readonly<Record<string, string>> = {
  "server/checks/rules/retirement/retirementText.ts": "it names migrate, which only prints a preview",
  "server/checks/fixes/forcedApply.ts": "afterCommand",
  "server/checks/fixes/setLastApplied.ts": "isUnaffectedByForgetting",
  "server/cli/audit/nextCommands.ts": "it names commands of this tool, which never write to the cluster",
  "server/cli/resolve/finalCommand.ts": "it is the user's deploy command, which resolve has simulated with its options",
  "server/cli/resolve/openFields.ts": "it quotes a flag of resolve",
  "server/cli/resolve/resolveStep.ts": "it names resolve, which never writes to the cluster",
  "server/repositoryPlan/migrate/commands.ts": "findMigrationHarm, in plan.ts",
  "server/repositoryPlan/migrate/patchFiles.ts": "it names the file of a patch that has been judged",
  "server/repositoryPlan/migrate/scripts.ts": "it names a script of such files",
  "server/editor/views/reviewDifferences.ts": "it restores only the value that the review's trial had after the apply",
  "server/io/cluster/config/signInAdvice.ts":
    "it names commands that sign in or read, which never write to the cluster",
  "server/applyPlan/edits/neededFlags.ts": "it quotes flags with which the upgrade was simulated",
  "server/applyPlan/queries/resolutions/helmLine.ts": "it is the upgrade whose consequences the review has simulated",
  "shared/deployCommand/printCommand.ts": "it only quotes the words of the user's own command",
};

test("every file that composes a command line gives it a model", () => {
  const composes = /\bcompose(?:CommandLine|KubectlCommand|ApplyCommand)\(/;
  const attachesEffect = /\btoAdvisedCommand\(|\bconst effect =/;
  const files = globSync("{server,shared}/**/*.ts", { cwd: root }).filter((file) => {
    const text = readFileSync(path.join(root, file), "utf8");
    return composes.test(text) && !attachesEffect.test(text);
  });
  expect(files.map((file) => file.replaceAll("\\", "/")).toSorted()).toEqual(Object.keys(modelsByFile).toSorted());
});

const statefulSet = (policy: string): string => `
//- manifest
kind: StatefulSet
spec:
  persistentVolumeClaimRetentionPolicy: {${policy}}
  volumeClaimTemplates: [{metadata: {name: data}}]
//- live context=prod
metadata:
  name: web
  namespace: shop
  finalizers:
    - example.org/hold   # @guard
spec:
  replicas: 3            # @helm
  persistentVolumeClaimRetentionPolicy: {${policy}}
  volumeClaimTemplates: [{metadata: {name: data}}]
`;

/** The effect of a command that hands one manager's whole entry to the applier. */
function judgeHandOver(source: string, manager: string): string | undefined {
  const [snapshot] = readFixture(source).snapshots;
  const index =
    snapshot && "live" in snapshot.live
      ? snapshot.live.live.managedFields.findIndex((entry) => entry.manager === manager)
      : -1;
  const operation = fromPlainJson({
    op: "replace",
    path: `/metadata/managedFields/${index < 0 ? 99 : index}/manager`,
    value: "ci",
  });
  const effect: CommandEffect = { kind: "jsonPatch", operations: [operation] };
  // The user's own settings hide no harm.
  return findCommandHarm(effect, snapshot && { ...snapshot, levels: { "loses-claims": "off" } });
}

test.each([
  ["a loss of claims", statefulSet("whenScaled: Delete"), "helm", /^lose data \(delete the PVCs/],
  ["a cut of replicas", statefulSet("whenScaled: Retain"), "helm", /^cut replicas from 3 to 1$/],
  ["a dropped finalizer", statefulSet("whenScaled: Retain"), "guard", /^drop the finalizer example\.org\/hold$/],
  ["a patch that the server refuses", statefulSet("whenScaled: Retain"), "nobody", /^be refused by the API server$/],
  [
    "a lost key of a Secret",
    "\n//- manifest\nkind: Secret\ndata: {a: eDE=}\n//- live\ndata:\n  a: eDE=\n  b: eDE=   # @helm\n",
    "helm",
    /^delete b from the Secret$/,
  ],
])("%s is harm", (_, source, manager, harm) => expect(judgeHandOver(source, manager)).toMatch(harm));

test("a finding loses a command that would cut replicas, and says why", () => {
  const source = (replicas: string): string => `
//- manifest
kind: StatefulSet
spec:${replicas}
  serviceName: b
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
//- live context=prod
spec:
  replicas: 4      # @kube-controller-manager=Update/scale
  serviceName: a   # @ci
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
`;
  const findAdvice = (text: string) =>
    readFixture(text)
      .snapshots.flatMap(checkSnapshot)
      .find(({ code }) => code === "immutable-field");
  expect(findAdvice(source(""))).toMatchObject({
    command: undefined,
    advice: expect.stringMatching(/would cut replicas from 4 to 1$/),
  });
  expect(findAdvice(source("\n  replicas: 4"))?.command?.line).toContain("--cascade=orphan");
});
