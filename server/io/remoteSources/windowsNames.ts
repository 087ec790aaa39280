/** Handles the files of a fetched source whose names Linux allows and Windows does not. */
import { FetchError } from "./fetchError.ts";

const forbiddenCharacterPattern = /[<>:"\\|?*\p{Cc}]|[. ](?:\/|$)/u;
const deviceNamePattern = /(?:^|\/)(?:con|prn|aux|nul|com\d|lpt\d)(?:[./]|$)/i;
/** No deployer takes these from a folder, so a build is the same without them. */
const documentPattern = /\.(?:md|mdx|rst|adoc|pdf|png|jpe?g|gif|svg|webp)$/i;

/**
 * Returns the names that can be stored. Documents and pictures that cannot are left out. For any other such file it
 * throws, since a build that lacks it would silently lack its objects.
 */
export function selectStorableNames(
  names: readonly string[],
  platform: NodeJS.Platform = process.platform,
): ReadonlySet<string> {
  if (platform !== "win32") return new Set(names);
  const namesByLowerCase = new Map<string, string>();
  for (const name of names) {
    const isInvalid = forbiddenCharacterPattern.test(name) || deviceNamePattern.test(name);
    const twin = namesByLowerCase.get(name.toLowerCase()) ?? name;
    if (!isInvalid && twin === name) namesByLowerCase.set(name.toLowerCase(), name);
    else if (!documentPattern.test(name))
      throw new FetchError(
        isInvalid
          ? `Windows does not allow the name of its file ${quoteName(name)}`
          : `Windows cannot tell its files ${quoteName(twin)} and ${quoteName(name)} apart`,
        "Check it in WSL, or copy what you need into the repository",
      );
  }
  return new Set(namesByLowerCase.values());
}

function quoteName(name: string): string {
  return JSON.stringify(name.slice(0, 200));
}
