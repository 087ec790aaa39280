/**
 * Parses one kubeconfig file as kubectl does. Only the first document counts; duplicate names and wrong types are errors; unknown
 * fields are ignored; null means absent; relative paths resolve against the kubeconfig's folder.
 * Counterpart in Go: client-go clientcmd.LoadFromFile, clientcmd/api/v1, ResolveLocalPaths.
 */
import path from "node:path";
import { printJson } from "../../shared/fieldpath/json.ts";
import { isList, isMap, stringAt, type Value, type ValueMap, valueAt } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { readTextSync } from "./fileContents.ts";
import type { OrProblem } from "./model.ts";

export interface KubeconfigFile {
  readonly clusters: readonly ClusterEntry[];
  readonly users: readonly UserEntry[];
  readonly contexts: readonly ContextEntry[];
  readonly currentContext: string | undefined;
}

/** Empty texts mean absent, as in Go. */
export interface ClusterEntry {
  readonly name: string;
  /** The kubeconfig file that defines the entry. */
  readonly file: string;
  /** A fingerprint of the entry's content. */
  readonly identity: string;
  readonly server: string;
  readonly tlsServerName: string;
  readonly insecure: boolean;
  readonly authorityFile: string;
  readonly authorityData: string;
  readonly proxyUrl: string;
  readonly compress: boolean;
  /** The `client.authentication.k8s.io/exec` extension, passed to plugins that request cluster information. */
  readonly pluginConfig: Value | undefined;
}

export interface UserEntry {
  readonly name: string;
  readonly file: string;
  /** A fingerprint of the entry's content. */
  readonly identity: string;
  readonly certificateFile: string;
  readonly certificateData: string;
  readonly keyFile: string;
  readonly keyData: string;
  readonly token: string;
  readonly tokenFile: string;
  readonly username: string;
  readonly password: string;
  readonly as: string;
  readonly asUid: string;
  readonly asGroups: readonly string[];
  readonly asExtra: readonly (readonly [key: string, values: readonly string[]])[];
  readonly authProvider: { readonly name: string; readonly config: ReadonlyMap<string, string> } | undefined;
  readonly exec: ExecSpec | undefined;
}

/** The configuration of an exec credential plugin. */
export interface ExecSpec {
  readonly apiVersion: string;
  /** An absolute path, or a bare name to look up in PATH. */
  readonly command: string;
  readonly args: readonly string[];
  readonly env: readonly (readonly [name: string, value: string])[];
  readonly installHint: string;
  readonly provideClusterInfo: boolean;
  readonly interactiveMode: string;
}

export interface ContextEntry {
  readonly name: string;
  readonly file: string;
  readonly cluster: string;
  readonly user: string;
  readonly namespace: string;
}

/** Returns undefined for a missing file. An error is phrased to follow the file name and never quotes the content. */
export function readKubeconfigFile(file: string): OrProblem<KubeconfigFile | undefined> {
  let text: string;
  try {
    text = readTextSync(file);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === "ENOENT" || code === "ENOTDIR" ? { value: undefined } : { problem: `cannot be read (${code ?? "error"})` };
  }
  const config = parseFirstDocument(text);
  return "problem" in config ? config : parseEntries(config.value, path.resolve(file));
}

/** The parser's message is not passed on: it may quote the text, which holds tokens. */
function parseFirstDocument(text: string): OrProblem<ValueMap> {
  const [first] = splitDocuments(text);
  const { documents, error } = readDocumentsAsKubectl(first?.text ?? "");
  const [config] = documents;
  // Unlike a manifest, a kubeconfig may omit `kind`, so report an error only if nothing was parsed.
  if (config === undefined) return error === undefined ? { value: new Map() } : { problem: "is not valid YAML" };
  if (!isMap(config)) return { problem: "is not a map" };
  const kind = stringAt(config, "kind") || "Config";
  const version = stringAt(config, "apiVersion") || "v1";
  return kind === "Config" && version === "v1" ? { value: config } : { problem: `is a ${kind} of ${version}, not a Config of v1` };
}

function parseEntries(config: ValueMap, file: string): OrProblem<KubeconfigFile> {
  const problems: string[] = [];
  const clusters = readNamedEntries(config, "cluster", problems).map(([name, body]) => parseClusterEntry(name, body, file, problems));
  const users = readNamedEntries(config, "user", problems).map(([name, body]) => parseUserEntry(name, body, file, problems));
  const contexts = readNamedEntries(config, "context", problems).map(([name, body]) => parseContextEntry(name, body, file, problems));
  const currentContext = valueAt(config, "current-context") ?? "";
  if (typeof currentContext !== "string") return { problem: "is malformed: current-context is not a string" };
  const [problem] = problems;
  if (problem !== undefined) return { problem: `is malformed: ${problem}` };
  return { value: { clusters, users, contexts, currentContext: currentContext || undefined } };
}

/** The bodies of a list of named entries, such as `clusters`. */
function readNamedEntries(config: Value, key: string, problems: string[]): readonly (readonly [name: string, body: ValueMap])[] {
  const list = valueAt(config, `${key}s`) ?? [];
  if (!isList(list)) {
    problems.push(`${key}s is not a list`);
    return [];
  }
  const names = new Set<string>();
  return list.map((item) => {
    const name = valueAt(item, "name") ?? "";
    const body = valueAt(item, key) ?? new Map<string, Value>();
    if ((item !== null && !isMap(item)) || typeof name !== "string" || !isMap(body)) {
      problems.push(`${key}s holds something else than named entries`);
      return ["", new Map()];
    }
    if (names.has(name)) problems.push(`${key} "${name}" is defined twice`);
    names.add(name);
    return [name, body];
  });
}

