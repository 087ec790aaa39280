/**
 * `resolve` finds the value or template line for a contested field of a chart, and the real Helm then keeps the live
 * value over two upgrades.
 *
 * @module-tag nightly
 * @module-tag slow
 */
import { describe, expect, test } from "vitest";
import {
  createChart,
  type Files,
  installProject,
  type ProjectOptions,
  patchContainer,
  printDeployment,
  readPod,
} from "./chartProject.ts";

const splitImage = "{{ .Values.image.registry }}/{{ .Values.image.repository }}:{{ .Values.image.tag }}";
const splitImageDefaults = 'image:\n  registry: example.test\n  repository: shop/app\n  tag: "1.0"\n';
const digest = `sha256:${"a".repeat(64)}`;
const withDigest = createChart(`${splitImageDefaults}  digest: ${digest}\n`, {
  image: `${splitImage}{{ with .Values.image.digest }}@{{ . }}{{ end }}`,
});
const printArguments = (extra: string, last = ""): string =>
  `          args:\n            - --level={{ .Values.level }}\n${extra}\n${last}`;
const listedArguments = "{{- range .Values.extraArgs }}\n            - {{ . }}\n{{- end }}";
const mappedArguments =
  "{{- range $name, $value := .Values.extraArgs }}\n            - --{{ $name }}={{ $value }}\n{{- end }}";
const manySections = Array.from({ length: 20 }, (_, index) => `part${index}:\n  resources: {}\n`).join("");

describe.each(["helm4", "helm3"] as const)("take-theirs with %s", (helm) => {
  test.each([
    {
      name: "a tag that a label repeats",
      chart: createChart(splitImageDefaults, { image: splitImage, labels: '{version: "{{ .Values.image.tag }}"}' }),
      edit: "set image deploy/web app=example.test/shop/app:1.1",
      field: "image",
      values: 'image:\n  tag: "1.1"\n',
    },
    {
      name: "another registry, repository and tag",
      chart: createChart(splitImageDefaults, { image: splitImage }),
      edit: "set image deploy/web app=mirror.test:5000/fork/app:v2",
      field: "image",
      values: "image:\n  registry: mirror.test:5000\n  repository: fork/app\n  tag: v2\n",
    },
    {
      name: "a tag in place of a digest",
      chart: withDigest,
      edit: "set image deploy/web app=example.test/shop/app:v2",
      field: "image",
      values: 'image:\n  tag: v2\n  digest: ""\n',
    },
    {
      name: "a tag that is only a comment, and is read through a variable",
      chart: createChart(
        "other:\n  image:\n    tag: x\nmain:\n  image:\n    # Overrides the version.\n    # tag: v0\n    pull: no\n",
        {
          image: "example.test/app:{{ $image := .Values.main.image }}{{ $image.tag | default .Chart.AppVersion }}",
        },
      ),
      edit: "set image deploy/web app=example.test/app:v2",
      field: "image",
      values: "main:\n  image:\n    tag: v2\n",
    },
    {
      name: "a flag in a map of extraArgs, beside a changed flag with a value of its own",
      chart: createChart("level: 2\nextraArgs: {}\n", { container: printArguments(mappedArguments) }),
      edit: patchContainer("replace", "/args", ["--level=5", "--mode=fast"]),
      field: "args",
      values: "level: 5\nextraArgs:\n  mode: fast\n",
    },
    {
      name: "a flag of the command",
      chart: createChart("level: 2\nextraArgs: []\n", {
        container: printArguments(listedArguments).replace("args:", "command:"),
      }),
      edit: patchContainer("add", "/command/-", "--verbose"),
      field: "command",
      values: "extraArgs:\n- --verbose\n",
    },
    {
      name: "a number to which the template adds one",
      chart: createChart("timeout: 5\n", {
        container:
          "          livenessProbe:\n            tcpSocket: {port: 80}\n            timeoutSeconds: {{ add1 .Values.timeout }}",
      }),
      edit: patchContainer("replace", "/livenessProbe/timeoutSeconds", 9),
      field: "timeoutSeconds",
      values: "timeout: 8\n",
    },
    {
      name: "an annotation, beside those of another section",
      chart: createChart('podAnnotations: {}\nmetrics:\n  podAnnotations: {scrape: "true"}\n', {
        podMetadata: `      annotations:
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- toYaml .Values.metrics.podAnnotations | nindent 8 }}`,
      }),
      edit: 'patch deploy/web -p {"spec":{"template":{"metadata":{"annotations":{"note":"hot"}}}}}',
      field: "note",
      values: "podAnnotations:\n  note: hot\n",
      // Helm 3 keeps an added field unless its last release had it, so without that the object is not checked.
      flags: " --read-release",
    },
    {
      name: "a default under a private key",
      chart: createChart('_defaults:\n  image:\n    tag: "1.0"\n', {
        image: "example.test/app:{{ (mustMergeOverwrite (deepCopy .Values._defaults) .Values).image.tag }}",
      }),
      edit: "set image deploy/web app=example.test/app:v2",
      field: "image",
      values: "image:\n  tag: v2\n",
    },
    {
      name: "a subchart's image",
      chart: {
        "charts/db/Chart.yaml": "apiVersion: v2\nname: db\nversion: 1.0.0\n",
        "charts/db/values.yaml": splitImageDefaults,
        "charts/db/templates/web.yaml": printDeployment({ image: splitImage }),
      },
      edit: "set image deploy/web app=mirror.test/shop/app:v2",
      field: "image",
      values: "db:\n  image:\n    registry: mirror.test\n    tag: v2\n",
    },
    {
      name: "a limit, where an empty value stands for a preset and many sections have one",
      chart: createChart(`${manySections}zone:\n  resources: {}\n`, {
        container: `          resources: {{ .Values.zone.resources | default (dict "limits" (dict "cpu" "1" "memory" "1Gi")) | toJson }}`,
      }),
      edit: "set resources deploy/web --limits=memory=2Gi",
      field: "memory",
      values: 'zone:\n  resources:\n    limits:\n      cpu: "1"\n      memory: 2Gi\n',
    },
  ])("$name", async ({ chart, edit, field, values, flags = "" }) => {
    const { kubectl, run, read, upgrade } = await installProject({ chart, helm });
    await kubectl(edit);
    const livePod = await kubectl(readPod);
    expect(await run(`resolve --choose ${field}=take-theirs --write${flags}`)).toMatchObject({ code: 0 });
    expect(read("prod.yaml")).toBe(`team: books\n${values}`);
    await upgrade();
    await upgrade();
    expect(await kubectl(readPod)).toBe(livePod);
  });
});

