/** The flag that shows what is hidden only by its name or its form. No file or variable stands in for it. */

import type { MaskingOptions } from "../../../shared/masking/hiddenValues.ts";
import type { FlagGroup } from "./flags.ts";

export const maskingFlags: FlagGroup<MaskingOptions> = {
  flags: [
    {
      name: "show-hidden",
      section: "report",
      description: "show the values that are hidden only by their name or form; never a Secret's or a release's",
    },
  ],
  read: (parsedFlags) => (parsedFlags.getBoolean("show-hidden") ? { showsHidden: true } : {}),
};
