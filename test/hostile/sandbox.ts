/** Folders for an attack: a workspace written by the attacker, the user's home folder, and files outside of both. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { folderWith } from "../support/folder.ts";

export interface Sandbox {
  readonly root: string;
  /** The folder that the user opens. */
  readonly workspace: string;
  readonly home: string;
  /** Writes a file below `root`. */
  readonly write: (name: string, text: string, mode?: number) => string;
  /** All environment variables of a program in the sandbox, none of this process's own. */
  readonly env: Readonly<Record<string, string>>;
}

/** The canary in every file that the workspace must not read. */
export const canary = "CANARY";

/** `files` are in the workspace, `others` for example in `home/` or `outside/`. */
export function sandboxWith(
  files: Readonly<Record<string, string>> = {},
  others: Readonly<Record<string, string>> = {},
): Sandbox {
  const { root, write } = folderWith();
  for (const folder of ["workspace", "home", "notes"]) mkdirSync(join(root, folder));
  write("outside/secret.yaml", `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  word: ${canary}\n`);
  for (const [name, text] of Object.entries(files)) write(`workspace/${name}`, text);
  for (const [name, text] of Object.entries(others)) write(name, text);
  const home = join(root, "home");
  return {
    root,
    workspace: join(root, "workspace"),
    home,
    write,
    env: { PATH: process.env.PATH ?? "", HOME: home, LANG: "C.UTF-8" },
  };
}
