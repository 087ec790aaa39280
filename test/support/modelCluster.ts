/**
 * A cluster in memory for histories of applies, controllers' writes and quick fixes. Its objects change by the
 * predictions, which test/cluster holds to a real server. Copied commands are run from their text.
 */

import { expect, onTestFinished } from "vitest";
import { parseAllDocuments, stringify } from "yaml";
import type { FileFinding, FileFix } from "../../server/applyPlan/types/findings.ts";
import { kubectlManager, lastAppliedAnnotation } from "../../shared/apply/lastApplied.ts";
import { encodeManagedFields } from "../../shared/apply/managedFields.ts";
import type { ObjectWithManagedFields } from "../../shared/apply/model.ts";
import { predictUpdate } from "../../shared/apply/predictUpdate.ts";
import { printJson } from "../../shared/fieldpath/json.ts";
import { fromPlainJson, type Value } from "../../shared/fieldpath/value.ts";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { withValueAtKeyPath } from "../../shared/manifest/setValue.ts";
import { decodeLiveObject } from "../../shared/ownership/model/snapshot.ts";
import { kubectlClientSideManager } from "../../shared/ownership/owners/managerTable.ts";
import { predict } from "../../shared/ownership/prediction/predict.ts";
import { liveCluster } from "./cluster.ts";
import { readFixture } from "./fixture.ts";
import { editsOf, listMenu, type MenuEntry } from "./menu.ts";
import { startSession } from "./session.ts";
import { kindOf } from "./snapshots.ts";

// biome-ignore lint/suspicious/noExplicitAny: histories edit objects of any kind
export type Json = any;

/** Options of a fixture's manifest section. */
export const appliers = {
  clientSide: "manager=kubectl-client-side-apply with=client-side",
  serverSide: "manager=ci",
} as const;

const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;
const toJson = (value: Value): Json => JSON.parse(printJson(value));

export const printDocuments = (objects: readonly Json[]): string =>
  objects.map((object) => stringify(object)).join("---\n");
export const parseObjects = (text: string): Json[] =>
  parseAllDocuments(text).flatMap((document) => document.toJS().items ?? [document.toJS()]);

/** Objects are known by their names alone. */
export class ModelCluster {
  private readonly stored = new Map<string, ObjectWithManagedFields>();
  private revision = 0;

  read(name: string, withManagedFields = false): Json {
    const { object, managedFields } = this.stored.get(name) ?? expect.unreachable(`${name} does not exist`);
    const entries = withManagedFields ? encodeManagedFields(managedFields) : undefined;
    return toJson(entries === undefined ? object : withValueAtKeyPath(object, ["metadata", "managedFields"], entries));
  }

  private store(name: string, { object, managedFields }: Omit<ObjectWithManagedFields, "problems">): void {
    const json = toJson(object);
    Object.assign(json.metadata, {
      uid: name,
      resourceVersion: String(++this.revision),
      creationTimestamp: "2026-01-01T00:00:00Z",
    });
    this.stored.set(name, { object: fromPlainJson(json), managedFields, problems: [] });
  }

  apply(text: string, applier: string): void {
    for (const object of parseObjects(text)) {
      const [snapshot = expect.unreachable()] = readFixture(
        `//- manifest ${applier}\n${stringify(object)}//- live state=absent\n`,
      ).snapshots;
      const { name, namespace = "shop", resourceVersion } = object.metadata;
      // A client-side creation is not predicted, so it is played as a patch of an empty object.
      if (!this.stored.has(name) && applier === appliers.clientSide) {
        const { apiVersion, kind } = object;
        const entry = {
          manager: kubectlClientSideManager,
          operation: "Update",
          apiVersion,
          fieldsType: "FieldsV1",
          fieldsV1: {},
        };
        const metadata = { name, ...(snapshot.kind.namespaced && { namespace }), managedFields: [entry] };
        this.store(name, decodeLiveObject(fromPlainJson({ apiVersion, kind, metadata })));
      }
      const live = this.stored.get(name);
      if (resourceVersion !== undefined)
        expect(resourceVersion, `the version of ${name}`).toBe(this.read(name).metadata.resourceVersion);
      const { result, serverMessage } = predict(
        live ? { ...snapshot, live: { state: "live", live, source, readAt: snapshot.now } } : snapshot,
      );
      this.store(name, result ?? expect.unreachable(`the apply of ${name} fails: ${serverMessage}`));
    }
  }

