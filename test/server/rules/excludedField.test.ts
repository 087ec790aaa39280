import { describe, test } from "vitest";
import { checkDiagnostics } from "../../support/check.ts";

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
const mark = '\n              ^^^^^^^^^ error excluded-field "ops" set it';

test("a value that others hold", () => against(container(`${from}${mark}`), container("value: a # @ops=Update")));

test("a volume that was defaulted to emptyDir", () => {
  const volume = (source: string): string => `spec:
  template:
    spec:
      volumes:
        - name: v # @ci
${source}`;
  against(
    volume("          secret: { secretName: s }\n          ^^^^^^ error excluded-field nobody has set it"),
    volume("          emptyDir: {}\n"),
  );
});

test("both in the file is an invalid field", () =>
  against(
    container(`value: b\n              ${from}\n              ^^^^^^^^^ error invalid-field can't be combined with value`),
    container("value: a # @ci"),
  ));

describe("nothing to say", () => {
  test("ours goes with the apply", () =>
    against(
      container(from).replace("- name: A # @ci\n", "- name: A # @ci\n              ^^^^^^^ information removes-field\n"),
      container("value: a # @ci"),
    ));
  test("an empty value is none", () => against(container(from), container('value: "" # @ops=Update')));
  test("the live field alone", () => against(container("# left to ops"), container("value: a # @ops=Update")));
  test("another type allows it", () =>
    against(
      "spec:\n  minReadySeconds: 5 # @ci\n  strategy: { type: RollingUpdate }",
      "spec:\n  minReadySeconds: 5 # @ci\n  strategy:\n    type: RollingUpdate\n    rollingUpdate: { maxSurge: 1 }",
    ));
  test("client-side it is patched away, where the last apply had sent it", () =>
    against(
      container(from).replace("- name: A # @ci\n", "- name: A # @ci\n              ^^^^^^^ information removes-field\n"),
      `metadata:
  name: app
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"spec":{"template":{"spec":{"containers":[{"name":"app","env":[{"name":"A","value":"a"}]}]}}}}'
${container("value: a")}`,
      "with=client-side",
    ));
  test("what is filled in later", () => against(container("valueFrom: <FROM>"), container("value: a # @ops=Update")));
});
