/** Finds the hooks that run before an object. What their programs do is not known, so they may create what it lacks. */

import type { ApplySequence } from "../../desiredState/deployers/public.ts";
import type { UnitLinks } from "../types/links.ts";
import type { LinkedObject } from "./linkedObjects.ts";

const kindsWithProgram: readonly string[] = ["Job", "Pod"];

export function withEarlierHooks(
  links: UnitLinks,
  objects: readonly LinkedObject[],
  getSequence: () => ApplySequence | undefined,
): UnitLinks {
  if (!links.isOpen) return links;
  const hooks = objects.filter(({ key, getStep }) => kindsWithProgram.includes(key.kind) && getStep().role === "hook");
  const linksByObject = new Map(links.objects);
  for (const { planned, getStep } of objects) {
    const own = links.objects.get(planned.object);
    if (!own?.references.some(({ live }) => live === "absent")) continue;
    const hook = hooks.find((candidate) => getSequence()?.findWait(candidate.getStep(), getStep()) !== undefined);
    if (hook !== undefined) linksByObject.set(planned.object, { ...own, earlierHook: hook.key });
  }
  return { ...links, objects: linksByObject };
}
