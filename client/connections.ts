/** Stores approved cluster connections and context choices. They are local to this machine and never synced. */
import os from "node:os";
import * as vscode from "vscode";
import { type TargetCluster, toReleaseIdentity } from "../shared/messages.ts";

export interface ClusterConnection extends Pick<TargetCluster, "context" | "server" | "identity"> {
  /** Whether Helm's releases may be read. Undefined until the user is asked, which versions up to 0.6.0 did not do. */
  readonly readsReleases?: boolean | undefined;
}

export interface ConnectionStore {
  list(): readonly ClusterConnection[];
  add(connection: ClusterConnection): Promise<void>;
  remove(connection: ClusterConnection): Promise<void>;
  readonly onChange: vscode.Event<void>;
  /** This workspace's context overrides, keyed by the context that they replace. */
  getContextOverrides(): Readonly<Record<string, string>>;
  /**
   * Overrides the kubeconfig context `replacedContext` in this workspace. An undefined `context` removes the override.
   */
  chooseContext(replacedContext: string, context: string | undefined): Promise<void>;
  readonly onContextChange: vscode.Event<void>;
}

interface StoredConnection extends ClusterConnection {
  /**
   * Where the connection was approved: a remote hostname, or `localMachine`. VS Code shares one global state between
   * the local machine and remote ones.
   */
  readonly machine: string;
}

/**
 * The key under which approved connections are stored in VS Code's global state. The old key "connections" holds less
 * specific approvals. Those are ignored, so the user is asked again.
 */
const connectionsKey = "agreedConnections";

/** A laptop's hostname can change with its network, so it does not identify the machine of a local window. */
const localMachine = "(local)";

const contextOverridesKey = "chosenContexts";

export function openConnectionStore(
  globalState: vscode.Memento,
  workspaceState: vscode.Memento,
): ConnectionStore & vscode.Disposable {
  const connectionsEmitter = new vscode.EventEmitter<void>();
  const contextEmitter = new vscode.EventEmitter<void>();
  const getContextOverrides = (): Readonly<Record<string, string>> => workspaceState.get(contextOverridesKey, {});
  const hostname = os.hostname();
  const thisMachine = vscode.env.remoteName === undefined ? localMachine : hostname;
  // Accept the hostname in a local window too, because versions up to 0.3.0 stored it instead of `localMachine`.
  const isOfThisMachine = ({ machine }: StoredConnection): boolean => machine === thisMachine || machine === hostname;
  const listStoredConnections = (): readonly StoredConnection[] =>
    globalState.get<readonly StoredConnection[]>(connectionsKey, []);
  const listConnectionsExcept = (identity: string): readonly StoredConnection[] =>
    listStoredConnections().filter((connection) => !isOfThisMachine(connection) || connection.identity !== identity);
  const saveConnections = async (connections: readonly StoredConnection[]): Promise<void> => {
    await Promise.all([globalState.update(connectionsKey, connections), globalState.update("connections", undefined)]);
    connectionsEmitter.fire();
  };
  return {
    list: () => listStoredConnections().filter(isOfThisMachine),
    add: ({ context, server, identity, readsReleases }) =>
      saveConnections([
        ...listConnectionsExcept(identity),
        { context, server, identity, readsReleases, machine: thisMachine },
      ]),
    remove: ({ identity }) => saveConnections(listConnectionsExcept(identity)),
    onChange: connectionsEmitter.event,
    getContextOverrides,
    async chooseContext(replacedContext, context) {
      const { [replacedContext]: _, ...otherOverrides } = getContextOverrides();
      await workspaceState.update(
        contextOverridesKey,
        context === undefined ? otherOverrides : { ...otherOverrides, [replacedContext]: context },
      );
      contextEmitter.fire();
    },
    onContextChange: contextEmitter.event,
    dispose() {
      connectionsEmitter.dispose();
      contextEmitter.dispose();
    },
  };
}

export function listApprovedIdentities(connections: ConnectionStore): readonly string[] {
  return connections
    .list()
    .flatMap(({ identity, readsReleases }) => (readsReleases ? [identity, toReleaseIdentity(identity)] : identity));
}
