/**
 * Keeps a search of many kinds from filling the audit log with refused requests. After the first refusal, it sends only
 * the lists that the server says are allowed. Where it does not say, they are tried until too many were refused.
 */
import { setMaxListeners } from "node:events";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { createSemaphore } from "../async/semaphore.ts";
import type { ApiServerConnection } from "./connection.ts";
import { createListPermissionReader, type ListedKind } from "./listPermissions.ts";
import type { ApiAnswer } from "./model.ts";

export interface ListGate {
  /** Calls `send`, unless the list would probably be refused. Returns undefined in that case. */
  pass(kind: ListedKind, namespace: string | undefined, send: SendList): Promise<ApiAnswer | undefined>;
  hasRefusal(): boolean;
  /** Whether nothing has been refused yet, or else whether one of the user's rules allows the list. */
  isGranted(kind: ListedKind, namespace: string | undefined): Promise<boolean>;
}

type SendList = () => Promise<ApiAnswer>;
type RefusalLimit = (send: SendList) => Promise<ApiAnswer | undefined>;

/** `maxRefusalsPerScope` counts for the whole cluster, and again for each namespace. */
export function createListGate(connection: Pick<ApiServerConnection, "send">, maxRefusalsPerScope: number): ListGate {
  const limitsByNamespace = new Map<string | undefined, RefusalLimit>();
  const { mayList, hasRule } = createListPermissionReader(connection);
  let hasRefusal = false;

  return {
    hasRefusal: () => hasRefusal,
    isGranted: async (kind, namespace) => !hasRefusal || hasRule(kind, namespace),
    async pass(kind, namespace, send) {
      const isAllowed = hasRefusal ? await mayList(kind, namespace) : undefined;
      if (isAllowed !== undefined) return isAllowed ? send() : undefined;
      const limit = getOrCompute(limitsByNamespace, namespace, () => createRefusalLimit(maxRefusalsPerScope));
      const answer = await limit(send);
      hasRefusal ||= answer?.state === "denied";
      return answer;
    },
  };
}

/**
 * Creates a limiter that stops sending requests after `maxRefusalsPerScope` of them were forbidden. A forbidden request
 * never releases its semaphore slot, so that concurrent requests cannot exceed the limit either.
 */
function createRefusalLimit(maxRefusalsPerScope: number): RefusalLimit {
  const slots = createSemaphore(maxRefusalsPerScope);
  const exhaustion = new AbortController();
  setMaxListeners(0, exhaustion.signal);
  let refusalCount = 0;
  return async (send) => {
    const releaseSlot = await slots.acquire(exhaustion.signal);
    if (releaseSlot === undefined) return undefined;
    const answer = await send();
    if (answer.state !== "denied") releaseSlot();
    else if (++refusalCount === maxRefusalsPerScope) exhaustion.abort();
    return answer;
  };
}
