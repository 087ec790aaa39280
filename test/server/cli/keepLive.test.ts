/**
 * Which live values `fix --keep-live` writes into a plain file. test/cluster/keepLive.test.ts applies the result, and
 * has overlays and charts.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { cli } from "../../support/cli.ts";
import { readFixture } from "../../support/fixture.ts";
import { folderWith } from "../../support/folder.ts";
import { repositoryIn } from "../../support/repository.ts";

function setUp(manifest: string, liveText: string) {
  const { text, snapshots } = readFixture(`//- manifest\n${manifest}//- live age=3h\n${liveText}`);
  const live = snapshots[0]?.live;
  const folder = folderWith({
    "web.yaml": text,
    "live.json": live?.state === "live" ? printJson(live.live.object) : "",
  });
  const read = (): string => readFileSync(path.join(folder.root, "web.yaml"), "utf8");
  const fix = (flags = "") =>
    cli(
      `fix --keep-live${flags && ` ${flags}`} -f web.yaml --live live.json --field-manager ci --server-side --write`,
      {
        cwd: folder.root,
      },
    );
  return { folder, text, read, fix };
}

const beforeLastApply = "2020-01-01T00:00:00Z";

const manifest = `kind: Deployment
spec:
  replicas: 2 # baseline
  template:
    spec:
      containers:
      - name: app
        image: app:1 # pinned
        resources: {}
`;
const live = `metadata:
  annotations:
    ticket: OPS-1 # @kubectl-annotate=Update
    deployment.kubernetes.io/revision: "3" # @kube-controller-manager=Update/status
spec:
  replicas: 5 # @kube-controller-manager=Update/scale
  minReadySeconds: 7 # @tuner=Update
  template:
    spec:
      containers:
      - name: app # @ci
        image: app:2 # @kubectl-set=Update
        resources:
          limits:
            memory: 1Gi # @kubectl-set=Update
`;

test("keeps changed and added fields, and only mentions a controller's value", async () => {
  const { fix, read, folder } = setUp(manifest, live);
  repositoryIn(folder, beforeLastApply);
  const { code, stderr } = await fix();
  expect(code, stderr).toBe(0);
  expect(read()).toContain("image: app:2 # pinned\n        resources:\n          limits:\n            memory: 1Gi\n");
  expect(parse(read()).metadata.annotations).toEqual({ ticket: "OPS-1" });
  expect(read()).toContain("replicas: 2 # baseline");
  expect(read()).not.toContain("minReadySeconds");
  expect(stderr).toMatch(
    /note: left out replicas of Deployment .*: it was set by the HPA, .* --keep-live '\.spec\.replicas'/,
  );
  expect((await fix()).stdout).toBe("");
});

test.each([
  '.spec.template.spec.containers[name="app"].image',
  "spec.template.spec.containers[name=app].image",
  "containers[app].image",
  "image",
])("keeps only the field %s", async (field) => {
  const { fix, read, text } = setUp(manifest, live);
  expect((await fix(field)).code).toBe(0);
  expect(read()).toBe(text.replace("app:1", "app:2"));
});

test("a prefix keeps what others set below it, and a controller's value only if that is named itself", async () => {
  const { fix, read } = setUp(manifest, live);
  await fix(".spec");
  expect(parse(read())).toMatchObject({ spec: { replicas: 2, minReadySeconds: 7 } });
  expect(read()).not.toContain("ticket");
  expect((await fix("replicas")).stderr).toContain("warning: this pins a value that a controller keeps changing");
  expect(read()).toContain("replicas: 5 # baseline");
});

test("a path that no object has is an error, and nothing is written", async () => {
  const { fix, read, text } = setUp(manifest, live);
  expect(await fix("image --keep-live .spec.replica")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("no object has a field .spec.replica"),
  });
  expect(read()).toBe(text);
});

test("does not undo an edit since the last commit", async () => {
  const { fix, read, text, folder } = setUp(manifest, live);
  repositoryIn(folder).commit();
  folder.write("web.yaml", text.replace("app:1", "app:3"));
  expect(await fix()).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/cannot keep containers\[app\].image .* undo your own edit/),
  });
  expect(read()).toMatch(/OPS-1.*app:3/s);
});

const secretPaths = ["", "token", "data.token", "stringData.token"];

test.each(secretPaths)("never writes a Secret's value, and says only that: %s", async (field) => {
  const { fix, read, text } = setUp(
    "kind: Secret\nstringData:\n  token: old\n",
    "data:\n  token: cGxhbnRlZA== # @kubectl-edit=Update\n",
  );
  const { code, stdout, stderr } = await fix(field);
  expect([code, stdout, read()]).toEqual([1, "", text]);
  expect(stderr).toMatch(/cannot keep data.token .* never written to files.*\n.*\(1 live value not kept\)/);
  expect(stderr).not.toMatch(/planted|cGxhbnRlZA/);
});

test("writes a block scalar, and refuses a value that an anchor shares", async () => {
  const { fix, read, folder } = setUp(
    "kind: ConfigMap\ndata:\n  conf: |\n    a=1\n  first: &level info\n  second: *level\n",
    'data:\n  conf: "a=2\\nb=3\\n" # @kubectl-edit=Update\n  first: debug # @kubectl-edit=Update\n  second: info # @ci\n',
  );
  repositoryIn(folder, beforeLastApply);
  expect(await fix()).toMatchObject({ code: 1, stderr: expect.stringContaining("cannot keep data.first") });
  expect(parse(read()).data).toEqual({ conf: "a=2\nb=3\n", first: "info", second: "info" });
});

test("a new list item goes to its live position", async () => {
  const containers = "spec:\n  template:\n    spec:\n      containers:\n      - name: app # @ci\n        env:\n";
  const host = "        - name: HOST";
  const url = "        - name: URL";
  const { fix, read } = setUp(
    `kind: Deployment\n${containers}${url}\n`,
    `${containers}${host} # @kubectl-edit=Update\n${url} # @ci\n`,
  );
  await fix();
  expect(read()).toContain(`env:\n${host}\n${url}\n`);
});
