import { describe, expect, test } from "vitest";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { listAt, stringAt } from "../../../../shared/fieldpath/value.ts";
import { listIgnoredPaths, withIgnoredFieldsFromLive } from "../../../../shared/ownership/model/ignoredFields.ts";
import { checkDiagnostics } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";

const application = (ignore: string, options = "RespectIgnoreDifferences=true"): string =>
  `apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: shop}\nspec:\n  syncPolicy: {syncOptions: ["${options}"]}\n  ignoreDifferences: [${ignore}]`;
const kustomization = (ignore: string): string =>
  `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: apps}\nspec: {ignore: [${ignore}]}`;

const fixture = (manager: string, deployer: string, mark = ""): string => `
//- manifest manager=${manager} force=on
kind: Deployment
metadata: {name: web, namespace: shop, labels: {tier: front}}
spec:
  replicas: 3
${mark}  template:
    metadata: {annotations: {a/b: file}}
    spec:
      containers:
        - {name: web, image: "web:2"}
        - {name: proxy, image: "proxy:2"}
//- live
spec:
  replicas: 5                        # @kube-controller-manager=Update/scale
  template:
    metadata:
      annotations:
        a/b: live                    # @${manager}
        more: x                      # @other
    spec:
      containers:
        - name: proxy                # @${manager}
          image: "proxy:1"           # @${manager}
          resources: {limits: {cpu: 1}}   # @vpa-updater=Update
        - name: web                  # @${manager}
          image: "web:1"             # @${manager}
//- deployer
${deployer}
`;

/** What is ignored, in the order of the rules. */
function listIgnored(manager: string, deployer: string): readonly string[] {
  const [snapshot] = readFixture(fixture(manager, deployer)).snapshots;
  const found = snapshot === undefined ? [] : listIgnoredPaths(snapshot).map(printPath);
  return [...new Set(found)];
}

const replicas = ".spec.replicas";
const image = (name: string): string => `.spec.template.spec.containers[name="${name}"].image`;
const containers = ".spec.template.spec.containers";

describe("Argo CD", () => {
  test.each<[string, string, readonly string[]]>([
    ["a pointer", "{group: apps, kind: Deployment, jsonPointers: [/spec/replicas]}", [replicas]],
    ["any kind", "{group: '*', kind: '*', jsonPointers: [/spec/replicas]}", [replicas]],
    ["a part of a kind", "{group: apps, kind: 'Dep*', jsonPointers: [/spec/replicas]}", [replicas]],
    ["another kind", "{group: apps, kind: StatefulSet, jsonPointers: [/spec/replicas]}", []],
    ["another group", "{kind: Deployment, jsonPointers: [/spec/replicas]}", []],
    ["another name", "{group: apps, kind: Deployment, name: api, jsonPointers: [/spec/replicas]}", []],
    ["another namespace", "{group: apps, kind: Deployment, namespace: prod, jsonPointers: [/spec/replicas]}", []],
    [
      "a key with a slash",
      "{group: apps, kind: Deployment, jsonPointers: [/spec/template/metadata/annotations/a~1b]}",
      [".spec.template.metadata.annotations.a/b"],
    ],
    [
      "each item, in any order",
      `{group: apps, kind: Deployment, jqPathExpressions: ['${containers}[].image']}`,
      [image("proxy"), image("web")],
    ],
    [
      "with a question mark",
      `{group: apps, kind: Deployment, jqPathExpressions: ['${containers}[]?.image']}`,
      [image("proxy"), image("web")],
    ],
    [
      "one item",
      `{group: apps, kind: Deployment, jqPathExpressions: ['${containers}[] | select(.name == "web") | .image']}`,
      [image("web")],
    ],
    [
      "a quoted key",
      `{group: apps, kind: Deployment, jqPathExpressions: ['.spec.template.metadata.annotations["a/b"]']}`,
      [".spec.template.metadata.annotations.a/b"],
    ],
    [
      "an unsupported expression",
      `{group: apps, kind: Deployment, jqPathExpressions: ['.spec | to_entries', 'del(.spec)']}`,
      [],
    ],
    [
      "a manager's fields",
      "{group: apps, kind: Deployment, managedFieldsManagers: [kube-controller-manager]}",
      [replicas],
    ],
  ])("%s", (_, rule, paths) => expect(listIgnored("argocd-controller", application(rule))).toEqual(paths));
});

