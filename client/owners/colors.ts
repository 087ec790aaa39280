/** One stable theme colour per field manager. package.json defines each for light, dark and high-contrast themes. */
import * as vscode from "vscode";

const paletteSize = 8;
const storageKey = "managerColors";

/** Returns a manager's colour; `name` is undefined for the manager that applies the file. */
export type ManagerColorLookup = (name: string | undefined) => vscode.ThemeColor;

/**
 * The first `paletteSize` field managers seen in a workspace get distinct colours, which are stored. Later managers
 * reuse a colour, chosen by a hash of their name.
 */
export function createManagerColors(storage: vscode.Memento): ManagerColorLookup {
  return (name) => {
    if (name === undefined) return new vscode.ThemeColor("descriptionForeground");
    const assignedManagers = [...storage.get<readonly string[]>(storageKey, [])];
    if (!assignedManagers.includes(name) && assignedManagers.length < paletteSize) {
      assignedManagers.push(name);
      void storage.update(storageKey, assignedManagers);
    }
    const index = assignedManagers.includes(name)
      ? assignedManagers.indexOf(name)
      : Buffer.from(name).reduce((sum, byte) => sum + byte, 0) % paletteSize;
    return new vscode.ThemeColor(`fieldOwnership.manager${index + 1}`);
  };
}
