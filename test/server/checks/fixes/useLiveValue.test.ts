import { expect, test } from "vitest";
import { checkResolution, readMenuIds } from "../../../support/resolutions.ts";

test("a scalar keeps its quotes and its comment", () =>
  checkResolution(
    `
//- manifest
kind: ConfigMap
data:
  mode: 'slow' # as agreed
//- live
data:
  mode: fast   # @ops=Update
`,
    "take-theirs",
    `kind: ConfigMap
data:
  mode: 'fast' # as agreed
`,
  ));

test("a string that YAML would read as another type is quoted", () =>
  checkResolution(
    `
//- manifest
kind: ConfigMap
data:
  mode: slow
//- live
data:
  mode: "yes"   # @ops=Update
`,
    "take-theirs",
    `kind: ConfigMap
data:
  mode: "yes"
`,
  ));

test("only the differing keys of an atomic map are edited", () =>
  checkResolution(
    `
//- manifest
kind: Service
spec:
  selector:
    app: other # the shell
    track: stable
//- live
spec:
  selector: # @ops=Update
    app: shell
`,
    "take-theirs",
    `kind: Service
spec:
  selector:
    app: shell # the shell
`,
  ));

test("not preferred if it only removes keys that the file adds", async () => {
  const offered = await readMenuIds(
    "\n//- manifest\nkind: Service\nspec:\n  selector:\n    app: shell\n    track: stable\n//- live\nspec:\n  selector: # @ops=Update\n    app: shell\n",
  );
  expect(offered).toEqual(expect.arrayContaining(["keep-mine", "take-theirs"]));
});

test.each([
  [
    "a flow list whose comments a new order would lose",
    "kind: Pod\nspec:\n  tolerations: [{ key: a }, # first\n    { key: b }]",
    "spec:\n  tolerations: # @ops=Update\n    - key: b\n    - key: a",
  ],
  ["a masked value", "kind: Secret\ndata:\n  a: Yg==", "data:\n  a: YQ== # @ops=Update"],
])("%s is left alone", async (_, manifest, live) => {
  expect((await readMenuIds(`\n//- manifest\n${manifest}\n//- live\n${live}\n`)).join()).not.toContain("take-theirs");
});

test("the other uses of an anchored value keep it", () =>
  checkResolution(
    "\n//- manifest\nkind: ConfigMap\ndata:\n  a: &a new\n  b: *a\n//- live\ndata:\n  a: old # @ops=Update\n",
    "take-theirs",
    "kind: ConfigMap\ndata:\n  a: &a old\n  b: new\n",
  ));

test("missing keys of an atomic map are appended", () =>
  checkResolution(
    `
//- manifest
kind: Service
spec:
  selector:
    app: other # the shell
//- live
spec:
  selector: # @ops=Update
    app: shell
    tier: front
`,
    "take-theirs",
    `kind: Service
spec:
  selector:
    app: shell # the shell
    tier: front
`,
  ));

test.each([
  [
    "items that stay keep their text and their comments",
    "\n    # spot nodes\n    - key: spot # cheap\n      operator: Exists\n      # until May\n    - key: gone\n    # gpu nodes\n    - key: gpu\n",
    '\n    # spot nodes\n    # gpu nodes\n    - key: gpu\n    - key: new\n      value: "on"\n    - key: spot # cheap\n      operator: Exists\n      # until May\n',
  ],
  [
    "flow style",
    " [{ key: spot, operator: Exists }, { key: gone }, { key: gpu }]\n",
    ' [{ key: gpu }, { key: new, value: "on" }, { key: spot, operator: Exists }]\n',
  ],
  [
    "the text after the list is kept",
    "\n  - key: gpu\n  - key: gone\n  # done\n  activeDeadlineSeconds: 5\n",
    '\n  - key: gpu\n  - key: new\n    value: "on"\n  - key: spot\n    operator: Exists\n  # done\n  activeDeadlineSeconds: 5\n',
  ],
])("a list takes the live items: %s", (_, before, after) =>
  checkResolution(
    `
//- manifest
kind: Pod
spec:
  tolerations:${before}//- live
spec:
  activeDeadlineSeconds: 5
  tolerations: # @ops=Update
    - { key: gpu }
    - { key: new, value: "on" }
    - { key: spot, operator: Exists }
`,
    "take-theirs",
    `kind: Pod\nspec:\n  tolerations:${after}`,
  ),
);

test.each([
  [
    "the file's own item stays",
    "\n    - key: spot # cheap\n      operator: Exists\n",
    "\n    - key: spot # cheap\n      operator: Exists\n    - key: dedicated\n      operator: Exists\n",
  ],
  [
    "in the live order if the file has no item of its own",
    "\n    - key: gpu # fast\n",
    "\n    - key: dedicated\n      operator: Exists\n    - key: gpu # fast\n",
  ],
])("missing list items are added: %s", (_, before, after) =>
  checkResolution(
    `
//- manifest
kind: Pod
spec:
  tolerations:${before}//- live
spec:
  tolerations: # @pools=Update
    - { key: dedicated, operator: Exists }
    - { key: gpu }
`.replace(before.includes("gpu") ? "" : "    - { key: gpu }\n", ""),
    before.includes("gpu") ? "take-theirs" : "merge",
    `kind: Pod\nspec:\n  tolerations:${after}`,
  ),
);

test("a similar item is edited in place", () =>
  checkResolution(
    `
//- manifest
kind: Pod
spec:
  tolerations:
    - key: spot # cheap
      effect: NoSchedule # for now
    - key: gpu
//- live
spec:
  tolerations: # @ops=Update
    - { key: spot, effect: NoExecute }
    - { key: gpu }
`,
    "take-theirs",
    `kind: Pod
spec:
  tolerations:
    - key: spot # cheap
      effect: NoExecute # for now
    - key: gpu
`,
  ));

test("JSON stays JSON", () =>
  checkResolution(
    `
//- manifest
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "web", "namespace": "shop"}, "spec": {"tolerations": [{"key": "a"}]}}
//- live
apiVersion: v1
kind: Pod
metadata: { name: web, namespace: shop }
spec:
  tolerations:   # @ops
    - key: b
    - key: a
`,
    "take-theirs",
    `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "web", "namespace": "shop"}, "spec": {"tolerations": [{"key":"b"}, {"key": "a"}]}}
`,
  ));

test("a JSON number that becomes a string is quoted", () =>
  checkResolution(
    `
//- manifest
{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web", "namespace": "shop"}, "spec": {"strategy": {"rollingUpdate": {"maxSurge": 1}}}}
//- live
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: shop }
spec:
  strategy:
    rollingUpdate:
      maxSurge: 25%   # @ops
`,
    "take-theirs",
    `{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web", "namespace": "shop"}, "spec": {"strategy": {"rollingUpdate": {"maxSurge": "25%"}}}}
`,
  ));

test.each([
  [
    "block style",
    "\n    app: shell # ours\n    old: a\n    tier: back\n",
    "\n    app: shell # ours\n    tier: front\n    zone: b\n",
  ],
  ["flow style", " { app: shell, old: a, tier: back }\n", " { app: shell, tier: front, zone: b }\n"],
])("removes, changes and adds map keys at once: %s", (_, before, after) =>
  checkResolution(
    `
//- manifest
kind: Service
spec:
  selector:${before}//- live
spec:
  selector: # @ops=Update
    app: shell
    tier: front
    zone: b
`,
    "take-theirs",
    `kind: Service\nspec:\n  selector:${after}`,
  ),
);
