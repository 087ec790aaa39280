/** Turns the texts that a commit has of a file, or of a unit's inputs, into the objects that it would deploy. */

import { createHash } from "node:crypto";
import path from "node:path";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { maskSecret } from "../../../shared/masking/maskSecret.ts";
import type { CommittedVersion } from "../../../shared/ownership/model/history.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { getVersionedId, type VersionedId } from "../../desiredState/deployers/public.ts";
import type { Rendering } from "../../desiredState/render/public.ts";
import { restoreOwnValues } from "../../desiredState/render/public.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { decodeText, findRepositoryRoot, findStats, isWithin, readRegularFile } from "../../io/files/public.ts";
import { isVersionRange, normalizeVersion } from "../../io/remoteSources/public.ts";
import { type DocumentCache, withoutUnusedNamespace } from "../openFiles/documentCache.ts";
import { type OpenFile, splitIntoDocuments } from "../openFiles/openFile.ts";

/** The objects of one commit. */
export interface CommittedObjects extends Pick<Rendering, "droppedValues"> {
  find(id: VersionedId): CommittedVersion;
}

export const unreadableObjects: CommittedObjects = { find: () => ({ manifest: undefined, isExact: false }) };

/** A plain file or a unit whose earlier versions can be read from Git. */
export interface VersionSource {
  readonly root: string;
  /** The current texts of its files in the repository. */
  readonly texts: ReadonlyMap<string, string>;
  /** Whether to read all commits at once, which is cheap for a plain file, instead of only the requested ones. */
  readonly readsAllVersions: boolean;
  readonly isPinned: boolean;
  /**
   * Returns the objects that one commit's `texts` would deploy, or `unreadableObjects` once this source has used up its
   * limits on parsing or rendering. `trackedFiles` are the source's files that exist in the last commit.
   */
  readVersion(
    texts: ReadonlyMap<string, string>,
    trackedFiles: ReadonlySet<string>,
    readOtherTexts: (files: readonly string[]) => Promise<ReadonlyMap<string, string> | undefined>,
  ): Promise<CommittedObjects>;
}

/** The largest file whose history is read. Each version is parsed without yielding to the event loop. */
const maxFileLength = 200_000;
const maxParsedLength = 4 * maxFileLength;

export function createFileSource(documentCache: DocumentCache, file: OpenFile): VersionSource | undefined {
  const { path: filePath, text } = file;
  const root = filePath === undefined ? undefined : findRepositoryRoot(path.dirname(filePath));
  if (filePath === undefined || root === undefined || text.length > maxFileLength) return undefined;
  // Most documents are the same in all versions, and are parsed only once.
  const documentsByText = new Map(file.earlierParts[0]?.map((document) => [document.text, document]));
  let parsedLength = 0;
  return {
    root,
    texts: new Map([[filePath, text]]),
    readsAllVersions: true,
    isPinned: false,
    async readVersion(texts) {
      // The only other text is that of the file under its former name.
      const ownDocuments = splitIntoDocuments(texts.get(filePath) ?? [...texts.values()][0] ?? "", [], false);
      for (const document of ownDocuments)
        if (!documentsByText.has(document.text)) parsedLength += document.text.length;
      if (parsedLength > maxParsedLength) return unreadableObjects;
      const documents = ownDocuments.map((document) => getOrCompute(documentsByText, document.text, () => document));
      const find = (id: VersionedId): CommittedVersion => {
        const manifest = documentCache.findObjectValues(documents, id).at(-1);
        if (manifest !== undefined) return { manifest, isExact: true };
        const isBroken = documents.some((document) => documentCache.summary(document).kind === "broken");
        return isBroken ? unreadableObjects.find(id) : { manifest: null, isExact: true };
      };
      return { find };
    },
  };
}

const maxUnitFiles = 2_000;
const maxRenders = 4;
/** No further render starts once the earlier ones have taken this long. */
const maxRenderingMs = 20_000;

/**
 * Creates the `VersionSource` of a rendered unit. `objectsByTexts` caches the rendered objects and outlives the source,
 * so that the same texts are rendered only once.
 */
