/** Turns `helmFlags` and `unknownValues` of `.field-ownership.yaml` into the options of a release. */

import { isOn } from "../../../../shared/deployCommand/fields.ts";
import { parseStoredFlags } from "../../../../shared/deployCommand/storedFlags.ts";
import type { ConfiguredRelease } from "../../../io/files/public.ts";
import { type Release, splitDottedKeys } from "../../render/public.ts";

type ConfiguredOptions = Pick<
  Release,
  "values" | "flags" | "valuesPolicy" | "upgradeFlags" | "skipsCrds" | "skipsHooksOn" | "skipSchemaValidation"
>;

export function readConfiguredOptions({ values, helmFlags, unknownValues }: ConfiguredRelease): ConfiguredOptions {
  const command = helmFlags && parseStoredFlags(helmFlags);
  const allValues = [...values, ...toUnknownValues(unknownValues ?? [])];
  if (command === undefined) return { values: allValues, flags: [] };
  const { setValues, valuesPolicy, skipsCrds, skipsHooks, skipsSchemaValidation } = command;
  return {
    values: allValues,
    flags: setValues.map(({ flag, assignments }) => `--${flag}=${assignments.text}`),
    upgradeFlags: {
      takeOwnership: command.takesOwnership,
      createNamespace: command.createsNamespace,
      forceConflicts: command.forcesConflicts === true,
      serverSide: command.isServerSide,
      passed: ["force", "force-replace"].filter((name) => isOn(command.flags, name)).map((name) => `--${name}`),
    },
    ...(valuesPolicy && { valuesPolicy }),
    ...(skipsCrds && { skipsCrds }),
    ...(skipsHooks && { skipsHooksOn: ["install", "upgrade"] }),
    ...(skipsSchemaValidation && { skipSchemaValidation: true }),
  };
}

function toUnknownValues(keys: readonly string[]): Release["values"] {
  if (keys.length === 0) return [];
  const source = {
    unknown: "values that are set at deploy time",
    nextStep: "Check the whole command in a terminal, with its values",
  };
  if (keys.includes("*")) return [source];
  return [{ ...source, paths: keys.map(splitDottedKeys) }];
}
