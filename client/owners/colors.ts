/** One stable theme colour per field manager. package.json defines each for light, dark and high-contrast themes. */
import * as vscode from "vscode";

const paletteSize = 8;
const storageKey = "managerColors";

/** Returns a manager's colour; `name` is undefined for the manager that applies the file. */
export type ManagerColors = (name: string | undefined) => vscode.ThemeColor;

/** The first managers of a workspace get distinct colours, which are remembered. Later ones share them by a hash of the name. */
export function createManagerColors(storage: vscode.Memento): ManagerColors {
  return (name) => {
    if (name === undefined) return new vscode.ThemeColor("descriptionForeground");
    const assigned = [...storage.get<readonly string[]>(storageKey, [])];
    if (!assigned.includes(name) && assigned.length < paletteSize) {
      assigned.push(name);
      void storage.update(storageKey, assigned);
    }
    const index = assigned.includes(name) ? assigned.indexOf(name) : Buffer.from(name).reduce((sum, byte) => sum + byte, 0) % paletteSize;
    return new vscode.ThemeColor(`fieldOwnership.manager${index + 1}`);
  };
}
