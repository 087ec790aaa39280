/**
 * Extends nextApply.property.test.ts to files with several objects, and to several fixes in a row. The user takes first
 * fixes in a session, runs only the command of one remaining finding, and applies twice while the controllers keep
 * writing.
 *
 * @module-tag slow
 */

import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { listOptions, type MenuEntry } from "../../../support/menu.ts";
import {
  appliers,
  type Json,
  ModelCluster,
  type ModelEditor,
  parseObjects,
  printDocuments,
} from "../../../support/modelCluster.ts";

const readInput = (name: string): Json =>
  parse(readFileSync(new URL(`../../../data/fixes/sequences/${name}`, import.meta.url), "utf8"));
const group = (name: string): Json => ({ kind: "Group", name, apiGroup: "rbac.authorization.k8s.io" });

/** An object that another manager writes to. `round` counts those writes. */
interface Subject {
  create(): Json;
  disturb(cluster: ModelCluster, name: string, round: number): void;
  /** The user's own edit of the file. */
  edit(object: Json): void;
  /** Checks that the live object has that edit, and the other manager's last write. */
  check(object: Json, round: number): void;
}

const scaled: Subject = {
  create: () => ({
    ...{ apiVersion: "apps/v1", kind: "Deployment", metadata: {} },
    spec: {
      replicas: 2,
      selector: { matchLabels: { app: "web" } },
      template: { metadata: { labels: { app: "web" } }, spec: { containers: [{ name: "web", image: "web:1" }] } },
    },
  }),
  disturb: (cluster, name, round) =>
    cluster.write(
      name,
      "kube-controller-manager",
      ({ spec }) => Object.assign(spec, { replicas: 7 + 4 * round }),
      "scale",
    ),
  edit: ({ spec }) => Object.assign(spec.template.spec.containers[0], { image: "web:2" }),
  check: ({ spec }, round) =>
    expect([spec.replicas, spec.template.spec.containers[0].image]).toEqual([7 + 4 * round, "web:2"]),
};

const injected: Subject = {
  create: () => readInput("sentry.yaml"),
  disturb: (cluster, name, round) =>
    cluster.write(name, "cert-manager-cainjector", ({ webhooks }) => {
      for (const { clientConfig } of webhooks) clientConfig.caBundle = btoa(`authority ${round}`);
    }),
  edit: ({ webhooks }) => Object.assign(webhooks[0].clientConfig.service, { path: "/mine" }),
  check({ webhooks }, round) {
    expect(webhooks.map(({ clientConfig }: Json) => atob(clientConfig.caBundle ?? ""))).toEqual(
      Array(2).fill(`authority ${round}`),
    );
    expect(webhooks[0].clientConfig.service.path).toBe("/mine");
  },
};

const sharedList = (manager: string, theirs: readonly string[], mine: readonly string[]): Subject => ({
  create: () => readInput("binding.yaml"),
  disturb(cluster, name, round) {
    if (round === 0) cluster.write(name, manager, ({ subjects }) => subjects.push(...theirs.map(group)));
  },
  edit: ({ subjects }) => subjects.splice(1, 1, ...mine.map(group)),
  check: ({ subjects }) =>
    expect(subjects.map(({ name }: Json) => name).sort()).toEqual(["team-a", ...mine, ...theirs].sort()),
});

const subjects = {
  scaled,
  injected,
  replaced: sharedList("access-operator", ["oncall"], ["team-b"]),
  revoked: sharedList("kubectl-edit", ["oncall", "audit", "backup"], []),
};
type SubjectName = keyof typeof subjects;

const ways = {
  clientSide: { applier: appliers.clientSide, apply: { with: "client-side" } },
  serverSide: { applier: appliers.serverSide, apply: { manager: "ci", with: "server-side" } },
  forced: { applier: `${appliers.serverSide} force=on`, apply: { manager: "ci", with: "server-side", force: "on" } },
};

/** Applies the objects, and lets the other managers write. */
function deploy(names: readonly SubjectName[], applier: string) {
  const cluster = new ModelCluster();
  const parts = names.map((name, index) => ({ subject: subjects[name], name: `${name}-${index}` }));
  const objects = parts.map(({ subject, name }) => {
    const object = subject.create();
    Object.assign(object.metadata, { name }, subject === injected ? {} : { namespace: "shop" });
    return object;
  });
  cluster.apply(printDocuments(objects), applier);
  const disturb = (round: number): void => {
    for (const { subject, name } of parts) subject.disturb(cluster, name, round);
  };
  disturb(0);
  return {
    ...{ cluster, objects, disturb },
    edit(written: readonly Json[]): void {
      for (const [index, { subject }] of parts.entries()) subject.edit(written[index]);
    },
    check(round: number): void {
      for (const { subject, name } of parts) subject.check(cluster.read(name), round);
    },
    exportObjects: (): Json[] => parts.map(({ name }) => cluster.read(name)),
  };
}

