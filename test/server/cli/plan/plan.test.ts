/**
 * `-o plan`, and its rows in the other reports. test/cluster/threeWayDiff.test.ts compares the rows with real applies.
 */
import { describe, expect, test } from "vitest";
import { cli } from "../../../support/cli.ts";
import {
  configMap,
  createObject,
  deployment,
  job,
  kustomization,
  printObjects,
} from "../../../support/linkedObjects.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { live, manifest, setUp } from "../../../support/resolve.ts";

async function printChange(before: readonly object[], after: readonly object[], flags = "-o plan") {
  const { root, write } = repositoryWith({
    "cluster/app.yaml": kustomization("app"),
    "app/all.yaml": printObjects(...before),
  });
  write("app/all.yaml", printObjects(...after));
  return (await cli(`check -R -f . --base HEAD ${flags}`, { cwd: root, columns: 80 })).stdout;
}

function onTerminal(line: string, variables = {}, { root } = setUp(manifest, live)) {
  return cli(`${line} -f web.yaml --live live.json --field-manager ci --server-side`, {
    cwd: root,
    terminal: true,
    columns: 80,
    variables: { NO_COLOR: "1", ...variables },
  });
}

const repeat = (length: number, create: (index: number) => object) =>
  Array.from({ length }, (_, index) => create(index));

describe("on a terminal", () => {
  test("check prints the rows, one verdict and one next step", async () => {
    expect(await onTerminal("check")).toMatchInlineSnapshot(`
      {
        "code": 1,
        "stderr": "",
        "stdout": "Deployment web · pods restart
        ✗ replicas  5 → 2  conflicts with the HPA      web.yaml:5
        ✗ image     2 → 1  conflicts with kubectl set  web.yaml:12

      The apply to shop (as saved) will fail: 2 conflicts.
      To choose: kubectl ownership resolve -f web.yaml --live live.json --field-manager ci --server-side
      ",
      }
    `);
  });

  test("a forced apply says whose values it takes", async () => {
    expect((await onTerminal("check --force-conflicts")).stdout).toMatchInlineSnapshot(`
      "Deployment web · pods restart
        ! replicas  5 → 2  overwrites the HPA      web.yaml:5
            Each apply will cut replicas from 5 to 2 until the HPA raises it again
        ! image     2 → 1  overwrites kubectl set  web.yaml:12

      The apply to shop (as saved) will overwrite 2 values of others.
      To choose: kubectl ownership resolve -f web.yaml --live live.json --field-manager ci --force-conflicts --server-side
      "
    `);
  });

  test("-o text is the plan", async () => {
    expect(await onTerminal("check -o text")).toEqual(await onTerminal("check"));
  });

  test("only --verbose names the rule codes", async () => {
    expect((await onTerminal("check --verbose")).stdout).toContain("[apply-conflict]");
  });

  test.each([{ LANG: "C" }, { TERM: "linux" }, { OS: "Windows_NT" }])("%o gets only ASCII", async (variables) => {
    const { stdout } = await onTerminal("check", variables);
    expect(stdout).toMatch(/^[ -~\n]+$/);
    expect(stdout).toMatch(/x replicas +5 -> 2/);
  });

  test("after a diff, the user's own change is not repeated", async () => {
    const workspace = setUp("kind: ConfigMap\ndata:\n  HOST: a\n", "data:\n  HOST: b # @ci\n");
    const { stdout, stderr } = await onTerminal("diff", {}, workspace);
    expect(stdout).toContain("+  HOST: a");
    expect(stderr).toMatch(/^The apply .* will succeed: 1 to update\.\n$/);
  });

  test("an untouched object takes one line", async () => {
    const workspace = setUp("kind: ConfigMap\ndata:\n  HOST: a\n", "data:\n  HOST: a # @ci\n");
    expect((await onTerminal("check", {}, workspace)).stdout).toMatch(/^Nothing changes: 1 object in .*\.\n$/);
  });

  test("an object that was not checked is named, and the verdict is not known", async () => {
    const workspace = setUp("kind: ConfigMap\ndata:\n  HOST: a\n", "data:\n  HOST: a # @ci\n");
    const stdin = printObjects(configMap("other"));
    const { stdout } = await cli("check -o plan -f - --live live.json", { cwd: workspace.root, stdin });
    expect(stdout).toMatchInlineSnapshot(`
      "? ConfigMap other: not checked: not in the dump live.json
          Connect to its cluster, or save its live object

      Not known whether the apply to shop will succeed: 1 not checked.
      "
    `);
  });

  test("a finding without a row keeps its excerpt", async () => {
    const workspace = setUp("kind: ConfigMap\ndta:\n  HOST: a\n", "data:\n  HOST: a # @ci\n");
    expect((await onTerminal("check", {}, workspace)).stdout).toMatchInlineSnapshot(`
      "! ConfigMap web: Apply will fail: dta is not a field of ConfigMap (by Kubernetes
        1.37)
          web.yaml:4
            3 | kind: ConfigMap
          > 4 | dta:
              | ^^^
            5 |   HOST: a
          Did you mean data?

      The apply to shop (as saved) will fail.
      "
    `);
  });

  test("only --verbose lists what a tool holds and the apply leaves", async () => {
    const restarted =
      "  template:\n    metadata:\n      annotations:\n        kubectl.kubernetes.io/restartedAt: now # @kubectl-rollout=Update\n";
    const workspace = setUp(
      "kind: Deployment\nspec:\n  minReadySeconds: 3\n",
      `spec:\n  minReadySeconds: 3 # @ci\n${restarted}`,
    );
    expect((await onTerminal("check", {}, workspace)).stdout).not.toContain("restartedAt");
    expect((await onTerminal("check --verbose", {}, workspace)).stdout).toMatch(
      /= .*restartedAt +now\s+stays, from kubectl rollout/,
    );
  });
});

