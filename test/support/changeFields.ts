/** Calls the writers of a rendered unit with any change, which no command line can name. */
import path from "node:path";
import { expect } from "vitest";
import type { SetResult } from "../../server/applyPlan/edits/goals/setFields.ts";
import { setRenderedFields } from "../../server/applyPlan/edits/goals/setFields.ts";
import { createUnitSession } from "../../server/applyPlan/session/session.ts";
import { findNamedPaths } from "../../server/checks/fixes/keepLive/namedPaths.ts";
import type { FieldChange } from "../../server/checks/resolutions/public.ts";
import { readSettings } from "../../server/editor/lsp/editorSettings.ts";
import { openWorkspace } from "../../server/repositoryPlan/planner/public.ts";
import { fromPlainJson, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { decodeLiveObject, type Snapshot } from "../../shared/ownership/model/snapshot.ts";
import { mergeStringDataIntoData } from "../../shared/ownership/model/stringData.ts";
import { folderWith } from "./folder.ts";

export interface UnitChange {
  readonly files: Readonly<Record<string, string>>;
  /** A file of the unit, and the kind of the object to change. */
  readonly entry: string;
  readonly kind: string;
  /** A change, or a path as `--keep-live` takes it with a plain value. */
  readonly change: FieldChange | { readonly pathText: string; readonly value: unknown };
  readonly live?: Value | undefined;
  readonly env?: NodeJS.ProcessEnv;
}

interface ChangedUnit {
  readonly result: SetResult;
  /** The edited files by name. */
  readonly texts: Readonly<Record<string, string>>;
  /** The object as the edited unit renders it. */
  readonly after: Value | undefined;
}

export async function changeFieldInUnit({
  files: texts,
  entry,
  kind,
  change,
  live,
  env = process.env,
}: UnitChange): Promise<ChangedUnit> {
  const { root } = folderWith({ ".git/HEAD": "", ...texts });
  const options = {
    settings: readSettings({ cluster: { connect: "off" } }),
    trusted: true,
    now: Date.now,
    diskTimeoutMs: 60_000,
  };
  const { files, catalog } = openWorkspace({ ...options, disk: { roots: [root], liveGlobs: [] }, catalog: { env } });
  const session = createUnitSession({ ...options, debounceMs: 0, files, renderings: catalog });
  try {
    const { analysis, builds, sources, getUpToDateFile } = session.queryContext;
    session.open({ uri: entry, path: path.join(root, entry), text: texts[entry] ?? "", version: 1 });
    const file = (await getUpToDateFile(entry, true)) ?? expect.unreachable();
    const build = builds.listAllBuilds(file)[0] ?? expect.unreachable("the file belongs to no unit");
    await analysis.bringUpToDate(build.file);
    const objectIndex = build.rendering.objects.findIndex(({ value }) => stringAt(value, "kind") === kind);
    const document = build.file.parts[objectIndex] ?? expect.unreachable(build.rendering.refusal?.message);
    const offline = analysis.getSnapshots(build.file, document)[0] ?? expect.unreachable();
    const snapshot = live === undefined ? offline : withLiveObject(offline, live);
    const findPath = (text: string) =>
      findNamedPaths(text, [live ?? null, mergeStringDataIntoData(snapshot.object.value)], snapshot.kind.type)[0] ??
      expect.unreachable(text);
    const field =
      "path" in change
        ? change
        : {
            path: findPath(change.pathText),
            live: change.value === undefined ? undefined : fromPlainJson(change.value),
          };
    const scope = { analysis, build, fileAt: sources.openFiles.createDetached, earlierTexts: new Map() };
    const result = await setRenderedFields({ ...scope, policy: "unasked" }, [{ snapshot, objectIndex, field }]);
    const editedTexts = "reason" in result ? new Map<string, string>() : result.texts;
    const edited = await build.renderEdited({ texts: editedTexts, trace: "objects" });
    return {
      result,
      texts: Object.fromEntries(
        [...editedTexts].map(([name, text]) => [path.relative(root, name).replaceAll("\\", "/"), text]),
      ),
      after: edited.rendering.objects[objectIndex]?.value,
    };
  } finally {
    session.dispose();
  }
}

export function withLiveObject(snapshot: Snapshot, object: Value): Snapshot {
  return {
    ...snapshot,
    live: { state: "live", live: decodeLiveObject(object), source: { from: "file", file: "live.yaml" }, readAt: 0 },
  };
}
