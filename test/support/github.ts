/** GitHub's API for the comments of pull request 7 in acme/shop, on loopback. */
import { text } from "node:stream/consumers";
import { startHttpServer } from "./remoteSources.ts";

export interface MockComment {
  readonly id: number;
  readonly user: { readonly login: string };
  body: string;
}

export interface MockGithub {
  readonly comments: MockComment[];
  /** The variables that a runner sets for this server. */
  readonly variables: Readonly<Record<string, string>>;
}

const loginsByToken: Readonly<Record<string, string>> = {
  workflow: "github-actions[bot]",
  app: "planner[bot]",
  personal: "ann",
  fork: "github-actions[bot]",
};

/** Each token is a key of `loginsByToken`. As on GitHub, a token that may write can edit anybody's comment. */
export async function startGithub(): Promise<MockGithub> {
  const comments: MockComment[] = [];
  const { url } = await startHttpServer(async (request, response) => {
    const login = loginsByToken[request.headers.authorization?.replace("Bearer ", "") ?? ""];
    const { pathname, searchParams } = new URL(request.url ?? "", "http://127.0.0.1");
    const route = `${request.method} ${pathname.replace("/repos/acme/shop/issues", "")}`;
    const { body } = JSON.parse((await text(request)) || "{}");
    const answer = (status: number, value: unknown = {}): unknown =>
      response.writeHead(status).end(JSON.stringify(value));
    if (login === undefined) return answer(401);
    if (route === "GET /user") return login.endsWith("[bot]") ? answer(403) : answer(200, { login });
    if (route === "POST /graphql") return answer(200, { data: { viewer: { login } } });
    if (route === "GET /7/comments") {
      const page = Number(searchParams.get("page") ?? 1);
      const pageSize = Math.min(100, Number(searchParams.get("per_page") ?? 30));
      return answer(200, comments.slice((page - 1) * pageSize, page * pageSize));
    }
    if (request.headers.authorization === "Bearer fork") return answer(403);
    if (route === "POST /7/comments")
      return answer(201, { id: comments.push({ id: comments.length + 1, user: { login }, body }) });
    const comment = comments.find(({ id }) => route === `PATCH /comments/${id}`);
    return comment === undefined ? answer(404) : answer(200, Object.assign(comment, { body }));
  });
  return {
    comments,
    variables: { GITHUB_API_URL: url, GITHUB_GRAPHQL_URL: `${url}/graphql`, GITHUB_REPOSITORY: "acme/shop" },
  };
}
