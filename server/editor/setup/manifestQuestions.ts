/** Asks for the namespace or the applier of what kubectl applies, if the assumed one seems to be wrong. */

import path from "node:path";
import { kubectlManager } from "../../../shared/apply/lastApplied.ts";
import type { DeploymentChoice, ProposedEntry } from "../../../shared/messages.ts";
import { isDeployerDeclared } from "../../../shared/ownership/model/confidence.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { kubectlClientSideManager } from "../../../shared/ownership/owners/managerTable.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import type { UnitBuild } from "../../applyPlan/builds/public.ts";
import {
  findMissingObjects,
  formatNamespaces,
  listCommandSnapshots,
  searchOtherNamespaces,
} from "../../applyPlan/queries/public.ts";
import { isSameJson } from "../../io/caching/graph.ts";
import { isWithin } from "../../io/files/public.ts";
import type { ManifestDeployment, ManifestInput } from "./deployments.ts";
import { joinEntryPaths, toEntry } from "./entries.ts";
import type { SetupProposal, SetupQuestion, SetupScope } from "./model.ts";
import { preferScripts, type Sourced } from "./releaseQuestions.ts";

export async function askAboutManifests(
  scope: SetupScope,
  build: UnitBuild | undefined,
  listDeployments: () => Promise<readonly Sourced<ManifestDeployment>[]>,
): Promise<SetupQuestion | undefined> {
  const { context } = scope;
  const appliedFile = build?.file ?? scope.file;
  const snapshots = listCommandSnapshots(context, appliedFile);
  const missing = findMissingObjects(context, appliedFile);
  const isManagerConfigured = context.sources.files.getRules(build?.path ?? scope.path)?.manager !== undefined;
  if (snapshots.length === 0 || (missing === undefined && isManagerConfigured)) return undefined;
  const deployments = await listDeployments();
  const allCommands = deployments.flatMap(({ deployment, source, isFromDocs, isUncertain }) => {
    const entry = toManifestEntry(scope, build, deployment);
    return entry === undefined
      ? []
      : {
          title: `${source} ${isUncertain ? "may apply" : "applies"} this ${describeApply(entry.chosen)}`,
          entry: joinEntryPaths(entry, listEntriesLike(scope, entry, deployments, source)),
          isFromDocs,
        };
  });
  const commands = preferScripts(allCommands).map(({ title, entry }) => ({ title, entry }));
  if (missing === undefined) return askForApplier(snapshots, commands);
  // After a failed search, only a script can suggest a namespace. The plan has a gap for that.
  const found = (await searchOtherNamespaces(context, missing)) ?? [];
  const elsewhere = commands.filter(({ entry }) => (entry.chosen.namespace ?? missing.namespace) !== missing.namespace);
  const confirmed = elsewhere.filter(({ entry }) => found.includes(entry.chosen.namespace ?? ""));
  const chooseNamespace = (namespace: string, title: string): readonly SetupProposal[] => {
    const entry = toEntry(scope, path.dirname(build?.path ?? scope.path), "*", { namespace });
    return entry === undefined ? [] : [{ title, entry }];
  };
  const keeping = chooseNamespace(missing.namespace, `Keep namespace ${missing.namespace}`);
  if (confirmed.length > 0 || found.length === 0)
    return toCommandQuestion(confirmed.length > 0 ? confirmed : elsewhere, "the namespace", keeping);
  const choices = found.flatMap((namespace) => chooseNamespace(namespace, `Use namespace ${namespace}`));
  if (choices.length === 0) return undefined;
  return {
    title: `Found in ${formatNamespaces(found)}`,
    subject: "the namespace",
    proposals: [...choices, ...dropRepeats(elsewhere), ...keeping],
    acceptLabel: found.length === 1 ? `Use ${found[0]}` : undefined,
  };
}

/**
 * Lists the entries for what a script or a page applies in the same namespace and way as `entry`. A path that it also
 * applies in another way, or that has settings already, is left to its own question.
 */
function listEntriesLike(
  scope: SetupScope,
  { chosen }: ProposedEntry,
  deployments: readonly Sourced<ManifestDeployment>[],
  source: string,
): readonly ProposedEntry[] {
  if (chosen.namespace === undefined) return [];
  const isUnset = (file: string): boolean => scope.context.sources.files.getRules(file)?.namespace === undefined;
  const entries = deployments
    .filter((sourced) => sourced.source === source)
    .flatMap(({ deployment }) =>
      deployment.inputs.flatMap((input) => (isUnset(input.path) && toInputEntry(scope, input, deployment)) || []),
    );
  return [...groupBy(entries, (entry) => entry.path).values()]
    .filter((ofPath) => ofPath.every((entry) => isSameJson(entry.chosen, chosen)))
    .map(([first]) => first);
}