describe("Flux", () => {
  test.each<[string, string, readonly string[]]>([
    ["everywhere", "{paths: [/spec/replicas]}", [replicas]],
    ["by an expression", "{paths: [/spec/replicas], target: {kind: Deploy.*, name: w.b}}", [replicas]],
    ["an expression must match the whole name", "{paths: [/spec/replicas], target: {kind: Deploy}}", []],
    ["by a label", "{paths: [/spec/replicas], target: {labelSelector: tier=front}}", [replicas]],
    ["another label", "{paths: [/spec/replicas], target: {labelSelector: 'tier=front,app=a'}}", []],
  ])("%s", (_, rule, paths) => expect(listIgnored("kustomize-controller", kustomization(rule))).toEqual(paths));

  test("by a position, whose item gets the value of the live item there", () => {
    const rule = "{paths: [/spec/template/spec/containers/0/image]}";
    const [snapshot] = readFixture(fixture("kustomize-controller", kustomization(rule))).snapshots;
    const sent = snapshot && withIgnoredFieldsFromLive(snapshot);
    const images = listAt(sent, "spec", "template", "spec", "containers").map((item) => stringAt(item, "image"));
    expect(images).toEqual(["proxy:1", "proxy:2"]);
  });
});

test("another deployer's ignore rules do not apply", () => {
  expect(listIgnored("argocd-controller", kustomization("{paths: [/spec/replicas]}"))).toEqual([]);
  expect(listIgnored("ci", application("{group: apps, kind: Deployment, jsonPointers: [/spec/replicas]}"))).toEqual([]);
});

test("the live value is sent in place of the file's", () => {
  const rule = `{group: apps, kind: Deployment, jsonPointers: [/spec/replicas, /spec/template/metadata/annotations], jqPathExpressions: ['${containers}[].resources', '${containers}[0].image']}`;
  const [snapshot] = readFixture(fixture("argocd-controller", application(rule))).snapshots;
  const sent = snapshot === undefined ? "" : printJson(withIgnoredFieldsFromLive(snapshot));
  expect(sent).toContain('"replicas":5');
  expect(sent).toContain('"annotations":{"a/b":"live","more":"x"}');
  expect(sent).toContain(
    '"containers":[{"image":"web:1","name":"web"},{"image":"proxy:1","name":"proxy","resources":{"limits":{"cpu":1}}}]',
  );
});

const hpa = "{group: apps, kind: Deployment, jsonPointers: [/spec/replicas]}";
const finding = "  ^^^^^^^^ warning takes-over 💡 cut replicas from 5 to 3\n";
test.each([
  ["Argo CD respects it", "argocd-controller", application(hpa), ""],
  ["Argo CD only shows no difference", "argocd-controller", application(hpa, "ServerSideApply=true"), finding],
  ["Flux", "kustomize-controller", kustomization("{paths: [/spec/replicas]}"), ""],
])("no finding for an ignored field: %s", (_, manager, deployer, mark) =>
  checkDiagnostics(fixture(manager, deployer, mark)),
);

test.each([
  ["no ignored field, to Argo CD 3.6", "[{host: new}]", true, '[{"host":"new"}]'],
  ["an ignored field, to Argo CD 3.6", "[{host: new}, {host: b, weight: 1}]", true, '[{"host":"old","weight":80}]'],
  ["no ignored field, to an older Argo CD", "[{host: new}]", false, '[{"host":"old","weight":80}]'],
])("a list that sets %s", (_, rules, isNewer, sent) => {
  const [snapshot = expect.unreachable()] = readFixture(`
//- manifest manager=argocd-controller force=on
apiVersion: example.com/v1
kind: Route
metadata: {name: web, namespace: shop}
spec: {rules: ${rules}}
//- live
spec:
  rules: [{host: old, weight: 80}]   # @other=Update
//- deployer
${application("{group: example.com, kind: Route, jqPathExpressions: ['.spec.rules[].weight']}")}
`).snapshots;
  const { ignore = expect.unreachable(), ...policy } = snapshot.policy ?? expect.unreachable();
  const ofVersion = {
    ...snapshot,
    policy: { ...policy, ignore: { ...ignore, ...(isNewer && { sparesUntouchedLists: isNewer }) } },
  };
  expect(printJson(listAt(withIgnoredFieldsFromLive(ofVersion), "spec", "rules"))).toBe(sent);
});
