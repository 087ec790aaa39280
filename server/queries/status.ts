/** The status item of an open file, its menu and the lenses above its objects. */

import type { Session } from "../model/session.ts";
import type { QueryContext } from "./context.ts";
import { listLenses } from "./lenses.ts";
import { buildStatusMenu } from "./statusMenu.ts";
import { describeFileStatus } from "./unitStatus.ts";

export type StatusQueries = Pick<Session, "getStatus" | "menuAt" | "getLenses">;

export function createStatusQueries(context: QueryContext): StatusQueries {
  const { withFile } = context;
  return {
    getStatus: (uri) => withFile(uri, undefined, (file) => describeFileStatus(context, file)),
    menuAt: (uri, offset) => withFile(uri, undefined, (file) => buildStatusMenu(context, file, offset)),
    getLenses: (uri) => withFile(uri, [], (file) => listLenses(context, file)),
  };
}
