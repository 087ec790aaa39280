import type { UnitRule } from "../rule.ts";

/**
 * The Application's AppProject does not exist, or does not allow its repository, its destination, or the kind or
 * namespace of one of its objects. Argo CD then applies nothing of the Application. Nor does it, at any time, if it
 * cannot parse the schedule or duration of a sync window that matches the Application.
 *
 * The project is read from the cluster. If the repository defines it too, that definition counts, since the same commit
 * may change it. This is a warning where something that is not read may allow the sync: a repository Secret of the
 * project, or a global project.
 *
 * What to do: extend the AppProject, or move the Application to another one.
 */
export const projectRefuses: UnitRule = { code: "project-refuses", severity: "error" };