const printFile = (objects: readonly Json[], isList: boolean): string =>
  isList ? stringify({ apiVersion: "v1", items: objects, kind: "List" }) : printDocuments(objects);

/** The first fix of each finding that does not say that it drops an edit, where that edits the file. */
async function listFirstEdits(editor: ModelEditor): Promise<readonly MenuEntry[]> {
  const menus = await Promise.all((await editor.findings()).map(editor.fixes));
  // The title of a choice also says what becomes of the live value.
  for (const { title, resolution } of menus.flat())
    expect(title.length, title).toBeLessThanOrEqual(resolution ? 120 : 60);
  return menus
    .flatMap((menu) => menu.find(({ resolution }) => !resolution?.dropsEdit) ?? [])
    .filter(({ files }) => files.length > 0);
}

async function takeFirstEdits(editor: ModelEditor): Promise<void> {
  for (let [fix] = await listFirstEdits(editor); fix !== undefined; [fix] = await listFirstEdits(editor))
    editor.take(fix);
}

async function playFixes(
  names: readonly SubjectName[],
  way: keyof typeof ways,
  isList: boolean,
  picks: readonly number[],
): Promise<void> {
  const { applier, apply } = ways[way];
  const { cluster, objects, disturb, edit, check } = deploy(names, applier);
  const editor = cluster.open(printFile(objects, isList), { apply });
  await editor.findings();
  edit(objects);
  editor.save(printFile(objects, isList));
  const titles: string[] = [];
  let isForced = false;
  for (let offers = await listFirstEdits(editor); offers.length > 0; offers = await listFirstEdits(editor)) {
    const fix = offers[(picks[titles.length] ?? 0) % offers.length] ?? expect.unreachable();
    expect(titles.push(fix.title), titles.join("\n")).toBeLessThanOrEqual(2 * names.length);
    isForced ||= listOptions(fix).length > 0;
    editor.take(fix);
  }
  for (const finding of await editor.findings()) {
    const [first] = await editor.fixes(finding);
    if (finding.code === "removes-field") editor.clipboard = first?.copies;
    else if (finding.code === "apply-conflict")
      expect(finding.advice).toMatch(
        /To keep your change, apply once with|^Apply once with .*, which overwrites nothing of theirs/,
      );
    else expect(finding.severity, finding.message).toBe("hint");
  }
  editor.close();
  // A command that was run before is run again as part of a later one.
  if (editor.clipboard !== undefined) cluster.run(`${editor.clipboard} && ${editor.clipboard}`);
  cluster.apply(editor.text, isForced ? ways.forced.applier : applier);
  check(0);
  disturb(1);
  cluster.apply(editor.text, applier);
  check(1);
  new ModelCluster().apply(editor.text, applier);
}

const subjectNames = fc.array(fc.constantFrom(...(Object.keys(subjects) as SubjectName[])), {
  minLength: 2,
  maxLength: 3,
});

test("first fixes in any order, and one command alone, keep every edit and every other manager's write", () =>
  fc.assert(
    fc.property(
      subjectNames,
      fc.constantFrom("clientSide", "serverSide", "forced"),
      fc.boolean(),
      fc.array(fc.nat()),
      playFixes,
    ),
    {
      numRuns: 24,
      examples: [
        [["injected"], "clientSide", false, []],
        [["replaced"], "clientSide", false, []],
        [["revoked"], "forced", false, []],
        [["injected", "scaled", "injected"], "clientSide", false, [2, 1]],
      ],
    },
  ));

test("the first fix of any finding of an export turns every object into a manifest", () =>
  fc.assert(
    fc.property(
      fc.array(fc.constantFrom("scaled", "injected"), { minLength: 2, maxLength: 3 }),
      fc.constantFrom("clientSide", "serverSide"),
      fc.record({ isList: fc.boolean(), age: fc.nat(1), pick: fc.nat() }),
      async (names, way, { isList, age, pick }) => {
        const { applier, apply } = ways[way];
        const { cluster, disturb, edit, check, exportObjects } = deploy(names, applier);
        const exported = exportObjects();
        edit(exported);
        if (age > 0) disturb(age);
        const editor = cluster.open(printFile(exported, isList), { apply });
        const offers = await listFirstEdits(editor);
        editor.take(offers[pick % offers.length] ?? expect.unreachable());
        editor.close();
        expect(editor.text).not.toMatch(/uid|resourceVersion|replicas|caBundle/);
        if (editor.clipboard !== undefined) cluster.run(editor.clipboard);
        for (const round of [age, 2]) {
          disturb(round);
          cluster.apply(editor.text, applier);
          check(round);
        }
        new ModelCluster().apply(editor.text, applier);
      },
    ),
    { numRuns: 12 },
  ));

