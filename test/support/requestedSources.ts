import type { Rendering } from "../../server/desiredState/render/model.ts";
import type { RemoteSource } from "../../server/io/remoteSources/model.ts";
import { openCatalog } from "./catalog.ts";

/**
 * Renders the first unit of a file without fetching. Returns the last source that it asked for, or else why it was
 * refused.
 */
export async function findRequestedSource(
  tree: Readonly<Record<string, string>>,
  file: string,
): Promise<RemoteSource | Rendering["refusal"]> {
  const requests: RemoteSource[] = [];
  const { render } = await openCatalog(tree, {
    sources: {
      async resolve(source) {
        requests.push(source);
        return { state: "missing", reason: "nothing is fetched", nextStep: "Fetch it" };
      },
    },
  });
  const { rendering } = await render(file);
  return requests.at(-1) ?? rendering.refusal;
}
