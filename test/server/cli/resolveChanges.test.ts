/** `resolve` asks once for what belongs together, and covers changes whose fields have no owner or a copying one. */

import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { allClear } from "../../support/allClear.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { answering, live, manifest, printLive, printOpenDefinition, setUp } from "../../support/resolve.ts";
import { createSavedObject } from "../../support/savedObjects.ts";

const settled = manifest.replace("  replicas: 2\n", "");
const settledLive = live.replace(/ {2}replicas.*\n/, "").replace("app:2 # @kubectl-set=Update", "app:1 # @ci");

describe("a request that was raised above the file's limit, with that limit", () => {
  const printResources = (request: string, limit: string) =>
    `        resources:\n          requests:\n            memory: ${request}\n          limits:\n            memory: ${limit}\n`;
  const setUpResources = () =>
    setUp(
      settled + printResources("64Mi", "128Mi"),
      settledLive + printResources("256Mi # @kubectl-set=Update", "512Mi # @kubectl-set=Update"),
    );

  test.each([
    "--choose requests.memory=take-theirs",
    "--choose requests.memory=take-theirs --choose limits.memory=take-theirs",
    "--choose-all kubectl-set=take-theirs",
  ])("%s writes both", async (flags) => {
    const { run, read } = setUpResources();
    expect((await run(`resolve ${flags} --write`)).code).toBe(0);
    expect(read()).toContain(printResources("256Mi", "512Mi"));
  });

  test("is one question", async () => {
    const { run, read } = setUpResources();
    const { code, stdout } = await run("resolve --write", answering("t"));
    expect(stdout).toMatch(/1 of 1\n.*requests\.memory.*\n {2}Your choice also decides .*limits\.memory/);
    expect(code).toBe(0);
    expect(read()).toContain(printResources("256Mi", "512Mi"));
  });

  test("cannot be taken while the file's limit is kept", async () => {
    const { run, read, text } = setUpResources();
    const { code, stdout } = await run(
      "resolve --choose requests.memory=take-theirs --choose limits.memory=keep-mine --write",
    );
    expect(stdout).toMatch(/Take theirs is left out, since .* with Keep mine for .*limits\.memory/);
    expect(stdout).toMatch(/Keep mine is left out, since .* with Take theirs for .*requests\.memory/);
    expect(code).toBe(1);
    expect(read()).toBe(text);
  });

  test("does not cost the other answers then, and no force covers the two", async () => {
    const { runJson, read, text } = setUp(
      manifest + printResources("64Mi", "128Mi"),
      live + printResources("256Mi # @kubectl-set=Update", "512Mi # @kubectl-set=Update"),
    );
    const clash = "--choose requests.memory=take-theirs --choose limits.memory=keep-mine";
    const report = await runJson(`resolve ${clash} --choose image=take-theirs --choose replicas=keep-mine --write`);
    expect(read()).toBe(text.replace("app:1", "app:2"));
    expect(report).toMatchObject({ open: 2, succeeds: false, problem: expect.stringContaining("is left out") });
    expect(JSON.stringify(report.steps)).not.toContain("--force-conflicts");
  });
});

