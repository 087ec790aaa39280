/**
 * Finds the references between objects, and their targets, in a file's text without rendering it. A template that is
 * not valid YAML yields none.
 */
import { listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { listOffers, listReferences, type Target } from "../../../shared/ownership/refusals/references.ts";
import {
  getFields,
  type LocatedValue,
  listItems,
  locateValue,
  parseDocumentsIfValid,
} from "../../desiredState/render/public.ts";

export interface WrittenLink extends Omit<Target, "pointer"> {
  readonly role: "reference" | "target";
  /** Where the name is written. */
  readonly range: Range;
}

/** Larger documents are bundles or data, and parsing blocks the server. */
const maxDocumentLength = 1024 * 1024;

/** Parses only the YAML documents that `isWanted` accepts. A namespace is undefined if it is not written. */
export function listWrittenLinks(
  text: string,
  isWanted: (document: { text: string; start: number }) => boolean,
): readonly WrittenLink[] {
  const documents = splitDocuments(text).filter(
    (document) => document.text.length <= maxDocumentLength && isWanted(document),
  );
  return documents.flatMap(({ text: documentText, start }) =>
    parseDocumentsIfValid("", documentText).flatMap((root) => {
      const ownNamespace = stringAt(root.value, "metadata", "namespace");
      const toLinks = (role: WrittenLink["role"], targets: readonly Target[]): readonly WrittenLink[] =>
        targets.map(({ kind, name, namespace = ownNamespace, pointer }) => {
          const { value } = locateValue(pointer.split("/").slice(1).reduce(getChild, root));
          return { role, kind, name, namespace, range: { start: start + value.start, end: start + value.end } };
        });
      return [
        ...toLinks("reference", listReferences(root.value)),
        ...toLinks("target", [...listOffers(root.value), ...listGenerated(root.value)]),
      ];
    }),
  );
}

export function mayBeSameTarget(a: Omit<Target, "pointer">, b: Omit<Target, "pointer">): boolean {
  return a.kind === b.kind && a.name === b.name && (a.namespace ?? b.namespace) === (b.namespace ?? a.namespace);
}

function getChild(parent: LocatedValue, step: string): LocatedValue {
  return listItems(parent)[Number(step)] ?? getFields(parent).get(step) ?? parent;
}

function listGenerated(kustomization: Value): readonly Target[] {
  return Object.entries({ ConfigMap: "configMapGenerator", Secret: "secretGenerator" }).flatMap(([kind, field]) =>
    listAt(kustomization, field).map((entry, index) => ({
      kind,
      name: stringAt(entry, "name") ?? "",
      namespace: stringAt(entry, "namespace"),
      pointer: `/${field}/${index}/name`,
    })),
  );
}
