/** The tools that our plans are compared with. */
import type { Tool } from "../model.ts";
import { argoCd } from "./argo.ts";
import { helmController, kustomizeController } from "./flux.ts";
import { createHelmTool } from "./helm.ts";

export const tools: readonly Tool[] = [
  createHelmTool("helm3"),
  createHelmTool("helm4"),
  kustomizeController,
  helmController,
  argoCd,
];

export function findTool(name: string): Tool {
  const tool = tools.find((candidate) => candidate.name === name);
  if (tool === undefined)
    throw new Error(`there is no tool "${name}", only ${tools.map((other) => other.name).join(", ")}`);
  return tool;
}
