/** Choosing an overlay from the live objects. */
import { expect, test } from "vitest";
import { chooseOverlayByCluster } from "../../../../server/applyPlan/builds/clusterEvidence.ts";
import type { GitOpsObject } from "../../../../server/io/files/index/gitOps.ts";
import { fromPlainJson, type Value } from "../../../../shared/fieldpath/value.ts";
import { decodeLiveObject, type LiveLookupResult } from "../../../../shared/ownership/model/snapshot.ts";

const source = { from: "file", file: "live.yaml" } as const;
const live = (metadata: object): LiveLookupResult => ({
  state: "live",
  live: decodeLiveObject(fromPlainJson({ metadata })),
  source,
  readAt: 0,
});
const absent: LiveLookupResult = { state: "absent", source };
const pending: LiveLookupResult = { state: "pending" };
const by = (tool: "flux" | "argo", name: string): GitOpsObject => ({
  ...{ tool, name, namespace: "ops", settings: null, file: "", folder: "", sameName: new Set<Value>() },
  value: fromPlainJson({ kind: tool === "flux" ? "Kustomization" : "Application" }),
});
const flux = (name: string, namespace = "ops"): LiveLookupResult =>
  live({ labels: { "kustomize.toolkit.fluxcd.io/name": name, "kustomize.toolkit.fluxcd.io/namespace": namespace } });
const a = by("flux", "a");
const b = by("flux", "b");
const web = by("argo", "web");
const api = by("argo", "api");

test.each<[string, readonly (readonly [GitOpsObject | undefined, LiveLookupResult])[], number | undefined]>([
  [
    "the one that Flux's labels name",
    [
      [a, flux("b")],
      [b, flux("b")],
    ],
    1,
  ],
  [
    "none where the labels name another namespace",
    [
      [a, flux("b", "x")],
      [b, flux("b", "x")],
    ],
    undefined,
  ],
  [
    "none where both have the name",
    [
      [a, flux("a")],
      [a, flux("a")],
    ],
    undefined,
  ],
  [
    "the one that Argo CD tracks",
    [
      [web, live({ annotations: { "argocd.argoproj.io/tracking-id": "web:apps/Deployment:shop/web" } })],
      [api, absent],
    ],
    0,
  ],
  [
    "the one that Argo CD tracks from another namespace",
    [
      [api, absent],
      [web, live({ annotations: { "argocd.argoproj.io/tracking-id": "ops_web:a" } })],
    ],
    1,
  ],
  [
    "the one that Argo CD labels",
    [
      [api, live({ labels: { "app.kubernetes.io/instance": "web" } })],
      [web, live({ labels: { "app.kubernetes.io/instance": "web" } })],
    ],
    1,
  ],
  [
    "the only one whose object exists",
    [
      [undefined, absent],
      [undefined, live({})],
    ],
    1,
  ],
  [
    "none while a read is pending",
    [
      [undefined, pending],
      [undefined, live({})],
    ],
    undefined,
  ],
  [
    "none if all objects exist",
    [
      [undefined, live({})],
      [undefined, live({})],
    ],
    undefined,
  ],
])("%s", (_, candidates, expected) => {
  expect(
    chooseOverlayByCluster(
      candidates.map(([applier, answer]) => ({
        deployer: applier,
        objects: [{ value: null, live: answer }],
        isOtherCluster: false,
      })),
    ),
  ).toBe(expected);
});
