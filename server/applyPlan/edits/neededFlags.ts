/** Words the flags of `helm upgrade` without which the edits of a release do not work as they were simulated. */

import { composeCommandLine } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { formatList } from "../../../shared/util/text.ts";
import type { OptionText } from "../../checks/resolutions/public.ts";
import type { NeededFlags } from "../../desiredState/render/public.ts";

const reuseFlag = "--reset-then-reuse-values";

export function describeNeededFlags({ values, keepsStoredValues }: NeededFlags): OptionText {
  const flags = values.map(({ flag, assignment }) => [flag, assignment]);
  const allArguments = [...flags.flat(), ...(keepsStoredValues ? [reuseFlag] : [])];
  const replacedKeys = values.flatMap(({ replacedKey }) => replacedKey ?? []);
  const replacement = replacedKeys.length > 0 ? `in place of your value for ${formatList(replacedKeys)}` : undefined;
  return {
    text: composeCommandLine(allArguments) ?? "the flags that resolve -o json lists",
    // Stored values are reused only by an upgrade that has no flags to replace.
    remark: keepsStoredValues
      ? `since Helm drops the stored values without ${values.length > 0 ? "that last flag" : "it"}`
      : replacement,
    arguments: allArguments,
    isPermanent: true,
    enablesEdits: "values",
  };
}
