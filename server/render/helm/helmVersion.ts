/** Finds out which major version of Helm renders the charts. Helm 3 and 4 render some templates differently. */
import { createLruCache } from "../../common/lruCache.ts";
import { findTool, type Tool } from "../../files/findTool.ts";
import { type IsolationOptions, runIsolated, withPrivateFolder } from "../runIsolated.ts";

const majorByPath = createLruCache<string, Promise<number | undefined>>(8);

export async function findHelmMajor(options: IsolationOptions): Promise<number | undefined> {
  const tool = await findTool("helm", options);
  if ("problem" in tool) return undefined;
  const major = majorByPath.get(tool.path) ?? readMajor(tool);
  majorByPath.set(tool.path, major);
  return major;
}

async function readMajor(tool: Tool): Promise<number | undefined> {
  const result = await withPrivateFolder(new Map(), (folder) => runIsolated(tool, ["version", "--short"], folder));
  const [, major] = "output" in result ? (/^v(\d)\./.exec(result.output.toString("utf8", 0, 10)) ?? []) : [];
  return major === undefined ? undefined : Number(major);
}
