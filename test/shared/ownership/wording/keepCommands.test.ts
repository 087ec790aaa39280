/** One command protects several deleted objects. */
import { expect, test } from "vitest";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { decodeLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { buildKeepCommand, joinKeepCommands } from "../../../../shared/ownership/wording/kubectlCommands.ts";

function keep(name: string, namespace: string) {
  const live = decodeLiveObject(fromPlainJson({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name } }));
  const source = { from: "cluster", context: "prod", namespace, namespaceAssumed: false } as const;
  return buildKeepCommand({ source, namespace, live }, "helm.sh/resource-policy=keep", "keep it", true) ?? [];
}

test("objects of one namespace share a call of kubectl", () => {
  const commands = [keep("a", "shop"), keep("b", "wiki"), keep("c", "shop")].flat();
  expect(joinKeepCommands(commands)?.line.split("; ")).toEqual([
    "kubectl annotate --overwrite persistentvolumeclaim/a persistentvolumeclaim/c helm.sh/resource-policy=keep --context=prod --namespace=shop",
    "kubectl annotate --overwrite persistentvolumeclaim/b helm.sh/resource-policy=keep --context=prod --namespace=wiki",
  ]);
});