describe("a container that was injected into a custom resource, with its volume", () => {
  const app = { name: "app", image: "app:1" };
  const sidecar = { name: "shipper", volumeMounts: [{ name: "logs", mountPath: "/logs" }] };
  const [data, logs, cache] = ["data", "logs", "cache"].map((name) => ({ name, emptyDir: {} }));
  const base = { containers: [app], volumes: [data] };
  const setUpWorker = (spec: object, liveVolumes = [data, logs]) => {
    const annotation = `kubectl.kubernetes.io/last-applied-configuration: '${JSON.stringify({ spec: base })}'`;
    const owner = "# @kubectl-edit=Update";
    const { root, read } = setUp(
      `apiVersion: example.com/v1\nkind: Worker\n${stringify({ spec })}`,
      `metadata:\n  annotations:\n    ${annotation} # @kubectl-last-applied\nspec:\n  containers: ${JSON.stringify([app, sidecar])} ${owner}\n  volumes: ${JSON.stringify(liveVolumes)} ${owner}\n`,
    );
    writeFileSync(path.join(root, "crd.yaml"), printOpenDefinition("example.com", "Worker"));
    const run = (...answers: string[]) =>
      cli("resolve --write -f web.yaml --live live.json --crds crd.yaml --field-manager kubectl --server-side", {
        cwd: root,
        ask: answering(...answers),
      });
    return { run, readSpec: () => parse(read()).spec };
  };

  test("is one question, and take-theirs writes both", async () => {
    const { run, readSpec } = setUpWorker(base);
    const { stdout } = await run("t");
    expect(stdout).toMatch(/1 of 1\n.*containers.*\n(?: {4}- .*theirs\n)+ {2}Your choice also decides volumes/);
    expect(readSpec()).toEqual({ containers: [app, sidecar], volumes: [data, logs] });
  });

  test("is merged with the user's new image", async () => {
    const containers = [{ ...app, image: "app:2" }];
    const { run, readSpec } = setUpWorker({ ...base, containers });
    expect((await run("")).stdout).toContain("1 of 1");
    expect(readSpec()).toEqual({ containers: [...containers, sidecar], volumes: [data, logs] });
  });

  test("is two questions if the user has changed the volumes too", async () => {
    const { run, readSpec } = setUpWorker({ ...base, volumes: [data, cache] });
    expect((await run("t", "")).stdout).toContain("2 of 2");
    expect(readSpec().volumes).toEqual([data, cache, logs]);
  });

  test("is not coupled with a volume that it does not mount", async () => {
    expect((await setUpWorker(base, [data, cache]).run("s", "s")).stdout).toContain("2 of 2");
  });
});

describe("all fields of one manager", () => {
  const setUpKeys = () =>
    setUp(
      "kind: ConfigMap\ndata:\n  a: mine\n  b: mine\n  c: mine\n",
      "data:\n  a: edit # @kubectl-edit=Update\n  b: patch # @kubectl-patch=Update\n  c: edit # @kubectl-edit=Update\n",
    );

  test("get one answer on a terminal, which b takes back", async () => {
    const { run, read } = setUpKeys();
    expect((await run("resolve --write", answering("ka", "b", "ta", "k"))).code).toBe(0);
    expect(read()).toContain("  a: edit\n  b: mine\n  c: edit\n");
  });

  test("get one flag, which --choose overrides", async () => {
    const { fields } = await setUpKeys().runJson("resolve --choose-all kubectl-edit=take-theirs --choose data.c=leave");
    expect(fields).toMatchObject([{ chosen: "take-theirs" }, { chosen: null }, { chosen: "leave" }]);
  });

  test("an unknown manager is a usage error that names the others", async () => {
    expect(await setUpKeys().run("resolve --choose-all edit=leave")).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("only to kubectl-edit and kubectl-patch"),
    });
  });
});

describe("a scale to zero, which leaves no owner", () => {
  const scaledDown = `spec:\n  replicas: 0\n${settledLive.replace("spec:\n", "")}`;
  const printScaler = (minimum: number) => `---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop}
spec: {minReplicas: ${minimum}, maxReplicas: 4, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}
`;
  const findFinding = async (scaler: string) => {
    const { runJson, root, text } = setUp(manifest, scaledDown);
    writeFileSync(path.join(root, "web.yaml"), text + scaler);
    return (await runJson("check")).findings.find(({ code }: { code: string }) => code === "takes-over");
  };

  test.each(["", printScaler(1)])(
    "is reported without a recommendation if no autoscaler can have made it",
    async (scaler) => {
      const { message, resolutions } = await findFinding(scaler);
      expect(message).toContain("Apply will undo a scale to zero: replicas 0 → 2");
      expect(resolutions).toHaveLength(3);
      expect(resolutions).not.toContainEqual(expect.objectContaining({ recommended: true }));
    },
  );

  test("is left to an autoscaler that can", async () => {
    const { message, resolutions } = await findFinding(printScaler(0));
    expect(message).toContain("from 0 to 2 until HorizontalPodAutoscaler web lowers it again");
    expect(resolutions[0]).toMatchObject({ intent: "leave", recommended: true, nextApply: "holds" });
    expect(resolutions.at(-1)).toMatchObject({ intent: "keep-mine", nextApply: "contested" });
  });

  test("is left to KEDA's scaler for HTTP", async () => {
    const { message } = await findFinding(`---
apiVersion: http.keda.sh/v1alpha1
kind: HTTPScaledObject
metadata: {name: web, namespace: shop}
spec: {scaleTargetRef: {name: web, service: web}}
`);
    expect(message).toContain("until HTTPScaledObject web lowers it again");
  });
});

