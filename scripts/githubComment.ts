/**
 * Keeps the Action's report in one comment of a pull request. `scripts/githubAction.sh` runs its bundle with the
 * report's path. Invariant: only a comment that the token's own account wrote, and that starts with this check's
 * marker, is edited.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";

interface IssueComment {
  readonly id: number;
  readonly body?: string;
  readonly user?: { readonly login: string } | null;
}

const {
  GITHUB_API_URL,
  GITHUB_GRAPHQL_URL,
  GITHUB_REPOSITORY,
  PULL_REQUEST,
  COMMENT_KEY = "",
  CHECK_STATUS,
  GH_TOKEN,
} = process.env;
const issuesUrl = `${GITHUB_API_URL}/repos/${GITHUB_REPOSITORY}/issues`;
const marker = `<!-- kubectl-ownership ${createHash("sha256").update(COMMENT_KEY).digest("hex").slice(0, 16)} -->`;
/** The last line of the Markdown report if it has nothing for a reviewer. */
const emptyPlanEnding = "\n<!-- kubectl-ownership: empty plan -->\n";
const pageSize = 100;
const maxPages = 100;
const timeoutMs = 30_000;

async function request<Answer>(method: string, url: string, body?: object): Promise<Answer> {
  const response = await fetch(url, {
    method,
    headers: {
      Authorization: `Bearer ${GH_TOKEN}`,
      Accept: "application/vnd.github+json",
      "Content-Type": "application/json",
    },
    ...(body && { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(timeoutMs),
  });
  if (!response.ok) throw new Error(`GitHub answered HTTP ${response.status}${await adviseOn(response)}`);
  return (await response.json()) as Answer;
}

/** A rate limit is a 403 or a 429. GitHub's secondary one may have no header, and shows only in the message. */
async function adviseOn(refusal: Response): Promise<string> {
  const { status, headers } = refusal;
  const hasLimitHeader = headers.get("x-ratelimit-remaining") === "0" || headers.has("retry-after");
  if (status === 429 || (status === 403 && (hasLimitHeader || /rate limit/i.test(await refusal.text()))))
    return ". The token has reached its rate limit: run the job again later";
  return [401, 403, 404].includes(status)
    ? ". The token needs pull-requests: write, which it lacks in a fork's run"
    : "";
}

/**
 * The REST API names only the account of a personal token. GraphQL also names that of an app, such as the workflow's
 * own.
 */
async function findOwnLogin(): Promise<string> {
  const user = await request<{ login: string }>("GET", `${GITHUB_API_URL}/user`).catch(() => undefined);
  if (user !== undefined) return user.login;
  const answer = await request<{ data?: { viewer?: { login: string } } }>("POST", `${GITHUB_GRAPHQL_URL}`, {
    query: "{ viewer { login } }",
  }).catch(() => undefined);
  return `${(answer?.data?.viewer?.login ?? "github-actions").replace(/\[bot\]$/, "")}[bot]`;
}

async function findOwnComment(): Promise<IssueComment | undefined> {
  const login = await findOwnLogin();
  for (let page = 1; page <= maxPages; page++) {
    const comments = await request<IssueComment[]>(
      "GET",
      `${issuesUrl}/${PULL_REQUEST}/comments?per_page=${pageSize}&page=${page}`,
    );
    const ownComment = comments.find(({ body, user }) => user?.login === login && body?.startsWith(marker));
    if (ownComment !== undefined || comments.length < pageSize) return ownComment;
  }
  return undefined;
}

async function publishReport(file: string): Promise<void> {
  const report = readFileSync(file, "utf8");
  const body = `${marker}\n${report}`;
  const comment = await findOwnComment();
  // An older comment is updated for an empty plan too, or it would go on announcing changes.
  if (comment !== undefined) await request("PATCH", `${issuesUrl}/comments/${Number(comment.id)}`, { body });
  else if (CHECK_STATUS !== "0" || !report.endsWith(emptyPlanEnding))
    await request("POST", `${issuesUrl}/${PULL_REQUEST}/comments`, { body });
}

publishReport(process.argv[2] ?? "").catch((error: unknown) => {
  const [reason] = (error instanceof Error ? error.message : String(error)).split(/[\r\n]/);
  console.log(`::warning::The comment was not posted or updated: ${reason}`);
});
