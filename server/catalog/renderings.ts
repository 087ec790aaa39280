/**
 * What a file is applied as part of: a folder that Flux or Argo CD apply, or the outermost kustomization that reaches it; and what that makes. Where
 * there are several, somebody has to say in `.field-ownership.yaml` which one is meant.
 */
import path from "node:path";
import { listAt, stringAt } from "../../shared/fieldpath/value.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { AppliedFolder } from "../files/appliedFolders.ts";
import type { FileRole, Files } from "../files/files.ts";
import { isWithin, nameWithin } from "../files/findFiles.ts";
import { changesObjects, type DeployerObject, type GitOpsObject } from "../files/gitOps.ts";
import type { Release } from "../render/helm/release.ts";
import { type ReadOptions, readLayers } from "../render/kustomize/layers.ts";
import { createRenderer, standsAlone } from "../render/kustomize/renderer.ts";
import { partOfRendered } from "../render/kustomize/sources.ts";
import { type Refusal, Refused, type Rendering, type Source } from "../render/model.ts";
import { createDeployedUnit, createKustomizationUnit } from "./units.ts";

export interface Renderings {
  /** Whether a file may be a part of something that is rendered. */
  isPart(file: string, role: FileRole["kind"]): boolean;
  /** By path, for each of these files that is applied as part of something; their texts are read as they are here. */
  of(files: ReadonlyMap<string, string>): Promise<ReadonlyMap<string, PartOf>>;
  /** What the Flux and Argo CD objects in each of these files apply, with the objects only for which they set something. */
  setIn?(files: ReadonlyMap<string, string>): Promise<ReadonlyMap<string, readonly RenderedUnit[]>>;
  /** All that a Flux Kustomization or Argo CD Application applies, with these texts; undefined where not all of it is known. */
  appliedBy?(deployer: DeployerObject, files: ReadonlyMap<string, string>): Promise<RenderedUnit | undefined>;
}

/** What a file is a part of; or why nobody knows. */
export type PartOf = RenderedUnit | NoWhole;

interface NoWhole {
  readonly problem: string;
  readonly folders: RenderedUnit["folders"];
  /** Where nobody said which one is meant: those that could be. */
  readonly candidates?: readonly RenderedUnit[];
}

/** More than these are not rendered to find out which is meant. */
const maxCandidates = 10;

export interface RenderedUnit {
  readonly unit: ApplyUnit;
  /** "overlays/prod"; the name of the Flux or Argo CD object, where that is not that of another too. */
  readonly name: string;
  /** Path of its kustomization, which need not be there where Flux or Argo CD apply the folder. */
  readonly path: string;
  /** The object by which they do, with what changes it before it is applied itself. */
  readonly by: DeployerObject | undefined;
  /** Of a Helm chart: how Helm is told of it. */
  readonly release?: Release;
  readonly rendering: Rendering;
  /** Others that the file is a part of too. */
  readonly alsoIn: readonly string[];
  /** All that the file may be applied as part of: folders, or files of Flux and Argo CD objects that apply the same folder. */
  readonly folders: readonly string[];
  /** The one of them that this is. */
  readonly chosen?: string;
}

/**
 * `only`: the folder of the kustomization that is meant for all files, and that nobody else applies. `chosen`: the one of `folders` that is meant where
 * there are several, whatever `.field-ownership.yaml` says.
 */
