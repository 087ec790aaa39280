/** Opens a session on objects that are known only by name, as a manifest that holds just their identities. */
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { readCrdKinds } from "../../shared/schema/fromCrd.ts";
import { findBundledKindByName, isCalled, type NamedKind } from "../../shared/schema/kindNames.ts";
import type { KindName } from "../cluster/ports.ts";
import type { Session } from "../model/session.ts";
import { openSession } from "../service/factory.ts";
import type { ClusterOptions } from "./arguments.ts";
import { readCrdFiles, readInputs } from "./inputs.ts";
import type { Environment } from "./model.ts";
import { toSavedFilesOptions, toWorkspaceOptions } from "./workspaceOptions.ts";

export const stubUri = "object";

type Problem = { readonly problem: string };

/** `named`: TYPE/NAME, or objects that name themselves. The caller disposes of the session. */
export async function openNamedObjects(
  named: string | readonly Value[],
  options: ClusterOptions & { readonly isOffline?: boolean },
  environment: Environment,
): Promise<Session | Problem> {
  const reading = { ...environment, recursive: false };
  const saved = await readInputs(options.live === undefined ? [] : [options.live], reading);
  const { definitions, problems } = await readCrdFiles(options.crds, reading);
  const [problem] = [...saved.problems, ...problems];
  if (problem !== undefined) return { problem };
  const offline: readonly NamedKind[] = [
    ...definitions.flatMap(({ crd }) => readCrdKinds(crd)),
    ...saved.inputs.flatMap((input) => readDocumentsAsKubectl(input.text).documents.map(resolveKind)),
  ];
  const sessionFlags = { ...options, recursive: false, fieldManager: undefined, applyWith: undefined, forceConflicts: false };
  const workspace = toWorkspaceOptions(
    sessionFlags,
    { ...(await toSavedFilesOptions(sessionFlags, environment.cwd)), definitions },
    environment,
  );
  const session = openSession(
    options.isOffline ? { ...workspace, settings: { ...workspace.settings, "cluster.connect": "off" } } : workspace,
  );
  const open = (text: string): void => session.open({ uri: stubUri, path: undefined, text, version: 1 });
  open("");
  const findKind = async (type: string): Promise<KindName | undefined> =>
    findBundledKindByName(type) ?? offline.find((kind) => isCalled(type, kind)) ?? session.findKind(stubUri, type);
  const stubs = typeof named === "string" ? [await resolveReference(named, findKind)] : named.map(toStub);
  const failed = stubs.find((stub): stub is Problem => "problem" in stub);
  if (failed !== undefined) {
    session.dispose();
    return failed;
  }
  session.close(stubUri);
  open(
    stubs
      .map((stub) => `---\n${JSON.stringify(stub)}\n`)
      .join("")
      .slice(stubs.length === 1 ? "---\n".length : 0),
  );
  await session.settled(stubUri);
  return session;
}

function toStub(object: Value): object | Problem {
  const { apiVersion, kind } = resolveKind(object);
  const [name, namespace] = ["name", "namespace"].map((key) => stringAt(object, "metadata", key));
  if (apiVersion === "" || kind === "" || name === undefined) return { problem: "name the object as TYPE/NAME" };
  return { apiVersion, kind, metadata: { name, namespace } };
}

async function resolveReference(reference: string, findKind: (type: string) => Promise<KindName | undefined>): Promise<object | Problem> {
  const [type = "", name = "", ...rest] = reference.split("/");
  if (type === "" || name === "" || rest.length > 0) return { problem: `"${reference}" is not of the form TYPE/NAME` };
  const found = await findKind(type);
  return found === undefined
    ? { problem: `no kind is called "${type}"` }
    : { apiVersion: found.apiVersion, kind: found.kind, metadata: { name } };
}

function resolveKind(object: Value): KindName {
  return { apiVersion: stringAt(object, "apiVersion") ?? "", kind: stringAt(object, "kind") ?? "" };
}
