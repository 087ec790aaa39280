/** Stores approved cluster connections and context choices. They are local to this machine and never synced. */
import os from "node:os";
import * as vscode from "vscode";
import type { TargetCluster } from "../shared/messages.ts";

export type Connection = Pick<TargetCluster, "context" | "server" | "identity">;

export interface Connections {
  list(): readonly Connection[];
  add(connection: Connection): Promise<void>;
  remove(connection: Connection): Promise<void>;
  readonly onChange: vscode.Event<void>;
  /** This workspace's context overrides, keyed by the context that they replace. */
  contexts(): Readonly<Record<string, string>>;
  /** An undefined `context` removes the override. */
  chooseContext(insteadOf: string, context: string | undefined): Promise<void>;
  readonly onChoose: vscode.Event<void>;
}

interface StoredConnections extends Connection {
  /** Needed because VS Code shares one global state between the local machine and remote ones. */
  readonly machine: string;
}

/** Differs from the key of older, less specific approvals, so that the user is asked for those again. */
const connectionsKey = "agreedConnections";

const contextsKey = "chosenContexts";

export function openConnections(globalState: vscode.Memento, workspaceState: vscode.Memento): Connections & vscode.Disposable {
  const changed = new vscode.EventEmitter<void>();
  const chosen = new vscode.EventEmitter<void>();
  const contexts = (): Readonly<Record<string, string>> => workspaceState.get(contextsKey, {});
  const machine = os.hostname();
  const listStored = (): readonly StoredConnections[] => globalState.get<readonly StoredConnections[]>(connectionsKey, []);
  const others = (identity: string): readonly StoredConnections[] =>
    listStored().filter((stored) => stored.machine !== machine || stored.identity !== identity);
  const save = async (next: readonly StoredConnections[]): Promise<void> => {
    await globalState.update("connections", undefined);
    await globalState.update(connectionsKey, next);
    changed.fire();
  };
  return {
    list: () => listStored().filter((stored) => stored.machine === machine),
    add: ({ context, server, identity }) => save([...others(identity), { context, server, identity, machine }]),
    remove: ({ identity }) => save(others(identity)),
    onChange: changed.event,
    contexts,
    async chooseContext(insteadOf, context) {
      const { [insteadOf]: _, ...others } = contexts();
      await workspaceState.update(contextsKey, context === undefined ? others : { ...others, [insteadOf]: context });
      chosen.fire();
    },
    onChoose: chosen.event,
    dispose() {
      changed.dispose();
      chosen.dispose();
    },
  };
}
