/** Gives a deployer the files, objects and renderers for one unit, and records what it reads. */
import path from "node:path";
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { markUnresolvedValues } from "../deployers/chartValues.ts";
import type { UnitWorkspace } from "../deployers/discovery.ts";
import type { Files } from "../files/files.ts";
import { countLevelsBetween, isWithin } from "../files/findFiles.ts";
import { getErrorCode } from "../files/regularFile.ts";
import { readTextWithin } from "../files/repository.ts";
import { describeReadError } from "../render/kustomize/inputFiles.ts";
import { toLocatedValue } from "../render/kustomize/sources.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import { Refused, type RenderedObject, type Rendering } from "../render/model.ts";
import { refuseAt, throwRefusal, toRefusal } from "../render/refusals.ts";
import type { RenderContext } from "../render/renderer.ts";
import type { RenderedUnit } from "./renderings.ts";

export interface WorkspaceInputs extends Pick<UnitWorkspace, "buildKustomization" | "renderChart" | "repository"> {
  readonly files: Files;
  /** The file that declares the unit. */
  readonly file: string;
  readonly context: RenderContext;
  /** The builds above the unit, the nearest first. */
  readonly ancestors: readonly RenderedUnit[];
  /** Receives the text of each file that is read. */
  readonly texts: Map<string, string>;
  /** Receives what each branch or range resolved to. */
  readonly notes: string[];
  /** `parseObjects`, shared by the units of a run. */
  parse(file: string, text: string): readonly LocatedValue[];
}

/** For all files that the deployer itself reads for one unit. */
const maxBytes = 32 * 1024 * 1024;

export function createUnitWorkspace(inputs: WorkspaceInputs): UnitWorkspace {
  const { files, repository, context, ancestors, texts } = inputs;
  const { open = new Map<string, string>(), sources, signal } = context;
  const hasUnknownVariables = ancestors[0]?.unit.declaration?.substitutes === true;
  let bytes = 0;

  async function readText(file: string, top: string): Promise<string | undefined> {
    const name = path.basename(file);
    let text: string | undefined;
    try {
      text = isWithin(file, top) ? (open.get(file) ?? (await readTextWithin(file, top, maxBytes - bytes))) : undefined;
    } catch (error) {
      if (["ENOENT", "ENOTDIR", "ENOTFILE"].includes(getErrorCode(error))) return undefined;
      throw new Refused("broken", `${name} ${describeReadError(error)}`, inputs.file);
    }
    if (text === undefined) throw new Refused("outside", `${name} lies outside of the repository`, inputs.file);
    bytes += text.length;
    texts.set(file, text);
    return text;
  }

  /** Undefined where a patch may change the object, or the nearest ones differ. */
  async function findWritten(candidates: readonly string[], matches: (object: Value) => boolean): Promise<LocatedValue | undefined> {
    const getDistance = (file: string): number => (file === inputs.file ? -1 : countLevelsBetween(inputs.file, file));
    const byDistance = candidates.map((file) => ({ file, distance: getDistance(file) })).sort((a, b) => a.distance - b.distance);
    const found: LocatedValue[] = [];
    let nearest = Number.POSITIVE_INFINITY;
    for (const { file, distance } of byDistance) {
      if (distance > nearest) break;
      if (files.index.isFragment(file)) return undefined;
      const text = texts.get(file) ?? (await readText(file, repository.top)) ?? "";
      found.push(...inputs.parse(file, text).filter(({ value }) => matches(value)));
      if (found.length > 0) nearest = distance;
    }
    return findUniqueDeclaration(found);
  }

  function accept(rendering: Rendering): Rendering {
    if (rendering.refusal === undefined) return rendering;
    for (const [file, text] of rendering.files) texts.set(file, text);
    return throwRefusal(rendering.refusal);
  }

  return {
    repository,
    unsavedTexts: open,
    hasUnknownVariables,
    readText,
    getFileText: (part) => texts.get(part.text.file) ?? "",
    async findObject(kind, name, namespace) {
      const isNamed = (object: Value): boolean => stringAt(object, "kind") === kind && stringAt(object, "metadata", "name") === name;
      const matches = (object: Value): boolean =>
        isNamed(object) && (namespace === undefined || (stringAt(object, "metadata", "namespace") ?? namespace) === namespace);
      for (const { rendering } of ancestors) {
        const built = rendering.objects.find(({ value }) => matches(value));
        if (built === undefined) continue;
        recordSourceTexts(built, rendering, texts);
        return toLocatedValue(built, rendering.files);
      }
      const indexed = files.index.findFilesWith(kind, name).filter((file) => isWithin(file, repository.top));
      const candidates = new Set([...(ancestors.length === 0 ? [inputs.file] : []), ...indexed]);
      // An overlay may move the object to another namespace than the written one.
      const found = findWritten([...candidates], matches).then((exact) => exact ?? findWritten([...candidates], isNamed));
      // A file that is broken belongs to another unit, which reports it.
      return found.catch((error: unknown) => void toRefusal(error));
    },
    async resolveRemote(source, at) {
      const found =
        (await sources?.resolve(source, signal)) ??
        refuseAt(at, "its source is in another repository", "Run the check with --fetch", "remote");
      if (found.state === "missing") refuseAt(at, found.reason, found.nextStep, "remote");
      if (found.note !== undefined) inputs.notes.push(found.note);
      return found.path;
    },
    buildKustomization: (...request) => inputs.buildKustomization(...request).then(accept),
    async renderChart(request) {
      const { release, rendering } = await inputs.renderChart(request);
      return { release, rendering: markUnresolvedValues(accept(rendering), hasUnknownVariables) };
    },
  };
}

/** Records the files in which a built object is written. */
export function recordSourceTexts({ sources }: RenderedObject, { files }: Rendering, texts: Map<string, string>): void {
  for (const { file } of sources.values()) {
    const text = files.get(file);
    if (text !== undefined) texts.set(file, text);
  }
}

/** Copies for several clusters count as one where they have the same content. */
function findUniqueDeclaration([first, ...others]: readonly LocatedValue[]): LocatedValue | undefined {
  const getContent = (object: LocatedValue | undefined): Value =>
    ["spec", "data", "stringData"].map((key) => valueAt(object?.value, key) ?? null);
  return others.every((other) => equalValues(getContent(other), getContent(first))) ? first : undefined;
}
