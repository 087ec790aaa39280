import { expect, test } from "vitest";
import { knownFromEvidence } from "../../../../../shared/ownership/model/confidence.ts";
import type { Applier } from "../../../../../shared/ownership/model/snapshot.ts";
import { type ConfiguredApplier, chooseApplier } from "../../../../../shared/ownership/owners/appliers/applier.ts";
import { createFolderApplierTally } from "../../../../../shared/ownership/owners/appliers/folderVotes.ts";
import { applier } from "../../../../support/snapshots.ts";

const auto: ConfiguredApplier = {
  manager: undefined,
  with: undefined,
  force: undefined,
  partial: undefined,
  configSourceText: "as configured",
};
const namedManager = { deployer: "declared", method: { guess: "usual" } } as const;
const unknown: Applier = {
  decided: false,
  ask: true,
  candidates: [],
  evidence: "no manager holds enough of this file",
};
const flux = applier("kustomize-controller", {
  force: true,
  confidence: knownFromEvidence,
  evidence: "because it set 4 of this file's 4 fields in the cluster",
});
const helm = applier("helm", {
  with: "helm3",
  force: null,
  confidence: knownFromEvidence,
  evidence: "because it set 4 of this file's 4 fields in the cluster",
});

test.each<[string, Parameters<typeof chooseApplier>, Partial<Applier>]>([
  ["nothing known", [{}, auto, unknown], unknown],
  ["inferred", [{}, auto, flux], flux],
  [
    "the comment wins",
    [{ manager: "a" }, { ...auto, manager: "b" }, flux],
    { manager: "a", with: "server-side", force: false, confidence: namedManager },
  ],
  [
    "configuration wins over inference",
    [{}, { ...auto, manager: "b" }, flux],
    { manager: "b", force: false, confidence: namedManager, evidence: "as configured" },
  ],
  [
    "a configured apply method",
    [{}, { ...auto, manager: "b", with: "client-side" }, flux],
    { with: "client-side", force: null },
  ],
  ["a named Flux forces too", [{ manager: "kustomize-controller" }, auto, unknown], { force: true }],
  [
    "the apply method is inferred for a named manager",
    [{ manager: "helm" }, auto, helm],
    { with: "helm3", force: null },
  ],
  [
    "the apply method can be named alone",
    [{ applyWith: "client-side" }, auto, flux],
    { manager: "kustomize-controller", with: "client-side", force: null },
  ],
  [
    "client-side kubectl apply has a default manager name",
    [{}, { ...auto, with: "client-side" }, applier("kubectl", { confidence: knownFromEvidence })],
    { manager: "kubectl-client-side-apply", with: "client-side" },
  ],
  [
    "server-side kubectl apply has a default manager name",
    [{}, { ...auto, with: "server-side" }, applier("kubectl-client-side-apply", { with: "client-side" })],
    { manager: "kubectl", with: "server-side" },
  ],
  [
    "a patch-based method needs no manager name",
    [{ applyWith: "helm3" }, auto, unknown],
    { manager: "helm", with: "helm3", evidence: "by the comment in this file" },
  ],
  ["server-side apply needs a manager name", [{}, { ...auto, with: "server-side" }, unknown], unknown],
  ["an unknown apply method is ignored", [{ applyWith: "magic" }, auto, flux], { with: "server-side" }],
  ["no force by setting", [{}, { ...auto, force: false }, flux], { force: false }],
  ["force by flag", [{ manager: "a" }, { ...auto, force: true }, unknown], { force: true }],
  [
    "partial is configured for a named manager",
    [{ manager: "a" }, { ...auto, partial: true }, unknown],
    { confidence: namedManager, partial: true },
  ],
  [
    "complete is configured for an inferred manager",
    [{}, { ...auto, partial: false }, flux],
    { confidence: knownFromEvidence, partial: false },
  ],
  ["force has no meaning client-side", [{}, { ...auto, force: true }, helm], { force: null }],
  [
    "kubectl-client-side-apply implies its apply method",
    [{ manager: "kubectl-client-side-apply" }, auto, unknown],
    { with: "client-side" },
  ],
])("%s", (_, given, expected) => expect(chooseApplier(...given)).toMatchObject(expected));

test.each([
  [
    [flux, flux, unknown, flux],
    { manager: "kustomize-controller", with: "server-side", agreeing: 3, totalObjectCount: 3, isClearMajority: true },
  ],
  [
    [flux, flux, flux, flux, helm],
    { manager: "kustomize-controller", with: "server-side", agreeing: 4, totalObjectCount: 5, isClearMajority: true },
  ],
  [
    [flux, flux, helm],
    { manager: "kustomize-controller", with: "server-side", agreeing: 2, totalObjectCount: 3, isClearMajority: false },
  ],
  [
    [flux, flux],
    { manager: "kustomize-controller", with: "server-side", agreeing: 2, totalObjectCount: 2, isClearMajority: false },
  ],
  [[flux, helm], undefined],
  [[], undefined],
])("a folder's vote gives the applier of its majority, if it has one: %#", (appliers, vote) => {
  const votes = createFolderApplierTally();
  for (const one of [flux, unknown, ...appliers]) votes.add(one);
  for (const one of [flux, unknown]) votes.remove(one);
  expect(votes.getMajority()).toEqual(vote);
});
