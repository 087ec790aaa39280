/** The environment variables of a render. */
import os from "node:os";
import path from "node:path";

/** No other program, no home folder, no kubeconfig, and a proxy that leads nowhere. */
export function createIsolatedEnvironment(folder: string): NodeJS.ProcessEnv {
  const proxies = ["HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY"].flatMap((name) => [name, name.toLowerCase()]);
  return {
    PATH: "",
    HOME: folder,
    TMPDIR: folder,
    KUBECONFIG: os.devNull,
    KUBERC: "off",
    // These programs are short-lived: collecting garbage less often makes them a third faster.
    GOGC: "400",
    // Windows needs these variables to start a process.
    ...(process.env.SystemRoot !== undefined && { SystemRoot: process.env.SystemRoot, TEMP: folder, TMP: folder, USERPROFILE: folder }),
    ...Object.fromEntries(proxies.map((name) => [name, "http://127.0.0.1:9"])),
  };
}

const locations = /^(?:PATH|PATHEXT|HOME|USER|USERPROFILE|(?:LOCAL)?APPDATA)$/i;
const managerPrefixes = /^(?:XDG|ASDF|MISE|AQUA|PROTO)_/;
const managerSuffixes = /_(?:HOME|DIR|VERSION|CONFIG|FILE)$/;

/** Adds what a wrapper needs to find its binary, and switches off what that exposes: Git, plugins and Helm's logins. */
export function createWrapperEnvironment(folder: string, userEnv: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const inherited = Object.entries(userEnv).filter(
    ([name]) => locations.test(name) || (managerPrefixes.test(name) && managerSuffixes.test(name)),
  );
  const emptied = ["HELM_CONFIG_HOME", "HELM_CACHE_HOME", "HELM_DATA_HOME", "DOCKER_CONFIG", "KUSTOMIZE_PLUGIN_HOME"];
  return {
    ...createIsolatedEnvironment(folder),
    ...Object.fromEntries(inherited),
    ...Object.fromEntries(emptied.map((name) => [name, path.join(folder, ".empty")])),
    GIT_ALLOW_PROTOCOL: "none",
    HELM_NO_PLUGINS: "1",
    MISE_OFFLINE: "1",
  };
}
