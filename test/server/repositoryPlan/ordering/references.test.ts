/**
 * What surrounds an object: the targets that it needs, and a predecessor that is in its way.
 *
 * @module-tag slow
 */

import { cpSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import type { Cluster } from "../../../../server/io/cluster/ports.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import { listReferences, listRequestedNames } from "../../../../shared/ownership/refusals/references.ts";
import { allClear } from "../../../support/allClear.ts";
import { cli } from "../../../support/cli.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { folderWith } from "../../../support/folder.ts";
import {
  autoscaler,
  configMap,
  createObject,
  deployment,
  fromConfigMap,
  fromKey,
  fromSecret,
  ingress,
  job,
  kustomization,
  printObjects,
  service,
} from "../../../support/linkedObjects.ts";
import { repositoryIn, repositoryWith } from "../../../support/repository.ts";

/** Returns this file's findings as "severity `marked line`: message". */
async function check(root: string, flags: string, client?: Cluster): Promise<readonly string[]> {
  const { stdout } = await cli(`check ${flags} -o json`, { cwd: root, ...(client && { client }) });
  const { findings }: JsonReport = JSON.parse(stdout);
  return findings
    .filter(({ code }) => code === "broken-reference" || code === "predecessor-collision")
    .map(({ severity, file, range, message }) => {
      const line = readFileSync(path.join(root, file), "utf8").split("\n")[range.start.line - 1];
      return `${severity} \`${line?.trim()}\`: ${message}`;
    });
}

const application = (syncOptions = ""): string => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: app, namespace: argocd}
spec:
  project: default
  source: {repoURL: https://git.example.test/shop.git, path: app}
  destination: {server: https://kubernetes.default.svc, namespace: shop}
  syncPolicy: {automated: {prune: true}, syncOptions: [${syncOptions}]}
`;

function checkChange(before: readonly object[], after: readonly object[], files: Record<string, string> = {}) {
  const { root, write, git } = repositoryWith({
    "cluster/app.yaml": kustomization("app"),
    "app/all.yaml": printObjects(...before),
    ...files,
  });
  git("remote", "add", "origin", "https://git.example.test/shop.git");
  write("app/all.yaml", printObjects(...after));
  return check(root, "-R -f . --base HEAD --changed-since HEAD");
}

const externalSecret = (name: string): object =>
  createObject("external-secrets.io/v1", "ExternalSecret", "source", { spec: { target: { name } } });

const passwordUser = deployment({
  env: [{ name: "A", valueFrom: { secretKeyRef: { name: "login", key: "password" } } }],
});
const sealedKey = (key: string): object =>
  createObject("bitnami.com/v1alpha1", "SealedSecret", "login", { spec: { encryptedData: { [key]: "Ag" } } });
const externalKey = (secretKey: string, spec = {}): object =>
  createObject("external-secrets.io/v1", "ExternalSecret", "login", { spec: { data: [{ secretKey }], ...spec } });
const canary = (name: string, value: string): object => ({
  ...ingress(name, "web"),
  metadata: { name, namespace: "shop", annotations: { "nginx.ingress.kubernetes.io/canary": value } },
});
const minion = (name: string): object => ({
  ...ingress(name, "web"),
  metadata: { name, namespace: "shop", annotations: { "nginx.org/mergeable-ingress-type": "minion" } },
});
const unvalidated = { "validations.keda.sh/hpa-ownership": "false" };
const scaledObject = createObject(
  "keda.sh/v1alpha1",
  "ScaledObject",
  "web",
  { spec: { scaleTargetRef: { name: "web" } } },
  unvalidated,
);
const release = createObject("helm.toolkit.fluxcd.io/v2", "HelmRelease", "db", {
  spec: { valuesFrom: [{ kind: "ConfigMap", name: "values" }] },
});

test("a claim template and serviceAccountName override what else a pod names", () => {
  const listNeeded = (pod: object, claimName: string) => {
    const spec = { template: { spec: pod }, volumeClaimTemplates: [{ metadata: { name: claimName } }] };
    const [object = null] = readDocumentsAsKubectl(
      printObjects(createObject("apps/v1", "StatefulSet", "db", { spec })),
    ).documents;
    return listReferences(object).flatMap(({ name, isOptional }) => (isOptional ? [] : name));
  };
  const pod = { serviceAccount: "old", volumes: [{ name: "data", persistentVolumeClaim: { claimName: "disk" } }] };
  expect(listNeeded(pod, "logs")).toEqual(["old", "disk"]);
  expect(listNeeded({ ...pod, serviceAccountName: "new" }, "data")).toEqual(["new"]);
});

test("a StatefulSet asks for the claim of each replica", () => {
  const spec = { replicas: 2, volumeClaimTemplates: [{ metadata: { name: "data" } }] };
  expect(listRequestedNames(fromPlainJson(createObject("apps/v1", "StatefulSet", "db", { spec }, {})))).toEqual([
    "data-db-0",
    "data-db-1",
  ]);
});

test.each([
  ['MountVolume.SetUp failed for volume "files" : references non-existent secret key: token', "lacks the key token"],
  ['failed to get source: HelmRepository.source.toolkit.fluxcd.io "charts" not found', "Flux waits for charts"],
])("explain knows %s", async (stdin, expected) => {
  expect((await cli("explain", { stdin })).stdout).toContain(expected);
});

test("a renamed generator breaks its references, and an edited one does not", async () => {
  const generator = (name: string, level: string) =>
    `namespace: shop\nresources: [web.yaml]\nconfigMapGenerator:\n- {name: ${name}, literals: [level=${level}]}\n`;
  const { root, write } = repositoryWith({
    "cluster/app.yaml": kustomization("app"),
    "app/web.yaml": printObjects(deployment(fromConfigMap("settings"))),
    "app/kustomization.yaml": generator("settings", "info"),
  });
  write("app/kustomization.yaml", generator("settings", "debug"));
  expect(await check(root, "-R -f . --base HEAD")).toEqual([]);
  write("app/kustomization.yaml", generator("options", "info"));
  expect(await check(root, "-R -f . --base HEAD")).toEqual([
    expect.stringMatching(/removes ConfigMap shop\/settings.*to options$/),
  ]);
});

describe("without a cluster", () => {
  const web = deployment(fromConfigMap("settings"));
  const keyUser = deployment(fromKey("settings", "level"));
  test.each<[string, object[], object[], RegExp | undefined]>([
    [
      "a renamed ConfigMap",
      [web, configMap("settings")],
      [web, configMap("options")],
      /^warning `name: options`: app: New pods will not start: this change removes ConfigMap shop\/settings, which Deployment shop\/web still needs\. Change the reference to options$/,
    ],
    ["a removed ConfigMap", [web, configMap("settings")], [web], /removes ConfigMap shop\/settings.*Keep it/],
    ["one that goes with its reference", [web, configMap("settings")], [deployment()], undefined],
    [
      "an optional one",
      [deployment(fromConfigMap("settings", true)), configMap("settings")],
      [deployment(fromConfigMap("settings", true))],
      undefined,
    ],
    [
      "a renamed key",
      [keyUser, configMap("settings")],
      [keyUser, configMap("settings", { log: "a" })],
      /`data:`.*removes key level of .*reference to log$/,
    ],
    [
      "a mistyped key",
      [keyUser, configMap("settings")],
      [deployment(fromKey("settings", "levl")), configMap("settings")],
      /`key: levl`.*Did you mean level\?/,
    ],
    ["a target that cannot be seen", [deployment()], [web], undefined],
    [
      "a changed port",
      [ingress("a", "web"), service("web")],
      [ingress("a", "web"), service("web", { port: 81 })],
      /`ports:`.*removes port 80 of Service/,
    ],
    [
      "an autoscaler's workload",
      [autoscaler("web"), deployment()],
      [autoscaler("web")],
      /Nothing will be scaled: this change removes Deployment/,
    ],
    [
      "a Secret that an ExternalSecret no longer makes",
      [deployment(fromSecret("login")), externalSecret("login")],
      [deployment(fromSecret("login")), externalSecret("other")],
      /`name: other`.*removes Secret shop\/login/,
    ],
    [
      "a Secret that an ExternalSecret takes over",
      [deployment(fromSecret("login")), createObject("v1", "Secret", "login", { stringData: { a: "b" } })],
      [deployment(fromSecret("login")), externalSecret("login")],
      undefined,
    ],
    [
      "a renamed Service with a node port",
      [service("a", { nodePort: 30080 })],
      [service("b", { nodePort: 30080 })],
      /^error `nodePort: 30080`: Apply of app will fail: Service shop\/a still has node port 30080, .*in a commit of its own/,
    ],
    [
      "a copied one",
      [service("a", { nodePort: 30080 })],
      ["a", "b"].map((name) => service(name, { nodePort: 30080 })),
      /^error .*a already has/,
    ],
    ["one with another node port", [service("a", { nodePort: 30080 })], [service("b", { nodePort: 30081 })], undefined],
    [
      "a renamed Ingress",
      [ingress("a", "web")],
      [ingress("b", "web")],
      /^warning `- host: shop.test`: .*ingress-nginx's webhook refuses/,
    ],
    [
      "one of another controller",
      [ingress("a", "web", 80, "traefik")],
      [ingress("b", "web", 80, "traefik")],
      undefined,
    ],
    ["a renamed canary", [canary("a", "true")], [canary("b", "true")], /still has the canary of shop.test/],
    ["an Ingress that says it is none", [canary("a", "false")], [canary("b", "false")], undefined],
    ["a ScaledObject, which cannot exempt itself", [autoscaler("web")], [scaledObject], /KEDA's webhook refuses/],
    [
      "a sealed key",
      [passwordUser, sealedKey("password")],
      [passwordUser, sealedKey("token")],
      /`encryptedData:`.*removes key password/,
    ],
    [
      "an external key",
      [passwordUser, externalKey("password")],
      [passwordUser, externalKey("token")],
      /removes key password/,
    ],
    [
      "one that dataFrom may bring",
      [passwordUser, externalKey("password")],
      [passwordUser, externalKey("token", { dataFrom: [{}] })],
      undefined,
    ],
    [
      "their key",
      [release, configMap("values", { "values.yaml": "" })],
      [release, configMap("values")],
      /removes key values.yaml/,
    ],
    [
      "a key that a generator adds",
      [deployment(), configMap("settings")],
      [
        deployment(fromKey("settings", "token")),
        configMap("settings", undefined, { "example.test/autogenerate": "token" }),
      ],
      undefined,
    ],
    [
      "two new Services on one node port",
      [web],
      [web, ...["a", "b"].map((name) => service(name, { nodePort: 30080 }))],
      /^error .*a already has/,
    ],
    ["a renamed Ingress of F5's controller", [minion("a")], [minion("b")], undefined],
    [
      "the values of a release",
      [release, configMap("values", { "values.yaml": "" })],
      [release],
      /removes ConfigMap shop\/values, which HelmRelease/,
    ],
    [
      "a removal beside an operator's object in another namespace",
      [web, configMap("settings")],
      [
        web,
        {
          apiVersion: "example.test/v1",
          kind: "Cache",
          metadata: { name: "set", namespace: "other" },
          spec: { size: 1 },
        },
      ],
      /removes ConfigMap shop\/settings/,
    ],
  ])("%s", async (_, before, after, expected) => {
    expect(await checkChange(before, after)).toEqual(expected ? [expect.stringMatching(expected)] : []);
  });

  test("a unit that the change does not touch still needs the target, unless it is for another cluster", async () => {
    const checkWith = (folder: string) =>
      checkChange([configMap("settings"), service("a")], [service("a")], {
        [`${folder}/web.yaml`]: kustomization("web"),
        "web/web.yaml": printObjects(web),
      });
    expect(await checkWith("cluster")).toEqual([expect.stringContaining("which Deployment shop/web still needs")]);
    expect(await checkWith("staging")).toEqual([]);
  });

  test.each([
    [
      "- name: certs",
      /^warning `- name: certs`: .*Kustomization shop\/certs is not in the repository\. Did you mean certs\/certs\?/,
    ],
    ["- {name: cert, namespace: certs}", /Did you mean certs\?/],
    ["- {name: certs, namespace: certs}", undefined],
    ["- name: from-another-repository", undefined],
    ["- name: certs # field-ownership-ignore: broken-reference made by hand", undefined],
  ])("an entry of dependsOn is checked as a reference: %s", async (entry, expected) => {
    const folder = folderWith();
    cpSync(path.join(import.meta.dirname, "../../../data/references/dependency"), folder.root, { recursive: true });
    const { root, write, git } = repositoryIn(folder);
    git("remote", "add", "origin", "https://git.example.com/team/deploy.git");
    write(
      "cluster/web.yaml",
      `${readFileSync(path.join(root, "cluster/web.yaml"), "utf8")}  dependsOn:\n    ${entry}\n`,
    );
    expect(await check(root, "-R -f . --base HEAD --changed-since HEAD")).toEqual(
      expected ? [expect.stringMatching(expected)] : [],
    );
  });

  test("a missing dependency is said of the Kustomization that waits, not of its parent", async () => {
    const folder = folderWith({ "root.yaml": kustomization("cluster") });
    cpSync(path.join(import.meta.dirname, "../../../data/references/dependency"), folder.root, { recursive: true });
    const { root, write, git } = repositoryIn(folder);
    git("remote", "add", "origin", "https://git.example.com/team/deploy.git");
    write(
      "cluster/web.yaml",
      `${readFileSync(path.join(root, "cluster/web.yaml"), "utf8")}  dependsOn:\n    - name: certs\n`,
    );
    expect(await check(root, "-R -f . --base HEAD --changed-since HEAD")).toEqual([
      expect.stringContaining("`: web: Flux will wait"),
    ]);
  });

  test.each([
    ["", []],
    ["PruneLast=true", [expect.stringMatching(/^error .*still has node port 30080/)]],
  ])("Argo CD prunes first, unless told otherwise: %s", async (option, expected) => {
    const before = service("a", { nodePort: 30080 });
    const after = service("b", { nodePort: 30080 });
    expect(await checkChange([before], [after], { "cluster/app.yaml": application(option) })).toEqual(expected);
  });
});

