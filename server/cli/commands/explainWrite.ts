/** `explain-write`: what a request that somebody may send would do to a live object, and to who sets what in it. */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { documentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { managerOfUserAgent, type WriteRequest } from "../../../shared/ownership/predictWrite.ts";
import { kindsOfCrd } from "../../../shared/schema/fromCrd.ts";
import { bundledKindCalled, isCalled, type NamedKind } from "../../../shared/schema/kindNames.ts";
import type { Cluster, KindName } from "../../cluster/ports.ts";
import { bodyIn } from "../../queries/writes.ts";
import { openSession } from "../../service/factory.ts";
import type { CheckOptions, ClusterOptions } from "../arguments.ts";
import type { CliCommand } from "../command.ts";
import { clusterFlags, createOutputFlags, managerFlags } from "../flagGroups.ts";
import { combineFlags, type ParsedFlags, UsageError } from "../flags.ts";
import { givenDefinitions, readInputs } from "../inputs.ts";
import { type Environment, exitCodes } from "../model.ts";
import { printLine } from "../printable.ts";
import { savedFiles, toWorkspaceOptions } from "../workspaceOptions.ts";
import { writeReport } from "../writeReport.ts";

/** What `explain-write` was asked for: a request that somebody may send. */
interface WriteOptions extends ClusterOptions, Pick<CheckOptions, "output">, Omit<WriteRequest, "body" | "manager"> {
  /** "deployment/web"; undefined: the body names it. */
  readonly object: string | undefined;
  /** The text of the body, or the name of the file that holds it. */
  readonly body: { readonly text: string } | { readonly file: string };
  /** Undefined: that of the kubectl command that does it. */
  readonly manager: string | undefined;
}

const shared = combineFlags(managerFlags, clusterFlags, createOutputFlags("text", "json"));

export const explainWriteCommand: CliCommand<WriteOptions> = {
  name: "explain-write",
  summary: "Show what a patch or an update will do, and whose fields it takes",
  usage: "TYPE/NAME (-p PATCH | --patch-file FILE | --replace-file FILE) [flags]",
  examples: {
    "Preview a kubectl patch": `deployment/web -p '{"spec":{"replicas":5}}'`,
    "Preview a controller's update": "--replace-file web.yaml --field-manager my-operator",
  },
  notes: "Exit codes: 0 the write will succeed, 1 it will fail, 2 bad usage or input, 3 cluster unreachable.",
  flags: [
    { name: "patch", short: "p", value: "PATCH", description: "the patch" },
    { name: "patch-file", value: "FILE", description: "a file with the patch" },
    { name: "replace-file", value: "FILE", description: "a file with the whole object (PUT)" },
    { name: "type", value: "TYPE", description: "the patch type: strategic, merge, json, apply (default: strategic)" },
    { name: "subresource", value: "NAME", description: "status or scale" },
    { name: "user-agent", value: "TEXT", description: "the User-Agent of a client that sends no field manager" },
    ...shared.flags,
  ],
  read: readOptions,
  run: explainWrite,
};

function readOptions(given: ParsedFlags): WriteOptions {
  const { fieldManager, forceConflicts, ...options } = shared.read(given);
  const bodies = ["patch", "patch-file", "replace-file"].map((name) => given.string(name));
  if (bodies.filter((body) => body !== undefined).length !== 1)
    throw new UsageError("say what is written by one of --patch-file FILE, -p PATCH and --replace-file FILE");
  if (given.positionals.length > 2) throw new UsageError("one object at a time: say TYPE/NAME");
  const [patch, patchFile, replaceFile] = bodies;
  const file = patchFile ?? replaceFile;
  const type = given.choice("type", ["strategic", "merge", "json", "apply"]) ?? "strategic";
  const userAgent = given.string("user-agent");
  return {
    ...options,
    object: given.positionals.length === 0 ? undefined : given.positionals.join("/"),
    how: replaceFile === undefined ? type : "replace",
    subresource: given.choice("subresource", ["status", "scale"]) ?? "",
    body: file === undefined ? { text: patch ?? "" } : { file },
    manager: fieldManager ?? (userAgent === undefined ? undefined : managerOfUserAgent(userAgent)),
    force: forceConflicts,
  };
}

/** Explains, prints and returns the exit code. */
async function explainWrite(options: WriteOptions, environment: Environment): Promise<number> {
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
    loaded ??= environment.cluster(options.requestTimeoutMs);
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
  const session = openSession(
    toWorkspaceOptions(asked, { ...(await savedFiles(asked, environment.cwd)), definitions }, { ...environment, cluster }),
  );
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
