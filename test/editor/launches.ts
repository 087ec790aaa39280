/** The launches of the editor: which suite runs in which workspace, and what is in it. */

import { once } from "node:events";
import { chmodSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import path from "node:path";
import { buildDeployers, programsIn } from "../cluster/repositories/programs.ts";
import { deployment } from "../cluster/scenarios/deployments.ts";
import { buildKubernetes, startServer, type TestServer } from "../cluster/server.ts";
import { findKubernetes } from "../controllers/processes.ts";
import { deviceLogin, writeSignInKubeconfig } from "../support/signInPlugins.ts";
import type { Actions } from "./bridge.ts";
import { prepareCharts } from "./chartsWorkspace.ts";
import { prepareDay } from "./dayWorkspace.ts";
import { prepareFormerValues } from "./formerValuesWorkspace.ts";
import { commitAll, pretendPushed } from "./git.ts";
import { installYamlServer } from "./installYamlServer.ts";
import { findEditPrograms, prepareKubectlEdit } from "./kubectlEditWorkspace.ts";
import { prepareLightBulb } from "./lightBulbWorkspace.ts";
import { prepareRemote } from "./remoteWorkspace.ts";
import { prepareSetup } from "./setupWorkspace.ts";
import { prepareSituations } from "./situations/workspace.ts";
import { prepareVerdicts, startRelay } from "./verdictsWorkspace.ts";
import { prepareViews } from "./viewsWorkspace.ts";

const repository = path.resolve(import.meta.dirname, "../..");

export interface Launch {
  readonly suite: string;
  readonly trusted: boolean;
  /** Each installs a program that `prepare` uses. They are called beforehand, since `prepare` has no network. */
  readonly installers?: readonly (() => unknown)[];
  /** Set if the suite calls the editor's command line, which a desktop VS Code has elsewhere. */
  readonly needsCodeServer?: true;
  /** Fills the workspace folder. Returns the editor's environment and a cleanup function. */
  prepare(place: Place): Promise<Prepared>;
}

/** Folders of one launch, removed after it. */
interface Place {
  readonly workspace: string;
  /** A folder for files that must not be in the workspace. */
  readonly aside: string;
  /** The address of the runner's fake API server. */
  readonly clusterUrl: string;
}

interface Prepared {
  readonly env: Readonly<Record<string, string>>;
  /** A `.code-workspace` file to open instead of the folder, or nothing. */
  readonly opens?: string | "nothing";
  /** Additional runner actions for this suite. */
  readonly actions?: Actions;
  readonly done?: () => Promise<void>;
}

/** The examples with their saved live objects; no cluster. */
const withExamples = (suite: string): Launch => ({
  suite,
  trusted: true,
  prepare: async ({ workspace, aside }) => {
    cpSync(path.join(repository, "examples"), workspace, { recursive: true });
    return { env: { KUBECONFIG: path.join(aside, "none") } };
  },
});

/**
 * The examples again, in a workspace that is not trusted yet, with a kubeconfig whose credentials come from a program.
 */
const restricted: Launch = {
  suite: "restricted",
  trusted: false,
  prepare: async ({ workspace, aside, clusterUrl }) => {
    cpSync(path.join(repository, "examples"), workspace, { recursive: true });
    const settings = {
      "fieldOwnership.live.files": ["live/deployment.yaml"],
      "fieldOwnership.cluster.connect": "auto",
    };
    writeFileSync(path.join(workspace, ".vscode/settings.json"), JSON.stringify(settings));
    const trace = path.join(aside, "credentials-were-asked");
    const program = path.join(aside, "credentials");
    const credential = {
      apiVersion: "client.authentication.k8s.io/v1",
      kind: "ExecCredential",
      status: { token: "t" },
    };
    writeFileSync(program, `#!/bin/sh\ntouch ${trace}\necho '${JSON.stringify(credential)}'\n`);
    chmodSync(program, 0o755);
    const kubeconfig = path.join(aside, "kubeconfig");
    writeFileSync(kubeconfig, JSON.stringify(kubeconfigWithProgram(clusterUrl, program)));
    return { env: { KUBECONFIG: kubeconfig, EDITOR_TEST_TRACE: trace } };
  },
};

/**
 * A real kube-apiserver with a Deployment that was scaled after it was applied. The suite can stop the server for a
 * while.
 */
const withCluster = (suite: string): Launch => ({
  suite,
  trusted: true,
  installers: [buildKubernetes],
  prepare: async ({ workspace }) => {
    cpSync(path.join(import.meta.dirname, "workspaces/cluster"), workspace, { recursive: true });
    const server = await startServer();
    const kubectl = async (...args: string[]): Promise<void> => {
      const { code, stderr } = await server.kubectl(args);
      if (code !== 0) throw new Error(`kubectl ${args.join(" ")}: ${stderr}`);
    };
    try {
      await kubectl("apply", "--server-side", "--field-manager=team-cd", "-f", path.join(workspace, "web.yaml"));
      await kubectl("scale", "deployment/web", "--replicas=5");
    } catch (error) {
      await server.stop();
      throw error;
    }
    const { folder, url, kubeconfig, kubectlPath, authority } = server;
    const address = JSON.stringify({ folder, url, kubeconfig, kubectlPath, authority });
    return {
      env: { KUBECONFIG: kubeconfig, EDITOR_TEST_CLUSTER: address, KUBECTL_OWNERSHIP_KUBECTL: kubectlPath },
      actions: { ...absence(server), createInEmptyCluster },
      done: () => server.stop(),
    };
  },
});

/** The same cluster, behind a device login. The suite can replace that plugin. */
const signIn: Launch = {
  ...withCluster("signIn"),
  prepare: async (place) => {
    const prepared = await withCluster("signIn").prepare(place);
    const kubeconfig = writeSignInKubeconfig(place.aside, prepared.env.KUBECONFIG ?? "", deviceLogin);
    return { ...prepared, env: { ...prepared.env, KUBECONFIG: kubeconfig } };
  },
};

/**
 * A real kube-apiserver with objects that were applied client-side, by kubectl and by Helm 3; since then their files
 * lost a field each.
 */
const moves: Launch = {
  suite: "moves",
  trusted: true,
  installers: [buildKubernetes, buildDeployers],
  prepare: async ({ workspace, aside }) => {
    const server = await startServer();
    const { must } = programsIn(aside, server, buildDeployers());
    const write = (folder: string, files: Readonly<Record<string, string>>): void => {
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
        writeFileSync(path.join(folder, name), text);
      }
    };
    const configMap = (name: string, data: string): string =>
      `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  kept: a\n  more: b\n  other: c\n${data}`;
    const files = {
      "deploy/web.yaml": configMap("web", ""),
      "deploy/api/api.yaml": configMap("api", ""),
      "deploy/job.yaml": configMap("job", ""),
    };
    const chart = deployment("chart", { spec: "replicas: 3" });
    write(workspace, { ...files, "deploy/web.yaml": configMap("web", "  gone: x\n") });
    write(aside, { "Chart.yaml": "apiVersion: v2\nname: chart\nversion: 1.0.0\n", "templates/chart.yaml": chart });
    try {
      await must("kubectl", ["apply", "-R", "-f", path.join(workspace, "deploy")]);
      await must("helm3", ["install", "chart", "."]);
      await must("kubectl", ["scale", "deployment/chart", "--replicas=5"]);
    } catch (error) {
      await server.stop();
      throw error;
    }
    write(workspace, { ...files, "chart.yaml": deployment("chart", {}) });
    const { folder, url, kubeconfig, kubectlPath, authority } = server;
    const address = JSON.stringify({ folder, url, kubeconfig, kubectlPath, authority });
    return { env: { KUBECONFIG: kubeconfig, EDITOR_TEST_CLUSTER: address }, done: () => server.stop() };
  },
};

