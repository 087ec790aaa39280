/**
 * After random work on a folder's files, the editor shows what the session would return now, and what a new session
 * would return: no update is missed, and nothing stale is kept.
 *
 * @module-tag slow
 */
import * as fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { readSettings } from "../../../../server/editor/lsp/editorSettings.ts";
import type { Session } from "../../../../server/editor/session/model.ts";
import type { Cluster, ObjectReadResult, WatchListener } from "../../../../server/io/cluster/ports.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { startSession } from "../../../support/session.ts";
import { liveObject, manifest } from "../../../support/shop.ts";
import { isShortRun } from "../../../support/shortRun.ts";
import { objectOf } from "../../../support/snapshots.ts";

const unfinished = "  minRea\n";
const now = Date.parse("2026-01-02T00:00:00Z");
const names = ["a", "b", "c", "d", "e", "f"] as const;
type Name = (typeof names)[number];

type Step =
  | {
      readonly does: "edit";
      readonly file: Name;
      readonly names: string;
      readonly head: string;
      readonly replicas: number;
      readonly tail: string;
    }
  | { readonly does: "save" | "open" | "close"; readonly file: Name }
  | { readonly does: "live"; readonly object: Name; readonly replicas: number }
  | {
      readonly does: "written by";
      readonly object: Name;
      readonly by: { readonly manager: string; readonly operation: string };
    }
  | { readonly does: "created or deleted"; readonly object: Name }
  | { readonly does: "severities"; readonly severities: Readonly<Record<string, string>> }
  | { readonly does: "manager"; readonly manager: string }
  | { readonly does: "rules" | "deployer"; readonly text: string };

const name = fc.constantFrom(...names);
const replicas = fc.constantFrom(2, 3, 5);
const writer = fc.constantFrom(
  { manager: "team-cd", operation: "Apply" },
  { manager: "dashboard", operation: "Update" },
  { manager: "argocd-controller", operation: "Apply" },
);
const anyStep: fc.Arbitrary<Step> = fc.oneof(
  fc.record({
    does: fc.constant("edit" as const),
    file: name,
    names: fc.oneof(name, fc.constant("renamed")),
    head: fc.constantFrom("", "", "# field-manager: ci\n---\n"),
    replicas,
    tail: fc.constantFrom("", "", "  unknown: 1\n", unfinished, `---\n${textOf("b")}`),
  }),
  fc.record({ does: fc.constantFrom("save" as const, "open" as const, "close" as const), file: name }),
  fc.record({ does: fc.constant("live" as const), object: name, replicas }),
  fc.record({ does: fc.constant("written by" as const), object: name, by: writer }),
  fc.record({ does: fc.constant("created or deleted" as const), object: name }),
  fc.record({
    does: fc.constant("severities" as const),
    severities: fc.constantFrom<Record<string, string>>({}, { "apply-conflict": "hint" }, { "who-applies": "off" }),
  }),
  fc.record({ does: fc.constant("manager" as const), manager: fc.constantFrom("auto", "auto", "ci") }),
  fc.record({
    does: fc.constant("rules" as const),
    text: fc.constantFrom(
      "",
      "nonsense: 1\n",
      "paths:\n- {path: '**', manager: ops}\n",
      "paths:\n- {path: '**/b.yaml', namespace: other}\n",
      "paths:\n- {path: '**', partial: true}\n",
    ),
  }),
  fc.record({
    does: fc.constant("deployer" as const),
    text: fc.constantFrom(
      "",
      ...[
        "prune: true",
        "ignore: [{paths: [/spec/replicas]}]",
        "prune: true, commonMetadata: {labels: {team: shop}}",
      ].map(kustomization),
    ),
  }),
);

function kustomization(spec: string): string {
  return `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: apps, namespace: flux-system}\nspec: {path: ./, ${spec}}\n`;
}