/** A command is proposed only if the applier is not known, or if the live objects show that the command is in use. */
function askForApplier(snapshots: readonly Snapshot[], commands: readonly SetupProposal[]): SetupQuestion | undefined {
  const isAssumed = ({ entry: { chosen } }: SetupProposal, { applier }: Snapshot): boolean =>
    applier.decided &&
    applier.manager === chosen.manager &&
    applier.with === chosen.applyWith &&
    (applier.force === true) === (chosen.force === true);
  const mayBeRight = ({ entry: { chosen } }: SetupProposal, { applier, live }: Snapshot): boolean =>
    live.state === "live" &&
    chosen.manager !== undefined &&
    (applier.decided
      ? !isDeployerDeclared(applier) && live.live.managedFields.some(({ manager }) => manager === chosen.manager)
      : !applier.isExempt);
  const doubtful = snapshots.filter((snapshot) => !commands.some((command) => isAssumed(command, snapshot)));
  const candidates = commands.filter((command) => doubtful.some((snapshot) => mayBeRight(command, snapshot)));
  return toCommandQuestion(candidates, "how it is applied", []);
}

function toCommandQuestion(
  commands: readonly SetupProposal[],
  subject: SetupQuestion["subject"],
  others: readonly SetupProposal[],
): SetupQuestion | undefined {
  const distinct = dropRepeats(commands);
  const [first, second] = distinct;
  if (first === undefined) return undefined;
  const proposals = [...distinct, ...others];
  return second === undefined
    ? { title: first.title, subject, proposals, acceptLabel: "Use this" }
    : { title: `This may be applied in ${distinct.length} ways`, subject, proposals };
}

function dropRepeats(proposals: readonly SetupProposal[]): readonly SetupProposal[] {
  return [...groupBy(proposals, ({ entry }) => JSON.stringify(entry.chosen)).values()].map(([first]) => first);
}

/** Undefined unless the command applies the open file. */
export function toManifestEntry(
  scope: SetupScope,
  build: UnitBuild | undefined,
  deployment: ManifestDeployment,
): ProposedEntry | undefined {
  const input = deployment.inputs.find((candidate) => appliesFile(candidate, scope.path, build));
  return input && toInputEntry(scope, input, deployment, build?.path);
}

function toInputEntry(
  scope: SetupScope,
  input: ManifestInput,
  { namespace, manager, isServerSide, forcesConflicts }: ManifestDeployment,
  kustomizationFile = path.join(input.path, "kustomization.yaml"),
): ProposedEntry | undefined {
  const { kubectlDefaults } = scope.context.sources.targets.resolveApplier(scope.path, undefined);
  // An entry would override the kuberc, which decides what the command leaves open.
  const isLeftToKuberc = isServerSide === undefined && kubectlDefaults?.isServerSide === true;
  const applier = {
    manager: manager ?? (isServerSide ? kubectlManager : kubectlClientSideManager),
    applyWith: isServerSide ? "server-side" : "client-side",
    force: (isServerSide && forcesConflicts) || undefined,
  } as const;
  const chosen = { namespace, ...(!isLeftToKuberc && applier) };
  if (isLeftToKuberc && namespace === undefined) return undefined;
  if (input.kind === "kustomization") return toEntry(scope, kustomizationFile, "", chosen);
  return toEntry(scope, input.path, ({ file: "", folder: "*", tree: "**" } as const)[input.kind], chosen);
}

function appliesFile({ kind, path: input }: ManifestInput, file: string, build: UnitBuild | undefined): boolean {
  if (build !== undefined) return kind === "kustomization" && path.dirname(build.path) === input;
  if (kind === "tree") return isWithin(file, input);
  return kind !== "kustomization" && input === (kind === "file" ? file : path.dirname(file));
}

function describeApply({ namespace, manager, applyWith, force }: DeploymentChoice): string {
  const method = applyWith === "server-side" ? `server-side as ${manager}${force ? ", with force" : ""}` : applyWith;
  return [namespace && `in namespace ${namespace}`, method].filter(Boolean).join(", ");
}
