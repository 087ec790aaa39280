/** How the client and the server both run Git, so that a repository cannot make it start programs or downloads. */

type Environment = Readonly<Record<string, string | undefined>>;

/** Lists the settings for every git command, which keep it from starting other programs. */
export function listGitSafetySettings(nullDevice: string): readonly string[] {
  return [`core.hooksPath=${nullDevice}`, "core.fsmonitor=false"];
}

const gitHookVariablePattern =
  /^GIT_(?:DIR|WORK_TREE|INDEX_FILE|COMMON_DIR|NAMESPACE|PREFIX|SHALLOW_FILE|GRAFT_FILE|QUARANTINE_PATH|OBJECT_DIRECTORY|ALTERNATE_OBJECT_DIRECTORIES)$/;

/** Removes the variables that Git sets for its hooks. If inherited, they would point git at the hook's repository. */
export function withoutGitHookVariables(env: Environment): Environment {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !gitHookVariablePattern.test(name)));
}

export function toGitConfigArgs(settings: readonly string[]): readonly string[] {
  return settings.flatMap((setting) => ["-c", setting]);
}

/** The environment for reading a local repository: git writes no lock and uses no transport. */
export function toOfflineGitEnvironment(env: Environment): Environment {
  return {
    ...withoutGitHookVariables(env),
    GIT_OPTIONAL_LOCKS: "0",
    // A partial clone would fetch missing objects from a remote that the workspace names.
    GIT_NO_LAZY_FETCH: "1",
    GIT_ALLOW_PROTOCOL: "none",
  };
}
