/** The contexts of the soak test: two that are selected in turn and one that never is, each behind its own proxy. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Asked, type FaultProxy, startFaultProxy } from "../cluster/faultProxy.ts";
import type { TestServer } from "../cluster/server.ts";
import { contexts, tokenOf } from "../cluster/users.ts";
import { type Namespace, namespaces } from "./objects.ts";

export interface Clusters {
  readonly kubeconfig: string;
  readonly proxies: Readonly<Record<Namespace, FaultProxy>>;
  /**
   * To be called before the language server is told of another context, and once it uses it: requests to other contexts
   * are counted as broken rules.
   */
  selecting(namespace: Namespace): void;
  selected(namespace: Namespace): void;
  /** Requests that should not have been sent. */
  broken(): { readonly unselected: readonly string[]; readonly writes: readonly string[] };
  /** The number of requests so far. */
  count(): number;
  close(): Promise<void>;
}

/** For requests that were under way when the context was left. */
const graceMs = 1_000;

export async function startClusters(server: TestServer, folder: string): Promise<Clusters> {
  const proxies = {
    east: await startFaultProxy(server),
    west: await startFaultProxy(server),
    never: await startFaultProxy(server),
  };
  const names = [...namespaces, "never"] as const;
  const kubeconfig = join(folder, "kubeconfig");
  const text = JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    "current-context": "never",
    clusters: names.map((name) => ({ name, cluster: proxies[name].cluster })),
    users: [{ name: "admin", user: { token: tokenOf(contexts.admin.user) } }],
    contexts: names.map((name) => ({ name, context: { cluster: name, user: "admin", namespace: name } })),
  });
  writeFileSync(kubeconfig, text);
  const windows: Record<Namespace, { readonly from: number; until: number }[]> = { east: [], west: [] };
  const now = (): number => performance.now();

  const isSelected = (namespace: Namespace, { at }: Asked): boolean =>
    windows[namespace].some(({ from, until }) => from <= at && at <= until);

  return {
    kubeconfig,
    proxies,
    selecting(namespace) {
      if (windows[namespace].at(-1)?.until === Number.POSITIVE_INFINITY) return;
      windows[namespace].push({ from: now(), until: Number.POSITIVE_INFINITY });
    },
    selected(namespace) {
      for (const other of namespaces) {
        const last = windows[other].at(-1);
        if (other !== namespace && last?.until === Number.POSITIVE_INFINITY) last.until = now() + graceMs;
      }
    },
    broken() {
      const unselected = namespaces.flatMap((namespace) =>
        proxies[namespace].requests.filter((asked) => !isSelected(namespace, asked)).map(printed(namespace)),
      );
      const all = names.flatMap((name) => proxies[name].requests.map((asked) => ({ name, asked })));
      const writes = all.filter(({ asked }) => !isHarmless(asked)).map(({ name, asked }) => printed(name)(asked));
      return { unselected: [...proxies.never.requests.map(printed("never")), ...unselected], writes };
    },
    count: () => names.reduce((sum, name) => sum + proxies[name].requests.length, 0),
    async close() {
      for (const name of names) await proxies[name].close();
    },
  };
}

function isHarmless({ method, path }: Asked): boolean {
  if (method === "PATCH") return /[?&]dryRun=All(&|$)/.test(path);
  return (
    method === "GET" ||
    (method === "POST" && /^\/apis\/authorization\.k8s\.io\/v1\/selfsubject(?:access|rules)reviews$/.test(path))
  );
}

const printed =
  (name: string) =>
  ({ at, method, path }: Asked): string =>
    `${name} at ${Math.round(at)} ms: ${method} ${path}`;
