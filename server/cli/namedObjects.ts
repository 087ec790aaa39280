/** Opens a session for objects known only by name, using a stub manifest that holds just their apiVersion, kind, name and namespace. */
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { readObjectKey } from "../../shared/manifest/objectKey.ts";
import { readCrdKinds } from "../../shared/schema/fromCrd.ts";
import { findBundledKindByName, isNameOfKind, type NamedKind } from "../../shared/schema/kindNames.ts";
import { openObjectSession } from "../commit/planner/public.ts";
import type { ApiVersionKind } from "../io/cluster/ports.ts";
import type { UnitSession } from "../unit/session/session.ts";
import { type ClusterOptions, defaultCheckOptions } from "./arguments.ts";
import { readCrdFiles, readInputs } from "./inputs.ts";
import type { CliEnvironment } from "./model.ts";
import { toSavedLiveFilesOptions, toWorkspaceOptions } from "./workspaceOptions.ts";

export const stubManifestUri = "object";

type Problem = { readonly problem: string };

/** Opens a session for a TYPE/NAME reference, or for objects that carry their own kind and name. The caller must dispose of the session. */
export async function openSessionForNamedObjects(
  referenceOrObjects: string | readonly Value[],
  options: ClusterOptions & { readonly isOffline?: boolean },
  environment: CliEnvironment,
): Promise<UnitSession | Problem> {
  const savedLiveFiles = await readInputs(options.live === undefined ? [] : [options.live], environment);
  const { definitions, problems } = await readCrdFiles(options.crds, environment);
  const [problem] = [...savedLiveFiles.problems, ...problems];
  if (problem !== undefined) return { problem };
  const offlineKinds: readonly NamedKind[] = [
    ...definitions.flatMap(({ crd }) => readCrdKinds(crd)),
    ...savedLiveFiles.inputs.flatMap((input) => readDocumentsAsKubectl(input.text).documents.map(readObjectKey)),
  ];
  const sessionFlags = { ...options, ...defaultCheckOptions };
  const filesOptions = { ...(await toSavedLiveFilesOptions(sessionFlags, environment.cwd)), definitions };
  const workspaceOptions = toWorkspaceOptions(sessionFlags, filesOptions, environment);
  const session = openObjectSession(
    options.isOffline ? { ...workspaceOptions, settings: { ...workspaceOptions.settings, "cluster.connect": "off" } } : workspaceOptions,
  );
  const openStubDocument = (text: string): void => session.open({ uri: stubManifestUri, path: undefined, text, version: 1 });
  openStubDocument("");
  const findKind = async (type: string): Promise<ApiVersionKind | undefined> =>
    findBundledKindByName(type) ?? offlineKinds.find((kind) => isNameOfKind(type, kind)) ?? session.findKind(stubManifestUri, type);
  const stubs =
    typeof referenceOrObjects === "string"
      ? [await resolveTypeNameReference(referenceOrObjects, findKind)]
      : referenceOrObjects.map(toStubManifest);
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

function toStubManifest(object: Value): object | Problem {
  const { apiVersion, kind, namespace } = readObjectKey(object);
  const name = stringAt(object, "metadata", "name");
  if (apiVersion === "" || kind === "" || name === undefined) return { problem: "name the object as TYPE/NAME" };
  return { apiVersion, kind, metadata: { name, namespace } };
}

async function resolveTypeNameReference(
  reference: string,
  findKind: (type: string) => Promise<ApiVersionKind | undefined>,
): Promise<object | Problem> {
  const [type = "", name = "", ...extraSegments] = reference.split("/");
  if (type === "" || name === "" || extraSegments.length > 0) return { problem: `"${reference}" is not of the form TYPE/NAME` };
  const resolvedKind = await findKind(type);
  return resolvedKind === undefined
    ? { problem: `no kind is called "${type}"` }
    : { apiVersion: resolvedKind.apiVersion, kind: resolvedKind.kind, metadata: { name } };
}