export function createRenderings(
  files: Pick<Files, "appliedFoldersOf" | "rulesOf" | "roleOf" | "reach" | "valuesFile" | "gitOpsIn">,
  { only, chosen: given }: { readonly only?: string | undefined; readonly chosen?: string | undefined } = {},
): Renderings & {
  findUnitsUsing(file: string): readonly ApplyUnit[];
  renderFolder(folder: AppliedFolder, texts: ReadonlyMap<string, string>): Promise<RenderedUnit>;
} {
  const renderer = createRenderer();

  /** Where Flux or Argo CD apply a file nobody else does. */
  const possible = (all: readonly AppliedFolder[]): readonly AppliedFolder[] => {
    const applied = all.filter(({ by }) => by !== undefined);
    return applied.length > 0 ? applied : all;
  };

  /** The one that is meant, of those that a file may be applied as part of. */
  function meant(file: string, all: readonly AppliedFolder[]): AppliedFolder | undefined {
    if (only !== undefined) return all.find(({ folder, by }) => folder === only && by === undefined) ?? { folder: only };
    const rules = files.rulesOf(file);
    const said = given ?? (rules?.overlay === undefined ? undefined : path.resolve(path.dirname(rules.file), rules.overlay));
    const chosen = said === undefined ? undefined : all.find(({ folder, by }) => folder === said || (by && isWithin(by.file, said)));
    const [one, other] = possible(all);
    return chosen ?? (other === undefined ? one : undefined);
  }

  /** Renders folders with these texts, each once. */
  function rendererWith(texts: ReadonlyMap<string, string>): (whole: AppliedFolder) => Promise<Rendered> {
    const renderings = new Map<string, Promise<Rendered>>();
    const { repositoryRoots: roots, trusted } = files.reach();

    /** `above`: the objects of Flux and Argo CD that this is done for. */
    function render({ folder, by }: AppliedFolder, above: readonly GitOpsObject[]): Promise<Rendered> {
      const id = `${folder}\n${by?.file}\n${by?.name}\n${by?.namespace}`;
      const made =
        renderings.get(id) ??
        (by === undefined ? renderAs(folder, {}).then((rendering) => ({ rendering, by })) : renderBy(by, [...above, by]));
      renderings.set(id, made);
      return made;
    }
    function renderAs(folder: string, as: Pick<ReadOptions, "by" | "byAsApplied" | "valuesFile">): Promise<Rendering> {
      const top = roots.find((root) => isWithin(folder, root)) ?? folder;
      return renderer.render(folder, { top, open: texts, trusted, roots, ...as });
    }
    async function renderBy(by: GitOpsObject, above: readonly GitOpsObject[]): Promise<Rendered> {
      const whole = await asApplied(by, above);
      if (whole?.refusal !== undefined) return { rendering: whole, by };
      const [object] = whole?.objects ?? [];
      const rendering = await renderAs(by.folder, {
        by,
        valuesFile: (kind, name) => files.valuesFile(by, kind, name),
        ...(object && whole && { byAsApplied: partOfRendered(object, whole.files) }),
      });
      // What is written there may have come as far as here.
      const others = new Set([...(object?.sources.values() ?? [])].map(({ file }) => file));
      const allFiles = new Map([...(whole?.files ?? [])].filter(([file]) => others.has(file)).concat([...rendering.files]));
      const outside = [...(rendering.outside ?? []), ...[...others].filter((file) => !rendering.files.has(file))];
      const isAsMade = object !== undefined && by.madeBy === undefined;
      const isUnsure = files.roleOf(by.file).kind === "overlayInput" && meant(by.file, files.appliedFoldersOf(by.file)) === undefined;
      return {
        rendering: { ...rendering, files: allFiles, outside: new Set(outside), ...(isUnsure && { isUnsure }) },
        by: isAsMade ? { ...by, value: object.value, namespace: stringAt(object.value, "metadata", "namespace") } : by,
      };
    }
    /** An object of Flux or Argo CD as what applies it makes it; undefined where that is as it is written. */
    async function asApplied(by: GitOpsObject, above: readonly GitOpsObject[]): Promise<Rendering | undefined> {
      if (files.roleOf(by.file).kind !== "overlayInput") return undefined;
      const whole = meant(by.file, files.appliedFoldersOf(by.file));
      if (whole === undefined || (whole.by !== undefined && above.includes(whole.by))) return undefined;
      const { rendering } = await render(whole, above);
      const written = by.madeBy ?? by.value;
      const objects = rendering.objects.filter(({ value, sources }) => {
        const isSame = (...at: readonly string[]): boolean => stringAt(value, ...at) === stringAt(written, ...at);
        return isSame("kind") && isSame("metadata", "name") && sources.get("")?.file === by.file;
      });
      return { ...rendering, objects };
    }
    return (whole) => render(whole, []);
  }

  /** One object may patch all others: for the same texts it is rendered once. */
  const sharedRenderer = memoize(rendererWith);

  const nameOf = (place: string): string => nameWithin(place, files.reach().repositoryRoots) || ".";

  const unitOf = ({ folder, by }: AppliedFolder): ApplyUnit => {
    const roots = files.reach().repositoryRoots;
    return by === undefined ? createKustomizationUnit(folder, roots) : createDeployedUnit(by, { kind: "kustomization", folder }, roots);
  };

  return {
    findUnitsUsing(file) {
      const all = files.appliedFoldersOf(file);
      const one = meant(file, all);
      return (one === undefined ? possible(all) : [one]).map(unitOf);
    },
    async renderFolder(applied, texts) {
      const { rendering, by } = await rendererWith(texts)(applied);
      return wholeOf(unitOf(applied), applied.folder, by, rendering);
    },
    isPart: (_, role) => role === "overlayInput" || role === "kustomization",
    async of(texts) {
      const found = new Map<string, PartOf>();
      const render = rendererWith(texts);
      for (const file of texts.keys()) {
        const all = files.appliedFoldersOf(file);
        const choices = all.map(({ folder, by }) => (by && all.some((one) => one.by !== by && one.folder === folder) ? by.file : folder));
        const folders = [...new Set(choices)].sort();
        const partOf = async (whole: AppliedFolder): Promise<PartOf> => {
          const { rendering, by } = await render(whole);
          if (rendering.refusal !== undefined) return { problem: reasonOf(rendering.refusal), folders };
          const choiceOf = (one: AppliedFolder): string => choices[all.indexOf(one)] ?? one.folder;
          const shortName = (one: AppliedFolder): string => {
            const isShared = all.filter(({ by }) => by?.name === one.by?.name).length > 1;
            return one.by === undefined || isShared ? nameOf(choiceOf(one)) : one.by.name;
          };
          const others = possible(all).flatMap((one) => (one === whole ? [] : shortName(one)));
          return {
            ...wholeOf(unitOf(whole), whole.folder, by, rendering),
            name: shortName(whole),
            alsoIn: others,
            folders,
            chosen: choiceOf(whole),
          };
        };
        const whole = meant(file, all);
        if (whole !== undefined) found.set(file, await partOf(whole));
        if (whole !== undefined || all.length === 0) continue;
        const few = possible(all).length > maxCandidates ? [] : possible(all);
        const candidates = (await Promise.all(few.map(partOf))).flatMap((one) => ("problem" in one ? [] : one));
        found.set(file, { problem: `it is part of ${folders.map(nameOf).join(", ")}: ${choose}`, folders, candidates });
      }
      return found;
    },
    async appliedBy({ file, name, value }, texts) {
      const [by, other] = files.gitOpsIn(file).filter((one) => one.name === name);
      if (by === undefined || other !== undefined || listAt(value, "spec", "sources").length > 1) return undefined;
      const { rendering, by: applied } = await sharedRenderer(texts)({ folder: by.folder, by });
      const isWhole = rendering.refusal === undefined && rendering.leftOut === undefined && rendering.isUnsure !== true;
      return isWhole ? wholeOf(unitOf({ folder: by.folder, by }), by.folder, applied, rendering) : undefined;
    },
    async setIn(texts) {
      const found = new Map<string, readonly RenderedUnit[]>();
      const render = rendererWith(texts);
      for (const file of texts.keys()) {
        const wholes: RenderedUnit[] = [];
        for (const by of files.gitOpsIn(file).filter(changesObjects).slice(0, maxCandidates)) {
          const { rendering, by: applied } = await render({ folder: by.folder, by });
          const isSet = ([at, source]: readonly [string, Source]): boolean =>
            source.file === file && !at.startsWith("/metadata") && at !== "";
          const objects = rendering.objects.filter(({ sources }) => [...sources].some(isSet));
          if (objects.length > 0) wholes.push(wholeOf(unitOf({ folder: by.folder, by }), by.folder, applied, { ...rendering, objects }));
        }
        if (wholes.length > 0) found.set(file, wholes);
      }
      return found;
    },
  };
}

/** What a folder makes, and by what it is applied. */
type Rendered = Pick<RenderedUnit, "by" | "rendering">;

function wholeOf(unit: ApplyUnit, folder: string, by: RenderedUnit["by"], rendering: Rendering): RenderedUnit {
  return { unit, name: unit.name, path: path.join(folder, "kustomization.yaml"), by, rendering, alsoIn: [], folders: [] };
}

const choose = 'say which one you mean with "overlay" in .field-ownership.yaml';

/** Whoever says it has said already that nothing was checked. */
export function reasonOf({ message }: Refusal): string {
  return message.replace(/^Not checked: /, "");
}

/** All files that a kustomization reaches, itself included; or why it can't be read. */
export async function filesOfKustomization(
  folder: string,
  top: string,
): Promise<{ readonly files: readonly string[] } | { readonly problem: string }> {
  try {
    const { root, files, leftOut } = await readLayers(folder, { top });
    return leftOut === undefined || standsAlone(root) ? { files: [...files.keys()] } : { problem: reasonOf(leftOut.refusal) };
  } catch (error) {
    if (error instanceof Refused) return { problem: reasonOf(error.refusal) };
    throw error;
  }
}
