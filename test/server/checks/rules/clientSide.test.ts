/** What goes wrong only where the client computes a patch: plain `kubectl apply`, Argo CD by default, Helm 3. */
import { expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { checkDiagnostics } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";

/** A live object as kubectl applied it, and the file's current content. */
const printAppliedFixture = (object: string, last: string, now: string, live: string): string => `
//- manifest  manager=kubectl-client-side-apply with=client-side
${object}
${now}
//- live
${object.replace("metadata: {", `metadata: { annotations: { kubectl.kubernetes.io/last-applied-configuration: '${last}' },`)}
${live}
`;

test("removing one of two protocols of a port deletes both", () =>
  checkDiagnostics(
    printAppliedFixture(
      "apiVersion: v1\nkind: Service\nmetadata: { name: dns }",
      '{"spec":{"ports":[{"name":"a","port":53,"protocol":"TCP"},{"name":"b","port":53,"protocol":"UDP"},{"name":"c","port":80}]}}',
      `spec:
  ports:
  ^^^^^ hint removes-field 💡 Apply will delete ports[53/UDP]: it is no longer in the file
    - { name: a, port: 53, protocol: TCP }
      ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ warning lost-item 💡 Apply will lose ports[53/TCP]: kubectl apply tells ports apart by number alone. Use --server-side
    - { name: c, port: 80 }`,
      `spec:
  ports:
    - { name: a, port: 53, protocol: TCP }
    - { name: b, port: 53, protocol: UDP }
    - { name: c, port: 80, protocol: TCP }`,
    ),
  ));

const pods = (env: string): string => `spec:
  template:
    spec:
      containers:
        - name: web
          env:
${env}`;

test("a duplicated env variable gets the value of the other entry", () =>
  checkDiagnostics(
    printAppliedFixture(
      "apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: web }",
      '{"spec":{"template":{"spec":{"containers":[{"name":"web","env":[{"name":"A","value":"1"},{"name":"B","value":"1"},{"name":"A","value":"2"}]}]}}}}',
      pods(`            - { name: A, value: "1" }
            - { name: B, value: "2" }
            - { name: A, value: "3" }
              ^^^^^^^^^^^^^^^^^^^^^^^ warning duplicate-item 💡 Apply will mix up two equal items: env[A] is there twice. Containers see the last one: remove the first`),
      pods(`            - { name: A, value: "1" }
            - { name: B, value: "1" }
            - { name: A, value: "2" }`),
    ),
  ));

test("an empty string overwrites an injected value", () =>
  checkDiagnostics(
    printAppliedFixture(
      "apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration\nmetadata: { name: guard }",
      '{"webhooks":[{"name":"a.example.org","clientConfig":{"url":"https://example.org","caBundle":""}}]}',
      `webhooks:
  - name: a.example.org
    clientConfig:
      url: https://example.org
      caBundle: ""
      ^^^^^^^^ warning takes-over 💡 Each apply will overwrite what cert-manager keeps setting: webhooks[a.example.org].clientConfig.caBundle Zm9v → "". Remove the line, but first make kubectl forget that it set this field`,
      `webhooks:
  - name: a.example.org
    clientConfig:
      url: https://example.org
      caBundle: Zm9v   # @cert-manager-cainjector=Update`,
    ),
  ));

test("fields deleted with an env variable are reported once", () =>
  checkDiagnostics(
    printAppliedFixture(
      "apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: web }",
      '{"spec":{"template":{"spec":{"containers":[{"name":"web","env":[{"name":"A","value":"1"},{"name":"B","value":"1"}]}]}}}}',
      pods('            - { name: A, value: "1" }').replace(
        "          env:\n",
        "          env:\n          ^^^ warning removes-field 💡 Apply will delete env[B], including fields owned by kubectl set: it is no longer in the file\n",
      ),
      pods(`            - { name: A, value: "1" }
            - name: B
              value: "2"   # @kubectl-set=Update`),
    ),
  ));

test("the fix that writes a removed replica count back says that the autoscaler will change it", () => {
  const { snapshots } = readFixture(`
//- manifest manager=kubectl-client-side-apply with=client-side
kind: Deployment
spec:
  paused: true
//- live
metadata:
  name: web
  namespace: shop
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"spec":{"paused":true,"replicas":2}}' # @kubectl-client-side-apply=Update
spec:
  paused: true   # @kubectl-client-side-apply=Update
  replicas: 5    # @kube-controller-manager=Update/scale
`);
  const [finding] = snapshots.flatMap(checkSnapshot);
  const titles = finding?.contested?.offers.map(({ title }) => title);
  expect(titles).toContain("Take theirs: add replicas to the file, for now");
});
