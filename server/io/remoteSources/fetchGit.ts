/**
 * Fetches one commit with the user's own git into a bare repository. Nothing is checked out, so no hook, filter or
 * submodule runs.
 */
import os from "node:os";
import path from "node:path";
import { listGitSafetySettings, toGitConfigArgs, withoutGitHookVariables } from "../../../shared/gitSafety.ts";
import { findProgramOutsideRoots, removeWorkspaceFromPath } from "../files/programs/findProgram.ts";
import type { SourceAddress } from "./address.ts";
import { FetchError, parseFetchToolError } from "./fetchError.ts";
import { type FetchContext, type FetchResult, runFetchProgram, toSafeFileName } from "./fetcher.ts";
import { findTagInRange } from "./gitTags.ts";
import { type GitRunner, writeCommitFiles } from "./gitTree.ts";

/**
 * Git settings for every command. `fetch.unpackLimit=1` keeps the download in one pack file, so that the file size
 * limit applies to it.
 */
const gitConfigOverrides = [
  ...listGitSafetySettings(os.devNull),
  "gc.auto=0",
  "maintenance.auto=false",
  "fetch.unpackLimit=1",
];

export async function fetchGit(address: SourceAddress, context: FetchContext): Promise<FetchResult> {
  const remote = address.scpForm ?? address.url.href;
  const git = createGitRunner(remote, context);
  await git(["init", "--quiet", "--bare", "--template="]);
  const { version, rangeOf } = address;
  const tag = rangeOf && (await findTagInRange(git, remote, address));
  // If no tag is in the range, Argo CD treats the range's text as a ref name, such as the branch 1.x.
  if (rangeOf !== undefined && tag === undefined && !(rangeOf === "argo" && /^\w[\w.+-]*$/.test(version)))
    throw new FetchError("no tag is in this range", "Correct the range, or push the tag");
  const revision = await fetchRevision(git, remote, tag === undefined ? version || "HEAD" : `refs/tags/${tag}`);
  const commit = await git(["rev-parse", "--verify", `${revision}^{commit}`]).then(
    (output) => output.toString().trim(),
    () => Promise.reject(new FetchError("the repository has no such commit", "Correct the ref")),
  );
  const name = toSafeFileName(address.url);
  const bytes = await writeCommitFiles(git, commit, path.join(context.destination, name), context.limits.git);
  return { name, digest: commit, resolved: tag ?? commit, bytes };
}

/** Fetches a ref or commit, and returns the revision name by which the local repository knows it. */
async function fetchRevision(git: GitRunner, remote: string, ref: string): Promise<string> {
  // With `--quiet`, Git would not report a redirect.
  const fetchArgs = ["fetch", "--no-progress", "--no-tags", "--no-recurse-submodules"];
  try {
    await git([...fetchArgs, "--depth=1", "--", remote, ref]);
  } catch (error) {
    // Retry without `--depth`: a static file server does not support shallow fetches, and an abbreviated commit can
    // only be found in the full history.
    if (!(error instanceof FetchError) || !/shallow|remote ref|unadvertised|not our ref/.test(error.message))
      throw error;
    if (/^[\da-f]{7,40}$/.test(ref)) {
      await git([...fetchArgs, "--", remote, "refs/heads/*:refs/heads/*", "refs/tags/*:refs/tags/*"]);
      return ref;
    }
    await git([...fetchArgs, "--", remote, ref]);
  }
  return "FETCH_HEAD";
}

function createGitRunner(remote: string, context: FetchContext): GitRunner {
  const gitPath = findProgramOutsideRoots("git", context.roots, context.env);
  if (gitPath === undefined) throw new FetchError("git was not found in PATH", "Install Git");
  const env = {
    ...withoutGitHookVariables(context.env),
    PATH: removeWorkspaceFromPath(context.roots, context.env),
    GIT_DIR: path.join(context.scratch, "repository"),
    GIT_ALLOW_PROTOCOL: "https:http:ssh:git",
    GIT_TERMINAL_PROMPT: "0",
    GCM_INTERACTIVE: "never",
    LC_ALL: "C",
  };
  return async (args, options) => {
    const result = await runFetchProgram(gitPath, [...toGitConfigArgs(gitConfigOverrides), ...args], context, {
      env,
      ...options,
    });
    const [, redirectHost] =
      /^warning: redirecting to https?:\/\/(?:[^/@\s]{1,500}@)?([^/\s]{1,260})/m.exec(result.stderr) ?? [];
    if (redirectHost !== undefined && !remote.includes(`//${redirectHost}/`)) context.onRedirect?.(redirectHost);
    if (result.exitCode === 0) return result.output;
    throw parseFetchToolError(result.stderr, `Log in so that "git ls-remote ${remote}" works without a prompt`);
  };
}
