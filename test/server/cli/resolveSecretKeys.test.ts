/** The keys of a Secret that another manager has written. */
import { expect, test } from "vitest";
import { parse } from "yaml";
import { cli } from "../../support/cli.ts";
import { fluxKustomization, setUpRepository } from "../../support/contestedImage.ts";
import { printLive, setUp } from "../../support/resolve.ts";

async function listResolutions(type: string, key: string) {
  const { fields } = await setUp(
    `kind: Secret\ntype: ${type}\ndata:\n  ${key}: e30=\n`,
    `type: ${type} # @ci\ndata:\n  ${key}: e30K # @shop-operator=Update\n`,
  ).runJson("resolve");
  return fields[0].resolutions.map(({ intent, recommended }: { intent: string; recommended: boolean }) =>
    recommended ? `${intent}!` : intent,
  );
}

test.each([
  ["kubernetes.io/dockerconfigjson", ".dockerconfigjson"],
  ["kubernetes.io/dockercfg", ".dockercfg"],
  ["kubernetes.io/ssh-auth", "ssh-privatekey"],
  ["kubernetes.io/basic-auth", "password"],
])("the key that %s requires cannot be left", async (type, key) => {
  expect(await listResolutions(type, key)).toEqual(["keep-mine"]);
});

test("leaving another key is offered, but not recommended", async () => {
  expect(await listResolutions("Opaque", "token")).toEqual(["leave", "keep-mine"]);
});

test.each([
  ["kubectl-create", "--apply-with client-side"],
  ["kubectl-edit", "--apply-with client-side"],
  ["kubectl-create", "--field-manager ci --server-side"],
])("stringData that overwrites a key of %s is a warning with %s", async (manager, flags) => {
  const { root } = setUp(
    "kind: Secret\nstringData:\n  token: REPLACE_ME\n",
    `data:\n  token: e30K # @${manager}=Update\n`,
  );
  const { stdout } = await cli(`check -f web.yaml --live live.json ${flags}`, { cwd: root });
  expect(stdout).toMatch(/! token .* overwrites kubectl/);
  expect(stdout).not.toMatch(/REPLACE_ME|e30K/);
});

test.each(["kubectl-create", "shop-operator"])(
  "a conflict on a label does not hide that stringData overwrites a key of %s",
  async (manager) => {
    const { runJson } = setUp(
      "kind: Secret\nmetadata:\n  labels:\n    team: mine\nstringData:\n  token: REPLACE_ME\n",
      `metadata:\n  labels:\n    team: theirs # @Terraform\ndata:\n  token: e30K # @${manager}=Update\n`,
    );
    expect((await runJson("check")).findings).toMatchObject([
      { code: "apply-conflict", path: ".metadata.labels.team" },
      { code: "takes-over", path: ".data.token" },
    ]);
  },
);

test("stringData with the live value is no overwrite", async () => {
  const { run } = setUp("kind: Secret\nstringData:\n  token: x\n", "data:\n  token: eA== # @kubectl-create=Update\n");
  expect((await run("check")).stdout).not.toContain("takes-over");
});

test("both keys of a certificate get an ignore rule in one run", async () => {
  const secret = `apiVersion: v1
kind: Secret
metadata: {name: web, namespace: shop}
type: kubernetes.io/tls
data: {tls.crt: "", tls.key: ""}
`;
  const live = `type: kubernetes.io/tls # @kustomize-controller
data:
  tls.crt: e30K # @shop-operator
  tls.key: e30K # @shop-operator
`;
  const files = {
    "clusters/apps.yaml": fluxKustomization,
    "apps/web.yaml": secret,
    "live/web.json": printLive(secret, live),
  };
  const { run, read } = setUpRepository(files, []);
  expect(await run("resolve -f apps --choose-all shop-operator=leave --write")).not.toContain("do not work together");
  expect(parse(read("clusters/apps.yaml")).spec.ignore).toMatchObject([
    { paths: ["/data/tls.crt"] },
    { paths: ["/data/tls.key"] },
  ]);
});
