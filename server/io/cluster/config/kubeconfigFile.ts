/**
 * Parses one kubeconfig file as kubectl does. Only the first document counts; duplicate names and wrong types are
 * errors; unknown fields are ignored; null means absent; relative paths resolve against the kubeconfig's folder.
 * Counterpart in Go: client-go clientcmd.LoadFromFile, clientcmd/api/v1, ResolveLocalPaths.
 */
import path from "node:path";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isList, isMap, stringAt, type Value, type ValueMap, valueAt } from "../../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import type { ValueOrErrorMessage } from "../model.ts";
import { readTextSync } from "./fileContents.ts";

export interface KubeconfigFile {
  readonly clusters: readonly ClusterEntry[];
  readonly users: readonly UserEntry[];
  readonly contexts: readonly ContextEntry[];
  readonly currentContext: string | undefined;
}

/** An entry of a kubeconfig's `clusters` list. As in Go, an empty string means that the field is absent. */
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
export function readKubeconfigFile(file: string): ValueOrErrorMessage<KubeconfigFile | undefined> {
  const text = readTextSync(file);
  if ("problem" in text) return { problem: `cannot be read (${text.problem})` };
  if (text.value === undefined) return { value: undefined };
  const config = parseFirstDocument(text.value);
  return "problem" in config ? config : parseEntries(config.value, path.resolve(file));
}

/**
 * Parses the first YAML document of a kubeconfig. The parser's error message is dropped, since it may quote tokens from
 * the file.
 */
function parseFirstDocument(text: string): ValueOrErrorMessage<ValueMap> {
  const [firstDocument] = splitDocuments(text);
  const { documents, error } = readDocumentsAsKubectl(firstDocument?.text ?? "");
  const [config] = documents;
  // Unlike a manifest, a kubeconfig may omit `kind`, so report an error only if nothing was parsed.
  if (config === undefined) return error === undefined ? { value: new Map() } : { problem: "is not valid YAML" };
  if (!isMap(config)) return { problem: "is not a map" };
  const kind = stringAt(config, "kind") || "Config";
  const version = stringAt(config, "apiVersion") || "v1";
  return kind === "Config" && version === "v1"
    ? { value: config }
    : { problem: `is a ${kind} of ${version}, not a Config of v1` };
}

function parseEntries(config: ValueMap, file: string): ValueOrErrorMessage<KubeconfigFile> {
  const problems: string[] = [];
  const clusters = readNamedEntries(config, "cluster", problems).map(([name, body]) =>
    parseClusterEntry(name, body, file, problems),
  );
  const users = readNamedEntries(config, "user", problems).map(([name, body]) =>
    parseUserEntry(name, body, file, problems),
  );
  const contexts = readNamedEntries(config, "context", problems).map(([name, body]) =>
    parseContextEntry(name, body, file, problems),
  );
  const currentContext = valueAt(config, "current-context") ?? "";
  if (typeof currentContext !== "string") return { problem: "is malformed: current-context is not a string" };
  const [problem] = problems;
  if (problem !== undefined) return { problem: `is malformed: ${problem}` };
  return { value: { clusters, users, contexts, currentContext: currentContext || undefined } };
}

/** Returns the name and body of each entry in a kubeconfig list such as `clusters`. */
function readNamedEntries(
  config: Value,
  key: string,
  problems: string[],
): readonly (readonly [name: string, body: ValueMap])[] {
  const list = valueAt(config, `${key}s`) ?? [];
  if (!isList(list)) {
    problems.push(`${key}s is not a list`);
    return [];
  }
  const seenNames = new Set<string>();
  return list.map((item) => {
    const name = valueAt(item, "name") ?? "";
    const body = valueAt(item, key) ?? new Map<string, Value>();
    if ((item !== null && !isMap(item)) || typeof name !== "string" || !isMap(body)) {
      problems.push(`${key}s holds something else than named entries`);
      return ["", new Map()];
    }
    if (seenNames.has(name)) problems.push(`${key} "${name}" is defined twice`);
    seenNames.add(name);
    return [name, body];
  });
}

/** Parses a kubeconfig cluster entry, appending any validation errors to `problems`. */
export function parseClusterEntry(name: string, body: ValueMap, file: string, problems: string[]): ClusterEntry {
  const folder = path.dirname(file);
  const readers = createFieldReaders(body, folder, `cluster "${name}"`, problems);
  const execExtension = readers
    .readList("extensions")
    .find((item) => stringAt(item, "name") === "client.authentication.k8s.io/exec");
  return {
    name,
    file,
    identity: fingerprintEntry(body, folder),
    server: readers.readString("server"),
    tlsServerName: readers.readString("tls-server-name"),
    insecure: readers.readBoolean("insecure-skip-tls-verify"),
    authorityFile: readers.readPath("certificate-authority"),
    authorityData: readers.readBase64("certificate-authority-data"),
    proxyUrl: readers.readString("proxy-url"),
    compress: !readers.readBoolean("disable-compression"),
    pluginConfig: valueAt(execExtension, "extension"),
  };
}