describe("under a client-side apply", () => {
  const owner = "# @kubectl-client-side-apply=Update";
  const runClientSide = async (line: string, data: string, lastApplied: object | null, liveData: string) => {
    const annotation = `kubectl.kubernetes.io/last-applied-configuration: '${JSON.stringify({ data: lastApplied })}'`;
    const { root, read } = setUp(
      `kind: ConfigMap\ndata:${data}\n`,
      `metadata:\n  annotations:\n    ${annotation} ${owner}\ndata:\n${liveData}\n`,
    );
    const { stdout } = await cli(`${line} -f web.yaml --live live.json --apply-with client-side -o json`, {
      cwd: root,
    });
    return { ...JSON.parse(stdout), text: read() };
  };
  const twoKeys = "\n  a: x\n  debug: 'on'";

  test("a key that was removed in the cluster is reported, and take-theirs removes it from the file", async () => {
    const situation = [twoKeys, { a: "x", debug: "on" }, `  a: x ${owner}`] as const;
    expect((await runClientSide("check", ...situation)).findings).toMatchObject([
      { code: "takes-over", changedBy: "them", message: expect.stringContaining("put back data.debug") },
    ]);
    const { text, resolved } = await runClientSide("resolve --choose debug=take-theirs --write", ...situation);
    expect(resolved).toBe(true);
    expect(text).not.toContain("debug");
  });

  test("a key that the user has added is not", async () => {
    expect((await runClientSide("check", twoKeys, { a: "x" }, `  a: x ${owner}`)).findings).toEqual([]);
  });

  test("a null that deletes another writer's key has choices", async () => {
    const situation = [" null", null, "  size: 50m # @kubectl-patch=Update"] as const;
    const { fields } = await runClientSide("resolve", ...situation);
    expect(fields[0].resolutions.map(({ intent }: { intent: string }) => intent).sort()).toEqual([
      "keep-mine",
      "leave",
      "take-theirs",
    ]);
    expect((await runClientSide("resolve --choose data=take-theirs --write", ...situation)).text).toContain(
      "size: 50m",
    );
  });
});