describe("a text that a template assembles under conditions", () => {
  const chart = {
    "values.yaml": 'configContent: ""\nlevel: info\n',
    "templates/settings.yaml": `apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data:
  app.yaml: |
{{- if .Values.configContent }}
{{ .Values.configContent | indent 4 }}
{{- else }}
    level: {{ .Values.level }}
    mode: fixed
{{- end }}
`,
  };
  const edit = `patch configmap/settings -p ${JSON.stringify({ data: { "app.yaml": "one\ntwo\n" } })}`;

  test("is kept by the empty value that replaces it", async () => {
    const { kubectl, run, read, upgrade } = await installProject({ chart });
    await kubectl(edit);
    expect(await run("resolve --choose-all kubectl-patch=take-theirs --write")).toMatchObject({ code: 0 });
    expect(read("prod.yaml")).toBe("team: books\nconfigContent: |\n  one\n  two\n");
    await upgrade();
    expect(await kubectl("get configmap/settings -o jsonpath={.data.*}")).toContain("one\ntwo");
  });

  test("is not left by removing only its first line", async () => {
    const { kubectl, run, read } = await installProject({ chart, isPacked: false });
    await kubectl(edit);
    const { code, stdout } = await run("resolve --choose-all kubectl-patch=leave --write");
    expect(code).not.toBe(0);
    expect(stdout).not.toContain("+++");
    expect(read("web/templates/settings.yaml")).toBe(chart["templates/settings.yaml"]);
  });
});

test.each(["helm4", "helm3"] as const)("%s leaves a generated certificate to an injector", async (helm) => {
  const hook = `{{- $secret := lookup "v1" "Secret" "other-namespace" "ca" }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ .Release.Namespace }}
webhooks:
- name: check.example.test
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig:
    url: https://check.example.test
    caBundle: {{ dig "data" "ca" (randAlpha 8 | b64enc) $secret }}
`;
  const { kubectl, run, upgrade, installPlugin, namespace } = await installProject({
    chart: { "templates/hook.yaml": hook },
    helm,
  });
  const target = `validatingwebhookconfiguration/${namespace}`;
  const patch = JSON.stringify([{ op: "add", path: "/webhooks/0/clientConfig/caBundle", value: "Y2Ex" }]);
  const inject = (): Promise<string> =>
    kubectl(`patch ${target} --type=json --field-manager=cert-manager-cainjector -p ${patch}`);
  await inject();
  const { stdout: report } = await run("check");
  expect(report).toMatch(/! .*caBundle/);
  expect(report).not.toMatch(/✗|will fail/);
  const { stdout, stderr } = await run("resolve --choose caBundle=leave --write -o json");
  expect(stdout, stderr).not.toBe("");
  expect(stdout).not.toContain("Y2Ex");
  const { steps } = JSON.parse(stdout);
  const flags = steps.flatMap((step: { arguments?: string[] }) => step.arguments ?? []);
  if (helm === "helm4") await installPlugin();
  await upgrade(flags);
  await inject();
  await upgrade(flags);
  expect(await kubectl(`get ${target} -o jsonpath={..caBundle}`)).toBe("Y2Ex");
});

