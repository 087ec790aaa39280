/** A dispute follows from a field's rows, whichever rule words them, and its advice is simulated or names a guide. */

import { assert, describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { findDispute, findDisputeAt } from "../../../../server/checks/resolutions/dispute.ts";
import { simulateOnObject } from "../../../../server/checks/resolutions/objectTrial.ts";
import { listDraftsOfRules } from "../../../../server/checks/rules/check.ts";
import { readFixture } from "../../../support/fixture.ts";
import { setUp } from "../../../support/resolve.ts";

function read(options: string, manifest: string, live: string, deployer = "") {
  const text = `\n//- manifest ${options}\n${manifest}\n//- live\n${live}\n${deployer && `//- deployer\n${deployer}\n`}`;
  const [snapshot] = readFixture(text).snapshots;
  assert(snapshot);
  return snapshot;
}

const settings = "kind: ConfigMap\ndata: { a: x }";

test.each(["kubectl-edit", "kube-controller-manager", "unheard-of"])(
  "an overwrite of the value of %s has the same dispute with every rule removed",
  (name) => {
    const snapshot = read("manager=ci force=on", settings, `data:\n  a: z # @${name}=Update`);
    const [finding] = checkSnapshot(snapshot);
    const [bareFinding] = listDraftsOfRules(snapshot, []);
    assert(finding && bareFinding);
    expect(findDispute(snapshot, finding)?.kind).toBe("overwrite");
    expect(findDisputeAt(snapshot, bareFinding.path)).toBe(findDispute(snapshot, finding));
  },
);

test("a finding about no row has no dispute, even at a field that conflicts", () => {
  const snapshot = read(
    "manager=ci",
    "kind: Service\nspec:\n  clusterIP: 10.0.0.2\n  ports: [{port: 80}]",
    "spec:\n  clusterIP: 10.0.0.1 # @tuner=Update\n  ports: [{port: 80, protocol: TCP}] # @ci",
  );
  expect(checkSnapshot(snapshot).map(({ code, isDisputed }) => [code, isDisputed])).toEqual([
    ["immutable-field", undefined],
  ]);
});

test("a removal that stays has no choices, and names its guide", () => {
  const snapshot = read("manager=kubectl", settings, "data:\n  a: x # @kubectl\n  b: z # @kubectl @tuner");
  expect(checkSnapshot(snapshot)).toMatchObject([{ code: "keeps-field", guide: "rules/keeps-field" }]);
  expect(checkSnapshot(snapshot)[0]?.isDisputed).toBeUndefined();
});

test.each(["kubectl", "ci"])("the advice on an item that %s half removes comes from its resolutions", (manager) => {
  const pod = (containers: string) =>
    `spec:\n  selector: {matchLabels: {app: web}} # @ci\n  template:\n    metadata:\n      labels:\n        app: web # @ci\n    spec:\n      containers:\n      - name: web # @ci .@ci\n        image: web:1 # @ci\n${containers}`;
  const proxy =
    "      - name: proxy # @ci @kubectl-edit=Update .@ci .@kubectl-edit=Update\n        image: proxy:2 # @ci";
  const snapshot = read(
    `manager=${manager}`,
    `kind: Deployment\n${pod("").replaceAll(/ # .*/g, "")}`,
    `metadata:\n  uid: a1\n${pod(proxy)}`.replaceAll("@ci", `@${manager}`),
  );
  expect(checkSnapshot(snapshot).filter(({ code }) => code === "invalid-field")).toMatchObject([
    {
      isFromResolutions: true,
      advice: "First remove containers[proxy] from the live object",
      command: { line: expect.stringContaining("patch") },
    },
  ]);
});

describe("an ignore rule that cannot be written here is tried on the object", () => {
  const application =
    "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: shop}\nspec: {syncPolicy: {syncOptions: [ServerSideApply=true]}}";
  const tryRule = (options: string, deployer?: string) => {
    const snapshot = read(`${options} force=on`, settings, "data:\n  a: z # @tuner=Update", deployer);
    const [finding] = checkSnapshot(snapshot);
    const dispute = finding && findDispute(snapshot, finding);
    assert(dispute);
    return simulateOnObject(dispute, { intent: "leave", leaving: "ignore-rule" });
  };

  test.each([application, undefined])(
    "and keeps the live value, whether or not the Application is known (%#)",
    (deployer) =>
      expect(tryRule("manager=argocd-controller", deployer)).toMatchObject({
        nextApply: "holds",
        laterEdit: "ignored",
        failsDiffCheck: false,
      }),
  );

  test("and fails for a deployer without such rules", () =>
    expect(tryRule("manager=ci")).toEqual({ failure: "no ignore rule selects the field" }));
});

test("no choice is promised to outlast another edit by hand, and none is burdened with that remark", async () => {
  const { run, runJson } = setUp(`${settings}\n`, "data:\n  a: z # @kubectl-edit=Update\n");
  const { findings } = await runJson("check");
  const outcomes = findings[0].resolutions.map(({ intent, nextApply }: Record<string, string>) => [intent, nextApply]);
  expect(Object.fromEntries(outcomes)).toEqual({
    "keep-mine": "contestedIfRewritten",
    "take-theirs": "contestedIfRewritten",
    leave: "holds",
  });
  expect((await run("resolve")).stdout).not.toContain("comes up again");
});