  write(name: string, manager: string, change: (object: Json) => void, subresource = ""): void {
    const json = this.read(name);
    const live = this.stored.get(name) ?? expect.unreachable();
    change(json);
    const object = fromPlainJson(json);
    const { type, resetFields } = kindOf(json.apiVersion, json.kind);
    this.store(name, {
      object,
      managedFields: predictUpdate({ live, object, type, manager, subresource, resetFields }),
    });
  }

  /** Runs commands that edit the last-applied annotation. `fileText` is that of the file which a command names. */
  run(command: string, fileText?: string): void {
    if (command.startsWith("kubectl apply set-last-applied -f ")) {
      for (const object of parseObjects(fileText ?? expect.unreachable("no file")))
        this.write(object.metadata.name, kubectlManager, ({ metadata: { annotations } }) => {
          annotations[lastAppliedAnnotation] = `${JSON.stringify(object)}\n`;
        });
      return;
    }
    for (const pipeline of command.split(" && ")) {
      const [, name = "", type, patch = ""] =
        /^kubectl apply view-last-applied \S+\/(\S+) .*--type=(\w+) -p '(.*)' /.exec(pipeline) ?? [];
      this.write(name, kubectlClientSideManager, ({ metadata: { annotations } }) => {
        const lastApplied = JSON.parse(annotations[lastAppliedAnnotation]);
        (type === "merge" ? applyMergePatch : applyJsonPatch)(lastApplied, JSON.parse(patch));
        annotations[lastAppliedAnnotation] = `${JSON.stringify(lastApplied)}\n`;
      });
    }
  }

  /** Opens a file in an editor that is connected to this cluster. */
  open(text: string, settings: object = {}, isConnected = true): ModelEditor {
    const readLive = ({ name }: { readonly name: string }) =>
      this.stored.has(name) ? fromPlainJson(this.read(name, true)) : undefined;
    const { cluster } = liveCluster(readLive, () => undefined, Date.parse("2026-01-02T00:00:00Z"));
    const { session, open } = startSession({}, { debounceMs: 0, settings, ...(isConnected && { cluster }) });
    onTestFinished(() => session.dispose());
    open(uri, text);
    session.setVisible([uri]);
    let version = 1;
    const editor: ModelEditor = {
      text,
      clipboard: undefined,
      async findings() {
        await session.getDiagnostics(uri);
        await session.waitForLiveReads(uri);
        return session.getDiagnostics(uri);
      },
      fixes: ({ range }) => listMenu(session, uri, range),
      fixAll: (isExplicit) => session.getFixAll(uri, isExplicit),
      save(newText) {
        editor.text = newText;
        session.change(uri, newText, ++version);
        session.save(uri);
      },
      take(fix) {
        editor.clipboard = fix.copies ?? editor.clipboard;
        editor.save(applyEdits(editor.text, editsOf(fix)));
      },
      async openBeside(otherText) {
        open("other.yaml", otherText);
        session.setVisible([uri, "other.yaml"]);
        await session.getDiagnostics("other.yaml");
        await session.waitForLiveReads("other.yaml");
      },
      close: () => session.dispose(),
    };
    return editor;
  }
}

const uri = "app.yaml";

export interface ModelEditor {
  text: string;
  clipboard: string | undefined;
  findings(): Promise<readonly FileFinding[]>;
  fixes(finding: FileFinding): Promise<readonly MenuEntry[]>;
  fixAll(isExplicit: boolean): Promise<FileFix | undefined>;
  save(text: string): void;
  take(fix: MenuEntry): void;
  openBeside(text: string): Promise<void>;
  close(): void;
}

function applyMergePatch(object: Json, patch: Json): void {
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete object[key];
    else applyMergePatch(Object.assign(object, { [key]: object[key] ?? {} })[key], value);
  }
}

function applyJsonPatch(object: Json, operations: readonly { op: string; path: string; value?: unknown }[]): void {
  for (const { op, path, value } of operations) {
    const keys = path.split("/").map((key) => key.replaceAll("~1", "/"));
    const parent = keys.slice(1, -1).reduce((node, step) => node[step], object);
    const key = keys.at(-1) ?? "";
    if (op === "test") expect(parent[key]).toEqual(value);
    else if (op === "add") parent[key] = value;
    else {
      expect(parent).toHaveProperty([key]);
      delete parent[key];
    }
  }
}