/** A repository of overlays, applied by the real kubectl; then somebody changed things by hand. */
const kustomize: Launch = {
  suite: "kustomize",
  trusted: true,
  installers: [buildKubernetes],
  prepare: async ({ workspace }) => {
    cpSync(path.join(repository, "test/data/kustomize"), workspace, { recursive: true });
    cpSync(path.join(import.meta.dirname, "workspaces/flux"), workspace, { recursive: true });
    const server = await startServer();
    const kubectl = async (command: string): Promise<void> => {
      const { code, stderr } = await server.kubectl(command.split(" "));
      if (code !== 0) throw new Error(`kubectl ${command}: ${stderr}`);
    };
    try {
      await kubectl(`apply -f ${path.join(import.meta.dirname, "workspaces/kustomize/kinds.yaml")}`);
      await kubectl(`apply -f ${path.join(repository, "test/cluster/data/fluxKustomization.yaml")}`);
      await kubectl("wait --for=condition=Established crd --all");
      await kubectl("create namespace shop");
      await kubectl(`apply --server-side --field-manager=ci -k ${path.join(workspace, "overlays/prod")}`);
      const replicas = '{"spec":{"replicas":9}}';
      await kubectl(
        `patch deployment/store -n shop --subresource=scale --type=merge -p ${replicas} --field-manager=kube-controller-manager`,
      );
      await kubectl("set image deployment/store -n shop cache=registry.example.org/cache:8");
      await kubectl("label service/store -n shop stage=test --overwrite");
      await kubectl(`apply -f ${path.join(workspace, "clusters")}`);
      await kubectl(`apply --server-side --field-manager=kustomize-controller -k ${path.join(workspace, "orders")}`);
      await kubectl(
        "label pvc/orders -n shop kustomize.toolkit.fluxcd.io/name=orders kustomize.toolkit.fluxcd.io/namespace=shop --field-manager=flux",
      );
    } catch (error) {
      await server.stop();
      throw error;
    }
    writeFileSync(
      path.join(workspace, ".field-ownership.yaml"),
      "paths:\n- path: 'base/**'\n  overlay: overlays/prod\n",
    );
    const programs = `${path.dirname(server.kubectlPath)}:${process.env.PATH}`;
    return { env: { KUBECONFIG: server.kubeconfig, PATH: programs }, done: () => server.stop() };
  },
};

