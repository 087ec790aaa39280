/** Reads which object a value is. */
import { stringAt, type Value } from "../fieldpath/value.ts";
import type { ObjectKey } from "./model.ts";

export function readObjectKey(object: Value | undefined): ObjectKey {
  const [namespace, name = ""] = ["namespace", "name"].map((key) => stringAt(object, "metadata", key));
  return { apiVersion: stringAt(object, "apiVersion") ?? "", kind: stringAt(object, "kind") ?? "", namespace, name };
}
