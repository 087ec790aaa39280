/** Guesses the chart values for an image, which most charts split into registry, repository, tag and digest. */

import type { Value } from "../../../../shared/fieldpath/value.ts";
import { type ImageReference, parseImageReference } from "../../../../shared/manifest/imageReference.ts";
import { deriveValue, type KnownValues } from "./knownValues.ts";
import type { Guess, Spellings, ValueKeys } from "./valueSlots.ts";

/** The values of one image: the entries of a map such as `controller.image`. */
interface ImageSection {
  readonly keys: ValueKeys;
  readonly known: KnownValues;
}

const tagKeys = ["tag", "imageTag", "version", "imageVersion"];
const digestKeys = ["digest", "sha", "sha256"];
const registryKeys = ["registry", "imageRegistry"];
const repositoryKeys = ["repository", "repo", "imageRepository", "image", "name", "imageName"];

/** Lists the keys that may hold an image's tag. Their parents are the sections that `listImageGuesses` takes. */
export function listTagKeys(known: KnownValues): readonly ValueKeys[] {
  const isInImageSection = (keys: ValueKeys): boolean =>
    keys.some((key) => /image/i.test(key)) || known.get([...keys.slice(0, -1), "image"]) !== undefined;
  return known.listKeys((key) => tagKeys.includes(key)).filter(isInImageSection);
}

/** Lists the writes into one section that may turn the image `rendered` into `wanted`. */
export function listImageGuesses(
  known: KnownValues,
  keys: ValueKeys,
  rendered: string,
  wanted: string,
): readonly Spellings[] {
  const section = { keys, known };
  const before = parseImageReference(rendered);
  const after = parseImageReference(wanted);
  const nameGuesses = before.name === after.name ? [[]] : listNameGuesses(section, before.name, after.name);
  const guessesPerVersion = listVersionGuesses(section, before, after).map((versionWrites) =>
    nameGuesses.map((nameWrites) =>
      [...nameWrites, ...versionWrites].filter((write) => (known.get(write.keys) ?? "") !== write.value),
    ),
  );
  // A digest has other effects in the tag than in a value of its own, since labels repeat the tag.
  return after.digest ? guessesPerVersion : [guessesPerVersion.flat()];
}

/** Lists those of the keys that the section has for a scalar. */
function listEntries({ keys, known }: ImageSection, names: readonly string[]): readonly ValueKeys[] {
  return names
    .map((name) => [...keys, name])
    .filter((entry) => known.get(entry) === null || ["string", "number"].includes(typeof known.get(entry)));
}

function listNameGuesses(section: ImageSection, rendered: string, wanted: string): readonly Guess[] {
  const { known } = section;
  const [registry] = listEntries(section, registryKeys);
  const sharedRegistries = known
    .listKeys((key, value) => registryKeys.includes(key) && (value === null || typeof value === "string"))
    .filter((keys) => keys.length === 1 || keys[0] === "global");
  const guesses = listEntries(section, repositoryKeys).map((repository) => {
    const current = String(known.get(repository) ?? "");
    const prefix = current !== "" && rendered.endsWith(current) ? rendered.slice(0, -current.length) : undefined;
    const hostLength = wanted.endsWith(`/${current}`) ? wanted.length - current.length - 1 : wanted.indexOf("/");
    const splitInto = (registryEntry: ValueKeys | undefined): readonly Guess[] =>
      registryEntry === undefined || hostLength < 0
        ? []
        : [
            [
              { keys: registryEntry, value: wanted.slice(0, hostLength) },
              { keys: repository, value: wanted.slice(hostLength + 1) },
            ],
          ];
    const whole = [
      ...(registry === undefined ? [] : [{ keys: registry, value: "" }]),
      { keys: repository, value: wanted },
    ];
    const samePrefix: readonly Guess[] =
      prefix !== undefined && wanted.startsWith(prefix)
        ? [[{ keys: repository, value: wanted.slice(prefix.length) }]]
        : [];
    // The section may inherit its registry, which the template then prints before any repository.
    const hasRegistry =
      (registry !== undefined && Boolean(known.get(registry))) ||
      (prefix === undefined ? startsWithKnownRegistry(known, rendered) : prefix !== "");
    return {
      samePrefix,
      own: hasRegistry ? [...splitInto(registry), whole] : [whole, ...splitInto(registry)],
      shared: prefix ? sharedRegistries.flatMap(splitInto) : [],
    };
  });
  // A registry that all images share comes last, since it moves the others too.
  return [
    ...guesses.flatMap(({ samePrefix }) => samePrefix),
    ...guesses.flatMap(({ own }) => own),
    ...guesses.flatMap(({ shared }) => shared),
  ];
}

function startsWithKnownRegistry(known: KnownValues, name: string): boolean {
  const isRegistryOfName = (key: string, value: Value): boolean =>
    registryKeys.includes(key) && typeof value === "string" && name.startsWith(`${value}/`);
  return known.listKeys(isRegistryOfName).length > 0;
}

function listVersionGuesses(section: ImageSection, before: ImageReference, after: ImageReference): readonly Guess[] {
  const { keys, known } = section;
  const { tag: tagBefore = "", digest: digestBefore = "" } = before;
  const { tag: tagAfter = "", digest: digestAfter = "" } = after;
  const [tagEntry] = listEntries(section, tagKeys);
  const [digestEntry] = listEntries(section, digestKeys);
  const writeTag = (value: Value): Guess => (tagEntry === undefined ? [] : [{ keys: tagEntry, value }]);
  const currentTag = String((tagEntry && known.get(tagEntry)) ?? "");
  // A template may print a "v" before the tag, or a variant such as "-alpine" after it.
  const tags = new Set([deriveValue(currentTag, tagBefore, tagAfter) ?? tagAfter, tagAfter.replace(/^v/, "")]);
  const keepsTag = (tagBefore === tagAfter || tagAfter === "") && !currentTag.includes("@");
  const tagGuesses = keepsTag ? [[]] : [...tags].map(writeTag);
  if (digestAfter === "" && digestBefore === "") return tagGuesses;
  if (digestAfter === digestBefore && !currentTag.includes("@")) return tagGuesses;
  const digestSwitch = [...keys, "useDigest"];
  const writeDigest = (value: string): Guess => [
    ...(digestEntry === undefined ? [] : [{ keys: digestEntry, value }]),
    ...(known.get(digestSwitch) === undefined ? [] : [{ keys: digestSwitch, value: value !== "" }]),
  ];
  const withDigest = (value: string): readonly Guess[] => tagGuesses.map((tag) => [...tag, ...writeDigest(value)]);
  if (digestAfter === "") return withDigest("");
  const spellings = [digestAfter, digestAfter.replace("sha256:", "")];
  const inTag = [...writeTag(`${tagAfter}@${digestAfter}`), ...writeDigest("")];
  if (digestEntry === undefined) return [inTag];
  const apart = (digestEntry.at(-1) === "digest" ? spellings : spellings.toReversed()).flatMap(withDigest);
  // A new value for the digest would outlive the tag, and keep the old image running after the next change of the tag.
  return digestBefore === "" && tagAfter !== "" ? [inTag, ...apart] : [...apart, inTag];
}