describe("a program that applied a copy of the whole object", () => {
  const variable = "        env:\n        - name: SKIP_LOGIN # @ci\n          value: 'yes' # @ci\n";
  /** A fixture's entries own only the fields of a list item, and a real apply also the item itself. */
  const readWithOwnedItems = (liveText: string) =>
    JSON.parse(printLive(settled, liveText), (key, value) => (key.startsWith("k:") ? { ".": {}, ...value } : value));
  /** Gives kube-green the fields of an apply that had the variable, and the applier those of `appliedText`. */
  const setUpCopy = (appliedText: string) => {
    const workspace = setUp(settled, settledLive);
    const object = readWithOwnedItems(settledLive + variable);
    const [copy] = object.metadata.managedFields;
    const { managedFields } = readWithOwnedItems(appliedText).metadata;
    const entries = [...managedFields, { ...copy, manager: "kube-green" }];
    Object.assign(object.metadata, { uid: "a1", resourceVersion: "7", managedFields: entries });
    writeFileSync(path.join(workspace.root, "live.json"), JSON.stringify(object));
    return workspace;
  };

  test("keeps what the user removes, so a command to remove it is recommended", async () => {
    const { runJson } = setUpCopy(settledLive + variable);
    expect((await runJson("check")).findings).toMatchObject([
      { code: "left-behind", message: expect.stringMatching(/won't delete env\[SKIP_LOGIN\].*kube-green/) },
    ]);
    expect(await runJson("resolve --yes")).toMatchObject({ steps: [{ kind: "command" }], resolved: true });
  });

  test("does not make a leftover of the deployer's tracking annotation", async () => {
    const tracking =
      "metadata:\n  annotations:\n    argocd.argoproj.io/tracking-id: web:apps/Deployment:shop/web # @ci\n";
    const { root } = setUp(settled, settledLive);
    const object = readWithOwnedItems(tracking + settledLive);
    const [entry] = object.metadata.managedFields;
    object.metadata.managedFields = ["argocd-controller", "kube-green"].map((manager) => ({ ...entry, manager }));
    writeFileSync(path.join(root, "live.json"), JSON.stringify(object));
    const { stdout } = await cli("check -f web.yaml --live live.json --field-manager argocd-controller", { cwd: root });
    expect(stdout).toMatch(allClear);
  });

  test("may have fields of its own, which were never in the file", async () => {
    expect((await setUpCopy(settledLive).runJson("check")).findings).toEqual([]);
  });
});

/** A command is built only for a live object that its patch can be tied to. */
function setUpWithIdentity(text: string, liveText: string) {
  const workspace = setUp(text, liveText);
  const object = JSON.parse(printLive(text, liveText));
  Object.assign(object.metadata, { uid: "a1", resourceVersion: "7" });
  writeFileSync(path.join(workspace.root, "live.json"), JSON.stringify(object));
  return workspace;
}

describe("a take-over that deletes the field of another finding", () => {
  const setUpLeftover = () =>
    setUpWithIdentity(
      "kind: ConfigMap\nmetadata:\n  labels:\n    mode: fast\ndata:\n  size: big\n  tier: web\n",
      "metadata:\n  labels:\n    mode: slow # @helm\ndata:\n  size: big # @helm @ci\n  tier: web # @helm @ci\n  debug: 'on' # @helm\n",
    );

  test("answers that question too", async () => {
    const { code, stdout } = await setUpLeftover().run("resolve --write", answering("o"));
    expect(stdout).toMatch(/1 of 2\n.*mode.*\n(?:.*\n)+ .*deletes data\.debug/);
    expect(stdout).not.toContain("2 of 2");
    expect(code).toBe(0);
  });

  test("leaves no field open after a flag, unless another flag keeps it", async () => {
    const { runJson } = setUpLeftover();
    expect(await runJson("resolve --choose mode=take-over")).toMatchObject({ open: 0, resolved: true });
    const { fields } = await runJson("resolve --choose mode=take-over --choose debug=take-theirs");
    expect(fields.map(({ chosen }: { chosen: string }) => chosen).sort()).toEqual(["take-over", "take-theirs"]);
  });
});

describe("a port whose number was changed by hand", () => {
  const edited = "# @kubectl-edit=Update";
  const setUpService = (target: string, liveTarget: number) =>
    setUp(
      `kind: Service\nspec:\n  type: NodePort\n  ports:\n  - name: web # public\n    port: 80\n${target}`,
      `spec:
  type: NodePort # @ci
  ports:
  - name: web ${edited}
    port: 8080 ${edited}
    protocol: TCP ${edited}
    nodePort: 30080 ${edited}
    targetPort: ${liveTarget} ${edited}
`,
    );

  test.each([
    ["only the number", "    targetPort: 3000\n", 3000, "    targetPort: 3000\n"],
    ["the target that was changed with it", "    targetPort: 3000\n", 4000, "    targetPort: 4000\n"],
    ["the target that was the old number's default", "", 80, "    targetPort: 80\n"],
    ["no target that is the new number's default", "", 8080, ""],
  ])("take-theirs writes %s", async (_, target, liveTarget, writtenTarget) => {
    const { runJson, read, text } = setUpService(target, liveTarget);
    const { fields, succeeds } = await runJson("resolve --choose-all kubectl-edit=take-theirs --write");
    expect(read()).toBe(text.replace(`port: 80\n${target}`, `port: 8080\n${writtenTarget}`));
    expect(succeeds).toBe(true);
    expect(fields[0].resolutions).toContainEqual(
      expect.objectContaining({ intent: "take-theirs", recommended: false, laterEdit: "conflicts" }),
    );
  });
});

test.each(["info", "debug"])("a writer of one key is not taken for the applier if the file has %s", async (level) => {
  const createLive = (name: string, manager: string, data: object) => {
    const fieldsV1 = { "f:data": Object.fromEntries(Object.keys(data).map((key) => [`f:${key}`, {}])) };
    const object = createSavedObject("v1", "ConfigMap", name, { data }, { [manager]: fieldsV1 });
    return JSON.stringify(object).replace('"uid"', '"creationTimestamp":"2025-01-01T00:00:00Z","uid"');
  };
  const print = (name: string, data: string): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: shop}\ndata: {${data}}\n`;
  const { root } = folderWith({
    "k8s/web.yaml": print("web", `level: ${level}, a: x, b: x, c: x`),
    "k8s/other.yaml": print("other", "a: x"),
    "live/web.json": createLive("web", "debug-toggle", { level: "debug" }),
    "live/other.json": createLive("other", "ci", { a: "x" }),
  });
  const { stdout } = await cli("check -f k8s --live live -o json", { cwd: root });
  expect(JSON.parse(stdout).objects).toMatchObject([{ as: { manager: "ci" } }, { as: { manager: "ci" } }]);
});