describe("the empty keys of a Secret that an operator fills in", () => {
  const printSecret = (type: string, header = ""): Files => ({
    "values.yaml": "certificate:\n  create: true\n",
    "templates/size.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: size\n",
    "templates/secret.yaml": `${header}{{- if .Values.certificate.create }}
apiVersion: v1
kind: Secret
metadata:
  name: serving
type: ${type}
data:
  ca.crt: ""
  tls.crt: ""
  tls.key: ""
{{- end }}
`,
  });
  const tls = "kubernetes.io/tls";
  const generated = "# Generated by make. Do not edit.\n";
  const patch = "with a patch in web-prod-post-renderer";
  const switchOff = { edit: "set certificate.create: false in prod.yaml", isInstalled: false };

  test.each<ProjectOptions & { name: string; edit: string; isInstalled?: boolean }>([
    { name: "go from the template", chart: printSecret("Opaque"), isPacked: false, edit: "from secret.yaml" },
    { name: "go from a generated template", chart: printSecret("Opaque", generated), isPacked: false, edit: patch },
    { name: "go from a packed chart", chart: printSecret("Opaque"), edit: patch },
    { name: "are required, and only installed", chart: printSecret(tls), isPacked: false, edit: ".Release.IsInstall" },
    { name: "are required in a generated template", chart: printSecret(tls, generated), isPacked: false, ...switchOff },
    { name: "are required in a packed chart", chart: printSecret(tls), ...switchOff },
    { name: "are required under Helm 3", chart: printSecret(tls), isPacked: false, helm: "helm3", ...switchOff },
  ])("$name", async ({ edit, isInstalled = true, ...options }) => {
    const { kubectl, run, upgrade, installPlugin, namespace } = await installProject(options);
    const fill = (value: string): Promise<string> => {
      const data = { "ca.crt": value, "tls.crt": value, "tls.key": value };
      return kubectl(`patch secret/serving --field-manager=cert-rotator -p ${JSON.stringify({ data })}`);
    };
    const readKeys = (): Promise<string> => kubectl("get secret/serving -o jsonpath={.data.*}");
    await fill("b25l");
    expect((await run("check")).stdout).not.toMatch(/force every|No edit leaves|can't leave/);
    const { stdout: questions } = await run("resolve");
    expect(questions.match(/\[(?:leave|remove)\].*/g)).toEqual([expect.stringContaining(edit)]);
    expect(questions).not.toMatch(isInstalled ? /\[keep-mine\].*recommended/ : /recommended/);

    const { stdout, code } = await run("resolve --choose data.tls.key=leave --write -o json");
    expect(code).toBe(0);
    const flags = JSON.parse(stdout).steps.flatMap((step: { arguments?: string[] }) => step.arguments ?? []);
    if (edit === patch) await installPlugin();
    const annotation = "annotate --overwrite secret/serving helm.sh/resource-policy=keep";
    expect(stdout.includes(annotation)).toBe(!isInstalled);
    if (!isInstalled) await kubectl(annotation);
    await upgrade(flags);
    expect(await readKeys()).toBe("b25l b25l b25l");
    await fill("dHdv");
    await upgrade(flags);
    expect(await readKeys()).toBe("dHdv dHdv dHdv");
    expect((await run(["check", ...flags].join(" "))).stdout).not.toMatch(/^ *[✗!] /m);

    await upgrade(flags, "web", `${namespace}-new`);
    expect((await kubectl("get secrets -o name", `${namespace}-new`)).includes("serving")).toBe(isInstalled);
  });
});

test.each([
  { name: "no annotations", metadata: "" },
  { name: "annotations", metadata: "  annotations:\n      team: {{ .Values.team }}\n" },
  {
    name: "annotations that are switched off",
    metadata: "  {{- with .Values.note }}\n  annotations:\n    note: {{ . }}\n  {{- end }}\n",
  },
])("the annotation that stops a platform's writes goes into a template with $name", async ({ metadata }) => {
  const hook = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ .Release.Namespace }}
${metadata}webhooks:
- name: check.example.test
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig:
    url: https://check.example.test
  namespaceSelector:
    matchLabels: {team: books}
`;
  const { kubectl, run, upgrade, read, namespace } = await installProject({
    chart: { "templates/hook.yaml": hook },
    isPacked: false,
  });
  const target = `validatingwebhookconfiguration/${namespace}`;
  const value = [{ key: "control-plane", operator: "DoesNotExist" }];
  const patch = JSON.stringify([{ op: "add", path: "/webhooks/0/namespaceSelector/matchExpressions", value }]);
  await kubectl(`patch ${target} --type=json --field-manager=admissionsenforcer -p ${patch}`);
  const { stdout } = await run("resolve --choose namespaceSelector=keep-mine --write");
  expect(stdout).not.toContain("post-renderer");
  expect(read("web/templates/hook.yaml").match(/annotations:/g)).toHaveLength(1);
  await upgrade(["--server-side=true", "--force-conflicts"]);
  await upgrade(["--set=note=kept"]);
  expect(JSON.parse(await kubectl(`get ${target} -o jsonpath={.metadata.annotations}`))).toMatchObject({
    "admissions.enforcer/disabled": "true",
    ...(metadata.includes("note") && { note: "kept" }),
  });
  await upgrade([], "web", `${namespace}-new`);
});

test("replicas go under the switch of the chart's own autoscaler", async () => {
  const autoscaler = `{{- if .Values.web.autoscaling.enabled }}
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata:
  name: web
spec:
  maxReplicas: 9
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
{{- end }}
`;
  const values = "web:\n  autoscaling:\n    enabled: true\n";
  const chart = {
    "values.yaml": "size: 2\njobs:\n  autoscaling:\n    enabled: true\nweb:\n  autoscaling:\n    enabled: false\n",
    "templates/web.yaml": printDeployment({}).replace("spec:\n", "spec:\n  replicas: {{ .Values.size }}\n"),
    "templates/autoscaler.yaml": autoscaler,
  };
  const { kubectl, run, upgrade, read, namespace } = await installProject({ chart, values, isPacked: false });
  const scale = (replicas: number): Promise<string> =>
    kubectl(
      `patch deploy/web --subresource=scale --field-manager=kube-controller-manager -p {"spec":{"replicas":${replicas}}}`,
    );
  await scale(5);
  expect(await run("resolve --choose replicas=leave --write")).toMatchObject({ code: 0 });
  expect(read("web/templates/web.yaml")).toContain("{{- if not $.Values.web.autoscaling.enabled }}\n  replicas:");
  expect(read("prod.yaml")).toBe(values);
  await upgrade();
  await scale(6);
  await upgrade();
  expect(await kubectl("get deploy/web -o jsonpath={.spec.replicas}")).toBe("6");
  await upgrade(["--set=web.autoscaling.enabled=false"], "web", `${namespace}-new`);
  expect(await kubectl("get deploy/web -o jsonpath={.spec.replicas}", `${namespace}-new`)).toBe("2");
});

test("Helm 3 leaves a volume beside the chart's null to an unknown program, after one reset", async () => {
  const chart = createChart("", { container: "      volumes:" });
  const { kubectl, run, upgrade, namespace } = await installProject({ chart, isPacked: false, helm: "helm3" });
  const patch = JSON.stringify({ spec: { template: { spec: { volumes: [{ name: "mesh", emptyDir: {} }] } } } });
  const inject = (): Promise<string> => kubectl(`patch deploy/web --field-manager=meshd -p ${patch}`);
  await inject();
  expect((await run("resolve")).stdout).toMatch(/\[remove\].*Helm 3 deletes it once, until its owner sets it again\)/);
  expect(await run("resolve --choose volumes=leave --write")).toMatchObject({ code: 0 });
  await upgrade();
  await inject();
  await upgrade();
  expect(await kubectl("get deploy/web -o jsonpath={..volumes[*].name}")).toBe("mesh");
  await upgrade([], "web", `${namespace}-new`);
});

test("an empty map of a packed chart draws no warning when another manager fills it", async () => {
  const { kubectl, run } = await installProject({ chart: createChart("", { container: "          resources: {}" }) });
  await kubectl("set resources deploy/web --requests=cpu=70m --field-manager=rightsizing-controller");
  expect(await run("check")).toMatchObject({ code: 0, stdout: expect.not.stringContaining("warning") });
});

test("a value that is generated unless an unanswered lookup finds one is a possible consequence", async () => {
  const token = `apiVersion: v1
kind: ConfigMap
metadata: {name: token}
data:
  token: {{ dig "data" "token" (randAlpha 8) (lookup "v1" "Secret" "other-namespace" "token") }}
`;
  const chart = { ...createChart(splitImageDefaults, { image: splitImage }), "templates/token.yaml": token };
  const { kubectl, run } = await installProject({ chart });
  await kubectl("set image deploy/web app=example.test/shop/app:1.1");
  const { consequences } = JSON.parse((await run("resolve --choose image=take-theirs -o json")).stdout);
  expect(consequences).toMatchObject([{ text: expect.stringMatching(/^may change data.token, /), isUncertain: true }]);
});

describe.each(["helm4", "helm3"] as const)("a replacement with %s", (helm) => {
  const httpProbe = "{httpGet: {path: /, port: 80}, periodSeconds: 5}";
  const replaceProbe = patchContainer("replace", "/livenessProbe", { tcpSocket: { port: 81 }, periodSeconds: 5 });
  const renumberPort = `patch service/web --type=json -p ${JSON.stringify([{ op: "replace", path: "/spec/ports/0/port", value: 8080 }])}`;
  const createServiceChart = (targetPort: string): Files => ({
    ...createChart("port: 80\n", {}),
    "templates/service.yaml": `apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  ports:
    - name: http
      port: {{ .Values.port }}
      targetPort: ${targetPort}
`,
  });

  test.each([
    {
      name: "a probe that is a value",
      chart: createChart(`livenessProbe: ${httpProbe}\n`, {
        container: "          livenessProbe: {{ toJson .Values.livenessProbe }}",
      }),
      edit: replaceProbe,
      values: "livenessProbe:\n  httpGet: null\n  tcpSocket:\n    port: 81\n",
    },
    {
      name: "a probe that the template fixes",
      chart: createChart("", { container: `          livenessProbe: ${httpProbe}` }),
      edit: replaceProbe,
      values: "",
    },
    { name: "a port's number", chart: createServiceChart("http"), edit: renumberPort, values: "port: 8080\n" },
    {
      name: "a port that shares its value",
      chart: createServiceChart("{{ .Values.port }}"),
      edit: renumberPort,
      values: "",
    },
  ])("$name", async ({ chart, edit, values }) => {
    const { kubectl, run, read, upgrade, installPlugin } = await installProject({ chart, helm });
    await kubectl(edit);
    const readSpecs = "get deploy,service -o jsonpath={.items[*].spec}";
    const liveSpecs = await kubectl(readSpecs);
    const { stdout } = await run("resolve --choose-all kubectl-patch=take-theirs --read-release --write -o json");
    const { steps, succeeds } = JSON.parse(stdout);
    expect(succeeds).toBe(true);
    expect(read("prod.yaml")).toBe(`team: books\n${values}`);
    const flags = steps.flatMap((step: { arguments?: string[] }) => step.arguments ?? []);
    if (flags.length > 0 && helm === "helm4") await installPlugin();
    await upgrade(flags);
    await upgrade(flags);
    expect(await kubectl(readSpecs)).toBe(liveSpecs);
  });

  test("a port's number, beside a node port that the server allocated", async () => {
    const chart = createServiceChart("http\n      nodePort: null\n  type: ClusterIP");
    const { kubectl, run, read, upgrade } = await installProject({ chart, helm });
    await kubectl(renumberPort);
    await kubectl('patch service/web --field-manager=kubectl-edit -p {"spec":{"type":"NodePort"}}');
    const choices = "--choose-all kubectl-patch=take-theirs --choose type=keep-mine";
    expect(await run(`resolve ${choices} --read-release --write`)).toMatchObject({ code: 0 });
    expect(read("prod.yaml")).toBe("team: books\nport: 8080\n");
    await upgrade(helm === "helm4" ? ["--force-conflicts"] : []);
    expect(await kubectl("get service/web -o jsonpath={.spec.type}{.spec.ports[*].port}")).toBe("ClusterIP8080");
  });
});

test.each([
  ["is written to the value that holds it", "c=3", "config:\n  main: |\n    a=1\n    b=2\n    c=3\n", 0],
  ["never becomes template code, and is left to the user", "c={{.Release.Name}}", "", 1],
])("a text that passes through tpl %s", async (_, line, values, code) => {
  const { kubectl, run, read } = await installProject({
    chart: {
      "values.yaml": "config:\n  main: |\n    a=1\n    b=2\n",
      "templates/settings.yaml":
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata:\n  app.conf: |\n    {{- tpl .Values.config.main . | nindent 4 }}\n",
    },
  });
  await kubectl(`patch configmap/settings -p ${JSON.stringify({ data: { "app.conf": `a=1\nb=2\n${line}\n` } })}`);
  expect(await run("resolve --choose-all kubectl-patch=take-theirs --write")).toMatchObject({ code });
  expect(read("prod.yaml")).toBe(`team: books\n${values}`);
});

test("a pod annotation goes to the documented value, and not to an older or a global one", async () => {
  const merged =
    "merge (dict) .Values.global.podAnnotations (.Values.annotations | default dict) (.Values.podAnnotations | default dict)";
  const { kubectl, run, read } = await installProject({
    chart: createChart("global:\n  podAnnotations: {}\n# podAnnotations: {}\n", {
      podMetadata: `      annotations: {{ ${merged} | toJson }}`,
    }),
  });
  await kubectl('patch deploy/web -p {"spec":{"template":{"metadata":{"annotations":{"scrape":"often"}}}}}');
  expect(await run("fix --keep-live scrape --write")).toMatchObject({ code: 0 });
  expect(read("prod.yaml")).toBe("team: books\npodAnnotations:\n  scrape: often\n");
});

test("a flag that the chart prints at another position is kept by one forced upgrade", async () => {
  const { kubectl, run, upgrade } = await installProject({
    chart: createChart("level: 2\nextraArgs: []\n", {
      container: printArguments(listedArguments, "            - --port=80"),
    }),
  });
  await kubectl(patchContainer("add", "/args/-", "--verbose"));
  expect((await run("fix --keep-live args")).stderr).toContain("which needs a forced apply");
  const { stdout } = await run("resolve --choose args=take-theirs --write");
  expect(stdout).toContain("--force-conflicts");
  await upgrade(["--server-side=true", "--force-conflicts"]);
  await upgrade();
  expect(await kubectl(readPod)).toContain('["--level=2","--verbose","--port=80"]');
});

/** A patch would pin the whole image, so that a later change of its other values would not arrive. */
function expectDeadEnd(stdout: string): void {
  expect(stdout).toContain("so the next upgrade will conflict again");
  expect(stdout).not.toContain("Edit by hand");
  expect(stdout).not.toContain("[take-theirs]");
}

test("a value that would also change the selector is refused, with that reason", async () => {
  const { kubectl, run } = await installProject({
    chart: createChart(splitImageDefaults, { image: splitImage, selector: '{version: "{{ .Values.image.tag }}"}' }),
  });
  await kubectl("set image deploy/web app=example.test/shop/app:1.1");
  expectDeadEnd((await run("resolve")).stdout);
  expect((await run("fix --keep-live image --write")).stderr).toContain("would also make the apply");
});

test("a value that the chart rejects is refused with the chart's own words", async () => {
  const guard = '{{ if ne .Values.image.registry "example.test" }}{{ fail "unknown registry" }}{{ end }}';
  const { kubectl, run } = await installProject({
    chart: { ...createChart(splitImageDefaults, { image: splitImage }), "templates/NOTES.txt": guard },
  });
  await kubectl("set image deploy/web app=mirror.test/shop/app:1.0");
  expectDeadEnd((await run("resolve")).stdout);
  expect((await run("fix --keep-live image")).stderr).toMatch(/the chart rejects .*unknown registry/);
});

describe("a switch that leaves a field, and also renders an object", () => {
  const chart = {
    "values.yaml": "isManaged: false\n",
    "templates/settings.yaml": `apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  region: north
  {{- if not .Values.isManaged }}
  mode: passive
  {{- end }}
`,
    "templates/note.yaml":
      "{{- if .Values.isManaged }}\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: note}\n{{- end }}\n",
  };
  const setMode = 'patch configmap/settings --field-manager=manager -p {"data":{"mode":"active"}}';

  test("is offered with that consequence", async () => {
    const { kubectl, run, upgrade } = await installProject({ chart });
    await kubectl(setMode);
    expect((await run("check --verbose")).stdout).toContain(
      "set isManaged: true in prod.yaml (the edit also changes the release by adding ConfigMap note)",
    );
    expect(await run("resolve --choose mode=leave --write")).toMatchObject({ code: 0 });
    await upgrade();
    expect(await kubectl("get configmap/settings -o jsonpath={.data.mode}")).toBe("active");
  });

  test("is refused if that object exists outside the release", async () => {
    const { kubectl, run } = await installProject({ chart });
    await kubectl(setMode);
    await kubectl("create configmap note");
    expect((await run("resolve")).stdout).toContain(
      "leave, since its edit would add ConfigMap note, whose apply would fail",
    );
  });
});

test("check does not search for values, and resolve renders each choice once", async () => {
  const { kubectl, run, countStarts } = await installProject({
    chart: createChart(`${splitImageDefaults}level: 2\nextraArgs: []\n${manySections}`, {
      image: splitImage,
      container: printArguments(listedArguments),
    }),
  });
  await run("check");
  const uncontestedStarts = countStarts();
  await kubectl("set image deploy/web app=mirror.test/shop/app:1.1");
  await kubectl(patchContainer("add", "/args/-", "--verbose"));
  expect(await run("check")).toMatchObject({ code: 1 });
  const checkStarts = countStarts() - uncontestedStarts;
  expect(checkStarts).toBeLessThanOrEqual(5);
  expect((await run("resolve")).stdout.match(/\[take-theirs\]/g)).toHaveLength(2);
  expect(countStarts() - uncontestedStarts - checkStarts).toBeLessThanOrEqual(checkStarts + 2);
});

describe("the user's own template", () => {
  const settings = (data: string): Files => ({
    "values.yaml": "tenants: [red, blue]\n",
    "templates/settings.yaml": `{{- range .Values.tenants }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ . }}
