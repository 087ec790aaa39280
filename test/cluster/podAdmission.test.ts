/** Generated pods under generated policies: we must object to exactly those that the server refuses in a dry run. */
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { fromPlainJson } from "../../shared/fieldpath/value.ts";
import { findResourceViolations } from "../../shared/ownership/refusals/admission/podResources.ts";
import { enforceLabel, findSecurityViolations } from "../../shared/ownership/refusals/admission/podSecurity.ts";
import { kindOf } from "../support/snapshots.ts";
import { sharedServer } from "./sharedServer.ts";

const seed = Number(process.env.TEST_SEED ?? 1);
const cluster = sharedServer();
const toValue = (object: object) => fromPlainJson(JSON.parse(JSON.stringify(object)));
const toTemplate = (pod: object) => ({ path: [], value: toValue(pod), type: kindOf("v1", "Pod").type });
const toPod = (spec: object) => ({ apiVersion: "v1", kind: "Pod", metadata: { name: "a" }, spec });
const createInDryRun = (namespace: string, body: object) =>
  cluster.request({ method: "POST", path: `/api/v1/namespaces/${namespace}/pods`, query: { dryRun: "All" }, body });

/** Mostly the usual value, so that many pods have one violation or none. */
const mostly = (usual: unknown, ...others: readonly unknown[]): fc.Arbitrary<unknown> =>
  fc.oneof(
    { weight: 24, arbitrary: fc.constant(usual) },
    { weight: others.length, arbitrary: fc.constantFrom(...others) },
  );

const commonContext = {
  runAsUser: mostly(undefined, 0, 1000),
  appArmorProfile: mostly(undefined, { type: "Unconfined" }, { type: "RuntimeDefault" }),
  seLinuxOptions: mostly(
    undefined,
    { type: "container_engine_t" },
    { type: "container_t", level: "s0" },
    { user: "u" },
  ),
};
const securedContainer = (name: string) =>
  fc.record({
    name: fc.constant(name),
    image: fc.constant("a"),
    ports: mostly(undefined, [{ containerPort: 80 }], [{ containerPort: 81, hostPort: 81 }]),
    ...(name === "main" && {
      livenessProbe: mostly(undefined, { tcpSocket: { port: 80, host: "localhost" } }, { tcpSocket: { port: 80 } }),
    }),
    securityContext: fc.record({
      ...commonContext,
      privileged: mostly(undefined, true, false),
      allowPrivilegeEscalation: mostly(false, undefined, undefined, true),
      procMount: mostly(undefined, "Default", "Unmasked"),
      runAsNonRoot: mostly(undefined, true, false),
      seccompProfile: mostly(undefined, { type: "Unconfined" }, { type: "RuntimeDefault" }),
      capabilities: mostly(
        { drop: ["ALL"] },
        undefined,
        ...["NET_BIND_SERVICE", "CHOWN", "NET_RAW"].map((one) => ({ drop: ["ALL"], add: [one] })),
      ),
    }),
  });
const sysctls = ["net.ipv4.tcp_syncookies", "net.ipv4.tcp_keepalive_time", "net.ipv4.tcp_rmem", "kernel.msgmax"];
const volumes = [{ hostPath: { path: "/" } }, { emptyDir: {} }, { nfs: { server: "a", path: "/" } }, {}];
const securedPod = fc.record({
  hostNetwork: mostly(undefined, true, false),
  hostPID: mostly(undefined, true),
  hostUsers: mostly(undefined, false, false, false, false),
  volumes: mostly(undefined, ...volumes.map((volume) => [{ name: "v", ...volume }])),
  securityContext: fc.record({
    ...commonContext,
    runAsNonRoot: mostly(true, undefined, undefined, false),
    seccompProfile: mostly({ type: "RuntimeDefault" }, undefined, undefined, { type: "Unconfined" }),
    sysctls: mostly(undefined, ...sysctls.map((name) => [{ name, value: "1" }])),
  }),
  initContainers: fc.option(fc.tuple(securedContainer("init")), { nil: undefined, freq: 2 }),
  containers: fc.tuple(securedContainer("main")),
});

const standards = ["baseline", "restricted"].flatMap((level) =>
  ["latest", "v1.30", "v1.21"].map((version) => [level, version] as const),
);

test.each(standards)(
  "random pods violate Pod Security %s:%s exactly when the server says so",
  async (level, version) => {
    const name = `pods-${seed}-${level}-${version.replace(".", "-")}`;
    const labels = { [enforceLabel]: level, [`${enforceLabel}-version`]: version };
    const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name, labels } };
    await cluster.create(namespace);
    const answers = new Set<number>();
    for (const pod of await fc.sample(securedPod.map(toPod), { seed: seed + name.length, numRuns: 60 })) {
      const { status, text } = await createInDryRun(name, pod);
      // An invalid pod never reaches admission.
      if (status === 422) continue;
      const reasons = findSecurityViolations(toTemplate(pod), toValue(namespace), { namespace: name }).map(
        ({ reason }) => reason,
      );
      expect(reasons.length > 0, `${JSON.stringify(pod)}\n${text}\n${reasons}`).toBe(
        text.includes("violates PodSecurity"),
      );
      answers.add(status);
    }
    expect([...answers].sort()).toEqual([201, 403]);
  },
);

