/**
 * Prints the field managers that an audit found as a `roles` block for `.field-ownership.yaml`.
 *
 * Invariant: a role that was only detected is printed as a comment. A configured role counts as certain, so printing a
 * detected role as a setting would turn a guess into a fact.
 */

import type { ManagerNameSettings } from "../../../shared/ownership/model/snapshot.ts";
import { findConfiguredRole, isConfigurableName } from "../../../shared/ownership/owners/managers.ts";
import { formatCount, formatList, toSanitizedLine } from "../../../shared/util/text.ts";
import { printSafeJson, sanitizeLine } from "../terminal/printable.ts";
import type { ManagerSummary } from "./model.ts";

export function formatRolesBlock(managers: readonly ManagerSummary[], names: ManagerNameSettings): string {
  // A manager whose name contains `*` gets no setting, because the name would be read as a pattern that also matches
  // other managers.
  const isSetting = ({ manager, roles }: ManagerSummary): boolean =>
    isConfigurableName(manager) &&
    (findConfiguredRole(manager, names) !== undefined || roles.every(([role]) => role === "unknown"));
  const settings = managers.filter(isSetting);
  const lines = [
    "# For .field-ownership.yaml. Replace each unknown by deployer, hand or controller, or delete its line.",
    "# The types in comments were detected: uncomment one only to correct it.",
    "paths:",
    '- path: "**"',
    "  roles:",
    ...settings.map((manager) => `    ${formatRoleLine(manager)}`),
    ...managers.filter((manager) => !isSetting(manager)).map((manager) => `    # ${formatRoleLine(manager)}`),
  ];
  return `${lines.map(sanitizeLine).join("\n")}\n`;
}

function formatRoleLine({ manager, roles, objectCount, kinds }: ManagerSummary): string {
  const [mainRole, ...otherRoles] = roles.map(([role]) => role);
  const otherRolesNote = otherRoles.length === 0 ? "" : `; also ${formatList(otherRoles)}`;
  const comment = toSanitizedLine(`${formatCount(objectCount, "object")}: ${formatList(kinds)}${otherRolesNote}`);
  return `${printSafeJson(manager)}: ${mainRole}  # ${comment}`;
}