/** Adds what is wrong to `problems`. */
export function parseClusterEntry(name: string, body: ValueMap, file: string, problems: string[]): ClusterEntry {
  const folder = path.dirname(file);
  const field = createFieldReaders(body, folder, `cluster "${name}"`, problems);
  const extensions = field.list("extensions").find((item) => stringAt(item, "name") === "client.authentication.k8s.io/exec");
  return {
    name,
    file,
    identity: fingerprintEntry(body, folder),
    server: field.text("server"),
    tlsServerName: field.text("tls-server-name"),
    insecure: field.flag("insecure-skip-tls-verify"),
    authorityFile: field.file("certificate-authority"),
    authorityData: field.data("certificate-authority-data"),
    proxyUrl: field.text("proxy-url"),
    compress: !field.flag("disable-compression"),
    pluginConfig: valueAt(extensions, "extension"),
  };
}

export function parseUserEntry(name: string, body: ValueMap, file: string, problems: string[]): UserEntry {
  const folder = path.dirname(file);
  const field = createFieldReaders(body, folder, `user "${name}"`, problems);
  const provider = field.map("auth-provider");
  const providerField = provider && createFieldReaders(provider, folder, `auth-provider of user "${name}"`, problems);
  const config = providerField?.map("config") ?? new Map<string, Value>();
  const configField = createFieldReaders(config, folder, `auth-provider of user "${name}"`, problems);
  const exec = field.map("exec");
  return {
    name,
    file,
    identity: fingerprintEntry(body, folder),
    certificateFile: field.file("client-certificate"),
    certificateData: field.data("client-certificate-data"),
    keyFile: field.file("client-key"),
    keyData: field.data("client-key-data"),
    token: field.text("token"),
    tokenFile: field.file("tokenFile"),
    username: field.text("username"),
    password: field.text("password"),
    as: field.text("as"),
    asUid: field.text("as-uid"),
    asGroups: field.texts("as-groups"),
    asExtra: parseImpersonationExtra(field.map("as-user-extra"), name, problems),
    authProvider: providerField && {
      name: providerField.text("name"),
      config: new Map([...config.keys()].map((key) => [key, configField.text(key)])),
    },
    exec: exec && parseExecSpec(exec, folder, name, problems),
  };
}

function parseContextEntry(name: string, body: ValueMap, file: string, problems: string[]): ContextEntry {
  const field = createFieldReaders(body, path.dirname(file), `context "${name}"`, problems);
  return { name, file, cluster: field.text("cluster"), user: field.text("user"), namespace: field.text("namespace") };
}

function fingerprintEntry(body: ValueMap, folder: string): string {
  return `${folder}\n${printJson(body)}`;
}

function parseExecSpec(body: ValueMap, folder: string, user: string, problems: string[]): ExecSpec {
  const field = createFieldReaders(body, folder, `exec of user "${user}"`, problems);
  const command = field.text("command");
  const env = field.list("env").map((item) => {
    const variable = createFieldReaders(isMap(item) ? item : new Map(), folder, `exec env of user "${user}"`, problems);
    return [variable.text("name"), variable.text("value")] as const;
  });
  return {
    apiVersion: field.text("apiVersion"),
    command: command.includes(path.sep) || command.includes("/") ? path.resolve(folder, command) : command,
    args: field.texts("args"),
    env,
    installHint: field.text("installHint"),
    provideClusterInfo: field.flag("provideClusterInfo"),
    interactiveMode: field.text("interactiveMode"),
  };
}

function parseImpersonationExtra(body: ValueMap | undefined, user: string, problems: string[]): UserEntry["asExtra"] {
  if (body === undefined) return [];
  const field = createFieldReaders(body, "", `as-user-extra of user "${user}"`, problems);
  return [...body.keys()].map((key) => [key, field.texts(key)]);
}

/** Creates typed field readers. A field of the wrong type reads as absent and adds an error that never quotes the value. */
function createFieldReaders(
  body: ValueMap,
  folder: string,
  where: string,
  problems: string[],
): {
  readonly text: (key: string) => string;
  readonly flag: (key: string) => boolean;
  readonly list: (key: string) => readonly Value[];
  readonly map: (key: string) => ValueMap | undefined;
  readonly texts: (key: string) => readonly string[];
  readonly file: (key: string) => string;
  readonly data: (key: string) => string;
} {
  function readTyped<T extends Value>(key: string, is: (value: Value | undefined) => value is T, what: string): T | undefined {
    const value = valueAt(body, key);
    if (is(value)) return value;
    if (value !== undefined && value !== null) problems.push(`${key} of ${where} is not ${what}`);
    return undefined;
  }
  const text = (key: string): string => readTyped(key, isText, "a string") ?? "";
  const list = (key: string): readonly Value[] => readTyped(key, isList, "a list") ?? [];
  return {
    text,
    list,
    flag: (key) => readTyped(key, isFlag, "true or false") ?? false,
    map: (key) => readTyped(key, isMap, "a map"),
    texts: (key) =>
      list(key).map((item) => {
        if (typeof item !== "string" && item !== null) problems.push(`${key} of ${where} holds something else than strings`);
        return typeof item === "string" ? item : "";
      }),
    file: (key) => {
      const file = text(key);
      return file === "" ? "" : path.resolve(folder, file);
    },
    data: (key) => {
      const data = text(key).replace(/[\r\n]/g, "");
      if (data.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(data)) problems.push(`${key} of ${where} is not base64`);
      return data;
    },
  };
}

function isText(value: Value | undefined): value is string {
  return typeof value === "string";
}

function isFlag(value: Value | undefined): value is boolean {
  return typeof value === "boolean";
}
