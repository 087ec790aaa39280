/** Plans that depend on the state of the release or of other objects in the cluster, compared with the real Helm. */
import { expect, test } from "vitest";
import { createHelmProject, type HelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const checkLine = "--helm chart --release shop --strict";
const configMap = (name: string, value = "x"): string =>
  `---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  a: "${value}"\n`;

async function createProject(template: string): Promise<HelmProject> {
  const project = createHelmProject(sharedServer(), "helm4");
  project.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  project.write("chart/templates/all.yaml", template);
  await project.kubectl(`create namespace ${project.namespace}`);
  return project;
}

test("an object that depends on a lookup or the revision is not checked, even if its rendering equals the live one", async () => {
  const project = await createProject(
    [
      configMap("fixed", "{{ .Chart.Version }} {{ .Capabilities.KubeVersion }}"),
      configMap("host", '{{ if lookup "v1" "ConfigMap" .Release.Namespace "source" }}db{{ else }}localhost{{ end }}'),
      configMap("revision", "{{ .Release.Revision }}"),
      configMap("migrate-{{ .Release.Revision }}"),
    ].join(""),
  );
  await project.helm("install shop chart");
  expect((await project.check(checkLine)).actions).toEqual({
    "ConfigMap fixed": "unchanged",
    "ConfigMap host": "notChecked",
    "ConfigMap revision": "notChecked",
    "ConfigMap migrate-1": "notChecked",
  });
});
