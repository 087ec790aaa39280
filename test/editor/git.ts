/** Git for the workspaces of the launches, and for the suites that work in them. */
import { execFileSync } from "node:child_process";

export function runGit(cwd: string, ...args: readonly string[]): void {
  execFileSync("git", ["-c", "user.name=t", "-c", "user.email=t@example.test", ...args], { cwd });
}

/** Makes a folder a repository with one commit. */
export function commitAll(folder: string): void {
  runGit(folder, "init", "--quiet", "--initial-branch=main");
  runGit(folder, "add", ".");
  runGit(folder, "commit", "--quiet", "--message=First");
}

/** Adds a remote whose main branch is at the current commit. Nothing is sent. */
export function pretendPushed(folder: string, url: string): void {
  runGit(folder, "remote", "add", "origin", url);
  runGit(folder, "update-ref", "refs/remotes/origin/main", "HEAD");
}
