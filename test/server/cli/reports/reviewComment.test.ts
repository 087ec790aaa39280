/** What a pull request comment shortens: ciphertext, and what the base left unchecked too. */
import { describe, expect, test } from "vitest";
import * as argo from "../../../support/argoCommit.ts";
import { cli } from "../../../support/cli.ts";
import { configMap, createObject, printObjects } from "../../../support/linkedObjects.ts";
import { repositoryWith } from "../../../support/repository.ts";

type Tree = Readonly<Record<string, string>>;

async function comment(before: Tree, edits: Tree): Promise<string> {
  const { root, write, git } = repositoryWith(before);
  git("remote", "add", "origin", "https://git.example.com/acme/fleet.git");
  for (const [file, text] of Object.entries(edits)) write(file, text);
  const variables = { PATH: process.env.PATH ?? "" };
  return (await cli("check -R -f . --base HEAD -o markdown", { cwd: root, variables })).stdout;
}

const application = { "argo/app.yaml": argo.print(argo.createApplication()) };
const seal = (letter: string): string => `AgB${letter.repeat(720)}==`;
const encrypt = (letter: string): string => `ENC[AES256_GCM,data:${letter.repeat(40)},iv:AAAA,tag:AAAA,type:str]`;

describe("ciphertext", () => {
  const inApp = (object: object): Tree => ({ "app/all.yaml": printObjects(object) });

  test("of a SealedSecret shows as its keys", async () => {
    const sealed = (encryptedData: object): Tree =>
      inApp(createObject("bitnami.com/v1alpha1", "SealedSecret", "login", { spec: { encryptedData } }));
    const stdout = await comment(
      { ...application, ...sealed({ password: "x".repeat(100), user: seal("u") }) },
      sealed({ password: "y".repeat(100), token: seal("z"), user: seal("u") }),
    );
    expect(stdout).toContain("-    password: (encrypted)\n+    password: (changed)\n+    token: (encrypted)\n```");
  });

  test.each([
    ["Sealed Secrets", seal],
    ["SOPS", encrypt],
    [
      "age",
      (letter: string) => `-----BEGIN AGE ENCRYPTED FILE-----\n${letter.repeat(64)}\n-----END AGE ENCRYPTED FILE-----`,
    ],
  ])("of %s is shortened inside any text, and a swap shows", async (_, toCiphertext) => {
    const values = (a: string, b: string): Tree =>
      inApp(configMap("values", { text: `a: ${toCiphertext(a)}\nb: ${toCiphertext(b)}\n` }));
    const stdout = await comment({ ...application, ...values("x", "y") }, values("y", "x"));
    expect(stdout).toMatch(/^\+ +a: \(changed\)\n\+ +b: \(changed\)$/m);
    expect(stdout).not.toMatch(/xxxx|yyyy/);
  });

  test("of a SOPS file shows as the keys that changed, without any value", async () => {
    const secret = (stringData: object, mac: string): Tree =>
      inApp(createObject("v1", "Secret", "login", { stringData, sops: { mac: encrypt(mac) } }));
    const stdout = await comment(
      { ...application, ...secret({ password: encrypt("x"), user: encrypt("u") }, "m") },
      secret({ password: encrypt("y"), plain: "planted", user: encrypt("u") }, "n"),
    );
    expect(stdout).toContain(
      "-stringData.password: (encrypted)\n+stringData.password: (changed)\n+stringData.plain: (hidden)\n```",
    );
    expect(stdout).not.toMatch(/ENC\[|planted|mac/);
    expect(stdout).toContain("not checked");
  });
});

describe("what the base left unchecked too", () => {
  const kustomization = (ref: string): string =>
    `resources: [config.yaml, "https://git.example.com/acme/base//web?ref=${ref}"]\n`;
  const withRemoteBase = (folder: string): Tree => ({
    [`${folder}/kustomization.yaml`]: kustomization("v1"),
    [`${folder}/config.yaml`]: printObjects(configMap(folder)),
  });
  const before = { ...withRemoteBase("a"), ...withRemoteBase("b") };

  test("takes one line while the change does not touch it", async () => {
    const stdout = await comment(before, { "a/config.yaml": printObjects(configMap("a", { level: "debug" })) });
    expect(stdout).toMatch(/^### Apply plan: 1 to update; 2 not checked on the base branch either\n/);
    expect(stdout).toMatch(
      /\nUntouched, and not checked on the base branch either: 2 \(not-fetched\) in ` a `, ` b `\n$/,
    );
    expect(stdout).not.toMatch(/--fetch|already had/);
  });

  test("is listed if the edited file also loses an object", async () => {
    const withTwo = { ...before, "a/config.yaml": printObjects(configMap("a"), configMap("gone")) };
    const stdout = await comment(withTwo, { "a/config.yaml": printObjects(configMap("a", { level: "debug" })) });
    expect(stdout).toContain("either: 1 (not-fetched) in ` b `");
  });

  test.each([
    ["its version", kustomization("v2")],
    ["its kustomization", `${kustomization("v1")}namespace: other\n`],
  ])("is listed once %s changes", async (_, text) => {
    const stdout = await comment(before, { "a/kustomization.yaml": text });
    expect(stdout).toContain("> To see the objects of ` a `, add ` --fetch=git.example.com `");
    expect(stdout).toContain("either: 1 (not-fetched) in ` b `");
  });
});

const printFluxRelease = (spec: object, source: object): string =>
  printObjects(
    createObject("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web", { spec: { interval: "1h", ...spec } }),
    source,
  );
const fluxSource = (kind: string, spec: object): object =>
  createObject("source.toolkit.fluxcd.io/v1", kind, "charts", { spec: { interval: "1h", ...spec } });
const repoURL = "https://charts.example.com";
const printChart = (version: string): string =>
  `apiVersion: v2\nname: all\nversion: 1.0.0\ndependencies:\n- {name: web, version: ${version}, repository: "${repoURL}"}\n`;

test.each<[string, (version: string) => Tree]>([
  [
    "a HelmRelease",
    (version) => ({
      "web.yaml": printFluxRelease(
        { chart: { spec: { chart: "web", version, sourceRef: { kind: "HelmRepository", name: "charts" } } } },
        fluxSource("HelmRepository", { url: repoURL }),
      ),
    }),
  ],
  [
    "an OCIRepository",
    (tag) => ({
      "web.yaml": printFluxRelease(
        { chartRef: { kind: "OCIRepository", name: "charts" } },
        fluxSource("OCIRepository", { url: "oci://charts.example.com/web", ref: { tag } }),
      ),
    }),
  ],
  [
    "an Application",
    (targetRevision) => ({
      "web.yaml": argo.print(argo.createApplication({ source: { repoURL, chart: "web", targetRevision } })),
    }),
  ],
  [
    "the dependency of an Application's chart",
    (version) => ({ ...application, "app/Chart.yaml": printChart(version) }),
  ],
  [
    "a helmfile",
    (version) => ({
      "helmfile.yaml": `repositories: [{name: acme, url: "${repoURL}"}]\nreleases: [{name: web, chart: acme/web, version: ${version}}]\n`,
    }),
  ],
])("a new chart version in %s says in one line how to allow the download", async (_, toTree) => {
  expect(await comment(toTree("1.0.0"), toTree("1.1.0"))).toMatch(
    /^> To see the objects of .*, add ` --fetch=charts.example.com `$/m,
  );
});