describe("a change", () => {
  const web = (image: string, value: string, args: readonly string[]) =>
    deployment({ image, args, env: [{ name: "LOG", value }] });
  const route = (host: string) =>
    createObject("networking.k8s.io/v1", "Ingress", "web", { spec: { rules: [{ host }] } });
  const forced = (image: string) => job({ image }, { "kustomize.toolkit.fluxcd.io/force": "enabled" });
  const claim = createObject("v1", "PersistentVolumeClaim", "data", {
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  });
  const before = [route("a.test"), web("web:1", "info", ["-a"]), forced("job:1"), configMap("old"), claim];
  const after = [route("b.test"), web("web:2", "debug", ["-a", "-b"]), forced("job:2"), configMap("new")];

  test("has its losses first, then deletions and images", async () => {
    expect(await printChange(before, after)).toMatchInlineSnapshot(`
      "! Data loss: Apply will delete PersistentVolumeClaim shop/data (its data may go
        too): it is no longer part of Kustomization app
          app/all.yaml:55
            54 | data:
          > 55 |   level: info
               |   ^^^^^^^^^^^
          a document was removed next to this line
          If this is a mistake, undo it. To keep an object without its file: undo
          this, annotate it with "kustomize.toolkit.fluxcd.io/prune: disabled", let
          Flux apply that, then remove it
          If the loss is meant, create .field-ownership.yaml with "paths:", and add
          this line below that:
            - {path: app/**, ignores: [{code: removes-object, object: PersistentVolumeClaim shop/data, reason: no longer needed}]}
      ! Apply will delete ConfigMap shop/old: it is no longer part of Kustomization
        app
          app/all.yaml:52
            51 | metadata:
          > 52 |   name: new
               |   ^^^^
            53 |   namespace: shop
      ± Job migrate: to delete and create again
      Deployment web · pods restart
        ~ image     1 → 2
        ~ env[LOG]  info → debug
        ~ args
          + -b
      Job migrate
        ~ image  1 → 2  app/all.yaml:46
            Apply will delete the object and create it again: containers[main].image
            is part of template, which can't change once the object exists (live
            "job:1", file "job:2"). kustomize.toolkit.fluxcd.io/force: enabled tells
            Flux to do so
      Ingress web
        ~ rules
          - - host: a.test
          + - host: b.test
      + ConfigMap new: to create

      Compared with HEAD, not with a cluster: other managers' fields were not seen
      The apply to shop: 1 to create, 2 to update, 1 to replace, 2 to delete, 2
      warnings.
      Data loss: PVC shop/data.
      "
    `);
  });

  test("has its rows in JSON", async () => {
    const { units } = JSON.parse(await printChange(before.slice(1, 2), after.slice(1, 2), "-o json"));
    const row = {
      path: expect.stringMatching(/\.image$/),
      effect: "changes",
      managers: [],
      before: "web:1",
      after: "web:2",
    };
    expect(units.at(-1).objects).toMatchObject([{ restartsPods: true, rows: expect.arrayContaining([row]) }]);
  });
});

