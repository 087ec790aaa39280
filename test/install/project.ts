/** A user's repository, and a cluster in which somebody has changed the image of its Deployment by hand. */
import { execFileSync } from "node:child_process";
import type { TestServer } from "../cluster/server.ts";
import { folderWith } from "../support/folder.ts";

export const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: app
          image: example.com/web:1.0
`;

/** The Deployment after the edit by hand was taken over into the file. */
export const deploymentWithHotfix: string = deployment.replace("web:1.0", "web:1.1");

const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  word: applied\n";

const files = {
  "web.yaml": deployment,
  "settings.yaml": settings,
  "overlay/settings.yaml": settings,
  // Only the real kustomize renders a replacement.
  "overlay/kustomization.yaml": `resources: [settings.yaml]
replacements:
  - source: {name: settings, fieldPath: kind}
    targets: [{select: {name: settings}, fieldPaths: [data.word]}]
`,
  "chart/Chart.yaml": "apiVersion: v2\nname: blog\nversion: 1.0.0\n",
  "chart/values.yaml": "word: rendered\n",
  "chart/templates/blog.yaml": settings.replace("settings", "blog").replace("applied", "{{ .Values.word }}"),
};

/** Creates a copy of the repository, whose commit is older than the edit by hand. */
export function createProject(): ReturnType<typeof folderWith> {
  const project = folderWith(files);
  const env = { ...process.env, GIT_COMMITTER_DATE: new Date(Date.now() - 2 * 86_400_000).toISOString() };
  const commit = "git -c user.name=dev -c user.email=dev@example.com commit --quiet --message first";
  execFileSync("sh", ["-ec", `git init --quiet; git add --all; ${commit}`], { cwd: project.root, env });
  return project;
}

export async function deployProject(server: TestServer): Promise<void> {
  const kubectl = async (line: string, input?: string): Promise<void> => {
    const { code, stderr } = await server.kubectl(line.split(" "), input);
    if (code !== 0) throw new Error(`kubectl ${line}: ${stderr}`);
  };
  await kubectl("apply -f -", settings);
  await kubectl("apply --server-side -f -", deployment);
  await kubectl("set image deployment/web app=example.com/web:1.1");
}