describe("an export", () => {
  function openExport(way: keyof typeof ways, isConnected = true) {
    const { cluster, exportObjects } = deploy(["scaled", "replaced"], ways[way].applier);
    cluster.write("scaled-0", "kubectl-set", ({ spec }) =>
      Object.assign(spec.template.spec.containers[0], { env: [{ name: "LOG" }] }),
    );
    return cluster.open(printFile(exportObjects(), true), { apply: ways[way].apply }, isConnected);
  }

  test.each([
    [true, "Turn into a manifest (leaves out replicas)"],
    [false, "Remove what only the server sets from 2 objects"],
  ])("keeps what a person added, and its title says how far it goes (connected: %s)", async (isConnected, title) => {
    const editor = openExport("serverSide", isConnected);
    const [fix = expect.unreachable()] = await listFirstEdits(editor);
    editor.take(fix);
    expect([fix.title, /uid:/.test(editor.text), /LOG/.test(editor.text)]).toEqual([title, false, true]);
  });

  test.each([
    ["serverSide", false, [true, true]],
    ["serverSide", true, [false, false]],
    ["clientSide", true, [true, true]],
  ] as const)(
    "keeps its resourceVersion for as long as it has autoscaled replicas: %s, fix all by hand: %s",
    async (way, isExplicit, kept) => {
      const editor = openExport(way);
      await editor.findings();
      editor.take((await editor.fixAll(isExplicit)) ?? expect.unreachable());
      const [{ metadata, spec }] = parseObjects(editor.text);
      expect(["resourceVersion" in metadata, "replicas" in spec]).toEqual(kept);
    },
  );
});

describe("a command that must run first", () => {
  test("stays the first fix of an injected field until the cluster shows that it ran", async () => {
    const { cluster, objects } = deploy(["injected"], appliers.clientSide);
    for (const { clientConfig } of objects[0].webhooks) delete clientConfig.caBundle;
    const editor = cluster.open(printDocuments(objects));
    const menus = await Promise.all((await editor.findings()).map(editor.fixes));
    const command = menus[0]?.[0]?.copies ?? "";
    expect(menus.map(([first]) => first?.copies)).toEqual([command, command]);
    expect(menus.flat().flatMap(({ files }) => files)).toEqual([]);
    cluster.run(command);
    expect(await cluster.open(editor.text).findings()).toEqual([]);
  });

  test("includes the one that another open file still needs", async () => {
    const { cluster, objects } = deploy(["scaled", "injected"], appliers.clientSide);
    delete objects[0].spec.replicas;
    const editor = cluster.open(printDocuments(objects.slice(1)));
    await editor.openBeside(printDocuments(objects.slice(0, 1)));
    await takeFirstEdits(editor);
    const [removal = expect.unreachable()] = await editor.findings();
    editor.take((await editor.fixes(removal))[0] ?? expect.unreachable());
    cluster.run(editor.clipboard ?? "");
    cluster.apply(printDocuments([objects[0], ...parseObjects(editor.text)]), appliers.clientSide);
    expect([
      cluster.read("scaled-0").spec.replicas,
      atob(cluster.read("injected-1").webhooks[1].clientConfig.caBundle),
    ]).toEqual([7, "authority 0"]);
  });

  test("drops an emptied map whole, and leaves the user's other removals to the apply", async () => {
    const { cluster, objects } = deploy(["scaled"], appliers.clientSide);
    const [object] = objects;
    Object.assign(object.metadata, { labels: { shard: "none" } });
    cluster.apply(printDocuments([{ ...object, spec: { ...object.spec, minReadySeconds: 5 } }]), appliers.clientSide);
    cluster.write("scaled-0", "shard-controller", ({ metadata }) => {
      Object.assign(metadata.labels, { shard: "a", zone: "b" });
      metadata.ownerReferences = [{ apiVersion: "v1", kind: "Shard", name: "a", uid: "1", controller: true }];
    });
    const editor = cluster.open(printDocuments(objects));
    editor.take((await listFirstEdits(editor)).find(({ copies }) => copies !== undefined) ?? expect.unreachable());
    cluster.run(editor.clipboard ?? "");
    cluster.apply(editor.text, appliers.clientSide);
    const { metadata, spec } = cluster.read("scaled-0");
    expect([metadata.labels, spec.minReadySeconds]).toEqual([{ shard: "a", zone: "b" }, undefined]);
  });
});

test("a merged list is still reported if the file overrides a change within an item, but never with advice to copy it", async () => {
  const { cluster, objects, edit } = deploy(["replaced"], appliers.clientSide);
  cluster.write("replaced-0", "access-operator", ({ subjects: [first] }) =>
    Object.assign(first, { namespace: "theirs" }),
  );
  edit(objects);
  objects[0].subjects.push(group("oncall"));
  objects[0].subjects[0].namespace = "mine";
  const findings = await cluster.open(printDocuments(objects)).findings();
  expect(findings.map(({ code, advice }) => [code, advice])).toEqual([
    ["takes-over", expect.stringContaining("No safe edit was found to keep the live value")],
  ]);
});
