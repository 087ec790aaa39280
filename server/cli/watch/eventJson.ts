/** Prints a watch event as one line of JSON. The keys are documented in docs/json.md. */

import { printJson } from "../../../shared/fieldpath/json.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { replaceMaskedSecretValues } from "../../../shared/masking/tokens.ts";
import { escapeInvisibleCharacters } from "../../checks/printers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { toJsonManager } from "../reports/jsonReport.ts";
import { describeWatchEvent } from "./eventText.ts";
import type { WatchEvent } from "./objectEvents.ts";

export function printWatchEventJson(event: WatchEvent, object: ObjectKey, time: string): string {
  const line = JSON.stringify({
    time,
    type: event.type,
    object,
    ...listDetails(event),
    message: describeWatchEvent(event),
  });
  // `JSON.stringify` cannot print a 64-bit integer, so the values are appended.
  const values =
    event.type === "change" ? `${printMember("before", event.before)}${printMember("after", event.after)}` : "";
  return escapeInvisibleCharacters(`${line.slice(0, -1)}${values}}`);
}

function listDetails(event: WatchEvent): object {
  switch (event.type) {
    case "change":
      return {
        path: printPath(event.path),
        by: event.by ? toJsonManager(event.by) : null,
        takenFrom: event.takenFrom.map(toJsonManager),
      };
    case "ownership":
      return {
        manager: toJsonManager(event.manager),
        gained: event.gained.map(printPath),
        lost: event.lost.map(printPath),
      };
    case "fight":
      return {
        path: printPath(event.path),
        count: event.changeCount,
        managers: event.between.map(toJsonManager),
        unknown: event.unknown,
      };
    case "created":
      return { managers: event.managers.map(toJsonManager) };
    default:
      return {};
  }
}

function printMember(key: string, value: Value | undefined): string {
  return value === undefined ? "" : `,"${key}":${printJson(replaceMaskedSecretValues(value))}`;
}
