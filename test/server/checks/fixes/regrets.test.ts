/**
 * The first fix keeps the user's edit and holds at the next apply, and no fix or advice forces over an injected value.
 */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { checkDiagnostics, fixIds } from "../../../support/check.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { editsOf, listMenu, listOptions } from "../../../support/menu.ts";
import { readMenu as readFixtureMenu } from "../../../support/resolutions.ts";
import { type SessionFixture, startSession } from "../../../support/session.ts";

const read = (name: string): string =>
  readFileSync(path.join(import.meta.dirname, "../../../data/fixes", name), "utf8");
const uri = "manifest.yaml";

function start(files: Readonly<Record<string, string>>, trusted = true): SessionFixture {
  const fixture = startSession(files, { debounceMs: 0, trusted });
  onTestFinished(() => fixture.session.dispose());
  return fixture;
}

async function readMenu({ session }: SessionFixture, field: string) {
  session.setVisible([uri]);
  await session.getDiagnostics(uri);
  await session.waitForLiveReads(uri);
  const finding = (await session.getDiagnostics(uri)).find(({ path: at }) => JSON.stringify(at.at(-1)).includes(field));
  if (finding === undefined) throw new Error(`no finding on ${field}`);
  return { message: finding.message, fixes: await listMenu(session, uri, finding.range) };
}

function commit({ root, write }: SessionFixture, text: string): void {
  write(uri, text);
  for (const args of [["init"], ["add", uri], ["commit", "-m", "Change the queue"]])
    execFileSync(
      "git",
      ["-c", "user.name=test", "-c", "user.email=test@example.test", "-c", "commit.gpgsign=false", ...args],
      {
        cwd: root,
        stdio: "ignore",
      },
    );
}

describe("the user replaces a list item while an operator has added one", () => {
  const edited = read("shared-list/manifest.yaml");
  const applied = edited.replace("refunds", "ledger");
  const files = {
    "crd.yaml": read("shared-list/crd.yaml"),
    "live/live.yaml": read("shared-list/live.yaml"),
    [uri]: edited,
  };
  const listUsers = (text: string): string[] => parse(text).spec.users.map(({ name }: { name: string }) => name);

  test.each<[string, (fixture: SessionFixture) => void]>([
    [
      "the text as opened",
      ({ open, session }) => {
        open(uri, applied);
        session.change(uri, edited, 2);
        session.save(uri);
      },
    ],
    [
      "the last commit",
      (fixture) => {
        commit(fixture, applied);
        fixture.write(uri, edited);
        fixture.open(uri, edited);
      },
    ],
    [
      "an earlier commit",
      (fixture) => {
        for (const text of [applied, edited]) commit(fixture, text);
        fixture.open(uri, edited);
      },
    ],
  ])("their change is named, and both can be merged, with %s as the base", async (_, arrange) => {
    const fixture = start(files);
    arrange(fixture);
    const { message, fixes } = await readMenu(fixture, "users");
    expect(message).toContain('"mq-operator" added monitoring to users, an atomic list');
    expect(fixes.map((fix) => [fix.title, ...listOptions(fix)]).sort()).toMatchSnapshot();
    expect(listUsers(applyEdits(edited, editsOf(fixes[0])))).toEqual(["checkout", "refunds", "monitoring"]);
  });

  test("an untrusted workspace runs no git, and without a base no item is attributed", async () => {
    const fixture = start(files, false);
    for (const text of [applied, edited]) commit(fixture, text);
    fixture.open(uri, edited);
    const { message, fixes } = await readMenu(fixture, "users");
    expect(message).toContain('"mq-operator" owns users, an atomic list, and the file lacks ledger and monitoring');
    expect(listUsers(applyEdits(edited, editsOf(fixes[1])))).toEqual(["checkout", "refunds", "ledger", "monitoring"]);
  });
});

test("a client-side apply takes the base from the last-applied annotation", async () => {
  const fixture = (tolerations: string, mark: string): string => `
//- manifest manager=kubectl-client-side-apply with=client-side
kind: PodTemplate
template:
  spec:
    containers: [{name: a, image: a}]
    tolerations: ${tolerations}
    ^^^^^^^^^^^ warning ${mark}
//- live
metadata:
  name: web
  namespace: shop
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"template":{"spec":{"tolerations":[{"key":"old","operator":"Exists"}]}}}'
template:
  spec:
    containers: [{name: a, image: a}]
    tolerations: [{key: old, operator: Exists}, {key: theirs, operator: Exists}]   # @pool=Update
`;
  const replaced = fixture(
    "[{key: new, operator: Exists}]",
    'replaces-list 💡 overwrite what "pool" set: tolerations loses theirs',
  );
  checkDiagnostics(replaced);
  expect((await readFixtureMenu(replaced))[0]?.title).toMatchSnapshot();
});