/** A real kube-apiserver, with kubectl and Helm on the PATH. */
const withTools = (suite: string, fill: typeof prepareKubectlEdit): Launch => ({
  suite,
  trusted: true,
  installers: [buildKubernetes, buildDeployers],
  prepare: async ({ workspace, aside }) => {
    const server = await startServer();
    const controllerStops: (() => unknown)[] = [];
    const stopAll = async (): Promise<void> => {
      await Promise.all(controllerStops.map((stop) => stop()));
      await server.stop();
    };
    const onStart = (stop: () => unknown): void => void controllerStops.push(stop);
    const helmFolder = await fill(workspace, aside, server, onStart).catch(async (error: unknown) => {
      await stopAll();
      throw error;
    });
    const { folder, url, kubeconfig, kubectlPath, authority } = server;
    const address = JSON.stringify({ folder, url, kubeconfig, kubectlPath, authority });
    const programs = [helmFolder, path.dirname(kubectlPath), process.env.PATH].join(path.delimiter);
    return {
      env: { KUBECONFIG: kubeconfig, EDITOR_TEST_CLUSTER: address, PATH: programs },
      actions: absence(server),
      done: stopAll,
    };
  },
});

/** The same, with a relay between the editor and the API server. */
const verdicts: Launch = {
  ...withTools("verdicts", prepareVerdicts),
  prepare: async (place) => {
    const { env, done } = await withTools("verdicts", prepareVerdicts).prepare(place);
    const relay = await startRelay(env.KUBECONFIG ?? "", place.aside);
    return {
      env: { ...env, KUBECONFIG: relay.kubeconfig },
      actions: { freezeRelay: async () => relay.setFrozen(true), resumeRelay: async () => relay.setFrozen(false) },
      async done() {
        relay.close();
        await done?.();
      },
    };
  },
};

/** An empty window, as after the extension was installed. */
const first: Launch = {
  suite: "first",
  trusted: true,
  prepare: async ({ aside }) => ({ env: { KUBECONFIG: path.join(aside, "none") }, opens: "nothing" }),
};

/** Argo CD's Applications in a Git repository, with saved live objects that are not in use at first. */
const changes: Launch = {
  suite: "changes",
  trusted: true,
  prepare: async ({ workspace, aside }) => {
    cpSync(path.join(repository, "test/data/causes"), workspace, { recursive: true });
    const database =
      "apiVersion: db.example.com/v1\nkind: Database\nmetadata: {name: orders, namespace: shop}\nspec: {size: 1}\n";
    writeFileSync(path.join(workspace, "orders.yaml"), database);
    commitAll(workspace);
    pretendPushed(workspace, "https://git.example.com/acme/gitops.git");
    return { env: { KUBECONFIG: path.join(aside, "none") } };
  },
};

