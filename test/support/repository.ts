/** A Git repository in a temporary folder, isolated from the user's Git configuration. */
import { execFileSync } from "node:child_process";
import { folderWith } from "./folder.ts";

export interface Repository {
  readonly root: string;
  readonly write: (name: string, text: string, mode?: number) => string;
  /** Runs git there and returns its output. */
  git(...args: readonly string[]): string;
  /** Commits all files, by default with the present date. */
  commit(date?: string): void;
}

export function repositoryWith(files: Readonly<Record<string, string>> = {}): Repository {
  return repositoryIn(folderWith(files));
}

/** Programs that a test later prepends to PATH must not affect its own commits. */
const { PATH } = process.env;

/** Turns the folder into a repository, with its files as the first commit. */
export function repositoryIn({ root, write }: Pick<Repository, "root" | "write">, firstDate?: string): Repository {
  const env = { ...process.env, PATH, GIT_CONFIG_GLOBAL: "/dev/null", GIT_CONFIG_SYSTEM: "/dev/null" };
  const runGit = (args: readonly string[], variables = {}): string =>
    execFileSync("git", [...args], { cwd: root, env: { ...env, ...variables }, encoding: "utf8" });
  const git = (...args: readonly string[]): string => runGit(args);
  const as = ["-c", "user.name=Tester", "-c", "user.email=tester@example.org"];
  // Copying the sample hooks, and removing them later, would cost more than the rest of `init`.
  git("init", "--quiet", "--initial-branch=main", "--template=");
  const repository = {
    root,
    write,
    git,
    commit(date?: string) {
      git("add", "--all");
      runGit(
        [...as, "-c", "maintenance.auto=false", "commit", "--quiet", "--allow-empty", "--no-verify", "-m", "a change"],
        date === undefined ? {} : { GIT_AUTHOR_DATE: date, GIT_COMMITTER_DATE: date },
      );
    },
  };
  repository.commit(firstDate);
  return repository;
}
