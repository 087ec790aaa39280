/** Turns `helmFlags` and `unknownValues` of `.field-ownership.yaml` into the options of a release. */

import { parseStoredFlags } from "../../../../shared/deployCommand/storedFlags.ts";
import type { ConfiguredRelease } from "../../../io/files/public.ts";
import { type Release, splitDottedKeys } from "../../render/public.ts";
import { listRefusableFlags, listSetFlags, readRunFlags, type SkipOptions, toSkipOptions } from "./commandOptions.ts";

type ConfiguredOptions = Pick<Release, "values" | "flags" | "valuesPolicy" | "upgradeFlags"> & SkipOptions;

export function readConfiguredOptions({ values, helmFlags, unknownValues }: ConfiguredRelease): ConfiguredOptions {
  const command = helmFlags && parseStoredFlags(helmFlags);
  const allValues = [...values, ...toUnknownValues(unknownValues ?? [])];
  if (command === undefined) return { values: allValues, flags: [] };
  const { valuesPolicy } = command;
  return {
    values: allValues,
    flags: listSetFlags(command),
    upgradeFlags: {
      takeOwnership: command.takesOwnership,
      createNamespace: command.createsNamespace,
      forceConflicts: command.forcesConflicts === true,
      serverSide: command.isServerSide,
      ...readRunFlags(command.flags),
      passed: listRefusableFlags(command.flags),
    },
    ...(valuesPolicy && { valuesPolicy }),
    ...toSkipOptions(command),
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
