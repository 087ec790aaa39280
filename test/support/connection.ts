/** A fake connection: serves configured responses and records requests. */
import type { ApiServerConnection } from "../../server/io/cluster/connection.ts";
import type { ApiAnswer, ApiRequest } from "../../server/io/cluster/model.ts";
import { parseJson } from "../../shared/fieldpath/json.ts";

export interface FakeConnection extends ApiServerConnection {
  /** The requested paths, in order. */
  readonly requests: string[];
  /** Sets a path's response: an object as its JSON, or a state. */
  answer(path: string, answer: object): void;
}

export function fakeConnection(answers: Readonly<Record<string, object>> = {}): FakeConnection {
  const known = new Map(Object.entries(answers));
  const requests: string[] = [];
  const send = async ({ path, parse }: ApiRequest): Promise<ApiAnswer> => {
    requests.push(path);
    const answer = known.get(path) ?? { state: "notFound", name: undefined, message: "404 page not found" };
    if ("state" in answer) return answer as ApiAnswer;
    const text = JSON.stringify(answer);
    return { state: "ok", body: (parse?.(text, Number.POSITIVE_INFINITY) ?? parseJson(text)).value };
  };
  return {
    requests,
    answer: (path, answer) => void known.set(path, answer),
    get: (path) => send({ path }),
    send,
    streamWatch: (path) => send({ path }),
    resetBackoff: () => undefined,
    close: () => undefined,
  };
}