const inventory = names.map((one) => `{id: shop_${one}_apps_Deployment, v: v1}`).join();
const liveDeployer = objectOf(`${kustomization("prune: true")}status: {inventory: {entries: [${inventory}]}}\n`);
const fluxLabels = {
  "kustomize.toolkit.fluxcd.io/name": "apps",
  "kustomize.toolkit.fluxcd.io/namespace": "flux-system",
};

function uriOf(file: Name): string {
  return `${file}.yaml`;
}

const anyWork = fc.array(anyStep, { minLength: 10, maxLength: 30 });

function textOf(object: string, count = 3): string {
  return manifest
    .replace("name: web\n  namespace", `name: ${object}\n  namespace`)
    .replace("replicas: 3", `replicas: ${count}`);
}

/** A cluster whose objects change while they are watched. */
function startCluster() {
  const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;
  const listeners = new Map<WatchListener, string>();
  const objects = new Map(
    names.map((object) => [
      object,
      { replicas: 5, manager: "team-cd", operation: "Apply", isThere: object !== "f", version: 1000 },
    ]),
  );
  function answerOf(object: string): ObjectReadResult {
    if (object === "apps") return { state: "live", object: liveDeployer, source, readAt: now };
    const known = objects.get(object as Name);
    if (known?.isThere !== true) return { state: "absent", source };
    const live = liveObject(object, known.replicas) as { metadata: { managedFields: object[] } };
    const [first, ...others] = live.metadata.managedFields;
    const managedFields = [{ ...first, manager: known.manager, operation: known.operation }, ...others];
    const metadata = {
      ...live.metadata,
      resourceVersion: String(known.version),
      managedFields,
      ...(object < "d" && { labels: fluxLabels }),
    };
    return { state: "live", object: parseJson(JSON.stringify({ ...live, metadata })).value, source, readAt: now };
  }
  const played = createFakeCluster().cluster;
  const cluster: Cluster = {
    ...played,
    get: async (target, key, signal) =>
      key.kind === "Namespace" ? played.get(target, key, signal) : answerOf(key.name),
    watch(_target, key, listener) {
      if (key.kind === "Namespace") return () => undefined;
      listeners.set(listener, key.name);
      // Like a real watch, it starts with the current object, which may have changed while unwatched.
      queueMicrotask(() => {
        if (!listeners.has(listener)) return;
        listener.onAnswer(answerOf(key.name));
        listener.onFreshnessChange(true);
      });
      return () => listeners.delete(listener);
    },
  };
  return {
    cluster,
    change(object: Name, next: (isThere: boolean) => object) {
      const known = objects.get(object);
      if (known === undefined) return;
      Object.assign(known, next(known.isThere), { version: known.version + 1 });
      for (const [listener, watched] of listeners) if (watched === object) listener.onAnswer(answerOf(object));
    },
  };
}

/**
 * What an editor shows for a file. The applier is inferred once and kept, as is its evidence, which counts fields and
 * neighbouring objects.
 */
/**
 * `isForNewSession` leaves out what rests on earlier texts: the file from which an object was removed, and the advice
 * on an edited field.
 */
async function answersOf(session: Session, uri: string, isForNewSession = false): Promise<string> {
  const withoutAdvice = (message: string): string => message.replace(/\. (?:To|Remove) .*/, "");
  const findings = (await session.getDiagnostics(uri))
    .filter(({ code }) => !isForNewSession || code !== "removes-object")
    .map(({ code, severity, message, range }) => [
      code,
      severity,
      isForNewSession ? withoutAdvice(message) : message,
      range.start,
    ]);
  return JSON.stringify([findings, await session.getStatus(uri)], undefined, 1).replace(
    /because it (set|applies) \d+ of .*? \d+/g,
    "because",
  );
}

