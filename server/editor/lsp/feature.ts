/** The context that the language server passes to each feature's request handlers. */
import type { CancellationToken, Connection } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import type { NotificationType, RequestType } from "../../../shared/messages.ts";
import type { Session } from "../session/model.ts";
import type { PlanStore } from "../store/planStore.ts";
import type { ClientAbilities } from "./abilities.ts";
import type { ContestedFields } from "./contestedFields.ts";

export interface LspHandlerContext {
  readonly connection: Connection;
  readonly clientAbilities: ClientAbilities;
  readonly contestedFields: ContestedFields;
  /** The open documents by URI. */
  readonly documents: ReadonlyMap<string, TextDocument>;
  /**
   * Runs `work` once the session has started. Returns `fallback` if the request is cancelled or fails; failures are
   * logged.
   */
  answer<T>(token: CancellationToken | undefined, fallback: T, work: (session: Session) => Promise<T>): Promise<T>;
  /**
   * Like `answer`, for work that nobody waits for. Work starts in call order, so notifications are handled in order.
   */
  enqueue(work: (session: Session) => unknown): void;
  /** Subscribes the client to notifications for this document, sent when its live data changes without an edit. */
  subscribeToLiveChanges(uri: string): void;
}

export function handleRequest<Params, Result>(
  { connection, answer }: LspHandlerContext,
  method: RequestType<Params, Result>,
  fallback: NoInfer<Result>,
  handler: (session: Session, params: Params, token: CancellationToken) => Promise<NoInfer<Result>>,
): void {
  connection.onRequest(method, (params: Params, token: CancellationToken) =>
    answer<unknown>(token, fallback, (session) => handler(session, params, token)),
  );
}

export function getStore({ store }: Session): PlanStore {
  if (store === undefined) throw new Error("Only a session that follows changes has a store of plans");
  return store;
}

/** Sends a notification to the client, and logs a failure to send it. */
export function notifyClient<Params>(
  context: LspHandlerContext,
  type: NotificationType<Params>,
  params: NoInfer<Params>,
): void {
  context.enqueue(() => context.connection.sendNotification(type, params));
}

export function toAbortSignal(token: CancellationToken): AbortSignal {
  const controller = new AbortController();
  token.onCancellationRequested(() => controller.abort());
  return controller.signal;
}

/** The response to send when the handler of a user-initiated request fails. */
export const requestFailed = { problem: 'The request failed. Run "Field Ownership: Show Log" for details' } as const;
