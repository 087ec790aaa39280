/** Reads the apiVersion, kind, namespace and name that identify an object. */
import { stringAt, type Value } from "../fieldpath/value.ts";
import type { ObjectKey } from "./model.ts";

export function readObjectKey(object: Value | undefined): ObjectKey {
  const namespace = stringAt(object, "metadata", "namespace");
  const name = stringAt(object, "metadata", "name") ?? "";
  return { apiVersion: stringAt(object, "apiVersion") ?? "", kind: stringAt(object, "kind") ?? "", namespace, name };
}
