/** Windows conventions, with the platform injected. */
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { findHomeFolder } from "../../server/io/cluster/config/homeFolder.ts";
import { readKubeconfig } from "../../server/io/cluster/config/kubeconfig.ts";
import { findProgram } from "../../server/io/files/programs/findProgram.ts";
import { toSpawnCommand } from "../../server/io/files/programs/spawnCommand.ts";
import { decodeText, encodeLikeOriginal } from "../../server/io/files/textEncoding.ts";
import { kubeconfigOf } from "../support/apiServer.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";

test.each([
  ["az", "C:\\Program Files\\az.cmd"],
  ["helm", "D:\\bin\\helm.exe"],
  ["helm.exe", "D:\\bin\\helm.exe"],
  ["D:\\bin\\helm", "D:\\bin\\helm.exe"],
])("%s is found as %s", (command, value) => {
  const files = ["helm.exe", "C:\\Program Files\\az", "C:\\Program Files\\az.cmd", "D:\\bin\\helm.exe"];
  const env = { Path: '.;"C:\\Program Files";D:\\bin', PATHEXT: ".COM;.EXE;.CMD" };
  expect(findProgram(command, env, { platform: "win32", isExecutable: (file) => files.includes(file) })).toEqual({
    value,
  });
});

test("a batch file runs through cmd.exe, and its arguments stay text", () => {
  const { file, args, windowsVerbatimArguments } = toSpawnCommand(
    "C:\\a b\\az.CMD",
    ["x&y", 'a"b', "%A%", "dir\\"],
    "win32",
  );
  expect([path.win32.basename(file), windowsVerbatimArguments]).toEqual(["cmd.exe", true]);
  expect(args.at(-1)).toBe('""C:\\a b\\az.CMD" "x&y" "a""b" "%%cd:~,%A%%cd:~,%" "dir\\\\""');
  expect(() => toSpawnCommand("a.bat", ["x\ny"], "win32")).toThrow("EINVAL");
  expect(toSpawnCommand("C:\\helm.exe", ["x&y"], "win32")).toMatchObject({ file: "C:\\helm.exe", args: ["x&y"] });
});

test.each([
  [["H:\\me\\.kube\\config", "C:\\me\\.kube\\config"], "H:\\me"],
  [["H:\\me", "N:\\me\\.kube\\config", "C:\\me\\.kube\\config"], "N:\\me"],
  [["N:\\me", "C:\\me"], "C:\\me"],
])("with %j the home folder is %s", (files, home) => {
  const env = { HOME: "H:\\me", HOMEDRIVE: "N:", HOMEPATH: "\\me", USERPROFILE: "C:\\me" };
  expect(findHomeFolder(env, "win32", (file) => files.includes(file))).toBe(home);
});

describe.each([
  ["UTF-16LE", (text: string) => Buffer.from(`\ufeff${text}`, "utf16le")],
  ["UTF-16BE", (text: string) => Buffer.from(`\ufeff${text}`, "utf16le").swap16()],
  ["UTF-8 with a byte order mark", (text: string) => Buffer.from(`\ufeff${text}`)],
])("%s", (_, encode) => {
  const convert = (file: string): void =>
    writeFileSync(file, encode(readFileSync(file, "utf8").replaceAll("\n", "\r\n")));

  test("survives an edit", () => {
    expect(encodeLikeOriginal(encode("é"), `${decodeText(encode("é"))}😀`)).toEqual(encode("é😀"));
  });

  test("is read as a kubeconfig", () => {
    const file = folderWith().write("config", JSON.stringify(kubeconfigOf({ server: "https://127.0.0.1" }, {})));
    convert(file);
    expect(readKubeconfig([file])).toMatchObject({ value: { currentContext: "test" } });
  });

  test.each(["-f app/web.yaml", "-k app"])("gives the same report as UTF-8 for %s", async (input) => {
    const head = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  namespace: shop\n";
    const entry =
      '{manager: other, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:a": {}}}}';
    const files = {
      "app/kustomization.yaml": "resources: [web.yaml]\n",
      "app/web.yaml": `${head}data: {a: é}\n`,
      "live.yaml": `${head}  managedFields: [${entry}]\ndata: {a: b}\n`,
    };
    const { root } = folderWith(files);
    const line = `check ${input} --live live.yaml --server-side --field-manager ci`;
    const expected = await cli(line, { cwd: root });
    expect(expected.stdout).toContain("1 conflict");
    for (const name of Object.keys(files)) convert(path.join(root, name));
    expect(await cli(line, { cwd: root })).toEqual(expected);
  });
});
