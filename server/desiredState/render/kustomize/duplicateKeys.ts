/**
 * Finds the duplicate keys that make kustomize fail. kustomize keeps both keys and fails only when it prints the
 * object. So a duplicate is harmless if it never reaches the output: kustomize rewrites annotations, and a patch or a
 * generator may merge the map or delete the object.
 */
import { type LocatedValue, listFieldsAt } from "../locatedValues.ts";
import type { RenderProblem } from "../model.ts";

interface DuplicateKey {
  readonly name: string;
  /** Whether kustomize fails on this duplicate key, assuming that the build has no patch and no generator. */
  readonly isRefused: boolean;
  readonly problem: RenderProblem;
}

export function listDuplicateKeys(document: LocatedValue): readonly DuplicateKey[] {
  const { overriddenKeys = [], text } = document;
  if (overriddenKeys.length === 0) return [];
  const annotations = listFieldsAt(document, "metadata").get("annotations")?.node;
  return overriddenKeys.map(({ name, entry }) => {
    const key = entry.key ?? entry.value;
    const isAnnotation =
      name === "annotations" ||
      (annotations !== undefined && annotations.start <= key.start && key.end <= annotations.end);
    const problem = {
      code: "failed",
      message: `"${name}" is written twice, which kustomize refuses`,
      nextStep: "Remove one of the two",
      failure: {},
      file: text.file,
      range: text.toFileRange(key),
    } as const;
    // kustomize compares keys as they are written. Keys that parse to the same boolean or number, such as `y` and
    // `yes`, may therefore not be duplicates to kustomize.
    return { name, isRefused: !isAnnotation && !/^(?:true|false|[-\d.]+)$/.test(name), problem };
  });
}
