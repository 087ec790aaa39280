/**
 * Keeps a search of all kinds from filling the audit log with refused requests. After the first refusal, it sends only
 * the lists that the user's roles allow. If the roles cannot be read, it tries until three lists were refused
 * cluster-wide, and three in each namespace.
 */
import { setMaxListeners } from "node:events";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { createSemaphore } from "../async/semaphore.ts";
import { type BoundRoleReader, createBoundRoleReader } from "./boundRoles.ts";
import type { ApiServerConnection } from "./connection.ts";
import type { ApiAnswer } from "./model.ts";
import type { ListableKind } from "./schemas/discovery.ts";

export interface ListGate {
  /** Calls `send`, unless the list would probably be refused. Returns undefined in that case. */
  pass(kind: ListableKind, namespace: string | undefined, send: SendList): Promise<ApiAnswer | undefined>;
  hasRefusal(): boolean;
}

type SendList = () => Promise<ApiAnswer>;
type RefusalLimit = (send: SendList) => Promise<ApiAnswer | undefined>;

const maxRefusalsPerScope = 3;

export function createListGate(connection: Pick<ApiServerConnection, "get">): ListGate {
  const limitsByNamespace = new Map<string | undefined, RefusalLimit>();
  const allowedLists: { readonly kind: ListableKind; readonly namespace: string | undefined }[] = [];
  let rolesAllowList: BoundRoleReader | undefined;
  let areRolesComplete: Promise<boolean> | undefined;

  /**
   * Whether the bound roles account for every list that the server has allowed. If not, the user has further
   * permissions, such as through a group, and the roles cannot rule out a list.
   */
  async function explainsAllowedLists(allowsList: BoundRoleReader): Promise<boolean> {
    const answers = await Promise.all(allowedLists.map(({ kind, namespace }) => allowsList(kind, namespace)));
    return answers.length > 0 && answers.every((isAllowed) => isAllowed === true);
  }

  return {
    hasRefusal: () => rolesAllowList !== undefined,
    async pass(kind, namespace, send) {
      if (rolesAllowList !== undefined) {
        if (await rolesAllowList(kind, namespace)) return send();
        areRolesComplete ??= explainsAllowedLists(rolesAllowList);
        if (await areRolesComplete) return undefined;
      }
      const limit = getOrCompute(limitsByNamespace, namespace, createRefusalLimit);
      const answer = await limit(send);
      if (answer?.state === "denied") rolesAllowList ??= createBoundRoleReader(connection, answer.message);
      if (answer?.state === "ok") allowedLists.push({ kind, namespace });
      return answer;
    },
  };
}

/**
 * Creates a limiter that stops sending requests after `maxRefusalsPerScope` of them were forbidden. A forbidden request
 * never releases its semaphore slot, so that concurrent requests cannot exceed the limit either.
 */
function createRefusalLimit(): RefusalLimit {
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
