/** What Remove takes out of the file, and when it is recommended. */
import { expect, test } from "vitest";
import { setUp } from "../../support/resolve.ts";

const printPod = (variables: string, owner = ""): string => `kind: Deployment
spec:
  selector: {matchLabels: {app: web}}${owner}
  template:
    metadata: {labels: {app: web}}${owner}
    spec:
      containers:
      - name: app${owner}
        image: app:1${owner}
        env:
        - name: PORT${owner}
          value: "80"${owner}
${variables}`;
const manifest = printPod("        - name: LOG_LEVEL\n          value: info\n");

test("a variable goes with its value if another manager keeps it", async () => {
  const live = printPod("        - name: LOG_LEVEL # @ci @tuner .@tuner\n          value: debug # @tuner\n", " # @ci");
  const { run, read } = setUp(manifest, live);
  expect((await run("resolve")).stdout).toMatch(/Remove \S*LOG_LEVEL\]?; .*a new cluster lacks it/);
  expect(await run("resolve --choose-all tuner=leave --write")).toMatchObject({ code: 0 });
  expect(read()).not.toContain("LOG_LEVEL");
});

test("a variable that the server would delete stays, and the title says that it is then empty", async () => {
  const live = printPod("        - name: LOG_LEVEL # @ci\n          value: debug # @kubectl-set=Update\n", " # @ci");
  const { run, read } = setUp(manifest, live);
  expect((await run("resolve")).stdout).toContain("a new cluster gets it empty");
  expect(await run("resolve --choose-all kubectl-set=leave --write")).toMatchObject({ code: 0 });
  expect(read()).toMatch(/- name: LOG_LEVEL\n$/);
});

test.each([
  ["first-operator", true],
  ["backup-tagger", false],
])("only the controlling owner is known to fill a field: %s", async (writer, isRemoved) => {
  const live = `metadata:
  name: web
  ownerReferences:
  - uid: "1" # .@first-operator=Update
    apiVersion: v1
    kind: ConfigMap
    name: first
    controller: true
  - uid: "2" # .@backup-tagger=Update
    apiVersion: v1
    kind: ConfigMap
    name: second
data:
  level: debug # @${writer}=Update
  mode: fast # @ci
`;
  const { run, read } = setUp("kind: ConfigMap\ndata:\n  level: info\n  mode: fast\n", live);
  await run("resolve --yes --write");
  expect(read().includes("level")).toBe(!isRemoved);
});