async function work(steps: readonly Step[]): Promise<void> {
  const { cluster, change } = startCluster();
  const written = new Map<string, string>();
  let severities: Readonly<Record<string, string>> = {};
  let manager = "auto";
  let version = 1;
  const settings = (): object => ({
    cluster: { connect: "auto" },
    rules: { severities: { ...severities, "contested-field": "off" } },
    apply: { manager },
  });

  const options = { cluster, keepsFresh: true, debounceMs: 0, now: () => now };
  const fixture = startSession({}, { ...options, settings: settings() });
  const { session } = fixture;
  const texts = new Map<string, string>();
  const shown = new Map<string, string>();
  const outdated = new Set<string>();
  session.onRefresh((uris) => {
    for (const uri of uris) outdated.add(uri);
  });
  function show(uri: string, text: string): void {
    if (texts.has(uri)) session.change(uri, text, ++version);
    else fixture.open(uri, text);
    texts.set(uri, text);
    outdated.add(uri);
  }

  function does(step: Step): void {
    const uri = "file" in step ? uriOf(step.file) : "";
    switch (step.does) {
      case "edit":
        if (texts.has(uri)) show(uri, step.head + textOf(step.names, step.replicas) + step.tail);
        break;
      case "save":
        session.save(uri);
        break;
      case "open":
        if (!texts.has(uri)) show(uri, textOf(step.file));
        break;
      case "close":
        texts.delete(uri);
        session.close(uri);
        break;
      case "live":
        change(step.object, () => ({ replicas: step.replicas }));
        break;
      case "written by":
        change(step.object, () => step.by);
        break;
      case "created or deleted":
        change(step.object, (isThere) => ({ isThere: !isThere }));
        break;
      case "severities":
        severities = step.severities;
        session.configure(readSettings(settings()));
        break;
      case "manager":
        manager = step.manager;
        session.configure(readSettings(settings()));
        break;
      case "rules":
      case "deployer": {
        const file = step.does === "rules" ? ".field-ownership.yaml" : "clusters/apps.yaml";
        written.set(file, step.text);
        fixture.write(file, step.text);
        session.filesChanged();
        break;
      }
    }
  }

  /** Waits until no read is pending and every change event is handled. */
  async function settled(): Promise<void> {
    do {
      for (const uri of texts.keys()) await session.waitForLiveReads(uri);
      await vi.advanceTimersByTimeAsync(50);
      const uris = [...outdated];
      outdated.clear();
      for (const uri of uris) if (texts.has(uri)) shown.set(uri, await answersOf(session, uri));
      await vi.advanceTimersByTimeAsync(50);
    } while (outdated.size > 0);
  }

  for (const one of names) show(uriOf(one), textOf(one));
  await settled();
  for (const step of steps) {
    does(step);
    await settled();
    for (const uri of texts.keys())
      expect(shown.get(uri), `${uri} after ${JSON.stringify(step)}`).toBe(await answersOf(session, uri));
  }
  // The folder's votes from closed files are remembered, which a new session does not know either.
  for (const one of names) if (!texts.has(uriOf(one))) show(uriOf(one), textOf(one));
  // An unreadable document keeps its last results, which a new session does not know.
  for (const [uri, text] of texts) if (text.endsWith(unfinished)) show(uri, text.replace(unfinished, ""));
  for (const uri of texts.keys()) session.save(uri);
  await settled();
  const fresh = startSession(Object.fromEntries(written), { ...options, settings: settings() });
  for (const [uri, text] of texts) fresh.open(uri, text);
  for (const uri of texts.keys()) await fresh.session.waitForLiveReads(uri);
  for (const uri of texts.keys()) await fresh.session.getDiagnostics(uri);
  for (const uri of texts.keys())
    expect(await answersOf(session, uri, true)).toBe(await answersOf(fresh.session, uri, true));
  fresh.session.dispose();
  session.dispose();
}

afterEach(() => void vi.useRealTimers());

test("after random edits every change fires an event, and results equal those of a new session", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance"] });
  await fc.assert(fc.property(anyWork, work), { numRuns: isShortRun ? 4 : 10, endOnFailure: true });
});
