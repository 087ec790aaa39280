import { expect, test } from "vitest";
import { type ConfiguredApplier, chooseApplier } from "../../../shared/ownership/applier.ts";
import { createFolderVotes } from "../../../shared/ownership/folderVotes.ts";
import type { Applier } from "../../../shared/ownership/snapshot.ts";
import { applier } from "../../support/snapshots.ts";

const auto: ConfiguredApplier = { manager: undefined, with: undefined, force: undefined, partial: undefined, evidence: "as configured" };
const unknown: Applier = { decided: false, ask: true, candidates: [], evidence: "no manager holds enough of this file" };
const flux = applier("kustomize-controller", {
  force: true,
  inferred: true,
  evidence: "because it set 4 of this file's 4 fields in the cluster",
});
const helm = applier("helm", {
  with: "helm3",
  force: null,
  inferred: true,
  evidence: "because it set 4 of this file's 4 fields in the cluster",
});

test.each<[string, Parameters<typeof chooseApplier>, Partial<Applier>]>([
  ["nothing known", [{}, auto, unknown], unknown],
  ["inferred", [{}, auto, flux], flux],
  [
    "the comment wins",
    [{ manager: "a" }, { ...auto, manager: "b" }, flux],
    { manager: "a", with: "server-side", force: false, inferred: false },
  ],
  [
    "what is configured wins over inference",
    [{}, { ...auto, manager: "b" }, flux],
    { manager: "b", force: false, inferred: false, evidence: "as configured" },
  ],
  ["a configured way", [{}, { ...auto, manager: "b", with: "client-side" }, flux], { with: "client-side", force: null }],
  ["a named Flux forces too", [{ manager: "kustomize-controller" }, auto, unknown], { force: true }],
  ["the way is found out for a named manager", [{ manager: "helm" }, auto, helm], { with: "helm3", force: null }],
  [
    "the way can be named alone",
    [{ applyWith: "client-side" }, auto, flux],
    { manager: "kustomize-controller", with: "client-side", force: null },
  ],
  [
    "plain kubectl apply has a name of its own",
    [{}, { ...auto, with: "client-side" }, applier("kubectl", { inferred: true })],
    { manager: "kubectl-client-side-apply", with: "client-side" },
  ],
  [
    "and so has its server-side apply",
    [{}, { ...auto, with: "server-side" }, applier("kubectl-client-side-apply", { with: "client-side" })],
    { manager: "kubectl", with: "server-side" },
  ],
  [
    "a patch rests on no name",
    [{ applyWith: "helm3" }, auto, unknown],
    { manager: "helm", with: "helm3", evidence: "by the comment in this file" },
  ],
  ["a server-side apply does", [{}, { ...auto, with: "server-side" }, unknown], unknown],
  ["a way that is none is not taken", [{ applyWith: "magic" }, auto, flux], { with: "server-side" }],
  ["no force by setting", [{}, { ...auto, force: false }, flux], { force: false }],
  ["force by flag", [{ manager: "a" }, { ...auto, force: true }, unknown], { force: true }],
  [
    "partial as configured, of a named manager",
    [{ manager: "a" }, { ...auto, partial: true }, unknown],
    { inferred: false, partial: true },
  ],
  ["whole as configured, of one found out", [{}, { ...auto, partial: false }, flux], { inferred: true, partial: false }],
  ["force has no meaning client-side", [{}, { ...auto, force: true }, helm], { force: null }],
  ["kubectl's client-side name tells its way", [{ manager: "kubectl-client-side-apply" }, auto, unknown], { with: "client-side" }],
])("%s", (_, given, expected) => expect(chooseApplier(...given)).toMatchObject(expected));

test.each([
  [[flux, flux, unknown, flux], { manager: "kustomize-controller", with: "server-side", agreeing: 3, of: 3, isClear: true }],
  [[flux, flux, flux, flux, helm], { manager: "kustomize-controller", with: "server-side", agreeing: 4, of: 5, isClear: true }],
  [[flux, flux, helm], { manager: "kustomize-controller", with: "server-side", agreeing: 2, of: 3, isClear: false }],
  [[flux, flux], { manager: "kustomize-controller", with: "server-side", agreeing: 2, of: 2, isClear: false }],
  [[flux, helm], undefined],
  [[], undefined],
])("a folder's vote %#", (appliers, vote) => {
  const votes = createFolderVotes();
  for (const one of [flux, unknown, ...appliers]) votes.add(one);
  for (const one of [flux, unknown]) votes.remove(one);
  expect(votes.result()).toEqual(vote);
});
