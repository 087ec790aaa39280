/** The context that the language server passes to each feature's request handlers. */
import type { CancellationToken, Connection } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import type { RequestType } from "../../shared/protocol/request.ts";
import type { Session } from "../model/session.ts";
import type { ClientAbilities } from "./abilities.ts";

export interface LspHandlerContext {
  readonly connection: Connection;
  readonly clientAbilities: ClientAbilities;
  /** The open documents by URI. */
  readonly documents: ReadonlyMap<string, TextDocument>;
  /** Runs `work` once the session has started. Returns `fallback` if the request is cancelled or fails; failures are logged. */
  answer<T>(token: CancellationToken | undefined, fallback: T, work: (session: Session) => Promise<T>): Promise<T>;
  /** Subscribes the client to notifications for this document, sent when its live data changes without an edit. */
  subscribeToLiveChanges(uri: string): void;
}

export function handleRequest<Params, Result>(
  { connection, answer }: LspHandlerContext,
  { method }: RequestType<Params, Result>,
  fallback: NoInfer<Result>,
  handler: (session: Session, params: Params, token: CancellationToken) => Promise<NoInfer<Result>>,
): void {
  connection.onRequest(method, (params: Params, token: CancellationToken) =>
    answer<unknown>(token, fallback, (session) => handler(session, params, token)),
  );
}
