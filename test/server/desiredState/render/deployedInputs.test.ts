/**
 * Where the files that a deployer gets differ from those of the working tree: in their line ends, and in the files of
 * Secrets.
 */

import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { readKustomizationTree } from "../../../../server/desiredState/render/kustomize/layers.ts";
import { withUnknownSecretValues } from "../../../../server/desiredState/render/kustomize/secretInputs.ts";
import type { GitSource } from "../../../../server/io/files/public.ts";
import { fromPlainJson, stringAt } from "../../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import { cli } from "../../../support/cli.ts";
import { application, clusterWith, toYaml } from "../../../support/environments.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { createHistory } from "../../../support/reviewedHistory.ts";

describe("line ends", () => {
  test.each([
    ["converted", "clone", "a\n"],
    ["attribute", "archive", "a\n"],
    ["attribute", "clone", "a\r\n"],
    ["kept", "archive", "a\r\n"],
  ] as const)(
    "an unsaved input that is %s in a %s reaches kustomize as %j, and keeps its text",
    async (handling, form, content) => {
      const { root: top } = folderWith({
        "kustomization.yaml": "configMapGenerator: [{name: a, files: [a.ini]}]\n",
        "a.ini": "",
      });
      const gitSource: GitSource = { tool: "Flux", form, findCrlfHandling: async () => handling };
      const { root } = await readKustomizationTree(top, {
        top,
        gitSource,
        open: new Map([[path.join(top, "a.ini"), "a\r\n"]]),
      });
      expect(root.inputs.get("a.ini")).toMatchObject({ content: Buffer.from(content), text: "a\r\n" });
    },
  );

  test("a manifest needs no conversion, since YAML reads CRLF as LF", () => {
    const text = "a: |\n  b\n  c\nd: >\n  e\n\n  f\ng: 'h\n\n  i'\n";
    expect(readDocumentsAsKubectl(text.replaceAll("\n", "\r\n")).documents).toEqual(
      readDocumentsAsKubectl(text).documents,
    );
  });

  test("Helm gets the committed line ends of an Application's chart", async () => {
    const repository = createHistory({
      "argo/shop.yaml": toYaml(application("shop", "shop")),
      "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
      "shop/settings.ini": "a\n",
    });
    repository.git("config", "core.autocrlf", "true");
    repository.write("shop/settings.ini", "a\r\n");
    const copy = folderWith().write("copy", "");
    const helm = `if (process.argv.includes("template")) require("node:fs").copyFileSync("chart/settings.ini", ${JSON.stringify(copy)});`;
    const variables = { PATH: [pathWithHelm(helm), process.env.PATH].join(path.delimiter) };
    await cli("check -f argo/shop.yaml", { cwd: repository.root, client: clusterWith({}), variables });
    expect(readFileSync(copy, "utf8")).toBe("a\n");
  });
});

describe("a file of a generator that cannot be read", () => {
  const readTree = (generator: string, gitSource?: GitSource) => {
    const { root: top } = folderWith({ "kustomization.yaml": `${generator}: [{name: login, files: [password]}]\n` });
    return readKustomizationTree(top, { top, gitSource });
  };

  test("still stops a ConfigMap's build, and that of a deployer that reads from Git", async () => {
    await expect(readTree("configMapGenerator")).rejects.toThrow("password is not there");
    const flux: GitSource = { tool: "Flux", form: "archive", isIgnored: async () => false };
    await expect(readTree("secretGenerator", flux)).rejects.toThrow("password is not there");
  });

  async function renderSecret(name: string) {
    const { unreadSecretInputs } = await readTree("secretGenerator");
    const password = unreadSecretInputs[0]?.standIn.content.toString("base64");
    const objects = [
      { kind: "Secret", metadata: { name }, data: { password } },
      { kind: "Pod", metadata: { name: "web" }, spec: { volumes: [{ secret: { secretName: name } }] } },
    ].map((object) => ({ value: fromPlainJson(object), sources: new Map() }));
    const rendering = withUnknownSecretValues({ objects, files: new Map() }, unreadSecretInputs);
    const unknownFields = rendering.objects.map(({ value, unknownInputs }) => [
      stringAt(value, "kind"),
      unknownInputs?.[0]?.fields,
    ]);
    return { unknownFields, leftOut: rendering.leftOut };
  }

  test("makes the values of a Secret unknown", async () => {
    expect(await renderSecret("login")).toEqual({
      unknownFields: [
        ["Secret", ["/data"]],
        ["Pod", undefined],
      ],
    });
  });

  test("leaves out a Secret with a hash, and makes the references to it unknown", async () => {
    expect(await renderSecret("login-5h2k8g7c4m")).toMatchObject({
      unknownFields: [["Pod", ["/spec/volumes/0/secret/secretName"]]],
      leftOut: [{ code: "unread", kinds: ["Secret"] }],
    });
  });
});
