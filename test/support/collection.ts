/** A connection to one collection of ConfigMaps, answered as an API server does: GET, paged LIST, watch. */
import type { ApiServerConnection } from "../../server/io/cluster/connection.ts";
import type { ApiAnswer } from "../../server/io/cluster/model.ts";
import type { RestLocation } from "../../server/io/cluster/restLocation.ts";
import { parseJson } from "../../shared/fieldpath/json.ts";

export interface Collection {
  readonly connection: ApiServerConnection;
  /** Requests below the collection, in order, without its path. */
  readonly requests: readonly string[];
  maxAtOnce(): number;
  put(name: string, data?: string): void;
  remove(name: string): void;
  /** What requests of these verbs fail with from now on. */
  fail(verbs: Partial<Record<Verb, ApiAnswer | undefined>>): void;
  /** Expires the continue token this many times. */
  forgetPages(times: number): void;
  /** Sends a bookmark with the current resourceVersion to all watches. */
  bookmark(): void;
  /** Ends all watches, by closing them or by expiring their resourceVersion. */
  endWatches(how: "closed" | "expired"): void;
  watches(): number;
  /** The REST path of the object with this name. */
  place(name: string): RestLocation;
}

type Verb = "get" | "list" | "watch";
type Failure = Exclude<ApiAnswer, { readonly state: "ok" }>;

const path = "/api/v1/namespaces/shop/configmaps";

/** `waitMs`: how long a GET or a LIST takes. `refusesStreamingLists`: as Kubernetes 1.34 does with an old etcd. */
export function startCollection(count: number, waitMs = 0, refusesStreamingLists = false): Collection {
  const objects = new Map<string, { version: number; data: string }>();
  const requests: string[] = [];
  const open = new Set<{ readonly name: string | undefined; send(line: object): void; end(): void }>();
  const failures: Partial<Record<Verb, Failure>> = {};
  let version = 1000;
  let forgotten = 0;
  let oldest = 0;
  let now = 0;
  let max = 0;
  const history: { readonly version: number; readonly name: string; readonly line: object }[] = [];

  const objectOf = (name: string, kind = true): object => {
    const found = objects.get(name);
    return {
      ...(kind && { apiVersion: "v1", kind: "ConfigMap" }),
      metadata: { name, namespace: "shop", uid: `uid-${name}`, resourceVersion: String(found?.version ?? version) },
      data: { is: found?.data ?? "" },
    };
  };
  const got = (body: object): ApiAnswer => ({ state: "ok", body: parseJson(JSON.stringify(body)).value });

  function tell(type: string, name: string): void {
    const line = { type, object: objectOf(name) };
    history.push({ version, name, line });
    for (const watch of open) if (watch.name === undefined || watch.name === name) watch.send(line);
  }

  function list(query: URLSearchParams): ApiAnswer {
    if (failures.list !== undefined) return failures.list;
    const start = query.get("continue") ?? "";
    if (start !== "" && forgotten > 0) {
      forgotten--;
      return { state: "unreachable", status: 410, message: "The provided continue parameter is too old" };
    }
    const names = [...objects.keys()].sort().filter((name) => name >= start);
    const limit = Number(query.get("limit") ?? names.length);
    const rest = names.slice(limit);
    return got({
      apiVersion: "v1",
      kind: "ConfigMapList",
      metadata: {
        resourceVersion: String(version),
        ...(rest.length > 0 && { continue: rest[0], remainingItemCount: rest.length }),
      },
      items: names.slice(0, limit).map((name) => objectOf(name, false)),
    });
  }

  for (let index = 0; index < count; index++)
    objects.set(`cm-${String(index).padStart(4, "0")}`, { version: ++version, data: "" });

  const connection: ApiServerConnection = {
    async get(asked, signal) {
      requests.push(asked.slice(path.length));
      max = Math.max(max, ++now);
      await new Promise((resolve) => setTimeout(resolve, waitMs));
      now--;
      if (signal.aborted) return { state: "unreachable", message: "No longer asked for" };
      const url = new URL(asked, "http://server");
      if (url.pathname === path) return list(url.searchParams);
      const name = decodeURIComponent(url.pathname.slice(path.length + 1));
      if (failures.get !== undefined) return failures.get;
      return objects.has(name)
        ? got(objectOf(name))
        : { state: "notFound", name, message: `configmaps "${name}" not found` };
    },
    send: () => Promise.reject(new Error("only reads are expected")),
    streamWatch(asked, onLine, signal) {
      requests.push(asked.slice(path.length));
      const { searchParams } = new URL(asked, "http://server");
      if (failures.watch !== undefined) return Promise.resolve(failures.watch);
      const from = searchParams.get("resourceVersion");
      // A server whose etcd sends no progress notifications cannot start a watch at the most recent state.
      if (from === null)
        return Promise.resolve({ state: "unreachable", status: 504, message: "Too large resource version" });
      const name = searchParams.get("fieldSelector")?.replace("metadata.name=", "");
      if (from !== "0" && Number(from) < oldest)
        return Promise.resolve({ state: "unreachable", status: 410, message: "too old resource version" });
      return new Promise((resolve) => {
        const send = (line: object): void => onLine(JSON.stringify(line));
        const watch = { name, send, end: () => resolve({ state: "ok", body: null }) };
        open.add(watch);
        signal.addEventListener("abort", () => {
          open.delete(watch);
          resolve({ state: "unreachable", message: "No longer asked for" });
        });
        queueMicrotask(() => {
          if (from === "0" && refusesStreamingLists && searchParams.has("allowWatchBookmarks")) {
            send({ type: "ERROR", object: { kind: "Status", code: 500, reason: "InternalError" } });
          } else if (from === "0") {
            for (const each of objects.keys())
              if (name === undefined || each === name) send({ type: "ADDED", object: objectOf(each) });
          } else {
            for (const event of history)
              if (event.version > Number(from) && (name === undefined || name === event.name)) send(event.line);
          }
        });
      });
    },
    resetBackoff: () => undefined,
    close: () => undefined,
  };

  return {
    connection,
    requests,
    maxAtOnce: () => max,
    put(name, data = "") {
      const type = objects.has(name) ? "MODIFIED" : "ADDED";
      objects.set(name, { version: ++version, data });
      tell(type, name);
    },
    remove(name) {
      objects.delete(name);
      version++;
      tell("DELETED", name);
    },
    fail: (verbs) => void Object.assign(failures, verbs),
    forgetPages(times) {
      forgotten = times;
    },
    bookmark() {
      const object = {
        kind: "ConfigMap",
        apiVersion: "v1",
        metadata: { resourceVersion: String(version), creationTimestamp: null },
      };
      for (const watch of open) watch.send({ type: "BOOKMARK", object });
    },
    endWatches(how) {
      if (how === "expired") oldest = version + 1;
      for (const watch of [...open]) {
        open.delete(watch);
        if (how === "expired") watch.send({ type: "ERROR", object: { kind: "Status", code: 410, reason: "Expired" } });
        watch.end();
      }
      if (how === "expired") version++;
    },
    watches: () => open.size,
    place: (name) => ({
      key: { apiVersion: "v1", kind: "ConfigMap", namespace: "shop", name },
      resource: "configmaps",
      collectionPath: path,
      source: { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false },
    }),
  };
}
