/**
 * Several quick fixes in a row, whose commands are run afterwards in every order.
 *
 * @module-tag nightly
 */
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readSettings } from "../../server/editor/lsp/editorSettings.ts";
import { openSession } from "../../server/editor/session/openSession.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { editsOf, listResolutions } from "../support/menu.ts";
import { printDeployment } from "../support/replicatedChart.ts";
import { createProject } from "./choosingProject.ts";
import { sharedServer } from "./sharedServer.ts";

const subjects = [
  {
    kind: "Deployment",
    text: printDeployment("web"),
    hotfixes: [
      "set image deploy/web app=example.org/app:7",
      "set env deploy/web POOL=7",
      "scale deploy/web --replicas=7",
    ],
  },
  {
    kind: "ConfigMap",
    text: 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  a: "1"\n  b: "1"\n  c: "1"\n',
    hotfixes: ["a", "b", "c"].map((key) => `patch configmap/web -p {"data":{"${key}":"7"}}`),
  },
];
const orders = ["012", "021", "102", "120", "201", "210"];

test.each(subjects.flatMap((subject) => orders.map((order) => ({ ...subject, order }))))(
  "after the commands for a $kind in the order $order, the next edit of each field arrives",
  async ({ text, hotfixes, order }) => {
    const project = createProject({ "web.yaml": text });
    await project.kubectl(`create namespace ${project.namespace}`);
    await project.kubectl("apply --server-side -f web.yaml");
    for (const hotfix of hotfixes) await project.kubectl(hotfix);
    const session = openSession({
      settings: readSettings({
        apply: { manager: "kubectl", with: "server-side", force: "off" },
        cluster: { connect: "auto", kubeconfig: sharedServer().kubeconfig, namespace: project.namespace },
      }),
      disk: { roots: [project.root], liveGlobs: [] },
      cluster: async () => createCluster(),
      ...{ trusted: true, now: Date.now, debounceMs: 0, diskTimeoutMs: 60_000 },
    });
    onTestFinished(() => session.dispose());
    const file = path.join(project.root, "web.yaml");
    const commands: (string | undefined)[] = [];
    for (const version of hotfixes.keys()) {
      session.open({ uri: file, path: file, text: project.read("web.yaml"), version });
      session.setVisible([file]);
      await session.getDiagnostics(file);
      await session.waitForLiveReads(file);
      const finding = (await session.getDiagnostics(file)).find(({ code }) => code === "apply-conflict");
      const fixes = await listResolutions(session, file, finding ?? expect.unreachable());
      const fix = fixes.find(({ id }) => id === "take-theirs");
      project.write("web.yaml", applyEdits(project.read("web.yaml"), editsOf(fix)));
      commands.push(fix?.copies);
    }
    for (const index of order) {
      const run = project.runCommand(commands[Number(index)]);
      // The last command covers the others, which may be refused after it.
      await (index === "2" ? run : run.catch(() => undefined));
    }
    await project.kubectl("apply --server-side -f web.yaml");
    project.write("web.yaml", project.read("web.yaml").replaceAll("7", "8"));
    await expect(project.kubectl("apply --server-side -f web.yaml")).resolves.toContain("serverside-applied");
  },
);
