/**
 * A plain file, two overlays and a chart, whose Deployments an autoscaler, a rightsizer and a spot scheduler change.
 */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";

type Files = Readonly<Record<string, string>>;

/** The texts of all files below a folder, by relative path. */
export function readFilesBelow(root: string): Files {
  const files = readdirSync(root, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => path.join(parentPath, name));
  return Object.fromEntries(
    paths.map((file) => [path.relative(root, file).replaceAll(path.sep, "/"), readFileSync(file, "utf8")]),
  );
}

export const sharedFieldFiles: Files = readFilesBelow(path.resolve(import.meta.dirname, "../data/fixes/sharedFields"));

/** These are the arguments of `kubectl patch deployment NAME` by which the three programs write. */
export const autoscalerPatch: readonly string[] = [
  ...["--field-manager=kube-controller-manager", "--subresource=scale", "--type=merge"],
  '-p={"spec":{"replicas":5}}',
];

const rightsizerPatch: readonly string[] = [
  "--field-manager=rightsizer",
  '-p={"spec":{"template":{"spec":{"containers":[{"name":"app","resources":{"requests":{"cpu":"250m"}}}]}}}}',
];

export const spotSchedulerPatch: readonly string[] = [
  ...["--field-manager=spot-scheduler", "--type=json"],
  '-p=[{"op":"add","path":"/spec/template/spec/tolerations/-","value":{"key":"spot","operator":"Exists","effect":"NoSchedule"}}]',
];

export const otherManagersPatches: readonly (readonly string[])[] = [
  autoscalerPatch,
  rightsizerPatch,
  spotSchedulerPatch,
];