/** A Flux repository without changes, and a kubeconfig whose server hangs up. */
const start: Launch = {
  suite: "start",
  trusted: true,
  prepare: async ({ workspace, aside }) => {
    cpSync(path.join(repository, "test/data/ledger"), workspace, { recursive: true });
    commitAll(workspace);
    pretendPushed(workspace, "https://git.example.com/acme/platform.git");
    const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
    await once(server, "listening");
    const cluster = { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
    const kubeconfig = path.join(aside, "kubeconfig");
    const progress = path.join(aside, "progress");
    const contexts = [{ name: "shop", context: { cluster: "shop" } }];
    writeFileSync(
      kubeconfig,
      JSON.stringify({ clusters: [{ name: "shop", cluster }], contexts, "current-context": "shop" }),
    );
    writeFileSync(progress, "0");
    return { env: { KUBECONFIG: kubeconfig, EDITOR_TEST_PROGRESS: progress }, done: async () => void server.close() };
  },
};

/** The examples in a Git repository with a change, beside the language server of the YAML extension. */
const neighbours: Launch = {
  suite: "neighbours",
  trusted: true,
  installers: [installYamlServer],
  prepare: async ({ workspace, aside }) => {
    cpSync(path.join(repository, "examples"), workspace, { recursive: true });
    commitAll(workspace);
    const changed = path.join(workspace, "shop/storefront.yaml");
    writeFileSync(changed, readFileSync(changed, "utf8").replace("runAsNonRoot: true", "runAsNonRoot: false"));
    return { env: { KUBECONFIG: path.join(aside, "none"), EDITOR_TEST_YAML_SERVER: installYamlServer() } };
  },
};

/** A workspace of two folders with settings of their own. */
const folders: Launch = {
  suite: "folders",
  trusted: true,
  prepare: async ({ workspace, aside }) => {
    for (const name of ["a", "b"]) {
      cpSync(path.join(repository, "examples/shop"), path.join(workspace, name, "shop"), { recursive: true });
      mkdirSync(path.join(workspace, name, ".vscode"));
      writeFileSync(
        path.join(workspace, name, ".vscode/settings.json"),
        JSON.stringify({ "fieldOwnership.apply.manager": `team-${name}` }),
      );
    }
    cpSync(path.join(repository, "examples/live"), path.join(workspace, "a/live"), { recursive: true });
    const workspaceFile = path.join(workspace, "both.code-workspace");
    const settings = { "fieldOwnership.live.files": ["live/*.yaml"] };
    writeFileSync(workspaceFile, JSON.stringify({ folders: [{ path: "a" }, { path: "b" }], settings }));
    return { env: { KUBECONFIG: path.join(aside, "none") }, opens: workspaceFile };
  },
};

export const launches: readonly Launch[] = [
  first,
  withExamples("saved"),
  withExamples("liveObject"),
  withExamples("pictures"),
  neighbours,
  changes,
  start,
  folders,
  restricted,
  withCluster("cluster"),
  withCluster("verify"),
  signIn,
  kustomize,
  moves,
  { suite: "remote", trusted: true, installers: [buildKubernetes, buildDeployers], prepare: prepareRemote },
  withTools("views", prepareViews),
  withTools("charts", prepareCharts),
  withTools("setup", prepareSetup),
  withTools("day", prepareDay),
  withTools("lightBulb", prepareLightBulb),
  verdicts,
  { ...withTools("formerValues", prepareFormerValues), installers: [buildKubernetes, buildDeployers, findKubernetes] },
  {
    ...withTools("kubectlEdit", prepareKubectlEdit),
    installers: [buildKubernetes, buildDeployers, findEditPrograms],
    needsCodeServer: true,
  },
];

/** These run only if they are named, since their result is for a reader to judge. */
export const launchesOnRequest: readonly Launch[] = [
  {
    suite: "situations",
    trusted: true,
    installers: [buildKubernetes, buildDeployers],
    prepare: async ({ workspace, aside }) => {
      const programs = [await prepareSituations(workspace, aside), process.env.PATH].join(path.delimiter);
      return { env: { KUBECONFIG: path.join(aside, "none"), PATH: programs } };
    },
  },
];

/** Applies a file to a new server, and returns the created object as JSON. */
async function createInEmptyCluster(file: string): Promise<string> {
  const server = await startServer();
  try {
    const { code, stdout, stderr } = await server.kubectl(["apply", "--server-side", "-f", file, "-o", "json"]);
    if (code !== 0) throw new Error(stderr);
    return stdout;
  } finally {
    await server.stop();
  }
}

function absence(server: TestServer): Actions {
  let back: Promise<void> | undefined;
  let comeBack: () => void = () => undefined;
  return {
    serverLeaves: () =>
      new Promise<void>((left, failed) => {
        const meanwhile = (): Promise<void> => {
          left();
          return new Promise((resolve) => {
            comeBack = resolve;
          });
        };
        back = server.restart(meanwhile);
        back.catch(failed);
      }),
    serverReturns: async () => {
      comeBack();
      await back;
    },
  };
}

function kubeconfigWithProgram(server: string, command: string): object {
  const exec = { apiVersion: "client.authentication.k8s.io/v1", command, interactiveMode: "Never" };
  return {
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: "shop", cluster: { server, "insecure-skip-tls-verify": true } }],
    users: [{ name: "shop", user: { exec } }],
    contexts: [{ name: "shop", context: { cluster: "shop", user: "shop", namespace: "shop" } }],
    "current-context": "shop",
  };
}
