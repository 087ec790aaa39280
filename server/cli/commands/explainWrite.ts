/** `explain-write`: what a request that somebody may send would do to a live object, and to who sets what in it. */
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { documentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import type { WriteRequest } from "../../../shared/ownership/predictWrite.ts";
import { kindsOfCrd } from "../../../shared/schema/fromCrd.ts";
import { bundledKindCalled, isCalled, type NamedKind } from "../../../shared/schema/kindNames.ts";
import type { Cluster, KindName } from "../../cluster/ports.ts";
import { bodyIn } from "../../queries/writes.ts";
import type { WriteOptions } from "../arguments.ts";
import { givenDefinitions, readInputs } from "../inputs.ts";
import { type Environment, exitCodes } from "../model.ts";
import { openSession, savedFiles } from "../openSession.ts";
import { printLine } from "../printable.ts";
import { writeReport } from "../writeReport.ts";

/** Explains, prints and returns the exit code. */
export async function explainWrite(options: WriteOptions, environment: Environment): Promise<number> {
  const fail = (problem: string, code: number): number => {
    printLine(environment.stderr, `error: ${problem}`);
    return code;
  };
  const reading = { ...environment, recursive: false };
  const written = "file" in options.body ? await readInputs([options.body.file], reading) : { inputs: [options.body], problems: [] };
  const saved = await readInputs(options.live === undefined ? [] : [options.live], reading);
  const { definitions, problems } = await givenDefinitions(options.crds, reading);
  const [problem] = [...written.problems, ...saved.problems, ...problems];
  if (problem !== undefined) return fail(problem, exitCodes.usage);
  const [{ text } = { text: "" }, ...more] = written.inputs;
  if (more.length > 0) return fail("one write at a time: say a file, not a folder", exitCodes.usage);
  const read = bodyIn(text);
  if ("problem" in read) return fail(`what is written can't be read: ${read.problem}`, exitCodes.usage);

  let loaded: Promise<Cluster> | undefined;
  const cluster = (): Promise<Cluster> => {
    loaded ??= environment.cluster();
    return loaded;
  };
  const offline: readonly NamedKind[] = [
    ...definitions.flatMap(({ crd }) => kindsOfCrd(crd)),
    ...saved.inputs.flatMap((input) => documentsAsKubectl(input.text).documents.map(kindOf)),
  ];
  const findKind = async (name: string): Promise<KindName | undefined> => {
    const known = bundledKindCalled(name) ?? offline.find((kind) => isCalled(name, kind));
    if (known !== undefined || options.live !== undefined) return known;
    const { kubeconfig, context, namespace } = options;
    return (await cluster()).kindCalled({ kubeconfig, context, namespace }, name, new AbortController().signal);
  };
  const manifest = await manifestOf(options.object, read.body, findKind);
  if ("problem" in manifest) return fail(manifest.problem, exitCodes.usage);

  const asked = { ...options, recursive: false, fieldManager: undefined, applyWith: undefined, forceConflicts: false };
  const session = openSession(asked, { ...(await savedFiles(asked, environment.cwd)), definitions }, { ...environment, cluster });
  try {
    const uri = "object";
    session.open({ uri, path: undefined, text: JSON.stringify(manifest), version: 1 });
    session.setVisible([uri]);
    await session.settled(uri);
    const { how, subresource, force, manager = usualManagers[how] } = options;
    const explained = await session.explainWriteAt(uri, 0, { how, subresource, force, manager, text });
    if ("problem" in explained) return fail(explained.problem, exitCodes.unreachable);
    environment.stdout(writeReport(explained, options));
    return explained.explanation.refusal === undefined ? exitCodes.clean : exitCodes.findings;
  } finally {
    session.dispose();
  }
}

const usualManagers: Readonly<Record<WriteRequest["how"], string>> = {
  replace: "kubectl-replace",
  apply: "kubectl",
  merge: "kubectl-patch",
  strategic: "kubectl-patch",
  json: "kubectl-patch",
};

/** As much of a manifest as names the object: `TYPE/NAME`, or what is written names it. */
async function manifestOf(
  object: string | undefined,
  body: Value,
  findKind: (name: string) => Promise<KindName | undefined>,
): Promise<object | { readonly problem: string }> {
  if (object === undefined) {
    const { apiVersion, kind } = kindOf(body);
    const [name, namespace] = ["name", "namespace"].map((key) => stringAt(body, "metadata", key));
    if (apiVersion === "" || kind === "" || name === undefined) return { problem: "say which object is written: TYPE/NAME" };
    return { apiVersion, kind, metadata: { name, namespace } };
  }
  const [type = "", name = "", ...rest] = object.split("/");
  if (type === "" || name === "" || rest.length > 0) return { problem: `"${object}" is no TYPE/NAME` };
  const kind = await findKind(type);
  return kind === undefined ? { problem: `no kind is called "${type}"` } : { ...kind, metadata: { name } };
}

function kindOf(object: Value): KindName {
  return { apiVersion: stringAt(object, "apiVersion") ?? "", kind: stringAt(object, "kind") ?? "" };
}
