/**
 * An object named as TYPE/NAME has no file, so the working directory decides which roles and aliases its managers have.
 */
import path from "node:path";
import type { ManagerNameSettings } from "../../../shared/ownership/model/snapshot.ts";
import { toManagerNameSettings } from "../../../shared/ownership/owners/managers.ts";
import { createProjectConfigs, findRepositoryRoot } from "../../io/files/public.ts";
import type { CliEnvironment } from "../model.ts";
import { printLine } from "../terminal/printable.ts";

/**
 * Reads the field manager roles and aliases from `.field-ownership.yaml`. The file's context and namespace are ignored,
 * since they must not redirect the request for an object that the user named.
 */
export async function readManagerNames({ cwd, stderr }: CliEnvironment): Promise<ManagerNameSettings> {
  const roots = [findRepositoryRoot(cwd) ?? cwd];
  const configs = createProjectConfigs(
    () => undefined,
    () => roots,
  );
  await configs.refresh([cwd], roots);
  const rules = configs.getRules(path.join(cwd, "object.yaml"));
  if (rules?.error !== undefined) printLine(stderr, `warning: ${rules.error}`);
  return toManagerNameSettings(rules);
}