test("a saved Service shows the collision, although the file cannot show that its successor is absent", async () => {
  const { root } = folderWith({
    "live.yaml": printObjects(service("a", { nodePort: 30080 })),
    "web.yaml": printObjects(service("b", { nodePort: 30080 })),
  });
  expect(await check(root, "-f web.yaml --live live.yaml")).toEqual([
    expect.stringMatching(/^error .*Service shop\/a still has node port/),
  ]);
});

describe("with a cluster that lacks the target", () => {
  const checkObjects = (objects: readonly object[], client = createFakeCluster().cluster) =>
    check(folderWith({ "app/all.yaml": printObjects(...objects) }).root, "-f app", client);
  const volumes = [{ name: "files", secret: { secretName: "login" } }];
  const secretUser = deployment(fromSecret("login"));

  test.each<[string, object[], RegExp | undefined]>([
    [
      "a mistyped name",
      [deployment(fromConfigMap("setings")), configMap("settings")],
      /`name: setings`: New pods .*does not exist\. Did you mean settings\?/,
    ],
    [
      "a ServiceAccount",
      [deployment({}, { serviceAccountName: "robot" })],
      /ServiceAccount shop\/robot does not exist/,
    ],
    ["the default one", [deployment({}, { serviceAccountName: "default" })], undefined],
    [
      "a claim",
      [deployment({}, { volumes: [{ name: "a", persistentVolumeClaim: { claimName: "data" } }] })],
      /PersistentVolumeClaim shop\/data/,
    ],
    [
      "a mounted volume",
      [deployment({ volumeMounts: [{ name: "files", mountPath: "/a" }] }, { volumes })],
      /`secretName: login`/,
    ],
    ["a volume that nothing mounts", [deployment({}, { volumes })], undefined],
    ["a backend", [ingress("a", "web")], /Requests will get no backend: Service shop\/web does not exist/],
    ["a placeholder", [deployment(fromSecret("$(NAME)"))], undefined],
    ["an ExternalSecret", [secretUser, externalSecret("login")], undefined],
    ...["Merge", "None"].map((creationPolicy): [string, object[], RegExp] => [
      `an ExternalSecret with ${creationPolicy}`,
      [secretUser, externalKey("a", { target: { creationPolicy } })],
      /Secret shop\/login does not exist, and ExternalSecret shop\/login does not create it/,
    ]),
    [
      "an ExternalSecret with Orphan",
      [secretUser, externalKey("a", { target: { creationPolicy: "Orphan" } })],
      undefined,
    ],
    [
      "a key that is merged into a Secret",
      [
        passwordUser,
        createObject("v1", "Secret", "login", { stringData: { user: "a" } }),
        externalKey("password", { target: { creationPolicy: "Merge" } }),
      ],
      undefined,
    ],
    ["a SealedSecret", [secretUser, createObject("bitnami.com/v1alpha1", "SealedSecret", "login")], undefined],
    [
      "a Certificate",
      [secretUser, createObject("cert-manager.io/v1", "Certificate", "a", { spec: { secretName: "login" } })],
      undefined,
    ],
    ["a Job that may make it", [secretUser, job({ args: ["--secret-name=login"] })], undefined],
    ["a script that may", [secretUser, configMap("script", { run: "kubectl create secret generic login" })], undefined],
    [
      "a CronJob that may",
      [
        secretUser,
        createObject("batch/v1", "CronJob", "a", {
          spec: {
            schedule: "@daily",
            jobTemplate: {
              spec: {
                template: {
                  spec: { restartPolicy: "Never", containers: [{ name: "a", image: "a", args: ["login"] }] },
                },
              },
            },
          },
        }),
      ],
      undefined,
    ],
    [
      "a replicator that copies it",
      [
        secretUser,
        {
          apiVersion: "v1",
          kind: "Secret",
          metadata: { name: "login", namespace: "vault", annotations: { "example.test/replicate-to": "shop" } },
        },
      ],
      undefined,
    ],
    [
      "an operator that may",
      [deployment(fromSecret("db-app")), createObject("db.example.test/v1", "Cluster", "db", { spec: { a: "b" } })],
      undefined,
    ],
  ])("%s", async (_, objects, expected) => {
    expect(await checkObjects(objects)).toEqual(expected ? [expect.stringMatching(expected)] : []);
  });

  test("a refused read is neither a finding nor a gap", async () => {
    const { cluster } = createFakeCluster();
    const get: Cluster["get"] = async (target, key, signal) => {
      const answer = await cluster.get(target, key, signal);
      return key.kind === "Secret" && "source" in answer
        ? { state: "denied", source: answer.source, message: "forbidden" }
        : answer;
    };
    const { root } = folderWith({ "web.yaml": printObjects(secretUser) });
    expect(await cli("check -f web.yaml --strict", { cwd: root, client: { ...cluster, get } })).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(allClear),
    });
  });

  test("a target of the same apply costs no request", async () => {
    const { cluster, asked } = createFakeCluster();
    await checkObjects([deployment(fromConfigMap("settings")), configMap("settings")], cluster);
    expect(asked.filter((request) => request === "test: settings")).toHaveLength(1);
  });

  test.each(["-R -f .", "-f web"])("another unit adds it: %s", async (flags) => {
    const { root } = folderWith({
      ".git/HEAD": "",
      "cluster/all.yaml": `${kustomization("web")}---\n${kustomization("config")}`,
      "web/web.yaml": printObjects(deployment(fromConfigMap("settings"))),
      "config/settings.yaml": printObjects(configMap("settings")),
    });
    expect(await check(root, flags, createFakeCluster().cluster)).toEqual([]);
  });

  test("an encrypted Secret is a target, and hides no other kind", async () => {
    const secret = createObject("v1", "Secret", "login", {
      data: { a: "ENC[AES256_GCM,data:AA==]" },
      sops: { version: "3.9.0" },
    });
    const { root } = folderWith({
      ".git/HEAD": "",
      "cluster/all.yaml": `${kustomization("web")}---\n${kustomization("config")}`,
      "web/web.yaml": printObjects(secretUser),
      "config/all.yaml": printObjects(secret, job(fromConfigMap("settings"))),
    });
    expect(await check(root, "-R -f .", createFakeCluster().cluster)).toEqual([
      expect.stringContaining("ConfigMap shop/settings does not exist"),
    ]);
  });

  const hookIn = (phase: string): object => ({ "argocd.argoproj.io/hook": phase });
  test.each<[string, object[], RegExp]>([
    [
      "a Secret, after a hook",
      [secretUser, job({}, hookIn("PreSync"))],
      /^information .*Secret shop\/login does not exist yet. The hook Job shop\/\S+ runs first, and may create it/,
    ],
    ["a ConfigMap, after a hook", [deployment(fromConfigMap("settings")), job({}, hookIn("PreSync"))], /^information /],
    ["before a hook", [secretUser, job({}, hookIn("PostSync"))], /^warning /],
    ["the hook's own", [job(fromSecret("login"), hookIn("PreSync"))], /^warning /],
    ["after a hook that runs nothing", [secretUser, configMap("a", undefined, hookIn("PreSync"))], /^warning /],
    ["a Service", [ingress("a", "web"), job({}, hookIn("PreSync"))], /^warning /],
  ])("a missing target is only a note if an earlier hook may create it: %s", async (_, objects, expected) => {
    const { root } = folderWith({
      ".git/HEAD": "",
      "cluster/app.yaml": application(),
      "app/all.yaml": printObjects(...objects),
    });
    expect(await check(root, "-f app", createFakeCluster().cluster)).toEqual([expect.stringMatching(expected)]);
  });

  const rbac = (kind: string, body: object): object => createObject("rbac.authorization.k8s.io/v1", kind, "web", body);
  const grant = (rule: object = {}, account = "default", kind = "Role"): object[] => [
    rbac(kind, { rules: [{ apiGroups: [""], resources: ["secrets"], verbs: ["create"], ...rule }] }),
    rbac("RoleBinding", {
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind, name: "web" },
      subjects: [{ kind: "ServiceAccount", name: account }],
    }),
  ];
  const setUp = { name: "set-up", image: "tools:1" };
  const userWithSetUp = deployment(fromSecret("login"), { initContainers: [setUp] });
  const mountingUser = deployment(
    { volumeMounts: [{ name: "login", mountPath: "/login" }] },
    { initContainers: [setUp], volumes: [{ name: "login", secret: { secretName: "login" } }] },
  );
  test.each<[string, object[], RegExp]>([
    ["by its init container", [userWithSetUp, ...grant()], /^information .*Deployment shop\/web is allowed to create/],
    ["by a Job", [secretUser, job({}), ...grant({ verbs: ["*"] }, "default", "ClusterRole")], /^information .*Job /],
    ["without a container that can start", [secretUser, ...grant()], /^warning /],
    ["as a volume of the same pod", [mountingUser, ...grant()], /^warning /],
    ["with the right to read", [userWithSetUp, ...grant({ verbs: ["get"] })], /^warning /],
    ["with a rule for names", [userWithSetUp, ...grant({ resourceNames: ["login"] })], /^warning /],
    ["with another account's right", [userWithSetUp, ...grant({}, "other")], /^warning /],
  ])("a missing Secret is only a note if the apply lets a workload create it: %s", async (_, objects, expected) => {
    expect(await checkObjects(objects, createFakeCluster().cluster)).toEqual([expect.stringMatching(expected)]);
  });

  const wave = (number: number): object => ({ "argocd.argoproj.io/sync-wave": `${number}` });
  test.each<[string, object[], RegExp | undefined]>([
    [
      "a PreSync hook",
      [job(fromConfigMap("settings"), { "argocd.argoproj.io/hook": "PreSync" }), configMap("settings")],
      /^error `name: settings`: Sync of app will fail: ConfigMap shop\/settings is created only after this hook/,
    ],
    [
      "a PostSync hook",
      [job(fromConfigMap("settings"), { "argocd.argoproj.io/hook": "PostSync" }), configMap("settings")],
      undefined,
    ],
    [
      "an early wave",
      [deployment(fromConfigMap("settings"), {}, wave(-1)), configMap("settings")],
      /^warning .*only after this wave.*sync-wave: "-2"/,
    ],
    [
      "the same wave",
      [deployment(fromConfigMap("settings"), {}, wave(1)), configMap("settings", undefined, wave(1))],
      undefined,
    ],
  ])(
    "Argo CD's order of hooks and waves decides whether a reference blocks the sync: %s",
    async (_, objects, expected) => {
      const { root } = folderWith({
        ".git/HEAD": "",
        "cluster/app.yaml": application(),
        "app/all.yaml": printObjects(...objects),
      });
      expect(await check(root, "-f app", createFakeCluster().cluster)).toEqual(
        expected ? [expect.stringMatching(expected)] : [],
      );
      const { stdout } = await cli("check -f app", { cwd: root, client: createFakeCluster().cluster });
      expect(stdout).toMatch(expected ? /^Sync (?:is|may be) blocked: app/m : /^Syncs: app/m);
    },
  );
});