export function parseUserEntry(name: string, body: ValueMap, file: string, problems: string[]): UserEntry {
  const folder = path.dirname(file);
  const readers = createFieldReaders(body, folder, `user "${name}"`, problems);
  const authProviderBody = readers.readMap("auth-provider");
  const providerReaders =
    authProviderBody && createFieldReaders(authProviderBody, folder, `auth-provider of user "${name}"`, problems);
  const providerConfig = providerReaders?.readMap("config") ?? new Map<string, Value>();
  const configReaders = createFieldReaders(providerConfig, folder, `auth-provider of user "${name}"`, problems);
  const execBody = readers.readMap("exec");
  return {
    name,
    file,
    identity: fingerprintEntry(body, folder),
    certificateFile: readers.readPath("client-certificate"),
    certificateData: readers.readBase64("client-certificate-data"),
    keyFile: readers.readPath("client-key"),
    keyData: readers.readBase64("client-key-data"),
    token: readers.readString("token"),
    tokenFile: readers.readPath("tokenFile"),
    username: readers.readString("username"),
    password: readers.readString("password"),
    as: readers.readString("as"),
    asUid: readers.readString("as-uid"),
    asGroups: readers.readStrings("as-groups"),
    asExtra: parseImpersonationExtra(readers.readMap("as-user-extra"), name, problems),
    authProvider: providerReaders && {
      name: providerReaders.readString("name"),
      config: new Map([...providerConfig.keys()].map((key) => [key, configReaders.readString(key)])),
    },
    exec: execBody && parseExecSpec(execBody, folder, name, problems),
  };
}

function parseContextEntry(name: string, body: ValueMap, file: string, problems: string[]): ContextEntry {
  const readers = createFieldReaders(body, path.dirname(file), `context "${name}"`, problems);
  return {
    name,
    file,
    cluster: readers.readString("cluster"),
    user: readers.readString("user"),
    namespace: readers.readString("namespace"),
  };
}

function fingerprintEntry(body: ValueMap, folder: string): string {
  return `${folder}\n${printJson(body)}`;
}

function parseExecSpec(body: ValueMap, folder: string, userName: string, problems: string[]): ExecSpec {
  const readers = createFieldReaders(body, folder, `exec of user "${userName}"`, problems);
  const command = readers.readString("command");
  const env = readers.readList("env").map((item) => {
    const variableReaders = createFieldReaders(
      isMap(item) ? item : new Map(),
      folder,
      `exec env of user "${userName}"`,
      problems,
    );
    return [variableReaders.readString("name"), variableReaders.readString("value")] as const;
  });
  return {
    apiVersion: readers.readString("apiVersion"),
    command: command.includes(path.sep) || command.includes("/") ? path.resolve(folder, command) : command,
    args: readers.readStrings("args"),
    env,
    installHint: readers.readString("installHint"),
    provideClusterInfo: readers.readBoolean("provideClusterInfo"),
    interactiveMode: readers.readString("interactiveMode"),
  };
}

function parseImpersonationExtra(
  body: ValueMap | undefined,
  userName: string,
  problems: string[],
): UserEntry["asExtra"] {
  if (body === undefined) return [];
  const readers = createFieldReaders(body, "", `as-user-extra of user "${userName}"`, problems);
  return [...body.keys()].map((key) => [key, readers.readStrings(key)]);
}

/**
 * Creates typed field readers. A field of the wrong type reads as absent and adds an error that never quotes the value.
 */
function createFieldReaders(
  body: ValueMap,
  folder: string,
  entryLabel: string,
  problems: string[],
): {
  readonly readString: (key: string) => string;
  readonly readBoolean: (key: string) => boolean;
  readonly readList: (key: string) => readonly Value[];
  readonly readMap: (key: string) => ValueMap | undefined;
  readonly readStrings: (key: string) => readonly string[];
  readonly readPath: (key: string) => string;
  readonly readBase64: (key: string) => string;
} {
  function readFieldOfType<T extends Value>(
    key: string,
    hasExpectedType: (value: Value | undefined) => value is T,
    expectedType: string,
  ): T | undefined {
    const value = valueAt(body, key);
    if (hasExpectedType(value)) return value;
    if (value !== undefined && value !== null) problems.push(`${key} of ${entryLabel} is not ${expectedType}`);
    return undefined;
  }
  const readString = (key: string): string => readFieldOfType(key, isString, "a string") ?? "";
  const readList = (key: string): readonly Value[] => readFieldOfType(key, isList, "a list") ?? [];
  return {
    readString,
    readList,
    readBoolean: (key) => readFieldOfType(key, isBoolean, "true or false") ?? false,
    readMap: (key) => readFieldOfType(key, isMap, "a map"),
    readStrings: (key) =>
      readList(key).map((item) => {
        if (typeof item !== "string" && item !== null)
          problems.push(`${key} of ${entryLabel} holds something else than strings`);
        return typeof item === "string" ? item : "";
      }),
    readPath: (key) => {
      const file = readString(key);
      return file === "" ? "" : path.resolve(folder, file);
    },
    readBase64: (key) => {
      const base64Text = readString(key).replace(/[\r\n]/g, "");
      if (base64Text.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(base64Text))
        problems.push(`${key} of ${entryLabel} is not base64`);
      return base64Text;
    },
  };
}

function isString(value: Value | undefined): value is string {
  return typeof value === "string";
}

function isBoolean(value: Value | undefined): value is boolean {
  return typeof value === "boolean";
}