export function createUnitSource(
  build: RenderedUnit,
  objectsByTexts: Map<string, CommittedObjects>,
): VersionSource | undefined {
  const root = findRepositoryRoot(path.dirname(build.unit.declaredAt.file));
  if (root === undefined) return undefined;
  const isInRepository = (file: string): boolean => path.isAbsolute(file) && isWithin(file, root);
  const currentTexts = new Map([...build.rendering.files].filter(([file]) => isInRepository(file)));
  if (currentTexts.size > maxUnitFiles) return undefined;
  // The existing rendering can be reused only if it is complete, and not merely patched with the user's latest
  // keystrokes.
  const isRenderingCurrent = !build.omittedObjectCount && !build.rendering.hasPendingEdits;
  let renderCount = 0;
  let renderingMs = 0;

  async function render(texts: ReadonlyMap<string, string>): Promise<RenderedUnit | undefined> {
    // A chart's archive is always read from the disk, so its text makes no difference.
    const isCurrent = [...currentTexts].every(
      ([file, text]) => (texts.get(file) ?? text) === text || file.endsWith(".tgz"),
    );
    if (isRenderingCurrent && isCurrent) return build;
    if (renderCount++ >= maxRenders || renderingMs > maxRenderingMs) return undefined;
    const restoredFiles = [...texts.keys()].filter((file) => !currentTexts.has(file));
    const startedAt = performance.now();
    const rendered = await build.renderEdited({ texts, restoredFiles, trace: "objects" });
    renderingMs += performance.now() - startedAt;
    return rendered;
  }

  return {
    root,
    texts: currentTexts,
    readsAllVersions: false,
    isPinned: build.isPinned === true,
    async readVersion(committedTexts, trackedFiles, readOtherTexts) {
      // Give empty texts to the files that were added after this commit. The renderer would otherwise read them from
      // disk.
      const texts = new Map([...[...trackedFiles].map((file): [string, string] => [file, ""]), ...committedTexts]);
      // The same texts render differently after a change of the release's configuration, or of its stored values.
      const key = createHash("sha256")
        .update(JSON.stringify([build.release?.rules, build.rendering.droppedValues?.storedAt, ...texts]))
        .digest("hex");
      const known = objectsByTexts.get(key);
      if (known !== undefined) return known;
      let rendered = await render(texts);
      // The commit may refer to files that are still on disk, and that nothing refers to any more.
      while (rendered !== undefined && rendered !== build) {
        const unread = [...rendered.rendering.files].filter(([file]) => isInRepository(file) && !texts.has(file));
        const otherTexts = (unread.length > 0 && (await readOtherTexts(unread.map(([file]) => file)))) || new Map();
        for (const [file, text] of otherTexts) texts.set(file, text);
        if (unread.every(([file, text]) => (otherTexts.get(file) ?? text) === text)) break;
        rendered = await render(texts);
      }
      if (rendered === undefined) return unreadableObjects;
      const isExact =
        hasSameDependencies(texts, currentTexts) && (await usesOnlyCommittedInputs(rendered, root, texts));
      const objects = indexObjects(rendered, isExact);
      objectsByTexts.set(key, objects);
      return objects;
    },
  };
}

/** Whether a commit's charts have today's dependencies. That matters because subcharts are always read from disk. */
function hasSameDependencies(texts: ReadonlyMap<string, string>, currentTexts: ReadonlyMap<string, string>): boolean {
  const readDependencies = (text = ""): string | undefined =>
    text.split(/^(?=\w)/m).find((entry) => entry.startsWith("dependencies:"));
  const chartFiles = [...currentTexts.keys()].filter((file) => texts.has(file) && path.basename(file) === "Chart.yaml");
  return chartFiles.every((file) => readDependencies(texts.get(file)) === readDependencies(currentTexts.get(file)));
}

async function usesOnlyCommittedInputs(
  rendered: RenderedUnit,
  root: string,
  texts: ReadonlyMap<string, string>,
): Promise<boolean> {
  const { unit, release, rendering } = rendered;
  if (rendering.storedValues === "read" || followsNewVersions(rendered)) return false;
  // If only a helm command line describes the release, Git records neither its flags nor its remote chart.
  if (unit.declaration === undefined && release !== undefined) {
    if (release.flags.length > 0 || release.remote !== undefined) return false;
    const inputs = [release.chart, ...release.values];
    if (inputs.some((input) => typeof input === "string" && !isWithin(input, root))) return false;
  }
  // A packed chart is always rendered as it is on disk.
  if (release?.chart.endsWith(".tgz") && !(await isSameOnDisk(release.chart, texts.get(release.chart)))) return false;
  // The rendering is inexact if it read a repository file that is on disk but not in the commit. A file that is not on
  // disk either is harmless, because it was generated from the other inputs.
  for (const file of rendering.files.keys())
    if (!texts.has(file) && isWithin(file, root) && (await findStats(file)) !== undefined) return false;
  return true;
}

/** Whether a chart's version is left open, so that an earlier commit may have deployed another one. */
function followsNewVersions({ release }: RenderedUnit): boolean {
  const source = release?.remote?.source;
  if (source?.kind !== "chart") return false;
  const { version } = source;
  return !version || (isVersionRange(version) && normalizeVersion(version) === undefined);
}

const maxArchiveBytes = maxFileBytes.committedArchive;

async function isSameOnDisk(file: string, committedText: string | undefined): Promise<boolean> {
  const bytes = await readRegularFile(file, maxArchiveBytes).catch(() => undefined);
  return bytes !== undefined && decodeText(bytes) === committedText;
}

function indexObjects({ rendering }: RenderedUnit, isExact: boolean): CommittedObjects {
  const isWhole = rendering.refusal === undefined && !rendering.leftOut?.length && !rendering.mayBeIncomplete;
  const manifestsById = new Map<VersionedId, Value>();
  for (const { value } of rendering.objects.map(restoreOwnValues))
    manifestsById.set(
      getVersionedId(withoutUnusedNamespace(readObjectKey(value))),
      maskSecret(value, hashWithProcessKey),
    );
  return {
    find: (id) => ({ manifest: manifestsById.get(id) ?? (isWhole ? null : undefined), isExact }),
    ...(rendering.droppedValues && { droppedValues: rendering.droppedValues }),
  };
}