data:
  region: north
${data}{{- end }}
`,
  });
  const setMode = (name: string, mode: string): string =>
    `patch configmap/${name} --field-manager=manager -p {"data":{"mode":"${mode}"}}`;

  test("a line in a loop over plain words is edited by hand, at that line", async () => {
    const { kubectl, run } = await installProject({ chart: settings("  mode: passive\n"), isPacked: false });
    await kubectl(setMode("red", "active"));
    const { stdout } = await run("resolve");
    expect(stdout).toContain("Edit by hand: start at web/templates/settings.yaml:9");
    expect(stdout).not.toContain("post-renderer");
  });

  const single = (data: string): Files => ({
    "templates/settings.yaml": `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: red\ndata:\n  region: north\n${data}`,
  });

  test("a literal in a branch takes the live value", async () => {
    const branches =
      "  {{- if $.Values.isTest }}\n  mode: test\n  {{- else }}\n  mode: passive # at first\n  {{- end }}\n";
    const { kubectl, run, read, upgrade } = await installProject({ chart: single(branches), isPacked: false });
    await kubectl(setMode("red", "active"));
    expect(await run("resolve --choose mode=take-theirs --write")).toMatchObject({ code: 0 });
    expect(read("web/templates/settings.yaml")).toBe(
      single(branches.replace("passive", "active"))["templates/settings.yaml"],
    );
    await upgrade();
    expect(await kubectl("get configmap/red -o jsonpath={.data.mode}")).toBe("active");
  });

  test("a live value never becomes template code", async () => {
    const { kubectl, run } = await installProject({ chart: single("  mode: passive\n"), isPacked: false });
    await kubectl(setMode("red", "{{.Release.Name}}"));
    const { stdout } = await run("resolve");
    expect(stdout).toContain("web/templates/settings.yaml:7");
    expect(stdout).toMatch(/Not possible: take-theirs, .*Change the template yourself/);
    expect(stdout).not.toContain("[take-theirs]");
  });

  test("the last keys of a block inside a condition go with their parent", async () => {
    const printSecret = (data: string): string =>
      `{{- if not .Values.external }}\napiVersion: v1\nkind: Secret\nmetadata:\n  name: serving\n${data}{{- end }}\n`;
    const { kubectl, run, read, upgrade } = await installProject({
      chart: { "templates/secret.yaml": printSecret('data:\n  server.crt: ""\n  "server.key": ""\n') },
      isPacked: false,
    });
    await kubectl('patch secret/serving --field-manager=queue -p {"data":{"server.crt":"YQ==","server.key":"Yg=="}}');
    expect(await run("resolve --yes --write")).toMatchObject({ code: 0 });
    expect(read("web/templates/secret.yaml")).toBe(printSecret(""));
    await upgrade();
    expect(await kubectl("get secret/serving -o jsonpath={.data}")).toBe('{"server.crt":"YQ==","server.key":"Yg=="}');
  });

  describe.each(["helm4", "helm3"] as const)("lookup with %s", (helm) => {
    test("keeps a selector's key, and a new release still gets the template's", async () => {
      const service = `apiVersion: v1
