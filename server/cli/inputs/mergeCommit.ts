/**
 * Finds the commit to compare with when CI has checked out a merge commit. GitHub, and GitLab with merged results
 * pipelines, check out a merge of the pull request into the newest commit of its target branch. The base commit that
 * they report can be older, and comparing with it would count other people's commits as part of the change.
 */
import { findLocalGit, readRegularFile } from "../../io/files/public.ts";

const maxEventBytes = 16 * 1024 * 1024;

/**
 * Returns the first parent of HEAD if HEAD is the CI system's merge of a pull request and `ref` is that pull request's
 * base commit. Otherwise returns undefined, so that `ref` is used as given.
 */
export async function findMergeTarget(root: string, ref: string, env: NodeJS.ProcessEnv): Promise<string | undefined> {
  if (!/^[\da-f]{40,64}$/.test(ref)) return undefined;
  const git = findLocalGit(root, { roots: [root], env, maxMs: 30_000, maxBytes: maxEventBytes });
  const commit = (await git?.(["cat-file", "--batch"], "HEAD\n"))?.toString() ?? "";
  const [, head, target, source] =
    /^(\w+) commit \d+\ntree \w+\nparent (\w+)\nparent (\w+)\nauthor /.exec(commit) ?? [];
  if (target === undefined || target === ref) return undefined;
  if (env.CI_COMMIT_SHA === head && ["merged_result", "merge_train"].includes(env.CI_MERGE_REQUEST_EVENT_TYPE ?? ""))
    return ref === env.CI_MERGE_REQUEST_DIFF_BASE_SHA ? target : undefined;
  // For a `pull_request_target` event, GitHub's environment variables describe the target branch. Only the commit
  // message that GitHub generates then shows that the merge commit was checked out.
  const isGithubMerge =
    (env.GITHUB_SHA === head &&
      (env.GITHUB_EVENT_NAME === "pull_request" || /^refs\/pull\/\d+\/merge$/.test(env.GITHUB_REF ?? ""))) ||
    (env.GITHUB_ACTIONS === "true" && commit.includes(`\n\nMerge ${source} into `));
  return isGithubMerge && ((await readPullRequestBase(env.GITHUB_EVENT_PATH)) ?? ref) === ref ? target : undefined;
}

async function readPullRequestBase(eventFile: string | undefined): Promise<unknown> {
  try {
    return eventFile
      ? JSON.parse((await readRegularFile(eventFile, maxEventBytes)).toString()).pull_request.base.sha
      : undefined;
  } catch {
    return undefined;
  }
}