test("a count that the autoscaler moves is left to it first, and no value lasts", async () => {
  const fixture =
    "\n//- manifest\nkind: Deployment\nspec:\n  replicas: 3\n  paused: true\n//- live\nspec:\n  replicas: 5   # @kube-controller-manager=Update/scale\n";
  expect((await readFixtureMenu(fixture)).map(({ title }) => title)).toMatchSnapshot();
});

test("force is not recommended where fewer replicas delete claims, and says what it destroys", async () => {
  const spec =
    "  persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}\n  volumeClaimTemplates: [{metadata: {name: data}}]\n";
  const fixture = `\n//- manifest\nkind: StatefulSet\nspec:\n  $0replicas: 1\n${spec}//- live\nspec:\n  replicas: 3   # @kubectl=Update/scale\n${spec}`;
  const menu = await readFixtureMenu(fixture);
  const { isRecommended, effects } = menu.find(({ id }) => id === "keep-mine")?.resolution ?? expect.unreachable();
  expect([
    isRecommended,
    effects.some(({ consequences }) => consequences.some(({ isDestructive }) => isDestructive)),
  ]).toEqual([false, true]);
  expect(menu.map(({ id }) => id)).toEqual(expect.arrayContaining(["take-theirs", "leave"]));
});

test("a renamed claim template is not restored without its mount", () => {
  const spec = (name: string, mount: string, owner = ""): string =>
    `spec:${owner}\n  template: {spec: {containers: [{name: db, image: db, volumeMounts: [{name: ${mount}, mountPath: /data}]}]}}\n  volumeClaimTemplates: [{metadata: {${owner === "" ? "$0" : ""}name: ${name}}}]\n`;
  const fixture = (mount: string): string =>
    `\n//- manifest\nkind: StatefulSet\n${spec("new", mount)}//- live\n${spec("old", "old", " # @ci")}`;
  expect([fixIds(fixture("new")), fixIds(fixture("old"))]).toEqual([[], ["use-live-value"]]);
});

test("one click copies no live value that may be a credential", () => {
  const fixture = (key: string): string =>
    `\n//- manifest\nkind: ConfigMap\nimmutable: true\ndata:\n  $0${key}: changeme\n//- live\nimmutable: true # @ci\ndata:\n  ${key}: planted-Pw-4711 # @ci\n`;
  expect([fixIds(fixture("password")), fixIds(fixture("greeting"))]).toEqual([[], ["use-live-value"]]);
});

describe("while an injected caBundle conflicts", () => {
  const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  namespace: pay\n";
  const owner =
    '  managedFields: [{manager: ops, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:level": {}}}}]\n';
  const manifest = `# field-manager: kubectl\n${read("injected-ca/manifest.yaml")}---\n${settings}data: {level: info}\n`;
  const files = {
    [uri]: manifest,
    "live/a.yaml": read("injected-ca/live.yaml"),
    "live/b.yaml": `${settings}${owner}data: {level: debug}\n`,
  };

  test.each(["caBundle", "namespaceSelector", "level"])(
    "%s has neither a recommendation nor advice to force",
    async (field) => {
      const fixture = start(files);
      fixture.open(uri, manifest);
      const { message, fixes } = await readMenu(fixture, field);
      expect(fixes.length).toBeGreaterThan(0);
      expect(
        JSON.stringify([message, fixes.filter(({ resolution }) => resolution?.isRecommended).map(listOptions)]),
      ).not.toContain("--force-conflicts");
    },
  );

  test("the command line says why", async () => {
    const { stdout } = await cli(`check -f ${uri} --live live -o json`, { cwd: folderWith(files).root });
    const { findings }: JsonReport = JSON.parse(stdout);
    expect(
      findings.filter(({ advice }) =>
        advice?.endsWith("Don't force yet: that would also overwrite the injected caBundle"),
      ),
    ).toHaveLength(2);
  });
});
