/** Choices in a chart whose edits reach each other's fields, carried out with the real Helm. */
import { expect, test } from "vitest";
import { installPackedRelease } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

const template = `apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec:
      containers:
        {{- if .Values.helper }}
        - name: helper
          image: registry.example.com/helper:1
        {{- end }}
        - name: app
          image: registry.example.com/app:1
          args:
            {{- range until (int .Values.replicas) }}
            - --member=app-{{ . }}
            {{- end }}
            {{- range $k, $v := .Values.flags }}
            - --{{ $k }}={{ $v }}
            {{- end }}
`;

test("a flag is kept beside the replicas from which the chart derives other flags", { timeout: 180_000 }, async () => {
  const release = await installPackedRelease(cluster, "helm4", {
    templates: { "app.yaml": template },
    defaults: "replicas: 1\nflags: {}\nhelper: true\n",
    values: "replicas: 2\nflags:\n  keep: 10d\n",
  });
  const addition = { op: "add", path: "/spec/template/spec/containers/1/args/-", value: "--verbosity=debug" };
  await release.shell("kubectl scale deployment/app --replicas 3");
  await release.shell(`kubectl patch deployment/app --type json -p '${JSON.stringify([addition])}'`);

  const { code, stdout } = await release.runOnChart(
    "resolve --choose replicas=take-theirs --choose args=take-theirs --write",
  );
  expect(code, stdout).toBe(0);
  expect(release.read("prod.yaml")).toBe("replicas: 3\nflags:\n  keep: 10d\n  verbosity: debug\n");

  // The third replica adds a flag that the live list lacks, so the list still conflicts.
  expect(stdout).toContain("--force-conflicts");
  await release.upgrade(`${await release.followSteps(stdout)} --force-conflicts`);
  const { spec } = JSON.parse(await release.shell("kubectl get deployment/app -o json"));
  expect(spec.replicas).toBe(3);
  expect(spec.template.spec.containers[1].args).toEqual([
    ...[0, 1, 2].map((index) => `--member=app-${index}`),
    "--keep=10d",
    "--verbosity=debug",
  ]);
});
