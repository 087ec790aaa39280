/** A manifest and its saved live object in a folder, for the tests of `resolve`. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { printJson } from "../../shared/fieldpath/json.ts";
import { cli } from "./cli.ts";
import { readFixture } from "./fixture.ts";
import { folderWith } from "./folder.ts";

const inputs = "-f web.yaml --live live.json --field-manager ci --server-side";

export function printLive(manifest: string, liveText: string): string {
  const live = readFixture(`//- manifest\n${manifest}//- live\n${liveText}`).snapshots[0]?.live;
  return live?.state === "live" ? printJson(live.live.object) : "";
}

type Ask = (question: string) => Promise<string | undefined>;

interface Workspace {
  readonly root: string;
  /** The manifest's text before any command. */
  readonly text: string;
  run(line: string, ask?: Ask): ReturnType<typeof cli>;
  runJson(line: string): Promise<ReturnType<typeof JSON.parse>>;
  read(): string;
  write(name: string, text: string): string;
}

export function setUp(manifest: string, liveText: string): Workspace {
  const { text } = readFixture(`//- manifest\n${manifest}`);
  const { root, write } = folderWith({ "web.yaml": text, "live.json": printLive(manifest, liveText) });
  const run = (line: string, ask?: Ask) => cli(`${line} ${inputs}`, { cwd: root, ask });
  const runJson = async (line: string) => JSON.parse((await run(`${line} -o json`)).stdout);
  return { root, text, write, run, runJson, read: () => readFileSync(path.join(root, "web.yaml"), "utf8") };
}

export const manifest = `kind: Deployment
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: app
        image: app:1 # pinned
`;
export const live = `spec:
  replicas: 5 # @kube-controller-manager=Update/scale
  selector: {matchLabels: {app: web}} # @ci
  template:
    metadata:
      labels:
        app: web # @ci
    spec:
      containers:
      - name: app # @ci
        image: app:2 # @kubectl-set=Update
`;

/** Answers the questions in turn. A function is called for its answer, and may change the files meanwhile. */
export function answering(...answers: (string | (() => string))[]): Ask {
  return async () => {
    const answer = answers.shift();
    return typeof answer === "function" ? answer() : answer;
  };
}

/** The definition of a custom resource at `v1` that allows any field, so that its lists are atomic. */
export function printOpenDefinition(group: string, kind: string): string {
  const plural = `${kind.toLowerCase()}s`;
  return `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${plural}.${group}}
spec:
  group: ${group}
  scope: Namespaced
  names: {plural: ${plural}, kind: ${kind}}
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
`;
}
