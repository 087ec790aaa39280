/**
 * Opens a session for objects known only by name, using a stub manifest that holds just their apiVersion, kind, name
 * and namespace.
 */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import type { UnitSession } from "../../applyPlan/session/session.ts";
import type { KindLookup } from "../../io/cluster/ports.ts";
import { openObjectSession } from "../../repositoryPlan/planner/public.ts";
import { defaultCheckOptions } from "../flags/arguments.ts";
import type { FlagGroup } from "../flags/flags.ts";
import { toSavedLiveFilesOptions } from "../inputs/savedInputs.ts";
import { readKubercForRun, toWorkspaceOptions } from "../inputs/workspaceOptions.ts";
import { type CliEnvironment, exitCodes } from "../model.ts";
import { describeUnknownType, type ObjectSourceOptions, readOfflineObjects } from "./offlineObjects.ts";

export const stubManifestUri = "object";

type Problem = { readonly problem: string; readonly exitCode?: number };

/** Objects as TYPE/NAME, or objects that carry their own kind and name. */
export type NamedObjects = { readonly references: readonly string[] } | { readonly objects: readonly Value[] };

export interface ReleaseReadFlags {
  readonly readsRelease: boolean;
}

export const releaseReadFlags: FlagGroup<ReleaseReadFlags> = {
  flags: [{ name: "read-release", description: "=false does not read an object's Helm release from its Secret" }],
  read: (parsedFlags) => ({
    readsRelease: parsedFlags.getString("read-release") === undefined || parsedFlags.getBoolean("read-release"),
  }),
};

/** The caller must dispose of the session. */
export async function openSessionForNamedObjects(
  named: NamedObjects,
  options: ObjectSourceOptions & Partial<ReleaseReadFlags> & { readonly isOffline?: boolean },
  environment: CliEnvironment,
): Promise<UnitSession | Problem> {
  const offlineObjects = options.offlineObjects ?? (await readOfflineObjects(options, environment));
  if ("problem" in offlineObjects) return offlineObjects;
  const { definitions } = offlineObjects;
  const sessionFlags = { ...options, ...defaultCheckOptions };
  const filesOptions = { ...(await toSavedLiveFilesOptions(options, environment.cwd)), definitions };
  const kuberc = readKubercForRun(environment);
  const workspaceOptions = {
    ...toWorkspaceOptions(sessionFlags, filesOptions, environment, kuberc),
    readsReleasesOfObjects: options.readsRelease === true,
  };
  const session = openObjectSession(
    options.isOffline
      ? { ...workspaceOptions, settings: { ...workspaceOptions.settings, "cluster.connect": "off" } }
      : workspaceOptions,
  );
  const openStubDocument = (text: string): void =>
    session.open({ uri: stubManifestUri, path: undefined, text, version: 1 });
  openStubDocument("");
  const findKind = async (type: string): Promise<KindLookup> =>
    offlineObjects.findKind(type) ?? session.findKind(stubManifestUri, type);
  const stubs =
    "references" in named
      ? withoutDuplicates(
          await Promise.all(named.references.map((reference) => resolveTypeNameReference(reference, findKind))),
        )
      : named.objects.map(toStubManifest);
  const stubProblem = stubs.find((stub): stub is Problem => "problem" in stub);
  if (stubProblem !== undefined) {
    session.dispose();
    return stubProblem;
  }
  session.close(stubManifestUri);
  openStubDocument(stubs.map((stub) => `${stubs.length === 1 ? "" : "---\n"}${JSON.stringify(stub)}\n`).join(""));
  await session.waitForLiveReads(stubManifestUri);
  return session;
}

/** Two spellings of a type, such as `deploy` and `deployments`, may name the same object. */
function withoutDuplicates(stubs: readonly object[]): readonly object[] {
  return [...new Map(stubs.map((stub) => [JSON.stringify(stub), stub])).values()];
}

function toStubManifest(object: Value): object | Problem {
  const { apiVersion, kind, namespace } = readObjectKey(object);
  const name = stringAt(object, "metadata", "name");
  if (apiVersion === "" || kind === "" || name === undefined) return { problem: "name the object as TYPE/NAME" };
  return { apiVersion, kind, metadata: { name, namespace } };
}

async function resolveTypeNameReference(
  reference: string,
  findKind: (type: string) => Promise<KindLookup>,
): Promise<object | Problem> {
  const [type = "", name = "", ...extraSegments] = reference.split("/");
  if (type === "" || name === "" || extraSegments.length > 0)
    return { problem: `"${reference}" is not of the form TYPE/NAME` };
  const resolvedKind = await findKind(type);
  if (resolvedKind === undefined) return { problem: describeUnknownType(type) };
  return "problem" in resolvedKind
    ? { problem: `cannot look up the kind "${type}": ${resolvedKind.problem}`, exitCode: exitCodes.unreachable }
    : { apiVersion: resolvedKind.apiVersion, kind: resolvedKind.kind, metadata: { name } };
}
