/** Turns commits that are written as edits of files into steps of the generator. None of them is drawn at random. */
import { patchAs } from "../generate/applicationSteps.ts";
import type { Draft, Step } from "../generate/draft.ts";
import type { Json } from "../manifest.ts";
import type { Files } from "../model.ts";

export type Edit = (files: Record<string, string>, fill: (text: string) => string) => void;
type Disturbance = (id: string) => Draft["disturbances"][number];

export interface WrittenCommit {
  /** The edits that are deployed before the commit. */
  readonly earlier?: readonly Edit[];
  readonly drift?: Disturbance;
  readonly edits: readonly Edit[];
}

export function replace(file: string, before: string, after: string): Edit {
  return (files, fill) => {
    const text = files[file] ?? "";
    if (!text.includes(fill(before))) throw new Error(`${file} lacks ${before}`);
    files[file] = text.replace(fill(before), () => fill(after));
  };
}

export function append(file: string, text: string): Edit {
  return (files, fill) => {
    files[file] = (files[file] ?? "") + fill(text);
  };
}

export function remove(file: string): Edit {
  return (files) => void delete files[file];
}

/** Moves a file or a folder. */
export function move(from: string, to: string): Edit {
  return (files) => {
    for (const [name, text] of Object.entries(files).filter(([name]) => name.startsWith(from))) {
      delete files[name];
      files[to + name.slice(from.length)] = text;
    }
  };
}

export function patchLive(manager: string, path: string, body: Json, type?: string): Disturbance {
  return (id) => (cluster) => patchAs(cluster, manager, path.replaceAll("@id", id), body, type);
}

export function deleteLive(path: string): Disturbance {
  return (id) => async (cluster) => void (await cluster.must({ method: "DELETE", path: path.replaceAll("@id", id) }));
}

export function toSteps(base: Files, commits: Readonly<Record<string, WrittenCommit>>): readonly Step[] {
  const applyEdits = ({ id, flux }: Draft, edits: readonly Edit[]): void => {
    for (const edit of edits) edit(flux.files, (text) => text.replaceAll("@id", id).replaceAll("%{", "${"));
  };
  return Object.entries(commits).flatMap(([name, { earlier = [], drift, edits }]): Step[] => [
    {
      name: `before-${name}`,
      phase: "change",
      weight: 0,
      apply(draft) {
        for (const unit of Object.values(draft.units)) unit.isAbsent = true;
        applyEdits(draft, [...Object.entries(base).map(([file, text]) => append(file, text)), ...earlier]);
      },
    },
    {
      name,
      phase: "change",
      weight: 0,
      needs: [`done:before-${name}`],
      apply(draft) {
        if (drift) draft.disturbances.push(drift(draft.id));
        applyEdits(draft, edits);
      },
    },
  ]);
}