const amounts = (resource: string, request?: string, limit?: string) => ({
  requests: { [resource]: request },
  limits: { [resource]: limit },
});
const sizedContainer = (name: string, restartPolicy?: string) =>
  fc
    .tuple(
      fc.constantFrom(
        amounts("cpu"),
        amounts("cpu", "50m"),
        amounts("cpu", "0.6"),
        amounts("cpu", undefined, "1"),
        amounts("cpu", "200m", "400m"),
      ),
      fc.constantFrom(
        amounts("memory"),
        amounts("memory", "64Mi", "128Mi"),
        amounts("memory", "700M"),
        amounts("memory", undefined, "1Gi"),
      ),
    )
    .map(([cpu, memory]) => ({
      ...{ name, image: "a", restartPolicy },
      resources: { requests: { ...cpu.requests, ...memory.requests }, limits: { ...cpu.limits, ...memory.limits } },
    }));
const sizedPod = fc.record({
  activeDeadlineSeconds: fc.constantFrom(undefined, 60),
  initContainers: fc.oneof(
    fc.constant([]),
    fc.tuple(sizedContainer("init")),
    fc.tuple(sizedContainer("side", "Always"), sizedContainer("init")),
  ),
  containers: fc.oneof(fc.tuple(sizedContainer("a")), fc.tuple(sizedContainer("a"), sizedContainer("b"))),
});
const defaults = { type: "Container", default: { cpu: "500m", memory: "1Gi" }, defaultRequest: { cpu: "100m" } };

test.each<{
  index: number;
  limits?: readonly object[];
  hard?: Readonly<Record<string, string>>;
  scopes?: readonly string[];
}>(
  [
    { limits: [defaults] },
    { limits: [{ type: "Container", min: { cpu: "100m" }, max: { memory: "800Mi" } }] },
    { limits: [{ type: "Container", maxLimitRequestRatio: { cpu: "1500m" } }] },
    { limits: [{ type: "Pod", max: { cpu: "1200m" }, min: { memory: "100Mi" } }] },
    { hard: { cpu: "1", "limits.memory": "2Gi" } },
    { hard: { "requests.memory": "1Gi" }, scopes: ["NotTerminating", "NotBestEffort"] },
    { hard: { pods: "0" }, scopes: ["Terminating"] },
    { hard: { "limits.cpu": "1500m", memory: "2Gi" }, limits: [defaults] },
  ].map((policies, index) => ({ index, ...policies })),
)(
  "random pods violate quotas and LimitRanges exactly when the server refuses them: $index",
  async ({ index, limits, hard, scopes }) => {
    const namespace = `pods-${seed}-sized-${index}`;
    const metadata = { name: "policy", namespace };
    const policies = [
      ...(limits ? [{ apiVersion: "v1", kind: "LimitRange", metadata, spec: { limits } }] : []),
      ...(hard ? [{ apiVersion: "v1", kind: "ResourceQuota", metadata, spec: { hard, scopes } }] : []),
    ];
    for (const object of [{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }, ...policies])
      await cluster.create(object);
    if (hard !== undefined) {
      // The server enforces a quota's status, which the controller manager would write.
      const body = { status: { hard, used: Object.fromEntries(Object.keys(hard).map((key) => [key, "0"])) } };
      const path = `/api/v1/namespaces/${namespace}/resourcequotas/policy/status`;
      await cluster.must({ method: "PATCH", path, contentType: "application/merge-patch+json", body });
      const containers = [{ name: "a", image: "a", resources: { limits: { cpu: "9", memory: "9Gi" } } }];
      const oversized = toPod({ containers, activeDeadlineSeconds: scopes?.includes("Terminating") ? 1 : undefined });
      await vi.waitUntil(async () => (await createInDryRun(namespace, oversized)).text.includes("exceeded quota"), {
        timeout: 60_000,
      });
    }
    const answers = new Set<boolean>();
    for (const pod of await fc.sample(sizedPod.map(toPod), { seed: seed + index, numRuns: 40 })) {
      const { status, text } = await createInDryRun(namespace, pod);
      const violations = findResourceViolations(
        toTemplate(pod),
        { after: policies.map(toValue), knowsLimitRanges: true },
        1,
      );
      expect(
        violations.length === 0,
        `${JSON.stringify(pod)}\n${text}\n${violations.map(({ reason }) => reason)}`,
      ).toBe(status === 201);
      answers.add(status === 201);
    }
    expect(answers.size).toBe(2);
  },
);