describe("folding", () => {
  function release(version: string) {
    const labels = { "app.kubernetes.io/version": version };
    const label = (object: object, name: string) => ({ ...object, metadata: { name, namespace: "shop", labels } });
    const template = {
      metadata: { labels: { app: "a" }, annotations: { "checksum/config": `${version}f00ba4` } },
      spec: { containers: [{ name: "a", image: "a:1" }] },
    };
    return [
      ...repeat(3, (index) => label(deployment({ image: `web:${version}` }), `web${index}`)),
      createObject("apps/v1", "Deployment", "proxy", { spec: { selector: { matchLabels: { app: "a" } }, template } }),
      ...repeat(4, (index) => configMap(`text${index}`, { text: `${"line\n".repeat(300)}${version}` })),
      ...repeat(20, (index) => label(configMap("any"), `plain${index}`)),
    ];
  }

  test("shows the same change once, a checksum as a restart, and counts labels", async () => {
    expect(await printChange(release("1"), release("2"))).toMatchInlineSnapshot(`
      "Deployment web0, web1, web2 · pods restart
        ~ image  1 → 2
      ConfigMap text0, text1, text2, text3
        ~ text
          - 1
          + 2
      ~ Deployment proxy: pods restart
      ~ 20 objects: only version labels (they also change in 3 objects above)

      Add --verbose for the 24 folded changes.
      Compared with HEAD, not with a cluster: other managers' fields were not seen
      The apply to shop: 28 to update.
      "
    `);
  });

  test("the same image in several containers is one row, and changed settings go before added ones", async () => {
    const objects = (version: string, added: Record<string, string>) => [
      createObject("apps/v1", "Deployment", "web", {
        spec: {
          selector: { matchLabels: { app: "a" } },
          template: {
            metadata: { labels: { app: "a" } },
            spec: {
              containers: repeat(3, (index) => ({ name: `c${index}`, image: `web:${version}` })),
            },
          },
        },
      }),
      configMap("settings", { ...added, theme: version, verify: String(version === "v1.0") }),
    ];
    const added = Object.fromEntries(Array.from({ length: 40 }, (_, index) => [`added${index}`, "x"]));
    const text = await printChange(objects("v1.0", {}), objects("v2.0", added));
    expect(text).toContain("~ [c0, c1, c2] image  v1.0 → v2.0\n");
    expect(text).toMatch(/ConfigMap settings\n +~ theme +v1\.0 → v2\.0\n +~ verify +true → false\n +\+ added0/);
    expect(text.match(/\+ added/g)).toHaveLength(40);
    expect(text).not.toContain("--verbose");
  });

  test("--verbose unfolds every change", async () => {
    const text = await printChange(release("1"), release("2"), "-o plan --verbose");
    expect(text.match(/^ {2}~ /gm)).toHaveLength(3 * 2 + 1 + 4 + 20);
  });

  test("many different settings are all shown", async () => {
    const objects = (version: string) => [
      deployment({ image: `web:${version}` }),
      ...repeat(30, (index) => configMap(`map${index}`, { a: version + index, b: index + version })),
    ];
    expect((await printChange(objects("x"), objects("y"))).match(/ → /g)).toHaveLength(61);
  });
});

test.each(["-o plan", "-o plan --verbose", "-o json"])(
  "%s hides Secrets, and values whose name suggests one",
  async (flags) => {
    const objects = (value: string) => [
      createObject("v1", "Secret", "login", { stringData: { word: value, image: value } }),
      deployment({
        args: [`--token=${value}`, "--password", value],
        env: [
          { name: "DB_PASSWORD", value },
          { name: `API_KEY_${value.at(-1)}`, value },
        ],
      }),
      configMap("texts", {
        apiToken: value,
        url: `postgres://app:${value}@db`,
        "app.ini": `pool = 1\npassword = ${value}\n`,
        "app.yaml": `credentials:\n  admin: ${value}\nport: 1\n`,
        pem: `-----BEGIN RSA PRIVATE KEY-----\n${value}\n-----END RSA PRIVATE KEY-----\n`,
      }),
    ];
    const text = await printChange(objects("planted1"), objects("planted2"), flags);
    for (const name of ["word", "args", "DB_PASSWORD", "API_KEY_2", "apiToken", "url", "app.ini", "app.yaml", "pem"])
      expect(text).toContain(name);
    expect(text).not.toMatch(/planted|[\da-f]{22}/);
  },
);

test("a contested value whose name suggests a secret is hidden, also with --verbose", async () => {
  const workspace = setUp(
    "kind: ConfigMap\ndata:\n  TOKEN: planted1\n",
    "data:\n  TOKEN: planted2 # @kubectl-edit=Update\n",
  );
  const { stdout } = await onTerminal("check --verbose", {}, workspace);
  expect(stdout).toContain("✗ TOKEN");
  expect(stdout).not.toContain("planted");
});

test("names and values stay text, and whole", async () => {
  const withValue = (value: string) =>
    deployment({
      env: [
        { name: "##[error]A", value: `\u001b[2J${value}` },
        { name: "B".repeat(200), value: value.repeat(200) },
      ],
    });
  const text = await printChange([withValue("a")], [withValue("b")]);
  expect(text).toContain("env[#\ufffd[error]A]");
  expect(text).not.toContain("\u001b");
  expect(text).toContain(`  ~ env[${"B".repeat(200)}]\n    - ${"a".repeat(200)}\n    + ${"b".repeat(200)}\n`);
});
