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
const key = "agreedConnections";

const contextsKey = "chosenContexts";

/** `ofWorkspace`: the workspace-scoped state. */
export function openConnections(memory: vscode.Memento, ofWorkspace: vscode.Memento): Connections & vscode.Disposable {
  const changed = new vscode.EventEmitter<void>();
  const chosen = new vscode.EventEmitter<void>();
  const contexts = (): Readonly<Record<string, string>> => ofWorkspace.get(contextsKey, {});
  const machine = os.hostname();
  const all = (): readonly StoredConnections[] => memory.get<readonly StoredConnections[]>(key, []);
  const others = (identity: string): readonly StoredConnections[] =>
    all().filter((known) => known.machine !== machine || known.identity !== identity);
  const keep = async (next: readonly StoredConnections[]): Promise<void> => {
    await memory.update("connections", undefined);
    await memory.update(key, next);
    changed.fire();
  };
  return {
    list: () => all().filter((known) => known.machine === machine),
    add: ({ context, server, identity }) => keep([...others(identity), { context, server, identity, machine }]),
    remove: ({ identity }) => keep(others(identity)),
    onChange: changed.event,
    contexts,
    async chooseContext(insteadOf, context) {
      const { [insteadOf]: _, ...others } = contexts();
      await ofWorkspace.update(contextsKey, context === undefined ? others : { ...others, [insteadOf]: context });
      chosen.fire();
    },
    onChoose: chosen.event,
    dispose() {
      changed.dispose();
      chosen.dispose();
    },
  };
}
