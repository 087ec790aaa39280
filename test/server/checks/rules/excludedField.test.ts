import { describe, test } from "vitest";
import { checkDiagnostics } from "../../../support/check.ts";

const container = (env: string): string => `spec:
  template:
    spec:
      containers:
        - name: app # @ci
          env:
            - name: A # @ci
              ${env}
`;
const against = (here: string, live: string, options = ""): void =>
  checkDiagnostics(`
//- manifest manager=ci ${options}
kind: Deployment
${here.replaceAll(" # @ci", "")}
//- live
${live}
`);
const from = "valueFrom: { fieldRef: { fieldPath: metadata.name } }";
const mark = '\n              ^^^^^^^^^ error excluded-field 💡 "ops" set it';

test("valueFrom is an error beside a value that another manager owns", () =>
  against(container(`${from}${mark}`), container("value: a # @ops=Update")));

test("a conflict of another field does not hide it", () =>
  against(
    container(`${from}${mark}`).replace(
      "spec:\n",
      "spec:\n  minReadySeconds: 5\n  ^^^^^^^^^^^^^^^ error apply-conflict 💡\n",
    ),
    container("value: a # @ops=Update").replace("spec:\n", "spec:\n  minReadySeconds: 9 # @ops=Update\n"),
  ));

test("Helm 3 may remove a value that was edited by hand, if its last release had it", () =>
  against(
    container(
      `${from}\n              ^^^^^^^^^ warning excluded-field 💡 If the release had it, the upgrade deletes it`,
    ),
    container("value: a # @ops=Update"),
    "with=helm3",
  ));

test("a new source is an error for a volume that was defaulted to emptyDir", () => {
  const volume = (source: string): string => `spec:
  template:
    spec:
      volumes:
        - name: v # @ci
${source}`;
  against(
    volume("          secret: { secretName: s }\n          ^^^^^^ error excluded-field 💡 nobody has set it"),
    volume("          emptyDir: {}\n"),
  );
});

describe("a variable that the file has twice, with valueFrom and with value", () => {
  const twice = (value: string, firstMark = "", secondMark = ""): string =>
    container(`${from}${firstMark}\n            - name: A${secondMark}\n              value: ${value}`);
  const cause = "env[A] is there twice, and the patch merges the two";
  const error = `\n              ^^^^^^^^^ error excluded-field ${cause} … remove the first. Then apply twice`;
  const warning = "\n              ^^^^^^^ warning duplicate-item 💡";

  test("the error names the duplicate, and the second apply", () =>
    against(twice("b", error, warning), twice("a").replaceAll(" # @ci", ""), "with=helm3"));
  test("no finding in the other order, where the patch changes the right one", () =>
    against(
      container(`value: b\n            - name: A\n              ${from}`),
      container(`value: a\n            - name: A\n              ${from}`).replaceAll(" # @ci", ""),
      "with=helm3",
    ));
});

test("both fields in the file give invalid-field", () =>
  against(
    container(
      `value: b\n              ${from}\n              ^^^^^^^^^ error invalid-field can't be combined with value`,
    ),
    container("value: a # @ci"),
  ));

describe("no finding", () => {
  test("the apply removes the applier's own excluded field", () =>
    against(
      container(from).replace("- name: A # @ci\n", "- name: A # @ci\n              ^^^^^^^ hint removes-field\n"),
      container("value: a # @ci"),
    ));
  test("the live value is empty", () => against(container(from), container('value: "" # @ops=Update')));
  test("the file sets neither field", () => against(container("# left to ops"), container("value: a # @ops=Update")));
  test("the strategy type allows the field", () =>
    against(
      "spec:\n  minReadySeconds: 5 # @ci\n  strategy: { type: RollingUpdate }",
      "spec:\n  minReadySeconds: 5 # @ci\n  strategy:\n    type: RollingUpdate\n    rollingUpdate: { maxSurge: 1 }",
    ));
  test("client-side apply removes the field if it is in last-applied", () =>
    against(
      container(from).replace("- name: A # @ci\n", "- name: A # @ci\n              ^^^^^^^ hint removes-field\n"),
      `metadata:
  name: app
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"spec":{"template":{"spec":{"containers":[{"name":"app","env":[{"name":"A","value":"a"}]}]}}}}'
${container("value: a")}`,
      "with=client-side",
    ));
  test("a placeholder", () => against(container("valueFrom: <FROM>"), container("value: a # @ops=Update")));
});
