/**
 * Probes the real server for required fields and allowed string values, by dry runs. Invariant: a field is required
 * only if every valid object with its struct has the field, and the server names it when it is missing.
 */

import { parseJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import type { RecordedValidationRules } from "../../../shared/ownership/model/recordedValidation.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { getFieldType, getListItemType } from "../../../shared/schema/resolve.ts";
import type { ClusterClient, ClusterObject, ClusterReply } from "../connect.ts";
import { tries } from "./tries.ts";

/** The table of this server's required fields and allowed values. */
export async function probeRequired(cluster: ClusterClient): Promise<RecordedValidationRules> {
  const { gitVersion } = (await cluster.must({ path: "/version" })) as { readonly gitVersion: string };
  /** By type and field: the server's message if the field is missing, "" if the message varies or has more in it. */
  const refused = new Map<string, string>();
  const optional = new Set<string>();
  /** By type and field: the list of allowed values, "" if it varies between objects. */
  const allowed = new Map<string, string>();
  for (const { object, type } of tries) {
    const reply = await create(cluster, object);
    if (reply.status >= 300) continue;
    const sent = parseJson(JSON.stringify(object)).value;
    for (const struct of structsIn(sent, type, [])) {
      for (const field of struct.absent) optional.add(field);
      for (const { name, at, value } of struct.present) {
        if (typeof value === "string" && allowed.get(name) !== "") {
          const causes = causesOf(await create(cluster, replaceAt(object, at, `${value}-not`)));
          const list =
            causes?.find(({ field }) => field === printSteps(at))?.message.split(": supported values: ")[1] ?? "";
          allowed.set(name, (allowed.get(name) ?? list) === list ? list : "");
        }
        if (optional.has(name)) continue;
        const causes = causesOf(await create(cluster, replaceAt(object, at, undefined)));
        const place = printSteps(at);
        const own = causes?.find(
          ({ field, reason }) =>
            /^FieldValue(Required|Invalid|NotSupported)$/.test(reason) &&
            /^([.[].*)?$/.test(field.slice(place.length)) &&
            field.startsWith(place),
        );
        if (own === undefined) optional.add(name);
        else {
          const text = causes?.length === 1 && own.field === place ? own.message : "";
          refused.set(name, (refused.get(name) ?? text) === text ? text : "");
        }
      }
    }
  }
  const required = new Map([...refused].filter(([name]) => !optional.has(name)));
  const known = new Map([...allowed].filter(([, list]) => list !== ""));
  return { version: gitVersion.replace(/^v/, ""), required: byType(required), allowed: byType(known) };
}

function byType(entries: ReadonlyMap<string, string>): Record<string, Record<string, string>> {
  const types: Record<string, Record<string, string>> = {};
  for (const [name, text] of [...entries].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const [type = "", field = ""] = name.split(" ");
    types[type] = { ...types[type], [field]: text };
  }
  return types;
}

type Step = string | number;

interface Struct {
  readonly present: readonly {
    readonly name: string;
    readonly at: readonly Step[];
    readonly value: Value | undefined;
  }[];
  readonly absent: readonly string[];
}

/** All structs in a value, with their fields by type and name. */
function* structsIn(value: Value, type: SchemaType | undefined, at: readonly Step[]): Generator<Struct> {
  if (type === undefined || (at.length === 1 && !isOwn(at[0]))) return;
  if (isList(value)) for (const [i, item] of value.entries()) yield* structsIn(item, getListItemType(type), [...at, i]);
  if (!isMap(value)) return;
  const { named } = type.type;
  if (named !== undefined) {
    const fields = [...(type.schema.types.get(named)?.map?.fields.keys() ?? [])];
    yield {
      present: fields
        .filter((name) => value.has(name) && (at.length > 0 || isOwn(name)))
        .map((name) => ({ name: `${named} ${name}`, at: [...at, name], value: value.get(name) })),
      absent: fields.filter((name) => !value.has(name)).map((name) => `${named} ${name}`),
    };
  }
  for (const [key, child] of value) yield* structsIn(child, getFieldType(type, key), [...at, key]);
}

/** Whether the field is specific to the kind. Fields that every object has are never omitted. */
function isOwn(name: Step | undefined): boolean {
  return !["apiVersion", "kind", "metadata", "status"].includes(String(name));
}

async function create(cluster: ClusterClient, object: ClusterObject): Promise<ClusterReply> {
  const path = await cluster.pathOf(object);
  return cluster.request({
    method: "POST",
    path: path.slice(0, path.lastIndexOf("/")),
    body: object,
    query: { dryRun: "All" },
  });
}

interface Cause {
  readonly reason: string;
  readonly message: string;
  readonly field: string;
}

function causesOf({ status, text }: ClusterReply): readonly Cause[] | undefined {
  return status === 422
    ? (JSON.parse(text) as { readonly details?: { readonly causes?: readonly Cause[] } }).details?.causes
    : undefined;
}

/** The path as the server prints it: `spec.ports[0].port`. */
function printSteps(at: readonly Step[]): string {
  return at.reduce<string>(
    (text, step) => (typeof step === "number" ? `${text}[${step}]` : text === "" ? step : `${text}.${step}`),
    "",
  );
}

/** The object with another value at a path, or with none. */
function replaceAt(object: ClusterObject, at: readonly Step[], value: string | undefined): ClusterObject {
  const copy = structuredClone(object);
  let holder = copy as Record<Step, unknown>;
  for (const step of at.slice(0, -1)) holder = holder[step] as Record<Step, unknown>;
  const last = at.at(-1) ?? "";
  if (value === undefined) delete holder[last];
  else holder[last] = value;
  return copy;
}
