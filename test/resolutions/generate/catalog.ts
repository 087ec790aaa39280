/** The cells of all subjects, by name. */
import { credentialSubjects } from "./credentialSubjects.ts";
import { hunkSubjects } from "./hunkSubjects.ts";
import { type Cell, type Place, subjects } from "./subjects.ts";

export const cells: readonly Cell[] = [...subjects, ...hunkSubjects, ...credentialSubjects].flatMap((subject) =>
  Object.entries(subject.places).flatMap(([placeName, { path, isAtomic = false, cells: definitions }]) => {
    const place: Place = { name: `${subject.name}.${placeName}`, subject, path, isAtomic };
    return Object.entries(definitions).map(([name, definition]): Cell => {
      const cellPath = [...path, ...definition.below];
      return {
        ...definition,
        name: `${place.name}.${name}`,
        place,
        path: cellPath,
        ownedPath: isAtomic ? path : cellPath,
      };
    });
  }),
);

export function findCell(name: string): Cell {
  const cell = cells.find((candidate) => candidate.name === name);
  if (cell === undefined) throw new Error(`there is no cell "${name}"`);
  return cell;
}
