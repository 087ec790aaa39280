/**
 * Handles Go to Definition and Find References between objects. It reads the files as they are written, so it needs no
 * cluster.
 */

import { setImmediate } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type { CancellationToken, Location, TextDocumentPositionParams } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { listWrittenLinks, mayBeSameTarget, type WrittenLink } from "../../applyPlan/queries/public.ts";
import { countLevelsToCommonFolder, findMatchingFiles, readTextFile } from "../../io/files/public.ts";
import { toFilePath } from "./editorSettings.ts";
import type { LspHandlerContext } from "./feature.ts";
import { toProtocolRange } from "./protocol.ts";

const maxFiles = 20_000;
const maxLocations = 1_000;

export function handleNavigation(
  { connection, documents, answer }: LspHandlerContext,
  listRoots: () => readonly string[],
): void {
  /** Lists the places that name the same object as the text at a position, the nearest files first. */
  async function findLinks(
    { textDocument: { uri }, position }: TextDocumentPositionParams,
    isWanted: (link: WrittenLink, origin: WrittenLink) => boolean,
    token: CancellationToken,
  ): Promise<Location[]> {
    const text = documents.get(uri)?.getText() ?? "";
    const offset = documents.get(uri)?.offsetAt(position) ?? 0;
    const ownFile = toFilePath(uri) ?? uri;
    const origins = listWrittenLinks(
      text,
      (document) => document.start <= offset && offset <= document.start + document.text.length,
    ).filter(({ range }) => range.start <= offset && offset <= range.end);
    const name = origins[0]?.name;
    if (name === undefined) return [];
    const openByFile = new Map(
      [...documents.values()].map((document) => [toFilePath(document.uri) ?? document.uri, document]),
    );
    const onDisk = await findMatchingFiles(
      { globs: ["**/*.{yaml,yml}"], roots: listRoots(), allowedRoots: listRoots() },
      () => undefined,
    );
    const files = [...new Set([ownFile, ...openByFile.keys(), ...onDisk])]
      .map((file) => ({ file, distance: file === ownFile ? -1 : countLevelsToCommonFolder(ownFile, file) }))
      .sort((a, b) => a.distance - b.distance);
    const locations: Location[] = [];
    for (const { file } of files.slice(0, maxFiles)) {
      if (token.isCancellationRequested || locations.length >= maxLocations) break;
      const fileText =
        openByFile.get(file)?.getText() ?? (await readTextFile(file, maxFileBytes.navigation).catch(() => undefined));
      if (!fileText?.includes(name)) continue;
      const document = openByFile.get(file) ?? TextDocument.create(pathToFileURL(file).href, "yaml", 0, fileText);
      const links = listWrittenLinks(fileText, (one) => one.text.includes(name)).filter((link) =>
        origins.some((origin) => mayBeSameTarget(link, origin) && isWanted(link, origin)),
      );
      for (const range of new Map(links.map((link) => [link.range.start, link.range])).values())
        locations.push({ uri: document.uri, range: toProtocolRange(document, range) });
      await setImmediate();
    }
    return locations;
  }

  connection.onDefinition((params, token) =>
    answer(token, [], () =>
      findLinks(params, (link, origin) => origin.role === "reference" && link.role === "target", token),
    ),
  );
  connection.onReferences((params, token) =>
    answer(token, [], () =>
      findLinks(params, ({ role }) => role === "reference" || params.context.includeDeclaration, token),
    ),
  );
}
