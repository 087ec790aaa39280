/** Builds the environment variables for running Helm and kustomize in isolation. */
import os from "node:os";
import path from "node:path";

/**
 * Builds an environment with an empty PATH, `folder` as its home, no kubeconfig, and an unreachable proxy to block
 * network access.
 */
export function createIsolatedEnvironment(folder: string): NodeJS.ProcessEnv {
  const proxyVariables = ["HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY"].flatMap((name) => [name, name.toLowerCase()]);
  return {
    PATH: "",
    HOME: folder,
    TMPDIR: folder,
    KUBECONFIG: os.devNull,
    KUBERC: "off",
    // Helm and kustomize are short-lived Go programs: collecting garbage less often makes them a third faster.
    GOGC: "400",
    // Windows needs these variables to start a process.
    ...(process.env.SystemRoot !== undefined && {
      SystemRoot: process.env.SystemRoot,
      TEMP: folder,
      TMP: folder,
      USERPROFILE: folder,
    }),
    ...Object.fromEntries(proxyVariables.map((name) => [name, "http://127.0.0.1:9"])),
  };
}

const pathVariablePattern = /^(?:PATH|PATHEXT|HOME|USER|USERPROFILE|(?:LOCAL)?APPDATA)$/i;
const versionManagerPrefixes = /^(?:XDG|ASDF|MISE|AQUA|PROTO)_/;
const versionManagerSuffixes = /_(?:HOME|DIR|VERSION|CONFIG|FILE)$/;

/**
 * Builds the environment for a tool that runs through a wrapper, such as an asdf or mise shim. Adds the variables that
 * the wrapper needs to find its binary, and disables what they would expose: Git, plugins and Helm's logins.
 */
export function createWrapperEnvironment(folder: string, userEnv: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const inheritedVariables = Object.entries(userEnv).filter(
    ([name]) =>
      pathVariablePattern.test(name) || (versionManagerPrefixes.test(name) && versionManagerSuffixes.test(name)),
  );
  const emptyFolderVariables = [
    "HELM_CONFIG_HOME",
    "HELM_CACHE_HOME",
    "HELM_DATA_HOME",
    "DOCKER_CONFIG",
    "KUSTOMIZE_PLUGIN_HOME",
  ];
  return {
    ...createIsolatedEnvironment(folder),
    ...Object.fromEntries(inheritedVariables),
    ...Object.fromEntries(emptyFolderVariables.map((name) => [name, path.join(folder, ".empty")])),
    GIT_ALLOW_PROTOCOL: "none",
    HELM_NO_PLUGINS: "1",
    MISE_OFFLINE: "1",
  };
}