kind: Service
metadata:
  name: "{{ .Release.Name }}-writer"
spec:
  clusterIP: None
  selector:
    app: {{ .Release.Name }}
    pod: {{ .Release.Name }}-0
`;
      const chart = { "templates/service.yaml": service };
      const { kubectl, run, upgrade } = await installProject({ chart, isPacked: false, helm });
      const failOver = (pod: string): Promise<string> =>
        kubectl(`patch service/web-writer --type=merge -p {"spec":{"selector":{"pod":"${pod}"}}}`);
      const readPodName = (name: string): Promise<string> =>
        kubectl(`get service/${name} -o jsonpath={.spec.selector.pod}`);
      await failOver("web-1");
      if (helm === "helm4") expect((await run("check --verbose")).stdout).toMatch(/ To .*lookup/);
      expect((await run("resolve --choose selector=leave -o json")).stdout).toMatch(/"addsLookup": ?true/);
      expect(await run("resolve --choose selector=leave --write")).toMatchObject({ code: 0 });
      await upgrade();
      expect(await readPodName("web-writer")).toBe("web-1");
      await failOver("web-2");
      expect(await run("check")).toMatchObject({ code: 0 });
      await upgrade();
      await upgrade([], "other");
      expect([await readPodName("web-writer"), await readPodName("other-writer")]).toEqual(["web-2", "other-0"]);
    });

    test("is never chosen unasked in place of the user's own value, and names its cost", async () => {
      const service =
        "apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  clusterIP: None\n  selector:\n    app: web\n    pod: a\n";
      const chart = { ...createChart("", {}), "templates/service.yaml": service };
      const { kubectl, run } = await installProject({ chart, isPacked: false, helm });
      await kubectl("set image deploy/web app=example.test/app:1.1 --field-manager=web-operator");
      await kubectl('patch service/web --field-manager=web-operator -p {"spec":{"selector":{"pod":"b"}}}');
      expect((await run("check --verbose")).stdout).toMatch(/ To .*lookup.*your later edits of it are not applied/);
      const result = JSON.parse((await run("resolve --yes -o json")).stdout);
      expect(result).toMatchObject({ open: 2, steps: [] });
      for (const { resolutions } of result.fields)
        expect(resolutions).toContainEqual(expect.objectContaining({ intent: "leave", laterEdit: "ignored" }));
    });

    test("keeps the image that an updater sets", async () => {
      const { kubectl, run, upgrade } = await installProject({ chart: createChart("", {}), isPacked: false, helm });
      const update = (tag: string): Promise<string> =>
        kubectl(`set image deploy/web app=example.test/app:${tag} --field-manager=updater`);
      await update("1.1");
      expect(await run("resolve --choose image=leave --write")).toMatchObject({ code: 0 });
      await upgrade();
      await update("1.2");
      await upgrade();
      expect(await kubectl(readPod)).toContain("app:1.2");
      await kubectl("delete deploy/web");
      await upgrade();
      expect(await kubectl(readPod)).toContain("app:1.0");
    });

    const taggedChart = createChart(splitImageDefaults, { image: splitImage });
    const updateImage = (tag: string): string =>
      `set image deploy/web app=example.test/shop/app:${tag} --field-manager=updater`;
    const newTag = 'team: books\nimage:\n  tag: "2.0"\n';

    async function leaveImage() {
      const project = await installProject({ chart: taggedChart, isPacked: false, helm });
      await project.kubectl(updateImage("1.1"));
      expect(await project.run("resolve --choose image=leave --write")).toMatchObject({ code: 0 });
      await project.upgrade();
      await project.kubectl(updateImage("1.2"));
      const listFindings = async (flags = "") =>
        JSON.parse((await project.run(`check -o json${flags}`)).stdout).findings;
      return { ...project, listFindings };
    }

    const lostEdit = (severity: string) => ({
      code: "ignored-field",
      severity,
      message: expect.stringMatching(/won't change .*image .*1\.2.*2\.0.*lookup/),
    });

    test("is quiet until the user edits their own value, and again once the cluster has it", async () => {
      const { commitEarlier, listFindings, write, kubectl, upgrade } = await leaveImage();
      commitEarlier();
      expect(await listFindings()).toEqual([]);
      expect(await listFindings(" --set-string image.tag=2.0")).toMatchObject([lostEdit("information")]);
      write("prod.yaml", newTag);
      expect(await listFindings()).toMatchObject([lostEdit("warning")]);
      await upgrade();
      expect(await kubectl(readPod)).toContain("app:1.2");
      await kubectl("set image deploy/web app=example.test/shop/app:2.0");
      expect(await listFindings()).toEqual([]);
    });

    test("names a value that does not arrive without Git too", async () => {
      const { listFindings, write } = await leaveImage();
      write("prod.yaml", newTag);
      expect(await listFindings()).toMatchObject([lostEdit("information")]);
    });

    test("says that it drops a pending edit", async () => {
      const project = await installProject({ chart: taggedChart, isPacked: false, helm });
      project.commitEarlier();
      await project.kubectl(updateImage("1.1"));
      project.write("prod.yaml", newTag);
      const [{ resolutions }] = JSON.parse((await project.run("resolve -o json")).stdout).fields;
      expect(resolutions).toContainEqual(expect.objectContaining({ intent: "leave", dropsEdit: true }));
    });
  });
});
