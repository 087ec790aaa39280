/** The differences that no specific rule foresees, and what may be said and recommended about them. */

import { assert, describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { listDraftsOfRules } from "../../../../server/checks/rules/check.ts";
import { listPlanRows } from "../../../../server/checks/rules/threeWayDiff/planRows.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { historyOf, shallowHistoryOf } from "../../../support/commitHistory.ts";
import { check, read, record, settings, summarize, withCommits } from "./threeWayDiffFixtures.ts";

describe("a change that the apply undoes", () => {
  const changed = (owner: string, options = "") =>
    read(`with=client-side ${options}`, settings("a: x"), `${record({ data: { a: "x" } })}data:\n  a: z ${owner}`);

  test.each([
    ["", "No manager is recorded"],
    ["# @ci=Update", "from admission, or from a write under your field manager's name"],
  ])("is reported without blame if its owner is '%s'", (owner, words) => {
    expect(check(changed(owner))).toEqual(["warning takes-over .data.a"]);
    expect(checkSnapshot(changed(owner))[0]?.message).toContain(words);
  });

  test.each(["kubectl-edit", "kube-controller-manager", "Terraform", "unheard-of", "ci"])(
    "by %s is reported with every rule removed",
    (name) =>
      expect(summarize(listDraftsOfRules(changed(`# @${name}=Update`), []))).toEqual(["warning takes-over .data.a"]),
  );

  test("does not come back under another code once the user has silenced it", () => {
    expect(check(changed("# @kubectl-edit=Update"))).toEqual(["warning edited-by-hand .data.a"]);
    expect(check(changed("# @kubectl-edit=Update", "levels=edited-by-hand:off"))).toEqual([]);
    expect(check({ ...changed(""), ignores: [{ code: "takes-over", field: ".data.a" }] })).toEqual([]);
  });

  test("is a note if the record has a value of no commit, which the user may have applied", () => {
    const live = `${record({ data: { a: "z" } })}data:\n  a: z # @ci=Update`;
    const snapshot = read("with=client-side", settings("a: x"), live);
    expect(check(withCommits(snapshot, settings("a: x")))).toEqual(["information takes-over .data.a"]);
    expect(check(withCommits(snapshot, settings("a: x"), settings("a: z")))).toEqual([]);
    expect(check({ ...snapshot, committed: shallowHistoryOf([snapshot.object.value]) })).toEqual([]);
    expect(check(snapshot)).toEqual([]);
    expect(check(withCommits(snapshot, settings("a: older")))).toEqual(["information takes-over .data.a"]);
  });

  test("is not inferred from commits that lack an input, such as the chart's version", () => {
    const snapshot = read("", settings("a: x, b: x"), "data:\n  a: x # @ci");
    const manifest = snapshot.object.value;
    const committed = historyOf([{ manifest }], { findVersion: () => ({ manifest, isExact: false }) });
    expect(check({ ...snapshot, committed })).toEqual([]);
  });

  test("is a guess where the deployer sends more than the file", () => {
    const snapshot = withCommits(read("", settings("a: x"), "data:\n  a: z # @ci"), settings("a: x"));
    const withPartial = (partial: boolean) => ({ ...snapshot, applier: { ...snapshot.applier, partial } });
    expect(checkSnapshot(withPartial(false))[0]?.message).toMatch(/^Apply may overwrite .*: a z → x/);
    expect(check(withPartial(true))).toEqual(["information takes-over .data.a"]);
    expect(checkSnapshot(withPartial(true))[0]?.message).toMatch(
      /If this file is all that ci applies.* overwrites data.a/,
    );
  });

  test("is a warning if Flux deletes a protection, which can be written into the file", () => {
    const live = `metadata:\n  annotations:\n    kustomize.toolkit.fluxcd.io/prune: disabled # @kubectl-annotate=Update
data:\n  a: x # @kustomize-controller`;
    const [finding] = checkSnapshot(read("manager=kustomize-controller force=on", settings("a: x"), live));
    expect(finding).toMatchObject({ severity: "warning", code: "edited-by-hand" });
    expect(finding?.contested?.offers.map(({ intent }) => intent)).toContain("take-theirs");
  });

  test("names an item without an owner that goes with the user's list", () => {
    const live = `${record({ spec: { template: { spec: { initContainers: [{ name: "mine" }] } } } })}spec:
  template: { spec: { hostname: a, initContainers: [{ name: mine }, { name: injected }] } }`;
    const manifest = "kind: Deployment\nspec: { template: { spec: { hostname: a } } }";
    expect(checkSnapshot(read("with=client-side", manifest, live))).toMatchObject([
      { severity: "warning", message: expect.stringContaining("That includes initContainers[injected]") },
    ]);
  });

  test("names the defaults that come back with it", () => {
    const live = `${record({ spec: { type: "NodePort" } })}spec:\n  type: ClusterIP # @script=Update`;
    expect(check(read("with=client-side", "kind: Service\nspec: { type: NodePort }", live))).toContain(
      "information takes-over .spec.externalTrafficPolicy",
    );
  });

  test("names a second deployer, and the time of its apply", () => {
    const live = `${record({ data: { a: "z" } }).replace("@ci", "@kubectl-client-side-apply")}data:
  a: z # @kubectl-client-side-apply=Update\n  b: x # @ci`;
    const snapshot = read("force=on", settings("a: x, b: x"), live);
    assert(snapshot.live.state === "live");
    const managedFields = snapshot.live.live.managedFields.map((entry) => ({
      ...entry,
      time: entry.manager === "ci" ? "2026-01-01T00:00:00Z" : "2026-01-02T03:04:05Z",
    }));
    const later = { ...snapshot, live: { ...snapshot.live, live: { ...snapshot.live.live, managedFields } } };
    expect(checkSnapshot(later)[0]?.message).toContain(
      "second tool, kubectl apply, applied this object on 2026-01-02 03:04 UTC",
    );
    expect(checkSnapshot(snapshot)[0]?.message).not.toContain("second tool");
  });
});

describe("an item that was removed in the cluster", () => {
  const rule = (team: string, port: number) =>
    `{ from: [{ podSelector: { matchLabels: { team: ${team} } } }], ports: [{ port: ${port}, protocol: TCP }] }`;
  const policy = (...rules: string[]) =>
    `apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nspec:\n  ingress: [${rules.join(", ")}]`;
  const checkWith = (newRule: string, owner: string) => {
    const live = `spec:\n  podSelector: {} # @ci\n  ingress: [${rule("a", 80)}] # @${owner}=Update`;
    const manifest = (text: string) => `${text}\n  podSelector: {}`;
    const snapshot = read("force=on", manifest(policy(rule("a", 80), newRule)), live);
    return checkSnapshot(withCommits(snapshot, manifest(policy(rule("a", 80), rule("b", 90)))));
  };

  test.each(["kubectl-edit", "ci", "unheard-of"])("by %s is reported if the user edits what identifies it", (owner) => {
    const findings = checkWith(rule("c", 90), owner);
    expect(summarize(findings)).toEqual(["information takes-over .spec.ingress"]);
    expect(findings[0]?.message).toContain("may have been removed in the cluster");
  });

  test("is no reason to report an item that shares nothing with it", () =>
    expect(checkWith(rule("c", 100), "kubectl-edit")).toEqual([]));
});

describe("a removal that does not arrive", () => {
  const taken = read("", settings("a: x"), "data:\n  a: x # @ci\n  b: z # @script=Update");

  test("is a hint if only their value stays, before and after the apply", () => {
    expect(check(withCommits(taken, settings("a: x, b: x")))).toEqual(["hint keeps-field .data.b"]);
    expect(check(withCommits(taken, settings("a: x"), settings("a: x, b: x")))).toEqual(["hint keeps-field .data.b"]);
  });

  test("is told from a field that the file never had", () =>
    expect(check(withCommits(taken, settings("a: x")))).toEqual([]));

  test("is a hint for replicas beside an autoscaler", () => {
    const live = "spec:\n  paused: true # @ci\n  replicas: 5 # @ci @kube-controller-manager=Update/scale";
    expect(check(read("", "kind: Deployment\nspec: { paused: true }", live))).toEqual([
      "hint keeps-field .spec.replicas",
    ]);
  });

  test("is reported if the server keeps the value", () => {
    const live = "spec:\n  clusterIP: None # @ci\n  selector: { a: b } # @ci";
    expect(check(read("", "kind: Service\nspec: { selector: { a: b } }", live))).toContain(
      "information keeps-field .spec.clusterIP",
    );
  });
});

describe("an addition that the apply leaves", () => {
  const added = (owner: string) => read("", settings("a: x"), `data:\n  a: x # @ci\n  b: z # @${owner}=Update`);

  test.each(["node-fetch", "python-requests", "OpenAPI-Generator"])(
    "by %s, which may be a person's tool, is a plain note",
    (owner) => {
      expect(check(added(owner))).toEqual(["information keeps-field .data.b"]);
      expect(checkSnapshot(added(owner))[0]?.message).toContain(`which "${owner}" set`);
      expect(checkSnapshot(added(owner))[0]?.command).toBeUndefined();
    },
  );

  test.each(["kube-controller-manager", "unheard-of"])("by %s has no finding", (owner) =>
    expect(check(added(owner))).toEqual([]),
  );

  test("is reported inside an atomic map, which a client-side apply merges by key", () => {
    const spec = { nodeSelector: { pool: "web" } };
    const live = (owner: string) =>
      `${record({ spec: { template: { spec } } })}spec:\n  template:\n    spec:\n      nodeSelector: { pool: web, disk: ssd } # @${owner}=Update`;
    const manifest = `kind: DaemonSet\nspec: { template: { spec: ${JSON.stringify(spec)} } }`;
    const snapshot = read("with=client-side", manifest, live("kubectl-edit"));
    expect(check(snapshot)).toEqual(["information keeps-field .spec.template.spec.nodeSelector"]);
    expect(checkSnapshot(snapshot)[0]?.message).toContain("won't delete disk in nodeSelector, which kubectl edit set");
    expect(check(read("with=client-side", manifest, live("kube-controller-manager")))).toEqual([]);
  });
});

test("a take-over is recommended only if the files once had what it deletes", () => {
  const live =
    "metadata: { name: web, namespace: shop, uid: a1, resourceVersion: '7' }\ndata:\n  a: x # @ci @helm=Update\n  b: x # @ci @helm=Update\n  old: x # @helm=Update";
  const snapshot = read("", settings("a: x, b: x"), live);
  const findTakeOver = (...commits: string[]) =>
    checkSnapshot(withCommits(snapshot, ...commits))[0]?.contested?.offers.find(({ intent }) => intent === "take-over");
  expect(findTakeOver(settings("a: x, b: x"))?.isRecommended).toBe(false);
  expect(findTakeOver(settings("a: x, b: x"), settings("a: x, b: x, old: x"))?.isRecommended).toBe(true);
});

test("a client-side apply fails if it edits a list inside an item that was removed in the cluster", () => {
  const containers = [{ name: "web", image: "web", env: [{ name: "A" }, { name: "B" }] }];
  const live = `${record({ spec: { template: { spec: { containers } } } })}spec:
  template: { spec: { containers: [{ name: renamed, image: web }] } }`;
  const manifest =
    "kind: Deployment\nspec: { template: { spec: { containers: [{ name: web, image: web, env: [{ name: A }] }] } } }";
  expect(check(read("with=client-side", manifest, live))).toContain("error apply-fails .kind");
});

test("a removed item stays under the key that it got in the cluster", () => {
  const service = (ports: string) => `kind: Service\nspec:\n  ports: [${ports}]`;
  const checkBeside = (name: string) => {
    const live = `spec:
  ports:
    - name: ${name} # @script=Update
      port: 8443 # @script=Update
    - name: http # @ci
      port: 80 # @ci`;
    const snapshot = read("", service("{ name: http, port: 80 }"), live);
    return check(withCommits(snapshot, service("{ name: https, port: 443 }, { name: http, port: 80 }")));
  };
  expect(checkBeside("https")).toEqual(['information keeps-field .spec.ports[port=8443,protocol="TCP"]']);
  expect(checkBeside("metrics")).toEqual([]);
});

test("a reset of replicas names the new count, and is not to be cured in the file if an autoscaler scales the object", () => {
  const annotation = "kubectl.kubernetes.io/last-applied-configuration: '{}' # @kubectl-client-side-apply=Update";
  const live = `metadata:\n  annotations:\n    ${annotation}\nspec:\n  replicas: 3 # @kubectl-client-side-apply=Update`;
  const snapshot = read("manager=kustomize-controller force=on", "kind: Deployment\nspec: { paused: false }", live);
  const findReset = (scalerName?: string) =>
    checkSnapshot({ ...snapshot, scalerName }).find(({ path }) => printPath(path) === ".spec.replicas");
  expect(findReset()?.message).toMatch(/reset replicas \(live 3\).*It becomes 1.*add it to the file/);
  expect(findReset("HorizontalPodAutoscaler web")?.message).toMatch(/It becomes 1(?!.*add it to the file)/);
});

describe("a removed list or map that another manager has changed", () => {
  const toService = (lines: string): string => `kind: Service\nspec:\n  type: ClusterIP\n${lines}`;
  const remove = (committed: string, live: string, owner: string) =>
    withCommits(
      read("", toService(""), `spec:\n  type: ClusterIP # @ci\n  externalIPs: ${live} # @${owner}`),
      toService(`  externalIPs: ${committed}`),
    );

  test.each([
    ["kubectl-patch=Update", "edited-by-hand"],
    ["ip-operator", "keeps-field"],
  ])("is a note if %s has kept the user's item in it", (owner, code) => {
    const snapshot = remove("[10.0.0.1, 10.0.0.2]", "[10.0.0.1, 10.0.0.3]", owner);
    expect(check(snapshot)).toEqual([`information ${code} .spec.externalIPs`]);
    expect(checkSnapshot(snapshot)[0]?.message).toContain("Your 10.0.0.1 stays too");
    expect(listPlanRows(snapshot)).toMatchObject([{ effect: "not-arriving", before: ["10.0.0.1", "10.0.0.3"] }]);
  });

  test("is a hint if nothing of the user's is left in it", () =>
    expect(check(remove("[10.0.0.1]", "[10.0.0.3]", "ip-operator"))).toEqual(["hint keeps-field .spec.externalIPs"]));
});
